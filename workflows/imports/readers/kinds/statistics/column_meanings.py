"""Proposes the meaning of each column of an imported statistical table from its heading and its cells.

A meaning is called a field. A column holds either values or labels that describe its row: the measure (what is
counted), a dimension (a category such as sex), the unit, the area or the period. `ROW_NUMBER` is the field for row
numbers, and `OTHER` is for recognized headings that are not imported.

A `SheetColumn` has its position in `at` and its stacked header cells in `levels`. Its `field` comes from the heading
alone, unless `is_chosen` says that the field was chosen explicitly.

Text columns before the values are dimensions, and so is a column without which rows would have equal labels. A column
that separates no rows holds footnotes if it explains marks, has long texts after the values or is mostly empty.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cached_property
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import (
    OF_DISTRICT,
    OF_PROVINCE,
    OF_TAMBON,
    PLACE,
    REMARK,
    ROW_NUMBER,
    YEAR,
)
from saanphaen.workflows.imports.readers.kinds.statistics.area_codes import CodeEvidence, code_evidence
from saanphaen.workflows.imports.readers.kinds.statistics.area_labels import (
    LabelledAreas,
    labels_follow_levels,
    labels_group_areas,
)
from saanphaen.workflows.imports.readers.kinds.statistics.code_columns import (
    follows_labels,
    has_equally_long_numbers,
    has_recurring_whole_numbers,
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
    split_role,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    ABOVE_PROVINCE,
    LocationLevel,
    area_in_title,
    locate,
    locate_code,
    province_in_office_name,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    RANK,
    is_unit,
    shared_unit,
    split_mark,
    split_unit,
)
from saanphaen.workflows.imports.readers.kinds.statistics.periods import period_in_column, split_period
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import FINAL_WORDS
from saanphaen.workflows.imports.readers.non_data_rows import BARE_TOTAL, TOTAL, is_note
from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

_SAMPLE_SIZE: Final = 60  # different cells by which a column is recognized
_MIN_LOCAL_GOVERNMENT_CODE: Final = 1_000
_MAX_REGIONS: Final = 20
_AREA_LEVEL_BY_FIELD: Final = {
    REGION: LocationLevel.REGION,
    OF_PROVINCE: LocationLevel.PROVINCE,
    OF_DISTRICT: LocationLevel.DISTRICT,
    OF_TAMBON: LocationLevel.TAMBON,
}
_CODE: Final = re.compile(r"รหัส|code|id$", re.IGNORECASE)
_EXPLANATION: Final = re.compile(r"หมายถึง|หมายเหตุ|^\(?(?:\*+|\d/)|\b(?:means|refers to|denotes)\b", re.IGNORECASE)
_NOTE_HEADING: Final = re.compile(r"เชิงอรรถ|คำอธิบาย|สถานะ|attribute|status|note|comment|flag", re.IGNORECASE)
# "Data" or "figures".
_ABOUT_DATA: Final = re.compile("ข้อมูล|ตัวเลข")
_CATEGORY_HEADING: Final = re.compile(r"ประเภท|ชนิด|กลุ่ม|ระดับ|สาขา|type|category|group", re.IGNORECASE)
# "Broken down by".
_BROKEN_DOWN: Final = re.compile(r"(?:จำแนก|แยก)ตาม")
_LAND_HEADING: Final = re.compile("เนื้อที่|พื้นที่|ไร่")
# A land area in the Thai units rai, ngan and square wa, such as 12-3-45.
_RAI_NGAN_WA: Final = re.compile(r"[\d,]+-[0-3]-[\d.]+")
# "Aspect", "section", "issue" or "agency". Numbers below these headings can be scores.
_SCORE_HEADING: Final = re.compile("ด้าน|หมวด|ประเด็น|หน่วยงาน")
_REPEAT_TOLERANCE: Final = 1.02  # Real tables repeat a few rows.
_LONG_NOTE: Final = 40  # characters
_ROW_NUMBER_HEADING: Final = re.compile(r"ลำดับ(?:ที่|ความสำคัญ)?|(?:เลข)?ที่|no|id")
_KEY_FIELDS: Final = (MEASURE, DIMENSION, UNIT, LOCAL_GOVERNMENT, AREA_CODE, *AREA_FIELDS, *PERIOD_FIELDS)
"""The fields that distinguish one row from another."""
_LANGUAGE: Final = re.compile(r"(?:th|thai|en|eng|english|(?:ภาษา)?(?:ไทย|อังกฤษ))$")
_YEAR_HEADING: Final = re.compile(r"^ปี|year|^yr", re.IGNORECASE)


class ColumnMeanings:
    """Holds the visible columns of a table, and proposes a field for each."""

    def __init__(self, table: SheetTable, provinces: tuple[str, ...]) -> None:
        self._provinces = provinces
        self._titles = [text for text in table.title_texts if not is_note([text])]
        self._rows = [row.values for row in table.rows if _is_record(row.values)]
        headed = {column.at: column for column in table.columns}
        for column in (column for column in table.columns if (column.field or "").startswith(YEAR_FIELD_PREFIX)):
            after = headed.get(column.at + 1, SheetColumn(column.at + 1, "", None))
            if not after.heading and not after.is_chosen and self._alternates_with_previous(after.at):
                headed[after.at] = replace(column, at=after.at)  # A CSV file does not keep merged headings.
        visible = (
            position for position in range(max(headed, default=-1) + 1) if position not in table.sheet.hidden_columns
        )
        self.columns = {position: headed.get(position, SheetColumn(position, "", None)) for position in visible}
        self.samples = {position: self.distinct_texts(position, _SAMPLE_SIZE) for position in self.columns}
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

    def distinct_texts(self, position: int, limit: int | None = None) -> list[str]:
        """Return the different texts of a column, in the order of the rows."""
        cells = list(dict.fromkeys(row[position] for row in self._rows if position < len(row)))[:limit]
        return [canonical(format_cell_value(cell)) for cell in cells if not is_blank_cell(cell)]

    @property
    def label_headings(self) -> set[str]:
        """The header cells above the columns of text."""
        return {
            level
            for position, column in self.columns.items()
            if not self._has_numbers(position)
            for level in column.levels
        }

    def count_totals(self, columns: Sequence[int], period_columns: Sequence[int]) -> int:
        """Return the largest number of rows in one period that some columns label as totals."""
        counts = Counter(
            period
            for row, period in zip(self._rows, self._filled_down(period_columns), strict=True)
            if any(TOTAL.fullmatch(format_cell_value(row[position])) for position in columns if position < len(row))
        )
        return max(counts.values(), default=0)

    def overlaps_previous(self, position: int) -> bool:
        """Return whether any row has a number both in a column and in the one before it."""
        return any(
            read_number(row[position]) is not None and read_number(row[position - 1]) is not None
            for row in self._rows
            if position < len(row)
        )

    def nested_labels(self, position: int) -> set[str]:
        """Return the labels that recur below different rows, such as the same occupations below each sex."""
        counts = Counter(
            canonical(format_cell_value(row[position])) for row in self._rows if position < len(row) and row[position]
        )
        repeated = {text for text, count in counts.items() if count > 1}
        return repeated if len(repeated) > 1 and next(iter(counts)) not in repeated else set()

    def is_english(self, position: int) -> bool:
        """Return whether most cells of a column have no Thai text."""
        return self._most_cells_match(position, str.isascii)

    def is_offset_from_previous(self, position: int) -> bool:
        """Return whether a column is the one before it minus a constant, such as a target."""
        pairs = {
            (read_number(row[position - 1]), read_number(row[position]))
            for row in self._rows[:_SAMPLE_SIZE]
            if position < len(row)
        }
        differences = [round(float(left - right), 4) for left, right in pairs if left and right]
        # At least three rows must show the same difference.
        return bool(differences[2:]) and len(set(differences)) == 1

    def is_indented(self, position: int) -> bool:
        """Return whether a column holds the indented labels of the one before it: no row fills both."""
        if position - 1 not in self.columns or self.columns[position].heading not in (
            "",
            self.columns[position - 1].heading,
        ):
            return False
        return not self._has_numbers(position) and not any(
            len(row) > position and row[position] and row[position - 1] for row in self._rows
        )

    def propose_fields(self, headings: Mapping[int, ValueHeading]) -> dict[int, str]:
        """Return a field for each column."""
        fields: dict[int, str] = {}
        for position, column in self.columns.items():
            fields[position] = self._field_from_heading(column, headings[position], fields) or self._field_from_cells(
                column, fields
            )
            if fields.get(position - 1) in AREA_FIELDS and self.is_indented(position):
                fields[position] = PLACE
            elif fields[position] == VALUE and not any(headings[position].period) and self._is_empty(position):
                fields[position] = IGNORE
        self._check_codes(fields)
        self._find_notes(fields)
        self._add_separating_columns(fields, headings)
        self.english_columns = dict(self._language_pairs(fields))
        fields |= dict.fromkeys(self.english_columns.values(), IGNORE)
        area_labels = dict(self._area_labels(fields))
        area_groups = {position: pairs for position, pairs in area_labels.items() if labels_group_areas(pairs)}
        fields |= {position: IGNORE for position, pairs in area_groups.items() if labels_follow_levels(pairs)}
        value_headings = [headings[position] for position, field in fields.items() if field == VALUE]
        has_named_values = all(heading.measure != heading.part for heading in value_headings)
        if has_named_values or MEASURE in fields.values():
            self.possible_level_columns = [
                position
                for position, pairs in area_labels.items()
                if position not in area_groups and labels_follow_levels(pairs)
            ]
        if not has_named_values:
            self.possible_level_columns += self._constants_before_areas(fields)
        fields |= dict.fromkeys(self.possible_level_columns, IGNORE)
        # If the headings do not all name a measure, a column of labels may name it.
        if MEASURE not in fields.values() and not has_named_values:
            unknown = (
                position
                for position, field in fields.items()
                if field == DIMENSION and self.columns[position].field is None
            )
            name_columns = [
                position for position in unknown if not self._has_numbers(position) and not self._area_level(position)
            ]
            if (
                first := next((position for position in name_columns if self._names_measures(position)), None)
            ) is not None:
                fields[first] = MEASURE
                self.area_group_columns = [first] if first in area_groups else []
            elif any(column.field for column in self.columns.values()):
                self.category_columns = name_columns
        # Beside a series of years, columns without a year hold its sums and means.
        if _is_series_of_years(value_headings) and YEAR not in fields.values():
            fields |= {
                position: IGNORE
                for position, field in fields.items()
                if field == VALUE and not headings[position].period.year
            }
        self.possible_code_columns = dict(self._possible_codes(fields, headings))
        self.possible_code_columns |= dict.fromkeys(self._codes_before_areas(fields, headings), IGNORE)
        return fields | self.possible_code_columns

    def _possible_codes(
        self, fields: Mapping[int, str], headings: Mapping[int, ValueHeading]
    ) -> Iterator[tuple[int, str]]:
        """Yield each column of values that behaves like a label, with the field to propose for it.

        Such a column follows another label, precedes one, tells equal rows apart, or is headed like a code.
        """
        value_columns = [position for position, field in fields.items() if field == VALUE]
        suspects = [
            position
            for position in value_columns
            if headings[position] == ValueHeading(headings[position].measure)
            and split_role(headings[position])[0]
            and has_recurring_whole_numbers(self._cells(position))
        ]
        if not suspects or len(suspects) == len(value_columns):
            return
        keys = [position for position, field in fields.items() if field in _KEY_FIELDS]
        labels = {position: self._cells(position) for position in keys if fields[position] in (MEASURE, DIMENSION)}
        row_count = self.count_distinct_rows(keys)
        has_equal_rows = row_count * _REPEAT_TOLERANCE < len(self._rows)
        for position in suspects:
            heading = self.columns[position].heading
            is_headed_as_code = _CODE.search(heading) or _CATEGORY_HEADING.search(heading)
            if has_equal_rows and self.count_distinct_rows([*keys, position]) * _REPEAT_TOLERANCE >= len(self._rows):
                yield position, DIMENSION
            elif follows_labels(self._cells(position), labels):
                yield position, IGNORE
            elif is_headed_as_code or position < max(labels, default=0) < max(value_columns):
                yield position, DIMENSION

    def _codes_before_areas(self, fields: Mapping[int, str], headings: Mapping[int, ValueHeading]) -> list[int]:
        """Return the columns of values that stand like codes: directly before the names of areas and other values."""
        value_columns = [position for position, field in fields.items() if field == VALUE]
        heading_counts = Counter(self.columns[position].heading for position in value_columns)
        return [
            position
            for position in value_columns[:-1]
            if fields.get(position + 1) in AREA_FIELDS
            and not self.columns[position].field
            and not any(headings[position].period)
            and heading_counts[self.columns[position].heading] == 1  # Tables side by side repeat their headings.
            and has_equally_long_numbers(self._cells(position))
        ]

    def _language_pairs(self, fields: Mapping[int, str]) -> Iterator[tuple[int, int]]:
        """Yield the Thai and English columns, such as `item_th` and `item_en`, whose labels match one to one."""
        stems = {
            position: _LANGUAGE.sub("", plain_heading(column.heading)) for position, column in self.columns.items()
        }
        thai_columns = {
            stem: position
            for position, stem in stems.items()
            if stem and fields[position] in (MEASURE, DIMENSION) and not self.is_english(position)
        }
        for position, column in self.columns.items():
            thai = thai_columns.get(stems[position])
            if thai is None or column.heading == self.columns[thai].heading or not self.is_english(position):
                continue
            if fields[position] == IGNORE or (fields[position] in (MEASURE, DIMENSION) and not column.is_chosen):
                counts = set(map(self.count_distinct_rows, ([thai], [position], [thai, position])))
                if len(counts) == 1:
                    yield thai, position

    @cached_property
    def translated_units(self) -> dict[tuple[int, str], str]:
        """The units that the English labels state, by the column and text of the Thai label."""
        return {
            (thai, canonical(format_cell_value(label))): unit
            for thai, english in self.english_columns.items()
            for label, translation in set(self._filled_down([thai, english]))
            if (unit := split_unit(format_cell_value(translation))[1])
        }

    def _constants_before_areas(self, fields: Mapping[int, str]) -> list[int]:
        """Return the unknown columns with a single text before the areas, if a later column can name the measures."""
        first_area = min((position for position, field in fields.items() if field in AREA_FIELDS), default=0)
        unknown = [
            position
            for position, field in fields.items()
            if field == DIMENSION
            and not (self.columns[position].field or self._has_numbers(position))
            and not self._most_cells_match(position, CATEGORY_LABEL.fullmatch)
        ]
        if MEASURE in fields.values() or max(unknown, default=0) < first_area:
            return []
        return [position for position in unknown if position < first_area and len(self.samples[position]) == 1]

    def _area_labels(self, fields: Mapping[int, str]) -> Iterator[tuple[int, LabelledAreas]]:
        """Yield each column of labels with an unknown heading, and its labels for the areas."""
        areas = [position for position, field in fields.items() if field in AREA_FIELDS]
        for position, column in self.columns.items():
            if not areas or fields[position] != DIMENSION or column.field or not self.samples[position][1:]:
                continue
            finest = max(areas, key=lambda area: (len(self.samples[area]), not self.is_english(area)))
            cells = set(self._filled_down([finest, position]))
            locations = {
                name: locate(canonical(format_cell_value(name)), (PROVINCE, DISTRICT), self._provinces)
                for name in {name for name, _label in cells if name}
            }
            pairs = {
                (locations[name], format_cell_value(label))
                for name, label in cells
                if name and label and locations[name].is_certain and not TOTAL.fullmatch(format_cell_value(label))
            }
            yield position, pairs

    def _names_measures(self, position: int) -> bool:
        """Return whether a column of labels names measures, and not just the classes of the one in the title."""
        is_mixed = any(
            split_unit(text)[1] or locate(text, (PROVINCE,), ()).is_certain for text in self.samples[position]
        )
        return is_mixed or not any(map(_BROKEN_DOWN.search, self._titles))

    def _alternates_with_previous(self, position: int) -> bool:
        """Return whether a column has numbers, and only in rows where the column before it is empty."""
        rows = [row for row in self._rows if position < len(row) and read_number(row[position]) is not None]
        return bool(rows) and all(row[position - 1] is None for row in rows)

    def _is_empty(self, position: int) -> bool:
        return not any(position < len(row) and format_cell_value(row[position]).strip() for row in self._rows)

    def _most_cells_match(self, position: int, predicate: Callable[[str], object]) -> bool:
        """Return whether more than half of a column's sampled texts match, ignoring labels of totals."""
        texts = [text for text in self.samples[position] if not TOTAL.fullmatch(text)]
        return 2 * sum(bool(predicate(text)) for text in texts) > len(texts)

    def _has_numbers(self, position: int) -> bool:
        """Return whether a column is mainly numeric. An empty column counts as numeric."""
        if _LAND_HEADING.search(self.columns[position].heading) and any(
            map(_RAI_NGAN_WA.fullmatch, self.samples[position])
        ):
            return True  # They are reported as unreadable values, and must not become labels.
        if self.samples[position] and all(map(BARE_TOTAL.fullmatch, self.samples[position])):
            return False
        return not self._most_cells_match(position, lambda text: read_number(split_mark(text)[0]) is None)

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
            _SCORE_HEADING.match(column.heading) and self._is_numeric_after_area_names(position)
        ):
            is_local = self._area_level(position) is LocationLevel.LOCAL_GOVERNMENT
            default_field = PLACE if position in self._area_name_levels else IGNORE
            return LOCAL_GOVERNMENT if is_local else default_field
        if any(heading.period) and field not in (UNIT, STATUS, SOURCE):
            return PLACE if not self._has_numbers(position) and self._area_level(position) else VALUE
        # A letter in the third position means a word rather than a row number such as "1." or "2a".
        has_words = field == ROW_NUMBER and self._most_cells_match(position, lambda text: text[2:3].isalpha())
        if field is None or field not in FIELDS or has_words:
            return None
        return (
            self._field_of_numeric_column(column, field, earlier_fields)
            if self._has_values(position)
            else self._confirm_field(column, field)
        )

    def _field_of_numeric_column(self, column: SheetColumn, field: str, earlier_fields: Mapping[int, str]) -> str:
        """Decide whether numbers below the heading of a label are labels, or values such as a count of districts."""
        position = column.at
        is_first = all(earlier_field in (IGNORE, ROW_NUMBER) for earlier_field in earlier_fields.values())
        precedes_values = VALUE not in earlier_fields.values() and any(
            self._has_values(other) for other in self.columns if other > position
        )
        if field == ROW_NUMBER:
            numbers = self._numbers(position)
            is_alone = sum(other.field == ROW_NUMBER for other in self.columns.values()) == 1
            is_over_time = numbers[:1] != [Decimal(1)] and any(
                earlier_field in PERIOD_FIELDS for earlier_field in earlier_fields.values()
            )
            if is_first or (precedes_values and is_alone and numbers == sorted(numbers) and not is_over_time):
                return ROW_NUMBER
            is_order = _ROW_NUMBER_HEADING.fullmatch(plain_heading(column.heading))
            return IGNORE if is_order and not self._is_rank(column, earlier_fields) else VALUE
        if len(column.levels) > 1 and field_of(plain_heading(column.levels[-1])) is None:
            return AREA_CODE if field in AREA_FIELDS and _CODE.search(column.heading) else VALUE
        if field in (*AREA_FIELDS, LOCAL_GOVERNMENT):
            return self._field_of_numeric_area_column(column, field, precedes_values=precedes_values)
        is_label = True
        if field in (MEASURE, UNIT, SOURCE):
            is_label = is_first
        elif field == YEAR and not precedes_values:
            is_label = self._most_cells_match(
                position, lambda text: period_in_column(split_mark(text)[0], column.heading)[0].year
            )
        return self._confirm_field(column, field) if is_label else VALUE

    def _is_rank(self, column: SheetColumn, earlier_fields: Mapping[int, str]) -> bool:
        """Return whether a column ranks what the labels before it name, and does not just count the rows."""
        has_heading = any(RANK.fullmatch(plain_heading(level)) for level in column.levels)
        has_labels = any(field not in (IGNORE, ROW_NUMBER) for field in earlier_fields.values())
        return has_heading and has_labels and self._has_values(column.at) and not self._counts_up(column.at)

    def _field_of_numeric_area_column(self, column: SheetColumn, field: str, *, precedes_values: bool) -> str:
        """Decide whether the numbers below an area heading identify areas or are values."""
        position = column.at
        numbers = self._numbers(column.at)
        is_compared = not self._area_name_levels and any(map(self._is_national, self.columns.values()))
        if any(number != int(number) for number in numbers) or (is_compared and not _CODE.search(column.heading)):
            return VALUE
        if field in (REGION, LOCAL_GOVERNMENT):
            fits = all(
                number <= _MAX_REGIONS if field == REGION else number >= _MIN_LOCAL_GOVERNMENT_CODE
                for number in numbers
            )
            return field if precedes_values and fits else VALUE
        has_names = _AREA_LEVEL_BY_FIELD.get(field) in self._area_name_levels.values() or (
            field == OF_PROVINCE and self.office_name_column is not None
        )
        if _CODE.search(column.heading) or has_names:
            return AREA_CODE
        evidence = self._evidence(position)
        has_level = field == PLACE or self._most_cells_match(
            position, lambda text: locate_code(text).level is _AREA_LEVEL_BY_FIELD[field]
        )
        if (
            evidence.is_official
            and has_level
            and (evidence.is_confirmed or (precedes_values and not evidence.conflicts))
        ):
            return field
        return AREA_CODE if field == OF_PROVINCE and precedes_values and not self._area_name_levels else VALUE

    def _is_national(self, column: SheetColumn) -> bool:
        """Return whether a column has the values of the whole country."""
        levels = (locate(text, (PROVINCE,), ()).level for text in column.levels)
        return LocationLevel.NATION in levels and self._has_values(column.at)

    def _is_numeric_after_area_names(self, position: int) -> bool:
        """Return whether a column has numbers, and follows all columns that name areas."""
        return self._has_values(position) and position > max(self._area_name_levels, default=position)

    def _numbers(self, position: int) -> list[Decimal]:
        return [number for text in self.samples[position] if (number := read_number(text)) is not None]

    def _has_values(self, position: int) -> bool:
        return bool(self.samples[position]) and self._has_numbers(position)

    @cached_property
    def _area_name_levels(self) -> dict[int, LocationLevel]:
        """The level of each column that names areas. The cells decide, and the heading only where they cannot."""
        levels: dict[int, LocationLevel] = {}
        for column in sorted(self.columns.values(), key=lambda column: column.field not in AREA_FIELDS):
            if self._has_numbers(column.at) or column.field not in (*AREA_FIELDS, OTHER, None):
                continue
            level = self._area_level(column.at) if column.field != OF_TAMBON else None
            if level not in _AREA_LEVEL_BY_FIELD.values():
                is_mixed = column.field == PLACE and level in ABOVE_PROVINCE
                level = LocationLevel.PROVINCE if is_mixed else _AREA_LEVEL_BY_FIELD.get(column.field or "")
            if level and (column.field in AREA_FIELDS or level not in levels.values()):
                levels[column.at] = level
        return levels

    def _evidence(self, position: int) -> CodeEvidence:
        levels = (
            self._area_name_levels
            if self.office_name_column is None
            else {self.office_name_column: LocationLevel.PROVINCE}
        )
        return code_evidence(self._rows, position, levels, self._provinces)

    @cached_property
    def office_name_column(self) -> int | None:
        """The column of office names that mention provinces, if the table otherwise only numbers the provinces."""
        headed = (
            position
            for position, column in self.columns.items()
            if field_of(plain_heading(column.heading)) in (OF_PROVINCE, AREA_CODE)
        )
        if self._area_name_levels or not any(map(self._has_values, headed)):
            return None
        texts = (
            position
            for position, column in self.columns.items()
            if column.field != SOURCE and not self._has_numbers(position)
        )
        return next(
            (
                position
                for position in texts
                if self._most_cells_match(position, lambda text: province_in_office_name(text).area)
            ),
            None,
        )

    def _check_codes(self, fields: dict[int, str]) -> None:
        """Use a column of codes only if no name contradicts it."""
        has_names = any(
            field in (*AREA_FIELDS, LOCAL_GOVERNMENT) and not self._has_numbers(position)
            for position, field in fields.items()
        )
        has_names = has_names or self.office_name_column is not None
        for position, column in self.columns.items():
            may_be_codes = (
                column.field == OTHER and has_names and self._has_values(position) and fields[position] == IGNORE
            )
            if fields[position] != AREA_CODE and not may_be_codes:
                continue
            evidence = self._evidence(position)
            if self.office_name_column is not None:
                evidence = replace(evidence, name_column=None)
            elif evidence.name_column is not None and fields[evidence.name_column] not in AREA_FIELDS:
                evidence = replace(evidence, name_column=None, conflicts=())
            if may_be_codes and not (evidence.is_confirmed and evidence.name_column is not None):
                continue
            if column.is_chosen or evidence.is_official or evidence.is_confirmed or not has_names:
                self.code_evidence_by_column[position] = evidence
            if not column.is_chosen:
                fields[position] = (
                    AREA_CODE if position in self.code_evidence_by_column and not evidence.conflicts else IGNORE
                )

    def _find_notes(self, fields: dict[int, str]) -> None:
        """Find the footnotes among the columns of text that separate no rows, and the columns that may be either."""
        for position in [
            position
            for position, field in fields.items()
            if field == DIMENSION and not self.columns[position].is_chosen
        ]:
            heading = self.columns[position].heading
            if (
                not heading
                or _CATEGORY_HEADING.match(heading)
                or self.is_indented(position)
                or self._most_cells_match(position, CATEGORY_LABEL.fullmatch)
            ):
                continue
            others = [other for other, field in fields.items() if field in _KEY_FIELDS and other != position]
            if (
                not others
                or not self.samples[position]
                or self.count_distinct_rows([*others, position]) > self.count_distinct_rows(others) * _REPEAT_TOLERANCE
            ):
                continue
            is_last = not any(field == VALUE for other, field in fields.items() if other > position)
            is_long = is_last and self._most_cells_match(position, lambda text: len(text) > _LONG_NOTE)
            filled = [not is_blank_cell(cell) for cell in self._cells(position)]
            is_sparse = not filled[0] and 2 * sum(filled) <= len(filled)
            splits = self._splits_series(position, fields)
            is_named = _NOTE_HEADING.search(heading) or self._most_cells_match(position, _ABOUT_DATA.match)
            if (
                is_long
                or is_sparse
                or self._most_cells_match(position, _EXPLANATION.search)
                or (is_named and (splits or not all(filled)))
            ):
                is_status = any(split_mark(text)[1] and not text.startswith("*") for text in self.samples[position])
                fields[position] = STATUS if is_status and STATUS not in fields.values() else REMARK
            elif splits and not self.has_one_label_per_group(position, fields) and self._is_like_note(position, fields):
                self.possible_footnote_columns.append(position)

    def _splits_series(self, position: int, fields: Mapping[int, str]) -> bool:
        """Return whether the text of a column changes from one period to another while all other labels stay."""
        names = _series_label_columns(fields, position)
        series = set(zip(self._filled_down(names), self._cells(position), strict=True))
        return any(field in PERIOD_FIELDS for field in fields.values()) and len(series) > len(dict(series))

    def _is_like_note(self, position: int, fields: Mapping[int, str]) -> bool:
        """Return whether a column has gaps that no group explains, or one text for all the rows of each period."""
        cells = self._cells(position)
        if any(map(is_blank_cell, cells)):
            is_outer = any(
                other > position for other in _series_label_columns(fields, position)
            )  # Further labels continue its group.
            return not is_outer or is_blank_cell(cells[0])
        periods = [other for other, field in fields.items() if field in PERIOD_FIELDS]
        return self.count_distinct_rows([*periods, position]) == self.count_distinct_rows(periods) and len(
            {*cells}
        ) < len(cells)

    def has_one_label_per_group(self, position: int, fields: Mapping[int, str]) -> bool:
        """Return whether a column has each label only in the first row of its group."""
        cells = self._cells(position)
        if None not in cells or cells[0] is None or any(cell == below is not None for cell, below in pairwise(cells)):
            return False
        keys = [other for other, field in fields.items() if field in _KEY_FIELDS and other != position]
        as_typed = len(set(zip(self._filled_down(keys), cells, strict=True)))
        as_repeated = len(set(self._filled_down([*keys, position])))
        if as_repeated != as_typed:
            return as_repeated > as_typed
        names = pairwise(self._filled_down(_series_label_columns(fields, position)))
        return all(
            cell is not None or above == labels or any(TOTAL.fullmatch(format_cell_value(label)) for label in labels)
            for cell, (above, labels) in zip(cells[1:], names, strict=True)
        )

    def _cells(self, position: int) -> list[Value]:
        return [row[position] if position < len(row) else None for row in self._rows]

    def _filled_down(self, columns: Sequence[int]) -> Iterator[tuple[Value, ...]]:
        """Yield the cells of some columns for each row. An empty cell repeats the one above it."""
        last: dict[int, Value] = dict.fromkeys(columns)
        for row in self._rows:
            last.update(
                (position, row[position]) for position in columns if position < len(row) and row[position] is not None
            )
            yield tuple(last.values())

    def _confirm_field(self, column: SheetColumn, field: str) -> str:
        """Return the field that a heading names, or another field if the cells contradict the heading."""
        position = column.at
        if not self.samples[position]:
            return field
        if field == OF_PROVINCE and self._area_level(position) is LocationLevel.DISTRICT:
            return PLACE
        is_dimension = False
        if field == STATUS:
            is_dimension = not any(split_mark(text)[1] or FINAL_WORDS.search(text) for text in self.samples[position])
            if is_dimension and self._is_translation(position):
                return IGNORE
        elif field == MONTH:
            is_dimension = not self._most_cells_match(
                position, lambda text: any(period_in_column(text, column.heading)[0])
            )
        elif field == REGION:  # ภาค also means an economic sector, as in ภาคเกษตร (agriculture).
            is_dimension = self._most_cells_match(
                position, lambda text: re.match("(?:นอก)?ภาค[ก-๙]", text)
            ) and not self._area_level(position)
        elif field == PLACE:  # Labels such as ในเขตเทศบาล (municipal area) are parts, not places.
            is_dimension = (
                all(map(CATEGORY_LABEL.fullmatch, self.samples[position])) and len(self.samples[position]) > 1
            )
        elif field == MEASURE and not self._has_numbers(position) and self._repeats_measure_in_english(position):
            return IGNORE
        return DIMENSION if is_dimension else field

    def _repeats_measure_in_english(self, position: int) -> bool:
        """Return whether a column repeats the Thai names of the measures in English."""
        earlier_columns = (
            column.at for column in self.columns.values() if column.at < position and column.field == MEASURE
        )
        return self.is_english(position) and any(not self.is_english(other) for other in earlier_columns)

    def _is_translation(self, position: int) -> bool:
        """Return whether a column after the values has one English text for each Thai label before them."""
        if not self.is_english(position) or self._has_numbers(position):
            return False
        thai = [
            other for other in self.columns if other < position and self.samples[other] and not self.is_english(other)
        ]
        if not thai or not any(self._has_numbers(other) for other in self.columns if thai[-1] < other < position):
            return False
        pairs = {
            (tuple(row[other] for other in thai), row[position])
            for row in self._rows
            if position < len(row) and row[position]
        }
        return len(pairs) == len(dict(pairs))

    def _field_from_cells(self, column: SheetColumn, earlier_fields: Mapping[int, str]) -> str:
        """Infer the field of a column from its cells, for a heading that names none."""
        position = column.at
        precedes_values = VALUE not in earlier_fields.values()
        if self._has_numbers(position):
            has_years = YEAR in earlier_fields.values() or any(other.field == YEAR for other in self.columns.values())
            may_be_years = (
                precedes_values and not has_years and (not column.heading or _YEAR_HEADING.search(column.heading))
            )
            first_area_column = min(self._area_name_levels, default=position)
            is_grouping = position < first_area_column and any(
                self._has_values(other) for other in self.columns if other > first_area_column
            )
            # A number before the areas, such as a zone, is not a value.
            is_value = column.heading and not is_grouping
            default_field = VALUE if is_value else IGNORE
            return YEAR if may_be_years and self._most_cells_match(position, _is_period) else default_field
        if level := self._area_level(position):
            if level is LocationLevel.LOCAL_GOVERNMENT:
                return LOCAL_GOVERNMENT
            return DIMENSION if self._is_second_area(position, earlier_fields) else PLACE
        if all(map(is_unit, self.samples[position])) and not any(
            other.field == UNIT for other in self.columns.values()
        ):
            return UNIT
        # Words under "target" or "result", such as "more than last year", describe a value and name no series.
        is_undated_value = VALUE_ROLE.fullmatch(column.heading) and (
            MEASURE in earlier_fields.values() or self._most_cells_match(position, lambda text: shared_unit([text]))
        )
        if (
            is_undated_value
            or not (precedes_values or _CATEGORY_HEADING.match(column.heading))
            or self._is_translation(position)
        ):
            return IGNORE
        return MONTH if self._most_cells_match(position, _is_period) else DIMENSION

    def _is_second_area(self, position: int, earlier_fields: Mapping[int, str]) -> bool:
        """Return whether the title or another column already gives the area, as with origin and destination."""
        title_provinces = {
            location.province
            for text in self._titles
            if (location := area_in_title(text, self._provinces)) and location.province
        }
        if (
            title_provinces
            and self.columns[position].heading
            and self._area_level(position) in (*ABOVE_PROVINCE, LocationLevel.PROVINCE)
        ):
            texts = self.distinct_texts(position)
            if "จังหวัด" not in texts and title_provinces.isdisjoint(
                locate(text, (PROVINCE,), ()).province for text in texts
            ):
                return True
        others = [
            column.at
            for column in self.columns.values()
            if earlier_fields.get(column.at, column.field) in AREA_FIELDS and column.at != position
        ]
        if self._area_level(position) is LocationLevel.NATION and len(self.samples[position]) > 1:  # countries
            return bool(others)
        kind = (self._area_level(position), self.is_english(position))
        return any((self._area_level(other), self.is_english(other)) == kind for other in others)

    def _area_level(self, position: int) -> LocationLevel | None:
        """Return the most frequent level in a column that mainly names areas."""
        texts = [text for text in self.samples[position] if not TOTAL.fullmatch(text) and not text.isdecimal()]
        locations = (locate(text, (DISTRICT, PROVINCE, TAMBON), self._provinces) for text in texts)
        levels = Counter(location.level for location in locations if location.is_certain)
        return levels.most_common(1)[0][0] if levels and 2 * levels.total() >= len(texts) else None

    def _add_separating_columns(self, fields: dict[int, str], headings: Mapping[int, ValueHeading]) -> None:
        """Make a dimension of each column without which several rows would have the same labels."""
        label_columns = [position for position, field in fields.items() if field in _KEY_FIELDS]
        value_columns = [position for position, field in fields.items() if field == VALUE]
        unused_columns = [
            position
            for position, field in fields.items()
            if field in (IGNORE, SOURCE) and self.columns[position].field != REMARK
        ]
        possible_code_columns = [
            position
            for position in value_columns[:-1]
            if not any(headings[position].period) and not headings[position].location
        ]
        distinct_row_count = self.count_distinct_rows(label_columns)
        for position in (*sorted(unused_columns, key=self._has_numbers), *possible_code_columns):
            if distinct_row_count == len(self._rows):
                break
            if self._is_translation(position):
                continue
            is_number = self._has_numbers(position)
            is_only_value = (
                position in possible_code_columns and headings[value_columns[-1]] == ValueHeading()
            )  # The last is headed just "value".
            is_label = is_only_value or (position in possible_code_columns and self._counts_up(position))
            if (
                is_number
                and not is_label
                and (not label_columns or 2 * self.count_distinct_rows([position]) > len(self._rows))
            ):
                continue
            count_with_column = self.count_distinct_rows([*label_columns, position])
            # The column must double the distinct rows. For text, resolving half of the duplicate rows is enough.
            if count_with_column >= 2 * distinct_row_count or (
                not is_number and 2 * (count_with_column - distinct_row_count) >= len(self._rows) - distinct_row_count
            ):
                fields[position] = DIMENSION
                distinct_row_count = count_with_column
                label_columns.append(position)

    def _counts_up(self, position: int) -> bool:
        """Return whether a column holds consecutive numbers, such as ages or village numbers."""
        numbers = self._numbers(position)
        return (
            len(numbers) > 1
            and numbers[0] in (0, 1)
            and all(number - previous == 1 for previous, number in pairwise(numbers))
        )

    def count_distinct_rows(self, columns: Sequence[int]) -> int:
        """Count the combinations of cells in some columns. An empty cell repeats the one above it."""
        merged = (0 not in columns and isinstance(row[0], str) and bool(TOTAL.match(row[0])) for row in self._rows)
        labels = (tuple(map(str, cells)) for cells in self._filled_down(columns))
        return len(set(zip(merged, labels, strict=True)))  # A total can be merged over the labels.


def _is_series_of_years(headings: Sequence[ValueHeading]) -> bool:
    """Return whether the dated columns are the table's subject, and not just a few of its many measures."""
    dated = [heading for heading in headings if heading.period.year]
    measures = {split_role(heading)[0] for heading in dated}
    if len(measures) < len({(split_role(heading)[0], heading.period) for heading in dated}):
        return True  # One measure has several periods.
    others = [heading for heading in headings if not heading.period.year and split_role(heading)[0]]
    return bool(dated) and (not others or ("" in measures and len(others) == 1))


def _series_label_columns(fields: Mapping[int, str], excluded_column: int) -> list[int]:
    """Return the columns that distinguish series, except `excluded_column`."""
    return [
        position
        for position, field in fields.items()
        if field in _KEY_FIELDS and field not in PERIOD_FIELDS and position != excluded_column
    ]


def _is_record(values: Sequence[Value]) -> bool:
    """Return whether a row has enough cells to hold data rather than a title or a note."""
    filled = [value for value in values if value is not None]
    return bool(filled[2:]) or (len(filled) > 1 and not is_note([format_cell_value(filled[0])]))


def _is_period(text: str) -> bool:
    period, rest = split_period(split_mark(REVISED_MARK.sub("", text))[0])
    return any(period) and not rest
