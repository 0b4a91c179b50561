"""Fills every table with rows that the scenarios do not create, such as accounts, sessions, files and drafts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from decimal import Decimal
from types import MappingProxyType
from typing import Any, Final

from sqlalchemy import JSON, Column, Connection, MetaData, Table, func, insert, select

from saanphaen.engine import open_database
from saanphaen.migrations.models import is_modelled

MOMENT: Final = dt.datetime(2026, 12, 24, 9, 0, tzinfo=dt.UTC)
_TOLD: Final = {  # elsewhere a word that no part asks for
    ("clock_ladder_use", "unit"): "",  # A downgrade deletes the assignments to a single unit.
    ("plan_edition", "state"): "draft",  # others take no files
    ("plan_opinion", "state"): "in",  # others are not for an earlier version to show
    ("plan_document", "review_stage"): "final",  # others are taken into the next bundle anew
    # A downgrade refuses other values of these four.
    ("org_request", "is_personal"): False,
    ("committee_item", "is_withdrawn"): False,
    ("budget_reported_spending", "withdrawn_amount"): "",
    ("plan_publication_decision", "ruling"): "confirm",
}


def fill(url: str, mark: str, said: Mapping[tuple[str, str], object] = MappingProxyType({})) -> list[Table]:
    """Write two rows into every table: one with all that can be said, one with no more than must be.

    Args:
        url: Where.
        mark: Stands in every text.
        said: Words for columns of the first row, by table and column.

    Returns:
        The tables of this revision, those first to which others refer.
    """
    database = open_database(url)
    with database.begin() as connection:
        tables = _tables(connection)
        for number, whole in enumerate((True, False)):
            made: dict[str, dict[str, Any]] = {}
            for table in tables:
                row = _row(connection, table, f"{mark}-{number}", made, whole=whole)
                row |= {column: word for (name, column), word in said.items() if whole and name == table.name}
                keys = connection.execute(insert(table).values(row)).inserted_primary_key
                made[table.name] = row | dict(zip(table.primary_key.columns.keys(), keys or (), strict=False))
    database.dispose()
    return tables


def rows(url: str, tables: Sequence[Table]) -> dict[str, set[str]]:
    """Return what stands in the tables."""
    database = open_database(url)
    with database.connect() as connection:
        found = {table.name: {repr(tuple(row)) for row in connection.execute(_kept_columns(table))} for table in tables}
    database.dispose()
    return found


def _kept_columns(table: Table):
    """Select all columns but two that an upgrade drops, because they only repeat others for a downgrade."""
    return select(*(column for column in table.c if column.name not in {"former_heading", "former_field"}))


def _tables(connection: Connection) -> list[Table]:
    known = MetaData()
    skipped = {"alembic_version", "bpm_removal"}  # The planning application's database refuses removal records.
    known.reflect(connection, only=lambda name, _known: is_modelled(name, "table", None) and name not in skipped)
    return known.sorted_tables


def _row(
    connection: Connection, table: Table, mark: str, made: dict[str, dict[str, Any]], *, whole: bool
) -> dict[str, Any]:
    row = {}
    for column in table.columns:
        if (whole or not column.nullable) and column is not table.autoincrement_column:  # which counts by itself
            keys = [key.column for key in column.foreign_keys if key.column.table is not table]
            row[column.name] = made[keys[0].table.name][keys[0].name] if keys else _value(connection, column, mark)
    return row


def _value(connection: Connection, column: Column[Any], mark: str) -> Any:
    if (column.table.name, column.name) in _TOLD:
        return _TOLD[column.table.name, column.name]
    if isinstance(column.type, JSON):
        return [mark]
    kind = column.type.python_type
    if kind in {int, float, Decimal}:
        return (connection.scalar(select(func.max(column))) or 0) + 1
    moment = MOMENT + dt.timedelta(days=connection.scalar(select(func.count()).select_from(column.table)) or 0)
    return {
        str: mark,
        bytes: mark.encode(),
        bool: True,
        dt.datetime: moment,
        dt.date: moment.date(),
        dt.time: moment.time(),
    }[kind]
