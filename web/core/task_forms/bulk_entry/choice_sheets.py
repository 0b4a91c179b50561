"""Detects the layout of a pasted sheet of answers: its titles, headings, sections and column roles.

The sheet is typically a Thai attendance list or the start of a meeting's minutes, pasted into a table that needs one
choice in each row. A section heading such as "Absent" gives the answer for all lines below it. The rules for attendance
apply only if the question has a `default_code`.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from itertools import zip_longest
from typing import Final

from saanphaen.web.core.task_forms.bulk_entry.headings import field_for_heading, is_heading
from saanphaen.web.core.task_forms.bulk_entry.row_matching import RowMatcher
from saanphaen.web.core.task_forms.schema import Field
from saanphaen.workflows.imports.readers.pasted.paragraphs import rejoin_paragraphs
from saanphaen.workflows.imports.readers.pasted.rows import PastedLine, is_running_number

# Matches a personal title, such as Mr, Mrs or Dr, and the name after it.
PERSON_NAME: Final = re.compile(r"(?:นาย(?!ก(?:\s|อง|เทศ|สมาคม|อบ)|อำเภอ|แพทย์)|นาง|น\.ส\.|ดร\.|ว่าที่)\s*\S+")
LEADING_NUMBER: Final = re.compile(r"\(?(\d{1,4})(?:[.)]\s*|\s+|$)")
ANSWER_WITH_REASON: Final = re.compile(r"(.{1,30}?)[\s:(]{0,3}((?:เนื่องจาก|เพราะ).+)", re.DOTALL)
"""Matches a cell that holds both an answer and its reason."""
POSSIBLE_ABSENCE: Final = re.compile(
    r"ไม่|มิได้|(?<!ผู้)ป่วย|^ขาด|ติด(?:ราช|ภาร|ธุระ|ประชุม|งาน)|(?:^|ขอ|แจ้ง)ลา(?:$|ป่วย|กิจ|พัก|ประชุม|การ|ออก|คลอด)"
    r"|ยกเลิก|ไปราชการ|รอยืนยัน|การลา|^มอบ|absent",
    re.IGNORECASE,
)
"""Finds words which suggest that a person did not attend, such as `ลาป่วย` (sick leave) or `ติดราชการ` (away on duty)."""
UNKNOWN: Final = "?"
"""The answer code of a section whose heading was not understood."""
# Matches "those who" or a similar phrase, and captures the verb after it, such as "attended" or "did not".
_ATTENDANCE_GROUP: Final = re.compile(r"(?:ผู้|กรรมการ|หน่วยงาน|รายชื่อ)(?:ที่)?(?=(ไม่|มิได้|มา|เข้าร่วม|ร่วม|ลา|ขาด|ติด)(\S*))")
# Headings for observers, speakers and the secretariat, who count as present.
_GUESTS: Final = re.compile(r"ผู้สังเกตการณ์|วิทยากร|ฝ่ายเลขานุการ|ผู้ชี้แจง")
# Lines of a title block, such as the place, date or number of the meeting, and lines that say "none".
_TITLE: Final = re.compile(r"ณ |วัน(?:ที่|\S+ที่)|เมื่อวัน|ครั้งที่|เวลา|รายงานการประชุม|ใบลง|แบบลง|บัญชี|[-–_.* ]*(?:ไม่มี)?[-–_.* ]*$")
# "The meeting opened" or "agenda item", which ends the attendance list in minutes.
_END_OF_ATTENDANCE: Final = re.compile(r"(?:เริ่ม|เปิด)(?:การ)?ประชุม|(?:ระเบียบ)?วาระที่")
_SIGNATURE_HEADING: Final = re.compile(r"ลายมือ|ลายเซ็น|ลงชื่อ|ลงนาม|เซ็นชื่อ|signature", re.IGNORECASE)
_CONTACT_HEADING: Final = re.compile(r"โทร|เบอร์|อีเมล|e-?mail|ที่อยู่", re.IGNORECASE)
_PART_OF_DAY: Final = re.compile(r"(?:ช่วง|ภาค)?(?:เช้า|บ่าย)")


class ColumnRole(Enum):
    """The purpose of a column in a pasted sheet."""

    NAME = auto()
    ROW_DETAIL = auto()  # Other details that a row displays.
    ANSWER = auto()
    TICK = auto()  # The heading is one of the answers, and the cells hold ticks.
    SIGNATURE = auto()
    REMARK = auto()
    REASON = auto()
    UNRECOGNISED = auto()  # The heading is not recognised.
    # A recognised column that is ignored, such as phone numbers.
    IGNORED = auto()


@dataclass(frozen=True, slots=True)
class PastedColumn:
    """A pasted column. `code` is the answer that its heading implies for anyone ticked or named in it."""

    role: ColumnRole = ColumnRole.NAME
    code: str = ""
    guessed_heading: str = ""  # The heading, if the column was identified as the answer only from its cells.


@dataclass(frozen=True, slots=True)
class SheetEntry:
    """A data line of the sheet, with the columns and the section that apply to it."""

    line: PastedLine
    columns: Sequence[PastedColumn] = ()
    has_column_headings: bool = False
    section: str = ""  # The answer implied by the section heading.

    def cells(self, *roles: ColumnRole) -> list[tuple[str, PastedColumn]]:
        """Return the non-empty cells as written, without the line number, optionally filtered by column role."""
        first = int(is_running_number(self.line.cells[0]))
        pairs = zip_longest(self.line.original_cells[first:], self.columns[first : len(self.line.cells)])
        cells = ((cell, column or PastedColumn()) for cell, column in pairs if cell)
        return [(cell, column) for cell, column in cells if not roles or column.role in roles]

    def texts(self, *roles: ColumnRole) -> list[str]:
        """Return the texts of the cells in columns with these roles."""
        return [cell for cell, _column in self.cells(*roles)]

    def has(self, *roles: ColumnRole) -> bool:
        """Return whether the line has a column with one of these roles."""
        return any(column.role in roles for column in self.columns)


@dataclass(frozen=True, slots=True)
class RowQuestion:
    """The choice that a table requires in each of its rows."""

    parent: Field
    choice_field: Field
    reason: Field | None
    rows: RowMatcher
    choice: Callable[[str], str]  # Returns the option code for a cell, or "" if there is none.
    default_code: str  # the answer that a name alone implies, such as "attended"

    @property
    def negative_code(self) -> str:
        """The code of the last option, which is the opposite of the default answer."""
        return "".join(option.code for option in self.choice_field.options[-1:])


@dataclass(slots=True)
class PastedSheet:
    """The pasted lines, classified by their purpose."""

    entries: list[SheetEntry] = field(default_factory=list)
    titles: list[PastedLine] = field(default_factory=list)
    continuation_lines: list[PastedLine] = field(default_factory=list)
    ignored_lines: Sequence[PastedLine] = ()  # The lines of pasted minutes from the opening of the meeting onwards.


def read_sheet(lines: Sequence[PastedLine], question: RowQuestion) -> PastedSheet:
    """Separate the entries of a sheet from its titles, column headings and section headings."""
    sheet = PastedSheet()
    first = _first_heading(lines, question)
    sheet.titles += lines[:first]
    section = next(filter(None, (_section_answer(line, question) for line in reversed(sheet.titles))), "")
    section = section or _section_from_titles(lines[: first or 1], question)
    is_headed = any(_is_header_line(line, question) for line in lines[first : first + 1])
    lines, sheet.continuation_lines = rejoin_paragraphs(
        lines[first:], lambda line: _starts_new_row(line, question), has_header=is_headed
    )
    _SheetReader(sheet, lines, question, section).read()
    sheet.entries = _infer_columns(sheet.entries, question)
    return sheet


class _SheetReader:
    """Adds the lines below the titles to a sheet, and remembers the section and the columns that apply to the next."""

    def __init__(self, sheet: PastedSheet, lines: Sequence[PastedLine], question: RowQuestion, section: str) -> None:
        self._sheet = sheet
        self._lines = lines
        self._question = question
        self._is_attendance_list = bool(question.default_code) and any(
            question.rows.match_full_name(line.cells) for line in lines
        )
        # A section heading may be just an answer, such as มา (present).
        self._has_answer_headings = self._is_attendance_list and bool(question.choice(lines[0].text))
        self._section = section
        self._headings: Sequence[str] = ()
        self._columns: Sequence[PastedColumn] = ()
        self._last_entry: SheetEntry | None = None  # None directly below a section heading or a header

    def read(self) -> None:
        """Read all lines, or those before the meeting opens if they are minutes."""
        for index, line in enumerate(self._lines):
            if self._question.default_code and self._sheet.entries and _END_OF_ATTENDANCE.match(line.text):
                self._sheet.ignored_lines = self._lines[index:]
                return
            self._read_line(line, index)

    def _read_line(self, line: PastedLine, index: int) -> None:
        """Read a line as a section heading, a header, a title, a continuation of the last entry, or a new entry."""
        question = self._question
        last_entry = self._last_entry
        below = self._lines[index + 1 : index + 2]
        if inline_section := _split_inline_section(line, question):
            self._section, first_entry_line = inline_section
            self._add_entry(first_entry_line)
        elif section := self._section_begun_by(line, below):
            self._begin_section(section, line)
        elif last_entry is None and _is_subheader_line(line, self._headings, question):
            self._use_headings(_merge_headings(self._headings, line), index)
        elif _is_header_line(line, question):
            self._use_headings(line.cells, index)
        elif self._is_attendance_list and _is_title_or_blank(line):
            self._sheet.titles.append(line)
        elif self._is_attendance_list and last_entry and _continues_entry(line, last_entry, below, question):
            self._extend_entry(last_entry, line.text)
        else:
            is_in_other_section = self._section not in {"", question.default_code}
            if is_in_other_section and _leaves_section(line, last_entry, question):
                self._section = UNKNOWN
            self._add_entry(line)

    def _section_begun_by(self, line: PastedLine, below: Sequence[PastedLine]) -> str:
        """Return the answer that a line gives to the lines below it, or an empty string if it is no section heading."""
        section = _section_answer(line, self._question)
        if section or not self._is_attendance_list:
            return section
        return _section_from_bare_answer(line, below, self._question, has_answer_headings=self._has_answer_headings)

    def _begin_section(self, section: str, heading: PastedLine) -> None:
        # A bare answer may belong to the entry above instead, which makes that entry doubtful too.
        if section == UNKNOWN and self._last_entry and self._question.choice(heading.text):
            self._sheet.entries[-1] = replace(self._last_entry, section=UNKNOWN)
        self._section = section
        self._last_entry = None

    def _use_headings(self, headings: Sequence[str], index: int) -> None:
        self._headings = headings
        self._columns = _classify_columns(headings, self._lines[index + 1 :], self._question)
        self._last_entry = None

    def _add_entry(self, line: PastedLine) -> None:
        self._last_entry = SheetEntry(line, self._columns, bool(self._columns), self._section)
        self._sheet.entries.append(self._last_entry)

    def _extend_entry(self, entry: SheetEntry, text: str) -> None:
        line = PastedLine(entry.line.number, [*entry.line.cells, text], [*entry.line.original_cells, text])
        self._last_entry = self._sheet.entries[-1] = replace(entry, line=line)


def _is_title_or_blank(line: PastedLine) -> bool:
    return not line.text or (_has_single_text(line) and _TITLE.match(line.text) is not None)


def _first_heading(lines: Sequence[PastedLine], question: RowQuestion) -> int:
    """Return the index of the first line below the titles."""
    first = 0
    for index, line in enumerate(lines):
        section = _section_answer(line, question)
        if _split_inline_section(line, question):
            break
        if not section and _is_header_line(line, question):
            first = index
            if not _has_single_text(line):
                break
        elif section == question.default_code != "" and not _TITLE.match(line.text):
            return index
        elif (section and not _TITLE.match(line.text)) or _is_entry(line, question):
            break
    return first


def _is_entry(line: PastedLine, question: RowQuestion) -> bool:
    return _leading_number(line) is not None or any(map(question.choice, line.cells))


def _starts_new_row(line: PastedLine, question: RowQuestion) -> bool:
    """Return whether a line is a row of its own rather than a further paragraph of the row above."""
    if question.default_code:  # There are no long texts, so only a row split by a paragraph break continues.
        return (
            _has_single_text(line)
            or _is_header_line(line, question)
            or _leading_number(line) is not None
            or not line.cells[0]
        )
    reason_match = ANSWER_WITH_REASON.fullmatch(line.cells[0])
    code = question.choice(reason_match[1] if reason_match else line.cells[0])
    return _is_header_line(line, question) or bool(code or question.rows.match_full_name(line.cells[:1]))


def _is_header_line(line: PastedLine, question: RowQuestion) -> bool:
    """Return whether at least half of a line's cells are column headings, including one that is not an answer."""
    cells = [cell for cell in line.cells if cell]
    headings = [
        cell
        for cell in cells
        if not question.choice(cell) and _classify_column(cell, question).role is not ColumnRole.UNRECOGNISED
    ]
    answer_count = sum(bool(question.choice(cell)) for cell in cells)
    is_entry = (
        _leading_number(line) is not None
        or question.rows.match_full_name(cells)
        or (answer_count == 1 and len(headings) + 1 < len(cells))
    )
    headings = [cell for cell in headings if is_heading(cell, question.parent.children) or len(headings) > 1]
    return bool(headings) and not is_entry and 2 * (len(headings) + answer_count) >= len(cells)


def _is_subheader_line(line: PastedLine, headings: Sequence[str], question: RowQuestion) -> bool:
    """Return whether a line subdivides a merged heading, for example into มา (present) and ไม่มา (absent)."""
    subheadings = [cell for cell, above in zip_longest(line.cells, headings) if cell and cell != above]
    return (
        bool(headings)
        and len(set(subheadings)) > 1
        and all(question.choice(cell) or _PART_OF_DAY.match(cell) for cell in subheadings)
    )


def _merge_headings(headings: Sequence[str], line: PastedLine) -> list[str]:
    """Combine two header lines. Morning and afternoon columns keep the heading that spans them."""
    merged: list[str] = []
    for above, cell in zip_longest(headings, line.cells, fillvalue=""):
        merged.append((above or "".join(merged[-1:])) if _PART_OF_DAY.match(cell) else cell or above)
    return merged


def _classify_columns(
    headings: Sequence[str], below: Sequence[PastedLine], question: RowQuestion
) -> list[PastedColumn]:
    """Classify columns by heading. If none is the answer column, use a column that contains answers."""
    columns = [_classify_column(cell, question) for cell in headings]
    roles = {column.role for column in columns}
    for index, column in enumerate(columns):
        if column.role is ColumnRole.REMARK and question.reason and ColumnRole.REASON not in roles:
            columns[index] = PastedColumn(ColumnRole.REASON)
        elif column.role is ColumnRole.UNRECOGNISED and not roles & {
            ColumnRole.ANSWER,
            ColumnRole.TICK,
            ColumnRole.SIGNATURE,
        }:
            # Skip ticks.
            words = (cell for line in below for cell in line.cells[index : index + 1] if len(cell) > 1)
            columns[index] = (
                PastedColumn(ColumnRole.ANSWER, guessed_heading=headings[index])
                if any(map(question.choice, words))
                else column
            )
    return columns


def _classify_column(heading: str, question: RowQuestion) -> PastedColumn:
    if code := question.choice(heading):
        return PastedColumn(ColumnRole.TICK, code)
    if code := _attendance_group_answer(heading, question):
        return PastedColumn(ColumnRole.NAME, code)
    for pattern, role in ((_SIGNATURE_HEADING, ColumnRole.SIGNATURE), (_CONTACT_HEADING, ColumnRole.IGNORED)):
        if pattern.search(heading) and question.default_code:
            return PastedColumn(role)
    form_field = field_for_heading(heading, question.parent.children)
    if form_field is None:
        # The Thai words mean "note", "reason" and "cause".
        return PastedColumn(
            ColumnRole.REMARK if heading.startswith(("หมายเหตุ", "เหตุผล", "สาเหตุ")) else _role_without_field(heading)
        )
    if form_field.has_value:
        return PastedColumn(ColumnRole.ANSWER if form_field is question.choice_field else ColumnRole.REASON)
    # The last display-only field of a row is its name.
    return PastedColumn(
        ColumnRole.NAME
        if form_field is [child for child in question.parent.children if child.shown][-1]
        else ColumnRole.ROW_DETAIL
    )


def _role_without_field(heading: str) -> ColumnRole:
    return ColumnRole.IGNORED if is_heading(heading, ()) else ColumnRole.UNRECOGNISED


def _section_answer(line: PastedLine, question: RowQuestion) -> str:
    """Return the answer that a section heading, such as ผู้ไม่มาประชุม (absentees), implies for the lines below."""
    if (
        not question.default_code
        or not _has_single_text(line)
        or PERSON_NAME.match(LEADING_NUMBER.sub("", line.text, count=1))
    ):
        return ""
    code = question.default_code if _GUESTS.fullmatch(line.text) else _attendance_group_answer(line.text, question)
    return code if code and (_leading_number(line) is None or not question.rows.match_full_name(line.cells)) else ""


def _split_inline_section(line: PastedLine, question: RowQuestion) -> tuple[str, PastedLine] | None:
    """Split a line that holds both a section heading and its first entry into the answer and the entry."""
    first, *others = line.cells
    heading, _space, rest = first.partition(" ")
    # "ณ" (at) introduces a venue, so such a line is a title.
    if (
        not _ATTENDANCE_GROUP.match(heading)
        or "ณ" in rest.split()
        or not (code := _attendance_group_answer(heading, question))
    ):
        return None
    entry = PastedLine(line.number, [rest, *others], [rest, *line.original_cells[1:]])
    has_name = question.rows.match_full_name(entry.cells) or PERSON_NAME.match(
        LEADING_NUMBER.sub("", entry.text, count=1)
    )
    return (code, entry) if has_name else None


def _section_from_bare_answer(
    line: PastedLine, below: Sequence[PastedLine], question: RowQuestion, *, has_answer_headings: bool
) -> str:
    """Return the section started by a line with only an answer, or UNKNOWN if it could belong to the entry above."""
    code = question.choice(line.text)
    if has_answer_headings or 1 in map(_leading_number, below):
        return code
    has_more_entries = any(next_line.text and not _section_answer(next_line, question) for next_line in below)
    return UNKNOWN if code == question.negative_code and code and has_more_entries else ""


def _section_from_titles(titles: Sequence[PastedLine], question: RowQuestion) -> str:
    """Return UNKNOWN if a title suggests that the people below it did not attend."""
    single_cell_lines = (
        line for line in titles if _has_single_text(line) and not question.rows.match_full_name(line.cells)
    )
    texts = (
        line.text for line in single_cell_lines if not _is_entry(line, question) and not PERSON_NAME.match(line.text)
    )
    return UNKNOWN if question.default_code and any(map(POSSIBLE_ABSENCE.search, texts)) else ""


def _attendance_group_answer(text: str, question: RowQuestion) -> str:
    """Return the answer for a phrase such as "those who attended".

    Return UNKNOWN if the phrase is ambiguous, and "" if the text has no such phrase.
    """
    codes: set[str] = set()
    for verb, rest in _ATTENDANCE_GROUP.findall(text if question.default_code else ""):
        code = question.choice(verb + re.sub(r"(?<=ประชุม).*|[(:].*", "", rest))
        if not code:
            # These verbs mean "came" or "took part".
            code = question.default_code if verb in {"มา", "เข้าร่วม", "ร่วม"} else UNKNOWN
        codes.add(code)
    return UNKNOWN if len(codes) > 1 else "".join(codes)


def _continues_entry(line: PastedLine, above: SheetEntry, below: Sequence[PastedLine], question: RowQuestion) -> bool:
    """Return whether a line continues the entry above it.

    Examples are a long job title, แทน… (on behalf of) and ติดราชการ (away on official business).
    """
    if not _has_single_text(line) or _leading_number(line) is not None or PERSON_NAME.match(line.text):
        return False
    if question.choice(line.text.strip("()")):
        return True
    is_another = question.rows.match_full_name(above.line.cells) and question.rows.match_full_name(line.cells)
    return _leading_number(above.line) is not None and not is_another and 1 not in map(_leading_number, below)


def _leaves_section(line: PastedLine, above: SheetEntry | None, question: RowQuestion) -> bool:
    """Return whether a new section may have begun, because the numbering restarts or the line looks like a heading."""
    if _leading_number(line) is not None:
        return above is not None and _leading_number(line) == 1
    has_name = (
        PERSON_NAME.match(line.text)
        or question.rows.match_full_name(line.cells)
        or question.rows.match_partial_name(line.cells)
    )
    return _has_single_text(line) and not has_name


def _infer_columns(entries: Sequence[SheetEntry], question: RowQuestion) -> list[SheetEntry]:
    """Infer the columns of entries without headings from the content of their cells."""
    lines = [entry.line for entry in entries if not entry.has_column_headings]
    answer_cells = [
        (index, code) for line in lines for index, cell in enumerate(line.cells) if (code := question.choice(cell))
    ]
    answer_column = next(
        (index for index, _count in Counter(index for index, _code in answer_cells).most_common(1)), None
    )
    columns = [PastedColumn()] * max((len(line.cells) for line in lines), default=0)
    for index in range(len(columns)):
        cells = [(line, line.cells[index]) for line in lines if index < len(line.cells) and line.cells[index]]
        if any(question.rows.match_full_name([cell]) for _line, cell in cells):
            continue
        if index == answer_column:
            is_remark = question.default_code and index > 0 and (index, question.default_code) not in answer_cells
            columns[index] = PastedColumn(ColumnRole.REMARK if is_remark else ColumnRole.ANSWER)
        elif question.reason and answer_column is not None and index > answer_column:
            columns[index] = PastedColumn(ColumnRole.REASON)
        elif question.default_code and any(_looks_like_signature(cell, line.cells[:index]) for line, cell in cells):
            columns[index] = PastedColumn(ColumnRole.SIGNATURE)
    return [entry if entry.has_column_headings else replace(entry, columns=columns) for entry in entries]


def _looks_like_signature(cell: str, before: Sequence[str]) -> bool:
    """Return whether a cell repeats part of a person's name from an earlier, non-adjacent cell."""
    return len(cell) > 1 and any(PERSON_NAME.match(name) and cell in name for name in before[:-1])


def _has_single_text(line: PastedLine) -> bool:
    return len({cell for cell in line.cells if cell}) == 1


def _leading_number(line: PastedLine) -> int | None:
    return int(match[1]) if (match := LEADING_NUMBER.match(line.text)) else None
