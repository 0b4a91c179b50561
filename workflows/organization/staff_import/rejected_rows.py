"""Exports rejected rows with their reasons, as a workbook that the user can fix and import again."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from saanphaen.workflows.core import spreadsheets
from saanphaen.workflows.imports.readers.kinds.staff import REASON_HEADINGS, StaffLine


def is_rejected_rows_file(lines: Sequence[StaffLine]) -> bool:
    """Return whether a list is a workbook of rejected rows. Such a list is partial, so nobody is missing from it."""
    return any(not line.cells.keys().isdisjoint(REASON_HEADINGS.values()) for line in lines)


def as_workbook(lines: Sequence[StaffLine], reasons: Mapping[int, str], *, language: str) -> bytes:
    """Return a workbook of the rejected lines, with their original headings and a last column for the reason.

    Args:
        lines: All lines of the list.
        reasons: Why each line was rejected, by its zero-based number.
        language: The language of the reasons, `th` or `en`. A reason column in the uploaded file is replaced.
    """
    rejected = [(lines[number].cells, reasons[number]) for number in sorted(reasons)]
    headings = [
        *dict.fromkeys(
            heading for cells, _reason in rejected for heading in cells if heading not in REASON_HEADINGS.values()
        ),
        REASON_HEADINGS[language],
    ]
    rows = [[*(cells.get(heading, "") for heading in headings[:-1]), reason] for cells, reason in rejected]
    return spreadsheets.as_workbook([spreadsheets.ExportSheet("Sheet", headings, rows)])
