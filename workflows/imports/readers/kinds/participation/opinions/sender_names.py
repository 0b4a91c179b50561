"""Finds and masks the names from a list's name columns in the texts of its opinions."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Final

from saanphaen.engine import mended
from saanphaen.workflows.core.names.name_titles import FORMS_OF_ADDRESS
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.core.personal_data.patterns import NO_PERSON, WORD_ENDS
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.values.person_names import people_in, split_name

# Matches Mr, Mrs or Miss with a first and a last name, such as `นายสมชาย ใจดี` (Mr Somchai Jaidee), but not a word that
# begins the same way, as in `นายอำเภอเมือง น่าน` (district chief of Mueang Nan).
_TITLED_NAME: Final = (
    r"(?:นางสาว|น\.ส\.|นาง(?!รอง|พยาบาล|สาว)|นาย(?!ก(?:\s|อบ|เทศ|รัฐ|สมาคม|องค์|ฯ)|อำเภอ|ทุน|จ้าง|หน้า|ช่าง|ทะเบียน))"
    rf"{WORD_ENDS} ?[ก-๎]{{2,12}} [ก-๎]{{2,20}}(?![ก-๎])"
)
_BEFORE_A_NAME: Final = r"^|[^ก-๎a-z]|ชื่อ|ผม|ฉัน|ข้าพเจ้า|ติดต่อ|โดย|จาก"
_NAME_IN_TEXT: Final = re.compile(f"(?:{_BEFORE_A_NAME}){_TITLED_NAME}")
_FORMS_OF_ADDRESS: Final = re.compile(rf"(?:(?:{FORMS_OF_ADDRESS}){WORD_ENDS}\s*)+")
_AFTER_TITLE: Final = re.compile(rf"(?:{FORMS_OF_ADDRESS})(?<!แม่)(?<!พระ)\s*$")  # แม่ and พระ also begin place names
_AFTER_INTRODUCTION: Final = re.compile(f"(?:{_BEFORE_A_NAME})$")
_WORD: Final = re.compile("[ก-๎a-z]{2,}")
_ENDS: Final = re.compile(WORD_ENDS)
_MIN_NAME_LENGTH: Final = 4  # for a first or last name alone, because shorter names are also ordinary words
_CONTEXT_LENGTH: Final = 40


def is_full_name(text: str) -> bool:
    """Return whether a text is a title with a first and a last name, or the placeholder for a name."""
    return text == NAME_PLACEHOLDER or re.fullmatch(_TITLED_NAME, tidy(text)) is not None


def contains_full_name(text: str) -> bool:
    """Return whether a text contains a title with a first and a last name."""
    return _NAME_IN_TEXT.search(tidy(text)) is not None


def without_full_names(text: str) -> str:
    """Replace each title with a first and a last name in a text by a placeholder."""
    return re.sub(_TITLED_NAME, NAME_PLACEHOLDER, tidy(text)) if contains_full_name(text) else text


class SenderNames:
    """The names in a list, indexed by their first two letters.

    A single regular expression with thousands of names would take minutes to run.
    """

    def __init__(self, cells: Iterable[str]) -> None:
        self._names_by_prefix: defaultdict[str, defaultdict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
        for first_name, *last_names in (name_parts for cell in set(cells) for name_parts in _split_names(cell)):
            self._names_by_prefix[first_name[:2]][first_name].update(last_names)

    def mask_names(self, text: str, sender: str = "") -> str:
        """Mask each full name, each first name after a title, and the first or last name of the `sender`."""
        if not self._names_by_prefix:
            return text
        plain = mended(text)
        parts = []
        position = 0
        lowercase = re.sub("[A-Z]+", lambda match: match[0].lower(), plain)
        for start, end in sorted([*self._name_spans(lowercase), *_sender_name_spans(lowercase, sender)]):
            if start >= position:
                parts += [plain[position:start], NAME_PLACEHOLDER]
            position = max(position, end)
        return "".join([*parts, plain[position:]]) if parts else text

    def _name_spans(self, text: str) -> Iterator[tuple[int, int]]:
        for start in (start for start in range(len(text)) if text[start : start + 2] in self._names_by_prefix):
            for first_name, last_names in self._names_by_prefix[text[start : start + 2]].items():
                if not text.startswith(first_name, start) or not _ENDS.match(text, end := start + len(first_name)):
                    continue
                last_start = len(text) - len(text[end:].removeprefix(" ณ ").lstrip())
                yield from (
                    (start, last_start + size)
                    for size in range(_CONTEXT_LENGTH)
                    if text[last_start : last_start + size] in last_names
                )
                if len(first_name) >= _MIN_NAME_LENGTH and _AFTER_TITLE.search(
                    text, max(0, start - _CONTEXT_LENGTH), start
                ):
                    yield start, end


def _sender_name_spans(text: str, sender: str) -> Iterator[tuple[int, int]]:
    for word in (word for name_parts in _split_names(sender) for word in name_parts if word in text):
        for match in re.finditer(word + WORD_ENDS, text):
            before = text[: match.start()][-_CONTEXT_LENGTH:]
            if _AFTER_TITLE.search(before) or (len(word) >= _MIN_NAME_LENGTH and _AFTER_INTRODUCTION.search(before)):
                yield match.span()


def _split_names(cell: str) -> Iterator[list[str]]:
    """Yield the first and last name of each person in a cell.

    คุณ and ลุง can be a title or the start of a name, so both readings are yielded.
    """
    for written in (
        part for person in people_in(cell.replace(NAME_PLACEHOLDER, "")) for part in re.split(r"[,;/]|\sและ", person)
    ):
        name = split_name(written)[1].partition("(")[0].lower()
        title = _FORMS_OF_ADDRESS.match(name)
        for reading in (name, name[title.end() :] if title else ""):
            if not NO_PERSON.match(reading) and (name_parts := _WORD.findall(reading)[:2]):
                yield name_parts
