"""Finds the holiday tables of a sheet: by their headings, as the sentences of an announcement, or by their cells."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import pairwise, starmap
from typing import Final

from saanphaen.workflows.core.thai import MONTHS, tidy
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.weekdays import WEEKDAY
from saanphaen.workflows.imports.readers.cells.ticks import are_marks
from saanphaen.workflows.imports.readers.kinds.holidays.context import is_title
from saanphaen.workflows.imports.readers.kinds.holidays.lines import kind_named, read_date_spans
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable, find_tables, plain_heading
from saanphaen.workflows.imports.readers.values.holiday_dates import is_day_only, read_days, split_sentence, with_year
from saanphaen.workflows.imports.readers.values.years import read_year_cell

_ENDS_WITH_NUMBER: Final = re.compile(r"[^\d\s]\s\d{1,2}$")
_NUMBER_IS_PART_OF_NAME: Final = re.compile(r"(?:(?<!วัน)ที่|ร\.|[a-zA-Z])\s\d{1,2}$")  # "รัชกาลที่ 5", "Day 2"
_LEAP_YEAR: Final = 2028
_HEADINGS_BY_FIELD: Final[Mapping[str, tuple[str, ...]]] = {
    "date": (
        "date",
        "วันที่",
        "วันเดือนปี",
        "วันเดือน",
        "startdate",
        "start",
        "เริ่ม",
        "วันที่เริ่ม",
        "วันที่เริ่มต้น",
        "ตั้งแต่วันที่",
        "ตรงกับวันที่",
        "วดป",
    ),
    "end": ("enddate", "end", "ถึงวันที่", "วันที่สิ้นสุด"),
    "start_time": ("starttime", "เวลาเริ่ม", "เวลาเริ่มต้น"),
    "end_time": ("endtime", "เวลาสิ้นสุด"),
    "name": (
        "name",
        "ชื่อ",
        "ชื่อวันหยุด",
        "วันหยุด",
        "วันหยุดราชการ",
        "ชื่อวันหยุดราชการ",
        "รายการ",
        "subject",
        "summary",
        "title",
        "holiday",
        "holidaydescriptionthai",
        "holidayname",
        "เรื่อง",
        "หัวเรื่อง",
        "วันสำคัญ",
        "เนื่องใน",
        "รายละเอียด",
    ),
    "kind": ("kind", "type", "ประเภท", "ชนิด"),
    "area": ("area", "พื้นที่", "จังหวัด", "ภาค"),
    "source": ("source", "ที่มา", "มติ", "มติคณะรัฐมนตรี", "มติครม", "อ้างอิง"),
    "remark": ("หมายเหตุ", "remark", "remarks", "note"),
    "announced_on": ("announcedon", "announced", "วันที่ประกาศ", "ประกาศเมื่อ"),
    "weekday": ("วัน", "ตรงกับวัน", "weekday", "day", "dayofweek"),
    "month": ("เดือน", "month"),
    "year": ("ปี", "พศ", "ปีพศ", "year"),
    "status": ("สถานะ", "status"),
    "number": ("ลำดับ", "ลำดับที่", "ที่", "no"),
    "entry": ("icalendarentry",),
}
_WEEKDAYS: Final = re.compile(rf"\(?{WEEKDAY}(?: ?(?:[-–,]|ถึง|และ|to|and)? ?{WEEKDAY}){{0,6}}\)?")
_FIELD_BY_HEADING: Final = {word: name for name, words in _HEADINGS_BY_FIELD.items() for word in words}
# A "kind_tick" column is headed by a kind of holiday and holds check marks. A "sentence" holds both date and name.
FIELDS: Final = (*_HEADINGS_BY_FIELD, "kind_tick", "sentence")


def field_of(heading: str) -> str | None:
    """Return the field that a column holds, given its normalised heading."""
    return _FIELD_BY_HEADING.get(heading)


def headed_tables(sheet: Sheet) -> list[SheetTable]:
    """Return the tables whose headings name a date and a holiday."""
    return find_tables(sheet, field_of, lambda fields: "name" in fields and not {"date", "weekday"}.isdisjoint(fields))


def find_holiday_tables(sheet: Sheet) -> list[SheetTable]:
    """Return the holiday tables of a sheet."""
    tables = headed_tables(sheet)
    if tables or not sheet.rows:
        return [*map(with_inferred_columns, tables)]
    rows = [visible_texts(sheet, row) for row in sheet.rows]
    title_count = next((index for index, texts in enumerate(rows) if len(texts) != 1 or not is_title(texts[0])), 0)
    titles = [(CellRef(sheet.name, row.number), rows[index][0]) for index, row in enumerate(sheet.rows[:title_count])]
    sentences = (split_sentence(_with_placeholder_year(join_into_sentence(texts))) for texts in rows[title_count:])
    is_text = not any(map(_has_date_cell, rows)) and any(sentences)
    columns = (
        [SheetColumn(0, "", "sentence")] if is_text else _guess_columns(replace(sheet, rows=sheet.rows[title_count:]))
    )
    return [SheetTable(sheet=sheet, columns=columns, rows=sheet.rows[title_count:], titles=titles)]


def with_inferred_columns(table: SheetTable) -> SheetTable:
    """Find the columns of check marks. Of several columns for one field, keep the one whose heading fits best."""
    rank = {word: index for index, word in enumerate(_FIELD_BY_HEADING)}
    columns = []
    used_fields = set[str | None]()
    for column in sorted(table.columns, key=lambda column: rank.get(plain_heading(column.heading), len(rank))):
        texts = [
            text
            for row in table.rows
            if column.at < len(row.values) and (text := format_cell_value(row.values[column.at]))
        ]
        field = column.field
        if field == "weekday" and "date" not in used_fields:
            field = "date"
        if column.levels and kind_named(column.levels[-1]) and are_marks(texts):
            field = "kind_tick"
        elif column.is_hidden or field in used_fields:
            field = None
        used_fields.add(field)
        columns.append(replace(column, field=field))
    return replace(table, columns=sorted(columns, key=lambda column: column.at))


def visible_texts(sheet: Sheet, row: SheetRow) -> list[str]:
    """Return the visible texts of a row."""
    return [
        text
        for index, cell in enumerate(row.values)
        if index not in sheet.hidden_columns and (text := tidy(format_cell_value(cell)))
    ]


def join_into_sentence(texts: Sequence[str]) -> str:
    """Restore a line of text that was split into cells."""
    # A list number such as "1." is not followed by a comma.
    return (
        f"{texts[0]} {', '.join(texts[1:])}"
        if texts[1:] and re.fullmatch(r"\(?\d+[.)]", texts[0])
        else ", ".join(texts)
    )


def _with_placeholder_year(text: str) -> str:
    """Supply any year, so that a date without one is recognised."""
    return with_year(text, lambda _month: _LEAP_YEAR)


def _has_date_cell(cells: Sequence[str]) -> bool:
    """Return whether a date has a cell of its own.

    A sentence that was split at the commas in a list of days, such as `งานประจำปี 12, 14 พฤษภาคม`, does not count.
    """
    if any(starmap(_is_day_and_month, pairwise(cells))):
        return True
    if len(cells) <= 1 or (_ENDS_WITH_NUMBER.search(cells[0]) and not _NUMBER_IS_PART_OF_NAME.search(cells[0])):
        return False
    # `split_sentence` returns a date and a name. A date cell has no name.
    return any(
        read_date_spans(text) and not (split_sentence(text) or ("", ""))[1]
        for text in map(_with_placeholder_year, cells)
    )


def _is_day_and_month(day: str, month: str) -> bool:
    return month in MONTHS and is_day_only(day)


def _guess_columns(sheet: Sheet) -> list[SheetColumn]:
    """Guess the columns of a table without headings, from where most dates and most names appear."""
    dates = Counter[int]()
    names = Counter[int]()
    weekdays = Counter[int]()
    months = Counter[int]()
    years = Counter[int]()
    for row in sheet.rows:
        for index, (left, text) in enumerate(pairwise(["", *(tidy(format_cell_value(cell)) for cell in row.values)])):
            if index in sheet.hidden_columns:
                continue
            if _is_day_and_month(left, text) and not any(
                read_days(_with_placeholder_year(format_cell_value(cell))) for cell in row.values
            ):
                dates[index - 1] += 1
                months[index] += 1
            elif left in MONTHS and read_year_cell(text):
                years[index] += 1
            elif read_days(_with_placeholder_year(text)) or read_date(text, month_first=True):
                dates[index] += 1
            elif any(map(str.isalpha, text)):
                (weekdays if _WEEKDAYS.fullmatch(text) else names)[index] += 1
    fields = {max(sorted(dates), key=dates.__getitem__, default=0): "date"}
    for field, counts in (("month", months), ("year", years), ("name", names), ("weekday", weekdays)):
        if unassigned_indexes := sorted(counts.keys() - fields.keys()):
            fields[max(unassigned_indexes, key=counts.__getitem__)] = field
    return [SheetColumn(index, "", field) for index, field in sorted(fields.items())]
