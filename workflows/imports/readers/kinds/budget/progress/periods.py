"""Finds the fiscal year and the date for which a table of a progress sheet states its figures.

The fiscal year runs from October to September. The patterns match Thai and English dates, whose years are usually in
the Buddhist era (2569, or 69 for short). `TableGuesses` shows the result in the import preview, where the user can
correct it.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from saanphaen.workflows.core.fiscal_years import (
    FIRST_FISCAL_MONTH,
    calendar_year_of_month,
    common_fiscal_year,
    fiscal_quarter,
    to_buddhist_year,
)
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import MONTH_NAME, PartialDate, month_number
from saanphaen.workflows.imports.readers.context import Title, titles_of
from saanphaen.workflows.imports.readers.figures import YEAR
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.kinds.budget.progress.table_dates import DateClue, narrowest_dates, note_clues
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetColumn
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.figure_dates import agreed_day, dates_of_figures
from saanphaen.workflows.imports.readers.values.years import read_year, short_year_of_sheet

_QUARTER: Final = re.compile(r"(?:ไตรมาส(?:ที่)?|\bq(?:uarter)?) ?(?:[1-3] ?[-–] ?)?([1-4])(?!\d)", re.IGNORECASE)
_YEAR: Final = re.compile(
    r"(?:(?:ปี|เงินกัน|\bfy|fiscal year)(?:งบ|ประมาณ|[ .ฯพคศ]){0,12}|(?:ไตรมาส|\bq)\D{0,6}[1-4]/)"
    r"(\d{4}|\d\d)(?!\d| ?[-–] ?\d)",
    re.IGNORECASE,
)
_MONTH_WORD: Final = re.compile(MONTH_NAME)
_MONTH_AND_YEAR: Final = re.compile(
    rf"(?:(?<![\d.])([0-3]?\d) ?)?({MONTH_NAME})[ _-]*(?:พ\.ศ\. ?)?(\d{{4}}|\d\d)(?!\d)"
)
# A date without separators, such as 310369.
_COMPACT_DAY: Final = re.compile(r"(?<!\d)(0[1-9]|[12]\d|3[01])(0[1-9]|1[0-2])((?:25)?[67]\d)(?!\d)")
_YEAR_AND_MONTH: Final = re.compile(r"(2[05]\d\d)[-_. ](0[1-9]|1[0-2])")
# A year such as 2569 or "Q2-69", unless it is part of a range.
_BARE_YEAR: Final = re.compile(
    r"^(?!.*\d\d ?[-–] ?\d\d)(?:.*?(?<!\d)(25[5-9]\d)|.*?(?:งบ|[Qq][1-4])[ _.-]*([67]\d))(?!\d)"
)


def month_end(year: int, month: int) -> dt.date:
    """Return the last day of a calendar month within a fiscal year."""
    return PartialDate.of_month(calendar_year_of_month(year, month), month).last


def plain_number(text: str) -> str:
    """Write 2.569E+03 as 2569. A rounded number such as 2.57E+03 stays as it is, because it has lost a digit."""
    match = re.fullmatch(r"\d(?:\.(\d+))?[eE]\+?0*([0-3])", text)
    return f"{float(text):g}" if match and len(match[1] or "") >= int(match[2]) else text


def quarter_month(text: str) -> int | None:
    """Return the last month of the quarter that a text names."""
    match = _QUARTER.search(canonical(text))
    return (12, 3, 6, 9)[int(match[1]) - 1] if match else None


def named_year(text: str) -> int | None:
    """Return the fiscal year (C.E.) that a text names."""
    match = _YEAR.search(canonical(text))
    return read_year(f"ปี{match[1]}") if match else None


def in_time_order(columns: Sequence[SheetColumn]) -> list[SheetColumn]:
    """Return the columns from oldest to newest if each names its own day or year, and otherwise none."""
    days = {}
    for column in columns:
        dates = dates_of_figures(column.heading)
        year = named_year(column.heading)
        if dates and dates[0].first == dates[0].last:
            days[dates[0].last] = column
        elif year and not dates:
            days[month_end(year, FIRST_FISCAL_MONTH - 1)] = column
    return [days[day] for day in sorted(days)] if len(days) == len(columns) else []


class ReportingPeriod(NamedTuple):
    """The reporting period that a table, a title or a sheet's name states."""

    year: int | None = None  # fiscal, C.E.
    day: dt.date | None = None
    month: int | None = None  # calendar month, if no day is known
    dates: Sequence[StatedDate] = ()  # the cells that give the day, or that disagree about it


def table_period(
    guesses: TableGuesses,
    paid_columns: Sequence[SheetColumn],
    notes: Sequence[Title],
    row_years: set[int],
    target_year: int | None,
    *,
    is_only_table: bool,
) -> ReportingPeriod:
    """Return the period of a table, and ask if its year is in doubt. `row_years` holds the years that the rows name.

    The only table of a file has no day if its dates conflict, and the user then enters one. Among several tables, the
    dates decide which figures are the newest, so their months must be settled by a question.
    """
    table = guesses.table
    titles = _titles(guesses, paid_columns)
    noted = note_clues(notes)
    sheet_period = _period_from_sheet_name(table.sheet.name or "")
    title_period, source = _period_from_titles(titles, noted, sheet_period)
    is_dated = bool(title_period.day or title_period.month)
    month = title_period.month if is_dated else sheet_period.month
    is_from_name = (not is_dated and bool(sheet_period.day or month)) or (source is None and bool(sheet_period.year))
    if is_from_name:
        source = CellRef(table.sheet.name)
    stated_year = _year_of(title_period) or _year_of(sheet_period)
    year = target_year if target_year in row_years else max(row_years, default=stated_year or target_year)

    def dates_in(fiscal_year: int | None) -> list[StatedDate]:
        return narrowest_dates(_stated_clues(titles, table.sheet.name, fiscal_year), noted)

    dates = dates_in(year)
    proposed = _period_text(year, month, sheet_period.day if is_from_name else None)
    rivals = [
        *_rival_years(guesses, ReportingPeriod(year, month=month), title_period, row_years),
        *_rival_headings(guesses, paid_columns, ReportingPeriod(None if row_years else year, month=month)),
    ]
    if target_year not in (None, year) or rivals:
        source = next((cell for text, cell in titles_of(table) if named_year(text[:300]) == year), source)
    clues = [Clue(proposed, *_support(guesses, notes, source, year if row_years else None)), *rivals]
    months = [Clue(_period_text(None, None, date.day), date.source, date.text) for date in dates]
    if year and target_year and year != target_year:
        target = _period_text(target_year, month, None)
        in_target_year = (date for date in dates if common_fiscal_year(date.day) == target_year)
        answer = guesses.ask_period(
            "other_progress_year",
            [*clues, *(Clue(target, date.source, date.text) for date in in_target_year)],
            target,
            text=str(to_buddhist_year(year)),
            other=str(to_buddhist_year(target_year)),
        )
    elif rivals:
        answer = guesses.weigh(Aspect.PERIOD, clues, "two_progress_periods")
    elif not is_only_table and len({clue.value for clue in months}) > 1:
        proposed = months[0].value
        answer = guesses.ask_period("two_progress_periods", months, proposed)
    else:
        answer = guesses.decide(Aspect.PERIOD, proposed, source or (table.heading_cell(0) if row_years else None))
    if answer != proposed or guesses.is_chosen_by_user(Aspect.PERIOD):
        year, dates = _chosen_period(answer, dates_in, table.sheet.name)
    day = agreed_day(dates) if is_only_table else max((date.day for date in dates), default=None)
    return ReportingPeriod(year, day, None if dates or answer != proposed else month, dates)


def _stated_clues(titles: Sequence[Title], sheet: str | None, year: int | None) -> list[DateClue]:
    """Return the dates in the titles and the sheet's name. A quarter, or a month without a year, lies in `year`."""
    clues = []
    for title in titles:
        clues += [DateClue(date, title) for date in dates_of_figures(title.text)]
        if year and (month := quarter_month(title.text[:300])):
            clues.append(DateClue(_quarter(year, month), title))
    name = Title(sheet or "", CellRef(sheet))
    month = _period_from_sheet_name(name.text).month
    if year and month:
        is_quarter = quarter_month(name.text) is not None
        date = _quarter(year, month) if is_quarter else PartialDate.of_month(calendar_year_of_month(year, month), month)
        clues.append(DateClue(date, name))
    elif not month and (named_date := _date_in_name(canonical(name.text))):
        clues.append(DateClue(named_date, name))
    return clues


def _quarter(year: int, last_month: int) -> PartialDate:
    return PartialDate(month_end(year, last_month - 2).replace(day=1), month_end(year, last_month))


def _rival_years(
    guesses: TableGuesses, proposed: ReportingPeriod, title_period: ReportingPeriod, row_years: set[int]
) -> list[Clue]:
    """Return the titles, and the sheet's name, that speak for another year than the proposed one.

    If the rows name their years, only a year that none of them has is a contradiction.
    """
    clues = []
    for text, cell in titles_of(guesses.table):
        if cell.row:
            period = ReportingPeriod(named_year(text[:300]), month=quarter_month(text[:300]))
        elif title_period.year and (year := short_year_of_sheet(text, title_period.year, guesses.table.title_texts)):
            period = ReportingPeriod(year)
        else:
            period = _period_from_sheet_name(text)
        last_month = period.month or (period.day and period.day.month)
        # The title of a sheet for September may give the day of the report, which is in the next fiscal year.
        is_report_day = (
            not cell.row and title_period.day and last_month and (title_period.day.month - last_month) % 12 == 1
        )
        if row_years:
            differs = period.year is not None and period.year not in row_years
        else:
            differs = _year_of(period) not in (None, proposed.year) and not is_report_day
        if differs:
            month = period.month or (None if period.day else proposed.month)
            clues.append(Clue(_period_text(_year_of(period), month, period.day), cell, text))
    return clues


def _rival_headings(
    guesses: TableGuesses, paid_columns: Sequence[SheetColumn], proposed: ReportingPeriod
) -> list[Clue]:
    """Return the latest heading of payments if all of them name other years than the proposed one.

    The year of a month or of carried-over money (เงินกัน) need not be the fiscal year of the report.
    """
    columns = {}
    for column in paid_columns:
        period = _period_from_sheet_name(column.heading)
        if not period.year or _MONTH_WORD.search(column.heading) or period.day or "เงินกัน" in column.heading:
            return []
        columns[period.year] = column
    if not columns or not proposed.year or proposed.year in columns:
        return []
    latest = columns[max(columns)]
    return [Clue(_period_text(max(columns), proposed.month, None), guesses.heading_of(latest), latest.heading)]


def _support(
    guesses: TableGuesses, notes: Sequence[Title], source: CellRef | None, row_year: int | None
) -> tuple[CellRef, str]:
    """Return the cell and text from which the proposed period comes."""
    table = guesses.table
    if row_year:
        column = [*table.columns_with_field(YEAR), *table.columns_with_field("month"), 0][0]
        return table.heading_cell(column), str(to_buddhist_year(row_year))
    texts = {guesses.heading_of(column): column.heading for column in table.columns}
    texts |= {cell: text for text, cell in (*titles_of(table), *notes)}
    cell = source or table.heading_cell(0)
    return cell, texts.get(cell, "")


def _titles(guesses: TableGuesses, paid_columns: Sequence[SheetColumn]) -> list[Title]:
    """Return the titles and the last heading of payments. Without a dated title, one may be in the header row."""
    table = guesses.table
    titles = [title for title in titles_of(table) if title.source.row]
    is_dated = any(dates_of_figures(text) or quarter_month(text[:300]) for text, _cell in titles)
    unused = (column for column in table.columns if not (is_dated or column.field or guesses.sample(column.at)))
    return titles + [Title(column.heading, guesses.heading_of(column)) for column in (*unused, *paid_columns[-1:])]


def _period_from_titles(
    titles: Sequence[Title], noted: Sequence[DateClue], sheet_period: ReportingPeriod
) -> tuple[ReportingPeriod, CellRef | None]:
    """Return the first year, day and quarter in the titles, and the first cell that states any of them.

    A note gives the day only if it lies in the stated quarter, so that the day of a late report moves no year.
    """
    year = month = day = source = None
    for text, cell in titles:
        year = year or named_year(text[:300])
        day = day or next((date.last for date in dates_of_figures(text)), None)
        month = month or quarter_month(text[:300])
        source = source or (cell if year or day or month else None)
    stated_month = month or sheet_period.month or (sheet_period.day and sheet_period.day.month)
    for date, note in noted:
        if not day and (not stated_month or fiscal_quarter(stated_month) == fiscal_quarter(date.last.month)):
            day, source = date.last, source or note.source
    return ReportingPeriod(year, day, month), source


def _period_from_sheet_name(name: str) -> ReportingPeriod:
    """Return the period in a sheet's name. If the name gives a range, its end is used.

    Names are short, so a year or month is accepted without an introducing word.
    """
    text = canonical(name)
    bare = _BARE_YEAR.search(text)
    year = named_year(text) or (read_year(f"ปี{bare[1] or bare[2]}") if bare else None)
    if quarter := quarter_month(text):
        return ReportingPeriod(year, month=quarter)
    if date := _date_in_name(text):
        return ReportingPeriod(named_year(text), date.last)
    months = (month_number(word) for word in reversed(_MONTH_WORD.findall(text)))
    return ReportingPeriod(year, month=next(filter(None, months), None))


def _date_in_name(text: str) -> PartialDate | None:
    if match := _COMPACT_DAY.search(text):
        return read_date_cell("/".join(match.groups()))
    if match := _YEAR_AND_MONTH.fullmatch(text):
        year = read_year(match[1])
        return PartialDate.of_month(year, int(match[2])) if year else None
    if dates := _MONTH_AND_YEAR.findall(text):
        return read_date_cell(" ".join(dates[-1]).strip())
    return next(iter(dates_of_figures(text)), None)


def _year_of(period: ReportingPeriod) -> int | None:
    return period.year or (common_fiscal_year(period.day) if period.day else None)


def _period_text(year: int | None, month: int | None, day: dt.date | None) -> str:
    """Format a period as the value of an import choice: a quarter, or else a month or a year."""
    if month and not month % 3:
        return "-".join(filter(None, (str(year or ""), f"Q{fiscal_quarter(month)}")))
    if day:
        return f"{day.year}-{day.month:02}"
    return str(year or (f"M{month:02}" if month else "none"))


def _chosen_period(
    value: str, dates_in: Callable[[int], list[StatedDate]], sheet: str | None
) -> tuple[int | None, list[StatedDate]]:
    """Return the fiscal year of the period that the user entered, and the dates that fit it.

    A year alone keeps the dates that are not before it. A month or quarter keeps its own dates, or gives its end.
    """
    digits, _dash, part = value.partition("-")
    if not digits.isdecimal():
        return None, []
    year = int(digits)
    if not part:
        return year, [date for date in dates_in(year) if common_fiscal_year(date.day) >= year]
    month = quarter_month(part)
    period = _quarter(year, month) if month else PartialDate.of_month(year, int(part))
    year = common_fiscal_year(period.last)
    within = [date for date in dates_in(year) if period.first <= date.day <= period.last]
    return year, within or [StatedDate(period.last, CellRef(sheet), "")]
