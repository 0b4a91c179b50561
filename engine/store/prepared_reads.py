"""Adapts SQLAlchemy's queries to the PostgreSQL pipeline, which prepares each statement once per connection.

The driver can also prepare statements, but it discards them at every rollback, and so after every read-only request.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping
from functools import lru_cache
from itertools import islice
from typing import Final

from psycopg.types.json import Json

from saanphaen.engine.store.pipeline import Answer, ResultRow, Statement

_MAX_VALUES: Final = 32  # Longer lists vary in length, so they would only displace reusable statements.
# The pipeline sends values without types, so the SQL must cast each one to the type that it has in Python.
_TYPES: Final = {
    "VARCHAR": str,
    "TEXT": str,
    "INTEGER": int,
    "BIGINT": int,
    "SMALLINT": int,
    "BOOLEAN": bool,
    "DATE": dt.date,
    "TIMESTAMP WITH TIME ZONE": dt.datetime,
    "JSON": Json,
}
PLACEHOLDER: Final = re.compile(rf"%\((\w+)\)s::({'|'.join(_TYPES)})\b")


def as_statement(sql: str, parameters: object) -> Statement | None:
    """Return a query in the pipeline's form, or None if the driver has to run it."""
    if not (sql.startswith("SELECT") and isinstance(parameters, Mapping) and 0 < len(parameters) <= _MAX_VALUES):
        return None
    numbered, placeholders = number_placeholders(sql)
    if "%" in numbered or not all(matches_cast(type(parameters.get(name)), cast) for name, cast in placeholders):
        return None
    return Statement(numbered, [parameters[name] for name, _cast in placeholders])


def matches_cast(kind: type, cast: str) -> bool:
    """Return whether a Python type is a cast's type. A bool does not count as an integer, nor a datetime as a date."""
    return (str if issubclass(kind, str) else kind) is _TYPES[cast]


@lru_cache(maxsize=400)
def number_placeholders(sql: str) -> tuple[str, list[tuple[str, str]]]:
    """Return the SQL with `$1` placeholders, and the name and cast of each. GROUP BY needs repeated ones to match."""
    numbers: dict[tuple[str, str], int] = {}

    def replace_placeholder(match: re.Match[str]) -> str:
        name, cast = match.groups()
        number = numbers.setdefault((name, cast), len(numbers) + 1)
        return f"${number}::{cast}"

    numbered = PLACEHOLDER.sub(replace_placeholder, sql)
    return numbered, list(numbers)


class ResultCursor:
    """The part of a DB-API cursor through which SQLAlchemy reads a result."""

    def __init__(self, answer: Answer) -> None:
        columns = [(name, type_id, None, None, None, None, None) for name, type_id in answer.columns()]
        self.description = columns or None
        self.rowcount = answer.rowcount
        self._rows = iter(answer.fetchall())

    def fetchone(self) -> ResultRow | None:
        """Return the next row, if there is one."""
        return next(self._rows, None)

    def fetchmany(self, size: int = 1) -> list[ResultRow]:
        """Return the next rows."""
        return list(islice(self._rows, size))

    def fetchall(self) -> list[ResultRow]:
        """Return the remaining rows."""
        return list(self._rows)

    def close(self) -> None:
        """Release the rows."""
        self._rows = iter(())
