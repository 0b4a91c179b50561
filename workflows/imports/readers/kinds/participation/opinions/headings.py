"""Finds the tables in an opinion list, and decides which field each column holds.

A column is recognised by its heading, which can be a form's question, or else by its cells. `column.at` is a column's
index. A tick column stands for one option, such as a sector, and has a tick in the rows that chose it.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.email_lists import mentions_address
from saanphaen.workflows.imports.readers.cells.ticks import are_marks
from saanphaen.workflows.imports.readers.kinds.participation.opinions.ratings import is_closed_question, is_rating
from saanphaen.workflows.imports.readers.kinds.participation.opinions.sender_names import is_full_name
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import CHANNEL_VOCABULARY, SECTORS
from saanphaen.workflows.imports.readers.personal_numbers import personal_number_kind_of_heading
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import (
    SheetColumn,
    SheetTable,
    find_tables,
    guessed_tables,
    plain_heading,
    table_below,
)

RECEIVED = "received"
SECTOR = "sector"
# The part of the plan that the opinion concerns.
ABOUT = "about"
TEXT = "text"
CHANNEL = "way"
NUMBER = "number"
EXPORT_REFERENCE = "mark"
COUNT = "count"
OTHER = "other"
NAME = "name"
CONTACT = "contact"
RATING: Final = "rating"
PLACEHOLDERS: Final = {NAME: NAME_PLACEHOLDER, CONTACT: "[ไม่แสดงที่อยู่]"}
"""The placeholders that a stored sheet has in the columns that identify a sender."""
TICK_COLUMN_FIELDS: Final = {f"{field}_tick": field for field in (SECTOR, CHANNEL, ABOUT, RATING)}
"""Maps each kind of tick column to its field. The heading of a ticked column is the field's value."""
FIELDS: Final = (
    TEXT,
    RECEIVED,
    SECTOR,
    ABOUT,
    CHANNEL,
    RATING,
    *TICK_COLUMN_FIELDS,
    NAME,
    CONTACT,
    NUMBER,
    EXPORT_REFERENCE,
)
IMPORTED_FIELDS: Final = frozenset({TEXT, RECEIVED, SECTOR, ABOUT, CHANNEL, EXPORT_REFERENCE})
PLAN_PART: Final = re.compile(r"(?:ประเด็น(?:การพัฒนา)?|ยุทธศาสตร์|บท)\s*(?:ที่)?\s*\d[^\]]*")
_OPTION_TESTS: Final[Sequence[Callable[[str], object]]] = (
    SECTORS.exact_match,
    CHANNEL_VOCABULARY.exact_match,
    PLAN_PART.match,
    is_rating,
)
"""For each entry of `TICK_COLUMN_FIELDS`, a function that recognises its headings."""
# Matches a heading that asks what, why or how, such as `ควรปรับปรุงอะไร` (what should be improved), but not one that asks
# for personal details, such as `what is your name`.
_OPEN_QUESTION: Final = re.compile(
    r"(?!.*(?:ชื่อ|ติดต่อ|ที่อยู่|อาชีพ|ตำแหน่ง|หน่วยงานของ|name|address|contact|occupation))"
    r".*(?:อย่างไร|อะไร|เหตุใด|ทำไม|\b(?:what|why|how)\b)",
    re.IGNORECASE,
)
_OPINION: Final = "(?:ความ(?:คิด)?เห็น|ข้อคิดเห็น|ข้อเสนอ(?:แนะ)?|ข้อสังเกต|คำแนะนำ|ความต้องการ|ข้อกังวล)"
_SUBJECT: Final = "เรื่อง|ประเด็น(?:การพัฒนา|ยุทธศาสตร์)?|หัวข้อ|หมวด|ด้าน|เกี่ยวกับ|(?:ชื่อ)?โครงการ|ส่วนของ(?:ร่าง)?แผน"
_QUESTION_START: Final = "^(?:ท่าน|คุณ|โปรด|กรุณา)"
_HEADING_PATTERNS: Final = (  # The first match decides. Headings are compared without spaces and punctuation.
    (EXPORT_REFERENCE, "^(?:รหัสในทะเบียน|idintheregister|registerid)$"),
    (NUMBER, "^(?:ลำดับ(?:ที่)?|ที่|ข้อ(?:ที่)?|เลขที่(?:รับ)?|no|id)$"),
    (COUNT, "^(?:จำนวน|ร้อยละ|ความถี่|count)"),
    (OTHER, "^(?:หมายเหตุ|ระดับ|คะแนน|ผลการ|คำชี้แจง|คำตอบ|เหตุผล|การดำเนิน|วัน.*(?:เกิด|ชี้แจง)|ชื่อเรื่องที่ตอบ|topicofthe)"),
    (OTHER, f"^{_OPINION}(?:ของ)?(?:เจ้าหน้าที่|ฝ่ายเลขา)|^ประเภท(?:ของ)?{_OPINION}|^เห็นด้วย.*ไม่"),
    (CONTACT, "^(?:ที่อยู่|บ้านเลขที่|อีเมล|e?mail|address|ชื่อผู้ใช้|username)"),
    (CONTACT, "^(?:line$|ไลน์$|lineid|idline|ไอดีไลน์|ชื่อไลน์|(?:ช่องทาง|ข้อมูล)(?:การ)?ติดต่อ)"),
    (NAME, "^(?:คำนำหน้า)?ชื่อ(?:$|.*สกุล|ผู้|ตัว$|จริง|เล่น|ของท่าน|ไม่|ถ้า)|^(?:นาม)?สกุล$|^รายชื่อ"),
    (NAME, "^(?:full|first|last|sur|your)?name$"),
    (NAME, f"^ผู้(?:เสนอ|ให้|แสดง|ตอบ|ส่ง|พูด|แจ้ง|กรอก|บันทึก)(?:{_OPINION}|ข้อมูล|แบบ.*)?$|^(?:speaker|respondent)$"),
    (RECEIVED, r"^(?:(?:ลง|รับ)?วัน(?:ที่|เดือน|(?:และ)?เวลา|รับ)\D*|วดป\D*)$"),
    (RECEIVED, "^(?:(?:การ)?ประทับเวลา|(?:รับ|ส่ง)?เมื่อ|เวลา(?:ที่ส่ง|เริ่มต้น))$"),
    (RECEIVED, "^(?:date|timestamp|received(?!via)|submitted|submi(?:t|ssion)(?:date|time)|starttime)"),
    (SECTOR, "^(?:ภาคส่วน|ภาค$|กลุ่ม(?:$|ผู้(?:ให้|ตอบ|แสดง|เสนอ|มีส่วน))|(?:ประเภท|สถานะ|สถานภาพ)(?:ของ)?(?:ผู้|หน่วยงาน))"),
    (SECTOR, f"^sector|ภาคส่วน(?:ใด)?$|{_QUESTION_START}.*(?:ภาคส่วน|ในฐานะ|กลุ่มใด)"),
    (CHANNEL, "^(?:ช่องทาง|วิธี(?:การ)?(?:รับ|ส่ง)|(?:รับ|ส่ง)(?:ทาง|ผ่าน)|way$|channel|howitcame|receivedvia)"),
    (TEXT, f"^ประเด็น(?:ปัญหา(?:และ)?)?{_OPINION}"),
    (ABOUT, f"^(?:{_SUBJECT}|หรือ)+(?:$|ที่\\D|ใน(?:ร่าง)?แผน)|{_QUESTION_START}.*(?:เรื่อง|ประเด็น|ด้าน|หัวข้อ)(?:ใด|อะไร|ไหน)"),
    (ABOUT, f"^(?:about|topic|subject|issue|partofthedraft|{_OPINION}(?:ต่อ|เรื่อง|เกี่ยวกับ))$"),
    (
        TEXT,
        f"^(?:สรุป|รายละเอียด|เนื้อหา|สาระสำคัญ|ข้อความ|ปัญหา|และ|ของ)*{_OPINION}|{_QUESTION_START}.*(?:{_OPINION}|อยาก|ต้องการ)",
    ),
    (TEXT, "^(?:ข้อความ|รายละเอียด|เนื้อหา|สาระสำคัญ|(?:สภาพ)?ปัญหา(?:ที่พบ)?|text|message)$"),
    (TEXT, "^สิ่งที่(?:อยาก|ต้องการ|เสนอ)|^(?:your)?(?:opinion|comment|suggestion|feedback)"),
    (TEXT, "^(?:doyouhave|please|any|other|additional|further|general).*(?:opinion|comment|suggestion|feedback)"),
    (NAME, f"{_QUESTION_START}.*ชื่อ(?:$|.*สกุล|ของท่าน)|yourname$|^(?:ผู้ร้อง(?:เรียน)?|เสนอโดย)$"),
)
_COMPILED_HEADINGS: Final = tuple((field, re.compile(pattern)) for field, pattern in _HEADING_PATTERNS)
_SAMPLE_ROWS: Final = 200  # the number of rows from which a column's field is inferred
_MIN_AVERAGE_LENGTH: Final = 15  # of opinions, in characters


def tables_of(sheet: Sheet) -> list[SheetTable]:
    """Return the lists of opinions in a sheet."""
    tables = (
        find_tables(sheet, field_of, is_enough, _is_data_row)
        or _single_column_tables(sheet)
        or _tables_by_content(sheet)
    )
    return [table for table in map(with_inferred_columns, tables) if table.columns_with_field(TEXT)]


def with_inferred_columns(table: SheetTable) -> SheetTable:
    """Refine the meaning of a table's columns by their cells."""
    inferred = _with_open_questions(_infer_fields_from_cells(_with_ticks(table)))
    if inferred.columns_with_field(TEXT):
        return inferred

    def is_only_text(column: SheetColumn) -> bool:
        is_plain = column.field == RATING and re.fullmatch(_OPINION, plain_heading(column.heading))
        # A column that is simply headed "opinion" is used as the text after all, unless it holds numbers.
        return bool(is_plain) and not _majority_matches(_column_texts(table, column.at), str.isdecimal)

    return replace(
        inferred,
        columns=[replace(column, field=TEXT) if is_only_text(column) else column for column in inferred.columns],
    )


def partly_closed_questions(table: SheetTable) -> dict[int, str]:
    """Return the headings of the text columns that hold mostly ratings, if the table has other text columns."""
    text_columns = [column for column in table.columns if column.at in table.columns_with_field(TEXT)]
    headings = {
        column.at: column.heading
        for column in text_columns
        if not column.is_chosen and _majority_matches(_column_texts(table, column.at), is_rating)
    }
    return headings if len(headings) < len(text_columns) else {}


def _with_open_questions(table: SheetTable) -> SheetTable:
    """Add the free-text questions with unknown headings, and the reason for a rating if there is no other text."""
    needs_reason = not table.columns_with_field(TEXT) and any(
        RATING in {column.field, TICK_COLUMN_FIELDS.get(column.field or "")} for column in table.columns
    )

    def is_open(column: SheetColumn) -> bool:
        if needs_reason and "เหตุผล" in column.heading:
            return True
        if column.field is not None or not _OPEN_QUESTION.match(column.heading):
            return False
        texts = _column_texts(table, column.at)
        return sum(map(len, set(texts))) > _MIN_AVERAGE_LENGTH * sum(len(text) > 1 for text in texts) > 0

    return replace(
        table, columns=[replace(column, field=TEXT) if is_open(column) else column for column in table.columns]
    )


def field_of(heading: str) -> str | None:
    """Return the field of a column, given its normalised heading."""
    question = heading.lstrip("0123456789")
    return next((field for field, pattern in _COMPILED_HEADINGS if pattern.search(question)), None)


def is_enough(fields: Collection[str]) -> bool:
    """Return whether these fields are enough to identify an opinion list."""
    return TEXT in fields and len(set(fields) - {COUNT}) > 1


def _is_data_row(row: SheetRow) -> bool:
    """Return whether a row holds data instead of headings.

    One cell cannot decide this: an opinion may begin like a heading, and ไลน์ is both a heading and a channel.
    """
    texts = [text for value in row.values if (text := format_cell_value(value).strip())]
    is_dated = any(isinstance(value, dt.date) for value in row.values) or any(map(read_date, texts))
    is_known = any(
        SECTORS.exact_match(text) or CHANNEL_VOCABULARY.exact_match(text) or is_full_name(text) for text in texts
    )
    if len(texts) == 1 or is_dated or texts[0].rstrip(".").isdecimal():
        return True
    if any(
        len(set(filter(None, map(vocabulary.exact_match, texts)))) > 1 for vocabulary in (SECTORS, CHANNEL_VOCABULARY)
    ):
        return not any(field_of(plain_heading(text)) == TEXT for text in texts)  # the headings of tick columns
    return is_known and len({field_of(plain_heading(text)) for text in texts} - {None, TEXT, ABOUT, OTHER}) <= 1


def _single_column_tables(sheet: Sheet) -> list[SheetTable]:
    """Return the table of a sheet that has only one column, with texts below a heading."""
    filled = {
        column_index
        for row in sheet.rows
        for column_index, value in enumerate(row.values)
        if format_cell_value(value).strip()
    }
    if len(filled) != 1:
        return []
    (column_index,) = filled
    texts = [format_cell_value(row.values[column_index]) for row in sheet.rows[:5]]
    headings = [(len(text), index) for index, text in enumerate(texts) if field_of(plain_heading(text)) == TEXT]
    return [
        replace(
            table_below(sheet, field_of, range(sheet.rows[index].number, sheet.rows[index].number + 1)),
            columns=[SheetColumn(column_index, texts[index], TEXT)],
        )
        for _length, index in sorted(headings)[:1]
    ]


def unheaded_tables(sheet: Sheet) -> list[SheetTable]:
    """Return the table of a sheet whose headings are missing or unknown, whether or not it holds opinions."""
    first = next((row for row in sheet.rows if sum(value is not None for value in row.values) > 1), None)
    if first is None:
        return []
    bare = table_below(sheet, field_of, range(0))
    return [*map(with_inferred_columns, [bare] if _is_data_row(first) else guessed_tables(sheet, field_of))]


def sender_tables(sheet: Sheet) -> list[SheetTable]:
    """Return every table that may identify senders, such as an attendance list."""
    tables = tables_of(sheet)
    first = min(
        (number for table in tables for number in (*table.header_rows, *(row.number for row in table.rows))), default=0
    )
    above = replace(sheet, rows=[row for row in sheet.rows if row.number < first]) if tables else sheet
    name_tables = find_tables(above, field_of, lambda fields: NAME in fields, _is_data_row)
    tables = [*tables, *map(with_inferred_columns, name_tables)] or unheaded_tables(sheet)
    if tables or not sheet.rows:
        return tables
    heading_indexes = (
        index
        for index, row in enumerate(sheet.rows)
        if field_of(plain_heading(format_cell_value(row.values[-1]))) == NAME
    )
    return [
        SheetTable(
            sheet=sheet,
            columns=[SheetColumn(len(sheet.rows[index].values) - 1, "", NAME)],
            rows=sheet.rows[index + 1 :],
        )
        for index in islice(heading_indexes, 1)
    ] or [with_inferred_columns(table_below(sheet, field_of, range(0)))]


def _tables_by_content(sheet: Sheet) -> list[SheetTable]:
    """Return the opinion lists whose headings are unknown or missing.

    In a table with a sector or channel column, the unassigned column with the longest texts holds the opinions.
    """
    tables = []
    for table in unheaded_tables(sheet):
        unassigned = [column for column in table.columns if column.field is None and not column.is_hidden]
        sizes = {column.at: sum(map(len, set(_column_texts(table, column.at)))) for column in unassigned}
        longest = max(sizes, key=sizes.__getitem__, default=-1)
        has_sentences = sizes.get(longest, 0) > _MIN_AVERAGE_LENGTH * len(table.rows[:_SAMPLE_ROWS])
        if table.columns_with_field(TEXT) and not table.columns_with_field(COUNT):
            tables.append(table)
        elif has_sentences and (table.columns_with_field(SECTOR) or table.columns_with_field(CHANNEL)):
            columns = [replace(column, field=TEXT) if column.at == longest else column for column in table.columns]
            tables.append(replace(table, columns=columns))
    return tables


def _with_ticks(table: SheetTable) -> SheetTable:
    """Find the tick columns. Their headings may be in a row below the other headings."""
    columns_by_index = {column.at: column for column in table.columns}
    if table.rows and _is_option_row(table.rows[0]):
        below = {
            column_index: text
            for column_index, value in enumerate(table.rows[0].values)
            if (text := format_cell_value(value).strip())
        }
        columns_by_index |= {
            column_index: SheetColumn(column_index, text, None, levels=(text,)) for column_index, text in below.items()
        }
        table = replace(table, rows=table.rows[1:], header_rows=[*table.header_rows, table.rows[0].number])
    for column_index, column in columns_by_index.items():
        option = column.levels[-1].rpartition("[")[2].removesuffix("]") if column.levels else ""
        field = next(
            (field for field, matches in zip(TICK_COLUMN_FIELDS, _OPTION_TESTS, strict=True) if matches(option)), None
        )
        texts = _column_texts(table, column_index) if field else []
        if field and are_marks(texts) and (texts or column.field != TEXT):
            columns_by_index[column_index] = replace(column, heading=option, field=field)
    return replace(table, columns=list(columns_by_index.values()))


def is_option(text: str) -> bool:
    """Return whether a text is a sector, a channel, a part of the plan or a rating."""
    return any(matches(text) for matches in _OPTION_TESTS)


def _is_option_row(row: SheetRow) -> bool:
    texts = [text for value in row.values if (text := format_cell_value(value).strip())]
    is_all_known = all(is_option(text) or text.startswith("อื่น") for text in texts)
    is_distinct = len(set(texts)) == len(texts) and row.values[0] is None
    tests = _OPTION_TESTS if is_distinct else _OPTION_TESTS[:2]
    return is_all_known and any(len([*filter(matches, texts)]) > 1 for matches in tests)


def _infer_fields_from_cells(table: SheetTable) -> SheetTable:
    """Return a table with a column for every cell, and with the fields that the cells suggest."""
    columns_by_index = {column.at: column for column in table.columns}
    assigned_fields = {column.field for column in table.columns if not column.is_hidden} - {NAME, CONTACT}
    width = max((len(row.values) for row in table.rows), default=0)
    columns = []
    for index in sorted({*columns_by_index, *range(width)}):
        without_heading = SheetColumn(index, "", None, is_hidden=index in table.sheet.hidden_columns)
        column = columns_by_index.get(index, without_heading)
        columns.append(replace(column, field=_field_by_cells(column, table, assigned_fields)))
    return replace(table, columns=columns)


def _field_by_cells(column: SheetColumn, table: SheetTable, assigned_fields: set[str | None]) -> str | None:
    """Return the field that most cells of a column suggest, or else the field of its heading."""
    field = column.field
    texts = _column_texts(table, column.at)
    if masked := next((name for name, mark in PLACEHOLDERS.items() if _majority_matches(texts, mark.__eq__)), None):
        return masked
    is_numeric = _majority_matches(texts, lambda text: text.replace(".", "").isdecimal())
    if field == TEXT and is_numeric:
        return RATING if _majority_matches(texts, re.compile(r"\d|10").fullmatch) else COUNT
    may_be_numbering = is_numeric and (field == ABOUT or column.at == 0 or not column.heading)
    may_be_rating = field in {TEXT, ABOUT, OTHER, None} and not may_be_numbering
    if may_be_rating and is_closed_question(column.heading, _column_texts(table, column.at, None)):
        return RATING
    if field == NAME and SECTOR not in assigned_fields and _majority_matches(texts, SECTORS.exact_match):
        return SECTOR
    if field is None and personal_number_kind_of_heading(plain_heading(column.heading)) is None:
        free_tests = ((name, matches) for name, matches in _CELL_TESTS if name not in assigned_fields)
        return next((name for name, matches in free_tests if _majority_matches(texts, matches)), None)
    return field


def _column_texts(table: SheetTable, column_index: int, limit: int | None = _SAMPLE_ROWS) -> list[str]:
    return [
        text
        for row in table.rows[:limit]
        if column_index < len(row.values) and (text := format_cell_value(row.values[column_index]).strip())
    ]


def _majority_matches(texts: Sequence[str], matches: Callable[[str], object]) -> bool:
    return 2 * sum(bool(matches(text)) for text in texts) > len(texts)


_CELL_TESTS: Final[Sequence[tuple[str, Callable[[str], object]]]] = (
    (RECEIVED, lambda text: read_date(text) or read_date(text, month_first=True)),
    (NUMBER, re.compile(r"\d{1,5}\.?").fullmatch),
    (SECTOR, SECTORS.exact_match),
    (CHANNEL, CHANNEL_VOCABULARY.exact_match),
    (NAME, is_full_name),
    (CONTACT, mentions_address),
    (ABOUT, re.compile("ประเด็น|ตัวชี้วัด|บทที่").match),
)
