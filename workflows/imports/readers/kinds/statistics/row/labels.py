"""Completes the row labels that a statistical table writes only once for a group, or wraps over several rows."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, ROW_NUMBER, YEAR, RowCells, RowReader
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    DIMENSION,
    MEASURE,
    SOURCE,
    STATUS,
    UNIT,
)
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.row.total_scope import LabelledGroups
from saanphaen.workflows.imports.readers.non_data_rows import BARE_TOTAL, TOTAL, TOTAL_LABEL, WHOLE_TABLE_WORD
from saanphaen.workflows.imports.readers.values.amounts import read_number

_CONJUNCTIONS: Final = ("และ", "หรือ", "and ", "or ")


class LabelTracker:
    """Remembers the last label of each column."""

    def __init__(self, rows: RowReader) -> None:
        self._rows = rows
        self._last: dict[int, str] = {}
        self._groups: defaultdict[int, LabelledGroups] = defaultdict(LabelledGroups)

    def begin_group(self, position: int, text: str, layout: Layout) -> None:
        """Apply the label of a row without values to the rows below it."""
        self._last |= {position: text} | {other: "" for other in layout.sublabel_columns if other > position}

    def labels_of_row(self, cells: RowCells, layout: Layout) -> dict[int, str]:
        """Return the labels of a row by column. An empty cell repeats the one above it while the group continues.

        Below `rice | irrigated`, the row `(empty) | rain-fed` is about rice. But `maize | (empty)` begins a new group,
        and is not about irrigated maize.
        """
        labels: dict[int, str] = {}
        # Both describe the columns to the left of the current one.
        has_new_label = has_typed_label = False
        last_label_column = _last_typed_label_column(cells, layout)
        for position, field in layout.label_fields.items():
            if field == ROW_NUMBER:
                continue
            text = self._rows.text(cells, position, field)
            is_typed = position in cells.texts
            if text is None and not is_typed and self._may_fill_down(position, field, layout):
                precedes_typed_labels = position < last_label_column and not has_typed_label
                continues_group = not has_new_label and (field in (UNIT, SOURCE) or precedes_typed_labels)
                is_empty_sublabel = has_typed_label and position in layout.sublabel_columns
                is_required = field in (MEASURE, YEAR) and not is_empty_sublabel
                if continues_group or is_required or _is_filled_down(position, cells, layout):
                    text = self._label_above(cells, position)
            if field in (MEASURE, DIMENSION) or position in layout.area_columns:
                text = text or _unspecified_label(cells, position)
                has_new_label |= text != self._last.get(position)
                has_typed_label |= is_typed
            has_sublabels = position + 1 in layout.sublabel_columns
            has_typed_label |= has_sublabels and is_typed
            has_only_totals = has_sublabels and all(map(BARE_TOTAL.fullmatch, layout.column_cells.samples[position]))
            self._last[position] = text if text and not has_only_totals else ""
            if text:
                labels[position] = text
        return self._without_foreign_labels(labels, cells, layout)

    def _may_fill_down(self, position: int, field: str, layout: Layout) -> bool:
        """Return whether an empty cell of a column can mean "as above" at all."""
        if field == STATUS or position in layout.indented_area_columns:
            return False
        return self._rows.may_fill_down(position, names_owner=field == OF_PROVINCE)

    def _label_above(self, cells: RowCells, position: int) -> str | None:
        """Return the last label of a column, unless the user has chosen that its empty cells repeat nothing."""
        text = self._last.get(position)
        return text if text and self._rows.repeats_above(cells.at, position) else None

    def _without_foreign_labels(self, labels: dict[int, str], cells: RowCells, layout: Layout) -> dict[int, str]:
        """Remove from a total the labels that it took from the row above, if it adds up several labels."""
        columns = [position for position in labels if layout.label_fields[position] in (MEASURE, DIMENSION)]
        if not columns:
            return labels
        typed = (cells.texts.get(position, "") for position in layout.label_fields)
        total = next(filter(TOTAL_LABEL.match, typed), None)
        value = read_number(cells.values.get(next(iter(layout.value_headings))))
        for position in columns:
            groups = self._groups[position]
            if total is None:
                groups.add_row(labels[position], value)
                continue
            is_stated = position in cells.texts or self._rows.is_merged(cells, position)
            if not groups.close(value, is_grand_total=bool(WHOLE_TABLE_WORD.search(total))) and not is_stated:
                del labels[position]
        return labels


def _last_typed_label_column(cells: RowCells, layout: Layout) -> int:
    """Return the rightmost column in which a row has a label other than its source or status, or else -1."""
    fields = layout.label_fields
    typed = (position for position in cells.texts if position in fields and fields[position] not in (SOURCE, STATUS))
    return max(typed, default=-1)


def _is_filled_down(position: int, cells: RowCells, layout: Layout) -> bool:
    """Return whether a column repeats its label even in a new group. It does not do so in the row of a total."""
    return position in layout.fill_down_columns and not any(map(TOTAL.fullmatch, cells.texts.values()))


def _unspecified_label(cells: RowCells, position: int) -> str:
    """Return a text such as ไม่ระบุ (unspecified), which is a label although it counts as a blank elsewhere."""
    text = cells.texts.get(position, "")
    return text if text.startswith("ไม่") else ""


def join_wrapped_labels(rows: Sequence[RowCells], layout: Layout, interpreter: Interpreter) -> list[RowCells]:
    """Join a label that begins with a conjunction to the one above it, if only one of the two rows has values."""
    columns = layout.columns_of(MEASURE, DIMENSION)
    joined: list[RowCells] = []
    for row in rows:
        joined.append(row)
        position, rest = next(iter(row.texts.items()))
        if len(joined) == 1 or row.is_record or position in layout.value_headings or not rest.startswith(_CONJUNCTIONS):
            continue
        above = joined[-2]
        start = max((column for column in columns if column <= position and column in above.texts), default=None)
        retained, dropped = (above, row) if layout.value_headings.keys().isdisjoint(row.texts) else (row, above)
        if start is None or layout.value_headings.keys() & dropped.texts or interpreter.chosen_role(dropped.at):
            continue
        label = {start: f"{above.texts[start]} {rest}"}
        texts = {column: text for column, text in row.texts.items() if column != position} | {**above.texts} | label
        values = {**dropped.values, **retained.values, **label}
        joined[-2:] = [
            replace(retained, texts=dict(sorted(texts.items())), values={column: values[column] for column in texts})
        ]
        interpreter.roles[dropped.at] = RowRole.HEADING
    return joined
