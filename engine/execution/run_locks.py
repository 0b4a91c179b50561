"""Finds and locks the rows of process instances until the transaction ends, and inserts new ones."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from sqlalchemy import ScalarSelect, Select, bindparam, insert, select

from saanphaen.engine.audit.trail import GENESIS
from saanphaen.engine.errors import InstanceNotFound
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.task_ids import allocate_start_ids
from saanphaen.engine.execution.transaction import INSERT_INSTANCE, LockedInstance, Transaction
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import InstanceRow
from saanphaen.engine.store.last_id import UnusedId
from saanphaen.engine.store.prepared import BoundQuery, Prepared, first_rows

_INSTANCE: Final = InstanceRow.__table__.c
_BY_ID: Final = select(InstanceRow.__table__).where(_INSTANCE.id == bindparam("key"))
_SELECT: Final = Prepared(_BY_ID)
# FOR NO KEY UPDATE still lets other transactions insert rows that reference the instance, such as a message delivery.
_LOCK: Final = Prepared(_BY_ID.with_for_update(key_share=True))
_LOCK_OR_SKIP: Final = Prepared(_BY_ID.with_for_update(key_share=True, skip_locked=True))
_INSERT_ON_SQLITE: Final = Prepared(insert(InstanceRow).values(id=UnusedId(InstanceRow)).inline())


def lock_instance(tx: Transaction, instance_id: int) -> LockedInstance:
    """Lock an instance until the transaction ends. Locking it again returns the same object.

    Raises:
        InstanceNotFound: No instance has this ID.
    """
    locked = tx.locked_instances.get(instance_id)
    if locked is not None:
        return locked
    row = (_LOCK if tx.locks_rows else _SELECT).row(tx.connection, {"key": instance_id})
    if row is None:
        raise InstanceNotFound(instance_id=str(instance_id))
    return register_locked_row(tx, row)


def lock_instances(
    tx: Transaction, id_query: Select[tuple[int]], values: Mapping[str, object]
) -> dict[int, LockedInstance]:
    """Lock the instances that a query selects, always in ID order, and return them by ID."""
    query = select(InstanceRow.__table__).where(_INSTANCE.id.in_(id_query)).order_by(_INSTANCE.id)
    locking = query.with_for_update(key_share=True) if tx.locks_rows else query
    rows = tx.connection.execute(locking, values).mappings()
    return {row["id"]: tx.locked_instances.get(row["id"]) or register_locked_row(tx, row) for row in rows}


class InstanceLookup:
    """Finds and locks, in one statement, the instance whose ID a subquery selects."""

    def __init__(self, id_query: ScalarSelect[int]) -> None:
        query = select(InstanceRow.__table__).where(_INSTANCE.id == id_query)
        self._plain = Prepared(query)
        self._locking = Prepared(query.with_for_update(key_share=True))

    def find(
        self, tx: Transaction, values: Mapping[str, object], *extra_queries: BoundQuery
    ) -> tuple[LockedInstance | None, list[dict[str, Any] | None]]:
        """Lock the instance, and return it with the first row of each extra query, which runs under that lock."""
        lock = self._locking if tx.locks_rows else self._plain
        row, *extra_rows = first_rows(tx.connection, (lock, values), *extra_queries)
        if row is None:
            return None, extra_rows
        return tx.locked_instances.get(row["id"]) or register_locked_row(tx, row), extra_rows


def lock_instance_or_skip(tx: Transaction, instance_id: int) -> LockedInstance | None:
    """Lock an instance, or return None if another transaction holds its lock."""
    locked = tx.locked_instances.get(instance_id)
    if locked is not None:
        return locked
    statement = _LOCK_OR_SKIP if tx.locks_rows else _SELECT
    row = statement.row(tx.connection, {"key": instance_id})
    return register_locked_row(tx, row) if row is not None else None


def register_locked_row(tx: Transaction, row: Columns) -> LockedInstance:
    """Wrap an instance row that is already locked, and register it with the transaction."""
    instance = LockedInstance(tx, row)
    tx.locked_instances[instance.id] = instance
    return instance


def insert_instance(tx: Transaction, **values: object) -> LockedInstance:
    """Insert a new instance. `values` override the default column values."""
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
    if tx.locks_rows:
        if tx.next_instance_id is None:
            allocate_start_ids(tx)
        row["id"], tx.next_instance_id = tx.next_instance_id, None
        row["root_id"] = row["root_id"] or row["id"]  # Setting it later would write every index of the table again.
        INSERT_INSTANCE.put(tx.connection, row)
    else:
        row["id"] = _INSERT_ON_SQLITE.add(tx.connection, row)
    instance = register_locked_row(tx, row)
    instance.root_id = instance.root_id or instance.id
    return instance
