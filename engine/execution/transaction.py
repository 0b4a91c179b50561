"""What one command works in: the connection of its one transaction, who acts, when, and what is left to do after it."""

from __future__ import annotations

import copy
import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import groupby
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import insert
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import codec
from engine.config import EngineConfig
from engine.errors import InvalidArgument
from engine.events import Event, InstanceEvent, TaskEvent
from engine.ports import Actor, AsksOfTasks, FinishedTask, HandlerContext, HearsMany, Ports, TaskHandler
from engine.store import OutboxRow
from engine.store.prepared import Prepared

if TYPE_CHECKING:
    from sqlalchemy import Connection

    from engine.execution.model_cache import ModelCache
    from engine.execution.run import Run

_PUT: Final = Prepared(insert(OutboxRow))


@dataclass(frozen=True, slots=True)
class _Place:
    """The run, and the step of it, for which the host is at work."""

    instance_id: int
    element_id: str | None


@dataclass(frozen=True, slots=True)
class _Attested:
    """A line of the host's that waits for its place in a chain."""

    place: _Place
    kind: str
    details: Mapping[str, object]
    by: Actor


def attest(session: Session, kind: str, details: Mapping[str, object], *, by: Actor) -> None:
    """Add a line to the history of the run for which a handler or listener is at work; it is undone with their rows.

    Outside of these there is no such run, and no line: `History.attest` names one.
    """
    if isinstance(session, _HostSession) and session.place is not None:
        session.attested += (_Attested(session.place, kind, details, by),)


class _HostSession(Session):
    """The host's session in a transaction that is not its own, made only as far as it is used.

    Most listeners send statements straight to the connection. These need nothing of what a session keeps, whose making
    and ending costs more than they do: it is made with the first object that is read or written.
    """

    is_lent = False  # to a handler, whose rollback would take along the act that led to it
    place: _Place | None = None
    attested: tuple[_Attested, ...] = ()

    def __init__(self, connection: Connection, now: dt.datetime | None = None) -> None:
        self._joined = connection
        self._now = now

    def __getattr__(self, name: str) -> Any:
        """Make the session: something that only a whole one has is asked for."""
        if self.is_made or name.startswith("__"):
            raise AttributeError(f"Expected an attribute of a session, but {name!r} is none.")
        super().__init__(
            bind=self._joined, join_transaction_mode="rollback_only", expire_on_commit=False, info={"now": self._now}
        )
        return getattr(self, name)

    @property
    def is_made(self) -> bool:
        """Whether anybody has used more than the connection."""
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
        """Only flush: a step that fails is undone to its savepoint, which a commit would give up."""
        self.flush()

    @override
    def rollback(self) -> None:
        if self.is_lent:
            raise InvalidArgument(
                "Expected a handler to leave the transaction to the engine, but it rolls back; raise instead, or use"
                " `session.begin_nested()`."
            )
        super().rollback()


class Transaction:
    """The state of one unit of work; made and ended by `engine.unit_of_work` only."""

    def __init__(
        self,
        connection: Connection,
        *,
        actor: Actor,
        now: dt.datetime,
        config: EngineConfig,
        ports: Ports,
        models: ModelCache,
    ) -> None:
        self.connection = connection
        self.actor = actor
        self.now = now
        self.config = config
        self.ports = ports
        self.models = models
        self.locks_rows = connection.dialect.name == "postgresql"
        self.runs: dict[int, Run] = {}
        self.woken: list[int] = []  # immediate jobs that this command caused
        self.deployed: list[int] = []  # versions that this transaction brings
        self.task_ids: list[int] = []  # taken for tasks that are still to be opened
        self.delivering: set[int] = set()  # messages that this transaction hands to their receiver
        self.earliest_due: dt.datetime | None = None
        self.approves = False  # what is done now, another person has asked for
        self.happened: list[Event] = []  # all that listeners have heard
        self.worked: list[tuple[str, HandlerContext]] = []  # what handlers did, were told and answered
        self.finished: FinishedTask | None = None  # from which a run goes on just now
        self._events: list[Event] = []
        self._session: _HostSession | None = None

    @property
    def session(self) -> Session:
        """A session of the host for its own rows, in this transaction; made when first asked for."""
        return self._host_session()

    def _host_session(self) -> _HostSession:
        if self._session is None:
            self._session = _HostSession(self.connection, self.now)
        return self._session

    @property
    def opened_session(self) -> Session | None:
        """The session, if it is in a transaction: objects were read or written."""
        session = self._session
        return session if session is not None and session.is_made and session.in_transaction() else None

    def work(self, handler: TaskHandler, context: HandlerContext) -> object:
        """Call a handler with the session of this transaction, which it cannot end."""
        session = self._session
        assert session is not None  # the context has it
        session.is_lent = True
        session.place = _Place(int(context.instance_id), context.element_id)
        try:
            return handler(context)
        finally:
            session.is_lent = False
            session.place = None

    def ask_ahead_of(self, task_id: int) -> None:
        """Let listeners ask about a task that will end together with what is read next, where there is a network."""
        if self.locks_rows:
            for listener in self.ports.listeners:
                if isinstance(listener, AsksOfTasks):
                    listener.ask_of(self.session, task_id)

    @contextmanager
    def acting(self, actor: Actor) -> Iterator[None]:
        """Act in the name of who has asked for it earlier."""
        before, self.actor = self.actor, actor
        try:
            yield
        finally:
            self.actor = before

    def knowing(self, models: ModelCache) -> Transaction:
        """Return this transaction with other versions of processes at hand, to read with."""
        assert self.session is not None  # made now: both have the same one, which ends with this transaction
        found = copy.copy(self)
        found.models = models
        return found

    def emit(self, event: Event) -> None:
        """Note a fact; listeners hear of it when the verb has written its rows."""
        self._events.append(event)

    def dispatch(self) -> None:
        """Hand the noted facts to the listeners and, where the host asks, to the outbox."""
        kept: list[dict[str, object]] = []
        while self._events:
            events, self._events = self._events, []
            self.happened += events
            for kind, some in groupby(events, type):
                self._tell(kind, list(some))
            for event in events:
                name = type(event).__name__
                if name in self.config.outbox:
                    payload = codec.dumps(codec.fields_of(event)).decode()
                    kept.append({"topic": name, "payload": payload, "at": self.now})
        _PUT.put(self.connection, *kept)
        self._chain_attested()

    def _chain_attested(self) -> None:
        """Write what the host has attested behind the lines of the act that led to it."""
        if self._session is None or not self._session.attested:
            return
        lines, self._session.attested = self._session.attested, ()
        for instance_id, some in groupby(lines, lambda line: line.place.instance_id):
            run = self.runs[instance_id]
            for line in some:
                run.record(line.kind, line.place.element_id, line.details, by=line.by)
            run.save()

    def _tell(self, kind: type, events: Sequence[Event]) -> None:
        """Tell the listeners what happened, one fact after another; of many alike some hear in one piece."""
        for listener in self.ports.listeners:
            if len(events) > 1 and isinstance(listener, HearsMany) and listener.hears_many(kind):
                listener.hear_many(self.session, events, self.now)
                continue
            session = self._host_session()
            for event in events:
                if isinstance(event, InstanceEvent):
                    step = event.element_id if isinstance(event, TaskEvent) else None
                    session.place = _Place(int(event.instance_id), step)
                try:
                    listener(session, event, self.now)
                finally:
                    session.place = None

    def forget_events(self) -> None:
        """Drop what was noted by a step that is thrown away."""
        self._events.clear()

    def will_be_due(self, moment: dt.datetime) -> None:
        """Remember the earliest due moment written here, so that the worker can be woken for it."""
        if self.earliest_due is None or moment < self.earliest_due:
            self.earliest_due = moment

    @contextmanager
    def savepoint(self) -> Iterator[None]:
        """Undo, on an exception, what was written inside: the host's rows and ours."""
        session = self._host_session()
        attested = session.attested
        try:
            with session.begin_nested():
                # It would begin with the session's first question, but ours go straight to the connection.
                session.connection(bind_arguments={})
                yield
        except BaseException:
            session.attested = attested
            raise
