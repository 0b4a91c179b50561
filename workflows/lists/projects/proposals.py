"""Proposes the choices about one table, and samples its cells as evidence."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from workflows.lists.findings import Place
from workflows.lists.interpretation.choices import Aspect, CellRef, Choice, Origin, chosen
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import RowRole
from workflows.lists.reading.layouts import refine_columns
from workflows.lists.sheets import shown
from workflows.lists.tables import Column, Table
from workflows.lists.values.amounts import says_nothing
from workflows.thai import tidy

SAMPLE_SIZE: Final = 60


class Proposals:
    """Treats the printed pages of a table as one table, so that each choice is made once."""

    def __init__(self, pages: Sequence[Table], interpreter: Interpreter) -> None:
        self._interpreter = interpreter
        self.table = replace(pages[0], rows=[row for page in pages for row in page.rows])
        self.page_starts = {page.rows[0].number for page in pages[1:] if page.rows}
        self.last_row = self.table.sheet.rows[-1].number
        self._sheet = self.table.sheet.name
        self._samples: dict[int, list[str]] = {}

    def sample(self, at: int) -> list[str]:
        """Return the first texts of a column, without empty cells and dashes."""
        if at not in self._samples:
            values = (row.values[at] for row in self.table.rows if 0 <= at < len(row.values))
            filled = (tidy(shown(value)) for value in values if not says_nothing(value))
            self._samples[at] = list(islice(filled, SAMPLE_SIZE))
        return self._samples[at]

    def heading_of(self, column: Column) -> CellRef:
        """Return the cell of a column's heading."""
        return self.table.heading_cell(column.at) or CellRef(self._sheet)

    def is_given(self, aspect: Aspect, subject: str = "") -> bool:
        """Tell whether the user has made a choice."""
        return chosen(self._interpreter.given, aspect, subject, self._sheet) is not None

    def chosen_role(self, row: int) -> RowRole | None:
        """Return the role that the user has given a row."""
        return self._interpreter.chosen_role(Place(self._sheet, row))

    def refine(self, meanings: Mapping[int, str]) -> None:
        """Record the meanings that the columns have after their cells were considered."""
        refine_columns(self._interpreter, self.table, meanings)

    def decide(
        self,
        aspect: Aspect,
        value: str,
        source: CellRef | None,
        *,
        subject: str = "",
        options: Collection[str] = (),
        origin: Origin = Origin.FILE,
    ) -> str:
        """Propose a value and return the one to use. Without a source, the value is an assumption."""
        proposal = Choice(
            aspect=aspect, value=value, sheet=self._sheet, subject=subject, source=source, options=tuple(options),
            origin=origin if source else Origin.ASSUMED,
        )  # fmt: skip
        return _usable(self._interpreter.decide(proposal), value)

    def ask(
        self,
        reason: str,
        aspect: Aspect,
        value: str,
        source: CellRef,
        *,
        subject: str = "",
        options: Collection[str] = (),
        origin: Origin = Origin.ASSUMED,
        **facts: str,
    ) -> str:
        """Propose a doubtful value and return the one to use."""
        proposal = Choice(
            aspect=aspect, value=value, sheet=self._sheet, subject=subject, source=source, options=tuple(options),
            origin=origin,
        )  # fmt: skip
        return _usable(self._interpreter.ask(proposal, reason, **facts), value)


def _usable(choice: Choice, proposed: str) -> str:
    """A choice for the whole file can have a value that this table does not offer."""
    return choice.value if not choice.options or choice.value in choice.options else proposed
