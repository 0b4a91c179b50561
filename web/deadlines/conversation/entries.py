"""Formats the notes of a conversation for display."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.permissions.partner_masking import partner_mask_for
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.withdrawals.kinds import withdrawal_url
from saanphaen.web.core.withdrawals.notes import ShownNote, shown_notes
from saanphaen.workflows.deadlines.conversation.models import ENTRY_KIND, CaseFile, CaseNote, NoteKind
from saanphaen.workflows.deadlines.conversation.permissions import may_read_content, may_withdraw
from saanphaen.workflows.deadlines.conversation.queries import files_of


@dataclass(slots=True)
class NoteEntry:
    """A note as the user reads it. A question holds its answer in `replies`."""

    note: CaseNote
    at: dt.datetime
    author: str
    action: str
    text: str
    files: Sequence[tuple[CaseFile, str]]  # Each file with the name that the user reads.
    withdrawals: Sequence[ShownNote]
    replies: list[NoteEntry] = field(default_factory=list)
    alike: str = ""  # Empty, because notes are never collapsed as repeats.

    @property
    def withdraw_url(self) -> str:
        """The page that withdraws the note, if the user can do so."""
        is_offered = not self.withdrawals and may_withdraw(current_user.person_id, self.note)
        return withdrawal_url(ENTRY_KIND, self.note.id) if is_offered else ""


def describe_notes(read: Reading, task: Task, notes: Sequence[CaseNote]) -> list[NoteEntry]:
    """Describe readable notes of a task's case. Partners read them masked, unless they wrote them or are named."""
    if not notes:
        return []
    people = {person for note in notes for person in (note.author, note.addressee) if person}
    names = directory().names_then(read.session, people)
    files = files_of(read.session, notes)
    withdrawals = shown_notes(ENTRY_KIND, [note.id for note in notes if note.is_withdrawn])
    mask = partner_mask_for(read, task.business_key)
    entries: dict[int | None, NoteEntry] = {}
    for note in notes:
        is_own = current_user.person_id in {note.author, note.addressee}
        shown: Callable[[str], str] = mask.mask_text if mask and not is_own else str
        has_content = may_read_content(current_user.person_id, note)
        entry = NoteEntry(
            note=note,
            at=note.at,
            author=names.at(note.author, note.at),
            action=_describe_action(note, names.at(note.addressee, note.at)),
            text=shown(note.text) if has_content else "",
            files=[(file, shown(file.name)) for file in files[note.id] if has_content],
            withdrawals=[record._replace(reason=shown(record.reason)) for record in withdrawals.get(note.id, ())],
        )
        if note.kind == NoteKind.ANSWER and note.answers_id in entries:
            question = entries.pop(note.answers_id)
            question.replies.append(entry)
            question.at = note.at  # A new answer brings its question to the end of the thread.
            entry = question
        entries[entry.note.id] = entry
    return list(entries.values())


def _describe_action(note: CaseNote, addressee: str) -> str:
    date = long_date(note.until) if note.until else ""
    if note.kind == NoteKind.QUESTION:
        return str(_("asked %(name)s", name=addressee))
    if note.kind == NoteKind.REQUEST:
        action = _("asked for time until %(date)s", date=date) if date else _("gave a cause of delay")
        return f"{action} · {labels.label(labels.DELAY_CAUSES, note.cause)}"
    if note.kind == NoteKind.GRANT:
        return str(_("gave time until %(date)s", date=date))
    fixed_actions: dict[str, str] = {
        NoteKind.REFUSAL: _("declined the request for time"),
        NoteKind.RETURN_REQUEST: _("asked to have the work back"),
        NoteKind.RETURN: _("gave the work back"),
    }
    if note.kind in fixed_actions:
        return fixed_actions[note.kind]
    return str(_("wrote to both offices")) if note.shared_with else ""
