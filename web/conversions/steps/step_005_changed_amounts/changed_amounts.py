"""Compares a year's amounts under the rules of version 1.0.0 with today's."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.conversions.conversion import Installation
from saanphaen.web.conversions.steps.step_005_changed_amounts.former_rule import former_position
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.follow_up import ask_to_review_amounts, lock_year_process
from saanphaen.workflows.budget.ledger.models import BudgetYear, CheckSchedule, YearProject
from saanphaen.workflows.budget.ledger.notifications import announce_correction
from saanphaen.workflows.organization.assignees import BUDGET_REENTRY
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.shipped.commands import upgrade
from saanphaen.workflows.processes.shipped.history import find_update_drafts, version_in_force

COMPARED_AMOUNTS: Final = ("committed", "carried", "returned", "lapsed", "lapsed_contract")


def years_to_compare(read: UnitOfWork) -> Iterable[int]:
    """Return the IDs of the years that the schema's migration has marked."""
    return read.session.scalars(select(CheckSchedule.year_id).where(CheckSchedule.upgraded_after_report.is_not(None)))


def compare_year(uow: UnitOfWork, year_id: int, _installation: Installation) -> None:
    """Announce the changed amounts of a marked year, and remove the mark. A year without a process gets no tasks."""
    with uow.as_system():
        lock_year_process(uow, year_id)
        year = lock_year(uow, year_id)
        schedule = uow.session.get_one(CheckSchedule, year_id)
        if year.process_instance_id and schedule.upgraded_after_report is not None:
            _announce_changed_amounts(uow, year, last_report=schedule.upgraded_after_report)
        schedule.upgraded_after_report = None


def _announce_changed_amounts(uow: UnitOfWork, year: BudgetYear, *, last_report: int) -> None:
    """Give the planners of a locked year one task with each project's old and new amounts, and notify the offices.

    A project with a report from after the upgrade is left out, because version 1.0.0 never had its figures.
    """
    former = former_position(uow.session, year.id)
    current = load_year_position(uow.session, year.id)
    reported_since = {
        current.activity_projects[activity_id]
        for activity_id, reports in current.reported.items()
        if any((report.report_id or 0) > last_report for report in reports)
    }
    changes = {
        project_id: {"old": _amounts(former.projects[project_id]), "new": _amounts(money)}
        for project_id, money in current.projects.items()
        if project_id not in reported_since and _amounts(former.projects[project_id]) != _amounts(money)
    }
    if changes:
        rows = [
            {"project": key, "name": uow.session.get_one(YearProject, key).name, **amounts}
            for key, amounts in changes.items()
        ]
        _deploy_review_step(uow)
        ask_to_review_amounts(uow, year, rows)
        announce_correction(uow, year.id, changes)


def _deploy_review_step(uow: UnitOfWork) -> None:
    """Deploy the shipped process with the planners' task, which 1.0.0 lacked. Operators deploy only later."""
    in_force = version_in_force(uow, BUDGET_REENTRY, find_update_drafts(uow, BUDGET_REENTRY))
    if in_force is None or not in_force.is_customised:
        upgrade(uow, BUDGET_REENTRY, bundle(BUDGET_REENTRY))


def _amounts(money: BudgetPosition) -> dict[str, int]:
    return {name: getattr(money, name) or 0 for name in COMPARED_AMOUNTS}
