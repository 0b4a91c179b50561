"""Lays out a report as passages for PDF and Word, and as worksheets for Excel."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from dataclasses import replace
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.charts.specs import to_json
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run
from saanphaen.workflows.plans.documents.plan_book.text import picture_of
from saanphaen.workflows.plans.documents.rendering.filled_forms import (
    EMPTY_DASH,
    SMALL_TEXT_SCALE,
    TEXT_WIDTH,
    Cell,
    Sheet,
    Table,
)
from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import Passage, heading
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.reports.model import Heading, PrintableReport, ReportTable, Value

# The footer note: "Provisional layout, not yet compared with the official form".
PROVISIONAL: Final = "รูปแบบชั่วคราว ยังไม่ได้เทียบกับแบบของทางราชการ"
_NO_ROWS: Final = "ไม่มีรายการ"
_NOT_IN_TAB: Final = re.compile(r"[\\/*?:\[\]'\x00-\x20]+")
_MAX_TAB_NAME_LENGTH: Final = 27  # Excel allows 31 characters, and a repeated name gets a number


def passages_of(report: PrintableReport, style: DocumentStyle) -> Iterator[Passage]:
    """Yield the body of a report."""
    for block in report.blocks:
        if isinstance(block, Heading):
            yield heading(block.text, 2)
        elif isinstance(block, str):
            yield from (Paragraph([Run(text=line)]) for line in block.splitlines() if line.strip())
        elif isinstance(block, ReportTable):
            yield _table(block, style, wide=report.wide)
        else:
            yield picture_of(
                Block(kind=BlockKind.LIVE, chart=to_json(block)), TEXT_WIDTH[report.wide], wide=report.wide
            )


def worksheets_of(report: PrintableReport, style: DocumentStyle) -> list[Sheet]:
    """Return one worksheet for each table, with the text of its section."""
    title = [report.title, *report.subtitle.splitlines()]
    empty = Sheet(form="", name=_tab_name(report.title), title=title, lines=[], tables=[], notes=[], wide=report.wide)
    sheets = [empty]
    for block in report.blocks:
        if isinstance(block, Heading | ReportTable) and sheets[-1].tables:
            sheets.append(replace(empty, name=sheets[-1].name))
        last = sheets[-1]
        if isinstance(block, Heading):
            sheets[-1] = replace(last, name=_tab_name(block.text), lines=[*last.lines, (block.text, "")])
        elif isinstance(block, ReportTable):
            sheets[-1] = replace(last, tables=[_table(block, style, wide=report.wide)])
        elif isinstance(block, str) and last.tables:
            sheets[-1] = replace(last, notes=[*last.notes, *block.splitlines()])
        elif isinstance(block, str):
            sheets[-1] = replace(last, lines=[*last.lines, *(("", line) for line in block.splitlines())])
    return sheets


def _tab_name(name: str) -> str:
    """Return a name that Excel accepts for a worksheet."""
    return _NOT_IN_TAB.sub(" ", name).strip()[:_MAX_TAB_NAME_LENGTH] or EMPTY_DASH


def _table(grid: ReportTable, style: DocumentStyle, *, wide: bool) -> Table:
    rows = [[_cell(value, style) for value in row] for row in grid.rows]
    if not rows:
        rows.append([Cell(_NO_ROWS, across=len(grid.columns), align="center")])
    elif grid.total:
        rows.append([replace(_cell(value, style), bold=True, align="right") for value in grid.total])
    head = [Cell(column.heading) for column in grid.columns]
    table = Table([column.width for column in grid.columns], [head], rows).fitted(wide=wide)
    return replace(table, scale=min(table.scale, SMALL_TEXT_SCALE))


def _cell(value: Value, style: DocumentStyle) -> Cell:
    if value is None:
        return Cell(EMPTY_DASH, align="center")
    if isinstance(value, str):
        return Cell(value)
    if isinstance(value, dt.date):
        return Cell(style.day(value))
    return Cell(style.number(Decimal(value)), Decimal(value), align="right")
