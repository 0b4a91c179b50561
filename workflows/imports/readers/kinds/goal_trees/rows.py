"""Reads the rows of one imported table as goals of a tree, such as the national strategy.

The table has a name column for each level of the tree, or a single one for all goals. A goal's code is in its own
column or precedes its name. A row is split if its cells list several numbered goals, one below the other.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Final

from saanphaen.workflows.imports.readers.cells.ditto import Dittos
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice, get_chosen_value
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.goal_trees.codes import (
    TrailingZeroRestorer,
    normalize_code,
    number_of,
    split_code,
)
from saanphaen.workflows.imports.readers.kinds.goal_trees.entries import GoalEntry, TreeReport
from saanphaen.workflows.imports.readers.kinds.goal_trees.headings import (
    CODE,
    DEPTH,
    KPI,
    LEVEL,
    NAME,
    PARENT,
    SELECTABLE,
    cell_text,
    has_codes,
    row_texts,
)
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL_WORD, is_note, is_signature
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally
from saanphaen.workflows.imports.readers.sheets import FORMULA_ERRORS, CellRef, SheetRow
from saanphaen.workflows.imports.readers.tables import SheetTable

_TOTAL: Final = re.compile(rf"{TOTAL_WORD}:?(?: ?\d.*)?", re.IGNORECASE)
_PUNCTUATED: Final = re.compile(r"\(?\d+[.)]")
_YES: Final = frozenset({"", "true", "yes", "y", "1", "ใช่", "ได้", "เลือกได้", "จริง", "/", "✓", "✔"})
_NO: Final = frozenset({"false", "no", "n", "0", "ไม่", "ไม่ใช่", "ไม่ได้", "เลือกไม่ได้", "เท็จ"})


class CellLines:
    """Remembers the lines of cells by their text, so that merged cells and ditto marks are split alike."""

    def __init__(self, table: SheetTable, names: Sequence[int], codes: Mapping[int, int]) -> None:
        self._name_columns = names
        self._code_columns = codes
        self._kpi_columns = table.columns_with_field(KPI)
        self._lines = {
            cell_text(row, position): [
                text for line in value.splitlines() if (text := cell_text(SheetRow(0, [line]), 0))
            ]
            for row in table.rows
            for position, value in enumerate(row.values)
            if isinstance(value, str) and "\n" in value
        }

    def split(self, cells: dict[int, str]) -> list[dict[int, str]]:
        """Return a row for each goal. They share the indicator, unless it has one line for each of them."""
        if not any(text in self._lines for text in cells.values()):
            return [cells]
        rows = [
            {
                position: text
                for position, text in cells.items()
                if position not in self._name_columns and position not in self._code_columns.values()
            }
        ]
        numbers = [""]
        for position in self._name_columns:
            positions = {number: index for index, number in enumerate(numbers)}
            children: list[list[tuple[str, dict[int, str]]]] = [[] for _row in rows]
            for goal in self._goals(cells, position):
                number = _number(next(iter(goal.values())))
                index = positions.get(number.rpartition(".")[0], -1)
                children[index].append((number, rows[index] | goal))
            pairs = [
                pair
                for index, child_pairs in enumerate(children)
                for pair in child_pairs or [(numbers[index], rows[index])]
            ]
            numbers = [number for number, _row in pairs]
            rows = [row for _code, row in pairs]
        for position in self._kpi_columns:
            if len(lines := self._lines.get(cells.get(position, ""), [])) == len(rows):
                rows = [row | {position: line} for row, line in zip(rows, lines, strict=True)]
        return rows

    def _goals(self, cells: dict[int, str], position: int) -> list[dict[int, str]]:
        """Return the cells of each goal of one level, with the code first."""
        lines = self._lines.get(cells.get(position, ""), [])
        code_column = self._code_columns.get(position, -1)
        if code_column not in cells:
            return (
                [{position: text} for text in _split_numbered_items(lines or [cells[position]])]
                if position in cells
                else []
            )
        codes = _split_numbered_items(self._lines.get(cells[code_column], []))
        if len(codes) == len(lines) > 1:
            return [{code_column: code, position: name} for code, name in zip(codes, lines, strict=True)]
        return [{column: cells[column] for column in (code_column, position) if column in cells}]


def _split_numbered_items(lines: Sequence[str]) -> list[str]:
    """Group the lines of a cell into numbered items.

    An item starts only where the numbering continues, because a wrapped name can also begin with a digit.
    """
    items: list[list[str]] = []
    for line in lines:
        if not items or _number(line) in _successors(_number(items[-1][0])):
            items.append([])
        items[-1].append(line)
    return [" ".join(item) for item in items]


def _number(text: str) -> str:
    return number_of(split_code(text)[0])


def _successors(number: str) -> list[str]:
    """Return the numbers that can follow a number, such as 3.1 and 2.2 for 2.1."""
    parts = number.split(".") if re.fullmatch(r"\d{1,6}(?:\.\d{1,6}){0,9}", number) else []
    return [
        ".".join([*parts[:position], str(int(part) + 1).zfill(len(part)), *["1"] * (len(parts) - position - 1)])
        for position, part in enumerate(parts)
    ]


class TreeRows:
    """The goals of one table, in the order of its rows."""

    def __init__(self, table: SheetTable, tally: RowTally, report: TreeReport) -> None:
        self._table = table
        self._tally = tally
        self._report = report
        self._sheet = table.sheet.name
        self._name_columns = sorted([*table.columns_with_field(NAME), *table.columns_with_field(LEVEL)])
        self._merged = filled_down(table.sheet)
        self._dittos = Dittos()
        self._zero_restorers = defaultdict[int, TrailingZeroRestorer](TrailingZeroRestorer)
        self._names_with_codes = {
            position for position in self._name_columns if has_codes(table, position, with_name=True)
        }
        if len(self._names_with_codes) == len(self._name_columns) and not table.columns_with_field(CODE):
            self._name_columns = _sort_columns_by_level(table, self._name_columns)
        self._by_depth: dict[int, GoalEntry] = {}
        # The current goal of each level, by name column.
        self._path: dict[int, GoalEntry] = {}
        self._seen: dict[tuple[GoalEntry | None, str, str], GoalEntry] = {}
        self._entries: list[GoalEntry] = []

    def entries(self) -> list[GoalEntry]:
        """Read the table."""
        if not self._name_columns:
            return []
        columns = [column.at for column in self._table.columns if column.field and not column.is_hidden]
        rows = []
        in_signature_block = False
        for row in self._table.rows:
            texts = list(row_texts(row).values())
            in_signature_block = (
                bool(texts)
                and not split_code(texts[0])[0]
                and is_signature(texts, in_signature_block=in_signature_block)
            )
            role = RowRole.NOTE if not texts or in_signature_block or is_note(texts) else RowRole.DATA
            role = RowRole.TOTAL if _TOTAL.fullmatch(" ".join(texts)) else role
            if self._tally.assign(row, RowRole.DATA if row.number in self._table.record_rows else role) is RowRole.DATA:
                rows.append((row, {position: text for position in columns if (text := self._text(row, position))}))
        code_columns, shared_code_column = self._code_columns([cells for _row, cells in rows])
        lines = CellLines(self._table, self._name_columns, code_columns)
        for row, cells in rows:
            previous_count = len(self._entries)
            deepest = max(
                (position for position in self._name_columns if position in cells), default=self._name_columns[0]
            )
            if shared_code_column is not None:
                self._read_row(row, cells, {deepest: shared_code_column})
            else:
                for part in lines.split(cells):
                    self._read_row(row, part, code_columns)
            self._tally.count(row, len(self._entries) - previous_count)
        return self._entries

    def _text(self, row: SheetRow, position: int) -> str:
        """Return a cell's text after resolving merged cells, the user's correction and ditto marks."""
        text = cell_text(row, position) or cell_text(
            SheetRow(row.number, [self._merged.get((row.number, position))]), 0
        )
        cell = CellRef(self._sheet, row.number, position)
        interpreter = self._report.interpreter
        typed = (
            get_chosen_value(interpreter.user_choices, Aspect.CELL, cell.address, self._sheet)
            if interpreter.user_choices
            else None
        )
        if typed not in (None, "keep"):
            self._report.corrected_cells.add(cell)
            proposal = InterpretationChoice(
                aspect=Aspect.CELL, subject=cell.address, sheet=self._sheet, value=text, source=cell
            )
            typed = cell_text(SheetRow(row.number, [interpreter.decide(proposal).value]), 0)
            is_code_only = position in self._name_columns and all(split_code(text)) and not split_code(typed)[1]
            text = f"{typed} {split_code(text)[1]}" if is_code_only else typed
        text = str(self._dittos.resolve(position, text))
        if text in FORMULA_ERRORS:
            self._report.ask_cell(cell, "tree_unusable", text)
        return text

    def _code_columns(self, rows: list[dict[int, str]]) -> tuple[dict[int, int], int | None]:
        """Return the code column of each name column, or the one column that has the code of each row's last goal."""
        codes = self._table.columns_with_field(CODE)
        names = self._name_columns
        if len(codes) == len(names):
            return dict(zip(names, codes, strict=True)), None
        if len(codes) == 1 and codes[0] < names[0]:
            numbers, top_level_names = (
                {cells[position] for cells in rows if position in cells} for position in (codes[0], names[0])
            )
            if len(numbers) > len(top_level_names):
                return {}, codes[0]
        return {next((name for name in names if name > position), names[-1]): position for position in codes}, None

    def _read_row(self, row: SheetRow, cells: dict[int, str], codes: dict[int, int]) -> None:
        place = RowLocation(self._sheet, row.number)
        levels = [position for position in self._name_columns if position in cells or codes.get(position) in cells]
        kpis = [cells[position] for position in self._table.columns_with_field(KPI) if position in cells]
        is_read = all(self._enter_goal(place, cells, position, codes.get(position)) for position in levels)
        if not (is_read and self._path and (levels or kpis)):
            self._tally.reject(row)
            self._report.ask_row(place, "tree_incomplete", " ".join(row_texts(row).values()))
            return
        deepest = next(reversed(self._path.values()))  # A blank cell continues the goal above.
        deepest.kpis += kpis
        entry = self._path[levels[-1]] if levels else deepest
        if levels and len(self._name_columns) == 1:
            for position in self._table.columns_with_field(DEPTH)[:1]:
                self._place_by_depth(
                    entry, CellRef(self._sheet, row.number, position), normalize_code(cells.get(position, ""))
                )
        for position in self._table.columns_with_field(SELECTABLE):
            answer = normalize_code(cells.get(position, "")).lower()
            entry.selectable &= answer not in _NO
            if answer not in _YES | _NO:
                self._report.ask_cell(CellRef(self._sheet, row.number, position), "tree_yes_no", cells[position])

    def _place_by_depth(self, entry: GoalEntry, cell: CellRef, depth: str) -> None:
        """Place a goal below the last one with a lower level number, unless its code or row names a parent."""
        if not re.fullmatch(r"[0-9]{1,2}", depth):
            self._report.ask_cell(cell, "tree_depth", depth)
            return
        ancestors = {level: ancestor for level, ancestor in self._by_depth.items() if level < int(depth)}
        entry.parent_by_depth = ancestors.get(max(ancestors, default=-1))
        self._by_depth = ancestors | {int(depth): entry}

    def _enter_goal(self, place: RowLocation, cells: dict[int, str], position: int, code_column: int | None) -> bool:
        """Make a cell the current goal of its level. Return false if it lacks its code or name."""
        code, name = split_code(cells.get(position, ""))
        column = position
        current = self._path.get(position)
        if code_column is not None and code_column in cells:
            column = code_column
            stated = normalize_code(cells[code_column])
            if position not in cells and current and current.code == stated:
                return True
            if position not in cells:
                code, name = split_code(cells[code_column])  # a heading that is merged across both columns
            elif code != stated or not name:
                code = stated
                name = cells[position]
        elif position not in self._names_with_codes and not _PUNCTUATED.match(cells[position]) and code.isdecimal():
            # a name that begins with a figure
            code = ""
            name = cells[position]
        elif not name:
            name = cells[position]
        if current and not code and name == current.name:
            return True
        if not name or (not code and code_column is not None):
            return False
        self._add_goal(place, cells, position, column, (code, name))
        return True

    def _add_goal(
        self, place: RowLocation, cells: dict[int, str], position: int, column: int, goal: tuple[str, str]
    ) -> None:
        code, name = goal
        restored = self._zero_restorers[column].restore(code, name)
        ancestors = {
            level: ancestor
            for level, ancestor in self._path.items()
            if level in self._name_columns[: self._name_columns.index(position)]
        }
        entry = GoalEntry(place, CellRef(self._sheet, place.row, column), restored, name)
        entry.parent = next(reversed(ancestors.values()), None)
        for parent_column in self._table.columns_with_field(PARENT)[:1]:
            entry.parent_code = normalize_code(cells.get(parent_column, ""))
            entry.parent_cell = CellRef(self._sheet, place.row, parent_column)
        first_occurrence = (
            self._seen.setdefault((entry.parent, restored, name), entry) if len(self._name_columns) > 1 else entry
        )
        if first_occurrence is entry:
            self._entries.append(entry)
            entry.has_restored_code = restored != code
            if entry.has_restored_code:
                self._report.findings.append(ReaderFinding(code=Code.CODE_RESTORED, at=place, text=restored))
        if first_occurrence is not self._path.get(position):
            self._path = ancestors | {position: first_occurrence}


def _sort_columns_by_level(table: SheetTable, columns: list[int]) -> list[int]:
    """Put the column with 1 before the column with 1.1, if the codes of every row confirm that order."""
    rows = [
        {position: number_of(split_code(cell_text(row, position))[0]) for position in columns} for row in table.rows
    ]
    ordered = sorted(columns, key=lambda position: max(codes[position].count(".") for codes in rows))
    pairs = [(codes[upper], codes[lower]) for codes in rows for upper, lower in pairwise(ordered)]
    fits = [lower.startswith(f"{upper}.") for upper, lower in pairs if upper and lower]
    return ordered if fits and all(fits) else columns
