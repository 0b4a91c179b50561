"""Tells the footnotes of a statistical table from its labels.

A column that separates no rows holds footnotes if it explains marks, has long texts after the values or is mostly
empty.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.imports.readers.figures import REMARK
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import CATEGORY_HEADING, ColumnCells
from saanphaen.workflows.imports.readers.kinds.statistics.column.keys import (
    KEY_FIELDS,
    REPEAT_TOLERANCE,
    has_one_label_per_group,
    series_label_columns,
)
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    CATEGORY_LABEL,
    DIMENSION,
    PERIOD_FIELDS,
    STATUS,
    VALUE,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import split_mark
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

# Finds the explanation of a mark, as in "* หมายถึง ..." (* means ...), "หมายเหตุ" (note) or "1/ ...".
_EXPLANATION: Final = re.compile(r"หมายถึง|หมายเหตุ|^\(?(?:\*+|\d/)|\b(?:means|refers to|denotes)\b", re.IGNORECASE)
# "Footnote", "explanation" or "status".
_NOTE_HEADING: Final = re.compile(r"เชิงอรรถ|คำอธิบาย|สถานะ|attribute|status|note|comment|flag", re.IGNORECASE)
# "Data" or "figures".
_ABOUT_DATA: Final = re.compile("ข้อมูล|ตัวเลข")
_LONG_NOTE: Final = 40  # characters


def find_footnotes(cells: ColumnCells, fields: dict[int, str]) -> list[int]:
    """Change the field of each dimension that holds footnotes, and return the dimensions that may hold them."""
    doubtful_columns = []
    guessed_dimensions = [
        position for position, field in fields.items() if field == DIMENSION and not cells.columns[position].is_chosen
    ]
    for position in guessed_dimensions:
        if _is_clearly_label(cells, position, fields):
            continue
        splits_series = _splits_series(cells, position, fields)
        if _holds_footnotes(cells, position, fields, splits_series=splits_series):
            is_status = any(split_mark(text)[1] and not text.startswith("*") for text in cells.samples[position])
            fields[position] = STATUS if is_status and STATUS not in fields.values() else REMARK
        elif (
            splits_series
            and not has_one_label_per_group(cells, position, fields)
            and _is_like_note(cells, position, fields)
        ):
            doubtful_columns.append(position)
    return doubtful_columns


def _is_clearly_label(cells: ColumnCells, position: int, fields: Mapping[int, str]) -> bool:
    """Return whether a column is unheaded, indented or empty, looks like categories, or tells rows apart."""
    heading = cells.columns[position].heading
    if (
        not heading
        or CATEGORY_HEADING.match(heading)
        or cells.is_indented(position)
        or cells.most_cells_match(position, CATEGORY_LABEL.fullmatch)
    ):
        return True
    other_keys = [other for other, field in fields.items() if field in KEY_FIELDS and other != position]
    if not other_keys or not cells.samples[position]:
        return True
    return cells.count_distinct_rows([*other_keys, position]) > cells.count_distinct_rows(other_keys) * REPEAT_TOLERANCE


def _holds_footnotes(cells: ColumnCells, position: int, fields: Mapping[int, str], *, splits_series: bool) -> bool:
    follows_values = not any(field == VALUE for other, field in fields.items() if other > position)
    is_long = follows_values and cells.most_cells_match(position, lambda text: len(text) > _LONG_NOTE)
    filled = [not is_blank_cell(cell) for cell in cells.values_of(position)]
    is_sparse = not filled[0] and 2 * sum(filled) <= len(filled)
    if is_long or is_sparse or cells.most_cells_match(position, _EXPLANATION.search):
        return True
    heading = cells.columns[position].heading
    is_named_as_note = bool(_NOTE_HEADING.search(heading)) or cells.most_cells_match(position, _ABOUT_DATA.match)
    return is_named_as_note and (splits_series or not all(filled))


def _splits_series(cells: ColumnCells, position: int, fields: Mapping[int, str]) -> bool:
    """Return whether the text of a column changes from one period to another while all other labels stay."""
    names = series_label_columns(fields, position)
    series = set(zip(cells.filled_down(names), cells.values_of(position), strict=True))
    return any(field in PERIOD_FIELDS for field in fields.values()) and len(series) > len(dict(series))


def _is_like_note(cells: ColumnCells, position: int, fields: Mapping[int, str]) -> bool:
    """Return whether a column has gaps that no group explains, or one text for all the rows of each period."""
    column = cells.values_of(position)
    if any(map(is_blank_cell, column)):
        has_inner_labels = any(other > position for other in series_label_columns(fields, position))
        return not has_inner_labels or is_blank_cell(column[0])
    periods = [other for other, field in fields.items() if field in PERIOD_FIELDS]
    has_one_text_per_period = cells.count_distinct_rows([*periods, position]) == cells.count_distinct_rows(periods)
    return has_one_text_per_period and len(set(column)) < len(column)
