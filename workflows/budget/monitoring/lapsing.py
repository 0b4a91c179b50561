"""Lists the money that will lapse unless somebody acts, across a unit's fiscal years. Amounts are in satang."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_positions
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.notifications import BudgetEvent
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus, reported_statuses
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, create_notifications
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import group as position_of
from saanphaen.workflows.organization.structure.installation_scope import planner_of

NOTICE_DAYS: Final = 30


class LapseRisk(StrEnum):
    """Why money may lapse."""

    UNCOMMITTED = "uncommitted"  # It has no known contract. It must be committed by 30 September.
    ENDS_LATE = "ends_late"  # It is committed to work that ends after the year, so it must be carried over.
    CARRIED = "carried"  # It is carried over and unpaid. It must be paid by the end of the carry-over.


class LapsingAmount(NamedTuple):
    """The money of one project that is at one risk. A project id of None means the money outside all projects."""

    risk: LapseRisk
    last_day: dt.date
    project_id: int | None
    amount: int
    money: BudgetPosition
    work_ends_on: dt.date | None = None


class LapsingRow(NamedTuple):
    """A lapsing amount with its project."""

    lapsing: LapsingAmount
    project: YearProject | None


@dataclass(frozen=True, slots=True)
class LapsingGroup:
    """The money of one year that is at one risk, the largest amount first."""

    year: BudgetYear
    risk: LapseRisk
    last_day: dt.date
    days_left: int
    rows: list[LapsingRow]
    undivided: int  # The part of the rows that is already recalled or used, on lines that several activities share.

    @property
    def total(self) -> int:
        """The money that will lapse."""
        return sum(row.lapsing.amount for row in self.rows) - self.undivided

    @property
    def is_near(self) -> bool:
        """Whether the planners and the governor are notified by now."""
        return self.days_left <= NOTICE_DAYS


def lapsing_groups(session: Session, unit: str, today: dt.date) -> list[LapsingGroup]:
    """Return a unit's list, by last day and then by amount. The caller checks who may read the unit."""
    current = fiscal_year(today)
    # Even an extended carry-over ends with the following fiscal year.
    query = select(BudgetYear).filter_by(unit=unit).where(BudgetYear.fiscal_year.between(current - 1, current))
    years = {year.id: year for year in session.scalars(query) if today >= _listed_from(year.fiscal_year)}
    if not years:
        return []
    positions = load_year_positions(session, years, all_sheets=False)
    statuses = reported_statuses(session, years, today)
    projects = {
        project.id: project for project in session.scalars(select(YearProject).where(YearProject.year_id.in_(years)))
    }
    rows: defaultdict[tuple[int, LapseRisk, dt.date], list[LapsingRow]] = defaultdict(list)
    for year_id, position in positions.items():
        for lapsing in sorted(lapsing_amounts(position, statuses, today), key=lambda lapsing: -lapsing.amount):
            rows[year_id, lapsing.risk, lapsing.last_day].append(
                LapsingRow(lapsing, projects.get(lapsing.project_id or 0))
            )
    groups = []
    for (year_id, risk, last_day), group_rows in rows.items():
        undivided = _undivided(positions[year_id]) if risk == LapseRisk.UNCOMMITTED else 0
        groups.append(LapsingGroup(years[year_id], risk, last_day, (last_day - today).days, group_rows, undivided))
    return sorted((group for group in groups if group.total > 0), key=lambda group: (group.last_day, -group.total))


def announce_last_days(uow: Context, unit: str) -> None:
    """Tell a unit's planners and its head of each last day that is near. Each person is told once of each day."""
    near = [group for group in lapsing_groups(uow.session, unit, day_of(uow.now)) if group.is_near]
    head = position_of("cluster_head" if unit in clusters() else "governor", unit)
    holders = holders_of_any(uow.session, [planner_of(unit), head], uow.now)
    positions = {holder.person: holder.position for holder in holders}
    notices = []
    for last_day in {group.last_day for group in near}:
        groups = [group for group in near if group.last_day == last_day]
        facts = {
            "as": "concerned",
            "how": BudgetEvent.LAPSING,
            "budget_year": groups[0].year.id,
            "fiscal_year": groups[0].year.fiscal_year,
            "unit": unit,
            "lapsing": sum(group.total for group in groups),
            "day": last_day.isoformat(),
        }
        key = f"lapsing:{unit}:{last_day}"
        notices += [
            Notice(person_id=person, kind=MessageKind.BUDGET_EVENT, key=key, facts=facts | {"group": position})
            for person, position in sorted(positions.items())
        ]
    create_notifications(uow.session, notices, now=uow.now)


def lapsing_amounts(
    position: YearPosition, statuses: Mapping[int, ReportedStatus], today: dt.date
) -> list[LapsingAmount]:
    """Return a year's money that will lapse. `statuses` holds the reported progress by project id."""
    if not _listed_from(fiscal_year(position.last_day)) <= today <= position.carry_until:
        return []
    holders = [*position.projects.items(), (None, position.outside_activities)]
    return [
        lapsing
        for project_id, money in holders
        for lapsing in _risks_of(position, project_id, money, statuses.get(project_id or 0), today)
        if lapsing.amount > 0
    ]


def _listed_from(year: int) -> dt.date:
    """Return 1 January of a fiscal year. Before that, hardly any money has a contract yet."""
    return fiscal_month_end(year, 3) + dt.timedelta(days=1)


def _uncommitted(money: BudgetPosition) -> int:
    """The excess is added back, because one activity's lack does not use another's free money."""
    return money.outstanding - (money.committed or 0) + money.excess


def _undivided(position: YearPosition) -> int:
    """Return the money that the projects seem to have free, although a shared line has recalled or used it."""
    recalled, sharing_ids = position.shared_recalls
    free = sum(map(_uncommitted, position.spending_positions_of(sharing_ids).values()))
    # The money outside activities is negative for activities without a figure. For the others, it has an excess.
    return max(0, -_uncommitted(position.outside_activities)) + min(recalled, position.unassigned.excess, free)


def _risks_of(
    position: YearPosition, project_id: int | None, money: BudgetPosition, status: ReportedStatus | None, today: dt.date
) -> Iterator[LapsingAmount]:
    covered_commitments = max(0, (money.committed or 0) - money.shortfall - money.unmatched)
    if today > position.last_day:
        # Until the year end is recorded, the commitments stand for what it will carry over.
        # Each activity counts alone, because its overspending does not use another's carry-over.
        parts = position.spending_positions_of(position.project_activities[project_id]) if project_id else {0: money}
        unpaid = sum(part.still_carried for part in parts.values()) if position.has_year_end else covered_commitments
        yield LapsingAmount(LapseRisk.CARRIED, position.carry_until, project_id, unpaid, money)
        return
    yield LapsingAmount(LapseRisk.UNCOMMITTED, position.last_day, project_id, _uncommitted(money), money)
    if project_id and (late_work := list(_work_after_the_year(position, project_id, status))):
        amount = min(covered_commitments, sum(satang for _end, satang in late_work))
        yield LapsingAmount(LapseRisk.ENDS_LATE, position.last_day, project_id, amount, money, max(late_work)[0])


def _work_after_the_year(
    position: YearPosition, project_id: int, status: ReportedStatus | None
) -> Iterator[tuple[dt.date, int]]:
    """Yield the ends and the most that can be unpaid of a project's contracts that end after the year.

    If the office itself expects to finish after the year, that applies to all the project's commitments.
    """
    if status and not status.closed and status.expected_end and status.expected_end > position.last_day:
        yield status.expected_end, position.projects[project_id].committed or 0
    for activity_id in position.project_activities[project_id]:
        late_shares = [
            (ends_on, share.amount())
            for share in position.contracts.shares_of([activity_id])
            if (ends_on := share.contract.terms.ends_on)
            and ends_on > position.last_day
            and not share.contract.cancelled_on
        ]
        if late_shares:
            unpaid = position.activities[activity_id].committed or 0
            yield max(late_shares)[0], min(unpaid, sum(satang for _end, satang in late_shares))
