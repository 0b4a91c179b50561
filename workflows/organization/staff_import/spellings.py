"""Which of two ways to write something counts: what was corrected in the register stays unless somebody chooses."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from workflows.organization.staff_import.questions import Asked, Question
from workflows.organization.staff_import.register_snapshot import KnownPerson

KEEP: Final = "keep"
"""Begins the answer that lets the register be as it is; what stands there follows."""
TAKE: Final = "take"
"""Begins the answer by which the list is right."""

PLACE: Final = "place:"
"""Begins what stands for a position, where it is asked in which one somebody is."""


def ask_spelling(
    person: KnownPerson, what: str, lines: Sequence[int], both: tuple[str, str], answers: Mapping[str, str], *,
    is_corrected: bool | None = None,
) -> Question:  # fmt: skip
    """Return the question which is right, answered: by the register where it was corrected, else by the list.

    Args:
        person: Whom it is about.
        what: Of them: name, email, title, unit, position or to (the last day).
        lines: Of the list that say it otherwise.
        both: What the register says, and what the list says.
        answers: What somebody has said about the list so far.
        is_corrected: Whether people have corrected it; unless told, what is known of the person says so.
    """
    key = f"spelling:{what}:{lines[0]}"
    options = [f"{way}:{text}" for way, text in zip((KEEP, TAKE), both, strict=True)]
    answer = answers.get(key, "")
    is_corrected = what in person.corrected if is_corrected is None else is_corrected
    usual = options[0] if is_corrected else options[1]
    return Question(key, Asked.SPELLING, person.name, lines, options, answer if answer in options else usual)


def keeps_register(asked: Question) -> bool:
    """Tell whether the register stays as it is."""
    return asked.answer.startswith(f"{KEEP}:")
