"""The declarative base of all tables, with its naming convention, the shared column types and a JSON reader."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Annotated, Any

from sqlalchemy import BigInteger, DateTime, Integer, MetaData, Select, Text, column, select
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.orm import DeclarativeBase, mapped_column
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement
from sqlalchemy.types import TypeDecorator
from typing_extensions import override

if TYPE_CHECKING:
    from sqlalchemy import Dialect


class Base(DeclarativeBase):
    """The SQLAlchemy declarative base of the engine. Derive your models from it to use foreign keys to its tables."""

    metadata = MetaData(
        naming_convention={
            "ix": "ix_%(table_name)s_%(column_0_N_name)s",
            "uq": "uq_%(table_name)s_%(column_0_N_name)s",
            "ck": "ck_%(table_name)s_%(constraint_name)s",
            "fk": "fk_%(table_name)s_%(column_0_N_name)s",
            "pk": "pk_%(table_name)s",
        }
    )


def in_utc(moment: dt.datetime) -> dt.datetime:
    """Convert a timestamp to UTC for storage. Raise `ValueError` if it has no time zone."""
    if moment.tzinfo is None:
        raise ValueError(f"Expected a timezone-aware datetime, but {moment.isoformat()} has no zone.")
    return moment.astimezone(dt.UTC)


class UtcDateTime(TypeDecorator[dt.datetime]):
    """A column type for timezone-aware timestamps, stored in UTC as text (SQLite) or `timestamptz` (PostgreSQL)."""

    impl = DateTime(timezone=True)
    cache_ok = True

    @override
    def process_bind_param(self, value: dt.datetime | None, dialect: Dialect) -> dt.datetime | None:
        if value is None:
            return None
        value = in_utc(value)
        return value.replace(tzinfo=None) if dialect.name == "sqlite" else value

    @override
    def process_result_value(self, value: Any | None, dialect: Dialect) -> dt.datetime | None:
        if value is None:
            return None
        if value.tzinfo is None:
            return value.replace(tzinfo=dt.UTC)  # type: ignore[no-any-return]
        return value.astimezone(dt.UTC)  # type: ignore[no-any-return]


def select_json_elements(array: Any) -> Select[tuple[str]]:
    """Return a query for the elements of a JSON array that is given as text. Its column is named `value`."""
    return select(_JsonElements(array).table_valued(column("value", Text())).c.value)


class _JsonElements(FunctionElement[Any]):
    inherit_cache = True


@compiles(_JsonElements)
def _json_each(element: _JsonElements, compiler: SQLCompiler, **options: Any) -> str:
    return f"json_each({compiler.process(element.clauses, **options)})"


@compiles(_JsonElements, "postgresql")
def _json_array_elements(element: _JsonElements, compiler: SQLCompiler, **options: Any) -> str:
    return f"json_array_elements_text(CAST({compiler.process(element.clauses, **options)} AS JSON))"


# SQLite generates primary keys only for a column whose type is exactly INTEGER.
BIG = BigInteger().with_variant(Integer(), "sqlite")

Key = Annotated[int, mapped_column(BIG, primary_key=True)]
Ref = Annotated[int, mapped_column(BIG)]
Moment = Annotated[dt.datetime, mapped_column(UtcDateTime())]
Json = Annotated[str, mapped_column(Text())]  # Written and read by `engine.codec`.
Txt = Annotated[str, mapped_column(Text())]
