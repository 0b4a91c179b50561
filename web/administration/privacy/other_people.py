"""Takes everybody else out of the texts in a person's export."""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.administration.privacy.mentions import is_json
from saanphaen.web.administration.privacy.passages import Answers, Passage, PassageFinder, name_pattern
from saanphaen.web.administration.privacy.person import DataSubject, bare_name
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, Profile
from saanphaen.workflows.core.personal_data.patterns import NAME
from saanphaen.workflows.organization.models import Person

_STRANGERS: Final = Profile(frozenset({NAME, "email"}), mistyped=False, strict=True)
"""Finds addresses, phone and ID numbers, and the names with a title that the register does not know."""
_AFTER_GAP: Final = re.compile(r"[\s\u200b](?=(\S))")  # finds ใ in สมชาย ใจดี
_LINE: Final = re.compile(r".+")


class OtherPeopleMask:
    """Replaces the names, addresses and IDs of other people with placeholders."""

    def __init__(
        self, session: Session, subject: DataSubject, finder: PassageFinder, others: Iterable[tuple[str, str]]
    ) -> None:
        self._finder = finder
        self._ids = set(session.scalars(select(Person.id).where(Person.id != subject.id)))
        # A register has thousands of names, so only those are tried whose last word could start in the text.
        self._by_initial: dict[str, set[tuple[str, str]]] = defaultdict(set)
        for name in (bare_name(spelling) for spelling, _person in others):
            if " " in name:
                last_word = name.split()[-1]
                self._by_initial[last_word[0]].add((last_word, name))

    def in_own(self, value: object, record: str, answers: Answers) -> object:
        """Mask a value of the person's own row. There, a doubtful passage stays unless it is known to mean another."""
        if not isinstance(value, str):
            return value
        if is_json(value):
            return json.dumps(self._in_json(json.loads(value), record, answers), ensure_ascii=False)
        return self._in_own_text(value, record, answers)

    def in_key(self, values: Iterable[object]) -> str:
        """Return a row's primary key as a text, without what identifies somebody else."""
        return "/".join(self._in_own_text(str(value), "", {}) for value in values)

    def names_person(self, text: str) -> bool:
        """Return whether a text has one of the person's names or addresses."""
        return any(not passage.is_anothers for passage in self._finder.find(text))

    def lines_about_person(self, text: str, passages: Sequence[Passage], answers: Answers) -> Iterator[str]:
        """Yield the lines of a text that name the person, masked."""
        own = [passage for passage in passages if passage.is_the_person(answers)]
        for line in _LINE.finditer(text):
            if in_line := [passage for passage in own if line.start() <= passage.start < line.end()]:
                yield self._masked(text[: max(line.end(), in_line[-1].end)], in_line, start=line.start())

    def _in_json(self, value: object, record: str, answers: Answers) -> object:
        if isinstance(value, list):
            return [self._in_json(member, record, answers) for member in value]
        if not isinstance(value, dict):
            return self._in_own_text(value, record, answers) if isinstance(value, str) else value
        # What stands under another person's name or ID is theirs.
        own_keys = (key for key in value if self._in_own_text(key, record, answers) == key)
        return {key: self._in_json(value[key], record, answers) for key in own_keys}

    def _in_own_text(self, text: str, record: str, answers: Answers) -> str:
        if text in self._ids:
            return NAME_PLACEHOLDER
        own = [
            passage
            for passage in self._finder.find(text, record)
            if not passage.is_anothers and answers.get(passage.key, passage.is_shared or not passage.others)
        ]
        return self._masked(text, own)

    def _masked(self, text: str, own: Sequence[Passage], *, start: int = 0) -> str:
        pieces = []
        for passage in own:
            pieces += [self._without_anybody(text[start : passage.start]), passage.text]
            start = passage.end
        return "".join([*pieces, self._without_anybody(text[start:])])

    def _without_anybody(self, text: str) -> str:
        text = _STRANGERS.mask(text)
        candidates = (self._by_initial.get(initial, ()) for initial in set(_AFTER_GAP.findall(text)))
        names = [name for group in candidates for last_word, name in group if last_word in text]
        for name in sorted([*names, *self._finder.names], key=len, reverse=True):
            text = re.sub(name_pattern(name), NAME_PLACEHOLDER, text)
        return text
