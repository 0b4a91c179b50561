"""Corrects the staff register, and records the previous value, the author and the reason."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, PreparedOfSome
from saanphaen.workflows.core.database.read_cache import once_per_key
from saanphaen.workflows.organization.models import Person, PositionAppointment, RegisterCorrection, Unit

UNSHOWN_COLUMNS: Final = frozenset({"email"})
"""Columns whose corrected values no page shows. An old address is kept only so that an erasure can find it."""

ANONYMISED_NAME_PREFIX: Final = "[บุคคล "
"""The start of the placeholder that replaces an anonymised name."""

FOR_AUDITORS: Final = "audit:"
"""`RegisterCorrection.what` starts with this if the row logs a change to a term (`term_history.py`), not a column."""
_BULK_KEY: Final = "corrections to log"
_NAMES: Final = PreparedOfSome(
    lambda people: (
        select(Person.id, Person.name, RegisterCorrection.recorded_at, RegisterCorrection.before)
        .outerjoin(
            RegisterCorrection, (RegisterCorrection.person_id == Person.id) & (RegisterCorrection.what == "name")
        )
        .where(Person.id.in_(people))
        .order_by(RegisterCorrection.id)
    )
)


def apply_corrections(
    session: Session,
    row: Unit | Person | PositionAppointment,
    values: Mapping[str, object],
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    from_staff_import: bool = False,
) -> list[str]:
    """Set new values on an office, person or appointment, and return the names of the columns that changed.

    `from_staff_import` distinguishes imported values from a manual correction.
    """
    changed = stage_corrections(
        session, row, values, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
    )
    session.flush()
    return changed


def stage_corrections(
    session: Session,
    row: Unit | Person | PositionAppointment,
    values: Mapping[str, object],
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    from_staff_import: bool = False,
) -> list[str]:
    """Do what `apply_corrections` does, but leave the flush to the caller, who corrects many rows."""
    changed = [column for column, value in values.items() if getattr(row, column) != value]
    for column in changed:
        value = values[column]
        log_correction(
            session, row, column, value, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
        )
        setattr(row, column, value)
    return changed


def log_correction(
    session: Session,
    row: Unit | Person | PositionAppointment,
    column: str,
    value: object,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    from_staff_import: bool,
) -> None:
    """Record that a column is about to get a new value."""
    person: str | None = None
    if isinstance(row, PositionAppointment):
        person = row.person_id
    elif isinstance(row, Person):
        person = row.id
    add_to_log(
        session,
        unit=row.code if isinstance(row, Unit) else None,
        person_id=person,
        what=column,
        before=_logged_value(getattr(row, column)),
        after=_logged_value(value),
        reason=reason.strip(),
        recorded_at=now,
        recorded_by=actor.id,
        by_list=from_staff_import,
    )


def add_to_log(session: Session, **columns: object) -> None:
    """Store a `RegisterCorrection` with the next flush, or at the end of an enclosing `logging_in_bulk`."""
    columns = {"unit": None, "by_list": False} | columns  # Rows share a statement only if they name the same columns.
    if _BULK_KEY in session.info:
        session.info[_BULK_KEY].append(columns)
    else:
        session.add(RegisterCorrection(**columns))


@contextmanager
def logging_in_bulk(session: Session) -> Iterator[None]:
    """Flush a block's changes, and store their log with one statement. The block must not read the log."""
    rows: list[dict[str, object]] = []
    session.info[_BULK_KEY] = rows
    try:
        yield
    finally:
        del session.info[_BULK_KEY]
    session.flush()
    if rows:
        session.execute(insert(RegisterCorrection).execution_options(render_nulls=True), rows)


def _logged_value(value: object) -> str:
    return "" if value is None else str(value)


def last_corrected_by(session: Session, row: Unit | Person, column: str) -> str | None:
    """Return who last corrected a column of an office or a person, or None if nobody has."""
    is_about_row = (
        RegisterCorrection.unit == row.code if isinstance(row, Unit) else RegisterCorrection.person_id == row.id
    )
    newest = (
        select(RegisterCorrection.recorded_by)
        .where(is_about_row, RegisterCorrection.what == column)
        .order_by(RegisterCorrection.id.desc())
    )
    return session.scalar(newest.limit(1))


def corrections_of(session: Session, row: Unit | Person, *, limit: int = 50) -> list[RegisterCorrection]:
    """Return the corrections of an office or a person, newest first."""
    is_about_row = (
        RegisterCorrection.unit == row.code if isinstance(row, Unit) else RegisterCorrection.person_id == row.id
    )
    query = select(RegisterCorrection).where(is_about_row, ~RegisterCorrection.what.startswith(FOR_AUDITORS))
    return list(session.scalars(query.order_by(RegisterCorrection.id.desc()).limit(limit)))


@dataclass(frozen=True, slots=True)
class NameHistory:
    """A person's current and former names."""

    name: str
    earlier: Sequence[tuple[dt.datetime, str]] = ()
    """Pairs of the time at which a name was replaced and that name, oldest first."""

    def at(self, moment: dt.datetime) -> str:
        """Return the name that the person had in the register at a moment."""
        return next((name for until, name in self.earlier if moment < until), self.name)


@once_per_key
def name_histories(session: Session, person_ids: Collection[str]) -> dict[str, NameHistory]:
    """Return the name history of each person, using one query. Anonymised people have no former names."""
    if not person_ids:
        return {}
    histories: dict[str, NameHistory] = {}
    session.flush()
    for row in _NAMES.rows(session.connection(), person_ids):
        person, name, until, former_name = row.values()
        earlier = histories[person].earlier if person in histories else ()
        histories[person] = NameHistory(
            name,
            (*earlier, (until, former_name)) if former_name and not name.startswith(ANONYMISED_NAME_PREFIX) else (),
        )
    return histories
