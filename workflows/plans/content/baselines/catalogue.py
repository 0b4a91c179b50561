"""Reads the catalogue values that indicators cite or could cite. Callers check who may see them."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from workflows.data.models import Batch, Measure, Series, Value, is_current
from workflows.data.states import Status
from workflows.organization.geography import cluster_of
from workflows.plans.content.objects.codec import clean
from workflows.plans.content.objects.values import Citation


@dataclass(frozen=True, slots=True)
class CatalogueValue:
    """The current version of a number, with its series and measure."""

    measure: Measure
    series: Series
    citation: Citation

    @property
    def key(self) -> str:
        """Identifies this version in a form."""
        return f"{self.series.id}:{self.citation.period}:{self.citation.version}"


def catalogues_for(unit: str) -> list[str]:
    """Return the catalogues that a unit's plan may use: its own, then its cluster's."""
    return list(dict.fromkeys(filter(None, (unit, cluster_of(unit)))))


def current_values(session: Session, *where: ColumnElement[bool]) -> list[CatalogueValue]:
    """Return the current numbers that meet some conditions, the latest period first."""
    query = (
        select(Measure, Series, Value, Batch.source, Batch.file_name)
        .join(Series, Series.measure_id == Measure.id)
        .join(Value, Value.series_id == Series.id)
        .join(Batch, Batch.id == Value.batch_id)
        .where(is_current(), Value.number.is_not(None), *where)
        .order_by(Value.period.desc(), Series.id)
    )
    return [
        CatalogueValue(measure, series, _citation(series, value, source or file_name))
        for measure, series, value, source, file_name in session.execute(query)
    ]


def latest_values(session: Session, series_ids: Collection[int]) -> dict[int, CatalogueValue]:
    """Return the latest number of each series that has one."""
    found = current_values(session, Series.id.in_(series_ids), Value.period == Series.latest_period)
    return {one.series.id: one for one in found}


def cited_values(session: Session, citations: Iterable[Citation]) -> dict[tuple[int, str], CatalogueValue]:
    """Return today's numbers for cited periods, by series and period."""
    keys = {(one.series, one.period) for one in citations}
    series, periods = {key[0] for key in keys}, {key[1] for key in keys}
    found = current_values(session, Series.id.in_(series), Value.period.in_(periods))
    return {(one.series.id, one.citation.period): one for one in found}


def _citation(series: Series, value: Value, source: str) -> Citation:
    assert value.number is not None
    return Citation(
        series=series.id,
        period=value.period,
        period_kind=series.period_kind,
        version=value.version,
        value=+value.number,  # rounds to the 28 digits that a plan stores
        provisional=value.status != Status.FINAL,
        source=clean(source),
    )
