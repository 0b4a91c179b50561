"""External work that nobody takes becomes an incident; its job stays on offer, and whoever takes it ends that."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from itertools import islice, takewhile
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import and_, bindparam, case, func, or_, select
from sqlalchemy.dialects import postgresql, sqlite

from engine.execution.incidents import open_incident, resolve_incident
from engine.execution.rows import Columns
from engine.execution.run_locks import lock_run_or_skip
from engine.execution.transaction import Transaction
from engine.states import IncidentState, JobState
from engine.store import CommandRow, IncidentRow, JobRow
from engine.store.job import EXTERNAL, LEASED
from engine.store.prepared import Prepared

if TYPE_CHECKING:
    from sqlalchemy import Connection
    from sqlalchemy.orm import Session

NO_WORKER: Final = "no_worker"

_PAGE: Final = 100
_NOTED_EVERY: Final = 20  # times within the patience at most: workers do not queue for the one row
_J: Final = JobRow.__table__.c
_N: Final = IncidentRow.__table__.c
_K: Final = CommandRow.__table__.c
_IS_OPEN: Final = _N.state == str(IncidentState.OPEN)
_FREE_SINCE: Final = case((_J.state == str(JobState.LOCKED), _J.lock_until), else_=_J.due_at)
# An incident that somebody has laid down does not come again while the job lies as it did.
_TOLD: Final = select(_N.id).where(
    _N.job_id == _J.id, or_(_IS_OPEN, and_(_N.code == NO_WORKER, _N.created_at > _FREE_SINCE))
)
_UNTOLD: Final = select(_J.id, _J.type, _J.instance_id, _J.element_id, _J.state, _J.due_at, _J.lock_until).where(
    EXTERNAL, ~_J.held, ~_TOLD.exists()
)
_NEXT_TYPE: Final = Prepared(
    _UNTOLD.where(_J.type > bindparam("after")).order_by(_J.type, _J.due_at, _J.id).limit(bindparam("count"))
)
# The instance is locked first, as everywhere; a job that a worker is just taking is left to that one.
_STILL: Final = _UNTOLD.where(_J.id == bindparam("key")).with_for_update(of=JobRow, skip_locked=True)
_INCIDENTS: Final = select(_N.id, _N.job_id, _N.element_id).where(
    _N.job_id.in_(bindparam("jobs", expanding=True)), _IS_OPEN
)
# When work of a type was last taken stands among the commands, under a key that nobody types; it goes with them.
_TAKEN_KEY: Final = "\x1ffetch_jobs:{}"
_TAKEN: Final = Prepared(select(_K.at).where(_K.key == bindparam("key")))
_SERVED: Final = Prepared(
    select(
        select(_K.at).where(_K.key == bindparam("key")).label("noted_at"),
        select(func.max(_J.lock_until)).where(LEASED, _J.type == bindparam("work")).label("leased_until"),
    )
)
_NOTE: Final = {
    name: insert(CommandRow).on_conflict_do_update(index_elements=["key"], set_={"at": insert(CommandRow).excluded.at})
    for name, insert in (("sqlite", sqlite.insert), ("postgresql", postgresql.insert))
}


class UnclaimedJobs:
    """Create and resolve `no_worker` incidents for external jobs that no worker fetches. The engine calls this."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def report(self, patience: dt.timedelta) -> int:
        """Create incidents for a batch of jobs left unfetched for the duration `patience`, and return their number."""
        tx, told = self._tx, 0
        late = (job for since, job in _lying(tx.connection) if since + patience <= tx.now)
        for job in list(islice(late, _PAGE)):
            run = lock_run_or_skip(tx, job["instance_id"])
            now = None if run is None else tx.connection.execute(_STILL, {"key": job["id"]}).mappings().first()
            if run is None or now is None or _free_since(now) + patience > tx.now:
                continue
            message = (
                f"Expected a handler or a worker for work of the type {job['type']!r}, but nobody has taken it for"
                f" {patience.total_seconds():g} seconds; start a worker that fetches this type, or retry in a program"
                " that has its handler."
            )
            open_incident(tx, run, job_id=job["id"], element_id=now["element_id"], code=NO_WORKER, message=message)
            run.save()
            told += 1
        return told

    def taken(self, jobs: Sequence[Columns], *, leaves_more: bool) -> list[Columns]:
        """Resolve the incidents of jobs being fetched. Return the jobs, except those whose instance was locked.

        Args:
            jobs: Job rows of one type. They are already locked, so this method does not wait for instance locks.
            leaves_more: Whether more jobs of the type may be queued. They count as served while the queue moves.
        """
        tx = self._tx
        if not jobs:
            return []
        free = {job["id"]: job for job in jobs}
        for incident in tx.connection.execute(_INCIDENTS, {"jobs": list(free)}).all():
            run = lock_run_or_skip(tx, free[incident.job_id]["instance_id"]) if incident.job_id in free else None
            if run is None:
                free.pop(incident.job_id, None)
            elif resolve_incident(tx, run, incident.id, incident.element_id):
                run.save()
        if leaves_more:
            self._note_worker(jobs[0]["type"])
        return list(free.values())

    def answered(self, job: Columns) -> None:
        """Give a worker that has reported on a job time to fetch the next one. Call this after taking other locks."""
        patience = self._tx.config.unserved_after
        if patience is not None and self._tx.now - job["due_at"] >= patience / _NOTED_EVERY:
            self._note_worker(job["type"])

    def _note_worker(self, job_type: str) -> None:
        tx = self._tx
        if (patience := tx.config.unserved_after) is None:
            return
        key = _TAKEN_KEY.format(job_type)
        last = _TAKEN.scalar(tx.connection, {"key": key})
        if last is None or tx.now - last >= patience / _NOTED_EVERY:
            note = {"key": key, "digest": "", "answer": None, "at": tx.now}
            tx.connection.execute(_NOTE[tx.connection.dialect.name], note)


class WatchOverWork:
    """A duty that every engine has: it looks for external work without a taker."""

    def __init__(self, patience: dt.timedelta) -> None:
        self._patience = patience

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the next job will have lain too long."""
        return min((since + self._patience for since, _job in _lying(session.connection())), default=None)

    def run(self, uow: Any) -> int:
        """Report a batch of those that have."""
        work: UnclaimedJobs = uow.unserved_work
        return work.report(self._patience)


def _lying(connection: Connection) -> Iterator[tuple[dt.datetime, Columns]]:
    """Yield the first jobs of each type that are no incident yet, with the moment since when no taker has come."""
    page = _NEXT_TYPE.rows(connection, {"after": "", "count": _PAGE})
    while page:
        work = page[0]["type"]
        # A worker at full capacity stops polling, so a lease also shows that the type has a worker.
        served = _SERVED.row(connection, {"key": _TAKEN_KEY.format(work), "work": work}) or {}
        last = max(filter(None, served.values()), default=None)
        for job in takewhile(lambda job: job["type"] == work, page):  # noqa: B023 (used up at once)
            since = _free_since(job)
            yield since if last is None else max(since, last), job
        page = _NEXT_TYPE.rows(connection, {"after": work, "count": _PAGE})


def _free_since(job: Columns) -> dt.datetime:
    """Return from when a job can be taken: when it is due, or when its lease runs out."""
    since: dt.datetime = job["lock_until"] if job["state"] == JobState.LOCKED else job["due_at"]
    return since
