"""The pages that register a fiscal year, import its progress sheet or project list, and download the sheet.

A progress sheet is an office's spreadsheet of projects with their spending. Registering opens a budget year from such a
file. On the preview, the planner decides on unmatched rows and confirms doubtful figures.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Hashable, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, ClassVar, Final, Self

from flask import Blueprint, abort, flash, redirect, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.layout import load_readable_year, load_writable_year
from saanphaen.web.budget.monitoring.withdrawal_figures import year_figures
from saanphaen.web.budget.project_search import MAX_SEARCH_LENGTH, ChoiceSearch
from saanphaen.web.budget.withdrawal_dependents import repeat_questions, year_dependents
from saanphaen.web.core.composition import Reading, current_access, reading, trying
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, ByKey, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.core.record_forms import Form, PastDay
from saanphaen.web.core.text.imports.causes import notices, province_warnings
from saanphaen.web.core.text.imports.dates import describe_dates
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding, describe_row_location
from saanphaen.web.core.withdrawals.kinds import RepeatQuestion
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.account_answers import answer_account
from saanphaen.web.imports.importer import ImportPage, TableImporter
from saanphaen.web.imports.pages import reasons_workbook
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import YearEnd
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.years import FISCAL_YEARS, find_year
from saanphaen.workflows.budget.monitoring.progress_sheet import imports
from saanphaen.workflows.budget.monitoring.progress_sheet.imports import SheetRecord
from saanphaen.workflows.budget.monitoring.progress_sheet.prefilled import PREFILLED_HEADINGS, prefilled_sheet
from saanphaen.workflows.budget.monitoring.progress_sheet.preview import (
    PreviewAnswers,
    SheetPreview,
    received_budget,
)
from saanphaen.workflows.budget.monitoring.progress_sheet.projects import SHEET_UID_PREFIX
from saanphaen.workflows.budget.monitoring.progress_sheet.target_choices import MAX_FOUND, TargetChoices
from saanphaen.workflows.budget.monitoring.undo_progress import imported_records
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.imports.drafts import draft_of, update_draft
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import sum_known_amounts
from saanphaen.workflows.imports.readers.values.figure_dates import agreed_day, usable_day
from saanphaen.workflows.imports.store import outcome_of
from saanphaen.workflows.organization.approvals.undo import load_undo_record

_REJECTED_CODES: Final = (Code.UNREADABLE, Code.ROW_UNUSED)
# Begins the name of the input that holds the planner's choice for an unmatched row.
_ROW_PREFIX: Final = "row:"

blueprint: Final = Blueprint("progress_sheet", __name__, url_prefix="/budget")
set_access_heading(blueprint, "budget")
_PLANNING_ROLES = ("province_strategy", "cluster_office")


class YearQuery(Query):
    """The fiscal year that a link suggests."""

    year = Parameter(int)


class YearChoice(Action):
    """The fiscal year that the upload form sends."""

    year = Parameter(int)


class PreviewPlace(Query):
    """The pages and the search that a preview shows."""

    page = Parameter(int)
    unmatched = Parameter(int)
    find = Parameter(str, default="")


class PreviewButton(Action):
    """The buttons that turn a page. They send the form, so that no answer is lost."""

    page = Parameter(int)
    unmatched = Parameter(int)


class SheetForm(Form):
    """The date of a sheet's figures, and the planner's answers on its preview."""

    name_prefix = "v:"

    as_of = PastDay(_l("Date of the figures"))
    budgets = Parameter(str, default="")
    confirmed = Parameter(str, default="")
    shown = Parameter(str, default="")
    rows = ByKey(_ROW_PREFIX)
    typed_day = Parameter(str, default="", name=f"{name_prefix}as_of:day")

    def answers(self) -> dict[str, str]:
        """Return the answers that a draft keeps, by the names of their inputs."""
        answers = [("budgets", self.budgets), ("confirmed", self.confirmed)]
        answers += [(_ROW_PREFIX + key, choice) for key, choice in self.rows.items()]
        return {name[:40]: answer[:40] for name, answer in answers[:100]}

    def has_mistyped_date(self) -> bool:
        """Return whether the planner has typed a date that a draft cannot keep."""
        self.validate()
        return bool(self.errors and self.typed_day.strip())


class SheetImporter(TableImporter):
    """Imports a progress sheet for the planners of a unit. The first import into a year registers it."""

    kind = ImportKind.PROGRESS
    title = _l("Import a progress sheet")
    outdated_message = _l("Nothing was imported. Check the rows below and try again.")
    # A sheet whose headings of spending are all unknown is first taken for a project list.
    kinds_by_meaning: ClassVar[Mapping[str, str]] = dict.fromkeys(("committed", "open_orders", "paid"), "progress")
    has_account = True
    table_kinds: ClassVar[Mapping[str, LazyString]] = {
        "progress": _l("Read it as a progress sheet"),
        "projects": _l("Read it as a project list without spending"),
    }
    _prepared: imports.PreparedSheet  # Set by `prepare`.

    def __init__(self, read: Reading, unit: str, year: int) -> None:
        if not current_access(BudgetAccess).may_write(unit):
            abort(404)
        budget_year = find_year(read.session, unit, year)
        self.province = unit
        self.fiscal_year = year
        self.scope = f"{unit}/{year}"
        self.year_id = budget_year.id if budget_year else None
        self._submitted: SheetForm | None = None

    @override
    def templates(self) -> list[list[str]]:
        return [list(PREFILLED_HEADINGS)]

    @classmethod
    @override
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        return cls(read, *imports.split_scope(scope))

    @override
    def changing_figures(self, import_id: int, /) -> list[tuple[str, str, str]]:
        """Try the import if the year end is recorded, because it can then change the carry-over and the lapse."""
        if self.year_id is None:
            return []
        with reading(hand_on=True) as read:
            reversals = select(YearEnd.is_reversal).filter_by(year_id=self.year_id).order_by(YearEnd.id.desc())
            if read.session.scalar(reversals.limit(1)) is not False:
                return []
            stored = self.find(read, import_id)
            if not (stored.is_preview and stored.content):
                return []
            _form, review, _is_unconfirmed = self._review(read, stored)
            answers = replace(review.answers, confirmed=review.fingerprint, shown="")
        try:
            with reading() as read:
                before = year_figures(self.year_id, read.session)
                version = self.target_version(read, stored)
                sheet = imports.prepare_sheet(read.session, stored, answers, day_of(read.now))
            with trying() as uow:
                stored = self.find(uow, import_id, lock=True)
                if self.target_version(uow, stored) != version:
                    before = year_figures(self.year_id, uow.session)
                    sheet = imports.prepare_sheet(uow.session, stored, answers, day_of(uow.now))
                imports.store_sheet(uow, stored, sheet)
                after = year_figures(self.year_id, uow.session)
        except DomainError:  # The preview or the import itself explains the refusal.
            return []
        return [(label, before[label], value) for label, value in after.items() if value != before[label]]

    @override
    def undo_figures(self, session: Session, _stored: StoredImport, /) -> dict[str, str]:
        return year_figures(self.year_id, session) if self.year_id else {}

    @classmethod
    @override
    def undo_dependents(cls, session: Session, stored: StoredImport, /) -> dict[Hashable, str]:
        year = find_year(session, *imports.split_scope(stored.scope))
        return year_dependents(year.id, session) if year else {}

    @override
    def undo_questions(self, session: Session, stored: StoredImport, /) -> list[RepeatQuestion]:
        if stored.state != ImportState.APPLIED or stored.undo is None:
            return []
        return repeat_questions(session, imported_records(session, load_undo_record(stored, SheetRecord)))

    @override
    def url(self, import_id: int | None = None, /) -> str:
        if import_id:
            return url_for("imports.show", import_id=import_id)
        return url_for("progress_sheet.register", year=self.fiscal_year)

    @override
    def form(self, read: Reading, /) -> ImportPage:
        current_year = fiscal_year(day_of(read.now))
        years = sorted({*range(current_year - 4, current_year + 2), self.fiscal_year}, reverse=True)
        is_open = self.year_id and (request.view_args or YearQuery().year)
        return ImportPage("monitoring/progress_sheet/upload.html", {"years": years, "is_open": is_open})

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> imports.ProgressSheetReader:
        kind = options.get("kind", "")
        return imports.ProgressSheetReader(self.province, self.fiscal_year, kind if kind in self.table_kinds else "")

    @override
    def save_draft(self, _uow: UnitOfWork, stored: StoredImport, /) -> None:
        form = SheetForm()
        form.validate()
        update_draft(stored, **form.answers())
        if day := form.values.get("as_of"):
            stated = agreed_day(imports.load_sheet_file(stored).dates)
            update_draft(stored, as_of=day.isoformat(), stated=str(stated))

    def _read_answers(self, read: Reading, stored: StoredImport) -> tuple[SheetForm, PreviewAnswers]:
        """Return the date field and the answers. The field starts empty unless the file gives one usable date."""
        inputs = draft_of(stored) | (self._submitted.answers() if self._submitted else {})
        dates = imports.load_sheet_file(stored).dates
        day = usable_day(dates, day_of(read.now))
        if inputs.get("stated") == str(agreed_day(dates)):  # Otherwise a correction has changed the sheet's date.
            day = dt.date.fromisoformat(inputs["as_of"])
        form = self._submitted or _with_date_source(SheetForm({"as_of": day}), read, stored)
        day = form.values.get("as_of", day)
        rows = {key.removeprefix(_ROW_PREFIX): value for key, value in inputs.items() if key.startswith(_ROW_PREFIX)}
        shown = self._submitted.shown if self._submitted else ""
        return form, PreviewAnswers(day, rows, bool(inputs.get("budgets")), inputs.get("confirmed", ""), shown)

    def _review(self, read: Reading, stored: StoredImport) -> tuple[SheetForm, SheetPreview, bool]:
        """Return the date field, the review, and whether a confirmation is missing."""
        form, answers = self._read_answers(read, stored)
        review = imports.build_sheet_preview(read.session, stored, answers)
        if form.is_submitted and (refusal := imports.why_not_import_sheet(review, day_of(read.now))):
            form.show_refusal(refusal)
        return form, review, form.is_submitted and review.is_unconfirmed

    def accepts(self, read: Reading, stored: StoredImport) -> bool:
        """Validate the preview's form, which `apply` or the next `preview` then uses."""
        self._submitted = _with_date_source(SheetForm(), read, stored)
        self._submitted.validate()
        form, review, is_unconfirmed = self._review(read, stored)
        return not (form.errors or is_unconfirmed or review.is_unseen)

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        form, review, is_unconfirmed = self._review(read, stored)
        lines = [(received_budget(line), line.unpaid, line.paid) for line in review.lines.values()]
        context = {
            "date_form": form,
            "review": review,
            "is_unconfirmed": is_unconfirmed,
            "describe_row_location": describe_row_location,
            "page": offset_page("page", len(lines)),
            "unmatched_page": offset_page("unmatched", len(review.unmatched), size=20),
            "search": (search := ChoiceSearch().text or PreviewPlace().find[:MAX_SEARCH_LENGTH]),
            "choices": TargetChoices(review.targets, search),
            "max_found": MAX_FOUND,
            "totals": [sum_known_amounts(*column) for column in zip(*lines, strict=True)],
            # The new projects that were found in the development plan.
            "linked_to_plan_count": sum(not project.uid.startswith(SHEET_UID_PREFIX) for project in review.projects),
            # The rows whose money is divided among several activities.
            "multi_activity_row_count": sum(len(project.activities) > 1 for project in review.matched.values()),
        }
        return ImportPage("monitoring/progress_sheet/preview.html", context | _findings_context(stored))

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        imports.lock_scope(uow, self.scope)

    @override
    def prepare(self, read: Reading, stored: StoredImport, /) -> None:
        answers = self._read_answers(read, stored)[1]
        self._prepared = imports.prepare_sheet(read.session, stored, answers, day_of(read.now))

    @override
    def target_version(self, read: Reading, _stored: StoredImport, /) -> object:
        return imports.sheet_target_version(read.session, self.scope)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        imports.store_sheet(uow, stored, self._prepared)

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        disputed = load_year_position(read.session, self.year_id).disputed_projects if self.year_id else ()
        context = {"outcome": outcome_of(stored), "disputed_count": len(disputed), **_findings_context(stored)}
        return ImportPage("monitoring/progress_sheet/result.html", context)

    @override
    def rejected(self, _read: Reading, stored: StoredImport, /) -> bytes:
        findings = (finding for finding in imports.load_sheet_file(stored).findings if finding.code in _REJECTED_CODES)
        return reasons_workbook(
            (finding.at, finding.text, describe_import_finding(finding)) for finding in findings if finding.at
        )


def _findings_context(stored: StoredImport) -> dict[str, Any]:
    findings = sorted(
        imports.load_sheet_file(stored).findings, key=lambda finding: finding.code in (Code.COLUMN_UNUSED, Code.LATE)
    )
    return {
        "notices": notices(findings),
        "warnings": province_warnings(findings),
        "has_rejected": any(finding.code in _REJECTED_CODES for finding in findings),
    }


@blueprint.get("/register")
@requires_role(*_PLANNING_ROLES)
@describe_route(_l("Register a running year"), expect.PLANNING_OFFICES)
def register() -> str:
    """Ask for a fiscal year and its list."""
    return pages.upload_page(_own_importer())


@blueprint.post("/register")
@requires_role(*_PLANNING_ROLES)
@takes_files
@describe_route(_l("Preview file"), expect.PLANNING_OFFICES.checked)
def read_file() -> Response | tuple[str, int]:
    """Read an uploaded sheet."""
    return flow.upload(_own_importer())


@blueprint.get("/<int:year_id>/sheet")
@signed_in
@describe_route(_l("Import a progress sheet"), expect.UNIT_PLANNERS)
def upload(year_id: int) -> str:
    """Ask for the next sheet of a year."""
    with reading(hand_on=True) as read:
        year = load_writable_year(read, year_id).year
        importer = SheetImporter(read, year.unit, year.fiscal_year)
    return pages.upload_page(importer)


@blueprint.post("/sheets/<int:import_id>")
@signed_in
@describe_route(_l("Import the sheet"), expect.PRIVATE_TO_PLANNERS.checked)
def apply(import_id: int) -> Response | tuple[str, int]:
    """Import a previewed sheet."""
    with reading() as read:
        importer, stored = flow.open_import(read, import_id)
        if not isinstance(importer, SheetImporter):
            abort(404)
    answer_account(importer, import_id)
    if (url := _url_to_browse(import_id)) and not (importer.answered.errors or SheetForm().has_mistyped_date()):
        try:
            flow.save_draft(importer, import_id, flow.seen_revision(importer))
        except PreviewOutdated:
            flash(_("The preview has changed, so your last choices were not kept. Check them again."), "due")
        return redirect(url, 303)
    with reading() as read:
        stored = importer.find(read, import_id)
        is_valid = not (stored.is_preview and stored.content) or importer.accepts(read, stored)
    if not is_valid:
        with suppress(PreviewOutdated):
            flow.save_draft(importer, import_id, flow.seen_revision(importer))
        return pages.import_page(importer, import_id), 422
    return flow.apply(importer, import_id)


@blueprint.get("/<int:year_id>/sheet.xlsx")
@signed_in
@describe_route(_l("Download the prefilled sheet"), expect.UNIT_READERS)
def download(year_id: int) -> Response:
    """Send the year's projects as a sheet to fill in."""
    with reading() as read:
        return download_sheet(
            prefilled_sheet(read.session, load_readable_year(read, year_id).year, day_of(read.now)), "xlsx"
        )


def _url_to_browse(import_id: int) -> str:
    """Return the part of the preview for which a button asks, or an empty text if the user wants to import."""
    button, search = PreviewButton(), ChoiceSearch()
    if not (button.page or button.unmatched or search.is_requested):
        return ""
    place = PreviewPlace()
    return url_for(
        "imports.show",
        import_id=import_id,
        page=button.page or place.page,
        unmatched=button.unmatched or place.unmatched,
        find=search.text or None,
        _anchor="rows" if button.page else "unmatched",
    )


def _own_importer() -> SheetImporter:
    access = current_access(BudgetAccess)
    year = YearChoice().year or YearQuery().year or 0
    unit = min(filter(access.may_write, access.homes), default="")
    with reading(hand_on=True) as read:
        return SheetImporter(read, unit, year if year in FISCAL_YEARS else fiscal_year(day_of(read.now)))


def _with_date_source(form: SheetForm, read: Reading, stored: StoredImport) -> SheetForm:
    """Quote the cell of the file's date beside its field. Validation fixes the controls, so this comes first."""
    form.change("as_of", hint=describe_dates(imports.load_sheet_file(stored).dates, day_of(read.now)))
    return form
