"""The transaction in which a command runs, with its actor, timestamp and locked instances.

`ports` are the objects that the host application plugs into the engine, such as handlers and event listeners. Each
instance has an audit chain, in which every entry is hashed together with the previous one.
"""

from __future__ import annotations

import copy
import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache, lru_cache
from itertools import groupby
from typing import Any, Final, Protocol, TypeGuard

from sqlalchemy import Connection, bindparam, insert, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import codec
from saanphaen.engine.audit.trail import ChainEntry, digest
from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.config import EngineConfig
from saanphaen.engine.errors import ConcurrentUpdate, InstanceNotActive
from saanphaen.engine.events import Event
from saanphaen.engine.execution.host_session import HostSession, StepLocation
from saanphaen.engine.execution.model_cache import Deployed, ModelCache
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.interpreter.contract import StateChange, Wait, WaitClosed
from saanphaen.engine.ports import (
    SYSTEM,
    Actor,
    AsksOfTasks,
    FinishedTask,
    HandlerContext,
    HearsMany,
    Ports,
    TaskHandler,
)
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import HistoryRow, InstanceRow, OutboxRow
from saanphaen.engine.store.prepared import Prepared

_INSTANCE: Final = InstanceRow.__table__.c
INSERT_INSTANCE: Final = Prepared(insert(InstanceRow))
_INSERT_OUTBOX: Final = Prepared(insert(OutboxRow))
_INSERT_HISTORY: Final = Prepared(insert(HistoryRow))
_SAVED_IF_CHANGED: Final = ("state", "ended_at", "end_reason", "incidents", "variables", "root_id")


class Journal(Protocol):
    """Receives the changes of a completion before they are written. `completion_journal` implements it."""

    def note_task(self, instance: LockedInstance, row: Columns) -> None:
        """Note the row of a task that is about to be completed."""

    def note_step(
        self,
        instance: LockedInstance,
        effects: StepWaits,
        loaded: Mapping[str, bytes],
        change: StateChange | None,
        *,
        had_one_token: bool,
    ) -> None:
        """Note what a step is about to overwrite and close."""

    def make_final(self, reason: str) -> None:
        """Note that the completion cannot be undone."""


class StepWaits(Protocol):
    """The waits that one step opens and closes."""

    @property
    def opened_waits(self) -> Collection[Wait]:
        """The new waits."""

    @property
    def closed_waits(self) -> Collection[WaitClosed]:
        """The earlier waits that end."""


class Transaction:
    """The state of one unit of work. Only `engine.unit_of_work` creates and ends transactions."""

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
        self.locked_instances: dict[int, LockedInstance] = {}
        self.immediate_job_ids: list[int] = []  # The IDs of the immediate jobs that this command created.
        self.deployed_definition_ids: list[int] = []  # The IDs of the versions that this transaction deployed.
        self.task_ids: list[int] = []  # IDs allocated in advance for new tasks.
        self.next_instance_id: int | None = None  # Likewise for a new instance.
        self.messages_in_delivery: set[int] = set()  # The messages that this transaction is delivering.
        self.earliest_due: dt.datetime | None = None
        self.is_delegated = False  # inside `acting`: the application has authorised what follows
        self.approves = False  # Whether the actor is approving an action that another person requested.
        self.dispatched_events: list[Event] = []  # All events that were passed to the listeners.
        # Each call's job type and context, including its result.
        self.handler_calls: list[tuple[str, HandlerContext]] = []
        self.finished_task: FinishedTask | None = None  # The completed task from which an instance is now advancing.
        self.journal: Journal | None = None  # Records a completion that may be undone later.
        self._events: list[Event] = []
        self._session: HostSession | None = None

    @property
    def session(self) -> HostSession:
        """The session for the application's own rows in this transaction. It is created on first use."""
        if self._session is None:
            self._session = HostSession(
                self.connection,
                self.now,
                read_only=self.read_only,
                find_process=self.process_of,
                find_version=self._version,
            )
        return self._session

    def _version(self, definition_id: int) -> Process:
        return self.models.get(self.connection, definition_id).process

    def process_of(self, instance_id: int) -> Process:
        """Return the diagram that an instance runs."""
        if (instance := self.locked_instances.get(instance_id)) is not None:
            return instance.deployed.process
        version = self.connection.execute(select(_INSTANCE.definition_id).where(_INSTANCE.id == instance_id))
        return self.models.get(self.connection, version.scalar_one()).process

    def take_follow_ups(self) -> list[Callable[[Any], None]]:
        """Return and clear the callbacks that the application has registered with `before_commit`."""
        if self._session is None or not self._session.follow_ups:
            return []
        follow_ups = list(self._session.follow_ups.values())
        self._session.follow_ups = {}
        return follow_ups

    @property
    def opened_session(self) -> Session | None:
        """The application's session if it has read or written ORM objects, and otherwise None."""
        session = self._session
        return session if session is not None and session.is_made and session.in_transaction() else None

    def work(self, handler: TaskHandler, context: HandlerContext) -> object:
        """Call a handler, and prevent it from rolling back this transaction."""
        session = self._session
        assert session is not None  # Building the context has created the session.
        # While the session is lent to a handler, it refuses to roll back.
        session.is_lent = True
        session.place = StepLocation(int(context.instance_id), context.element_id)
        try:
            return handler(context)
        finally:
            session.is_lent = False
            session.place = None

    def prefetch_for_task(self, task_id: int) -> None:
        """On PostgreSQL, allow listeners to send their queries about an ending task together with the next read."""
        if self.locks_rows:
            for listener in self.ports.listeners:
                # An `isinstance` check on a protocol would take longer than the round trip that this saves.
                if (ask := getattr(listener, AsksOfTasks.ask_of.__name__, None)) is not None:
                    ask(self.session, task_id)

    @contextmanager
    def acting(self, actor: Actor) -> Iterator[None]:
        """Run a block on behalf of the actor who requested the action earlier."""
        before = self.actor, self.is_delegated
        self.actor = actor
        self.is_delegated = True
        try:
            yield
        finally:
            self.actor, self.is_delegated = before

    def with_models(self, models: ModelCache) -> Transaction:
        """Return a copy of this transaction that uses another model cache. The copy is only for reading."""
        # Create it now, so that the copy shares it and it ends with this transaction.
        assert self.session is not None
        duplicate = copy.copy(self)
        duplicate.models = models
        return duplicate

    def emit(self, event: Event) -> None:
        """Queue an event. Listeners receive it after the command has written its rows."""
        self._events.append(event)

    def dispatch(self) -> None:
        """Pass the queued events to the listeners, and store those of the configured types in the outbox."""
        outbox_rows: list[dict[str, object]] = []
        while self._events:
            events = self._events
            self._events = []
            self.dispatched_events += events
            for kind, batch in groupby(events, type):
                self._notify_listeners(kind, list(batch))
            for event in events:
                name = type(event).__name__
                if name in self.config.outbox:
                    payload = codec.dumps_record(event).decode()
                    outbox_rows.append({"topic": name, "payload": payload, "at": self.now})
        _INSERT_OUTBOX.put(self.connection, *outbox_rows)
        self._append_application_audit_entries()

    def _append_application_audit_entries(self) -> None:
        """Append the application's audit entries after the entries of the action that caused them."""
        if self._session is None or not self._session.attested:
            return
        entries = self._session.attested
        self._session.attested = ()
        for instance_id, instance_entries in groupby(entries, lambda entry: entry.place.instance_id):
            instance = self.locked_instances[instance_id]
            for entry in instance_entries:
                instance.record(entry.kind, entry.place.element_id, entry.details, by=entry.by)
            instance.save()

    def _notify_listeners(self, kind: type, events: Sequence[Event]) -> None:
        """Pass events of one type to each listener, as a batch if the listener accepts one, or else one by one."""
        session = self.session
        now = self.now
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
        """Discard the queued events of a step that is rolled back."""
        self._events.clear()

    def note_due_time(self, moment: dt.datetime) -> None:
        """Remember the earliest due time written in this transaction, so that the worker can be woken for it."""
        if self.earliest_due is None or moment < self.earliest_due:
            self.earliest_due = moment

    @contextmanager
    def savepoint(self) -> Iterator[None]:
        """Roll back the application's and the engine's writes in the block if it raises an exception."""
        session = self.session
        attested = session.attested
        follow_ups = session.follow_ups
        try:
            with session.begin_nested():
                # Start the savepoint now. It would otherwise wait for the session's first query, and the engine's
                # statements bypass the session.
                session.connection(bind_arguments={})
                yield
        except BaseException:
            session.attested = attested
            session.follow_ups = follow_ups
            raise


class LockedInstance:
    """A locked process instance. Its changes and new audit entries are collected, and `save` writes them together."""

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
        # The tenant to which the instance is confined, or an empty string.
        self.isolated_in: str = row["tenant"] if row["isolated"] else ""
        self.end_reason: str | None = row["end_reason"]
        # The number of open incidents.
        self.incidents: int = row["incidents"]
        self.variables: str | None = row["variables"]
        self._stored: Columns = row
        self._lock_version: int = row["lock_version"]
        self._history_count: int = row["history_count"]
        self._history_head: bytes = row["history_head"]
        self.task_cancel_reason = ""  # The current command's reason for cancelling tasks, if it gives one.
        self.tasks_passing_on_due_date: set[str] = set()  # Tasks whose due dates pass to tasks that this command opens.
        # The main part of the serialised state, if the command has already read or written it.
        self.state_head: bytes | None = None
        self._pending_entries: list[dict[str, object]] = []
        self._deployed: Deployed | None = None

    @property
    def revision(self) -> int:
        """The sequence number of the latest audit entry, which grows whenever the instance advances."""
        return self._history_count

    @property
    def saved_row(self) -> Columns:
        """The instance's row as it was locked, with the state, end, incidents and variables of the latest save."""
        return self._stored

    @property
    def deployed(self) -> Deployed:
        """The version that this instance runs."""
        if self._deployed is None:
            self._deployed = self.tx.models.get(self.tx.connection, self.definition_id)
        return self._deployed

    def switch_version(self, definition_id: int) -> None:
        """Continue this instance with another process version."""
        self.definition_id = definition_id
        self._deployed = None

    def ensure_active(self) -> None:
        """Check that the instance has not ended and is not suspended.

        Raises:
            InstanceNotActive: The instance is not active. The error's facts include its state.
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
        """Append an entry to the instance's audit chain. `save` writes it to the database."""
        if details and (mask := self.tx.ports.mask_history) is not None:
            details = mask(self.deployed.process.id, details)
        self._append_to_chain(kind, element_id, codec.dumps_canonical(details).decode() if details else "{}", by)

    def record_element_entered(self, element_id: str, flows: Iterable[str]) -> None:
        """Add the audit entry for entering an element, with the sequence flows that led to it."""
        self._append_to_chain("element_entered", element_id, _encode_flows(tuple(flows)), SYSTEM)

    def _append_to_chain(self, kind: str, element_id: str | None, text: str, by: Actor) -> None:
        self._history_count += 1
        entry = ChainEntry(
            instance_id=self.id,
            seq=self._history_count,
            at=self.tx.now,
            actor=by.id,
            capacity=by.capacity,
            kind=kind,
            element_id=element_id,
            details=text,
        )
        self._history_head = digest(self._history_head, entry)
        self._pending_entries.append(
            {
                "instance_id": self.id,
                "seq": self._history_count,
                "at": entry.at,
                "actor": entry.actor,
                "capacity": entry.capacity,
                "kind": kind,
                "element_id": element_id,
                "details": text,
                "hash": self._history_head,
            }
        )

    def save(self) -> None:
        """Write the instance's row and its new audit entries.

        Raises:
            ConcurrentUpdate: Another command changed the instance since it was read.
        """
        _INSERT_HISTORY.put(self.tx.connection, *self.take_audit_entries())
        self.save_row()

    def take_audit_entries(self) -> list[dict[str, object]]:
        """Return and clear the new audit entries. The caller must write them."""
        entries = self._pending_entries
        self._pending_entries = []
        return entries

    def save_row(self) -> None:
        """Update the instance's row. Unchanged columns are skipped, because each can cost an extra index page write."""
        stored = self._stored
        changed = {name: value for name in _SAVED_IF_CHANGED if (value := getattr(self, name)) != stored[name]}
        # The last signed checkpoint of the audit log (an anchor) no longer covers this instance's chain.
        if stored.get("anchored"):
            changed["anchored"] = False
        saved = {
            "lock_version": self._lock_version + 1,
            "history_count": self._history_count,
            "history_head": self._history_head,
            **changed,
        }
        # The INSERT of a new instance may still be queued, and can then write these values itself.
        is_new = self._lock_version == 0
        if not (is_new and INSERT_INSTANCE.amend(self.tx.connection, dict(stored), saved)):
            values = {f"new_{name}": value for name, value in saved.items()}
            values |= {"key": self.id, "seen": self._lock_version}
            _update_statement(tuple(saved)).put(
                self.tx.connection, values, otherwise=lambda: ConcurrentUpdate(instance_id=str(self.id))
            )
        self._lock_version += 1
        if changed:
            self._stored = {**stored, **changed}


def save_instances(tx: Transaction, instances: Collection[LockedInstance]) -> None:
    """Write the rows of several instances and their new audit entries.

    Raises:
        ConcurrentUpdate: Another command changed one of them since it was read.
    """
    _INSERT_HISTORY.put(tx.connection, *(entry for instance in instances for entry in instance.take_audit_entries()))
    for instance in instances:
        instance.save_row()


def _takes_batches(listener: object) -> TypeGuard[HearsMany]:
    """Check for the protocol's methods directly, because `isinstance` is slow for protocols."""
    return hasattr(listener, "hears_many") and hasattr(listener, "hear_many")


@cache
def _update_statement(names: tuple[str, ...]) -> Prepared:
    """Return the statement that updates the given columns, unless another command has changed the instance."""
    return Prepared(
        update(InstanceRow)
        .where(_INSTANCE.id == bindparam("key"), _INSTANCE.lock_version == bindparam("seen"))
        .values({name: bindparam(f"new_{name}") for name in names})
    )


@lru_cache(maxsize=4096)  # Large enough for the paths through the diagrams in use.
def _encode_flows(flows: tuple[str, ...]) -> str:
    return codec.dumps_canonical({"flows": flows}).decode() if flows else "{}"
