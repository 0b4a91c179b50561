"""Statements that are compiled once per database dialect and then passed directly to the driver.

The statements that every command runs use this module, because SQLAlchemy's execution overhead is three times what
SQLite needs for the work. Statements keep their SQLAlchemy types and raise SQLAlchemy's errors. If an engine has event
listeners or echoes its SQL, the statements run through SQLAlchemy as usual.

`raw` is the engine's subclass of the driver's connection, from `database.py` (SQLite) or `postgresql.py`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import chain
from operator import itemgetter, methodcaller
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import LargeBinary, Table, Text, bindparam
from sqlalchemy.exc import DBAPIError
from sqlalchemy.sql import visitors
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.dml import Insert, UpdateBase

from saanphaen.engine.store.base import UtcDateTime, in_utc

if TYPE_CHECKING:
    from sqlalchemy import BindParameter, Connection, Dialect, Executable

_ROWS_PER_INSERT: Final = 16
_TIMESTAMP_CACHE_SIZE: Final = 64
_KEY_LIST_LENGTHS: Final = (4, 16, 50, 200)  # The list lengths for which `PreparedOfSome` compiles a query.
Values = Mapping[str, Any]
Converter = Callable[[Any], Any]


@dataclass(frozen=True, slots=True)
class _CompiledStatement:
    """A statement compiled for one dialect, with its SQL, parameters and result columns."""

    sql: str
    names: tuple[str, ...]  # The parameter names, in order.
    order_values: Callable[[Values], Sequence[Any]]  # Returns the values in parameter order.
    parameter_converters: tuple[tuple[int, Converter], ...]  # By parameter index.
    defaults: Values  # The values that are bound in the statement itself.
    tables: frozenset[str]  # The tables that a query reads, or the table that a write changes.
    columns: tuple[str, ...]
    column_converters: tuple[tuple[int, Converter], ...]  # By column index.

    def parameters(self, values: Values) -> Sequence[Any]:
        """Return the values, ordered and converted for the driver."""
        parameters = self.order_values({**self.defaults, **values} if self.defaults else values)
        if self.parameter_converters:
            parameters = list(parameters)
            for index, convert in self.parameter_converters:
                if parameters[index] is not None:
                    parameters[index] = convert(parameters[index])
        return parameters

    def converted(self, raw_row: Sequence[Any]) -> list[Any]:
        """Convert a row from the driver to the values of its columns."""
        row = list(raw_row)
        for index, convert in self.column_converters:
            if row[index] is not None:
                row[index] = convert(row[index])
        return row

    def row(self, raw_row: Sequence[Any]) -> dict[str, Any]:
        """Convert a row from the driver to a dictionary by column name."""
        return dict(zip(self.columns, self.converted(raw_row), strict=True))


class Prepared:
    """A SQLAlchemy statement that is compiled once and run many times. `values` maps parameter names to values."""

    def __init__(self, statement: Executable) -> None:
        self._statement: Final = statement
        self._inserts_values: Final = isinstance(statement, Insert) and statement.select is None
        # By dialect and, for an INSERT, also by row count and column names.
        self._compiled_cache: dict[object, _CompiledStatement] = {}

    def run(self, connection: Connection, values: Values) -> int:
        """Execute the statement and return the number of changed rows."""
        raw = _driver_connection(connection)
        if raw is None:
            return int(connection.execute(self._statement, values).rowcount)
        return int(_execute_raw(connection, raw, self._get_compiled(connection, values), values).rowcount)

    def add(self, connection: Connection, values: Values) -> int:
        """Execute an insert on SQLite and return the new row ID. This is faster there than `RETURNING`."""
        raw = _driver_connection(connection)
        if raw is None:
            return connection.execute(self._statement, values).lastrowid
        return int(_execute_raw(connection, raw, self._get_compiled(connection, values), values).lastrowid)

    def put(self, connection: Connection, *values: Values, otherwise: Callable[[], Exception] | None = None) -> None:
        """Queue the statement for each set of values. It runs before the transaction's next query or its commit.

        Args:
            connection: The connection of the transaction.
            values: The parameter sets, which must all have the same keys.
            otherwise: Creates the error to raise, possibly at the next query, unless exactly one row changes.
        """
        if not values:
            return
        raw = _driver_connection(connection)
        if raw is None:
            for parameters in values:
                changed = connection.execute(self._statement, parameters).rowcount
                if otherwise is not None and changed != 1:
                    raise otherwise()
            return
        if len(values) > 1:
            self._put_several(connection, raw, values, otherwise)
            return
        compiled = self._get_compiled(connection, values[0])
        try:
            raw.defer_write(compiled.sql, compiled.parameters(values[0]), compiled.tables, otherwise)
        except connection.dialect.loaded_dbapi.Error as error:
            raise _wrap_driver_error(connection, compiled.sql, error) from error

    def _put_several(
        self, connection: Connection, raw: Any, values: Sequence[Values], otherwise: Callable[[], Exception] | None
    ) -> None:
        chunk_size = _ROWS_PER_INSERT if self._inserts_values else 1  # An INSERT can carry several rows.
        for start in range(0, len(values), chunk_size):
            chunk = values[start : start + chunk_size]
            compiled = self._get_compiled(connection, chunk[0], len(chunk))
            try:
                raw.defer_write(
                    compiled.sql, list(chain.from_iterable(map(compiled.parameters, chunk))), compiled.tables, otherwise
                )
            except connection.dialect.loaded_dbapi.Error as error:
                raise _wrap_driver_error(connection, compiled.sql, error) from error

    def amend(self, connection: Connection, values: Values, changes: Values) -> bool:
        """Change some of the values with which `put` has queued this statement. Return False if it has already run."""
        raw = _driver_connection(connection)
        if raw is None or not raw.is_remote:
            return False
        compiled = self._get_compiled(connection, values)
        amended = compiled.parameters({**values, **changes})
        return bool(raw.replace_queued(compiled.sql, compiled.parameters(values), amended))

    def ahead(self, connection: Connection, values: Values) -> None:
        """Prefetch this query's result together with the next query on the connection.

        Running it later with the same values needs no round trip, unless its tables were written to in between.
        """
        raw = _driver_connection(connection)
        if raw is not None and raw.is_remote:
            compiled = self._get_compiled(connection, values)
            raw.prefetch(compiled.sql, compiled.parameters(values), compiled.tables)

    def row(self, connection: Connection, values: Values) -> dict[str, Any] | None:
        """Run the query and return its first row as a dictionary, or None if there are no rows."""
        raw = _driver_connection(connection)
        if raw is None:
            row = connection.execute(self._statement, values).mappings().first()
            return None if row is None else dict(row)
        compiled = self._get_compiled(connection, values)
        raw_row = _execute_raw(connection, raw, compiled, values).fetchone()
        return None if raw_row is None else compiled.row(raw_row)

    def rows(self, connection: Connection, values: Values) -> list[dict[str, Any]]:
        """Run the query and return all rows as dictionaries."""
        raw = _driver_connection(connection)
        if raw is None:
            return [dict(row) for row in connection.execute(self._statement, values).mappings()]
        compiled = self._get_compiled(connection, values)
        return [compiled.row(raw_row) for raw_row in _execute_raw(connection, raw, compiled, values).fetchall()]

    def plain_rows(self, connection: Connection, values: Values) -> Sequence[Sequence[Any]]:
        """Run the query and return the values of each row in the order of its columns, which is faster than `rows`."""
        raw = _driver_connection(connection)
        if raw is None:
            return connection.execute(self._statement, values).all()
        compiled = self._get_compiled(connection, values)
        return list(map(compiled.converted, _execute_raw(connection, raw, compiled, values).fetchall()))

    def column(self, connection: Connection, values: Values) -> list[Any]:
        """Run the query and return the first column of every row."""
        return [row[0] for row in self.plain_rows(connection, values)]

    def scalar(self, connection: Connection, values: Values) -> Any:
        """Run the query and return the first column of the first row, or None if there are no rows."""
        raw = _driver_connection(connection)
        if raw is None:
            return connection.execute(self._statement, values).scalar()
        compiled = self._get_compiled(connection, values)
        raw_row = _execute_raw(connection, raw, compiled, values).fetchone()
        return None if raw_row is None else compiled.converted(raw_row)[0]

    def _get_compiled(self, connection: Connection, values: Values, rows: int = 1) -> _CompiledStatement:
        dialect = connection.dialect
        cache_key = (dialect.name, rows, *values) if self._inserts_values else dialect.name
        try:
            return self._compiled_cache[cache_key]
        except KeyError:
            single_row = _compile(self._statement, dialect, tuple(values) if self._inserts_values else ())
        compiled = self._compiled_cache[cache_key] = (
            single_row if rows == 1 else self._compile_multi_row(dialect, single_row, rows)
        )
        return compiled

    def _compile_multi_row(self, dialect: Dialect, single_row: _CompiledStatement, rows: int) -> _CompiledStatement:
        """Compile an INSERT of several rows, whose parameters are ordered row by row."""
        assert isinstance(self._statement, Insert)
        # The types are explicit, because SQLAlchemy infers them only for the first row.
        columns = self._statement.table.c
        row_parameters: list[dict[str, BindParameter[Any]]] = [
            {name: bindparam(f"{name}_{row}", type_=columns[name].type) for name in single_row.names}
            for row in range(rows)
        ]
        compiled = _compile(self._statement.values(row_parameters), dialect, ())
        if compiled.names != tuple(f"{name}_{row}" for row in range(rows) for name in single_row.names):
            raise TypeError("Expected the values of one row after those of another, but they are mixed.")
        return replace(single_row, sql=compiled.sql)


class PreparedOfSome:
    """A `Prepared` query over a list of keys. It is compiled for a few list lengths, and shorter lists are padded."""

    def __init__(self, make: Callable[[Sequence[BindParameter[str]]], Executable]) -> None:
        self._build_statement: Final = make
        self._prepared_by_length: dict[int, Prepared] = {}

    def rows(self, connection: Connection, keys: Collection[str], values: Values | None = None) -> list[dict[str, Any]]:
        """Return the rows for all `keys`. Pass each key once, or a row may be returned twice."""
        all_keys = list(keys)
        rows = list[dict[str, Any]]()
        for start in range(0, len(all_keys), _KEY_LIST_LENGTHS[-1]):
            chunk = all_keys[start : start + _KEY_LIST_LENGTHS[-1]]
            length = next(length for length in _KEY_LIST_LENGTHS if length >= len(chunk))
            chunk += chunk[-1:] * (length - len(chunk))
            key_values = {f"key_{index}": key for index, key in enumerate(chunk)}
            rows += self._prepared_for_length(length).rows(connection, {**key_values, **(values or {})})
        return rows

    def _prepared_for_length(self, length: int) -> Prepared:
        prepared = self._prepared_by_length.get(length)
        if prepared is None:
            keys = [bindparam(f"key_{index}", type_=Text()) for index in range(length)]
            prepared = self._prepared_by_length[length] = Prepared(self._build_statement(keys))
        return prepared


BoundQuery = tuple[Prepared, Values]


def first_rows(connection: Connection, *queries: BoundQuery) -> list[dict[str, Any] | None]:
    """Run several independent statements, and return the first row of each.

    They run in the given order. On PostgreSQL, they share one round trip.
    """
    raw = _driver_connection(connection)
    if raw is None:
        return [statement.row(connection, values) for statement, values in queries]
    compiled_queries = [
        (statement._get_compiled(connection, values), values)  # noqa: SLF001 (same module)
        for statement, values in queries
    ]
    try:
        cursors = raw.run_statements(
            [(compiled.sql, compiled.parameters(values)) for compiled, values in compiled_queries]
        )
        raw_rows = [cursor.fetchone() for cursor in cursors]
    except connection.dialect.loaded_dbapi.Error as error:
        raise _wrap_driver_error(connection, compiled_queries[-1][0].sql, error) from error
    return [
        None if row is None else compiled.row(row)
        for (compiled, _), row in zip(compiled_queries, raw_rows, strict=True)
    ]


def keep_plans(connection: Connection) -> None:
    """Make PostgreSQL use cached generic query plans for the rest of this transaction.

    Otherwise it replans each query whose values it considers relevant, which can take longer than running it.
    """
    raw = _driver_connection(connection)
    if raw is not None:
        raw.keep_plans()


def prepare_reads(connection: Connection) -> None:
    """Let PostgreSQL reuse its parsing and planning of SQLAlchemy's queries for the rest of this transaction."""
    raw = _driver_connection(connection)
    if raw is not None:
        raw.prepare_reads()


def _execute_raw(connection: Connection, raw: Any, compiled: _CompiledStatement, values: Values) -> Any:
    try:
        return raw.run_statement(compiled.sql, compiled.parameters(values))
    except connection.dialect.loaded_dbapi.Error as error:
        raise _wrap_driver_error(connection, compiled.sql, error) from error


def _compile(statement: Any, dialect: Dialect, names: tuple[str, ...]) -> _CompiledStatement:
    # PostgreSQL has a separate dialect, with `$1` placeholders, for statements that are sent directly.
    dialect = getattr(dialect, "pipeline_dialect", dialect)
    compiled = statement.compile(dialect=dialect, column_keys=list(names) or None)
    assert isinstance(compiled, SQLCompiler)
    assert compiled.positiontup is not None  # Both databases take positional parameters.
    if compiled.post_compile_params or compiled.literal_execute_params:
        raise TypeError("Expected a statement whose text is always the same, but it has a list of values inside.")
    binds = {name: bind for bind, name in compiled.bind_names.items()}
    keys = tuple(binds[name].key for name in compiled.positiontup)
    # There is no public API for the converters and columns. SQLAlchemy is pinned to 2.1.
    converters: Mapping[str, Any] = compiled._bind_processors  # noqa: SLF001
    columns = compiled._result_columns  # noqa: SLF001
    read_timestamp = _parse_utc if dialect.name == "sqlite" else methodcaller("astimezone", dt.UTC)
    column_converters = [
        read_timestamp if isinstance(entry.type, UtcDateTime) else entry.type._cached_result_processor(dialect, None)  # noqa: SLF001
        for entry in columns
    ]
    format_timestamp = _format_without_zone if dialect.name == "sqlite" else _format_with_zone
    return _CompiledStatement(
        sql=str(compiled),
        names=keys,
        # With a single key, `itemgetter` would return the bare value instead of a sequence.
        order_values=itemgetter(*keys) if len(keys) > 1 else lambda values: [values[key] for key in keys],
        parameter_converters=tuple(
            (index, format_timestamp if isinstance(binds[name].type, UtcDateTime) else convert)
            for index, name in enumerate(compiled.positiontup)
            # Both drivers take bytes as they are.
            if (convert := converters.get(name)) is not None and not isinstance(binds[name].type, LargeBinary)
        ),
        defaults={bind.key: compiled.params[name] for name, bind in binds.items() if not bind.required and not names},
        tables=frozenset(_tables_of(statement)),
        columns=tuple(entry.keyname for entry in columns),
        column_converters=tuple((index, convert) for index, convert in enumerate(column_converters) if convert),
    )


def _tables_of(statement: Any) -> list[str]:
    if isinstance(statement, UpdateBase):
        assert isinstance(statement.table, Table)
        return [statement.table.name]
    return [part.name for part in visitors.iterate(statement) if isinstance(part, Table)]


@lru_cache(_TIMESTAMP_CACHE_SIZE)  # A command writes the same few timestamps many times.
def _format_with_zone(moment: dt.datetime) -> str:
    return in_utc(moment).isoformat(" ", "microseconds")


@lru_cache(_TIMESTAMP_CACHE_SIZE)
def _format_without_zone(moment: dt.datetime) -> str:
    """Return the text that `UtcDateTime` gives to SQLite."""
    return _format_with_zone(moment).removesuffix("+00:00")


def _parse_utc(stored: str) -> dt.datetime:
    """Read a SQLite timestamp as `UtcDateTime` does, without its chain of converters."""
    moment = dt.datetime.fromisoformat(stored)
    return moment.astimezone(dt.UTC) if moment.tzinfo else dt.datetime.combine(moment, moment.time(), dt.UTC)


def _driver_connection(connection: Connection) -> Any:
    """Return the driver's connection, or None if SQLAlchemy must see the statement or begin the transaction."""
    # This runs for every statement, so it reads private attributes instead of properties. SQLAlchemy is pinned to 2.1.
    if connection._has_events or connection.engine._has_events or connection._echo:  # noqa: SLF001
        return None
    transaction, pooled = connection._transaction, connection._dbapi_connection  # noqa: SLF001
    if transaction is None or not transaction.is_active or pooled is None:
        return None
    raw = pooled.dbapi_connection
    return raw if hasattr(raw, "run_statement") else None


def _wrap_driver_error(connection: Connection, sql: str, error: Exception) -> BaseException:
    """Return the exception that SQLAlchemy would raise, and invalidate the connection if it is broken."""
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
