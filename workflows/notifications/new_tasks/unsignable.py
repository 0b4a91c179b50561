"""Notifies the holder and the office of tasks that nobody present may do.

A candidate is barred if they wrote the plan to be signed, or if the diagram excludes them.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Final

from saanphaen import engine
from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.authority import OwnWork, appointing_positions
from saanphaen.workflows.organization.delegation.absences import substitutes_of_absent
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.positions.titles import position_title
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.organization.requests.readers import (
    as_told_to,
    is_abandoned,
    is_requesters_task,
    request_of_task,
    unclaimed_requesters_tasks,
)
from saanphaen.workflows.organization.roles import ADMIN, office_manager_of
from saanphaen.workflows.organization.safeguards.barred_signers import includes_signer

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_PAGE: Final = 500


def is_barred_from_signing(uow: UnitOfWork, task: Task, person: str) -> bool:
    """Return whether the policy bars a person from a task as its author, or because the diagram excludes them."""
    if person in excluded_people(uow.session, task):
        return True
    return includes_signer(task.candidate_groups) and isinstance(
        uow.tasks.refusal("claim", task, Actor(person)), OwnWork
    )


def filter_unsignable_tasks(uow: UnitOfWork, tasks: Iterable[Task]) -> list[Task]:
    """Return the open tasks whose candidates are all barred or away. Tasks of vacant positions are not included."""
    waiting = [
        task
        for task in tasks
        if task.candidate_groups
        and not task.assignee
        and (
            includes_signer(task.candidate_groups)
            or excluded_people(uow.session, task)
            or has_lost_requester(uow, task)
        )
    ]
    holders = holders_of_any(uow.session, {group for task in waiting for group in task.candidate_groups}, uow.now)
    absent = substitutes_of_absent(uow.session, {holder.person for holder in holders}, uow.now) if holders else {}

    def is_unsignable(task: Task) -> bool:
        people = [
            *(holder.person for holder in holders if holder.position in task.candidate_groups),
            *task.candidate_users,
        ]
        if _waits_for_requester(uow, task):
            return has_lost_requester(uow, task)
        return bool(people) and all(
            is_barred_from_signing(uow, task, person) for person in people if person not in absent
        )

    return list(filter(is_unsignable, waiting))


def _waits_for_requester(uow: UnitOfWork, task: Task) -> bool:
    """Return whether a task waits for the requester of a personal request."""
    request = request_of_task(uow.session, task)
    return request is not None and request.is_personal and is_requesters_task(uow.session, task.id)


def has_lost_requester(uow: UnitOfWork, task: Task) -> bool:
    """Return whether a task waits for a requester who has left, so that an administrator must cancel the request."""
    request = request_of_task(uow.session, task) if _waits_for_requester(uow, task) else None
    return request is not None and is_abandoned(uow.session, request, uow.now)


def excludes_all_candidates(uow: UnitOfWork, task: Task) -> bool:
    """Return whether an unsignable task lacks people because its diagram excludes them, and not by an absence."""
    excluded = excluded_people(uow.session, task)
    holders = {holder.person for holder in holders_of_any(uow.session, task.candidate_groups, uow.now)}
    return bool(excluded) and holders.union(task.candidate_users) <= excluded.keys()


def find_unsignable_tasks(uow: UnitOfWork) -> list[Task]:
    """Return all open tasks that nobody present can sign."""
    from saanphaen.engine import TaskFilter

    tasks_by_id: dict[str, Task] = {}
    restricted_ids = [*engine.excluded_users(uow.session), *unclaimed_requesters_tasks(uow.session)]
    for start in range(0, len(restricted_ids), _PAGE):
        restricted = uow.tasks.named(restricted_ids[start : start + _PAGE])
        tasks_by_id |= {task.id: task for task in filter_unsignable_tasks(uow, restricted.values())}
    after = ""
    while groups := uow.tasks.waiting_groups(limit=_PAGE, after=after):
        signing = [group for group in groups if includes_signer([group])]
        last = None
        after = groups[-1]
        criteria = TaskFilter(candidate_groups=signing, unassigned=True)
        while signing and (tasks := uow.tasks.find(criteria, limit=_PAGE, after=last)):
            tasks_by_id |= {task.id: task for task in filter_unsignable_tasks(uow, tasks)}
            last = tasks[-1]
    return list(tasks_by_id.values())


def notify_unsignable_tasks(uow: UnitOfWork, tasks: Iterable[Task]) -> None:
    """Notify the position's holders, the head of its office and administrators, once a day for each such task."""
    if notices := [notice for task in filter_unsignable_tasks(uow, tasks) for notice in _notices(uow, task)]:
        notify(uow.session, notices, now=uow.now)


def _notices(uow: UnitOfWork, task: Task) -> Iterator[Notice]:
    position = next((group for group in task.candidate_groups if includes_signer([group])), task.candidate_groups[0])
    has_excluded = excludes_all_candidates(uow, task)
    heads = appointing_positions(position) if excluded_people(uow.session, task) else ()
    recipient_positions = [ADMIN, *heads, *filter(None, [office_manager_of(position)]), position]
    if lost_requester := has_lost_requester(uow, task):
        recipient_positions = [ADMIN]
    holders = sorted(
        holders_of_any(uow.session, recipient_positions, uow.now),
        key=lambda holder: recipient_positions.index(holder.position),
    )
    people = {
        holder.person: holder.position for holder in holders if holder.position != position or holder.order is None
    }
    title = position_title(uow.session, position)
    facts = {"as": "concerned", "waiting_task_id": task.id, "position": position, "title": title}
    flags = {
        "exists": not lost_requester,
        "unsignable": True,
        "excluded": has_excluded,
        "requester_left": lost_requester,
    }
    for person, group in sorted(people.items()):
        told = as_told_to(uow.session, task, person, uow.now)
        yield Notice(
            person_id=person,
            kind=MessageKind.NOBODYS_TASK,
            key=f"unsignable:{task.id}:{day_of(uow.now).isoformat()}",
            facts={**facts, **flags, "name": told.name, "business_key": told.business_key, "group": group},
            urgent=True,
        )
