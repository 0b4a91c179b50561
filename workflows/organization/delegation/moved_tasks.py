"""Moves an absent person's tasks to their substitute, and returns the open ones afterwards.

A `MovedTask` row names the absence that moved a task. The absent person is the task's owner. The row counts only while
the task is as the absence left it, so a task that somebody has since claimed, released or reassigned does not return.

`place_task` holds the whole rule. The job and the listener only say when to apply it. If a person has
many tasks, most of them wait for the job in the queue of `pending_moves.py`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import CompoundSelect, func, or_, select, union_all
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Actor, InstanceNotActive, Prepared, TaskNotActive, TaskNotFound
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.organization.delegation.absences import (
    absence_at,
    orders_for_absences,
    period_cut_from_absence,
    positions_held_by,
)
from saanphaen.workflows.organization.delegation.pending_moves import (
    MOVES_PER_TRANSACTION,
    drop_moves,
    queue_moves,
    take_moves,
)
from saanphaen.workflows.organization.models import (
    END_NOT_PROCESSED,
    HANDOVER_PENDING,
    RETURN_PENDING,
    Absence,
    ActingOrder,
    MovedTask,
    PendingMove,
    PositionAppointment,
    covers,
)
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.organization.requests.readers import is_requesters_task, request_of_task

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

BACK_FROM_ABSENCE: Final = "ผู้รับผิดชอบกลับมาปฏิบัติงานแล้ว"
"""The reason that the history records for a task that returns ("its owner is back at work")."""

BATCH_SIZE: Final = 20
_PAGE: Final = 200
_MOMENTS: Final = union_all(
    select(func.min(Absence.valid_from).label("moment")).where(HANDOVER_PENDING),
    select(func.min(Absence.valid_to)).where(RETURN_PENDING),
    select(func.min(MovedTask.gap_ends_at)),
    select(func.min(PendingMove.queued_at)).where(PendingMove.absence_id.is_not(None)),
).subquery()


class AbsenceJob(ScheduledJob):
    """A scheduled job that moves tasks when an absence begins or ends."""

    next_due = Prepared(select(func.min(_MOMENTS.c.moment)))

    def run(self, uow: UnitOfWork) -> int:
        """Process a batch of absences and of tasks whose gap has ended, and return their number."""
        is_due = or_(HANDOVER_PENDING & (Absence.valid_from <= uow.now), RETURN_PENDING & (Absence.valid_to <= uow.now))
        is_unfinished = Absence.id.in_(select(PendingMove.absence_id).where(PendingMove.queued_at <= uow.now))
        # A leaver's tasks do not return before `TaskReassignmentJob` has offered them to the successor.
        has_turn = covers(Absence, uow.now) | Absence.person_id.not_in(_select_unfinished_leavers(uow.now))
        allowance = MOVES_PER_TRANSACTION
        absence_count = 0
        for condition, move in ((is_due, move_tasks_of), (is_unfinished, _move_queued_tasks)):
            query = select(Absence).where(condition, has_turn).order_by(Absence.valid_from, Absence.id)
            for absence in uow.session.scalars(query.limit(BATCH_SIZE).with_for_update(skip_locked=True)).all():
                if allowance:
                    allowance -= move(uow, absence, allowance)
                    absence_count += 1
        after_gap = select(MovedTask).where(MovedTask.gap_ends_at <= uow.now).order_by(MovedTask.gap_ends_at)
        moves = uow.session.scalars(after_gap.limit(allowance)).all()
        for moved in moves:
            moved.gap_ends_at = None
            place_task(uow, str(moved.task_id))
        uow.session.flush()
        return absence_count + len(moves)


def _select_unfinished_leavers(now: dt.datetime) -> CompoundSelect[str]:
    """Select the people with an ended appointment whose tasks have not all been reassigned."""
    holders = select(PositionAppointment.person_id)
    return union_all(
        holders.where(END_NOT_PROCESSED, PositionAppointment.valid_to <= now),
        holders.where(PositionAppointment.id.in_(select(PendingMove.appointment_id))),
    )


def follow_assignments(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Send a task that is given to an absent person on to their substitute (engine.EventListener).

    An absent person who takes a task themselves keeps it.
    """
    events = engine.events
    if isinstance(event, events.InstanceResumed):
        engine.before_commit(session, (__name__, "resumed", event.instance_id), partial(_place_all, event.instance_id))
    if not isinstance(event, events.TaskCreated | events.TaskAssigned | events.TaskReopened | events.TaskMigrated):
        return
    is_kept = isinstance(event, events.TaskMigrated) and event.previous_assignee == event.assignee
    if event.assignee and event.assignee != event.actor and not is_kept:
        reason = event.reason if isinstance(event, events.TaskAssigned) else ""
        follow_up = partial(_place_if_away, event.task_id, event.assignee, reason)
        engine.before_commit(session, (__name__, event.task_id), follow_up)


def _place_if_away(task_id: str, assignee: str, reason: str, uow: UnitOfWork) -> None:
    if absence_at(uow.session, assignee, uow.now) is not None and uow.tasks.get(task_id).assignee == assignee:
        place_task(uow, task_id, reason=reason)


def _place_all(instance_id: str, uow: UnitOfWork) -> None:
    """Catch up on the absences that began or ended while an instance was suspended."""
    for task in open_tasks(uow, engine.TaskFilter(instance_id=instance_id)):
        place_task(uow, task.id)


def move_tasks_of(uow: UnitOfWork, absence: Absence, limit: int = MOVES_PER_TRANSACTION) -> int:
    """Move the tasks for an absence that has begun or ended, including those that the person covers for others.

    This handles at most `limit` tasks, and returns their number. `AbsenceJob` handles the rest.
    """
    if absence.valid_from > uow.now:
        return 0
    is_over = absence.has_ended(uow.now)
    absence.handed_at = absence.handed_at or uow.now
    absence.returned_at = uow.now if is_over else None
    uow.session.flush()  # The lock on the absence waits for a worker that is moving its tasks.
    drop_moves(uow.session, PendingMove.absence_id == absence.id)
    assigned = [task.id for task in tasks_assigned_to(uow, absence.person_id)]
    moved = moved_task_ids(uow.session, _people_covered_through(uow.session, absence.person_id, uow.now))
    queue_moves(uow, moved if is_over else assigned, absence_id=absence.id)
    for order in orders_for_absences(uow.session, [absence.id]) if is_over else ():
        if order.settled_at is None:
            claimed = {task.id for task in tasks_assigned_to(uow, order.person_id, position=order.position)}
            queue_moves(uow, sorted(claimed.difference(moved), key=int), absence_id=absence.id, order_id=order.id)
    queue_moves(uow, assigned if is_over else moved, absence_id=absence.id)
    return _move_queued_tasks(uow, absence, limit)


def _move_queued_tasks(uow: UnitOfWork, absence: Absence, limit: int) -> int:
    entries = take_moves(uow, PendingMove.absence_id == absence.id, limit)
    for entry in entries:
        task = hold_if_open(uow, str(entry.task_id))
        if task is None:
            continue
        if entry.order_id is not None:
            adopt_if_claimed_by_order(uow, task, uow.session.get_one(ActingOrder, entry.order_id))
        _place(uow, task)
    return len(entries)


def adopt_if_claimed_by_order(uow: UnitOfWork, task: Task, order: ActingOrder) -> None:
    """Treat a task that a substitute took on under an absence's order, which has ended, as the absent person's work."""
    if order.absence_id is None or not order.has_ended(uow.now) or task.assignee != order.person_id:
        return
    if find_move(uow, task) or set(positions_held_by(uow.session, order.person_id, uow.now)) & {*task.candidate_groups}:
        return
    is_from_order = task.claimed_at is not None and order.valid_from <= task.claimed_at < (order.valid_to or uow.now)
    if is_from_order or not _may_take(uow, task, order.person_id):
        record_move(uow.session, task, order.absence_id)


def hold_if_open(uow: UnitOfWork, task_id: str) -> Task | None:
    """Lock and return a task. If it has ended or was purged, forget its move and return None."""
    try:
        return uow.tasks.hold(task_id)
    except (TaskNotActive, TaskNotFound):
        _forget_move(uow.session, task_id)
        return None


def place_task(uow: UnitOfWork, task_id: str, *, reason: str = "") -> None:
    """Give a task to its owner or, while they are away, to the nearest substitute who is at work and may do it.

    If there is none, the task is released, or stays with its owner if nobody else could claim it. A requester keeps the
    task in which they write a personal request. The tasks of a suspended instance wait until it resumes.
    """
    if (task := hold_if_open(uow, task_id)) is not None:
        _place(uow, task, reason)


def _place(uow: UnitOfWork, task: Task, reason: str = "") -> None:
    with uow.as_system(), suppress(InstanceNotActive):
        move = find_move(uow, task)
        owner = uow.session.get_one(Absence, move.absence_id).person_id if move else task.assignee
        absence = absence_at(uow.session, owner, uow.now) if owner else None
        if absence is not None and not is_personal_task(uow.session, task):
            task = _give(uow, task, _find_substitute(uow, task, absence), reason or absence.reason)
            gap = period_cut_from_absence(uow.session, absence) if absence.has_ended(uow.now) else None
            record_move(uow.session, task, absence.id).gap_ends_at = gap[1] if gap else None
            return
        if move and owner and _may_take(uow, task, owner):
            _give(uow, task, owner, BACK_FROM_ABSENCE)
        elif move and task.assignee and task.candidate_groups and not _may_take(uow, task, task.assignee):
            uow.tasks.release(task.id)
        _forget_move(uow.session, task.id)


def is_personal_task(session: Session, task: Task) -> bool:
    """Return whether a task is the one in which its assignee writes or corrects their own personal request."""
    request = request_of_task(session, task)
    is_own_request = request is not None and request.is_personal and request.requester == task.assignee
    return is_own_request and is_requesters_task(session, task.id)


def _find_substitute(uow: UnitOfWork, task: Task, absence: Absence) -> str | None:
    """Return who gets an absent person's task, or None if it is to be released.

    A task that has no candidates goes only to the substitute whom its owner named.
    """
    has_candidates = bool(task.candidate_groups or task.candidate_users)
    passed = {absence.person_id}
    link: Absence | None = absence
    while link is not None and not link.has_ended(uow.now) and link.substitute_id not in passed:
        substitute = link.substitute_id
        passed.add(substitute)
        link = absence_at(uow.session, substitute, uow.now)
        if link is None and _may_take(uow, task, substitute):
            return substitute
        if not has_candidates:
            break
    return None if has_candidates else absence.person_id


def _may_take(uow: UnitOfWork, task: Task, person: str) -> bool:
    """Return whether the policy would let a person do a task if it were given to them."""
    is_allowed = uow.tasks.refusal("claim", replace(task, assignee=person), Actor(person)) is None
    return is_allowed and person not in excluded_people(uow.session, task)


def _give(uow: UnitOfWork, task: Task, person: str | None, reason: str) -> Task:
    if person == task.assignee:
        return task
    return uow.tasks.release(task.id) if person is None else uow.tasks.assign(task.id, person, reason=reason)


def find_move(uow: UnitOfWork, task: Task) -> MovedTask | None:
    """Return the record that an absence moved a task, unless somebody has changed its assignee since."""
    move = uow.session.get(MovedTask, int(task.id))
    return move if move and (move.assignee, move.claimed_at) == (task.assignee, task.claimed_at) else None


def record_move(session: Session, task: Task, absence_id: int) -> MovedTask:
    """Record that a task is where it is because of an absence."""
    move = MovedTask(task_id=int(task.id), absence_id=absence_id, assignee=task.assignee, claimed_at=task.claimed_at)
    move = session.merge(move)
    session.flush()
    return move


def _forget_move(session: Session, task_id: str) -> None:
    if (move := session.get(MovedTask, int(task_id))) is not None:
        session.delete(move)
        session.flush()


def moved_task_ids(session: Session, owners: Sequence[str]) -> list[str]:
    """Return the tasks that these people's absences moved. Some may have ended or changed hands since."""
    query = select(MovedTask.task_id).join(Absence, Absence.id == MovedTask.absence_id)
    return list(map(str, session.scalars(query.where(Absence.person_id.in_(owners)).order_by(MovedTask.task_id))))


def _people_covered_through(session: Session, person: str, now: dt.datetime) -> list[str]:
    """Return a person, the absent people whom they cover, those whom these cover, and so on."""
    people = [person]
    for substitute in people:
        covered = select(Absence.person_id).where(Absence.substitute_id == substitute, covers(Absence, now))
        people.extend([absent for absent in session.scalars(covered) if absent not in people])
    return people


def tasks_assigned_to(uow: UnitOfWork, person: str, *, position: str | None = None) -> Iterator[Task]:
    """Yield a person's open tasks, optionally only those of one position."""
    return open_tasks(uow, engine.TaskFilter(assignee=person, candidate_groups=[position] if position else None))


def open_tasks(uow: UnitOfWork, criteria: engine.TaskFilter) -> Iterator[Task]:
    """Yield the open tasks that match a filter. They are read in batches."""
    last_task: Task | None = None
    while batch := uow.tasks.find(criteria, limit=_PAGE, after=last_task):
        yield from batch
        last_task = batch[-1]
