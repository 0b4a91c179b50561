"""A frozen copy of how version 1.1.0 inferred recalls from the running totals of allotments. Amounts are in satang.

It keeps that version's faults, because the upgrade must reproduce the figures that people saw.

A letter moves money between activities if its total stays the same, or if it gives another activity more than its
budget. A move that is split over two letters therefore counts as a recall. If a return is recorded as well as a recall,
the higher amount counts.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances.loading import load_budgets
from saanphaen.workflows.budget.ledger.balances.positions import YearPosition, add_amount
from saanphaen.workflows.budget.ledger.balances.spending import derive_spending
from saanphaen.workflows.budget.ledger.lines import AssignedLine, assigned_lines, statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Movement, StatementLine
from saanphaen.workflows.budget.ledger.states import MovementKind, StatementKind


class _Change(NamedTuple):
    """The rise or fall of an activity's allotted total with one letter, and the part of a fall that is a recall."""

    day: dt.date
    activity_id: int
    amount: int
    recalled: int


class _Letter(NamedTuple):
    """The totals after a letter as last corrected, and as first entered."""

    statement: LedgerStatement
    original: LedgerStatement


class _History(NamedTuple):
    """What a year's letters have done. The counters are by activity id."""

    changes: list[_Change]
    moved: Counter[int]  # moved to an activity ahead of a transfer, or from it if negative
    outstanding: Counter[int]  # recalled and not allotted again


_Letters = Mapping[int, Sequence[_Letter]]  # By year id, oldest first.
_Lines = Mapping[int, Sequence[AssignedLine]]  # By statement id.


def former_position(session: Session, year_id: int) -> YearPosition:
    """Return the position of a year without letters, as version 1.1.0 calculated its allotments."""
    year = load_budgets(session, [year_id])[year_id]
    if year.basis and year.basis.kind == StatementKind.ALLOTMENT:
        _leave_out_transfers(year, [move for move in year.transfers if _includes(year.basis, move)])
    _set_recalls(session, {year_id: year})
    for money in year.activities.values():  # The higher amount counted, whereas the two now add up.
        money.recalled = max(0, money.recalled - money.recorded_return)
    derive_spending(year)
    return year


def _includes(statement: LedgerStatement, move: Movement) -> bool:
    return move.id <= statement.last_movement and move.effective_on <= statement.as_of


def _leave_out_transfers(year: YearPosition, included: Sequence[Movement]) -> None:
    """Take the transfers that the allotments include out of the budgets.

    The allotments show the pool as money without an activity, or else still in the lines of those who freed it.
    """
    freed: Counter[int | None] = Counter()
    for move in reversed(included):
        for activity_id, amount in ((move.source_id, move.amount), (move.target_id, -move.amount)):
            add_amount(year.unassigned if activity_id is None else year.activities[activity_id], "budget", amount)
        if move.target_id is None:
            freed[move.source_id] += move.amount
    for activity_id, amount in freed.items():
        if (deduction := min(amount, -(year.unassigned.budget or 0))) > 0:
            add_amount(year.activity_or_pool(activity_id), "budget", -deduction)
            add_amount(year.unassigned, "budget", deduction)


def _set_recalls(session: Session, years: Mapping[int, YearPosition]) -> None:
    """Set the money that letters have recalled, up to each activity's unallotted budget.

    A fall is no recall if a correction added it to a letter that recalled nothing, if the letter includes a transfer
    that explains it, if the letter moves the money to other activities, or if the money may be in a line that nobody
    has matched yet.
    """
    unallotted = {year_id: amounts for year_id, year in years.items() if (amounts := _unallotted_budgets(year))}
    if not unallotted:
        return
    letters = _letters_around_falls(session, _load_letters(session, unallotted))
    lines = _load_lines(session, letters, years)
    for year_id, of_year in letters.items():
        year = years[year_id]
        changes, moved, outstanding = _replay(of_year, lines, year)
        recalled: Counter[int] = Counter()
        for change in changes:
            recalled[change.activity_id] += change.recalled
        gains = _transferred_since(year.statements[StatementKind.ALLOTMENT], year.transfers)
        for activity_id, amount in unallotted[year_id].items():
            # A later transfer brings its allotment along, unless a letter has already moved it.
            free = max(0, amount - max(0, gains[activity_id] - max(0, moved[activity_id])))
            money = year.activities[activity_id]
            money.recalled = min(recalled[activity_id], max(free, min(outstanding[activity_id], amount)))


def _transferred_since(statement: LedgerStatement, transfers: Sequence[Movement]) -> Counter[int | None]:
    """Return what each activity has gained by the transfers that a statement does not include."""
    gains: Counter[int | None] = Counter()
    for move in transfers:
        if move.kind == MovementKind.TRANSFER and not _includes(statement, move):
            gains[move.source_id] -= move.amount
            gains[move.target_id] += move.amount
    return gains


def _unallotted_budgets(year: YearPosition) -> dict[int, int]:
    """Return the budgets that exceed their allotments, by activity id. A year end that is stored as amounts stays."""
    if StatementKind.ALLOTMENT not in year.statements:
        return {}
    unallotted = {
        activity_id: (money.budget or 0) - money.allotted
        for activity_id, money in year.activities.items()
        if money.allotted is not None and not (money.lapsed or money.carried)
    }
    return {activity_id: satang for activity_id, satang in unallotted.items() if satang > 0}


def _load_letters(session: Session, year_ids: Collection[int]) -> defaultdict[int, list[_Letter]]:
    query = select(LedgerStatement, statement_is_valid()).order_by(LedgerStatement.as_of, LedgerStatement.id)
    rows = session.execute(
        query.where(LedgerStatement.year_id.in_(year_ids), LedgerStatement.kind == StatementKind.ALLOTMENT)
    ).all()
    by_id = {statement.id: statement for statement, _is_valid in rows}
    letters = defaultdict(list)
    for statement, is_valid in rows:
        original = statement
        while original.supersedes_id:
            original = by_id[original.supersedes_id]
        if is_valid:
            letters[statement.year_id].append(_Letter(statement, original))
    return letters


def _load_lines(session: Session, letters: _Letters, years: Mapping[int, YearPosition]) -> _Lines:
    """Return the lines of letters by statement id. Each year's position already has those of its latest letter."""
    kind = StatementKind.ALLOTMENT
    known = {year.statements[kind].id: year.lines[kind] for year in years.values() if kind in year.lines}
    statements = {statement for of_year in letters.values() for letter in of_year for statement in letter}
    missing = [statement for statement in statements if statement.id not in known]
    return {**known, **assigned_lines(session, missing)} if missing else known


def _letters_around_falls(session: Session, letters: _Letters) -> _Letters:
    """Keep each letter in which a line falls, and the one before it. This spares loading the shares of the others."""
    statement_ids = [letter.statement.id for of_year in letters.values() for letter in of_year]
    query = select(StatementLine.statement_id, StatementLine.key, StatementLine.amount)
    amounts: defaultdict[int, Counter[str]] = defaultdict(Counter)
    for statement_id, key, amount in session.execute(query.where(StatementLine.statement_id.in_(statement_ids))):
        amounts[statement_id][key] = amount
    needed = {
        letter
        for of_year in letters.values()
        for earlier, later in pairwise(of_year)
        if amounts[earlier.statement.id] - amounts[later.statement.id]
        for letter in (earlier, later)
    }
    return {year_id: [letter for letter in of_year if letter in needed] for year_id, of_year in letters.items()}


def _replay(letters: Sequence[_Letter], lines: _Lines, year: YearPosition) -> _History:
    replay = _Replay(lines, year)
    for letter in letters:
        replay.apply(letter)
    return replay.history


@dataclass(slots=True)
class _Differences:
    """How a letter differs from the one before it, by activity id. Falls and rises leave out transfers."""

    amounts: dict[int, int] = field(default_factory=dict)
    falls: Counter[int] = field(default_factory=Counter)
    rises: Counter[int] = field(default_factory=Counter)
    beyond_budgets: Counter[int] = field(default_factory=Counter)  # the part of each rise that exceeds the budget
    excesses: Counter[int] = field(default_factory=Counter)  # what exceeded each budget before the letter
    restored: int = 0  # the rises that make up for earlier recalls


class _Replay:
    """Applies a year's letters in order, and keeps what they have allotted, moved and recalled so far."""

    def __init__(self, lines: _Lines, year: YearPosition) -> None:
        self.history = _History([], Counter(), Counter())
        self._lines = lines
        self._year = year
        self._allotted: Counter[int] = Counter()
        self._previous: LedgerStatement | None = None

    def apply(self, letter: _Letter) -> None:
        """Add a letter's changes to the history."""
        differences = self._differences(letter)
        recalls = self._separate_moves_from_recalls(differences)
        self.history.outstanding.update(+recalls)
        self._allotted.update(differences.amounts)
        self.history.changes.extend(
            _Change(letter.statement.as_of, activity_id, amount, recalls[activity_id])
            for activity_id, amount in differences.amounts.items()
        )
        self._previous = letter.statement

    def _differences(self, letter: _Letter) -> _Differences:
        """Compare a letter with the one before it. Its rises reduce the outstanding recalls."""
        statement, original = letter
        lines = self._lines[statement.id]
        earlier_lines = self._lines[self._previous.id] if self._previous else ()
        totals = _totals(lines)
        # A correction may move the recall elsewhere.
        was_recall = bool(self._allotted - (totals if original is statement else _totals(self._lines[original.id])))
        recallable = _activities_of_falling_lines(earlier_lines, lines) if was_recall else set()
        unmatched = max(0, _remainder(lines) - _remainder(earlier_lines))
        later_gains = _transferred_since(statement, self._year.transfers)
        gains = _transferred_since(self._previous or statement, self._year.transfers)
        gains.subtract(later_gains)
        outstanding = self.history.outstanding
        differences = _Differences()
        for activity_id in sorted({*self._allotted, *totals}):
            amount = totals[activity_id] - self._allotted[activity_id]
            if amount < 0:
                amount = min(0, amount + unmatched)
            gain = self._gain_beyond_moves(activity_id, gains[activity_id])
            rise = max(0, amount - max(0, gain))
            money = self._year.activities[activity_id]
            budget = (money.budget or 0) + money.released
            beyond_budget = max(0, totals[activity_id] - budget + later_gains[activity_id])
            differences.amounts[activity_id] = amount
            if activity_id in recallable:
                differences.falls[activity_id] = min(0, gain) - amount
            differences.rises[activity_id] = rise
            differences.beyond_budgets[activity_id] = min(rise, beyond_budget)
            differences.excesses[activity_id] = self._allotted[activity_id] - budget
            differences.restored += min(rise, outstanding[activity_id])
            outstanding[activity_id] = max(0, outstanding[activity_id] - max(0, amount))
        return differences

    def _gain_beyond_moves(self, activity_id: int, gain: int) -> int:
        """Return an activity's gain from transfers, without the money that an earlier letter had already moved."""
        moved = self.history.moved
        settled = min(max(gain, min(0, moved[activity_id])), max(0, moved[activity_id]))
        moved[activity_id] -= settled
        return gain - settled

    def _separate_moves_from_recalls(self, differences: _Differences) -> Counter[int]:
        """Record the money that a letter moves between activities, and return what it recalls."""
        moved = self.history.moved
        falls = +differences.falls
        # A letter whose rises equal its falls only moves money. In others, a rise within the budget is an instalment.
        is_move = differences.rises.total() == falls.total()
        received = differences.rises if is_move else differences.beyond_budgets
        if given := differences.falls - _recalls(falls, received.total()):
            moved.update(received)
            moved.subtract(given)
        # Money that restores a recalled allotment comes from the other activities, whose recall it now is.
        recalls = _recalls(falls, received.total() - (differences.restored if is_move else 0))
        _charge_to_givers(recalls, recalls & differences.excesses, moved)
        return recalls


def _recalls(falls: Counter[int], moved: int) -> Counter[int]:
    """Return a letter's falls without the `moved` money, which is a fall of that amount or else the smallest falls."""
    recalls = falls.copy()
    for activity_id in sorted(falls, key=lambda key: (falls[key] != moved, falls[key])):
        recalls[activity_id] = max(0, falls[activity_id] - moved)
        moved = max(0, moved - falls[activity_id])
    return recalls


def _charge_to_givers(recalls: Counter[int], beyond_budgets: Counter[int], moved: Counter[int]) -> None:
    """Count a recall of money that a letter had moved against the activities whose budgets still hold it."""
    for receiver_id, amount in beyond_budgets.items():
        remaining = amount
        for giver_id, given in sorted((-moved).items()):
            charged = min(remaining, given)
            for counter in (recalls, moved):
                counter.update({giver_id: charged, receiver_id: -charged})
            remaining -= charged


def _totals(lines: Sequence[AssignedLine]) -> Counter[int]:
    totals: Counter[int] = Counter()
    for assigned in lines:
        for activity_id, portion in assigned.portions.items():
            totals[activity_id] += portion.amount
    return totals


def _remainder(lines: Sequence[AssignedLine]) -> int:
    return sum(assigned.remainder for assigned in lines)


def _activities_of_falling_lines(earlier: Sequence[AssignedLine], later: Sequence[AssignedLine]) -> set[int]:
    amounts = {assigned.line.key: assigned.line.amount for assigned in later}
    falling = (assigned for assigned in earlier if amounts.get(assigned.line.key, 0) < assigned.line.amount)
    return {activity_id for assigned in falling for activity_id in assigned.portions}
