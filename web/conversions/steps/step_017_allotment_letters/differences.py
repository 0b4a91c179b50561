"""Infers the lines of letters from the differences between running totals, so that a year keeps its figures.

The newest minus lines become recalls until each activity has its returned money, and the others follow transfers. The
activity id None means the parts of lines that no activity has.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import NamedTuple

from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.balances.letters import amounts_by_activity, file_changes
from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.ledger.statements import NewLine
from saanphaen.workflows.budget.ledger.states import LineMeaning, StatementKind
from saanphaen.workflows.budget.ledger.typed.manual_entry import copy_line

_Totals = dict[str, Counter[int | None]]  # Satang by pairing key and activity id.


class Entry(NamedTuple):
    """A valid statement of totals. One that stays a total gets a letter only for what is not new money."""

    statement: LedgerStatement
    lines: Sequence[AssignedLine]
    stays_total: bool


@dataclass(slots=True)
class _Part:
    """What an entry has changed for one activity on one line."""

    entry: int  # The entry's index.
    key: str
    amount: int
    meaning: LineMeaning
    is_net: bool = True  # False for money that only changes lines within the activity.
    is_balancing: bool = False  # One of two parts that sum to zero, and keep a figure that no difference explains.


def infer_letters(entries: Sequence[Entry], former: YearPosition) -> Iterator[tuple[Entry, list[NewLine]]]:
    """Yield the entries that need a letter, each with the letter's lines. `entries` are in the order of their dates."""
    activities = _differences(entries)
    for activity_id in (*former.activities, None):
        _ActivityParts(activities[activity_id], entries, activity_id).keep_figures(former)
    letters: defaultdict[int, dict[tuple[str, LineMeaning, bool], Counter[int | None]]] = defaultdict(dict)
    for activity_id, parts in activities.items():
        for part in parts:
            is_in_total = part.meaning == LineMeaning.NEW and (part.amount > 0 or not part.is_net)
            if part.amount and (part.is_balancing or not (entries[part.entry].stays_total and is_in_total)):
                line = letters[part.entry].setdefault((part.key, part.meaning, part.amount < 0), Counter())
                line[activity_id] += part.amount
    known = {assigned.line.key: assigned for entry in entries for assigned in entry.lines}
    order = {key: position for position, key in enumerate(known)}
    for index, entry in enumerate(entries):
        if letters[index] or not entry.stays_total:
            lines = sorted(letters[index].items(), key=lambda item: order[item[0][0]])
            yield entry, [_new_line(known[key], meaning, amounts) for (key, meaning, _is_minus), amounts in lines]


def _new_line(known: AssignedLine, meaning: LineMeaning, amounts: Counter[int | None]) -> NewLine:
    """Return a line with its shares. One that was never assigned can still inherit them."""
    shares = {activity_id: satang for activity_id, satang in amounts.items() if activity_id is not None}
    is_settled = shares or known.portions or known.previous or known.version
    return replace(copy_line(known), amount=amounts.total(), meaning=meaning, shares=shares if is_settled else None)


def _totals(entries: Sequence[Entry]) -> list[_Totals]:
    """Return each entry's totals. Planners assigned only the latest, so a typed entry takes shares from the next."""
    totals = [{assigned.line.key: amounts_by_activity([assigned]) for assigned in entry.lines} for entry in entries]
    for index in reversed(range(len(entries) - 1)):
        own, following = totals[index], totals[index + 1]
        for key in () if entries[index].stays_total else own.keys() & following.keys():
            if own[key].total() == following[key].total():
                own[key] = following[key].copy()
            for activity_id, lacking in (following[key] - own[key]).items():
                if (assigned := min(lacking, own[key][None] - following[key][None])) > 0:
                    own[key].update({activity_id: assigned, None: -assigned})
    return totals


def _differences(entries: Sequence[Entry]) -> defaultdict[int | None, list[_Part]]:
    """Return each activity's parts, the earliest first. For now, every fall follows a transfer."""
    parts: defaultdict[int | None, list[_Part]] = defaultdict(list)
    for index, (before, after) in enumerate(pairwise([{}, *_totals(entries)])):
        net = file_changes(_sum(before), _sum(after))
        for key in {**after, **before}:
            changes = after.get(key, Counter()).copy()
            changes.subtract(before.get(key, Counter()))
            for activity_id, satang in changes.items():
                counted = min(max(satang, min(0, net[activity_id])), max(0, net[activity_id]))
                net[activity_id] -= counted
                parts[activity_id] += (
                    _Part(index, key, counted, LineMeaning.FOLLOWS if counted < 0 else LineMeaning.NEW),
                    _Part(index, key, satang - counted, LineMeaning.NEW, is_net=False),
                )
    return parts


def _sum(totals: _Totals) -> Counter[int | None]:
    amounts: Counter[int | None] = Counter()
    for of_line in totals.values():
        amounts.update(of_line)
    return amounts


class _ActivityParts:
    """Chooses the meanings of one activity's parts."""

    def __init__(self, parts: list[_Part], entries: Sequence[Entry], activity_id: int | None) -> None:
        self._parts = parts
        self._entries = entries
        self._activity_id = activity_id

    def keep_figures(self, former: YearPosition) -> None:
        """Change the meanings so that the activity keeps its returned money and its budget."""
        key = self._activity_id
        money = former.unassigned if key is None else former.activities[key]
        recalls = self._change(-1, LineMeaning.FOLLOWS, LineMeaning.ACTIVITY, money.recalled)
        self._balance(LineMeaning.ACTIVITY, recalls - money.recalled)
        given = sum(move.amount for move in former.transfers if key and move.source_id == key)
        received = sum(move.amount for move in former.transfers if key and move.target_id == key)
        new_money = (money.allotted or 0) - sum(part.amount for part in self._parts if part.meaning != LineMeaning.NEW)
        surplus = new_money + received - given - (money.budget or 0)
        if former.basis and former.basis.kind == StatementKind.ALLOTMENT:
            surplus -= self._change(1, LineMeaning.NEW, LineMeaning.FOLLOWS, min(surplus, received))
            surplus -= self._change(-1, LineMeaning.FOLLOWS, LineMeaning.NEW, surplus)
            self._balance(LineMeaning.FOLLOWS, surplus)
        elif key is not None:
            # A fall that no movement explains, and a rise beyond the budget, are a recall that was restored.
            taken = -sum(part.amount for part in self._parts if part.meaning == LineMeaning.FOLLOWS)
            restorable = min(taken - given - money.recorded_return, surplus - received)
            restored = self._change(1, LineMeaning.NEW, LineMeaning.ACTIVITY, restorable)
            self._change(-1, LineMeaning.FOLLOWS, LineMeaning.ACTIVITY, restored)

    def _change(self, sign: int, old: LineMeaning, new: LineMeaning, limit: int) -> int:
        """Give a new meaning to the newest parts of one sign, up to `limit` satang, and return how much changed."""
        changed = 0
        for part in sorted(self._parts, key=lambda part: -part.entry):
            satang = min(sign * part.amount, limit - changed)
            if satang > 0 and part.meaning == old and part.is_net and not part.is_balancing:
                part.amount -= sign * satang
                self._parts.append(replace(part, amount=sign * satang, meaning=new))
                changed += satang
        return changed

    def _balance(self, meaning: LineMeaning, satang: int) -> None:
        """Add an amount of one meaning to the last entry, together with the opposite amount of new money."""
        if satang:
            key = self._parts[-1].key if self._parts else self._entries[-1].lines[0].line.key
            part = _Part(len(self._entries) - 1, key, satang, meaning, is_balancing=True)
            self._parts += (part, replace(part, amount=-satang, meaning=LineMeaning.NEW))
