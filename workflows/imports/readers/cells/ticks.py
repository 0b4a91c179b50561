"""Reads tick columns, in which each heading is a possible answer and a mark below it selects it.

A cross counts unless the row also has a real tick. If a row ticks several answers, none is used.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Final

from saanphaen.workflows.imports.readers.cells.ditto import is_ditto
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation

_PADDING: Final = " ()[]\ufe0f"
_EMPTY: Final = re.compile(r"[-–—_.0๐☐□○◯◻⬜¨\uf0a8\uf06f\uf0a3]*|false|no?|ไม่(?:ใช่)?|เท็จ", re.IGNORECASE)
_CROSS: Final = re.compile("[xX×✗✘✕❌û\uf0fb]")
_TICK: Final = re.compile(r"[^2-9ก-ฮ]|true|yes|ใช่|จริง", re.IGNORECASE)  # Symbol fonts show letters as ticks.
_BOX: Final = re.compile(r"([☐□○◯◻⬜☑☒✅■●]|[(\[] *[/✓✔√xX]? *[)\]])")


def boxes_in(text: str) -> dict[str, str]:
    """Return the mark of each answer in a cell such as `☐ yes ☑ no`, or nothing for any other cell."""
    before, *parts = _BOX.split(text)
    return {} if before.strip() else dict(zip(map(str.strip, parts[1::2]), parts[::2], strict=True))


def are_marks(texts: Iterable[str]) -> bool:
    """Return whether at least half of a column's non-empty cells are ticks, crosses or empty boxes."""
    marks = [text.strip(_PADDING) for text in texts if text and not is_ditto(text)]
    return 2 * sum(bool(_TICK.fullmatch(mark) or _EMPTY.fullmatch(mark)) for mark in marks) >= len(marks)


def ticked_headings(cells: Mapping[str, str]) -> list[str]:
    """Return the headings that one row ticks. Next to a tick, a cross means "no"."""
    marks = {heading: mark for heading, text in cells.items() if not _EMPTY.fullmatch(mark := text.strip(_PADDING))}
    return [heading for heading, mark in marks.items() if not _CROSS.fullmatch(mark)] or list(marks)


def several_answers(at: RowLocation, field: str, answers: Iterable[str]) -> ReaderFinding:
    """Return the finding for a row that gives several answers where one is expected."""
    return ReaderFinding(code=Code.SEVERAL_ANSWERS, at=at, field=field, text=", ".join(answers))
