"""Finds the page headers that were imported as records, so that their years would count as figures.

The readers skip a header only if every cell repeats a heading. With one other cell, it may also be a record.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Final

from saanphaen.workflows.imports.readers.account.numbers import NumberColumn, NumberTable
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion, RowRole
from saanphaen.workflows.imports.readers.page_headers import heading_cells
from saanphaen.workflows.imports.readers.sheets import CellRef

_MIN_REPEATED_CELLS: Final = 2


def rows_like_headers(
    table: NumberTable, figures: Sequence[NumberColumn], headings: Collection[tuple[int, str]]
) -> Iterator[tuple[int, int]]:
    """Yield the index of each row that repeats the sheet's `headings` in all cells but one, and a column of figures.

    In that column, the row's figure equals the heading.
    """
    suspects: dict[int, int] = {}
    for column in figures:
        years = {float(text) for at, text in headings if at == column.header.at and text.isdecimal()}
        if years:
            suspects |= {index: column.header.at for index, number in enumerate(column.numbers) if number in years}
    for index, position in sorted(suspects.items()):
        cells = list(heading_cells(table.rows[index]))
        if sum(cell in headings for cell in cells) >= max(_MIN_REPEATED_CELLS, len(cells) - 1):
            yield index, position


def header_question(place: RowLocation) -> InterpretationQuestion:
    """Return the question about such a row. As a note, it is skipped and does not become the heading of a group."""
    choice = InterpretationChoice(
        aspect=Aspect.ROW,
        subject=str(place.row),
        sheet=place.sheet,
        value=RowRole.DATA.value,
        origin=ChoiceOrigin.ASSUMED,
        source=CellRef(place.sheet, place.row),
        options=(RowRole.NOTE.value, RowRole.DATA.value),
    )
    return InterpretationQuestion(choice=choice, reason="page_header")
