"""Describes a report as plain values."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import TypeAlias

from saanphaen.workflows.core.charts.specs import Chart

Value: TypeAlias = str | int | Decimal | dt.date | None
"""A cell. Numbers stay numbers in Excel, and None is printed as a dash."""


@dataclass(frozen=True, slots=True)
class Heading:
    """The heading of a section."""

    text: str


@dataclass(frozen=True, slots=True)
class ReportColumn:
    """A table column. Its width is relative to the other columns, and grows if a number needs more."""

    heading: str
    width: int = 10


@dataclass(frozen=True, slots=True)
class ReportTable:
    """A table whose headings repeat on every page, with an optional bold last row."""

    columns: Sequence[ReportColumn]
    rows: Sequence[Sequence[Value]]
    total: Sequence[Value] = ()


Block: TypeAlias = Heading | str | ReportTable | Chart
"""A string is a paragraph. Excel leaves charts out, so give their figures in a table too."""


@dataclass(frozen=True, slots=True, kw_only=True)
class PrintableReport:
    """A report on A4 pages. Its title also names the file."""

    title: str
    day: dt.date
    blocks: Sequence[Block]
    subtitle: str = ""
    # Whether the pages are landscape.
    wide: bool = False
    compact: bool = False  # smaller paragraphs, for a summary on one page
    numbered: bool = True  # Whether pages are numbered. False for a PDF that becomes part of a larger one.
    draft: bool = False  # adds a watermark
    provisional: bool = False  # the footer says that the layout is not an official form
