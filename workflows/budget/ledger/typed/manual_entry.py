"""Prepares and records a statement that a person types: the bill, the act or an allotment letter."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.letters import line_totals
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.errors import (
    AlreadyRecorded,
    BudgetChanged,
    LetterNumberMissing,
    NoLines,
    TotalMismatch,
)
from saanphaen.workflows.budget.ledger.follow_up import DOCUMENTS, lock_year_process
from saanphaen.workflows.budget.ledger.lines import AssignedLine, current_statements, statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerStatement, YearActivity
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    RecordedStatement,
    earliest_statement_day,
    find_duplicate_statement,
    get_ledger_statement,
    record_statement,
)
from saanphaen.workflows.budget.ledger.states import Expense, LineMeaning, ProjectState, ScreeningOutcome, StatementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.letter_numbers import is_same_letter_number, letter_number_key
from saanphaen.workflows.core.money import is_implausible
from saanphaen.workflows.imports.readers.budget_names import folded


@dataclass(frozen=True, slots=True)
class EntryRow:
    """A row of the entry form, prefilled with a known line so that the user types only the amount."""

    line: NewLine
    expected: int | None  # The amount at the previous stage.
    recorded: int | None = None  # The amount in the current statement of the same kind, or allotted so far.
    activity_id: int | None = None  # Set if the row represents an activity.
    activity_ids: frozenset[int] = frozenset()  # The activities that the line pays for.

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


def entry_rows(position: YearPosition, activities: Iterable[YearActivity], kind: StatementKind) -> list[EntryRow]:
    """Return the rows of the entry form for a kind of statement, with each line once.

    The rows combine the recorded lines with those of the previous stage, or with the activities if no earlier stage is
    recorded. A recorded line that pairs with none of these takes the place of the rows that it pays for or is named as.
    """
    rows = _expected_rows(position, activities, kind)
    recorded = _recorded_lines(position, kind)
    unpaired = [assigned for assigned in recorded if assigned.line.key not in rows]
    covered = {activity_id for assigned in unpaired for activity_id in assigned.portions}
    names = {folded(assigned.line.text) for assigned in unpaired}
    for key in rows.keys() - {assigned.line.key for assigned in recorded}:
        activity_ids = rows[key].activity_ids
        if (activity_ids and activity_ids <= covered) or folded(rows[key].line.text) in names:
            del rows[key]
    for assigned in recorded:
        paired = rows.get(assigned.line.key)
        rows[assigned.line.key] = EntryRow(
            copy_line(assigned),
            paired.expected if paired else None,
            assigned.line.amount,
            activity_ids=frozenset(assigned.portions),
        )
    return sorted(rows.values(), key=lambda row: row.recorded is None and bool(unpaired))


def _expected_rows(
    position: YearPosition, activities: Iterable[YearActivity], kind: StatementKind
) -> dict[str, EntryRow]:
    stages = (StatementKind.BILL, StatementKind.REGISTERED, *DOCUMENTS[1:])
    if earlier_stage := next(
        (stage for stage in reversed(stages[: stages.index(kind)]) if stage in position.lines), ""
    ):
        return {
            assigned.line.key: EntryRow(
                copy_line(assigned), assigned.line.amount, activity_ids=frozenset(assigned.portions)
            )
            for assigned in position.lines[earlier_stage]
        }
    rows = {}
    for activity in (activity for activity in activities if activity.state == ProjectState.ACTIVE):
        # Expect the request before screening, the supported amount after the rating Y1, and otherwise nothing.
        expected = {None: activity.requested, ScreeningOutcome.Y1.value: activity.supported}.get(activity.outcome)
        line = NewLine(activity.name, 0, key=f"activity-{activity.id}")
        rows[line.key] = EntryRow(line, expected, activity_id=activity.id, activity_ids=frozenset([activity.id]))
    return rows


def _recorded_lines(position: YearPosition, kind: StatementKind) -> Sequence[AssignedLine]:
    lines = position.lines.get(kind, ())
    return line_totals(lines) if kind == StatementKind.ALLOTMENT else lines


def typing_mistakes(typed: NewStatement) -> Iterator[DomainError]:
    """Yield all that is wrong with a typed statement itself, so that a form can show it at once."""
    if typed.is_letter and not letter_number_key(typed.reference):
        yield LetterNumberMissing()
    total = sum(line.amount for line in typed.lines)
    if not typed.lines:
        yield NoLines()
    elif typed.stated_total not in {None, total}:
        yield TotalMismatch(field="stated_total", total=total, stated=typed.stated_total)


def record_typed_statement(
    uow: UnitOfWork, year_id: int, typed: NewStatement, *, seen_id: int = 0
) -> RecordedStatement:
    """Record a typed statement. A letter adds to the other allotments, and replaces the letter that it supersedes.

    For a bill or an act, `seen_id` is the id of the current statement from which the user started, or 0.
    """
    lock_year_process(uow, year_id)
    year = writable_year(uow, year_id)
    for mistake in typing_mistakes(typed):
        raise mistake
    if not typed.is_letter:
        current = current_statements(uow.session, [year_id])[year_id].get(typed.kind)
        if seen_id != (current.id if current else 0):
            raise BudgetChanged
    corrected = get_ledger_statement(uow.session, year_id, typed.supersedes_id) if typed.supersedes_id else None
    today = day_of(uow.now)
    earliest = earliest_statement_day(typed.kind, year.fiscal_year, today)
    ensure_recorded_date(typed.as_of, today, earliest, field="as_of", stored=corrected.as_of if corrected else None)
    if typed.is_letter:
        unchanged = find_duplicate_statement(uow.session, year_id, typed) if corrected else None
        if unchanged and not unchanged.is_inferred:  # Saving an inferred letter confirms it.
            return RecordedStatement(unchanged, created=False)
        if is_number_taken(uow.session, year_id, typed):
            raise AlreadyRecorded(field="reference")
    return record_statement(uow, year_id, typed)


def is_number_taken(session: Session, year_id: int, letter: NewStatement) -> bool:
    """Return whether another letter has a letter's number, or a file of an earlier day, whose totals would include it.

    A correction may keep its number, even if an earlier version let two letters share it.
    """
    query = select(LedgerStatement).filter_by(year_id=year_id, kind=StatementKind.ALLOTMENT).where(statement_is_valid())
    namesakes = [other for other in session.scalars(query) if is_same_letter_number(other.reference, letter.reference)]
    if any(other.id == letter.supersedes_id for other in namesakes):
        return False
    return any(other.is_letter or other.as_of < letter.as_of for other in namesakes)


def copy_line(assigned: AssignedLine) -> NewLine:
    """Return a stored line as a new one, with the shares that were confirmed for it."""
    line = assigned.line
    names = ("text", "amount", "umbrella", "category", "code", "item_count", "key")
    return NewLine(
        **{name: getattr(line, name) for name in names},
        expense=Expense(line.expense) if line.expense else None,
        shares=assigned.shares if assigned.version else None,
        meaning=LineMeaning(line.meaning) if line.meaning else None,
    )
