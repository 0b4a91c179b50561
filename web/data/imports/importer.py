"""Connects the statistics catalogue of a province or cluster to the shared import flow.

The flow uploads a file, previews it, applies it and can undo it. Before an undo, the importer warns about values that
are released as open data or cited by a plan as an indicator's baseline.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping
from decimal import Decimal
from typing import Any, Final, Self

from flask import abort, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_access, present_user
from saanphaen.web.core.forms.change_commands import register_value_kind
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.text.imports.data_imports import COUNT_LABELS, example_sentence, import_notices
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding
from saanphaen.web.data import labels
from saanphaen.web.data.imports.inputs import PreviewAction
from saanphaen.web.data.releases.labels import release_dependents
from saanphaen.web.data.uses import CITING_USES
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import ImportPage, Outlook, TableImporter, current_user_office, open_upload
from saanphaen.workflows.data.imports.applying import may_import
from saanphaen.workflows.data.imports.jobs import ImportRunner, job_key, prepare_small_import, start_import
from saanphaen.workflows.data.imports.reading import DataReader
from saanphaen.workflows.data.imports.table import DataOptions, DataTable
from saanphaen.workflows.data.models import Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.observations import RecordingOutcome
from saanphaen.workflows.data.periods import period_kind_of
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.releases.queries import releases_containing_batches
from saanphaen.workflows.data.versions import lock_catalogue
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.readers.sheets import MAX_ROWS
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import ParsedFile, options_of, outcome_of, waiting_imports
from saanphaen.workflows.imports.undo import DataRecord
from saanphaen.workflows.organization.approvals.undo import load_undo_record

MAX_FILES: Final = 30
_CONFLICTING_OUTCOMES: Final = (RecordingOutcome.REVISED, RecordingOutcome.DISAGREES)


class DataImporter(TableImporter):
    """Imports statistical tables into one catalogue."""

    kind = ImportKind.DATA
    title = _l("Import data")
    outdated_message = _l("Somebody has changed some of this in the meantime. Review it again, then save.")
    max_rows = MAX_ROWS
    has_account = True

    def __init__(self, catalogue: str) -> None:
        access = current_access(DataAccess)
        if not may_import(access, catalogue):
            abort(403 if access.may_read(catalogue) else 404)
        self.scope = self.province = catalogue
        # Users outside the planning office see only their own imports.
        self.only_own_uploads = not access.may_manage(catalogue)

    @classmethod
    @override
    def for_scope(cls, _read: Reading, scope: str, /) -> Self:
        return cls(scope)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return (
            url_for("imports.show", import_id=import_id) if import_id else url_for("data_imports.form", unit=self.scope)
        )

    def files_url(self, ids: list[int]) -> str:
        """Return the URL of the overview of several imports."""
        return url_for("data_imports.files", unit=self.scope, id=ids)

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        return ImportPage("data/imports/upload.html", {"most_files": MAX_FILES})

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> DataReader:
        return DataReader(self.scope, DataOptions.of(options))

    @override
    def read(self, read: Reading, name: str, file: bytes, /) -> ParsedFile:
        """Ignore the form's fields, so that an upload cannot pose as a subscription."""
        return read_table(read.session, self.reader(name, {}), open_upload(file), {}, office=current_user_office())

    @override
    def outlook(self, read: Reading, stored: StoredImport, /) -> Outlook:
        from saanphaen.web.data.imports.review import review_import

        review = review_import(read, stored)
        found = review.comparison
        if found is None:
            return Outlook(effects=[review.refusal])
        measures = [(measure.name, measure.unit, *sorted(measure.periods)) for measure in review.measures]
        counts = [(outcome, count) for outcome, count in found.counts.items() if count]
        return Outlook(effects=[*measures, *counts], fingerprint=found.fingerprint)

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        from saanphaen.web.data.imports.review import example_fields, review_import

        job = ImportRunner.find(read.session, job_key(stored))
        if job and job.due_at:
            return ImportPage("data/imports/running.html", {"job": job})
        review = review_import(read, stored)
        values = review.values()
        page = offset_page("page", len(values))
        context = {
            "review": review,
            "new_measures": {measure.name for measure in review.measures if measure.is_new},
            "embeds_measures": True,
            "preview_action": PreviewAction(),
            "count_labels": COUNT_LABELS,
            "page": page,
            "values": page.slice(values),
            "job": job,
            "options": DataOptions.of(options_of(stored)),
            "kind_of": period_kind_of,
            "changed": [
                change for change in values if change.jump_from is not None or change.outcome in _CONFLICTING_OUTCOMES
            ],
        }
        context |= {"example_sentence": example_sentence, "example_fields": example_fields}
        return ImportPage("data/imports/preview.html", context)

    @override
    def prepare(self, read: Reading, stored: StoredImport, /) -> None:
        self._prepared = prepare_small_import(read, stored, present_user().actor)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_catalogue(uow.session, self.scope)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        action = PreviewAction()
        start_import(
            uow,
            stored,
            self._prepared,
            preview_fingerprint=self.sent_fingerprint(action.fingerprint),
            confirmed=action.accepts_jumps,
            office=current_user_office(),
            confirms_layout=flow.PreviewAction().confirms_layout,
        )

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        outcome = outcome_of(stored)
        page = offset_page("page", len(outcome["measures"]))
        measures = select(Measure).where(Measure.id.in_(page.slice(outcome["measures"]))).order_by(Measure.id)
        waiting = waiting_imports(
            read.session, self.kind, self.scope, uploaded_by=present_user().actor.id, limit=MAX_FILES
        )
        context = {
            "counts": outcome["counts"],
            "count_labels": COUNT_LABELS,
            "page": page,
            "waiting": waiting,
            "measures": read.session.scalars(measures).all(),
            "notices": import_notices(DataTable.load(stored.content)),
        }
        return ImportPage("data/imports/result.html", context)

    @override
    def rejected(self, _read: Reading, stored: StoredImport, /) -> bytes:
        findings = DataTable.load(stored.content).findings
        return pages.reasons_workbook(
            (finding.at, finding.text, describe_import_finding(finding)) for finding in findings if finding.at
        )

    @classmethod
    @override
    def undo_dependents(cls, session: Session, stored: StoredImport, /) -> dict[Hashable, str]:
        is_in_effect = stored.state == ImportState.APPLIED
        batches = load_undo_record(stored, DataRecord).batches if is_in_effect else ()
        return release_dependents(releases_containing_batches(session, batches))

    @override
    def undo_warnings(self, read: Reading, stored: StoredImport, /) -> list[tuple[str, str]]:
        return list(undo_warnings_for(read, stored))


def undo_warnings_for(read: Reading, stored: StoredImport) -> Iterator[tuple[str, str]]:
    """Yield a sentence and a link for each baseline that has a number of this import."""
    session = read.session
    batches = load_undo_record(stored, DataRecord).batches
    query = select(Series.measure_id, Series.id, SeriesValue.period, SeriesValue.number).join(
        SeriesValue, SeriesValue.series_id == Series.id
    )
    rows = session.execute(
        query.where(SeriesValue.batch_id.in_(batches), SeriesValue.number.is_not(None), is_current())
    ).all()
    measure_ids = {row.measure_id for row in rows}
    values = {(row.id, row.period, row.number) for row in rows}
    for use in CITING_USES.get()(read, stored.scope, measure_ids, values):
        facts = {"plan": use.plan_title, "number": labels.number_text(use.baseline), "name": use.indicator}
        yield (
            _(
                "%(plan)s cites %(number)s as the baseline of “%(name)s”. Withdrawing the import does not change it.",
                **facts,
            ),
            use.url,
        )


def _cell_name(read: Reading, code: str) -> str:
    series_id, period = code.split(":")
    series = read.session.get_one(Series, int(series_id))
    measure = read.session.get_one(Measure, series.measure_id)
    return f"{measure.name} · {labels.series_label(series)} · {labels.period_label(period, series.period_kind)}"


# Register how the preview of an undo displays the coded values in its list of differences.
register_value_kind("data_cell", _cell_name)
register_value_kind("data_number", lambda _read, code: labels.number_text(Decimal(code)))
register_value_kind("data_missing", lambda _read, code: labels.reason_label(code))
