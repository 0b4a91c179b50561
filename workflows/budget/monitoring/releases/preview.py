"""Builds the snapshot of a budget year's projects and money that the public site would show if released now."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session, undefer

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, budget_breakdown, sum_breakdowns
from saanphaen.workflows.budget.ledger.contracts.values import Contract
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.ledger.spans import Span, load_spans
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, determine_project_status
from saanphaen.workflows.budget.monitoring.releases.snapshot import (
    SHARED,
    ReleasedActivity,
    ReleasedContract,
    ReleasedProject,
    ReleasedSpan,
    ReleaseSnapshot,
    holds_money,
)
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus, reported_statuses
from saanphaen.workflows.core.personal_data.masking import PUBLIC_ANSWER
from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher


class _Activity(NamedTuple):
    """The columns of a `YearActivity` that a snapshot needs, which load faster than the model."""

    id: int
    uid: str
    name: str
    district: str


def build_snapshot(session: Session, year: BudgetYear, today: dt.date) -> ReleaseSnapshot:
    """Return the funded and cancelled projects with masked texts. Requests without money stay private."""
    position = load_year_position(session, year.id)
    spans = load_spans(session, [year.id])
    statuses = reported_statuses(session, [year.id], today, spans)
    areas = OfficeAndAreaMatcher.of(session, year.unit).areas
    days = position.activity_dates()
    money = {
        activity_id: budget_breakdown(position, activity_position)
        for activity_id, activity_position in _released_positions(position).items()
    }
    activities = defaultdict(list)
    columns = (getattr(YearActivity, name) for name in _Activity._fields)
    of_year = select(YearActivity.project_id, *columns).where(YearActivity.year_id == year.id)
    for project_id, *values in session.execute(of_year.order_by(YearActivity.position, YearActivity.id)).all():
        activities[project_id].append(_Activity(*values))
    query = select(YearProject).filter_by(year_id=year.id, administration=False).options(undefer(YearProject.brief))
    projects = []
    for row in session.scalars(query.order_by(YearProject.id)):
        project_activities = activities[row.id]
        if listed := [
            activity
            for activity in project_activities
            if activity.id in money and (money[activity.id].has_money or row.state == ProjectState.CANCELLED)
        ]:
            districts = _activity_districts(row, project_activities, areas)
            merged_ids = {activity.id for activity in project_activities} - money.keys()
            lines = {
                activity.id: _covered_activities(position, activity, project_activities, merged_ids)
                for activity in listed
            }
            parts = tuple(_released_activity(covered, districts, money.pop(key)) for key, covered in lines.items())
            spending_on = min((days[activity.id] for activity in listed if activity.id in days), default=None)
            status = determine_project_status(row, position, statuses.get(row.id))
            project = ReleasedProject(
                id=row.id,
                uid=row.uid,
                name=_mask(row.name),
                owner=_mask(row.owner_name),
                activities=parts,
                spending_on=spending_on,
                status=status,
                contracts=tuple(map(_released_contract, position.contracts.in_force(row.id))),
                cancelled=row.state == ProjectState.CANCELLED,
                span=_released_span(spans.work[row.id]) if row.id in spans.work else None,
            )
            projects.append(_with_progress(project, statuses.get(row.id)))
    # Listed activities were removed from `money` above, so it now holds only the money outside the listed projects.
    rest = budget_breakdown(position, position.outside_activities)
    outside = sum_breakdowns(breakdown for breakdown in (rest, *money.values()) if holds_money(breakdown))
    dates = position.dates
    leftover = max(0, min(position.leftover, rest.uncommitted or 0))
    return ReleaseSnapshot(
        tuple(projects), outside, dates.get("budget"), dates.get("paid") or dates.get("committed"), leftover
    )


@lru_cache(maxsize=20_000)
def _mask(text: str) -> str:
    """Mask each text once, because a withdrawal compares two snapshots while it holds the year's lock."""
    return PUBLIC_ANSWER.mask(text)


def _released_positions(position: YearPosition) -> dict[int, BudgetPosition]:
    """Return the money by activity id. A project's row makes one line, unless its activities add up without it."""
    positions = dict(position.spending_positions)
    for key, whole in position.whole_projects.items():
        if whole.has_ended and not (whole.money.carried or whole.money.lapsed):
            positions[key] = position.activities[key]
    return positions


def _covered_activities(
    position: YearPosition, first: _Activity, activities: Sequence[_Activity], merged_ids: Collection[int]
) -> list[_Activity]:
    """Return the funded activities of a line. `merged_ids` are those that have no line of their own."""
    if not merged_ids or first.id not in position.whole_projects:
        return [first]
    funded_ids = position.whole_projects[first.id].spending.funded_ids
    return [activity for activity in activities if activity.id in funded_ids]


def _released_activity(
    activities: Sequence[_Activity], districts: Mapping[str, str], money: BudgetBreakdown
) -> ReleasedActivity:
    codes = {districts[activity.uid] for activity in activities}
    name = _mask(" · ".join(activity.name for activity in activities))
    return ReleasedActivity(name, codes.pop() if len(codes) == 1 else SHARED, money)


def _released_span(span: Span) -> ReleasedSpan:
    return ReleasedSpan(span.years[0].fiscal_year, tuple(year.id for year in span.years), span.original_end, span.end)


def _released_contract(contract: Contract) -> ReleasedContract:
    terms = contract.terms
    return ReleasedContract(
        number=_mask(terms.number),
        contractor=_mask(terms.contractor) if terms.is_company else "",
        value=terms.value,
        signed_on=terms.signed_on,
        ends_on=terms.ends_on,
        cancelled_on=contract.cancelled_on,
        shares=tuple(contract.yearly_shares.items()),
    )


def _with_progress(project: ReleasedProject, progress: ReportedStatus | None) -> ReleasedProject:
    if progress is None or project.status == ProjectStatus.CANCELLED:
        return project
    return replace(
        project,
        milestone=progress.milestone,
        percent=progress.percent,
        late=project.status == ProjectStatus.LATE,
        reported_on=progress.as_of,
        expected_end=progress.expected_end if project.status.is_running else None,
        finished_on=progress.finished_on,
        outputs=_mask(progress.current_outputs),
    )


def _activity_districts(project: YearProject, activities: Sequence[_Activity], areas: AreaLookup) -> dict[str, str]:
    """Return the district of each activity by uid.

    The district comes from a planner's correction, or else from the registered sheet, the places in the plan or the
    titles. It is `SHARED` for an activity in several districts or in no known one.
    """
    if "district" in project.corrected or (project.amended and project.district):
        return {activity.uid: project.district or SHARED for activity in activities}
    if project.district or (brief := load_project_brief(project)) is None:
        return {activity.uid: activity.district or project.district or SHARED for activity in activities}
    places = {activity.uid: activity.body.places for activity in brief.every(kinds.Activity)}
    title = "" if any(brief_project.body.places for brief_project in brief.every(kinds.Project)) else project.name
    districts = {}
    for activity in activities:
        codes = {place.area[:DISTRICT] for place in places.get(activity.uid, ()) if place.area}
        if not codes and (area := areas.certain_area(f"{title} {activity.name}", may_be_bare=False)):
            codes = {area[:DISTRICT]}
        code = codes.pop() if len(codes) == 1 else ""
        districts[activity.uid] = code if code.isdecimal() else SHARED
    return districts
