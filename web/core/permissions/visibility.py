"""Decides which plans and tasks the user can see, for pages, lists and searches.

This depends on the user's capacity, the position in which they currently act. A `Visibility` describes the plans that
are visible from a unit. A task's business key identifies its plan.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

from flask_login import current_user
from sqlalchemy import select

from saanphaen.engine import PART_LIMIT, HistoryFilter, InboxFilter, Task, TaskList, TaskNotFound, Withheld
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.notifications.new_tasks.unsignable import is_barred_from_signing
from saanphaen.workflows.organization.requests.readers import HIDDEN_TASKS, request_of_task, takes_part
from saanphaen.workflows.organization.roles import IN_PROVINCES, find_role
from saanphaen.workflows.organization.safeguards.barred_signers import includes_signer
from saanphaen.workflows.plans.access.visibility import Visibility, withheld_keys

GUESTS = frozenset(IN_PROVINCES)
"""Units that give a province data and opinions. They see its plan, and other plans only when consulted."""


def user_visibility() -> Visibility:
    """Return the signed-in user's visibility, which determines the plans that they can see."""
    return visibility_of_user(current_user)


def visibility_of_user(user: SignedIn) -> Visibility:
    """Return a user's visibility in their current capacity. Without a capacity, nothing is visible."""
    return visibility_of_capacity(user.capacity)


def visibility_of_capacity(capacity: Capacity | None) -> Visibility:
    """Return the visibility that a capacity grants."""
    role = find_role(capacity.role) if capacity is not None else None
    if capacity is None or role is None:
        return Visibility()
    if role.level in GUESTS:
        return Visibility(province_of(capacity.unit) or "", upward=False, seat=capacity.unit)
    return Visibility(capacity.unit)


def hidden_business_keys(user: SignedIn) -> Withheld | None:
    """Return the business keys whose tasks are hidden from a user, even if the user once worked on them."""
    return withheld_keys(visibility_of_user(user))


def task_filter(user: SignedIn) -> InboxFilter:
    """Return the inbox filter for a user's current capacity. Without a capacity, the lists are empty."""
    if user.capacity is None:
        return InboxFilter(
            person="", groups=user.actor.groups, withheld=hidden_business_keys(user), hidden=HIDDEN_TASKS
        )
    return _capacity_filter(user.person_id, user.capacity)


def count_to_do(read: Reading, user: SignedIn) -> int:
    """Count the tasks in the user's inbox, which lists those of all their capacities, up to 100."""
    inbox_filter = replace(task_filter(user), groups=user.all_groups)
    return read.inbox.counts({TaskList.TO_DO: 99}, inbox_filter)[TaskList.TO_DO]


def count_work(read: Reading, person_id: str, capacity: Capacity) -> int:
    """Count the tasks that a person has or can claim in any one of their capacities. Each list is capped.

    Tasks that are assigned to the person by name appear in every capacity, so they are not counted. Neither are tasks
    that the person may not sign.
    """
    inbox_filter = _capacity_filter(person_id, capacity)
    counts = read.inbox.counts({TaskList.MINE: PART_LIMIT, TaskList.TAKEABLE: PART_LIMIT}, inbox_filter)
    by_name = read.inbox.count(TaskList.MINE, replace(inbox_filter, groups=frozenset())) if counts[TaskList.MINE] else 0
    signing_lists = [task_list for task_list, count in counts.items() if count and includes_signer(capacity.groups)]
    tasks = (
        task for task_list in signing_lists for task in read.inbox.page(task_list, inbox_filter, limit=PART_LIMIT).items
    )
    barred = sum(is_barred_from_signing(read, task, person_id) for task in tasks)
    return max(counts[TaskList.TAKEABLE] + max(counts[TaskList.MINE] - by_name, 0) - barred, 0)


def _capacity_filter(person_id: str, capacity: Capacity) -> InboxFilter:
    return InboxFilter(
        person=person_id,
        groups=capacity.groups,
        withheld=withheld_keys(visibility_of_capacity(capacity)),
        hidden=HIDDEN_TASKS,
    )


def visible_task(read: Reading, user: SignedIn, task_id: str) -> Task:
    """Return a task that this person may see.

    The tasks of a request are visible to those who take part in it. Any other task is visible if it is offered to the
    current capacity, if it is the person's own task in a position that they still hold, or if it belongs to a visible
    plan of which they have completed a step.

    Raises:
        TaskNotFound: The task does not exist or is not visible. The two cases look the same.
    """
    task = read.tasks.get(task_id)
    if request := request_of_task(read.session, task):
        if takes_part(read.session, request, user.person_id, read.now):
            return task
        raise TaskNotFound
    if task.is_offered_to(user.person_id, user.actor.groups):
        return task
    if user.person_id in {task.assignee, task.completed_by} and task.is_offered_to(user.person_id, user.all_groups):
        return task
    inbox_filter = replace(task_filter(user), task_id=task_id)
    if read.inbox.count(TaskList.WAITING, inbox_filter) or read.inbox.count(TaskList.DONE, inbox_filter):
        return task
    raise TaskNotFound


def readable_task(read: Reading, user: SignedIn, task_id: str) -> Task:
    """Return a task that this person may see, or that they waited for until it ended.

    Raises:
        TaskNotFound: The task does not exist or is not visible. The two cases look the same.
    """
    try:
        return visible_task(read, user, task_id)
    except TaskNotFound:
        task = read.tasks.get(task_id)
        if request_of_task(read.session, task) or not _waited_for(read, user, task):
            raise
        return task


def _waited_for(read: Reading, user: SignedIn, task: Task) -> bool:
    """Return whether an ended task was in the user's waiting list, and its plan is still visible to them.

    This searches the history, because undoing a step removes it from the completed tasks and withdraws the tasks that
    followed it.
    """
    key = task.business_key
    withheld = hidden_business_keys(user)
    if task.ended_at is None or not key or user.capacity is None:
        return False
    if withheld is not None:
        # `withheld` holds an SQL query for the hidden business keys, and the query's parameters.
        (keys,) = withheld.keys.subquery().c
        if read.session.scalar(select(keys).where(keys == key).limit(1), dict(withheld.values)):
            return False
    until = task.ended_at + dt.timedelta(microseconds=1)
    completed_by_user = HistoryFilter(
        kinds=("task_completed",), actor=user.person_id, until=until, business_keys={key: ""}
    )
    if read.history.search(completed_by_user, limit=1):
        return True
    assignments = read.history.search(replace(completed_by_user, kinds=("task_assigned",)))
    return any(entry.details.get("task") == task.id for entry in assignments)


def is_own_task(user: SignedIn, task: Task) -> bool:
    """Return whether a user holds a task, has completed it, or is offered it in any of their positions."""
    return user.person_id in {task.assignee, task.completed_by} or task.is_offered_to(user.person_id, user.all_groups)


def is_waiting_agency(user: SignedIn, task: Task) -> bool:
    """Return whether the user works for an agency or another of the `GUESTS`, and only waits for a task.

    The cases of several agencies can share a business key, so waiting gives no right to the task's content.
    """
    return not is_own_task(user, task) and bool(visibility_of_user(user).seat)


def may_open_task(read: Reading, user: SignedIn, task_id: str) -> bool:
    """Return whether a user may open a task's page. Many users can see its due date but not the task."""
    try:
        readable_task(read, user, task_id)
    except TaskNotFound:
        return False
    return True
