"""Exports the current values of the statistics catalogues, with every field needed to import them again.

Each province or cluster has a catalogue, identified by its area code. A measure is one statistic, and a series holds
its values for one area and category.

Each row has the labels of its series, and `period` (in the Common Era), `value`, `version` and `status` (`final`,
`provisional` or `estimate`). `missing` and `expected_on` say why there is no number. `file`, `catalogue` and `invented`
give the value's origin, its holder, and whether it is demonstration data. When the file is imported again, rows match
by `name`, `unit`, `dimensions`, area and period.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from decimal import Decimal
from functools import cache
from typing import NamedTuple

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.measures import name_key
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.periods import is_fiscal


class ExportedRow(NamedTuple):
    """A current value. The field names are the headings of the CSV file and the keys of the JSON rows."""

    # The full label of the series: the measure's `name` with its dimensions.
    measure: str
    area: str | None
    period: str
    value: Decimal | None
    unit: str
    source: str
    name: str
    dimensions: dict[str, str]
    status: str
    version: int
    frequency: str
    fiscal: bool
    # The reason why there is no value.
    missing: str | None
    expected_on: str | None
    # The name of a location that has no area code.
    place: str | None
    # The code of the area that contains this area or place.
    within: str | None
    is_total: bool
    # Whether this is demonstration data.
    invented: bool
    catalogue: str
    file: str

    def cells(self) -> list[str | int | Decimal | None]:
        """Return the row for a CSV file."""
        return [json.dumps(cell, ensure_ascii=False) if isinstance(cell, dict | bool) else cell for cell in self]


def exported_rows(
    session: Session,
    *,
    area: str = "",
    catalogue: str = "",
    include_subareas: bool = False,
    measure_id: int | None = None,
) -> Iterator[ExportedRow]:
    """Yield the current values, without checking permissions.

    `include_subareas` adds the areas within a province or district.
    """
    home_catalogue = _catalogue_of_area(area)
    query = (
        select(
            *(Measure.name, Measure.unit, Measure.invented, Measure.catalogue, Batch.source, Batch.file_name),
            *(Series.label, Series.area, Series.place, Series.within, Series.dimensions, Series.period_kind),
            *(
                Series.is_total,
                SeriesValue.period,
                SeriesValue.number,
                SeriesValue.status,
                SeriesValue.version,
                SeriesValue.missing,
            ),
            SeriesValue.expected_on,
        )
        .join_from(Measure, Series)
        .join(SeriesValue, SeriesValue.series_id == Series.id)
        .join(Batch, Batch.id == SeriesValue.batch_id)
        .where(is_current(), Measure.id == measure_id if measure_id else Measure.archived_at.is_(None))
        .order_by(
            *([Measure.catalogue != home_catalogue] if area else []),
            Measure.id,
            Series.area != area,
            Series.id,
            SeriesValue.period,
        )
    )
    if area:
        query = query.where(_series_within_area(area) if include_subareas else Series.area == area)
    if catalogue:
        query = query.where(Measure.catalogue == catalogue)
    rows = (
        ExportedRow(
            measure=row.label or row.name,
            area=row.area or None,
            period=row.period,
            value=row.number,
            unit=row.unit,
            source=row.source or row.file_name,
            name=row.name,
            dimensions=row.dimensions,
            status=row.status,
            version=row.version,
            frequency=row.period_kind.removeprefix("fiscal_"),
            fiscal=is_fiscal(row.period_kind),
            missing=row.missing,
            expected_on=row.expected_on and row.expected_on.isoformat(),
            place=row.place or None,
            within=row.within or None,
            is_total=row.is_total,
            invented=row.invented,
            catalogue=row.catalogue,
            file=row.file_name,
        )
        for row in session.execute(query.execution_options(yield_per=5_000))
    )
    yield from _without_copies(rows, home_catalogue) if area and not catalogue else rows


def _catalogue_of_area(area: str) -> str:
    """Return an area's own catalogue. Districts and tambons use the catalogue of their province."""
    return f"TH-{area[:2]}" if area.isdecimal() else area


def _without_copies(rows: Iterator[ExportedRow], home_catalogue: str) -> Iterator[ExportedRow]:
    """Skip identical copies, and values for which the area's own catalogue already has a number.

    The rows of that catalogue must come first.
    """
    home_keys: set[object] = set()
    seen: set[object] = set()
    measure_key = cache(name_key)
    for row in rows:
        location = (row.area, row.place, row.within)
        period = (row.period, row.fiscal)
        key = (measure_key(row.name, row.unit), frozenset(row.dimensions.items()), location, period)
        if key not in home_keys and (key, row.value) not in seen:
            seen.add((key, row.value))
            if row.catalogue == home_catalogue and row.value is not None:
                home_keys.add(key)
            yield row


def _series_within_area(area: str) -> ColumnElement[bool]:
    """Return the SQL condition for the series of an area and of the areas within it."""
    digits = area.removeprefix("TH-")
    if not digits.isdecimal():
        return Series.area == area
    return or_(Series.area == area, Series.within == area, Series.within.startswith(digits))
