"""Tracks the current table of a sheet of statistics, and the keys of the choices that are made for it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
    choice_key,
)
from saanphaen.workflows.imports.readers.kinds.statistics.context import FileContext
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    Location,
    area_in_title,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import CONTINUED, Title, read_titles
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import Remark
from saanphaen.workflows.imports.readers.kinds.statistics.subjects import subject_of_sheet
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet
from saanphaen.workflows.imports.readers.tables import SheetTable


class SheetContext:
    """The title and notes of the current table, and the choices about its area and period."""

    def __init__(self, sheet: Sheet, file: FileContext, *, is_only_table: bool) -> None:
        self.sheet = sheet
        self.file = file
        self.is_only_table = is_only_table
        self.previous_area: Location | None = None
        self.first_page: SheetTable | None = None
        self.title = Title()
        self.sheet_title = read_titles([sheet.name or ""])
        self.group_title = Title()
        """What the last heading row says about the rows below it."""
        self.sheet_lines: tuple[str, ...] = ()
        """The name of this sheet, or of the sheet that it continues, without areas and periods."""
        self.notes: Sequence[Remark] = ()
        """The notes that belong to the current table."""
        self.choice_keys: list[str] = []
        """The keys of the choices that were made for the current table."""

    def first_title(self, table: SheetTable, sheet_title: Title) -> Title:
        """Return the title that the first table inherits.

        A sheet marked `(ต่อ)` (continued) takes the title of the previous sheet.
        """
        title, area = self.file.last_table
        is_marked = any(map(CONTINUED.search, (self.sheet.name or "", *table.title_texts)))
        continues = is_marked and read_titles(table.title_texts).measure in (None, title.measure)
        is_unnamed = continues and not subject_of_sheet(sheet_title.lines, (), self.file.provinces)
        self.sheet_lines = self.file.last_sheet_lines = self.file.last_sheet_lines if is_unnamed else sheet_title.lines
        if not continues:
            return sheet_title
        self.previous_area = None if area_in_title(self.sheet.name or "", self.file.provinces) else area
        return replace(sheet_title, measure=title.measure, lines=title.lines).with_fallback(title)

    def table_key(self, table: SheetTable) -> str:
        """Return how choices name a table: by its first header row, unless it is the file's only one."""
        return "" if self.is_only_table else str(header_row(table))

    def begin_table(self, table: SheetTable, title: Title) -> None:
        """Start the next table. A further printed page of the previous table shares its area and period."""
        titles = {CONTINUED.sub("", text) for text in table.title_texts}
        first = self.first_page
        if not (first and first.columns == table.columns and title == self.title and titles <= {*first.title_texts}):
            self.first_page = table
        self.title = title
        self.choice_keys = []

    def propose_choice(self, aspect: Aspect, value: str, table: SheetTable, source: CellRef) -> InterpretationChoice:
        """Build a proposal for a table and record its key. Later pages default to the first page's key."""
        subject = self.table_key(table)
        if choice_key(aspect, subject, self.sheet.name) not in self.file.interpreter.user_choices:
            subject = self.table_key(self.first_page or table)
        # The basis identifies the title, so that a remembered correction applies only to the same title.
        basis = "|".join([*self.title.lines, value])
        choice = InterpretationChoice(
            aspect=aspect, value=value, sheet=self.sheet.name, subject=subject, source=source, basis=basis
        )
        self.choice_keys.append(choice.key)
        return choice

    def resolve_stated_value(self, aspect: Aspect, value: str, table: SheetTable, source: CellRef) -> str:
        """Return the value that a title states, or the user's correction of it."""
        return self.resolve_choice(self.propose_choice(aspect, value, table, source))[0]

    def resolve_choice(self, proposal: InterpretationChoice) -> tuple[str, bool]:
        """Return the value to use for a proposal from a title, and whether the user chose it.

        If a file has several tables, a choice for the whole file applies only where a title states nothing.
        """
        interpreter = self.file.interpreter
        for_sheet = self.sheet.name is not None and replace(proposal, subject="").key in interpreter.user_choices
        is_overridden = self.is_only_table or for_sheet or proposal.key in interpreter.user_choices
        is_open = is_overridden or proposal.aspect not in interpreter.user_choices
        choice = interpreter.decide(proposal) if is_open else proposal
        return choice.value, choice.origin is ChoiceOrigin.USER


def title_cell(table: SheetTable, title: str) -> CellRef:
    """Return the cell of a title, or else the name of the sheet."""
    cells = (cell for cell, text in table.titles if canonical(text) == canonical(title))
    return next(cells, CellRef(table.sheet.name))


def header_row(table: SheetTable) -> int:
    """Return the number of a table's first header row."""
    return min(table.header_rows, default=1)
