"""Reads an activity's spending from imported sheets and from its office's reports, and decides which figure counts.

Both sources state totals to date, so one replaces the other. They are never added. Committed money is under contract
but not yet paid. A line of a sheet can belong to one activity, be shared by several, or be unassigned.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.lines import AssignedLine
from workflows.budget.ledger.models import ReportedSpending


class SpendingFigure(NamedTuple):
    """An activity's spending up to a day according to one source, in satang. None means not stated."""

    as_of: dt.date
    committed: int | None
    paid: int | None
    report_id: int | None = None  # None for an imported sheet
    reported_contract: int | None = None

    @property
    def used(self) -> int:
        """The money that is paid or committed."""
        return (self.committed or 0) + (self.paid or 0)

    @property
    def contracted(self) -> int | None:
        """The value of the contracts, including their paid part. A sheet shows it only while some of it is unpaid."""
        return self.used if self.committed else self.reported_contract


class Disagreement(NamedTuple):
    """Two figures for an activity that cannot both be right."""

    reported: SpendingFigure
    imported: SpendingFigure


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


def reported_figures(session: Session, year_ids: Collection[int]) -> dict[int, dict[int, list[SpendingFigure]]]:
    """Return the figures of the reports in force by year and activity id, oldest first, with one query."""
    query = select(ReportedSpending.__table__).where(ReportedSpending.year_id.in_(year_ids))
    rows = session.execute(query.order_by(ReportedSpending.as_of, ReportedSpending.report_id)).all()
    withdrawn = {(row.report_id, row.activity_id) for row in rows if row.is_withdrawal}
    figures: dict[int, dict[int, list[SpendingFigure]]] = {year_id: {} for year_id in year_ids}
    for row in rows:
        if (row.report_id, row.activity_id) not in withdrawn:
            figure = SpendingFigure(
                row.as_of, max(0, row.contracted - row.paid), row.paid, row.report_id, row.contracted
            )
            figures[row.year_id].setdefault(row.activity_id, []).append(figure)
    return figures


def imported_figures(
    lines: Sequence[AssignedLine], as_of: dt.date
) -> tuple[dict[int, SpendingFigure], list[UnattributedSpending]]:
    """Return a statement's figures by activity id, and each line's remaining spending.

    The spending of a shared line is never prorated.
    """
    figures: dict[int, SpendingFigure] = {}
    remainders = []
    for assigned in lines:
        line = assigned.line
        remainder = UnattributedSpending(assigned, line.committed, line.paid)
        is_sole = len(assigned.portions) == 1 and not assigned.remainder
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
        remainders.append(remainder)
    return figures, remainders


def reconcile(reported: SpendingFigure, imported: SpendingFigure | None) -> SpendingFigure:
    """Return the newer figure, or the report if both have the same date. The report fills the gaps of a newer sheet."""
    if imported is None or imported.as_of <= reported.as_of or (imported.paid is None and imported.committed is None):
        return reported
    paid = reported.paid if imported.paid is None else imported.paid
    committed = max(0, reported.used - (paid or 0)) if imported.committed is None else imported.committed
    is_paid_in_full = paid == reported.contracted
    return SpendingFigure(imported.as_of, committed, paid, reported_contract=paid if is_paid_in_full else None)


def figures_disagree(reported: SpendingFigure, imported: SpendingFigure, *, has_lapsed: bool) -> bool:
    """Return whether two figures differ on the same day, or the newer total is lower.

    After a lapse only payments are compared, because a lapse ends a commitment.
    """
    if imported.paid is None:
        return False
    differences = [(reported.paid or 0) - imported.paid]
    if imported.committed is not None and not has_lapsed:
        differences.append(reported.used - imported.used)
    if reported.as_of == imported.as_of:
        return any(differences)
    return min(differences) < 0 if reported.as_of > imported.as_of else max(differences) > 0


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
