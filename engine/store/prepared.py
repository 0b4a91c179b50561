"""A statement that is compiled once for each kind of database and then handed to the driver as it is.

What every command runs goes this way: SQLAlchemy's own way of executing costs three times what SQLite needs to do the
work. The statement stays a SQLAlchemy one, with its types; errors are SQLAlchemy's, too. Where somebody listens to the
statements of an engine, or has them echoed, they take SQLAlchemy's way.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import chain
from operator import itemgetter
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import LargeBinary, Table, Text, bindparam
from sqlalchemy.exc import DBAPIError
from sqlalchemy.sql import visitors
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.dml import Insert, UpdateBase

from engine.store.base import UtcDateTime, in_utc

if TYPE_CHECKING:
    from sqlalchemy import BindParameter, Connection, Dialect, Executable

_TOGETHER: Final = 16  # rows of one INSERT
_MOMENTS: Final = 64  # that are remembered as the database writes them
_LENGTHS: Final = (4, 16, 50, 200)  # of lists of keys
Values = Mapping[str, Any]
Converter = Callable[[Any], Any]


@dataclass(frozen=True, slots=True)
class _Form:
    """The statement in the words of one database: its text, its parameters in order, its columns."""

    sql: str
    names: tuple[str, ...]  # of the parameters, in order
    take: Callable[[Values], Sequence[Any]]  # the values in this order
    converted: tuple[tuple[int, Converter], ...]  # parameters that the driver takes in another way, by their place
    defaults: Values  # what the statement itself holds
    tables: frozenset[str]  # from which it reads, or the one that it changes
    columns: tuple[str, ...]
    read: tuple[tuple[str, Converter], ...]  # columns that the driver gives in another way

    def parameters(self, values: Values) -> Sequence[Any]:
        """Return the values as the driver takes them."""
        found = self.take({**self.defaults, **values} if self.defaults else values)
        if self.converted:
            found = list(found)
            for place, convert in self.converted:
                if found[place] is not None:
                    found[place] = convert(found[place])
        return found

    def row(self, found: Sequence[Any]) -> dict[str, Any]:
        """Return a row by the names of its columns."""
        row = dict(zip(self.columns, found, strict=True))
        for name, convert in self.read:
            if row[name] is not None:
                row[name] = convert(row[name])
        return row

    def first_of(self, found: Sequence[Any]) -> Any:
        """Return the first column of a row."""
        value = found[0]
        if value is not None and self.read and self.read[0][0] == self.columns[0]:
            return self.read[0][1](value)
        return value


class Prepared:
    """A SQLAlchemy statement that is compiled once and run many times. `values` maps parameter names to values."""

    def __init__(self, statement: Executable) -> None:
        self._statement: Final = statement
        self._inserts_values: Final = isinstance(statement, Insert) and statement.select is None
        self._forms: dict[object, _Form] = {}  # by database; of an insert also by its rows and names

    def run(self, connection: Connection, values: Values) -> int:
        """Execute the statement and return the number of changed rows."""
        raw = _raw(connection)
        if raw is None:
            return int(connection.execute(self._statement, values).rowcount)
        return int(_ask(connection, raw, self._form(connection, values), values).rowcount)

    def add(self, connection: Connection, values: Values) -> int:
        """Execute an insert on SQLite and return the new row ID. This is faster there than `RETURNING`."""
        raw = _raw(connection)
        if raw is None:
            return connection.execute(self._statement, values).lastrowid
        return int(_ask(connection, raw, self._form(connection, values), values).lastrowid)

    def put(self, connection: Connection, *values: Values, otherwise: Callable[[], Exception] | None = None) -> None:
        """Queue the statement for each set of values. It runs before the transaction's next query or its commit.

        Args:
            connection: The connection of the transaction.
            values: The parameter sets, which must all have the same keys.
            otherwise: Creates the error to raise, possibly at the next query, unless exactly one row changes.
        """
        if not values:
            return
        raw = _raw(connection)
        if raw is None:
            for each in values:
                changed = connection.execute(self._statement, each).rowcount
                if otherwise is not None and changed != 1:
                    raise otherwise()
            return
        if len(values) > 1:
            self._put_several(connection, raw, values, otherwise)
            return
        form = self._form(connection, values[0])
        try:
            raw.later(form.sql, form.parameters(values[0]), form.tables, otherwise)
        except connection.dialect.loaded_dbapi.Error as error:
            raise _wrapped(connection, form.sql, error) from error

    def _put_several(
        self, connection: Connection, raw: Any, values: Sequence[Values], otherwise: Callable[[], Exception] | None
    ) -> None:
        together = _TOGETHER if self._inserts_values else 1  # rows to be inserted go several at once
        for at in range(0, len(values), together):
            some = values[at : at + together]
            form = self._form(connection, some[0], len(some))
            try:
                raw.later(form.sql, list(chain.from_iterable(map(form.parameters, some))), form.tables, otherwise)
            except connection.dialect.loaded_dbapi.Error as error:
                raise _wrapped(connection, form.sql, error) from error

    def ahead(self, connection: Connection, values: Values) -> None:
        """Prefetch this query's result together with the next query on the connection.

        Running it later with the same values needs no round trip, unless its tables were written to in between.
        """
        raw = _raw(connection)
        if raw is not None and raw.travels:
            form = self._form(connection, values)
            raw.ask_ahead(form.sql, form.parameters(values), form.tables)

    def row(self, connection: Connection, values: Values) -> dict[str, Any] | None:
        """Run the query and return its first row as a dictionary, or None if there are no rows."""
        raw = _raw(connection)
        if raw is None:
            seen = connection.execute(self._statement, values).mappings().first()
            return None if seen is None else dict(seen)
        form = self._form(connection, values)
        found = _ask(connection, raw, form, values).fetchone()
        return None if found is None else form.row(found)

    def rows(self, connection: Connection, values: Values) -> list[dict[str, Any]]:
        """Run the query and return all rows as dictionaries."""
        raw = _raw(connection)
        if raw is None:
            return [dict(seen) for seen in connection.execute(self._statement, values).mappings()]
        form = self._form(connection, values)
        return [form.row(found) for found in _ask(connection, raw, form, values).fetchall()]

    def column(self, connection: Connection, values: Values) -> list[Any]:
        """Run the query and return the first column of every row."""
        raw = _raw(connection)
        if raw is None:
            return list(connection.execute(self._statement, values).scalars())
        form = self._form(connection, values)
        return [form.first_of(found) for found in _ask(connection, raw, form, values).fetchall()]

    def scalar(self, connection: Connection, values: Values) -> Any:
        """Run the query and return the first column of the first row, or None if there are no rows."""
        raw = _raw(connection)
        if raw is None:
            return connection.execute(self._statement, values).scalar()
        form = self._form(connection, values)
        found = _ask(connection, raw, form, values).fetchone()
        return None if found is None else form.first_of(found)

    def _form(self, connection: Connection, values: Values, rows: int = 1) -> _Form:
        dialect = connection.dialect
        known = (dialect.name, rows, *values) if self._inserts_values else dialect.name
        try:
            return self._forms[known]
        except KeyError:
            one = _compile(self._statement, dialect, tuple(values) if self._inserts_values else ())
        form = self._forms[known] = one if rows == 1 else self._many(dialect, one, rows)
        return form

    def _many(self, dialect: Dialect, one: _Form, rows: int) -> _Form:
        """Return the statement for several rows, whose parameters are those of one after another."""
        assert isinstance(self._statement, Insert)
        columns = self._statement.table.c  # their types are said: SQLAlchemy gives them to the first row only
        several: list[dict[str, BindParameter[Any]]] = [
            {name: bindparam(f"{name}_{row}", type_=columns[name].type) for name in one.names} for row in range(rows)
        ]
        form = _compile(self._statement.values(several), dialect, ())
        if form.names != tuple(f"{name}_{row}" for row in range(rows) for name in one.names):
            raise TypeError("Expected the values of one row after those of another, but they are mixed.")
        return replace(one, sql=form.sql)


class PreparedOfSome:
    """A `Prepared` query over a list of keys. It is compiled for a few list lengths, and shorter lists are padded."""

    def __init__(self, make: Callable[[Sequence[BindParameter[str]]], Executable]) -> None:
        self._make: Final = make
        self._made: dict[int, Prepared] = {}

    def rows(self, connection: Connection, keys: Collection[str], values: Values | None = None) -> list[dict[str, Any]]:
        """Return the rows for all `keys`. Pass each key once, or a row may be returned twice."""
        asked, found = list(keys), list[dict[str, Any]]()
        for start in range(0, len(asked), _LENGTHS[-1]):
            some = asked[start : start + _LENGTHS[-1]]
            length = next(length for length in _LENGTHS if length >= len(some))
            some += some[-1:] * (length - len(some))
            named = {f"key_{place}": key for place, key in enumerate(some)}
            found += self._of(length).rows(connection, {**named, **(values or {})})
        return found

    def _of(self, length: int) -> Prepared:
        made = self._made.get(length)
        if made is None:
            keys = [bindparam(f"key_{place}", type_=Text()) for place in range(length)]
            made = self._made[length] = Prepared(self._make(keys))
        return made


Question = tuple[Prepared, Values]


def first_rows(connection: Connection, *asked: Question) -> list[dict[str, Any] | None]:
    """Run several statements, none of which needs the answer of another, and return the first row of each.

    They run in this order; where there is a network, they travel together.
    """
    raw = _raw(connection)
    if raw is None:
        return [statement.row(connection, values) for statement, values in asked]
    forms = [(statement._form(connection, values), values) for statement, values in asked]  # noqa: SLF001 (its own room)
    try:
        cursors = raw.ask_all([(form.sql, form.parameters(values)) for form, values in forms])
        found = [cursor.fetchone() for cursor in cursors]
    except connection.dialect.loaded_dbapi.Error as error:
        raise _wrapped(connection, forms[-1][0].sql, error) from error
    return [None if row is None else form.row(row) for (form, _), row in zip(forms, found, strict=True)]


def keep_plans(connection: Connection) -> None:
    """Let PostgreSQL carry out what this transaction asks from now on by plans that it keeps.

    Else it plans anew for each question whose values it takes to matter, which can take longer than the answer.
    """
    raw = _raw(connection)
    if raw is not None:
        raw.keep_plans()


def prepare_reads(connection: Connection) -> None:
    """Let PostgreSQL reuse its parsing and planning of SQLAlchemy's queries for the rest of this transaction."""
    raw = _raw(connection)
    if raw is not None:
        raw.prepare_reads()


def _ask(connection: Connection, raw: Any, form: _Form, values: Values) -> Any:
    try:
        return raw.ask(form.sql, form.parameters(values))
    except connection.dialect.loaded_dbapi.Error as error:
        raise _wrapped(connection, form.sql, error) from error


def _compile(statement: Any, dialect: Dialect, names: tuple[str, ...]) -> _Form:
    dialect = getattr(dialect, "of_journeys", dialect)
    compiled = statement.compile(dialect=dialect, column_keys=list(names) or None)
    assert isinstance(compiled, SQLCompiler)
    assert compiled.positiontup is not None  # both databases are given values in their order
    if compiled.post_compile_params or compiled.literal_execute_params:
        raise TypeError("Expected a statement whose text is always the same, but it has a list of values inside.")
    binds = {name: bind for bind, name in compiled.bind_names.items()}
    keys = tuple(binds[name].key for name in compiled.positiontup)
    # No public way leads to its converters and columns; SQLAlchemy is pinned to 2.1.
    converters: Mapping[str, Any] = compiled._bind_processors  # noqa: SLF001
    columns = compiled._result_columns  # noqa: SLF001
    reading: dict[str, Callable[[Any], Any] | None]
    reading = {entry.keyname: entry.type._cached_result_processor(dialect, None) for entry in columns}  # noqa: SLF001
    if dialect.name == "sqlite":
        reading |= {entry.keyname: _parse_utc for entry in columns if isinstance(entry.type, UtcDateTime)}
    spelled = _without_zone if dialect.name == "sqlite" else _with_zone
    return _Form(
        sql=str(compiled),
        names=keys,
        # Of one name alone the getter would return the bare value.
        take=itemgetter(*keys) if len(keys) > 1 else lambda values: [values[key] for key in keys],
        converted=tuple(
            (place, spelled if isinstance(binds[name].type, UtcDateTime) else convert)
            for place, name in enumerate(compiled.positiontup)
            # Both drivers take bytes as they are.
            if (convert := converters.get(name)) is not None and not isinstance(binds[name].type, LargeBinary)
        ),
        defaults={bind.key: compiled.params[name] for name, bind in binds.items() if not bind.required and not names},
        tables=frozenset(_tables_of(statement)),
        columns=tuple(entry.keyname for entry in columns),
        read=tuple((name, convert) for name, convert in reading.items() if convert is not None),
    )


def _tables_of(statement: Any) -> list[str]:
    if isinstance(statement, UpdateBase):
        assert isinstance(statement.table, Table)
        return [statement.table.name]
    return [part.name for part in visitors.iterate(statement) if isinstance(part, Table)]


@lru_cache(_MOMENTS)  # what a command writes bears the same few
def _with_zone(moment: dt.datetime) -> str:
    return in_utc(moment).isoformat(" ", "microseconds")


@lru_cache(_MOMENTS)
def _without_zone(moment: dt.datetime) -> str:
    """Return the text that `UtcDateTime` gives to SQLite."""
    return _with_zone(moment).removesuffix("+00:00")


def _parse_utc(stored: str) -> dt.datetime:
    """Read a SQLite timestamp as `UtcDateTime` does, without its chain of converters."""
    moment = dt.datetime.fromisoformat(stored)
    return moment.astimezone(dt.UTC) if moment.tzinfo else dt.datetime.combine(moment, moment.time(), dt.UTC)


def _raw(connection: Connection) -> Any:
    """Return the driver's connection; None where SQLAlchemy must see the statement, or must begin the transaction."""
    # Asked for every statement, so that it looks itself instead of asking properties (SQLAlchemy is pinned to 2.1).
    if connection._has_events or connection.engine._has_events or connection._echo:  # noqa: SLF001
        return None
    begun, pooled = connection._transaction, connection._dbapi_connection  # noqa: SLF001
    if begun is None or not begun.is_active or pooled is None:
        return None
    raw = pooled.dbapi_connection
    return raw if hasattr(raw, "ask") else None


def _wrapped(connection: Connection, sql: str, error: Exception) -> BaseException:
    """Return what SQLAlchemy would raise; a connection that is broken is given up."""
    dialect = connection.dialect
    raw: Any = connection.connection.dbapi_connection
    broken = isinstance(error, dialect.loaded_dbapi.Error) and dialect.is_disconnect(error, raw, None)
    if broken:
        connection.invalidate(error)
    return DBAPIError.instance(
        sql,
        None,
        error,
        dialect.loaded_dbapi.Error,
        hide_parameters=True,
        connection_invalidated=broken,
        dialect=dialect,
    )
