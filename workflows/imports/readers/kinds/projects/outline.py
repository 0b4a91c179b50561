"""Tracks the headings and totals of a sheet, to find the groups of each project and the rows of each total.

A total rarely says which projects it covers. The outline therefore records every point at which a group, page or
numbering begins, and gives each total all the candidate ranges (spans) of projects. An entry is one classified row.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, YEAR
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.context import district_in, year_in
from saanphaen.workflows.imports.readers.kinds.projects.drafts import Clues, ProjectDraft
from saanphaen.workflows.imports.readers.kinds.projects.offices import (
    describes_rows,
    kind_within,
    office_in,
    office_in_note,
    owner_within,
)
from saanphaen.workflows.imports.readers.kinds.projects.record_starts import CONTINUED
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import ClassifiedRow
from saanphaen.workflows.imports.readers.kinds.projects.scope import AREA, SHEET_OFFICE, SHEET_YEAR
from saanphaen.workflows.imports.readers.kinds.projects.stated_totals import parse_stated_figures
from saanphaen.workflows.imports.readers.kinds.projects.totals import Span, Total
from saanphaen.workflows.imports.readers.non_data_rows import CARRIED_FORWARD, names_part
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG, read_number
from saanphaen.workflows.imports.readers.values.areas import AreaLookup

_ALL: Final = "all"
_MAX_CLUES: Final = 10
# The levels of grouping, from the outermost to the innermost.
_LEVELS: Final = (_ALL, OF_DISTRICT, headings.OFFICE, headings.ISSUE, "other", headings.PROGRAMME, headings.SET)
_COUNT_LABEL: Final = re.compile(
    r"(?:รวม|จำนวน|ทั้งสิ้น|ทั้งหมด|[ (])*(?:โครงการ|รายการ|จำนวน)(?:รวม|ทั้งสิ้น|ทั้งหมด|โครงการ|[ ()])*"
)
_COUNT_SUFFIX: Final = re.compile(r" ?(?:โครงการ|รายการ)$")
_TRAILING_FIGURES: Final = re.compile(r"(?: ?\((?:จำนวน|รวม)?| จำนวน| รวม) ?\d+ ?โครงการ.*")


class ProjectSheetOutline:
    """The state of one sheet. Projects and totals are appended to the lists of the whole file."""

    def __init__(self, sheet: str | None, areas: AreaLookup, drafts: list[ProjectDraft], totals: list[Total]) -> None:
        self._areas = areas
        self._drafts = drafts
        self._totals = totals
        self._groups: dict[str, str] = {}
        self._group_starts = {"file": 0, _ALL: len(drafts)}  # the first project of each open group
        self._pending: list[tuple[str, Total, int]] = []  # totals above their rows: level, total, first project
        self._running_sums = {len(drafts): 0}  # the sum of the projects before each index
        self._is_office_described = False
        self._seen_total_labels: set[str] = set()
        self._context: dict[str, Clues] = {}
        self._stated_at: dict[str, int] = {}  # the number of projects above the last title of each field
        if sheet:
            self._update_context(sheet, CellRef(sheet), SHEET_YEAR, SHEET_OFFICE)
            if (group := headings.parse_group_heading(sheet)) and group[0] == headings.ISSUE:
                self._context[headings.ISSUE] = (Clue(group[1], CellRef(sheet), sheet),)

    def _update_context(
        self, text: str, source: CellRef, year_key: str = YEAR, office_key: str = headings.OFFICE
    ) -> None:
        """Record the year, office and district that a title gives for the projects below it.

        A title replaces those above earlier projects. Titles without a project between them are all clues.
        """
        detected = {year_key: year_in(text), office_key: office_in(text), AREA: district_in(text, self._areas)}
        count = len(self._drafts)
        for key, value in detected.items():
            clues = self._context.get(key, ())
            if value and not (clues and clues[-1].value == str(value)):
                adjacent = clues[-_MAX_CLUES:] if self._stated_at.get(key) == count else ()
                self._context = self._context | {key: (*adjacent, Clue(str(value), source, text))}
                self._stated_at[key] = self._group_starts["title"] = count
        if source.row and (office := owner_within(text, self._areas)):
            self._add_office_within_title(Clue(office, source, office, kind_within(text, office)))

    def _add_office_within_title(self, clue: Clue) -> None:
        """Add a clue behind those of adjacent titles. A title that is repeated on each page changes nothing."""
        clues = self._context.get(headings.OFFICE, ())
        count = len(self._drafts)
        if all(clue.value != known.value for known in clues):
            adjacent = clues[-_MAX_CLUES:] if self._stated_at.get(headings.OFFICE) == count else ()
            self._context = self._context | {headings.OFFICE: (clue, *adjacent)}
            self._stated_at[headings.OFFICE] = self._group_starts["title"] = count

    def new_page(self) -> None:
        """Note that the header rows were repeated."""
        self._group_starts["page"] = len(self._drafts)

    def add_heading(self, entry: ClassifiedRow) -> None:
        """Apply a title or the heading of a group. Its figures describe the rows below it."""
        if entry.is_subtotal:  # Arithmetic has already found and checked its rows.
            self._group_starts["subtotal"] = len(self._drafts)
            return
        position = entry.cells.at
        level = _ALL
        texts = {} if entry.group else entry.cells.texts
        for column, text in texts.items():
            if not headings.parse_group_heading(text):
                self._update_context(text, CellRef(position.sheet, position.row, column))
        for level, name in filter(None, (entry.group, *map(headings.parse_group_heading, texts.values()))):
            self._begin_group(level, _TRAILING_FIGURES.sub("", name.removesuffix(CONTINUED).strip()))
            if level == headings.OFFICE:
                self._note_office_heading(entry)
        total = self._read_total(entry)
        if total.money.has_amount or (total.statement and total.text not in self._seen_total_labels):
            self._seen_total_labels.add(total.text)
            self._add_pending_total(level, total)

    def _note_office_heading(self, entry: ClassifiedRow) -> None:
        """Treat the heading of an office like a title if it reads as a description, so that the user is asked."""
        name = self._groups[headings.OFFICE]
        column, text = max(entry.cells.texts.items(), key=lambda cell: name in cell[1])
        self._is_office_described = describes_rows(text)
        if self._is_office_described:
            source = CellRef(entry.cells.at.sheet, entry.cells.at.row, column)
            self._context = self._context | {headings.OFFICE: (Clue(name, source, text),)}

    def _add_pending_total(self, level: str, total: Total) -> None:
        """Record a total that precedes its rows, so that its range can be set when its group ends."""
        count = len(self._drafts)
        for pending_level, earlier, first in self._pending[-len(_LEVELS) :]:
            if pending_level == level:
                earlier.spans.append((first, count))
        total.may_cover_file = level == _ALL
        self._pending.append((level, total, count))

    def _begin_group(self, level: str, name: str) -> None:
        if self._groups.get(level) == name:
            return
        self.close(level)
        count = len(self._drafts)
        previous_start = self._group_starts.get(level)
        for inner_level in _LEVELS[_LEVELS.index(level) + 1 :]:
            inner_start = self._group_starts.get(inner_level, 0)
            # Offices and districts are listed within the other groups as often as around them.
            is_within = level not in (OF_DISTRICT, headings.OFFICE) or self._is_inside(inner_level, level)
            if previous_start is not None and inner_start < count and is_within:
                self._groups.pop(inner_level, None)
        self._groups[level] = name
        self._group_starts[level] = count

    def _is_inside(self, inner: str, outer: str) -> bool:
        order = list(self._group_starts)
        return inner in order and outer in order and order.index(inner) >= order.index(outer)

    def close(self, level: str = _ALL) -> None:
        """End a group and the groups within it, and set the range of rows for the totals above them."""
        ended = set(_LEVELS[_LEVELS.index(level) :])
        if level in (OF_DISTRICT, headings.OFFICE):
            ended = {candidate for candidate in ended if self._is_inside(candidate, level)}
        ended |= {candidate for candidate in (OF_DISTRICT, headings.OFFICE) if self._is_inside(candidate, level)}
        while self._pending and self._pending[-1][0] in ended:
            _level, total, first = self._pending.pop()
            total.spans.append((first, len(self._drafts)))
            self._totals.append(total)

    def totals_in(self, table: SheetTable) -> list[Total]:
        """Return the totals in the rows and columns of a table."""
        rows = {row.number for row in table.rows}
        columns = {column.at for column in table.columns}
        on_sheet = (total for total in self._totals if total.source.sheet == table.sheet.name)
        return [total for total in on_sheet if total.source.row in rows and total.source.column in columns]

    def spans(self) -> list[Span]:
        """Return the ranges of projects that a total in the current row can cover."""
        return [(first, len(self._drafts)) for first in {*self._group_starts.values()}]

    def total(self, entry: ClassifiedRow) -> Total:
        """Record a total row."""
        total = self._read_total(entry)
        count = len(self._drafts)
        level = next((candidate for candidate in reversed(_LEVELS) if self._group_starts.get(candidate) == count), None)
        total.first_below = count if names_part(total.text) else None
        if level and not CARRIED_FORWARD.match(total.text):
            self._add_pending_total(level, total)
            total.may_cover_file = count == self._group_starts[_ALL]
        else:
            total.spans = self.spans()
            if (
                count > self._group_starts[_ALL]
                and total.money.amount == self._running_sums[count] - self._running_sums[count - 1] > 0
            ):
                total.spans.append((count - 1, count))
            self._totals.append(total)
        if self._group_starts.get("total") != count:  # Consecutive total rows cover the same projects.
            self._group_starts["previous total"] = self._group_starts.get("total", 0)
            self._group_starts["total"] = count
        return total

    def add_note(self, entry: ClassifiedRow) -> None:
        """Record the figures of a note, and the office that it gives for the projects since the last title."""
        for column, text in entry.cells.texts.items():
            if office := office_in_note(text):
                self._add_rival_office(Clue(office, CellRef(entry.cells.at.sheet, entry.cells.at.row, column), text))
        total = self._read_total(entry, is_note=True)
        if total.statement:
            total.spans = self.spans()
            total.may_cover_file = True
            self._totals.append(total)

    def _add_rival_office(self, clue: Clue) -> None:
        """Add a clue to those of the titles, which keep the proposal."""
        titles = self._context.get(headings.OFFICE, ())
        if 0 < len(titles) < _MAX_CLUES:
            clues = {headings.OFFICE: (clue, *titles)}
            self._context = self._context | clues
            for draft in self._drafts[self._stated_at[headings.OFFICE] :]:
                draft.context = {**draft.context, **clues}

    def project(self, entry: ClassifiedRow, written_once: Sequence[str]) -> ProjectDraft:
        """Begin a project. `written_once` lists the group columns whose value also applies to the rows below."""
        self._groups |= {group: entry.texts[group] for group in written_once if group in entry.texts}
        groups = self._groups | entry.subtotal_groups
        if self._is_office_described and headings.OFFICE not in (*written_once, *entry.subtotal_groups):
            groups.pop(headings.OFFICE, None)
        draft = ProjectDraft([entry], groups, self._context)
        previous = self._drafts[-1] if self._drafts else None
        texts = entry.texts
        previous_texts = previous.entries[0].texts if previous else {}
        for group in _LEVELS[1:]:
            name = texts.get(group) or draft.groups.get(group)
            if previous is None or name != (previous_texts.get(group) or previous.groups.get(group)):
                self._group_starts[f"same {group}"] = len(self._drafts)
        self._group_starts.pop("previous total", None)
        if entry.number == "1":
            self._group_starts["numbering"] = len(self._drafts)
        self._running_sums[len(self._drafts) + 1] = self._running_sums[len(self._drafts)] + entry.money.amount
        self._drafts.append(draft)
        return draft

    def extend(self, draft: ProjectDraft, entry: ClassifiedRow) -> None:
        """Add a further row to the last project."""
        draft.entries.append(entry)
        count = len(self._drafts)
        if not draft.entries[0].money.amount:
            self._running_sums[count] += entry.money.amount

    def is_sum(self, amount: int) -> bool:
        """Return whether an amount is the sum of a range of projects that ends here, at a project with money."""
        sums = self._running_sums
        end = len(self._drafts)
        firsts = (first for first in self._group_starts.values() if first in sums and first < end - 1)
        return sums[end] > sums[end - 1] and any(sums[end] - sums[first] == amount for first in firsts)

    def _read_total(self, entry: ClassifiedRow, *, is_note: bool = False) -> Total:
        """Return the amounts, counts and sentences of a row that is not a project."""
        cells = entry.cells
        year_at = entry.layout.year_by_money_column
        label = next((text for text in cells.texts.values() if any(map(str.isalpha, text))), "")
        numbers = {
            column: number
            for column, text in cells.texts.items()
            if column in year_at and (number := read_number(_COUNT_SUFFIX.sub("", text))) is not None
        }
        sentence = " ".join(
            text for column, text in cells.texts.items() if column not in numbers or not entry.money.has_amount
        )
        source = CellRef(cells.at.sheet, cells.at.row, max(numbers, default=next(iter(cells.texts))))
        total = Total(
            source=source, text=label, scale=entry.scale, statement=parse_stated_figures(sentence, is_note=is_note)
        )
        if is_note:
            return total
        total.year_columns = {year_at[column]: column for column in numbers}
        # Numbers in money columns may count projects. A number above this generous limit must be money.
        max_count = (len(self._drafts) + len(entry.layout.guesses.table.rows)) * len(year_at) * 10
        is_count = _COUNT_LABEL.fullmatch(canonical(label[:60])) or any(
            _COUNT_SUFFIX.search(cells.texts[column]) for column in numbers
        )
        is_tiny = 0 < entry.money.amount < MIN_PROJECT_SATANG <= self._running_sums[len(self._drafts)] // 10
        is_count = is_count or (is_tiny and not label)
        if numbers and is_count and all(count == int(count) and count <= max_count for count in numbers.values()):
            total.counts = {year_at[column]: int(count) for column, count in numbers.items()}
            total.statement = None
        else:
            total.money = entry.money
        if (
            (count_text := cells.texts.get(entry.layout.name, "")).isdecimal()
            and len(count_text) <= len("999")
            and label
        ):
            total.counts[None] = int(count_text)
        return total
