"""Reads all rows that belong to one owner, such as the decisions on a plan, at most once for a page."""

from __future__ import annotations

from collections import defaultdict, namedtuple
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Any, Generic, TypeVar

from sqlalchemy import Select, SQLColumnExpression, bindparam
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared
from saanphaen.workflows.core.database.read_cache import is_reading, once_per_key

Key = TypeVar("Key")
Row = TypeVar("Row")


class Register(Generic[Key, Row]):
    """The rows of a table, grouped by their owner.

    A read-only transaction reads each owner's rows at their first use and keeps them. Any other transaction reads
    them at every use, so that a command sees its own changes and those that it has waited for.
    """

    def __init__(self, load: Callable[[Session, Collection[Key]], Iterable[tuple[Key, Row]]]) -> None:
        def load_grouped(session: Session, keys: Collection[Key]) -> dict[Key, list[Row]]:
            rows: dict[Key, list[Row]] = defaultdict(list)
            for key, row in load(session, keys):
                rows[key].append(row)
            return rows

        self._rows = once_per_key(load_grouped)

    def of(self, session: Session, key: Key) -> Sequence[Row]:
        """Return the rows of one owner. The caller must not change the list."""
        return self._rows(session, [key]).get(key, ())

    def of_each(self, session: Session, keys: Collection[Key]) -> dict[Key, Sequence[Row]]:
        """Return the rows of several owners, with at most one statement."""
        rows = self._rows(session, keys)
        return {key: rows.get(key, ()) for key in keys}


def plain_register(statement: Select[*tuple[Any, ...]], owner: SQLColumnExpression[Any]) -> Register[Any, Any]:
    """Return a register of named tuples with the statement's columns, which cost a fraction of ORM objects.

    The statement is prepared, so it must not contain `IN` with a list of values.
    """
    record: Any = namedtuple("Record", statement.selected_columns.keys())  # type: ignore[misc]  # noqa: PYI024
    with_owner = statement.add_columns(owner.label("register_owner"))
    single_owner_query = Prepared(with_owner.where(owner == bindparam("key")))
    multi_owner_query = with_owner.where(owner.in_(bindparam("keys", expanding=True)))

    def load(session: Session, keys: Collection[Any]) -> Iterable[tuple[Any, Any]]:
        session.flush()
        rows: Iterable[Iterable[Any]]
        if len(keys) == 1:
            rows = map(dict.values, single_owner_query.rows(session.connection(), {"key": next(iter(keys))}))
        else:
            rows = session.connection().execute(multi_owner_query, {"keys": list(keys)})
        return ((key, record._make(values)) for *values, key in rows)

    return Register(load)


def mapped_register(
    statement: Select[*tuple[Any, ...]], owner: SQLColumnExpression[Any], convert_row: Callable[[Sequence[Any]], Row]
) -> Register[Any, Row]:
    """Return a register that goes through the ORM, for objects that commands also change."""
    with_owner = statement.add_columns(owner.label("register_owner"))
    single_owner_query = with_owner.where(owner == bindparam("key"))
    multi_owner_query = with_owner.where(owner.in_(bindparam("keys", expanding=True)))

    def load(session: Session, keys: Collection[Any]) -> Iterable[tuple[Any, Row]]:
        # Callers filter by attributes, so a command must not get the values that an object had before a lock.
        options = {} if is_reading(session) else {"populate_existing": True}
        if len(keys) == 1:
            rows = session.execute(single_owner_query, {"key": next(iter(keys))}, execution_options=options)
        else:
            rows = session.execute(multi_owner_query, {"keys": list(keys)}, execution_options=options)
        return ((row[-1], convert_row(row)) for row in rows)

    return Register(load)
