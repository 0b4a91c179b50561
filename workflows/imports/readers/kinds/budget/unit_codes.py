"""Compares the budget codes of a table with the province or cluster that its rows are read for."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.kinds.budget.spending.layout import gfmis_codes
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.sheets import CellRef

_BUDGET_CODE: Final = re.compile(r"(\d{5})(?:[0-9A-Z]{5}|[0-9A-Z]{11}|[0-9A-Z]{15})")
"""A budget code of GFMIS, the government's accounting system, begins with the code of its budget unit."""


def rows_of_other_units(codes: Mapping[int, str], unit: str, guesses: TableGuesses) -> set[int]:
    """Ask about the rows whose budget code names another unit, and return the row numbers to skip.

    `codes` maps row numbers to budget codes.
    """
    prefixes = {row: match[1] for row, code in codes.items() if (match := _BUDGET_CODE.fullmatch(code))}
    rows = [row for row, prefix in prefixes.items() if gfmis_codes().get(prefix, unit) != unit]
    if not rows:
        return set()
    answer = guesses.ask(
        "other_unit_codes",
        Aspect.OTHER_PROVINCES,
        "read",
        CellRef(guesses.table.sheet.name, rows[0]),
        options=("read", "skip"),
        text=codes[rows[0]],
        count=f"{len(rows):,}",
    )
    return set(rows) if answer == "skip" else set()
