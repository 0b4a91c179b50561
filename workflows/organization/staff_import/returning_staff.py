"""Handles people who have left but appear in a later list. They return only if the user confirms it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from workflows.organization.positions.dates import last_day
from workflows.organization.staff_import.proposed_term import Change, Term, Terms
from workflows.organization.staff_import.questions import LEAVE, Asked, Question
from workflows.organization.staff_import.reasons import Reason, Why
from workflows.organization.staff_import.register_snapshot import KnownPerson, Register

AGAIN: Final = "again"
_NEVER: Final = dt.datetime.min.replace(tzinfo=dt.UTC)


def ask_for_returns(terms: Terms, register: Register, answers: Mapping[str, str]) -> None:
    """Ask about listed people who have left, or whose appointment somebody has ended."""
    asked_already = {question.key for question in terms.questions}
    for term in terms.found:
        person = term.who.person
        if person is None or term.gives_up or f"spelling:to:{term.lines[0]}" in asked_already:
            continue
        recorded_end = _ended(term, person, register)
        if recorded_end is None or term.who.is_said:
            continue
        recorded_last_day = last_day(recorded_end) if recorded_end != _NEVER else None
        key = f"return:{recorded_last_day or ''}:{term.lines[0]}"  # valid for this end only
        answer = answers.get(key, "")
        terms.questions.append(
            Question(
                key=key,
                asked=Asked.RETURN,
                words=term.who.name,
                lines=term.lines,
                options=[AGAIN, LEAVE],
                answer=answer,
                last_day=recorded_last_day,
            )
        )
        if answer != AGAIN:
            reason = Reason.LEFT_OUT if answer == LEAVE else Reason.OPEN
            terms.wrong.update(dict.fromkeys(term.lines, Why(reason, "to", term.who.name)))
        elif term.start and Change.NEW in term.changes and term.start < recorded_end:
            term.start = None


def _ended(term: Term, person: KnownPerson, register: Register) -> dt.datetime | None:
    """Return the recorded end or departure that a listed term contradicts, or `_NEVER` for a cancelled appointment."""
    existing = term.known
    if existing is not None:
        return existing.end if existing.was_ended and Change.GOES_ON in term.changes else None
    if term.end and term.end <= register.now:
        return None
    if person.left is not None:
        return person.left
    appointments = (
        appointment for appointment in register.of_person.get(person.id, ()) if appointment.position == term.position
    )
    return _NEVER if any(appointment.was_ended and not appointment.has_begun for appointment in appointments) else None
