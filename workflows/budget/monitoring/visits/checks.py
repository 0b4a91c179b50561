"""Derives the checks that are due one and three years after a project is finished.

A check asks whether the project's outputs are in use, and a site visit answers it. The checks are calculated from the
progress reports, so correcting the completion date moves them.

The office is asked in the quarter after each anniversary, unless it has reported no lasting output.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus, reported_statuses
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.monitoring.visits.states import UsageVerdict

YEARS: Final = (1, 3)
_EARLY_VISIT_WINDOW: Final = dt.timedelta(days=90)


@dataclass(frozen=True, slots=True)
class CompletionCheck:
    """A check of one project, with the visit that answered it."""

    project: YearProject
    # The number of years after completion.
    years: int
    anniversary: dt.date
    visit: Visit | None

    @property
    def key(self) -> str:
        """The check's identifier in a request and in the answers to that request."""
        return f"{self.project.id}-{self.years}"

    @property
    def opens_on(self) -> dt.date:
        """The day on which the check's task opens, which is the first day after the quarter of the anniversary."""
        years, month = divmod((self.anniversary.month + 2) // 3 * 3, 12)
        return dt.date(self.anniversary.year + years, month + 1, 1)

    def is_due(self, today: dt.date) -> bool:
        """Return whether the check has opened and has no answer yet."""
        return self.visit is None and self.opens_on <= today

    def accepts(self, day: dt.date) -> bool:
        """Return whether a visit on this day can answer the check.

        The first check stops accepting visits when the second starts to accept them.

        A check accepts visits from 90 days before its anniversary.
        """
        superseded = (
            self.years == YEARS[0] and day >= years_after(self.anniversary, YEARS[1] - YEARS[0]) - _EARLY_VISIT_WINDOW
        )
        return day >= self.anniversary - _EARLY_VISIT_WINDOW and not superseded


def years_after(day: dt.date, years: int) -> dt.date:
    """Return the anniversary of a day. In a common year, the anniversary of 29 February is 1 March."""
    return dt.date(day.year + years, day.month, 1) + dt.timedelta(days=day.day - 1)


def load_completion_checks(
    session: Session, year_ids: Collection[int], today: dt.date, statuses: Mapping[int, ReportedStatus] | None = None
) -> list[CompletionCheck]:
    """Return the past and future checks of these years. Pass `statuses` if they are already loaded."""
    statuses = reported_statuses(session, year_ids, today) if statuses is None else statuses
    answers = select(Visit).where(Visit.year_id.in_(year_ids), Visit.check_years.is_not(None), ~Visit.withdrawn)
    visits = defaultdict(list)
    for visit in session.scalars(answers):
        visits[visit.project_id].append(visit)
    projects = select(YearProject).filter_by(state=ProjectState.ACTIVE, administration=False).order_by(YearProject.id)
    checks = []
    for project in session.scalars(projects.where(YearProject.year_id.in_(year_ids))):
        checks += checks_from_visits(project, statuses.get(project.id), visits[project.id])
    return checks


def checks_from_visits(
    project: YearProject, status: ReportedStatus | None, visits: Iterable[Visit]
) -> list[CompletionCheck]:
    """Return the checks of a project whose status and visits are already loaded.

    If the first check finds no lasting output, as for a fair, there is no second one.
    """
    if status is None or status.finished_on is None or project.state != ProjectState.ACTIVE or project.administration:
        return []
    answers = {visit.check_years: visit for visit in visits}
    if status.span and status.span.checked_id != project.id and answers.keys().isdisjoint(YEARS):
        return []
    checks = []
    for years in YEARS:
        visit = answers.get(years)
        checks.append(CompletionCheck(project, years, years_after(status.finished_on, years), visit))
        if visit and visit.verdict == UsageVerdict.NOTHING_LASTING:
            break
    return checks


def project_checks(session: Session, project: YearProject, today: dt.date) -> list[CompletionCheck]:
    """Return the checks of one project."""
    return [
        check for check in load_completion_checks(session, [project.year_id], today) if check.project.id == project.id
    ]
