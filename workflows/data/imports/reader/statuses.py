"""Decides whether imported values are final, provisional or estimates.

A mark is anything that singles out some values: a sign such as `*` or `1/`, a word such as `(เบื้องต้น)` (provisional),
or a year that a note mentions. Each mark that a value has becomes one choice, whose clues are the notes about it.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.thai import canonical
from workflows.data.imports.reader.measures import ESTIMATE_MARK, FORECAST, NOT_FINAL, PROVISIONAL_MARK, split_mark
from workflows.imports.readers.figures import unused_row
from workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, ChoiceOrigin, InterpretationChoice
from workflows.imports.readers.interpretation.clues import Clue
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.pipeline.validation import ALLOWED_VALUES
from workflows.imports.readers.values.years import split_years

FINAL: Final = "final"
PROVISIONAL: Final = "provisional"
ESTIMATE: Final = "estimate"
ALL_VALUES: Final = "all"
"""The mark that every value has."""
_STATUSES: Final = ALLOWED_VALUES[Aspect.VALUE_STATUS]  # from the most to the least certain
_STATUS_OF_LETTER: Final = {PROVISIONAL_MARK: PROVISIONAL, ESTIMATE_MARK: ESTIMATE}
_SIGN: Final = re.compile(r"(\*+|(?<![\d/])\d/(?!\d))")
FINAL_WORDS: Final = re.compile(r"จริง|ยืนยัน|สมบูรณ์|ทางการ|ปรับปรุง|final|actual|revised|normal", re.IGNORECASE)
"""The words for final values in a column of statuses. In a note, most of them can mean something else."""
_FINAL_IN_NOTE: Final = re.compile(r"(?:ข้อมูล|ตัวเลข|ค่า|ผล)จริง|ยืนยันแล้ว|\b(?:final|actual)\b", re.IGNORECASE)
_NOTE_LABEL: Final = re.compile(r"^(?:หมายเหตุ|notes?|remarks?)[ :]*(?:เป็น)?", re.IGNORECASE)
_MAX_MARK_LENGTH: Final = 40
_STARS: Final = re.compile(r"(?P<year>\d{4})?\)? ?(?P<stars>\*+)")
_BRACKETED: Final = re.compile(r"\([^()]*\)")


class Remark(NamedTuple):
    """A note or a line of a title, with its cell."""

    source: CellRef
    text: str


def _status_in(text: str) -> str:
    """Return the status that a text mentions, or an empty string."""
    if FORECAST.search(text):
        return ESTIMATE
    if NOT_FINAL.search(text):
        return PROVISIONAL
    return FINAL if _FINAL_IN_NOTE.search(text) else ""


def mark_in_status_cell(text: str) -> str | None:
    """Return the mark that a cell in a column of statuses gives. An unknown text is a mark of its own."""
    if status := _status_in(text):
        return {ESTIMATE: ESTIMATE_MARK, PROVISIONAL: PROVISIONAL_MARK}.get(status)
    if FINAL_WORDS.search(text) and not re.search("ไม่|รอ|not ", text, re.IGNORECASE):  # "not" or "awaiting"
        return None
    return split_mark(text)[1] or re.sub("[@=]", "", canonical(text))[:_MAX_MARK_LENGTH].strip()


def _is_only_status(text: str) -> bool:
    rest, mark = split_mark(text)
    return not rest and mark in _STATUS_OF_LETTER


def _year_mark(year: int) -> str:
    return str(to_buddhist_year(year))


def _explanations(notes: Iterable[Remark]) -> dict[str, list[Clue]]:
    """Return what the notes say about each mark. A clue without a value explains something other than a status."""
    clues: defaultdict[str, list[Clue]] = defaultdict(list)
    for source, text in notes:
        first, *marked = _SIGN.split(canonical(text))
        if (status := _status_in(first)) in (PROVISIONAL, ESTIMATE):
            years = split_years(re.split("ณ |ที่มา", first)[0])[0]
            for mark in [ALL_VALUES] if _is_only_status(_NOTE_LABEL.sub("", first).strip()) else map(_year_mark, years):
                clues[mark].append(Clue(status, source, text))
        for mark, explanation in zip(marked[::2], marked[1::2], strict=True):
            clues[mark].append(Clue(_status_in(explanation), source, text))
    return clues


class ValueStatuses:
    """Decides the status of the values of one sheet, and reports the marks and notes that it cannot use."""

    def __init__(self, notes: Sequence[Remark], interpreter: Interpreter, findings: list[ReaderFinding]) -> None:
        self._notes = notes
        self._interpreter = interpreter
        self._findings = findings
        self._sheet_clues = _explanations(notes)
        self._disputed = {mark for mark, clues in self._sheet_clues.items() if len({clue.value for clue in clues}) > 1}
        self._table_clues: dict[str, list[Clue]] = {}
        self._title_clues: dict[str, list[Clue]] = {}
        self._title_stars: dict[str, str] = {}
        self._table_key = ""
        self._used_notes: set[CellRef] = set()
        self._status_by_subject: dict[str, str] = {}
        self._status_by_marks: dict[object, str] = {}

    def begin_table(self, key: str, titles: Iterable[Remark], notes: Iterable[Remark], year: int) -> None:
        """Start a table. Its own notes explain a mark that means different things on the sheet.

        A title that speaks of a forecast, or has a status in brackets or on a line of its own, describes the values of
        its `year`. A star in a title belongs to the year before it, or else to all values.
        """
        self._table_key = key
        self._table_clues = _explanations(notes)
        self._title_clues = defaultdict(list)
        self._title_stars = {}
        self._status_by_marks = {}
        for source, text in titles:
            line = canonical(text)
            statuses = [_status_in(part) for part in (line, *_BRACKETED.findall(line)) if _is_only_status(part)]
            if year and FORECAST.search(line):
                statuses = [ESTIMATE]
            years = [year] if year else split_years(line)[0][-1:]
            for status in statuses[:1]:
                self._title_clues[_year_mark(years[0]) if years else ALL_VALUES].append(Clue(status, source, text))
            for match in _STARS.finditer(line):
                starred = split_years(match["year"] or "")[0]
                self._title_stars[_year_mark(starred[0]) if starred else ALL_VALUES] = match["stars"]

    def status_of(self, marks: tuple[str | None, ...], year: int, at: RowLocation, column: int) -> str:
        """Return the status of a value. Of several marks, the least certain one decides."""
        if (status := self._status_by_marks.get((marks, year))) is None:
            scopes = (_year_mark(year), ALL_VALUES)
            found = [
                *marks,
                *map(self._title_stars.get, scopes),
                *(scope for scope in scopes if scope in self._sheet_clues or scope in self._title_clues),
            ]
            statuses = (self._decide(mark, CellRef(at.sheet, at.row, column)) for mark in found if mark)
            status = self._status_by_marks[marks, year] = max(statuses, key=_STATUSES.index, default=FINAL)
        return status

    def _decide(self, mark: str, cell: CellRef) -> str:
        """Return the status that a mark gives. `cell` is the first value that has the mark."""
        own_notes = self._table_clues.get(mark) if mark in self._disputed else None
        titles = self._title_clues.get(mark, [])
        subject = f"{self._table_key}/{mark}" if self._table_key and (own_notes or titles) else mark
        if subject in self._status_by_subject:
            return self._status_by_subject[subject]
        notes = own_notes or self._sheet_clues.get(mark, [])
        self._used_notes.update(clue.source for clue in notes)
        clues = [clue for clue in (*titles, *notes) if clue.value]
        if mark in _STATUS_OF_LETTER:
            clues.append(Clue(_STATUS_OF_LETTER[mark], cell, mark))
        proposal = InterpretationChoice(
            aspect=Aspect.VALUE_STATUS,
            subject=subject,
            sheet=cell.sheet,
            value=max((clue.value for clue in clues), key=_STATUSES.index, default=FINAL),
            source=None if clues else cell,
            options=_STATUSES,
        )
        choice = self._interpreter.weigh(proposal, clues, cause=(mark, *sorted({clue.value for clue in clues})))
        if not clues and choice.origin is not ChoiceOrigin.USER:
            text = notes[0].text if notes else mark
            self._findings.append(unused_row(RowLocation(cell.sheet, cell.row or 1), [text], Code.MARK_UNUSED))
        self._status_by_subject[subject] = choice.value
        return choice.value

    def unused_notes(self) -> Iterator[ReaderFinding]:
        """Report each note that calls something provisional or an estimate, but was applied to no value."""
        for source, text in self._notes:
            if source not in self._used_notes and _status_in(text) in (PROVISIONAL, ESTIMATE):
                yield unused_row(RowLocation(source.sheet, source.row or 1), [text], Code.NOTE_UNUSED)
