"""Turns a sheet, as an online form exports it or a person types it, into columns with one cell for each reply."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import compress, groupby
from typing import Final

from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.thai import tidy, to_arabic_digits
from saanphaen.workflows.imports.readers.cells.ditto import is_ditto
from saanphaen.workflows.imports.readers.kinds.statistics.measures import is_unit, split_unit
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL_WORD
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import plain_heading

TIME_COLUMN: Final = re.compile(
    r"(?:การ)?ประทับเวลา|timestamp|(?:start|completion)time|เวลา(?:ที่)?(?:เริ่มต้น|เสร็จ(?:สมบูรณ์|สิ้น))|วันที่(?:ตอบ|กรอก)?|date"
)
NUMBER_COLUMN: Final = re.compile(r"ลำดับ(?:ที่)?|ที่|เลขที่(?:แบบ.*)?|(?:ชุด|คน)ที่|no|id")
SUMMARY: Final = re.compile(
    rf"(?:คะแนน)?{TOTAL_WORD}(?:คะแนน)?|(?:ค่า|คะแนน)?เฉลี่ย(?:รวม)?|(?:คิดเป็น)?ร้อยละ|(?:การ)?แปลผล"
    r"|(?:ส่วน|ค่า)เบี่ยงเบนมาตรฐาน|sum|mean|average|sd"
)
"""The plain label of a row or column that is calculated from the replies, such as `ค่าเฉลี่ย` (mean)."""
_DISTRICT_ROW: Final = re.compile(r"(?:อำเภอ|อ\.) ?\S+")
# Such as "(1-5 คะแนน)" or "(1=น้อย 5=มาก)". Without brackets, a range can be an answer, unless it is called a score.
_SCALE: Final = re.compile(r"\(\D*\d+ ?(?:(?:[-–]|ถึง) ?\d+\D*|=[^=]*=.*)\)|คะแนน ?\d+ ?[-–] ?\d+")
_RANGE: Final = re.compile(r"[01] ?[-–] ?\d+")
_MARKS: Final = frozenset("✓✔√☑✅/xXüP")  # The last two are ticks in the Wingdings fonts.
TICKED: Final = _MARKS | {"1", "TRUE", "True", "true"}
TICK_OPTIONS: Final[tuple[str, ...]] = ("เลือก", "ไม่เลือก")
_CROSSES: Final = frozenset("xX×✗✘")
_UNTICKED: Final = frozenset({"", "0", "☐", "FALSE", "False"})
_HEADER_SEARCH_ROWS: Final = 10


@dataclass(frozen=True, slots=True)
class ReplyColumn:
    """A heading with one cell for each reply."""

    heading: str
    cells: list[str]


def find_header_row(sheet: Sheet) -> int | None:
    """Return the index of the fullest row that has the heading of timestamps or form numbers."""
    widths = {}
    for index, row in enumerate(sheet.rows[:_HEADER_SEARCH_ROWS]):
        plain = [plain_heading(format_cell_value(cell)) for cell in row.values if cell]
        if plain[1:] and (any(map(TIME_COLUMN.fullmatch, plain)) or NUMBER_COLUMN.fullmatch(plain[0])):
            widths[index] = (bool(NUMBER_COLUMN.fullmatch(plain[0])), len(plain))
    return max(widths, key=widths.__getitem__, default=None)


def columns_of(sheet: Sheet, cancelled_rows: Collection[int]) -> list[ReplyColumn]:
    """Return the replies without titles, units, repeated headings, totals and cancelled rows.

    A ditto mark or merged cell below a cancelled row still repeats that row's value.
    """
    width = max(len(row.values) for row in sheet.rows)
    text = cache(_cell_text)
    rows = [[*map(text, row.values), *[""] * (width - len(row.values))] for row in sheet.rows]
    start, end = _header_range(sheet, rows)
    names = _column_headings(rows[start], rows[start + 1] if end > start + 1 else [""] * width)
    end += _starts_with_units(rows[end:])
    is_numbered = bool(NUMBER_COLUMN.fullmatch(plain_heading(names[0][0])))
    merged = filled_down(sheet)
    is_ditto_mark = cache(lambda cell: is_ditto(cell, include_phrases=False))
    header_rows = rows[start:end]
    replies: list[list[str]] = []
    districts = []
    is_intact = []
    district = ""
    for source, row in zip(sheet.rows[end:], rows[end:], strict=True):
        if is_numbered and _DISTRICT_ROW.fullmatch(row[0]) and not any(row[1:]):
            district = row[0]
        elif row not in header_rows and not _is_summary_row(row):
            _restore_line_breaks(row, source, text)
            for index, above in enumerate(replies[-1] if replies else ()):
                if is_ditto_mark(row[index]) or (source.number, index) in merged:
                    row[index] = above
            replies.append(row)
            districts.append(district)
            is_intact.append(source.number not in cancelled_rows)
    if is_numbered and _ends_with_sums(replies):
        is_intact[-1] = False
    replies = list(compress(replies, is_intact))
    districts = list(compress(districts, is_intact))
    columns = [ReplyColumn("อำเภอ", districts)] if district else []
    first_answer = 1 if is_numbered else 0
    has_answers = [any(row[first_answer:]) for row in replies]
    for heading, indexes in groupby(range(width), lambda index: names[index][0]):
        parts = [ReplyColumn(names[index][1], [row[index] for row in replies]) for index in indexes]
        columns += _columns_under_heading(heading, parts, has_answers)
    return columns


def _is_summary_row(row: Sequence[str]) -> bool:
    first_text = next(filter(None, row), "")
    return SUMMARY.fullmatch(plain_heading(first_text)) is not None


def _restore_line_breaks(row: list[str], source: SheetRow, clean: Callable[[str], str]) -> None:
    """Put back into a row's texts the line breaks of its cells, because they can separate the options of an answer."""
    for index, value in enumerate(source.values):
        if row[index] and isinstance(value, str) and len(lines := value.splitlines()) > 1:
            row[index] = "\n".join(filter(None, map(clean, lines)))


def tick_answers(cells: Sequence[str], has_answers: Sequence[bool]) -> list[str]:
    """Turn ticks and blanks into answers. Counting only the ticks would always give 100%."""
    yes, no = TICK_OPTIONS
    answers: list[str] = []
    for cell, answered in zip(cells, has_answers, strict=True):
        if cell:
            answers.append(yes)
        else:
            answers.append(no if answered else "")
    return answers


def _header_range(sheet: Sheet, rows: Sequence[Sequence[str]]) -> tuple[int, int]:
    """Return the range of the one or two heading rows."""
    marked = find_header_row(sheet)
    filled = [sum(map(bool, row)) for row in rows[:_HEADER_SEARCH_ROWS]]
    start = (
        next((index for index, count in enumerate(filled) if 2 * count > max(filled)), 0) if marked is None else marked
    )
    if start + 1 == len(rows):
        return start, start + 1
    upper = rows[start]
    lower = rows[start + 1]
    number = sheet.rows[start].number
    has_spans = any(span.first_row == number and span.last_column > span.first_column for span in sheet.merged)
    fills_gaps = any(below and not above for above, below in zip(upper, lower, strict=True))
    starts_later = bool(upper[0]) and not lower[0] and any(row[0] for row in rows[start + 2 : start + 3])
    return start, start + (2 if fills_gaps and (has_spans or starts_later) else 1)


def _starts_with_units(rows: Sequence[Sequence[str]]) -> bool:
    """Return whether the first row has a unit or a scale such as "(1-5)", and otherwise only hints or ranges.

    A word such as "ไร่" can also be an answer, so it is a unit only above a column that has numbers.
    """

    def is_unit_or_scale(index: int, cell: str) -> bool:
        rest, named_unit = split_unit(cell)
        is_unit_alone = is_unit(cell.strip("()")) or (named_unit is not None and not rest)
        is_unit_alone = is_unit_alone or _SCALE.fullmatch(cell) is not None
        return is_unit_alone and any(reply[index][:1].isdigit() for reply in rows)

    first = rows[0] if rows else ()
    others = [cell for index, cell in enumerate(first) if cell and not is_unit_or_scale(index, cell)]
    return len(others) < sum(map(bool, first)) and all(
        cell[0] + cell[-1] == "()" or _RANGE.fullmatch(cell) for cell in others
    )


def _column_headings(upper: Sequence[str], lower: Sequence[str]) -> list[tuple[str, str]]:
    """Return each column's heading and subheading. A heading extends over the subheadings to its right."""
    names = []
    heading = ""
    for index, (above, below) in enumerate(zip(upper, lower, strict=True)):
        heading = above or (heading if below else "")
        names.append((heading, below) if heading else (below or column_to_letters(index), ""))
    return names


def _columns_under_heading(
    heading: str, parts: Sequence[ReplyColumn], has_answers: Sequence[bool]
) -> Iterator[ReplyColumn]:
    """Yield the columns below one heading. Options that each have a column of ticks become one question."""
    marks = {cell for column in parts for cell in column.cells if cell} - _CROSSES
    if marks and marks <= _MARKS:  # Next to ticks, a cross means "no".
        parts = [
            ReplyColumn(column.heading, ["" if cell in _CROSSES else cell for cell in column.cells]) for column in parts
        ]
    options = [column for column in parts if column.heading and set(column.cells) <= TICKED | _UNTICKED]
    rest = [column for column in parts if column not in options]
    if options[1:] and all(re.match("อื่น|(?:โปรด)?ระบุ|Other|other", column.heading) for column in rest):
        ticked = ([column.heading if cell in TICKED else "" for cell in column.cells] for column in options)
        yield ReplyColumn(heading, [";".join(filter(None, row)) for row in zip(*ticked, strict=True)])
        parts = rest
    for column in parts:
        cells = column.cells
        if any(cells) and set(filter(None, cells)) <= _MARKS:
            cells = tick_answers(cells, has_answers)
        yield ReplyColumn(f"{heading} [{column.heading}]" if column.heading else heading, cells)


def _ends_with_sums(rows: Sequence[Sequence[str]]) -> bool:
    """Return whether numbered rows are followed by their totals without a label."""
    if not rows[2:] or rows[-1][0] or not rows[-2][0]:
        return False
    return all(
        to_arabic_digits(cell) == str(sum(int(row[index]) for row in rows[:-1] if re.fullmatch(r"\d{1,9}", row[index])))
        for index, cell in enumerate(rows[-1])
        if cell
    )


def _cell_text(value: Value) -> str:
    text = tidy(unescape(format_cell_value(value)))
    if re.fullmatch(r"\d\d?(?:\.0+)?(?:[eE]\+?0+)?", text):
        return str(int(float(text)))
    return text if text.strip("-–—. ") else ""
