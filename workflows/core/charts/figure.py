"""Defines a rendered chart: its drawings, legend and table."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.charts.texts import ChartTexts
from saanphaen.workflows.core.numbers import format_trimmed

# The widths of a drawing in SVG units, for an ordinary column and for a narrow one.
WIDE: Final = 640
NARROW: Final = 330


@dataclass(frozen=True, slots=True)
class FigureTableCell:
    """A table cell in plain text."""

    text: str
    note: str = ""
    url: str = ""


@dataclass(frozen=True, slots=True)
class Row:
    """A table row; `bar` is SVG markup."""

    heading: FigureTableCell
    cells: Sequence[FigureTableCell]
    highlighted: bool = False
    bar: str = ""


@dataclass(frozen=True, slots=True)
class Drawing:
    """SVG markup and its natural size."""

    svg: str
    width: float
    height: float


@dataclass(frozen=True, slots=True)
class Figure:
    """Everything that a page or a document shows of a chart."""

    kind: str
    headings: Sequence[str]
    rows: Sequence[Row]
    drawings: Sequence[Drawing] = ()  # a second drawing replaces the first in narrow columns
    legend: Sequence[tuple[str, str]] = ()  # the SVG markup of a symbol, and its text
    notes: Sequence[str] = ()


def value_cell(value: Decimal | None, texts: ChartTexts, note: str = "", url: str = "") -> FigureTableCell:
    """Return the cell of a value. Without a value, the note says why there is none."""
    if value is None:
        return FigureTableCell(note or texts.no_data, url=safe_url(url))
    return FigureTableCell(format_trimmed(value), note, safe_url(url))


def safe_url(url: str) -> str:
    """Return a URL if it leads to a web page, and otherwise an empty string."""
    return url if url.startswith(("/", "?", "#", "https://", "http://")) else ""


def with_unit(name: str, unit: str) -> str:
    """Return a name followed by its unit in brackets, or the name alone if there is no unit."""
    return f"{name} ({unit})" if unit else name
