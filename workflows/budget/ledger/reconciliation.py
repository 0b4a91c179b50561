"""Reads an activity's dated figures from imported sheets, and reconciles them with its office's reports.

Both sources state totals to date, so they are never added. `contracts/committed.py` decides which figure counts. A
line of a sheet can belong to one activity, be a project's row, be shared by several projects, or be unassigned.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Final, NamedTuple

from saanphaen.workflows.budget.ledger.lines import AssignedLine, PlainLine, Portion
from saanphaen.workflows.budget.ledger.models import LedgerStatement, StatementLine
from saanphaen.workflows.plans.content.objects.name_matching import matching_key

_read_line_columns: Final = attrgetter(*PlainLine._fields)


class SpendingSheet(NamedTuple):
    """A spending statement with its stored lines."""

    statement: LedgerStatement
    lines: Sequence[AssignedLine]


class SheetVersion(NamedTuple):
    """The spending lines that count after a day of a statement."""

    day: dt.date
    statement: LedgerStatement
    lines: Sequence[AssignedLine]


class SpendingFigure(NamedTuple):
    """An activity's spending up to a day according to one source, in satang. None means not stated."""

    as_of: dt.date
    committed: int | None
    paid: int | None
    report_id: int | None = None  # None for an imported sheet
    # A figure from several lines keeps its oldest line's date. This is the later day on which another line changed.
    changed_on: dt.date | None = None

    @property
    def known_on(self) -> dt.date:
        """The first day on which the whole figure was true."""
        return self.changed_on or self.as_of

    @property
    def used(self) -> int:
        """The money that is paid or committed."""
        return (self.committed or 0) + (self.paid or 0)

    @property
    def is_stated(self) -> bool:
        """Whether the figure has an amount. An activity's part of a shared line may have none."""
        return self.paid is not None or self.committed is not None


@dataclass(slots=True)
class UnattributedSpending:
    """The spending of an imported line that belongs to no single activity."""

    line: AssignedLine
    committed: int | None
    paid: int | None


def known_sum(amounts: Iterable[int | None]) -> int | None:
    """Add up the known amounts. The sum is None if none is known."""
    known = [amount for amount in amounts if amount is not None]
    return sum(known) if known else None


def counted_lines(sheets: Sequence[SpendingSheet], *, until: dt.date = dt.date.max) -> list[AssignedLine]:
    """Return the spending lines that count on a day, each with its own date."""
    counted = []
    for day, _statement, lines in replay_sheets(sheets):
        if day > until:
            break
        counted = list(lines)
    return counted


def replay_sheets(sheets: Sequence[SpendingSheet]) -> Iterator[SheetVersion]:
    """Yield the lines that count after each day and statement. The order of entry decides only within a day."""
    updates = defaultdict(list)
    for statement, lines in sheets:
        for assigned in lines:
            dated = (
                assigned
                if assigned.line.as_of
                else copy_assigned_line(assigned, assigned.portions, as_of=statement.as_of)
            )
            updates[assigned.line.as_of or statement.as_of, statement].append(dated)
    counted: dict[str, AssignedLine] = {}
    for day, statement in sorted(updates, key=lambda source: (source[0], source[1].id)):
        lines = updates[day, statement]
        stated = {
            assigned.line.key: _with_known_payments(assigned, counted.get(assigned.line.key))
            for assigned in lines
            if _has_spending(assigned.line) or not statement.is_partial
        }
        kept = _kept_lines(counted, statement, lines) if counted.keys() - stated.keys() else ()
        counted = stated | {key: assigned for key, assigned in kept if key not in stated}
        yield SheetVersion(day, statement, list(counted.values()))


def _has_spending(line: StatementLine) -> bool:
    return line.paid is not None or line.committed is not None


def _kept_lines(
    earlier: Mapping[str, AssignedLine], statement: LedgerStatement, lines: Sequence[AssignedLine]
) -> Iterator[tuple[str, AssignedLine]]:
    """Yield the earlier lines that newer lines with other keys do not replace.

    A line with a new key may be an earlier one under another name, so it replaces the lines of its activities, and an
    unassigned line with its code or name. A sheet that covers all assigned activities also replaces the unassigned
    lines that it no longer lists. The lines of a complete statement never replace each other.

    A project's row and a line of one of its activities are different facts, so neither replaces the other.
    """
    listed = {assigned.line.key for assigned in lines}
    fresh = [assigned for assigned in lines if assigned.line.key not in earlier and _has_spending(assigned.line)]
    replaced = _activities_in(fresh)
    replaced_in_rows = _activities_in(assigned for assigned in fresh if not _is_sole(assigned))
    replaced_outside_rows = _activities_in(assigned for assigned in fresh if not assigned.is_project_row)
    known = _activities_in(earlier.values())
    covers_all = bool(known) and known <= _activities_in(lines)
    has_unassigned = not all(assigned.portions for assigned in earlier.values())
    names = {name for assigned in fresh for name in _names_of(assigned.line)} if has_unassigned else set()
    for key, assigned in earlier.items():
        is_sibling = assigned.line.statement_id == statement.id and not (statement.is_partial and assigned.portions)
        if is_sibling or key in listed:
            yield key, assigned
        elif assigned.is_project_row:
            if replaced_in_rows.isdisjoint(assigned.portions):
                yield key, assigned
        elif assigned.portions:
            if remaining := line_without_activities(
                assigned, replaced_outside_rows if _is_sole(assigned) else replaced
            ):
                yield key, remaining
        elif not covers_all and names.isdisjoint(_names_of(assigned.line)):
            yield key, assigned


def _is_sole(assigned: AssignedLine) -> bool:
    """Return whether a line belongs wholly to one activity."""
    return len(assigned.portions) == 1 and not assigned.remainder


def _activities_in(lines: Iterable[AssignedLine]) -> set[int]:
    return {activity_id for assigned in lines for activity_id in assigned.portions}


def _names_of(line: StatementLine) -> set[str]:
    return {line.code, matching_key(line.text)} - {""}


def line_without_activities(assigned: AssignedLine, activity_ids: Collection[int]) -> AssignedLine | None:
    """Return a line without the shares of some activities, unless nothing remains."""
    remaining = {key: part for key, part in assigned.portions.items() if key not in activity_ids}
    if len(remaining) == len(assigned.portions):
        return assigned
    if not remaining and not assigned.remainder:
        return None
    return copy_assigned_line(
        assigned,
        remaining,
        amount=assigned.remainder + sum(part.amount for part in remaining.values()),
        committed=known_sum(part.committed for part in remaining.values()),
        paid=known_sum(part.paid for part in remaining.values()),
    )


def _with_known_payments(assigned: AssignedLine, earlier: AssignedLine | None) -> AssignedLine:
    """Give a line that states no payments those of its earlier version."""
    line = assigned.line
    if line.paid is not None or earlier is None or earlier.line.paid is None:
        return assigned

    def unpaid(committed: int | None, paid: int | None) -> int | None:
        return max(0, committed - max(0, paid or 0)) if committed and line.includes_paid else committed

    payments = {key: part.paid for key, part in earlier.portions.items()}
    portions = {
        key: Portion(part.amount, unpaid(part.committed, payments.get(key)), payments.get(key))
        for key, part in assigned.portions.items()
    }
    return copy_assigned_line(
        assigned, portions, committed=unpaid(line.committed, earlier.line.paid), paid=earlier.line.paid
    )


def copy_assigned_line(assigned: AssignedLine, portions: Mapping[int, Portion], **changes: object) -> AssignedLine:
    """Return a changed copy of a line, which is never stored."""
    return assigned._replace(line=PlainLine(*_read_line_columns(assigned.line))._replace(**changes), portions=portions)


def imported_figures(
    lines: Sequence[AssignedLine], as_of: dt.date
) -> tuple[dict[int, SpendingFigure], list[UnattributedSpending]]:
    """Return a statement's figures by activity id, and each line's remaining spending.

    The spending of a shared line is never prorated. That of a project's row is in neither result.
    """
    figures: dict[int, SpendingFigure] = {}
    remainders = []
    for assigned in lines:
        line = assigned.line
        remainder = UnattributedSpending(assigned, line.committed, line.paid)
        remainders.append(remainder)
        if assigned.is_project_row:
            remainder.committed = None if line.committed is None else 0
            remainder.paid = None if line.paid is None else 0
            continue
        is_sole = _is_sole(assigned)
        for activity_id, portion in assigned.portions.items():
            committed = paid = None
            if remainder.committed is not None:
                committed = remainder.committed if is_sole else portion.committed
                remainder.committed -= committed or 0
            if remainder.paid is not None:
                paid = remainder.paid if is_sole else portion.paid
                remainder.paid -= paid or 0
            figure = SpendingFigure(line.as_of or as_of, committed, paid)
            figures[activity_id] = _add_figures(figures[activity_id], figure) if activity_id in figures else figure
    return figures, remainders


def imported_histories(versions: Iterable[SheetVersion]) -> defaultdict[int, dict[dt.date, SpendingFigure]]:
    """Return the sheets' figures by activity id and by the day on which they were first stated."""
    histories: defaultdict[int, dict[dt.date, SpendingFigure]] = defaultdict(dict)
    for day, _statement, lines in versions:
        for activity_id, figure in imported_figures(lines, day)[0].items():
            history = histories[activity_id]
            # A figure from several lines keeps its oldest line's date when a later sheet changes another line.
            if figure.as_of == day or figure not in history.values():
                history[day if figure.as_of in history else figure.as_of] = figure
    return histories


def sheet_figures(history: Mapping[dt.date, SpendingFigure], current: SpendingFigure | None) -> list[SpendingFigure]:
    """Return an activity's figures from sheets, oldest first and ending with the current one.

    There are none if the lines that count no longer state its spending.
    """
    if current is None or not current.is_stated:
        return []
    current_day = max((day for day, figure in history.items() if figure == current), default=current.as_of)
    by_day = {day: figure for day, figure in history.items() if day < current_day} | {current_day: current}
    return [figure._replace(changed_on=day) for day, figure in sorted(by_day.items()) if figure.is_stated]


def is_report_outdated(
    remainders: Sequence[UnattributedSpending],
    activity_id: int,
    reported: SpendingFigure,
    imported: SpendingFigure | None,
) -> bool:
    """Return whether a newer shared line shows that a reported contract has been paid since the report.

    Such a line does not state how much was paid for each activity.
    """
    if imported is None or imported.paid is not None or imported.as_of <= reported.as_of:
        return False
    shared = [remainder for remainder in remainders if activity_id in remainder.line.portions]
    if any(remainder.line.line.committed is None for remainder in shared):
        return False
    paid = sum(remainder.paid or 0 for remainder in shared)
    committed = sum(remainder.committed or 0 for remainder in shared)
    return paid + committed >= reported.used and committed < (reported.committed or 0)


def deduct_overlap(
    remainders: Sequence[UnattributedSpending],
    activity_id: int,
    counted: SpendingFigure,
    imported: SpendingFigure | None,
) -> None:
    """Subtract the spending that a report adds to an activity from the imported lines that may contain it.

    Those are the lines that the activity shares, or the unassigned lines if the sheet does not name the activity.
    """
    paid = (counted.paid or 0) - ((imported.paid or 0) if imported else 0)
    used = counted.used - (imported.used if imported else 0)
    for remainder in remainders:
        portion = remainder.line.portions.get(activity_id)
        is_shared = portion is not None and portion.paid is None
        if not (is_shared or (imported is None and remainder.line.remainder)):
            continue
        paid_overlap = max(0, min(paid, remainder.paid or 0))
        used_overlap = max(0, min(used, (remainder.paid or 0) + (remainder.committed or 0)))
        # The line's other payments are not for this contract.
        if is_shared and imported and imported.as_of <= counted.as_of:
            used_overlap = min(used_overlap, paid_overlap + (remainder.committed or 0))
        remainder.paid = (remainder.paid or 0) - paid_overlap
        remainder.committed = (remainder.committed or 0) - (used_overlap - paid_overlap)
        paid -= paid_overlap
        used -= used_overlap


def _add_figures(first: SpendingFigure, second: SpendingFigure) -> SpendingFigure:
    committed = known_sum((first.committed, second.committed))
    return SpendingFigure(min(first.as_of, second.as_of), committed, known_sum((first.paid, second.paid)))
