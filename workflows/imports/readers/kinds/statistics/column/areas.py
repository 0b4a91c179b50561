"""Finds the columns of a statistical table that name or number its areas."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, OF_PROVINCE, OF_TAMBON, PLACE
from saanphaen.workflows.imports.readers.kinds.statistics.column.area_codes import CodeEvidence, code_evidence
from saanphaen.workflows.imports.readers.kinds.statistics.column.area_labels import LabelledAreas
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import CODE_HEADING, ColumnCells
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_CODE,
    AREA_FIELDS,
    DIMENSION,
    LOCAL_GOVERNMENT,
    OTHER,
    REGION,
    SOURCE,
    VALUE,
    field_of,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    ABOVE_PROVINCE,
    LocationLevel,
    area_in_title,
    locate,
    locate_code,
    province_in_office_name,
)
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, plain_heading

_MIN_LOCAL_GOVERNMENT_CODE: Final = 1_000
_MAX_REGIONS: Final = 20
_AREA_LEVEL_BY_FIELD: Final = {
    REGION: LocationLevel.REGION,
    OF_PROVINCE: LocationLevel.PROVINCE,
    OF_DISTRICT: LocationLevel.DISTRICT,
    OF_TAMBON: LocationLevel.TAMBON,
}


class AreaColumns:
    """Knows which columns name areas, and at which level. Districts are looked up in `provinces`."""

    def __init__(self, cells: ColumnCells, provinces: tuple[str, ...]) -> None:
        self._cells = cells
        self._provinces = provinces

    def level_of(self, position: int) -> LocationLevel | None:
        """Return the most frequent level in a column that mainly names areas."""
        texts = [text for text in self._cells.samples[position] if not TOTAL.fullmatch(text) and not text.isdecimal()]
        locations = (locate(text, (DISTRICT, PROVINCE, TAMBON), self._provinces) for text in texts)
        levels = Counter(location.level for location in locations if location.is_certain)
        return levels.most_common(1)[0][0] if levels and 2 * levels.total() >= len(texts) else None

    @cached_property
    def name_levels(self) -> dict[int, LocationLevel]:
        """The level of each column that names areas. The cells decide, and the heading only where they cannot."""
        levels: dict[int, LocationLevel] = {}
        for column in sorted(self._cells.columns.values(), key=lambda column: column.field not in AREA_FIELDS):
            if self._cells.has_numbers(column.at) or column.field not in (*AREA_FIELDS, OTHER, None):
                continue
            level = self.level_of(column.at) if column.field != OF_TAMBON else None
            if level not in _AREA_LEVEL_BY_FIELD.values():
                is_mixed = column.field == PLACE and level in ABOVE_PROVINCE
                level = LocationLevel.PROVINCE if is_mixed else _AREA_LEVEL_BY_FIELD.get(column.field or "")
            if level and (column.field in AREA_FIELDS or level not in levels.values()):
                levels[column.at] = level
        return levels

    @cached_property
    def office_name_column(self) -> int | None:
        """The column of office names that mention provinces, if the table otherwise only numbers the provinces."""
        province_columns = (
            position
            for position, column in self._cells.columns.items()
            if field_of(plain_heading(column.heading)) in (OF_PROVINCE, AREA_CODE)
        )
        if self.name_levels or not any(map(self._cells.has_values, province_columns)):
            return None
        text_columns = (
            position
            for position, column in self._cells.columns.items()
            if column.field != SOURCE and not self._cells.has_numbers(position)
        )
        for position in text_columns:
            if self._cells.most_cells_match(position, lambda text: province_in_office_name(text).area):
                return position
        return None

    def is_numeric_after_names(self, position: int) -> bool:
        """Return whether a column has numbers, and follows all columns that name areas."""
        return self._cells.has_values(position) and position > max(self.name_levels, default=position)

    def is_second_area(self, position: int, earlier_fields: Mapping[int, str]) -> bool:
        """Return whether the title or another column already gives the area, as with origin and destination."""
        if self._omits_province_of_title(position):
            return True
        others = [
            column.at
            for column in self._cells.columns.values()
            if earlier_fields.get(column.at, column.field) in AREA_FIELDS and column.at != position
        ]
        if self.level_of(position) is LocationLevel.NATION and len(self._cells.samples[position]) > 1:  # countries
            return bool(others)
        level_and_language = (self.level_of(position), self._cells.is_english(position))
        return any((self.level_of(other), self._cells.is_english(other)) == level_and_language for other in others)

    def _omits_province_of_title(self, position: int) -> bool:
        """Return whether a title names a province, and a headed column lists provinces or larger areas without it."""
        title_provinces = {
            location.province
            for text in self._cells.titles
            if (location := area_in_title(text, self._provinces)) and location.province
        }
        if not title_provinces or not self._cells.columns[position].heading:
            return False
        if self.level_of(position) not in (*ABOVE_PROVINCE, LocationLevel.PROVINCE):
            return False
        texts = self._cells.distinct_texts(position)
        if "จังหวัด" in texts:  # A row that is labelled just "province" stands for the one in the title.
            return False
        return title_provinces.isdisjoint(locate(text, (PROVINCE,), ()).province for text in texts)

    def field_of_numeric_column(self, column: SheetColumn, field: str, *, precedes_values: bool) -> str:
        """Decide whether the numbers below an area heading identify areas or are values."""
        position = column.at
        numbers = self._cells.numbers(column.at)
        has_fractions = any(number != int(number) for number in numbers)
        # In `Province | Whole country`, the first column holds the province's values and not its code.
        is_compared_with_country = not self.name_levels and any(map(self._is_national, self._cells.columns.values()))
        if has_fractions or (is_compared_with_country and not CODE_HEADING.search(column.heading)):
            return VALUE
        if field in (REGION, LOCAL_GOVERNMENT):
            fits = all(
                number <= _MAX_REGIONS if field == REGION else number >= _MIN_LOCAL_GOVERNMENT_CODE
                for number in numbers
            )
            return field if precedes_values and fits else VALUE
        has_names = _AREA_LEVEL_BY_FIELD.get(field) in self.name_levels.values() or (
            field == OF_PROVINCE and self.office_name_column is not None
        )
        if CODE_HEADING.search(column.heading) or has_names:
            return AREA_CODE
        evidence = self._evidence(position)
        has_level = field == PLACE or self._cells.most_cells_match(
            position, lambda text: locate_code(text).level is _AREA_LEVEL_BY_FIELD[field]
        )
        is_plausible = evidence.is_confirmed or (precedes_values and not evidence.conflicts)
        if evidence.is_official and has_level and is_plausible:
            return field
        return AREA_CODE if field == OF_PROVINCE and precedes_values and not self.name_levels else VALUE

    def check_codes(self, fields: dict[int, str]) -> dict[int, CodeEvidence]:
        """Compare the columns of area codes with the names beside them, and ignore in `fields` those that conflict.

        Numbers under a heading that is not imported become codes if the names confirm them. Return the evidence on each
        column that may hold codes, even if it is ignored.
        """
        evidence_by_column: dict[int, CodeEvidence] = {}
        has_names = any(
            field in (*AREA_FIELDS, LOCAL_GOVERNMENT) and not self._cells.has_numbers(position)
            for position, field in fields.items()
        )
        has_names = has_names or self.office_name_column is not None
        for position, column in self._cells.columns.items():
            may_be_codes = (
                column.field == OTHER and has_names and self._cells.has_values(position) and fields[position] == IGNORE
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
                evidence_by_column[position] = evidence
            if not column.is_chosen:
                fields[position] = AREA_CODE if position in evidence_by_column and not evidence.conflicts else IGNORE
        return evidence_by_column

    def labelled_areas(self, fields: Mapping[int, str]) -> Iterator[tuple[int, LabelledAreas]]:
        """Yield each column of labels with an unknown heading, and its labels for the areas."""
        areas = [position for position, field in fields.items() if field in AREA_FIELDS]
        for position, column in self._cells.columns.items():
            if not areas or fields[position] != DIMENSION or column.field or not self._cells.samples[position][1:]:
                continue
            finest = max(areas, key=lambda area: (len(self._cells.samples[area]), not self._cells.is_english(area)))
            cells = set(self._cells.filled_down([finest, position]))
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

    def _is_national(self, column: SheetColumn) -> bool:
        """Return whether a column has the values of the whole country."""
        levels = (locate(text, (PROVINCE,), ()).level for text in column.levels)
        return LocationLevel.NATION in levels and self._cells.has_values(column.at)

    def _evidence(self, position: int) -> CodeEvidence:
        levels = (
            self.name_levels if self.office_name_column is None else {self.office_name_column: LocationLevel.PROVINCE}
        )
        return code_evidence(self._cells.rows, position, levels, self._provinces)
