"""Reads from the history of a plan's process instances what the registers on the plan's page do not record.

That history shows files that were added or removed after a decision, migrations to another process version, and steps
that were done and then undone. The plan's own register knows only the present state of a step. Each instance is read
once, and only if it can have such entries.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Final

from flask_babel import gettext as _

from engine import HistoryEntry
from web.core.composition import Reading
from web.core.display.instance_history import read_lines
from web.core.text import labels
from web.core.text.translated_names import translated
from web.plans.plan_page.history import Happening
from workflows.core.form_values import rows, text
from workflows.plans.access.edition_access import KNOWS_SPEAKERS, Reader, reads_file
from workflows.plans.access.withheld_files import withholdings_of
from workflows.plans.editions.required_files import OPINING
from workflows.plans.models import Document, Withholding
from workflows.plans.queries import PlanPage
from workflows.plans.signing.document_evidence import KEPT_CHANGED, SUPERSEDED_BY

DONE: Final = "task_completed"
REOPENED: Final = "task_reopened"

MIGRATED: Final = "instance_migrated"
UNDONE: Final = "migration_undone"
CANCELLED: Final = "task_cancelled"


def told_by_runs(read: Reading, document: Document, page: PlanPage, reader: Reader) -> list[Happening]:
    """Return withheld files, the changes of kept files, reopened steps and migrations; of each the latest first."""
    runs = {str(one) for one in (page.summary.instance_id, *(one.instance_id for one in page.rounds)) if one}
    touched = sorted(read.history.latest_of(runs, kinds=(REOPENED, KEPT_CHANGED, MIGRATED)))
    kinds = (DONE, REOPENED, KEPT_CHANGED, MIGRATED, UNDONE, CANCELLED)
    lines = [line for run in touched for line in read_lines(read, run, kinds)]
    acts = withholdings_of(read.session, document)
    withheld = {sha256 for sha256, one in {one.sha256: one for one in reversed(acts)}.items() if one.withholds}
    changes = kept_changes(lines, reader, withheld) if page.files or reader is Reader.OWN else []
    if reader not in KNOWS_SPEAKERS:  # they would name who gave an opinion
        lines = [line for line in lines if line.element_id != OPINING[1]]
    names = {step.task_id: translated(step.name) for step in page.steps}
    steps = [*taken_back(lines, names), *(() if reader is Reader.PARTNER else migrations(lines, names))]
    return [*(_withholdings(acts, page) if reader in KNOWS_SPEAKERS else ()), *changes, *steps]


def _withholdings(acts: Iterable[Withholding], page: PlanPage) -> list[Happening]:
    """Return those that are about files which this reader has on the page."""
    read = {file.sha256 for files in (page.files, *(one.files for one in page.editions)) for file in files}
    return [
        Happening(
            at=one.at,
            icon="shield-lock",
            text=_("Withheld from partners: %(name)s", name=one.name)
            if one.withholds
            else _("No longer withheld from partners: %(name)s", name=one.name),
            actor=one.actor,
            capacity=one.capacity,
            comment=one.reason,
            weighty=True,
        )
        for one in acts
        if one.sha256 in read
    ]


def kept_changes(lines: Iterable[HistoryEntry], reader: Reader, withheld: Collection[str]) -> list[Happening]:
    """Return each change with the names of those files that this reader reads, the latest first."""
    return [
        Happening(
            at=line.at,
            icon="file-earmark-text",
            text=str(_("Files kept with the plan changed after a decision")),
            actor=line.actor,
            capacity=line.capacity,
            remarks=files,
            weighty=True,
        )
        for line in lines
        if line.kind == KEPT_CHANGED and (files := tuple(_files(line.details, reader, withheld)))
    ][::-1]


def _files(details: Mapping[str, object], reader: Reader, withheld: Collection[str]) -> Iterator[str]:
    def listed(name: str) -> list[Mapping[str, object]]:
        return [
            one
            for one in rows(details.get(name))
            if reads_file(reader, text(one, "role"), withheld=text(one, "sha256") in withheld)
        ]

    for one in listed("added"):
        yield _("File added: %(name)s", name=text(one, "name"))
        for old in listed("kept"):
            if isinstance(later := old.get(SUPERSEDED_BY), list | tuple) and one.get("sha256") in later:
                yield _("File replaced: %(name)s", name=text(old, "name"))
    for one in listed("removed"):
        yield _("File removed: %(name)s", name=text(one, "name"))


def migrations(lines: Sequence[HistoryEntry], names: Mapping[str, str]) -> list[Happening]:
    """Return each migration and undo with its reason, the latest first. `names` holds step names by task ID."""
    return [
        Happening(
            at=line.at,
            icon="diagram-3",
            text=str(labels.HISTORY_KINDS[line.kind]),
            actor=line.actor,
            capacity=line.capacity,
            comment=text(line.details, "reason"),
            remarks=[
                _("From version %(old)s to version %(new)s", old=line.details["from"], new=line.details["to"]),
                *(_("Cancelled task: %(step)s", step=names[task]) for task in _cancelled(lines, at) if task in names),
            ],
            weighty=True,
        )
        for at, line in enumerate(lines)
        if line.kind in (MIGRATED, UNDONE)
    ][::-1]


def _cancelled(lines: Sequence[HistoryEntry], at: int) -> list[str]:
    """Return the IDs of cancelled tasks. The engine records them right after a migration, or right before an undo."""
    line = lines[at]
    adjacent = lines[at + 1 :] if line.kind == MIGRATED else lines[:at][::-1]
    own = (CANCELLED, line.at, text(line.details, "reason"))
    found = takewhile(lambda one: (one.kind, one.at, text(one.details, "reason")) == own, adjacent)
    return [text(one.details, "task") for one in found]


def taken_back(lines: Iterable[HistoryEntry], names: Mapping[str, str]) -> list[Happening]:
    """Return each time that a named task was done in vain, and its taking back with the reason; the latest first."""
    return list(_in_order(lines, names))[::-1]


def _in_order(lines: Iterable[HistoryEntry], names: Mapping[str, str]) -> Iterator[Happening]:
    done: dict[str, HistoryEntry] = {}
    for line in lines:
        task = text(line.details, "task")
        if line.kind == DONE:
            done[task] = line
        elif line.kind == REOPENED and task in names and (first := done.pop(task, None)) is not None:
            yield Happening(at=first.at, icon="check-lg", text=names[task], actor=first.actor, capacity=first.capacity)
            yield Happening(
                at=line.at,
                icon="arrow-return-left",
                text=str(_("Reopened or withdrawn: %(step)s", step=names[task])),
                actor=line.actor,
                capacity=line.capacity,
                comment=text(line.details, "reason"),
                weighty=True,
            )
