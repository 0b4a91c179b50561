"""Prepares the lines of a statement that a person types, and turns an allotment letter into totals to date.

A statement lists the budget lines at one stage: the bill, the act or the allotments. Each allotment letter states only
its own amounts, whereas the ledger stores the cumulative totals.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.errors import (
    AlreadyRecorded,
    BudgetChanged,
    LetterNumberMissing,
    NoLines,
    TotalMismatch,
)
from saanphaen.workflows.budget.ledger.follow_up import DOCUMENTS, lock_year_process
from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    RecordedStatement,
    earliest_statement_day,
    record_statement,
)
from saanphaen.workflows.budget.ledger.states import Expense, ProjectState, ScreeningOutcome, StatementKind
from saanphaen.workflows.budget.ledger.typed.repeated_letters import repeats_counted_letter
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.letter_numbers import letter_number_key
from saanphaen.workflows.core.money import is_implausible


@dataclass(frozen=True, slots=True)
class EntryRow:
    """A row of the entry form, prefilled with a known line so that the user types only the amount."""

    line: NewLine
    expected: int | None  # The amount at the previous stage.
    recorded: int | None = None  # The amount in the current statement of the same kind.
    activity_id: int | None = None  # Set if the row represents an activity.

    @property
    def name(self) -> str:
        """A name for the row's input that stays the same when other rows change."""
        return "line-" + hashlib.sha256(self.line.key.encode()).hexdigest()[:12]

    def with_amount(self, amount: int) -> NewLine:
        """Return the line to record."""
        unchanged = self.line.shares if amount == self.recorded else None
        return replace(self.line, amount=amount, shares={self.activity_id: amount} if self.activity_id else unchanged)


@dataclass(frozen=True, slots=True)
class LargeAmount:
    """A typed amount that is probably a mistake. `line` is empty for the statement's total."""

    line: str
    satang: int
    reference: int  # the line's known amount or the year's budget; 0 if neither is known


def large_amounts(
    session: Session, year_id: int, rows: Sequence[EntryRow], lines: Sequence[NewLine], *, is_additive: bool
) -> list[LargeAmount]:
    """Return the typed lines that far exceed what is known, or else a total of more than twice the year's budget.

    If `is_additive` is true, the lines add to the recorded amounts. Otherwise they replace them.
    """
    year = load_year_position(session, year_id).total
    budget = max(amount or 0 for amount in (year.requested, year.supported, year.bill, year.act, year.budget))
    known = {row.line.key: max(row.expected or 0, row.recorded or 0) for row in rows}
    suspicious = []
    for line in lines:
        reference = known.get(line.key, 0)
        exceeds_year = not reference and 0 < budget < line.amount
        if exceeds_year or is_implausible(line.amount, reference or budget):
            suspicious.append(LargeAmount(line.text, line.amount, reference or budget))
    recorded = sum(row.recorded or 0 for row in rows)
    total = sum(line.amount for line in lines) + (recorded if is_additive else 0)
    if not suspicious and budget and total > max(2 * budget, recorded):
        suspicious.append(LargeAmount("", total, budget))
    return suspicious


def entry_rows(session: Session, year_id: int, kind: StatementKind) -> tuple[LedgerStatement | None, list[EntryRow]]:
    """Return the current statement of a kind, and the rows of its entry form.

    The rows combine the statement's lines with those of the previous stage, or with the activities if no earlier stage
    is recorded.
    """
    position = load_year_position(session, year_id)
    stages = (StatementKind.BILL, StatementKind.REGISTERED, *DOCUMENTS[1:])
    earlier_stage = next((stage for stage in reversed(stages[: stages.index(kind)]) if stage in position.lines), "")
    rows = {
        assigned.line.key: EntryRow(_copy_line(assigned), assigned.line.amount)
        for assigned in position.lines.get(earlier_stage, ())
    }
    recorded_lines = position.lines.get(kind, ())
    for activity in () if earlier_stage else activities_of(session, year_id).values():
        if activity.state == ProjectState.ACTIVE:
            key = f"activity-{activity.id}"
            # Expect the request before screening, the supported amount after the rating Y1, and otherwise nothing.
            expected = {None: activity.requested, ScreeningOutcome.Y1.value: activity.supported}.get(activity.outcome)
            rows[key] = EntryRow(NewLine(activity.name, 0, key=key), expected, activity_id=activity.id)
    for assigned in recorded_lines:
        paired = rows.get(assigned.line.key)
        rows[assigned.line.key] = EntryRow(
            _copy_line(assigned), paired.expected if paired else None, assigned.line.amount
        )
    return position.statements.get(kind), list(rows.values())


def typing_mistakes(typed: NewStatement) -> Iterator[DomainError]:
    """Yield all that is wrong with a typed statement itself, so that a form can show it at once."""
    if _is_letter(typed) and not letter_number_key(typed.reference):
        yield LetterNumberMissing()
    total = sum(line.amount for line in typed.lines)
    if not typed.lines:
        yield NoLines()
    elif typed.stated_total not in {None, total}:
        yield TotalMismatch(field="stated_total", total=total, stated=typed.stated_total)


def record_typed_statement(uow: UnitOfWork, year_id: int, typed: NewStatement, *, seen_id: int) -> RecordedStatement:
    """Record a typed statement. An allotment letter adds to the earlier ones, unless it supersedes their totals.

    `seen_id` is the id of the current statement of this kind from which the user started, or 0.
    """
    lock_year_process(uow, year_id)
    year = writable_year(uow, year_id)
    for mistake in typing_mistakes(typed):
        raise mistake
    previous, rows = entry_rows(uow.session, year_id, typed.kind)
    today = day_of(uow.now)
    earliest = earliest_statement_day(typed.kind, year.fiscal_year, today)
    ensure_recorded_date(typed.as_of, today, earliest, field="as_of", stored=previous.as_of if previous else None)
    if seen_id != (previous.id if previous else 0):
        raise BudgetChanged
    return record_statement(uow, year_id, statement_to_record(uow.session, previous, rows, typed))


def statement_to_record(
    session: Session, previous: LedgerStatement | None, rows: Sequence[EntryRow], typed: NewStatement
) -> NewStatement:
    """Return the totals to date, or raise `AlreadyRecorded` if they already count the number of an allotment letter."""
    if previous is None:
        return typed
    totals = _totals_after_letter(previous, rows, typed) if _is_letter(typed) else typed
    if totals.kind == StatementKind.ALLOTMENT and repeats_counted_letter(session, previous, totals):
        raise AlreadyRecorded(field="reference")
    return totals


def _is_letter(typed: NewStatement) -> bool:
    return typed.kind == StatementKind.ALLOTMENT and typed.supersedes_id is None


def _totals_after_letter(previous: LedgerStatement, rows: Sequence[EntryRow], letter: NewStatement) -> NewStatement:
    """Add the amounts of one allotment letter to the earlier allotments. A negative amount recalls money."""
    added = {line.key: line.amount for line in letter.lines}
    lines = [
        row.with_amount((row.recorded or 0) + added.get(row.line.key, 0))
        for row in rows
        if row.recorded is not None or row.line.key in added
    ]
    lines += [line for line in letter.lines if not line.key]
    return replace(letter, lines=lines, stated_total=None, as_of=max(letter.as_of, previous.as_of))


def _copy_line(assigned: AssignedLine) -> NewLine:
    line = assigned.line
    names = ("text", "amount", "umbrella", "category", "code", "item_count", "key")
    return NewLine(
        **{name: getattr(line, name) for name in names},
        expense=Expense(line.expense) if line.expense else None,
        shares=assigned.shares if assigned.version else None,
    )
