"""The database session for the application's handlers and listeners, and the engine functions that take it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass
from types import MappingProxyType
from typing import Any

from sqlalchemy import Connection
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, Process
from saanphaen.engine.callbacks import synchronous
from saanphaen.engine.errors import InvalidArgument, ProcessNotFound
from saanphaen.engine.events import Event, InstanceEvent, TaskEvent
from saanphaen.engine.ports import Actor
from saanphaen.engine.views import Task


@dataclass(frozen=True, slots=True)
class StepLocation:
    """The instance and element for which a handler or listener is running."""

    instance_id: int
    element_id: str | None


@dataclass(frozen=True, slots=True)
class _PendingAuditEntry:
    """An audit entry from the application that has not been appended to its chain yet."""

    place: StepLocation
    kind: str
    details: Mapping[str, object]
    by: Actor


def attest(session: Session, kind: str, details: Mapping[str, object], *, by: Actor) -> None:
    """Add an audit entry to the current process instance from inside a handler or listener.

    The entry is rolled back with the handler's other writes. Anywhere else, this function does nothing; use
    `uow.history.attest` there.
    """
    if not isinstance(session, HostSession):
        return
    place = session.place
    if isinstance(place, InstanceEvent):
        place = StepLocation(int(place.instance_id), place.element_id if isinstance(place, TaskEvent) else None)
    if isinstance(place, StepLocation):
        session.attested += (_PendingAuditEntry(place, kind, details, by),)


def make_final(session: Session, reason: str) -> None:
    """Declare, from a handler or listener, that the task being completed cannot be reopened.

    Call it when writing something that no inverse removes. The first `reason` becomes the fact `kind` of the error
    `TaskFollowed`. Outside `uow.reopenings.keeping`, it has no effect.
    """
    if isinstance(session, HostSession):
        session.final_reason = session.final_reason or str(reason)


def process_of(session: Session, event: InstanceEvent) -> Process:
    """Return the diagram of the instance whose event a listener is handling.

    Raises:
        InvalidArgument: The session is not the one that the engine passed to the listener.
    """
    return _host_session(session).find_process(int(event.instance_id))


def element_of(session: Session, task: Task) -> Element | None:
    """Return a task's step from the cached diagram, or None if the session's engine does not have that step."""
    if not isinstance(session, HostSession):
        return None
    try:
        return session.find_version(task.definition_id).elements.get(task.element_id)
    except ProcessNotFound:
        return None


def before_commit(session: Session, key: Hashable, follow_up: Callable[[Any], None]) -> None:
    """Schedule engine operations from a handler or listener, which cannot call them while a step is running.

    The engine calls `follow_up` with a `UnitOfWork` of the same transaction, just before it commits. Requests with the
    same `key` that are waiting together run once.

    Raises:
        InvalidArgument: The session does not belong to a unit of work.
    """
    host = _host_session(session)
    host.follow_ups = {**host.follow_ups, key: synchronous("follow_up", follow_up)}


def _host_session(session: Session) -> HostSession:
    if not isinstance(session, HostSession):
        raise InvalidArgument("Expected the session of a unit of work, but got another one.")
    return session


class HostSession(Session):
    """A lazily initialised session through which the application joins the engine's transaction.

    Most listeners send their statements straight to the connection, and creating and closing an ORM session would cost
    more than those statements. The session is therefore initialised only when the first ORM object is read or written.
    """

    is_lent = False  # True inside a handler, whose rollback would also undo the action that triggered it.
    place: StepLocation | Event | None = None  # The running handler's location, or the listener's event.
    final_reason = ""  # Set by `make_final`.
    # The audit entries that `attest` has queued.
    attested: tuple[_PendingAuditEntry, ...] = ()
    follow_ups: Mapping[Hashable, Callable[[Any], None]] = MappingProxyType({})

    def __init__(
        self,
        connection: Connection,
        now: dt.datetime | None = None,
        *,
        read_only: bool = False,
        find_process: Callable[[int], Process],
        find_version: Callable[[int], Process],
    ) -> None:
        self._joined = connection
        self.find_process = find_process
        self.find_version = find_version
        self.info = {"now": now, "read_only": read_only}  # Reading this does not initialise the session.

    def __getattr__(self, name: str) -> Any:
        """Initialise the session on the first access to an attribute that `Session.__init__` sets."""
        if self.is_made or name.startswith("__"):
            raise AttributeError(f"Expected an attribute of a session, but {name!r} is not one.")
        super().__init__(bind=self._joined, join_transaction_mode="rollback_only", expire_on_commit=False)
        return getattr(self, name)

    @property
    def is_made(self) -> bool:
        """Whether the ORM session has been initialised, because more than its connection was used."""
        return "identity_map" in self.__dict__

    @override
    def connection(self, *arguments: Any, **options: Any) -> Connection:
        return super().connection(*arguments, **options) if arguments or options else self._joined

    @override
    def flush(self, objects: Sequence[Any] | None = None) -> None:
        if self.is_made:
            super().flush(objects)

    @override
    def commit(self) -> None:
        """Flush without committing. A commit would release the savepoint that a failed step rolls back to."""
        self.flush()

    @override
    def rollback(self) -> None:
        if self.is_lent:
            raise InvalidArgument(
                "Expected a handler to leave the transaction to the engine, but it rolls back; raise instead, or use"
                " `session.begin_nested()`."
            )
        super().rollback()
