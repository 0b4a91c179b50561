"""The year, month and area that titles, sheet names and group headings state for the holidays below them.

The holiday importer uses them to complete rows that give only a day. Each assumption goes through the `Interpreter`:
`decide` records it, `ask` also puts a question to the user, and both return the user's correction if there is one.
"""

from __future__ import annotations

import re
from dataclasses import replace
from functools import cached_property, partial
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.calendar.shipped_holidays import NATION
from saanphaen.workflows.core.fiscal_years import calendar_year_of_month
from saanphaen.workflows.core.thai import MONTHS, canonical
from saanphaen.workflows.core.typed_values.dates import month_number
from saanphaen.workflows.imports.readers.context import Title, titles_of
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.holidays.lines import AreaOf
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.as_of import AS_OF, ISSUED_ON
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.holiday_dates import (
    has_days,
    is_day_only,
    names_day,
    with_year,
)
from saanphaen.workflows.imports.readers.values.years import read_year_cell, split_years

_TITLE: Final = re.compile("วันหยุด|^ประกาศ|ปฏิทิน|holiday|calendar", re.IGNORECASE)
_FISCAL: Final = re.compile(r"ปีงบ|\bfy|fiscal", re.IGNORECASE)
# The date or number of the announcement itself, which must not be read as a holiday's date.
_ISSUE_DATE_OR_NUMBER: Final = re.compile(rf"(?:{AS_OF} ?วันที่|{ISSUED_ON}).*|ที่ ?\d+/\d{{4}}")
# A name after the Thai word for "province" or "region".
_AREA: Final = re.compile(r"(?=(?:จังหวัด|จ\.) ?([ก-๎]{3,20})|(ภาค[ก-๎]{3,20}))")
# "Except", "border", "upper" or "lower": the title means only a part of the area that it names.
_LIMITED: Final = re.compile("ยกเว้น ?(?:จังหวัด|ภาค)|ชายแดน|ตอนบน|ตอนล่าง")
_FILLER_PATTERN: Final = re.compile(r"ประจำ|เดือน|[\s\d()_,:-]+")
_MONTH_AND_DAY: Final = re.compile(r"([A-Za-z]+,? )?([A-Za-z]+)\.? (\d\d?(?: ?[-–] ?\d\d?)?)(?:st|nd|rd|th)?")
_PERIOD: Final = re.compile(r"(\d{4})(?:-(0[1-9]|1[0-2]))?")


def is_title(text: str) -> bool:
    """Return whether a text above the first holiday of a list without headings is a title."""
    text = _ISSUE_DATE_OR_NUMBER.sub("", canonical(text))
    return is_period(text) or bool((_TITLE.search(text) or text.startswith("จังหวัด")) and not names_day(text))


def is_period(text: str) -> bool:
    """Return whether a text is only a year, a month, or both."""
    years, rest = split_years(text)
    rest = rest.removeprefix("ประจำ").removeprefix("เดือน").strip()
    if not rest:
        return len(years) == 1 and not has_days(text)
    return " " not in rest and month_number(rest) is not None


def _months(text: str) -> list[int]:
    return [month for word in _FILLER_PATTERN.split(text) if word and (month := month_number(word))]


def _years(text: str) -> list[int]:
    date_range = read_date_cell(text) if _months(text) else None  # For example, เม.ย. 70 (April 2570).
    return [date_range.first.year] if date_range else split_years(text)[0]


class HolidayTableContext:
    """The context of one table. A choice is only made, and a question only asked, when a row needs it."""

    def __init__(self, table: SheetTable, interpreter: Interpreter, area_of: AreaOf, area: str | None) -> None:
        self._table = table
        self._interpreter = interpreter
        self._area_of = area_of
        self._given_area = area
        self._titles = [
            Title(_ISSUE_DATE_OR_NUMBER.sub("", canonical(text)), source) for text, source in titles_of(table)
        ]
        self._is_fiscal = next((bool(_FISCAL.search(text)) for text, _source in self._titles if _years(text)), False)
        self._year: int | None = None
        self._month: int | None = None
        self._area: str | None = None
        self._previous_year_and_month: tuple[int, int] | None = None  # the year and month of the last completed date
        self._january_year: int | None = None  # the year of a January that follows December

    def is_heading(self, text: str) -> bool:
        """Return whether a text alone in its row states the period or the area of the rows below it."""
        text = _ISSUE_DATE_OR_NUMBER.sub("", canonical(text))
        # A text that begins with "substitute holiday" is a holiday's name, not a heading.
        is_stated = is_title(text) and not text.startswith("วันหยุดชดเชย") and (_years(text) or self._areas(text))
        return bool(is_period(text) or self._area_of(text) or is_stated)

    def apply_heading(self, heading: str) -> None:
        """Apply a group heading to the rows that follow."""
        heading = _ISSUE_DATE_OR_NUMBER.sub("", canonical(heading))
        if len(years := _years(heading)) == 1:
            self._year = years[0]
            self._is_fiscal = _FISCAL.search(heading) is not None
        if not _months(heading) or years:
            self._previous_year_and_month = self._january_year = None
        self._month = next(iter(_months(heading)), self._month)
        self._area = next(iter(self._areas(heading)), self._area)

    def area(self, named: str) -> str | None:
        """Return the area of a row, or None if it names an unknown one."""
        return self._area_of(named) if named else self._area or self._table_area

    def complete_date(self, row: int, text: str, month: str = "", year: str = "") -> str:
        """Complete a date with the cells for its month and year, or else from the context."""
        self._year = read_year_cell(year) or next(iter(_years(month)), self._year)
        self._is_fiscal &= not year
        if month:
            number = int(month) if month.isdecimal() and len(month) <= len("12") else next(iter(_months(month)), 0)
            if not 0 < number <= len(MONTHS):
                return text
            self._month = number
        if (english := _MONTH_AND_DAY.fullmatch(text)) and month_number(english[2]):
            # Turn "April 13" into "13 April".
            text = english.expand(r"\1\3 \2")
        if is_day_only(text) and (context_month := self._month or self._period[1]):
            text = f"{text} {MONTHS[context_month - 1]}"
        return with_year(text, partial(self._year_of, row))

    def _year_of(self, row: int, month: int) -> int | None:
        """Return the calendar year of a month, asking the user if January directly follows December."""
        year = self._year or self._period[0]
        if year is None or self._is_fiscal:
            return year and calendar_year_of_month(year, month)
        if month != 1:
            self._january_year = None
        elif self._previous_year_and_month == (
            year,
            len(MONTHS),
        ):  # Either the next year begins, or the list starts again.
            sheet = self._table.sheet.name
            options = (str(year + 1), str(year))
            proposal = InterpretationChoice(
                aspect=Aspect.PERIOD,
                subject=str(row),
                sheet=sheet,
                value=options[0],
                origin=ChoiceOrigin.ASSUMED,
                source=CellRef(sheet, row),
                options=options,
            )
            self._january_year = read_year_cell(
                self._interpreter.ask(proposal, "holiday_january", row=str(row)).value[:4]
            )
        self._previous_year_and_month = (year, month)
        return self._january_year or year

    @cached_property
    def _period(self) -> tuple[int | None, int | None]:
        """The year and month in the table's titles. The user is asked if the year is unclear."""
        years = {year: source for text, source in self._titles for year in _years(text)}
        months = {month for text, _source in self._titles for month in _months(text)}
        suffix = f"-{min(months):02}" if len(months) == 1 else ""
        proposal = InterpretationChoice(
            aspect=Aspect.PERIOD,
            sheet=self._table.sheet.name,
            value=f"{next(iter(years))}{suffix}" if years else "",
            origin=ChoiceOrigin.FILE if years else ChoiceOrigin.ASSUMED,
            source=next(iter(years.values()), None),
        )
        # Among complete dates, one without a year is a typing error that its own row reports.
        texts = [
            _ISSUE_DATE_OR_NUMBER.sub("", " ".join(map(format_cell_value, row.values))) for row in self._table.rows
        ]
        has_dates = any(
            has_days(f"{text} {below}" if is_period(below) else text) for text, below in pairwise([*texts, ""])
        )
        is_clear = len(years) == 1 or (has_dates and not years)
        choice = self._interpreter.decide(proposal) if is_clear else self._interpreter.ask(proposal, "holiday_year")
        match = _PERIOD.fullmatch(choice.value)
        month = match[2] if match and match[2] else suffix[1:]
        return read_year_cell(match[1]) if match else None, int(month) if month else None

    @cached_property
    def _table_area(self) -> str | None:
        """The area of the whole table. The user is asked if it is ambiguous."""
        stated = {area: source for text, source in self._titles for area in self._areas(text)}
        selected = [self._given_area] if self._given_area and self._given_area != NATION else []
        areas = list(dict.fromkeys([*selected, *stated]))
        is_limited = not selected and any(_LIMITED.search(text) for text, _source in self._titles)
        if stated:
            origin = ChoiceOrigin.FILE
        elif selected:
            origin = ChoiceOrigin.USER
        else:
            origin = ChoiceOrigin.ASSUMED
        proposal = InterpretationChoice(
            aspect=Aspect.AREA,
            sheet=self._table.sheet.name,
            value=next(iter(areas), NATION),
            origin=origin,
            source=next(iter(stated.values()), None),
        )
        if is_limited or len(areas) > 1:
            doubtful = replace(proposal, value=NATION) if is_limited else replace(proposal, options=areas)
            return self._area_of(self._interpreter.ask(doubtful, "holiday_area").value)
        return self._area_of(self._interpreter.decide(proposal).value)

    def _areas(self, text: str) -> list[str]:
        """Return the areas that a title names. Thai has no space after a name, so the longest known prefix counts."""
        areas = [self._area_of(word) for word in (split_years(text)[1], *text.split()) if word]
        for name in map("".join, _AREA.findall(text)):
            prefixes = (self._area_of(name[:end]) for end in range(len(name), 2, -1))
            areas.append(next(filter(None, prefixes), None))
        return list(dict.fromkeys(filter(None, areas)))
