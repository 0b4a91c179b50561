"""The rows of one list of opinions: which are opinions, and what titles, groups and merged cells say for them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

from workflows.core.personal_data.masking import NO_NAME
from workflows.core.spreadsheets import unescape
from workflows.core.thai import canonical, shortened, tidy
from workflows.imports.readers.cells.ditto import Dittos, is_ditto
from workflows.imports.readers.cells.ticks import boxes_in, several_answers, ticked
from workflows.imports.readers.context import Title, decide_context, titles_of
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.hidden_data import columns_left_out, row_findings
from workflows.imports.readers.interpretation.model import RowRole
from workflows.imports.readers.merged_cells import across, filled_down
from workflows.imports.readers.non_data_rows import TOTAL, is_note, is_signature
from workflows.imports.readers.personal_numbers import find_number
from workflows.imports.readers.pipeline.row_roles import RowTally
from workflows.imports.readers.sheets import ERRORS, Row, letters, listed, shown
from workflows.imports.readers.tables import Table
from workflows.imports.readers.values.converted_dates import with_restored_dates
from workflows.imports.readers.values.date_order import Pattern, month_first_columns
from workflows.imports.readers.values.dates import ToldDate, read_cell, read_date
from workflows.imports.readers.values.emails import find_addresses
from workflows.imports.readers.values.time_zones import with_zone_of
from workflows.participation.readers.opinions.headings import (
    ABOUT,
    CONTACT,
    MARK,
    NAME,
    NUMBER,
    PART,
    RATING,
    RECEIVED,
    SECTOR,
    TEXT,
    TICKED,
    WAY,
    partly_closed_questions,
)
from workflows.participation.readers.opinions.ratings import is_no_comment, is_rating
from workflows.participation.readers.opinions.sender_names import Names, names_somebody
from workflows.participation.readers.opinions.vocabulary import SECTORS, WAYS

_BESIDE: Final = (RECEIVED, SECTOR, ABOUT, WAY)
_NOTHING: Final = re.compile(r"[-–—_.…\s]*|n/?a|ไม่(?:ได้)?ระบุ|ไม่มีข้อมูล", re.IGNORECASE)
_COUNTED: Final = re.compile(r"\(?(?:จำนวน|รวม)? ?\d[\d,]* ?(?:ข้อ|เรื่อง|คน|ราย(?:การ)?|ความ(?:คิด)?เห็น)\)?$")
_LABELLED: Final = re.compile(r"^(?:เรื่อง|หัวข้อ|ประเด็น)\s*:\s*")
_TOPIC: Final = re.compile(
    r"(?:(ประเด็น(?:การพัฒนา)?\s*ที่\s*\d.*?|^ด้าน.+?)|(?:เรื่อง|หัวข้อ|ประเด็น)\s*:\s*(.+?))(?: (?:เมื่อ)?วัน\S*ที่.*| ณ .*)?$"
)
_DAY: Final = re.compile(r"(?<![\d/-])\d{1,2}(?:[/.-]\d{1,2}[/.-]| ?[ก-๎.]{3,10} ?(?:พ\.ศ\. ?)?)\d{2}(?:\d{2})?")
_NO_DAY: Final = re.compile(r"ณ วันที่|ระหว่าง|ตั้งแต่|ถึง|พิมพ์|ออกรายงาน|(?<![\d-])\d{1,2} ?[-–] ?\d{1,2} ")
_YEARS: Final = range(1997, 2200)
_QUOTED: Final = 80


@dataclass(frozen=True, slots=True, kw_only=True)
class OpinionLine:
    """One opinion; the text is as typed, and empty where the row has none."""

    at: Place
    text: str
    nameless: str
    """The text without the names that the list has in a column."""
    received: ToldDate | None = None
    sector: str | None = None
    about: str = ""
    way: str | None = None
    mark: str = ""
    """By which an exported opinion is known in its register."""
    digest: str = ""
    """The digest of the original text, if the sheet was masked and the text contained a name."""


def _personal_kind(text: str) -> str | None:
    """Return what a text seems to tell of a person."""
    if number := find_number(text):
        return number[0]
    return NAME if names_somebody(text) else CONTACT if find_addresses(text) else None


def is_label(row: Row) -> bool:
    """Tell whether a row is a total, a note or a group heading, which can begin in the column of names."""
    texts = [text for at in range(len(row.values)) if (text := _cell(row, at))]
    if len(texts) != 1:
        return bool(texts) and _is_total(texts)
    is_heading = any(_told_by(_COUNTED.sub("", tidy(texts[0])).strip()))
    is_other = _is_total(texts) or is_note(texts) or is_signature(texts, is_signed=False)
    return is_other or (is_heading and not names_somebody(texts[0]))


def sender_in(table: Table, row: Row) -> str:
    """Return what the columns of names say in a row, hidden ones too; first and last name may have one each."""
    cells = [_cell(row, column.at) for column in table.columns if column.field == NAME]
    if not any(cells) or is_label(row):
        return ""
    return ("," if any(" " in cell for cell in cells[1:]) else " ").join(cells)


class OpinionReader:
    """Reads one table; `findings` is whole once all its lines were taken."""

    def __init__(self, table: Table, names: Names, tally: RowTally) -> None:
        dates = table.of_field(RECEIVED)[:1]
        table = with_restored_dates(table, dates, tally.interpreter, Pattern.CLUSTERED)
        self._table, self._names, self._tally = table, names, tally
        self._texts, self._ratings = table.of_field(TEXT), table.of_field(RATING)
        self._columns = {field: found[0] for field in (*_BESIDE, MARK, NUMBER) if (found := table.of_field(field))}
        self._ticks: dict[str, dict[int, str]] = {}
        for column in table.columns:
            if column.field in TICKED and not column.is_hidden:
                self._ticks.setdefault(TICKED[column.field], {})[column.at] = column.heading
        self._merged, self._across = filled_down(table.sheet), across(table.sheet)
        month_first = month_first_columns(table, dates, tally.interpreter, Pattern.CLUSTERED)
        heading = next((one.heading for one in table.columns if one.at in dates), "")
        self._day = cache(lambda text: _received(with_zone_of(heading, text), month_first=bool(month_first)))
        self._sector, self._way, self._about = cache(SECTORS.meant), cache(WAYS.meant), cache(names.struck)
        parts = {one.at: part[0] for one in table.columns if (part := PART.search(one.heading))}
        self._parts = {} if ABOUT in self._columns else parts  # a form with a question for each part of the plan
        stated = dict(_of_titles(table))
        self._for_all = {
            field: decide_context(tally.interpreter, table, field, stated.get(field))
            for field in _BESIDE
            if field not in self._columns and field not in self._ticks
        }
        self._dittos = Dittos()
        self._partly_closed = partly_closed_questions(table)
        self._is_signed = False
        self.findings = [*self._of_columns(), *row_findings(table)]

    def lines(self) -> list[OpinionLine]:
        """Return the opinions from top to bottom."""
        lines: list[OpinionLine] = []
        sheet, rated = self._table.sheet, []
        first, next_number = None, 0  # the first row of the last opinion, and the row that may continue it
        for row in self._table.rows:
            at = Place(sheet.name, row.number)
            visible = (one for one in range(len(row.values)) if one not in sheet.hidden_columns)
            cells = {one: text for one in visible if (text := _cell(row, one))}
            if self._tally.assign(row, self._role(at, row, cells)) is not RowRole.DATA:
                continue
            if first and row.number == next_number and self._is_rest(row, cells, first):
                lines[-1] = self._joined(lines[-1], row)
                self.findings.append(Finding(code=Code.JOINED, at=at, other=lines[-1].at, field=TEXT))
            elif found := list(self._read(at, row)):
                lines += found
                first = row
                self._tally.count(row, len(found))
            else:
                first = None
                rated.append(row.number)
                self._tally.reject(row)
            self._is_signed, next_number = False, row.number + 1
        if rated:
            numbers = listed([str(number) for number in rated])
            self.findings.append(Finding(code=Code.RATINGS_ONLY, sheet=sheet.name, text=numbers))
        for line in lines:
            has_name = line.nameless != line.text or (NO_NAME in line.text and not line.mark)
            if kind := _personal_kind(line.nameless) or (NAME if has_name else None):
                self.findings.append(Finding(code=Code.PERSONAL_DATA, at=line.at, field=TEXT, kind=kind))
        return lines

    def _role(self, at: Place, row: Row, cells: Mapping[int, str]) -> RowRole:
        texts, chosen = list(cells.values()), self._tally.chosen_role(row)
        if chosen is not None:
            if chosen is RowRole.HEADING:
                self._heading_role(at, cells)
            return chosen
        has_text = any(one in cells or (row.number, one) in self._merged for one in self._texts)
        if not texts or (not has_text and len(texts) == 1 and texts[0].isdecimal()):
            return RowRole.NOTE
        if _is_total(texts):
            return RowRole.TOTAL
        if has_text and not (len(texts) == 1 and self._stands_apart(row, texts[0], is_signed=self._is_signed)):
            return RowRole.DATA
        self._is_signed = is_signature(texts, is_signed=self._is_signed)
        if self._is_signed or is_note(texts):
            return RowRole.NOTE
        return RowRole.DATA if self._is_rated(row) else self._heading_role(at, cells)

    def _is_rated(self, row: Row) -> bool:
        return any(_cell(row, at) for at in (*self._ratings, *self._ticks.get(RATING, ())))

    def _is_rest(self, row: Row, cells: Mapping[int, str], first: Row) -> bool:
        """Tell whether a row without a number continues the numbered opinion that begins in the row `first`."""
        if not self._of(first, NUMBER) or self._of(row, NUMBER):
            return False
        if cells.keys().isdisjoint(self._texts):
            is_rest = any((row.number, at) in self._merged for at in self._texts) and not self._continues(row)
        else:
            once = [self._columns[field] for field in (RECEIVED, SECTOR, WAY) if self._of(first, field)]
            lacks_them = bool(once) and cells.keys().isdisjoint(once) and not PART.match(self._of(row, ABOUT))
            is_rest = self._continues(row) and (cells.keys() <= set(self._texts) or lacks_them)
        return is_rest and self._tally.may_join(row, self._columns[NUMBER])

    def _joined(self, line: OpinionLine, row: Row) -> OpinionLine:
        rest = [text for at in self._texts if (text := _cell(row, at))]
        about = self._about(self._of(row, ABOUT))
        return replace(
            line,
            text="\n".join([line.text, *rest]),
            nameless=self._names.struck("\n".join([line.nameless, *rest])),
            about=line.about if is_ditto(about) or about in line.about else f"{line.about} {about}".strip(),
        )

    def _of(self, row: Row, field: str) -> str:
        return _cell(row, self._columns[field]) if field in self._columns else ""

    def _continues(self, row: Row) -> bool:
        """Beside merged cells a lone text is a further opinion of the same sender."""
        return not any((row.number, at) in self._merged for at in self._columns.values())

    def _stands_apart(self, row: Row, text: str, *, is_signed: bool) -> bool:
        """Tell whether a lone text in the column of opinions is none."""
        spans = self._across.get(row.number, ())
        is_across = any(first <= at <= last for first, last in spans for at in self._columns.values())
        is_other = is_note([text]) or is_signature([text], is_signed=is_signed) or PART.match(text)
        return is_across or bool(self._columns and self._continues(row) and (is_other or SECTORS.named(text)))

    def _heading_role(self, at: Place, cells: Mapping[int, str]) -> RowRole:
        """Take a lone text as what holds for the rows below it."""
        words = [text for text in cells.values() if not text.rstrip(".").isdecimal()]
        own = (*self._table.of_field(NAME), *self._table.of_field(CONTACT), self._columns.get(MARK))
        if len(words) != 1:
            return RowRole.DATA
        said = _COUNTED.sub("", tidy(words[0])).strip()
        told = dict(_told_by(said))
        is_beside = any(self._columns.get(field) in cells for field in told) and len(cells) > 1
        if is_beside or (not told and (find_number(said) or any(one in cells for one in own))):
            return RowRole.DATA
        quoted = shortened(self._about(said), _QUOTED)
        if not told and ABOUT in self._columns:
            self.findings.append(Finding(code=Code.ROW_UNUSED, at=at, text=quoted))
            return RowRole.REJECTED
        if not told:
            told = {ABOUT: said}
            self.findings.append(Finding(code=Code.HEADING_GUESSED, at=at, text=quoted))
        self._for_all |= told
        return RowRole.HEADING

    def _value(self, row: Row, at: int | None) -> str:
        if at is None:
            return ""
        text = _cell(row, at) or shown(self._merged.get((row.number, at))).strip()
        text = shown(self._dittos.resolve(at, text, words=at not in self._texts))
        return "" if _NOTHING.fullmatch(text) or text in ERRORS or is_ditto(text, words=False) else unescape(text)

    def _answers(self, row: Row, field: str) -> list[str]:
        """Return all answers of a row for a field that takes one."""
        if field in self._ticks:
            options = self._ticks[field]
            if found := ticked({heading: self._value(row, at) for at, heading in options.items()}):
                return found
        text = self._value(row, self._columns.get(field)) or self._for_all.get(field, "")
        if boxes := boxes_in(text):
            return ticked(boxes) or [""]
        parts = re.split(r"\s*[,;/\n]\s*", text)
        words = {SECTOR: SECTORS, WAY: WAYS}.get(field)
        return parts if words and parts[1:] and len(set(filter(None, map(words.named, parts)))) > 1 else [text]

    def _read(self, at: Place, row: Row) -> Iterator[OpinionLine]:
        """Yield the opinions of a row: none if it answers only closed questions."""
        answers = {field: self._answers(row, field) for field in (*_BESIDE, RATING)}
        said = {field: "" if found[1:] else found[0] for field, found in answers.items()}
        written = {column: text for column in self._texts if (text := self._value(row, column))}
        comments = {column: text for column, text in written.items() if not is_no_comment(text)}
        ratings = {one: heading for one, heading in self._partly_closed.items() if is_rating(comments.get(one, ""))}
        if (ratings or self._is_rated(row)) and len(comments) == len(ratings) and not self._of(row, MARK):
            return
        comments |= {column: f"{heading}: {comments[column]}" for column, heading in ratings.items()}
        self.findings += [several_answers(at, field, found) for field, found in answers.items() if found[1:]]
        received, sector, way = self._day(said[RECEIVED]), self._sector(said[SECTOR]), self._way(said[WAY])
        for field, found in ((RECEIVED, received), (SECTOR, sector), (WAY, way)):
            if said[field] and found is None:
                quoted = shortened(self._about(said[field]), _QUOTED)
                self.findings.append(Finding(code=Code.UNREADABLE, at=at, field=field, text=quoted))
        texts: dict[str, list[str]] = {}
        for column, text in (comments or written).items():
            texts.setdefault(self._parts.get(column, said[ABOUT]), []).append(text)
        lacks = {TEXT: not texts, SECTOR: SECTOR not in self._for_all and not any(answers[SECTOR])}
        self.findings += [Finding(code=Code.MISSING, at=at, field=field) for field in lacks if lacks[field]]
        for about, parts in (texts or {said[ABOUT]: []}).items():
            text = "\n".join(parts)
            yield OpinionLine(
                at=at, text=text, nameless=self._names.struck(text, sender_in(self._table, row)), received=received,
                sector=sector, about=self._about(about), way=way, mark=self._of(row, MARK),
            )  # fmt: skip

    def _of_columns(self) -> Iterator[Finding]:
        ticks = (at for field, columns in self._ticks.items() if field != RATING for at in columns)
        table, used = self._table, {*self._texts, *ticks, *self._columns.values()}
        left, findings = columns_left_out(table, used)
        told = {one.column for one in findings if one.code is Code.PERSONAL_DATA}
        for column in table.columns:
            found = Finding(code=Code.COLUMN_UNUSED, sheet=table.sheet.name, column=letters(column.at))
            if column.at in used or found.column in told or not any(_cell(row, column.at) for row in table.rows):
                continue
            if column.field in {NAME, CONTACT}:
                yield replace(found, code=Code.PERSONAL_DATA, kind=column.field)
            elif column.at not in left and MARK not in self._columns:
                yield replace(found, text=column.heading)
        yield from findings


def _cell(row: Row, at: int) -> str:
    return shown(row.values[at]).replace("\0", "").strip() if at < len(row.values) else ""


def _is_total(texts: Sequence[str]) -> bool:
    """An opinion may begin with รวม, too; a total ends with its count."""
    if TOTAL.fullmatch(texts[0]) is None:
        return False
    first, *rest = map(canonical, texts)
    if rest:
        return all(
            re.fullmatch(r"[\d,.%]+", one) or _COUNTED.fullmatch(one) or _COUNTED.fullmatch(f"1{one}") for one in rest
        )
    return first in {"รวม", "รวมทั้งสิ้น", "รวมทั้งหมด"} or _COUNTED.search(first) is not None


def _received(text: str, *, month_first: bool) -> ToldDate | None:
    told = read_cell(re.sub(r"\s+เวลา(?!.*(?:GMT|UTC)).*", "", text[:_QUOTED]), month_first=month_first)
    return told if told is not None and told.first.year in _YEARS else None


def _of_titles(table: Table) -> Iterator[tuple[str, Title]]:
    """Yield what the name of a sheet and the titles say of all rows; “of the people” is said of any list."""
    for title, source in reversed(titles_of(table)):
        for field, said in _told_by(title):
            if field != SECTOR or not re.search("เห็น(?:ของ|จาก)?ประชาชน", said):
                yield field, Title(said, source)
        if topic := _TOPIC.search(title):
            yield ABOUT, Title(topic[1] or topic[2], source)


def _told_by(text: str) -> Iterator[tuple[str, str]]:
    """Yield the fields that a title or the heading of a group fills, each with a text as its cell would have it."""
    if PART.match(text) or _LABELLED.match(text) or text.startswith(("ตัวชี้วัด", "โครงการ")):
        yield ABOUT, _LABELLED.sub("", text)
        return
    if sector := next(filter(SECTORS.named, (text, *re.findall(r"ภาคส่วน\s*:?\s*\S+|ภาค\S+", text))), None):
        yield SECTOR, sector
    if WAYS.named(text) or len(WAYS.within(text)) == 1:
        yield WAY, text
    days = [one for one in _DAY.findall(canonical(text)) or [text] if read_date(one)]
    if len(days) == 1 and not _NO_DAY.search(canonical(text)):
        yield RECEIVED, days[0]
