"""Records from the history which tasks a running absence has moved, so that they return when it ends."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import SYSTEM, HistoryEntry, HistoryFilter
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.organization.delegation.absences import absence_at, absences_of
from saanphaen.workflows.organization.delegation.moved_tasks import find_move, record_move
from saanphaen.workflows.organization.models import RETURN_PENDING, Absence

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_MOVES: Final = ("task_assigned", "task_released")
_PAGE: Final = 500


def _begun_absences(read: UnitOfWork) -> Iterable[int]:
    return read.session.scalars(select(Absence.id).where(RETURN_PENDING, Absence.handed_at.is_not(None)))


def _record_moves(uow: UnitOfWork, absence_id: int, _installation: Installation) -> None:
    """Close an absence that is over. Of a running one, record the tasks that no person has moved since."""
    absence = uow.session.get_one(Absence, absence_id)
    if absence_at(uow.session, absence.person_id, uow.now) is not absence:
        if absence.valid_to is not None and absence.valid_to <= uow.now:
            absence.returned_at = absence.valid_to
        return
    for start in _handovers(uow, absence):
        for entry in _moves_at(uow, start):
            loser = entry.details.get("previous" if entry.kind == "task_assigned" else "assignee")
            if loser != absence.person_id:
                continue
            task = uow.tasks.get(str(entry.details["task"]))
            if task.ended_at is None and not find_move(uow, task) and not _was_moved_by_hand(uow, task, entry):
                record_move(uow.session, task, absence.id)


def _handovers(uow: UnitOfWork, absence: Absence) -> Iterator[dt.datetime]:
    """Yield when tasks were handed over: for this absence, and for those that it continues with another substitute."""
    start = absence.valid_from
    for earlier in absences_of(uow.session, absence.person_id):
        if earlier is absence or earlier.valid_to == start:
            start = earlier.valid_from
            yield from filter(None, [earlier.handed_at])


def _moves_at(uow: UnitOfWork, moment: dt.datetime) -> Iterator[HistoryEntry]:
    before = None
    while entries := uow.history.search(
        HistoryFilter(
            kinds=_MOVES, actor=SYSTEM.id, since=moment, until=moment + dt.timedelta.resolution, before=before
        ),
        limit=_PAGE,
    ):
        yield from entries
        before = entries[-1].at, int(entries[-1].instance_id), entries[-1].seq


def _was_moved_by_hand(uow: UnitOfWork, task: Task, handover: HistoryEntry) -> bool:
    after = handover.seq
    while entries := uow.history.of_instance(task.instance_id, after=after, kinds=(*_MOVES, "task_claimed")):
        if any(entry.details.get("task") == task.id and entry.actor != SYSTEM.id for entry in entries):
            return True
        after = entries[-1].seq
    return False


CONVERSION: Final = Conversion("Finding the tasks that absences moved", _begun_absences, _record_moves, batch_size=50)
