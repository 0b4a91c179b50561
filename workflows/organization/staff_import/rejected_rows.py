"""The lines that were not taken, as a workbook that is mended and imported again: the same cells, and why."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from workflows.core import spreadsheets
from workflows.organization.staff_import.reader import StaffLine
from workflows.organization.staff_import.reader.headings import REASON_HEADINGS as HEADINGS


def is_returned(lines: Sequence[StaffLine]) -> bool:
    """Tell whether a list is such a workbook: a part of another list, which says nothing of those who are not in it."""
    return any(not line.cells.keys().isdisjoint(HEADINGS.values()) for line in lines)


def as_workbook(lines: Sequence[StaffLine], reasons: Mapping[int, str], *, language: str) -> bytes:
    """Return the lines that have a reason, under the headings of their file, with the reason behind them.

    Args:
        lines: All lines of the list.
        reasons: Why a line was not taken, by its number from 0.
        language: Of the reasons, `th` or `en`; a column of reasons that came with the file gives way to it.
    """
    returned = [(lines[number].cells, reasons[number]) for number in sorted(reasons)]
    heads = [
        *dict.fromkeys(head for cells, _reason in returned for head in cells if head not in HEADINGS.values()),
        HEADINGS[language],
    ]
    rows = [[*(cells.get(head, "") for head in heads[:-1]), reason] for cells, reason in returned]
    return spreadsheets.as_workbook([spreadsheets.Sheet("Sheet", heads, rows)])
