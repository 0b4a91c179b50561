"""Reads the opinions from the rows of one table in an uploaded spreadsheet.

Titles, group headings and merged cells supply the values that a row lacks. A tick column stands for one option, such as
a sector. A finding is a problem to show in the import preview, and `RowTally` records the role of each row.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.thai import canonical, shortened, tidy
from saanphaen.workflows.core.typed_values.dates import PartialDate, read_date
from saanphaen.workflows.core.typed_values.email_lists import mentions_address
from saanphaen.workflows.core.typed_values.time_zones import with_zone_of
from saanphaen.workflows.imports.readers.cells.ditto import Dittos, is_ditto
from saanphaen.workflows.imports.readers.cells.ticks import boxes_in, several_answers, ticked_headings
from saanphaen.workflows.imports.readers.context import Title, decide_context, titles_of
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.hidden_data import find_skipped_columns, hidden_row_findings
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.participation.opinions.headings import (
    ABOUT,
    CHANNEL,
    CONTACT,
    EXPORT_REFERENCE,
    NAME,
    NUMBER,
    PLAN_PART,
    RATING,
    RECEIVED,
    SECTOR,
    TEXT,
    TICK_COLUMN_FIELDS,
    partly_closed_questions,
)
from saanphaen.workflows.imports.readers.kinds.participation.opinions.ratings import is_no_comment, is_rating
from saanphaen.workflows.imports.readers.kinds.participation.opinions.sender_names import (
    SenderNames,
    contains_full_name,
)
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import CHANNEL_VOCABULARY, SECTORS
from saanphaen.workflows.imports.readers.merged_cells import filled_down, horizontal_merges
from saanphaen.workflows.imports.readers.non_data_rows import BARE_TOTAL, TOTAL, is_note, is_signature
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally
from saanphaen.workflows.imports.readers.sheets import (
    FORMULA_ERRORS,
    SheetRow,
    column_to_letters,
    format_cell_value,
    join_truncated,
)
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.converted_dates import with_restored_dates
from saanphaen.workflows.imports.readers.values.date_order import DatePattern, month_first_columns
from saanphaen.workflows.imports.readers.values.dates import read_date_cell

_METADATA_FIELDS: Final = (RECEIVED, SECTOR, ABOUT, CHANNEL)
_EMPTY_ANSWER: Final = re.compile(r"[-–—_.…\s]*|n/?a|ไม่(?:ได้)?ระบุ|ไม่มีข้อมูล", re.IGNORECASE)
_COUNT_SUFFIX: Final = re.compile(r"\(?(?:จำนวน|รวม)? ?\d[\d,]* ?(?:ข้อ|เรื่อง|คน|ราย(?:การ)?|ความ(?:คิด)?เห็น)\)?$")
_LABELLED: Final = re.compile(r"^(?:เรื่อง|หัวข้อ|ประเด็น)\s*:\s*")
_TOPIC: Final = re.compile(
    r"(?:(ประเด็น(?:การพัฒนา)?\s*ที่\s*\d.*?|^ด้าน.+?)|(?:เรื่อง|หัวข้อ|ประเด็น)\s*:\s*(.+?))(?: (?:เมื่อ)?วัน\S*ที่.*| ณ .*)?$"
)
_DAY: Final = re.compile(r"(?<![\d/-])\d{1,2}(?:[/.-]\d{1,2}[/.-]| ?[ก-๎.]{3,10} ?(?:พ\.ศ\. ?)?)\d{2}(?:\d{2})?")
# A title that matches gives a period or a printing date, not the date of the opinions.
_NO_DAY: Final = re.compile(r"ณ วันที่|ระหว่าง|ตั้งแต่|ถึง|พิมพ์|ออกรายงาน|(?<![\d-])\d{1,2} ?[-–] ?\d{1,2} ")
_YEARS: Final = range(1997, 2200)
_MAX_QUOTE_LENGTH: Final = 80


@dataclass(frozen=True, slots=True, kw_only=True)
class OpinionLine:
    """One opinion in a file. `text` is as it was typed, and is empty if the row has none."""

    at: RowLocation
    text: str
    nameless: str
    """The text with the names from the list's name columns masked."""
    received: PartialDate | None = None
    sector: str | None = None
    # the subject
    about: str = ""
    # the code of the channel through which the opinion was given
    way: str | None = None
    mark: str = ""
    """The reference that identifies an exported opinion in its register."""
    digest: str = ""
    """The digest of the original text, if the sheet was masked and the text contained a name."""


def _personal_kind(text: str) -> str | None:
    """Return the kind of personal data that a text seems to contain, if any."""
    if number := find_personal_number(text):
        return number[0]
    if contains_full_name(text):
        return NAME
    return CONTACT if mentions_address(text) else None


def is_label(row: SheetRow) -> bool:
    """Return whether a row is a total, a note or a group heading, which can begin in the column of names."""
    texts = [text for column in range(len(row.values)) if (text := _cell(row, column))]
    if len(texts) != 1:
        return bool(texts) and _is_total(texts)
    is_heading = any(_fields_in_heading(_COUNT_SUFFIX.sub("", tidy(texts[0])).strip()))
    is_other = _is_total(texts) or is_note(texts) or is_signature(texts, in_signature_block=False)
    return is_other or (is_heading and not contains_full_name(texts[0]))


def sender_in(table: SheetTable, row: SheetRow) -> str:
    """Return the sender's name from a row's name columns, including hidden ones.

    The first and the last name may be in separate columns.
    """
    cells = [_cell(row, column.at) for column in table.columns if column.field == NAME]
    if not any(cells) or is_label(row):
        return ""
    return ("," if any(" " in cell for cell in cells[1:]) else " ").join(cells)


class OpinionReader:
    """A reader for one table. `findings` is complete after `lines` has been called."""

    def __init__(self, table: SheetTable, names: SenderNames, tally: RowTally) -> None:
        dates = table.columns_with_field(RECEIVED)[:1]
        table = with_restored_dates(table, dates, tally.interpreter, DatePattern.CLUSTERED)
        self._table = table
        self._names = names
        self._tally = tally
        self._text_columns = table.columns_with_field(TEXT)
        self._rating_columns = table.columns_with_field(RATING)
        self._columns = {
            field: indexes[0]
            for field in (*_METADATA_FIELDS, EXPORT_REFERENCE, NUMBER)
            if (indexes := table.columns_with_field(field))
        }
        self._ticks: dict[str, dict[int, str]] = {}
        for column in table.columns:
            if column.field in TICK_COLUMN_FIELDS and not column.is_hidden:
                self._ticks.setdefault(TICK_COLUMN_FIELDS[column.field], {})[column.at] = column.heading
        self._merged = filled_down(table.sheet)
        self._horizontal_merges = horizontal_merges(table.sheet)
        month_first = month_first_columns(table, dates, tally.interpreter, DatePattern.CLUSTERED)
        heading = next((column.heading for column in table.columns if column.at in dates), "")
        self._parse_day = cache(
            lambda text: _parse_received_date(with_zone_of(heading, text), month_first=bool(month_first))
        )
        self._parse_sector = cache(SECTORS.best_match)
        self._parse_channel = cache(CHANNEL_VOCABULARY.best_match)
        self._mask_names = cache(names.mask_names)
        parts = {column.at: part[0] for column in table.columns if (part := PLAN_PART.search(column.heading))}
        self._plan_part_by_column = (
            {} if ABOUT in self._columns else parts
        )  # a form with a question for each part of the plan
        stated = dict(_fields_in_titles(table))
        self._defaults = {
            field: decide_context(tally.interpreter, table, field, stated.get(field))
            for field in _METADATA_FIELDS
            if field not in self._columns and field not in self._ticks
        }
        self._dittos = Dittos()
        self._mostly_rating_headings = partly_closed_questions(table)
        self._in_signature_block = False
        self.findings = [*self._column_findings(), *hidden_row_findings(table)]

    def lines(self) -> list[OpinionLine]:
        """Return the opinions from top to bottom."""
        lines: list[OpinionLine] = []
        sheet = self._table.sheet
        rating_only_rows = []
        # the first row of the last opinion, and the row that may continue it
        opinion_start_row = None
        next_number = 0
        for row in self._table.rows:
            place = RowLocation(sheet.name, row.number)
            visible = (column for column in range(len(row.values)) if column not in sheet.hidden_columns)
            cells = {column: text for column in visible if (text := _cell(row, column))}
            if self._tally.assign(row, self._classify_row(place, row, cells)) is not RowRole.DATA:
                continue
            if opinion_start_row and row.number == next_number and self._is_continuation(row, cells, opinion_start_row):
                lines[-1] = self._append_continuation(lines[-1], row)
                self.findings.append(ReaderFinding(code=Code.JOINED, at=place, other=lines[-1].at, field=TEXT))
            elif opinions := list(self._read_row(place, row)):
                lines += opinions
                opinion_start_row = row
                self._tally.count(row, len(opinions))
            else:
                opinion_start_row = None
                rating_only_rows.append(row.number)
                self._tally.reject(row)
            self._in_signature_block = False
            next_number = row.number + 1
        if rating_only_rows:
            numbers = join_truncated([str(number) for number in rating_only_rows])
            self.findings.append(ReaderFinding(code=Code.RATINGS_ONLY, sheet=sheet.name, text=numbers))
        for line in lines:
            has_name = line.nameless != line.text or (NAME_PLACEHOLDER in line.text and not line.mark)
            if kind := _personal_kind(line.nameless) or (NAME if has_name else None):
                self.findings.append(ReaderFinding(code=Code.PERSONAL_DATA, at=line.at, field=TEXT, kind=kind))
        return lines

    def _classify_row(self, place: RowLocation, row: SheetRow, cells: Mapping[int, str]) -> RowRole:
        texts = list(cells.values())
        chosen = self._tally.chosen_role(row)
        if chosen is not None:
            if chosen is RowRole.HEADING:
                self._heading_role(place, cells)
            return chosen
        has_text = any(column in cells or (row.number, column) in self._merged for column in self._text_columns)
        if not texts or (not has_text and len(texts) == 1 and texts[0].isdecimal()):
            return RowRole.NOTE
        is_record = has_text and row.number in self._table.record_rows
        if not is_record and _is_total(texts):
            return RowRole.TOTAL
        if has_text and not (
            not is_record
            and len(texts) == 1
            and self._is_heading_or_note(row, texts[0], is_signed=self._in_signature_block)
        ):
            return RowRole.DATA
        self._in_signature_block = is_signature(texts, in_signature_block=self._in_signature_block)
        if self._in_signature_block or is_note(texts):
            return RowRole.NOTE
        return RowRole.DATA if self._is_rated(row) else self._heading_role(place, cells)

    def _is_rated(self, row: SheetRow) -> bool:
        return any(_cell(row, column) for column in (*self._rating_columns, *self._ticks.get(RATING, ())))

    def _is_continuation(self, row: SheetRow, cells: Mapping[int, str], first: SheetRow) -> bool:
        """Return whether a row without a number continues the numbered opinion that begins in the row `first`."""
        if not self._field_text(first, NUMBER) or self._field_text(row, NUMBER):
            return False
        if cells.keys().isdisjoint(self._text_columns):
            is_continuation = any(
                (row.number, column) in self._merged for column in self._text_columns
            ) and not self._has_no_merged_metadata(row)
        else:
            metadata_columns = [
                self._columns[field] for field in (RECEIVED, SECTOR, CHANNEL) if self._field_text(first, field)
            ]
            lacks_metadata = (
                bool(metadata_columns)
                and cells.keys().isdisjoint(metadata_columns)
                and not PLAN_PART.match(self._field_text(row, ABOUT))
            )
            is_continuation = self._has_no_merged_metadata(row) and (
                cells.keys() <= set(self._text_columns) or lacks_metadata
            )
        return is_continuation and self._tally.may_join(row, self._columns[NUMBER])

    def _append_continuation(self, line: OpinionLine, row: SheetRow) -> OpinionLine:
        rest = [text for column in self._text_columns if (text := _cell(row, column))]
        about = self._mask_names(self._field_text(row, ABOUT))
        return replace(
            line,
            text="\n".join([line.text, *rest]),
            nameless=self._names.mask_names("\n".join([line.nameless, *rest])),
            about=line.about if is_ditto(about) or about in line.about else f"{line.about} {about}".strip(),
        )

    def _field_text(self, row: SheetRow, field: str) -> str:
        return _cell(row, self._columns[field]) if field in self._columns else ""

    def _has_no_merged_metadata(self, row: SheetRow) -> bool:
        """Return whether none of a row's metadata cells is merged with the row above.

        Next to merged cells, a lone text is another opinion of the same sender, not a continuation.
        """
        return not any((row.number, column) in self._merged for column in self._columns.values())

    def _is_heading_or_note(self, row: SheetRow, text: str, *, is_signed: bool) -> bool:
        """Return whether a lone text in the opinion column is a heading, note or signature."""
        spans = self._horizontal_merges.get(row.number, ())
        is_across = any(first <= column <= last for first, last in spans for column in self._columns.values())
        is_other = is_note([text]) or is_signature([text], in_signature_block=is_signed) or PLAN_PART.match(text)
        return is_across or bool(
            self._columns and self._has_no_merged_metadata(row) and (is_other or SECTORS.exact_match(text))
        )

    def _heading_role(self, place: RowLocation, cells: Mapping[int, str]) -> RowRole:
        """Classify a row that may be a group heading. A heading's values become the defaults for the rows below."""
        texts = [text for text in cells.values() if not text.rstrip(".").isdecimal()]
        sender_columns = (
            *self._table.columns_with_field(NAME),
            *self._table.columns_with_field(CONTACT),
            self._columns.get(EXPORT_REFERENCE),
        )
        if len(texts) != 1:
            return RowRole.DATA
        heading = _COUNT_SUFFIX.sub("", tidy(texts[0])).strip()
        heading_fields = dict(_fields_in_heading(heading))
        is_in_field_column = any(self._columns.get(field) in cells for field in heading_fields) and len(cells) > 1
        if is_in_field_column or (
            not heading_fields and (find_personal_number(heading) or any(column in cells for column in sender_columns))
        ):
            return RowRole.DATA
        quoted = shortened(self._mask_names(heading), _MAX_QUOTE_LENGTH)
        if not heading_fields and ABOUT in self._columns:
            self.findings.append(ReaderFinding(code=Code.ROW_UNUSED, at=place, text=quoted))
            return RowRole.REJECTED
        if not heading_fields:
            heading_fields = {ABOUT: heading}
            self.findings.append(ReaderFinding(code=Code.HEADING_GUESSED, at=place, text=quoted))
        self._defaults |= heading_fields
        return RowRole.HEADING

    def _resolved_text(self, row: SheetRow, column: int | None) -> str:
        """Return a cell's text with merged cells and ditto marks resolved, or "" if it holds no answer."""
        if column is None:
            return ""
        text = _cell(row, column) or format_cell_value(self._merged.get((row.number, column))).strip()
        text = format_cell_value(self._dittos.resolve(column, text, include_phrases=column not in self._text_columns))
        return (
            ""
            if _EMPTY_ANSWER.fullmatch(text) or text in FORMULA_ERRORS or is_ditto(text, include_phrases=False)
            else unescape(text)
        )

    def _answers(self, row: SheetRow, field: str) -> list[str]:
        """Return all the answers that a row gives for a field that should have only one."""
        if field in self._ticks:
            options = self._ticks[field]
            if ticked_options := ticked_headings(
                {heading: self._resolved_text(row, column) for column, heading in options.items()}
            ):
                return ticked_options
        text = self._resolved_text(row, self._columns.get(field)) or self._defaults.get(field, "")
        if boxes := boxes_in(text):
            return ticked_headings(boxes) or [""]
        parts = re.split(r"\s*[,;/\n]\s*", text)
        vocabulary = {SECTOR: SECTORS, CHANNEL: CHANNEL_VOCABULARY}.get(field)
        return (
            parts
            if vocabulary and parts[1:] and len(set(filter(None, map(vocabulary.exact_match, parts)))) > 1
            else [text]
        )

    def _read_row(self, place: RowLocation, row: SheetRow) -> Iterator[OpinionLine]:
        """Yield the opinions of a row. A row that answers only closed questions has none."""
        answers = {field: self._answers(row, field) for field in (*_METADATA_FIELDS, RATING)}
        single_answers = {
            field: "" if field_answers[1:] else field_answers[0] for field, field_answers in answers.items()
        }
        written = {column: text for column in self._text_columns if (text := self._resolved_text(row, column))}
        comments = {column: text for column, text in written.items() if not is_no_comment(text)}
        ratings = {
            column: heading
            for column, heading in self._mostly_rating_headings.items()
            if is_rating(comments.get(column, ""))
        }
        if (
            (ratings or self._is_rated(row))
            and len(comments) == len(ratings)
            and not self._field_text(row, EXPORT_REFERENCE)
        ):
            return
        comments |= {column: f"{heading}: {comments[column]}" for column, heading in ratings.items()}
        self.findings += [
            several_answers(place, field, field_answers)
            for field, field_answers in answers.items()
            if field_answers[1:]
        ]
        received = self._parse_day(single_answers[RECEIVED])
        sector = self._parse_sector(single_answers[SECTOR])
        way = self._parse_channel(single_answers[CHANNEL])
        for field, parsed in ((RECEIVED, received), (SECTOR, sector), (CHANNEL, way)):
            if single_answers[field] and parsed is None:
                quoted = shortened(self._mask_names(single_answers[field]), _MAX_QUOTE_LENGTH)
                self.findings.append(ReaderFinding(code=Code.UNREADABLE, at=place, field=field, text=quoted))
        texts: dict[str, list[str]] = {}
        for column, text in (comments or written).items():
            texts.setdefault(self._plan_part_by_column.get(column, single_answers[ABOUT]), []).append(text)
        is_missing = {TEXT: not texts, SECTOR: SECTOR not in self._defaults and not any(answers[SECTOR])}
        self.findings += [
            ReaderFinding(code=Code.MISSING, at=place, field=field) for field in is_missing if is_missing[field]
        ]
        for about, parts in (texts or {single_answers[ABOUT]: []}).items():
            text = "\n".join(parts)
            yield OpinionLine(
                at=place,
                text=text,
                nameless=self._names.mask_names(text, sender_in(self._table, row)),
                received=received,
                sector=sector,
                about=self._mask_names(about),
                way=way,
                mark=self._field_text(row, EXPORT_REFERENCE),
            )

    def _column_findings(self) -> Iterator[ReaderFinding]:
        ticks = (index for field, columns in self._ticks.items() if field != RATING for index in columns)
        table = self._table
        used = {*self._text_columns, *ticks, *self._columns.values()}
        omitted, findings = find_skipped_columns(table, used)
        reported = {finding.column for finding in findings if finding.code is Code.PERSONAL_DATA}
        for column in table.columns:
            unused_finding = ReaderFinding(
                code=Code.COLUMN_UNUSED, sheet=table.sheet.name, column=column_to_letters(column.at)
            )
            if (
                column.at in used
                or unused_finding.column in reported
                or not any(_cell(row, column.at) for row in table.rows)
            ):
                continue
            if column.field in {NAME, CONTACT}:
                yield replace(unused_finding, code=Code.PERSONAL_DATA, kind=column.field)
            elif column.at not in omitted and EXPORT_REFERENCE not in self._columns:
                yield replace(unused_finding, text=column.heading)
        yield from findings


def _cell(row: SheetRow, column: int) -> str:
    return format_cell_value(row.values[column]).replace("\0", "").strip() if column < len(row.values) else ""


def _is_total(texts: Sequence[str]) -> bool:
    """Return whether a row is a total. An opinion may also begin with รวม, but a total ends with a count."""
    if TOTAL.fullmatch(texts[0]) is None:
        return False
    first, *rest = map(canonical, texts)
    if rest:
        return all(
            re.fullmatch(r"[\d,.%]+", text) or _COUNT_SUFFIX.fullmatch(text) or _COUNT_SUFFIX.fullmatch(f"1{text}")
            for text in rest
        )
    return bool(BARE_TOTAL.fullmatch(first) or _COUNT_SUFFIX.search(first))


def _parse_received_date(text: str, *, month_first: bool) -> PartialDate | None:
    date = read_date_cell(re.sub(r"\s+เวลา(?!.*(?:GMT|UTC)).*", "", text[:_MAX_QUOTE_LENGTH]), month_first=month_first)
    return date if date is not None and date.first.year in _YEARS else None


def _fields_in_titles(table: SheetTable) -> Iterator[tuple[str, Title]]:
    """Yield the field values that the sheet's name and the titles give for all rows.

    “Opinions of the people” can head any list, so it does not give a sector.
    """
    for title, source in reversed(titles_of(table)):
        for field, text in _fields_in_heading(title):
            if field != SECTOR or not re.search("เห็น(?:ของ|จาก)?ประชาชน", text):
                yield field, Title(text, source)
        if topic := _TOPIC.search(title):
            yield ABOUT, Title(topic[1] or topic[2], source)


def _fields_in_heading(text: str) -> Iterator[tuple[str, str]]:
    """Yield each field that a title or group heading gives, with the text that a cell of that field would have."""
    if PLAN_PART.match(text) or _LABELLED.match(text) or text.startswith(("ตัวชี้วัด", "โครงการ")):
        yield ABOUT, _LABELLED.sub("", text)
        return
    if sector := next(filter(SECTORS.exact_match, (text, *re.findall(r"ภาคส่วน\s*:?\s*\S+|ภาค\S+", text))), None):
        yield SECTOR, sector
    if CHANNEL_VOCABULARY.exact_match(text) or len(CHANNEL_VOCABULARY.keyword_matches(text)) == 1:
        yield CHANNEL, text
    days = [candidate for candidate in _DAY.findall(canonical(text)) or [text] if read_date(candidate)]
    if len(days) == 1 and not _NO_DAY.search(canonical(text)):
        yield RECEIVED, days[0]
