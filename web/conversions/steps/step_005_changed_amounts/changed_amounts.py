"""Compares a year's amounts under the rules of version 1.0.0 with today's."""

from __future__ import annotations

from collections.abc import Iterable

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.conversions.changed_figures import ask_to_review, changed_figures
from saanphaen.web.conversions.conversion import Installation
from saanphaen.web.conversions.steps.step_005_changed_amounts.former_rule import former_position
from saanphaen.web.conversions.steps.step_017_allotment_letters.years import convert_allotments
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.follow_up import lock_year_process
from saanphaen.workflows.budget.ledger.models import BudgetYear, CheckSchedule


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
    convert_allotments(uow, year.id)  # Today's rules need letters to count the recalls, which 1.0.0 ignored.
    former = former_position(uow.session, year.id)
    current = load_year_position(uow.session, year.id)
    reported_since = {
        current.activity_projects[activity_id]
        for activity_id, reports in current.reported.items()
        if any((report.report_id or 0) > last_report for report in reports)
    }
    changes = changed_figures(former.projects, current.projects)
    if changes := {key: figures for key, figures in changes.items() if key not in reported_since}:
        ask_to_review(uow, year, changes)
