"""Records what completing a task changes, so that `task_reopening` can undo it.

The journal is one more part of the instance's state, and an instance has only that of its latest recorded completion.
It is collected from what the step has in memory, so an ordinary completion costs one write and no query. If the task
ends a called instance, the caller keeps the journal, with the called instance's changes under `called`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

import orjson
from sqlalchemy import bindparam, delete, select
from sqlalchemy.dialects import postgresql, sqlite

from saanphaen.engine import codec
from saanphaen.engine.events import MessagePublished, SignalBroadcast, TaskCompleted, TaskCreated
from saanphaen.engine.execution.open_rows import OpenRows
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.transaction import LockedInstance, StepWaits, Transaction
from saanphaen.engine.interpreter.contract import CloseReason, StateChange, WaitKind
from saanphaen.engine.interpreter.state_codec import HEAD, has_other_parts
from saanphaen.engine.states import JobKind
from saanphaen.engine.store import InstanceRow, StatePartRow
from saanphaen.engine.store.prepared import Prepared

JOURNAL_PART: Final = "before-step"
RESTORED_COLUMNS: Final = (
    "state",
    "assignee",
    "claimed_at",
    "ended_at",
    "completed_by",
    "due_at",
    "handed_by",
    "words",
)
KEPT_AFTER_END: Final = dt.timedelta(days=7)
"""How long the task that ended an instance can be reopened."""

# The engine's reasons why a completion is final.
OTHER_INSTANCE: Final = "other_instance"
AUTOMATIC_STEP: Final = "automatic_step"

_SNAPSHOT_PREFIX: Final = "before"  # Migration snapshots have this prefix too.
_STATE_PART: Final = StatePartRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_PARTS: Final = select(_STATE_PART.part, _STATE_PART.data).where(_STATE_PART.instance_id == bindparam("run"))
_NAMED_PARTS: Final = _PARTS.where(_STATE_PART.part.in_(bindparam("names", expanding=True)))
_JOURNAL_PARTS: Final = _PARTS.where(_STATE_PART.part.startswith(JOURNAL_PART))
_DROP_EXPIRED: Final = delete(StatePartRow).where(
    _STATE_PART.part == JOURNAL_PART,
    select(_INSTANCE.id)
    .where(_INSTANCE.id == _STATE_PART.instance_id, _INSTANCE.ended_at < bindparam("before"))
    .exists(),
)


def _replacing(insert: sqlite.Insert | postgresql.Insert) -> Prepared:
    key = ["instance_id", "part"]
    return Prepared(insert.on_conflict_do_update(index_elements=key, set_={"data": insert.excluded.data}))


_SAVE: Final = {
    "sqlite": _replacing(sqlite.insert(StatePartRow)),
    "postgresql": _replacing(postgresql.insert(StatePartRow)),
}


@dataclass(slots=True)
class _Changes:
    """What a completion has changed in one instance."""

    instance: LockedInstance
    incident_count: int
    end_reason: str | None
    old_parts: dict[str, bytes | None] = field(default_factory=dict)  # None stands for a part that is new.
    opened_waits: dict[str, str] = field(default_factory=dict)  # The kind of each wait, by its ID.
    closed_tasks: list[Columns] = field(default_factory=list)
    closed_job_ids: list[int] = field(default_factory=list)
    closed_subscriptions: list[Columns] = field(default_factory=list)


class CompletionJournal:
    """Collects the changes of one completion. The transaction reports each step to it before writing the step."""

    def __init__(self, tx: Transaction, task_id: int) -> None:
        self._tx = tx
        self._task_id = task_id
        self._first_event = len(tx.dispatched_events)
        self._first_call = len(tx.handler_calls)
        self._first_job = len(tx.immediate_job_ids)
        self._changes: dict[int, _Changes] = {}
        self._final_reason = ""
        self.instance: LockedInstance | None = None  # The task's instance, once the task has been completed.
        self.is_reversible = False  # Whether a journal was saved with which the task can be reopened.

    @property
    def new_job_ids(self) -> list[int]:
        """The jobs that the completion has queued to run at once."""
        return self._tx.immediate_job_ids[self._first_job :]

    def note_task(self, instance: LockedInstance, row: Columns) -> None:
        """Note the row of a task that is about to be completed."""
        if row["id"] == self._task_id:
            self.instance = instance
            self._changes_of(instance).closed_tasks.append(row)
        else:
            self.make_final(OTHER_INSTANCE)

    def note_step(
        self,
        instance: LockedInstance,
        effects: StepWaits,
        loaded: Mapping[str, bytes],
        change: StateChange | None,
        *,
        had_one_token: bool,
    ) -> None:
        """Note what a step is about to overwrite and close. `change` is None if the step ends the instance."""
        kinds = {wait.kind for wait in effects.opened_waits}
        if WaitKind.JOB in kinds:
            self.make_final(AUTOMATIC_STEP)
        if WaitKind.CHILD in kinds or any(
            wait.kind is WaitKind.CHILD and wait.reason is CloseReason.CANCELLED for wait in effects.closed_waits
        ):
            self.make_final(OTHER_INSTANCE)
        if self.final_reason():
            return
        changes = self._changes_of(instance)
        changes.old_parts = {**self._overwritten_parts(instance.id, loaded, change), **changes.old_parts}
        closed = {wait.wait_id for wait in effects.closed_waits} - {row["wait_id"] for row in changes.closed_tasks}
        if closed or (change is None and not had_one_token):
            self._note_closed_rows(changes, None if change is None else closed)
        changes.opened_waits |= {wait.id: str(wait.kind) for wait in effects.opened_waits}

    def make_final(self, reason: str) -> None:
        """Note that the completion cannot be undone. The first reason counts."""
        self._final_reason = self._final_reason or reason

    def final_reason(self) -> str:
        """Return why the completion cannot be undone, or an empty string. The application's reason comes first."""
        tx = self._tx
        if reason := tx.session.final_reason or self._final_reason:
            return reason
        own_ids = {str(instance_id) for instance_id in self._changes}
        if any(
            isinstance(event, SignalBroadcast)
            or (isinstance(event, MessagePublished) and event.receiver not in own_ids)
            for event in tx.dispatched_events[self._first_event :]
        ):
            return OTHER_INSTANCE
        lacks_inverse = any(kind not in tx.ports.inverses for kind, _ in tx.handler_calls[self._first_call :])
        has_failed = any(changes.instance.incidents != changes.incident_count for changes in self._changes.values())
        return AUTOMATIC_STEP if lacks_inverse or has_failed else ""

    def sent_message_count(self) -> int:
        """Return the number of messages that the completion has published."""
        return sum(isinstance(event, MessagePublished) for event in self._tx.dispatched_events[self._first_event :])

    def save(self, instance: LockedInstance, memo: object) -> None:
        """Replace the stored journal. For a final completion, only the reason is kept."""
        tx = self._tx
        owner = instance
        if instance.ended_at and instance.parent_id in self._changes:
            owner = self._changes[instance.parent_id].instance
        # A caller waits for such an instance, or the next message with its key may start another one.
        is_awaited = owner.ended_at and (owner.parent_id or owner.message_key or owner is not instance)
        if is_awaited or self._changes.keys() - {instance.id, owner.id}:
            self.make_final(OTHER_INSTANCE)
        if reason := self.final_reason():
            if not (instance.ended_at and instance.parent_id):
                self._write(instance, {"task": self._task_id, "final": reason})
            return
        events = tx.dispatched_events[self._first_event :]
        completed = next(event for event in events if isinstance(event, TaskCompleted))
        journal = {
            "task": self._task_id,
            "seq": owner.revision,
            "by": completed.actor,
            "capacity": completed.capacity,
            "outcome": completed.outcome,
            "memo": codec.to_json(memo),
            **self._encode(owner),
        }
        self._write(owner, journal if owner is instance else {**journal, "called": self._encode(instance)})
        self.is_reversible = True

    def _changes_of(self, instance: LockedInstance) -> _Changes:
        return self._changes.setdefault(instance.id, _Changes(instance, instance.incidents, instance.end_reason))

    def _overwritten_parts(
        self, instance_id: int, loaded: Mapping[str, bytes], change: StateChange | None
    ) -> Mapping[str, bytes | None]:
        connection = self._tx.connection
        if change is None:
            if not has_other_parts(loaded[HEAD]):
                return loaded
            rows = connection.execute(_PARTS, {"run": instance_id})
            return {row.part: bytes(row.data) for row in rows if not row.part.startswith(_SNAPSHOT_PREFIX)}
        parts = {name: loaded.get(name) for name in (*change.written, *change.removed)}
        if unread := [name for name in change.removed if name not in loaded]:
            rows = connection.execute(_NAMED_PARTS, {"run": instance_id, "names": unread})
            parts |= {row.part: bytes(row.data) for row in rows}
        return parts

    def _note_closed_rows(self, changes: _Changes, wait_ids: Collection[str] | None) -> None:
        """Note the rows of these waits, or of all waits, unless the completion itself has opened them."""

        def closing(rows: Sequence[Columns]) -> list[Columns]:
            earlier = (row for row in rows if row["wait_id"] not in changes.opened_waits)
            return [row for row in earlier if wait_ids is None or row["wait_id"] in wait_ids]

        open_rows = OpenRows.read(self._tx, changes.instance.id)
        jobs = [job for job in closing(open_rows.jobs) if job["id"] not in self.new_job_ids]
        is_receiving = any(job["kind"] not in {JobKind.TIMER, JobKind.EXTERNAL} for job in jobs)
        if is_receiving or (wait_ids is None and open_rows.children):
            self.make_final(OTHER_INSTANCE)
        changes.closed_tasks += closing(open_rows.tasks)
        changes.closed_job_ids += [job["id"] for job in jobs]
        changes.closed_subscriptions += closing(open_rows.subscriptions)

    def _encode(self, instance: LockedInstance) -> dict[str, object]:
        """Return an instance's changes as JSON. `dropped` has the closed subscriptions, `worked` the handler calls."""
        changes = self._changes[instance.id]
        instance_id = str(instance.id)
        fields = {
            "tasks": [{name: row[name] for name in ("id", *RESTORED_COLUMNS)} for row in changes.closed_tasks],
            "jobs": changes.closed_job_ids,
            "dropped": [{**row, "message_id": None} for row in changes.closed_subscriptions],
            "opened": list(changes.opened_waits.items()),
            "opened_tasks": [
                int(event.task_id)
                for event in self._tx.dispatched_events[self._first_event :]
                if isinstance(event, TaskCreated) and event.instance_id == instance_id
            ],
            "worked": [
                [kind, context.element_id, dict(context.variables), dict(context.headers)]
                for kind, context in self._tx.handler_calls[self._first_call :]
                if context.instance_id == instance_id
            ],
            "written": list(changes.old_parts),
            "end_reason": changes.end_reason,
        }
        parts = {name: orjson.loads(data) for name, data in changes.old_parts.items() if data is not None}
        return {**orjson.loads(codec.dumps(fields)), "old_parts": parts}

    def _write(self, owner: LockedInstance, journal: Mapping[str, object]) -> None:
        connection = self._tx.connection
        row = {"instance_id": owner.id, "part": JOURNAL_PART, "data": orjson.dumps(journal)}
        _SAVE[connection.dialect.name].put(connection, row)


def read_journal(tx: Transaction, instance_id: int) -> dict[str, Any] | None:
    """Return an instance's journal. `stored_in` names the state parts that hold it."""
    parts = {row.part: bytes(row.data) for row in tx.connection.execute(_JOURNAL_PARTS, {"run": instance_id})}
    if JOURNAL_PART not in parts:
        return None
    stored = orjson.loads(parts[JOURNAL_PART])
    called = stored.pop("called", None)
    journal = _decode(stored, parts, f"{JOURNAL_PART}:")
    if called:
        journal["called"] = _decode(called, parts, f"{JOURNAL_PART}-called:")
    return {**journal, "stored_in": list(parts)}


def _decode(stored: dict[str, Any], parts: Mapping[str, bytes], prefix: str) -> dict[str, Any]:
    """Decode one instance's changes. Earlier releases stored each old part separately, under `prefix`."""
    if "old_parts" in stored:
        old_parts = {name: orjson.dumps(value) for name, value in stored.pop("old_parts").items()}
    else:
        old_parts = {name.removeprefix(prefix): data for name, data in parts.items() if name.startswith(prefix)}
    return {**codec.from_json(stored), "old_parts": old_parts}


def drop_expired_journals(tx: Transaction) -> None:
    """Delete the journals of instances that ended too long ago to be resumed."""
    tx.connection.execute(_DROP_EXPIRED, {"before": tx.now - KEPT_AFTER_END})
