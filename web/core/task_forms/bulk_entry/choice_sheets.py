"""How a pasted sheet of answers is laid out: its titles, headings and sections, and what each column is for."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from itertools import zip_longest
from typing import Final

from web.core.task_forms.bulk_entry.headings import field_headed, is_heading
from web.core.task_forms.bulk_entry.row_matching import Rows
from web.core.task_forms.schema import Field
from workflows.imports.readers.pasted import Line, counts
from workflows.imports.readers.pasted_paragraphs import rejoined

PERSON: Final = re.compile(r"(?:นาย(?!ก(?:\s|อง|เทศ|สมาคม|อบ)|อำเภอ|แพทย์)|นาง|น\.ส\.|ดร\.|ว่าที่)\s*\S+")
NUMBER: Final = re.compile(r"\(?(\d{1,4})(?:[.)]\s*|\s+|$)")
BECAUSE: Final = re.compile(r"(.{1,30}?)[\s:(]{0,3}((?:เนื่องจาก|เพราะ).+)", re.DOTALL)
"""An answer and its reason in one cell."""
DOUBT: Final = re.compile(
    r"ไม่|มิได้|(?<!ผู้)ป่วย|^ขาด|ติด(?:ราช|ภาร|ธุระ|ประชุม|งาน)|(?:^|ขอ|แจ้ง)ลา(?:$|ป่วย|กิจ|พัก|ประชุม|การ|ออก|คลอด)"
    r"|ยกเลิก|ไปราชการ|รอยืนยัน|การลา|^มอบ|absent",
    re.IGNORECASE,
)
"""Words that may say that somebody did not come."""
UNKNOWN: Final = "?"
"""Stands for the answer of a section whose heading was not understood."""
_GROUP: Final = re.compile(r"(?:ผู้|กรรมการ|หน่วยงาน|รายชื่อ)(?:ที่)?(?=(ไม่|มิได้|มา|เข้าร่วม|ร่วม|ลา|ขาด|ติด)(\S*))")
_GUESTS: Final = re.compile(r"ผู้สังเกตการณ์|วิทยากร|ฝ่ายเลขานุการ|ผู้ชี้แจง")
_TITLE: Final = re.compile(r"ณ |วัน(?:ที่|\S+ที่)|เมื่อวัน|ครั้งที่|เวลา|รายงานการประชุม|ใบลง|แบบลง|บัญชี|[-–_.* ]*(?:ไม่มี)?[-–_.* ]*$")
_END: Final = re.compile(r"(?:เริ่ม|เปิด)(?:การ)?ประชุม|(?:ระเบียบ)?วาระที่")
_SIGNED: Final = re.compile(r"ลายมือ|ลายเซ็น|ลงชื่อ|ลงนาม|เซ็นชื่อ|signature", re.IGNORECASE)
_CONTACT: Final = re.compile(r"โทร|เบอร์|อีเมล|e-?mail|ที่อยู่", re.IGNORECASE)
_PART_OF_DAY: Final = re.compile(r"(?:ช่วง|ภาค)?(?:เช้า|บ่าย)")


class Role(Enum):
    """What a column is for."""

    NAME = auto()
    FACT = auto()  # what else a row shows
    ANSWER = auto()
    TICK = auto()  # headed by one answer
    SIGNATURE = auto()
    REMARK = auto()
    REASON = auto()
    OTHER = auto()  # its heading is not known
    NOTHING = auto()


@dataclass(frozen=True, slots=True)
class Column:
    """A column, with the answer that its heading gives to those who are marked or named in it."""

    role: Role = Role.NAME
    code: str = ""
    guessed: str = ""  # its heading, where only its cells say that it is for the answer


@dataclass(frozen=True, slots=True)
class Entry:
    """A line that speaks of somebody or something, with what stands above it."""

    line: Line
    columns: Sequence[Column] = ()
    is_headed: bool = False
    section: str = ""  # the answer that the heading of its section gives

    def cells(self, *roles: Role) -> list[tuple[str, Column]]:
        """Return its cells as written, but for empty ones and its number; with roles, only those of such columns."""
        first = int(counts(self.line.cells[0]))
        found = zip_longest(self.line.written[first:], self.columns[first : len(self.line.cells)])
        cells = ((cell, column or Column()) for cell, column in found if cell)
        return [(cell, column) for cell, column in cells if not roles or column.role in roles]

    def texts(self, *roles: Role) -> list[str]:
        """Return the texts of such cells."""
        return [cell for cell, _column in self.cells(*roles)]

    def has(self, *roles: Role) -> bool:
        """Tell whether the sheet has such a column here."""
        return any(column.role in roles for column in self.columns)


@dataclass(frozen=True, slots=True)
class Question:
    """What a table asks of each of its rows."""

    parent: Field
    asked: Field
    reason: Field | None
    rows: Rows
    choice: Callable[[str], str]  # the code for a cell; empty where it is none
    usual: str  # the answer that a name alone implies, such as "attended"

    @property
    def denial(self) -> str:
        """The last of the answers, which denies the usual one."""
        return "".join(one.code for one in self.asked.options[-1:])


@dataclass(slots=True)
class Sheet:
    """The pasted lines by what they are."""

    entries: list[Entry] = field(default_factory=list)
    titles: list[Line] = field(default_factory=list)
    joined: list[Line] = field(default_factory=list)
    rest: Sequence[Line] = ()  # of minutes, from where the meeting begins


def read_sheet(lines: Sequence[Line], question: Question) -> Sheet:
    """Tell the entries of a sheet from what stands above and between them."""
    sheet = Sheet()
    first = _first_heading(lines, question)
    sheet.titles += lines[:first]
    section = next(filter(None, (_section(line, question) for line in reversed(sheet.titles))), "")
    section = section or _doubted(lines[: first or 1], question)
    is_headed = any(_heads(line, question) for line in lines[first : first + 1])
    lines, sheet.joined = rejoined(lines[first:], lambda line: _stands_alone(line, question), is_headed=is_headed)
    by_name = bool(question.usual) and any(question.rows.named(line.cells) for line in lines)
    bare = by_name and bool(question.choice(lines[0].text))  # sections are headed by nothing but an answer
    headings: Sequence[str] = ()
    columns: Sequence[Column] = ()
    above: Entry | None = None
    for at, line in enumerate(lines):
        if question.usual and sheet.entries and _END.match(line.text):
            sheet.rest = lines[at:]
            break
        if beside := _section_beside(line, question):
            section, above = beside[0], Entry(beside[1], columns, bool(columns), beside[0])
            sheet.entries.append(above)
        elif begins := _section(line, question) or (
            _answer_above(line, lines[at + 1 : at + 2], question, bare=bare) if by_name else ""
        ):
            if begins == UNKNOWN and above and question.choice(line.text):
                sheet.entries[-1] = replace(above, section=UNKNOWN)
            section, above = begins, None
        elif _heads(line, question) or (above is None and _heads_below(line, headings, question)):
            headings = line.cells if above or not _heads_below(line, headings, question) else _merged(headings, line)
            columns, above = _columns(headings, lines[at + 1 :], question), None
        elif by_name and (not line.text or (_is_alone(line) and _TITLE.match(line.text))):
            sheet.titles.append(line)
        elif by_name and above and _goes_on(line, above, lines[at + 1 : at + 2], question):
            more = Line(above.line.number, [*above.line.cells, line.text], [*above.line.written, line.text])
            above = sheet.entries[-1] = replace(above, line=more)
        else:
            if section not in {"", question.usual} and _leaves_section(line, above, question):
                section = UNKNOWN
            above = Entry(line, columns, bool(columns), section)
            sheet.entries.append(above)
    sheet.entries = _with_columns(sheet.entries, question)
    return sheet


def _first_heading(lines: Sequence[Line], question: Question) -> int:
    """Return the place of the line above which there are only titles."""
    first = 0
    for at, line in enumerate(lines):
        section = _section(line, question)
        if _section_beside(line, question):
            break
        if not section and _heads(line, question):
            first = at
            if not _is_alone(line):
                break
        elif section == question.usual != "" and not _TITLE.match(line.text):
            return at
        elif (section and not _TITLE.match(line.text)) or _is_entry(line, question):
            break
    return first


def _is_entry(line: Line, question: Question) -> bool:
    return _number(line) is not None or any(map(question.choice, line.cells))


def _stands_alone(line: Line, question: Question) -> bool:
    if question.usual:  # no long text is asked for; only a row that a paragraph has cut short goes on
        return _is_alone(line) or _heads(line, question) or _number(line) is not None or not line.cells[0]
    because = BECAUSE.fullmatch(line.cells[0])
    said = question.choice(because[1] if because else line.cells[0])
    return _heads(line, question) or bool(said or question.rows.named(line.cells[:1]))


def _heads(line: Line, question: Question) -> bool:
    """Tell whether half of a line's cells are what columns are called, one of them not being an answer."""
    cells = [cell for cell in line.cells if cell]
    called = [cell for cell in cells if not question.choice(cell) and _column(cell, question).role is not Role.OTHER]
    answers = sum(bool(question.choice(cell)) for cell in cells)
    is_entry = (
        _number(line) is not None or question.rows.named(cells) or (answers == 1 and len(called) + 1 < len(cells))
    )
    called = [cell for cell in called if is_heading(cell, question.parent.children) or len(called) > 1]
    return bool(called) and not is_entry and 2 * (len(called) + answers) >= len(cells)


def _heads_below(line: Line, headings: Sequence[str], question: Question) -> bool:
    """Tell whether a line divides a merged heading above it: มา, ไม่มา."""
    new = [cell for cell, above in zip_longest(line.cells, headings) if cell and cell != above]
    return bool(headings) and len(set(new)) > 1 and all(question.choice(one) or _PART_OF_DAY.match(one) for one in new)


def _merged(headings: Sequence[str], line: Line) -> list[str]:
    found: list[str] = []
    for above, cell in zip_longest(headings, line.cells, fillvalue=""):
        found.append((above or "".join(found[-1:])) if _PART_OF_DAY.match(cell) else cell or above)
    return found


def _columns(headings: Sequence[str], below: Sequence[Line], question: Question) -> list[Column]:
    """Return the columns by their headings; where none is for the answer, one in which answers stand is."""
    columns = [_column(cell, question) for cell in headings]
    roles = {column.role for column in columns}
    for at, column in enumerate(columns):
        if column.role is Role.REMARK and question.reason and Role.REASON not in roles:
            columns[at] = Column(Role.REASON)
        elif column.role is Role.OTHER and not roles & {Role.ANSWER, Role.TICK, Role.SIGNATURE}:
            words = (cell for line in below for cell in line.cells[at : at + 1] if len(cell) > 1)  # no ticks
            columns[at] = Column(Role.ANSWER, guessed=headings[at]) if any(map(question.choice, words)) else column
    return columns


def _column(heading: str, question: Question) -> Column:
    if code := question.choice(heading):
        return Column(Role.TICK, code)
    if code := _group(heading, question):
        return Column(Role.NAME, code)
    for words, role in ((_SIGNED, Role.SIGNATURE), (_CONTACT, Role.NOTHING)):
        if words.search(heading) and question.usual:
            return Column(role)
    entry = field_headed(heading, question.parent.children)
    if entry is None:
        return Column(Role.REMARK if heading.startswith(("หมายเหตุ", "เหตุผล", "สาเหตุ")) else _unheaded(heading))
    if entry.has_value:
        return Column(Role.ANSWER if entry is question.asked else Role.REASON)
    return Column(Role.NAME if entry is [one for one in question.parent.children if one.shown][-1] else Role.FACT)


def _unheaded(heading: str) -> Role:
    return Role.NOTHING if is_heading(heading, ()) else Role.OTHER


def _section(line: Line, question: Question) -> str:
    """Return the answer that a line gives to all below it: ผู้ไม่มาประชุม."""
    if not question.usual or not _is_alone(line) or PERSON.match(NUMBER.sub("", line.text, count=1)):
        return ""
    code = question.usual if _GUESTS.fullmatch(line.text) else _group(line.text, question)
    return code if code and (_number(line) is None or not question.rows.named(line.cells)) else ""


def _section_beside(line: Line, question: Question) -> tuple[str, Line] | None:
    """Return the section that begins in the line of its first entry, and that entry."""
    first, *others = line.cells
    heading, _space, rest = first.partition(" ")
    if not _GROUP.match(heading) or "ณ" in rest.split() or not (code := _group(heading, question)):
        return None
    entry = Line(line.number, [rest, *others], [rest, *line.written[1:]])
    is_somebody = question.rows.named(entry.cells) or PERSON.match(NUMBER.sub("", entry.text, count=1))
    return (code, entry) if is_somebody else None


def _answer_above(line: Line, below: Sequence[Line], question: Question, *, bare: bool) -> str:
    """Return the section that a line of just an answer begins; UNKNOWN where it may as well end the entry above."""
    code = question.choice(line.text)
    if bare or 1 in map(_number, below):
        return code
    goes_on = any(one.text and not _section(one, question) for one in below)
    return UNKNOWN if code == question.denial and code and goes_on else ""


def _doubted(titles: Sequence[Line], question: Question) -> str:
    """Return UNKNOWN where a title may say that those below it did not come."""
    alone = (line for line in titles if _is_alone(line) and not question.rows.named(line.cells))
    texts = (line.text for line in alone if not _is_entry(line, question) and not PERSON.match(line.text))
    return UNKNOWN if question.usual and any(map(DOUBT.search, texts)) else ""


def _group(text: str, question: Question) -> str:
    found = {
        question.choice(begin + re.sub(r"(?<=ประชุม).*|[(:].*", "", rest))
        or (question.usual if begin in {"มา", "เข้าร่วม", "ร่วม"} else UNKNOWN)
        for begin, rest in _GROUP.findall(text if question.usual else "")
    }
    return UNKNOWN if len(found) > 1 else "".join(found)


def _goes_on(line: Line, above: Entry, below: Sequence[Line], question: Question) -> bool:
    """Tell whether a line is the rest of the entry above it: a long post, แทน…, ติดราชการ."""
    if not _is_alone(line) or _number(line) is not None or PERSON.match(line.text):
        return False
    if question.choice(line.text.strip("()")):
        return True
    is_another = question.rows.named(above.line.cells) and question.rows.named(line.cells)
    return _number(above.line) is not None and not is_another and 1 not in map(_number, below)


def _leaves_section(line: Line, above: Entry | None, question: Question) -> bool:
    """Tell whether another section may have begun: the numbers begin again, or a line stands there as a heading."""
    if _number(line) is not None:
        return above is not None and _number(line) == 1
    is_somebody = PERSON.match(line.text) or question.rows.named(line.cells) or question.rows.begun(line.cells)
    return _is_alone(line) and not is_somebody


def _with_columns(entries: Sequence[Entry], question: Question) -> list[Entry]:
    """Give entries without headings the columns that their cells show."""
    lines = [entry.line for entry in entries if not entry.is_headed]
    said = [(at, code) for line in lines for at, cell in enumerate(line.cells) if (code := question.choice(cell))]
    common = next((at for at, _times in Counter(at for at, _code in said).most_common(1)), None)
    columns = [Column()] * max((len(line.cells) for line in lines), default=0)
    for at in range(len(columns)):
        cells = [(line, line.cells[at]) for line in lines if at < len(line.cells) and line.cells[at]]
        if any(question.rows.named([cell]) for _line, cell in cells):
            continue
        if at == common:
            is_remark = question.usual and at > 0 and (at, question.usual) not in said
            columns[at] = Column(Role.REMARK if is_remark else Role.ANSWER)
        elif question.reason and common is not None and at > common:
            columns[at] = Column(Role.REASON)
        elif question.usual and any(_signs(cell, line.cells[:at]) for line, cell in cells):
            columns[at] = Column(Role.SIGNATURE)
    return [entry if entry.is_headed else replace(entry, columns=columns) for entry in entries]


def _signs(cell: str, before: Sequence[str]) -> bool:
    return len(cell) > 1 and any(PERSON.match(name) and cell in name for name in before[:-1])


def _is_alone(line: Line) -> bool:
    return len({cell for cell in line.cells if cell}) == 1


def _number(line: Line) -> int | None:
    return int(found[1]) if (found := NUMBER.match(line.text)) else None
