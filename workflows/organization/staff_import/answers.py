"""Saves the answers to a staff import's questions by content, so that they also apply to the next upload."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from workflows.core.thai import canonical
from workflows.organization.staff_import.missing_staff import WHOLE
from workflows.organization.staff_import.preview import Choice
from workflows.organization.staff_import.questions import LEAVE
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.rejected_rows import is_returned

_LINE: Final = "line:"
_OF_LINE: Final = re.compile(rf"((?:person|duty|remark|return:[\d-]*|spelling:\w+):|{_LINE})(\w+)")
"""Matches the question keys and answers that refer to a line of the list."""
_LASTING: Final = ("office:", "role:", "remark:", WHOLE)
"""Questions about the text of the list, whose answers do not depend on the state of the register."""


def in_words(choice: Choice, lines: Sequence[StaffLine]) -> Mapping[str, str]:
    """Return the answers and the unticked lines, with a fingerprint of each line in place of its number."""
    fingerprints = [*map(_mark, lines)]
    saved_answers = by_keys(choice, fingerprints)
    if WHOLE in saved_answers:
        saved_answers[_whole(fingerprints)] = saved_answers.pop(WHOLE)
    return saved_answers


def by_keys(choice: Choice, keys: Sequence[str]) -> dict[str, str]:
    """Return the answers and the unticked lines, with each line's key in place of its number."""
    key_by_number = {str(number): key for number, key in enumerate(keys)}
    saved_answers = {
        _exchange(key, key_by_number): _answer(answer, key_by_number) for key, answer in choice.answers.items()
    }
    return saved_answers | {
        f"{_LINE}{key_by_number[str(number)]}": LEAVE for number in choice.left_out if str(number) in key_by_number
    }


def lasting(saved_answers: Mapping[str, str]) -> Mapping[str, str]:
    """Return the answers that stay valid after the import. The others are then in the register, which may change."""
    return {key: answer for key, answer in saved_answers.items() if answer == LEAVE or key.startswith(_LASTING)}


def choice_from(saved_answers: Mapping[str, str], lines: Sequence[StaffLine]) -> Choice:
    """Return the saved answers from earlier lists that apply to the content of this list.

    Rejected rows that are uploaded again are meant to be imported, so answers that skipped them are dropped.
    """
    fingerprints = [*map(_mark, lines)]
    whole_list_key = _whole(fingerprints)
    is_resent = is_returned(lines)
    valid = {
        WHOLE if key == whole_list_key else key: answer
        for key, answer in saved_answers.items()
        if not (answer == LEAVE and is_resent)
    }
    return from_keys(valid, fingerprints)


def from_keys(saved_answers: Mapping[str, str], keys: Sequence[str]) -> Choice:
    """Reverse `by_keys` for the lines that have these keys."""
    numbers: dict[str, str] = {}
    for number, key in enumerate(keys):
        numbers.setdefault(key, str(number))
    answers = {}
    left_out = set()
    for key, answer in saved_answers.items():
        question_key = _exchange(key, numbers)
        numbered_answer = _answer(answer, numbers)
        if not question_key or not numbered_answer:
            continue
        if question_key.startswith(_LINE):
            left_out.add(int(question_key.removeprefix(_LINE)))
        else:
            answers[question_key] = numbered_answer
    return Choice(answers, frozenset(left_out))


def _mark(line: StaffLine) -> str:
    """Return a hash of a line's name, position and office, so that no name is saved with the answers."""
    content = "|".join(canonical(part or "") for part in (line.name, line.position, line.unit))
    return hashlib.sha256(content.encode()).hexdigest()[:20]


def _whole(fingerprints: Iterable[str]) -> str:
    """Return the key that ties the answer about the list's completeness to exactly these lines."""
    return f"{WHOLE}:{hashlib.sha256(''.join(sorted({*fingerprints})).encode()).hexdigest()[:20]}"


def _exchange(text: str, replacements: Mapping[str, str]) -> str:
    """Replace the line reference in a key or answer. Return an empty string if the line has no replacement."""
    match = _OF_LINE.fullmatch(text)
    if match is None:
        return text
    return f"{match[1]}{replacements[match[2]]}" if match[2] in replacements else ""


def _answer(answer: str, replacements: Mapping[str, str]) -> str:
    return _exchange(answer, replacements) if answer.startswith(_LINE) else answer
