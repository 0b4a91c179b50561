"""Lists the running deadlines, the most overdue first, with their owner, cause and last reminder."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import ColumnElement, Row, Select, TextClause, func, not_, select, tuple_
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.due_dates.models import IS_RUNNING, DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind
from saanphaen.workflows.deadlines.overview.board import DUE_SOON_DAYS, Lateness, NonWorkingDaysLookup, lateness_of
from saanphaen.workflows.deadlines.overview.board_stages import OTHER, column_of, elements_of
from saanphaen.workflows.deadlines.overview.models import CAUSE, DelayCause
from saanphaen.workflows.deadlines.overview.visibility import VisibleUnits, board_unit_of

PAGE_SIZE: Final = 25
MAX_PAGES: Final = 400
MAX_EXPORTED_ROWS: Final = 5_000

_DEADLINE: Final = TaskDeadline.__table__.c
_DELAY_CAUSE: Final = DelayCause.__table__.c
_EVENT: Final = DeadlineEvent.__table__.c


@dataclass(frozen=True, slots=True)
class WorklistFilter:
    """Filters the list by board column, urgency and cause of delay.

    A `lateness` or `cause` of None matches everything. An empty `cause` matches steps with no recorded cause.
    """

    column: str = ""
    lateness: Lateness | None = Lateness.LATE
    cause: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkItem:
    """An open step with a running deadline."""

    # The ID of the deadline.
    deadline_id: int
    task_id: str
    instance_id: str
    business_key: str
    process_id: str
    element_id: str
    name: str
    unit: str
    home: str
    """The place on the board to which the unit's work counts."""
    column: str
    assignee: str | None
    groups: tuple[str, ...]
    users: tuple[str, ...]
    started_at: dt.datetime
    due: dt.datetime
    lateness: Lateness
    working_days: int
    """The working days by which the step is late, or that it has left."""
    cause: str
    cause_note: str
    reminded_at: dt.datetime | None


@dataclass(frozen=True, slots=True)
class WorkPage:
    """One page of the list. `more` is true if another page follows."""

    items: tuple[WorkItem, ...]
    page: int
    more: bool


def worklist(
    session: Session,
    extent: VisibleUnits,
    criteria: WorklistFilter,
    *,
    now: dt.datetime,
    days_off_of: NonWorkingDaysLookup,
    page: int = 1,
    size: int = PAGE_SIZE,
    skip: int = 0,
) -> WorkPage:
    """Return a page of the visible units' open steps, earliest due date first. Page 1 starts after `skip` steps."""
    page = max(1, min(page, MAX_PAGES))
    conditions: list[ColumnElement[bool] | TextClause] = [
        IS_RUNNING,
        extent.listed_deadlines(session),
        *_column_conditions(criteria.column),
    ]
    conditions += _lateness_conditions(criteria.lateness, now, days_off_of)
    if criteria.cause is not None:
        conditions.append(CAUSE.in_([criteria.cause]))
    query = (
        _select_deadlines(*conditions)
        .order_by(_DEADLINE.due, _DEADLINE.id)
        .offset(skip + (page - 1) * size)
        .limit(size + 1)
    )
    rows = session.connection().execute(query).all()
    reminded = reminded_at(session, [row.id for row in rows[:size]])
    items = tuple(_work_item(row, reminded.get(row.id), now, days_off_of) for row in rows[:size])
    return WorkPage(items, page, more=len(rows) > size)


def find_work_item(
    session: Session, extent: VisibleUnits, deadline_id: int, *, now: dt.datetime, days_off_of: NonWorkingDaysLookup
) -> WorkItem | None:
    """Return one open step, or None if its deadline is not running or its unit is not visible."""
    row = (
        session.connection()
        .execute(_select_deadlines(IS_RUNNING, _DEADLINE.id == deadline_id, extent.listed_deadlines(session)))
        .first()
    )
    if row is None:
        return None
    return _work_item(row, reminded_at(session, [deadline_id]).get(deadline_id), now, days_off_of)


def task_of_deadline(session: Session, extent: VisibleUnits, deadline_id: int) -> str | None:
    """Return the ID of a visible deadline's task, whether the deadline is running or not."""
    task_id = session.scalar(
        select(_DEADLINE.task_id).where(_DEADLINE.id == deadline_id, extent.listed_deadlines(session))
    )
    return None if task_id is None else str(task_id)


def reminded_at(session: Session, deadline_ids: Collection[int]) -> Mapping[int, dt.datetime]:
    """Return the time of the last manual reminder for each deadline that has had one."""
    if not deadline_ids:
        return {}
    query = (
        select(_EVENT.clock_id, func.max(_EVENT.at))
        .where(_EVENT.clock_id.in_(deadline_ids), _EVENT.kind == DeadlineEventKind.REMINDED)
        .group_by(_EVENT.clock_id)
    )
    return {row[0]: row[1] for row in session.connection().execute(query)}


def _select_deadlines(*conditions: ColumnElement[bool] | TextClause) -> Select[Any]:
    return (
        select(TaskDeadline.__table__, CAUSE.label("cause"), _DELAY_CAUSE.note)
        .select_from(TaskDeadline.__table__.outerjoin(DelayCause.__table__, _DELAY_CAUSE.clock_id == _DEADLINE.id))
        .where(*conditions)
    )


def _column_conditions(column: str) -> list[ColumnElement[bool]]:
    if not column:
        return []
    inside = tuple_(_DEADLINE.process_id, _DEADLINE.element_id).in_(elements_of(column))
    return [not_(inside) if column == OTHER else inside]


def _lateness_conditions(
    lateness: Lateness | None, now: dt.datetime, days_off_of: NonWorkingDaysLookup
) -> list[ColumnElement[bool]]:
    if lateness is None:
        return []
    if lateness is Lateness.LATE:
        return [_DEADLINE.due < now]
    soon = end_of(days_off_of(NATION).shift(day_of(now), DUE_SOON_DAYS))
    if lateness is Lateness.SOON:
        return [_DEADLINE.due >= now, _DEADLINE.due <= soon]
    return [_DEADLINE.due > soon]


def _work_item(
    row: Row[Any], reminded: dt.datetime | None, now: dt.datetime, days_off_of: NonWorkingDaysLookup
) -> WorkItem:
    lateness, days = lateness_of(row.due, row.started_at, now, days_off_of(row.unit))
    return WorkItem(
        deadline_id=row.id,
        task_id=str(row.task_id),
        instance_id=str(row.instance_id),
        business_key=row.business_key or "",
        process_id=row.process_id,
        element_id=row.element_id,
        name=row.name,
        unit=row.unit,
        home=board_unit_of(row.unit),
        column=column_of(row.process_id, row.element_id),
        assignee=row.assignee,
        groups=tuple(filter(None, row.groups.split(","))),
        users=tuple(filter(None, row.users.split(","))),
        started_at=row.started_at,
        due=row.due,
        lateness=lateness,
        working_days=days,
        cause=row.cause,
        cause_note=row.note or "",
        reminded_at=reminded,
    )
