"""The pages that edit, preview and reset message texts, either for all processes or in the draft of one.

A text that is written in a draft is a file of that draft, and belongs to the version that the draft becomes. The
preview uses sample data, so that an administrator sees the email as its recipients will.
"""

from __future__ import annotations

import uuid
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import TYPE_CHECKING, Final

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import Draft, DraftChanged, DraftNotEditable, DraftState, UnitOfWork
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import OneOf, Parameter, Query, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Saved
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.escalation import role_display_name
from saanphaen.web.core.text.notifications import MESSAGE_TEXTS
from saanphaen.web.notifications.messages import template_language
from saanphaen.web.notifications.messages.deputy_texts import DELEGATION_KINDS
from saanphaen.web.notifications.messages.template_language import MessageTemplate
from saanphaen.web.notifications.template_form import StoredTemplate, TemplateForm
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import (
    ACCOUNT_MESSAGE_KINDS,
    PROCESS_MESSAGE_KINDS,
    AccountChangeKind,
    MessageKind,
)
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.notifications.template_syntax import DIGEST, LANGUAGES, NEW_TASKS
from saanphaen.workflows.notifications.templates import (
    MESSAGE,
    WordingChanged,
    lookup_order,
    newest_versions,
    newest_wording,
    wording_versions,
)
from saanphaen.workflows.organization.roles import ADMIN, ADMINISTRATOR

if TYPE_CHECKING:
    from saanphaen.web.notifications.messages.email_rendering import RenderedMessage

_SAMPLE_KIND_BY_TEMPLATE: Final = {
    MESSAGE: MessageKind.DUE_SOON,
    DIGEST: MessageKind.DUE_SOON,
    NEW_TASKS: MessageKind.NEW_TASK,
}
_SAMPLE_DAYS_LEFT: Final = {MessageKind.OVERDUE: -1, MessageKind.OVERDUE_BELOW: -1, MessageKind.DUE_TODAY: 0}
_SAMPLE_PROVINCE: Final = "TH-52"
_PLAN_KEY: Final = "preview"

_GLOBAL_ONLY_KINDS: Final = (
    PROCESS_MESSAGE_KINDS | ACCOUNT_MESSAGE_KINDS | {MessageKind.WAY_IN}
)  # These concern no process's tasks.
SHARED_TEMPLATES: Final = (MESSAGE, DIGEST, NEW_TASKS)
blueprint = Blueprint("message_texts", __name__, url_prefix="/message-texts")
set_access_heading(blueprint, "administration")

register_change_command(ChangeMessageText, subject=lambda _read, command: str(MESSAGE_TEXTS[command.name]))
register_value_kind("template_part", lambda _read, part: _("Subject") if part == "subject" else _("Text"))
register_value_kind("language", lambda _read, code: _("Thai") if code == "th" else _("English"))
register_value_kind("shipped_subject", lambda _read, code: template_language.shipped_text(*code.split("/")).subject)
register_value_kind("shipped_body", lambda _read, code: template_language.shipped_text(*code.split("/")).body)


class TemplateQuery(QueryOrAction):
    """The name and the language of a template."""

    name = OneOf(map(str, MESSAGE_TEXTS), default=MESSAGE)
    language = OneOf(LANGUAGES, default=LANGUAGES[0])


class DraftQuery(Query):
    """The draft of a process whose templates are edited."""

    draft_id = Parameter(int)


@dataclass(frozen=True, slots=True)
class TemplateSelection:
    """The template that a page shows. `draft` is set if the template belongs to one process."""

    name: str
    language: str
    draft: Draft | None

    @property
    def file(self) -> str:
        """The name of the template's file in the draft."""
        return template_language.template_file_name(self.name, self.language)

    @property
    def editable(self) -> bool:
        """Whether the template can be changed."""
        return self.draft is None or self.draft.state is DraftState.EDITING

    def address(self, endpoint: str, language: str = "") -> str:
        """Return the URL of a page for this template, optionally in another language."""
        draft_id = self.draft.id if self.draft is not None else None
        return url_for(endpoint, name=self.name, language=language or self.language, draft_id=draft_id)


@blueprint.get("")
@requires_role(ADMINISTRATOR)
@describe_route(_l("List message templates"), expect.ADMINS)
def index() -> str:
    """List the templates with their current versions."""
    with reading() as read:
        draft = _draft(read)
        versions = newest_versions(read.session) if draft is None else _draft_checksums(read, draft)
        rows = [
            (name, title, [(language, versions.get((name, language), 0)) for language in LANGUAGES])
            for name, title in MESSAGE_TEXTS.items()
            if draft is None or name not in _GLOBAL_ONLY_KINDS
        ]
        can_undo = draft is not None and draft.state is DraftState.EDITING and read.drafts.can_undo(draft.id)
        return render_template(
            "notifications/texts.html", rows=rows, shared=SHARED_TEMPLATES, draft=draft, can_undo=can_undo
        )


@blueprint.get("/edit")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View a message template"), expect.ADMINS)
def edit() -> str:
    """Show the form for editing a template, with a preview."""
    with reading() as read:
        selection = _read_selection(read)
        form = _form(read, selection)
        return _page(read, selection, form, example=form.record.text)


@blueprint.post("/edit")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Edit a message template"), expect.ADMINS.checked)
def save() -> Response | str | tuple[str, int]:
    """Preview or save a template, or restore the default. A draft is approved as a whole, later."""
    with reading() as read:
        selection = _read_selection(read)
        form = _form(read, selection)
    if form.validate() and form.act == "preview":
        with reading() as read:
            return _page(read, selection, form, example=form.text())
    try:
        if saved := _save(selection, form):
            message = _("Saved. New messages will use this template.")
            if selection.draft is not None:
                message = _("Saved. It will be part of the version deployed from this draft.")
            confirm_edit(saved.result, message)
            return redirect(selection.address("message_texts.edit"), code=303)
    except (WordingChanged, DraftChanged):
        with reading() as read:
            form = _form(read, selection, form.values)
            form.add_error("body", _("Somebody saved another version in the meantime. Compare, then save yours again."))
            return _page(read, selection, form, has_conflict=True), form.status
    except DraftNotEditable:
        form.add_error("body", _("This draft is not being edited any more. Nothing was changed."))
    with reading() as read:
        return _page(read, selection, form, has_conflict=form.status == HTTPStatus.CONFLICT), form.status


def _form(read: Reading, selection: TemplateSelection, initial: Mapping[str, object] | None = None) -> TemplateForm:
    def load(source: Reading) -> StoredTemplate:
        return StoredTemplate(_template_version(source, selection), effective_template(source, selection))

    return TemplateForm(read, load, initial, language=selection.language, needs_reason=selection.draft is None)


def _save(selection: TemplateSelection, form: TemplateForm) -> Saved[bool] | None:
    """Save the form, and return whether anything was stored. A general template always gets a new version."""

    def command() -> ChangeMessageText:
        text = form.text()
        return ChangeMessageText(
            name=selection.name,
            language=selection.language,
            subject=text.subject,
            body=text.body,
            seen=form.record.version,
            reason=form.reason,
        )

    if (draft := selection.draft) is None:
        return Saved(result=True) if form.submit_change(command) else None
    return form.submit(lambda uow: _save_in_draft(uow, draft.id, selection, form.text(), form.record.version))


def _save_in_draft(
    uow: UnitOfWork, draft_id: int, selection: TemplateSelection, template: MessageTemplate, seen_version: int
) -> bool:
    """Save a text in a draft, as a change that can be undone. Return false if the draft already has it.

    Raises:
        WordingChanged: The template has changed since the user loaded it.
        DraftNotEditable: The draft has been proposed, deployed or discarded.
    """
    draft = uow.drafts.get(draft_id)  # Read first, so that its revision detects a save between the two reads.
    if (current_version := _template_version(uow, selection)) != seen_version:
        raise WordingChanged(
            f"Expected the text {seen_version}, but the draft has {current_version}.", version=current_version
        )
    content = template_language.write_text(template.subject, template.body) if template.body else None
    is_changed = uow.drafts.files(draft.id).get(selection.file) != content
    uow.drafts.save(draft.id, {selection.file: content}, revision=draft.revision, undoable=True)
    return is_changed


def _page(
    read: Reading,
    selection: TemplateSelection,
    form: TemplateForm,
    *,
    example: MessageTemplate | None = None,
    has_conflict: bool = False,
) -> str:
    versions = wording_versions(read.session, selection.name, selection.language) if selection.draft is None else ()
    return render_template(
        "notifications/text.html",
        selection=selection,
        title=MESSAGE_TEXTS[selection.name],
        languages=LANGUAGES,
        form=form,
        conflicting_template=effective_template(read, selection) if has_conflict else None,
        example=preview_email(read, selection.name, selection.language, example) if example else None,
        placeholders=template_language.INLINE_PLACEHOLDERS,
        blocks=template_language.BLOCKS,
        versions=versions,
        authors=describe_authors(
            read.session, ["texts"], ((version.saved_by, version.saved_at, version.request_id) for version in versions)
        ),
    )


def _read_selection(read: Reading) -> TemplateSelection:
    """Return the requested template. An unknown name or language falls back to the default."""
    query = TemplateQuery()
    return TemplateSelection(query.name, query.language, _draft(read))


def _draft(read: Reading) -> Draft | None:
    """Return the requested draft, or None for the general templates. An unknown draft gives 404."""
    draft_id = DraftQuery().draft_id
    return None if draft_id is None else read.drafts.get(draft_id)


def _template_version(read: Reading, selection: TemplateSelection) -> int:
    """Return the value that detects concurrent edits: the version, a checksum in a draft, or 0 if unsaved."""
    if selection.draft is not None:
        return _draft_checksums(read, selection.draft).get((selection.name, selection.language), 0)
    newest = newest_wording(read.session, selection.name, selection.language)
    return newest.version if newest is not None else 0


def _draft_checksums(read: Reading, draft: Draft) -> dict[tuple[str, str], int]:
    """Return a checksum of each template in a draft, by name and language."""
    files = read.drafts.files(draft.id)
    texts = (TemplateSelection(name, language, draft) for name in MESSAGE_TEXTS for language in LANGUAGES)
    return {
        (text.name, text.language): 1 + zlib.crc32(files[text.file]) % 100_000_000
        for text in texts
        if text.file in files
    }


def effective_template(read: Reading, selection: TemplateSelection) -> MessageTemplate:
    """Return the template that applies, preferring the draft's own."""
    content = None if selection.draft is None else read.drafts.files(selection.draft.id).get(selection.file)
    if content is not None:
        return template_language.read_text(content)
    return template_language.find_template(read, lookup_order(selection.name), selection.language)


def preview_email(read: Reading, name: str, language: str, text: MessageTemplate) -> RenderedMessage:
    """Return the email that the template `name` gives for a sample plan, addressed to the signed-in user."""
    from saanphaen.web.notifications.messages.account_emails import fill_account_template
    from saanphaen.web.notifications.messages.email_rendering import render_with_template
    from saanphaen.workflows.notifications.delivery.dispatch import Parcel

    with force_locale(language):
        kind = _SAMPLE_KIND_BY_TEMPLATE.get(name) or MessageKind(name)
        samples = [_sample_facts(read, kind)]
        if name in {DIGEST, NEW_TASKS}:
            samples.append({**samples[0], "name": _("Hold the public hearing"), "task_id": "second"})
        parcel = Parcel(
            id=0,
            key=uuid.UUID(int=0),
            person=current_user.person_id,
            channel=Channel.EMAIL,
            language=language,
            digest=name == DIGEST,
            attempts=1,
            since=read.now,
            until=read.now,
            messages=tuple(
                NotificationMessage(id=number, kind=kind, facts=facts, created_at=read.now, read_at=None)
                for number, facts in enumerate(samples)
            ),
        )
        if kind in ACCOUNT_MESSAGE_KINDS:
            return fill_account_template(read, parcel, text, url=url_for("accounts.sign_in", _external=True))
        unit = _("%(name)s Province", name=area_name(_SAMPLE_PROVINCE))
        plan = TaskSubject(_("Development plan of %(unit)s", unit=unit), unit)
        return render_with_template(read, parcel, text, subjects={_PLAN_KEY: plan})


def _sample_facts(read: Reading, kind: MessageKind) -> dict[str, object]:
    """Return the facts that the sentence of this kind of message needs."""
    calendar = read_calendar(read.session, (NATION,))
    user_id = current_user.person_id
    day = calendar.non_working_days.shift(day_of(read.now), _SAMPLE_DAYS_LEFT.get(kind, 3))
    due = calendar.due_moment(day).isoformat()
    note = _("Time for a second reading")
    if kind in PROCESS_MESSAGE_KINDS:
        step = _("Hold the public hearing")
        return {"name": _("Preparing a provincial plan"), "note": note, "result": "approved", "step": step, "count": 2}
    if kind in ACCOUNT_MESSAGE_KINDS:
        return {"account": current_user.login, "until": due, "by": user_id}
    if kind in DELEGATION_KINDS:
        people = {"person": user_id, "by": user_id, "approved_by": user_id}
        return {"name": "2145/2567", "what": AccountChangeKind.SLIP, "group": ADMIN, "from": due, **people}
    project = _("Community tourism project")
    by_kind: dict[MessageKind, dict[str, object]] = {
        MessageKind.OVERDUE_BELOW: {"as": "superior", "group": f"governor@{_SAMPLE_PROVINCE}"},
        MessageKind.DUE_MOVED: {"reason": _("The Cabinet announced an extra holiday")},
        MessageKind.LEFT_OUT: {"reason": _("The committee could not meet in time"), "basis": _("Order 2145/2567")},
        MessageKind.NOBODYS_TASK: {"title": role_display_name("province_office_head")},
        MessageKind.PLAN_RESULT: {"body": "cabinet", "outcome": "approve", "next": "announce"},
        MessageKind.OPINION_ANSWERED: {"answers": {"accepted": 2, "declined": 1}},
        MessageKind.OPINIONS_WAIT: {"count": 3, "read_by": day.isoformat()},
        MessageKind.PLAN_PART: {"name": project},
        MessageKind.PLAN_OFFER: {"name": project, "province": _SAMPLE_PROVINCE},
        MessageKind.DATA_SUBSCRIPTION: {"name": _("Registered population")},
        MessageKind.BUDGET_EVENT: {"how": "allotment", "unit": _SAMPLE_PROVINCE, "fiscal_year": fiscal_year(day)},
        MessageKind.PLAN_CUT: {"name": project},
        MessageKind.PLAN_UNDO: {"name": project, "by": user_id},
        MessageKind.TASK_NOTE: {"how": "comment"},
        MessageKind.PLAN_COMMENT: {"name": project, "note": _("Please check the budget.")},
        MessageKind.PROCESS_NOTICE: {"name": project, "text": _("Please check the budget.")},
        MessageKind.OWN_MATTER: {"how": "returned"},
        MessageKind.TAKEN_BACK: {"how": "withdrawn"},
    }
    task = {"name": _("Draft the provincial plan"), "due": due, "rung": -3, "working_days_late": 1}
    return {"business_key": _PLAN_KEY, **task, **by_kind.get(kind, {})}
