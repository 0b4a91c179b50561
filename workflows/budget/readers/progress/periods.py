"""Finds the fiscal year and the date for which a table states its figures."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
from typing import Final

from workflows.core.fiscal_years import (
    FIRST_FISCAL_MONTH,
    calendar_year_of_month,
    common_fiscal_year,
    fiscal_quarter,
    to_buddhist_year,
)
from workflows.core.thai import canonical
from workflows.imports.readers.context import Title, titles_of
from workflows.imports.readers.interpretation.choices import Aspect
from workflows.imports.readers.tables import Column
from workflows.imports.readers.values.dates import ToldDate, month_of, read_cell
from workflows.imports.readers.values.years import read_year
from workflows.plans.content.project_reader.suggested_choices import Proposals

_QUARTER: Final = re.compile(r"(?:ไตรมาส(?:ที่)?|\bq(?:uarter)?) ?(?:[1-3] ?[-–] ?)?([1-4])(?!\d)", re.IGNORECASE)
_YEAR: Final = re.compile(
    r"(?:(?:ปี|เงินกัน|\bfy|fiscal year)(?:งบ|ประมาณ|[ .ฯพคศ]){0,12}|(?:ไตรมาส|\bq)\D{0,6}[1-4]/)"
    r"(\d{4}|\d\d)(?!\d| ?[-–] ?\d)",
    re.IGNORECASE,
)
_DATE: Final = re.compile(
    r"(?:ณ ?วันที่|(?<![ก-๙])ณ|ถึง(?:วันที่)?|เดือน|[Aa]s of) ?(\d{4}-\d\d-\d\d|.{3,28}?\d{2,4}(?![\d/.-]))"
)


def month_end(year: int, month: int) -> dt.date:
    """Return the last day of a calendar month within a fiscal year."""
    return ToldDate.of_month(calendar_year_of_month(year, month), month).last


def plain_number(text: str) -> str:
    """Write 2.569E+03 as 2569. A rounded number such as 2.57E+03 stays as it is, because it has lost a digit."""
    found = re.fullmatch(r"\d(?:\.(\d+))?[eE]\+?0*([0-3])", text)
    return f"{float(text):g}" if found and len(found[1] or "") >= int(found[2]) else text


def quarter_month(text: str) -> int | None:
    """Return the last month of the quarter that a text names."""
    found = _QUARTER.search(canonical(text))
    return (12, 3, 6, 9)[int(found[1]) - 1] if found else None


def named_year(text: str) -> int | None:
    """Return the fiscal year (C.E.) that a text names."""
    found = _YEAR.search(canonical(text))
    return read_year(f"ปี{found[1]}") if found else None


def in_time_order(columns: Sequence[Column]) -> list[Column]:
    """Return the columns from oldest to newest if each names its own day or year, and otherwise none."""
    days = {}
    for one in columns:
        dated, year = _DATE.search(canonical(one.heading)), named_year(one.heading)
        if dated and (told := read_cell(dated[1])) and told.first == told.last:
            days[told.last] = one
        elif year and not dated:
            days[month_end(year, FIRST_FISCAL_MONTH - 1)] = one
    return [days[day] for day in sorted(days)] if len(days) == len(columns) else []


def table_period(
    proposals: Proposals, paid: Sequence[Column], listed: set[int], wanted: int | None
) -> tuple[int | None, dt.date | None]:
    """Return the year and date from the titles. `listed` holds the years that the rows name."""
    table = proposals.table
    beside = [one for one in table.columns if not proposals.sample(one.at) and not one.field]
    titles = [*titles_of(table), *(Title(one.heading, proposals.heading_of(one)) for one in (*beside, *paid[-1:]))]
    year = month = day = source = None
    for title, cell in titles:
        text = canonical(title[:300])
        dated = _DATE.search(text)
        told = read_cell(dated[1] if dated else text)
        year = year or named_year(text)
        day = day or (told.last if told and told.first.month == told.last.month else None)
        month = month or quarter_month(text) or (month_of(text) if cell.row is None else None)
        source = source or (cell if year or day or month else None)
    year = wanted if wanted in listed else max(listed, default=year or (common_fiscal_year(day) if day else wanted))
    day = day or (month_end(year, month) if year and month else None)
    proposed = f"{year}-Q{fiscal_quarter(month)}" if year and month and not month % 3 else str(year or "none")
    if year and wanted and year != wanted:
        value = proposals.ask(
            "other_progress_year", Aspect.PERIOD, proposed, source or table.heading_cell(0),
            text=str(to_buddhist_year(year)), other=str(to_buddhist_year(wanted)),
        )  # fmt: skip
    else:
        value = proposals.decide(Aspect.PERIOD, proposed, source or (table.heading_cell(0) if listed else None))
    return (year, day) if value == proposed else _typed_period(value)


def _typed_period(value: str) -> tuple[int | None, dt.date | None]:
    year, _dash, part = value.partition("-")
    if not part:
        return (int(year) if year.isdecimal() else None), None
    month = quarter_month(part)
    day = month_end(int(year), month) if month else ToldDate.of_month(int(year), int(part)).last
    return common_fiscal_year(day), day
