"""Collects the rows of a file within the size limits."""

from __future__ import annotations

from collections.abc import Sequence

from workflows.imports.readers.errors import too_large
from workflows.imports.readers.sheets import MOST_COLUMNS, MOST_ROWS, Row, Value, narrow


class Collector:
    """Takes the rows of a file one after another, as long as they are no more than lists have."""

    def __init__(self) -> None:
        self._count = 0

    def row(self, number: int, values: Sequence[Value], into: list[Row]) -> None:
        """Keep a row, unless it is empty; digits and signs of full width become the ordinary ones.

        Raises:
            FileUnreadable: The file has too many rows or columns.
        """
        width = next((at + 1 for at in range(len(values) - 1, -1, -1) if not _is_blank(values[at])), 0)
        if not width:
            return
        self._count += 1
        if self._count > MOST_ROWS or width > MOST_COLUMNS:
            raise too_large()
        into.append(Row(number, [narrow(value) if isinstance(value, str) else value for value in values]))


def _is_blank(value: Value) -> bool:
    return value is None or (isinstance(value, str) and not value.strip())
