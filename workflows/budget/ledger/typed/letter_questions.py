"""Says what a planner is asked about a line of an allotment letter, on the entry form and in a file's preview."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.balances.letters import (
    allotted_lines,
    amounts_by_activity,
    answered_lines,
    line_totals,
)
from saanphaen.workflows.budget.ledger.statements import NewLine, pairing_keys
from saanphaen.workflows.budget.ledger.states import LineMeaning, StatementKind
from saanphaen.workflows.budget.ledger.typed.manual_entry import copy_line

MINUS_MEANINGS: Final = (LineMeaning.ACTIVITY, LineMeaning.LEFTOVER, LineMeaning.FOLLOWS)


class PlusLines:
    """What the plus lines of a year's next letter can mean besides new money."""

    def __init__(self, year: YearPosition) -> None:
        self._year = year
        self._is_without_act = year.basis is not None and year.basis.kind == StatementKind.ALLOTMENT
        self._recalled: Counter[tuple[str, str | None]] = Counter()  # by pairing key and meaning
        for assigned in answered_lines(year):
            self._recalled[assigned.line.key, assigned.line.meaning] -= assigned.line.amount
        following = (assigned for assigned in answered_lines(year) if assigned.line.meaning == LineMeaning.FOLLOWS)
        self._unfollowed: Counter[int | None] = Counter()  # What transfers have given, and letters have not.
        self._unfollowed.subtract(amounts_by_activity(following))
        for move in year.transfers:
            self._unfollowed.update({move.target_id: move.amount})
            self._unfollowed.subtract({move.source_id: move.amount})

    def meanings(self, key: str) -> list[LineMeaning]:
        """Return the possible meanings of a plus line with this pairing key, starting with new money."""
        is_possible = {
            LineMeaning.NEW: True,
            LineMeaning.ACTIVITY: self._recalled[key, LineMeaning.ACTIVITY] > 0,
            LineMeaning.LEFTOVER: self._year.pool.recalled > 0,
            LineMeaning.FOLLOWS: True,
        }
        return [meaning for meaning in LineMeaning if is_possible[meaning]]

    def is_doubtful(self, key: str, amount: int, activity_ids: Collection[int], *, beside_move: bool = False) -> bool:
        """Return whether the planner must say what a plus line means, because it may well not be new money.

        `beside_move` says that a minus line of the same letter follows a transfer.
        """
        has_recall = any(self._recalled[key, meaning] > 0 for meaning in (LineMeaning.ACTIVITY, LineMeaning.LEFTOVER))
        if self._is_without_act:
            receivers = activity_ids or self._year.activities  # An unassigned line can be anybody's.
            return has_recall or beside_move or any(self._unfollowed[activity_id] > 0 for activity_id in receivers)
        positions = [self._year.activities[activity_id] for activity_id in activity_ids]
        unallotted = sum(
            (money.budget or 0) + money.released - (money.allotted or 0) - money.recalled for money in positions
        )
        return has_recall and amount > unallotted - self._recalled[key, LineMeaning.LEFTOVER]


class FileChange(NamedTuple):
    """A total that a file changes, as a line of the letter that explains it."""

    line: NewLine
    meanings: Sequence[LineMeaning]
    needs_answer: bool  # False for a rise that is new money, unless a fall in the same file follows a transfer.


def changes_to_explain(year: YearPosition, lines: Sequence[NewLine], as_of: dt.date) -> list[FileChange]:
    """Return the totals that a file of one day lowers, followed by those whose rise may not be new money."""
    earlier = [
        allotment
        for allotment in year.allotments
        if allotment.statement.as_of < as_of or (allotment.statement.is_letter and allotment.statement.as_of == as_of)
    ]
    totals = {total.line.key: total for total in line_totals(allotted_lines(earlier))}
    changes = {key: replace(copy_line(total), amount=-total.line.amount, shares=None) for key, total in totals.items()}
    for line, key in zip(lines, pairing_keys(lines), strict=True) if earlier else ():
        changes[key] = replace(line, key=key, amount=line.amount + (changes[key].amount if key in changes else 0))
    falls = [FileChange(line, MINUS_MEANINGS, needs_answer=True) for line in changes.values() if line.amount < 0]
    plus = PlusLines(year)
    rises = []
    for key, line in changes.items():
        activity_ids = totals[key].portions if key in totals else ()
        if line.amount > 0 and plus.is_doubtful(key, line.amount, activity_ids, beside_move=bool(falls)):
            rises.append(FileChange(line, plus.meanings(key), plus.is_doubtful(key, line.amount, activity_ids)))
    return [*falls, *rises]


def earliest_letter_day(year: YearPosition, as_of: dt.date) -> dt.date | None:
    """Return the first day of a letter that can explain a file, which is the day after the file before it."""
    days = [file.as_of for file, _lines in year.allotments if not file.is_letter and file.as_of < as_of]
    return days[-1] + dt.timedelta(days=1) if days else None
