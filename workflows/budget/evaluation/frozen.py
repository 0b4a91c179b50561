"""Reads the stored figures of a concluded evaluation.

Figures stored by older versions lack statuses, and their parts may not add up to the budget.
"""

from __future__ import annotations

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.evaluation.figures import (
    RESULT_STATUSES,
    DeliveryResult,
    EvaluationFigures,
    ProjectYear,
    amounts_to_breakdown,
)
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, decide_status
from saanphaen.workflows.core.database.payloads import load_payload


def load_frozen_figures(session: Session, stored: str) -> EvaluationFigures:
    """Return stored figures in which every project year has a status, and the parts add up to each budget."""
    figures = load_payload(stored, EvaluationFigures)
    for money in [*(year.money for year in figures.years), *(project.money for project in figures.projects)]:
        money.pop("unreported", None)
        if unreported := amounts_to_breakdown(money).unreported:
            money["unreported"] = unreported
    without_status = [(project, year) for project in figures.projects for year in project.years if year.status is None]
    if without_status:
        query = select(YearProject).where(YearProject.year_id.in_({year.year_id for _project, year in without_status}))
        states = {project.id: project.state for project in session.scalars(query)}
        for project, year in without_status:
            year.status = _derive_status(
                year, amounts_to_breakdown(project.money), states.get(year.project_id, ProjectState.ACTIVE)
            )
    return figures


def _derive_status(year: ProjectYear, money: BudgetBreakdown, state: str) -> ProjectStatus:
    """Derive a status from the frozen result and money.

    The project's current `state` is used only to decide why it was dropped.
    """
    if year.result == DeliveryResult.DROPPED:
        status = decide_status(state, money, None)
        if status.is_running or (year.stop_reason and state == ProjectState.ACTIVE):
            return ProjectStatus.STOPPED
        return ProjectStatus.DEFUNDED if status == ProjectStatus.NOT_FUNDED else status
    if year.result in {DeliveryResult.UNREPORTED, DeliveryResult.NOT_DUE} and money.budget:
        return ProjectStatus.STALE if year.reported_on else decide_status(ProjectState.ACTIVE, money, None)
    return RESULT_STATUSES.get(year.result, ProjectStatus.AWAITING_BUDGET)
