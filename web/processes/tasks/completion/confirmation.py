"""The confirmation of a finished task, which names the task, its edition and what comes next.

If no task of the instance is open yet, the worker is about to start the next step or another instance has it. An
edition is a numbered version of a plan, a unit is the province or cluster that writes it, and a body is a committee or
authority that decides on it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import ngettext
from sqlalchemy import select

from saanphaen.engine import ElementKind, InstanceState, Task, TaskFilter
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.forms.confirm_effects import told_effects
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.task_link import with_withdrawal_link
from saanphaen.web.processes.tasks.assignees import MAX_NAMED, describe_task_holders, join_with_remaining_count
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.safeguards.excluded_people import round_task_ids
from saanphaen.workflows.plans.editions.edition_status import last_rejection
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import PLAN_MEETING_STEP
from saanphaen.workflows.plans.handover.shown_content import ShownEdition
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.process.action_preview import Effects
from saanphaen.workflows.plans.review.agendas import follow_up_tasks
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP, ANSWER_REJECTION_STEP
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.plans.tracking.plan_status import REVIEW_STAGE, pending_steps_by_plan
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

_ENTERED: Final = "element_entered"
_NAMED_STEP_KINDS: Final = frozenset({ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY, ElementKind.SUB_PROCESS})
_AUTOMATIC_STEP_KINDS: Final = frozenset({ElementKind.SERVICE_TASK, ElementKind.SCRIPT_TASK, ElementKind.SEND_TASK})

_MAX_CONCURRENT_COMPLETIONS: Final = 20  # Other users may complete tasks of the same instance at the same moment.
MAX_OPEN_TASKS_READ: Final = 100  # Further open tasks of an instance are only counted.
# A unit corrects its plan in this stage, but answers a rejection in the review stage.
_CORRECTION_STAGE: Final = "draft"


def completion_message(
    read: Reading,
    task: Task,
    ended_at: dt.datetime,
    decided_editions: Sequence[ShownEdition],
    outcome: str | None,
    *,
    open_tasks: Sequence[Task],
) -> str:
    """Return the message that confirms a completed task.

    Args:
        read: The read-only transaction.
        task: The completed task, as it was while open.
        ended_at: When the task was completed.
        decided_editions: The editions on which the task has decided.
        outcome: The label of the chosen outcome. None for a repeated submission, because the first may have had another
            outcome.
        open_tasks: The open tasks of its instance, oldest first and at most `MAX_OPEN_TASKS_READ`.
    """
    name = translated(task.name)
    if len(decided_editions) == 1:
        name = f"{name} {_('(edition %(number)s)', number=decided_editions[0].edition)}"
    has_left_unit = bool(decided_editions) or task.element_id == ANSWER_POSTPONEMENT_STEP
    steps = (
        _describe_objection_hearing(read, task)
        or (_describe_next_body(read, task) if has_left_unit else "")
        or _describe_next_tasks(read, task, ended_at, open_tasks)
    )
    steps = ", ".join(filter(None, [*_describe_returned_plan_tasks(read, task, decided_editions), steps]))
    outcome = _recorded_outcome(read, task) if outcome is None else translated(outcome)
    if outcome:
        message = _(
            "“%(name)s”: the outcome “%(outcome)s” is recorded. Reference %(id)s.",
            name=name,
            outcome=outcome,
            id=task.id,
        )
        return f"{message} {_('Next: %(steps)s.', steps=steps)}" if steps else str(message)
    if not steps:
        return str(_("“%(name)s” is completed. Reference %(id)s.", name=name, id=task.id))
    return str(_("“%(name)s” is completed. Reference %(id)s. Next: %(steps)s.", name=name, id=task.id, steps=steps))


def append_undoable_effects(read: Reading, message: str, task: Task, effects: Effects) -> str:
    """Add to a message what a reversible step has done to other people's work, and a link that undoes it."""
    if not effects.can_be_withdrawn:
        return message
    full_message = f"{message} {_describe_effects(read, effects)}" if effects.found else message
    return with_withdrawal_link(full_message, task.id)


def _describe_effects(read: Reading, effects: Effects) -> str:
    summary = told_effects(read, effects)
    # Each entry says whose work is affected and what happens to it.
    names = [f"{effect.whose}: {effect.becomes}" for effect in summary.lines[:MAX_NAMED]]
    if (remaining := summary.total - len(names)) > 0:
        names.append(ngettext("and %(num)d more", "and %(num)d more", remaining))
    undo_hint = _("You can withdraw the completed task until someone acts on the result.")
    return " ".join([*summary.sums, f"({' / '.join(names)})", undo_hint])


def _recorded_outcome(read: Reading, task: Task) -> str:
    """Return the label of a task's outcome from the history, or an empty string if it has none."""
    recorded = _completion_details(read, task) if task.form_id is not None else {}
    return labels.outcome_word(recorded) if recorded else ""


def _completion_details(read: Reading, task: Task) -> Mapping[str, Any]:
    completions = read.history.latest(task.instance_id, limit=_MAX_CONCURRENT_COMPLETIONS, kinds=("task_completed",))
    return next((entry.details for entry in completions if entry.details.get("task") == task.id), {})


def _describe_objection_hearing(read: Reading, task: Task) -> str:
    """Name the next meeting of the body to which a unit has objected.

    The body is taken from the rejection, because the review may not have registered the plan yet.
    """
    if (
        task.element_id != ANSWER_REJECTION_STEP
        or _completion_details(read, task).get("outcome") != DecisionOutcome.OBJECT
    ):
        return ""
    document = find_document(read.session, task.business_key or "")
    rejection = last_rejection(read.session, document) if document is not None else None
    if rejection is None:
        return ""
    meeting = _("the next meeting of %(body)s", body=labels.label(labels.BODIES, rejection.body))
    return labels.closed_up(meeting, rejection.body)


def _describe_next_tasks(read: Reading, task: Task, ended_at: dt.datetime, open_tasks: Sequence[Task]) -> str:
    """Describe the tasks that follow, or the answers that the step still awaits. Parallel work is left out."""
    following = follow_up_tasks(read, task)
    if following is None:
        following = [open_task for open_task in open_tasks if open_task.created_at >= ended_at]
        if not following and any(other.element_id == task.element_id for other in open_tasks):
            awaited = round_task_ids(read.session, task)
            following = [other for other in open_tasks if other.id in awaited]
        if not following:
            return certain_next_step_name(read, task)
    holders = describe_task_holders(read, following[:MAX_NAMED], reader=present_user())
    descriptions = [f"{translated(other.name)} ({holders[other.id]})" for other in following[:MAX_NAMED]]
    if len(following) == MAX_OPEN_TASKS_READ:
        return join_with_remaining_count(read, descriptions, TaskFilter(instance_id=task.instance_id))
    remaining = len(following) - MAX_NAMED
    if remaining > 0:
        descriptions.append(ngettext("and %(num)d more", "and %(num)d more", remaining))
    return ", ".join(descriptions)


def _describe_returned_plan_tasks(read: Reading, task: Task, decided_editions: Sequence[ShownEdition]) -> list[str]:
    """Describe the units' tasks for plans that a national body has returned. They are in other instances."""
    plan_keys = [edition.plan_key for edition in decided_editions if edition.plan_key != task.business_key]
    if not plan_keys:
        return []
    returned_plans = select(Document).where(Document.plan_key.in_(plan_keys), Document.state == DocumentState.RETURNED)
    plans = read.session.scalars(returned_plans.order_by(Document.unit)).all()
    if not plans:
        return []
    pending = pending_steps_by_plan(read.session, plans, read.now).values()
    corrections = [
        step
        for plan_steps in pending
        for step in plan_steps
        if step.task_id and step.stage in {_CORRECTION_STAGE, REVIEW_STAGE}
    ]
    titles = directory().group_titles(
        read.session, {group for step in corrections[:MAX_NAMED] for group in step.groups}
    )
    descriptions = [
        f"{translated(step.name)} ({', '.join(titles[group] for group in step.groups)})"
        for step in corrections[:MAX_NAMED]
    ]
    remaining = len(corrections) - MAX_NAMED
    if remaining > 0:
        descriptions.append(ngettext("and %(num)d more", "and %(num)d more", remaining))
    return descriptions


def _describe_next_body(read: Reading, task: Task) -> str:
    """Describe who has a plan that has left its unit. That body's task is in another instance."""
    document = find_document(read.session, task.business_key or "")
    pending_steps = (
        pending_steps_by_plan(read.session, [document], read.now)[document.id] if document is not None else []
    )
    review = next((pending for pending in pending_steps if pending.stage == REVIEW_STAGE and pending.step), None)
    if review is None:
        return ""
    positions = ", ".join(directory().group_titles(read.session, review.groups).values())
    return f"{translated(review.name or CALENDAR_NAMES[review.step])} ({positions})"


def certain_next_step_name(read: Reading, task: Task) -> str:
    """Return the name of the next step, or an empty string if a condition or an event chooses it."""
    kinds = {element.kind for element in read.deployments.process(task.definition_id).elements.values()}
    if ElementKind.CALL_ACTIVITY not in kinds and task.process_id != PLAN_MEETING_STEP.process_id:
        return ""  # A standalone process does not need the queries below.
    entries = read.history.latest(task.instance_id, limit=1, kinds=(_ENTERED, "task_completed"))
    if not entries or entries[0].kind != _ENTERED:
        return ""  # The instance has not advanced, because it waits for other tasks.
    instance = read.instances.get(task.instance_id)
    process = read.deployments.process(instance.definition_id)
    element_id = entries[0].element_id
    is_leaving = False
    if instance.state is InstanceState.COMPLETED and instance.parent_id is not None:
        process = read.deployments.process(read.instances.get(instance.parent_id).definition_id)
        element_id = instance.parent_element_id
        is_leaving = True
    element = process.elements.get(element_id or "")
    # Follow the flow past automatic steps. The number of elements bounds the search.
    for _step in process.elements:
        if element is None or not (is_leaving or element.kind in _AUTOMATIC_STEP_KINDS):
            break
        if len(element.outgoing) != 1 or element.multi_instance or element.standard_loop:
            return ""
        element = process.elements[process.flows[element.outgoing[0]].target]
        is_leaving = False
    return (
        " ".join((translated(element.name)).split())
        if element is not None and element.kind in _NAMED_STEP_KINDS
        else ""
    )
