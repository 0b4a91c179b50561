"""Where the people whom a list has in a column of names stand in its texts."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Final

from engine import mended
from workflows.core.personal_data.masking import NO_NAME
from workflows.core.personal_data.patterns import NO_PERSON, WORD_ENDS
from workflows.core.thai import tidy
from workflows.imports.readers.values.name_titles import ADDRESSED
from workflows.imports.readers.values.person_names import people_in, split_name

_TITLED: Final = (
    r"(?:นางสาว|น\.ส\.|นาง(?!รอง|พยาบาล|สาว)|นาย(?!ก(?:\s|อบ|เทศ|รัฐ|สมาคม|องค์|ฯ)|อำเภอ|ทุน|จ้าง|หน้า|ช่าง|ทะเบียน))"
    rf"{WORD_ENDS} ?[ก-๎]{{2,12}} [ก-๎]{{2,20}}(?![ก-๎])"
)
_ONESELF: Final = r"^|[^ก-๎a-z]|ชื่อ|ผม|ฉัน|ข้าพเจ้า|ติดต่อ|โดย|จาก"
_NAMED: Final = re.compile(f"(?:{_ONESELF}){_TITLED}")
_CALLED: Final = re.compile(rf"(?:(?:{ADDRESSED}){WORD_ENDS}\s*)+")
_AFTER_TITLE: Final = re.compile(rf"(?:{ADDRESSED})(?<!แม่)(?<!พระ)\s*$")  # these two begin names of places
_ALONE: Final = re.compile(f"(?:{_ONESELF})$")
_WORD: Final = re.compile("[ก-๎a-z]{2,}")
_ENDS: Final = re.compile(WORD_ENDS)
_SHORTEST: Final = 4  # signs of a name that is known without the other: shorter ones are words, too
_NEAR: Final = 40


def is_full_name(text: str) -> bool:
    """Tell whether a text is a title, a first and a last name, or the placeholder for one."""
    return text == NO_NAME or re.fullmatch(_TITLED, tidy(text)) is not None


def names_somebody(text: str) -> bool:
    """Tell whether such a name stands in a text."""
    return _NAMED.search(tidy(text)) is not None


def without_full_names(text: str) -> str:
    """Return a text with a placeholder for each such name."""
    return re.sub(_TITLED, NO_NAME, tidy(text)) if names_somebody(text) else text


class Names:
    """The people of a list, found by their first letters: one pattern of thousands of names would take minutes."""

    def __init__(self, cells: Iterable[str]) -> None:
        self._families: defaultdict[str, defaultdict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
        for given, *family in (words for cell in set(cells) for words in _people(cell)):
            self._families[given[:2]][given].update(family)

    def struck(self, text: str, own: str = "") -> str:
        """Return a text with a mark for each whole name, first name after a title, and either name of its sender."""
        if not self._families:
            return text
        plain, parts, done = mended(text), [], 0
        small = re.sub("[A-Z]+", lambda found: found[0].lower(), plain)
        for start, end in sorted([*self._places(small), *_own_places(small, own)]):
            if start >= done:
                parts += [plain[done:start], NO_NAME]
            done = max(done, end)
        return "".join([*parts, plain[done:]]) if parts else text

    def _places(self, text: str) -> Iterator[tuple[int, int]]:
        for at in (at for at in range(len(text)) if text[at : at + 2] in self._families):
            for given, families in self._families[text[at : at + 2]].items():
                if not text.startswith(given, at) or not _ENDS.match(text, end := at + len(given)):
                    continue
                then = len(text) - len(text[end:].removeprefix(" ณ ").lstrip())
                yield from ((at, then + size) for size in range(_NEAR) if text[then : then + size] in families)
                if len(given) >= _SHORTEST and _AFTER_TITLE.search(text, max(0, at - _NEAR), at):
                    yield at, end


def _own_places(text: str, own: str) -> Iterator[tuple[int, int]]:
    for word in (word for words in _people(own) for word in words if word in text):
        for found in re.finditer(word + WORD_ENDS, text):
            before = text[: found.start()][-_NEAR:]
            if _AFTER_TITLE.search(before) or (len(word) >= _SHORTEST and _ALONE.search(before)):
                yield found.span()


def _people(cell: str) -> Iterator[list[str]]:
    """Yield first and last name of each person of a cell; คุณ and ลุง may be a title, or begin the name."""
    for written in (
        part for person in people_in(cell.replace(NO_NAME, "")) for part in re.split(r"[,;/]|\sและ", person)
    ):
        name = split_name(written)[1].partition("(")[0].lower()
        called = _CALLED.match(name)
        for one in (name, name[called.end() :] if called else ""):
            if not NO_PERSON.match(one) and (words := _WORD.findall(one)[:2]):
                yield words
