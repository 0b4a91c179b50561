"""The page that confirms the undo of any import, and the status on its result page."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading, directory, reading, trying
from saanphaen.web.core.display.change_authors import describe_command_line_author
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.change_commands import (
    prepare_change,
    presentation_of,
    register_change_command,
    register_value_kind,
    submit_change,
    translate_rows,
)
from saanphaen.web.core.inputs import Button
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.text.imports.undo import dependency_sentences
from saanphaen.web.core.withdrawals.kinds import Entry, Repeats
from saanphaen.web.core.withdrawals.preview import Preview, preview_withdrawal
from saanphaen.web.core.withdrawals.views import RecordWithdrawalForm
from saanphaen.web.imports.importer import Importer
from saanphaen.workflows.core.database.entry_notes.queries import notes_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.codec import parse
from saanphaen.workflows.imports.models import ImportState, StoredImport
from saanphaen.workflows.imports.undo import AlreadyUndone, ImportInUse, UndoUnavailable
from saanphaen.workflows.install import UNDO_COMMANDS
from saanphaen.workflows.organization.approvals.changes import needs_approval
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState
from saanphaen.workflows.organization.approvals.undo import UndoByWithdrawal, UndoImport, undo_command

_LABELS = {
    "added": _l("Added by the import"),
    "changed": _l("Changed by the import"),
    "deleted": _l("Removed by the import"),
    "removed": _l("Removed from the plan"),
    "restored": _l("As before the import"),
    "unlisted": _l("Removed from the register"),
    "withdrawn": _l("Withdrawn from the ledger"),
    "replies_deleted": _l("Its replies are deleted"),
    "withheld": _l("Withheld as entered by mistake"),
}


class UndoForm(RecordWithdrawalForm):
    """Asks why an import is undone. A request without the field needs no reason."""

    has_reason_field = Button(name="reason")

    def __init__(self, entry: Entry) -> None:
        super().__init__(entry)
        self.change("reason", required=self.has_reason_field or not self._is_sent())


def confirmation_page(importer: Importer, import_id: int, form: UndoForm | None = None) -> str:
    """Render what an undo would change, or the work that prevents it."""
    with reading() as read:
        command = undo_command(importer.find(read, import_id))
    prepare_change(command)
    # This transaction is rolled back, so nothing changes.
    with trying() as test_run:
        stored = importer.find(test_run, import_id)
        context: dict[str, object] = {}
        preview = Preview()
        requires_approval = False
        try:
            requires_approval = needs_approval(test_run, command)
            rows = command.differences(test_run)
            page = offset_page("page", len(rows))
            context = {
                "page": page,
                "rows": translate_rows(test_run, page.slice(rows)),
            }
            context["warnings"] = importer.undo_warnings(test_run, stored)
        except ImportInUse as error:
            preview = Preview(refusal=user_message(error))
            context = {"dependencies": dependency_sentences(error)}
        except DomainError as error:
            preview = Preview(refusal=specific_error_message(error) or user_message(UndoUnavailable))
    entry = _entry(importer, command)
    if requires_approval:
        entry = replace(entry, action=_("Request approval to withdraw the import"))
    form = form or UndoForm(entry)
    if command.is_previewed and not preview.refusal:
        preview = preview_withdrawal(entry.with_answers(form.wrong_repeats))
    action = url_for("imports.undo", import_id=import_id)
    return render_template("imports/undo.html", entry=entry, preview=preview, form=form, action=action, **context)


def _entry(importer: Importer, command: UndoImport) -> Entry:
    def stored(session: Session) -> StoredImport:
        return session.get_one(StoredImport, command.import_id)

    def withdraw(uow: UnitOfWork, _reason: str, wrong_repeats: Collection[str] = ()) -> None:
        command.check(uow)
        _with_answers(command, wrong_repeats).apply(uow)

    with current_or_new_reading() as read:
        questions = importer.undo_questions(read.session, stored(read.session))
    return Entry(
        action=_("Withdraw this import"),
        name=command.file_name,
        url=importer.url(command.import_id),
        done=_("The import is withdrawn."),
        withdraw=withdraw,
        figures=lambda session: importer.undo_figures(session, stored(session)),
        dependents=(lambda session: importer.undo_dependents(session, stored(session)))
        if command.is_previewed
        else None,
        repeats=Repeats(questions, withdraw),
        consequences=[_("The changes below are made together, and you can import the file again.")],
    )


def _with_answers(command: UndoImport, wrong_repeats: Collection[str]) -> UndoImport:
    return replace(command, wrong_repeats=tuple(wrong_repeats)) if isinstance(command, UndoByWithdrawal) else command


def submit_undo(importer: Importer, command: UndoImport) -> Response | tuple[str, int]:
    """Undo an import, or request two-person approval. A second click changes nothing."""
    back = importer.url(command.import_id)
    entry = _entry(importer, command)
    form = UndoForm(entry)
    if not (form.validate() and form.has_named_dependents(entry)):
        return confirmation_page(importer, command.import_id, form), form.status
    command = replace(_with_answers(command, form.wrong_repeats), reason=form.reason)
    try:
        submit_change(command, back=back)
        if done := presentation_of(command.kind).done:
            done(command, None)
    except AlreadyUndone:
        flash(_("Nothing has changed, because this was already done."), "due")
    except DomainError:
        return confirmation_page(importer, command.import_id, form), 409
    return redirect(back, code=303)


def undo_status(read: Reading, stored: StoredImport) -> str:
    """Return the message that a result page shows instead of the undo button, or an empty string."""
    if stored.is_preview:
        return ""
    if stored.undo is None:
        return user_message(UndoUnavailable)
    if stored.state == ImportState.UNDONE:
        undo_record = parse(stored.undo)
        name = (
            describe_command_line_author(undo_record["operator"])
            if undo_record["operator"]
            else directory().names_of(read.session, [undo_record["by"]]).get(undo_record["by"], undo_record["by"])
        )
        status = _("Withdrawn on %(time)s by: %(name)s", time=date_time(stored.changed_at), name=name)
        notes = notes_of(read.session, "import", [stored.id]).get(stored.id, [])
        # The ID of a deleted import can be used again, so older notes do not count.
        return " · ".join([status, *(note.reason for note in notes if note.at == stored.changed_at)])
    command = undo_command(stored)
    waiting = select(ChangeRequest).filter_by(state=RequestState.WAITING, kind=command.kind)
    # `covers` is empty for commands that never need two-person approval.
    requested = [command_of(request) for request in read.session.scalars(waiting)] if command.covers else []
    is_waiting = any(isinstance(undo, UndoImport) and undo.import_id == stored.id for undo in requested)
    return str(_("A request to withdraw this import is waiting for approval.")) if is_waiting else ""


def present_undo(command: type[UndoImport], after: Callable[[], None] = lambda: None) -> None:
    """Register an undo with the approval pages. `after` runs when it has been committed."""

    def done(_command: UndoImport, _result: None) -> None:
        after()
        flash(_("The import is withdrawn."), "done")

    register_change_command(
        command,
        title=lambda _read, undo: _("Withdraw the import of “%(name)s”", name=undo.file_name),
        done=done,
        action=_l("Withdraw this import"),
    )


# Register the labels for the list of changes, and every undo command, with the approval pages.
register_value_kind("undo_label", lambda _read, code: _LABELS[code])
for _command in UNDO_COMMANDS:
    present_undo(_command)
