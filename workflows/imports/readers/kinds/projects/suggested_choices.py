"""Records the reader's guesses about one table of projects, and applies the user's choices instead.

A choice is identified by its aspect, such as the currency unit, and its subject, such as a row or cell. Questions do
not interrupt the reading: they are collected, and the file is read again with the answers.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.context import NO_CONTEXT
from saanphaen.workflows.imports.readers.figures import RowCells
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    CONTINUED_ROW,
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
    choice_key,
    get_chosen_value,
)
from saanphaen.workflows.imports.readers.interpretation.clues import CLUES_DIFFER, Clue, quote_clues
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion, RowRole
from saanphaen.workflows.imports.readers.pipeline.layouts import refine_columns
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.subtotals.finder import ask_about_subtotals, find_subtotals
from saanphaen.workflows.imports.readers.subtotals.model import AmountRow, Divider, SubtotalNode
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, readings_of_point

SAMPLE_SIZE: Final = 60
# the option that leaves a cell as it is
KEEP: Final = "keep"
_MAX_CELL_QUESTIONS: Final = 5
_MAX_CELL_TEXT: Final = 200


class TableGuesses:
    """Proposes how to interpret a table. Its printed pages count as one table, so that each choice is made once."""

    def __init__(self, pages: Sequence[SheetTable], interpreter: Interpreter) -> None:
        self._interpreter = interpreter
        self.table = replace(pages[0], rows=[row for page in pages for row in page.rows])
        self.page_starts = {page.rows[0].number for page in pages[1:] if page.rows}
        self.last_row = self.table.sheet.rows[-1].number
        self._sheet = self.table.sheet.name
        self._has_corrections = any(key.startswith(f"{Aspect.CELL}:") for key in interpreter.user_choices)
        self._is_currency_unit_undecided = False
        self._offered_corrections = 0
        self._corrected: set[CellRef] = set()
        self._samples: dict[int, list[str]] = {}
        # reason, cell, proposed value and options
        self._doubts: list[tuple[str, CellRef, str, Sequence[str]]] = []

    def sample(self, column: int) -> list[str]:
        """Return the first texts of a column, without empty cells and dashes."""
        if column not in self._samples:
            values = (row.values[column] for row in self.table.rows if 0 <= column < len(row.values))
            filled = (tidy(format_cell_value(value)) for value in values if not is_blank_cell(value))
            self._samples[column] = list(islice(filled, SAMPLE_SIZE))
        return self._samples[column]

    def heading_of(self, column: SheetColumn) -> CellRef:
        """Return the cell of a column's heading."""
        return self.table.heading_cell(column.at)

    def is_chosen_by_user(self, aspect: Aspect, subject: str = "") -> bool:
        """Return whether the user has made a choice."""
        return get_chosen_value(self._interpreter.user_choices, aspect, subject, self._sheet) is not None

    def chosen_role(self, row: int) -> RowRole | None:
        """Return the role that the user has given a row."""
        return self._interpreter.chosen_role(RowLocation(self._sheet, row))

    def is_own_record(self, row: int) -> bool:
        """Return whether the user has said that a project begins in exactly this row."""
        choices = self._interpreter.user_choices
        keys = (choice_key(Aspect.RECORD_START, str(row), sheet) for sheet in (self._sheet, None))
        return bool(choices) and any(choices.get(key) == "row" for key in keys)

    def is_continued(self, row: int) -> bool:
        """Return whether the user has said that a row belongs to the project above it."""
        choices = self._interpreter.user_choices
        return bool(choices) and get_chosen_value(choices, Aspect.ROW, str(row), self._sheet) == CONTINUED_ROW

    def correction(self, row: int, column: int, options: Sequence[str] = ()) -> str | None:
        """Return the text that the user has given for exactly this cell."""
        cell = CellRef(self._sheet, row, column)
        keys = (choice_key(Aspect.CELL, cell.address, sheet) for sheet in (self._sheet, None))
        if not any(key in self._interpreter.user_choices for key in keys):
            return None
        text = self.decide(Aspect.CELL, KEEP, cell, subject=cell.address, options=options)
        return None if text == KEEP else text

    def corrected(self, cells: RowCells, columns: Iterable[int]) -> RowCells:
        """Return a row with the user's corrections to some columns."""
        if not self._has_corrections:
            return cells
        corrections = {
            column: text
            for column in columns
            if (text := self.correction(cells.at.row, column)) and text != _proposed_text(cells, column)
        }
        self._corrected.update(CellRef(self._sheet, cells.at.row, column) for column in corrections)
        return replace(
            cells, values={**cells.values, **corrections}, texts=dict(sorted({**cells.texts, **corrections}.items()))
        )

    def flag_cell(self, reason: str, cells: RowCells, column: int, options: Sequence[str] = ()) -> None:
        """Record a cell that the user should confirm or correct."""
        if not options and (readings := readings_of_point(_proposed_text(cells, column))):
            options = (*readings, KEEP)
        value = KEEP if options else _proposed_text(cells, column)
        self._doubts.append((reason, CellRef(self._sheet, cells.at.row, column), value, options))

    def offer_correction(self, cells: RowCells, column: int) -> None:
        """Let the user correct an unusable cell. A finding reports it, so it does not stop the other rows."""
        cell = CellRef(self._sheet, cells.at.row, column)
        text = _proposed_text(cells, column)
        if cell in self._corrected:  # The correction is unreadable, too.
            choice = InterpretationChoice(
                aspect=Aspect.CELL, value=text, sheet=self._sheet, subject=cell.address, source=cell
            )
            self._interpreter.add_question(InterpretationQuestion(choice=choice, reason="unreadable_amount"))
        elif self._offered_corrections < _MAX_CELL_QUESTIONS:
            self._offered_corrections += 1
            self.decide(Aspect.CELL, text, cell, subject=cell.address)

    def ask_about_cells(self, skipped_rows: Collection[int]) -> None:
        """Ask about each doubtful cell. Many are easier to correct in the file, so they share one question."""
        if self._is_currency_unit_undecided:  # The answer about the currency unit changes which amounts are doubtful.
            return
        doubts = [doubt for doubt in self._doubts if doubt[1].row not in skipped_rows]
        if len(doubts) > _MAX_CELL_QUESTIONS:
            self.ask("doubtful_cells", Aspect.CELL, KEEP, doubts[0][1], options=(KEEP,), count=f"{len(doubts):,}")
            return
        for reason, cell, value, options in doubts:
            self.ask(reason, Aspect.CELL, value, cell, subject=cell.address, options=options)

    def subtotals(self, rows: Sequence[AmountRow | Divider], scale: int) -> list[SubtotalNode]:
        """Return the rows that add up others. Doubtful ones become a question."""
        return find_subtotals(rows, self._interpreter, self._sheet, scale)

    def are_subtotals(self, rows: Sequence[int]) -> bool:
        """Ask whether some rows add up their neighbours, and propose that they do."""
        return ask_about_subtotals(self._interpreter, self._sheet, rows, "subtotals", propose_subtotal=True)

    def refine(self, meanings: Mapping[int, str]) -> None:
        """Record the meanings that the columns have after their cells were considered."""
        refine_columns(self._interpreter, self.table, meanings)
        self._interpreter.dismissed_columns.update(
            self._column_key(position) for position, meaning in meanings.items() if meaning == IGNORE
        )

    def record_scales(self, scales: Mapping[int, int]) -> None:
        """Record the units of the money columns for the account."""
        recorded = self._interpreter.scales
        for position, scale in scales.items():
            key = self._column_key(position)
            recorded[key] = min(scale, recorded.get(key, scale))

    def _column_key(self, position: int) -> str:
        return choice_key(Aspect.COLUMN, self.table.subject(position), self._sheet)

    def decide(
        self,
        aspect: Aspect,
        value: str,
        source: CellRef | None,
        *,
        subject: str = "",
        options: Collection[str] = (),
        origin: ChoiceOrigin = ChoiceOrigin.FILE,
    ) -> str:
        """Propose a value and return the one to use. Without a source, the value is an assumption."""
        proposal = InterpretationChoice(
            aspect=aspect,
            value=value,
            sheet=self._sheet,
            subject=subject,
            source=source,
            options=tuple(options),
            origin=origin if source else ChoiceOrigin.ASSUMED,
        )
        return _usable_value(self._interpreter.decide(proposal), value)

    def ask(
        self,
        reason: str,
        aspect: Aspect,
        value: str,
        source: CellRef,
        *,
        subject: str = "",
        options: Collection[str] = (),
        origin: ChoiceOrigin = ChoiceOrigin.ASSUMED,
        **facts: str,
    ) -> str:
        """Propose a doubtful value and return the one to use."""
        proposal = InterpretationChoice(
            aspect=aspect,
            value=value,
            sheet=self._sheet,
            subject=subject,
            source=source,
            options=tuple(options),
            origin=origin,
        )
        self._is_currency_unit_undecided |= aspect is Aspect.MONEY_UNIT and not self.is_chosen_by_user(aspect, subject)
        return _usable_value(self._interpreter.ask(proposal, reason, **facts), value)

    def ask_text(self, reason: str, value: str, source: CellRef, *, subject: str) -> str:
        """Ask whether a text applies to all rows. The user can also answer with none, or type another text."""
        proposal = InterpretationChoice(
            aspect=Aspect.CONTEXT,
            value=value,
            sheet=self._sheet,
            subject=subject,
            source=source,
            options=(value, NO_CONTEXT),
            origin=ChoiceOrigin.ASSUMED,
        )
        return self._interpreter.ask(proposal, reason).value

    def ask_period(self, reason: str, clues: Sequence[Clue], expected: str, **facts: str) -> str:
        """Ask about a period other than the expected one, and propose the first clue. The user can also type one."""
        proposal = InterpretationChoice(
            aspect=Aspect.PERIOD,
            value=clues[0].value,
            sheet=self._sheet,
            source=clues[0].source,
            options=tuple(dict.fromkeys([*(clue.value for clue in clues), expected])),
            origin=ChoiceOrigin.ASSUMED,
        )
        return self._interpreter.ask(proposal, reason, clues=quote_clues(clues), **facts).value

    def weigh(
        self,
        aspect: Aspect,
        clues: Sequence[Clue],
        reason: str = CLUES_DIFFER,
        *,
        subject: str = "",
        options: Collection[str] = (),
    ) -> str:
        """Propose the value of the first clue, ask if another contradicts it, and return the value to use."""
        proposal = InterpretationChoice(
            aspect=aspect, value=clues[0].value, sheet=self._sheet, subject=subject, options=tuple(options)
        )
        choice = self._interpreter.weigh(proposal, clues, reason)
        self._is_currency_unit_undecided |= aspect is Aspect.MONEY_UNIT and choice.origin is ChoiceOrigin.ASSUMED
        return _usable_value(choice, proposal.value) if options else choice.value


def section_subjects(starts: Iterable[tuple[Hashable, int]]) -> dict[Hashable, str]:
    """Return the subject for each distinct part of a sheet: its first row, or nothing if all parts are alike."""
    first_rows: dict[Hashable, int] = {}
    for key, row in starts:
        first_rows.setdefault(key, row)
    return {key: str(row) if len(first_rows) > 1 else "" for key, row in first_rows.items()}


def _proposed_text(cells: RowCells, column: int) -> str:
    return cells.texts.get(column, "-")[:_MAX_CELL_TEXT].strip()


def _usable_value(choice: InterpretationChoice, proposed: str) -> str:
    """Return the chosen value, or the proposed one if a file-wide choice is not among this table's options."""
    return choice.value if not choice.options or choice.value in choice.options else proposed
