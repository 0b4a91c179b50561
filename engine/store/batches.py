"""Sends a statement with many rows of values to PostgreSQL. The driver would have it parsed and planned for each row.

A plain INSERT becomes a COPY, and any other statement is prepared once. Both send the values without types. If a value
does not have the type that the SQL casts it to, the driver must run the batch, because only it lets the server convert.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import Any, Final, NamedTuple

from saanphaen.engine.store.prepared_reads import PLACEHOLDER, matches_cast, number_placeholders

_PLAIN_INSERT: Final = re.compile(r"INSERT INTO (\S+ \([^()]+\)) VALUES \((.*)\)")


class Batch(NamedTuple):
    """A COPY, or a statement with `$1` placeholders, and the values of each row in the order that it needs."""

    sql: str
    rows: list[list[Any]]

    @property
    def is_copy(self) -> bool:
        """Whether the rows are the data of a COPY."""
        return self.sql.startswith("COPY")


def as_batch(sql: str, parameters: Sequence[object]) -> Batch | None:
    """Return a statement and its rows in the quicker form, or None if the driver has to run it."""
    numbered, placeholders = number_placeholders(sql)
    rows = [[row[name] for name, _cast in placeholders] for row in parameters if isinstance(row, Mapping)]
    if "%" in numbered or not placeholders or len(rows) != len(parameters):
        return None
    for (_name, cast), column in zip(placeholders, zip(*rows, strict=True), strict=True):
        if not all(matches_cast(kind, cast) for kind in set(map(type, column)) - {type(None)}):
            return None
    return Batch(_as_copy(sql) or numbered, rows)


@lru_cache(maxsize=400)
def _as_copy(sql: str) -> str | None:
    """Return the COPY for an INSERT whose values are all different placeholders."""
    if (insert := _PLAIN_INSERT.fullmatch(sql)) is None:
        return None
    target, values = insert[1], insert[2].split(", ")
    is_plain = all(map(PLACEHOLDER.fullmatch, values)) and len(set(values)) == len(values)
    return f"COPY {target} FROM STDIN" if is_plain else None
