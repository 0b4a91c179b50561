"""Words correction notes for pages, printed reports and exports."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.core.permissions.partner_masking import is_partner
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.personal_data.masking import PLAN_TEXT, PUBLIC_ANSWER
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.rules.correction_notes import corrections_for, plans_of_original


def describe_correction(read: Reading, note: EntryNote) -> str:
    """Describe a note for any reader: without its author, personal data or the names recorded at a plan's meetings."""
    text = PUBLIC_ANSWER.mask(note.reason)
    for plan in plans_of_original(read.session, note.kind, note.entry_key):
        text = load_partner_mask(read.session, plan.id).mask_text(text)
    return _sentence(note, text)


def describe_corrections_for_staff(read: Reading, kind: str, key: str | int | None) -> list[str]:
    """Describe the notes of an original with their authors, oldest first. Partners read what the public reads."""
    if not (notes := corrections_for(read.session, kind, key)):
        return []
    if any(map(is_partner, plans_of_original(read.session, kind, str(key)))):
        return [describe_correction(read, note) for note in notes]
    names = directory().names_then(read.session, {note.author for note in notes})
    return [f"{_sentence(note, PLAN_TEXT.mask(note.reason))} ({names.shown(note.author, note.at)})" for note in notes]


def correction_texts(kind: str, key: str | int | None, *, is_public: bool = False) -> list[str]:
    """Describe the notes of an original for a template. A public page names no authors."""
    if not key:
        return []
    with current_or_new_reading() as read:
        if is_public:
            return [describe_correction(read, note) for note in corrections_for(read.session, kind, key)]
        return describe_corrections_for_staff(read, kind, key)


def _sentence(note: EntryNote, text: str) -> str:
    parts = [_("Correction of %(date)s: %(text)s", date=long_date(note.at), text=text)]
    if note.value:
        parts.append(f"{_('Correct letter number')}: {note.value}")
    return " · ".join(parts)
