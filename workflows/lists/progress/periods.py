"""Finds the fiscal year and the date for which a table states its figures."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

from workflows.lists.context import Title, titles_of
from workflows.lists.interpretation.choices import Aspect
from workflows.lists.progress.headings import PAID
from workflows.lists.projects.proposals import Proposals
from workflows.lists.values.dates import ToldDate, month_of, read_cell
from workflows.lists.values.years import read_year
from workflows.thai import BUDDHIST_ERA, canonical

OCTOBER: Final = 10
_QUARTER: Final = re.compile(r"(?:ไตรมาส(?:ที่)?|\bq(?:uarter)?) ?(?:[1-3] ?[-–] ?)?([1-4])(?!\d)", re.IGNORECASE)
_YEAR: Final = re.compile(
    r"(?:(?:ปี|\bfy|fiscal year)(?:งบ|ประมาณ|[ .ฯพคศ]){0,12}|(?:ไตรมาส|\bq)\D{0,6}[1-4]/)(\d{4}|\d\d)(?!\d| ?[-–] ?\d)",
    re.IGNORECASE,
)
_DATE: Final = re.compile(
    r"(?:ณ ?วันที่|(?<![ก-๙])ณ|ถึง(?:วันที่)?|เดือน|[Aa]s of) ?(\d{4}-\d\d-\d\d|.{3,28}?\d{2,4}(?![\d/.-]))"
)


def fiscal_year_of(day: dt.date) -> int:
    """Return the fiscal year (C.E.) of a day."""
    return day.year + (day.month >= OCTOBER)


def month_end(year: int, month: int) -> dt.date:
    """Return the last day of a calendar month within a fiscal year."""
    return ToldDate.of_month(year - (month >= OCTOBER), month).last


def quarter_month(text: str) -> int | None:
    """Return the last month of the quarter that a text names."""
    found = _QUARTER.search(canonical(text))
    return (12, 3, 6, 9)[int(found[1]) - 1] if found else None


def table_period(proposals: Proposals, listed: set[int], wanted: int | None) -> tuple[int | None, dt.date | None]:
    """Return the year and date from the titles. `listed` holds the years that the rows name."""
    table = proposals.table
    beside = [one for one in table.columns if not proposals.sample(one.at) and not one.field]
    paid = [one for one in table.columns if one.field == PAID and proposals.sample(one.at)][-1:]
    titles = [*titles_of(table), *(Title(one.heading, proposals.heading_of(one)) for one in (*beside, *paid))]
    year = month = day = source = None
    for title, cell in titles:
        text = canonical(title[:300])
        named, dated = _YEAR.search(text), _DATE.search(text)
        told = read_cell(dated[1] if dated else text)
        year = year or (read_year(f"ปี{named[1]}") if named else None)
        day = day or (told.last if told and told.first.month == told.last.month else None)
        month = month or quarter_month(text) or (month_of(text) if cell.row is None else None)
        source = source or (cell if year or day or month else None)
    year = wanted if wanted in listed else max(listed, default=year or (fiscal_year_of(day) if day else wanted))
    day = day or (month_end(year, month) if year and month else None)
    proposed = f"{year}-Q{month % 12 // 3 + 1}" if year and month and not month % 3 else str(year or "none")
    if year and wanted and year != wanted:
        value = proposals.ask(
            "other_progress_year", Aspect.PERIOD, proposed, source or table.heading_cell(0),
            text=str(year + BUDDHIST_ERA), other=str(wanted + BUDDHIST_ERA),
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
    return fiscal_year_of(day), day
