"""The plain text of tables and figures, as comparisons and searches read it."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from saanphaen.workflows.core.charts import from_json, render
from saanphaen.workflows.core.richtext.blocks import Block, Cell, Table
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.core.richtext.walk import cell_text, images, texts

SHORT_HASH_LENGTH: Final = 8


def table_in(block: Block) -> Table | None:
    """Return a block's table. For a block with a stored chart, return the chart's values as a table."""
    if not block.chart:
        return block.table
    figure = render(from_json(block.chart), "th")
    rows = ([f"{cell.text} {cell.note}".strip() for cell in (row.heading, *row.cells)] for row in figure.rows)
    return build_table([figure.headings, *rows], header_rows=1)


def row_text(cells: Iterable[Cell]) -> str:
    """Return a row as one line. An empty cell keeps its place, unless the whole row is empty."""
    parts = [" ".join(cell_text(cell).split()) for cell in cells]
    return " | ".join(parts) if any(parts) else ""


def block_lines(block: Block) -> list[str]:
    """Return a block's content as one line for each text, table row and image."""
    table = table_in(block)
    return [
        *(fragment.text for fragment in texts(block) if not (fragment.row and fragment.role == "text")),
        *(row_text(row.cells) for row in (table.rows if table else ())),
        *(f"ภาพ {image.sha256[:SHORT_HASH_LENGTH]}" for image in images([block])),
    ]
