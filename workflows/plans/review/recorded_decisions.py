"""What a body has recorded in a task, with all versions, and whether somebody has gone on from it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import Session

from workflows.organization.bodies import Outcome
from workflows.plans.models import Decision, Document, Step
from workflows.plans.states import FINAL_STATES, DocumentState, StepState, Subject

MOST: Final = 5_000
"""Rows that are read for one task: far more than all plans of a cycle, each corrected many times."""
_BESIDE: Final = "cluster_inputs"  # the stage that goes beside a plan, and does not follow from what is decided on it
_SETTLED: Final = FINAL_STATES | {DocumentState.APPROVED}


@dataclass(frozen=True, slots=True)
class Recorded:
    """What was recorded on one plan, or on the criteria; the last version stands."""

    document: Document | None
    versions: tuple[Decision, ...]
    is_open: bool  # to corrections: nobody has gone on from it

    @property
    def standing(self) -> Decision:
        """The version that counts."""
        return self.versions[-1]


def recorded_in(session: Session, task_id: str) -> list[Recorded]:
    """Return what a task has recorded, in its order; a few questions for any number of plans."""
    wanted = select(Decision, Document).outerjoin(Document, Document.id == Decision.document_id)
    versions: dict[Document | None, list[Decision]] = defaultdict(list)
    for decision, document in session.execute(
        wanted.where(Decision.task_id == task_id).order_by(Decision.id).limit(MOST)
    ):
        versions[document].append(decision)
    if not versions:
        return []
    gone_on = _gone_on(session, task_id, [found[0] for found in versions.values()])
    return [
        Recorded(
            document,
            tuple(found),
            is_open=found[0].document_id not in gone_on
            and found[-1].paper_id is None
            and found[-1].outcome != Outcome.RECALLED
            and (document is None or document.state not in _SETTLED),
        )
        for document, found in versions.items()
    ]


def steps_after(task_id: str, decisions: Sequence[Decision], state: StepState) -> Select[Step]:
    """Return the question for the steps that came after a task: of the plans that it decided on, else of the cycle."""
    own = select(Step.id).where(Step.task_id == task_id).scalar_subquery()
    whose = _of(Step, decisions)
    return select(Step).where(
        Step.cycle_id == decisions[0].cycle_id, Step.state == state, whose, Step.id > own, Step.stage != _BESIDE
    )


def _gone_on(session: Session, task_id: str, first: Sequence[Decision]) -> set[int | None]:
    """Return the plans on which another has decided since, or of which a later step is done; None for the criteria."""
    later = select(Decision.document_id).where(
        Decision.cycle_id == first[0].cycle_id,
        _of(Decision, first),
        Decision.id > min(one.id for one in first),
        Decision.task_id.is_distinct_from(task_id),
    )
    done = steps_after(task_id, first, StepState.DONE).with_only_columns(Step.document_id)
    return set(session.scalars(later.union(done)))


def _of(table: type[Step | Decision], decisions: Sequence[Decision]) -> ColumnElement[bool]:
    if decisions[0].subject == Subject.CRITERIA:
        return table.document_id.is_(None)
    return table.document_id.in_([one.document_id for one in decisions])
