"""Formats Markdown tables."""

from __future__ import annotations

from collections.abc import Iterable, Sequence


def table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table. A cell may contain line breaks and vertical bars."""
    return "\n".join(_row(cells) for cells in (headings, ["---"] * len(headings), *rows))


def code(text: str | None) -> str:
    """Return the text as inline code, or an empty cell if there is none."""
    return f"`{text}`" if text else ""


def _row(cells: Sequence[str]) -> str:
    escaped = " | ".join(cell.replace("|", r"\|") for cell in cells)
    return " ".join(f"| {escaped} |".split())
