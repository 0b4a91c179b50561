"""Open tasks that reach nobody: their position is missing, unknown or vacant, or none of their people can sign in."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from engine import TaskFilter
from web.organization.accounts.models import Account, who_signs_in
from workflows.notifications.new_tasks.unassignable import (
    is_before_any_plan,
    may_come_on_paper,
    persons_of,
    tell_of_shut_out,
)
from workflows.organization.directory.vacancies import existing
from workflows.organization.positions.capacities import active_among, capacities_of, holders_of_any

if TYPE_CHECKING:
    import datetime as dt

    from engine import Task, UnitOfWork

PAGE: Final = 500  # positions, and tasks, that are looked at at once


@dataclass(frozen=True, slots=True)
class Unattended:
    """One such task."""

    task_id: str
    name: str
    groups: tuple[str, ...]
    since: dt.datetime
    instance_id: str
    exists: bool  # whether the organisation has such a position
    is_vacant: bool
    account: int | None  # of somebody in the position: it is closed, or its invitation was not used yet
    persons: tuple[str, ...] = ()  # who has it, or alone is named by it, and cannot come


def unattended(read: UnitOfWork, *, demo: bool, besides: Collection[str] = ()) -> list[Unattended]:
    """Return them, the oldest first, but for the tasks with these ids.

    A vacant national body is none of a province's concern until its plan waits there: then the plan is stuck.
    """
    found: dict[str, Unattended] = {}
    wanted, after = [TaskFilter(without_candidates=True)], ""
    while groups := read.tasks.waiting_groups(limit=PAGE, after=after):
        unreached = set(groups) - _People(read, groups, demo=demo).reached
        if unreached:
            wanted.append(TaskFilter(candidate_groups=unreached, unassigned=True))
        after = groups[-1]
    after = ""
    while persons := read.tasks.awaited_persons(limit=PAGE, after=after):
        for person in sorted(set(persons) - _who_can_come(read, persons, demo=demo)):
            wanted += [TaskFilter(assignee=person), TaskFilter(candidate_user=person, unassigned=True)]
        after = persons[-1]
    for tasks in (page for some in wanted for page in _waiting(read, some)):
        found |= {one.task_id: one for one in _among(read, tasks, demo=demo) if one.task_id not in besides}
    return sorted(found.values(), key=lambda one: (one.since, int(one.task_id)))


def unattended_in(read: UnitOfWork, instance_id: str, *, demo: bool) -> list[Unattended]:
    """Return those of one run."""
    pages = _waiting(read, TaskFilter(instance_id=instance_id))
    return [one for tasks in pages for one in _among(read, tasks, demo=demo)]


def tell_of_left_tasks(uow: UnitOfWork, person: str, *, demo: bool) -> None:
    """Tell whoever can appoint of the tasks that reach nobody since somebody's account was closed."""
    positions = {one.position for one in capacities_of(uow.session, person, uow.now)}
    wanted = [TaskFilter(assignee=person), TaskFilter(candidate_user=person, unassigned=True)]
    if unreached := positions - _People(uow, positions, demo=demo).reached:
        wanted.append(TaskFilter(candidate_groups=unreached, unassigned=True))
    for tasks in (page for some in wanted for page in _waiting(uow, some)):
        left = {one.task_id for one in _among(uow, tasks, demo=demo)}
        tell_of_shut_out(uow.session, [task for task in tasks if task.id in left], [person], uow.now)


def _who_can_come(read: UnitOfWork, persons: Collection[str], *, demo: bool) -> set[str]:
    there = active_among(read.session, persons, read.now)
    return set(read.session.scalars(who_signs_in(demo=demo).where(Account.person_id.in_(there)))) if there else there


class _People:
    """Who is in some positions."""

    def __init__(self, read: UnitOfWork, groups: Collection[str], *, demo: bool) -> None:
        holders = holders_of_any(read.session, groups, read.now)
        theirs = Account.person_id.in_({holder.person for holder in holders})
        can_come = set(read.session.scalars(who_signs_in(demo=demo).where(theirs)))
        accounts = dict(read.session.execute(select(Account.person_id, Account.id).where(theirs)).all())
        self.held = {holder.position for holder in holders}
        self.reached = {holder.position for holder in holders if holder.person in can_come}
        self.accounts = {holder.position: accounts[holder.person] for holder in holders if holder.person in accounts}


def _waiting(read: UnitOfWork, wanted: TaskFilter) -> Iterator[Sequence[Task]]:
    last = None
    while tasks := read.tasks.find(wanted, limit=PAGE, after=last):
        yield tasks
        last = tasks[-1]


def _among(read: UnitOfWork, tasks: Sequence[Task], *, demo: bool) -> Iterator[Unattended]:
    named = {group for task in tasks for group in task.candidate_groups}
    people, there = _People(read, named, demo=demo), existing(read.session, named)
    can_come = _who_can_come(read, {person for task in tasks for person in persons_of(task)}, demo=demo)
    for task in tasks:
        groups = tuple(task.candidate_groups)
        is_vacant = people.held.isdisjoint(groups)
        by_position = not task.assignee and not people.reached.isdisjoint(groups)
        if by_position or not can_come.isdisjoint(persons_of(task)) or (is_vacant and is_before_any_plan(task)):
            continue
        account = next((people.accounts[group] for group in groups if group in people.accounts), None)
        if account is None and may_come_on_paper(read.session, task):
            continue
        exists = not there.isdisjoint(groups)
        persons = persons_of(task) if task.assignee or not groups else ()
        yield Unattended(
            task.id, task.name, groups, task.created_at, task.instance_id, exists, is_vacant, account, persons
        )
