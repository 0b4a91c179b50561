"""What steps that administrators have added said on a plan: only the history of their runs keeps word and reason."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import zip_longest
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select

from workflows.plans.editions.lifecycle import find_documents
from workflows.plans.handover.custom_steps import has_returned, is_added
from workflows.plans.models import Document, Sending, Step
from workflows.plans.records import SENDINGS, STEPS
from workflows.plans.states import StepState

if TYPE_CHECKING:
    from engine import UnitOfWork

_MOST: Final = 1000  # lines of a run
_DONE_STEPS: Final = (
    select(Document.id, Step.process_id, Step.element_id)
    .join(Step, Step.document_id == Document.id)
    .where(Document.plan_key.in_(bindparam("keys")), Step.state == StepState.DONE)
    .distinct()
)


@dataclass(frozen=True, slots=True)
class Check:
    """An added step that was done with an outcome or a comment, and the edition that had been sent on then."""

    task_id: str
    name: str
    at: dt.datetime
    outcome: str
    word: str  # what its form called the outcome
    comment: str
    edition: int | None
    hash: str
    is_return: bool
    answered_at: dt.datetime | None  # of a return: when an edition was sent on again


def checks_of(read: UnitOfWork, plan_keys: Collection[str]) -> Mapping[str, list[Check]]:
    """Return the checks by plan, the oldest first."""
    documents = {document.id: document for document in find_documents(read.session, plan_keys).values()}
    if len(documents) == 1:  # The page of one plan has read its steps anyway. An agenda would read thousands.
        (plan_id,) = documents
        done = (step for step in STEPS.of(read.session, plan_id) if step.state == StepState.DONE)
        steps = [(plan_id, step.process_id, step.element_id) for step in done]
    else:
        steps = list(read.session.execute(_DONE_STEPS, {"keys": list(plan_keys)}))
    checked = sorted({plan_id for plan_id, process, element in steps if is_added(process, element)})
    paths, sendings = STEPS.of_each(read.session, checked), SENDINGS.of_each(read.session, checked)
    added = [step.task_id for path in paths.values() for step in path if is_added(step.process_id, step.element_id)]
    said = _said_in(read, added)
    found = {documents[plan_id].plan_key: _of_plan(paths[plan_id], sendings[plan_id], said) for plan_id in checked}
    return defaultdict(list, found)


def _of_plan(
    steps: Sequence[Step], sendings: Sequence[Sending], said: Mapping[str, Mapping[str, object]]
) -> list[Check]:
    done = [pair for pair in zip_longest(steps, steps[1:]) if is_added(pair[0].process_id, pair[0].element_id)]
    found = []
    for step, following in done:
        details = said.get(step.task_id, {})
        if step.state != StepState.DONE or step.done_at is None or not (step.outcome or details.get("comment")):
            continue
        seen = next((one for one in reversed(sendings) if one.at <= step.done_at), None)
        is_return, words = has_returned(step, following, was_sent=seen is not None), details.get("words")
        found.append(
            Check(
                task_id=step.task_id,
                name=step.name,
                at=step.done_at,
                outcome=step.outcome or "",
                word=str(words.get(step.outcome) or "") if isinstance(words, Mapping) else "",
                comment=str(details.get("comment") or ""),
                edition=seen.edition_number if seen is not None else None,
                hash=seen.edition_hash if seen is not None else "",
                is_return=is_return,
                answered_at=next((one.at for one in sendings if is_return and one.at > step.done_at), None),
            )
        )
    return sorted(found, key=lambda one: one.at)


def _said_in(read: UnitOfWork, task_ids: Collection[str]) -> dict[str, Mapping[str, object]]:
    """Return by task what it was finished with; the last time counts where one was taken back."""
    runs = {task.instance_id for task in read.tasks.named(task_ids).values()}
    lines = (one for run in runs for one in reversed(read.history.latest(run, limit=_MOST, kinds=("task_completed",))))
    return {str(one.details.get("task")): one.details for one in lines}
