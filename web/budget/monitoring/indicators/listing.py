"""Loads the list of indicators that a fiscal year's results show."""

from __future__ import annotations

from typing import NamedTuple

from flask import url_for

from saanphaen.web.budget.monitoring.indicators import labels
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.indicators import IndicatorStatus, PlanIndicators, indicators_for


class IndicatorQuery(Query):
    """The filter of the list, and the indicator to show."""

    show = Code()
    uid = Code()


class IndicatorList(NamedTuple):
    """One page of the indicators of the plan in force. `counts` has the number of indicators for each filter."""

    plan: PlanIndicators | None
    rows: list[IndicatorStatus]
    page: Page
    counts: dict[str, int]
    selected_filter: str


def indicators_url(year_id: int) -> str:
    """Return the URL of a year's indicators."""
    return url_for("evaluation.year", year_id=year_id, _anchor="indicators")


def load_indicator_list(read: Reading, year: BudgetYear) -> IndicatorList:
    """Return the indicators that the request's filter selects, by development issue."""
    plan = indicators_for(read.session, [year.unit], year.fiscal_year).get(year.unit)
    all_rows = plan.rows if plan else []
    groups = {
        name: [row for row in all_rows if row.state in states] for name, (_label, states) in labels.FILTERS.items()
    }
    show = IndicatorQuery().show
    rows = groups.get(show, all_rows)
    page = offset_page("page", len(rows))
    counts = {name: len(group) for name, group in groups.items()}
    return IndicatorList(plan, list(page.slice(rows)), page, counts, show if show in groups else "")
