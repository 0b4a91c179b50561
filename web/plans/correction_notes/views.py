"""The page that adds a correction note to a record which is never changed."""

from __future__ import annotations

from dataclasses import replace

from flask import Blueprint, flash, redirect, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.instance_labels import AUDIT_ENTRY_LABELS
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.preferences import safe_local_url
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, LongText, Text
from saanphaen.web.core.text.exchange_files import outgoing_label
from saanphaen.web.core.text.labels import label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.approvals.descriptions import HEADINGS, CommandDescription, describe, describes
from saanphaen.web.organization.approvals.forms import earlier_command, send_for_confirmation
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.deadlines.conversation.return_requests import ask_approvers_for_return
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import get_request
from saanphaen.workflows.plans.models import Document, IssuedFile
from saanphaen.workflows.plans.process.correction_notes.commands import (
    MAX_CORRECTION_LENGTH,
    MAX_NUMBER_LENGTH,
    CorrectPaperRecord,
    add_correction,
    why_not_correct,
)
from saanphaen.workflows.plans.process.correction_notes.originals import Original, correctable_original
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind

blueprint = Blueprint("corrections", __name__, url_prefix="/corrections")
set_access_heading(blueprint, "plans")


class CorrectionQuery(Query):
    """The page to which the user returns."""

    next = Code()


class CorrectionNoteForm(Form):
    """Asks for a correction note. `earlier` is a paper correction that the second person returned."""

    correction = LongText(_l("What is wrong, and what is right?"), limit=MAX_CORRECTION_LENGTH, height=3)
    letter_number = Text(_l("Correct letter number"), limit=MAX_NUMBER_LENGTH, required=False)

    def __init__(self, original: Original, earlier: CorrectPaperRecord | None) -> None:
        super().__init__({"correction": earlier.text, "letter_number": earlier.letter_number} if earlier else {})
        if not original.takes_letter_number:
            self.omit("letter_number")

    @property
    def typed_number(self) -> str:
        """The letter number, which is empty if the form does not ask for one."""
        return self.letter_number if "letter_number" in self.fields else ""


@blueprint.route("/<original_kind>/<original_key>", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Add a correction"), expect.NO_SAMPLE_RECORD)
def add(original_kind: str, original_key: str) -> ResponseReturnValue:
    """Add a note to a record of the user's position. A note on a paper record goes to a second person first."""
    with reading() as read:
        original = correctable_original(read, current_user.actor, original_kind, original_key)
        name, url = _name_and_url(read, original)
        is_being_approved = why_not_correct(read, original) is not None
        if is_being_approved:
            original = replace(original, takes_letter_number=False)
        form = CorrectionNoteForm(original, earlier_command(read, CorrectPaperRecord))
    back = safe_local_url(CorrectionQuery().next, url)
    if is_being_approved:
        return _ask_back(form, original, name, back)
    kind, key = original.kind, original.key
    if kind is OriginalKind.PAPER_RECORD:
        if sent := send_for_confirmation(
            form, lambda: CorrectPaperRecord(int(key), form.correction, form.typed_number)
        ):
            return sent
    elif saved := form.submit(
        lambda uow: add_correction(uow, kind, key, form.correction, letter_number=form.typed_number)
    ):
        confirm_outcome(saved.result, _("The correction is added."))
        return redirect(back, code=303)
    return form.render("corrections/add.html", original=original, name=name, back=back)


def _ask_back(form: CorrectionNoteForm, original: Original, name: str, back: str) -> ResponseReturnValue:
    """Send the correction to the approvers as a request to give the work back, since a note would not bind them."""
    if form.submit(lambda uow: ask_approvers_for_return(uow, original.key, form.correction)):
        flash(_("You have asked to have the work back."), "done")
        return redirect(back, code=303)
    return form.render("corrections/ask_back.html", original=original, name=name, back=back)


def _name_and_url(read: Reading, original: Original) -> tuple[str, str]:
    record = original.record
    if isinstance(record, Task):
        return translated(record.name), url_for("tasks.show", task_id=record.id)
    if isinstance(record, ApprovalRequest):
        return f"{HEADINGS[record.kind]} · {translated(record.title)}", url_for("confirmations.show", number=record.id)
    if isinstance(record, IssuedFile):
        plan_key = read.session.get_one(Document, record.document_id).plan_key
        name = f"{outgoing_label(record.kind, record.edition, record.recipient)} · {record.letter_number}"
        return name, url_for("plan_exchange.index", **plan_url_arguments(plan_key))
    return label(AUDIT_ENTRY_LABELS, record.kind), url_for("processes.instance", instance_id=record.instance_id)


def _describe(read: Reading, command: CorrectPaperRecord) -> CommandDescription:
    corrected = get_request(read.session, command.request_id)
    facts = [
        (_("What is wrong, and what is right?"), command.text),
        (_("Correct letter number"), command.letter_number),
        (_("Original record"), str(HEADINGS[corrected.kind])),
        *describe(read, command_of(corrected)).facts,
    ]
    return CommandDescription(
        [(name, text) for name, text in facts if text],
        _("When you confirm, the correction appears beside the original, also on public pages."),
        result_url=url_for("confirmations.show", number=corrected.id),
        form_url=url_for("corrections.add", original_kind=OriginalKind.PAPER_RECORD, original_key=corrected.id),
        files_of_request=corrected.id,
    )


describes(CorrectPaperRecord, _l("Correction of a paper record"), _describe)
