"""Opens a budget year, and stores its projects and activities."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session, undefer

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.command_support import check_amount, insert_rows, lock_year, log_year_event
from saanphaen.workflows.budget.ledger.errors import InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.plan_values import fields_from_plan, marks_from_plan, set_fields_from_plan
from saanphaen.workflows.budget.ledger.states import LedgerAction, ProjectState, ScreeningOutcome
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.organization.models import Unit

# The accepted years, in the Buddhist era.
FISCAL_YEARS: Final = range(2540, 2700)


@dataclass(frozen=True, slots=True)
class ActivityRow:
    """An activity to store. Its uid is unique in the year."""

    uid: str
    name: str
    requested: int | None = None
    district: str = ""


@dataclass(frozen=True, slots=True)
class ProjectRow:
    """A project to store. `YearProject` explains the fields."""

    uid: str
    name: str
    activities: Sequence[ActivityRow]
    code: str = ""
    issue_uid: str = ""
    issue_name: str = ""
    owner: str = ""
    owner_name: str = ""
    district: str = ""
    rank: int | None = None
    part: int | None = None
    flagship: bool = False
    administration: bool = False
    brief: str = ""
    codes: dict[str, str] = field(default_factory=dict)
    from_plan: tuple[str, ...] = ()  # "owner_name" and "issue_name", if the development plan supplied them


def find_year(session: Session, unit: str, fiscal_year: int) -> BudgetYear | None:
    """Return a unit's year, if it is open."""
    return session.scalar(select(BudgetYear).where(BudgetYear.unit == unit, BudgetYear.fiscal_year == fiscal_year))


def activities_of(session: Session, year_id: int) -> dict[str, YearActivity]:
    """Return all activities of a year by uid, including dropped and cancelled ones."""
    session.flush()
    query = select(YearActivity).where(YearActivity.year_id == year_id).execution_options(populate_existing=True)
    return {
        activity.uid: activity
        for activity in session.scalars(query.order_by(YearActivity.project_id, YearActivity.position))
    }


def open_year(
    uow: Context, unit: str, fiscal_year: int, rows: Sequence[ProjectRow], *, replaces: Collection[str] | None = None
) -> BudgetYear:
    """Open a year with these projects, or refresh it. Absent projects are marked as dropped and keep their money.

    `replaces` holds the uids of the only projects that may be dropped. By default, the rows replace the whole list.
    """
    if unit not in provinces() and unit not in clusters():
        raise InvalidEntry(field="unit")
    budget_access_of(uow).require_write(unit)
    if fiscal_year not in FISCAL_YEARS:
        raise InvalidEntry(field="fiscal_year")
    session = uow.session
    session.get(Unit, unit, with_for_update={"key_share": True})  # a new year has no row to lock yet
    year = find_year(session, unit, fiscal_year) or BudgetYear(unit=unit, fiscal_year=fiscal_year, opened_at=uow.now)
    session.add(year)
    session.flush()
    lock_year(uow, year.id)
    # Undoing a registration can leave an empty year without a process. Registering it again counts as a new opening,
    # because `opened_at` dates the requested amounts and decides whether the year is too old to need progress reports.
    if year.process_instance_id is None:
        year.opened_at = uow.now
    _store_projects(session, year.id, rows, replaces, amending=False)
    log_year_event(uow, year.id, LedgerAction.PROJECTS_SET)
    # A service task cannot start a process, so in that case the scheduled job `StartFollowUp` starts it.
    if isinstance(uow, UnitOfWork) and year.process_instance_id is None:
        follow_up.synchronize_year_process(uow, year)
    return year


def amend_project(
    uow: Context, year_id: int, row: ProjectRow, *, state: ProjectState = ProjectState.ACTIVE
) -> YearProject:
    """Add, replace or cancel a project after an approved change. The caller checks the permission."""
    lock_year(uow, year_id)
    _store_projects(uow.session, year_id, [row], (), amending=True, state=state)
    log_year_event(uow, year_id, LedgerAction.PROJECTS_SET, row.name)
    return uow.session.scalars(select(YearProject).filter_by(year_id=year_id, uid=row.uid)).one()


def load_project_row(session: Session, project: YearProject) -> ProjectRow:
    """Return a stored project with its activities in force, as a starting point for `amend_project`."""
    query = select(YearActivity).where(YearActivity.project_id == project.id, YearActivity.state == project.state)
    stored = session.scalars(query.order_by(YearActivity.position))
    activities = [
        ActivityRow(activity.uid, activity.name, activity.requested, activity.district) for activity in stored
    ]
    columns = {name: getattr(project, attribute) for name, attribute in _COLUMNS.items()}
    return ProjectRow(activities=activities, from_plan=fields_from_plan(project), **columns)


def set_screening(
    uow: Context, year_id: int, results: Mapping[str, tuple[ScreeningOutcome, int] | None], *, on: dt.date
) -> None:
    """Copy screening results by activity uid, where None clears one. The caller checks the permission."""
    lock_year(uow, year_id)
    for uid, activity in activities_of(uow.session, year_id).items():
        if uid in results:
            activity.outcome, activity.supported = results[uid] or (None, None)
            check_amount(activity.supported or 0)
            activity.screened_on = on if results[uid] else None
    uow.session.flush()


# The attribute of `YearProject` that stores each field of `ProjectRow`.
_COLUMNS: Final = {
    row_field.name: "typed_owner" if row_field.name == "owner_name" else row_field.name
    for row_field in fields(ProjectRow)
    if row_field.name not in {"activities", "from_plan"}
}


def _store_projects(
    session: Session,
    year_id: int,
    rows: Sequence[ProjectRow],
    replaces: Collection[str] | None,
    *,
    amending: bool,
    state: ProjectState = ProjectState.ACTIVE,
) -> None:
    """Insert or update projects.

    Absent projects that the rows replace are dropped. Unless `amending` is set, amended projects and corrected fields
    are kept.
    """
    for uids in ([row.uid for row in rows], [activity.uid for row in rows for activity in _activity_rows(row)]):
        if len(set(uids)) != len(uids):
            raise InvalidEntry(field="uid")
    absent_state = ProjectState.CANCELLED if amending else ProjectState.DROPPED
    is_listed = YearProject.uid.in_([row.uid for row in rows])
    absent = select(YearProject.id).where(YearProject.year_id == year_id, ~is_listed)
    if replaces is not None:
        absent = absent.where(YearProject.uid.in_(replaces))
    _drop_projects(
        session, session.scalars(absent if amending else absent.where(~YearProject.amended)).all(), absent_state
    )
    if not rows:
        return
    query = select(YearProject).where(YearProject.year_id == year_id, is_listed).options(undefer(YearProject.brief))
    stored = session.scalars(query.execution_options(populate_existing=True)).all()
    amended_uids = {project.uid for project in stored if project.amended and not amending}
    projects = {project.uid: project for project in stored if project.uid not in amended_uids}
    rows = [row for row in rows if row.uid not in amended_uids]
    for row in (row for row in rows if row.uid in projects):
        project = projects[row.uid]
        unchanged = [name for name in row.from_plan if getattr(project, _COLUMNS[name]) in {None, getattr(row, name)}]
        set_fields_from_plan(project, unchanged if amending else row.from_plan)
        for name, attribute in _COLUMNS.items():
            if amending or name not in project.corrected:
                setattr(project, attribute, getattr(row, name))
        project.state = state
        project.amended = amending
        if session.is_modified(project):
            project.revision += 1
    common = {"year_id": year_id, "state": state, "amended": amending}
    added = [
        {**common, **{name: getattr(row, name) for name in _COLUMNS}, "corrected": marks_from_plan(row.from_plan)}
        for row in rows
        if row.uid not in projects
    ]
    insert_rows(session, YearProject, added)
    _store_activities(session, year_id, rows, state, {project.id: absent_state for project in projects.values()})


def _drop_projects(session: Session, project_ids: Sequence[int], activity_state: ProjectState) -> None:
    """Drop projects, and give their active activities a state."""
    if project_ids:
        session.execute(update(YearProject).where(YearProject.id.in_(project_ids)).values(state=ProjectState.DROPPED))
        active = update(YearActivity).filter_by(state=ProjectState.ACTIVE)
        session.execute(active.where(YearActivity.project_id.in_(project_ids)).values(state=activity_state))


def _activity_rows(row: ProjectRow) -> Sequence[ActivityRow]:
    """Return a project's activities. A project without any gets one with its name, so that it can hold money."""
    return row.activities or [ActivityRow(row.uid, row.name)]


def _store_activities(
    session: Session,
    year_id: int,
    rows: Sequence[ProjectRow],
    state: ProjectState,
    absent_states: Mapping[int, ProjectState],
) -> None:
    """Store the rows' activities. `absent_states` gives the state of a replaced project's others, by its id."""
    activities = activities_of(session, year_id)
    for activity in activities.values():
        if activity.state == ProjectState.ACTIVE:
            activity.state = absent_states.get(activity.project_id, activity.state)
    projects = session.connection().execute(select(YearProject.uid, YearProject.id).filter_by(year_id=year_id))
    project_ids = {project.uid: project.id for project in projects}
    added = []
    for row in rows:
        for position, activity_row in enumerate(_activity_rows(row)):
            check_amount(activity_row.requested or 0, "requested")
            values = {
                "project_id": project_ids[row.uid],
                "state": state,
                "position": position,
                "name": activity_row.name or row.name,
                "requested": activity_row.requested,
                "district": activity_row.district,
            }
            if activity_row.uid in activities:
                for name, value in values.items():
                    setattr(activities[activity_row.uid], name, value)
            else:
                added.append({"year_id": year_id, "uid": activity_row.uid, **values})
    insert_rows(session, YearActivity, added)
