"""Finds who has an open task now and since when, so that nobody is blamed for the days before it reached them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.organization.directory.position_holders import CachedPositions
from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment, covers
from saanphaen.workflows.organization.requests.exclusions import excluded_people

if TYPE_CHECKING:
    from saanphaen.engine import HistoryEntry, Task, UnitOfWork

_MIGRATIONS: Final = ("instance_migrated", "migration_undone")
_HANDOVERS: Final = ("task_released", "task_reopened", "task_offered", *_MIGRATIONS)
_MAX_ENTRIES: Final = 500


class TaskHolder(NamedTuple):
    """Somebody who has a task or may claim it. `position` is empty if the task names them personally."""

    person: str
    position: str
    since: dt.datetime


def present_holders(read: UnitOfWork, task: Task, positions: CachedPositions) -> list[TaskHolder]:
    """Return a task's assignee, or else the people who may claim it, those who have had it longest first."""
    history = read.history.latest(task.instance_id, limit=_MAX_ENTRIES, kinds=_HANDOVERS)
    position_of = {
        holder.person: group for group in reversed(task.candidate_groups) for holder in positions.holders_of(group)
    }
    if task.assignee:
        position = position_of.get(task.assignee, "")
        arrivals = _arrivals(task, history, task.assignee, position)
        return [TaskHolder(task.assignee, position, max(task.claimed_at or task.created_at, *arrivals))]
    excluded = excluded_people(read.session, task)
    candidates = dict.fromkeys(task.candidate_users, task.created_at)
    for group in task.candidate_groups:
        people = {holder.person for holder in positions.holders_of(group) if holder.person not in excluded}
        for person, since in _in_position_since(read, group, frozenset(people)).items():
            candidates.setdefault(person, since)
    holders = []
    for person, since in candidates.items():
        if person not in excluded:
            position = position_of.get(person, "")
            earlier = (
                *_arrivals(task, history, person, position),
                *_returns_from_absence(read.session, person, read.now),
            )
            holders.append(TaskHolder(person, position, max(since, *earlier)))
    return sorted(holders, key=lambda holder: holder.since)


def _arrivals(task: Task, history: Sequence[HistoryEntry], person: str, position: str) -> Iterator[dt.datetime]:
    """Yield the moments at which a task opened, or reached a person anew."""
    yield task.created_at
    for entry in history:
        if entry.kind in _MIGRATIONS:
            passed_to = entry.details.get("passed_to")
            if isinstance(passed_to, Mapping) and not {person, position}.isdisjoint(passed_to.get(task.id, ())):
                yield entry.at
        elif entry.details.get("task") == task.id:
            offered_to = entry.details.get("groups")
            if not isinstance(offered_to, Collection) or position in offered_to:
                yield entry.at


def _in_position_since(read: UnitOfWork, position: str, people: frozenset[str]) -> dict[str, dt.datetime]:
    """Return since when each of these people answers for a position's work.

    People with an acting order answer for it only while no holder is present, even if their order is older.
    """
    if appointed := _term_starts(read.session, read.now, PositionAppointment, position, people):
        return appointed
    appointments = read.session.scalars(select(PositionAppointment).filter_by(position=position)).all()
    departures = [term.valid_to for term in appointments if term.valid_to and term.valid_to <= read.now]
    holders = {term.person_id for term in appointments if term.valid_to is None or term.valid_to > read.now}
    absences = read.session.scalars(select(Absence).where(Absence.person_id.in_(holders), covers(Absence, read.now)))
    left_at = [*departures, *(max(absence.valid_from, absence.recorded_at) for absence in absences)]
    acting = _term_starts(read.session, read.now, ActingOrder, position, people)
    return {person: max([start, *left_at]) for person, start in acting.items()}


@once_per_reading
def _term_starts(
    session: Session,
    now: dt.datetime,
    table: type[PositionAppointment | ActingOrder],
    position: str,
    people: frozenset[str],
) -> dict[str, dt.datetime]:
    """Return when people's present terms began. A backdated term gave no access before it was recorded."""
    terms = select(table.person_id, table.valid_from, table.recorded_at).where(
        table.position == position, table.person_id.in_(people), covers(table, now)
    )
    starts: dict[str, dt.datetime] = {}
    for person, valid_from, recorded_at in session.execute(terms.order_by(table.valid_from)):
        starts.setdefault(person, max(valid_from, recorded_at))
    return starts


@once_per_reading
def _returns_from_absence(session: Session, person: str, now: dt.datetime) -> list[dt.datetime]:
    has_ended = (Absence.valid_to <= now) & (Absence.valid_to > Absence.valid_from)
    ends = session.scalars(select(Absence.valid_to).where(Absence.person_id == person, has_ended))
    return [end for end in ends if end is not None]
