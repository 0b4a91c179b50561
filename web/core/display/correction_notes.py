"""Words correction notes for pages, printed reports and exports."""

from __future__ import annotations

from flask_babel import gettext as _

from web.core.composition import Reading, current_or_new_reading, directory
from web.core.text.formatting import long_date
from workflows.core.entry_notes.models import EntryNote
from workflows.core.personal_data.masking import PLAN_TEXT
from workflows.plans.correction_notes.queries import corrections_for


def describe_correction(note: EntryNote) -> str:
    """Describe a note without its author. Phone and ID numbers are masked, because partners read it too."""
    parts = [_("Correction of %(date)s: %(text)s", date=long_date(note.at), text=PLAN_TEXT.mask(note.reason))]
    if note.value:
        parts.append(f"{_('Correct letter number')}: {note.value}")
    return " · ".join(parts)


def describe_corrections_for_staff(read: Reading, kind: str, key: str | int | None) -> list[str]:
    """Describe the notes of an original with their authors, oldest first."""
    if not (notes := corrections_for(read.session, kind, key)):
        return []
    names = directory().names_then(read.session, {note.author for note in notes})
    return [f"{describe_correction(note)} ({names.shown(note.author, note.at)})" for note in notes]


def correction_texts(kind: str, key: str | int | None, *, is_public: bool = False) -> list[str]:
    """Describe the notes of an original for a template. A public page names no authors."""
    if not key:
        return []
    with current_or_new_reading() as read:
        if is_public:
            return [describe_correction(note) for note in corrections_for(read.session, kind, key)]
        return describe_corrections_for_staff(read, kind, key)
