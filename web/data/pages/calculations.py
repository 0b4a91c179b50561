"""Prepares the calculated yearly figures, such as sums or growth rates, on the page of a statistic."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy.orm import Session

from saanphaen.web.core.inputs import Button, Code, Query
from saanphaen.web.core.pagination import int_cursor
from saanphaen.workflows.data.calculations.aggregation import aggregation_of
from saanphaen.workflows.data.calculations.arithmetic import YearFigure
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import calculate_figures, offered_formulas
from saanphaen.workflows.data.models import Measure, Series


class CalculationQuery(Query):
    """The calculation to show, and the figure that a link cites."""

    calculation = Code()
    year = Code()
    is_citation = Button(name="revision")


class Calculations(NamedTuple):
    """The chosen calculation, and the others that have results."""

    formula: Formula
    choices: list[Formula]
    figures: list[YearFigure]  # newest first
    public_years: set[str]  # The values published as open data give the same figure for these years.
    # True if it is unknown whether the measure's values should be summed or averaged.
    needs_aggregation: bool
    # True if the URL cites a figure that is no longer current.
    is_citation_outdated: bool
    is_requested: bool


def calculations_of(session: Session, measure: Measure, series: Series) -> Calculations | None:
    """Return the calculation that the URL asks for, or else the usual one."""
    results = calculate_figures(session, offered_formulas(session, measure, series))
    choices = [formula for formula, figures in results.items() if figures]
    if not choices:
        return None
    usual = max(choices, key=lambda formula: any(figure.is_complete for figure in results[formula]))
    query = CalculationQuery()
    formula = next((formula for formula in choices if formula.code == query.calculation), usual)
    figures = results[formula][::-1]
    public = {figure.year: figure.number for figure in calculate_figures(session, [formula], released=True)[formula]}
    cited = (query.calculation, query.year, int_cursor("revision"))
    current = [(formula.code, figure.year, figure.version) for figure in figures if figure.is_complete]
    return Calculations(
        formula=formula,
        choices=choices,
        figures=figures,
        public_years={figure.year for figure in figures if public.get(figure.year) == figure.number},
        needs_aggregation=bool(formula.aggregation) and not aggregation_of(measure),
        is_citation_outdated=query.is_citation and cited not in current,
        is_requested=bool(query.calculation),
    )
