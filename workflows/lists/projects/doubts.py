"""Asks about rows, columns and cells whose money or name would otherwise be lost or wrong."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import zip_longest
from typing import Final

from workflows.core.money import SATANG_PER_BAHT, format_whole_baht
from workflows.lists.columns import IGNORE
from workflows.lists.figures import unused_row
from workflows.lists.findings import Code, Finding
from workflows.lists.interpretation.choices import Aspect, CellRef
from workflows.lists.interpretation.model import RowRole
from workflows.lists.projects import headings as heads
from workflows.lists.projects.drafts import Draft
from workflows.lists.projects.entries import CALLED_PROJECT, Entry
from workflows.lists.projects.layout import Layout
from workflows.lists.projects.units import IMPOSSIBLE_BAHT
from workflows.lists.values.amounts import SMALL, read_money

_CODE: Final = re.compile(r"0\d")
_MEANT_AS_AMOUNT: Final = re.compile(r"\d|^#")


def skip_summary(entries: Sequence[Entry]) -> list[Finding]:
    """Ask about a short numbered block of bare labels, above or below a list, that has as much money as the list."""
    blocks: list[list[Entry]] = [[]]
    for entry in entries:
        if entry.number and entry.number.isdecimal() and entry.money.amount and entry.role is RowRole.DATA:
            if entry.number == "1" and blocks[-1]:
                blocks.append([])
            blocks[-1].append(entry)
    whole, count = sum(one.money.amount for block in blocks for one in block), sum(map(len, blocks))
    for block in (blocks[0], blocks[-1]):
        if not 1 < len(block) <= count // 3 or 2 * sum(one.money.amount for one in block) != whole:
            continue
        if any(one.texts.keys() != {heads.NAME} or CALLED_PROJECT.match(one.name) for one in block):
            continue
        at = block[0].cells.at
        value = block[0].layout.proposals.ask(
            "summary_rows", Aspect.OTHER_TABLE, "skip", CellRef(at.sheet, at.row), subject=str(at.row),
            options=("skip", "read"),
        )  # fmt: skip
        if value == "skip":
            for entry in block:
                entry.role, entry.number = RowRole.NOTE, None
            return [unused_row(one.cells.at, [one.name]) for one in block]
    return []


def ask_for_money_column(layout: Layout) -> None:
    """If no heading names money, ask about each unknown column of large numbers, or else about one of smaller ones."""
    proposals = layout.proposals
    if any(not one.is_chosen for one in proposals.table.columns if one.at in layout.year_at):
        return
    large, small = [], []
    for column in proposals.table.columns:
        cells = [] if column.field or column.is_hidden or "รหัส" in column.heading else proposals.sample(column.at)
        numbers = (read_money(cell) or 0 for cell in cells if not _CODE.match(cell))
        amounts = [one for one in numbers if 0 < one < IMPOSSIBLE_BAHT * SATANG_PER_BAHT]
        if 2 * sum(one >= 10 * SMALL for one in amounts) > len(cells):
            large.append(column)
        elif 2 * len(amounts) > len(cells) and any(one % SATANG_PER_BAHT or one >= SMALL // 10 for one in amounts):
            small.append(column)  # These may be thousands or millions.
    for column in (large if layout.year_at else large or small)[:1]:
        proposals.ask(
            "unknown_money_column", Aspect.COLUMN, IGNORE, proposals.heading_of(column),
            subject=proposals.table.subject(column.at), options=(heads.MONEY, IGNORE), text=column.heading,
        )  # fmt: skip


def ask_about_rows(entries: Sequence[Entry]) -> None:
    """Ask about a few huge amounts, and about rows that are numbered like a project but were not read as one."""
    paid = [one for one in entries if one.role is RowRole.DATA and one.money.amount]
    huge = [one for one in paid if one.money.amount >= IMPOSSIBLE_BAHT * SATANG_PER_BAHT]
    for entry in huge if 2 * len(huge) < len(paid) else ():
        _ask_role(entry, "huge_amount", RowRole.REJECTED)
    listed = [one for one in entries if one.number or (one.role is RowRole.DATA and one.money.amount)]
    for entry, following in zip_longest(listed, listed[1:]):
        number = entry.number or ""
        if entry.role in (RowRole.HEADING, RowRole.NOTE) and entry.money.amount and number.isdecimal():
            has_rows_below = following is not None and following.number != str(int(number) + 1)
            if not has_rows_below:
                _ask_role(entry, "numbered_row_unused", entry.role)


def _ask_role(entry: Entry, reason: str, alternative: RowRole) -> None:
    at = entry.cells.at
    entry.layout.proposals.ask(
        reason, Aspect.ROW, entry.role, CellRef(at.sheet, at.row), subject=str(at.row),
        options=(RowRole.DATA, alternative), text=format_whole_baht(entry.money.amount),
    )  # fmt: skip


def doubt_cells(drafts: Sequence[Draft], layout: Layout) -> list[Finding]:
    """Record missing names and tiny or unreadable amounts. If most are tiny, the unit is in doubt instead."""
    proposals = layout.proposals
    tiny = [one for one in drafts if 0 < one.money.amount < SMALL // 10]
    if 2 * len(tiny) > sum(bool(one.money.amount) for one in drafts):
        tiny = []
    for entry in (entry for one in tiny for entry in one.entries if entry.money.amount):
        for at, year in layout.year_at.items():
            if at in entry.cells.texts and (entry.money.years[year] if year else entry.money.total):
                proposals.doubt("tiny_amount", entry.cells, at)
    for draft in drafts:
        if heads.NAME not in draft.texts and draft.entries[0].number and draft.money.amount:
            proposals.offer_correction(draft.entries[0].cells, layout.name)
        for entry in (one for one in draft.entries if one.money.unreadable and one.money.total is None):
            for at in layout.year_at:
                text = entry.cells.texts.get(at, "")
                is_amount = _MEANT_AS_AMOUNT.search(text) or proposals.correction(entry.cells.at.row, at)
                if is_amount and text in entry.money.unreadable.values():
                    proposals.offer_correction(entry.cells, at)
    return [Finding(code=Code.TINY_AMOUNT, at=one.at) for one in tiny]
