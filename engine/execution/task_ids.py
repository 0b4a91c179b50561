"""Allocates the IDs of new tasks and instances in advance on PostgreSQL, so that their inserts need no round trip."""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy import Integer, Label, Text, bindparam, func, insert, literal_column, select

from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.store import TaskRow
from saanphaen.engine.store.last_id import UnusedId
from saanphaen.engine.store.prepared import BoundQuery, Prepared, first_rows

_NEXTVAL: Final[Label[int]] = literal_column("nextval('bpm_task_id_seq')").label("id")
# The name is a parameter because the connection prepares only statements that have parameters.
_NEXT_ID: Final = Prepared(select(func.nextval(bindparam("sequence", "bpm_task_id_seq", Text())).label("id")))
_NEXT_IDS: Final = Prepared(select(_NEXTVAL).select_from(func.generate_series(1, bindparam("count", type_=Integer()))))
_START_IDS: Final = Prepared(
    select(func.nextval(bindparam("sequence", "bpm_process_instance_id_seq", Text())).label("instance_id"), _NEXTVAL)
)
_ADD: Final = Prepared(insert(TaskRow))
_ADD_ON_SQLITE: Final = Prepared(insert(TaskRow).values(id=UnusedId(TaskRow)).inline())


def task_id_prefetch(tx: Transaction) -> tuple[BoundQuery, ...]:
    """Return a query for the next task ID, if one is needed. Sending it with other reads saves a round trip."""
    return ((_NEXT_ID, {}),) if tx.locks_rows and not tx.task_ids else ()


def allocate_start_ids(tx: Transaction, *queries: BoundQuery) -> list[dict[str, Any] | None]:
    """Allocate the IDs of an instance and its first task, and return the first rows of the queries sent with that."""
    if not tx.locks_rows or tx.next_instance_id is not None:
        return first_rows(tx.connection, *queries)
    *rows, ids = first_rows(tx.connection, *queries, (_START_IDS, {}))
    assert ids is not None
    tx.next_instance_id = ids["instance_id"]
    tx.task_ids.append(ids["id"])
    return rows


def insert_tasks(tx: Transaction, rows: list[dict[str, Any]]) -> None:
    """Insert new tasks, and set `id` in each of the given rows."""
    if not tx.locks_rows:
        for row in rows:
            row["id"] = _ADD_ON_SQLITE.add(tx.connection, row)
        return
    missing = len(rows) - len(tx.task_ids)
    if missing == 1:
        tx.task_ids.append(_NEXT_ID.scalar(tx.connection, {}))
    elif missing > 1:
        tx.task_ids += _NEXT_IDS.column(tx.connection, {"count": missing})
    for row in rows:
        row["id"] = tx.task_ids.pop(0)
    _ADD.put(tx.connection, *rows)
