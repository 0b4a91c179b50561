"""Finds the fiscal year and the date for which a table states its figures."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from workflows.core.fiscal_years import (
    FIRST_FISCAL_MONTH,
    calendar_year_of_month,
    common_fiscal_year,
    fiscal_quarter,
    to_buddhist_year,
)
from workflows.core.thai import canonical
from workflows.imports.readers.context import Title, titles_of
from workflows.imports.readers.interpretation.choices import Aspect, CellRef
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
_MONTH: Final = (
    r"(?:มกรา|กุมภา|มีนา|เมษา|พฤษภา|มิถุนา|กรก[ฎฏ]า|สิงหา|กันยา|ตุลา|พฤศจิกา|ธันวา)(?:คม|ยน|พันธ์)?"
    r"|(?:ม\.ค|ก\.พ|มี\.ค|เม\.ย|พ\.ค|มิ\.ย|ก\.ค|ส\.ค|ก\.ย|ต\.ค|พ\.ย|ธ\.ค)(?![ก-๙])\.?"
    r"|(?<![ก-๙])(?:มค|กพ|มีค|เมย|พค|มิย|กค|สค|กย|ตค|พย|ธค)(?![ก-๙])\.?"
    r"|(?i:\b(?:jan|feb|mar|apr|may|jun|jul|aug|sept?|oct|nov|dec)(?:uary|ruary|ch|il|e|y|ust|ember|ober)?(?![a-z]))"
)
_MONTH_WORD: Final = re.compile(_MONTH)
_MONTH_AND_YEAR: Final = re.compile(rf"(?:(?<![\d.])([0-3]?\d) ?)?({_MONTH})[ _-]*(?:พ\.ศ\. ?)?(\d{{4}}|\d\d)(?!\d)")
_NUMERIC_DAY: Final = re.compile(r"\d[./ -]\d\d?[./ -]\d")
_COMPACT_DAY: Final = re.compile(r"(?<!\d)(0[1-9]|[12]\d|3[01])(0[1-9]|1[0-2])((?:25)?[67]\d)(?!\d)")
_YEAR_AND_MONTH: Final = re.compile(r"(2[05]\d\d)[-_. ](0[1-9]|1[0-2])")
_BARE_YEAR: Final = re.compile(
    r"^(?!.*\d\d ?[-–] ?\d\d)(?:.*?(?<!\d)(25[5-9]\d)|.*?(?:งบ|[Qq][1-4])[ _.-]*([67]\d))(?!\d)"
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


class Period(NamedTuple):
    """What a table, a title or the name of a sheet states about its period."""

    year: int | None = None  # fiscal, C.E.
    day: dt.date | None = None
    month: int | None = None  # calendar month, if no day is known


def table_period(proposals: Proposals, paid: Sequence[Column], listed: set[int], wanted: int | None) -> Period:
    """Return the period from the titles and the sheet's name. `listed` holds the years that the rows name."""
    table = proposals.table
    titled, source = _of_titles(proposals, paid)
    named = _of_sheet_name(table.sheet.name or "")
    is_dated = bool(titled.day or titled.month)
    dated = titled if is_dated else named
    is_from_name = (not is_dated and bool(named.day or named.month)) or (source is None and bool(named.year))
    if is_from_name:
        source = CellRef(table.sheet.name)
    stated = titled.year or _year_of(titled) or _year_of(named)
    year = wanted if wanted in listed else max(listed, default=stated or wanted)
    day = dated.day or (month_end(year, dated.month) if year and dated.month else None)
    proposed = _period_text(year, dated.month, day if is_from_name else None)
    if year and wanted and year != wanted:
        value = proposals.ask(
            "other_progress_year", Aspect.PERIOD, proposed, source or table.heading_cell(0),
            text=str(to_buddhist_year(year)), other=str(to_buddhist_year(wanted)),
        )  # fmt: skip
    elif source and not listed and _disagree(titled, named):
        value = proposals.ask("two_progress_periods", Aspect.PERIOD, proposed, source)
    else:
        value = proposals.decide(Aspect.PERIOD, proposed, source or (table.heading_cell(0) if listed else None))
    return Period(year, day, None if day else dated.month) if value == proposed else _typed_period(value, dated.month)


def _of_titles(proposals: Proposals, paid: Sequence[Column]) -> tuple[Period, CellRef | None]:
    """Return the period in the titles and headings, and the first cell that states any of it."""
    table = proposals.table
    beside = [one for one in table.columns if not proposals.sample(one.at) and not one.field]
    titles = [title for title in titles_of(table) if title.source.row]
    titles += [Title(one.heading, proposals.heading_of(one)) for one in (*beside, *paid[-1:])]
    year = month = day = source = None
    for title, cell in titles:
        text = canonical(title[:300])
        year, day, month = year or named_year(text), day or _day_in(text), month or quarter_month(text)
        source = source or (cell if year or day or month else None)
    return Period(year, day, month), source


def _day_in(text: str) -> dt.date | None:
    dated = _DATE.search(text)
    told = read_cell(dated[1] if dated else text)
    return told.last if told and told.first.month == told.last.month else None


def _of_sheet_name(name: str) -> Period:
    """A name is short, so its year or month needs no word that announces it. Of a range, the end counts."""
    text = canonical(name)
    bare = _BARE_YEAR.search(text)
    year = named_year(text) or (read_year(f"ปี{bare[1] or bare[2]}") if bare else None)
    if quarter := quarter_month(text):
        return Period(year, month=quarter)
    if day := _day_in_name(text):
        return Period(named_year(text), day)
    months = (month_of(word) for word in reversed(_MONTH_WORD.findall(text)))
    return Period(year, month=next(filter(None, months), None))


def _day_in_name(text: str) -> dt.date | None:
    if found := _COMPACT_DAY.search(text):
        return _day_in("/".join(found.groups()))
    if found := _YEAR_AND_MONTH.fullmatch(text):
        year = read_year(found[1])
        return ToldDate.of_month(year, int(found[2])).last if year else None
    if dates := _MONTH_AND_YEAR.findall(text):
        return _day_in(" ".join(dates[-1]).strip())
    return _day_in(text) if _NUMERIC_DAY.search(text) else None


def _year_of(period: Period) -> int | None:
    return period.year or (common_fiscal_year(period.day) if period.day else None)


def _disagree(titled: Period, named: Period) -> bool:
    """Compare what both state. A title may give the day of the report, up to a month after its period."""
    year, other_year = _year_of(titled), _year_of(named)
    months = [period.month or (period.day.month if period.day else None) for period in (titled, named)]
    if titled.day and months[1] and (titled.day.month - months[1]) % 12 == 1:
        return False
    quarters = {fiscal_quarter(month) for month in months if month}
    return bool(year and other_year and year != other_year) or len(quarters) > 1


def _period_text(year: int | None, month: int | None, day: dt.date | None) -> str:
    """Return the value of the choice. It names the month of `day` unless the period is a quarter."""
    if month and not month % 3:
        return "-".join(filter(None, (str(year or ""), f"Q{fiscal_quarter(month)}")))
    if day:
        return f"{day.year}-{day.month:02}"
    return str(year or (f"M{month:02}" if month else "none"))


def _typed_period(value: str, stated_month: int | None) -> Period:
    """A year alone keeps the month or quarter that the file states."""
    year, _dash, part = value.partition("-")
    if not year.isdecimal():
        return Period()
    if not part:
        return Period(int(year), month_end(int(year), stated_month) if stated_month else None)
    month = quarter_month(part)
    day = month_end(int(year), month) if month else ToldDate.of_month(int(year), int(part)).last
    return Period(common_fiscal_year(day), day)
