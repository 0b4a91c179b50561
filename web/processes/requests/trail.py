"""Lists who decided what in a request and when, followed by the tasks that are still open."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import SYSTEM, HistoryEntry, Task
from saanphaen.web.core.composition import directory, present_user
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.display.skipped_tasks import repair_authors
from saanphaen.web.core.permissions.visibility import is_own_task
from saanphaen.web.core.text.labels import history_entry_label, outcome_word, shown_reason
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.repairs.values import describe_repaired_values
from saanphaen.web.processes.requests.answers import Answer, RequestAnswers
from saanphaen.web.processes.requests.record import (
    CANCELLED,
    COMPLETED,
    REOPENED,
    REPAIRED,
    TIMER_FIRED,
    Completion,
    RequestRecord,
)
from saanphaen.web.processes.text.expressions.instance_data import known_values_of_bundle
from saanphaen.web.processes.text.repairs import describe_applied_repair
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.processes.rounds import is_decision
from saanphaen.workflows.processes.tasks.timeouts import other_late_step


@dataclass(frozen=True, slots=True, kw_only=True)
class TrailEntry:
    """One thing that happened to a request, or a task that it waits for."""

    title: str
    at: dt.datetime | None  # For an open task, its due date.
    step: str = ""
    who: str = ""
    comment: str = ""
    note: str = ""  # Why the entry no longer holds.
    url: str = ""  # The task, if the reader can open it.
    task_id: str = ""  # A completed task, whose corrections are shown.
    replaced_answers: Sequence[Answer] = ()
    is_open: bool = False


def past_entries(record: RequestRecord, answers: RequestAnswers) -> Iterator[TrailEntry]:
    """Yield the completions, their withdrawals, the tasks that a timer took and the repairs, oldest first."""
    standing = {(done.entry.instance_id, done.entry.seq): done for done in record.completions}
    cause: HistoryEntry | None = None
    for entry in record.entries:
        if entry.kind == COMPLETED:
            completion = standing.get((entry.instance_id, entry.seq))
            described = _describe_completion(record, entry)
            yield _with_standing(record, answers, completion, described) if completion else _withdrawn(described)
        elif entry.kind == REOPENED and entry.actor != SYSTEM.id:
            step = translated(record.task_of(entry).name)
            yield _action(record, entry, _("Completion withdrawn"), step)
        elif entry.kind == REPAIRED:
            yield _action(
                record,
                entry,
                history_entry_label(entry.kind, entry.actor, details=entry.details),
                _describe_repair(record, entry),
            )
        elif entry.kind == CANCELLED and cause is not None and _was_late(record, entry, cause):
            task = record.task_of(entry)
            yield TrailEntry(title=_("Not done in time"), at=entry.at, step=translated(task.name), url=_own_url(task))
        if entry.kind != CANCELLED:
            cause = entry


def open_entries(tasks: Sequence[Task], holders: Mapping[str, str], own_ids: Sequence[str]) -> Iterator[TrailEntry]:
    """Yield an entry for each open task. `own_ids` are those that the reader can do."""
    for task in tasks:
        yield TrailEntry(
            title=_("Waiting for you") if task.id in own_ids else _("Not done yet"),
            at=task.due_at,
            step=translated(task.name),
            who=holders[task.id],
            url=_own_url(task),
            is_open=True,
        )


def _was_late(record: RequestRecord, cancellation: HistoryEntry, cause: HistoryEntry) -> bool:
    """Return whether a timer took a task because that task was late, and not because a parallel one was."""
    if (cause.kind, cause.at) != (TIMER_FIRED, cancellation.at):
        return False
    step_id, instance = cancellation.element_id, record.instances.get(cancellation.instance_id)
    while instance is not None and instance.id != cause.instance_id:
        step_id, instance = instance.parent_element_id, record.instances.get(instance.parent_id or "")
    return other_late_step(record.process_of(cause.instance_id), cause.element_id or "", step_id or "") is None


def _describe_completion(record: RequestRecord, entry: HistoryEntry) -> TrailEntry:
    task = record.task_of(entry)
    step = translated(task.name)
    described = TrailEntry(title=step, at=entry.at, who=_describe_actor(record, entry), url=_own_url(task))
    if is_decision(entry):
        word = translated(outcome_word(entry.details, task.name))
        comment = shown_reason(entry.details.get("comment"))
        return replace(described, title=word or step, step=step if word else "", comment=comment)
    if not record.is_sending(entry):
        return described
    return replace(described, title=_("Request sent") if entry is record.first_entry else _("Sent again"))


def _with_standing(
    record: RequestRecord, answers: RequestAnswers, completion: Completion, described: TrailEntry
) -> TrailEntry:
    """Say whether a completion still holds. Answers that the page no longer shows elsewhere stay with their entry."""
    described = replace(described, task_id=completion.task.id)
    if record.no_longer_counts(completion):
        return replace(described, note=_("no longer counts"), replaced_answers=answers.of(completion))
    if all(completion is not group[-1] for group in record.rounds):
        note = "" if record.is_verdict(completion.entry) else _("replaced since")
        return replace(described, note=note, replaced_answers=answers.of(completion))
    return described


def _withdrawn(described: TrailEntry) -> TrailEntry:
    return replace(described, note=_("withdrawn"), url="")


def _action(record: RequestRecord, entry: HistoryEntry, title: str, step: str) -> TrailEntry:
    who = ", ".join(record.names.at(person, entry.at) for person in repair_authors(entry))
    return TrailEntry(title=title, at=entry.at, step=step, who=who, comment=shown_reason(entry.details.get("reason")))


def _describe_actor(record: RequestRecord, entry: HistoryEntry) -> str:
    """Return a person's name and position. A substitute's position names the acting order."""
    position, order = split_capacity(entry.capacity)
    title = record.position_titles.get(position, "")
    if order is not None:
        title = directory().capacity_title(record.read.session, entry.capacity)
    return ", ".join(filter(None, (record.names.at(entry.actor, entry.at), title)))


def _describe_repair(record: RequestRecord, entry: HistoryEntry) -> str:
    version = record.instances.get(entry.instance_id, record.root).definition_id
    values = partial(describe_repaired_values, known_values_of_bundle(record.read.deployments.bundle(version)))
    return describe_applied_repair(entry.details, element_names(record.process_of(entry.instance_id)), values)


def _own_url(task: Task) -> str:
    """Return the URL at which the reader does, withdraws or corrects one of their own tasks."""
    user = present_user()
    is_anothers = task.completed_by not in {None, user.person_id}
    return url_for("tasks.show", task_id=task.id) if is_own_task(user, task) and not is_anothers else ""
