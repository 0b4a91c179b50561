"""Notifies assignees, and candidates who knew of a task, that it is no longer theirs.

If somebody withdraws a case, the people who completed its earlier tasks are notified too.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import SYSTEM, HistoryEntry, HistoryFilter, TaskFilter, TaskState
from saanphaen.workflows.core.process_ids import CLOSE_INTAKE_STEP
from saanphaen.workflows.notifications.kinds import MessageKind, TaskRemoval
from saanphaen.workflows.notifications.messages import Notice
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import HAS_REACHED_RECIPIENT
from saanphaen.workflows.notifications.new_tasks.facts import new_task_key
from saanphaen.workflows.notifications.new_tasks.office_requests import answers_call
from saanphaen.workflows.organization.instance_trees import WITHDRAWN_AUDIT_KIND
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.organization.safeguards.excluded_people import has_rounds

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

RemovedTask = tuple[Row[Any], "Task", Mapping[str, str]]
"""The event, its task, and the task's candidates with their candidate groups."""

_NOTIFICATION: Final = Notification.__table__.c
_RESULT_KINDS: Final = (str(MessageKind.PLAN_RESULT), str(MessageKind.LEFT_OUT), str(MessageKind.PLAN_PART))
# The event that closes the intake of plans for national review once all plans are in.
_ALL_HERE: Final = "all_here"
_MAX_ENTRIES_PER_ACTION: Final = 1_000


def build_removal_notices(
    uow: UnitOfWork,
    removals: Sequence[RemovedTask],
    *,
    given_new_tasks: Collection[tuple[str, dt.datetime]],
    reopenings: Collection[tuple[str, dt.datetime]],
) -> list[Notice]:
    """Return one notice per person for all tasks that one action removed from them.

    People who learn of the same action through its result or a new task are skipped. `given_new_tasks` holds the latter
    as pairs of person and time. `reopenings` holds, in the same way, who took a task back. All candidates are told of
    that, because they may have read the work without opening its notification. The same holds for a step that all
    of several roles answer, for a withdrawn case, and for a call that closes before an office has answered.
    """
    withdrawals = _case_withdrawals(uow, removals)
    by_action: dict[tuple[str, dt.datetime, str], list[RemovedTask]] = {}
    for person, removal in _affected_people(uow.session, removals, reopenings, withdrawals):
        event, _task, _candidates = removal
        by_action.setdefault((person, event.at, event.actor), []).append(removal)
    already_informed = {*given_new_tasks, *_notified_of_results(uow.session, by_action)}
    notices = [
        _notice(uow, person, group, withdrawals)
        for (person, at, _actor), group in by_action.items()
        if (person, at) not in already_informed
    ]
    informed = already_informed | {(person, at) for person, at, _actor in by_action}
    return [*notices, *_notices_of_earlier_work(uow, removals, withdrawals, informed)]


def _notices_of_earlier_work(
    uow: UnitOfWork,
    removals: Sequence[RemovedTask],
    withdrawals: Mapping[str, HistoryEntry],
    informed: Collection[tuple[str, dt.datetime]],
) -> Iterator[Notice]:
    """Yield a notice for each person who completed a task of a withdrawn case and does not yet know of its end."""
    entries = {task.instance_id: withdrawals[task.id] for _event, task, _people in removals if task.id in withdrawals}
    if not entries:
        return
    # The cases of one planning cycle share their root, and each plan has its own business key.
    cases = {(case.root_id, case.business_key): entries[case.id] for case in uow.instances.get_many(entries).values()}
    for (root_id, business_key), withdrawal in cases.items():
        criteria = TaskFilter(root_id=root_id, business_key=business_key, state=TaskState.COMPLETED)
        tasks = {task.completed_by: task for task in uow.tasks.find(criteria, limit=_MAX_ENTRIES_PER_ACTION)}
        for person, task in tasks.items():
            if person and person not in {withdrawal.actor, SYSTEM.id} and (person, withdrawal.at) not in informed:
                yield Notice(
                    person_id=person,
                    kind=MessageKind.TAKEN_BACK,
                    key=f"withdrawn:{root_id}:{withdrawal.at.isoformat()}",
                    facts={
                        "task_id": task.id,
                        "name": task.name,
                        "process_id": task.process_id,
                        "business_key": business_key,
                        "group": next(iter(task.candidate_groups), ""),
                        "how": TaskRemoval.CASE_WITHDRAWN,
                        "reason": withdrawal.details["reason"],
                    },
                )


def _case_withdrawals(uow: UnitOfWork, removals: Sequence[RemovedTask]) -> dict[str, HistoryEntry]:
    """Return, by task ID, the audit entry of the person for whom the system cancelled the task's case."""
    tasks = [task for event, task, _people in removals if event.actor == SYSTEM.id]
    if not tasks:
        return {}
    entries = uow.history.latest_of({task.instance_id for task in tasks}, kinds=(WITHDRAWN_AUDIT_KIND,))
    return {task.id: entry for task in tasks if (entry := entries.get(task.instance_id)) and entry.at == task.ended_at}


def _affected_people(
    session: Session,
    removals: Sequence[RemovedTask],
    reopenings: Collection[tuple[str, dt.datetime]],
    withdrawals: Mapping[str, HistoryEntry],
) -> Iterator[tuple[str, RemovedTask]]:
    """Yield each person who lost a task, unless they caused that or the task has been restored."""
    aware = _aware_candidates(session, removals)
    for removal in removals:
        event, task, people = removal
        detail = json.loads(event.detail)
        is_restored = (
            task.state is not TaskState.CANCELLED
            if detail["how"] == TaskRemoval.WITHDRAWN
            else task.assignee == detail["from"]
        )
        withdrawal = withdrawals.get(task.id)
        actor = withdrawal.actor if withdrawal else event.actor
        is_withdrawn = withdrawal is not None or (event.actor, event.at) in reopenings
        # Recording earlier work opens and closes a call in one transaction, so no office was asked.
        is_call = task.created_at != task.ended_at and answers_call(task.process_id, task.candidate_groups)
        concerns_all = is_withdrawn or is_call or has_rounds(engine.element_of(session, task))
        excluded = excluded_people(session, task)
        affected = (
            [detail["from"]]
            if detail["from"]
            else [
                person
                for person in people
                if person not in excluded and (concerns_all or (person, new_task_key(task.id)) in aware)
            ]
        )
        yield from ((person, removal) for person in affected if person != actor and not is_restored)


def _aware_candidates(session: Session, removals: Sequence[RemovedTask]) -> set[tuple[str, str]]:
    """Return the person and key of each notification of these tasks that was read or sent."""
    query = select(_NOTIFICATION.person_id, _NOTIFICATION.key).where(
        _NOTIFICATION.person_id.in_({person for _event, _task, people in removals for person in people}),
        _NOTIFICATION.key.in_({new_task_key(task.id) for _event, task, _people in removals}),
        HAS_REACHED_RECIPIENT,
    )
    return {(person, key) for person, key in session.execute(query)}


def _notified_of_results(
    session: Session, actions: Collection[tuple[str, dt.datetime, str]]
) -> set[tuple[str, dt.datetime]]:
    if not actions:
        return set()
    query = select(_NOTIFICATION.person_id, _NOTIFICATION.created_at).where(
        _NOTIFICATION.person_id.in_({action[0] for action in actions}),
        _NOTIFICATION.read_at.is_(None),
        _NOTIFICATION.created_at.in_({action[1] for action in actions}),
        _NOTIFICATION.kind.in_(_RESULT_KINDS),
    )
    return {(person, at) for person, at in session.execute(query)}


def _intake_closed_automatically(uow: UnitOfWork, task: Task) -> bool:
    """Return whether the task closes the national intake and ended because no plan was missing."""
    if (task.process_id, task.element_id) != CLOSE_INTAKE_STEP or task.ended_at is None:
        return False
    until = task.ended_at + dt.timedelta(microseconds=1)
    criteria = HistoryFilter(kinds=("message_received",), since=task.ended_at, until=until)
    entries = uow.history.search(criteria, limit=_MAX_ENTRIES_PER_ACTION)
    return any((entry.instance_id, entry.element_id) == (task.instance_id, _ALL_HERE) for entry in entries)


def _notice(
    uow: UnitOfWork, person: str, removals: Sequence[RemovedTask], withdrawals: Mapping[str, HistoryEntry]
) -> Notice:
    event, task, people = removals[0]
    detail = json.loads(event.detail)
    reason = withdrawals[task.id].details["reason"] if task.id in withdrawals else detail["reason"]
    is_all_in = len(removals) == 1 and _intake_closed_automatically(uow, task)
    is_news = reason or is_all_in or any(map(_may_have_started, removals))
    return Notice(
        person_id=person,
        kind=MessageKind.TAKEN_BACK,
        key=f"lost:{task.id}:{event.at.isoformat()}",
        facts={
            "task_id": task.id,
            "name": task.name,
            "process_id": task.process_id,
            "business_key": task.business_key,
            "group": people.get(person, ""),
            "count": len(removals),
            "how": detail["how"],
            "reason": reason,
            "all_in": is_all_in,
            **({} if is_news else {"unstarted": True}),
        },
    )


def _may_have_started(removal: RemovedTask) -> bool:
    """Return whether the task was assigned, or is part of a call, on which an office works without claiming it."""
    event, task, _people = removal
    return bool(json.loads(event.detail)["from"]) or answers_call(task.process_id, task.candidate_groups)
