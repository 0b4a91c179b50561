"""Converts the texts of a report to a style's digits. URLs, hashes and codes are left unchanged."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.reports.model import Block, Heading, PrintableReport, ReportTable, Value


def report_in_digits(report: PrintableReport, style: DocumentStyle) -> PrintableReport:
    """Return the report with one kind of digits. Print it in the same style, which converts its numbers and dates."""
    blocks = [_convert_block(block, style) for block in report.blocks]
    return replace(report, title=style.text(report.title), subtitle=style.text(report.subtitle), blocks=blocks)


def _convert_block(block: Block, style: DocumentStyle) -> Block:
    if isinstance(block, Heading):
        return Heading(style.text(block.text))
    if isinstance(block, ReportTable):
        columns = [replace(column, heading=style.text(column.heading)) for column in block.columns]
        return ReportTable(columns, [_convert_row(row, style) for row in block.rows], _convert_row(block.total, style))
    return style.text(block) if isinstance(block, str) else block


def _convert_row(values: Sequence[Value], style: DocumentStyle) -> list[Value]:
    return [style.text(value) if isinstance(value, str) else value for value in values]
