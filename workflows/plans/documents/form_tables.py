"""Builds the tables of the official summary form with the columns, groups and totals of a layout.

The layout's texts have `{fields}`, which are filled in from each row's subject, such as a project. A cell's `across`
and `down` are its column and row spans, and `leads` is the depth of the group that it heads.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import Final

from saanphaen.workflows.plans.content.objects.funders import BUDGET_NAMES, totals_by_funder
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.documents.rendering.fields import (
    BUDGET_IN_PERIOD,
    BUDGET_OUTSIDE_PERIOD,
    FieldSubject,
    build_cell,
    extract_field_names,
    fill_text,
    fill_text_or_dash,
    is_sum,
    is_yearly,
)
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, Cell, Row, Table
from saanphaen.workflows.plans.documents.rendering.layout import COLUMN, GROUP, TOTAL, Section

_WHOLE_BUDGET: Final = "{งบรวม}"
_PERIOD: Final = "{ช่วงปี}"


@dataclass(frozen=True, slots=True)
class _Column:
    group_heading: str  # the heading that it shares with its neighbours
    heading: str
    width: int
    # the cell text with its fields
    text: str
    # 0 unless the column is repeated for each year
    year: int


def sort_by_groups(section: Section, rows: Sequence[FieldSubject]) -> list[FieldSubject]:
    """Return the projects in the order in which they appear in the table's groups."""

    def ordered(levels: Sequence[Sequence[str]], members: Sequence[FieldSubject]) -> list[FieldSubject]:
        if not levels:
            return list(members)
        return [
            member for group in _group_rows(levels[0][0], members).values() for member in ordered(levels[1:], group)
        ]

    return ordered(section.get(GROUP, ()), rows)


def build_table(
    section: Section, total_subject: FieldSubject, rows: Sequence[FieldSubject], years: Sequence[int] = ()
) -> Table:
    """Return a table with a row for each subject.

    `total_subject` is the subject of the total rows. `years` defaults to the plan's years.
    """
    columns = list(_build_columns(section, total_subject, years or total_subject.formatter.content.frame.years))
    table_rows = list(_build_rows(columns, section.get(GROUP, ()), rows, 0))
    table_rows += [
        _build_total_row(columns, Cell(fill_text(text, total_subject), align="right"), total_subject)
        for (text,) in section.get(TOTAL, ())
    ]
    if section.get(TOTAL):
        table_rows += _build_funder_rows(columns, total_subject)
    return Table([column.width for column in columns], _build_header_rows(columns), table_rows)


def _build_columns(section: Section, total_subject: FieldSubject, years: Sequence[int]) -> Iterator[_Column]:
    """Yield the columns of a table.

    The column for money outside the plan's years, which makes the rows add up, appears only if there is such money.
    A total that is headed with the plan's period then leaves that money out, and a column after the sums has the whole.
    """
    whole_sum = None
    for index, (heading, width, text) in enumerate(section[COLUMN]):
        if whole_sum and not is_sum(text):
            yield whole_sum
            whole_sum = None
        if (
            not index
            or BUDGET_OUTSIDE_PERIOD not in extract_field_names(text)
            or total_subject.formatter.has_money_outside
        ):
            for year in years if is_yearly(heading) else [0]:
                above, _separator, column_heading = (
                    fill_text(part.strip(), replace(total_subject, year=year)) for part in heading.rpartition(">")
                )
                column = _Column(above, column_heading, int(width), text, year)
                if text == _WHOLE_BUDGET and _PERIOD in heading and total_subject.formatter.has_money_outside:
                    is_under_period = _PERIOD in heading.rpartition(">")[0]
                    whole_sum = replace(column, group_heading="" if is_under_period else above, heading="รวมทั้งสิ้น")
                    column = replace(column, text=f"{{{BUDGET_IN_PERIOD}}}")
                yield column
    if whole_sum:
        yield whole_sum


def _build_funder_rows(columns: Sequence[_Column], total_subject: FieldSubject) -> Iterator[Row]:
    """Yield a row for each funder's part of a total, unless all of it is the own budget."""
    formatter = total_subject.formatter
    funders = totals_by_funder(formatter.content, {project.uid for project in total_subject.projects}).by_funder
    for funder in funders if len(funders) > 1 else ():
        projects = [project for project in total_subject.projects if formatter.requested_amounts(project.uid, funder)]
        subject = replace(total_subject, projects=projects, funder=funder)
        row = _build_total_row(columns, Cell(BUDGET_NAMES[funder], align="right"), subject)
        yield [replace(cell, bold=False) for cell in row]


def _build_header_rows(columns: Sequence[_Column]) -> list[Row]:
    bottom_row = [Cell(column.heading) for column in columns if column.group_heading]
    top_row: list[Cell] = []
    for above, group in groupby(columns, lambda column: column.group_heading):
        headings = [Cell(column.heading, down=2 if bottom_row else 1) for column in group]
        top_row += [Cell(above, across=len(headings))] if above else headings
    return [top_row, bottom_row] if bottom_row else [top_row]


def _build_rows(
    columns: Sequence[_Column], levels: Sequence[Sequence[str]], rows: Sequence[FieldSubject], depth: int
) -> Iterator[Row]:
    """Yield the body rows, with a subtotal row above each group from grouping level `depth` downwards."""
    if depth == len(levels):
        yield from ([_cell(column, subject) for column in columns] for subject in rows)
        return
    group_text, named_heading, unnamed_heading = levels[depth]
    groups = _group_rows(group_text, rows)
    for number, (name, members) in enumerate(groups.items(), 1):
        formatter = members[0].formatter
        # If the heading prints the field "number" itself, a number in the name is dropped.
        group_name = without_number(name) if "ลำดับ" in extract_field_names(named_heading) else name
        group = FieldSubject(
            formatter, group_name, formatter.style.number(number), [subject.item for subject in members]
        )
        if name or len(groups) > 1:
            yield _build_total_row(
                columns, Cell(fill_text(named_heading if name else unnamed_heading, group), leads=depth + 1), group
            )
        yield from _build_rows(columns, levels, members, depth + 1)


def _group_rows(group_text: str, rows: Sequence[FieldSubject]) -> dict[str, list[FieldSubject]]:
    """Group rows by the first line of `group_text`, filled in for each row. Rows without a value come last."""
    groups: defaultdict[str, list[FieldSubject]] = defaultdict(list)
    for subject in rows:
        name = fill_text_or_dash(group_text, subject).partition("\n")[0]
        groups["" if name == EMPTY_DASH else name].append(subject)
    return dict(sorted(groups.items(), key=lambda group: not group[0]))


def _build_total_row(columns: Sequence[_Column], label: Cell, subject: FieldSubject) -> Row:
    """Return a bold row of totals whose label spans the columns before the first sum."""
    across = next((index for index, column in enumerate(columns) if is_sum(column.text)), len(columns))
    cells = (_cell(column, subject) if is_sum(column.text) else Cell() for column in columns[across:])
    return [replace(cell, bold=True) for cell in (replace(label, across=across), *cells)]


def _cell(column: _Column, subject: FieldSubject) -> Cell:
    return build_cell(column.text, replace(subject, year=column.year) if column.year else subject)
