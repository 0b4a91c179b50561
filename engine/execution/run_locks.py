"""Finds and locks the rows of process instances until the transaction ends, and inserts new ones."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from sqlalchemy import ScalarSelect, Select, bindparam, insert, select

from engine.audit.trail import GENESIS
from engine.errors import InstanceNotFound
from engine.execution.rows import Columns
from engine.execution.transaction import Run, Transaction
from engine.states import InstanceState
from engine.store import InstanceRow
from engine.store.prepared import Prepared, Question, first_rows

_I: Final = InstanceRow.__table__.c
_BY_ID: Final = select(InstanceRow.__table__).where(_I.id == bindparam("key"))
_SELECT: Final = Prepared(_BY_ID)
# NO KEY UPDATE: rows of other transactions may still point at the instance (a message on its way to it).
_LOCK: Final = Prepared(_BY_ID.with_for_update(key_share=True))
_LOCK_OR_SKIP: Final = Prepared(_BY_ID.with_for_update(key_share=True, skip_locked=True))
_INSERT: Final = Prepared(insert(InstanceRow).returning(_I.id))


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
        "tenant": None,
        "isolated": False,
        **values,
    }
    run = adopt(tx, {**row, "id": _INSERT.scalar(tx.connection, row)})
    if run.root_id is None:
        run.root_id = run.id
    return run
