"""Converts a decision's result to the shape that a diagram made for a Java engine asks for.

Those engines, such as Camunda 7, treat a result as one row per matching rule, with one entry per output column.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.decisions import Outcome

# A list of all rows.
ROWS: Final = "resultList"
# The only row.
ROW: Final = "singleResult"
# A list with the only entry of each row.
ENTRIES: Final = "collectEntries"
# The only entry of the only row.
ENTRY: Final = "singleEntry"
# One variable per output column, which holds a list if the result is a list.
VARIABLES: Final = "variables"

_MULTI_HIT_POLICIES: Final = ("COLLECT", "RULE ORDER", "OUTPUT ORDER")


class TooManyRows(ValueError):
    """Expected one rule to match, or one output in each row, but there are more."""


def reshape_result(outcome: Outcome, name: str, shape: str) -> object:
    """Return a decision's value in the requested shape.

    Args:
        outcome: The result of evaluating the decision.
        name: The decision's variable, which names the single entry if no table supplies a name.
        shape: One of the constants above.

    Raises:
        TooManyRows: The result has more rows or entries than the shape.
    """
    rows = _result_rows(outcome, name)
    if shape == ROWS:
        return rows
    if shape == VARIABLES and isinstance(outcome.value, list):
        return {key: [row[key] for row in rows] for key in (rows[0] if rows else {})}
    if shape != ENTRIES and len(rows) > 1:
        raise TooManyRows(f"Expected one rule to match, but {len(rows)} do.")
    if shape in (ROW, VARIABLES):
        return rows[0] if rows else None
    if any(len(row) != 1 for row in rows):
        raise TooManyRows("Expected one output, but the decision table has several.")
    entries = [value for row in rows for value in row.values()]
    if shape == ENTRIES:
        return entries
    return entries[0] if entries else None


def _result_rows(outcome: Outcome, name: str) -> list[dict[str, object]]:
    value = outcome.value
    table = outcome.tables[-1] if outcome.tables and outcome.tables[-1].result == value else None
    if table is None:
        return [{name: value}]
    if not table.matched and value in (None, []):
        return []
    names = list(table.matched[0].outputs) if table.matched else [name]
    results = value if isinstance(value, list) and str(table.hit_policy) in _MULTI_HIT_POLICIES else [value]
    return [row if len(names) > 1 and isinstance(row, dict) else {names[0]: row} for row in results]
