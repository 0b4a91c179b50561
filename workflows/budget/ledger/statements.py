"""Records, supersedes and withdraws the statements of a year.

A statement is a dated list of budget lines, such as the budget act or a spending sheet. Lines of different statements
that have the same pairing key are the same item, and inherit each other's division among activities.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.loading import load_budgets
from saanphaen.workflows.budget.ledger.command_support import (
    audit_columns,
    check_amount,
    checked_text,
    funds_in_use,
    insert_rows,
    log_year_event,
    protect_funds_in_use,
    reschedule_checks,
    writable_year,
)
from saanphaen.workflows.budget.ledger.errors import (
    BudgetChanged,
    BudgetNotFound,
    FundsInUse,
    InvalidEntry,
    MeaningMissing,
    StatementReplaced,
    TotalMismatch,
)
from saanphaen.workflows.budget.ledger.lines import PlainLine, statement_is_valid
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement, StatementLine, Withdrawal
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.shares import Shares, append_shares
from saanphaen.workflows.budget.ledger.states import Expense, LedgerAction, LineMeaning, StatementKind
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, start_of_fiscal_year
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.fiscal_years import fiscal_year_start

MAX_LINES: Final = 10_000
_ENACTMENT_PERIOD: Final = dt.timedelta(days=61)  # August and September


@dataclass(frozen=True, slots=True)
class NewLine:
    """A line to record. Without a `key`, it pairs with lines of the same umbrella project, category and text."""

    text: str
    amount: int
    # The broad project under which the national budget lists the line.
    umbrella: str = ""
    category: str = ""
    code: str = ""
    item_count: int | None = None
    expense: Expense | None = None
    committed: int | None = None
    paid: int | None = None
    key: str = ""
    # Each activity's part of the line, by activity id.
    shares: Shares | None = None
    as_of: dt.date | None = None
    includes_paid: bool = False
    meaning: LineMeaning | None = None  # Only for a letter. Its plus lines are new money unless this says otherwise.


@dataclass(frozen=True)
class NewStatement:
    """A statement to record. Its amounts are cumulative, unless it is a letter: an allotment that is partial."""

    kind: StatementKind
    as_of: dt.date
    lines: Sequence[NewLine]
    reference: str = ""
    file_name: str = ""
    file_sha256: str = ""
    stated_total: int | None = None
    supersedes_id: int | None = None
    is_partial: bool = False

    @property
    def is_letter(self) -> bool:
        """Whether this is an allotment letter, whose signed lines add to the allotments before it."""
        return self.is_partial and self.kind == StatementKind.ALLOTMENT

    @cached_property
    def sha256(self) -> str:
        """The hash of the lines' content, regardless of their order."""
        lines = sorted(json.dumps(_columns(line), sort_keys=True, default=str) for line in self.lines)
        if self.is_letter:
            lines += sorted(f"{line.text}|{line.amount}|{line.meaning or LineMeaning.NEW}" for line in self.lines)
        elif self.is_partial:  # The same rows are a new fact if they belong to other activities.
            lines += sorted(repr((line.key, line.includes_paid, sorted(line.shares or ()))) for line in self.lines)
        return hashlib.sha256("\n".join(lines).encode()).hexdigest()


class RecordedStatement(NamedTuple):
    """A statement, and whether this call stored it."""

    statement: LedgerStatement
    created: bool


def find_duplicate_statement(session: Session, year_id: int, new: NewStatement) -> LedgerStatement | None:
    """Return the valid statement with the same content, if any.

    The date is content, except for a registered budget, which each progress sheet restates. A document number or a
    stated total is content if the new statement has one.
    """
    query = select(LedgerStatement).where(
        LedgerStatement.year_id == year_id, LedgerStatement.kind == new.kind, statement_is_valid()
    )
    if new.kind == StatementKind.ALLOTMENT:
        query = query.where(LedgerStatement.is_partial == new.is_partial)
    if new.supersedes_id:
        query = query.where(
            (LedgerStatement.id == new.supersedes_id) | (LedgerStatement.supersedes_id == new.supersedes_id)
        )
        # The number is compared as typed, because a correction may change only its spelling.
        query = query.where(LedgerStatement.as_of == new.as_of, LedgerStatement.reference == new.reference.strip())
    elif new.kind != StatementKind.REGISTERED:
        query = query.where(LedgerStatement.as_of == new.as_of)
    last = session.scalar(query.order_by(LedgerStatement.as_of.desc(), LedgerStatement.id.desc()).limit(1))
    if last is None or last.sha256 != new.sha256:
        return None
    has_same_number = new.reference.strip() in {"", last.reference}
    has_same_total = new.stated_total in {None, last.stated_total}
    return last if has_same_number and has_same_total else None


def record_statement(uow: UnitOfWork, year_id: int, new: NewStatement) -> RecordedStatement:
    """Append a statement, unless it lists the whole year and the ledger already has it."""
    follow_up.lock_year_process(uow, year_id)
    session = uow.session
    year = writable_year(uow, year_id)
    total = _checked_total(new)
    if not new.is_partial and (duplicate := find_duplicate_statement(session, year_id, new)):
        return RecordedStatement(duplicate, created=False)
    superseded_kind = select(LedgerStatement.kind).where(
        LedgerStatement.year_id == year_id, LedgerStatement.id == new.supersedes_id, statement_is_valid()
    )
    if new.supersedes_id and session.scalar(superseded_kind) != new.kind:
        raise BudgetChanged
    statement = LedgerStatement(
        **audit_columns(uow, year_id),
        **{name: checked_text(getattr(new, name), name) for name in ("reference", "file_name", "file_sha256")},
        **{name: getattr(new, name) for name in ("kind", "as_of", "sha256", "stated_total", "supersedes_id")},
        total=total,
        is_partial=new.is_partial,
    )
    with protect_funds_in_use(uow, year_id):
        append_lines(uow, statement, new.lines)
    log_year_event(uow, year_id, LedgerAction.STATEMENT_RECORDED, statement.kind, total)
    follow_up.synchronize_year_process(uow, year)
    return RecordedStatement(statement, created=True)


def append_lines(uow: UnitOfWork, statement: LedgerStatement, new_lines: Sequence[NewLine]) -> None:
    """Store a new statement with its lines and their shares. The caller has checked them under the year's lock."""
    uow.session.add(statement)
    uow.session.flush()
    rows = [
        {
            "statement_id": statement.id,
            "position": position,
            "key": key,
            "includes_paid": line.includes_paid,
            "meaning": (line.meaning or LineMeaning.NEW) if statement.is_letter else None,
            **_columns(line),
        }
        for position, (line, key) in enumerate(zip(new_lines, pairing_keys(new_lines), strict=True), 1)
    ]
    insert_rows(uow.session, StatementLine, rows)
    ids = select(StatementLine.id).filter_by(statement_id=statement.id).order_by(StatementLine.position)
    shares = {
        PlainLine(id=line_id, **row): line.shares
        for line_id, row, line in zip(uow.session.scalars(ids), rows, new_lines, strict=True)
        if line.shares is not None
    }
    append_shares(uow, statement.year_id, shares)


def get_ledger_statement(session: Session, year_id: int, statement_id: int) -> LedgerStatement:
    """Return a statement of a year, or raise `BudgetNotFound`."""
    statement = session.get(LedgerStatement, statement_id) if is_valid_id(statement_id) else None
    if statement is None or statement.year_id != year_id:
        raise BudgetNotFound(statement_id=statement_id)
    return statement


def replacing_letter(session: Session, statement_id: int) -> LedgerStatement | None:
    """Return the letter that corrected a statement, or into which an upgrade converted it."""
    query = select(LedgerStatement).filter_by(supersedes_id=statement_id, kind=StatementKind.ALLOTMENT, is_partial=True)
    return session.scalar(query)


def why_not_withdraw_statement(
    session: Session, access: BudgetAccess, year: BudgetYear, position: YearPosition, statement_id: int
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot withdraw a statement. `position` is the year as it is now. It checks permission."""
    if refusal := access.why_not_write(year.unit):
        return refusal
    if session.scalar(select(Withdrawal.id).where(Withdrawal.statement_id == statement_id)):
        return NothingToWithdraw()
    if replacing_letter(session, statement_id):
        return StatementReplaced()
    return funds_in_use_without(session, position, get_ledger_statement(session, year.id, statement_id))


def funds_in_use_without(session: Session, position: YearPosition, statement: LedgerStatement) -> FundsInUse | None:
    """Return the refusal if a year would have less money than is reserved or moved without one of its statements."""
    if statement.kind == StatementKind.SPENDING:  # It changes no budget.
        return funds_in_use(position, position)
    after = load_budgets(session, [statement.year_id], without_statement=statement.id)
    return funds_in_use(position, after[statement.year_id])


def withdraw_statement(
    uow: UnitOfWork, year_id: int, statement_id: int, reason: str, wrong_repeats: Collection[str] = ()
) -> None:
    """Mark a statement as recorded in error, so that it no longer counts. Repeating this changes nothing.

    The letter that an upgrade inferred from the statement's totals goes with it, unless a planner has confirmed it.
    """
    follow_up.lock_year_process(uow, year_id)
    year = writable_year(uow, year_id)
    statement = get_ledger_statement(uow.session, year_id, statement_id)
    reason = checked_text(reason, "reason", required=True)
    position = load_year_position(uow.session, year_id)
    refusal = why_not_withdraw_statement(uow.session, budget_access_of(uow), year, position, statement_id)
    if isinstance(refusal, NothingToWithdraw):
        return
    if refusal:
        raise refusal
    withdrawn = [statement, *_letters_inferred_from(uow.session, statement)]
    with (
        follow_up.asking_again(uow, year),
        withdrawing(uow, withdrawn, reason, wrong_repeats),
        protect_funds_in_use(uow, year_id),
    ):
        for entry in withdrawn:
            uow.session.add(Withdrawal(**audit_columns(uow, year_id), statement_id=entry.id, reason=reason))
    log_year_event(uow, year_id, LedgerAction.STATEMENT_WITHDRAWN, statement.kind, statement.total)
    note_withdrawal(uow, "statement", statement_id, reason)
    reschedule_checks(uow, year_id)


def _letters_inferred_from(session: Session, totals: LedgerStatement) -> Sequence[LedgerStatement]:
    """Return the valid letters that an upgrade stored beside a statement of totals, under its number and times."""
    if totals.is_partial:
        return []
    same = {name: getattr(totals, name) for name in ("year_id", "kind", "as_of", "reference", "recorded_at")}
    query = select(LedgerStatement).filter_by(**same, is_inferred=True, supersedes_id=None)
    return session.scalars(query.where(statement_is_valid())).all()


def _checked_total(new: NewStatement) -> int:
    if not 0 < len(new.lines) <= MAX_LINES:
        raise InvalidEntry(field="lines")
    for line in new.lines:
        for amount in (line.amount, line.committed or 0, line.paid or 0):
            check_amount(amount, signed=new.is_letter or new.kind == StatementKind.SPENDING)
        if new.is_letter and line.amount < 0 and line.meaning in {None, LineMeaning.NEW}:
            raise MeaningMissing(name=line.text)
    total = sum(line.amount for line in new.lines)
    if new.stated_total not in {None, total}:
        raise TotalMismatch(field="stated_total", total=total, stated=new.stated_total)
    return total


def _columns(line: NewLine) -> dict[str, object]:
    return {
        "text": checked_text(line.text, "text", required=True),
        **{name: checked_text(getattr(line, name), name) for name in ("umbrella", "category", "code")},
        **{name: getattr(line, name) for name in ("item_count", "expense", "amount", "committed", "paid", "as_of")},
    }


def pairing_keys(lines: Sequence[NewLine]) -> list[str]:
    """Return each line's pairing key. Lines with identical texts are numbered in their order."""
    existing_keys = {line.key for line in lines}
    counts: Counter[str] = Counter()
    keys = []
    for line in lines:
        line_text = "".join(f"{line.umbrella}|{line.category}|{line.text}".split())
        stem = hashlib.sha256(line_text.encode()).hexdigest()[:16]
        key = line.key
        while not line.key and key in existing_keys:
            counts[stem] += 1
            key = f"{stem}-{counts[stem]}"
        keys.append(key)
    return keys


def earliest_statement_day(kind: StatementKind, year: int, today: dt.date) -> EventDay:
    """Return the first possible date of a statement. Only spending cannot be dated in the year of preparation."""
    if kind == StatementKind.SPENDING:
        return start_of_fiscal_year(year, worked_on=today)
    return start_of_fiscal_year(year, worked_on=min(today, fiscal_year_start(year - 1)))


def usual_statement_day(kind: StatementKind, year: int, today: dt.date) -> EventDay:
    """Return the day before which an act or allotment of a year that has begun probably has a mistyped year."""
    start = fiscal_year_start(year)
    is_bounded = kind in {StatementKind.ACT, StatementKind.ALLOTMENT} and start <= today
    return EventDay(start - _ENACTMENT_PERIOD if is_bounded else None, N_("the usual time of the year's budget act"))
