"""Separates a budget's lines from the headings and subtotals around them, and checks those subtotals.

Spreadsheets do not mark these rows, so their roles are inferred from wording, numbering, indentation and sums.
`TableGuesses` records such guesses, and the questions for the user, for the import preview.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import IntEnum
from itertools import accumulate
from typing import Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.imports.readers.budget_names import category_of, folded, units_named
from saanphaen.workflows.imports.readers.figures import RowCells
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.non_data_rows import names_part
from saanphaen.workflows.imports.readers.pipeline.flat_tables import are_mostly_sums
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.subtotals.model import AmountRow, Divider


class BudgetRowLevel(IntEnum):
    """The level that a row's wording suggests, from the top of the budget's structure down."""

    UNIT = 0
    PROGRAMME = 1
    PROJECT = 2
    ACTIVITY = 3
    CATEGORY = 4
    GROUP = 5
    SUBGROUP = 6
    ITEM = 7


# The patterns match text that `folded` has normalised.
_LEVELS: Final = (
    (BudgetRowLevel.PROGRAMME, re.compile("แผนงาน|ประเดน|ยุทธศาสตร")),
    (BudgetRowLevel.PROJECT, re.compile("โครงการ|ผลผลิต")),
    (BudgetRowLevel.ACTIVITY, re.compile("กิจกรรม")),
    (BudgetRowLevel.GROUP, re.compile("คาตอบแทนใชสอยและวัสดุ$|คาครุภัณฑทิดินและสิงกอสราง$")),
    (BudgetRowLevel.SUBGROUP, re.compile("คา(?:ครุภัณฑ|ทิดินและสิงกอสราง|ตอบแทน|ใชสอย|วัสดุ)$")),
)
_MAX_QUESTIONS: Final = 3
_MAX_DEPTH: Final = 12
_COLUMN_WIDTH: Final = 1_000  # The number of indents that one column counts for.


@dataclass(slots=True, kw_only=True, eq=False)
class OutlineEntry:
    """A row while its role is being decided. Its unit, project and category can come from the rows above it."""

    cells: RowCells
    text: str
    amounts: dict[int, int]  # satang by column
    level: BudgetRowLevel = BudgetRowLevel.ITEM
    number: str = ""
    indent: tuple[int, int] = (0, 0)  # The text's column and its indentation within the cell.
    unit: str = ""
    project: str = ""
    category: str = ""
    year: int | None = None
    role: RowRole | None = None
    parent: OutlineEntry | None = None
    children: list[OutlineEntry] = field(default_factory=list)
    children_total: int = 0  # The sum of the children's amounts.
    details: frozenset[str] = frozenset()  # The filled fields that describe a single line.
    other_amounts: Sequence[int | None] = ()  # Further amounts of the row, such as payments.
    may_be_subtotal: bool = True
    last_covered_row: int | None = None  # The last row covered by a subtotal that was detected by arithmetic.
    tolerance: int = 0  # The rounding error that the subtotal detection allowed.

    @property
    def amount(self) -> int:
        """The row's money in satang."""
        return sum(self.amounts.values())

    @property
    def style(self) -> tuple[object, ...]:
        """A key that is equal for rows of the same depth.

        Numbering takes precedence over wording, except for the budget's fixed headings.
        """
        shape = re.sub(r"\d+", "0", self.number)
        uses_numbering = shape and self.level in (BudgetRowLevel.PROJECT, BudgetRowLevel.ACTIVITY, BudgetRowLevel.ITEM)
        return self.indent, shape, None if uses_numbering else self.level


def budget_row_level(text: str) -> BudgetRowLevel:
    """Return the level that a row's text suggests."""
    if category_of(text):
        return BudgetRowLevel.CATEGORY
    name = folded(text[:100])
    if name.startswith(("จังหวัด", "กลุมจังหวัด")) and units_named(text):
        return BudgetRowLevel.UNIT
    return next((level for level, pattern in _LEVELS if pattern.match(name)), BudgetRowLevel.ITEM)


def assign_roles(entries: Sequence[OutlineEntry], guesses: TableGuesses, scale: int) -> None:
    """Decide which rows are lines, and give them the unit, project and category of their headings.

    The rows are first nested by wording and numbering. Any remaining subtotals are then found by adding up amounts.
    """
    rows = _nest_unless_flat(entries, guesses)
    if _mark_subtotals(entries, guesses, scale):
        rows = _nest_entries(entries)
    _mark_headings_with_amounts(rows, guesses)
    for entry in rows:
        only_groups_rows = bool(entry.children) and not entry.amounts
        entry.role = entry.role or (RowRole.HEADING if only_groups_rows else RowRole.DATA)
        _inherit_from_headings(entry)


def _mark_headings_with_amounts(rows: Sequence[OutlineEntry], guesses: TableGuesses) -> None:
    """Decide whether a row with an amount is the subtotal of the rows nested in it, and ask about a few doubts."""
    parents = [entry for entry in rows if entry.amounts and entry.children_total]
    # Rows of one style count as headings if at least half of them equal the sum of their children.
    votes = Counter((entry.style, entry.amount == entry.children_total) for entry in parents)
    for entry in (entry for entry in parents if entry.role is None):
        if _surely_contains(entry, entry.children[0]) or votes[entry.style, True] >= votes[entry.style, False]:
            entry.role = RowRole.HEADING
        elif votes[entry.style, False] <= _MAX_QUESTIONS:
            place = entry.cells.at
            options = (RowRole.DATA.value, RowRole.HEADING.value)
            cell = CellRef(place.sheet, place.row)
            guesses.ask("line_or_subtotal", Aspect.ROW, options[0], cell, subject=str(place.row), options=options)


def _inherit_from_headings(entry: OutlineEntry) -> None:
    """Give a row the unit, project and category of its parent, or its own text if it names one of them."""
    if parent := entry.parent:
        entry.unit = entry.unit or parent.unit
        entry.project = entry.project or parent.project
        entry.category = entry.category or parent.category
    if entry.level is BudgetRowLevel.UNIT:
        entry.unit = entry.text
    elif entry.level is BudgetRowLevel.CATEGORY:
        entry.category = entry.text
    elif entry.level is BudgetRowLevel.PROJECT and entry.role is RowRole.HEADING:
        entry.project = entry.text


def _nest_unless_flat(entries: Sequence[OutlineEntry], guesses: TableGuesses) -> list[OutlineEntry]:
    """Nest the rows, but make each record of a flat table a line unless the amounts confirm the nesting."""
    rows = _nest_entries(entries)
    records = [entry for entry in rows if entry.cells.is_record and entry.role is None]
    groups = (
        (entry.amount if entry.amounts else entry.children_total, [child.amount for child in entry.children])
        for entry in records
    )
    if not any(entry.children for entry in records) or (not guesses.table.is_literal and are_mostly_sums(groups)):
        return rows
    for entry in records:
        entry.role = RowRole.DATA
    return _nest_entries(entries)


def _mark_subtotals(entries: Sequence[OutlineEntry], guesses: TableGuesses, scale: int) -> bool:
    """Mark the subtotals that the nesting does not explain, and return whether there are any."""
    rows: list[AmountRow | Divider] = []
    bold_rows = guesses.table.sheet.bold_rows
    for entry in entries:
        row_number = entry.cells.at.row
        is_parent = bool(entry.children) and entry.role is not RowRole.DATA
        if entry.role in (RowRole.TOTAL, RowRole.HEADING) or (is_parent and entry.amount in (0, entry.children_total)):
            rows.append(Divider(entry.amount))
        elif entry.amount > 0 and entry.role is not RowRole.NOTE:
            row = AmountRow(
                row=row_number,
                amount=entry.amount,
                other_amounts=entry.other_amounts,
                name=entry.text,
                number=entry.number,
                is_bold=row_number in bold_rows,
                indent=max(entry.indent[0], 0) * _COLUMN_WIDTH + entry.indent[1],
                level=entry.level,
                details=entry.details,
                may_be_subtotal=entry.may_be_subtotal and not guesses.chosen_role(row_number),
                is_heading=is_parent,
            )
            rows.append(row)
    subtotals = guesses.subtotals(rows, scale)
    by_row = {entry.cells.at.row: entry for entry in entries}
    count = sum(isinstance(row, AmountRow) for row in rows)
    for subtotal in subtotals:
        entry = by_row[subtotal.head.row]
        if subtotal.is_below or (subtotal.size == count and subtotal.has_groups and not entry.number):
            entry.role = RowRole.TOTAL
        else:
            entry.role = RowRole.HEADING
            entry.last_covered_row = max(item.row for item in subtotal.items())
        entry.tolerance = subtotal.rounding_difference
    return bool(subtotals)


def _nest_entries(entries: Sequence[OutlineEntry]) -> list[OutlineEntry]:
    """Return the rows other than totals, each linked to its parent and children."""
    for entry in entries:
        entry.parent = None
        entry.children = []
        entry.children_total = 0
    rows = [entry for entry in entries if entry.role is not RowRole.TOTAL]
    path: list[OutlineEntry] = []
    for row in rows:
        fixed_depth = 0  # A subtotal detected by arithmetic contains exactly the rows down to `last_covered_row`.
        for depth, linked_row in enumerate(path):
            if linked_row.last_covered_row and linked_row.last_covered_row < row.cells.at.row:
                del path[depth:]
            elif linked_row.last_covered_row:
                fixed_depth = depth + 1
        style = row.style
        same_style_depths = (depth for depth in range(fixed_depth, len(path)) if path[depth].style == style)
        del path[next(same_style_depths, max(fixed_depth, _MAX_DEPTH)) :]
        while len(path) > fixed_depth and not _may_contain(path[-1], row):
            path.pop()
        if path:
            row.parent = path[-1]
            row.parent.children.append(row)
            row.parent.children_total += row.amount
        path.append(row)
    for linked_row in reversed(rows):
        linked_row.children_total = sum(
            child.amount if child.amounts else child.children_total for child in linked_row.children
        )
    return rows


def _may_contain(above: OutlineEntry, row: OutlineEntry) -> bool:
    """Return whether `row` can be a child of the earlier row `above`."""
    if above.role is RowRole.DATA or row.level is BudgetRowLevel.UNIT or (above.unit and above.unit != row.unit):
        return False
    if above.project and above.project != row.project and above.project.endswith(above.text):
        return False
    if _surely_contains(above, row):
        return True
    if above.amounts and above.children_total == above.amount:
        return False
    is_numbered_deeper = bool(row.number) and above.level is row.level and not above.number.startswith("(")
    is_detail = bool(above.number) and not row.number and above.level <= row.level
    return above.level < row.level or is_numbered_deeper or is_detail or above.indent < row.indent


def _surely_contains(above: OutlineEntry, row: OutlineEntry) -> bool:
    """Return whether the role, indent, numbering or level shows that `row` is a child of `above`."""
    if above.role is RowRole.HEADING or above.level is BudgetRowLevel.UNIT or above.indent[0] < row.indent[0]:
        return True
    if above.number and row.number.lstrip("(").startswith(f"{above.number.strip('().')}.") and above.style != row.style:
        return True
    if above.level in (BudgetRowLevel.PROJECT, BudgetRowLevel.ACTIVITY):
        return row.level is BudgetRowLevel.CATEGORY
    return above.level < row.level or (
        above.level is BudgetRowLevel.CATEGORY and row.level in (BudgetRowLevel.PROJECT, BudgetRowLevel.ACTIVITY)
    )


def subtotal_checks(
    entries: Sequence[OutlineEntry], rounding: int, earlier_tables_total: int
) -> Iterator[tuple[OutlineEntry, Check]]:
    """Compare each stated sum with its lines.

    A total row can cover the lines from any heading or total above it, the lines below it, one category, or also the
    earlier tables. `rounding` is the error in satang that one rounded amount can have.
    """
    running_totals = [0, *accumulate(entry.amount if entry.role is RowRole.DATA else 0 for entry in entries)]
    # The running totals at which a section begins or ends.
    edges = {0, -earlier_tables_total, running_totals[-1]}
    groups = Counter[tuple[str, object]]()
    for index, entry in enumerate(entries):
        if entry.role is not RowRole.DATA or (entry.unit, entry.project) != (
            entries[index - 1].unit,
            entries[index - 1].project,
        ):
            edges.add(running_totals[index])
        if entry.role is RowRole.DATA:
            groups.update({(entry.unit, entry.category): entry.amount, (entry.unit, entry.year): entry.amount})
    last_index = {total: index for index, total in enumerate(running_totals)}
    by_group = set(groups.values())
    start = 0
    for index, entry in enumerate(entries):
        stated = entry.amount
        running_total = running_totals[index]
        if entry.role is RowRole.DATA or not entry.amounts:
            continue
        if entry.role is RowRole.HEADING:
            computed = entry.children_total
            count = len(entry.children)
        else:
            # The total of a named part needs no edge after its lines, because the next line may stand alone.
            lines_below = last_index.get(running_total + stated, 0) - index - 1  # They include lines of 0 baht.
            fits = running_total - stated in edges or running_total + stated in edges or stated in by_group
            fits = fits or (lines_below > 1 and names_part(entry.text))
            nearest = min(
                (running_total - start or running_totals[-1], running_totals[-1]), key=lambda total: abs(total - stated)
            )
            computed = stated if fits else nearest
            count = len(entries)
            start = running_total
        yield (
            entry,
            Check(
                kind=CheckKind.MONEY,
                source=CellRef(entry.cells.at.sheet, entry.cells.at.row, max(entry.amounts)),
                stated=to_baht(stated),
                read=to_baht(computed),
                tolerance=to_baht(max(rounding * count, entry.tolerance)),
            ),
        )
