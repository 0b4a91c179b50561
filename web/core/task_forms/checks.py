"""What a form asks about answers that may be wrong, and what it refuses because it cannot be."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from workflows.core.form_values import mapping, rows, text
from workflows.plans.rules.meeting_numbers import meeting_number

SURE: Final = "sure"
"""Name of the entry by which a person says that the answers asked about are right."""
SAID_BEFORE: Final = "sure_before"
"""That by which a page that comes back for another reason remembers it."""
QUESTIONS: Final = "questions_of_the_records"
"""The variable by which a room lets any version of a form ask what only its records know; see `question`."""
Evaluate = Callable[[str, Mapping[str, object]], object]
Say = Callable[[str, Mapping[str, object]], str]
"""Fills in the expressions of a text."""


@dataclass(frozen=True, slots=True)
class Check:
    """One condition over all answers; where it is true, the answer is asked about, or refused."""

    when: str  # FEEL
    say: str
    refuses: bool = False


@dataclass(frozen=True, slots=True)
class Doubt:
    """An answer for which a condition is true."""

    message: str
    refuses: bool
    mark: str  # of this very answer: another one is asked about again
    nearest: dt.date | None = None  # the day that would be taken instead


def read_checks(found: object) -> tuple[Check, ...]:
    """Read the conditions of a field; what is none is passed over."""
    rows = found if isinstance(found, list) else []
    return tuple(
        Check(str(row["when"]).removeprefix("="), str(row.get("say") or ""), refuses=row.get("refuse") is True)
        for row in rows
        if isinstance(row, Mapping) and row.get("when")
    )


def doubt_about(
    checks: Sequence[Check], place: str, value: object, scope: Mapping[str, object], *, evaluate: Evaluate, say: Say
) -> Doubt | None:
    """Return the first condition that is true of an answer; one that cannot be worked out is not."""
    for check in checks:
        if evaluate(check.when, scope) is True:
            return doubt(place, value, say(check.say, scope), refuses=check.refuses)
    return None


def question(key: str, say: str, **when: str) -> dict[str, object]:
    """Return what is asked at a field where the answers are these, in whichever digits."""
    return {"key": key, "say": say, "when": when}


def questions_about(key: str, place: str, scope: Mapping[str, object]) -> Iterator[Doubt]:
    """Yield what the records ask at a field."""
    for one in rows(scope.get(QUESTIONS)):
        when = mapping(one.get("when"))
        if one.get("key") == key and all(meeting_number(text(scope, name)) == when[name] for name in when):
            yield doubt(place, None, text(one, "say"), refuses=False)


def doubt(place: str, value: object, message: str, *, refuses: bool) -> Doubt:
    """Return what is said of one answer at one place."""
    told = f"{place}\n{value!r}\n{message}".encode()
    return Doubt(message, refuses, hashlib.sha256(told).hexdigest()[:12])


def confirmed(typed: Mapping[str, Sequence[str]]) -> frozenset[str]:
    """Return the marks of the answers that were said to be right."""
    return frozenset(mark for name in (SURE, SAID_BEFORE) for texts in typed.get(name, ()) for mark in texts.split())


def to_confirm(doubts: Iterable[Doubt], already: Collection[str]) -> str:
    """Return what a person sends to say that all these answers are right; nothing where nothing is left to say."""
    marks = [doubt.mark for doubt in doubts if not doubt.refuses]
    return " ".join(marks) if set(marks) - set(already) else ""
