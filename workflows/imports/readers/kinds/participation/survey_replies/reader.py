"""Reads a table with one survey reply in each row. Personal columns are dropped before storing."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Final

from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.imports.readers.cells.preparation import marked_cells
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage
from saanphaen.workflows.imports.readers.kinds.participation.opinions.ratings import is_closed_question
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.layout import (
    NUMBER_COLUMN,
    TIME_COLUMN,
    ReplyColumn,
    columns_of,
    find_header_row,
)
from saanphaen.workflows.imports.readers.sheets import MarkKind, Sheet, name_cells
from saanphaen.workflows.imports.readers.tables import plain_heading

NUMBER_HEADING: Final = "ลำดับ"
# Matches a word for personal details, such as `ชื่อ` (name), `ที่อยู่` (address), `เบอร์` (phone number) or `email`,
# but not the same letters in `เชื่อ` (believe) or `ชื่อโครงการ` (name of the project).
_PERSONAL_WORDS: Final = (
    r"(?<!เ)ชื่อ(?!เสียง|โครงการ|อำเภอ)|(?:นาม)?สกุล|คำนำหน้า|อีเมล์?|e?mail|name|ที่อยู่|บ้านเลขที่|address|เบอร์|โทร(?:ศัพท์)?|มือถือ"
    r"|phone|ติดต่อ|contact|ไลน์|line|facebook|(?:บัตร|ประจำตัว)ประชาชน|วัน(?:เดือนปี)?เกิด|birth|ผู้(?:ตอบ|กรอก|ให้ข้อมูล)|ตำแหน่ง"
)
_PERSONAL: Final = re.compile(
    rf"(?>{_PERSONAL_WORDS}|เลข|หมาย|และ|ของ|ท่าน|ผู้ใช้|เล่น|user|full|first|last|sur|your|id|number)+"
)
_MAYBE_PERSONAL: Final = re.compile(_PERSONAL_WORDS)
_OPINION: Final = re.compile(r"ปัญหา|เสนอแนะ|คิดเห็น|อำเภอ|ภาคส่วน|suggest|comment|problem")
_PLACEHOLDER: Final = re.compile(r"\[ไม่แสดง[^\]]*\]\S*(?: \S+)?")
_NUMBERING: Final = re.compile(r"^(?:ข้อ ?)?\d+(?:(?:\.\d+)+\.?|[.)]) ?")
_TIME: Final = re.compile(r"(?:,? |T)(\d{1,2})[:.](\d\d)(?:[:.]\d\d)? ?([AP]M|ก่อนเที่ยง|หลังเที่ยง)?", re.IGNORECASE)


@dataclass(slots=True)
class ReplyFile:
    """The parts of a file that are stored until it is imported."""

    columns: list[ReplyColumn] = field(default_factory=list)
    # for each row, a hash by which it is recognised in a later import
    keys: list[str] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)  # the headings of personal columns
    other_sheets: list[str] = field(default_factory=list)
    has_timestamps: bool = False
    # The first few struck-out cells of the cancelled replies, and those of other rows, which are read.
    struck_and_skipped: str = ""
    struck_and_read: str = ""

    @property
    def has_answers(self) -> list[bool]:
        """Whether each row holds anything besides its number, timestamp and personal details."""
        return [any(row) for row in zip(*(column.cells for column in self.columns), strict=True)]


def unnumbered(label: str) -> str:
    """Return a question or an option without its leading number."""
    return _NUMBERING.sub("", label) or label


def read_replies(content: bytes) -> ReplyFile:
    """Read the sheet with timestamps or form numbers, or else the longest. Raises `FileUnreadable`."""
    opened = open_file(_unzip_csv(content))
    sheet = max(
        opened.sheets, key=lambda candidate: (find_header_row(candidate) is not None, len(candidate.rows)), default=None
    )
    if sheet is None or not sheet.rows:
        raise no_table("replies", ())
    struck = marked_cells(sheet, MarkKind.STRUCK)
    cancelled = _cancelled_rows(sheet, struck)
    columns = columns_of(sheet, cancelled)
    count = len(columns[0].cells)
    unread = [candidate.name or "" for candidate in opened.sheets if candidate is not sheet and candidate.rows]
    file = ReplyFile(
        other_sheets=[*unread, *opened.hidden],
        struck_and_skipped=name_cells((row, column) for row, column in struck if row in cancelled),
        struck_and_read=name_cells((row, column) for row, column in struck if row not in cancelled),
    )
    times = [""] * count
    numbers = [""] * count
    mask = cache(_mask_cell)
    for index, column in enumerate(columns):
        heading = column.heading
        cells = column.cells
        plain = plain_heading(unnumbered(column.heading))
        if not any(cells):
            continue
        if TIME_COLUMN.fullmatch(plain) or (
            index == 0 and _TIME.search(cells[0]) and _normalise_timestamp(cells[0]) != cells[0]
        ):
            times = [_normalise_timestamp(cell) for cell in cells]
            file.has_timestamps = any(map(_TIME.search, cells))
        elif NUMBER_COLUMN.fullmatch(plain):
            numbers = [plain_heading(cell) for cell in cells]
        elif _PERSONAL.fullmatch(plain) or _is_personal(heading, masked := [mask(cell) for cell in cells]):
            file.dropped.append(heading)
        else:
            file.columns.append(ReplyColumn(mask(heading), masked))
    if not file.columns:
        raise no_table("replies", ())
    seen = Counter[str]()
    plain_cell = cache(_letters_only)
    # A timestamp identifies a row well enough that the form's questions may be reworded between two exports.
    names = ["" if file.has_timestamps else plain_heading(unnumbered(column.heading)) for column in file.columns]
    marks = times if file.has_timestamps else map(" ".join, zip(times, numbers, strict=True))
    for index, mark in enumerate(marks):
        cells = [plain_cell(column.cells[index]) for column in file.columns]
        identity = ascii([mark, *sorted(pair for pair in zip(names, cells, strict=True) if pair[1])])
        digest = hashlib.sha256(identity.encode()).hexdigest()[:24]
        seen[digest] += 1
        minute = hashlib.sha256(mark.encode()).hexdigest()[:10] if file.has_timestamps and mark else ""
        file.keys.append(f"{minute}:{digest}.{seen[digest]}")
    return file


def _cancelled_rows(sheet: Sheet, struck: Iterable[tuple[int, int]]) -> set[int]:
    """Return the rows in which most visible cells are struck out. People often leave a row's number intact."""
    struck_counts = Counter(row for row, _column in struck)
    cancelled = set[int]()
    for row in sheet.rows:
        if row.number in struck_counts:
            visible = (value for column, value in enumerate(row.values) if column not in sheet.hidden_columns)
            if 2 * struck_counts[row.number] > sum(value not in (None, "") for value in visible):
                cancelled.add(row.number)
    return cancelled


def _unzip_csv(content: bytes) -> bytes:
    """Unpack a ZIP archive with a single CSV file, which is how Google Forms exports replies."""
    if content.startswith(b"PK\x03\x04"):
        package = ZipPackage(content)
        if len(package.names) == 1 and package.names[0].endswith(".csv"):
            return package.read(package.names[0])
    return content


def _mask_cell(cell: str) -> str:
    """Mask a cell, unless it lists option numbers in rising order. Many of those look like an ID number."""
    if "\n" in cell:  # The line breaks stay unless a name or a number runs across one.
        whole = _mask_cell(tidy(cell))
        by_line = "\n".join(map(_mask_cell, cell.splitlines()))
        return by_line if tidy(by_line) == whole else whole
    numbers = [int(number) for number in cell.split()] if re.fullmatch(r"\d\d?(?: \d\d?)+", cell) else []
    return cell if numbers and numbers == sorted(set(numbers)) else PUBLIC.mask(cell)


def _letters_only(cell: str) -> str:
    return plain_heading(cell.replace(";", "").replace(",", ""))


def _normalise_timestamp(timestamp: str) -> str:
    """Normalise a timestamp to the minute, regardless of its era, date order and 12- or 24-hour format.

    The seconds are ignored because Excel drops them from a CSV file.
    """
    time = _TIME.search(text := canonical(timestamp))
    date = text[: time.start()] if time else text
    day = read_date(date) or read_date(date, month_first=True)
    if day is None:
        return timestamp
    hour, minute = (int(time[1]), time[2]) if time else (0, "00")
    if time and time[3]:
        # "PM" or its Thai form, หลังเที่ยง.
        is_afternoon = time[3][0] in "Ppห"
        hour = hour % 12 + (12 if is_afternoon else 0)
    return f"{day.year} {sorted((day.month, day.day))} {hour}:{minute}"


def _is_personal(heading: str, masked: Sequence[str]) -> bool:
    """Return whether a column identifies people. A question about phone coverage, for example, does not."""
    cells = [cell.replace("\n", " ") for cell in masked if cell]
    plain = plain_heading(heading)
    if 2 * sum(bool(_PLACEHOLDER.fullmatch(cell)) for cell in cells) > len(cells):
        return True
    subheading = plain_heading(heading.rpartition("[")[2])
    is_suspect = bool(_PERSONAL.fullmatch(subheading) or (_MAYBE_PERSONAL.search(plain) and not _OPINION.search(plain)))
    return is_suspect and 2 * len(set(cells)) > len(cells) and not is_closed_question(heading, cells)
