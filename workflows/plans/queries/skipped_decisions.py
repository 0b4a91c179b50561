"""Where a plan has gone on without the decision of a body: by whom, why and by which rule."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import BindParameter, Select, exists, select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import shared_row
from workflows.core.database.registers import Register, plain_register
from workflows.organization.bodies import Outcome
from workflows.plans.models import Consultation, Cycle, Decision, Document, LeftOutStep, Step
from workflows.plans.rules.paper_source import RECORD_LETTER
from workflows.plans.states import NATIONAL

CONSULTING: Final = "consult"  # the step of a plan that calls its consultation
CONSULTATION: Final = "consultation"  # its stage
_MEETING: Final = "hold_meeting"
_OF_A_ROUND: Final = frozenset({"sign_invitation", _MEETING, "answer", "publish_answers"})  # what the law asks for
_SKIPS: Final[Register[str, LeftOutStep]] = plain_register(
    select(LeftOutStep.__table__).order_by(LeftOutStep.id), LeftOutStep.business_key
)


@dataclass(frozen=True, slots=True)
class LeftOutView:
    """One decision that was left out, to be shown where the signature would stand."""

    task_ids: tuple[str, ...]
    name: str  # of the step
    body: str  # role@unit
    people: tuple[str, ...]  # who asked for it, and who approved it; one where there is one administrator
    reason: str
    legal_basis: str
    at: dt.datetime
    run: int
    element_id: str


@dataclass(frozen=True, slots=True)
class RoundLeftOut:
    """The steps that a round of consultation went without; `whole` is the one by which it was not carried out."""

    steps: tuple[LeftOutView, ...] = ()
    whole: LeftOutView | None = None


def left_out_of(session: Session, document: Document) -> tuple[LeftOutView, ...]:
    """Return what a plan has gone on without, the oldest first; also where the cycle did so for all plans."""
    return left_out_under(session, _keys_of(session, document))


def left_out_in(session: Session, cycle: Cycle) -> tuple[LeftOutView, ...]:
    """Return what a cycle itself has gone on without."""
    return left_out_under(session, [cycle.code])


def left_out_under(session: Session, keys: Collection[str]) -> tuple[LeftOutView, ...]:
    """Return what the plans and cycles with these keys have gone on without."""
    rows = [row for rows in _SKIPS.of_each(session, keys).values() for row in rows]
    return tuple(map(view_of, sorted(rows, key=lambda row: row.id)))


def consultations_left_out(session: Session, plan_keys: Collection[str]) -> dict[str, tuple[LeftOutView, ...]]:
    """Return the whole consultations that some plans have gone on without, by their keys."""
    found = {
        key: tuple(skip for skip in skips if skip.element_id == CONSULTING)
        for key, skips in left_out_by_key(session, plan_keys).items()
    }
    return {key: skips for key, skips in found.items() if skips}


def left_out_by_key(session: Session, keys: Collection[str]) -> dict[str, tuple[LeftOutView, ...]]:
    """Return what some plans and cycles have gone on without, by their keys."""
    return {key: tuple(map(view_of, rows)) for key, rows in _SKIPS.of_each(session, keys).items() if rows}


def left_out_by_stage(
    session: Session, documents: Sequence[Document], left_out: Sequence[LeftOutView]
) -> dict[tuple[int, str], LeftOutView]:
    """Return the last of these that each stage of some plans has gone without, by plan and stage."""
    ids, of_tasks = (
        {one.plan_key: one.id for one in documents},
        {task: one for one in left_out for task in one.task_ids},
    )
    steps = select(Step.task_id, Step.document_id, Step.stage).where(
        Step.document_id.in_(ids.values()), Step.outcome == Outcome.SKIPPED
    )
    found = [((plan or 0, stage), of_tasks[task]) for task, plan, stage in session.execute(steps) if task in of_tasks]
    whole = consultations_left_out(session, ids)
    found += [((ids[key], CONSULTATION), one) for key, own in whole.items() for one in own]
    return dict(sorted(found, key=lambda pair: pair[1].at))


def consultations_without_tasks(documents: BindParameter[int]) -> Select[int, str]:
    """Select plan and name of the step where a consultation was skipped while no task was open, and none followed."""
    made_up = exists().where(
        Consultation.document_id == Document.id,
        Consultation.opened_at > LeftOutStep.at,
        Consultation.closed_at.is_not(None),
    )
    return (
        select(Document.id, LeftOutStep.name)
        .join(LeftOutStep, LeftOutStep.business_key == Document.plan_key)
        .where(Document.id.in_(documents), LeftOutStep.element_id == CONSULTING, LeftOutStep.task_id == "", ~made_up)
    )


def instead_of(decision: Decision, left_out: tuple[LeftOutView, ...]) -> LeftOutView | None:
    """Return what stands instead of a decision; None where a body has decided."""
    return instead_of_body(decision.body, decision.at, left_out) if decision.outcome == Outcome.SKIPPED else None


def instead_of_body(body: str, at: dt.datetime, left_out: Sequence[LeftOutView]) -> LeftOutView | None:
    """Return what stands instead of the decision that a body would have taken at a moment."""
    found = (one for one in left_out if _replaces(one, body) and one.at <= at)
    return max(found, key=lambda one: one.at, default=None)


def _replaces(skip: LeftOutView, body: str) -> bool:
    """Tell whether a skip replaces a body's decision. The task that records a letter covers all national bodies."""
    return body in NATIONAL if skip.element_id == RECORD_LETTER[1] else skip.body.partition("@")[0] == body


def instead_of_one(session: Session, decision_id: int) -> LeftOutView | None:
    """Return the same for a decision that a list shows without its plan."""
    decision = session.get(Decision, decision_id)
    if decision is None or decision.outcome != Outcome.SKIPPED:
        return None
    if decision.document_id is None:
        return instead_of(decision, left_out_in(session, session.get_one(Cycle, decision.cycle_id)))
    return instead_of(decision, left_out_of(session, session.get_one(Document, decision.document_id)))


def left_out_of_rounds(session: Session, rounds: Sequence[Consultation]) -> dict[int, RoundLeftOut]:
    """Return what each of some rounds of consultation has gone without, by its id."""
    plans = [shared_row(session, Document, plan_id) for plan_id in {round_.document_id for round_ in rounds}]
    found = left_out_under(session, {key for plan in plans for key in _keys_of(session, plan)})
    told = {}
    for one in rounds:
        own = tuple(step for step in found if str(step.run) == str(one.process_instance_id))
        from_outside = (step for step in own if step.legal_basis and step.element_id not in _OF_A_ROUND)
        ended_it = next(from_outside, None) if one.closed_at is None else None
        unheld = next((step for step in own if step.element_id == _MEETING and one.held_on is None), None)
        told[one.id] = RoundLeftOut(own, ended_it or unheld)
    return told


def _keys_of(session: Session, document: Document) -> tuple[str, str]:
    """Return the business keys under which the skips of a plan are recorded."""
    return document.plan_key, shared_row(session, Cycle, document.cycle_id).code


def view_of(row: LeftOutStep) -> LeftOutView:
    """Return a skip as pages show it."""
    return LeftOutView(
        tuple(row.task_id.split()), row.name, row.body, tuple(dict.fromkeys([row.asked_by, row.approved_by])),
        row.reason, row.legal_basis, row.at, row.instance_id, row.element_id,
    )  # fmt: skip
