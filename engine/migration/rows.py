"""Reads an instance's audit log across migrations, and journals row changes so they can be undone."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from operator import attrgetter
from typing import Any, Final, NamedTuple

from sqlalchemy import (
    BindParameter,
    ColumnElement,
    Connection,
    Executable,
    Row,
    bindparam,
    func,
    select,
    union_all,
    update,
)

from saanphaen.engine import codec
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.store import Base, HistoryRow, TaskRow

_HISTORY_COLUMNS: Final = HistoryRow.__table__.c
_INSTANCE_ID: Final[BindParameter[int]] = bindparam("run")

_Entry = Row[*tuple[Any, ...]]
_TIME_COLUMNS: Final = frozenset({"due_at", "created_at"})

MIGRATED: Final = "instance_migrated"
UNDONE: Final = "migration_undone"
_ENTERED: Final = "element_entered"
_SELECT_MIGRATIONS: Final = select(
    _HISTORY_COLUMNS.kind,
    _HISTORY_COLUMNS.element_id,
    _HISTORY_COLUMNS.details,
    _HISTORY_COLUMNS.seq,
    _HISTORY_COLUMNS.at,
).where(_HISTORY_COLUMNS.instance_id == _INSTANCE_ID, _HISTORY_COLUMNS.kind.in_([MIGRATED, UNDONE]))
_VISIT: Final = (_HISTORY_COLUMNS.kind, _HISTORY_COLUMNS.element_id, _HISTORY_COLUMNS.details)
_SELECT_LAST_VISITS: Final = (
    select(*_VISIT, func.max(_HISTORY_COLUMNS.seq).label("seq"), func.max(_HISTORY_COLUMNS.at).label("at"))
    .where(_HISTORY_COLUMNS.instance_id == _INSTANCE_ID, _HISTORY_COLUMNS.kind == _ENTERED)
    .group_by(*_VISIT)
)
_SELECT_PATH: Final = union_all(_SELECT_MIGRATIONS, _SELECT_LAST_VISITS)


class PathSoFar(NamedTuple):
    """Where an instance has been, without what happened between a migration and its undo."""

    entry_times: dict[str, dt.datetime]  # When it last entered each element, by the ID in the current version.
    taken_flows: dict[str, int]  # The position in the history at which it last took each sequence flow.


def load_path(tx: Transaction, instance_id: int) -> PathSoFar:
    """Read an instance's path from its audit log."""
    entries = _load_entries(tx, _SELECT_PATH, instance_id)
    migration_entries = [entry for entry in entries if entry.kind != _ENTERED]
    visits = [entry for entry in entries if entry.kind == _ENTERED]
    if not_undone := _not_undone(migration_entries):
        visits = _load_entries(tx, _SELECT_LAST_VISITS.where(*not_undone), instance_id)
    entry_times = {visit.element_id: visit.at for visit in sorted(visits, key=attrgetter("at"))}
    for migration in migration_entries:
        renamed = codec.loads(migration.details).get("renamed", {})
        renamed_times = {
            old: entry_times.pop(old) for old in renamed if old in entry_times and entry_times[old] <= migration.at
        }
        entry_times |= {renamed[old]: entered_at for old, entered_at in renamed_times.items()}
    taken_flows = {flow: visit.seq for visit in visits for flow in codec.loads(visit.details).get("flows", ())}
    return PathSoFar(entry_times, taken_flows)


def load_entry_times(tx: Transaction, instance_id: int) -> dict[str, dt.datetime]:
    """Return when an instance last entered each element, by the element's ID in the current version."""
    return load_path(tx, instance_id).entry_times


def _load_entries(tx: Transaction, query: Executable, instance_id: int) -> list[_Entry]:
    return sorted(tx.connection.execute(query, {"run": instance_id}), key=attrgetter("seq"))


def _not_undone(migration_entries: Sequence[_Entry]) -> list[ColumnElement[bool]]:
    """Return conditions that leave out the history between each migration and its undo."""
    _in_force, undone = _pair_with_undos(migration_entries)
    return [~_HISTORY_COLUMNS.seq.between(migration.seq, undo.seq) for migration, undo in undone]


def _pair_with_undos(migration_entries: Sequence[_Entry]) -> tuple[list[_Entry], list[tuple[_Entry, _Entry]]]:
    """Return the migrations that are in force, and each other one with its undo. An undo reverses the latest."""
    in_force, undone = [], []
    for entry in migration_entries:
        if entry.kind == MIGRATED:
            in_force.append(entry)
        else:
            undone.append((in_force.pop(), entry))
    return in_force, undone


def load_last_migration(tx: Transaction, instance_id: int) -> Mapping[str, Any] | None:
    """Return the details of an instance's last migration that was not undone, or None if there is none."""
    in_force, _undone = _pair_with_undos(_load_entries(tx, _SELECT_MIGRATIONS, instance_id))
    return codec.loads(in_force[-1].details) if in_force else None


class Journal:
    """A list of row changes, each with its table, row ID, old values and new values."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self.lines: list[list[Any]] = []

    def change(self, row_class: type[Base], row: Columns, **values: object) -> bool:
        """Update and record the columns of a row that differ from `values`. Return whether any did."""
        table = Base.metadata.tables[row_class.__tablename__]
        changed = {name: value for name, value in values.items() if row[name] != value}
        if changed:
            self._connection.execute(update(table).where(table.c.id == row["id"]).values(changed))
            self.note(row_class, row["id"], {name: row[name] for name in changed}, changed)
        return bool(changed)

    def note(self, row_class: type[Base], key: int, before: Mapping[str, object], after: Mapping[str, object]) -> None:
        """Record a change that has already been written."""
        self.lines.append([row_class.__tablename__, key, dict(before), dict(after)])


def rows_match_journal(connection: Connection, entries: Iterable[Sequence[Any]]) -> bool:
    """Return whether the rows that a journal changed still wait as it left them.

    Changes to an open task or to a timer's time do not count, because they move no token.
    """
    for table_name, key, _before, after in entries:
        table = Base.metadata.tables[table_name]
        expected = {name: value for name, value in after.items() if name not in _TIME_COLUMNS}
        if expected and table_name != TaskRow.__tablename__:
            query = select(*(table.c[name] for name in expected)).where(table.c.id == key)
            if dict(connection.execute(query).mappings().first() or {}) != expected:
                return False
    return True


def journalled_values(entries: Iterable[Sequence[Any]], row_class: type[Base], row_id: int) -> dict[str, Any]:
    """Return the values that a journal wrote to one row."""
    return {
        name: value
        for table_name, key, _before, after in entries
        if (table_name, key) == (row_class.__tablename__, row_id)
        for name, value in after.items()
    }


def undo_journal(connection: Connection, entries: Sequence[Sequence[Any]]) -> None:
    """Restore the old values of all changes in a journal, in reverse order."""
    for table_name, key, before, _after in reversed(entries):
        table = Base.metadata.tables[table_name]
        connection.execute(update(table).where(table.c.id == key).values(before))
