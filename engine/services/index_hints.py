"""Conditions that leave a database on its walk along an index, or tell it where to begin."""

from __future__ import annotations

from typing import Any

from sqlalchemy import ColumnElement, Select, case, false, literal_column, true
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement
from sqlalchemy.types import NullType


def asked_for_each(found: Select[Any]) -> ColumnElement[bool]:
    """Return that a question about a row has an answer, asked for each row of a walk as it comes.

    It says what EXISTS says, but PostgreSQL would turn that into a join and leave the order of the walk.
    """
    return found.limit(literal_column("1")).scalar_subquery().is_not(None)


def among(key: ColumnElement[Any], found: Select[Any]) -> ColumnElement[bool]:
    """Return that a key is among those found, which are gathered once, before the walk.

    It says what IN says, but stands in a CASE, or PostgreSQL would begin at them and leave the order of the walk.
    """
    return as_it_comes(key.in_(found))


class beginning_at(FunctionElement[Any]):  # noqa: N801 - a function of SQL
    """A key is among those found, and the database begins at them: at each it goes to its place in an index.

    It says what IN says. PostgreSQL would guess how many are found, and where that seems much read all rows instead.
    """

    type = NullType()  # else SQLite would be asked whether it is 1, and use no index
    inherit_cache = True

    def __init__(self, key: ColumnElement[Any], found: Select[Any]) -> None:
        super().__init__(key, found.scalar_subquery())


@compiles(beginning_at)
def _in(element: beginning_at, compiler: SQLCompiler, **options: Any) -> str:
    key, found = (compiler.process(clause, **options) for clause in element.clauses)
    return f"{key} IN {found}"


@compiles(beginning_at, "postgresql")
def _any_of_array(element: beginning_at, compiler: SQLCompiler, **options: Any) -> str:
    key, found = (compiler.process(clause, **options) for clause in element.clauses)
    return f"{key} = ANY (ARRAY{found})"


def as_it_comes(condition: ColumnElement[bool]) -> ColumnElement[bool]:
    """Return a condition about whose rarity PostgreSQL guesses nothing: it takes it to hold for every second row.

    Of a question about other tables it would think that hardly a row passes, and read all instead of walking.
    """
    return case((condition, true()), else_=false())
