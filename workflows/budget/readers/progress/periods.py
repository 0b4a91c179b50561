"""Finds the fiscal year and the date for which a table of a progress sheet states its figures.

The fiscal year runs from October to September. The patterns match Thai and English dates, whose years are usually in
the Buddhist era (2569, or 69 for short). `TableGuesses` shows the result in the import preview, where the user can
correct it.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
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
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, CellRef
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.tables import SheetColumn
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.years import read_year, short_year_of_sheet
from saanphaen.workflows.plans.content.project_reader.suggested_choices import TableGuesses

# Words for a project, a contract or an allotment, which has a date of its own.
_OTHER_SUBJECT: Final = r"โครงการ|สัญญา|จัดสรร|อนุมัติ"
# A note that dates the data or their source system, or begins with a date.
_DATING_NOTE: Final = re.compile(
    r"\W*(?:หมายเหตุ\W*)?(?:\d[.)] ?)?"
    rf"(?:(?:(?:แหล่ง)?ที่มา\W*(?:ข้อมูล|ระบบ|GFMIS)|ข้อมูล|(?:ระบบ ?)?GFMIS|data)(?:(?!{_OTHER_SUBJECT}).){{0,60}}?"
    rf"|(?!.*(?:{_OTHER_SUBJECT})))(?:ณ|as of) ?(?:วันที่|\d)",
    re.IGNORECASE,
)
_QUARTER: Final = re.compile(r"(?:ไตรมาส(?:ที่)?|\bq(?:uarter)?) ?(?:[1-3] ?[-–] ?)?([1-4])(?!\d)", re.IGNORECASE)
_YEAR: Final = re.compile(
    r"(?:(?:ปี|เงินกัน|\bfy|fiscal year)(?:งบ|ประมาณ|[ .ฯพคศ]){0,12}|(?:ไตรมาส|\bq)\D{0,6}[1-4]/)"
    r"(\d{4}|\d\d)(?!\d| ?[-–] ?\d)",
    re.IGNORECASE,
)
_DATE: Final = re.compile(
    r"(?:ณ ?วันที่|(?<![ก-๙])ณ|ถึง(?:วันที่)?|เดือน|[Aa]s of) ?(\d{4}-\d\d-\d\d|.{3,28}?\d{2,4}(?![\d/.-]))"
)
_MONTH_WORD: Final = re.compile(MONTH_NAME)
_MONTH_AND_YEAR: Final = re.compile(
    rf"(?:(?<![\d.])([0-3]?\d) ?)?({MONTH_NAME})[ _-]*(?:พ\.ศ\. ?)?(\d{{4}}|\d\d)(?!\d)"
)
_NUMERIC_DAY: Final = re.compile(r"\d[./ -]\d\d?[./ -]\d")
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
        date_match = _DATE.search(canonical(column.heading))
        year = named_year(column.heading)
        if date_match and (date_range := read_date_cell(date_match[1])) and date_range.first == date_range.last:
            days[date_range.last] = column
        elif year and not date_match:
            days[month_end(year, FIRST_FISCAL_MONTH - 1)] = column
    return [days[day] for day in sorted(days)] if len(days) == len(columns) else []


class ReportingPeriod(NamedTuple):
    """The reporting period that a table, a title or a sheet's name states."""

    year: int | None = None  # fiscal, C.E.
    day: dt.date | None = None
    month: int | None = None  # calendar month, if no day is known


def table_period(
    guesses: TableGuesses,
    paid_columns: Sequence[SheetColumn],
    notes: Sequence[Title],
    row_years: set[int],
    target_year: int | None,
) -> ReportingPeriod:
    """Return the period from the titles and the sheet's name, and ask if they contradict each other or the rows.

    `row_years` holds the years that the rows name. A note such as "ข้อมูล ณ วันที่ …" (as of) can supply the day, but
    never replaces a stated period.
    """
    table = guesses.table
    title_period, source = _period_from_titles(guesses, paid_columns)
    sheet_period = _period_from_sheet_name(table.sheet.name or "")
    noted_days = _noted_days(notes)
    for note, noted in noted_days.items():
        if _supplies_day(noted, title_period, sheet_period):
            title_period = title_period._replace(day=noted)
            source = source or note.source
    is_dated = bool(title_period.day or title_period.month)
    dated_period = title_period if is_dated else sheet_period
    is_from_name = (not is_dated and bool(sheet_period.day or sheet_period.month)) or (
        source is None and bool(sheet_period.year)
    )
    if is_from_name:
        source = CellRef(table.sheet.name)
    stated_year = title_period.year or _year_of(title_period) or _year_of(sheet_period)
    year = target_year if target_year in row_years else max(row_years, default=stated_year or target_year)
    day = dated_period.day or (month_end(year, dated_period.month) if year and dated_period.month else None)
    proposed = _period_text(year, dated_period.month, day if is_from_name else None)
    rival_notes = {
        Clue(_period_text(common_fiscal_year(noted), None, noted), note.source, note.text): noted
        for note, noted in noted_days.items()
        if day and _note_conflicts(noted, day)
    }
    rivals = [
        *_rival_clues(guesses, ReportingPeriod(year, day, dated_period.month), title_period, row_years),
        *_rival_headings(guesses, paid_columns, ReportingPeriod(None if row_years else year, month=dated_period.month)),
        *rival_notes,
    ]
    if target_year not in (None, year) or any(rival.value[:4] != proposed[:4] for rival in rivals):
        source = next((cell for text, cell in titles_of(table) if named_year(text[:300]) == year), source)
    clues = [Clue(proposed, *_support(guesses, notes, source, year if row_years else None)), *rivals]
    if year and target_year and year != target_year:
        target = _period_text(target_year, dated_period.month, None)
        dates = _dates_in_year(guesses, target_year)
        answer = guesses.ask_period(
            "other_progress_year",
            [*clues, *(Clue(target, cell, text) for text, cell in dates)],
            target,
            text=str(to_buddhist_year(year)),
            other=str(to_buddhist_year(target_year)),
        )
    elif rivals:
        answer = guesses.weigh(Aspect.PERIOD, clues, "two_progress_periods")
    else:
        answer = guesses.decide(Aspect.PERIOD, proposed, source or (table.heading_cell(0) if row_years else None))
    if answer == proposed:
        return ReportingPeriod(year, day, None if day else dated_period.month)
    chosen_day = next((noted for clue, noted in rival_notes.items() if clue.value == answer), None)
    return _parse_period(answer, ReportingPeriod(day=chosen_day) if chosen_day else dated_period)


def _noted_days(notes: Sequence[Title]) -> dict[Title, dt.date]:
    """Return the notes that date the whole table, with their days."""
    texts = {note: canonical(note.text[:300]) for note in notes}
    return {note: day for note, text in texts.items() if _DATING_NOTE.match(text) and (day := _day_in(text))}


def _supplies_day(noted: dt.date, title_period: ReportingPeriod, sheet_period: ReportingPeriod) -> bool:
    """Return whether the titles give no day, and the note's day is in the month or quarter that is stated."""
    if title_period.day:
        return False
    stated = title_period if title_period.month else sheet_period
    if stated.day:
        return _months_between(stated.day, noted) == 0
    if not stated.month:
        return True
    is_same_year = stated.year in (None, common_fiscal_year(noted))
    return is_same_year and fiscal_quarter(noted.month) == fiscal_quarter(stated.month)


def _note_conflicts(noted: dt.date, day: dt.date) -> bool:
    """Return whether a note names another month. A report on a whole month may be made in the next one."""
    is_month_end = day == PartialDate.of_month(day.year, day.month).last
    return _months_between(day, noted) not in ((0, 1) if is_month_end else (0,))


def _months_between(first: dt.date, last: dt.date) -> int:
    return 12 * (last.year - first.year) + last.month - first.month


def _dates_in_year(guesses: TableGuesses, year: int) -> list[Title]:
    """Return the titles that give a date within a fiscal year."""
    dated = ((title, _day_in(canonical(title.text[:300]))) for title in titles_of(guesses.table))
    return [title for title, day in dated if day and common_fiscal_year(day) == year]


def _rival_clues(
    guesses: TableGuesses, proposed: ReportingPeriod, title_period: ReportingPeriod, row_years: set[int]
) -> list[Clue]:
    """Return the titles, and the sheet's name, that speak for another period than the proposed one.

    If the rows name their years, only a year that none of them has is a contradiction.
    """
    clues = []
    for text, cell in titles_of(guesses.table):
        if cell.row:
            period = ReportingPeriod(named_year(text[:300]), month=quarter_month(text[:300]))
            differs = period.year not in (None, proposed.year) or period.month not in (None, title_period.month)
        else:
            period = _period_from_sheet_name(text)
            titles = guesses.table.title_texts
            if title_period.year and (short_year := short_year_of_sheet(text, title_period.year, titles)):
                period = ReportingPeriod(short_year)
            differs = _periods_conflict(title_period, period)
        if row_years:
            differs = period.year is not None and period.year not in row_years
        if differs:
            month = period.month or (None if period.day else proposed.month)
            clues.append(Clue(_period_text(_year_of(period) or proposed.year, month, period.day), cell, text))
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


def _period_from_titles(
    guesses: TableGuesses, paid_columns: Sequence[SheetColumn]
) -> tuple[ReportingPeriod, CellRef | None]:
    """Return the period in the titles and headings, and the first cell that states any of it."""
    table = guesses.table
    empty_columns = [column for column in table.columns if not guesses.sample(column.at) and not column.field]
    titles = [title for title in titles_of(table) if title.source.row]
    titles += [Title(column.heading, guesses.heading_of(column)) for column in (*empty_columns, *paid_columns[-1:])]
    year = month = day = source = None
    for title, cell in titles:
        text = canonical(title[:300])
        year = year or named_year(text)
        day = day or _day_in(text)
        month = month or quarter_month(text)
        source = source or (cell if year or day or month else None)
    return ReportingPeriod(year, day, month), source


def _day_in(text: str) -> dt.date | None:
    match = _DATE.search(text)
    date_range = read_date_cell(match[1] if match else text)
    return date_range.last if date_range and date_range.first.month == date_range.last.month else None


def _period_from_sheet_name(name: str) -> ReportingPeriod:
    """Return the period in a sheet's name. If the name gives a range, its end is used.

    Names are short, so a year or month is accepted without an introducing word.
    """
    text = canonical(name)
    bare = _BARE_YEAR.search(text)
    year = named_year(text) or (read_year(f"ปี{bare[1] or bare[2]}") if bare else None)
    if quarter := quarter_month(text):
        return ReportingPeriod(year, month=quarter)
    if day := _day_in_name(text):
        return ReportingPeriod(named_year(text), day)
    months = (month_number(word) for word in reversed(_MONTH_WORD.findall(text)))
    return ReportingPeriod(year, month=next(filter(None, months), None))


def _day_in_name(text: str) -> dt.date | None:
    if match := _COMPACT_DAY.search(text):
        return _day_in("/".join(match.groups()))
    if match := _YEAR_AND_MONTH.fullmatch(text):
        year = read_year(match[1])
        return PartialDate.of_month(year, int(match[2])).last if year else None
    if dates := _MONTH_AND_YEAR.findall(text):
        return _day_in(" ".join(dates[-1]).strip())
    return _day_in(text) if _NUMERIC_DAY.search(text) else None


def _year_of(period: ReportingPeriod) -> int | None:
    return period.year or (common_fiscal_year(period.day) if period.day else None)


def _periods_conflict(title_period: ReportingPeriod, sheet_period: ReportingPeriod) -> bool:
    """Return whether the title and the sheet's name state different years or quarters.

    A title may give the date of the report, which can be in the month after its period.
    """
    year = _year_of(title_period)
    other_year = _year_of(sheet_period)
    months = [period.month or (period.day.month if period.day else None) for period in (title_period, sheet_period)]
    if title_period.day and months[1] and (title_period.day.month - months[1]) % 12 == 1:
        return False
    quarters = {fiscal_quarter(month) for month in months if month}
    return bool(year and other_year and year != other_year) or len(quarters) > 1


def _period_text(year: int | None, month: int | None, day: dt.date | None) -> str:
    """Format a period as the value of an import choice: a quarter, or else a month or a year."""
    if month and not month % 3:
        return "-".join(filter(None, (str(year or ""), f"Q{fiscal_quarter(month)}")))
    if day:
        return f"{day.year}-{day.month:02}"
    return str(year or (f"M{month:02}" if month else "none"))


def _parse_period(value: str, stated: ReportingPeriod) -> ReportingPeriod:
    """Parse the period that the user entered.

    A year alone keeps the file's month or quarter, and a date that is not before that year. A month or quarter keeps a
    date that lies within it.
    """
    year, _dash, part = value.partition("-")
    if not year.isdecimal():
        return ReportingPeriod()
    if not part:
        if stated.day:
            return ReportingPeriod(int(year), stated.day if common_fiscal_year(stated.day) >= int(year) else None)
        return ReportingPeriod(int(year), month_end(int(year), stated.month) if stated.month else None)
    month = quarter_month(part)
    day = month_end(int(year), month) if month else PartialDate.of_month(int(year), int(part)).last
    first = (month_end(int(year), month - 2) if month else day).replace(day=1)
    return ReportingPeriod(common_fiscal_year(day), stated.day if stated.day and first <= stated.day <= day else day)
