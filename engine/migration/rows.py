"""What the history tells of a run across its migrations, and a journal of rows by which one can be taken back."""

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


def entered(tx: Transaction, run_id: int) -> dict[str, dt.datetime]:
    """Return the elements to which a run has ever come, by when it last did, under the names of its present version."""
    moves = tx.connection.execute(_MOVES, {"run": run_id}).all()
    not_undone = [~_H.seq.between(move.seq, back.seq) for move, back in pairwise(moves) if back.kind == UNDONE]
    rows = tx.connection.execute(_ENTERED.where(*not_undone), {"run": run_id})
    found: dict[str, dt.datetime] = {row.element_id: row.at for row in rows}
    for move in moves:
        renamed = codec.loads(move.details).get("renamed", {})
        before = {old: found.pop(old) for old in renamed if old in found and found[old] <= move.at}
        found |= {renamed[old]: at for old, at in before.items()}
    return found


def last_move(tx: Transaction, run_id: int) -> Mapping[str, Any] | None:
    """Return the details of a run's last migration, None when it has none that still holds."""
    moves = tx.connection.execute(_MOVES, {"run": run_id}).all()
    found: dict[str, Any] | None = codec.loads(moves[-1].details) if moves and moves[-1].kind == MIGRATED else None
    return found


class Journal:
    """Changes of rows with what stood there before."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self.lines: list[list[Any]] = []

    def change(self, kind: type[Base], row: Columns, **values: object) -> bool:
        """Change columns of a row, as far as they differ; tells whether any does."""
        table = Base.metadata.tables[kind.__tablename__]
        changed = {name: value for name, value in values.items() if row[name] != value}
        if changed:
            self._connection.execute(update(table).where(table.c.id == row["id"]).values(changed))
            self.note(kind, row["id"], {name: row[name] for name in changed}, changed)
        return bool(changed)

    def note(self, kind: type[Base], key: int, before: Mapping[str, object], after: Mapping[str, object]) -> None:
        """Note a change that was made already."""
        self.lines.append([kind.__tablename__, key, dict(before), dict(after)])


def is_as_left(connection: Connection, lines: Iterable[Sequence[Any]]) -> bool:
    """Tell whether all that a journal has changed still is as it left it."""
    for name, key, _before, after in lines:
        table = Base.metadata.tables[name]
        columns = [table.c[column] for column in after]
        row = connection.execute(select(*columns).where(table.c.id == key)).mappings().first()
        if row is None or dict(row) != after:
            return False
    return True


def take_back(connection: Connection, lines: Sequence[Sequence[Any]]) -> None:
    """Give all that a journal has changed the values of before, the last change first."""
    for name, key, before, _after in reversed(lines):
        table = Base.metadata.tables[name]
        connection.execute(update(table).where(table.c.id == key).values(before))
