"""The headings of lists of opinions, also the questions of forms, and what a column holds where they do not tell."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from workflows.core.personal_data.masking import NO_NAME
from workflows.imports.readers.cells.ticks import are_marks
from workflows.imports.readers.personal_numbers import kind_of_heading
from workflows.imports.readers.sheets import Row, Sheet, shown
from workflows.imports.readers.tables import Column, Table, find_tables, guessed_tables, plain_heading, table_below
from workflows.imports.readers.values.dates import read_date
from workflows.imports.readers.values.emails import find_addresses
from workflows.participation.readers.opinions.ratings import is_closed_question, is_rating
from workflows.participation.readers.opinions.sender_names import is_full_name
from workflows.participation.readers.opinions.vocabulary import SECTORS, WAYS

RECEIVED, SECTOR, ABOUT, TEXT, WAY = "received", "sector", "about", "text", "way"
NUMBER, MARK, COUNT, OTHER = "number", "mark", "count", "other"
NAME, CONTACT = "name", "contact"
RATING: Final = "rating"
PLACEHOLDERS: Final = {NAME: NO_NAME, CONTACT: "[ไม่แสดงที่อยู่]"}
"""What a stored sheet holds in the columns that identify a sender."""
TICKED: Final = {f"{field}_tick": field for field in (SECTOR, WAY, ABOUT, RATING)}
"""Columns that are ticked: their heading is what a cell of that field would say."""
FIELDS: Final = (TEXT, RECEIVED, SECTOR, ABOUT, WAY, RATING, *TICKED, NAME, CONTACT, NUMBER, MARK)
IMPORTED: Final = frozenset({TEXT, RECEIVED, SECTOR, ABOUT, WAY, MARK})
PART: Final = re.compile(r"(?:ประเด็น(?:การพัฒนา)?|ยุทธศาสตร์|บท)\s*(?:ที่)?\s*\d[^\]]*")
_OPTIONS: Final[Sequence[Callable[[str], object]]] = (SECTORS.named, WAYS.named, PART.match, is_rating)
"""For each of `TICKED`, a test of its headings."""
_OPEN_QUESTION: Final = re.compile(
    r"(?!.*(?:ชื่อ|ติดต่อ|ที่อยู่|อาชีพ|ตำแหน่ง|หน่วยงานของ|name|address|contact|occupation))"
    r".*(?:อย่างไร|อะไร|เหตุใด|ทำไม|\b(?:what|why|how)\b)",
    re.IGNORECASE,
)
_OPINION: Final = "(?:ความ(?:คิด)?เห็น|ข้อคิดเห็น|ข้อเสนอ(?:แนะ)?|ข้อสังเกต|คำแนะนำ|ความต้องการ|ข้อกังวล)"
_SUBJECT: Final = "เรื่อง|ประเด็น(?:การพัฒนา|ยุทธศาสตร์)?|หัวข้อ|หมวด|ด้าน|เกี่ยวกับ|(?:ชื่อ)?โครงการ|ส่วนของ(?:ร่าง)?แผน"
_ASKED: Final = "^(?:ท่าน|คุณ|โปรด|กรุณา)"
_WORDS: Final = (  # the first that fits tells; headings come without spaces and signs
    (MARK, "^(?:รหัสในทะเบียน|idintheregister|registerid)$"),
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
    (SECTOR, f"^sector|ภาคส่วน(?:ใด)?$|{_ASKED}.*(?:ภาคส่วน|ในฐานะ|กลุ่มใด)"),
    (WAY, "^(?:ช่องทาง|วิธี(?:การ)?(?:รับ|ส่ง)|(?:รับ|ส่ง)(?:ทาง|ผ่าน)|way$|channel|howitcame|receivedvia)"),
    (TEXT, f"^ประเด็น(?:ปัญหา(?:และ)?)?{_OPINION}"),
    (ABOUT, f"^(?:{_SUBJECT}|หรือ)+(?:$|ที่\\D|ใน(?:ร่าง)?แผน)|{_ASKED}.*(?:เรื่อง|ประเด็น|ด้าน|หัวข้อ)(?:ใด|อะไร|ไหน)"),
    (ABOUT, f"^(?:about|topic|subject|issue|partofthedraft|{_OPINION}(?:ต่อ|เรื่อง|เกี่ยวกับ))$"),
    (TEXT, f"^(?:สรุป|รายละเอียด|เนื้อหา|สาระสำคัญ|ข้อความ|ปัญหา|และ|ของ)*{_OPINION}|{_ASKED}.*(?:{_OPINION}|อยาก|ต้องการ)"),
    (TEXT, "^(?:ข้อความ|รายละเอียด|เนื้อหา|สาระสำคัญ|(?:สภาพ)?ปัญหา(?:ที่พบ)?|text|message)$"),
    (TEXT, "^สิ่งที่(?:อยาก|ต้องการ|เสนอ)|^(?:your)?(?:opinion|comment|suggestion|feedback)"),
    (TEXT, "^(?:doyouhave|please|any|other|additional|further|general).*(?:opinion|comment|suggestion|feedback)"),
    (NAME, f"{_ASKED}.*ชื่อ(?:$|.*สกุล|ของท่าน)|yourname$|^(?:ผู้ร้อง(?:เรียน)?|เสนอโดย)$"),
)
_KNOWN: Final = tuple((field, re.compile(words)) for field, words in _WORDS)
_TRIED: Final = 200  # rows by which columns are known
_SENTENCE: Final = 15  # signs that opinions have on average, at least


def tables_of(sheet: Sheet) -> list[Table]:
    """Return the lists of opinions in a sheet."""
    found = find_tables(sheet, field_of, is_enough, _is_line) or _one_column(sheet) or _unknown(sheet)
    return [table for table in map(with_inferred_columns, found) if table.of_field(TEXT)]


def with_inferred_columns(table: Table) -> Table:
    """Refine the meaning of a table's columns by their cells."""
    inferred = _with_open_questions(_by_content(_with_ticks(table)))
    if inferred.of_field(TEXT):
        return inferred

    def is_only_text(column: Column) -> bool:
        is_plain = column.field == RATING and re.fullmatch(_OPINION, plain_heading(column.heading))
        return bool(is_plain) and not _most(_texts(table, column.at), str.isdecimal)

    return replace(
        inferred, columns=[replace(one, field=TEXT) if is_only_text(one) else one for one in inferred.columns]
    )


def partly_closed_questions(table: Table) -> dict[int, str]:
    """Return the headings of the text columns that hold mostly ratings, if the table has other text columns."""
    texts = [column for column in table.columns if column.at in table.of_field(TEXT)]
    found = {one.at: one.heading for one in texts if not one.is_chosen and _most(_texts(table, one.at), is_rating)}
    return found if len(found) < len(texts) else {}


def _with_open_questions(table: Table) -> Table:
    """Add the free-text questions with unknown headings, and the reason for a rating if there is no other text."""
    needs_reason = not table.of_field(TEXT) and any(
        RATING in {one.field, TICKED.get(one.field or "")} for one in table.columns
    )

    def is_open(column: Column) -> bool:
        if needs_reason and "เหตุผล" in column.heading:
            return True
        if column.field is not None or not _OPEN_QUESTION.match(column.heading):
            return False
        texts = _texts(table, column.at)
        return sum(map(len, set(texts))) > _SENTENCE * sum(len(text) > 1 for text in texts) > 0

    return replace(table, columns=[replace(one, field=TEXT) if is_open(one) else one for one in table.columns])


def field_of(heading: str) -> str | None:
    """Return what a column holds by its plain heading."""
    asked = heading.lstrip("0123456789")
    return next((field for field, words in _KNOWN if words.search(asked)), None)


def is_enough(fields: Collection[str]) -> bool:
    """Tell whether headings are those of an opinion list."""
    return TEXT in fields and len(set(fields) - {COUNT}) > 1


def _is_line(row: Row) -> bool:
    """An opinion may begin like a heading, and a heading may be called ไลน์."""
    texts = [text for value in row.values if (text := shown(value).strip())]
    is_dated = any(isinstance(value, dt.date) for value in row.values) or any(map(read_date, texts))
    is_known = any(SECTORS.named(text) or WAYS.named(text) or is_full_name(text) for text in texts)
    if len(texts) == 1 or is_dated or texts[0].rstrip(".").isdecimal():
        return True
    if any(len(set(filter(None, map(words.named, texts)))) > 1 for words in (SECTORS, WAYS)):
        return not any(field_of(plain_heading(text)) == TEXT for text in texts)  # the headings of tick columns
    return is_known and len({field_of(plain_heading(text)) for text in texts} - {None, TEXT, ABOUT, OTHER}) <= 1


def _one_column(sheet: Sheet) -> list[Table]:
    """Return the list of a sheet that has nothing but texts below their heading."""
    filled = {at for row in sheet.rows for at, value in enumerate(row.values) if shown(value).strip()}
    if len(filled) != 1:
        return []
    (at,) = filled
    texts = [shown(row.values[at]) for row in sheet.rows[:5]]
    heads = [(len(text), index) for index, text in enumerate(texts) if field_of(plain_heading(text)) == TEXT]
    return [
        replace(
            table_below(sheet, field_of, range(sheet.rows[index].number, sheet.rows[index].number + 1)),
            columns=[Column(at, texts[index], TEXT)],
        )
        for _length, index in sorted(heads)[:1]
    ]


def unheaded_tables(sheet: Sheet) -> list[Table]:
    """Return the table of a sheet whose headings are missing or unknown, whether or not it holds opinions."""
    first = next((row for row in sheet.rows if sum(value is not None for value in row.values) > 1), None)
    if first is None:
        return []
    bare = table_below(sheet, field_of, range(0))
    return [*map(with_inferred_columns, [bare] if _is_line(first) else guessed_tables(sheet, field_of))]


def sender_tables(sheet: Sheet) -> list[Table]:
    """Return every table that may identify senders, such as an attendance list."""
    found = tables_of(sheet)
    first = min(
        (number for one in found for number in (*one.header_rows, *(row.number for row in one.rows))), default=0
    )
    above = replace(sheet, rows=[row for row in sheet.rows if row.number < first]) if found else sheet
    named = find_tables(above, field_of, lambda fields: NAME in fields, _is_line)
    found = [*found, *map(with_inferred_columns, named)] or unheaded_tables(sheet)
    if found or not sheet.rows:
        return found
    heads = (index for index, row in enumerate(sheet.rows) if field_of(plain_heading(shown(row.values[-1]))) == NAME)
    return [
        Table(sheet=sheet, columns=[Column(len(sheet.rows[index].values) - 1, "", NAME)], rows=sheet.rows[index + 1 :])
        for index in islice(heads, 1)
    ] or [with_inferred_columns(table_below(sheet, field_of, range(0)))]


def _unknown(sheet: Sheet) -> list[Table]:
    """Return a list with other headings, or none: beside sectors or ways the longest texts are the opinions."""
    found = []
    for table in unheaded_tables(sheet):
        free = [one for one in table.columns if one.field is None and not one.is_hidden]
        sizes = {one.at: sum(map(len, set(_texts(table, one.at)))) for one in free}
        longest = max(sizes, key=sizes.__getitem__, default=-1)
        has_sentences = sizes.get(longest, 0) > _SENTENCE * len(table.rows[:_TRIED])
        if table.of_field(TEXT) and not table.of_field(COUNT):
            found.append(table)
        elif has_sentences and (table.of_field(SECTOR) or table.of_field(WAY)):
            columns = [replace(one, field=TEXT) if one.at == longest else one for one in table.columns]
            found.append(replace(table, columns=columns))
    return found


def _with_ticks(table: Table) -> Table:
    """Find the columns that are ticked; their headings may stand in a row below the others."""
    headed = {column.at: column for column in table.columns}
    if table.rows and _offers_choices(table.rows[0]):
        below = {at: text for at, value in enumerate(table.rows[0].values) if (text := shown(value).strip())}
        headed |= {at: Column(at, text, None, levels=(text,)) for at, text in below.items()}
        table = replace(table, rows=table.rows[1:], header_rows=[*table.header_rows, table.rows[0].number])
    for at, column in headed.items():
        option = column.levels[-1].rpartition("[")[2].removesuffix("]") if column.levels else ""
        field = next((field for field, fits in zip(TICKED, _OPTIONS, strict=True) if fits(option)), None)
        texts = _texts(table, at) if field else []
        if field and are_marks(texts) and (texts or column.field != TEXT):
            headed[at] = replace(column, heading=option, field=field)
    return replace(table, columns=list(headed.values()))


def is_option(text: str) -> bool:
    """Tell whether a text is a sector, a channel, a part of the plan or a rating."""
    return any(fits(text) for fits in _OPTIONS)


def _offers_choices(row: Row) -> bool:
    texts = [text for value in row.values if (text := shown(value).strip())]
    is_all_known = all(is_option(text) or text.startswith("อื่น") for text in texts)
    is_distinct = len(set(texts)) == len(texts) and row.values[0] is None
    return is_all_known and any(len([*filter(fits, texts)]) > 1 for fits in _OPTIONS[: None if is_distinct else 2])


def _by_content(table: Table) -> Table:
    headed = {column.at: column for column in table.columns}
    taken = {column.field for column in table.columns if not column.is_hidden} - {NAME, CONTACT}
    columns = []
    for at in sorted({*headed, *range(max((len(row.values) for row in table.rows), default=0))}):
        column = headed.get(at, Column(at, "", None, is_hidden=at in table.sheet.hidden_columns))
        field, texts = column.field, _texts(table, at)
        is_numeric = _most(texts, lambda text: text.replace(".", "").isdecimal())
        if masked := next((one for one, mark in PLACEHOLDERS.items() if _most(texts, mark.__eq__)), None):
            field = masked
        elif field == TEXT and is_numeric:
            field = RATING if _most(texts, re.compile(r"\d|10").fullmatch) else COUNT
        elif (
            field in {TEXT, ABOUT, OTHER, None}
            and not (is_numeric and (field == ABOUT or at == 0 or not column.heading))
            and is_closed_question(column.heading, _texts(table, at, None))
        ):
            field = RATING
        elif field == NAME and SECTOR not in taken and _most(texts, SECTORS.named):
            field = SECTOR
        elif field is None and kind_of_heading(plain_heading(column.heading)) is None:
            field = next((one for one, fits in _HOLDS if one not in taken and _most(texts, fits)), None)
        columns.append(replace(column, field=field))
    return replace(table, columns=columns)


def _texts(table: Table, at: int, limit: int | None = _TRIED) -> list[str]:
    return [text for row in table.rows[:limit] if at < len(row.values) and (text := shown(row.values[at]).strip())]


def _most(texts: Sequence[str], fits: Callable[[str], object]) -> bool:
    return 2 * sum(bool(fits(text)) for text in texts) > len(texts)


_HOLDS: Final[Sequence[tuple[str, Callable[[str], object]]]] = (
    (RECEIVED, lambda text: read_date(text) or read_date(text, month_first=True)),
    (NUMBER, re.compile(r"\d{1,5}\.?").fullmatch),
    (SECTOR, SECTORS.named),
    (WAY, WAYS.named),
    (NAME, is_full_name),
    (CONTACT, find_addresses),
    (ABOUT, re.compile("ประเด็น|ตัวชี้วัด|บทที่").match),
)
