"""Writes and recognises the timer expression with which a diagram waits for a whole statutory period.

Such a period excludes its first day and does not end on a holiday, under the Administrative Procedure Act
(พ.ร.บ. วิธีปฏิบัติราชการทางปกครอง พ.ศ. 2539 มาตรา 64). The timer fires at the midnight that ends the last day.
"""

from __future__ import annotations

import re
from typing import Final

_TEMPLATE: Final = 'add working days(today() + duration("P{}D"), 1, unit) + duration("P1D")'
_PATTERN: Final = re.compile(re.escape(_TEMPLATE).replace(re.escape("{}"), "([0-9]+)"))


def write_statutory_wait(days: int) -> str:
    """Return the timer expression for a period of at least one day."""
    return f"={_TEMPLATE.format(days - 1)}"


def read_statutory_wait(expression: str) -> int | None:
    """Return the days of a statutory period, or None for any other expression. The leading `=` is optional."""
    period = _PATTERN.fullmatch(expression.strip().removeprefix("=").lstrip())
    return int(period[1]) + 1 if period else None
