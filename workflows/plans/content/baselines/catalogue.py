"""Reads the catalogue values that indicators cite or could cite. Callers check who may see them.

A catalogue holds the statistics of a province or cluster. A measure is something that is counted, and a series holds
its values for one area. A citation is a plan's copy of one value, which serves as an indicator's baseline.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from functools import cache
from typing import Any

from sqlalchemy import ColumnElement, Select, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.data.calculations.aggregation import PERCENT, aggregation_of
from saanphaen.workflows.data.calculations.arithmetic import YearFigure
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import calculate_figures
from saanphaen.workflows.data.calculations.release_history import figures_ever_released
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.periods import YEARLY
from saanphaen.workflows.data.states import Aggregation, Status
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.values import Citation, MeasureLink


@dataclass(frozen=True, slots=True)
class CatalogueValue:
    """The current version of a number, with its series and measure."""

    measure: Measure
    series: Series
    citation: Citation

    @property
    def key(self) -> str:
        """The key that identifies this version in a form."""
        return citation_key(self.citation)

    @property
    def formula(self) -> Formula | None:
        """How the number was calculated, unless it was published as it is."""
        return formula_of(self.citation)

    @property
    def unit(self) -> str:
        """The unit of the number."""
        return self.formula.result_unit(self.measure.unit) if self.formula else self.measure.unit

    def has_other_unit_than(self, indicator: Indicator) -> bool:
        """Return whether an indicator has targets or actual values in another unit than this value."""
        has_figures = any(year.target is not None or year.actual is not None for year in indicator.values)
        return has_figures and bool(self.unit and indicator.unit) and _unit_key(self.unit) != _unit_key(indicator.unit)

    @property
    def is_part_year(self) -> bool:
        """Whether the value cannot be compared with yearly targets. A stock at the end of a year can."""
        # The part after "YYYY-" must be the end of a fiscal year (September) or of a calendar year.
        is_year_end = self.citation.period[5:] in {"09", "12", "Q4", "09-30", "12-31"}
        is_stock = aggregation_of(self.measure) == Aggregation.LAST
        return self.citation.period_kind not in YEARLY and not (is_stock and is_year_end)


def _unit_key(unit: str) -> str:
    """Return a unit without differences in spacing or case, or in how it writes "per cent" and "per" (ต่อ)."""
    return fold(PERCENT.sub("%", unit)).replace(" ", "").replace("ต่อ", "/")


def citation_key(citation: Citation) -> str:
    """Return the key that identifies one version of a published or calculated number."""
    return f"{citation.series}:{citation.period}:{citation.version}:{citation.calculation}".rstrip(":")


def formula_of(link: Citation | MeasureLink | None) -> Formula | None:
    """Return the calculation that a citation or link refers to, if any."""
    return Formula.parse(link.series, link.calculation) if link and link.calculation else None


def catalogues_for(unit: str) -> list[str]:
    """Return the catalogues that a unit's plan may use: its own, then its cluster's."""
    return list(dict.fromkeys(filter(None, (unit, cluster_of(unit)))))


def current_values(session: Session, *where: ColumnElement[bool]) -> list[CatalogueValue]:
    """Return the current numbers that meet some conditions, the latest period first."""
    return _load_values(session, _current_values_query().where(*where))


def values_of_series(session: Session, series_ids: Collection[int]) -> list[CatalogueValue]:
    """Return all current numbers of some series, the latest period first."""
    return _load_values(session, _series_values_query(), series=list(series_ids)) if series_ids else []


@cache
def _current_values_query() -> Select[*tuple[Any, ...]]:
    return (
        select(Measure, Series, SeriesValue, Batch.source, Batch.file_name)
        .join(Series, Series.measure_id == Measure.id)
        .join(SeriesValue, SeriesValue.series_id == Series.id)
        .join(Batch, Batch.id == SeriesValue.batch_id)
        .where(is_current(), SeriesValue.number.is_not(None))
        .order_by(SeriesValue.period.desc(), Series.id)
    )


@cache
def _series_values_query() -> Select[*tuple[Any, ...]]:
    return _current_values_query().where(Series.id.in_(bindparam("series")))


def _load_values(session: Session, query: Select[*tuple[Any, ...]], **parameters: object) -> list[CatalogueValue]:
    return [
        CatalogueValue(measure, series, _citation(series, value, source or file_name))
        for measure, series, value, source, file_name in session.execute(query, parameters)
    ]


def latest_values(session: Session, series_ids: Collection[int]) -> dict[int, CatalogueValue]:
    """Return the latest number of each series that has one."""
    values = current_values(session, Series.id.in_(series_ids), SeriesValue.period == Series.latest_period)
    return {value.series.id: value for value in values}


def cited_values(session: Session, citations: Iterable[Citation]) -> dict[tuple[int, str], CatalogueValue]:
    """Return today's numbers for cited periods, by series and period."""
    keys = {(citation.series, citation.period) for citation in citations}
    series = {key[0] for key in keys}
    periods = {key[1] for key in keys}
    values = current_values(session, Series.id.in_(series), SeriesValue.period.in_(periods))
    return {(value.series.id, value.citation.period): value for value in values}


def calculated_values(session: Session, formulas: Collection[Formula]) -> dict[Formula, list[CatalogueValue]]:
    """Return the figures of complete years, the latest first."""
    if not formulas:
        return {}
    query = select(Measure, Series).join_from(Series, Measure)
    rows = session.execute(query.where(Series.id.in_({formula.series_id for formula in formulas})))
    owners = {series.id: (measure, series) for measure, series in rows}
    return {
        formula: [
            CatalogueValue(*owners[formula.series_id], _calculated_citation(formula, figure))
            for figure in reversed(figures)
            if figure.is_complete
        ]
        for formula, figures in calculate_figures(session, formulas).items()
    }


def part_year_citations(session: Session, citations: Iterable[Citation]) -> set[Citation]:
    """Return the citations that cannot be compared with yearly targets, even if their values have changed since."""
    non_yearly = {citation for citation in citations if citation.period_kind not in YEARLY}
    if not non_yearly:
        return set()
    query = select(Measure, Series).join_from(Series, Measure)
    return {
        citation
        for measure, series in session.execute(query.where(Series.id.in_({cited.series for cited in non_yearly})))
        for citation in non_yearly
        if citation.series == series.id and CatalogueValue(measure, series, citation).is_part_year
    }


def released_calculations(session: Session, citations: Iterable[Citation]) -> set[Citation]:
    """Return the calculated citations whose inputs were released to the public and not withdrawn."""
    formulas = {citation: formula for citation in citations if (formula := formula_of(citation))}
    figures = figures_ever_released(session, set(formulas.values()), {int(citation.period) for citation in formulas})
    return {
        citation
        for citation, formula in formulas.items()
        for figure in figures[formula]
        if figure.is_complete and (figure.year, +figure.number) == (citation.period, citation.value)
    }


def _calculated_citation(formula: Formula, figure: YearFigure) -> Citation:
    return Citation(
        series=formula.series_id,
        period=figure.year,
        period_kind=str(formula.year_kind),
        version=figure.version,
        value=+figure.number,
        provisional=figure.provisional,
        source=clean_content_text(f"{figure.source} (คำนวณ: {formula.thai_name})") if figure.source else "",
        calculation=formula.code,
    )


def _citation(series: Series, value: SeriesValue, source: str) -> Citation:
    assert value.number is not None
    return Citation(
        series=series.id,
        period=value.period,
        period_kind=series.period_kind,
        version=value.version,
        value=+value.number,  # rounds to the 28 digits that a plan stores
        provisional=value.status != Status.FINAL,
        source=clean_content_text(source),
    )
