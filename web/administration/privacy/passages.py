"""Finds a person's names and addresses in a text, and tells a certain match from one that could be somebody else.

Thai has no spaces between words. `สมชาย ใจดีมากับคณะ` may therefore name สมชาย ใจดี or สมชาย ใจดีมาก, and only a reader
can tell. A match is certain if it stands apart from other letters, has no other title, and is nobody else's name.
"""

from __future__ import annotations

import hashlib
import re
import zlib
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final, TypeAlias

from saanphaen.web.administration.privacy.person import ADDRESS, REMARK, DataSubject, bare_name
from saanphaen.workflows.core.names.name_titles import FORMS_OF_ADDRESS, split_title

Answers: TypeAlias = Mapping[str, bool]
"""For the key of each doubtful passage, whether it is about the person."""

CONTEXT_LENGTH: Final = 40
_MAX_TITLE_LENGTH: Final = 40
_LETTER: Final = re.compile(r"[^\W\d_]|[\u0e31-\u0e3a\u0e47-\u0e4e]")  # with Thai vowel and tone marks
_FORM_OF_ADDRESS: Final = re.compile(rf"(?:{FORMS_OF_ADDRESS})$")
_SARA_AM: Final = "(?:\u0e33|\u0e4d\u0e32)"  # ำ is typed as one character or as two
_GAP: Final = r"[\s\u200b]+"
_LONGER_FAMILY_NAME: Final = re.compile(r"\s+ณ\s|-[^\W\d_]")  # follows ใจดี in ใจดี ณ น่าน, and Lee in Lee-Smith


@dataclass(frozen=True, slots=True)
class Passage:
    """A match in a text, with the words around it."""

    start: int
    before: str
    title: str
    name: str  # or an email address
    after: str
    is_certain: bool
    others: tuple[str, ...] = ()  # the members of staff whom it could also mean
    is_shared: bool = False  # whether one of them has exactly this name or address
    is_anothers: bool = False  # whether it is certainly part of somebody else's name or address
    record: str = ""  # set where the same words can mean another person in each record

    @property
    def text(self) -> str:
        """What an erasure replaces."""
        return self.title + self.name

    @property
    def end(self) -> int:
        """The position after the match."""
        return self.start + len(self.text)

    @property
    def key(self) -> str:
        """Identifies the passage in all its copies. It is logged, so only a checksum of the name is part of it."""
        parts = (self.record, self.before, self.title, checksum(self.name), self.after)
        return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:16]

    @property
    def is_doubtful(self) -> bool:
        """Whether somebody has to decide whom it means."""
        return not self.is_certain and not self.is_anothers

    def is_the_person(self, answers: Answers) -> bool:
        """Return whether the match is certain or was confirmed."""
        return self.is_certain or (self.is_doubtful and answers.get(self.key, False))


class PassageFinder:
    """Finds one person in texts."""

    def __init__(
        self, subject: DataSubject, others: Iterable[tuple[str, str]], *, possible_addresses: Collection[str] = ()
    ) -> None:
        """Prepare the search.

        Args:
            subject: The person to find.
            others: The names and addresses that other people have had, each with that person's present name.
            possible_addresses: Addresses that stand beside the person in a list, but that the register does not know.
        """
        bare_names = set(map(bare_name, subject.names))
        self.names = sorted({_searched_form(name) for name in subject.names}, key=lambda name: (-len(name), name))
        remarks = {remark[0] for remark in map(REMARK.search, subject.names) if remark}
        any_name, any_remark = ("|".join(map(name_pattern, texts)) or "(?!)" for texts in (self.names, sorted(remarks)))
        self._pattern = re.compile(rf"(?P<name>{any_name})(?:\s*(?:{any_remark}))?", re.IGNORECASE)
        self._titles = {word for name in subject.names for word in (split_title(name)[0] or "").split()}
        self._certain_addresses = set(subject.addresses)
        self._other_addresses: dict[str, set[str]] = {}
        self._similar: list[tuple[re.Pattern[str], str]] = []
        for spelling, person in others:
            if "@" in spelling:
                self._other_addresses.setdefault(spelling.lower(), set()).add(person)
            elif any(name.casefold() in " ".join(spelling.casefold().split()) for name in bare_names):
                self._similar.append((re.compile(name_pattern(_searched_form(spelling)), re.IGNORECASE), person))
        self.addresses = self._certain_addresses | (set(possible_addresses) - self._other_addresses.keys())

    def fragments(self) -> set[str]:
        """Return a part of each name and address that every spelling of it contains, in lower case."""
        parts = (re.split("[ \u0e33\u0e4d]\u0e32?", name) for name in self.names)
        return {max(reversed(words), key=len).lower() for words in parts} | self.addresses

    def find(self, text: str, record: str = "") -> list[Passage]:
        """Return the passages of a text in order. `record` identifies the row that holds it."""
        addresses = list(ADDRESS.finditer(text)) if "@" in text else []
        found = [*self._addresses(text, addresses)]
        found += [
            passage
            for passage in self._names(text)
            if not any(address.start() < passage.end and passage.start < address.end() for address in addresses)
        ]
        found.sort(key=lambda passage: passage.start)
        return [replace(passage, record=record) if passage.is_shared else passage for passage in found]

    def _addresses(self, text: str, matches: Iterable[re.Match[str]]) -> Iterator[Passage]:
        for match in matches:
            address = match[0].lower()
            if address in self.addresses:
                others = tuple(sorted(self._other_addresses.get(address, ())))
                is_certain = address in self._certain_addresses and not others
                passage = _passage(text, match.start(), match, is_certain=is_certain)
                yield replace(passage, others=others, is_shared=bool(others))
            elif any(own in address for own in self.addresses):
                yield replace(_passage(text, match.start(), match, is_certain=False), is_anothers=True)

    def _names(self, text: str) -> Iterator[Passage]:
        previous_end = 0
        matches = list(self._pattern.finditer(text))
        candidates = self._similar if matches else ()
        similar = [(other, person) for pattern, person in candidates for other in pattern.finditer(text)]
        for match in matches:
            covering = [
                (other, person)
                for other, person in similar
                if other.start() <= match.start() and match.end("name") <= other.end()
            ]
            is_shared = any(other.span() == match.span("name") for other, _person in covering)
            start, is_own_title = self._title_before(text, match, previous_end)
            previous_end = match.end()
            longer_names = {bare_name(other[0]) for other, _person in covering if other.span() != match.span("name")}
            is_only_anothers_name = bool(longer_names) and bare_name(text) in longer_names
            has_title = start < match.start() or split_title(match[0])[0] is not None
            follows_address = _FORM_OF_ADDRESS.search(text, max(0, start - _MAX_TITLE_LENGTH), start) is not None
            starts_clearly = is_own_title if has_title else follows_address or not _is_letter(text, start - 1)
            is_full_name = has_title or len(match["name"].split()) > 1
            may_go_on = _is_letter(text, match.end()) or _LONGER_FAMILY_NAME.match(text, match.end()) is not None
            is_anothers_possible = bool(covering) or may_go_on
            is_certain = starts_clearly and is_full_name and not is_anothers_possible
            others = tuple(sorted({person for _other, person in covering}))
            passage = _passage(text, start, match, is_certain=is_certain)
            yield replace(passage, others=others, is_shared=is_shared, is_anothers=is_only_anothers_name)

    def _title_before(self, text: str, match: re.Match[str], earliest: int) -> tuple[int, bool]:
        """Return where the titles before a name start, and whether the person has had them."""
        for start in range(max(earliest, match.start() - _MAX_TITLE_LENGTH), match.start()):
            title, rest = split_title(text[start : match.end()])
            if title is None or rest != match[0] or text[start].isspace():
                continue
            is_own = self._titles.issuperset(title.split())
            if is_own or not _is_letter(text, start - 1):  # ประกาศ ends with the abbreviation of a title.
                return start, is_own or not self._titles
        return match.start(), True


def checksum(text: str) -> str:
    """Return four digits that tell a few texts apart, and are too few to reveal one."""
    return f"{zlib.crc32(text.encode(errors='replace')) & 0xFFFF:04x}"


def name_pattern(name: str) -> str:
    """Return the pattern of a name with any spacing between its words."""
    words = name.replace("\u0e4d\u0e32", "\u0e33").split()
    return _GAP.join(re.escape(word).replace("\u0e33", _SARA_AM) for word in words)


def replace_passages(text: str, passages: Iterable[Passage], replacement: str) -> str:
    """Return a text in which the passages, which are in order, are replaced."""
    for passage in reversed(list(passages)):
        text = text[: passage.start] + replacement + text[passage.end :]
    return text


def _searched_form(name: str) -> str:
    """Return a name without its title, unless only one word would be left."""
    bare = bare_name(name)
    return bare if " " in bare else name


def _passage(text: str, start: int, match: re.Match[str], *, is_certain: bool) -> Passage:
    before, after = text[max(0, start - CONTEXT_LENGTH) : start], text[match.end() : match.end() + CONTEXT_LENGTH]
    return Passage(start, before, text[start : match.start()], match[0], after, is_certain)


def _is_letter(text: str, position: int) -> bool:
    return position >= 0 and _LETTER.match(text, position) is not None
