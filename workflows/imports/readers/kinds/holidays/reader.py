"""Reads holidays from office spreadsheets and iCalendar files, in any of their encodings.

Notes are skipped. The result has a `HolidayLine` for each day, whose `trouble` says why it cannot be used, if so. An
`Interpreter` records what the reader assumed, such as the year, and applies the user's corrections. The sheets of a
workbook can also be turned into text, so that a user can correct it on a page before it is read.
"""

from __future__ import annotations

import csv
import datetime as dt
import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice
from typing import Final

from saanphaen.workflows.core.calendar.shipped_holidays import NATION, is_non_government_holiday
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.core.typed_values.dates import month_number
from saanphaen.workflows.imports.readers.cells.preparation import prepare_cells
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, too_large
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.formats.delimited_text import read_text
from saanphaen.workflows.imports.readers.formats.format_detection import decode_if_text, open_file
from saanphaen.workflows.imports.readers.interpretation.choices import Choices, reads_hidden
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.kinds.holidays.context import HolidayTableContext
from saanphaen.workflows.imports.readers.kinds.holidays.headings import (
    FIELDS,
    field_of,
    find_holiday_tables,
    headed_tables,
)
from saanphaen.workflows.imports.readers.kinds.holidays.icalendar import read_occurrences, unfold_lines
from saanphaen.workflows.imports.readers.kinds.holidays.lines import AreaOf, HolidayLine, HolidayProblem, kind_named
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally, check_grand_totals
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.values.holiday_dates import read_days

__all__ = ["HolidayLine", "HolidayList", "HolidayProblem", "decode", "open_holidays", "read_holidays", "read_lines"]

_SHEET_HEADING: Final = re.compile(r"^=== (.+) ===[ \t]*\r?\n", re.MULTILINE)
"""Matches the heading above each sheet's lines. It is omitted if the only sheet has a default name."""
_DEFAULT_NAME: Final = re.compile(r"(?:sheet|table|แผ่น(?:งาน)?|ชีต) ?\d?|", re.IGNORECASE)
# Five digits that begin with 4 are an Excel serial date.
_NUMERIC_DATE: Final = re.compile(r"(?<!\d)(?:\d{1,2}[/.-]\d{1,2}[/.-]\d{2,4}|4\d{4}$)")
_WORD_AFTER_DAY: Final = re.compile(r"(?<!\d)\d{1,2}\s*([ก-๙][ก-๙.]*)")
_MAX_EMPTY_ROWS: Final = 1_000  # Empty rows are written too, so that line numbers match those in Excel.
MAX_LINES: Final = 5_000
_ENTRY_HEADINGS: Final = ("iCalendar entry", "Date", "End", "Name", "Status", "Kind", "Area", "Source", "Announced on")
# A "sentence" column holds the date and the name together, as in an announcement.
_HOLIDAY_TABLE: Final = TableKind(
    field_of=field_of,
    is_enough=lambda fields: {"date", "name"} <= set(fields) or "sentence" in fields,
    detect=find_holiday_tables,
    fields=FIELDS,
    required_field="date",
    single_fields=("name",),
)


@dataclass(frozen=True, slots=True)
class HolidayList:
    """The days of a file, and how it was read."""

    lines: Sequence[HolidayLine]
    findings: Sequence[ReaderFinding]
    interpretation: Interpretation


def decode(content: bytes) -> str:
    """Return the text of a file. A workbook or an HTML table is converted to CSV.

    Raises:
        FileUnreadable: The file is neither text nor a workbook.
    """
    from saanphaen.workflows.imports.readers.formats.html_tables import is_web_page

    text = decode_if_text(unfold_lines(content))
    return text_of_workbook(content) if text is None or is_web_page(text) else text


def open_holidays(content: bytes | str, *, with_hidden: bool = False) -> OpenedFile:
    """Return the sheets of a file or of typed text. An iCalendar file becomes one sheet with a row for each entry.

    Raises:
        FileUnreadable: The file cannot be opened.
    """
    from saanphaen.workflows.imports.readers.formats.html_tables import is_web_page

    if isinstance(content, bytes):
        text = decode_if_text(unfold_lines(content))
        return open_file(content, with_hidden=with_hidden) if text is None or is_web_page(text) else open_holidays(text)
    if content.lstrip().upper().startswith("BEGIN:VCALENDAR"):
        return OpenedFile([Sheet(name=None, rows=list(_entry_rows(content)))])
    return OpenedFile([replace(read_text(part)[0], name=name or None) for name, part in sheets_of_text(content)])


def read_holidays(
    content: bytes | OpenedFile, *, area_of: AreaOf, area: str | None = None, choices: Choices | None = None
) -> HolidayList:
    """Read a list of holidays.

    Args:
        content: A spreadsheet, a text or an iCalendar file.
        area_of: Finds the area that a word names.
        area: The area that the user selected for rows that name none. A title can narrow down the whole nation.
        choices: The user's corrections to the interpretation.

    Raises:
        FileUnreadable: The file is not a list of holidays, or has too many days.
    """
    opened = open_holidays(content, with_hidden=reads_hidden(choices)) if isinstance(content, bytes) else content
    if not any(sheet.rows for sheet in opened.sheets):
        raise FileUnreadable("Expected days off, but the file is empty.", reason=UnreadableReason.EMPTY)
    reading = interpret(opened, choices, partial(_read_sheets, area_of=area_of, area=area), has_figures=False)
    return HolidayList(reading.lines, reading.findings, reading.interpretation)


def read_lines(text: str, *, area_of: AreaOf, area: str = NATION) -> list[HolidayLine]:
    """Return the days that `read_holidays` proposes for a text."""
    return list(read_holidays(open_holidays(text), area_of=area_of, area=area).lines)


def _entry_rows(text: str) -> Iterator[SheetRow]:
    """Yield a heading row and then a row for each occurrence in an iCalendar text."""
    yield SheetRow(1, _ENTRY_HEADINGS)
    for number, entry in enumerate(islice(read_occurrences(text), MAX_LINES + 1), 2):
        flags = {
            HolidayProblem.CANCELLED: entry.cancelled,
            HolidayProblem.WORKED: entry.is_working_day,
            HolidayProblem.SOME_HOURS: entry.is_short,
        }
        status = next((str(trouble) for trouble, is_set in flags.items() if is_set), None)
        kind = kind_named(entry.custom_properties.get("kind", ""))
        custom_values = map(entry.custom_properties.get, ("area", "source", "announced_on"))
        yield SheetRow(
            number,
            [entry.number, entry.first, entry.last, entry.name, status, str(kind) if kind else None, *custom_values],
        )


def _read_sheets(
    opened: OpenedFile, interpreter: Interpreter, *, area_of: AreaOf, area: str | None
) -> Reading[HolidayLine]:
    """Read the holiday tables of all sheets. Tables are detected only in sheets that seem to list days."""
    from saanphaen.workflows.imports.readers.kinds.holidays.rows import HolidayReader

    findings: list[ReaderFinding] = []
    dated_sheet_names = {sheet.name for sheet in dated_sheets(opened.sheets)}

    def lines() -> Iterator[HolidayLine]:
        tallies = [RowTally(sheet, interpreter) for sheet in opened.sheets]
        for sheet, tally in zip(opened.sheets, tallies, strict=True):
            kind = (
                _HOLIDAY_TABLE if sheet.name in dated_sheet_names else replace(_HOLIDAY_TABLE, detect=lambda _sheet: [])
            )
            tables = sheet_tables(sheet, interpreter, kind)
            for table in tables:
                reader = HolidayReader(table, tally, HolidayTableContext(table, interpreter, area_of, area))
                yield from (
                    replace(line, sheet=sheet.name or "") if len(dated_sheet_names) > 1 else line
                    for line in reader.lines()
                )
                findings.extend(reader.findings)
            # Compare the rows with any count that the sheet states, such as "19 days".
            tally.check(tables, "วัน|รายการ|days")
        check_grand_totals(interpreter, tallies)

    return Reading(_with_repeats_marked(lines()), findings)


def _with_repeats_marked(parsed_lines: Iterator[HolidayLine]) -> list[HolidayLine]:
    """Mark duplicate holidays and observances that are working days, and enforce the line limit."""
    lines: list[HolidayLine] = []
    seen: set[tuple[dt.date, str, str]] = set()
    for line in parsed_lines:
        if len(lines) >= MAX_LINES:
            raise too_large(SizeLimit.DAYS, MAX_LINES)
        holiday = line.holiday
        if holiday is None or line.trouble:
            lines.append(line)
            continue
        key = (holiday.date, holiday.area, holiday.name)
        trouble: HolidayProblem | None = None
        if key in seen:
            trouble = HolidayProblem.REPEATED
        elif is_non_government_holiday(holiday.name):
            trouble = HolidayProblem.WORKED
        seen.add(key)
        lines.append(replace(line, trouble=trouble))
    return lines


def text_of_workbook(content: bytes) -> str:
    """Return the sheets of a workbook as CSV, with dates in the form 2027-04-13.

    Sheets without dates are omitted unless no sheet has any. Hidden and struck-out cells are omitted too.

    Raises:
        FileUnreadable: The file is not a workbook, or is damaged, password-protected or too large.
    """
    opened, _skipped = prepare_cells(open_file(content), Interpreter())
    dated = dated_sheets(opened.sheets)
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    for sheet in dated:
        if len(dated) > 1 or not _DEFAULT_NAME.fullmatch(sheet.name or ""):
            output.write(f"=== {sheet.name} ===\n")
        writer.writerows(_rows_as_text(sheet))
    return output.getvalue()


def dated_sheets(sheets: Sequence[Sheet]) -> list[Sheet]:
    """Return the sheets that seem to list days, or all non-empty sheets if none does."""
    filled = [sheet for sheet in sheets if sheet.rows]
    return [
        sheet
        for sheet in filled
        if any(_may_be_dated(format_cell_value(value)) for row in sheet.rows for value in row.values)
        or headed_tables(sheet)
    ] or filled


def sheets_of_text(text: str) -> Iterator[tuple[str, str]]:
    """Yield the name and text of each sheet. A text without sheet headings is one unnamed sheet."""
    headings = list(_SHEET_HEADING.finditer(text))
    if not headings or text[: headings[0].start()].strip():
        yield "", text
        return
    ends = [heading.start() for heading in headings[1:]] + [len(text)]
    for heading, end in zip(headings, ends, strict=True):
        yield heading[1], text[heading.end() : end]


def _may_be_dated(cell: str) -> bool:
    """Return whether a cell seems to contain a date, even in a sentence or in an unsupported format."""
    text = canonical(cell)
    return (
        bool(read_days(text))
        or _NUMERIC_DATE.search(text) is not None
        or any(map(month_number, _WORD_AFTER_DAY.findall(text)))
    )


def _rows_as_text(sheet: Sheet) -> list[list[str]]:
    """Return a sheet's rows as text, repeating a merged cell in each of its rows."""
    merged = filled_down(sheet)
    rows: list[list[str]] = []
    previous_number = 0
    for row in sheet.rows:
        rows += [[]] * min(row.number - previous_number - 1, _MAX_EMPTY_ROWS)
        values = (value or merged.get((row.number, column)) for column, value in enumerate(row.values))
        rows.append(
            [
                "" if column in sheet.hidden_columns else tidy(format_cell_value(value))
                for column, value in enumerate(values)
            ]
        )
        previous_number = row.number
    return rows
