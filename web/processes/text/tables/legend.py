"""Explains the codes that the application's own decision tables read and return."""

from __future__ import annotations

from saanphaen.engine import Grid
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS

Legend = list[tuple[str, dict[str, str]]]
"""Column headings, each with the meanings of its codes."""


def legend_of(grid: Grid) -> Legend:
    """Return the meanings of a table's codes in the reader's language."""
    meanings = CONTRACTS[grid.id].meanings if grid.id in CONTRACTS else {}
    headings = {column.text: column.label or column.text for column in (*grid.inputs, *grid.outputs)}
    return [
        (translated(heading), {code: translated(text) for code, text in meanings[name].items()})
        for name, heading in headings.items()
        if name in meanings
    ]
