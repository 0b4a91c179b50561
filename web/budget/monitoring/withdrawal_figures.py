"""Reads the figures that the preview of a withdrawal compares."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.budget.labels import STATUSES, amount
from saanphaen.web.budget.ledger.labels import AMOUNTS
from saanphaen.web.budget.monitoring.reports.labels import project_status
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.spans import LinkedYear
from saanphaen.workflows.budget.monitoring.national.figures import latest_report
from saanphaen.workflows.budget.monitoring.reports.queries import project_progress
from saanphaen.workflows.core.places.geography import NATION

_COMPARED_AMOUNTS: Final = (
    "bill",
    "act",
    "allotted",
    "budget",
    "reserved",
    "committed",
    "paid",
    "carried",
    "returned",
    "lapsed",
    "overspent",
    "shortfall",
)


def year_figures(year_id: int, session: Session) -> dict[str, str]:
    """Return a year's totals by their labels."""
    return _amounts(load_year_position(session, year_id).total)


def report_figures(scope: str, fiscal_year: int, session: Session) -> dict[str, str]:
    """Return the totals of a unit, or of all units, in the Comptroller General's latest report."""
    report = latest_report(session, scope, fiscal_year)
    units = [figures for unit, figures in report.units.items() if scope in {unit, NATION}] if report else []
    return {
        _amount_label(name): amount(sum(getattr(figures, name) for figures in units))
        for name in ("budget", "committed", "paid")
        if units
    }


def project_figures(project_id: int, today: dt.date, session: Session) -> dict[str, str]:
    """Return a project's progress and money by their labels."""
    row = project_progress(session, session.get_one(YearProject, project_id), today)
    figures = {_("Status"): str(STATUSES[project_status(row)])}
    if row.status and row.status.percent is not None:
        figures[_("Percent done")] = str(row.status.percent)
    if row.status and row.status.expected_end:
        figures[_("Expected or actual end")] = long_date(row.status.expected_end)
    return figures | _amounts(row.money)


def linked_figures(years: Sequence[LinkedYear], session: Session) -> dict[str, str]:
    """Return a project's money in other years, by labels that name the year."""
    ledgers = load_year_positions(session, {year.year_id for year in years}) if years else {}
    return {
        f"{format_year(year.fiscal_year)} · {label}": text
        for year in years
        for label, text in _amounts(ledgers[year.year_id].projects.get(year.id, BudgetPosition())).items()
    }


def _amounts(money: BudgetPosition) -> dict[str, str]:
    return {_amount_label(name): amount(getattr(money, name)) for name in _COMPARED_AMOUNTS}


def _amount_label(name: str) -> str:
    return f"{AMOUNTS[name]} ({_('baht')})"
