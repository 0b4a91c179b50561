"""A process instance locked by this transaction: its row, its audit trail, and the compare-and-swap that saves both."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping
from functools import cache, lru_cache
from typing import Any, Final

from sqlalchemy import ScalarSelect, Select, bindparam, insert, select, update

from engine import codec
from engine.audit.trail import GENESIS, Line, digest
from engine.errors import ConcurrentUpdate, InstanceNotActive, InstanceNotFound
from engine.execution.model_cache import Deployed
from engine.execution.rows import Columns
from engine.execution.transaction import Transaction
from engine.ports import SYSTEM, Actor
from engine.states import InstanceState
from engine.store import HistoryRow, InstanceRow
from engine.store.prepared import Prepared, Question, first_rows

_I: Final = InstanceRow.__table__.c
_BY_ID: Final = select(InstanceRow.__table__).where(_I.id == bindparam("key"))
_SELECT: Final = Prepared(_BY_ID)
# NO KEY UPDATE: rows of other transactions may still point at the instance (a message on its way to it).
_LOCK: Final = Prepared(_BY_ID.with_for_update(key_share=True))
_LOCK_OR_SKIP: Final = Prepared(_BY_ID.with_for_update(key_share=True, skip_locked=True))
_INSERT: Final = Prepared(insert(InstanceRow).returning(_I.id))
_SAVED: Final = ("state", "ended_at", "end_reason", "incidents", "variables", "root_id")
_ALWAYS: Final = ("lock_version", "history_count", "history_head")
_HISTORY: Final = Prepared(insert(HistoryRow))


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


@cache
def _update_of(names: tuple[str, ...]) -> Prepared:
    """Return the statement that writes these columns beside those that every change moves."""
    return Prepared(
        update(InstanceRow)
        .where(_I.id == bindparam("key"), _I.lock_version == bindparam("seen"))
        .values({name: bindparam(f"new_{name}") for name in (*names, *_ALWAYS)})
    )


def lock_run(tx: Transaction, instance_id: int) -> Run:
    """Lock an instance until the transaction ends; the same one again is the same object.

    Raises:
        InstanceNotFound: There is none with this id.
    """
    known = tx.runs.get(instance_id)
    if known is not None:
        return known
    row = (_LOCK if tx.locks_rows else _SELECT).row(tx.connection, {"key": instance_id})
    if row is None:
        raise InstanceNotFound(instance_id=str(instance_id))
    return adopt(tx, row)


def lock_runs(tx: Transaction, which: Select[tuple[int]], values: Mapping[str, object]) -> dict[int, Run]:
    """Lock the instances that a query names, always in the same order, and return them by number."""
    found = select(InstanceRow.__table__).where(_I.id.in_(which)).order_by(_I.id)
    locking = found.with_for_update(key_share=True) if tx.locks_rows else found
    rows = tx.connection.execute(locking, values).mappings()
    return {row["id"]: tx.runs.get(row["id"]) or adopt(tx, row) for row in rows}


def save_runs(tx: Transaction, runs: Collection[Run]) -> None:
    """Write the rows of several instances and their new lines of history.

    Raises:
        ConcurrentUpdate: Another command changed one of them since it was read.
    """
    _HISTORY.put(tx.connection, *(line for run in runs for line in run.take_lines()))
    for run in runs:
        run.save_row()


class RunOf:
    """Finds and locks, in one statement, the instance that a query names."""

    def __init__(self, which: ScalarSelect[int]) -> None:
        found = select(InstanceRow.__table__).where(_I.id == which)
        self._plain = Prepared(found)
        self._locking = Prepared(found.with_for_update(key_share=True))

    def find(
        self, tx: Transaction, values: Mapping[str, object], *beside: Question
    ) -> tuple[Run | None, list[dict[str, Any] | None]]:
        """Lock the instance; return it, with the first rows of what is asked besides, under its lock."""
        lock = self._locking if tx.locks_rows else self._plain
        row, *found = first_rows(tx.connection, (lock, values), *beside)
        if row is None:
            return None, found
        return tx.runs.get(row["id"]) or adopt(tx, row), found


def lock_run_or_skip(tx: Transaction, instance_id: int) -> Run | None:
    """Lock an instance unless another transaction has it: None then."""
    known = tx.runs.get(instance_id)
    if known is not None:
        return known
    statement = _LOCK_OR_SKIP if tx.locks_rows else _SELECT
    row = statement.row(tx.connection, {"key": instance_id})
    return adopt(tx, row) if row is not None else None


def adopt(tx: Transaction, row: Columns) -> Run:
    """Take a row that was read with its lock."""
    run = Run(tx, row)
    tx.runs[run.id] = run
    return run


def insert_run(tx: Transaction, **values: object) -> Run:
    """Make a new instance; `values` are its columns, the rest begins empty."""
    row: dict[str, Any] = {
        "business_key": None,
        "state": str(InstanceState.ACTIVE),
        "started_at": tx.now,
        "ended_at": None,
        "started_by": tx.actor.id,
        "parent_id": None,
        "parent_wait_id": None,
        "parent_part": None,
        "parent_element_id": None,
        "root_id": None,
        "message_name": None,
        "message_key": None,
        "end_reason": None,
        "incidents": 0,
        "lock_version": 0,
        "history_count": 0,
        "history_head": GENESIS,
        "variables": None,
        **values,
    }
    run = adopt(tx, {**row, "id": _INSERT.scalar(tx.connection, row)})
    if run.root_id is None:
        run.root_id = run.id
    return run


@lru_cache(maxsize=4096)  # the ways through the diagrams in use
def _way(flows: tuple[str, ...]) -> str:
    return codec.dumps_canonical({"flows": flows}).decode() if flows else "{}"
