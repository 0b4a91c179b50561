"""Quantiles and plain SQL queries for the reports of soak tests."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import text

from saanphaen.engine import open_database


def quantile(values: Sequence[float], share: float) -> float:
    """Return a quantile of the values, or 0.0 if there are none."""
    if not values:
        return 0.0
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, int(share * len(ordered)))]


def rows(url: str, statement: str, **values: object) -> list[Any]:
    """Run an SQL query on a new connection, and return its rows."""
    engine = open_database(url)
    try:
        with engine.connect() as connection:
            return list(connection.execute(text(statement), values).all())
    finally:
        engine.dispose()
