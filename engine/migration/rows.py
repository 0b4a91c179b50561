"""Reads an instance's audit log across migrations, and journals row changes so they can be undone."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any, Final

from sqlalchemy import BindParameter, Connection, bindparam, func, select, update

from engine import codec
from engine.execution.rows import Columns
from engine.execution.transaction import Transaction
from engine.store import Base, HistoryRow

_H: Final = HistoryRow.__table__.c
_RUN: Final[BindParameter[int]] = bindparam("run")

MIGRATED: Final = "instance_migrated"
UNDONE: Final = "migration_undone"
_ENTERED: Final = (
    select(_H.element_id, func.max(_H.at).label("at"))
    .where(_H.instance_id == _RUN, _H.kind == "element_entered")
    .group_by(_H.element_id)
)
_MOVES: Final = (
    select(_H.seq, _H.at, _H.kind, _H.details)
    .where(_H.instance_id == _RUN, _H.kind.in_([MIGRATED, UNDONE]))
    .order_by(_H.seq)
)


def entered(tx: Transaction, instance_id: int) -> dict[str, dt.datetime]:
    """Return when an instance last entered each element, by the element's ID in the current version."""
    migration_entries = tx.connection.execute(_MOVES, {"run": instance_id}).all()
    not_undone = [
        ~_H.seq.between(migration.seq, next_entry.seq)
        for migration, next_entry in pairwise(migration_entries)
        if next_entry.kind == UNDONE
    ]
    rows = tx.connection.execute(_ENTERED.where(*not_undone), {"run": instance_id})
    entry_times: dict[str, dt.datetime] = {row.element_id: row.at for row in rows}
    for migration in migration_entries:
        renamed = codec.loads(migration.details).get("renamed", {})
        renamed_times = {
            old: entry_times.pop(old) for old in renamed if old in entry_times and entry_times[old] <= migration.at
        }
        entry_times |= {renamed[old]: entered_at for old, entered_at in renamed_times.items()}
    return entry_times


def last_move(tx: Transaction, instance_id: int) -> Mapping[str, Any] | None:
    """Return the details of an instance's last migration, or None if there is none or it was undone."""
    migration_entries = tx.connection.execute(_MOVES, {"run": instance_id}).all()
    if not migration_entries or migration_entries[-1].kind != MIGRATED:
        return None
    details: dict[str, Any] = codec.loads(migration_entries[-1].details)
    return details


class Journal:
    """A list of row changes, each with its table, row ID, old values and new values."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self.lines: list[list[Any]] = []

    def change(self, kind: type[Base], row: Columns, **values: object) -> bool:
        """Update and record the columns of a row that differ from `values`. Return whether any did."""
        table = Base.metadata.tables[kind.__tablename__]
        changed = {name: value for name, value in values.items() if row[name] != value}
        if changed:
            self._connection.execute(update(table).where(table.c.id == row["id"]).values(changed))
            self.note(kind, row["id"], {name: row[name] for name in changed}, changed)
        return bool(changed)

    def note(self, kind: type[Base], key: int, before: Mapping[str, object], after: Mapping[str, object]) -> None:
        """Record a change that has already been written."""
        self.lines.append([kind.__tablename__, key, dict(before), dict(after)])


def is_as_left(connection: Connection, entries: Iterable[Sequence[Any]]) -> bool:
    """Return whether all columns that a journal changed still have the values that it wrote."""
    for table_name, key, _before, after in entries:
        table = Base.metadata.tables[table_name]
        columns = [table.c[column] for column in after]
        row = connection.execute(select(*columns).where(table.c.id == key)).mappings().first()
        if row is None or dict(row) != after:
            return False
    return True


def take_back(connection: Connection, entries: Sequence[Sequence[Any]]) -> None:
    """Restore the old values of all changes in a journal, in reverse order."""
    for table_name, key, before, _after in reversed(entries):
        table = Base.metadata.tables[table_name]
        connection.execute(update(table).where(table.c.id == key).values(before))
