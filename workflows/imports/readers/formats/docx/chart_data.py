"""Turns the values that Word caches in a chart into a table."""

from __future__ import annotations

import datetime as dt
import re
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.richtext.blocks import MAX_CELLS, MAX_COLUMNS, MAX_ROWS, Block, BlockKind
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.formats.docx.elements import MISSING_ELEMENT, XmlElement

FROM_CHART: Final = "chart"
"""The provisional ID of a table made from a chart. Such a table may have the caption of a figure."""
_NUMBER: Final = re.compile(r"-?\d{1,20}(?:\.\d+)?(?:[Ee][-+]?\d{1,2})?")
_DAY_ZERO: Final = dt.date(1899, 12, 30)


def chart_table(chart: XmlElement) -> Block | None:
    """Return a table with a row for each category and a column for each series.

    Return None if the chart has no data or exceeds the limits of a table.
    """
    all_series = list(chart.find_descendants(("ser",)))
    if len(all_series) >= MAX_COLUMNS:
        return None
    rows: dict[tuple[int, str], dict[int, str]] = {}
    categories: dict[int, str] = {}
    for column, series in enumerate(all_series):
        categories = _points(series["cat"] or series["xVal"]) or categories
        for index, value in _points(series["val"] or series["yVal"], separator=",").items():
            rows.setdefault((index, categories.get(index, str(index + 1))), {})[column] = value
    if not 0 < len(rows) < min(MAX_ROWS, MAX_CELLS // (len(all_series) + 1)):
        return None
    header = [
        "",
        *(tidy(" ".join(name.text for name in series["tx"].find_descendants(("v",)))) for series in all_series),
    ]
    body = ([key[1], *(rows[key].get(column, "") for column in range(len(all_series)))] for key in sorted(rows))
    caption = tidy(
        " ".join(title.plain_text() for title in chart.find_descendants(("title",)))
    )  # axis titles hold the units
    return Block(
        id=FROM_CHART, kind=BlockKind.TABLE, caption=caption, table=build_table([header, *body], header_rows=1)
    )


def _number_text(value: float, *, is_percent: bool, grouped: bool) -> str:
    """Round a number as Word does, so that the error of its binary form does not show."""
    if is_percent:
        return format_trimmed(Decimal(f"{value * 100:.12g}"), grouped=False) + "%"
    return format_trimmed(Decimal(f"{value:.15g}"), grouped=grouped)


def _points(data: XmlElement, separator: str = "") -> dict[int, str]:
    """Return the cached points of a series as text, by index."""
    code = re.sub(r'"[^"]*"|\\.', "", next(data.find_descendants(("formatCode",)), MISSING_ELEMENT).text)
    points: dict[int, str] = {}
    for point in data.find_descendants(("pt",)):
        index = point.number("idx") or 0
        text = point["v"].text
        if "yy" in code and re.fullmatch(r"\d{5,6}", text):
            text = str(_DAY_ZERO + dt.timedelta(days=int(text)))
        elif (code or separator) and _NUMBER.fullmatch(text):
            text = _number_text(float(text), is_percent="%" in code, grouped=bool(separator))
        points[index] = tidy(f"{text} {points.get(index, '')}")  # categories may have several levels
    return points
