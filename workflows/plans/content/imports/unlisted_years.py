"""Asks what becomes of the money that changed projects have in years for which a list has no column.

A list that moves 500,000 baht from 2571 to 2572 may no longer have a column for 2571. The amount would then count in
both years. But a list may also cover only some years, so only the user can say whether to keep or clear the others.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from saanphaen.workflows.core.money import format_fixed_baht
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, quote_figures
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.pipeline.doubts import doubt_question
from saanphaen.workflows.plans.content.imports.lines import MONEY, Doubt, ListKind, ListRow, RowOutcome

KEEP: Final = "keep"
CLEAR: Final = "clear"
# The list cannot change such a cell, whatever the user allows.
_UNUSABLE: Final = (Doubt.INCOMPLETE, Doubt.UNREADABLE)


def unlisted_money(row: ListRow, outcome: RowOutcome) -> dict[str, int]:
    """Return the plan's amounts in the yearly cells that a row lacks, if the row states another amount for any year.

    A change that waits for consent to overwrite an edit counts too, so that the consent raises no new question.
    """
    if row.kind is not ListKind.PROJECTS or not (outcome.changed or outcome.doubts):
        return {}
    stored = {name: value for name, value in outcome.before.items() if name.startswith(f"{MONEY}.")}
    changes_money = any(
        (value or None) != (stored.get(name) or None) and outcome.doubts.get(name, (None,))[0] not in _UNUSABLE
        for name, value in row.cells.items()
        if name.startswith(f"{MONEY}.")
    )
    unlisted = {name: value for name, value in stored.items() if name not in row.cells and isinstance(value, int)}
    return {name: satang for name, satang in unlisted.items() if satang and changes_money}


def ask_about_years(outcomes: Iterable[tuple[ListRow, RowOutcome]], answers: Choices) -> InterpretationQuestion | None:
    """Return the one question about all such amounts. Its choice has the user's answer, if there is one for them."""
    findings = [
        ReaderFinding(
            code=Code.UNLISTED_YEAR,
            at=row.at,
            field=name,
            text=format_fixed_baht(satang),
            quote=quote_figures(row.text("name"), ()),
        )
        for row, outcome in outcomes
        for name, satang in unlisted_money(row, outcome).items()
    ]
    return doubt_question(findings, (KEEP, CLEAR), answers) if findings else None


def cells_to_clear(row: ListRow, outcome: RowOutcome) -> list[str]:
    """Return the cells that the answer "clear" empties. A row whose own amounts are not imported clears nothing."""
    imports_money = any(name.startswith(f"{MONEY}.") for name in outcome.changed)
    return list(unlisted_money(row, outcome)) if imports_money else []
