"""Keeps inboxes and notifications in step with the people whom a diagram excludes from its tasks."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import select, tuple_
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.notifications.models import UNREAD_NEW_TASK, Notification
from saanphaen.workflows.notifications.muting import Outdated, dismiss_notifications
from saanphaen.workflows.notifications.new_tasks.unsignable import notify_unsignable_tasks
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.safeguards.excluded_people import (
    excluded_by_diagram,
    has_exclusions,
    round_task_ids,
)

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_MAX_TASKS: Final = 1_000


def track_exclusions(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Refresh an instance's exclusions before the commit, if an event may have changed them (engine.EventListener)."""
    if isinstance(event, engine.events.TaskEvent):
        if not has_exclusions(engine.process_of(session, event).elements.get(event.element_id)):
            return
    elif not isinstance(event, engine.events.InstanceMigrated):
        return
    elif not any(map(has_exclusions, engine.process_of(session, event).elements.values())):
        engine.set_excluded_users(session, event.instance_id, ())
        return
    engine.before_commit(session, (__name__, event.instance_id), partial(_refresh, event.instance_id))


def _refresh(instance_id: str, uow: UnitOfWork) -> None:
    session = uow.session
    open_tasks = uow.tasks.open_in(instance_id, limit=_MAX_TASKS)
    tasks = [_release_if_excluded(uow, task) for task in open_tasks if has_exclusions(engine.element_of(session, task))]
    exclusions = [(task, person) for task in tasks for person in excluded_by_diagram(session, task)]
    engine.set_excluded_users(session, instance_id, [*exclusions, *_duplicate_offers(uow, tasks)])
    if not exclusions:
        return
    pairs = [(int(task.id), person) for task, person in exclusions]
    outdated = select(Notification.id).where(
        tuple_(Notification.task_id, Notification.person_id).in_(pairs), UNREAD_NEW_TASK
    )
    dismiss_notifications(session, outdated, reason=Outdated.WITH_OTHERS, now=uow.now)
    notify_unsignable_tasks(uow, tasks)


def _duplicate_offers(uow: UnitOfWork, tasks: Sequence[Task]) -> Iterator[tuple[Task, str]]:
    """Yield the tasks to omit from each person's inbox, so that it has only one of a round's unclaimed tasks.

    The candidates get the tasks in turn, so that two deputies do not work on the same one. They may still do any of
    them. Somebody who is appointed later sees them all until one changes.
    """
    rounds: dict[str, list[Task]] = {}
    for task in tasks:
        if not task.assignee and (round_ids := round_task_ids(uow.session, task)):
            rounds.setdefault(round_ids[0], []).append(task)
    for round_tasks in (unclaimed for unclaimed in rounds.values() if len(unclaimed) > 1):
        offers = Counter[str]()
        # People with only one possible task go first, so that the others fill the gaps.
        for person, possible in sorted(_tasks_by_candidate(uow, round_tasks).items(), key=lambda pair: len(pair[1])):
            offered = min(possible, key=lambda task: offers[task.id])
            offers[offered.id] += 1
            yield from ((task, person) for task in possible if task is not offered)


def _tasks_by_candidate(uow: UnitOfWork, round_tasks: Sequence[Task]) -> dict[str, list[Task]]:
    """Return the tasks of a round that each person may take, with substitutes after the appointed holders."""
    excluded = excluded_by_diagram(uow.session, round_tasks[0])
    groups = sorted({group for task in round_tasks for group in task.candidate_groups})
    positions: dict[str, set[str]] = {}
    for holder in sorted(holders_of_any(uow.session, groups, uow.now), key=lambda holder: holder.order is not None):
        positions.setdefault(holder.person, set()).add(holder.position)
    return {
        person: [task for task in round_tasks if not held.isdisjoint(task.candidate_groups)]
        for person, held in positions.items()
        if person not in excluded
    }


def _release_if_excluded(uow: UnitOfWork, task: Task) -> Task:
    """Release a task that a migration, an escalation or the diagram has left with an excluded person."""
    if task.assignee and task.assignee in excluded_by_diagram(uow.session, task):
        with uow.as_system(), suppress(engine.InstanceNotActive):
            return uow.tasks.release(task.id)
    return task
