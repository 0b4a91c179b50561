"""Notifies heads and administrators immediately of tasks that nobody can take.

Such a task names no position, a vacant position, or only people who have left or cannot sign in.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import NATION, province_of
from saanphaen.workflows.core.process_ids import CLOSE_INTAKE_STEP
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.new_tasks.unsignable import notify_unsignable_tasks
from saanphaen.workflows.organization.authority import appointing_positions
from saanphaen.workflows.organization.directory.vacancies import filter_existing_positions
from saanphaen.workflows.organization.positions.capacities import (
    filter_active_people,
    filter_filled_positions,
    holders_of_any,
)
from saanphaen.workflows.organization.positions.titles import position_title
from saanphaen.workflows.organization.requests.readers import as_told_to
from saanphaen.workflows.organization.roles import ADMIN, split_group
from saanphaen.workflows.organization.safeguards.closed_accounts import people_with_closed_accounts
from saanphaen.workflows.organization.safeguards.last_administrator import can_sign_in
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_MAX_TASKS_CHECKED: Final = 50


def is_before_any_plan(task: Task) -> bool:
    """Return whether this is the national task that is open from a cycle's first day, even without staff."""
    return (task.process_id, task.element_id) == CLOSE_INTAKE_STEP


def may_be_answered_on_paper(session: Session, task: Task) -> bool:
    """Return whether this is a data request in a single-unit installation, where agencies usually reply on paper."""
    is_request = (task.process_id, task.element_id) == ("provincial-plan", "return_data")
    return is_request and not task.assignee and served_unit_code(session) != NATION


def people_named_by_task(task: Task) -> tuple[str, ...]:
    """Return the task's assignee, or else the people whom it names as candidates."""
    return (task.assignee,) if task.assignee else tuple(task.candidate_users)


def filter_unassignable_tasks(session: Session, tasks: Collection[Task], now: dt.datetime) -> list[Task]:
    """Return the open tasks that name no active person and no filled position, unless they are expected to wait."""
    active_people = filter_active_people(
        session, [person for task in tasks for person in people_named_by_task(task)], now
    )
    without_person = [
        task for task in tasks if active_people.isdisjoint(people_named_by_task(task)) and not is_before_any_plan(task)
    ]
    filled_positions = filter_filled_positions(
        session, {group for task in without_person if _is_offered(task) for group in task.candidate_groups}, now
    )
    return [
        task
        for task in without_person
        if not _is_offered(task)
        or (filled_positions.isdisjoint(task.candidate_groups) and not may_be_answered_on_paper(session, task))
    ]


def is_locked_out(session: Session, task: Task, now: dt.datetime) -> bool:
    """Return whether none of the people who have or may claim an open task can sign in."""
    people = [task.assignee] if task.assignee else _people_of(session, task, now)
    return not can_sign_in(session, filter_active_people(session, people, now))


def _is_offered(task: Task) -> bool:
    return bool(task.candidate_groups) and not task.assignee


def notify_unassignable_tasks(session: Session, tasks: Collection[Task], now: dt.datetime) -> None:
    """Send notifications for the open tasks that nobody can take, once a day for each position."""
    unassignable = filter_unassignable_tasks(session, tasks, now)
    if without_position := [task for task in unassignable if not _is_offered(task)]:
        notify(session, list(_notices_without_position(session, without_position, now)), now=now)
    if waiting := {task.candidate_groups[0]: task for task in unassignable if _is_offered(task)}:
        notify(session, list(_vacancy_notices(session, waiting, now)), now=now)


def notify_vacated_positions(uow: UnitOfWork, positions: Collection[str]) -> None:
    """Send notifications for positions that have lost their last available holder while tasks are waiting."""
    from saanphaen.engine import TaskFilter

    session = uow.session
    now = uow.now
    holders = holders_of_any(session, set(positions), now)
    closed = people_with_closed_accounts(session, {holder.person for holder in holders})
    with_closed_account = {holder.position for holder in holders if holder.person in closed}
    for position in sorted(with_closed_account | (set(positions) - {holder.position for holder in holders})):
        waiting = uow.tasks.find(TaskFilter(candidate_groups=[position], unassigned=True), limit=_MAX_TASKS_CHECKED)
        notify_unassignable_tasks(session, waiting, now)
        notify_if_accounts_closed(session, [(task, _people_of(session, task, now)) for task in waiting if closed], now)
    for position in sorted({holder.position for holder in holders}):
        notify_unsignable_tasks(
            uow, uow.tasks.find(TaskFilter(candidate_groups=[position], unassigned=True), limit=_MAX_TASKS_CHECKED)
        )


def notify_if_accounts_closed(
    session: Session, tasks_with_people: Sequence[tuple[Task, Collection[str]]], now: dt.datetime
) -> None:
    """Send notifications for the tasks that closed accounts have left without anyone who can sign in."""
    closed = people_with_closed_accounts(session, {person for _task, people in tasks_with_people for person in people})
    if affected := [(task, people) for task, people in tasks_with_people if not closed.isdisjoint(people)]:
        able_to_sign_in = can_sign_in(session, {person for _task, people in affected for person in people})
        notify_locked_out_tasks(
            session, [task for task, people in affected if able_to_sign_in.isdisjoint(people)], closed, now
        )


def _people_of(session: Session, task: Task, now: dt.datetime) -> set[str]:
    return {
        *task.candidate_users,
        *(holder.person for holder in holders_of_any(session, set(task.candidate_groups), now)),
    }


def notify_locked_out_tasks(
    session: Session, tasks: Collection[Task], closed: Collection[str], now: dt.datetime
) -> None:
    """Send notifications for open tasks that nobody can do because these people's accounts are closed."""
    without_position = [task for task in tasks if not _is_offered(task)]
    offered = (task for task in tasks if _is_offered(task) and not is_before_any_plan(task))
    waiting = {task.candidate_groups[0]: task for task in offered}
    notices = [*_notices_without_position(session, without_position, now), *_vacancy_notices(session, waiting, now)]
    deliverable = (notice for notice in notices if notice.person_id not in closed)
    # "shut_out" makes the message say that the accounts are closed.
    notify(session, [replace(notice, facts={**notice.facts, "shut_out": True}) for notice in deliverable], now=now)


def _notices_without_position(session: Session, tasks: Iterable[Task], now: dt.datetime) -> Iterator[Notice]:
    """Yield notices to administrators for tasks that wait for no position, once a day per instance and step."""
    people = sorted({holder.person for holder in holders_of_any(session, {ADMIN}, now)})
    for (instance_id, step), task in {(task.instance_id, task.element_id): task for task in tasks}.items():
        facts = {"name": task.name, "business_key": task.business_key, "as": "concerned", "group": ADMIN}
        for person in people:
            yield Notice(
                person_id=person,
                kind=MessageKind.NOBODYS_TASK,
                key=f"nobody:{instance_id}:{step}:{day_of(now).isoformat()}",
                facts={
                    **facts,
                    "waiting_task_id": task.id,
                    "position": "",
                    "exists": False,
                    "title": "",
                    "by_name": bool(people_named_by_task(task)),
                },
                urgent=True,
            )


def _vacancy_notices(session: Session, waiting: dict[str, Task], now: dt.datetime) -> Iterator[Notice]:
    """Yield notices to the heads who can fill each position.

    Administrators are also notified, unless the position is in an office within a province and has such heads.
    """
    existing_positions = filter_existing_positions(session, waiting)
    heads = {position: appointing_positions(position) if position in existing_positions else () for position in waiting}
    holders = holders_of_any(session, {ADMIN}.union(*heads.values()), now)
    for position, task in waiting.items():
        people = {holder.person: holder.position for holder in holders if holder.position in heads[position]}
        unit = split_group(position)[1]
        if not people or province_of(unit) in {None, unit}:
            people = {holder.person: ADMIN for holder in holders if holder.position == ADMIN} | people
        facts = {"as": "concerned", "position": position}
        for person, group in sorted(people.items()):
            told = as_told_to(session, task, person, now)
            yield Notice(
                person_id=person,
                kind=MessageKind.NOBODYS_TASK,
                key=f"nobody:{position}:{day_of(now).isoformat()}",
                facts={
                    **facts,
                    "waiting_task_id": task.id,
                    "name": told.name,
                    "business_key": told.business_key,
                    "group": group,
                    "exists": position in existing_positions,
                    "title": position_title(session, position),
                },
                urgent=True,
            )
