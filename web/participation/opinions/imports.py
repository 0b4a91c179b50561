"""The pages that upload, preview, apply and undo an import of opinions into a consultation round.

The list's columns of names and personal numbers are never stored. An import's `scope` is the round's ID, and `sent_id`
in a URL is the stored import's ID.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final, Self

from flask import redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import ImportPage, TableImporter
from saanphaen.web.participation.opinions import labels
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import load_round_for_entry
from saanphaen.web.participation.opinions.import_review import COUNT_LABELS, OpinionImportReview
from saanphaen.web.participation.opinions.import_store import (
    OpinionReader,
    apply_opinions,
    load_opinions,
    prepare_opinions,
)
from saanphaen.web.participation.opinions.inputs import number_or_zero
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import outcome_of
from saanphaen.workflows.imports.undo import ImportInUse
from saanphaen.workflows.participation.opinions.intake.importing import (
    REJECTED_OUTCOMES,
    imports_version,
    imports_without_file,
    preview,
    withhold_imported_opinions,
)
from saanphaen.workflows.participation.opinions.intake.manual_entry import lock_round_for_entry
from saanphaen.workflows.participation.opinions.rounds import round_of

_IMPORT_PATH: Final = f"{ROUND}/import/<int:sent_id>"


class PreviewQuery(Query):
    """The kind of rows to show."""

    show = Code()


class ImportAction(Action):
    """The channel of an uploaded list, or the history entry of an import to undo."""

    way = Parameter(str, default="paper")
    entry_id = Parameter(number_or_zero, default=0, name="act")


class OpinionImporter(TableImporter):
    """Imports opinions into a round, for the drafters of its plan."""

    kind = ImportKind.OPINIONS
    title = _l("Import opinions")
    max_rows = 20_000

    def __init__(self, read: Reading, cycle: str, unit: str, number: int) -> None:
        round_page = load_round_for_entry(read, cycle, unit, number)
        self.scope = str(round_page.round.id)
        # the round's URL parameters
        self.place = round_page.place

    @classmethod
    @override
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        round_ = round_of(read.session, int(scope))
        return cls(read, **plan_url_arguments(round_.document.plan_key), number=round_.consultation.round)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("opinions.list_show" if import_id else "opinions.bring", sent_id=import_id, **self.place)

    @override
    def form(self, read: Reading, /) -> ImportPage:
        round_page = load_round_for_entry(read, **self.place)
        earlier = imports_without_file(read.session, round_page.round)
        return ImportPage(
            "opinions/bring.html",
            {"opened": round_page, "words": labels, "earlier": earlier, "way": ImportAction().way},
        )

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> OpinionReader:
        return OpinionReader(options.get("way"))

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        review = self._review(read, stored)
        show = PreviewQuery().show
        lines = [row for row in review.lines if show not in COUNT_LABELS or show in review.kinds(row)]
        lines.sort(key=lambda row: (row.import_outcome not in REJECTED_OUTCOMES, not review.remarks(row)))
        page = offset_page("page", len(lines))
        context = {
            "place": self.place,
            "review": review,
            "counts": outcome_of(stored) or review.counts,
            "kinds": COUNT_LABELS,
            "show": show,
            "pagination": page,
            "lines": page.slice(lines),
            "describe_row_location": describe_row_location,
        }
        return ImportPage("opinions/list_review.html", context)

    @override
    def prepare(self, read: Reading, stored: StoredImport, /) -> None:
        self._prepared = prepare_opinions(read.session, stored.content, round_of(read.session, int(self.scope)))

    @override
    def target_version(self, read: Reading, _stored: StoredImport, /) -> object:
        return imports_version(read.session, round_of(read.session, int(self.scope)))

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_round_for_entry(uow, round_of(uow.session, int(self.scope)))

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        apply_opinions(uow, stored, load_round_for_entry(uow, **self.place).round, self._prepared)

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        return self.preview(read, stored)

    @override
    def rejected(self, read: Reading, stored: StoredImport, /) -> bytes:
        review = self._review(read, stored)
        rejected_rows = (row for row in review.lines if row.import_outcome in REJECTED_OUTCOMES)
        return pages.reasons_workbook(
            (row.line.at, row.line.heard.text, " ".join(review.remarks(row))) for row in rejected_rows
        )

    def _review(self, read: Reading, stored: StoredImport) -> OpinionImportReview:
        opinion_list = load_opinions(stored.content)
        return OpinionImportReview(
            preview(read.session, round_of(read.session, int(self.scope)), opinion_list.opinions), opinion_list.findings
        )


@blueprint.get(f"{ROUND}/import")
@signed_in
@describe_route(_l("Import opinions"), expect.DRAFT_EDITORS)
def bring(cycle: str, unit: str, number: int) -> str:
    """Show the form for uploading a list."""
    return pages.upload_page(_importer(cycle, unit, number))


@blueprint.post(f"{ROUND}/import/undo")
@signed_in
@describe_route(_l("Withdraw this import"), expect.DRAFT_EDITORS)
def list_undo(cycle: str, unit: str, number: int) -> tuple[str, int] | Response:
    """Undo an import, whether it was made on a page or on the command line."""
    with reading() as read:
        round_page = load_round_for_entry(read, cycle, unit, number)
    try:
        count = transact(lambda uow: withhold_imported_opinions(uow, round_page.round_in(uow), ImportAction().entry_id))
    except ImportInUse as error:
        page = pages.upload_page(_importer(cycle, unit, number), [specific_error_message(error)])
        return page, http_status_for_error(error)
    confirm_outcome(count, _("Withheld as entered by mistake: %(count)s opinions.", count=f"{count:,}"))
    return redirect(round_page.url("bring"), code=303)


@blueprint.post(f"{ROUND}/import")
@signed_in
@takes_files
@describe_route(_l("Preview the list"), expect.DRAFT_EDITORS.checked)
def list_submit(cycle: str, unit: str, number: int) -> tuple[str, int] | Response:
    """Read an uploaded list."""
    return flow.upload(_importer(cycle, unit, number))


@blueprint.get(_IMPORT_PATH)
@signed_in
@describe_route(_l("Preview the list"), expect.DRAFT_EDITORS.not_found)
def list_show(cycle: str, unit: str, number: int, sent_id: int) -> str:
    """Show the preview or the result of an import."""
    return pages.import_page(_importer(cycle, unit, number), sent_id)


@blueprint.post(_IMPORT_PATH)
@signed_in
@describe_route(_l("Import into the register"), expect.DRAFT_EDITORS.not_found)
def list_take(cycle: str, unit: str, number: int, sent_id: int) -> Response:
    """Import the new opinions of a list."""
    return flow.apply(_importer(cycle, unit, number), sent_id)


def _importer(cycle: str, unit: str, number: int) -> OpinionImporter:
    with reading(hand_on=True) as read:
        return OpinionImporter(read, cycle, unit, number)
