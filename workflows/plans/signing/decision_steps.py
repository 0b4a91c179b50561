"""Protects the steps in which a body decides, and records when such a step is skipped.

A body is a committee or signer. Only these steps may write the decision variables, so an administrator's manual repair
cannot forge a decision. They are identified in every diagram version by the variables that service tasks read as a
body's decision (`DECISION_INPUTS`). `LeftOut` is the engine's description of a skipped step, and an element's `work` is
set if it is a service task.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping
from typing import Final

from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import (
    ElementKind,
    LeftOut,
    Obstacle,
    ObstacleCode,
    Process,
    RepairRefused,
    RepairVerdict,
    Variables,
)
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.plans.models import Document, PlanStep, SkippedPlanStep
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.rules.steps import ANSWER_REJECTION_STEP
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.plans.subjects import messages_of, subjects_of
from saanphaen.workflows.processes.decision_tasks import IDENTIFIER, decision_variables, last_steps_before

DECISION_MESSAGES: Final = frozenset({"plan-submitted", "review-outcome", "bundle-formed"})
"""The messages between processes that carry a decision or present plans to a body."""

_ISSUE_TASK_TYPE: Final = "cycle.issue"
_SUBMISSION_MESSAGE: Final = "plan-submitted"
_OUTCOME_MESSAGE: Final = "review-outcome"
_THROWS: Final = frozenset({ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT, ElementKind.SEND_TASK})
_BODY_ROLES: Final = frozenset(map(str, DecisionBody))
# How a body's position begins in a candidate group expression.
_BODY_GROUP_PREFIXES: Final = tuple(f'"{body}@' for body in DecisionBody)


class ReservedDecisionSteps:
    """Declares to the engine the steps and variables that are reserved for bodies (`engine.Reserved`)."""

    messages = DECISION_MESSAGES

    def __init__(self, required: Callable[[Process], Collection[str]] = lambda _process: ()) -> None:
        self._required = required

    def steps(self, process: Process) -> Mapping[str, Collection[str]]:
        """Return the steps of a version in which a body decides, each with the variables that only it writes."""
        decision_names = {name for names in decision_variables(process).values() for name in names}
        variables_by_step = {}
        required = self._required(process)
        for element in process.elements.values():
            groups = element.user_task.candidate_groups if element.user_task is not None else None
            written = decision_names & {output.target.partition(".")[0] for output in element.outputs}
            if written and element.work is None:
                variables_by_step[element.id] = written
            elif (
                decision_names
                and not element.outputs
                and groups is not None
                and any(body in groups.text for body in _BODY_GROUP_PREFIXES)
            ):
                # Form fields become variables of the same names.
                variables_by_step[element.id] = decision_names
            elif (
                element.id in required
                and groups is not None
                and not _BODY_ROLES.isdisjoint(IDENTIFIER.findall(groups.text))
            ):
                variables_by_step[element.id] = set()
        return variables_by_step

    def records(self, process: Process) -> Mapping[str, Collection[str]]:
        """Map each element that records or sends a decision to the steps in which that decision is made."""
        steps = self.steps(process)
        sources = {
            work: last_steps_before(
                process, work, [step for step, written in steps.items() if not names.isdisjoint(written)]
            )
            for work, names in decision_variables(process).items()
        }
        sources = _sending_elements(process, steps) | sources
        return {work: deciding for work, deciding in sources.items() if deciding}

    def subjects(self, process: Process) -> Collection[str]:
        """Return the variables that determine which body decides on what, if any body decides in this version."""
        if not (recording_steps := decision_variables(process)):
            return ()
        messaging_steps = (
            element.id for element in process.elements.values() if messages_of(element) & DECISION_MESSAGES
        )
        return subjects_of(process, self.steps(process), [*recording_steps, *messaging_steps])

    def required(self, process: Process) -> Collection[str]:
        """Return the steps that the law requires, and the step that records already announced criteria."""
        return [*self._required(process), *_criteria_adoption_tasks(process)]

    def tasks(self, process: Process) -> frozenset[str]:
        """Return the user tasks and call activities that may be skipped only on a legal basis."""
        elements = (process.elements[element_id] for element_id in (*self.steps(process), *self.required(process)))
        return frozenset(
            element.id for element in elements if element.user_task is not None or element.call is not None
        )

    def awaits_word(self, session: Session, run_id: int, at: Collection[str], old: Process, new: Process) -> str:
        """Return the step at which a finally rejected plan waits for the circular, or "" if there is none.

        This applies when migrating to a version that lets units answer a rejection, because no review would receive the
        answer.
        """
        if ANSWER_REJECTION_STEP in old.elements or ANSWER_REJECTION_STEP not in new.elements:
            return ""
        if (
            session.scalar(select(Document.state).where(Document.process_instance_id == run_id))
            != DocumentState.REJECTED
        ):
            return ""
        return next((element_id for element_id in at if _OUTCOME_MESSAGE in messages_of(old.elements[element_id])), "")

    def note_skipped(self, session: Session, left_out: LeftOut, now: dt.datetime) -> None:
        """Record that tasks of a plan were skipped, and by whom."""
        plan_steps = select(PlanStep.id).where(_steps_of(left_out), PlanStep.document_id.is_not(None))
        if session.scalar(plan_steps.limit(1)) is not None:
            _record_skip(session, left_out, now)

    def leave_out(self, session: Session, left_out: LeftOut, now: dt.datetime) -> Variables:
        """Record that a decision was skipped, notify the body, and return the variables that replace it."""
        _ensure_plan_gets_result(left_out)
        variables = _variables_at_step(left_out)
        groups = {group for task in left_out.tasks for group in task.candidate_groups}
        # The convener is the position that calls a consultation meeting.
        convener = text(variables, "convener") or text(left_out.instance.variables, "convener")
        _notify_of_skip(session, _record_skip(session, left_out, now), sorted({*groups, convener} - {""}), now)
        if not left_out.tasks:
            return {}
        skipped_result = {"decision": str(DecisionOutcome.SKIPPED), "comment": left_out.reason, "observations": None}
        return {
            "outcome": str(DecisionOutcome.SKIPPED),
            "comment": left_out.reason,
            "outcomes": [{**plan, **skipped_result} for plan in rows(variables.get("plans"))],
        }


def _ensure_plan_gets_result(left_out: LeftOut) -> None:
    """Refuse to skip the call of a review by letter, because only the called process tells the plan to continue."""
    instance = left_out.instance
    if (
        instance.process_id == RECORD_LETTER[0]
        and instance.parent_id
        and left_out.element_id == instance.parent_element_id
    ):
        raise RepairRefused(
            RepairVerdict(instance.parent_id, 0, (Obstacle(ObstacleCode.SKIP_INSIDE, left_out.element_id),))
        )


def _sending_elements(process: Process, deciding: Collection[str]) -> dict[str, list[str]]:
    """Map each element that issues the criteria or submits a plan to the last tasks before it."""
    elements = process.elements.values()
    tasks = [
        *deciding,
        *(element.id for element in elements if element.user_task is not None and element.id not in deciding),
    ]
    issuing = (
        element for element in elements if element.work is not None and element.work.type.text == _ISSUE_TASK_TYPE
    )
    submitting = (
        element for element in elements if element.kind in _THROWS and _SUBMISSION_MESSAGE in messages_of(element)
    )
    return {element.id: last_steps_before(process, element.id, tasks) for element in (*issuing, *submitting)}


def _criteria_adoption_tasks(process: Process) -> list[str]:
    """Return the tasks that record criteria with their circular, after which no body decides on them."""
    tasks = (element for element in process.elements.values() if element.user_task is not None)
    adopting = [task.id for task in tasks if {"criteria", "circular"} <= {output.target for output in task.outputs}]
    return adopting if adopting and decision_variables(process) else []


def _variables_at_step(left_out: LeftOut) -> Mapping[str, object]:
    """Return the variables at the skipped step itself, since a called process's tasks may concern single plans."""
    task_variables = (task.variables or {} for task in left_out.tasks if task.element_id == left_out.element_id)
    return next(task_variables, left_out.instance.variables)


def _steps_of(left_out: LeftOut) -> ColumnElement[bool]:
    return PlanStep.task_id.in_([task.id for task in left_out.tasks])


def _record_skip(session: Session, left_out: LeftOut, now: dt.datetime) -> SkippedPlanStep:
    variables = _variables_at_step(left_out)
    actor = left_out.actor
    plan_key = text(variables, "plan_key") or text(mapping(variables.get("plan")), "plan_key")
    row = SkippedPlanStep(
        business_key=plan_key or left_out.instance.business_key or "",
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
    skipped = {"outcome": str(DecisionOutcome.SKIPPED), "actor": actor.id, "capacity": actor.capacity}
    session.execute(update(PlanStep).where(_steps_of(left_out)).values(skipped))
    return row


def _notify_of_skip(session: Session, row: SkippedPlanStep, groups: Collection[str], now: dt.datetime) -> None:
    """Send an urgent notification to everyone who could have made the decision."""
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
        Notice(person_id=person, kind=MessageKind.LEFT_OUT, key=f"left-out:{row.id}", facts=facts, urgent=True)
        for person in sorted(people)
    ]
    notify(session, notices, now=now)
