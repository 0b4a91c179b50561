"""The page that previews a withdrawal, asks for its reason and carries it out."""

from __future__ import annotations

from flask import Blueprint, abort, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import StateConflict, UnitOfWork
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice, Form, LongText
from saanphaen.web.core.repeated_forms.records import mark_as_withdrawal
from saanphaen.web.core.withdrawals.kinds import Entry, load_entry, withdrawal_url
from saanphaen.web.core.withdrawals.preview import preview_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.database.entry_notes.queries import notes_of
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH

blueprint = Blueprint("withdrawals", __name__, url_prefix="/withdraw")
set_access_heading(blueprint, "tasks")


class RecordWithdrawalForm(Form):
    """Asks why an entry is taken back, and whether the figures stand that later entries repeat."""

    reason = LongText(_l("Reason (others read it)"), limit=MAX_REASON_LENGTH, height=2)
    named_dependents = Parameter(str, default="")  # The digest of the preview that the user saw.

    def __init__(self, entry: Entry) -> None:
        super().__init__()
        self._questions = entry.repeats.questions if entry.repeats else ()
        answers = {"yes": _("Yes, it stands"), "no": _("No, withdraw it there too")}
        for question in self._questions:
            self.add(question.key, Choice(question.text, answers, radio=True))
        self.fields["reason"] = self.fields.pop("reason")  # The reason comes last.

    @property
    def wrong_repeats(self) -> tuple[str, ...]:
        """The keys of the repeated figures that do not stand."""
        return tuple(question.key for question in self._questions if self.values.get(question.key) == "no")

    def has_named_dependents(self, entry: Entry) -> bool:
        """Return whether the page named all that goes with the entry. An answer or a colleague may have added more."""
        if not (self.named_dependents and entry.dependents):
            return True
        preview = preview_withdrawal(entry.with_answers(self.wrong_repeats))
        if preview.dependents and preview.digest != self.named_dependents:
            self.add_error("", _("More rests on this entry than the page showed. Read what will happen, and confirm."))
        return not self.errors


@blueprint.get("/<entry_kind>/<int:entry_id>")
@signed_in
@describe_route(_l("Withdraw an entry"), expect.UNIT_PLANNERS)
def ask(entry_kind: str, entry_id: int) -> tuple[str, int]:
    """Show what taking an entry back will change, or why it is too late."""
    return withdrawal_page(entry_kind, entry_id)


@blueprint.post("/<entry_kind>/<int:entry_id>")
@signed_in
@describe_route(_l("Withdraw an entry"), expect.UNIT_PLANNERS.checked)
def submit(entry_kind: str, entry_id: int) -> Response | tuple[str, int]:
    """Withdraw an entry with the posted reason, or show the page with the error."""
    entry = _load(entry_kind, entry_id)
    form = RecordWithdrawalForm(entry)
    mark_as_withdrawal()
    if not (form.validate() and form.has_named_dependents(entry)):
        return _render(entry, form, withdrawal_url(entry_kind, entry_id))

    def withdraw(uow: UnitOfWork) -> None:
        entry.with_answers(form.wrong_repeats).withdraw(uow, form.reason)
        if not entry.is_in_effect:  # The command stored nothing, so only a reason that is on record may pass.
            notes = notes_of(uow.session, entry_kind, [entry_id]).get(entry_id, ())
            if all(note.reason != form.reason for note in notes):
                raise NothingToWithdraw

    try:
        if submit_for_approval := entry.submit:
            saved = bool(form.attempt(lambda: submit_for_approval(form.reason)))
        else:
            saved = bool(form.submit(withdraw))
    except StateConflict:
        if entry.explain is None:
            raise
        page, _status = _render(entry, form, withdrawal_url(entry_kind, entry_id))
        return page, 409
    if not saved:
        return _render(entry, form, withdrawal_url(entry_kind, entry_id))
    if entry.done:
        confirm_outcome(entry.is_in_effect, entry.done)
    return redirect(entry.done_url or entry.url, 303)


def withdrawal_page(kind: str, entry_id: int) -> tuple[str, int]:
    """Return the page with an empty form."""
    entry = _load(kind, entry_id)
    return _render(entry, RecordWithdrawalForm(entry), withdrawal_url(kind, entry_id))


def _load(kind: str, entry_id: int) -> Entry:
    if not is_valid_id(entry_id):
        abort(404)
    with reading() as read:
        return load_entry(read, kind, entry_id)


def _render(entry: Entry, form: RecordWithdrawalForm, action: str) -> tuple[str, int]:
    preview = preview_withdrawal(entry.with_answers(form.wrong_repeats))
    return form.render("withdrawals/withdraw.html", entry=entry, preview=preview, action=action)
