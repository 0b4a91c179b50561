"""Stamps each row of an exported workbook with hashes of its cells.

When the workbook is imported again, the stamp shows which cells changed in the file and which in the plan.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from saanphaen.workflows.plans.content.imports.lines import MONEY, TOTAL, ListRow, Value, comparable_text
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.objects.merging import years_conflict

_ROW_HASH_LENGTH = 12
_NAME_HASH_LENGTH = 4
_VALUE_HASH_LENGTH = 6
_CELL_HASH_LENGTH: Final = _NAME_HASH_LENGTH + _VALUE_HASH_LENGTH


def row_stamp(cells: Mapping[str, Value]) -> str:
    """Return a row's stamp, which is the hash of the whole row, a full stop and the hashes of its cells."""
    texts = {name: text for name, value in cells.items() if (text := comparable_text(value))}
    cell_hashes = sorted(
        _short_hash(name, _NAME_HASH_LENGTH) + _short_hash(text, _VALUE_HASH_LENGTH) for name, text in texts.items()
    )
    return f"v{_short_hash(dumps(texts), _ROW_HASH_LENGTH)}.{''.join(cell_hashes)}"


def matches_stamp(cells: Mapping[str, Value], stamp: str) -> bool:
    """Return whether a row is unchanged since it was exported."""
    return row_stamp(cells).partition(".")[0] == stamp.partition(".")[0]


def changed_since(cells: Mapping[str, Value], stamp: str, names: Mapping[str, object]) -> set[str]:
    """Return which of the named cells have changed since the export.

    If the stamp has only the hash of the whole row, any change counts as a change to all of them.
    """
    if "." not in stamp:
        return set() if matches_stamp(cells, stamp) else set(names)
    exported_hashes = _parse_cell_hashes(stamp)
    texts = {name: comparable_text(cells.get(name)) for name in names}
    return {
        name
        for name, text in texts.items()
        if exported_hashes.get(_short_hash(name, _NAME_HASH_LENGTH), "")
        != (text and _short_hash(text, _VALUE_HASH_LENGTH))
    }


def refresh_unedited_cells(row: ListRow, plan_cells: Mapping[str, Value]) -> ListRow:
    """Return the row with the plan's current values in the cells that were not edited in the file.

    A total that is only the sum of the years is cleared, so that it follows the yearly amounts.
    """
    edited = changed_since(row.cells, row.stamp, row.cells)
    cells = {name: value if name in edited else plan_cells.get(name) for name, value in row.cells.items()}
    if TOTAL in cells and _total_equals_sum(plan_cells) and (TOTAL not in edited or _total_equals_sum(row.cells)):
        cells[TOTAL] = None
    return replace(row, cells=cells)


def conflicting_years(row: ListRow, plan_cells: Mapping[str, Value]) -> dict[str, Value]:
    """Return the row's amounts for all years if they cannot be merged with the plan's year by year."""
    exported_hashes = _parse_cell_hashes(row.stamp)
    years = (name for name in (*row.cells, *plan_cells) if name.startswith(f"{MONEY}."))
    # Ignore the years whose columns were deleted from the workbook.
    names = [name for name in years if name in row.cells or _short_hash(name, _NAME_HASH_LENGTH) not in exported_hashes]
    base = {name: exported_hashes.get(_short_hash(name, _NAME_HASH_LENGTH)) for name in names}
    file_hashes, plan_hashes = (
        {name: _short_hash(text, _VALUE_HASH_LENGTH) for name in names if (text := comparable_text(side.get(name)))}
        for side in (row.cells, plan_cells)
    )
    return {name: row.cells.get(name) for name in names} if years_conflict(base, file_hashes, plan_hashes) else {}


def _parse_cell_hashes(stamp: str) -> dict[str, str]:
    """Return the hashes of the cell values in a stamp, keyed by the hash of the cell name."""
    hashes = stamp.partition(".")[2]
    return {
        hashes[start : start + _NAME_HASH_LENGTH]: hashes[start + _NAME_HASH_LENGTH : start + _CELL_HASH_LENGTH]
        for start in range(0, len(hashes), _CELL_HASH_LENGTH)
    }


def _total_equals_sum(cells: Mapping[str, Value]) -> bool:
    amounts = (amount for name, amount in cells.items() if name.startswith(f"{MONEY}.") and isinstance(amount, int))
    return (cells.get(TOTAL) or 0) == sum(amounts)


def _short_hash(text: str, length: int) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:length]
