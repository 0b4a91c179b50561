"""Decides who takes part in the conversation on a task, and who reads each note.

A note stays on its writer's side. The task's side consists of its holders, their superiors within the same body, those
who can give it more time, and the staff of that body who wait for it. Everybody else who waits for the task or oversees
its unit is on the side of their own office, and reaches the task's side only by addressing a comment to it.

Each note stores the positions that had the task in its writer's body. It therefore stays in that body when the holder
moves away, or when the task is offered to another body.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import cache, partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import or_, select, text
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables, Task
from saanphaen.workflows.core import process_ids
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.places.geography import containing_units, province_of
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.organization.people_search import Among, Others
from saanphaen.workflows.organization.positions.capacities import Directory, split_capacity
from saanphaen.workflows.organization.requests.readers import is_hidden_from, request_of_task, takes_part
from saanphaen.workflows.organization.roles import READ_ONLY_ROLES, split_group, superiors_of, unit_of
from saanphaen.workflows.organization.supervision import (
    body_of,
    is_local,
    is_outside_office,
    planners_for,
    responsible_positions,
    supervisors_of,
    time_granters_of,
)

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

TASK_SIDE: Final = "task"
TASKS: Final = EngineTables.tasks
IS_COMPLETED: Final = text("state = 'completed'")  # A literal, so that the partial indexes apply.
_HISTORY_LIMIT: Final = 200


@dataclass(frozen=True, slots=True)
class Participant:
    """A person's place in one task's conversation. They write on the first of `sides`, and cannot without one."""

    person: str
    positions: frozenset[str]
    sides: tuple[str, ...]
    # Whether the person is on the task's side while the given positions have the task.
    is_on_side_of: Callable[[tuple[str, ...]], bool]
    is_holder: bool = False
    is_superior: bool = False

    @property
    def is_on_task_side(self) -> bool:
        """Whether the person reads what the task's holder writes."""
        return TASK_SIDE in self.sides

    def may_read(self, note: CaseNote) -> bool:
        """Return whether the person may read a note of this task."""
        if note.kind in {NoteKind.QUESTION, NoteKind.ANSWER}:
            return self.person in {note.author, note.addressee}
        offices = {note.side, note.shared_with} - {TASK_SIDE}
        return not offices.isdisjoint(self.sides) or self.is_asked_to_decide(note) or self.reads_on_task_side(note)

    def reads_on_task_side(self, note: CaseNote) -> bool:
        """Return whether a note went to the task's side, and the person wrote it there or belongs to that side."""
        if note.side == TASK_SIDE and note.author == self.person and self.positions:
            return True
        responsible = tuple(filter(None, note.responsible.split(",")))
        return TASK_SIDE in {note.side, note.shared_with} and self.is_on_side_of(responsible)

    def is_asked_to_decide(self, note: CaseNote) -> bool:
        """Return whether a request for time went to one of the person's positions."""
        return not self.positions.isdisjoint(note.deciders.split(","))


def may_withdraw(person: str, note: CaseNote) -> bool:
    """Return whether a person wrote this note and may withdraw it. Notes about time and returns of work stay."""
    return note.author == person and note.kind in {
        NoteKind.COMMENT,
        NoteKind.QUESTION,
        NoteKind.ANSWER,
        NoteKind.RETURN_REQUEST,
    }


def may_read_content(person: str, note: CaseNote) -> bool:
    """Return whether a reader of a note gets its text and files. After a withdrawal, only its author does."""
    return note.author == person or not note.is_withdrawn


def participant_in(read: UnitOfWork, task: Task, person: str, positions: Collection[str]) -> Participant:
    """Return the place of a person who works in `positions`. Auditors take no part.

    Somebody who may not read the task's request reads only the questions and requests for time that are sent to them.
    """
    held = frozenset(position for position in positions if split_group(position)[0] not in READ_ONLY_ROLES)
    if not held or is_hidden_from(read.session, task, person, read.now):
        return Participant(person, held, (), lambda _responsible: False)
    responsible = responsible_positions(read.session, task, read.now)
    offices = tuple(sorted({office_of(position) for position in held}))
    is_on_side_of = cache(partial(_is_on_task_side, read, task, person, held))
    if is_on_side_of(responsible):
        is_holder = task.is_offered_to(person, held) and task.assignee in {None, person}
        is_superior = not held.isdisjoint(supervisors_of(responsible))
        return Participant(person, held, (TASK_SIDE, *offices), is_on_side_of, is_holder, is_superior)
    oversees = any(split_group(position)[1] in containing_units(unit_of(responsible)) for position in held)
    return Participant(person, held, offices if oversees or _waits_for(read, task, person) else (), is_on_side_of)


def _is_on_task_side(
    read: UnitOfWork, task: Task, person: str, held: frozenset[str], responsible: tuple[str, ...]
) -> bool:
    bodies = {body_of(position) for position in responsible}
    offered = held.intersection(task.candidate_groups)
    is_named = not offered and task.is_offered_to(person, held)
    if is_named or not bodies.isdisjoint(map(body_of, offered)):
        return True
    if held & supervisors_of(responsible) or held & _granters_for(read, task, responsible):
        return True
    is_staff = not bodies.isdisjoint(map(office_of, held))
    return is_staff and _waits_for(read, task, person)


def _waits_for(read: UnitOfWork, task: Task, person: str) -> bool:
    if request := request_of_task(read.session, task):
        return takes_part(read.session, request, person, read.now)
    return _has_worked_on_case(read.session, person, task.instance_id, task.business_key)


def responsible_for_note(uow: UnitOfWork, task: Task) -> tuple[str, ...]:
    """Return the positions that have a task in the actor's body, or all of them if the actor writes from outside."""
    responsible = responsible_positions(uow.session, task, uow.now)
    bodies = {body_of(position) for position in Directory().groups_of(uow.session, uow.actor, uow.now)}
    return tuple(position for position in responsible if body_of(position) in bodies) or responsible


def office_of(position: str) -> str:
    """Return the side of a position's own office. Each agency and partner in a province has its own."""
    return split_group(position)[1] if is_outside_office(position) else body_of(position)


def are_colleagues(asker: str, other: str) -> bool:
    """Return whether one position may ask another. Invited organisations ask only their own people."""
    if _is_invited(asker):
        return office_of(asker) == office_of(other)
    return body_of(asker) == body_of(other)


def colleagues_of(person: str, position: str) -> Among:
    """Return the criteria of a search for the people whom a person can ask.

    An agency sees its own people and the provincial office. It finds others only by full name or email address, so
    that a task's pages do not name the other partners.
    """
    unit = split_group(position)[1]
    if not is_local(position):
        return Among(groups=(position, body_of(position)), without=(person,))
    province = None if _is_invited(position) else province_of(unit)
    if province and is_outside_office(position):
        return Among(units=(unit, province), others=Others.BY_NAME, without=(person,))
    return Among(units=(unit,), areas=(province,) if province else (), without=(person,))


def _is_invited(position: str) -> bool:
    return is_outside_office(position) and not superiors_of(position)[1:]


def local_granters(read: UnitOfWork, task: Task) -> frozenset[str]:
    """Return the positions that can give a task time. In a custom process, planners must have done one of its steps."""
    return _granters_for(read, task, responsible_positions(read.session, task, read.now))


def _granters_for(read: UnitOfWork, task: Task, responsible: tuple[str, ...]) -> frozenset[str]:
    granters = time_granters_of(responsible)
    planners = planners_for(responsible)
    if planners and task.process_id not in process_ids.SHIPPED and is_custom_case(task.process_id, task.business_key):
        return granters - (planners - _positions_that_worked(read.session, read, task.instance_id))
    return granters


@once_per_reading
def _positions_that_worked(_session: Session, read: UnitOfWork, instance_id: str) -> frozenset[str]:
    entries = read.history.latest(instance_id, limit=_HISTORY_LIMIT, kinds=("task_completed",))
    return frozenset(split_capacity(entry.capacity)[0] for entry in entries)


@once_per_reading
def _has_worked_on_case(session: Session, person: str, instance_id: str, business_key: str | None) -> bool:
    same_case = TASKS.c.instance_id == int(instance_id)
    if business_key:
        same_case = or_(same_case, TASKS.c.business_key == business_key)
    completed = select(TASKS.c.id).where(IS_COMPLETED, TASKS.c.completed_by == person, same_case)
    return session.scalar(completed.limit(1)) is not None
