"""Lists a year's projects, each with its money and its status."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final, Self

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, project_breakdown
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, determine_project_status
from saanphaen.workflows.budget.monitoring.reports.status import COMPLETE, ReportedStatus
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import canonical

_URGENCY: Final = {status: index for index, status in enumerate(ProjectStatus)}


@dataclass(frozen=True, slots=True)
class ProjectSummary:
    """A project with its money, progress and status in one year."""

    project: YearProject
    position: BudgetPosition
    money: BudgetBreakdown
    progress: ReportedStatus | None
    status: ProjectStatus

    @classmethod
    def of(cls, project: YearProject, ledger: YearPosition, progress: ReportedStatus | None) -> Self:
        """Return the row of a project."""
        position = ledger.projects.get(project.id, BudgetPosition())
        money = project_breakdown(ledger, project.id)
        return cls(project, position, money, progress, determine_project_status(project, ledger, progress))

    @property
    def percent(self) -> int | None:
        """The percentage of the work that is done."""
        if self.status == ProjectStatus.FINISHED:
            return COMPLETE
        return self.progress.percent if self.progress else None

    @property
    def expected_end(self) -> dt.date | None:
        """The day on which running work is expected to end."""
        return self.progress.expected_end if self.progress and self.status.is_running else None

    @property
    def days_late(self) -> int:
        """The number of days by which a late project misses its end."""
        return self.progress.days_late if self.progress and self.status == ProjectStatus.LATE else 0

    @property
    def urgency(self) -> tuple[int, int]:
        """The sort key that puts the projects in trouble first."""
        return _URGENCY[self.status], -self.days_late

    def matches(self, query: str) -> bool:
        """Return whether each word of a query occurs in the project's name, codes, office, issue or district."""
        project = self.project
        texts = (project.name, project.code, project.owner_name, project.issue_name, thai_area_name(project.district))
        searched = canonical(" ".join((*texts, *project.codes.values()))).casefold()
        return all(word in searched for word in canonical(query).casefold().split())


def project_rows(
    session: Session, condition: ColumnElement[bool], ledger: YearPosition, progress: Mapping[int, ReportedStatus]
) -> list[ProjectSummary]:
    """Return one year's projects in order of rank. A dropped project is listed only while it has money."""
    order = (YearProject.state == ProjectState.DROPPED, YearProject.rank.nulls_last(), YearProject.id)
    projects = session.scalars(select(YearProject).where(condition).order_by(*order))
    rows = (ProjectSummary.of(project, ledger, progress.get(project.id)) for project in projects)
    return [row for row in rows if row.project.state != ProjectState.DROPPED or _has_amounts(row)]


def _has_amounts(row: ProjectSummary) -> bool:
    return row.money.has_money or any((row.position.bill, row.position.act, row.position.allotted))
