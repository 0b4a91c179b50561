"""Collects the rows of a file within the size limits."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.workflows.imports.readers.errors import SizeLimit, too_large
from saanphaen.workflows.imports.readers.sheets import (
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_ROWS,
    SheetRow,
    Value,
    normalize_full_width,
)


class RowCollector:
    """Collects the rows of a file one at a time, and enforces the limits on rows, columns and cells."""

    def __init__(self) -> None:
        self._count = 0
        self._cells = 0
        self._sheet_width = 0

    def row(self, number: int, values: Sequence[Value], into: list[SheetRow]) -> None:
        """Append a row unless it is empty. Full-width digits and symbols become ordinary characters.

        Raises:
            FileUnreadable: The file has too many rows, columns or cells.
        """
        width = next((column + 1 for column in range(len(values) - 1, -1, -1) if not _is_blank(values[column])), 0)
        if not width:
            return
        self._count += 1
        if self._count > MAX_ROWS:
            raise too_large(SizeLimit.ROWS)
        if width > MAX_COLUMNS:
            raise too_large(SizeLimit.COLUMNS)
        self._cells -= self._sheet_width * len(into)
        self._sheet_width = max(width, self._sheet_width if into else 0)
        self._cells += self._sheet_width * (len(into) + 1)
        if self._cells > MAX_CELLS:
            raise too_large(SizeLimit.CELLS)
        into.append(
            SheetRow(
                number,
                [normalize_full_width(value) if isinstance(value, str) else value for value in values[:MAX_COLUMNS]],
            )
        )


def _is_blank(value: Value) -> bool:
    return value is None or (isinstance(value, str) and not value.strip())
