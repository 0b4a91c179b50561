"""Finds allotment letters whose money the current totals count more than once.

Earlier versions compared letter numbers exactly, so they accepted another spelling as a new letter. A statement stores
only the totals to date. The amount of a letter is therefore the difference from the statement that it built on.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.models import BudgetYear, Statement, Withdrawal
from workflows.budget.ledger.states import StatementKind
from workflows.core.letter_numbers import letter_number_key


@dataclass(frozen=True, slots=True)
class RepeatedLetter:
    """A later entry of a letter that was already counted."""

    year: BudgetYear
    statement: Statement
    satang: int  # what the entry still adds to the totals; negative if the letter recalls money


def repeated_letters(session: Session) -> list[RepeatedLetter]:
    """Return the repeated entries of all budget years that nobody has reversed."""
    withdrawn_at = {row.statement_id: row.recorded_at for row in session.scalars(select(Withdrawal))}
    allotments: defaultdict[int, list[Statement]] = defaultdict(list)
    for statement in session.scalars(select(Statement).filter_by(kind=StatementKind.ALLOTMENT).order_by(Statement.id)):
        allotments[statement.year_id].append(statement)
    repeats: list[RepeatedLetter] = []
    for year_id, statements in allotments.items():
        repeats += _repeats_in(session.get_one(BudgetYear, year_id), _counted_statements(statements, withdrawn_at))
    return repeats


def _counted_statements(statements: Sequence[Statement], withdrawn_at: Mapping[int, dt.datetime]) -> list[Statement]:
    """Return the current statement and those that it builds on, oldest first.

    A statement that was withdrawn after a later one had built on it is still part of the later totals.
    """
    counted = []
    statement = _current(statements, set(withdrawn_at))
    while statement is not None:
        counted.append(statement)
        earlier = statements[: statements.index(statement)]
        withdrawn = {key for key, moment in withdrawn_at.items() if moment <= statement.recorded_at}
        statement = _current(earlier, withdrawn)
    return counted[::-1]


def _current(statements: Sequence[Statement], withdrawn: set[int]) -> Statement | None:
    """Return the statement that counts among these, by the same rule as `current_statements`."""
    standing = [statement for statement in statements if statement.id not in withdrawn]
    superseded = {statement.supersedes_id for statement in standing}
    valid = [statement for statement in standing if statement.id not in superseded]
    return max(valid, key=lambda statement: (statement.as_of, statement.id), default=None)


def _repeats_in(year: BudgetYear, statements: Sequence[Statement]) -> list[RepeatedLetter]:
    known_keys: set[str] = set()
    repeats: list[RepeatedLetter] = []
    previous_total = 0
    for statement in statements:
        change = statement.total - previous_total
        key = letter_number_key(_corrected_number(statement, statements))
        if statement.file_name or statement.file_sha256:
            repeats = []  # A file replaces all totals.
        elif statement.supersedes_id:
            repeats = _after_correction(repeats, change)
        elif change and _is_reversal(repeats, change):
            repeats = _after_reversal(repeats, change)
        elif key and key in known_keys:
            repeats.append(RepeatedLetter(year, statement, change))
        known_keys.add(key)
        previous_total = statement.total
    return repeats


def _corrected_number(letter: Statement, statements: Sequence[Statement]) -> str:
    """Return the number of a letter as its last correction states it."""
    for statement in statements:
        if statement.supersedes_id == letter.id:
            letter = statement
    return letter.reference


def _is_reversal(repeats: Sequence[RepeatedLetter], change: int) -> bool:
    """Return whether a letter cancels one repeated entry or all of them. Any other amount is a real recall."""
    amounts = [repeat.satang for repeat in repeats]
    return -change in {*amounts, sum(amounts)}


def _after_reversal(repeats: Sequence[RepeatedLetter], change: int) -> list[RepeatedLetter]:
    if sum(repeat.satang for repeat in repeats) == -change:
        return []
    cancelled = next(repeat for repeat in reversed(repeats) if repeat.satang == -change)
    return [repeat for repeat in repeats if repeat is not cancelled]


def _after_correction(repeats: Sequence[RepeatedLetter], change: int) -> list[RepeatedLetter]:
    """Set a correction of the totals against the repeated entries, and return what remains of them."""
    if _is_reversal(repeats, change):
        return _after_reversal(repeats, change)
    remaining = []
    for repeat in repeats:
        if repeat.satang * change >= 0:
            remaining.append(repeat)
        elif abs(change) < abs(repeat.satang):
            remaining.append(replace(repeat, satang=repeat.satang + change))
            change = 0
        else:
            change += repeat.satang
    return remaining
