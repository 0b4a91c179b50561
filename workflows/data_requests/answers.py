"""Reads what people type into the cells of a grid, and turns it into observations."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from typing import Final, NamedTuple

from workflows.data.models import number_text
from workflows.data.observations import Observation
from workflows.data.periods import is_fiscal
from workflows.data.states import Missing, Status
from workflows.data_requests.grid import Row
from workflows.lists.values.amounts import read_number, says_nothing
from workflows.lists.values.dates import read_cell
from workflows.thai import canonical

MAX_LENGTH: Final = 100
_MAX_WAIT: Final = dt.timedelta(days=5 * 366)
_STORABLE: Final = re.compile(r"-?\d{1,20}(?:\.\d{1,30})?")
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


class Answer(NamedTuple):
    """A number, or the reason why there is none."""

    number: Decimal | None = None
    missing: Missing = Missing.NO_DATA
    expected_on: dt.date | None = None

    @property
    def text(self) -> str:
        """The stored form."""
        if self.number is not None:
            return number_text(self.number)
        return f"{self.missing} {self.expected_on or ''}".strip()

    @classmethod
    def stored(cls, text: str) -> Answer:
        """Return the answer with this stored form."""
        if not text[0].isalpha():
            return cls(Decimal(text))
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
    if (number := read_number(text.removesuffix(unit).removeprefix(unit).strip())) is not None:
        return Answer(number) if _STORABLE.fullmatch(number_text(number)) else Problem.UNREADABLE
    if _UNCHANGED.fullmatch(text):
        return Problem.NO_LAST_VALUE if last is None else Answer(last)
    if _NOT_COLLECTED.fullmatch(text):
        return Answer(missing=Missing.NOT_COLLECTED)
    return Answer() if says_nothing(text) or text == "no data" else _expected(text, today)


def _expected(text: str, today: dt.date) -> Answer | Problem:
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
        last, unit = row.last, canonical(row.measure.unit).lower()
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


def observations_of(rows: Sequence[Row], reply: Reply, *, provisional: bool = False) -> dict[str, Observation]:
    """Return the answers as observations, by cell key."""
    return {
        key: Observation(
            period, answer.number, missing=answer.missing, expected_on=answer.expected_on, fiscal=is_fiscal(row.kind),
            status=Status.PROVISIONAL if provisional else Status.FINAL, measure_id=row.measure.id,
            series_id=row.series.id if row.series else None, area=row.measure.catalogue,
        )
        for row in rows
        for period, key in row.cells.items()
        if (answer := reply.answers.get(key)) is not None
    }  # fmt: skip
