"""Runs a `Query` in SQL: conditions, sort order, one page and a bounded total."""

from __future__ import annotations

import datetime as dt
import operator
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import ColumnElement, RowMapping, Select, and_, false, func, literal, or_, select

from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.search_text import storable
from saanphaen.engine.services.index_hints import in_index_order
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.store.base import BIG, UtcDateTime

MAX_TOTAL: Final = 10_000
_INT64: Final = 2**63
_COMPARISONS: Final = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}

Column = ColumnElement[Any]
Fields = Mapping[str, Column | Callable[[str], ColumnElement[bool]]]
"""The searchable fields by name. A list field is a function that tests whether the list contains a string."""


@dataclass(frozen=True, slots=True)
class Condition:
    """A test of one field of a `Query`."""

    field: str
    values: Sequence[object]  #: For `in` and `not in`, None stands for an empty field. Comparisons take one value.
    operator: str = "in"  #: One of `in`, `not in`, `<`, `<=`, `>` and `>=`.


@dataclass(frozen=True, slots=True)
class Query:
    """A search for the records that meet all `conditions`."""

    conditions: Sequence[Condition] = ()
    order: Sequence[str] = ()  #: Field names, with a leading `-` to descend. Empty fields come last; IDs break ties.
    limit: int = 100
    offset: int = 0
    after: Sequence[object] | None = None  #: The `position` of the last hit of the previous page.


def read_page(
    tx: Transaction, source: Select[Any], fields: Fields, query: Query, index_keys: Sequence[Column] = ()
) -> tuple[list[tuple[RowMapping, tuple[object, ...]]], int]:
    """Return the rows of a page with their positions, and the number of matches up to `MAX_TOTAL` plus one.

    `index_keys` are the columns of a partial index through which the matches should be counted.
    """
    if not 0 <= query.offset <= MAX_TOTAL:
        raise InvalidArgument(f"The offset must be from 0 to {MAX_TOTAL}. Use `after` to read further.")
    matching = source.where(*(_condition_to_sql(fields, condition) for condition in query.conditions))
    order = [(_column(fields, name.removeprefix("-")), name.startswith("-")) for name in (*query.order, "id")]
    labels = [column.label(f"position_{index}") for index, (column, _) in enumerate(order)]
    page = matching.add_columns(*labels).order_by(
        *(_order_term(column, descends=descends) for column, descends in order)
    )
    if query.after is not None:
        page = page.where(_after_position(order, query.after))
    rows = tx.connection.execute(page.limit(bounded_page_size(tx, query.limit)).offset(query.offset)).mappings().all()
    ids = matching.with_only_columns(_column(fields, "id"))
    counted = in_index_order(ids, *index_keys, limit=MAX_TOTAL + 1) if index_keys else ids.limit(MAX_TOTAL + 1)
    total = tx.connection.execute(select(func.count()).select_from(counted.subquery())).scalar_one()
    return [(row, tuple(row[label.name] for label in labels)) for row in rows], total


def _column(fields: Fields, name: str) -> Column:
    column = fields.get(name)
    if not isinstance(column, ColumnElement):
        raise InvalidArgument(f"The field {name!r} cannot be used in this way. The fields are {', '.join(fields)}.")
    return column


def _order_term(column: Column, *, descends: bool) -> Column:
    term = column.desc() if descends else column.asc()
    # An explicit NULLS LAST can prevent the database from using an index.
    return term.nulls_last() if getattr(column, "nullable", True) else term


def _condition_to_sql(fields: Fields, condition: Condition) -> ColumnElement[bool]:
    field = fields.get(condition.field)
    values = condition.values
    if callable(field) and condition.operator == "in" and None not in values:
        return or_(false(), *(field(str(value)) for value in values))
    column = _column(fields, condition.field)
    if condition.operator in _COMPARISONS and len(values) == 1:
        return and_(_COMPARISONS[condition.operator](column, _parameter(column, values[0])))
    if condition.operator not in ("in", "not in"):
        raise InvalidArgument(f"The operator {condition.operator!r} does not apply to {len(values)} values.")
    listed = column.in_([_parameter(column, value) for value in values if value is not None])
    matches = or_(listed, column.is_(None)) if None in values else and_(listed, column.is_not(None))
    return matches if condition.operator == "in" else ~matches


def _after_position(order: Sequence[tuple[Column, bool]], position: Sequence[object]) -> ColumnElement[bool]:
    """Return the condition that a row sorts after `position`, with nulls last."""
    if len(position) != len(order):
        raise InvalidArgument("`after` belongs to another sort order. Start again from the first page.")
    later: ColumnElement[bool] = false()
    for (column, descends), value in zip(reversed(order), reversed(position), strict=True):
        if value is None:
            later = and_(column.is_(None), later)
            continue
        last = _parameter(column, value)
        empty = column.is_(None) if getattr(column, "nullable", True) else false()
        later = or_(column < last if descends else column > last, empty, and_(column == last, later))
    return later


def _parameter(column: Column, value: object) -> Column:
    """Return a value as an SQL parameter, after checking its type and range against the column."""
    if isinstance(column.type, UtcDateTime):
        if isinstance(value, dt.datetime) and value.tzinfo and dt.MINYEAR < value.year < dt.MAXYEAR:
            return literal(value, column.type)
    elif column.type.python_type is int:
        if isinstance(value, int) and -_INT64 <= value < _INT64:
            return literal(int(value), BIG)
    elif isinstance(value, str) and storable(value):
        return literal(str(value), column.type)
    raise InvalidArgument("A value in the filter or in `after` has the wrong type for its field, or is out of range.")
