"""Reads the events of a plan that only the history of its process instances records.

That history shows files that were added or removed after a decision, migrations to another process version, and steps
that were done and then undone. The plan's own register knows only the present state of a step. Each instance is read
once, and only if it can have such entries.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import HistoryEntry
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.instance_history import iter_history_entries
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.labels import shown_reason
from saanphaen.web.core.text.migrations import describe_approval_choices
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.plan_page.history import PlanEvent
from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.plans.access.edition_access import SPEAKER_NAME_READERS, Reader, may_read_file
from saanphaen.workflows.plans.access.withheld_files import list_withholdings
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.models import Document, Withholding
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.signing.document_evidence import PLAN_FILES_CHANGED, SUPERSEDED_BY

TASK_COMPLETED: Final = "task_completed"
REOPENED: Final = "task_reopened"

MIGRATED: Final = "instance_migrated"
MIGRATION_UNDONE: Final = "migration_undone"
CANCELLED: Final = "task_cancelled"


def read_instance_events(read: Reading, document: Document, page: PlanPage, reader: Reader) -> list[PlanEvent]:
    """Return events for withheld files, changed files, reopened steps and migrations.

    The events of each kind are listed newest first.
    """
    stored_ids = (page.summary.instance_id, *(round_.instance_id for round_ in page.rounds))
    instance_ids = {str(instance_id) for instance_id in stored_ids if instance_id}
    affected_ids = sorted(read.history.latest_of(instance_ids, kinds=(REOPENED, PLAN_FILES_CHANGED, MIGRATED)))
    kinds = (TASK_COMPLETED, REOPENED, PLAN_FILES_CHANGED, MIGRATED, MIGRATION_UNDONE, CANCELLED)
    entries = [entry for instance_id in affected_ids for entry in iter_history_entries(read, instance_id, kinds)]
    withholdings = list_withholdings(read.session, document)
    latest_by_file = {withholding.sha256: withholding for withholding in reversed(withholdings)}
    withheld = {sha256 for sha256, withholding in latest_by_file.items() if withholding.withholds}
    file_events = file_change_events(entries, reader, withheld) if page.files or reader is Reader.OWN else []
    if reader not in SPEAKER_NAME_READERS:  # The entries of opinion tasks would reveal who gave an opinion.
        entries = [entry for entry in entries if entry.element_id != GIVE_OPINION_STEP[1]]
    step_names = {step.task_id: translated(step.name) for step in page.steps}
    step_events = reopened_task_events(entries, step_names)
    if reader is not Reader.PARTNER:
        step_events += migration_events(entries, step_names)
    withholding_events = _withholding_events(withholdings, page) if reader in SPEAKER_NAME_READERS else []
    return [*withholding_events, *file_events, *step_events]


def _withholding_events(withholdings: Iterable[Withholding], page: PlanPage) -> list[PlanEvent]:
    """Return an event for each withholding or release of a file that the reader sees on the page."""
    visible_hashes = {
        file.sha256 for files in (page.files, *(edition.files for edition in page.editions)) for file in files
    }
    return [
        PlanEvent(
            at=withholding.at,
            icon="shield-lock",
            text=_("Withheld from partners: %(name)s", name=withholding.name)
            if withholding.withholds
            else _("No longer withheld from partners: %(name)s", name=withholding.name),
            actor=withholding.actor,
            capacity=withholding.capacity,
            comment=withholding.reason,
            is_major=True,
        )
        for withholding in withholdings
        if withholding.sha256 in visible_hashes
    ]


def file_change_events(entries: Iterable[HistoryEntry], reader: Reader, withheld: Collection[str]) -> list[PlanEvent]:
    """Return the changes to files after a decision, newest first, naming only files the reader may read."""
    return [
        PlanEvent(
            at=entry.at,
            icon="file-earmark-text",
            text=str(_("Files kept with the plan changed after a decision")),
            actor=entry.actor,
            capacity=entry.capacity,
            remarks=files,
            is_major=True,
        )
        for entry in entries
        if entry.kind == PLAN_FILES_CHANGED
        and (files := tuple(_describe_file_changes(entry.details, reader, withheld)))
    ][::-1]


def _describe_file_changes(details: Mapping[str, object], reader: Reader, withheld: Collection[str]) -> Iterator[str]:
    def readable_files(name: str) -> list[Mapping[str, object]]:
        return [
            file
            for file in rows(details.get(name))
            if may_read_file(reader, text(file, "role"), withheld=text(file, "sha256") in withheld)
        ]

    for file in readable_files("added"):
        yield _("File added: %(name)s", name=text(file, "name"))
        for kept_file in readable_files("kept"):
            if (
                isinstance(replacement_hashes := kept_file.get(SUPERSEDED_BY), list | tuple)
                and file.get("sha256") in replacement_hashes
            ):
                yield _("File replaced: %(name)s", name=text(kept_file, "name"))
    for file in readable_files("removed"):
        yield _("File removed: %(name)s", name=text(file, "name"))


def migration_events(entries: Sequence[HistoryEntry], step_names: Mapping[str, str]) -> list[PlanEvent]:
    """Return each migration and undo with its reason, newest first. `step_names` is keyed by task ID."""
    return [
        PlanEvent(
            at=entry.at,
            icon="diagram-3",
            text=str(labels.HISTORY_KINDS[entry.kind]),
            actor=entry.actor,
            capacity=entry.capacity,
            comment=shown_reason(text(entry.details, "reason")),
            remarks=[
                _("From version %(old)s to version %(new)s", old=entry.details["from"], new=entry.details["to"]),
                *describe_approval_choices(entry.details),
                *(
                    _("Cancelled task: %(step)s", step=step_names[task])
                    for task in _cancelled_task_ids(entries, index)
                    if task in step_names
                ),
            ],
            is_major=True,
        )
        for index, entry in enumerate(entries)
        if entry.kind in (MIGRATED, MIGRATION_UNDONE)
    ][::-1]


def _cancelled_task_ids(entries: Sequence[HistoryEntry], index: int) -> list[str]:
    """Return the IDs of cancelled tasks. The engine records them right after a migration, or right before an undo."""
    entry = entries[index]
    adjacent = entries[index + 1 :] if entry.kind == MIGRATED else entries[:index][::-1]
    expected = (CANCELLED, entry.at, text(entry.details, "reason"))
    cancellations = takewhile(
        lambda neighbour: (neighbour.kind, neighbour.at, text(neighbour.details, "reason")) == expected, adjacent
    )
    return [text(cancellation.details, "task") for cancellation in cancellations]


def reopened_task_events(entries: Iterable[HistoryEntry], step_names: Mapping[str, str]) -> list[PlanEvent]:
    """Return the completion and the reopening of each reopened task in `step_names`, newest first."""
    return list(_reopenings_oldest_first(entries, step_names))[::-1]


def _reopenings_oldest_first(entries: Iterable[HistoryEntry], step_names: Mapping[str, str]) -> Iterator[PlanEvent]:
    completions: dict[str, HistoryEntry] = {}
    for entry in entries:
        task_id = text(entry.details, "task")
        if entry.kind == TASK_COMPLETED:
            completions[task_id] = entry
        elif (
            entry.kind == REOPENED
            and task_id in step_names
            and (completion := completions.pop(task_id, None)) is not None
        ):
            yield PlanEvent(
                at=completion.at,
                icon="check-lg",
                text=step_names[task_id],
                actor=completion.actor,
                capacity=completion.capacity,
            )
            yield PlanEvent(
                at=entry.at,
                icon="arrow-return-left",
                text=str(_("Task withdrawn: %(step)s", step=step_names[task_id])),
                actor=entry.actor,
                capacity=entry.capacity,
                comment=shown_reason(text(entry.details, "reason")),
                is_major=True,
            )
