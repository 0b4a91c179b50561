"""Builds the small charts that lead from an indicator's past values to its targets."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from decimal import Decimal
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.charts import Point, Sparkline
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.data.periods import YEARLY, first_day, last_day
from saanphaen.workflows.data.series_breaks import breaks_of
from saanphaen.workflows.plans.content.baselines.catalogue import (
    CatalogueValue,
    calculated_values,
    formula_of,
    values_of_series,
)
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.values import Citation

_EARLIER_YEARS: Final = 4


def build_trend_charts(
    session: Session,
    indicators: Sequence[Indicator],
    catalogues: Collection[str],
    in_era: Callable[[int], int] = to_buddhist_year,
) -> list[Sparkline | None]:
    """Return a chart for each indicator that has values for two years. Only `catalogues` supply earlier years.

    `in_era` converts a Common Era year to the year that labels its point.
    """
    citations = [indicator.citation for indicator in indicators if indicator.citation] if catalogues else []
    yearly = [citation for citation in citations if citation.period_kind in YEARLY]
    published = {citation.series for citation in yearly if not citation.calculation}
    values = values_of_series(session, published)
    for calculated in calculated_values(session, set(filter(None, map(formula_of, yearly)))).values():
        values += calculated
    readable = [value for value in values if value.measure.catalogue in catalogues]
    return [_trend(indicator, readable, in_era) for indicator in indicators]


def _trend(indicator: Indicator, values: Iterable[CatalogueValue], in_era: Callable[[int], int]) -> Sparkline | None:
    citation = indicator.citation
    measured = {value.year: value.actual for value in indicator.values if value.actual is not None}
    if citation and citation.period_kind in YEARLY:  # A month or quarter cannot be compared with yearly targets.
        earlier = (value.citation for value in values if _precedes(value, citation))
        measured |= {int(value.period): value.value for value in (*earlier, citation)}
    elif not citation and indicator.baseline and indicator.baseline.year:
        measured[indicator.baseline.year] = indicator.baseline.value
    latest = max(measured, default=0)
    targets = {value.year: value.target for value in indicator.values if value.target is not None}
    targets = {year: target for year, target in targets.items() if year > latest}
    if len(measured) + len(targets) <= 1:
        return None
    return Sparkline(indicator.display_name, _points(measured, in_era), _points(targets, in_era))


def _precedes(value: CatalogueValue, baseline: Citation) -> bool:
    """Return whether a value is from the years just before a baseline, with no series break in between."""
    earlier = value.citation
    if (earlier.series, earlier.calculation) != (baseline.series, baseline.calculation):
        return False
    start = first_day(earlier.period, earlier.period_kind)
    end = last_day(baseline.period, baseline.period_kind)
    has_break = any(start < change.on <= end for change in breaks_of(value.measure, value.series))
    return 0 < int(baseline.period) - int(earlier.period) <= _EARLIER_YEARS and not has_break


def _points(values: Mapping[int, Decimal], in_era: Callable[[int], int]) -> tuple[Point, ...]:
    return tuple(Point(dt.date(year, 1, 1), str(in_era(year)), values[year]) for year in sorted(values))
