"""Joins values that a sheet splits over several rows or cells.

These are actual figures below planned ones, additional payment rows, and satang beside baht.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT, format_fixed_baht
from saanphaen.workflows.core.numbers import format_plain
from saanphaen.workflows.imports.readers.figures import RowCells
from saanphaen.workflows.imports.readers.kinds.budget.statements.rows import is_total
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

_PLAN: Final = re.compile("แผน(?:การ)?(?:เบิกจ่าย|ใช้จ่าย)?|เป้าหมาย|planned|plan", re.IGNORECASE)
_ACTUAL: Final = re.compile("ผล(?:การ)?(?:เบิกจ่าย|ใช้จ่าย)?|(?:ผล|จ่าย)?จริง|actual", re.IGNORECASE)
# Match the Thai labels "instalment N", "first instalment", and other payments such as an advance.
_INSTALMENT: Final = re.compile(r"\d*(?:เบิก|จ่าย|เงิน)*(?:งวด|ครั้ง)(?:งาน)?(?:ที่)?(?:\d|สุดท้าย)")
_FIRST: Final = re.compile(r"(?:งวด|ครั้ง)(?:งาน)? ?(?:ที่)? ?[1๑](?!\d)")
_PAYMENT: Final = re.compile(r"(?:เบิก|จ่าย|เงิน|ค่าจ้าง)+(?:เพิ่ม(?:เติม)?|ล่วงหน้า\d*)|(?:เบิก|จ่าย)+|ฎีกา(?:เลข)?(?:ที่)?\d+")


def with_satang(row: RowCells, columns: Collection[int]) -> RowCells:
    """Add the satang columns to the baht on their left.

    A pair that is not an amount becomes unreadable text, so that the user is asked about it.
    """
    values = dict(row.values)
    texts = dict(row.texts)
    for column in columns:
        value = values.pop(column, None)
        text = texts.pop(column, "")
        if is_blank_cell(value) or (satang := read_number(value)) == 0:
            continue
        baht = Decimal(0) if is_blank_cell(values.get(column - 1)) else read_number(values[column - 1])
        if baht is not None and baht == int(baht) and satang is not None and satang in range(SATANG_PER_BAHT):
            values[column - 1] = texts[column - 1] = format_fixed_baht(
                baht * SATANG_PER_BAHT + satang.copy_sign(baht), grouped=False
            )
        else:
            values[column - 1] = texts[column - 1] = f"{texts.get(column - 1, '')} | {text}"
    return RowCells(row.at, values, dict(sorted(texts.items())))


def payment_rows(
    rows: Sequence[RowCells],
    name_columns: Collection[int],
    paid_columns: Collection[int],
    other_columns: Collection[int],
) -> set[int]:
    """Return the numbers of the rows that hold only payments.

    Such a row has nothing in `other_columns` and is not the sum of the rows above.
    """
    row_numbers = set()
    table_total = Decimal(0)
    section_total = Decimal(0)
    count = 0
    for row in rows:
        amounts = [
            read_number(row.values[column]) for column in paid_columns if not is_blank_cell(row.values.get(column))
        ]
        amount = sum(filter(None, amounts), Decimal(0))
        name = " ".join(row.texts[column] for column in name_columns if column in row.texts)
        is_sum = not name and count > 1 and amount in (table_total, section_total)
        if is_sum or any(map(is_total, row.texts.values())):
            section_total = Decimal(0)
        elif amounts:
            table_total = table_total + amount
            section_total = section_total + amount
            count = count + bool(name)
            is_reversal = bool(name) and amount < 0
            if (
                None not in amounts
                and not is_reversal
                and all(is_blank_cell(row.values.get(column)) for column in other_columns)
            ):
                row_numbers.add(row.at.row)
    return row_numbers


def is_same_project(above: RowCells, row: RowCells, keys: Collection[int]) -> bool:
    """Return whether a row's identifying cells are empty, repeat those above, or only name a payment."""
    differing_texts = (text for column in keys if (text := row.texts.get(column)) and text != above.texts.get(column))
    return all(is_blank_cell(text) or _PAYMENT.fullmatch(plain_heading(text)) for text in differing_texts)


def is_ambiguous(project: RowCells, parts: Sequence[RowCells], paid_columns: Collection[int]) -> bool:
    """Return whether it is unclear if the payment in a project's row includes the rows below it."""
    if is_instalment(project, (), paid_columns, ()) or any(map(_FIRST.search, parts[0].texts.values())):
        return False
    columns = ((read_number(project.values.get(column)), _amounts(parts, column)) for column in paid_columns)
    return any(
        project_payment is not None
        and part_payments
        and (not part_payments[1:] or project_payment != sum(part_payments))
        for project_payment, part_payments in columns
    )


def with_payments(
    project: RowCells, parts: Sequence[RowCells], paid_columns: Collection[int], *, add: bool
) -> RowCells:
    """Return a project with the sum of all its payments, or with the last one."""
    columns = {column: _amounts([project, *parts], column) for column in paid_columns}
    totals = {column: sum(amounts) if add else amounts[-1] for column, amounts in columns.items() if amounts}
    values = {column: float(total) for column, total in totals.items()}
    texts = {column: format_plain(total) for column, total in totals.items()}
    return RowCells(project.at, {**project.values, **values}, {**project.texts, **texts})


def _amounts(rows: Sequence[RowCells], column: int) -> list[Decimal]:
    return [number for row in rows if (number := read_number(row.values.get(column))) is not None]


def group_rows(rows: Sequence[RowCells], continues: Callable[[RowCells, RowCells], bool]) -> Iterator[list[RowCells]]:
    """Yield each row together with the rows that continue it."""
    group: list[RowCells] = []
    for row in rows:
        if group and not continues(group[0], row):
            yield group
            group = []
        group.append(row)
    if group:
        yield group


def is_actual(above: RowCells, row: RowCells) -> bool:
    """Return whether a row states the actual figures for the planned figures directly above it."""
    return row.at.row == above.at.row + 1 and any(
        _ACTUAL.fullmatch(text) and _PLAN.fullmatch(above.texts.get(column, "")) for column, text in row.texts.items()
    )


def with_actual(plan: RowCells, actual: RowCells, results: Collection[int]) -> RowCells:
    """Return the actual row, completed by the plan's cells outside the columns of `results`."""
    sources = dict.fromkeys(actual.texts, actual) | {column: plan for column in plan.texts if column not in results}
    ordered = sorted(sources.items())
    return RowCells(
        actual.at,
        {column: row.values[column] for column, row in ordered},
        {column: row.texts[column] for column, row in ordered},
    )


def is_instalment(
    row: RowCells, name_columns: Collection[int], paid_columns: Collection[int], other_columns: Collection[int]
) -> bool:
    """Return whether a row is an instalment with readable payments and nothing in `other_columns`."""
    if not all(is_blank_cell(row.values.get(column)) for column in other_columns):
        return False
    labels = [row.texts[column] for column in name_columns if column in row.texts] or row.texts.values()
    amounts = [read_number(row.values[column]) for column in paid_columns if not is_blank_cell(row.values.get(column))]
    return None not in amounts and any(_INSTALMENT.match(plain_heading(text)) for text in labels)


def with_instalments(
    project: RowCells, parts: Sequence[RowCells], paid_columns: dict[int, bool]
) -> tuple[RowCells, bool]:
    """Return a project with its payments, and whether they agree with the instalments.

    `paid_columns` maps each column to whether it is cumulative. The project's own row can hold the first instalment.
    """
    values = dict(project.values)
    texts = dict(project.texts)
    agrees = True
    is_first = is_instalment(project, (), paid_columns, ())
    for column, is_cumulative in paid_columns.items():
        rows = [project, *parts] if is_first else parts
        if amounts := _amounts(rows, column):
            total = amounts[-1] if is_cumulative and amounts == sorted(amounts) else sum(amounts, Decimal(0))
            # The amounts may not be cumulative after all.
            agrees = agrees and (total == sum(amounts) or column in values)
            if is_first or is_blank_cell(values.get(column)):
                values[column] = float(total)
                texts[column] = format_plain(total)
            agrees = agrees and read_number(values[column]) in (total, sum(amounts))
    return RowCells(project.at, values, texts), agrees
