"""Sorts a year's projects into groups, so that those in trouble come first."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.signals.models import Signal


class ProjectGroup(StrEnum):
    """The groups of the project table, in their order."""

    ATTENTION = "attention"
    UNDER_WAY = "under_way"
    AWAITING_BUDGET = "awaiting_budget"
    ENDED = "ended"
    UNFUNDED = "unfunded"

    @property
    def is_settled(self) -> bool:
        """Whether nobody has work to do on the group's projects."""
        return self in {ProjectGroup.ENDED, ProjectGroup.UNFUNDED}


_GROUPS: Final = {
    ProjectStatus.LATE: ProjectGroup.ATTENTION,
    ProjectStatus.STALE: ProjectGroup.ATTENTION,
    ProjectStatus.NO_CONTRACT: ProjectGroup.ATTENTION,
    ProjectStatus.UNREPORTED: ProjectGroup.ATTENTION,
    ProjectStatus.LAPSED: ProjectGroup.ATTENTION,
    ProjectStatus.IN_PROGRESS: ProjectGroup.UNDER_WAY,
    ProjectStatus.ADMINISTRATION: ProjectGroup.UNDER_WAY,
    ProjectStatus.AWAITING_BUDGET: ProjectGroup.AWAITING_BUDGET,
    ProjectStatus.STOPPED: ProjectGroup.ENDED,
    ProjectStatus.FINISHED: ProjectGroup.ENDED,
}


@dataclass(frozen=True, slots=True)
class ListedProject:
    """A project with the problems that its status does not show."""

    summary: ProjectSummary
    owes_report: bool
    is_disputed: bool  # Two sources state different figures.
    warning: Signal | None  # The most urgent early warning that flags the project.

    @property
    def has_money_problem(self) -> bool:
        """Whether the figures disagree or exceed the budget."""
        return self.is_disputed or bool(self.summary.money.excesses)

    @property
    def group(self) -> ProjectGroup:
        """The project's group. A problem needs attention even after the work has ended."""
        if self.has_money_problem or self.owes_report or self.warning:
            return ProjectGroup.ATTENTION
        return _GROUPS.get(self.summary.status, ProjectGroup.UNFUNDED)


def in_order_of_urgency(projects: Iterable[ListedProject]) -> list[ListedProject]:
    """Sort projects by group, and then by status and delay."""
    groups = list(ProjectGroup)
    return sorted(projects, key=lambda project: (groups.index(project.group), project.summary.urgency))
