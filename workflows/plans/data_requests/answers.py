"""Reads an office's answers to a data request, and turns them into observations for the catalogue.

The request is a grid with a row for each statistical series and a cell for each period. A cell holds a number,
"unchanged", "not collected", or the date on which the value is expected.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from typing import Final, NamedTuple

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.core.typed_values.numbers import parse_figure
from saanphaen.workflows.data.models import number_text
from saanphaen.workflows.data.observations import Observation
from saanphaen.workflows.data.periods import is_fiscal
from saanphaen.workflows.data.states import Status
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.plans.data_requests.grid import GridRow

MAX_LENGTH: Final = 100
_MAX_WAIT: Final = dt.timedelta(days=5 * 366)
_STORABLE: Final = re.compile(r"-?\d{1,20}(?:\.\d{1,30})?")
_UNCHANGED: Final = re.compile(r"unchanged|same|no change|คงเดิม|เท่าเดิม|เหมือนเดิม|ไม่เปลี่ยน(?:แปลง)?")
_NOT_COLLECTED: Final = re.compile(r"not[ _]collected|ไม่(?:ได้|มีการ)?(?:(?:จัด)?เก็บ|สำรวจ)(?:ข้อมูล)?")
_DATE_ALONE: Final = re.compile(r"\d+([/-])\d+\1\d+|\d\d? ?\D{3,}\d{2,4}")
_EXPECTED: Final = re.compile(
    r"(?:expected(?: on| in| by)?|คาดว่า(?:จะ)?(?:มี|ได้(?:รับ)?|ส่ง)?(?:ข้อมูล)?(?:ภายใน|ใน)?(?:วันที่)?):? ?"
)


class AnswerProblem(StrEnum):
    """Why the text of a cell is not an answer."""

    UNREADABLE = "unreadable"
    NO_LAST_VALUE = "no_last_value"
    DATE = "date"


class NoteKind(StrEnum):
    """The kind of remark that is attached to an answer."""

    # the office answered that the value is unchanged
    REPEATED = "repeated"
    # it replaces a different stored number
    CORRECTED = "corrected"
    # it is far from the series' other values
    JUMP = "jump"
    NEGATIVE = "negative"
    # a percentage above 100
    OVER_100 = "over_100"
    # the parts add up to more than their total
    PARTS = "parts"


class AnswerNote(NamedTuple):
    """A remark on an answer, with the number that the answer was compared with."""

    kind: NoteKind
    number: Decimal | None = None

    @property
    def is_unusual(self) -> bool:
        """Whether the sender has to confirm the answer."""
        return self.kind not in {NoteKind.REPEATED, NoteKind.CORRECTED}


class CellAnswer(NamedTuple):
    """A number, or the reason why there is none."""

    number: Decimal | None = None
    missing: Missing = Missing.NO_DATA
    expected_on: dt.date | None = None
    notes: tuple[AnswerNote, ...] = ()

    @property
    def text(self) -> str:
        """The stored form, such as `75;corrected 69`."""
        if self.number is not None:
            notes = (kind if number is None else f"{kind} {number_text(number)}" for kind, number in self.notes)
            return ";".join([number_text(self.number), *notes])
        return f"{self.missing} {self.expected_on or ''}".strip()

    @classmethod
    def from_stored(cls, text: str) -> CellAnswer:
        """Return the answer with this stored form."""
        if not text[0].isalpha():
            number, *rest = text.split(";")
            notes = (AnswerNote(NoteKind(kind), *map(Decimal, other)) for kind, *other in map(str.split, rest))
            return cls(Decimal(number), notes=tuple(notes))
        missing, _, day = text.partition(" ")
        return cls(None, Missing(missing), dt.date.fromisoformat(day) if day else None)


@dataclass(slots=True)
class GridReply:
    """The answers and problems of a grid, by cell key. An empty cell is in neither."""

    answers: dict[str, CellAnswer] = field(default_factory=dict)
    problems: dict[str, AnswerProblem] = field(default_factory=dict)


def read_answer(typed: str, *, last: Decimal | None, today: dt.date, unit: str = "") -> CellAnswer | AnswerProblem:
    """Read a cell that is not empty. `last` is the number that "unchanged" repeats."""
    if len(typed) > MAX_LENGTH:
        return AnswerProblem.UNREADABLE
    text = canonical(typed).lower().strip("\"'“”")
    if (number := parse_figure(text, unit)) is not None:
        return CellAnswer(number) if _STORABLE.fullmatch(number_text(number)) else AnswerProblem.UNREADABLE
    if _UNCHANGED.fullmatch(text):
        return AnswerProblem.NO_LAST_VALUE if last is None else CellAnswer(last, notes=(AnswerNote(NoteKind.REPEATED),))
    if _NOT_COLLECTED.fullmatch(text):
        return CellAnswer(missing=Missing.NOT_COLLECTED)
    return CellAnswer() if is_blank_cell(text) or text == "no data" else _parse_expected_date(text, today)


def _parse_expected_date(text: str, today: dt.date) -> CellAnswer | AnswerProblem:
    """Parse an answer that gives the date on which the value is expected."""
    prefix = _EXPECTED.match(text)
    if not prefix and not _DATE_ALONE.fullmatch(text):  # a mistyped number must not pass as a date
        return AnswerProblem.UNREADABLE
    date = read_date_cell(text[prefix.end() :] if prefix else text)
    if date is not None and today <= date.last <= today + _MAX_WAIT:
        return CellAnswer(None, Missing.EXPECTED, date.last)
    return AnswerProblem.DATE if prefix else AnswerProblem.UNREADABLE


def read_reply(rows: Sequence[GridRow], cells: Mapping[str, str], default_answer: str, today: dt.date) -> GridReply:
    """Read a grid. `default_answer` fills the empty cells, and "unchanged" repeats the previous number."""
    reply = GridReply()
    for row in rows:
        last = row.last
        unit = canonical(row.measure.unit).lower()
        for key in row.cells.values():
            if not (typed := cells.get(key, "").strip() or default_answer.strip()):
                continue
            answer = read_answer(typed, last=last, today=today, unit=unit)
            if isinstance(answer, AnswerProblem):
                reply.problems[key] = answer
            else:
                reply.answers[key] = answer
                last = last if answer.number is None else answer.number
    return reply


def observations_of(
    rows: Sequence[GridRow], reply: GridReply, office: str, *, provisional: bool = False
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
            by_owner=row.measure.owner == office and AnswerNote(NoteKind.REPEATED) not in answer.notes,
        )
        for row in rows
        for period, key in row.cells.items()
        if (answer := reply.answers.get(key)) is not None
    }
