"""Joins the rows that only add details to the project above them: actual figures below a plan, and instalments."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from decimal import Decimal
from typing import Final

from workflows.lists.figures import Cells
from workflows.lists.tables import plain_heading
from workflows.lists.values.amounts import read_number, says_nothing

_PLAN: Final = re.compile("แผน(?:การ)?(?:เบิกจ่าย|ใช้จ่าย)?|เป้าหมาย|planned|plan", re.IGNORECASE)
_ACTUAL: Final = re.compile("ผล(?:การ)?(?:เบิกจ่าย|ใช้จ่าย)?|(?:ผล|จ่าย)?จริง|actual", re.IGNORECASE)
_INSTALMENT: Final = re.compile(r"\d*(?:เบิก|จ่าย|เงิน)*(?:งวด|ครั้ง)(?:งาน)?(?:ที่)?(?:\d|สุดท้าย)")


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
        if amounts := [number for one in rows if (number := read_number(one.values.get(at))) is not None]:
            total = amounts[-1] if is_cumulative and amounts == sorted(amounts) else sum(amounts, Decimal(0))
            agrees = agrees and (total == sum(amounts) or at in values)  # They may not be cumulative after all.
            if is_first or says_nothing(values.get(at)):
                values[at], texts[at] = float(total), str(total)
            agrees = agrees and read_number(values[at]) in (total, sum(amounts))
    return Cells(project.at, values, texts), agrees
