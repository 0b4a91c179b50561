"""Declares the notes on tasks to the withdrawal page."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.deadlines.conversation.entries import describe_notes
from saanphaen.workflows.deadlines.conversation.commands import withdraw_note
from saanphaen.workflows.deadlines.conversation.models import ENTRY_KIND, NoteKind
from saanphaen.workflows.deadlines.conversation.queries import readable_note


def _load_note(read: Reading, note_id: int) -> Entry:
    task, note = readable_note(read, note_id, current_user.person_id, current_user.actor.groups)
    (shown,) = describe_notes(read, task, [note])
    is_return_request = note.kind == NoteKind.RETURN_REQUEST and note.awaits_answer
    return Entry(
        action=_("Withdraw the request to have it back") if is_return_request else _("Withdraw this note"),
        name=" · ".join([shown.text, *(name for _file, name in shown.files)]),
        url=url_for("conversation.note", note_id=note.answers_id or note_id),
        done=_("The note has been withdrawn."),
        withdraw=lambda uow, reason: withdraw_note(uow, note_id, reason),
        consequences=[_("Others can no longer open its text or file, but they may already have read them.")],
    )


TASK_NOTE: Final = Withdrawable(ENTRY_KIND, _load_note)
