"""Proposes a first field for one column of a statistical table, from its heading or else from its cells.

Text columns before the values are dimensions. `earlier_fields` are the fields of the columns to the left.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from decimal import Decimal
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, PLACE, REMARK, ROW_NUMBER, YEAR
from saanphaen.workflows.imports.readers.kinds.statistics.column.areas import AreaColumns
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import (
    CATEGORY_HEADING,
    CODE_HEADING,
    ColumnCells,
)
from saanphaen.workflows.imports.readers.kinds.statistics.column.languages import (
    is_translation,
    repeats_measure_in_english,
)
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_CODE,
    AREA_FIELDS,
    CATEGORY_LABEL,
    DIMENSION,
    FIELDS,
    LOCAL_GOVERNMENT,
    MEASURE,
    MONTH,
    OTHER,
    PERIOD_FIELDS,
    REGION,
    REVISED_MARK,
    SOURCE,
    STATUS,
    UNIT,
    VALUE,
    VALUE_ROLE,
    ValueHeading,
    field_of,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import LocationLevel
from saanphaen.workflows.imports.readers.kinds.statistics.measures import RANK, is_unit, shared_unit, split_mark
from saanphaen.workflows.imports.readers.kinds.statistics.periods import period_in_column, split_period
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import FINAL_WORDS
from saanphaen.workflows.imports.readers.tables import SheetColumn, plain_heading

# "Aspect", "section", "issue" or "agency". Numbers below these headings can be scores.
_SCORE_HEADING: Final = re.compile("ด้าน|หมวด|ประเด็น|หน่วยงาน")
# "No.", "order of priority" or "number".
_ROW_NUMBER_HEADING: Final = re.compile(r"ลำดับ(?:ที่|ความสำคัญ)?|(?:เลข)?ที่|no|id")
_YEAR_HEADING: Final = re.compile(r"^ปี|year|^yr", re.IGNORECASE)


class FieldFinder:
    """Proposes the fields of a table's columns, one at a time."""

    def __init__(self, cells: ColumnCells, areas: AreaColumns) -> None:
        self._cells = cells
        self._areas = areas

    def first_fields(self, headings: Mapping[int, ValueHeading]) -> dict[int, str]:
        """Return a field for each column, deciding from left to right."""
        fields: dict[int, str] = {}
        for position, column in self._cells.columns.items():
            heading = headings[position]
            field = self._field_from_heading(column, heading, fields) or self._field_from_cells(column, fields)
            if fields.get(position - 1) in AREA_FIELDS and self._cells.is_indented(position):
                field = PLACE
            elif field == VALUE and not any(heading.period) and self._cells.is_empty(position):
                field = IGNORE
            fields[position] = field
        return fields

    def _field_from_heading(
        self, column: SheetColumn, heading: ValueHeading, earlier_fields: Mapping[int, str]
    ) -> str | None:
        """Return the field that a heading names, unless the cells below it contradict it."""
        position = column.at
        field = column.field
        if column.is_chosen:
            holds_values = any(heading.period) and field != REMARK
            fallback = VALUE if holds_values else IGNORE
            return field if field in FIELDS else fallback
        if field == OTHER and self._is_rank(column, earlier_fields):
            return VALUE
        if field in (REMARK, OTHER) and not (
            _SCORE_HEADING.match(column.heading) and self._areas.is_numeric_after_names(position)
        ):
            is_local = self._areas.level_of(position) is LocationLevel.LOCAL_GOVERNMENT
            default_field = PLACE if position in self._areas.name_levels else IGNORE
            return LOCAL_GOVERNMENT if is_local else default_field
        if any(heading.period) and field not in (UNIT, STATUS, SOURCE):
            return PLACE if not self._cells.has_numbers(position) and self._areas.level_of(position) else VALUE
        # A letter in the third position means a word rather than a row number such as "1." or "2a".
        has_words = field == ROW_NUMBER and self._cells.most_cells_match(position, lambda text: text[2:3].isalpha())
        if field is None or field not in FIELDS or has_words:
            return None
        return (
            self._field_of_numeric_column(column, field, earlier_fields)
            if self._cells.has_values(position)
            else self._confirm_field(column, field)
        )

    def _field_of_numeric_column(self, column: SheetColumn, field: str, earlier_fields: Mapping[int, str]) -> str:
        """Decide whether numbers below the heading of a label are labels, or values such as a count of districts."""
        position = column.at
        is_first = all(earlier_field in (IGNORE, ROW_NUMBER) for earlier_field in earlier_fields.values())
        precedes_values = VALUE not in earlier_fields.values() and any(
            self._cells.has_values(other) for other in self._cells.columns if other > position
        )
        if field == ROW_NUMBER:
            numbers = self._cells.numbers(position)
            is_only_numbering = sum(other.field == ROW_NUMBER for other in self._cells.columns.values()) == 1
            follows_period = any(earlier_field in PERIOD_FIELDS for earlier_field in earlier_fields.values())
            # After a period, rising numbers that do not begin with 1 may be a value that grows over time.
            may_count_rows = numbers == sorted(numbers) and (numbers[:1] == [Decimal(1)] or not follows_period)
            if is_first or (precedes_values and is_only_numbering and may_count_rows):
                return ROW_NUMBER
            is_headed_as_numbering = _ROW_NUMBER_HEADING.fullmatch(plain_heading(column.heading))
            return IGNORE if is_headed_as_numbering and not self._is_rank(column, earlier_fields) else VALUE
        if len(column.levels) > 1 and field_of(plain_heading(column.levels[-1])) is None:
            return AREA_CODE if field in AREA_FIELDS and CODE_HEADING.search(column.heading) else VALUE
        if field in (*AREA_FIELDS, LOCAL_GOVERNMENT):
            return self._areas.field_of_numeric_column(column, field, precedes_values=precedes_values)
        is_label = True
        if field in (MEASURE, UNIT, SOURCE):
            is_label = is_first
        elif field == YEAR and not precedes_values:
            has_unreadable_year = any(map(str.isdecimal, column.heading))  # as a form's "ปี 25.." has
            is_label = not has_unreadable_year and self._cells.most_cells_match(
                position, lambda text: period_in_column(split_mark(text)[0], column.heading)[0].year
            )
        return self._confirm_field(column, field) if is_label else VALUE

    def _is_rank(self, column: SheetColumn, earlier_fields: Mapping[int, str]) -> bool:
        """Return whether a column ranks what the labels before it name, and does not just count the rows."""
        has_heading = any(RANK.fullmatch(plain_heading(level)) for level in column.levels)
        has_labels = any(field not in (IGNORE, ROW_NUMBER) for field in earlier_fields.values())
        return has_heading and has_labels and self._cells.has_values(column.at) and not self._cells.counts_up(column.at)

    def _confirm_field(self, column: SheetColumn, field: str) -> str:
        """Return the field that a heading names, or another field if the cells contradict the heading."""
        position = column.at
        if not self._cells.samples[position]:
            return field
        if field == OF_PROVINCE and self._areas.level_of(position) is LocationLevel.DISTRICT:
            return PLACE
        is_dimension = False
        if field == STATUS:
            is_dimension = not any(
                split_mark(text)[1] or FINAL_WORDS.search(text) for text in self._cells.samples[position]
            )
            if is_dimension and is_translation(self._cells, position):
                return IGNORE
        elif field == MONTH:
            is_dimension = not self._cells.most_cells_match(
                position, lambda text: any(period_in_column(text, column.heading)[0])
            )
        elif field == REGION:  # ภาค also means an economic sector, as in ภาคเกษตร (agriculture).
            is_dimension = self._cells.most_cells_match(
                position, lambda text: re.match("(?:นอก)?ภาค[ก-๙]", text)
            ) and not self._areas.level_of(position)
        elif field == PLACE:  # Labels such as ในเขตเทศบาล (municipal area) are parts, not places.
            is_dimension = (
                all(map(CATEGORY_LABEL.fullmatch, self._cells.samples[position]))
                and len(self._cells.samples[position]) > 1
            )
        elif (
            field == MEASURE
            and not self._cells.has_numbers(position)
            and repeats_measure_in_english(self._cells, position)
        ):
            return IGNORE
        return DIMENSION if is_dimension else field

    def _field_from_cells(self, column: SheetColumn, earlier_fields: Mapping[int, str]) -> str:
        """Infer the field of a column from its cells, for a heading that names none."""
        position = column.at
        precedes_values = VALUE not in earlier_fields.values()
        if self._cells.has_numbers(position):
            has_years = YEAR in earlier_fields.values() or any(
                other.field == YEAR for other in self._cells.columns.values()
            )
            may_be_years = (
                precedes_values and not has_years and (not column.heading or _YEAR_HEADING.search(column.heading))
            )
            first_area_column = min(self._areas.name_levels, default=position)
            groups_areas = position < first_area_column and any(
                self._cells.has_values(other) for other in self._cells.columns if other > first_area_column
            )
            # A number before the areas, such as a zone, is not a value.
            is_value = column.heading and not groups_areas
            default_field = VALUE if is_value else IGNORE
            return YEAR if may_be_years and self._cells.most_cells_match(position, _is_period) else default_field
        if level := self._areas.level_of(position):
            if level is LocationLevel.LOCAL_GOVERNMENT:
                return LOCAL_GOVERNMENT
            return DIMENSION if self._areas.is_second_area(position, earlier_fields) else PLACE
        if all(map(is_unit, self._cells.samples[position])) and not any(
            other.field == UNIT for other in self._cells.columns.values()
        ):
            return UNIT
        # Words under "target" or "result", such as "more than last year", describe a value and name no series.
        is_undated_value = VALUE_ROLE.fullmatch(column.heading) and (
            MEASURE in earlier_fields.values()
            or self._cells.most_cells_match(position, lambda text: shared_unit([text]))
        )
        if (
            is_undated_value
            or not (precedes_values or CATEGORY_HEADING.match(column.heading))
            or is_translation(self._cells, position)
        ):
            return IGNORE
        return MONTH if self._cells.most_cells_match(position, _is_period) else DIMENSION


def _is_period(text: str) -> bool:
    period, rest = split_period(split_mark(REVISED_MARK.sub("", text))[0])
    return any(period) and not rest
