"""Joins what a sheet splits: actual figures below a plan, further payment rows, and satang beside baht."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from decimal import Decimal
from typing import Final

from workflows.budget.readers.budget.rows import is_total
from workflows.core.money import SATANG_PER_BAHT, format_fixed_baht
from workflows.core.numbers import format_plain
from workflows.imports.readers.figures import Cells
from workflows.imports.readers.tables import plain_heading
from workflows.imports.readers.values.amounts import read_number, says_nothing

_PLAN: Final = re.compile("แผน(?:การ)?(?:เบิกจ่าย|ใช้จ่าย)?|เป้าหมาย|planned|plan", re.IGNORECASE)
_ACTUAL: Final = re.compile("ผล(?:การ)?(?:เบิกจ่าย|ใช้จ่าย)?|(?:ผล|จ่าย)?จริง|actual", re.IGNORECASE)
_INSTALMENT: Final = re.compile(r"\d*(?:เบิก|จ่าย|เงิน)*(?:งวด|ครั้ง)(?:งาน)?(?:ที่)?(?:\d|สุดท้าย)")
_FIRST: Final = re.compile(r"(?:งวด|ครั้ง)(?:งาน)? ?(?:ที่)? ?[1๑](?!\d)")
_PAYMENT: Final = re.compile(r"(?:เบิก|จ่าย|เงิน|ค่าจ้าง)+(?:เพิ่ม(?:เติม)?|ล่วงหน้า\d*)|(?:เบิก|จ่าย)+|ฎีกา(?:เลข)?(?:ที่)?\d+")


def with_satang(row: Cells, columns: Collection[int]) -> Cells:
    """Add the satang to the baht on their left. A pair that is not an amount becomes unreadable, and is asked about."""
    values, texts = dict(row.values), dict(row.texts)
    for at in columns:
        value, text = values.pop(at, None), texts.pop(at, "")
        if says_nothing(value) or (satang := read_number(value)) == 0:
            continue
        baht = Decimal(0) if says_nothing(values.get(at - 1)) else read_number(values[at - 1])
        if baht is not None and baht == int(baht) and satang is not None and satang in range(SATANG_PER_BAHT):
            values[at - 1] = texts[at - 1] = format_fixed_baht(
                baht * SATANG_PER_BAHT + satang.copy_sign(baht), grouped=False
            )
        else:
            values[at - 1] = texts[at - 1] = f"{texts.get(at - 1, '')} | {text}"
    return Cells(row.at, values, dict(sorted(texts.items())))


def payment_rows(
    rows: Sequence[Cells], names: Collection[int], paid: Collection[int], others: Collection[int]
) -> set[int]:
    """Return the numbers of the rows that have payments, nothing in `others`, and are not the sum of the rows above."""
    found, whole, section, count = set(), Decimal(0), Decimal(0), 0
    for row in rows:
        amounts = [read_number(row.values[at]) for at in paid if not says_nothing(row.values.get(at))]
        amount = sum(filter(None, amounts), Decimal(0))
        name = " ".join(row.texts[at] for at in names if at in row.texts)
        is_sum = not name and count > 1 and amount in (whole, section)
        if is_sum or any(map(is_total, row.texts.values())):
            section = Decimal(0)
        elif amounts:
            whole, section, count = whole + amount, section + amount, count + bool(name)
            is_reversal = bool(name) and amount < 0
            if None not in amounts and not is_reversal and all(says_nothing(row.values.get(at)) for at in others):
                found.add(row.at.row)
    return found


def is_same_project(above: Cells, row: Cells, keys: Collection[int]) -> bool:
    """Tell whether the identifying cells of a row are empty, repeat those above, or only name a payment."""
    own = (text for at in keys if (text := row.texts.get(at)) and text != above.texts.get(at))
    return all(says_nothing(text) or _PAYMENT.fullmatch(plain_heading(text)) for text in own)


def is_ambiguous(project: Cells, parts: Sequence[Cells], paid: Collection[int]) -> bool:
    """Tell whether nothing shows if the payment in a project's own row includes the rows below it."""
    if is_instalment(project, (), paid, ()) or any(map(_FIRST.search, parts[0].texts.values())):
        return False
    columns = ((read_number(project.values.get(at)), _amounts(parts, at)) for at in paid)
    return any(own is not None and below and (not below[1:] or own != sum(below)) for own, below in columns)


def with_payments(project: Cells, parts: Sequence[Cells], paid: Collection[int], *, add: bool) -> Cells:
    """Return a project with the sum of all its payments, or with the last one."""
    columns = {at: _amounts([project, *parts], at) for at in paid}
    totals = {at: sum(amounts) if add else amounts[-1] for at, amounts in columns.items() if amounts}
    values, texts = (
        {at: float(one) for at, one in totals.items()},
        {at: format_plain(one) for at, one in totals.items()},
    )
    return Cells(project.at, {**project.values, **values}, {**project.texts, **texts})


def _amounts(rows: Sequence[Cells], at: int) -> list[Decimal]:
    return [number for one in rows if (number := read_number(one.values.get(at))) is not None]


def grouped(rows: Sequence[Cells], continues: Callable[[Cells, Cells], bool]) -> Iterator[list[Cells]]:
    """Yield each row together with the rows that continue it."""
    group: list[Cells] = []
    for row in rows:
        if group and not continues(group[0], row):
            yield group
            group = []
        group.append(row)
    if group:
        yield group


def is_actual(above: Cells, row: Cells) -> bool:
    """Tell whether a row states the actual figures for the plan directly above it."""
    return row.at.row == above.at.row + 1 and any(
        _ACTUAL.fullmatch(text) and _PLAN.fullmatch(above.texts.get(at, "")) for at, text in row.texts.items()
    )


def with_actual(plan: Cells, actual: Cells, results: Collection[int]) -> Cells:
    """Return the actual row, completed by the plan's cells outside the columns of `results`."""
    sources = dict.fromkeys(actual.texts, actual) | {at: plan for at in plan.texts if at not in results}
    ordered = sorted(sources.items())
    return Cells(actual.at, {at: one.values[at] for at, one in ordered}, {at: one.texts[at] for at, one in ordered})


def is_instalment(row: Cells, names: Collection[int], paid: Collection[int], others: Collection[int]) -> bool:
    """Tell whether a row is labelled as an instalment, and has readable payments but nothing in `others`."""
    if not all(says_nothing(row.values.get(at)) for at in others):
        return False
    labels = [row.texts[at] for at in names if at in row.texts] or row.texts.values()
    amounts = [read_number(row.values[at]) for at in paid if not says_nothing(row.values.get(at))]
    return None not in amounts and any(_INSTALMENT.match(plain_heading(text)) for text in labels)


def with_instalments(project: Cells, parts: Sequence[Cells], paid: dict[int, bool]) -> tuple[Cells, bool]:
    """Return a project with its payments, and whether they agree with the instalments.

    `paid` tells for each column whether it is cumulative. The project's own row can hold the first instalment.
    """
    values, texts, agrees = dict(project.values), dict(project.texts), True
    is_first = is_instalment(project, (), paid, ())
    for at, is_cumulative in paid.items():
        rows = [project, *parts] if is_first else parts
        if amounts := _amounts(rows, at):
            total = amounts[-1] if is_cumulative and amounts == sorted(amounts) else sum(amounts, Decimal(0))
            agrees = agrees and (total == sum(amounts) or at in values)  # They may not be cumulative after all.
            if is_first or says_nothing(values.get(at)):
                values[at], texts[at] = float(total), format_plain(total)
            agrees = agrees and read_number(values[at]) in (total, sum(amounts))
    return Cells(project.at, values, texts), agrees
