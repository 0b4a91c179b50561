"""Finds answers to a data request that their series' history makes unlikely.

These are sudden jumps, unexpected negative numbers, percentages above 100, and parts that exceed their total. The
sender must confirm them.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.models import SeriesValue, is_current
from saanphaen.workflows.data.observations import Changes, RecordingOutcome
from saanphaen.workflows.data.periods import PeriodKind, last_day, period_containing
from saanphaen.workflows.plans.data_requests.answers import AnswerNote, GridReply, NoteKind
from saanphaen.workflows.plans.data_requests.grid import GridRow

_PERCENT: Final = re.compile(r"ร้อยละ|เปอร์เซ็นต์|%|per ?cent", re.IGNORECASE)
_HUNDRED: Final = 100
_RELATIVE_TOLERANCE: Final = Decimal("0.001")
_Numbers = Mapping[str, dict[str, Decimal]]  # by row code and period


def unusual_answers(
    session: Session, rows: Sequence[GridRow], reply: GridReply, changes: Changes
) -> dict[str, AnswerNote]:
    """Return one reason for each unusual cell. `changes` is the preview of the reply's observations."""
    stored = _stored_numbers(session, rows)
    new: _Numbers = defaultdict(dict)
    by_cell = dict(zip(reply.answers, changes.items, strict=True))
    notes: dict[str, AnswerNote] = {}
    for row in rows:
        history = stored[row.code].values()
        low = min(history, default=Decimal())
        high = max(history, default=Decimal())
        for period, key in row.cells.items():
            change = by_cell.get(key)
            if (
                change is None
                or change.outcome is RecordingOutcome.UNCHANGED
                or (number := change.observation.number) is None
            ):
                continue
            new[row.code][period] = number
            if number < 0 <= low:
                notes[key] = AnswerNote(NoteKind.NEGATIVE)
            elif change.jump_from is not None:
                notes[key] = AnswerNote(NoteKind.JUMP, change.jump_from)
            elif high <= _HUNDRED < number and _PERCENT.search(row.measure.unit or row.measure.name):
                notes[key] = AnswerNote(NoteKind.OVER_100)
    for group in _group_totals_with_parts(rows):
        for key, note in _exceeded_totals(group, stored, new):
            notes.setdefault(key, note)
    return {key: notes[key] for key in reply.answers if key in notes}


def _stored_numbers(session: Session, rows: Sequence[GridRow]) -> _Numbers:
    codes = {row.series.id: row.code for row in rows if row.series}
    numbers: _Numbers = defaultdict(dict)
    query = select(SeriesValue.series_id, SeriesValue.period, SeriesValue.number).where(
        SeriesValue.series_id.in_(codes), is_current()
    )
    for series_id, period, number in session.execute(query):
        if number is not None:
            numbers[codes[series_id]][period] = number
    return numbers


def _group_totals_with_parts(rows: Sequence[GridRow]) -> list[list[GridRow]]:
    """Return the sets of rows that may consist of one total and its parts."""
    groups: dict[tuple[object, ...], list[GridRow]] = defaultdict(list)
    for row in rows:
        if (series := row.series) is None:
            continue
        location = (series.area, series.place, series.within)
        dimensions = frozenset(series.dimensions.items())
        keys: list[tuple[object, ...]] = [("all", row.kind), ("periods", location, dimensions)]
        keys += [("areas", row.kind, area, dimensions) for area in (series.area, series.within) if area]
        keys += [
            ("dimension", row.kind, location, dimension[0], dimensions - {dimension})
            for dimension in series.dimensions.items()
        ]
        for key in keys:
            groups[row.measure.id, key].append(row)
    return [group for group in groups.values() if len(group) > 1]


def _exceeded_totals(group: Sequence[GridRow], stored: _Numbers, new: _Numbers) -> Iterator[tuple[str, AnswerNote]]:
    """Yield a note for each total that its parts exceed: on the total's cell if new, else on the new parts.

    An excess of up to 0.1% is accepted.
    """
    kinds = {row.kind for row in group}
    kind = next(period_kind for period_kind in PeriodKind if period_kind in kinds)
    before = _by_period(group, stored, kind)
    # Only periods with a total and at least two parts are compared.
    sums = {period: sum(cells.values(), Decimal()) for period, cells in before.items() if len(cells) - 1 > 1}
    total = next((row for row in group if row.kind == kind and _is_total(row, stored[row.code], sums)), None)
    if total is None:
        return
    for period, cells in _by_period(group, new, kind).items():
        parts = before[period] | cells
        key = total.key(period)
        whole = parts.pop(key, None)
        added = sum(parts.values(), Decimal())
        if whole is not None and parts and added - whole > abs(whole) * _RELATIVE_TOLERANCE:
            flagged_keys = [key] if key in cells else list(cells)
            for flagged_key in flagged_keys:
                yield flagged_key, AnswerNote(NoteKind.PARTS, added)


def _is_total(row: GridRow, numbers: Mapping[str, Decimal], sums: Mapping[str, Decimal]) -> bool:
    """Return whether the other rows add up to this row in at least half of the periods.

    `sums` includes the row itself.
    """
    if row.series is None or not (row.series.is_total or row.series.area == row.measure.catalogue):
        return False
    matches = [
        abs(sums[period] - 2 * number) <= number * _RELATIVE_TOLERANCE
        for period, number in numbers.items()
        if number and period in sums
    ]
    return 2 * sum(matches) >= len(matches) > 0


def _by_period(group: Sequence[GridRow], numbers: _Numbers, kind: str) -> dict[str, dict[str, Decimal]]:
    """Return the numbers by the period of this kind in which they fall, and by cell key."""
    numbers_by_period: dict[str, dict[str, Decimal]] = defaultdict(dict)
    for row in group:
        for period, number in numbers[row.code].items():
            outer = period if row.kind == kind else period_containing(last_day(period, row.kind), kind)
            numbers_by_period[outer][row.key(period)] = number
    return numbers_by_period
