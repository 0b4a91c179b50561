"""Converts the texts of a report to a style's digits. URLs, hashes and codes are left unchanged."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from workflows.plans.documents.rendering.style import Style
from workflows.plans.documents.reports.model import Block, Grid, Heading, Report, Value


def report_in_digits(report: Report, style: Style) -> Report:
    """Return the report with one kind of digits. Print it in the same style, which converts its numbers and dates."""
    blocks = [_block(block, style) for block in report.blocks]
    return replace(report, title=style.text(report.title), subtitle=style.text(report.subtitle), blocks=blocks)


def _block(block: Block, style: Style) -> Block:
    if isinstance(block, Heading):
        return Heading(style.text(block.text))
    if isinstance(block, Grid):
        columns = [replace(column, heading=style.text(column.heading)) for column in block.columns]
        return Grid(columns, [_row(row, style) for row in block.rows], _row(block.total, style))
    return style.text(block) if isinstance(block, str) else block


def _row(values: Sequence[Value], style: Style) -> list[Value]:
    return [style.text(value) if isinstance(value, str) else value for value in values]
