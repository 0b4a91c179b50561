"""Jobs with typed payloads in the shared table."""

from __future__ import annotations

import datetime as dt
from abc import abstractmethod
from dataclasses import asdict, dataclass
from types import MappingProxyType
from typing import ClassVar, Generic, TypeVar

from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.payloads import dump_payload, load_payload
from saanphaen.workflows.core.jobs.leases import Lease, LeasedRunner, Save
from saanphaen.workflows.core.jobs.models import QueuedJob

Payload = TypeVar("Payload")


@dataclass(slots=True)
class Progress:
    """How far a job is. The heartbeat stores it, so a job can report from inside a transaction."""

    done: int = 0
    total: int = 0

    def report(self, done: int, total: int) -> None:
        """Note that `done` of `total` items are finished."""
        self.done = done
        self.total = total


class QueueRunner(LeasedRunner, Generic[Payload]):
    """One kind of job in the shared table. A subclass sets `kind` and `payload_type`, and implements `run`."""

    kind: ClassVar[str]
    payload_type: type[Payload]
    table = QueuedJob
    lease_time = dt.timedelta(minutes=1)
    on_failure = MappingProxyType({"error": Exception.__name__})

    @classmethod
    def enqueue(cls, uow: UnitOfWork, payload: Payload, *, key: str = "") -> None:
        """Queue a job. It replaces any job of this kind and key, whose result is then discarded."""
        values = {"payload": dump_payload(payload), "due_at": uow.now, "changed_at": uow.now, "error": ""}
        values |= {"attempts": 0, "done": 0, "total": 0}
        insert = sqlite.insert if uow.session.get_bind().dialect.name == "sqlite" else postgresql.insert
        statement = insert(QueuedJob).values(kind=cls.kind, key=key, **values)
        replaced = {**values, "turn": QueuedJob.turn + 1}
        uow.session.execute(statement.on_conflict_do_update(index_elements=["kind", "key"], set_=replaced))

    @classmethod
    def find(cls, session: Session, key: str = "") -> QueuedJob | None:
        """Return the job of this kind and key, with its progress or error."""
        return session.scalar(cls.select_job(key))

    @classmethod
    def select_job(cls, key: str) -> Select[QueuedJob]:
        """Select the job of this kind and key."""
        return select(QueuedJob).filter_by(kind=cls.kind, key=key)

    @abstractmethod
    def run(self, payload: Payload, progress: Progress, /) -> Save | None:
        """Do the work, and return a function that stores the result. After a crash, this runs again."""

    @override
    def _scope(self) -> ColumnElement[bool]:
        return QueuedJob.kind == self.kind

    @override
    def _execute(self, lease: Lease) -> None:
        with self._engine.reading() as read:
            stored = read.session.get_one(QueuedJob, lease.job_id).payload
        progress = Progress()
        with self._heartbeat(lease, lambda: asdict(progress)):
            save = self.run(load_payload(stored, self.payload_type), progress)
        self._finish(lease, save, **asdict(progress))

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        self._finish(lease, error=type(error).__name__)
