"""Builds live blocks and the parts of their results. The texts are Thai, like the plan.

A live block is a chart, map or table in a chapter that stores a query (`Live`) and is drawn from the current data.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from typing import Final, NamedTuple

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.richtext.blocks import Align, Block, Cell, Live, Parameter, Run, Table
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.core.thai import SHORT_MONTHS
from saanphaen.workflows.data.periods import is_fiscal

MAX_ROWS: Final = 500
MAX_BARS: Final = 35
_ID_DIGITS: Final = 18


class View(StrEnum):
    """How a live block is drawn."""

    LINE = "line"
    MAP = "map"
    BARS = "bars"
    TABLE = "table"


class LiveResult(NamedTuple):
    """The table or chart that a query produces, with its automatic caption and source."""

    caption: str
    source: str = ""
    table: Table | None = None
    chart: str = ""


# The notice that replaces data which is not public or no longer exists.
UNAVAILABLE: Final = LiveResult("ข้อมูลที่ยังแสดงไม่ได้", table=build_table([["ข้อมูลนี้ยังไม่ได้เผยแพร่หรือไม่มีในระบบแล้ว"]]))


def build_live_query(query: str, view: str, **parameters: object) -> Live:
    """Return the query of a live block, omitting empty parameters."""
    filled_parameters = (Parameter(name=name, value=str(value)) for name, value in sorted(parameters.items()) if value)
    return Live(query=str(query), view=str(view), parameters=tuple(filled_parameters))


def parameter(live: Live, name: str) -> str:
    """Return a parameter, or an empty string."""
    return next((candidate.value for candidate in live.parameters if candidate.name == name), "")


def id_parameter(live: Live, name: str) -> int:
    """Return a parameter as a database id, or 0."""
    value = parameter(live, name)
    return int(value) if value.isdecimal() and len(value) <= _ID_DIGITS else 0


def text_cell(text: str, align: Align = Align.LEFT, *, bold: bool = False, rowspan: int = 1, colspan: int = 1) -> Cell:
    """Return a cell with one paragraph."""
    blocks = [Block(runs=(Run(text=text, bold=bold),), align=align)] if text else []
    return build_cell(blocks, rowspan=rowspan, colspan=colspan)


def number_row(labels: Sequence[str], numbers: Sequence[str], *, bold: bool = False) -> list[Cell]:
    """Return a row of labels followed by right-aligned numbers."""
    return [
        *(text_cell(label, bold=bold) for label in labels),
        *(text_cell(number, Align.RIGHT, bold=bold) for number in numbers),
    ]


def number_table(labels: Sequence[str], group: str, columns: Sequence[str], rows: Sequence[Sequence[Cell]]) -> Table:
    """Return a table whose number columns share the heading `group`."""
    top = [text_cell(label, Align.CENTER, rowspan=2) for label in labels]
    top.append(text_cell(group, Align.CENTER, colspan=len(columns)))
    return build_table([top, [text_cell(heading, Align.CENTER) for heading in columns], *rows], header_rows=2)


def period_text(period: str) -> str:
    """Format a period such as "2022", "2022-Q4", "2022-12" or "2022-12-05" in Thai, with its Buddhist year."""
    year = to_buddhist_year(int(period[:4]))
    part = period[5:7]
    day = period[8:]
    if part.isdecimal():
        return f"{day.lstrip('0')} {SHORT_MONTHS[int(part) - 1]} {year}".strip()
    return f"ไตรมาส {part[1]}/{year}" if part else str(year)


def span_text(periods: Sequence[str], kind: str) -> str:
    """Name the range of some sorted periods for a caption."""
    ends = dict.fromkeys(map(period_text, (periods[0], periods[-1])))
    if periods[0].isdecimal():
        return f"{'ปีงบประมาณ ' if is_fiscal(kind) else ''}พ.ศ. {'–'.join(ends)}"
    return " – ".join(ends) + (" (ปีงบประมาณ)" if is_fiscal(kind) else "")
