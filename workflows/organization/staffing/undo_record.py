"""Records every row that a staff import writes, including the acting orders and absences that end with a term."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import event, select, update
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import get_history

from saanphaen.workflows.core.database.running_command import running_request
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.undo import (
    StaffRecord,
    WrittenRow,
)
from saanphaen.workflows.organization.delegation.dependent_terms import update_dependent_terms
from saanphaen.workflows.organization.models import Absence, ActingOrder, Person, PositionAppointment, Unit
from saanphaen.workflows.organization.staffing.accounts import account_users
from saanphaen.workflows.organization.staffing.judgement import RegisterRow
from saanphaen.workflows.organization.staffing.notices import STAFF_NOTIFIER
from saanphaen.workflows.organization.structure.undone_imports import undone_people

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_COMPARED_COLUMNS: Final[Mapping[type[RegisterRow], tuple[str, ...]]] = {
    Unit: ("name_th", "name_en", "sector", "owes_data", "closed_at"),
    Person: ("name", "email", "left_at"),
    PositionAppointment: ("valid_from", "valid_to", "title"),
    ActingOrder: ("valid_from", "valid_to"),
    Absence: ("valid_from", "valid_to", "substitute_id"),
}
_END_DETAILS: Final = ("ended_by", "ended_at", "end_reason", "was_until", "acted_until", "ended_request_id")


@contextmanager
def recording_staff(uow: UnitOfWork, stored_import: StoredImport) -> Iterator[None]:
    """Record in an import what the block writes to the register."""
    session = uow.session
    added: dict[RegisterRow, dict[str, Any]] = {}
    changed: dict[RegisterRow, dict[str, Any]] = {}
    reusable = set(undone_people(session, stored_import.scope))

    def collect(*_flush: object) -> None:
        added.update({row: {} for row in session.new if isinstance(row, RegisterRow)})
        for row in session.dirty:
            if isinstance(row, Person) and row in reusable:
                added[row] = {}
            elif isinstance(row, RegisterRow) and (before := _earlier_values(row)):
                # Reopening an office that an undo has closed counts as adding it.
                changed[row] = {} if "closed_at" in before else before | changed.get(row, {})

    session.flush()
    event.listen(session, "before_flush", collect)
    try:
        yield
        update_dependent_terms(session, STAFF_NOTIFIER.get().acting_end_moved)
    finally:
        event.remove(session, "before_flush", collect)
    rows = [
        WrittenRow(row.__tablename__, _key(row), old, row_digest(row, old)) for row, old in (changed | added).items()
    ]
    readdressed = {row.id for row, old in changed.items() if isinstance(row, Person) and "email" in old}
    people = {row.id for row in added if isinstance(row, Person)} | (readdressed - account_users(session, readdressed))
    stored_import.undo = dump(StaffRecord(rows, sorted(people), running_request()))


def written_rows(session: Session, record: StaffRecord) -> dict[RegisterRow, WrittenRow]:
    """Lock and return the rows of a record."""
    locked_rows: dict[RegisterRow, WrittenRow] = {}
    for table in _COMPARED_COLUMNS:
        if written := {
            written_row.key: written_row for written_row in record.rows if written_row.table == table.__tablename__
        }:
            key = table.__mapper__.primary_key[0]
            rows: Iterable[Any] = session.scalars(select(table).where(key.in_(written)).order_by(key).with_for_update())
            locked_rows |= {row: written[_key(row)] for row in rows}
    return locked_rows


def erase_records(session: Session, person: str) -> None:
    """Delete the records that mention a person, because they may hold an earlier email address."""
    applied = update(StoredImport).filter_by(kind=ImportKind.STAFF.value, state=ImportState.APPLIED.value)
    session.execute(applied.where(StoredImport.undo.contains(dump(person), autoescape=True)).values(undo=None))


def row_digest(row: RegisterRow, changed: Collection[str]) -> str:
    """Return a hash of the present values of the changed columns, or of all columns of a new row."""
    values = (getattr(row, name) for name in _COMPARED_COLUMNS[type(row)] if not changed or name in changed)
    normalized = [value.astimezone(dt.UTC) if isinstance(value, dt.datetime) else value for value in values]
    return hashlib.sha256(dump(normalized).encode()).hexdigest()[:16]


def _key(row: RegisterRow) -> str | int:
    return row.code if isinstance(row, Unit) else row.id


def _earlier_values(row: RegisterRow) -> dict[str, Any]:
    histories = {
        name: get_history(row, name) for name in (*_COMPARED_COLUMNS[type(row)], *_END_DETAILS) if hasattr(row, name)
    }
    values = {name: next(iter(history.deleted), None) for name, history in histories.items() if history.has_changes()}
    if isinstance(row, Person) and "email" in values and row.email_supplied_by:
        values["email_supplied_by"] = row.email_supplied_by
    return values
