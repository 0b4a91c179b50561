"""The notes on a figure that an office sent for a data request, shown to the sender and to the planner."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.web.data import labels
from saanphaen.workflows.plans.data_requests.answers import AnswerNote, NoteKind


def note_text(note: AnswerNote) -> str:
    """Return a note in the user's language."""
    number = labels.number_text(note.number)
    texts: dict[NoteKind, str] = {
        NoteKind.REPEATED: _("Answered as “unchanged”"),
        NoteKind.CORRECTED: _("Corrected from %(number)s", number=number),
        NoteKind.JUMP: _("It differs more than tenfold from %(number)s.", number=number),
        NoteKind.NEGATIVE: _("This figure has never been negative before."),
        NoteKind.OVER_100: _("This percentage has never been above 100 before."),
        NoteKind.PARTS: _("The parts add up to %(number)s, which is more than their total.", number=number),
    }
    return texts[note.kind]
