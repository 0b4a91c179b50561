"""Lays out the grid of a data request as one table for each kind of period, such as year or month.

The grid lists the statistics that an office is asked for. The page and the Excel workbook have the same layout.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from flask_babel import gettext as _

from saanphaen.web.data import labels as request_labels
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.plans.data_requests.grid import GridRow
from saanphaen.workflows.plans.data_requests.workbook import NOT_ASKED, period_heading


class NamedRow(NamedTuple):
    """A row with the name that people read."""

    row: GridRow
    name: str


@dataclass(frozen=True, slots=True)
class PeriodTable:
    """The rows with one kind of period."""

    title: str
    periods: Mapping[str, str]  # the label of each period
    lines: Sequence[NamedRow]


def build_period_tables(rows: Sequence[GridRow]) -> list[PeriodTable]:
    """Group rows by their kind of period."""
    kinds: dict[str, list[NamedRow]] = defaultdict(list)
    for row in rows:
        kinds[row.kind].append(NamedRow(row, _name(row)))
    tables = []
    for kind, lines in kinds.items():
        periods = sorted({period for line in lines for period in line.row.periods})
        labels = {period: request_labels.period_label(period, kind, short=True) for period in periods}
        tables.append(PeriodTable(request_labels.kind_label(kind), labels, lines))
    return tables


def sheets_of(tables: Sequence[PeriodTable]) -> Iterator[ExportSheet]:
    """Yield the sheets of the workbook, in which only the answers can be edited."""
    fixed = [_("Code"), _("Figure"), _("Unit of measure"), _("Last period"), _("Last value")]
    for table in tables:
        rows = [
            [
                row.code,
                name,
                row.measure.unit,
                request_labels.period_label(row.last_period, row.kind),
                row.last,
                *(None if period in row.cells else NOT_ASKED for period in table.periods),
            ]
            for row, name in table.lines
        ]
        headings = [*fixed, *(period_heading(label, period) for period, label in table.periods.items())]
        # The drop-down list of the answer columns.
        offered = dict.fromkeys(range(len(fixed), len(headings)), '"{},{}"'.format(_("unchanged"), _("not collected")))
        yield ExportSheet(
            table.title, headings, rows, locked=range(len(fixed)), dropdowns=offered, wide=range(len(fixed))
        )


def _name(row: GridRow) -> str:
    if (series := row.series) is None:
        return row.measure.name
    # A series for the catalogue's own area needs no place in its name.
    is_own = series.area == row.measure.catalogue and not series.place
    detail = request_labels.dimensions_label(series.dimensions) if is_own else request_labels.series_label(series)
    return " · ".join(filter(None, (row.measure.name, detail)))
