"""The steps in which a body decides: nobody else writes what comes of them, and whatever is left out stands on record.

They are known by what the work of the product takes as the word of a body (`SAYS`), in every version of every diagram.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping
from typing import Final

from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from engine import (
    ElementKind,
    LeftOut,
    Obstacle,
    ObstacleCode,
    Process,
    RepairRefused,
    RepairVerdict,
    Variables,
)
from workflows.core.form_values import mapping, rows, text
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.bodies import Body, Outcome
from workflows.organization.positions.capacities import holders_of_any
from workflows.plans.models import Document, LeftOutStep, Step
from workflows.plans.rules.paper_source import RECORD_LETTER
from workflows.plans.rules.steps import ANSWERS_REJECTION
from workflows.plans.states import DocumentState
from workflows.plans.subjects import messages_of, subjects_of
from workflows.processes.decision_tasks import IDENTIFIER, decision_variables, last_steps_before

MESSAGES: Final = frozenset({"plan-submitted", "review-outcome", "bundle-formed"})
"""The messages between processes that hand on such a word, or lay plans before a body."""

_ISSUES: Final = "cycle.issue"
_HANDS_IN: Final = "plan-submitted"
_TELLS: Final = "review-outcome"
_THROWS: Final = frozenset({ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT, ElementKind.SEND_TASK})
_ROLES: Final = frozenset(map(str, Body))
_BODIES: Final = tuple(f'"{body}@' for body in Body)


class BodiesDecide:
    """Tells the engine what only a body says (engine.Reserved)."""

    messages = MESSAGES

    def __init__(self, required: Callable[[Process], Collection[str]] = lambda _process: ()) -> None:
        self._required = required

    def steps(self, process: Process) -> Mapping[str, Collection[str]]:
        """Return the steps of a version in which a body decides, each with the variables that only it writes."""
        said = {name for names in decision_variables(process).values() for name in names}
        found, required = {}, self._required(process)
        for element in process.elements.values():
            groups = element.user_task.candidate_groups if element.user_task is not None else None
            written = said & {one.target.partition(".")[0] for one in element.outputs}
            if written and element.work is None:
                found[element.id] = written
            elif said and not element.outputs and groups is not None and any(body in groups.text for body in _BODIES):
                found[element.id] = said  # what its form asks becomes variables by the same names
            elif (
                element.id in required and groups is not None and not _ROLES.isdisjoint(IDENTIFIER.findall(groups.text))
            ):
                found[element.id] = set()
        return found

    def records(self, process: Process) -> Mapping[str, Collection[str]]:
        """Return what in a version keeps the word of a body or sends it out, each with the steps that say it."""
        steps = self.steps(process)
        found = {
            work: last_steps_before(
                process, work, [step for step, written in steps.items() if not names.isdisjoint(written)]
            )
            for work, names in decision_variables(process).items()
        }
        found = _sent_out(process, steps) | found
        return {work: deciding for work, deciding in found.items() if deciding}

    def subjects(self, process: Process) -> Collection[str]:
        """Return the variables that say which body decides on what; none in a version in which no body decides."""
        if not (keeping := decision_variables(process)):
            return ()
        telling = (one.id for one in process.elements.values() if messages_of(one) & MESSAGES)
        return subjects_of(process, self.steps(process), [*keeping, *telling])

    def required(self, process: Process) -> Collection[str]:
        """Return the steps of a version that the law asks for, and that which says that criteria were announced."""
        return [*self._required(process), *_adopting(process)]

    def tasks(self, process: Process) -> frozenset[str]:
        """Return the steps that are left out only by a law or rule: those of people, and those that call a process."""
        found = (process.elements[one] for one in (*self.steps(process), *self.required(process)))
        return frozenset(one.id for one in found if one.user_task is not None or one.call is not None)

    def awaits_word(self, session: Session, run_id: int, at: Collection[str], old: Process, new: Process) -> str:
        """Return where a plan waits for the circular of a rejection that has ended it: no review hears an answer."""
        if ANSWERS_REJECTION in old.elements or ANSWERS_REJECTION not in new.elements:
            return ""
        if (
            session.scalar(select(Document.state).where(Document.process_instance_id == run_id))
            != DocumentState.REJECTED
        ):
            return ""
        return next((one for one in at if _TELLS in messages_of(old.elements[one])), "")

    def note_skipped(self, session: Session, left_out: LeftOut, now: dt.datetime) -> None:
        """Keep that tasks of a plan were not done, and who let it go on without them."""
        of_a_plan = select(Step.id).where(_steps_of(left_out), Step.document_id.is_not(None))
        if session.scalar(of_a_plan.limit(1)) is not None:
            _keep(session, left_out, now)

    def leave_out(self, session: Session, left_out: LeftOut, now: dt.datetime) -> Variables:
        """Keep that a body's decision was left out and by whom, tell the body, and return what stands instead of it."""
        _ensure_plan_gets_result(left_out)
        known = _known(left_out)
        groups = {group for task in left_out.tasks for group in task.candidate_groups}
        convener = text(known, "convener") or text(left_out.instance.variables, "convener")
        _tell(session, _keep(session, left_out, now), sorted({*groups, convener} - {""}), now)
        if not left_out.tasks:
            return {}
        said = {"decision": str(Outcome.SKIPPED), "comment": left_out.reason, "observations": None}
        return {
            "outcome": str(Outcome.SKIPPED),
            "comment": left_out.reason,
            "outcomes": [{**plan, **said} for plan in rows(known.get("plans"))],
        }


def _ensure_plan_gets_result(left_out: LeftOut) -> None:
    """Refuse to skip the call of a review by letter, because only the called process tells the plan to continue."""
    run = left_out.instance
    if run.process_id == RECORD_LETTER[0] and run.parent_id and left_out.element_id == run.parent_element_id:
        raise RepairRefused(RepairVerdict(run.parent_id, 0, (Obstacle(ObstacleCode.SKIP_INSIDE, left_out.element_id),)))


def _sent_out(process: Process, deciding: Collection[str]) -> dict[str, list[str]]:
    """Return what issues the criteria or hands a plan in, each with the tasks that come last before it."""
    elements = process.elements.values()
    tasks = [*deciding, *(one.id for one in elements if one.user_task is not None and one.id not in deciding)]
    issuing = (one for one in elements if one.work is not None and one.work.type.text == _ISSUES)
    handing_in = (one for one in elements if one.kind in _THROWS and _HANDS_IN in messages_of(one))
    return {one.id: last_steps_before(process, one.id, tasks) for one in (*issuing, *handing_in)}


def _adopting(process: Process) -> list[str]:
    """Return the tasks that write criteria together with their circular: no body decides on them afterwards."""
    tasks = (one for one in process.elements.values() if one.user_task is not None)
    adopting = [one.id for one in tasks if {"criteria", "circular"} <= {output.target for output in one.outputs}]
    return adopting if adopting and decision_variables(process) else []


def _known(left_out: LeftOut) -> Mapping[str, object]:
    """Return what is known at the step itself; tasks of a process that it calls may be about single plans."""
    own = (task.variables or {} for task in left_out.tasks if task.element_id == left_out.element_id)
    return next(own, left_out.instance.variables)


def _steps_of(left_out: LeftOut) -> ColumnElement[bool]:
    return Step.task_id.in_([task.id for task in left_out.tasks])


def _keep(session: Session, left_out: LeftOut, now: dt.datetime) -> LeftOutStep:
    known, actor = _known(left_out), left_out.actor
    about = text(known, "plan_key") or text(mapping(known.get("plan")), "plan_key")
    row = LeftOutStep(
        business_key=about or left_out.instance.business_key or "",
        instance_id=int(left_out.instance.id),
        task_id=" ".join(task.id for task in left_out.tasks),
        element_id=left_out.element_id,
        name=left_out.name,
        body=next((group for task in left_out.tasks for group in task.candidate_groups), ""),
        reason=left_out.reason,
        legal_basis=left_out.basis,
        asked_by=left_out.asked_by or actor.id,
        approved_by=actor.id,
        capacity=actor.capacity,
        at=now,
    )
    session.add(row)
    session.flush()
    skipped = {"outcome": str(Outcome.SKIPPED), "actor": actor.id, "capacity": actor.capacity}
    session.execute(update(Step).where(_steps_of(left_out)).values(skipped))
    return row


def _tell(session: Session, row: LeftOutStep, groups: Collection[str], now: dt.datetime) -> None:
    """Tell at once all who could have decided."""
    facts = {
        "name": row.name,
        "business_key": row.business_key,
        "element_id": row.element_id,
        "group": row.body,
        "as": "concerned",
        "reason": row.reason,
        "basis": row.legal_basis,
        "asked_by": row.asked_by,
        "approved_by": row.approved_by,
    }
    people = {holder.person for holder in holders_of_any(session, groups, now)}
    notices = [
        Notice(person_id=one, kind=MessageKind.LEFT_OUT, key=f"left-out:{row.id}", facts=facts, urgent=True)
        for one in sorted(people)
    ]
    notify(session, notices, now=now)
