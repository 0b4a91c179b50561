"""Locking, validation and audit logging that all ledger commands share."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Final

from sqlalchemy import insert
from sqlalchemy.orm import Session

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, FundsInUse, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, CheckSchedule, LedgerRecord, YearActivity, YearEvent
from saanphaen.workflows.budget.ledger.notifications import announce_statements
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.money import MAX_SATANG

MAX_TEXT: Final = MAX_REASON_LENGTH


def lock_year(uow: Context, year_id: int) -> BudgetYear:
    """Lock a budget year against other writers and return it. This checks no permission."""
    uow.session.flush()
    year = uow.session.get(BudgetYear, year_id, with_for_update={"key_share": True}, populate_existing=True)
    if year is None:
        raise BudgetNotFound(year_id=year_id)
    return year


def writable_year(uow: Context, year_id: int) -> BudgetYear:
    """Lock and return a year, or raise `NotAuthorized` if the actor may not write to its ledger."""
    year = lock_year(uow, year_id)
    budget_access_of(uow).require_write(year.unit)
    return year


def audit_columns(uow: Context, year_id: int) -> dict[str, object]:
    """Return the columns that every ledger entry has."""
    actor = uow.actor
    return {"year_id": year_id, "recorded_by": actor.id, "capacity": actor.capacity or "", "recorded_at": uow.now}


def log_year_event(
    uow: Context, year_id: int, action: LedgerAction, detail: str = "", amount: int | None = None
) -> None:
    """Append to a year's audit trail."""
    log_year_events(uow, year_id, [(action, detail, amount)])


def log_year_events(uow: Context, year_id: int, events: Iterable[tuple[LedgerAction, str, int | None]]) -> None:
    """Append the action, the detail and the amount of several events to a year's audit trail, with one statement."""
    rows = [{"action": action, "detail": detail, "amount": amount} for action, detail, amount in events]
    append_entries(uow, YearEvent, year_id, rows)


def append_entries(uow: Context, table: type[LedgerRecord], year_id: int, rows: Sequence[Mapping[str, object]]) -> None:
    """Insert entries of a year with one statement, and add who recorded them and when."""
    columns = audit_columns(uow, year_id)
    insert_rows(uow.session, table, [{**columns, **row} for row in rows])


def insert_rows(session: Session, table: type[Base], rows: Sequence[Mapping[str, object]]) -> None:
    """Insert rows that name the same columns with one statement, after everything that the session holds."""
    session.flush()
    if rows:
        session.execute(insert(table).execution_options(dml_strategy="raw"), rows)


def reschedule_checks(uow: Context, year_id: int) -> None:
    """Have the worker review a locked year's checks after completion and its year end."""
    uow.session.merge(CheckSchedule(year_id=year_id, check_at=uow.now))
    uow.session.flush()


def check_amount(amount: object, field: str = "amount", *, signed: bool = False) -> None:
    """Raise `InvalidEntry` unless an amount is a whole number of satang within the limit."""
    if not isinstance(amount, int) or not (-MAX_SATANG if signed else 0) <= amount <= MAX_SATANG:
        raise InvalidEntry(field=field)


def checked_text(text: str, field: str, *, required: bool = False) -> str:
    """Return a text without outer spaces, or raise `InvalidEntry`."""
    text = text.replace("\0", "").strip()
    if len(text) > MAX_TEXT or (required and not text):
        raise InvalidEntry(field=field)
    return text


def activity_name(uow: Context, activity_id: int | None) -> str:
    """Return an activity's name, or an empty text for the year's pool."""
    return uow.session.get_one(YearActivity, activity_id).name if activity_id else ""


def funds_in_use(before: YearPosition, after: YearPosition) -> FundsInUse | None:
    """Return the refusal of a change that leaves less money than is reserved or moved."""
    shortfalls = after.shortfalls or (after.skipped.get(before.basis.kind) if before.basis else None)
    if not shortfalls:
        return None
    activity_id, missing = next(iter(shortfalls.items()))
    return FundsInUse(name=after.activity_names[activity_id] if activity_id else "", missing=missing)


@contextmanager
def protect_funds_in_use(uow: Context, year_id: int) -> Iterator[None]:
    """Raise `FundsInUse` if the block leaves less money than is reserved or moved. The caller must then roll back.

    Otherwise, tell the offices what the block has changed in the act and the allotments.
    """
    before = load_year_position(uow.session, year_id)
    yield
    after = load_year_position(uow.session, year_id)
    if refusal := funds_in_use(before, after):
        raise refusal
    announce_statements(uow, year_id, before, after)
    if after.settled:
        reschedule_checks(uow, year_id)
