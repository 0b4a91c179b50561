"""Finds the rows that belong to a person, in all tables of the inventory."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from decimal import Decimal
from typing import Any, Final

from sqlalchemy import ColumnElement, Row, Table, Text, cast, func, literal, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy.person import DataSubject
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, TableDescription, Treatment
from saanphaen.web.administration.privacy.tables import table

FREE_TEXT_KINDS: Final = (ColumnKind.NAME, ColumnKind.TEXT, ColumnKind.DATA)
"""The kinds of column that can contain a person's name."""
_BATCH_SIZE: Final = 500


def table_of(description: TableDescription) -> Table:
    """Return the SQLAlchemy table that an inventory entry describes."""
    return table(description.table)


def belongs_to(description: TableDescription, subject: DataSubject) -> ColumnElement[bool] | None:
    """Return the SQL condition for rows that refer to the person by ID or account, or None if none can."""
    if not subject.id:
        return None
    sql_table = table_of(description)
    conditions = [sql_table.c[name] == subject.id for name in description.columns_of_kind(ColumnKind.PERSON)]
    candidate_keys = [f"u:{subject.id}", f"h:{subject.id}"]  # "u:" may claim a task, and "h:" has handed it on.
    conditions += [
        sql_table.c[name].in_(candidate_keys)
        for name in description.columns_of_kind(ColumnKind.PERSON)
        if name == "candidate"
    ]
    if "account_id" in sql_table.c:
        accounts = table("web_account")
        account = select(accounts.c.id).where(accounts.c.person_id == subject.id)
        conditions.append(sql_table.c.account_id.in_(account))
    return or_(*conditions) if conditions else None


def erasable_rows(read: UnitOfWork, description: TableDescription, subject: DataSubject) -> ColumnElement[bool] | None:
    """Return the condition for the person's own rows, except those that the inventory keeps."""
    condition = belongs_to(description, subject)
    people = description.columns_of_kind(ColumnKind.PERSON)
    if condition is not None and people and description.treatment is Treatment.DELETED:
        # A row belongs to the person in its first such column. The others only asked for it.
        condition &= table_of(description).c[people[0]] == subject.id
    if condition is not None and description.kept_rows is not None:
        return condition & ~description.kept_rows(read, subject.id)
    return condition


def contains_text(session: Session, column: ColumnElement[Any], text: str) -> ColumnElement[bool]:
    """Return the SQL condition that a column contains a text literally, whatever characters the text has."""
    if session.connection().dialect.name == "sqlite":
        return func.instr(column, text.encode() if str(column.type) == "BLOB" else text) > 0
    if column.type.python_type is bytes:
        return func.position(literal(text.encode()).op("IN")(column)) > 0
    return func.strpos(cast(column, Text), text) > 0  # PostgreSQL has no text search in its JSON type.


def counts(
    session: Session, conditions: Iterable[tuple[TableDescription, ColumnElement[bool] | None]]
) -> dict[str, int]:
    """Count the rows of several tables with one statement."""
    counted = {
        description.table: select(func.count()).select_from(table_of(description)).where(condition).scalar_subquery()
        for description, condition in conditions
        if condition is not None
    }
    return dict(zip(counted, session.execute(select(*counted.values())).one(), strict=True)) if counted else {}


def iter_rows(
    session: Session, description: TableDescription, condition: ColumnElement[bool], *, hidden: Collection[str] = ()
) -> Iterator[Mapping[str, object]]:
    """Yield the matching rows as JSON data, without the secret and the `hidden` columns."""
    sql_table = table_of(description)
    hidden = {*hidden, *description.columns_of_kind(ColumnKind.SECRET)}
    columns = [column for column in sql_table.c if column.name not in hidden and column.name != "hash"]
    statement = select(*columns).where(condition).order_by(*sql_table.primary_key.columns)
    yield from _as_json(session.execute(statement, execution_options={"yield_per": _BATCH_SIZE}))


def _as_json(result: Iterable[Row[Any]]) -> Iterator[Mapping[str, object]]:
    for row in result:
        yield {name: _json_value(value) for name, value in row._mapping.items()}  # noqa: SLF001 (the library's public name)


def _json_value(value: object) -> object:
    if isinstance(value, bytes | memoryview):
        return bytes(value).decode("utf-8", "replace")
    if isinstance(value, Decimal):
        return format(value, "f")  # Many readers of JSON would round a number.
    return value.isoformat() if hasattr(value, "isoformat") else value
