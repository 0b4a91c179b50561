"""SQL conditions that keep the database on an ordered index scan, or determine where the scan starts."""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy import ColumnElement, Select, case, false, literal_column, select, true
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement
from sqlalchemy.types import NullType

_NO_LIMIT: Final = 2**62


def exists_per_row(subquery: Select[Any]) -> ColumnElement[bool]:
    """Return the condition that a correlated subquery has a result, evaluated for each scanned row.

    This is equivalent to EXISTS, which PostgreSQL would turn into a join that abandons the scan order.
    """
    return subquery.limit(literal_column("1")).scalar_subquery().is_not(None)


def in_precomputed_set(key: ColumnElement[Any], subquery: Select[Any]) -> ColumnElement[bool]:
    """Return the condition that a key is in the result of a subquery that runs once, before the scan.

    This is equivalent to IN. It is wrapped in CASE because PostgreSQL would otherwise start from the subquery's rows
    and abandon the scan order.
    """
    return hide_selectivity(key.in_(subquery))


class in_by_index_lookup(FunctionElement[Any]):  # noqa: N801 - named like an SQL function
    """The condition that a key is in a subquery's result, evaluated with one index lookup per result row.

    This is equivalent to IN. With IN, PostgreSQL would estimate the size of the result and read the whole table if the
    estimate is large.
    """

    type = NullType()  # Otherwise the SQLite statement would compare the result with 1 and use no index.
    inherit_cache = True

    def __init__(self, key: ColumnElement[Any], subquery: Select[Any]) -> None:
        super().__init__(key, subquery.scalar_subquery())


@compiles(in_by_index_lookup)
def _in(element: in_by_index_lookup, compiler: SQLCompiler, **options: Any) -> str:
    key, subquery = (compiler.process(clause, **options) for clause in element.clauses)
    return f"{key} IN {subquery}"


@compiles(in_by_index_lookup, "postgresql")
def _any_of_array(element: in_by_index_lookup, compiler: SQLCompiler, **options: Any) -> str:
    key, subquery = (compiler.process(clause, **options) for clause in element.clauses)
    return f"{key} = ANY (ARRAY{subquery})"


def hide_selectivity(condition: ColumnElement[bool]) -> ColumnElement[bool]:
    """Wrap a condition so that PostgreSQL assumes that it is true for half of the rows.

    For a condition on other tables, PostgreSQL would expect almost no matches, and read all rows instead of scanning
    the index in order.
    """
    return case((condition, true()), else_=false())


def hide_order(key: ColumnElement[int]) -> ColumnElement[int]:
    """Return an integer key for ORDER BY that no index can supply, so that the database sorts the matching rows.

    With a limit, it might otherwise walk through the whole table in that order, expecting to fill the page early.
    """
    return key + literal_column("0")


def in_index_order(query: Select[Any], *keys: ColumnElement[Any], limit: int = _NO_LIMIT) -> Select[Any]:
    """Make PostgreSQL read a query's rows through the partial index that is sorted by `keys`.

    By outdated statistics, the index has every row, so the table looks cheaper. The limit is hidden in a subquery,
    because PostgreSQL then expects to stop after a tenth of the rows, which only the index allows.
    """
    return query.order_by(*keys).limit(select(literal_column(str(limit))).scalar_subquery())


def indexed_by(query: Select[Any], row_class: Any, index: str) -> Select[Any]:
    """Make SQLite read a table through an index. By outdated statistics, a partial one is as large as its table."""
    return query.with_hint(row_class.__table__, f"INDEXED BY {index}", "sqlite")
