"""The routes that all kinds of import share. Each feature has its own routes to upload and to apply."""

from __future__ import annotations

from dataclasses import replace

from flask import Blueprint, abort, flash, redirect, request
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.inputs import Button, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.imports.flow import PreviewAction, ReadingRefused, open_import, read_again, save_draft, save_reading
from saanphaen.web.imports.importer import Importer, TableImporter, current_user_office
from saanphaen.web.imports.pages import build_sheet_preview, import_page, rejected_rows
from saanphaen.web.imports.undo import confirmation_page, submit_undo
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.reading import with_offer_questions
from saanphaen.workflows.imports.remembered_choices import RecalledChoices, forget_choices
from saanphaen.workflows.imports.store import require_preview
from saanphaen.workflows.organization.approvals.undo import undo_command

blueprint = Blueprint("imports", __name__, url_prefix="/imports")
set_access_heading(blueprint, "plans")


class CorrectionAction(PreviewAction):
    """The buttons that save a draft or read the file as another kind of table."""

    draft = Button()
    kind = Code()
    restarts = Button(name="kind")


@blueprint.get("/<int:import_id>")
@signed_in
@describe_route(_l("Preview a list import"), expect.NO_SAMPLE_RECORD)
def show(import_id: int) -> str:
    """Show the preview or the result of an import."""
    return import_page(_importer(import_id), import_id)


@blueprint.get("/<int:import_id>/rejected")
@signed_in
@describe_route(_l("Rows to fix, with reasons (Excel)"), expect.NO_SAMPLE_RECORD)
def rejected(import_id: int) -> Response:
    """Send the rejected rows with their reasons."""
    return rejected_rows(_importer(import_id), import_id)


@blueprint.post("/<int:import_id>/choices")
@signed_in
@describe_route(_l("Correct how a file is read"), expect.NO_SAMPLE_RECORD)
def correct(import_id: int) -> Response | tuple[str, int]:
    """Read the file again with the user's choices, or from the start as the `kind` of table that the form names.

    With `draft`, only save the entries of the import form.
    """
    importer = _importer(import_id)
    if not isinstance(importer, TableImporter):
        abort(404)
    action = CorrectionAction()
    try:
        if action.draft:
            save_draft(importer, import_id, action.revision)
            return Response(status=204)
        return _restart(importer, import_id, action) if action.restarts else _correct(importer, import_id, action)
    except ReadingRefused as refused:
        return import_page(importer, import_id, errors=refused.args), 422
    except PreviewOutdated as error:
        # "due" is the flash style for a warning.
        flash(specific_error_message(error), "due")
        return redirect(importer.url(import_id), code=303)


@blueprint.get("/<int:import_id>/undo")
@signed_in
@describe_route(_l("Preview the withdrawal of an import"), expect.NO_SAMPLE_RECORD)
def confirm_undo(import_id: int) -> str:
    """Show what undoing an import would change."""
    with reading() as read:
        importer = open_import(read, import_id)[0]
    return confirmation_page(importer, import_id)


@blueprint.post("/<int:import_id>/undo")
@signed_in
@describe_route(_l("Withdraw this import"), expect.NO_SAMPLE_RECORD)
def undo(import_id: int) -> Response | tuple[str, int]:
    """Undo an import, or ask for the approval to do so."""
    with reading() as read:
        importer, stored = open_import(read, import_id)
        command = undo_command(stored)
    return submit_undo(importer, command)


def _correct(importer: TableImporter, import_id: int, action: CorrectionAction) -> Response | tuple[str, int]:
    from saanphaen.web.imports.sheet_form import parse_submitted_choices

    with reading() as read:
        stored = importer.find(read, import_id)
        require_preview(stored, action.revision)
        sheet = build_sheet_preview(read, importer, stored) or abort(404)
        revision = stored.revision
        submitted = parse_submitted_choices(sheet, request.form)
        parsed = None if submitted.errors else read_again(read, importer, stored, submitted.choices)
    if parsed is None:
        return import_page(importer, import_id, sheet=replace(sheet, submitted=submitted)), 422
    corrected = with_offer_questions(replace(parsed, recalled=RecalledChoices())) if submitted.forget else parsed

    def save(uow: UnitOfWork) -> None:
        save_reading(uow, importer, import_id, corrected, revision)
        if submitted.forget:
            forget_choices(uow.session, current_user_office(), sheet.kind, sheet.opened, sheet.interpretation)

    transact(save)
    return redirect(submitted.next_url, code=303)


def _restart(importer: TableImporter, import_id: int, action: CorrectionAction) -> Response:
    with reading() as read:
        stored = importer.find(read, import_id)
        require_preview(stored, action.revision)
        parsed = read_again(read, importer, stored, None, kind=action.kind)
        revision = stored.revision
    transact(lambda uow: save_reading(uow, importer, import_id, parsed, revision))
    return redirect(importer.url(import_id), code=303)


def _importer(import_id: int) -> Importer:
    with reading(hand_on=True) as read:
        return open_import(read, import_id)[0]
