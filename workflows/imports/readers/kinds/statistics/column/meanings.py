"""Combines what is known about the columns of a statistical table into one field for each."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Final

from saanphaen.workflows.core.places.area_names import PROVINCE
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import YEAR
from saanphaen.workflows.imports.readers.kinds.statistics.column.area_codes import CodeEvidence
from saanphaen.workflows.imports.readers.kinds.statistics.column.area_labels import (
    labels_follow_levels,
    labels_group_areas,
)
from saanphaen.workflows.imports.readers.kinds.statistics.column.areas import AreaColumns
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import ColumnCells
from saanphaen.workflows.imports.readers.kinds.statistics.column.codes import codes_before_areas, possible_codes
from saanphaen.workflows.imports.readers.kinds.statistics.column.fields import FieldFinder
from saanphaen.workflows.imports.readers.kinds.statistics.column.footnotes import find_footnotes
from saanphaen.workflows.imports.readers.kinds.statistics.column.keys import add_separating_columns
from saanphaen.workflows.imports.readers.kinds.statistics.column.languages import language_pairs
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_FIELDS,
    CATEGORY_LABEL,
    DIMENSION,
    MEASURE,
    VALUE,
    ValueHeading,
    split_role,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import locate
from saanphaen.workflows.imports.readers.kinds.statistics.measures import split_unit
from saanphaen.workflows.imports.readers.sheets import format_cell_value

# "Broken down by".
_BROKEN_DOWN: Final = re.compile(r"(?:จำแนก|แยก)ตาม")


class ColumnMeanings:
    """Proposes a field for each visible column of a table, and lists the columns that leave a doubt."""

    def __init__(self, cells: ColumnCells, provinces: tuple[str, ...]) -> None:
        self._cells = cells
        self._areas = AreaColumns(cells, provinces)
        self.category_columns: list[int] = []
        """The columns whose labels are categories of the title's measure, and can name a series alone."""
        self.possible_footnote_columns: list[int] = []
        """The columns that are read as labels, but may hold footnotes."""
        self.area_group_columns: list[int] = []
        """The columns that are read as names of measures, but may only group the areas."""
        self.possible_level_columns: list[int] = []
        """The columns that are left out because they seem to give only the level of the areas."""
        self.possible_code_columns: dict[int, str] = {}
        """The columns whose numbers may be codes rather than values, each with the field that it was given."""
        self.english_columns: dict[int, int] = {}
        """For a column of Thai labels, the column that repeats them in English."""
        self.code_evidence_by_column: dict[int, CodeEvidence] = {}
        """The columns of area codes, whether or not they are used."""

    @property
    def office_name_column(self) -> int | None:
        """The column of office names that gives the provinces, if no other does."""
        return self._areas.office_name_column

    @cached_property
    def translated_units(self) -> dict[tuple[int, str], str]:
        """The units that the English labels state, by the column and text of the Thai label."""
        return {
            (thai, canonical(format_cell_value(label))): unit
            for thai, english in self.english_columns.items()
            for label, translation in set(self._cells.filled_down([thai, english]))
            if (unit := split_unit(format_cell_value(translation))[1])
        }

    def propose_fields(self, headings: Mapping[int, ValueHeading]) -> dict[int, str]:
        """Return a field for each column. Each step refines the fields that the earlier steps have proposed."""
        cells = self._cells
        fields = FieldFinder(cells, self._areas).first_fields(headings)
        self.code_evidence_by_column = self._areas.check_codes(fields)
        self.possible_footnote_columns = find_footnotes(cells, fields)
        add_separating_columns(cells, fields, headings)
        self.english_columns = dict(language_pairs(cells, fields))
        fields |= dict.fromkeys(self.english_columns.values(), IGNORE)

        value_headings = {position: headings[position] for position, field in fields.items() if field == VALUE}
        # A heading that is empty or only a category, such as ชาย (male), equals its `part` and names no measure.
        headings_name_measures = all(heading.measure != heading.part for heading in value_headings.values())
        grouping_columns = self._ignore_area_levels(fields, headings_name_measures=headings_name_measures)
        if not headings_name_measures and MEASURE not in fields.values():
            self._find_measure_column(fields, grouping_columns)
        # Beside a series of years, columns without a year hold its sums and means.
        if _is_series_of_years(list(value_headings.values())) and YEAR not in fields.values():
            fields |= {position: IGNORE for position, heading in value_headings.items() if not heading.period.year}

        self.possible_code_columns = dict(possible_codes(cells, fields, headings))
        self.possible_code_columns |= dict.fromkeys(codes_before_areas(cells, fields, headings), IGNORE)
        return fields | self.possible_code_columns

    def _ignore_area_levels(self, fields: dict[int, str], *, headings_name_measures: bool) -> set[int]:
        """Leave out the columns that only give the level of each area. Return the columns that group the areas."""
        labels_by_column = dict(self._areas.labelled_areas(fields))
        grouping_columns = {position for position, labels in labels_by_column.items() if labels_group_areas(labels)}
        level_columns = [position for position, labels in labels_by_column.items() if labels_follow_levels(labels)]
        fields |= {position: IGNORE for position in level_columns if position in grouping_columns}
        if headings_name_measures or MEASURE in fields.values():
            self.possible_level_columns = [position for position in level_columns if position not in grouping_columns]
        if not headings_name_measures:
            self.possible_level_columns += self._constants_before_areas(fields)
        fields |= dict.fromkeys(self.possible_level_columns, IGNORE)
        return grouping_columns

    def _find_measure_column(self, fields: dict[int, str], grouping_columns: set[int]) -> None:
        """Find the column that names the measures among the labels with unknown headings.

        If there is none, the title names the measure, and those labels may be its categories.
        """
        candidates = [
            position
            for position, field in fields.items()
            if field == DIMENSION
            and self._cells.columns[position].field is None
            and not self._cells.has_numbers(position)
            and not self._areas.level_of(position)
        ]
        measure_column = next(filter(self._names_measures, candidates), None)
        if measure_column is not None:
            fields[measure_column] = MEASURE
            self.area_group_columns = [measure_column] if measure_column in grouping_columns else []
        elif any(column.field for column in self._cells.columns.values()):
            self.category_columns = candidates

    def _constants_before_areas(self, fields: Mapping[int, str]) -> list[int]:
        """Return the unknown columns with a single text before the areas, if a later column can name the measures."""
        first_area = min((position for position, field in fields.items() if field in AREA_FIELDS), default=0)
        unknown = [
            position
            for position, field in fields.items()
            if field == DIMENSION
            and not (self._cells.columns[position].field or self._cells.has_numbers(position))
            and not self._cells.most_cells_match(position, CATEGORY_LABEL.fullmatch)
        ]
        if MEASURE in fields.values() or max(unknown, default=0) < first_area:
            return []
        return [position for position in unknown if position < first_area and len(self._cells.samples[position]) == 1]

    def _names_measures(self, position: int) -> bool:
        """Return whether a column of labels names measures, and not just the classes of the one in the title."""
        has_units_or_areas = any(
            split_unit(text)[1] or locate(text, (PROVINCE,), ()).is_certain for text in self._cells.samples[position]
        )
        return has_units_or_areas or not any(map(_BROKEN_DOWN.search, self._cells.titles))


def _is_series_of_years(headings: Sequence[ValueHeading]) -> bool:
    """Return whether the dated columns are the table's subject, and not just a few of its many measures."""
    dated = [heading for heading in headings if heading.period.year]
    measures = {split_role(heading)[0] for heading in dated}
    if len(measures) < len({(split_role(heading)[0], heading.period) for heading in dated}):
        return True  # One measure has several periods.
    others = [heading for heading in headings if not heading.period.year and split_role(heading)[0]]
    return bool(dated) and (not others or ("" in measures and len(others) == 1))
