"""Describes the history of an instance: who did what, for whom and why.

Each row comes from one audit entry. An entry's capacity is the position in which its actor was working. Technical
details are kept apart, so that the page can collapse them.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import SYSTEM, HistoryEntry
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.instance_labels import AUDIT_ENTRY_LABELS
from saanphaen.web.core.display.provenance import confirmation_warning_in, describe_provenance_for_staff
from saanphaen.web.core.display.skipped_tasks import label_skipped_entries, skipped_outcome_label
from saanphaen.web.core.pagination import CursorPage, cursor_page
from saanphaen.web.core.task_forms.process_variables import Excerpt, describe_variables
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.text.migrations import describe_approval_choices
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.processes.repairs.values import describe_repaired_values
from saanphaen.web.processes.text.expressions.instance_data import DescribedData, LabelledValue, describe_instance_data
from saanphaen.web.processes.text.expressions.known_values import KnownValues
from saanphaen.web.processes.text.repairs import describe_applied_repair, describe_repair_details
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.plans.queries.provenance import paper_record_ids_for_entries
from saanphaen.workflows.plans.rules.correction_notes import original_of_entry
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED

_OMITTED_DETAILS: Final = frozenset(
    {"lines", "outcome", "comment", "reason", "task", "words", "job", "incident", "retried", "child"}
)
"""The details that are not listed: those that the row already shows, and database IDs."""
_LABELS: Final[Mapping[str, LazyString]] = {
    "due_at": _l("Due date"),
    "previous": _l("Before"),
    "order_ref": _l("Under order"),
    "assignee": _l("Handed to"),
    "groups": _l("Offered to"),
    "original": _l("Original record"),
}
_LARGEST_ID: Final = 2**31 - 1
# Limits the details of one listed entry. Its comment or reason is never shortened.
_ENTRY_CHARACTERS: Final = 6_000


@dataclass(frozen=True, slots=True)
class HistoryRow:
    """An audit entry, described for display."""

    # The entry's sequence number within its instance.
    seq: int
    at: dt.datetime
    text: str
    actor_name: str
    outcome: str
    comment: str
    details: DescribedData
    # The entry's hash in the tamper-evident audit log.
    hash: str
    alike: str  # The title shared with rows that repeat this one for other offices.
    original: tuple[str, str]  # The kind and key of the entry's correction notes.
    capacity: str


@dataclass(frozen=True, slots=True)
class InstanceHistory:
    """A page of an instance's history, oldest entry first."""

    lines: Sequence[HistoryRow]
    pagination: CursorPage


@dataclass(frozen=True, slots=True)
class _HistoryLookups:
    """The names for the IDs in a page of audit entries, loaded in bulk."""

    step_names: Mapping[str, str]
    former_names: HistoricalNames
    person_names: Mapping[str, str]
    group_titles: Mapping[str, str]
    candidate_groups_by_task: Mapping[str, Sequence[str]]  # The groups that could claim a task, by task ID.
    known_values: KnownValues
    capacity_titles: Mapping[str, str]
    skipped: Mapping[tuple[str, int], str]  # Says who skipped a task, for each entry that ended a skipped task.
    describe_skip: Callable[[HistoryEntry], str]  # Says the same for an entry that attests or reports a decision.


def describe_history(
    read: Reading,
    entries: Sequence[HistoryEntry],
    names: Mapping[str, str],
    known_values: KnownValues,
    *,
    process_id: str,
    limit: int,
) -> InstanceHistory:
    """Describe a page of the history. An entry beyond `limit` shows that another page follows."""
    page_entries, pagination = cursor_page("after", entries, limit, lambda entry: entry.seq)
    page_entries = [replace(entry, details=masked_variables(process_id, entry.details)) for entry in page_entries]
    tasks = read.tasks.named({str(entry.details["task"]) for entry in page_entries if "task" in entry.details})
    candidate_groups_by_task = {task.id: task.candidate_groups for task in tasks.values()}
    offered = [group for entry in page_entries for group in _strings_in(entry.details.get("groups"))]
    groups = {*offered, *(group for task_groups in candidate_groups_by_task.values() for group in task_groups)}
    mentioned_people = [
        entry.details.get(name) for entry in page_entries for name in ("asked_by", "assignee", "previous")
    ]
    former_names = directory().names_then(
        read.session, {entry.actor for entry in page_entries} | {*_strings_in(mentioned_people)}
    )
    capacities = {entry.capacity for entry in page_entries if entry.actor != SYSTEM.id}
    # After a migration or its withdrawal, the instance's version may lack the step of an earlier task.
    task_names = {task.element_id: translated(task.name) for task in tasks.values() if task.name}
    lookups = _HistoryLookups(
        step_names={**task_names, **names},
        former_names=former_names,
        person_names={person: person_record.name for person, person_record in former_names.people.items()},
        group_titles=directory().group_titles(read.session, groups) if groups else {},
        candidate_groups_by_task=candidate_groups_by_task,
        capacity_titles={capacity: directory().capacity_title(read.session, capacity) for capacity in capacities},
        known_values=known_values,
        skipped=label_skipped_entries(read, page_entries),
        describe_skip=partial(skipped_outcome_label, read),
    )
    rows = [_describe_entry(entry, lookups) for entry in page_entries]
    # For a decision that was made on paper and entered later, the record's origin replaces the actor's name.
    sources = (
        describe_provenance_for_staff(read, paper_id)
        for paper_id in paper_record_ids_for_entries(read.session, page_entries)
    )
    rows = [
        replace(row, actor_name=source, alike="") if source else row for row, source in zip(rows, sources, strict=True)
    ]
    return InstanceHistory(
        [_add_confirmation_warning(read, *pair) for pair in zip(rows, page_entries, strict=True)], pagination
    )


def _add_confirmation_warning(read: Reading, row: HistoryRow, entry: HistoryEntry) -> HistoryRow:
    """Add any warning about how a second person confirmed a registration or a project change decided on paper."""
    paper = mapping(mapping(entry.details.get("variables")).get("paper"))
    request_id = (entry.details if "confirmed_by" in entry.details else paper).get("request")
    if not isinstance(request_id, int) or not 0 < request_id <= _LARGEST_ID:
        return row
    warning = confirmation_warning_in(read, request_id)
    return row if warning in row.actor_name else replace(row, actor_name=f"{row.actor_name} · {warning}", alike="")


def _describe_entry(entry: HistoryEntry, lookups: _HistoryLookups) -> HistoryRow:
    text = labels.history_entry_label(entry.kind, entry.actor, AUDIT_ENTRY_LABELS, details=entry.details)
    text = lookups.skipped.get((entry.instance_id, entry.seq), text)
    subject = (
        _MANUAL_ACTION_DESCRIBERS[entry.kind](entry.details, lookups)
        if entry.kind in _MANUAL_ACTION_DESCRIBERS
        else _describe_step(entry, lookups)
    )
    if entry.kind == EDITION_DECIDED and entry.details.get("outcome") == DecisionOutcome.SKIPPED:
        text = _("Papers at the time of a skip")
        subject = labels.label(labels.BODIES, str(entry.details.get("body")))
    # The reason is then an engine code, not a comment.
    has_internal_reason = entry.kind == "instance_completed"
    if entry.kind == "instance_cancelled" and labels.is_left_by_caller(reason := entry.details.get("reason")):
        text = labels.describe_instance_end("cancelled", str(reason))
        has_internal_reason = True
    step = lookups.step_names.get(entry.element_id or "", "")
    is_plain = "task" in entry.details and not any(entry.details.get(name) for name in ("outcome", "comment", "reason"))
    excerpt = Excerpt(_ENTRY_CHARACTERS)
    title = f"{text}: {subject}" if subject else text
    # A repair's title is not shortened, because it quotes what an administrator typed, such as its legal basis.
    if entry.kind not in _MANUAL_ACTION_DESCRIBERS:
        title = excerpt.text(title)
    outcome = excerpt.text(lookups.describe_skip(entry) or labels.outcome_word(entry.details, step))
    comment = (
        "" if has_internal_reason else labels.shown_reason(entry.details.get("comment") or entry.details.get("reason"))
    )
    details = _describe_details(entry, lookups, excerpt)
    if excerpt.is_cut:
        url = url_for("processes.download_data", instance_id=entry.instance_id, entry=entry.seq)
        details = replace(details, complete_url=url)
    return HistoryRow(
        seq=entry.seq,
        at=entry.at,
        text=title,
        actor_name=" · ".join(
            part for part in (_actor_name(entry, lookups.former_names), _capacity_title(entry, lookups)) if part
        ),
        outcome=outcome,
        comment=comment,
        details=details,
        hash=entry.hash,
        original=original_of_entry(entry),
        capacity=entry.capacity,
        alike=f"{text}: {step}" if step and is_plain else "",
    )


def _describe_step(entry: HistoryEntry, lookups: _HistoryLookups) -> str:
    """Return the step's name and, unless the actor belongs to them, the offices that have the task.

    The offices distinguish parallel tasks that have the same name.
    """
    step = lookups.step_names.get(entry.element_id or "", entry.element_id or "")
    groups = lookups.candidate_groups_by_task.get(str(entry.details.get("task")), ())
    offices = (
        ""
        if split_capacity(entry.capacity)[0] in groups
        else ", ".join(lookups.group_titles[group] for group in groups)
    )
    return " · ".join(part for part in (step, offices) if part)


def _describe_details(entry: HistoryEntry, lookups: _HistoryLookups, excerpt: Excerpt) -> DescribedData:
    if entry.kind in _MANUAL_ACTION_DESCRIBERS:
        labelled_texts = describe_repair_details(
            entry.details, lookups.step_names, lookups.person_names, actor_id=entry.actor
        )
        return DescribedData([LabelledValue(label, excerpt.texts(texts)) for label, texts in labelled_texts], [])
    values = {name: value for name, value in entry.details.items() if name not in _OMITTED_DETAILS and value}
    variables = values.pop("variables", None)
    values = excerpt.variables(values)
    data = DescribedData([], [])
    if isinstance(variables, Mapping):
        variables = excerpt.variables(variables)
        data = describe_instance_data(
            variables,
            lookups.known_values.results_of_step(entry.element_id),
            lambda _name: lookups.describe_skip(entry),
        )
    lines = [
        LabelledValue(str(_LABELS[name]), _describe_value(value, lookups))
        for name, value in values.items()
        if name in _LABELS
    ]
    unlabelled = describe_variables({name: value for name, value in values.items() if name not in _LABELS})
    return DescribedData([*lines, *data.lines], [*unlabelled, *data.unlabelled])


def _describe_value(value: object, lookups: _HistoryLookups) -> list[str]:
    if isinstance(value, dt.datetime):
        return [date_time(value)]
    return [lookups.person_names.get(text) or lookups.group_titles.get(text) or text for text in _strings_in(value)]


def _strings_in(value: object) -> list[str]:
    """Return the strings in a list, or a single string as a list."""
    return [member for member in (value if isinstance(value, list | tuple) else [value]) if isinstance(member, str)]


def _describe_repair(details: Mapping[str, Any], lookups: _HistoryLookups) -> str:
    return describe_applied_repair(details, lookups.step_names, partial(describe_repaired_values, lookups.known_values))


def _describe_migration(details: Mapping[str, Any], _lookups: _HistoryLookups) -> str:
    versions = _("From version %(old)s to version %(new)s", old=details.get("from"), new=details.get("to"))
    return " · ".join([str(versions), *describe_approval_choices(details)])


_MANUAL_ACTION_DESCRIBERS: Final[Mapping[str, Callable[[Mapping[str, Any], _HistoryLookups], str]]] = {
    "instance_repaired": _describe_repair,
    "instance_migrated": _describe_migration,
    "migration_undone": _describe_migration,
}
"""The functions that describe an administrator's manual action on an instance, by entry kind."""


def _actor_name(entry: HistoryEntry, names: HistoricalNames) -> str:
    if entry.actor == SYSTEM.id:
        return str(_("the system"))
    asked_by = entry.details.get("asked_by")
    if isinstance(asked_by, str) and asked_by:
        return names.both(asked_by, entry.actor, entry.at)
    return names.at(entry.actor, entry.at) or entry.actor


def _capacity_title(entry: HistoryEntry, lookups: _HistoryLookups) -> str:
    return "" if entry.actor == SYSTEM.id else lookups.capacity_titles[entry.capacity]
