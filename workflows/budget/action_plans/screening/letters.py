"""Finds the letter number to suggest when the national review of an action plan is recorded.

One official letter often states both the screening results and the decision. Planners enter these in two places, and
each suggests the number that was entered in the other.
"""

from __future__ import annotations

import re
from typing import Final

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.screening.results import screening_history
from saanphaen.workflows.budget.action_plans.screening.submission import find_submission
from saanphaen.workflows.core.letter_numbers import is_same_letter_number
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind

# Matches the number of an official letter, such as "นร 0716/4821".
_LETTER_NUMBER: Final = re.compile(r"[ก-ฮ]{2}\.? ?\d{4}[\d.]* ?/ ?(?:ว\.? ?)?\d+")


def recorded_letter(session: Session, document: Document) -> str:
    """Return the number of the last letter that reported a decision on the current submission, or an empty text."""
    since_submission = _decision_letters(document).where(PaperRecord.entered_at >= document.submitted_at)
    return session.scalar(since_submission.order_by(PaperRecord.id.desc()).limit(1)) or ""


def unrecorded_letter(session: Session, document: Document) -> str:
    """Return the letter number that the last screening result names, unless that letter has a paper record."""
    submission = find_submission(session, document)
    entries = screening_history(session, submission.edition, limit=1) if submission else ()
    number = _LETTER_NUMBER.search(entries[0].source) if entries else None
    if number is None:
        return ""
    recorded = session.scalars(_decision_letters(document)).all()
    return "" if any(is_same_letter_number(number[0], other) for other in recorded) else number[0]


def _decision_letters(document: Document) -> Select[str]:
    return select(PaperRecord.reference).filter_by(document_id=document.id, kind=PaperRecordKind.EXTERNAL_DECISION)
