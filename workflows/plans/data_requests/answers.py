"""Reads what people type into the cells of a grid, and turns it into observations."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from typing import Final, NamedTuple

from workflows.core.thai import canonical
from workflows.data.models import number_text
from workflows.data.observations import Observation
from workflows.data.periods import is_fiscal
from workflows.data.states import Missing, Status
from workflows.imports.readers.values.amounts import read_number, says_nothing, says_times, split_multiplier
from workflows.imports.readers.values.dates import read_cell
from workflows.plans.data_requests.grid import Row

MAX_LENGTH: Final = 100
_MAX_WAIT: Final = dt.timedelta(days=5 * 366)
_STORABLE: Final = re.compile(r"-?\d{1,20}(?:\.\d{1,30})?")
_WITH_UNIT: Final = re.compile(r"([-\d.,]+) ?(\D+)")
_OTHER_SCALE: Final = re.compile(r"000|illion|thousand|^ลบ\.$|%")
_UNCHANGED: Final = re.compile(r"unchanged|same|no change|คงเดิม|เท่าเดิม|เหมือนเดิม|ไม่เปลี่ยน(?:แปลง)?")
_NOT_COLLECTED: Final = re.compile(r"not[ _]collected|ไม่(?:ได้|มีการ)?(?:(?:จัด)?เก็บ|สำรวจ)(?:ข้อมูล)?")
_DATE_ALONE: Final = re.compile(r"\d+([/-])\d+\1\d+|\d\d? ?\D{3,}\d{2,4}")
_EXPECTED: Final = re.compile(
    r"(?:expected(?: on| in| by)?|คาดว่า(?:จะ)?(?:มี|ได้(?:รับ)?|ส่ง)?(?:ข้อมูล)?(?:ภายใน|ใน)?(?:วันที่)?):? ?"
)


class Problem(StrEnum):
    """Why the text of a cell is not an answer."""

    UNREADABLE = "unreadable"
    NO_LAST_VALUE = "no_last_value"
    DATE = "date"


class NoteKind(StrEnum):
    """The kind of remark that is attached to an answer."""

    REPEATED = "repeated"
    CORRECTED = "corrected"
    JUMP = "jump"
    NEGATIVE = "negative"
    OVER_100 = "over_100"
    PARTS = "parts"


class Note(NamedTuple):
    """A remark on an answer, with the number that the answer was compared with."""

    kind: NoteKind
    number: Decimal | None = None

    @property
    def is_unusual(self) -> bool:
        """Whether the sender has to confirm the answer."""
        return self.kind not in {NoteKind.REPEATED, NoteKind.CORRECTED}


class Answer(NamedTuple):
    """A number, or the reason why there is none."""

    number: Decimal | None = None
    missing: Missing = Missing.NO_DATA
    expected_on: dt.date | None = None
    notes: tuple[Note, ...] = ()

    @property
    def text(self) -> str:
        """The stored form, such as `75;corrected 69`."""
        if self.number is not None:
            notes = (kind if number is None else f"{kind} {number_text(number)}" for kind, number in self.notes)
            return ";".join([number_text(self.number), *notes])
        return f"{self.missing} {self.expected_on or ''}".strip()

    @classmethod
    def stored(cls, text: str) -> Answer:
        """Return the answer with this stored form."""
        if not text[0].isalpha():
            number, *rest = text.split(";")
            notes = (Note(NoteKind(kind), *map(Decimal, other)) for kind, *other in map(str.split, rest))
            return cls(Decimal(number), notes=tuple(notes))
        missing, _, day = text.partition(" ")
        return cls(None, Missing(missing), dt.date.fromisoformat(day) if day else None)


@dataclass(slots=True)
class Reply:
    """The answers and problems of a grid, by cell key. An empty cell is in neither."""

    answers: dict[str, Answer] = field(default_factory=dict)
    problems: dict[str, Problem] = field(default_factory=dict)


def read_answer(typed: str, *, last: Decimal | None, today: dt.date, unit: str = "") -> Answer | Problem:
    """Read a cell that is not empty. `last` is the number that "unchanged" repeats."""
    if len(typed) > MAX_LENGTH:
        return Problem.UNREADABLE
    text = canonical(typed).lower().strip("\"'“”")
    if (number := _number(text, unit)) is not None:
        return Answer(number) if _STORABLE.fullmatch(number_text(number)) else Problem.UNREADABLE
    if _UNCHANGED.fullmatch(text):
        return Problem.NO_LAST_VALUE if last is None else Answer(last, notes=(Note(NoteKind.REPEATED),))
    if _NOT_COLLECTED.fullmatch(text):
        return Answer(missing=Missing.NOT_COLLECTED)
    return Answer() if says_nothing(text) or text == "no data" else _expected(text, today)


def _number(text: str, unit: str) -> Decimal | None:
    """Read a number in the measure's unit: `13.2 ล้าน` is 13,200,000 คน, but 13.2 ล้านคน."""
    if (number := read_number(text.removesuffix(unit).removeprefix(unit).strip())) is not None:
        return number
    match = _WITH_UNIT.fullmatch(text)
    if not match:
        return None
    number = read_number(match[1])
    if number is None:
        return None
    times, typed_unit = split_multiplier(match[2])
    scale, base = split_multiplier(unit)
    is_unclear = says_times(base) or _OTHER_SCALE.search(base)
    return None if is_unclear or times == 1 or typed_unit not in {"", base} else number * times / scale


def _expected(text: str, today: dt.date) -> Answer | Problem:
    """Parse an answer that gives the date on which the value is expected."""
    prefix = _EXPECTED.match(text)
    if not prefix and not _DATE_ALONE.fullmatch(text):  # a mistyped number must not pass as a date
        return Problem.UNREADABLE
    date = read_cell(text[prefix.end() :] if prefix else text)
    if date is not None and today <= date.last <= today + _MAX_WAIT:
        return Answer(None, Missing.EXPECTED, date.last)
    return Problem.DATE if prefix else Problem.UNREADABLE


def read_reply(rows: Sequence[Row], cells: Mapping[str, str], rest: str, today: dt.date) -> Reply:
    """Read a grid. `rest` answers the empty cells, and "unchanged" repeats the number before it in the row."""
    reply = Reply()
    for row in rows:
        last = row.last
        unit = canonical(row.measure.unit).lower()
        for key in row.cells.values():
            if not (typed := cells.get(key, "").strip() or rest.strip()):
                continue
            answer = read_answer(typed, last=last, today=today, unit=unit)
            if isinstance(answer, Problem):
                reply.problems[key] = answer
            else:
                reply.answers[key] = answer
                last = last if answer.number is None else answer.number
    return reply


def observations_of(
    rows: Sequence[Row], reply: Reply, office: str, *, provisional: bool = False
) -> dict[str, Observation]:
    """Return an office's answers as observations, by cell key."""
    return {
        key: Observation(
            period,
            answer.number,
            missing=answer.missing,
            expected_on=answer.expected_on,
            fiscal=is_fiscal(row.kind),
            status=Status.PROVISIONAL if provisional else Status.FINAL,
            measure_id=row.measure.id,
            series_id=row.series.id if row.series else None,
            area=row.measure.catalogue,
            by_owner=row.measure.owner == office and Note(NoteKind.REPEATED) not in answer.notes,
        )
        for row in rows
        for period, key in row.cells.items()
        if (answer := reply.answers.get(key)) is not None
    }
