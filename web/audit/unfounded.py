"""Decisions and signatures on record behind which the history has no act of their body.

Earlier releases let an administrator's repair write them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import HistoryEntry, RepairAct
from workflows.organization.bodies import Body, Outcome
from workflows.plans.editions.required_files import INVITING
from workflows.plans.models import Document, Step
from workflows.plans.queries import PlanPage
from workflows.plans.queries.registers import DecisionView
from workflows.plans.states import DocumentState, StepState, Subject
from workflows.plans.values import mapping, rows, text

_UNCHANGED: Final = "sign_unchanged"
_LEAD_ON: Final = frozenset({RepairAct.SKIP, RepairAct.MOVE, RepairAct.REPEAT})
_MOST_STEPS: Final = 10_000


def unfounded_decisions(
    session: Session, document: Document, page: PlanPage, done: Sequence[HistoryEntry], by_hand: Sequence[HistoryEntry]
) -> Iterator[DecisionView]:
    """Yield the decisions that have no finished task of their body to themselves.

    One is recorded with its task; later only where the recording had failed, and then as the task has said it.
    """
    roles = _roles(session, document)
    moved = {line.at for line in by_hand for step in rows(line.details.get("steps")) if step.get("act") in _LEAD_ON}
    free = [line for line in done if line.element_id not in (INVITING, _UNCHANGED)]
    for one in (one for one in page.decisions if _needs_a_task(one) and one.paper_id is None):
        own = [line for line in free if one.body in (_role(line.capacity), roles.get(text(line.details, "task")))]
        with_it = [line for line in own if (line.at, line.actor) == (one.at, one.actor)]
        before = [line for line in own if line.at <= one.at and _said(line, document.plan_key) == one.outcome]
        if acts := with_it or ([] if one.at in moved else before):
            free.remove(acts[-1])
        else:
            yield one


def unfounded_on_paper(
    page: PlanPage, done: Sequence[HistoryEntry], papers: Mapping[str, int]
) -> Iterator[DecisionView]:
    """Yield the decisions from paper that no task has reported; `papers` are the proven records by task."""
    roles = {step.task_id: _role(step.groups[0]) for step in page.steps if step.groups}
    reported = set()
    for line in done:
        if (task := text(line.details, "task")) in papers:
            own = {"body": roles.get(task), "outcome": _said(line, page.summary.plan_key) or Outcome.SIGN}
            listed = rows(mapping(line.details.get("variables")).get("decisions")) or [own]
            reported |= {(papers[task], text(row, "body"), text(row, "outcome")) for row in listed}
    for one in filter(_needs_a_task, page.decisions):
        if one.paper_id is not None and (one.paper_id, one.body, one.outcome) not in reported:
            yield one


def unsigned_letters(document: Document, page: PlanPage, done: Sequence[HistoryEntry]) -> list[str]:
    """Return the numbers of invitations, and of a report that the plan stays as it is, that nobody has signed."""
    signed = (line for line in done if line.details.get("outcome") != Outcome.RETURN)
    numbers = {text(mapping(line.details.get("variables")), "document_number") for line in signed}
    letters = [one.letter_number for one in page.consultations]
    letters += [document.submission_number or ""] if document.state == DocumentState.UNCHANGED else []
    return [number for number in letters if number and number not in numbers]


def _needs_a_task(one: DecisionView) -> bool:
    """A skip, a correction, and the note that a plan stays as it is, are recorded without one."""
    is_noted = (one.body, one.subject) == (Body.CENTRAL_TEAM, Subject.REVIEW)
    return not (one.outcome == Outcome.SKIPPED or one.correction or is_noted)


def _said(line: HistoryEntry, plan_key: str) -> str:
    said = mapping(line.details.get("variables"))
    if "outcomes" in said:
        return next((text(row, "decision") for row in rows(said["outcomes"]) if row.get("plan_key") == plan_key), "")
    return text(said, "outcome") or text(line.details, "outcome")


def _role(position: str) -> str:
    return position.partition("@")[0]


def _roles(session: Session, document: Document) -> Mapping[str, str]:
    """Return whose each finished task of a plan and its cycle was: a script acts without a capacity."""
    own = (Step.document_id == document.id) | Step.document_id.is_(None)
    found = select(Step.task_id, Step.groups).where(Step.cycle_id == document.cycle_id, Step.state == StepState.DONE)
    return {task: _role(groups) for task, groups in session.execute(found.where(own).limit(_MOST_STEPS))}
