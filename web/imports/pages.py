"""Renders the upload form, the preview and the result of an import, and sends its rejected rows."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from flask import abort, render_template, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.text.imports.causes import file_notices
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location, describe_wrong_list_kind
from saanphaen.web.core.text.years import export_years
from saanphaen.web.imports.importer import Importer, ImportPage, TableImporter, UploadOptions, current_user_office
from saanphaen.web.imports.undo import undo_status
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.spreadsheets import ExportSheet, as_workbook
from saanphaen.workflows.imports.codec import build, parse
from saanphaen.workflows.imports.confirmed_layouts import layout_standing
from saanphaen.workflows.imports.models import ImportState, StoredImport
from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
from saanphaen.workflows.imports.store import (
    IMPORT_RETENTION,
    RECENT_PAGE_SIZE,
    choices_of,
    count_imports,
    identical_import,
    interpretation_of,
    options_of,
    recalled_choices_of,
    recent_imports,
    stored_cells_of,
)

if TYPE_CHECKING:
    from saanphaen.web.imports.sheet import SheetPreview


def upload_page(importer: Importer, errors: Sequence[str] = ()) -> str:
    """Render the upload form with the recent imports."""
    with reading() as read:
        page = importer.form(read)
        uploaded_by = _uploader_filter(importer)
        recent_page = offset_page(
            "page",
            count_imports(read.session, importer.kind, importer.scope, uploaded_by=uploaded_by),
            size=RECENT_PAGE_SIZE,
        )
        recent = recent_imports(
            read.session, importer.kind, importer.scope, uploaded_by=uploaded_by, offset=recent_page.offset
        )
        return render_template(
            page.template,
            importer=importer,
            with_hidden=UploadOptions().with_hidden,
            errors=errors,
            recent=recent,
            recent_page=recent_page,
            days=IMPORT_RETENTION.days,
            **page.context,
        )


def import_page(
    importer: Importer, import_id: int, *, sheet: SheetPreview | None = None, errors: Sequence[str] = ()
) -> str:
    """Render the preview of an import, or its result. `sheet` carries a correction that was refused."""
    changing_figures = importer.changing_figures(import_id)
    with reading() as read:
        stored = importer.find(read, import_id)
        sheet = sheet or build_sheet_preview(read, importer, stored)
        if stored.state == ImportState.UNDONE:
            page = ImportPage("imports/undone.html")
        elif not stored.is_preview:
            page = importer.result(read, stored)
        elif stored.content and sheet and sheet.is_editing and not sheet.is_unrecognised:
            page = ImportPage("imports/page.html")  # Comparing the rows with the target takes seconds for a long list.
        elif stored.content:
            page = importer.preview(read, stored)
        else:
            other_kind = options_of(stored).get("looks_like")
            message = describe_wrong_list_kind(stored.name, stored.table_kind, other_kind) if other_kind else ""
            causes = build(parse(stored.options).get("causes", []), list[ReaderFinding])
            page = ImportPage("imports/unrecognised.html", {"other_kind": message, "notices": file_notices(causes)})
        return render_template(
            page.template,
            importer=importer,
            stored=stored,
            sheet=sheet,
            errors=errors,
            identical=identical_import(read.session, stored, uploaded_by=_uploader_filter(importer)),
            changing_figures=changing_figures,
            undo_status=undo_status(read, stored),
            **page.context,
        )


def build_sheet_preview(read: Reading, importer: Importer, stored: StoredImport) -> SheetPreview | None:
    """Return the sheet of a preview, if its cells and its interpretation are stored."""
    from saanphaen.web.imports.sheet import SheetPreview
    from saanphaen.web.imports.sheet_fields import SubmittedChoices

    if (
        not isinstance(importer, TableImporter)
        or not stored.interpretation
        or (source := stored_cells_of(stored)) is None
    ):
        return None
    interpretation = interpretation_of(stored)
    standing = None
    if importer.has_account and stored.content:
        office = current_user_office()
        standing = layout_standing(
            read.session, office, stored.table_kind, source, interpretation, templates=importer.templates()
        )
    answered = importer.answered
    submitted = SubmittedChoices(choices={}, next_url="", errors=answered.errors, entries=answered.entries)
    return SheetPreview(
        opened=source,
        interpretation=interpretation,
        standing=standing,
        further_meanings=tuple(importer.kinds_by_meaning),
        submitted=submitted if answered.entries or answered.errors else None,
        choices=choices_of(stored),
        kind=stored.table_kind,
        url=importer.url(stored.id),
        action=url_for("imports.correct", import_id=stored.id),
        hidden_fields={"revision": str(stored.revision)},
        recalled=recalled_choices_of(stored),
        province=importer.province,
        year=read.now.year,
    )


def rejected_rows(importer: Importer, import_id: int) -> Response:
    """Send the rejected rows of an import as a workbook."""
    with reading() as read, export_years():
        stored = importer.find(read, import_id)
        if not isinstance(importer, TableImporter) or not stored.content:
            abort(404)
        name = _("to fix %(file)s", file=stored.name.rpartition(".")[0] or stored.name)
        return download(importer.rejected(read, stored), f"{name}.xlsx", XLSX)


def reasons_workbook(rows: Iterable[tuple[RowLocation, str, str]]) -> bytes:
    """Return a workbook with the place, the text and the reason of each rejected row."""
    headings = [_("Row"), _("What the list says"), _("What to check")]
    return as_workbook(
        [
            ExportSheet(
                headings[-1], headings, ([describe_row_location(place), text, reason] for place, text, reason in rows)
            )
        ]
    )


def _uploader_filter(importer: Importer) -> str | None:
    return current_user.actor.id if importer.only_own_uploads else None
