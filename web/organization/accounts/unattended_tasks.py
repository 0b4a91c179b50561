"""Finds open tasks that nobody can do.

Their position is missing, unknown or vacant, or none of their candidates can sign in.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import TaskFilter
from saanphaen.web.organization.accounts.models import Account, can_sign_in_query
from saanphaen.workflows.notifications.new_tasks.unassignable import (
    is_before_any_plan,
    may_be_answered_on_paper,
    notify_locked_out_tasks,
    people_named_by_task,
)
from saanphaen.workflows.organization.directory.vacancies import filter_existing_positions
from saanphaen.workflows.organization.positions.capacities import capacities_of, filter_active_people, holders_of_any

if TYPE_CHECKING:
    import datetime as dt

    from saanphaen.engine import Task, UnitOfWork

BATCH_SIZE: Final = 500  # positions or tasks per query


@dataclass(frozen=True, slots=True)
class UnattendedTask:
    """An open task that nobody can do."""

    task_id: str
    name: str
    groups: tuple[str, ...]
    since: dt.datetime
    instance_id: str
    position_exists: bool  # whether the organisation has such a position
    is_vacant: bool
    account: int | None  # a holder's account that is closed or has an unused invitation
    persons: tuple[str, ...] = ()  # the assignee or the only named candidates, who cannot sign in


def find_unattended_tasks(
    read: UnitOfWork, *, demo: bool, excluded_task_ids: Collection[str] = ()
) -> list[UnattendedTask]:
    """Return the unattended tasks, oldest first, except those whose ids are in `excluded_task_ids`.

    A vacant national body does not concern a province until its plan waits there and so cannot proceed.
    """
    by_id: dict[str, UnattendedTask] = {}
    filters = [TaskFilter(without_candidates=True)]
    after = ""
    while groups := read.tasks.waiting_groups(limit=BATCH_SIZE, after=after):
        uncovered_positions = set(groups) - _PositionCoverage(read, groups, demo=demo).with_active_holder
        if uncovered_positions:
            filters.append(TaskFilter(candidate_groups=uncovered_positions, unassigned=True))
        after = groups[-1]
    after = ""
    while persons := read.tasks.awaited_persons(limit=BATCH_SIZE, after=after):
        for person in sorted(set(persons) - _active_users_among(read, persons, demo=demo)):
            filters += [TaskFilter(assignee=person), TaskFilter(candidate_user=person, unassigned=True)]
        after = persons[-1]
    for tasks in (page for task_filter in filters for page in _task_batches(read, task_filter)):
        by_id |= {
            task.task_id: task
            for task in unattended_among(read, tasks, demo=demo)
            if task.task_id not in excluded_task_ids
        }
    return sorted(by_id.values(), key=lambda task: (task.since, int(task.task_id)))


def unattended_in(read: UnitOfWork, instance_id: str, *, demo: bool) -> list[UnattendedTask]:
    """Return the unattended tasks of one process instance."""
    pages = _task_batches(read, TaskFilter(instance_id=instance_id))
    return [task for tasks in pages for task in unattended_among(read, tasks, demo=demo)]


def notify_of_unattended_tasks(uow: UnitOfWork, person: str, *, demo: bool) -> None:
    """Notify the people who can appoint staff of the tasks that closing a person's account left unattended."""
    positions = {capacity.position for capacity in capacities_of(uow.session, person, uow.now)}
    filters = [TaskFilter(assignee=person), TaskFilter(candidate_user=person, unassigned=True)]
    if uncovered_positions := positions - _PositionCoverage(uow, positions, demo=demo).with_active_holder:
        filters.append(TaskFilter(candidate_groups=uncovered_positions, unassigned=True))
    for tasks in (page for task_filter in filters for page in _task_batches(uow, task_filter)):
        unattended_ids = {task.task_id for task in unattended_among(uow, tasks, demo=demo)}
        notify_locked_out_tasks(uow.session, [task for task in tasks if task.id in unattended_ids], [person], uow.now)


def _active_users_among(read: UnitOfWork, persons: Collection[str], *, demo: bool) -> set[str]:
    """Return the given people who have not left and can sign in."""
    active = filter_active_people(read.session, persons, read.now)
    return (
        set(read.session.scalars(can_sign_in_query(demo=demo).where(Account.person_id.in_(active))))
        if active
        else active
    )


class _PositionCoverage:
    """Records which of some positions have a holder, and which have a holder who can sign in."""

    def __init__(self, read: UnitOfWork, groups: Collection[str], *, demo: bool) -> None:
        holders = holders_of_any(read.session, groups, read.now)
        belongs_to_holder = Account.person_id.in_({holder.person for holder in holders})
        active_users = set(read.session.scalars(can_sign_in_query(demo=demo).where(belongs_to_holder)))
        accounts = dict(read.session.execute(select(Account.person_id, Account.id).where(belongs_to_holder)).all())
        self.with_holder = {holder.position for holder in holders}
        self.with_active_holder = {holder.position for holder in holders if holder.person in active_users}
        self.accounts = {holder.position: accounts[holder.person] for holder in holders if holder.person in accounts}


def _task_batches(read: UnitOfWork, task_filter: TaskFilter) -> Iterator[Sequence[Task]]:
    last = None
    while tasks := read.tasks.find(task_filter, limit=BATCH_SIZE, after=last):
        yield tasks
        last = tasks[-1]


def unattended_among(read: UnitOfWork, tasks: Sequence[Task], *, demo: bool) -> Iterator[UnattendedTask]:
    """Yield those of some open tasks that nobody can do."""
    candidate_groups = {group for task in tasks for group in task.candidate_groups}
    coverage = _PositionCoverage(read, candidate_groups, demo=demo)
    known_positions = filter_existing_positions(read.session, candidate_groups)
    active_users = _active_users_among(
        read, {person for task in tasks for person in people_named_by_task(task)}, demo=demo
    )
    for task in tasks:
        groups = tuple(task.candidate_groups)
        is_vacant = coverage.with_holder.isdisjoint(groups)
        by_position = not task.assignee and not coverage.with_active_holder.isdisjoint(groups)
        if (
            by_position
            or not active_users.isdisjoint(people_named_by_task(task))
            or (is_vacant and is_before_any_plan(task))
        ):
            continue
        account = next((coverage.accounts[group] for group in groups if group in coverage.accounts), None)
        if account is None and may_be_answered_on_paper(read.session, task):
            continue
        exists = not known_positions.isdisjoint(groups)
        persons = people_named_by_task(task) if task.assignee or not groups else ()
        yield UnattendedTask(
            task_id=task.id,
            name=task.name,
            groups=groups,
            since=task.created_at,
            instance_id=task.instance_id,
            position_exists=exists,
            is_vacant=is_vacant,
            account=account,
            persons=persons,
        )
