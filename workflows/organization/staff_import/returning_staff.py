"""Handles people who have left but appear in a later list. They return only if the user confirms it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.staff_import.proposed_term import (
    AppointmentChangeKind,
    ProposedTerm,
    ProposedTerms,
)
from saanphaen.workflows.organization.staff_import.questions import SKIP_LINES, QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownPerson, RegisterSnapshot

# The answer that confirms that the person has returned.
HAS_RETURNED: Final = "again"
# Takes the place of the end of an appointment that was cancelled, and so has no last day.
_NEVER: Final = dt.datetime.min.replace(tzinfo=dt.UTC)


def ask_for_returns(terms: ProposedTerms, register: RegisterSnapshot, answers: Mapping[str, str]) -> None:
    """Ask about listed people who have left, or whose appointment somebody has ended."""
    asked_already = {question.key for question in terms.questions}
    for term in terms.appointments:
        person = term.who.person
        # A "spelling:to" question already asks which last day is right.
        if person is None or term.gives_up or f"spelling:to:{term.lines[0]}" in asked_already:
            continue
        recorded_end = _recorded_end(term, person, register)
        # Confirming a namesake says that the person is back. Confirming a respelling does not.
        if recorded_end is None or (term.who.is_said and term.who.key in person.keys):
            continue
        recorded_last_day = last_day(recorded_end) if recorded_end != _NEVER else None
        key = f"return:{recorded_last_day or ''}:{term.lines[0]}"  # valid for this end only
        answer = answers.get(key, "")
        terms.questions.append(
            StaffImportQuestion(
                key=key,
                asked=QuestionKind.RETURN,
                words=term.who.name,
                lines=term.lines,
                options=[HAS_RETURNED, SKIP_LINES],
                answer=answer,
                last_day=recorded_last_day,
            )
        )
        if answer != HAS_RETURNED:
            reason = StaffImportReason.LEFT_OUT if answer == SKIP_LINES else StaffImportReason.OPEN
            terms.rejected_lines.update(dict.fromkeys(term.lines, LineIssue(reason, "to", term.who.name)))
        elif term.start and AppointmentChangeKind.NEW in term.changes and term.start < recorded_end:
            # The listed start belongs to the earlier service, so the new appointment starts today.
            term.start = None


def _recorded_end(term: ProposedTerm, person: KnownPerson, register: RegisterSnapshot) -> dt.datetime | None:
    """Return the recorded end or departure that a listed term contradicts, or `_NEVER` for a cancelled appointment."""
    existing = term.known
    if existing is not None:
        return existing.end if existing.was_ended and AppointmentChangeKind.GOES_ON in term.changes else None
    if term.end and term.end <= register.now:
        return None
    if person.left is not None:
        return person.left
    appointments = (
        appointment
        for appointment in register.terms_by_person.get(person.id, ())
        if appointment.position == term.position
    )
    return (
        _NEVER if any(appointment.was_ended and not appointment.takes_effect for appointment in appointments) else None
    )
