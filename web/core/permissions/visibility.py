"""Whose plans and which tasks the signed-in person sees in the present capacity: for all pages, lists and searches."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

from flask_login import current_user
from sqlalchemy import select

from engine import PART_LIMIT, HistoryFilter, InboxFilter, Task, TaskList, TaskNotFound, Withheld
from web.core.composition import Reading
from web.core.users.current_user import Capacity, SignedIn
from workflows.notifications.new_tasks.unsignable import is_barred
from workflows.organization.geography import province_of
from workflows.organization.roles import IN_PROVINCES, find_role
from workflows.organization.safeguards.barred_signers import signs
from workflows.plans.access.visibility import Sight, withheld_keys

GUESTS = frozenset(IN_PROVINCES)
"""They owe a province data and opinions: they see its plan, and of others only what they are consulted on."""


def sight() -> Sight:
    """Return how far the signed-in person sees."""
    return sight_of(current_user)


def sight_of(user: SignedIn) -> Sight:
    """Return how far a person sees from the unit of the present capacity; without a capacity, nothing."""
    return sight_from(user.capacity)


def sight_from(capacity: Capacity | None) -> Sight:
    """Return how far one sees in a capacity."""
    role = find_role(capacity.role) if capacity is not None else None
    if capacity is None or role is None:
        return Sight()
    if role.level in GUESTS:
        return Sight(province_of(capacity.unit) or "", upward=False, seat=capacity.unit)
    return Sight(capacity.unit)


def withheld_from(user: SignedIn) -> Withheld | None:
    """Return the business keys whose work is kept from a person, also where they once had a part in it."""
    return withheld_keys(sight_of(user))


def task_filter(user: SignedIn) -> InboxFilter:
    """Return the filter of what this person may see in the present capacity; without one there are no lists."""
    if user.capacity is None:
        return InboxFilter(person="", groups=user.actor.groups, withheld=withheld_from(user))
    return _filter_in(user.person_id, user.capacity)


def count_work(read: Reading, person_id: str, capacity: Capacity) -> int:
    """Count what a person has or could take in a capacity, also in one that is not the present; each up to a limit.

    What was given to the person by name stands in every capacity, and counts in none; nor does what they may not sign.
    """
    wanted = _filter_in(person_id, capacity)
    found = read.inbox.counts({TaskList.MINE: PART_LIMIT, TaskList.TAKEABLE: PART_LIMIT}, wanted)
    by_name = read.inbox.count(TaskList.MINE, replace(wanted, groups=frozenset())) if found[TaskList.MINE] else 0
    signing = [which for which, count in found.items() if count and signs(capacity.groups)]
    listed = (task for which in signing for task in read.inbox.page(which, wanted, limit=PART_LIMIT).items)
    barred = sum(is_barred(read, task, person_id) for task in listed)
    return max(found[TaskList.TAKEABLE] + max(found[TaskList.MINE] - by_name, 0) - barred, 0)


def _filter_in(person_id: str, capacity: Capacity) -> InboxFilter:
    return InboxFilter(person=person_id, groups=capacity.groups, withheld=withheld_keys(sight_from(capacity)))


def visible_task(read: Reading, user: SignedIn, task_id: str) -> Task:
    """Return a task that this person may see.

    It is work of the present capacity; or the person's own, in a position that they still hold; or something of a plan
    that they see and of which they have done a step.

    Raises:
        TaskNotFound: There is none, or it belongs to others; both are told alike.
    """
    task = read.tasks.get(task_id)
    if task.is_offered_to(user.person_id, user.actor.groups):
        return task
    if user.person_id in {task.assignee, task.completed_by} and task.is_offered_to(user.person_id, user.all_groups):
        return task
    about = replace(task_filter(user), task_id=task_id)
    if read.inbox.count(TaskList.WAITING, about) or read.inbox.count(TaskList.DONE, about):
        return task
    raise TaskNotFound


def readable_task(read: Reading, user: SignedIn, task_id: str) -> Task:
    """Return a task that this person may see, or that they waited for until it ended.

    Raises:
        TaskNotFound: There is none, or it belongs to others; both are told alike.
    """
    try:
        return visible_task(read, user, task_id)
    except TaskNotFound:
        task = read.tasks.get(task_id)
        if not _waited_for(read, user, task):
            raise
        return task


def _waited_for(read: Reading, user: SignedIn, task: Task) -> bool:
    """Tell whether a task that has ended stood among what a person waits for, and its plan is still theirs to see.

    The history is asked: a step that was taken back is no longer among those done, and withdraws what followed it.
    """
    key, withheld = task.business_key, withheld_from(user)
    if task.ended_at is None or not key or user.capacity is None:
        return False
    if withheld is not None:
        (keys,) = withheld.keys.subquery().c
        if read.session.scalar(select(keys).where(keys == key).limit(1), dict(withheld.values)):
            return False
    until = task.ended_at + dt.timedelta(microseconds=1)
    own = HistoryFilter(kinds=("task_completed",), actor=user.person_id, until=until, business_keys={key: ""})
    if read.history.search(own, limit=1):
        return True
    handed = read.history.search(replace(own, kinds=("task_assigned",)))
    return any(line.details.get("task") == task.id for line in handed)


def opens_task(read: Reading, user: SignedIn, task_id: str) -> bool:
    """Tell whether the page of a task opens for somebody: many see a due date and not the work."""
    try:
        readable_task(read, user, task_id)
    except TaskNotFound:
        return False
    return True
