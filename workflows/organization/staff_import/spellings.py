"""Asks whether the register or the list has the right value. Manual corrections are kept by default."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.workflows.organization.staff_import.questions import QuestionKind, StaffImportQuestion
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, KnownPerson

KEEP: Final = "keep"
"""The prefix of the answer that keeps the register's value. That value follows the prefix."""
TAKE: Final = "take"
"""The prefix of the answer that uses the list's value."""

POSITION_PREFIX: Final = "place:"
"""The prefix of a value that is a position, in a question about which position a person holds."""


def ask_spelling(
    person: KnownPerson | KnownOffice,
    field_name: str,
    lines: Sequence[int],
    values: tuple[str, str],
    answers: Mapping[str, str],
    *,
    is_corrected: bool | None = None,
) -> StaffImportQuestion:
    """Return the question which value is right. The default is the list's, unless the register's was corrected.

    Args:
        person: The person or office that the question is about.
        field_name: One of name, email, title, unit, office (an office's name), position or to (the last day).
        lines: The lines of the list that differ from the register.
        values: The register's value and the list's value.
        answers: The user's answers so far.
        is_corrected: Whether the register's value was corrected manually. By default, the person's record decides.
    """
    key = f"spelling:{field_name}:{lines[0]}"
    options = [f"{prefix}:{text}" for prefix, text in zip((KEEP, TAKE), values, strict=True)]
    answer = answers.get(key, "")
    is_corrected = field_name in person.corrected if is_corrected is None else is_corrected
    default_answer = options[0] if is_corrected else options[1]
    return StaffImportQuestion(
        key=key,
        asked=QuestionKind.SPELLING,
        words=person.name,
        lines=lines,
        options=options,
        answer=answer if answer in options else default_answer,
    )


def keeps_register(question: StaffImportQuestion) -> bool:
    """Return whether the answer keeps the register's value."""
    return question.answer.startswith(f"{KEEP}:")
