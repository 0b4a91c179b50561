"""Whoever has left and stands in the next list all the same: is there again only when somebody says so."""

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
    """Ask about those who have left, or whose time somebody has ended, and whom the list names all the same."""
    asked_already = {asked.key for asked in terms.questions}
    for term in terms.found:
        person = term.who.person
        if person is None or term.gives_up or f"spelling:to:{term.lines[0]}" in asked_already:
            continue
        ended = _ended(term, person, register)
        if ended is None or term.who.is_said:
            continue
        last = last_day(ended) if ended != _NEVER else None
        key = f"return:{last or ''}:{term.lines[0]}"  # an answer is about this end, not about a later one
        answer = answers.get(key, "")
        terms.questions.append(
            Question(key, Asked.RETURN, term.who.name, term.lines, [AGAIN, LEAVE], answer, last_day=last)
        )
        if answer != AGAIN:
            why = Reason.LEFT_OUT if answer == LEAVE else Reason.OPEN
            terms.wrong.update(dict.fromkeys(term.lines, Why(why, "to", term.who.name)))
        elif term.start and Change.NEW in term.changes and term.start < ended:
            term.start = None


def _ended(term: Term, person: KnownPerson, register: Register) -> dt.datetime | None:
    """Return when somebody was said to be there no longer whom the list has there; `_NEVER` of what was called off."""
    known = term.known
    if known is not None:
        return known.end if known.was_ended and Change.GOES_ON in term.changes else None
    if term.end and term.end <= register.now:
        return None
    if person.left is not None:
        return person.left
    mine = (one for one in register.of_person.get(person.id, ()) if one.position == term.position)
    return _NEVER if any(one.was_ended and not one.has_begun for one in mine) else None
