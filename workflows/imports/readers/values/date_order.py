"""Decides once per imported column whether 2/11/2026 is 2 November or 11 February.

The `Interpreter` records the decision, and asks the user if the evidence is doubtful or conflicting.

The evidence, strongest first: a part over 12 or a fitting weekday; a Buddhist year, Thai digits or dots (day first);
AM or PM (month first); chronological order; another date column. Without evidence the day comes first, but an English
heading or American timestamps make it a question.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum, IntEnum, auto
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import is_buddhist, read_date
from saanphaen.workflows.core.typed_values.weekdays import weekday_in
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.sheets import CellRef, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable

_NUMERIC: Final = re.compile(r"(?<![\d/.:])(?<!\d{4}-(?=\d\d?-))(\d\d?) ?([-/. ]) ?(\d\d?) ?\2 ?(\d{4}|\d\d)(?![\d:])")
_AM_PM: Final = re.compile(r"\d ?[AP]M\b", re.IGNORECASE)
_TIMESTAMP: Final = re.compile(r"\d \d\d?:\d\d(?!.*น\.)")  # Thai forms put a comma before the time
_THAI: Final = re.compile("[ก-๙]")
_MONTHS: Final = 12
_MIN_DAYS: Final = 3  # The sequence of fewer dates is no evidence.
_MIN_SPAN_RATIO: Final = 4


class DatePattern(Enum):
    """The pattern that the dates in a kind of list are expected to follow."""

    ANY = auto()
    SORTED = auto()  # They are usually in chronological order.
    MONTHLY = auto()  # Each may be the first day of its month.
    CLUSTERED = auto()  # They also lie within a few weeks.


class _Strength(IntEnum):
    """How strong the evidence for a date order is, from the weakest to the strongest."""

    DEFAULT = auto()
    DOUBTFUL = auto()
    LIKELY = auto()
    CONFLICTING = auto()
    PROVEN = auto()


@dataclass(frozen=True, slots=True)
class _Date:
    row: int
    cell: str
    # The match of `_NUMERIC`. Its groups are the first number, the separator, the second number and the year.
    parts: re.Match[str]

    def read(self, *, month_first: bool) -> dt.date | None:
        return read_date(self.parts[0], month_first=month_first)

    @property
    def is_ambiguous(self) -> bool:
        first = int(self.parts[1])
        second = int(self.parts[3])
        return first != second and max(first, second) <= _MONTHS


@dataclass(frozen=True, slots=True)
class _Guess:
    strength: _Strength
    date: _Date
    month_first: bool = False


def month_first_columns(
    table: SheetTable,
    columns: Iterable[int],
    interpreter: Interpreter,
    pattern: DatePattern = DatePattern.ANY,
    weekdays: Mapping[int | None, Mapping[int, str]] | None = None,
) -> set[int]:
    """Decide the date order of some columns, and return those that put the month first.

    A column without evidence of its own follows the column with the best evidence, so a table asks only once.
    `weekdays` holds, for a date column, the cells of its weekday column by row.
    """
    headings = {column.at: column.heading for column in table.columns}
    guesses = {}
    for position in columns:
        if dates := _dates(
            (row.number, format_cell_value(row.values[position])) for row in table.rows if position < len(row.values)
        ):
            guesses[position] = _guess(dates, headings.get(position, ""), pattern, (weekdays or {}).get(position, {}))
    decided: dict[int, InterpretationChoice] = {}
    for position, guess in sorted(guesses.items(), key=lambda item: -item[1].strength):
        choice = InterpretationChoice(
            aspect=Aspect.DATE_ORDER,
            value="mdy" if guess.month_first else "dmy",
            sheet=table.sheet.name,
            subject=table.subject(position),
            origin=ChoiceOrigin.FILE if guess.strength > _Strength.DOUBTFUL else ChoiceOrigin.ASSUMED,
            source=CellRef(table.sheet.name, guess.date.row, position),
            options=("dmy", "mdy"),
        )
        if decided and guess.strength < _Strength.LIKELY:
            best = next(iter(decided.values()))
            decided[position] = interpreter.decide(replace(choice, value=best.value, source=best.source))
        elif guess.strength in {_Strength.DOUBTFUL, _Strength.CONFLICTING}:
            decided[position] = interpreter.ask(
                choice, "date_order", column=column_to_letters(position), text=guess.date.parts[0]
            )
        else:
            decided[position] = interpreter.decide(choice)
    return {position for position, choice in decided.items() if choice.value == "mdy"}


def writes_month_first(texts: Iterable[str]) -> bool:
    """Return whether pasted dates put the month first. Without good evidence, the day comes first."""
    dates = _dates(enumerate(texts))
    guess = _guess(dates, "", DatePattern.ANY, {}) if dates else None
    return guess is not None and guess.month_first and guess.strength >= _Strength.LIKELY


def _dates(cells: Iterable[tuple[int, str]]) -> list[_Date]:
    first_rows: dict[str, int] = {}
    for row, text in cells:
        first_rows.setdefault(text, row)
    return [_Date(row, text, match) for text, row in first_rows.items() for match in _NUMERIC.finditer(canonical(text))]


def _guess(dates: Sequence[_Date], heading: str, pattern: DatePattern, weekdays: Mapping[int, str]) -> _Guess:
    """Guess the date order of one column, and rate the strength of the evidence."""
    example = next((date for date in dates if date.is_ambiguous), None)
    is_thai = all(is_buddhist(int(date.parts[4])) or not date.cell[:1].isascii() for date in dates)
    proofs: dict[bool | None, list[_Date]] = {False: [], True: [], None: []}
    for date in dates:
        proofs[_only_order(date, weekdays.get(date.row) or date.cell)].append(date)
    day_first = proofs[False]
    month_first = proofs[True]
    if example and month_first and bool(day_first) != is_thai:
        # A single month-first date in a Thai list may be a typo.
        is_month_first = len(month_first) > max(len(day_first), 1 if is_thai else 0)
        return _Guess(_Strength.CONFLICTING, example, is_month_first)
    if day_first or month_first:
        is_month_first = len(month_first) > len(day_first)
        return _Guess(_Strength.PROVEN, proofs[is_month_first][0], is_month_first)
    if example is None:
        return _Guess(_Strength.DEFAULT, dates[0])
    if is_thai or example.parts[2] == ".":
        return _Guess(_Strength.LIKELY, example)
    return _guess_from_style(example, heading, _month_first_by_sequence(dates, pattern))


def _only_order(date: _Date, weekday_text: str) -> bool | None:
    """Return whether the month comes first, if only one order gives a real day with the stated weekday."""
    if not date.is_ambiguous:
        first = int(date.parts[1])
        second = int(date.parts[3])
        return second > first if min(first, second) <= _MONTHS < max(first, second) else None
    weekday = weekday_in(weekday_text)
    if weekday is None or _NUMERIC.search(date.parts.string, 0, date.parts.start()):
        return None
    fits = [order for order in (False, True) if (day := date.read(month_first=order)) and day.weekday() == weekday]
    return fits[0] if len(fits) == 1 else None


def _guess_from_style(example: _Date, heading: str, sequence: bool | None) -> _Guess:  # noqa: FBT001
    """Weigh the signs of an American export against what the sequence of the dates suggests."""
    if _AM_PM.search(example.cell):
        strength = _Strength.DOUBTFUL if sequence is False else _Strength.LIKELY
        return _Guess(strength, example, month_first=sequence is not False)
    is_english = bool(heading) and not _THAI.search(heading)
    is_timestamp = _TIMESTAMP.search(example.cell) is not None
    is_export = is_english or is_timestamp
    if sequence is not None:
        return _Guess(_Strength.DOUBTFUL if sequence and not is_export else _Strength.LIKELY, example, sequence)
    return _Guess(_Strength.DOUBTFUL if is_export else _Strength.DEFAULT, example, is_english and is_timestamp)


def _month_first_by_sequence(dates: Sequence[_Date], pattern: DatePattern) -> bool | None:
    """Return whether the month comes first, if only one order makes the dates clustered or chronological."""
    distinct = {date.parts[0]: date for date in dates}.values()
    readings = [[day for date in distinct if (day := date.read(month_first=order))] for order in (False, True)]
    if pattern is DatePattern.ANY or not all(readings):
        return None
    is_enough = len(distinct) >= _MIN_DAYS
    if pattern is DatePattern.MONTHLY:
        for is_month_first, days in zip((False, True), readings, strict=True):
            if all(day.day == 1 for day in days):
                return is_month_first
        return None
    if pattern is DatePattern.CLUSTERED:
        day_first, month_first = (max(days) - min(days) for days in readings)
        if _MIN_SPAN_RATIO * day_first < month_first:
            return False
        if _MIN_SPAN_RATIO * month_first < day_first and is_enough:
            return True
    is_sorted = [days == sorted(days) for days in readings]
    return is_sorted[1] if is_enough and is_sorted[0] != is_sorted[1] else None
