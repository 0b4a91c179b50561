"""Completes the labels of rows, which tables write only once for a group or wrap over several rows."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from workflows.data.imports.reader.headings import DIMENSION, GRAND_TOTAL, MEASURE, SOURCE, STATUS, UNIT
from workflows.data.imports.reader.layout import Layout
from workflows.imports.readers.figures import NUMBER, YEAR, Cells, Rows
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import RowRole

_CONJUNCTIONS: Final = ("และ", "หรือ", "and ", "or ")


class Labels:
    """Remembers the last label of each column."""

    def __init__(self, rows: Rows) -> None:
        self._rows = rows
        self._last: dict[int, str] = {}

    def begin_group(self, at: int, text: str, layout: Layout) -> None:
        """Apply the label of a row without values to the rows below it."""
        self._last |= {at: text} | {other: "" for other in layout.sublabels if other > at}

    def of_row(self, cells: Cells, layout: Layout) -> dict[int, str]:
        """Return the labels of a row by column. An empty cell repeats the one above it while the group continues."""
        labels: dict[int, str] = {}
        is_new = is_typed = False
        last = max((at for at in cells.texts if layout.labels.get(at, SOURCE) not in (SOURCE, STATUS)), default=-1)
        for at, field in layout.labels.items():
            if field == NUMBER:
                continue
            text = self._rows.text(cells, at, field)
            if text is None and at not in cells.texts and field != STATUS and at not in layout.indented:
                continues = not is_new and (field in (UNIT, SOURCE) or (at < last and not is_typed))
                is_required = field in (MEASURE, YEAR) and not (is_typed and at in layout.sublabels)
                text = self._last.get(at) if continues or is_required else None
            if field in (MEASURE, DIMENSION) or at in layout.areas:
                text = text or (cells.texts[at] if cells.texts.get(at, "").startswith("ไม่") else None)  # ไม่ระบุ
                is_new = is_new or (text or "") != self._last.get(at)
                is_typed = is_typed or at in cells.texts
            is_typed = is_typed or (at + 1 in layout.sublabels and at in cells.texts)
            is_only_total = at + 1 in layout.sublabels and all(map(GRAND_TOTAL.fullmatch, layout.cells.samples[at]))
            self._last[at] = "" if is_only_total else text or ""
            if text:
                labels[at] = text
        return labels


def join_wrapped(rows: Sequence[Cells], layout: Layout, interpreter: Interpreter) -> list[Cells]:
    """Join a label that begins with a conjunction to the one above it, if only one of the two rows has values."""
    columns = layout.of(MEASURE, DIMENSION)
    joined: list[Cells] = []
    for row in rows:
        joined.append(row)
        at, rest = next(iter(row.texts.items()))
        if len(joined) == 1 or at in layout.figures or not rest.startswith(_CONJUNCTIONS):
            continue
        above = joined[-2]
        start = max((one for one in columns if one <= at and one in above.texts), default=None)
        kept, dropped = (above, row) if layout.figures.keys().isdisjoint(row.texts) else (row, above)
        if start is None or layout.figures.keys() & dropped.texts or interpreter.chosen_role(dropped.at):
            continue
        label = {start: f"{above.texts[start]} {rest}"}
        texts = {one: text for one, text in row.texts.items() if one != at} | {**above.texts} | label
        values = {**dropped.values, **kept.values, **label}
        joined[-2:] = [replace(kept, texts=dict(sorted(texts.items())), values={one: values[one] for one in texts})]
        interpreter.roles[dropped.at] = RowRole.HEADING
    return joined
