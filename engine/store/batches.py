"""Sends a statement with many rows of values to PostgreSQL. The driver would have it parsed and planned for each row.

A long, plain INSERT becomes a COPY, and any other statement is prepared once. Both send the values without types. If a
value does not have the type that the SQL casts it to, the driver runs the batch, so that the server converts it.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final, NamedTuple

from saanphaen.engine.store.pipeline import Answer, Statement
from saanphaen.engine.store.prepared_reads import PLACEHOLDER, matches_cast, number_placeholders

MIN_COPIED_ROWS: Final = 100  # Fewer rows do not repay the further round trips of a COPY.
_PLAIN_INSERT: Final = re.compile(r"INSERT INTO (\S+) (\([^()]+\)) VALUES \((.*)\)")
# A host program's table may have features that a COPY treats differently. It fails on a view or with row security,
# skips rules, delays triggers, overrides an identity column, and ignores the offset for a column without a time zone.
# The bit 4 of `tgtype` marks a trigger on INSERT.
_SELECT_PLAIN_TABLE: Final = """
SELECT 1 FROM pg_catalog.pg_class c
WHERE c.oid = to_regclass($1::TEXT) AND c.relkind = 'r' AND NOT (c.relrowsecurity OR c.relhasrules)
AND NOT EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgtype & 4 > 0)
AND NOT EXISTS (
    SELECT FROM pg_catalog.pg_attribute
    WHERE attrelid = c.oid AND (attidentity = 'a' OR atttypid = 'timestamp'::regtype)
)"""


class Batch(NamedTuple):
    """A statement with `$1` placeholders, and the values of each row in their order."""

    sql: str
    rows: list[list[Any]]


def as_batch(sql: str, parameters: Sequence[object]) -> Batch | None:
    """Return a statement and its rows in the quicker form, or None if the driver has to run it."""
    numbered, placeholders = number_placeholders(sql)
    rows = [[row[name] for name, _cast in placeholders] for row in parameters if isinstance(row, Mapping)]
    if "%" in numbered or not placeholders or len(rows) != len(parameters):
        return None
    for (_name, cast), column in zip(placeholders, zip(*rows, strict=True), strict=True):
        if not all(matches_cast(kind, cast) for kind in set(map(type, column)) - {type(None)}):
            return None
    return Batch(numbered, rows)


def as_copy(sql: str, run: Callable[[list[Statement]], list[Answer]]) -> str | None:
    """Return the COPY for an INSERT whose values are all different placeholders, if it has the same effect."""
    if (insert := _PLAIN_INSERT.fullmatch(sql)) is None:
        return None
    table, columns, values = insert[1], insert[2], insert[3].split(", ")
    is_plain = all(map(PLACEHOLDER.fullmatch, values)) and len(set(values)) == len(values)
    may_copy = is_plain and run([Statement(_SELECT_PLAIN_TABLE, [table])])[0].rowcount
    return f"COPY {table} {columns} FROM STDIN" if may_copy else None
