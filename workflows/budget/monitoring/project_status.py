"""Decides the one status that a project has in a fiscal year, from its money and its progress reports.

A running project shows its most urgent problem: first that it is behind its schedule, then that it is past its expected
end, and then that it has no contract.
"""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING, Protocol

from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, project_breakdown
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.reports.states import BEFORE_CONTRACT, Milestone

if TYPE_CHECKING:
    from saanphaen.workflows.budget.ledger.balances import YearPosition
    from saanphaen.workflows.budget.ledger.models import YearProject
    from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus


class ProjectStatus(StrEnum):
    """The status of a project in a fiscal year. The statuses that need attention come first."""

    LATE = "late"
    STALE = "stale"  # The expected end has passed since the last report.
    NO_CONTRACT = "no_contract"
    UNREPORTED = "unreported"
    IN_PROGRESS = "in_progress"
    LAPSED = "lapsed"  # Nothing is left of the budget, and the work is not finished.
    STOPPED = "stopped"
    FINISHED = "finished"
    ADMINISTRATION = "administration"
    AWAITING_BUDGET = "awaiting_budget"
    CANCELLED = "cancelled"
    DEFUNDED = "defunded"  # The whole budget was returned or moved elsewhere.
    NOT_FUNDED = "not_funded"
    DROPPED = "dropped"

    @property
    def is_problem(self) -> bool:
        """Whether the status itself says what is wrong with a running project."""
        return self in {ProjectStatus.LATE, ProjectStatus.STALE, ProjectStatus.NO_CONTRACT}

    @property
    def is_running(self) -> bool:
        """Whether the project has money and work to do. Only such a project has an expected end."""
        return self in {
            ProjectStatus.LATE,
            ProjectStatus.STALE,
            ProjectStatus.NO_CONTRACT,
            ProjectStatus.UNREPORTED,
            ProjectStatus.IN_PROGRESS,
        }


class ReportedProgress(Protocol):
    """A project's reported progress, either today or in a published snapshot."""

    @property
    def milestone(self) -> str | None:
        """The latest milestone."""

    @property
    def percent(self) -> int | None:
        """The percentage of the work that is done."""

    @property
    def late(self) -> bool:
        """Whether the work has missed its end, or is expected to."""

    @property
    def stale(self) -> bool:
        """Whether the expected end has passed since the last report."""


def determine_project_status(
    project: YearProject, ledger: YearPosition, progress: ReportedStatus | None
) -> ProjectStatus:
    """Return the status of a project in the ledger."""
    if project.administration:
        return ProjectStatus.ADMINISTRATION
    money = project_breakdown(ledger, project.id)
    status = decide_status(project.state, money, progress)
    continues_late = progress and progress.late and progress.span and progress.span.years[-1].id != project.id
    if status == ProjectStatus.LAPSED and money.paid and continues_late:
        return ProjectStatus.LATE  # Only this year's remainder has lapsed, and the work goes on in a later year.
    if status != ProjectStatus.NOT_FUNDED:
        return status
    position = ledger.projects.get(project.id)
    if position and (position.act or position.released):
        return ProjectStatus.DEFUNDED
    # An unassigned budget line may still fund the project, unless screening has supported none of its request.
    may_get_a_line = ledger.unassigned.budget and (position is None or position.supported != 0)
    awaits_act = ledger.basis is None and not _is_rejected(ledger, project.id)
    return ProjectStatus.AWAITING_BUDGET if awaits_act or may_get_a_line else status


def _is_rejected(ledger: YearPosition, project_id: int) -> bool:
    """Return whether screening has rejected every activity of a project, and the bill has restored none."""
    activities = [ledger.activity_or_pool(key) for key in ledger.project_activities.get(project_id, ())]
    return bool(activities) and all(money.supported == 0 and not (money.standby or money.bill) for money in activities)


def decide_status(state: str, money: BudgetBreakdown, progress: ReportedProgress | None) -> ProjectStatus:
    """Return the status for these facts. Finished work stays finished, whatever happens to its money.

    Unfinished work counts as lapsed if all the budget that was not returned has lapsed, or if the work is late and its
    unpaid budget has lapsed.
    """
    milestone = progress.milestone if progress else None
    if milestone == Milestone.FINISHED:
        return ProjectStatus.FINISHED
    if state != ProjectState.ACTIVE:
        return ProjectStatus(state)
    if not money.budget:
        return ProjectStatus.NOT_FUNDED
    if milestone == Milestone.STOPPED:
        return ProjectStatus.STOPPED
    if money.lapsed + money.returned >= money.budget:
        return ProjectStatus.LAPSED if money.lapsed else ProjectStatus.DEFUNDED
    return _running_status(money, progress)


def _running_status(money: BudgetBreakdown, progress: ReportedProgress | None) -> ProjectStatus:
    if progress and progress.late:
        has_run_out = money.lapsed and (money.paid or 0) + money.returned + money.lapsed >= (money.budget or 0)
        return ProjectStatus.LAPSED if has_run_out else ProjectStatus.LATE
    if progress and progress.stale:
        return ProjectStatus.STALE
    if _lacks_contract(money, progress):
        return ProjectStatus.NO_CONTRACT
    return ProjectStatus.IN_PROGRESS if progress else ProjectStatus.UNREPORTED


def _lacks_contract(money: BudgetBreakdown, progress: ReportedProgress | None) -> bool:
    """Return whether a source states that nothing is contracted, and no other source contradicts it."""
    if money.paid or money.committed or (progress and progress.percent):
        return False
    if progress and progress.milestone:
        return progress.milestone in BEFORE_CONTRACT
    return bool(money.uncommitted) and not money.unreported
