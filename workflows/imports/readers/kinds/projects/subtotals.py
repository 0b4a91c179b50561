"""Finds the subtotals in a project list.

A row that adds up other rows is their group heading, their total or the project to which they belong. An entry is one
classified row, and a record is a first row (`head`) with the rows that continue it.

A subtotal names the set of its projects. If only that row has a number or an office, or its parts are called
activities, it is the project itself.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, OF_TAMBON, PLACE, unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.layout import Layout
from saanphaen.workflows.imports.readers.kinds.projects.record_starts import is_sub_item, mark_breakdowns
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import (
    PROJECT_PREFIX,
    ClassifiedRow,
    office_or_district,
)
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.subtotals.finder import may_have_subtotals
from saanphaen.workflows.imports.readers.subtotals.model import AmountRow, Divider, SubtotalNode
from saanphaen.workflows.imports.readers.subtotals.wording import Rank, rank_of

_DETAIL_FIELDS: Final = frozenset(
    {
        headings.OFFICE,
        PLACE,
        OF_DISTRICT,
        OF_TAMBON,
        headings.SOURCE,
        headings.ASKED_FUNDER,
        headings.INDICATOR,
        *headings.BRIEF_FIELDS,
    }
)

RecordsByRow = Mapping[int, Sequence[ClassifiedRow]]
"""The rows of each record, by its first row."""


def mark_subtotals(entries: Sequence[ClassifiedRow], layout: Layout, checks: list[Check]) -> list[ReaderFinding]:
    """Change the roles of the rows that add up others, record their checks, and return what to report."""
    mark_breakdowns([entry for entry in entries if entry.role is RowRole.DATA and not entry.cells.is_record])
    records = list(_records(entries))
    scale = max((entry.scale for entry in entries), default=1)
    if not may_have_subtotals([amount for amount in map(_amount, records) if amount > 0], scale):
        return []
    records_by_row = {record[0].cells.at.row: record for record in records}
    rows = [row for record in records if (row := _to_search_row(record, layout))]
    count = sum(isinstance(row, AmountRow) for row in rows)
    findings = []
    for subtotal in layout.guesses.subtotals(rows, scale):
        record = records_by_row[subtotal.head.row]
        head = record[0]
        if head.is_activity:
            for part in subtotal.parts:
                records_by_row[part.head.row][0].is_activity = records_by_row[part.head.row][0].is_breakdown = True
        elif _is_project(subtotal, records_by_row):
            for part in subtotal.parts:
                records_by_row[part.head.row][0].is_activity = True
        else:
            is_total = subtotal.is_below or (subtotal.size == count and subtotal.has_groups)
            findings += _mark_total_or_heading(subtotal, records_by_row, is_total=is_total)
            checks.append(_check(subtotal, head, is_partial=subtotal.size < count))
    return findings


def _records(entries: Sequence[ClassifiedRow]) -> Iterator[list[ClassifiedRow]]:
    """Yield each heading, each total, and each row that may be a project with its further lines and activities."""
    record: list[ClassifiedRow] = []
    has_amount = False
    for entry in entries:
        if entry.role is RowRole.DATA:
            if not record or not _continues(entry, record[0], has_amount=has_amount):
                if record:
                    yield record
                record = []
                has_amount = False
            record.append(entry)
            has_amount = has_amount or bool(entry.money.amount)
        elif entry.role is RowRole.TOTAL or entry.group:
            if record:
                yield record
            yield [entry]
            record = []
    if record:
        yield record


def _continues(entry: ClassifiedRow, head: ClassifiedRow, *, has_amount: bool) -> bool:
    if entry.is_breakdown or is_sub_item(entry, head):
        return True
    if entry.number or entry.cells.is_record:
        return False
    if not entry.money.amount:
        return entry.is_wrapped or not (has_amount and PROJECT_PREFIX.match(entry.name))
    return not has_amount and not PROJECT_PREFIX.match(entry.name) and bool(head.number or not entry.name)


def _money_rows(record: Sequence[ClassifiedRow]) -> Sequence[ClassifiedRow]:
    """Return the rows that make up a project's money. Bare amounts are a total, or more money for the project above."""
    head = record[0]
    if head.role is not RowRole.DATA or not (head.number or head.name or head.own_texts):
        return ()
    return [head] if head.money.amount else [entry for entry in record if entry.money.amount and not entry.is_breakdown]


def _amount(record: Sequence[ClassifiedRow]) -> int:
    return sum(entry.money.amount for entry in _money_rows(record))


def _to_search_row(record: Sequence[ClassifiedRow], layout: Layout) -> AmountRow | Divider | None:
    """Convert a record to a row for the subtotal search, or return None if it plays no part."""
    head = record[0]
    rows_with_money = _money_rows(record)
    if not rows_with_money:
        return Divider(head.money.amount) if head.money.amount or head.role is not RowRole.DATA else None
    if _amount(record) <= 0:
        return None
    row_number = head.cells.at.row
    name = format_cell_value(head.cells.values.get(layout.name))
    return AmountRow(
        row=row_number,
        amount=_amount(record),
        other_amounts=[
            sum(entry.money.years.get(year) or 0 for entry in rows_with_money) or None
            for year in layout.year_by_money_column.values()
            if year
        ],
        name=head.name,
        number=head.number or "",
        is_bold=row_number in layout.guesses.table.sheet.bold_rows,
        indent=(len(name) - len(name.lstrip())) // 2,
        details=_DETAIL_FIELDS.intersection(field for entry in record for field in entry.texts),
        may_be_subtotal=bool(head.name)
        and sum(bool(entry.money.amount) for entry in record) == 1
        and not layout.guesses.chosen_role(row_number),
    )


def _is_project(subtotal: SubtotalNode, records_by_row: RecordsByRow) -> bool:
    """Return whether a subtotal row is itself a project.

    It is one if its parts are named as activities, or if they lack its number or details.
    """
    row = subtotal.head
    parts = [part.head for part in subtotal.parts]
    if subtotal.is_below:
        return False
    # Ranks come from a name's first word, and increase from groups through projects to activities.
    if Rank.GROUP < rank_of(row.name) < Rank.MAIN_ACTIVITY <= min(rank_of(part.name) for part in parts):
        return True
    if any(part.number for part in parts):
        return False
    if not row.details and all(PROJECT_PREFIX.match(records_by_row[part.row][0].name) for part in parts):
        return False
    return bool(row.number) or all(row.details > part.details for part in parts)


def _mark_total_or_heading(
    subtotal: SubtotalNode, records_by_row: RecordsByRow, *, is_total: bool
) -> list[ReaderFinding]:
    """Mark a row, with the continuation lines of its name, as a total or as the heading of its parts."""
    head, *rest = records_by_row[subtotal.head.row]
    subtotal_rows = [head, *(entry for entry in rest if entry.is_wrapped or not PROJECT_PREFIX.match(entry.name))]
    name = " ".join(filter(None, (entry.name for entry in subtotal_rows)))
    for entry in subtotal_rows:
        entry.role = RowRole.TOTAL if is_total else RowRole.HEADING
        entry.is_subtotal = True
    if is_total:
        return []
    head.group = office_or_district(name) or headings.parse_group_heading(name) or (headings.SET, name)
    for item in subtotal.items():
        records_by_row[item.row][0].subtotal_groups[head.group[0]] = head.group[1]
    return [unused_row(head.cells.at, [name], Code.HEADING_GUESSED)]


def _check(subtotal: SubtotalNode, head: ClassifiedRow, *, is_partial: bool) -> Check:
    position = head.cells.at
    return Check(
        kind=CheckKind.MONEY,
        source=CellRef(
            position.sheet,
            position.row,
            max(head.layout.year_by_money_column.keys() & head.cells.texts.keys(), default=None),
        ),
        stated=to_baht(subtotal.head.amount),
        read=to_baht(sum(part.head.amount for part in subtotal.parts)),
        tolerance=to_baht(subtotal.rounding_difference),
        is_partial=is_partial,
    )
