"""Provides the results of the previous plan's projects and indicators to the next development plan."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import replace
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.evaluation.figures import DeliveryResult, ProjectResult
from saanphaen.workflows.budget.evaluation.queries import planned_project_results
from saanphaen.workflows.budget.evaluation.scopes import previous_scope
from saanphaen.workflows.budget.monitoring.indicators import indicators_of_plans
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.plans.content.baselines.commands import LatestValue
from saanphaen.workflows.plans.content.objects.project_names import infer_kind_of_work
from saanphaen.workflows.plans.content.objects.rule_facts import Works
from saanphaen.workflows.plans.content.objects.values import Baseline
from saanphaen.workflows.plans.models import Cycle, Document

_FINISHED: Final = (DeliveryResult.FINISHED, DeliveryResult.FINISHED_LATE)
_ONE_OFF_WORKS: Final = (Works.CONSTRUCTION, Works.EQUIPMENT, Works.STUDY)


def previous_results(
    session: Session, document: Document, today: dt.date, uids: Collection[str] | None = None
) -> dict[str, ProjectResult]:
    """Return today's results of the previous plan's projects by uid, or only those of `uids`."""
    scope = previous_scope(session, document)
    return planned_project_results(session, scope, today, uids) if scope else {}


def is_finished_one_off(project: ProjectResult) -> bool:
    """Return whether a project is finished and does not recur.

    A project of one year does not recur. Neither does a building, purchase or study that has no stage left to do.
    """
    finished = [year.fiscal_year for year in project.years if year.result in _FINISHED]
    # The years are in ascending order, so the latest one must be finished.
    if not finished or project.years[-1].result not in _FINISHED:
        return False
    if max(finished) < max(project.planned_years, default=0):
        return False
    if len(project.planned_years) <= 1 and len(finished) == 1:
        return True
    stages = [year.result for year in project.years if year.fiscal_year in project.planned_years]
    is_complete = not project.unlisted_years and all(result in _FINISHED for result in (project.result, *stages))
    return is_complete and infer_kind_of_work(project.name) in _ONE_OFF_WORKS


def is_contracted_one_off(project: ProjectResult, first_year: int) -> bool:
    """Return whether a running contract completes a one-off project before `first_year` (B.E.).

    Most of the budget must be paid or committed, because a small contract does not cover the whole work.
    """
    committed = project.money.get("committed", 0)
    if committed <= 0 or 2 * (committed + project.money.get("paid", 0)) <= project.money.get("budget", 0):
        return False
    running = [year for year in project.years if year.status and year.status.is_running]
    if not running or any(year.status == ProjectStatus.NO_CONTRACT for year in running):
        return False
    if any(year.expected_end and fiscal_year(year.expected_end) >= first_year for year in running):
        return False
    years = [replace(year, result=DeliveryResult.FINISHED) if year in running else year for year in project.years]
    return is_finished_one_off(replace(project, result=DeliveryResult.FINISHED, years=years))


def funded_one_offs(session: Session, document: Document, today: dt.date) -> set[str]:
    """Return the uids of the projects that a plan for a new period leaves out by default."""
    first_year = session.get_one(Cycle, document.cycle_id).plan_from
    return {
        uid
        for uid, project in previous_results(session, document, today).items()
        if is_finished_one_off(project) or is_contracted_one_off(project, first_year)
    }


def latest_actuals(session: Session, previous: Document) -> dict[str, LatestValue]:
    """Return the last value that was measured during a plan, by the uid of its indicator."""
    last_year = session.get_one(Cycle, previous.cycle_id).plan_to
    values = {}
    for indicator in indicators_of_plans(session, [previous], last_year)[previous.id]:
        if actual := indicator.actual:
            baseline = Baseline(value=actual.value, year=actual.year, provisional=actual.provisional)
            values[indicator.uid] = LatestValue(baseline, indicator.series_id)
    return values
