"""Saves the answers to a staff import's questions by content, so that they also apply to the next upload.

Question keys and answers refer to lines by number (`person:3`, `line:7`). Numbers differ between uploads, so the saved
form has a hash of the line instead. An unticked line is one that the user excluded in the preview.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine
from saanphaen.workflows.organization.staff_import.missing_staff import COMPLETE_LIST
from saanphaen.workflows.organization.staff_import.people_matching import DIFFERENT_PERSON
from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices
from saanphaen.workflows.organization.staff_import.questions import SKIP_LINES
from saanphaen.workflows.organization.staff_import.rejected_rows import is_rejected_rows_file
from saanphaen.workflows.organization.staff_import.spellings import KEEP
from saanphaen.workflows.organization.staff_import.start_dates import START_PREFIX

_LINE_PREFIX: Final = "line:"
_SHORT_KEY_LENGTH: Final = 9
_LINE_REFERENCE: Final = re.compile(
    rf"((?:person|duty|remark|move|(?:return|start):[\d-]*|spelling:\w+):|{_LINE_PREFIX})(\w+)"
)
"""Matches the question keys and answers that refer to a line of the list."""
_LASTING_PREFIXES: Final = ("office:", "role:", "remark:", COMPLETE_LIST)
"""Questions about the text of the list, whose answers do not depend on the state of the register."""


def answers_by_content(choice: StaffImportChoices, lines: Sequence[StaffLine]) -> Mapping[str, str]:
    """Return the answers and the unticked lines, with a fingerprint of each line in place of its number."""
    fingerprints = [*map(_line_fingerprint, lines)]
    saved_answers = answers_by_keys(choice, fingerprints)
    if COMPLETE_LIST in saved_answers:
        saved_answers[_whole_list_key(fingerprints)] = saved_answers.pop(COMPLETE_LIST)
    return saved_answers


def answers_by_keys(choice: StaffImportChoices, keys: Sequence[str]) -> dict[str, str]:
    """Return the answers and the unticked lines, with each line's key in place of its number."""
    key_by_number = {str(number): key for number, key in enumerate(keys)}
    saved_answers = dict(answer_by_keys(key, answer, key_by_number) for key, answer in choice.answers.items())
    return saved_answers | {
        f"{_LINE_PREFIX}{key_by_number[str(number)]}": SKIP_LINES
        for number in choice.left_out
        if str(number) in key_by_number
    }


def answer_by_keys(key: str, answer: str, key_by_number: Mapping[str, str]) -> tuple[str, str]:
    """Return one question's key and answer, with each line's key in place of its number."""
    return _replace_line_reference(key, key_by_number), _replace_line_in_answer(answer, key_by_number)


def line_keys(lines: Sequence[StaffLine]) -> list[str]:
    """Return a distinct key for each line, made from its content so that an answer never moves to another person."""
    seen: Counter[str] = Counter()
    keys = []
    for fingerprint in map(_line_fingerprint, lines):
        seen[fingerprint] += 1
        keys.append(f"{fingerprint[:_SHORT_KEY_LENGTH]}{seen[fingerprint]}")
    return keys


def lasting_answers(saved_answers: Mapping[str, str]) -> Mapping[str, str]:
    """Return the answers that stay valid after the import. The others are then in the register, which may change."""
    return {
        key: answer
        for key, answer in saved_answers.items()
        if answer in {SKIP_LINES, DIFFERENT_PERSON}
        or key.startswith(_LASTING_PREFIXES)
        or (key.startswith(START_PREFIX) and answer.startswith(KEEP))
    }


def choice_from_saved_answers(saved_answers: Mapping[str, str], lines: Sequence[StaffLine]) -> StaffImportChoices:
    """Return the saved answers from earlier lists that apply to the content of this list.

    Rejected rows that are uploaded again are meant to be imported, so answers that skipped them are dropped.
    """
    fingerprints = [*map(_line_fingerprint, lines)]
    whole_list_key = _whole_list_key(fingerprints)
    is_resent = is_rejected_rows_file(lines)
    valid = {
        COMPLETE_LIST if key == whole_list_key else key: answer
        for key, answer in saved_answers.items()
        if not (answer == SKIP_LINES and is_resent)
    }
    return choice_from_keys(valid, fingerprints)


def choice_from_keys(saved_answers: Mapping[str, str], keys: Sequence[str]) -> StaffImportChoices:
    """Reverse `answers_by_keys` for the lines that have these keys."""
    numbers: dict[str, str] = {}
    for number, key in enumerate(keys):
        numbers.setdefault(key, str(number))
    answers = {}
    left_out = set()
    for key, answer in saved_answers.items():
        question_key = _replace_line_reference(key, numbers)
        numbered_answer = _replace_line_in_answer(answer, numbers)
        if not question_key or not numbered_answer:
            continue
        if question_key.startswith(_LINE_PREFIX):
            left_out.add(int(question_key.removeprefix(_LINE_PREFIX)))
        else:
            answers[question_key] = numbered_answer
    return StaffImportChoices(answers, frozenset(left_out))


def _line_fingerprint(line: StaffLine) -> str:
    """Return a hash of a line's name, position and office, so that no name is saved with the answers."""
    content = "|".join(canonical(part or "") for part in (line.name, line.position, line.unit))
    return hashlib.sha256(content.encode()).hexdigest()[:20]


def _whole_list_key(fingerprints: Iterable[str]) -> str:
    """Return the key that ties the answer about the list's completeness to exactly these lines."""
    return f"{COMPLETE_LIST}:{hashlib.sha256(''.join(sorted({*fingerprints})).encode()).hexdigest()[:20]}"


def _replace_line_reference(text: str, replacements: Mapping[str, str]) -> str:
    """Replace the line reference in a key or answer. Return an empty string if the line has no replacement."""
    match = _LINE_REFERENCE.fullmatch(text)
    if match is None:
        return text
    return f"{match[1]}{replacements[match[2]]}" if match[2] in replacements else ""


def _replace_line_in_answer(answer: str, replacements: Mapping[str, str]) -> str:
    return _replace_line_reference(answer, replacements) if answer.startswith(_LINE_PREFIX) else answer
