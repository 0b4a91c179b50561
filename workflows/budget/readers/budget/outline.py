"""Separates a budget's lines from the headings and subtotals around them, and checks those subtotals."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import IntEnum
from itertools import accumulate
from typing import Final

from workflows.core.money import to_baht
from workflows.imports.readers.figures import Cells
from workflows.imports.readers.interpretation.choices import Aspect, CellRef
from workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from workflows.imports.readers.subtotals.model import AmountRow, Divider
from workflows.imports.readers.vocabulary.budget_names import category_of, folded, units_named
from workflows.plans.content.project_reader.suggested_choices import Proposals


class Level(IntEnum):
    """What a row's words make it, from the top of the budget's structure down."""

    UNIT = 0
    PROGRAMME = 1
    PROJECT = 2
    ACTIVITY = 3
    CATEGORY = 4
    GROUP = 5
    SUBGROUP = 6
    ITEM = 7


_LEVELS: Final = (
    (Level.PROGRAMME, re.compile("แผนงาน|ประเดน|ยุทธศาสตร")),
    (Level.PROJECT, re.compile("โครงการ|ผลผลิต")),
    (Level.ACTIVITY, re.compile("กิจกรรม")),
    (Level.GROUP, re.compile("คาตอบแทนใชสอยและวัสดุ$|คาครุภัณฑทิดินและสิงกอสราง$")),
    (Level.SUBGROUP, re.compile("คา(?:ครุภัณฑ|ทิดินและสิงกอสราง|ตอบแทน|ใชสอย|วัสดุ)$")),
)  # as `folded` spells them
_MOST_QUESTIONS: Final = 3
_DEEPEST: Final = 12
_COLUMN_WIDTH: Final = 1_000  # in indents


@dataclass(slots=True, kw_only=True, eq=False)
class Entry:
    """A row while its role is being decided. Its unit, project and category can come from the rows above it."""

    cells: Cells
    text: str
    amounts: dict[int, int]  # satang by column
    level: Level = Level.ITEM
    number: str = ""
    indent: tuple[int, int] = (0, 0)  # the column of its text, and the spaces before it
    unit: str = ""
    project: str = ""
    category: str = ""
    year: int | None = None
    role: RowRole | None = None
    parent: Entry | None = None
    children: list[Entry] = field(default_factory=list)
    below: int = 0  # the sum of its children
    details: frozenset[str] = frozenset()  # which of the fields that describe one line are filled
    other_amounts: Sequence[int | None] = ()  # such as its payments
    may_be_subtotal: bool = True
    last_part: int | None = None  # the last row that it adds up, if only arithmetic shows that it is a subtotal
    tolerance: int = 0  # the rounding that this arithmetic has allowed

    @property
    def amount(self) -> int:
        """The row's money in satang."""
        return sum(self.amounts.values())

    @property
    def style(self) -> tuple[object, ...]:
        """What rows of the same depth share. Numbering outranks wording, except for the fixed headings."""
        shape = re.sub(r"\d+", "0", self.number)
        is_free = shape and self.level in (Level.PROJECT, Level.ACTIVITY, Level.ITEM)
        return self.indent, shape, None if is_free else self.level


def level_of(text: str) -> Level:
    """Return the level that a row's text suggests."""
    if category_of(text):
        return Level.CATEGORY
    name = folded(text[:100])
    if name.startswith(("จังหวัด", "กลุมจังหวัด")) and units_named(text):
        return Level.UNIT
    return next((level for level, pattern in _LEVELS if pattern.match(name)), Level.ITEM)


def assign_roles(entries: Sequence[Entry], proposals: Proposals, scale: int) -> None:
    """Decide which rows are lines, and give them the unit, project and category of their headings.

    Words and numbering nest the rows first. Arithmetic then finds the subtotals that they have missed.
    """
    rows = _nested(entries)
    if _mark_subtotals(entries, proposals, scale):
        rows = _nested(entries)
    parents = [one for one in rows if one.amounts and one.below]
    votes = Counter((one.style, one.amount == one.below) for one in parents)
    for one in (one for one in parents if one.role is None):
        if _surely_contains(one, one.children[0]) or votes[one.style, True] >= votes[one.style, False]:
            one.role = RowRole.HEADING
        elif votes[one.style, False] <= _MOST_QUESTIONS:
            at, options = one.cells.at, (RowRole.DATA.value, RowRole.HEADING.value)
            cell = CellRef(at.sheet, at.row)
            proposals.ask("line_or_subtotal", Aspect.ROW, options[0], cell, subject=str(at.row), options=options)
    for one in rows:
        one.role = one.role or (RowRole.HEADING if not one.amounts and one.children else RowRole.DATA)
        if above := one.parent:
            one.unit, one.project = one.unit or above.unit, one.project or above.project
            one.category = one.category or above.category
        if one.level is Level.UNIT:
            one.unit = one.text
        elif one.level is Level.CATEGORY:
            one.category = one.text
        elif one.level is Level.PROJECT and one.role is RowRole.HEADING:
            one.project = one.text


def _mark_subtotals(entries: Sequence[Entry], proposals: Proposals, scale: int) -> bool:
    """Set the role of the subtotals among the rows that the nesting does not explain. Tell whether there are any."""
    rows: list[AmountRow | Divider] = []
    bold_rows = proposals.table.sheet.bold_rows
    for entry in entries:
        at, is_parent = entry.cells.at.row, bool(entry.children) and entry.role is not RowRole.DATA
        if entry.role in (RowRole.TOTAL, RowRole.HEADING) or (is_parent and entry.amount in (0, entry.below)):
            rows.append(Divider(entry.amount))
        elif entry.amount > 0 and entry.role is not RowRole.NOTE:
            row = AmountRow(
                row=at,
                amount=entry.amount,
                others=entry.other_amounts,
                name=entry.text,
                number=entry.number,
                is_bold=at in bold_rows,
                indent=max(entry.indent[0], 0) * _COLUMN_WIDTH + entry.indent[1],
                level=entry.level,
                details=entry.details,
                may_be_subtotal=entry.may_be_subtotal and not proposals.chosen_role(at),
                is_heading=is_parent,
            )
            rows.append(row)
    subtotals = proposals.subtotals(rows, scale)
    by_row = {entry.cells.at.row: entry for entry in entries}
    count = sum(isinstance(row, AmountRow) for row in rows)
    for subtotal in subtotals:
        entry = by_row[subtotal.head.row]
        if subtotal.is_below or (subtotal.size == count and subtotal.has_groups and not entry.number):
            entry.role = RowRole.TOTAL
        else:
            entry.role, entry.last_part = RowRole.HEADING, max(item.row for item in subtotal.items())
        entry.tolerance = subtotal.rounding
    return bool(subtotals)


def _nested(entries: Sequence[Entry]) -> list[Entry]:
    """Return the rows other than totals, each linked to its parent and children."""
    for entry in entries:
        entry.parent, entry.children, entry.below = None, [], 0
    rows = [one for one in entries if one.role is not RowRole.TOTAL]
    path: list[Entry] = []
    for row in rows:
        fixed = 0  # A subtotal that arithmetic has found contains exactly the rows down to its last part.
        for at, one in enumerate(path):
            if one.last_part and one.last_part < row.cells.at.row:
                del path[at:]
            elif one.last_part:
                fixed = at + 1
        style = row.style
        same = (at for at in range(fixed, len(path)) if path[at].style == style)
        del path[next(same, max(fixed, _DEEPEST)) :]
        while len(path) > fixed and not _may_contain(path[-1], row):
            path.pop()
        if path:
            row.parent = path[-1]
            row.parent.children.append(row)
            row.parent.below += row.amount
        path.append(row)
    for one in reversed(rows):
        one.below = sum(child.amount if child.amounts else child.below for child in one.children)
    return rows


def _may_contain(above: Entry, row: Entry) -> bool:
    if above.role is RowRole.DATA or row.level is Level.UNIT or (above.unit and above.unit != row.unit):
        return False
    if above.project and above.project != row.project and above.project.endswith(above.text):
        return False
    if _surely_contains(above, row):
        return True
    if above.amounts and above.below == above.amount:
        return False
    is_numbered_deeper = bool(row.number) and above.level is row.level and not above.number.startswith("(")
    is_detail = bool(above.number) and not row.number and above.level <= row.level
    return above.level < row.level or is_numbered_deeper or is_detail or above.indent < row.indent


def _surely_contains(above: Entry, row: Entry) -> bool:
    if above.role is RowRole.HEADING or above.level is Level.UNIT or above.indent[0] < row.indent[0]:
        return True
    if above.number and row.number.lstrip("(").startswith(f"{above.number.strip('().')}.") and above.style != row.style:
        return True
    if above.level in (Level.PROJECT, Level.ACTIVITY):
        return row.level is Level.CATEGORY
    return above.level < row.level or (above.level is Level.CATEGORY and row.level in (Level.PROJECT, Level.ACTIVITY))


def subtotal_checks(entries: Sequence[Entry], rounding: int, earlier: int) -> Iterator[tuple[Entry, Check]]:
    """Compare each stated sum with its lines.

    A total row can cover the lines from any heading or total above it, the lines below it, one category, or also the
    `earlier` satang of other tables. `rounding` is the error in satang that one rounded amount can have.
    """
    sums = [0, *accumulate(one.amount if one.role is RowRole.DATA else 0 for one in entries)]
    edges, groups = {0, -earlier, sums[-1]}, Counter[tuple[str, object]]()
    for index, one in enumerate(entries):
        if one.role is not RowRole.DATA or (one.unit, one.project) != (
            entries[index - 1].unit,
            entries[index - 1].project,
        ):
            edges.add(sums[index])
        if one.role is RowRole.DATA:
            groups.update({(one.unit, one.category): one.amount, (one.unit, one.year): one.amount})
    by_group, start = set(groups.values()), 0
    for index, one in enumerate(entries):
        stated, here = one.amount, sums[index]
        if one.role is RowRole.DATA or not one.amounts:
            continue
        if one.role is RowRole.HEADING:
            read, count = one.below, len(one.children)
        else:
            fits = here - stated in edges or here + stated in edges or stated in by_group
            nearest = min((here - start or sums[-1], sums[-1]), key=lambda total: abs(total - stated))
            read, count, start = stated if fits else nearest, len(entries), here
        yield (
            one,
            Check(
                kind=CheckKind.MONEY,
                source=CellRef(one.cells.at.sheet, one.cells.at.row, max(one.amounts)),
                stated=to_baht(stated),
                read=to_baht(read),
                tolerance=to_baht(max(rounding * count, one.tolerance)),
            ),
        )
