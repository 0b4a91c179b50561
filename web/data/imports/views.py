"""The routes that upload and apply statistical tables, singly or several at once.

An upload is stored as a preview. The user can correct how it is read (its choices), which increases its revision, and
then imports it into the data catalogue.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from flask import Blueprint, abort, flash, redirect, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import background, requires_role, signed_in
from saanphaen.web.core.text.imports.data_imports import COUNT_LABELS
from saanphaen.web.core.text.imports.interpretation import question_text
from saanphaen.web.data.catalogues import current_catalogue
from saanphaen.web.data.imports.importer import MAX_FILES, DataImporter
from saanphaen.web.data.imports.inputs import FilesAction, FilesQuery, PreviewAction
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.account_answers import answer_account
from saanphaen.web.imports.sheet_fields import CHOICE_FIELD_PREFIX, SubmittedChoices
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.data.imports.jobs import ImportRunner, is_large, job_key
from saanphaen.workflows.data.imports.progress import progress_of
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.store import choices_of, interpretation_of, options_of, require_preview

if TYPE_CHECKING:
    from saanphaen.web.data.imports.review import DataImportReview
    from saanphaen.web.imports.sheet import SheetPreview

blueprint = Blueprint("data_imports", __name__, url_prefix="/data/import")
set_access_heading(blueprint, "data")
_IMPORTING_ROLES = ("province_strategy", "cluster_office", "agency", "district_office", "local_government")


@blueprint.get("")
@requires_role(*_IMPORTING_ROLES)
@describe_route(_l("Import data"), expect.DATA_IMPORTERS)
def form() -> str:
    """Show the upload form."""
    return pages.upload_page(_importer())


@blueprint.post("")
@requires_role(*_IMPORTING_ROLES)
@takes_files
@describe_route(_l("Preview file"), expect.DATA_IMPORTERS.checked)
def upload() -> Response | tuple[str, int]:
    """Preview one file, or list several. An unreadable file does not stop the others."""
    importer = _importer()
    uploaded = flow.uploaded_files()
    if len(uploaded) <= 1:
        return flow.upload(importer)
    if len(uploaded) > MAX_FILES:
        return pages.upload_page(importer, [_("Choose up to %(count)s files at once.", count=MAX_FILES)]), 422
    ids = []
    errors = []
    for file in uploaded:
        try:
            ids.append(flow.store_file(importer, file))
        except flow.ReadingRefused as refused:
            errors.append(" ".join(refused.args))
    if errors:
        return _files_page(importer, ids, errors) if ids else pages.upload_page(importer, errors), 422
    return redirect(importer.files_url(ids), code=303)


@blueprint.get("/files")
@requires_role(*_IMPORTING_ROLES)
@describe_route(_l("Uploaded files"), expect.DATA_IMPORTERS)
def files() -> str | Response:
    """Summarise several files."""
    importer = _importer()
    return _files_page(importer, ids, []) if (ids := _requested_import_ids()) else redirect(importer.url(), code=303)


@blueprint.post("/files")
@requires_role(*_IMPORTING_ROLES)
@describe_route(_l("Import the selected files"), expect.DATA_IMPORTERS)
def apply_files() -> Response:
    """Import the selected files. A file that would now change a stored value remains a preview."""
    importer = _importer()
    imported = 0
    repeated = 0
    skipped = 0
    for import_id in _requested_import_ids():
        if (revision := int_cursor(str(import_id), FilesAction().revisions)) is not None:
            try:
                if flow.apply_once(importer, import_id, revision):
                    imported += 1
                else:
                    repeated += 1
            except DomainError:
                skipped += 1
    # "done" and "due" are the flash styles for success and for a warning.
    flash(_("Files imported: %(count)s", count=imported), "done" if imported else "due")
    if repeated:
        flash(_("Skipped, because this was already done: %(count)s", count=repeated), "due")
    if skipped:
        flash(_("Some files now differ from the stored values. Review each of them."), "due")
    return redirect(importer.files_url(_requested_import_ids()), code=303)


@blueprint.post("/<int:import_id>")
@signed_in
@describe_route(_l("Import the values"), expect.NO_SAMPLE_RECORD)
def apply(import_id: int) -> Response | tuple[str, int]:
    """Import a file. If the user has changed its source or typed a correction, preview it again instead."""
    importer = _importer_of(import_id)
    try:
        answer_account(importer, import_id)
        sheet = _corrected_sheet(importer, import_id)
        if sheet and sheet.errors:
            return pages.import_page(importer, import_id, sheet=sheet), 422
        if _update_preview(importer, import_id, sheet.submitted if sheet else None):
            return redirect(importer.url(import_id), code=303)
        return flow.apply(importer, import_id)
    except flow.ReadingRefused as refused:
        return pages.import_page(importer, import_id, errors=refused.args), 422
    except DomainError as error:
        return pages.import_page(importer, import_id, errors=[specific_error_message(error)]), 422


@blueprint.get("/<int:import_id>/progress")
@signed_in
@background
@describe_route(_l("The values are being imported"), expect.NO_SAMPLE_RECORD)
def progress(import_id: int) -> str | Response:
    """Show the progress of a large import, or reload the page when it has ended."""
    importer = _importer_of(import_id)
    with reading() as read:
        stored = importer.find(read, import_id)
        job = ImportRunner.find(read.session, job_key(stored))
        if job and job.due_at:
            return render_template("data/imports/_progress.html", job=progress_of(read.session, job), stored=stored)
    return Response(status=204, headers={"HX-Refresh": "true"})


def _importer() -> DataImporter:
    with reading() as read:
        return DataImporter(current_catalogue(read))


def _importer_of(import_id: int) -> DataImporter:
    with reading() as read:
        importer = flow.open_import(read, import_id)[0]
    return importer if isinstance(importer, DataImporter) else abort(404)


def _requested_import_ids() -> list[int]:
    return list(dict.fromkeys(FilesQuery().ids))[:MAX_FILES]


def _corrected_sheet(importer: DataImporter, import_id: int) -> SheetPreview | None:
    """Return the sheet with the corrections that the form carries, if it has any."""
    from saanphaen.web.imports.sheet_form import parse_submitted_choices

    action = PreviewAction()
    entries = {CHOICE_FIELD_PREFIX + key: text for key, text in action.corrections.items()}
    with reading() as read:
        stored = importer.find(read, import_id)
        is_corrected = entries and (any(entries.values()) or choices_of(stored))
        if not is_corrected or not stored.is_preview or stored.revision != flow.seen_revision(importer):
            return None  # An outdated form is refused afterwards.
        sheet = pages.build_sheet_preview(read, importer, stored)
        return replace(sheet, submitted=parse_submitted_choices(sheet, entries)) if sheet else None


def _update_preview(importer: DataImporter, import_id: int, corrections: SubmittedChoices | None) -> bool:
    """Read a preview again if the form changes its options or choices, and return whether it does."""
    action = PreviewAction()
    with reading() as read:
        stored = importer.find(read, import_id)
        options = options_of(stored)
        revision = stored.revision
        changed = {name: text for name, text in action.options().items() if text != options.get(name, "")}
        choices = corrections.choices if corrections else choices_of(stored)
        if (not changed and choices == choices_of(stored)) or not stored.is_preview:
            return False
        require_preview(stored, flow.seen_revision(importer))
        if "measure" in changed:
            # A name for the whole file replaces the names that were entered for single sheets.
            choices = {key: value for key, value in choices.items() if not key.startswith("context:measure")}
        parsed = flow.read_again(read, importer, stored, choices, **changed)
    transact(lambda uow: flow.save_reading(uow, importer, import_id, parsed, revision))
    flash(_("The preview is updated. Check it, then import the values."), "done")
    return True


def _files_page(importer: DataImporter, ids: list[int], errors: list[str]) -> str:
    with reading() as read:
        reviews = [
            (stored, _summary(read, importer, stored))
            for stored in (importer.find(read, import_id) for import_id in ids)
        ]
        reviews.sort(key=lambda entry: (not entry[0].is_preview, entry[1].only_adds))
        context = {"files": reviews, "errors": errors, "action": importer.files_url(ids), "count_labels": COUNT_LABELS}
        return render_template("data/imports/files.html", importer=importer, **context)


def _summary(read: Reading, importer: DataImporter, stored: StoredImport) -> DataImportReview:
    """Return the review of a file for the overview, or the reason why it needs its own page."""
    from saanphaen.web.data.imports.review import DataImportReview, review_import

    if not stored.is_preview:
        return DataImportReview()
    if not stored.content:
        return DataImportReview(refusal=_("No indicators were found in “%(file)s”.", file=stored.name))
    if questions := interpretation_of(stored).questions:
        return DataImportReview(refusal=question_text(questions[0], stored.table_kind))
    if is_large(stored):
        return DataImportReview(refusal=_("This file is large. Import it on its own page."))
    sheet = pages.build_sheet_preview(read, importer, stored)
    if sheet and sheet.standing and sheet.interpretation.account and not sheet.standing.is_known:
        return DataImportReview(refusal=_("This layout is new to your office. Check its columns once."))
    return review_import(read, stored)
