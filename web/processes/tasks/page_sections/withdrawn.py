"""Why a task was withdrawn: the reason that somebody gave, else what happened that left it nothing to do."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask_babel import gettext as _

from engine import SYSTEM, EventKind, HistoryEntry, HistoryFilter, Task, TaskState
from web.core.composition import Reading, directory
from web.core.display.instance_history import read_lines
from web.core.permissions.partner_masking import an_invited_office, is_hidden
from web.core.text.translated_names import translated
from web.processes.tasks.assignees import NAMED, whom
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.queries.skipped_decisions import left_out_under

_WITHDRAWN: Final = "task_cancelled"
_RUN_ENDED: Final = "instance_cancelled"
_ENTERED: Final = "element_entered"
_REOPENED: Final = "task_reopened"
_KINDS: Final = (
    _WITHDRAWN,
    _RUN_ENDED,
    _REOPENED,
    "task_completed",
    "message_received",
    "signal_received",
    "timer_fired",
)


def why_withdrawn(read: Reading, task: Task) -> str:
    """Return in words why a task is no longer needed; empty where it is open or was finished."""
    if task.state is not TaskState.CANCELLED:
        return ""
    own, before, after = _around(read, task)
    reason = own.details.get("reason") if own is not None else None
    given = _("The reason given: “%(reason)s”", reason=reason) if reason else ""
    if after is not None and (after.kind, after.at, after.details.get("reason")) == (_REOPENED, task.ended_at, reason):
        return f"{_taken_back(read, task, after)} {given}".strip()
    if back := _taken_back_elsewhere(read, task, reason):
        return f"{back} {given}".strip()
    if given:
        return f"{_withdrawn_by(read, own)} {given}".strip()
    if after is not None and after.kind == _RUN_ENDED and after.at == task.ended_at:
        told = _ended(read, task)
    elif all_in := _all_in(read, task, before, after):
        told = _("The event it was waiting for occurred: “%(step)s”.", step=all_in)
    else:
        told = _caused(read, task, before) if before is not None and before.at == task.ended_at else ""
    return told or _("The process has continued without it.")


def after_a_skip(read: Reading, task: Task) -> list[str]:
    """Return in words what somebody can do whose task was skipped; nothing where it has ended otherwise."""
    if task.state is not TaskState.CANCELLED:
        return []
    keys = {task.business_key or "", *editions_before(read.session, task)}
    skip = next((one for one in left_out_under(read.session, keys) if task.id in one.task_ids), None)
    if skip is None:
        return []
    names = directory().names_then(read.session, skip.people)
    people = ", ".join(names.shown(one, read.now) for one in skip.people)
    said = [
        _(
            "Administrators have skipped this step. If that was a mistake, tell %(names)s immediately. They can use "
            "“Repeat a step” to bring the plan back here and recreate the task. The skip stays on record.",
            names=people,
        )
    ]
    following = [one for one in read.tasks.open_in(task.instance_id, limit=NAMED) if one.created_at >= skip.at]
    if groups := sorted({group for one in following for group in one.candidate_groups}):
        said.append(_("Also tell %(whom)s, who has the next step, before it is done.", whom=whom(read, groups)))
    return said


def _withdrawn_by(read: Reading, line: HistoryEntry | None) -> str:
    return str(_("%(name)s has withdrawn it.", name=_who(read, line))) if line and line.actor != SYSTEM.id else ""


def _taken_back(read: Reading, task: Task, line: HistoryEntry) -> str:
    return str(_("%(name)s has reopened “%(step)s”.", name=_who(read, line), step=_step(read, task, line)))


def _taken_back_elsewhere(read: Reading, task: Task, reason: object) -> str:
    """Tell who has taken back a task of another run of the same process, at the moment at which this one ended."""
    if task.ended_at is None:
        return ""
    moment = HistoryFilter(kinds=(_REOPENED,), since=task.ended_at, until=task.ended_at + dt.timedelta(microseconds=1))
    for line in read.history.search(moment):
        if line.actor == SYSTEM.id or line.instance_id == task.instance_id or line.details.get("reason") != reason:
            continue
        if read.instances.get(line.instance_id).root_id == read.instances.get(task.instance_id).root_id:
            return _taken_back(read, read.tasks.get(str(line.details["task"])), line)
    return ""


def _ended(read: Reading, task: Task) -> str:
    """Tell why the outermost run was ended: those that it has called end with it, and know no reason."""
    for line in read.history.latest(read.instances.get(task.instance_id).root_id, limit=1, kinds=(_RUN_ENDED,)):
        ended = f"{_withdrawn_by(read, line)} {_('The whole process was ended.')}".strip()
        return f"{ended} “{reason}”" if (reason := line.details.get("reason")) else ended
    return ""


def _all_in(read: Reading, task: Task, before: HistoryEntry | None, after: HistoryEntry | None) -> str:
    """Return the name of the end that a step of many has reached beside the task: who was last is not its cause."""
    process = read.deployments.process(task.definition_id)
    own = process.elements.get(task.element_id)
    for line in read.history.of_instance(task.instance_id, after=before.seq if before else 0, kinds=(_ENTERED,)):
        end = process.elements.get(line.element_id or "")
        if own is None or end is None or line.at != task.ended_at or (after is not None and line.seq > after.seq):
            continue
        if end.scope == own.scope and any(event.kind is EventKind.TERMINATE for event in end.events):
            steps = [process.elements[process.flows[flow].source] for flow in end.incoming]
            return " ".join((translated(end.name)).split()) if all(step.multi_instance for step in steps) else ""
    return ""


def _step(read: Reading, task: Task, line: HistoryEntry) -> str:
    element = read.deployments.process(task.definition_id).elements.get(line.element_id or "")
    return " ".join((translated(element.name)).split()) if element is not None else ""


def _who(read: Reading, line: HistoryEntry) -> str:
    if is_hidden(read, line.element_id, line.details.get("task")):
        return an_invited_office()
    return directory().names_then(read.session, [line.actor]).at(line.actor, line.at) or line.actor


def _caused(read: Reading, task: Task, before: HistoryEntry) -> str:
    step = _step(read, task, before)
    if not step:
        return ""
    if before.kind == "task_completed":
        return str(_("%(name)s has finished “%(step)s”.", name=_who(read, before), step=step))
    if before.kind == "timer_fired":
        return str(_("The timer “%(step)s” has expired.", step=step))
    return str(_("The process received: “%(step)s”.", step=step))


def _around(read: Reading, task: Task) -> tuple[HistoryEntry | None, HistoryEntry | None, HistoryEntry | None]:
    """Return the line that withdrew a task last, and the nearest of other kinds before and after it."""
    own = before = after = last = None
    for line in read_lines(read, task.instance_id, _KINDS):
        if line.kind != _WITHDRAWN:
            last, after = last if line.kind == _REOPENED else line, after or line
        elif line.details.get("task") == task.id:
            own, before, after = line, last, None
    return own, before, after
