"""Adds up a year's allotment letters and files. Amounts are in satang.

A letter holds its own signed lines, and a file holds the totals of its day. An activity's allotment is the latest
file's total plus the letters dated after it. Only a letter returns money. In the counters of this module, the activity
id None means the parts of lines that no activity has.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from saanphaen.workflows.budget.ledger.balances.positions import YearPosition
from saanphaen.workflows.budget.ledger.lines import Allotment, AllotmentChange, AssignedLine, Portion
from saanphaen.workflows.budget.ledger.models import LedgerStatement, StatementLine
from saanphaen.workflows.budget.ledger.reconciliation import copy_assigned_line
from saanphaen.workflows.budget.ledger.states import LineMeaning


def in_counting_order(allotments: Iterable[Allotment]) -> list[Allotment]:
    """Sort letters and files by date. A file includes the letters of its day, and replaces an earlier file of it."""
    ordered = sorted(allotments, key=lambda allotment: allotment.statement.id)
    letters = [allotment for allotment in ordered if allotment.statement.is_letter]
    files = {allotment.statement.as_of: allotment for allotment in ordered if not allotment.statement.is_letter}
    return sorted([*letters, *files.values()], key=lambda allotment: allotment.statement.as_of)


def allotted_lines(allotments: Sequence[Allotment]) -> list[AssignedLine]:
    """Return the lines of the latest file and of the letters after it."""
    start = max((index for index, (statement, _) in enumerate(allotments) if not statement.is_letter), default=0)
    return [assigned for allotment in allotments[start:] for assigned in allotment.lines]


def line_totals(lines: Iterable[AssignedLine]) -> list[AssignedLine]:
    """Add up the lines that have the same pairing key. The sums are never stored."""
    totals: dict[str, AssignedLine] = {}
    for assigned in lines:
        if total := totals.get(assigned.line.key):
            shares = Counter(total.shares)
            shares.update(assigned.shares)
            totals[assigned.line.key] = _with_amounts(total, total.line.amount + assigned.line.amount, shares)
        else:
            totals[assigned.line.key] = assigned
    return list(totals.values())


def new_money_lines(year: YearPosition) -> list[AssignedLine]:
    """Return each line's allotment before recalls and transfers, which is its budget in a year without an act."""
    reversed_lines = (
        _with_amounts(assigned, -assigned.line.amount, {key: -satang for key, satang in assigned.shares.items()})
        for assigned in answered_lines(year)
    )
    return line_totals([*allotted_lines(year.allotments), *reversed_lines])


def answered_lines(year: YearPosition) -> Iterator[AssignedLine]:
    """Yield the lines of letters that are not new money, including those that a later file includes."""
    for statement, lines in year.allotments:
        if statement.is_letter:
            yield from (assigned for assigned in lines if assigned.line.meaning != LineMeaning.NEW)


def answered_amounts(year: YearPosition) -> Counter[int | None]:
    """Return the part of each allotment that is not new money. What restores more than was recalled is new money."""
    lines = list(answered_lines(year))
    amounts = amounts_by_activity(lines)
    amounts.subtract(+_amounts_meaning(lines, LineMeaning.ACTIVITY))
    return amounts


def inferred_minus_lines(year: YearPosition) -> list[tuple[LedgerStatement, StatementLine]]:
    """Return the minus lines whose meaning an upgrade has inferred, and that no planner has saved since."""
    letters = (allotment for allotment in year.allotments if allotment.statement.is_inferred)
    return [(letter, assigned.line) for letter, lines in letters for assigned in lines if assigned.line.amount < 0]


def amounts_by_activity(lines: Iterable[AssignedLine]) -> Counter[int | None]:
    """Add up the shares and the remainders of lines."""
    amounts: Counter[int | None] = Counter()
    for assigned in lines:
        amounts.update(assigned.shares)
        amounts[None] += assigned.remainder
    return amounts


def allotment_changes(allotments: Sequence[Allotment]) -> Iterator[AllotmentChange]:
    """Yield what each letter and file has changed, the earliest first."""
    totals: Counter[int | None] = Counter()
    for statement, lines in allotments:
        if statement.is_letter:
            for assigned in lines:
                meaning = LineMeaning(assigned.line.meaning or LineMeaning.NEW)
                amounts = amounts_by_activity([assigned])
                yield from (
                    AllotmentChange(statement, key, satang, meaning) for key, satang in amounts.items() if satang
                )
                totals.update(amounts)
        else:
            stated = amounts_by_activity(lines)
            changes = file_changes(totals, stated)
            yield from (AllotmentChange(statement, key, satang) for key, satang in changes.items() if satang)
            totals = stated


def file_changes(before: Counter[int | None], stated: Counter[int | None]) -> Counter[int | None]:
    """Return how a file's totals differ from those before it.

    An activity's total has not fallen if its money may be in a line that nobody has assigned yet. Likewise, unassigned
    money has fallen only if it has left the file.
    """
    changes = stated.copy()
    changes.subtract(before)
    unassigned = changes.pop(None, 0)
    for activity_id, satang in changes.items():
        if satang < 0 < unassigned:
            changes[activity_id] = min(0, satang + unassigned)
    falls = (-changes).total()
    changes[None] = min(0, stated.total() - before.total() + falls)
    return changes


def apply_letters(year: YearPosition) -> None:
    """Set the recalled money, the money that awaits a transfer, and the falls that lack a letter."""
    if not year.allotments:
        return
    answered = list(answered_lines(year))
    for activity_id, satang in (-_amounts_meaning(answered, LineMeaning.ACTIVITY)).items():
        (year.unassigned if activity_id is None else year.activities[activity_id]).recalled = satang
    year.pool.recalled = max(0, -_amounts_meaning(answered, LineMeaning.LEFTOVER).total())
    year.leftover = max(0, year.leftover - year.pool.recalled)
    _set_awaited_transfers(year, _amounts_meaning(answered, LineMeaning.FOLLOWS))
    if len(year.allotments) > 1 and not all(allotment.statement.is_letter for allotment in year.allotments):
        changes = allotment_changes(year.allotments)
        year.unexplained_falls = [change for change in changes if change.amount < 0 and change.meaning is None]
    year.undivided_recalls = [
        assigned for assigned in answered if assigned.line.meaning == LineMeaning.ACTIVITY and assigned.remainder < 0
    ]


def _set_awaited_transfers(year: YearPosition, following: Counter[int | None]) -> None:
    """Note what letters and files have taken or given beyond the recorded movements."""
    answered = answered_amounts(year)
    given: Counter[int | None] = Counter()
    for move in year.transfers:
        given[move.source_id] += move.amount
    for activity_id, money in year.activities.items():
        is_plain = activity_id not in answered and (money.allotted or 0) <= (money.budget or 0)
        if is_plain or money.allotted is None:
            continue
        taken = max(0, -following[activity_id])
        money.moved_away = max(0, taken - given[activity_id] - money.recorded_return)
        received = money.allotted - answered[activity_id] + max(0, following[activity_id])
        if not year.unassigned.budget:  # Otherwise an unassigned line may hold the budget.
            money.moved_in = max(0, received - (money.budget or 0) - given[activity_id])


def _amounts_meaning(lines: Iterable[AssignedLine], meaning: LineMeaning) -> Counter[int | None]:
    return amounts_by_activity(assigned for assigned in lines if assigned.line.meaning == meaning)


def _with_amounts(assigned: AssignedLine, amount: int, shares: dict[int, int]) -> AssignedLine:
    portions = {activity_id: Portion(satang) for activity_id, satang in shares.items()}
    return copy_assigned_line(assigned, portions, amount=amount)
