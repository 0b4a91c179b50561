"""What one command works in: its one transaction, with who acts and when, and the runs that it has locked."""

from __future__ import annotations

import copy
import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache, lru_cache
from itertools import groupby
from typing import Any, Final, TypeGuard

from sqlalchemy import Connection, bindparam, insert, select, update
from sqlalchemy.orm import Session

from engine import codec
from engine.audit.trail import Line, digest
from engine.bpmn.model import Process
from engine.config import EngineConfig
from engine.errors import ConcurrentUpdate, InstanceNotActive
from engine.events import Event
from engine.execution.host_session import HostSession, Place
from engine.execution.model_cache import Deployed, ModelCache
from engine.execution.rows import Columns
from engine.ports import SYSTEM, Actor, AsksOfTasks, FinishedTask, HandlerContext, HearsMany, Ports, TaskHandler
from engine.states import InstanceState
from engine.store import HistoryRow, InstanceRow, OutboxRow
from engine.store.prepared import Prepared

_I: Final = InstanceRow.__table__.c
_PUT: Final = Prepared(insert(OutboxRow))
_HISTORY: Final = Prepared(insert(HistoryRow))
_SAVED: Final = ("state", "ended_at", "end_reason", "incidents", "variables", "root_id")
_ALWAYS: Final = ("lock_version", "history_count", "history_head")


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
        read_only: bool = False,
    ) -> None:
        self.connection = connection
        self.read_only = read_only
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
        self.is_delegated = False  # inside `acting`: the application has authorised what follows
        self.approves = False  # what is done now, another person has asked for
        self.happened: list[Event] = []  # all that listeners have heard
        self.worked: list[tuple[str, HandlerContext]] = []  # what handlers did, were told and answered
        self.finished: FinishedTask | None = None  # from which a run goes on just now
        self._events: list[Event] = []
        self._session: HostSession | None = None

    @property
    def session(self) -> HostSession:
        """A session of the host for its own rows, in this transaction; made when first asked for."""
        if self._session is None:
            self._session = HostSession(
                self.connection, self.now, read_only=self.read_only, find_process=self.process_of
            )
        return self._session

    def process_of(self, instance_id: int) -> Process:
        """Return the diagram that an instance runs."""
        if (run := self.runs.get(instance_id)) is not None:
            return run.deployed.process
        version = self.connection.execute(select(_I.definition_id).where(_I.id == instance_id))
        return self.models.get(self.connection, version.scalar_one()).process

    def take_follow_ups(self) -> list[Callable[[Any], None]]:
        """Return what the host has asked to run before the commit, and forget it."""
        if self._session is None or not self._session.follow_ups:
            return []
        follow_ups = list(self._session.follow_ups.values())
        self._session.follow_ups = {}
        return follow_ups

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
        session.place = Place(int(context.instance_id), context.element_id)
        try:
            return handler(context)
        finally:
            session.is_lent = False
            session.place = None

    def ask_ahead_of(self, task_id: int) -> None:
        """Let listeners ask about a task that will end together with what is read next, where there is a network."""
        if self.locks_rows:
            for listener in self.ports.listeners:
                # Not `isinstance`: of a protocol it takes longer than the journey that is saved.
                if (ask := getattr(listener, AsksOfTasks.ask_of.__name__, None)) is not None:
                    ask(self.session, task_id)

    @contextmanager
    def acting(self, actor: Actor) -> Iterator[None]:
        """Act in the name of who has asked for it earlier."""
        before = self.actor, self.is_delegated
        self.actor, self.is_delegated = actor, True
        try:
            yield
        finally:
            self.actor, self.is_delegated = before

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
                    payload = codec.dumps_record(event).decode()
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
        session, now = self.session, self.now
        try:
            if len(events) == 1:
                event = session.place = events[0]
                for listener in self.ports.listeners:
                    listener(session, event, now)
                return
            for listener in self.ports.listeners:
                if _takes_batches(listener) and listener.hears_many(kind):
                    session.place = None
                    listener.hear_many(session, events, now)
                    continue
                for event in events:
                    session.place = event
                    listener(session, event, now)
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
        session = self.session
        attested = session.attested
        follow_ups = session.follow_ups
        try:
            with session.begin_nested():
                # It would begin with the session's first question, but ours go straight to the connection.
                session.connection(bind_arguments={})
                yield
        except BaseException:
            session.attested = attested
            session.follow_ups = follow_ups
            raise


class Run:
    """One locked instance; every change of it is saved once, with its lines of history."""

    def __init__(self, tx: Transaction, row: Columns) -> None:
        self.tx = tx
        self.id: int = row["id"]
        self.definition_id: int = row["definition_id"]
        self.business_key: str | None = row["business_key"]
        self.state = InstanceState(row["state"])
        self.started_at: dt.datetime = row["started_at"]
        self.started_by: str = row["started_by"]
        self.ended_at: dt.datetime | None = row["ended_at"]
        self.parent_id: int | None = row["parent_id"]
        self.parent_wait_id: str | None = row["parent_wait_id"]
        self.parent_part: str | None = row["parent_part"]
        self.parent_element_id: str | None = row["parent_element_id"]
        self.root_id: int | None = row["root_id"]
        self.message_name: str | None = row["message_name"]
        self.message_key: str | None = row["message_key"]
        self.isolated_in: str = row["tenant"] if row["isolated"] else ""
        self.end_reason: str | None = row["end_reason"]
        self.incidents: int = row["incidents"]
        self.variables: str | None = row["variables"]
        self._stored: Columns = row
        self._lock_version: int = row["lock_version"]
        self._count: int = row["history_count"]
        self._head: bytes = row["history_head"]
        self.ends_because = ""  # why the present command withdraws tasks, where it says so
        self.handed_on: set[str] = set()  # tasks whose due dates go on with others that this command opens
        self.head: bytes | None = None  # of its state, where a command has read it with its own row
        self._lines: list[dict[str, object]] = []
        self._deployed: Deployed | None = None

    @property
    def revision(self) -> int:
        """The number of its latest line of history: it has moved on when this has."""
        return self._count

    @property
    def deployed(self) -> Deployed:
        """The version that this instance runs."""
        if self._deployed is None:
            self._deployed = self.tx.models.get(self.tx.connection, self.definition_id)
        return self._deployed

    def go_to(self, definition_id: int) -> None:
        """Go on as a run of another version."""
        self.definition_id = definition_id
        self._deployed = None

    def ensure_active(self) -> None:
        """Refuse to go on with a run that has ended or is suspended.

        Raises:
            InstanceNotActive: It is not active; the facts say which state it is in.
        """
        if self.state is not InstanceState.ACTIVE:
            raise InstanceNotActive(
                f"Expected a running process instance, but {self.id} is {self.state}.",
                instance_id=str(self.id),
                state=str(self.state),
            )

    def record(
        self,
        kind: str,
        element_id: str | None = None,
        details: Mapping[str, object] | None = None,
        *,
        by: Actor = SYSTEM,
    ) -> None:
        """Add a line of history; it is chained and written by `save`."""
        if details and (mask := self.tx.ports.mask_history) is not None:
            details = mask(self.deployed.process.id, details)
        self._add(kind, element_id, codec.dumps_canonical(details).decode() if details else "{}", by)

    def record_entry(self, element_id: str, flows: Iterable[str]) -> None:
        """Add the line of an element that was entered, with the flows that led there."""
        self._add("element_entered", element_id, _way(tuple(flows)), SYSTEM)

    def _add(self, kind: str, element_id: str | None, text: str, by: Actor) -> None:
        self._count += 1
        line = Line(self.id, self._count, self.tx.now, by.id, by.capacity, kind, element_id, text)
        self._head = digest(self._head, line)
        self._lines.append(
            {
                "instance_id": self.id,
                "seq": self._count,
                "at": line.at,
                "actor": line.actor,
                "capacity": line.capacity,
                "kind": kind,
                "element_id": element_id,
                "details": text,
                "hash": self._head,
            }
        )

    def save(self) -> None:
        """Write the row and its new lines of history.

        Raises:
            ConcurrentUpdate: Another command changed the instance since it was read.
        """
        _HISTORY.put(self.tx.connection, *self.take_lines())
        self.save_row()

    def take_lines(self) -> list[dict[str, object]]:
        """Return the new lines of history, to be written by whoever takes them."""
        lines, self._lines = self._lines, []
        return lines

    def save_row(self) -> None:
        """Write the row alone, and of it what is another: each column that is written is a page more with its index."""
        stored = self._stored
        changed = {name: value for name in _SAVED if (value := getattr(self, name)) != stored[name]}
        if stored.get("anchored"):
            changed["anchored"] = False
        values = {
            "key": self.id,
            "seen": self._lock_version,
            "new_lock_version": self._lock_version + 1,
            "new_history_count": self._count,
            "new_history_head": self._head,
        }
        for name, value in changed.items():
            values[f"new_{name}"] = value
        _update_of(tuple(changed)).put(
            self.tx.connection, values, otherwise=lambda: ConcurrentUpdate(instance_id=str(self.id))
        )
        self._lock_version += 1
        if changed:
            self._stored = {**stored, **changed}


def save_runs(tx: Transaction, runs: Collection[Run]) -> None:
    """Write the rows of several instances and their new lines of history.

    Raises:
        ConcurrentUpdate: Another command changed one of them since it was read.
    """
    _HISTORY.put(tx.connection, *(line for run in runs for line in run.take_lines()))
    for run in runs:
        run.save_row()


def _takes_batches(listener: object) -> TypeGuard[HearsMany]:
    """Check for the protocol's methods directly, because `isinstance` is slow for protocols."""
    return hasattr(listener, "hears_many") and hasattr(listener, "hear_many")


@cache
def _update_of(names: tuple[str, ...]) -> Prepared:
    """Return the statement that writes these columns beside those that every change moves."""
    return Prepared(
        update(InstanceRow)
        .where(_I.id == bindparam("key"), _I.lock_version == bindparam("seen"))
        .values({name: bindparam(f"new_{name}") for name in (*names, *_ALWAYS)})
    )


@lru_cache(maxsize=4096)  # the ways through the diagrams in use
def _way(flows: tuple[str, ...]) -> str:
    return codec.dumps_canonical({"flows": flows}).decode() if flows else "{}"
