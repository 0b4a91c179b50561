"""What the registers on a plan's page do not know of its history: each run is read once, and only where it can tell."""

from __future__ import annotations

from collections.abc import Iterable

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.display.instance_history import read_lines
from web.plans.history import Happening
from web.plans.kept_changes import kept_changes
from web.plans.migration_history import CANCELLED, MIGRATED, UNDONE, migrations
from web.plans.taken_back import DONE, REOPENED, taken_back
from web.text.names import translated
from workflows.plans.access.edition_access import KNOWS_SPEAKERS, Reader
from workflows.plans.access.withheld_files import withholdings_of
from workflows.plans.editions.required_files import OPINING
from workflows.plans.models import Document, Withholding
from workflows.plans.queries import PlanPage
from workflows.plans.signing.document_evidence import KEPT_CHANGED


def told_by_runs(read: Reading, document: Document, page: PlanPage, reader: Reader) -> list[Happening]:
    """Return withheld files, the changes of kept files, reopened steps and migrations; of each the latest first."""
    runs = {str(one) for one in (page.summary.instance_id, *(one.instance_id for one in page.consultations)) if one}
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
