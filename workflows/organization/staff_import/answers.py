"""Answers to what a list leaves open, kept by the words that they are about: they hold for the next list with these."""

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
"""Questions, and answers, that are about a line."""
_LASTING: Final = ("office:", "role:", "remark:", WHOLE)
"""Questions about words, not about what stood in the register when they were answered."""


def in_words(choice: Choice, lines: Sequence[StaffLine]) -> Mapping[str, str]:
    """Return what somebody has answered and left out, with marks of the lines' words in place of their numbers."""
    marks = [*map(_mark, lines)]
    said = by_keys(choice, marks)
    if WHOLE in said:
        said[_whole(marks)] = said.pop(WHOLE)
    return said


def by_keys(choice: Choice, keys: Sequence[str]) -> dict[str, str]:
    """Return the answers and the unticked lines, with each line's key in place of its number."""
    marks = {str(number): key for number, key in enumerate(keys)}
    said = {_exchange(key, marks): _answer(answer, marks) for key, answer in choice.answers.items()}
    return said | {f"{_LINE}{marks[str(number)]}": LEAVE for number in choice.left_out if str(number) in marks}


def lasting(said: Mapping[str, str]) -> Mapping[str, str]:
    """Return what still holds once a list was taken: the rest stands in the register, which may change since."""
    return {key: answer for key, answer in said.items() if answer == LEAVE or key.startswith(_LASTING)}


def choice_from(said: Mapping[str, str], lines: Sequence[StaffLine]) -> Choice:
    """Return what was said of earlier lists as far as it is about the words of this one.

    Lines that came back and are sent again are to be taken now: that they were left out holds no more.
    """
    marks = [*map(_mark, lines)]
    whole, is_resent = _whole(marks), is_returned(lines)
    valid = {WHOLE if key == whole else key: one for key, one in said.items() if not (one == LEAVE and is_resent)}
    return from_keys(valid, marks)


def from_keys(said: Mapping[str, str], keys: Sequence[str]) -> Choice:
    """Reverse `by_keys` for the lines that have these keys."""
    numbers: dict[str, str] = {}
    for number, key in enumerate(keys):
        numbers.setdefault(key, str(number))
    answers, left_out = {}, set()
    for key, answer in said.items():
        if not (about := _exchange(key, numbers)) or not (known := _answer(answer, numbers)):
            continue
        if about.startswith(_LINE):
            left_out.add(int(about.removeprefix(_LINE)))
        else:
            answers[about] = known
    return Choice(answers, frozenset(left_out))


def _mark(line: StaffLine) -> str:
    """Return a mark of what a line says of whom: no name is kept with it."""
    words = "|".join(canonical(part or "") for part in (line.name, line.position, line.unit))
    return hashlib.sha256(words.encode()).hexdigest()[:20]


def _whole(marks: Iterable[str]) -> str:
    return f"{WHOLE}:{hashlib.sha256(''.join(sorted({*marks})).encode()).hexdigest()[:20]}"


def _exchange(text: str, names: Mapping[str, str]) -> str:
    """Return a question with the other name of its line; empty where there is no such line."""
    found = _OF_LINE.fullmatch(text)
    if found is None:
        return text
    return f"{found[1]}{names[found[2]]}" if found[2] in names else ""


def _answer(answer: str, names: Mapping[str, str]) -> str:
    return _exchange(answer, names) if answer.startswith(_LINE) else answer
