"""Decides whether imported values are final, provisional or estimates.

A mark is anything that singles out some values: a sign such as `*` or `1/`, a word such as `(เบื้องต้น)` (provisional),
or a year that a note mentions. Each mark that a value has becomes one choice, whose clues are the notes about it.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.clues import CLUES_DIFFER, Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics.headings import ValueHeading
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    ESTIMATE_MARK,
    FORECAST,
    NOT_FINAL,
    PROVISIONAL_MARK,
    is_only_status,
    split_mark,
    split_unit,
)
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_period
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.years import YEAR_PREFIX, split_years

FINAL: Final = "final"
PROVISIONAL: Final = "provisional"
ESTIMATE: Final = "estimate"
ALL_VALUES: Final = "all"
"""The mark that every value has."""
_STATUSES: Final = ALLOWED_VALUES[Aspect.VALUE_STATUS]  # from the most to the least certain
_STATUS_OF_LETTER: Final = {PROVISIONAL_MARK: PROVISIONAL, ESTIMATE_MARK: ESTIMATE}
_LETTER_OF_STATUS: Final = {status: letter for letter, status in _STATUS_OF_LETTER.items()}
_SIGN: Final = re.compile(r"(\*+|(?<![\d/])\d/(?!\d))")
FINAL_WORDS: Final = re.compile(r"จริง|ยืนยัน|สมบูรณ์|ทางการ|ปรับปรุง|final|actual|revised|normal", re.IGNORECASE)
"""The words for final values in a column of statuses. In a note, most of them can mean something else."""
_FINAL_IN_NOTE: Final = re.compile(r"(?:ข้อมูล|ตัวเลข|ค่า|ผล)จริง|ยืนยันแล้ว|\b(?:final|actual)\b", re.IGNORECASE)
_ANY_STATUS: Final = f"{FORECAST.pattern}|{NOT_FINAL.pattern}|{_FINAL_IN_NOTE.pattern}"
_STATUS_PHRASE: Final = re.compile(f"(?:(?:{_ANY_STATUS}) ?)+", re.IGNORECASE)
_NEGATED_STATUS: Final = re.compile(
    rf"(?:(?:ไม่|มิ)(?:ใช่|ได้|เป็น|ถือ)[ก-๙]{{0,16}} ?|\b(?:not|no longer|non)[ -](?:\w+ ){{0,2}})(?:{_ANY_STATUS})",
    re.IGNORECASE,
)
_NOTE_LABEL: Final = re.compile(r"^(?:หมายเหตุ|notes?|remarks?)[ :]*(?:เป็น)?", re.IGNORECASE)
_MAX_MARK_LENGTH: Final = 40
_STARS: Final = re.compile(r"(?P<year>\d{4})?\)? ?(?P<stars>\*+)")
_BRACKETED: Final = re.compile(r"\([^()]*\)")
_YEAR_LIST: Final = re.compile(
    rf"(?<!\d)((?:25|20)\d\d(?:(?:[-–—,/ ]|และ|ถึง|and|{YEAR_PREFIX}){{1,8}}(?:25|20)?\d\d(?!\d))*)", re.IGNORECASE
)
_STATUS_WORD: Final = re.compile(f"{FORECAST.pattern}|{NOT_FINAL.pattern}|{_FINAL_IN_NOTE.pattern}", re.IGNORECASE)
_CITATION: Final = re.compile(
    r"ณ |ที่มา|แหล่งข้อมูล|ปีฐาน|ปีอ้างอิง|วันที่|พระราช|พ\.ร\.บ|ระเบียบ|\b(?:sources?|as of|base year)\b", re.IGNORECASE
)
"""Begins the part of a note whose years date a source, a law, a base or the table itself."""


@dataclass(frozen=True, slots=True)
class _DoubtfulClue(Clue):
    """A note or title that may not mean the status that it seems to give. Its years share one question."""

    years: tuple[int, ...] = ()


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


def _rival_clues(clue: Clue, mark: str) -> list[Clue]:
    """Return the other readings of a text that negates a status or gives a mark two of them.

    Adjacent words, as in "preliminary estimate", are one status.
    """
    first, *marked = _SIGN.split(canonical(clue.text))
    words = dict(zip(marked[::2], marked[1::2], strict=True)).get(mark, first)
    if _NEGATED_STATUS.search(words):
        return [replace(clue, value=PROVISIONAL if clue.value == FINAL else FINAL)]
    mentioned = {_status_in(phrase[0]) for phrase in _STATUS_PHRASE.finditer(words)}
    return [replace(clue, value=status) for status in _STATUSES[: _STATUSES.index(clue.value)] if status in mentioned]


def _is_ambiguous(text: str) -> bool:
    """Return whether a text negates a status or gives two."""
    status = _status_in(text)
    return bool(status and _rival_clues(Clue(status, CellRef(None), text), ""))


def _says_final(text: str) -> bool:
    """Return whether a cell in a column of statuses says that its values are final, and nothing else."""
    if status := _status_in(text):
        return status == FINAL and not _is_ambiguous(text)
    return bool(FINAL_WORDS.search(text)) and not re.search("ไม่|รอ|not ", text, re.IGNORECASE)  # "not" or "awaiting"


@lru_cache(maxsize=256)
def mark_in_status_cell(text: str) -> str:
    """Return the mark that a cell in a column of statuses gives.

    A text is a mark of its own, unless it clearly says that its values are provisional or estimates.
    """
    own_mark = re.sub("[@=]", "", canonical(text))[:_MAX_MARK_LENGTH].strip()
    if _is_ambiguous(text) or _says_final(text):
        return own_mark
    return _LETTER_OF_STATUS.get(_status_in(text)) or split_mark(text)[1] or own_mark


def with_weighed_marks(
    table: SheetTable, headings: Mapping[int, ValueHeading], interpreter: Interpreter
) -> dict[int, ValueHeading]:
    """Ask whether a word for a status belongs to the name in a heading, if no space or bracket separates them.

    ชั่วคราว means "provisional", but ลูกจ้างชั่วคราว are temporary employees.
    """
    weighed = dict(headings)
    for column in table.columns:
        heading = headings.get(column.at)
        if heading is None or heading.mark not in _STATUS_OF_LETTER:
            continue
        for text in (split_unit(canonical(level))[0] for level in column.levels):
            name = split_mark(text)[0]
            word = text[len(name) :]
            if not (name and heading.measure.endswith(name) and re.fullmatch("[ก-๙]{2}", f"{name[-1]}{word[:1]}")):
                continue
            cell = table.heading_cell(column.at)
            status = _status_in(word)
            proposal = InterpretationChoice(
                aspect=Aspect.VALUE_STATUS, subject=word, sheet=cell.sheet, value=FINAL, options=_STATUSES
            )
            clues = [Clue(FINAL, cell, text), Clue(status, cell, text)]
            status = interpreter.weigh(proposal, clues, "status_or_name", cause=word, text=word).value
            measure = f"{heading.measure}{word}" if status == FINAL else heading.measure
            weighed[column.at] = replace(heading, measure=measure, mark=_LETTER_OF_STATUS.get(status))
    return weighed


def _year_mark(year: int) -> str:
    return str(to_buddhist_year(year))


def _doubts(status: str, remark: Remark, years: Sequence[int]) -> dict[str, Clue]:
    """Return a doubtful clue for each of some years, by mark."""
    clue = _DoubtfulClue(status, remark.source, remark.text, years=tuple(years))
    return dict.fromkeys(map(_year_mark, years), clue)


def _clues_in_note(note: Remark, words: str, status: str) -> dict[str, Clue]:
    """Return what the `words` of a note that mentions a status say about years or all values, by mark.

    If the note names several years, each list of years gets the first status that follows it, and is in doubt. The
    status precedes each list instead if the note begins with one.
    """
    if is_only_status(_NOTE_LABEL.sub("", words).strip()):
        return {ALL_VALUES: Clue(status, *note)}
    words = re.split("ณ |ที่มา", words)[0]
    years = split_years(words)[0]
    if len(years) <= 1 and not _FINAL_IN_NOTE.search(words):
        return {_year_mark(year): Clue(status, *note) for year in years}
    parts = _YEAR_LIST.split(words)
    clauses = parts[:-1:2] if _status_in(parts[0]) else parts[2::2]
    clues = _doubts(status, note, years)
    for listed, clause in zip(parts[1::2], clauses, strict=True):
        word = _STATUS_WORD.search(clause)
        clues |= _doubts(_status_in(word[0]) if word else FINAL, note, split_years(listed)[0])
    return clues


def _clues_in_title(title: Remark, year: int) -> dict[str, Clue]:
    """Return what a line of a title or a sheet's name says about years or all values, by mark.

    A status that stands alone describes the table's `year`, or the last year of a range, whose other years are in
    doubt. A word for a forecast within a phrase is always in doubt, because it can be the topic, as in "weather
    forecast". It is proposed only if its line also names the years.
    """
    line = canonical(title.text)
    named = split_years(line)[0]
    years = [year] if year else named
    forecasts = [word for word in split_period(line)[1].split() if not word.isascii() and FORECAST.search(word)]
    if alone := next(filter(is_only_status, (line, *_BRACKETED.findall(line), *forecasts)), ""):
        status = _status_in(alone)
        certain = {_year_mark(years[-1]) if years else ALL_VALUES: Clue(status, *title)}
        return _doubts(ESTIMATE if status == ESTIMATE else FINAL, title, years[:-1]) | certain
    if not FORECAST.search(line):
        return {}
    return _doubts(ESTIMATE if named else FINAL, title, years) or {ALL_VALUES: _DoubtfulClue(FINAL, *title)}


def _explanations(notes: Iterable[Remark]) -> dict[str, list[Clue]]:
    """Return what the notes say about each mark. A clue without a value explains something other than a status."""
    clues: defaultdict[str, list[Clue]] = defaultdict(list)
    for source, text in notes:
        first, *marked = _SIGN.split(canonical(text))
        if (status := _status_in(first)) in (PROVISIONAL, ESTIMATE):
            for mark, clue in _clues_in_note(Remark(source, text), first, status).items():
                clues[mark].append(clue)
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
        self._status_column: int | None = None
        self.has_shared_marks = False
        """Whether a title or a note can give a status to values of the current table that have no mark."""
        self._used_notes: set[CellRef] = set()
        self._status_by_subject: dict[str, str] = {}
        self._status_by_marks: dict[object, str] = {}

    def begin_table(
        self, key: str, titles: Iterable[Remark], notes: Iterable[Remark], year: int, status_column: int | None
    ) -> None:
        """Start a table. Its own notes explain a mark that means different things on the sheet.

        `year` is that of its title. A star in a title belongs to the year before it, or else to all values.
        """
        self._table_key = key
        self._status_column = status_column
        self._table_clues = _explanations(notes)
        self._title_clues = defaultdict(list)
        self._title_stars = {}
        self._status_by_marks = {}
        for source, text in titles:
            for mark, clue in _clues_in_title(Remark(source, text), year).items():
                self._title_clues[mark].append(clue)
            for match in _STARS.finditer(canonical(text)):
                starred = split_years(match["year"] or "")[0]
                self._title_stars[_year_mark(starred[0]) if starred else ALL_VALUES] = match["stars"]
        self.has_shared_marks = bool(self._sheet_clues or self._title_clues or self._title_stars)

    def status_of(self, marks: tuple[str | None, ...], year: int, at: RowLocation, column: int) -> str:
        """Return the status of a value. Of several marks, the least certain one decides."""
        if (status := self._status_by_marks.get((marks, year))) is None:
            scopes = (_year_mark(year), ALL_VALUES)
            found = [
                *marks,
                *map(self._title_stars.get, scopes),
                *(scope for scope in scopes if scope in self._sheet_clues or scope in self._title_clues),
            ]
            final = next((mark for mark in marks if mark and _says_final(mark)), "")
            cell = CellRef(at.sheet, at.row, column)
            statuses = (self._decide(mark, cell, final) for mark in found if mark and mark != final)
            status = self._status_by_marks[marks, year] = max(statuses, key=_STATUSES.index, default=FINAL)
        return status

    def _decide(self, mark: str, cell: CellRef, final: str) -> str:
        """Return the status that a mark gives. `cell` is the first value that has the mark.

        `final` is the text with which a column of statuses calls that value final. If it contradicts the mark, such
        values get a choice of their own.
        """
        own_notes = self._table_clues.get(mark) if mark in self._disputed else None
        titles = self._title_clues.get(mark, [])
        subject = f"{self._table_key}/{mark}" if self._table_key and (own_notes or titles) else mark
        notes = own_notes or self._sheet_clues.get(mark, [])
        self._used_notes.update(clue.source for clue in notes)
        clues = [clue for clue in (*titles, *notes) if clue.value]
        status_cell = CellRef(cell.sheet, cell.row, self._status_column)
        if _is_ambiguous(mark):
            clues.append(Clue(_status_in(mark), status_cell, mark))
        clues += [rival for clue in clues for rival in _rival_clues(clue, mark)]
        if mark in _STATUS_OF_LETTER:
            clues.append(Clue(_STATUS_OF_LETTER[mark], cell, mark))
        if final and any(clue.value != FINAL for clue in clues):
            clues.append(Clue(FINAL, status_cell, final))
            subject = f"{subject} ({final})"
        if subject in self._status_by_subject:
            return self._status_by_subject[subject]
        proposal = InterpretationChoice(
            aspect=Aspect.VALUE_STATUS,
            subject=subject,
            sheet=cell.sheet,
            value=max((clue.value for clue in clues), key=_STATUSES.index, default=FINAL),
            source=None if clues else cell,
            options=_STATUSES,
        )
        if clues or notes:
            choice = self._weigh(proposal, mark, clues)
        else:
            choice = self._interpreter.ask(
                replace(proposal, origin=ChoiceOrigin.ASSUMED), "unexplained_mark", text=mark
            )
        if notes and not clues and choice.origin is not ChoiceOrigin.USER:
            self._findings.append(unused_row(RowLocation(cell.sheet, cell.row or 1), [notes[0].text], Code.MARK_UNUSED))
        self._status_by_subject[subject] = choice.value
        return choice.value

    def _weigh(self, proposal: InterpretationChoice, mark: str, clues: Sequence[Clue]) -> InterpretationChoice:
        """Decide a status. Doubtful clues make a question unless a certain clue gives the proposed status."""
        certain = [clue for clue in clues if not isinstance(clue, _DoubtfulClue)]
        doubts = [clue for clue in clues if isinstance(clue, _DoubtfulClue)]
        if not doubts or any(clue.value == proposal.value for clue in certain):
            return self._interpreter.weigh(proposal, certain, cause=(mark, *sorted({clue.value for clue in certain})))
        doubt = next(clue for clue in doubts if clue.value == proposal.value)
        rival = replace(doubt, value=ESTIMATE if doubt.value == FINAL else FINAL)
        return self._interpreter.weigh(
            proposal,
            [*clues, rival],
            "status_of_years" if doubt.years else CLUES_DIFFER,
            cause=(doubt.text, doubt.years),
            text=", ".join(map(_year_mark, doubt.years)),
        )

    def unused_notes(self, years: Collection[int], weighed: Collection[CellRef]) -> Iterator[ReaderFinding]:
        """Report each unused note that mentions a status other than final, or a year that no value has.

        `years` are those of the values. The notes in `weighed` were used to decide the period.
        """
        for source, text in self._notes:
            named = () if source in weighed else split_years(_CITATION.split(canonical(text))[0])[0]
            has_other_year = any(year not in years for year in named)
            if source not in self._used_notes and (has_other_year or _status_in(text) in (PROVISIONAL, ESTIMATE)):
                yield unused_row(RowLocation(source.sheet, source.row or 1), [text], Code.NOTE_UNUSED)
