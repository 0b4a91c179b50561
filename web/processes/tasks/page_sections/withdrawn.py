"""Explains why a task was withdrawn: the reason given, or else the event that made it unnecessary.

The cause is inferred from the audit entries around the cancellation. Entries with the same timestamp belong to the same
action.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import SYSTEM, EventKind, HistoryEntry, HistoryFilter, Task, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.instance_history import iter_history_entries
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, hides_entry_author
from saanphaen.web.core.text.labels import shown_reason
from saanphaen.web.core.text.request_results import describe_expiry
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.assignees import MAX_NAMED, describe_candidate_positions
from saanphaen.workflows.organization.assignees import PART_OF_A_PLAN
from saanphaen.workflows.organization.instance_trees import WITHDRAWN_AUDIT_KIND
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.queries.skipped_decisions import skips_for_keys
from saanphaen.workflows.processes.tasks.timeouts import other_late_step

_WITHDRAWN: Final = "task_cancelled"
_INSTANCE_CANCELLED: Final = "instance_cancelled"
_ENTERED: Final = "element_entered"
_REOPENED: Final = "task_reopened"
_MIGRATION_UNDONE: Final = "migration_undone"
_RELEVANT_ENTRY_KINDS: Final = (
    _WITHDRAWN,
    _INSTANCE_CANCELLED,
    _REOPENED,
    _MIGRATION_UNDONE,
    "task_completed",
    "message_received",
    "signal_received",
    "timer_fired",
)


def why_withdrawn(read: Reading, task: Task) -> str:
    """Explain why a task is no longer needed. The result is empty for an open or completed task."""
    if task.state is not TaskState.CANCELLED:
        return ""
    withdrawal, before, after = _entries_around_withdrawal(read, task)
    reason = withdrawal.details.get("reason") if withdrawal is not None else None
    reason_text = _("The reason given: “%(reason)s”", reason=shown_reason(reason)) if reason else ""
    if after is not None and (after.kind, after.at) == (_MIGRATION_UNDONE, task.ended_at):
        explanation = str(_("The migration that created this task was withdrawn."))
        return f"{explanation} {reason_text}".strip()
    if after is not None and (after.kind, after.at, after.details.get("reason")) == (_REOPENED, task.ended_at, reason):
        return f"{_describe_reopening(read, task, after)} {reason_text}".strip()
    if reopening := _describe_reopening_elsewhere(read, task, reason):
        return f"{reopening} {reason_text}".strip()
    if reason_text:
        return f"{_withdrawn_by(read, withdrawal)} {reason_text}".strip()
    if after is not None and after.kind == _INSTANCE_CANCELLED and after.at == task.ended_at:
        explanation = _describe_cancellation(read, task) or _describe_callers_timer(read, task)
    elif end_name := _terminating_end_name(read, task, before, after):
        explanation = _("The event it was waiting for occurred: “%(step)s”.", step=end_name)
    else:
        explanation = _describe_cause(read, task, before) if before is not None and before.at == task.ended_at else ""
    return explanation or _("The process has continued without it.")


def advice_after_skip(read: Reading, task: Task) -> list[str]:
    """Return advice for a user whose task was skipped, or nothing if it ended in another way."""
    if task.state is not TaskState.CANCELLED:
        return []
    keys = {task.business_key or "", *editions_for_task(read.session, task)}
    skip = next((decision for decision in skips_for_keys(read.session, keys) if task.id in decision.task_ids), None)
    if skip is None:
        return []
    names = directory().names_then(read.session, skip.people)
    people = ", ".join(names.shown(person, read.now) for person in skip.people)
    advice = [
        _(
            "Administrators have skipped this step. If that was a mistake, tell %(names)s immediately. They can use "
            "“Repeat a step” to bring the plan back here and recreate the task. The skip stays on record.",
            names=people,
        )
    ]
    following = [
        open_task
        for open_task in read.tasks.open_in(task.instance_id, limit=MAX_NAMED)
        if open_task.created_at >= skip.at
    ]
    if groups := sorted({group for next_task in following for group in next_task.candidate_groups}):
        advice.append(
            _(
                "Also tell %(whom)s, who has the next step, before it is done.",
                whom=describe_candidate_positions(read, groups),
            )
        )
    return advice


def _withdrawn_by(read: Reading, entry: HistoryEntry | None) -> str:
    return (
        str(_("%(name)s has cancelled the task.", name=_actor_name(read, entry)))
        if entry and entry.actor != SYSTEM.id
        else ""
    )


def _describe_reopening(read: Reading, task: Task, entry: HistoryEntry) -> str:
    return str(
        _(
            "%(name)s has withdrawn the completed task “%(step)s”.",
            name=_actor_name(read, entry),
            step=_step_name(read, task, entry),
        )
    )


def _describe_reopening_elsewhere(read: Reading, task: Task, reason: object) -> str:
    """Describe who reopened a task in a related instance at the moment when this task ended."""
    if task.ended_at is None:
        return ""
    moment = HistoryFilter(kinds=(_REOPENED,), since=task.ended_at, until=task.ended_at + dt.timedelta(microseconds=1))
    for entry in read.history.search(moment):
        if entry.actor == SYSTEM.id or entry.instance_id == task.instance_id or entry.details.get("reason") != reason:
            continue
        if read.instances.get(entry.instance_id).root_id == read.instances.get(task.instance_id).root_id:
            return _describe_reopening(read, read.tasks.get(str(entry.details["task"])), entry)
    return ""


def _describe_cancellation(read: Reading, task: Task) -> str:
    """Explain who withdrew the task's instance, or else who ended its root, and why."""
    withdrawals = read.history.latest(task.instance_id, limit=1, kinds=(WITHDRAWN_AUDIT_KIND,))
    for entry in withdrawals or read.history.latest(
        read.instances.get(task.instance_id).root_id, limit=1, kinds=(_INSTANCE_CANCELLED,)
    ):
        is_part = task.process_id == PART_OF_A_PLAN
        effect = _("This assignment has ended.") if is_part else _("The whole process was ended.")
        message = f"{_withdrawn_by(read, entry)} {effect}".strip()
        return f"{message} “{reason}”" if (reason := entry.details.get("reason")) else message
    return ""


def _describe_callers_timer(read: Reading, task: Task) -> str:
    """Explain that a timer interrupted the call of the task's process, if one did."""
    called = read.instances.get_many([task.instance_id])[task.instance_id]
    if called.parent_id is None:
        return ""
    caller = read.instances.get_many([called.parent_id])[called.parent_id]
    elements = read.deployments.process(caller.definition_id).elements
    for entry in read.history.latest(caller.id, kinds=("timer_fired",)):
        timer = elements.get(entry.element_id or "")
        is_during_call = called.started_at <= entry.at <= (task.ended_at or entry.at)
        if timer and timer.interrupting and timer.attached_to == called.parent_element_id and is_during_call:
            return str(_("A timer took it, because it was not done in time."))
    return ""


def _terminating_end_name(read: Reading, task: Task, before: HistoryEntry | None, after: HistoryEntry | None) -> str:
    """Return the name of the terminate event that a parallel multi-instance step reached, if any.

    That event explains the withdrawal better than the person who happened to finish last.
    """
    process = read.deployments.process(task.definition_id)
    task_element = process.elements.get(task.element_id)
    for entry in read.history.of_instance(task.instance_id, after=before.seq if before else 0, kinds=(_ENTERED,)):
        end = process.elements.get(entry.element_id or "")
        if (
            task_element is None
            or end is None
            or entry.at != task.ended_at
            or (after is not None and entry.seq > after.seq)
        ):
            continue
        if end.scope == task_element.scope and any(event.kind is EventKind.TERMINATE for event in end.events):
            steps = [process.elements[process.flows[flow].source] for flow in end.incoming]
            return " ".join((translated(end.name)).split()) if all(step.multi_instance for step in steps) else ""
    return ""


def _step_name(read: Reading, task: Task, entry: HistoryEntry) -> str:
    element = read.deployments.process(task.definition_id).elements.get(entry.element_id or "")
    return " ".join((translated(element.name)).split()) if element is not None else ""


def _actor_name(read: Reading, entry: HistoryEntry) -> str:
    if hides_entry_author(read, entry.element_id, entry.details.get("task")):
        return hidden_office_label()
    return directory().names_then(read.session, [entry.actor]).at(entry.actor, entry.at) or entry.actor


def _describe_timer(read: Reading, task: Task, fired: HistoryEntry) -> str:
    """Name the timer that took a task, or else say which step was late."""
    if name := _step_name(read, task, fired):
        return str(_("The timer “%(step)s” has expired.", step=name))
    process = read.deployments.process(task.definition_id)
    if late_step := other_late_step(process, fired.element_id or "", task.element_id):
        return describe_expiry(translated(late_step.name))
    return str(_("A timer took it, because it was not done in time."))


def _describe_cause(read: Reading, task: Task, before: HistoryEntry) -> str:
    if before.kind == "timer_fired":
        return _describe_timer(read, task, before)
    step = _step_name(read, task, before)
    if not step:
        return ""
    if before.kind == "task_completed" and before.details.get("outcome") == "return":
        return str(_("%(who)s returned this for correction at “%(step)s”", who=_actor_name(read, before), step=step))
    if before.kind == "task_completed":
        return str(_("%(name)s has finished “%(step)s”.", name=_actor_name(read, before), step=step))
    return str(_("The process received: “%(step)s”.", step=step))


def _entries_around_withdrawal(
    read: Reading, task: Task
) -> tuple[HistoryEntry | None, HistoryEntry | None, HistoryEntry | None]:
    """Return the entry that last withdrew a task, and the nearest other kinds of entry before and after."""
    withdrawal = before = after = last = None
    for entry in iter_history_entries(read, task.instance_id, _RELEVANT_ENTRY_KINDS):
        if entry.kind != _WITHDRAWN:
            if entry.kind not in {_REOPENED, _MIGRATION_UNDONE}:
                last = entry
            # The system restores the tasks that a reopened task had ended. The person's own entry explains more.
            is_same_reopening = after is not None and after.kind == entry.kind == _REOPENED and after.at == entry.at
            if after is None or (is_same_reopening and after.actor == SYSTEM.id):
                after = entry
        elif entry.details.get("task") == task.id:
            withdrawal = entry
            before = last
            after = None
    return withdrawal, before, after
