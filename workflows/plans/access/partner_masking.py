"""What partners do not read inside a text: numbers of persons, and the names that a plan's meetings have on record."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass, replace
from typing import Any, Final, TypeVar, cast

from sqlalchemy import select, union
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading
from workflows.core.personal_data.masking import PLAN_TEXT
from workflows.core.personal_data.patterns import NO_PERSON, WORD_ENDS
from workflows.core.thai import tidy
from workflows.imports.readers.values.name_titles import ADDRESSED, split_title
from workflows.organization.models import Person
from workflows.plans.editions.required_files import OPINING
from workflows.plans.models import Attendance, Consultation, Invitation, Opinion, Step
from workflows.plans.states import StepState

_SHORTEST: Final = 4  # signs of a name that is known without a title: shorter ones stand inside other words
_MOST: Final = 5000
_CALLED: Final = re.compile(rf"(?:(?:{ADDRESSED}){WORD_ENDS}\s*)+")
_A_PLACE: Final = re.compile(r"หมู่|ม\.|ตำบล|บ้าน|ค้า")  # what follows the title of an office, or makes a trade of it
_TYPED: Final = frozenset({
    "comment", "reason", "note", "remarks", "correction", "proof", "text", "on_what", "summary", "needs", "source",
    "projects", "legal_basis", "survey", "duplicates", "consolidation", "cause_note", "sent_back",
})  # fmt: skip
"""What the fields are called that hold what somebody has typed, in all that is shown of a plan."""
_Shown = TypeVar("_Shown")


class Veil:
    """Finds and leaves out numbers of persons, and these names where they are those of persons."""

    def __init__(self, names: Iterable[str]) -> None:
        self._profile = replace(PLAN_TEXT, known_names=known_names(names))

    def found(self, text: str) -> list[str]:
        """Return what would be left out of a text."""
        return list(dict.fromkeys(piece for piece, kind in self._profile.pieces(text) if kind))

    def over(self, text: str) -> str:
        """Return a text with a mark in the place of each."""
        return self._profile.mask(text)

    def through(self, shown: _Shown) -> _Shown:
        """Return a view with every typed text in it veiled, however deep it lies; what holds none stays the same."""
        return cast("_Shown", self._through(shown, ""))

    def _through(self, value: Any, called: object) -> Any:
        if isinstance(value, str):
            return self.over(value) if value and called in _TYPED else value
        if type(value) in {tuple, list}:
            items = [self._through(one, called) for one in value]
            return value if all(new is old for new, old in zip(items, value, strict=True)) else type(value)(items)
        if isinstance(value, dict):
            return value | changed if (changed := self._changed(value.items())) else value
        if is_dataclass(value) and not isinstance(value, type):
            changed = self._changed((one.name, getattr(value, one.name)) for one in fields(value) if one.init)
            return replace(value, **changed) if changed else value
        return value

    def _changed(self, named: Iterable[tuple[str, object]]) -> dict[str, Any]:
        return {name: new for name, old in named if (new := self._through(old, name)) is not old}


def known_names(names: Iterable[str]) -> re.Pattern[str] | None:
    """Return a pattern for the usual spellings of these people's names, or None if none of them is a person."""
    spellings = sorted({one for name in names for one in _spellings(name)}, key=lambda one: (-len(one), one))
    known = rf"(?:(?:{ADDRESSED})\s*){{0,2}}(?:{'|'.join(spellings)}){WORD_ENDS}"
    return re.compile(known, re.IGNORECASE) if spellings else None


def names_on_record(session: Session, document_id: int) -> list[str]:
    """Return who was invited to the meetings of a plan, came, spoke or wrote for an office; no office with an inbox."""
    rounds = select(Consultation.id).where(Consultation.document_id == document_id)
    invited = select(Invitation.name).where(Invitation.consultation_id.in_(rounds))
    offices = invited.where(Invitation.unit.is_not(None))
    came = select(Attendance.name).where(Attendance.consultation_id.in_(rounds), Attendance.name.not_in(offices))
    spoke = select(Opinion.speaker).where(Opinion.consultation_id.in_(rounds), Opinion.speaker.not_in(offices))
    opining = (Step.process_id == OPINING[0], Step.element_id == OPINING[1], Step.state == StepState.DONE)
    wrote = select(Person.name).join(Step, Step.actor == Person.id).where(Step.document_id == document_id, *opining)
    return list(session.scalars(union(invited.where(Invitation.unit.is_(None)), came, spoke, wrote).limit(_MOST)))


@once_per_reading
def veil_of(session: Session, document_id: int) -> Veil:
    """Return what is laid over the texts of a plan for its partners."""
    return Veil(names_on_record(session, document_id))


def _spellings(name: str) -> Iterator[str]:
    """Yield patterns of each person in what was written down: the whole name, and the first one after a title."""
    for part in re.split(r"[()\[\],;/]|\sและ", tidy(name)):
        words = [word for word in part.split() if any(sign.isalpha() for sign in word)]
        for place in range(len(words)):
            written = " ".join(words[place:])
            title, rest = split_title(written)
            is_first = place == 0 and tidy(name).startswith(words[0])
            if called := _CALLED.match(rest):
                yield from _after_a_village_title(rest[called.end() :], is_first=is_first)
            if title is None and (not is_first or NO_PERSON.match(rest)):
                continue
            given, *family = map(re.escape, rest.split()[:2])
            if len(rest) >= _SHORTEST and (family or title is None):
                yield r"\s*".join([given, *family])
            if len(given) > 1:
                own = [re.escape(written.removesuffix(rest).strip())] if title else []
                yield rf"(?:{'|'.join([*own, ADDRESSED])})\s*{given}" + "".join(rf"(?:\s*{one})?" for one in family)


def _after_a_village_title(rest: str, *, is_first: bool) -> Iterator[str]:
    """Yield the patterns of somebody who is written down as people call them; an office like ผู้ใหญ่บ้านหมู่ 3 has none."""
    if rest and not NO_PERSON.match(rest) and not _A_PLACE.match(rest) and (is_first or " " in rest):
        yield from _spellings(rest if split_title(rest)[0] else f"นาย{rest}")
