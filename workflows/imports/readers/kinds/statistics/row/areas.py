"""Finds the area of each row of an imported statistical table.

The hierarchy of provinces, districts and tambons (subdistricts) is given either by several columns or by the order of
the rows. A field is the meaning of a column: `OF_PROVINCE` holds provinces, and `PLACE` holds areas of any level. The
code looks for the Thai words ประเทศ (country), จังหวัด (province), เขต (zone) and อื่น (other).
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cached_property
from typing import Final, NamedTuple

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, OF_PROVINCE, OF_TAMBON, PLACE
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_CODE,
    CATEGORY_LABEL,
    LOCAL_GOVERNMENT,
    REGION,
)
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    ABOVE_PROVINCE,
    GRAND_TOTAL_WORDS,
    Location,
    LocationLevel,
    combined_area,
    locate,
    locate_code,
    locate_region,
    members_of,
    subtotal_area,
)
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, TOTAL_LABEL
from saanphaen.workflows.imports.readers.sheets import format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import read_number

_WHOLE_AREA_LABEL: Final = re.compile(
    r"(?:ค่า)?เฉลี่ย(?P<of>.*)|ภาพรวม.*|(?:ทั้ง|ทุก)(?:จังหวัด|อำเภอ|ตำบล|ภาค).*|จังหวัด|(?i:all|average)"
)
_LARGER_AREA_LABEL: Final = re.compile("ประเทศ|ภาค|กลุ่มจังหวัด")
# Words for a kind of area or for a mean, which no name of a village has.
_AREA_WORD: Final = re.compile("ประเทศ|อาณาจักร|ภาค|จังหวัด|อำเภอ|ตำบล|หมู่|เขต|โซน|กลุ่ม|พื้นที่|เทศบาล|เฉลี่ย")
_MAX_SUBTOTAL_SHARE: Final = 0.8  # the share of a table's provinces that a subtotal can cover
_RANK: Final = {level: rank for rank, level in enumerate((*LocationLevel, None))}


class RowArea(NamedTuple):
    """The area of a row."""

    location: Location
    is_total: bool = False
    part: str = ""
    """A part of the area above it, such as `ในเขตเทศบาล` (inside municipalities)."""


class RowAreas:
    """Tracks the current area while the rows of a table are read from top to bottom."""

    def __init__(self, layout: Layout, table_area: Location, provinces: tuple[str, ...]) -> None:
        self.layout = layout
        self.table_area = table_area
        self._provinces = (table_area.province,) if table_area.province else provinces
        self._all_provinces = self._provinces
        self._district = table_area.district  # the district whose tambons follow
        self._heading_area: Location | None = None  # the area that the last heading row named
        self._current_area = table_area
        self._parent = table_area.area  # the area that contains the local governments which follow
        self._provinces_since_total: dict[Location, None] = {}  # used as an ordered set
        self._blocks: set[Location] = set()  # the areas that headings have named, and districts above their tambons
        self._blocks_since_total: set[Location] = set()
        self._last_total = ""  # the label of the row above, if that is a total
        # Whether totals follow their parts. It is None until the first total is read.
        self._are_totals_below: bool | None = None
        self.is_place: dict[str, bool] = {}
        """The decision about each label that `possible_place` has returned."""

    def find(self, text: str, field: str = PLACE) -> Location:
        """Return the area that a cell names at this point of the table."""
        if field == REGION:
            return locate_region(text)
        levels: tuple[int, ...] = (DISTRICT, PROVINCE)
        if field in (OF_PROVINCE, AREA_CODE):
            levels = (PROVINCE,)
        elif field == OF_TAMBON or (self._district and self.layout.has_tambons and field == PLACE):
            levels = (TAMBON, *levels)
        elif field == PLACE:
            levels = (*levels, TAMBON) if self.table_area.province else (PROVINCE, DISTRICT, TAMBON)
        if field == LOCAL_GOVERNMENT and text.isdecimal():
            return Location(place=text)
        return locate(text, levels, self._provinces, self._district)

    def begin_block(self, location: Location) -> None:
        """Apply a heading row to the rows below it."""
        self._enter(location)
        if location.level is LocationLevel.DISTRICT:
            self._district = location.area
        else:
            self._heading_area = location
        self._add_block(location)

    def area_of_row(self, labels: Mapping[int, str]) -> RowArea | None:
        """Return the area of a row, or None if its area columns are empty.

        Each area column narrows the area of those before it, as a district does after its province. A cell that only
        repeats that area, as a translation or a code, is skipped.
        """
        if not self.layout.area_columns:
            return RowArea(self._current_area)
        location: Location | None = None
        previous_text = previous_field = ""  # of the last cell that gave an area
        part = ""
        filled_columns = [position for position in self.layout.area_columns if position in labels]
        for position in filled_columns:
            text = canonical(labels[position])
            field = self.layout.label_fields[position]
            code = labels.get(self.layout.code_column_by_name_column.get(position, -1))
            named = _with_code(self.find(text, field), code, adjacent_area=location)
            is_needless_translation = position in self.layout.translation_columns and (
                bool(part) or _needs_no_translation(location, named)
            )
            changes_script = field in (previous_field, PLACE) and text.isascii() != previous_text.isascii()
            may_restate_area = location is not None and (changes_script or field == AREA_CODE)
            if is_needless_translation or (may_restate_area and not named.is_certain):
                continue
            # Check the name first, because the tambon รวมไทยพัฒนา begins with "total".
            if not named.is_certain and not self._is_place_like_total(text, position):
                if TOTAL.fullmatch(text) or _WHOLE_AREA_LABEL.fullmatch(text):
                    return self.area_of_total(text, field, location)._replace(part=part)
                if self._is_part_label(text, named):
                    part = f"{part} {text}".strip()
                    continue
            if location and _is_no_smaller(named, location):
                is_same_area = location.area is not None and named.area == location.area
                if is_same_area or field == previous_field or field not in (OF_DISTRICT, OF_TAMBON):
                    continue  # a translation, or the region that follows from the province
                named = _place_inside(location, text, field)
            location = self._complete_location(named, field, location)
            previous_text = text
            previous_field = field
        if part and not location:
            location = self._area_around_part(part)
        return RowArea(location, part=part) if location else None

    def _is_part_label(self, text: str, named: Location) -> bool:
        """Return whether a label in an area column names a part of an area, such as ในเขตเทศบาล, and not an area."""
        is_category = CATEGORY_LABEL.fullmatch(text) is not None and "อื่น" not in text
        return is_category or (not named.level and text in self.layout.nested_labels)

    def _area_around_part(self, part: str) -> Location:
        """Return the area of a row that names only a part. A zone divides the area around a place without a code."""
        within = self._current_area.within
        return locate_code(within) if within and "เขต" in part else self._current_area

    def area_of_total(self, text: str, field: str = PLACE, adjacent_area: Location | None = None) -> RowArea:
        """Return the area of a total: the one that it names, the one beside it, or that of the rows above it."""
        total = TOTAL.fullmatch(text)
        match = total or _WHOLE_AREA_LABEL.fullmatch(text)
        name = match["of"] if match and match["of"] else ""  # น่าน in รวมน่าน (total of Nan)
        named = locate(name.strip().removeprefix("ทั้ง"), (DISTRICT, PROVINCE), self._provinces)
        district = self._district if self._district and self._closes_block(locate_code(self._district), text) else None
        heading_area = self._heading_area
        if heading_area and not self._closes_block(heading_area, text):
            heading_area = None
        self._blocks_since_total = set()
        self._last_total = text
        self._district = self.table_area.district
        summed = list(self._provinces_since_total)
        self._provinces_since_total = {}
        if self._are_totals_below is None:
            self._are_totals_below = bool(summed)
        is_grand_total = GRAND_TOTAL_WORDS.search(text) is not None
        mentions_province = "จังหวัด" in text
        if named.is_certain:
            location = named
        elif adjacent_area and not (is_grand_total and adjacent_area.level in ABOVE_PROVINCE):
            province = adjacent_area.province if mentions_province else None
            location = locate_code(province) if province else adjacent_area
        elif _LARGER_AREA_LABEL.search(text):
            location = _first_above_province(heading_area, self._subtotal(text, summed), self.table_area)
        elif mentions_province and (province := (heading_area or self.table_area).province):
            location = locate_code(province)
        elif text == "จังหวัด" and len(self._provinces) == 1:  # "province", compared with the country
            location = locate_code(self._provinces[0])
        elif district and field not in (OF_DISTRICT, OF_PROVINCE) and not is_grand_total:
            location = locate_code(district)
        elif heading_area and (heading_area.province or (self._has_subtotals and not is_grand_total)):
            location = heading_area
        else:
            subtotal = self._subtotal(text, summed) if total else None
            location = subtotal or self._area_of_all_blocks()
        self._current_area = location if any(location) else Location(place=text)
        return RowArea(self._current_area, total is not None)

    def _closes_block(self, block: Location, text: str) -> bool:
        """Return whether a total can be that of the last block alone, and not of rows outside it too."""
        provinces = {location.province for location in self._provinces_since_total}
        members = {block.province} if block.province else {*members_of(block.area or "")}
        # Publishers draw the borders of regions differently, so a few provinces outside a region prove nothing.
        tolerated = 0 if block.province else len(provinces) // 2
        if members and len(provinces - members) > tolerated:
            return False
        is_grand_total = bool(GRAND_TOTAL_WORDS.search(text))
        if self._last_total not in ("", text) and is_grand_total:
            return sum(other.level is block.level for other in self._blocks) <= 1
        has_several = sum(other.level is block.level for other in self._blocks_since_total) > 1
        return not has_several or (self._has_subtotals and not is_grand_total)

    def _area_of_all_blocks(self) -> Location:
        """Return the area of the whole table, which is no single province if its headings name several."""
        has_several = len({block.province for block in self._blocks} - {None}) > 1
        if has_several and self.table_area.province:
            return combined_area(self._blocks) or Location()
        return self.table_area

    def _add_block(self, location: Location) -> None:
        self._blocks.add(location)
        self._blocks_since_total.add(location)

    def possible_place(self, labels: Mapping[int, str]) -> str | None:
        """Return a row's undecided label that begins like a total and stands first or last, but adds up nothing."""
        for position in self.layout.area_columns:
            text = canonical(labels.get(position, ""))
            if text in self._outer_labels and text not in self.is_place and self._may_name_place(text, position):
                if self.find(text, self.layout.label_fields[position]).is_certain or self._is_sum(text, position):
                    self.is_place[text] = False
                else:
                    return text
        return None

    def _is_sum(self, text: str, position: int) -> bool:
        """Return whether the rows with a label have the sum of the other places in some column."""
        cells = self.layout.column_cells
        labels = [canonical(format_cell_value(cell)) for cell in cells.values_of(position)]
        for column in self.layout.value_headings:
            rows = list(zip(labels, (read_number(cell) or 0 for cell in cells.values_of(column)), strict=True))
            own = sum(number for label, number in rows if label == text)
            if own and own == sum(number for label, number in rows if label != text and not TOTAL_LABEL.match(label)):
                return True
        return False

    def _is_place_like_total(self, text: str, position: int) -> bool:
        """Return whether a label such as the village รวมมิตร only begins like a total.

        It does if it stands among the other places. Above or below them, the user decides.
        """
        return self._may_name_place(text, position) and self.is_place.get(text, text not in self._outer_labels)

    def _may_name_place(self, text: str, position: int) -> bool:
        """Return whether a label begins like a total, but its other words name no area."""
        total = TOTAL.fullmatch(text)
        if total is None or TOTAL_LABEL.match(text) or self.layout.label_fields[position] in (REGION, OF_PROVINCE):
            return False
        name = total["of"]
        return bool(name) and not (_AREA_WORD.search(text) or locate(name, (DISTRICT, PROVINCE), self._provinces).level)

    @cached_property
    def _outer_labels(self) -> set[str]:
        """The first and the last label of each area column, apart from plain totals."""
        columns = map(self.layout.column_cells.distinct_texts, self.layout.area_columns)
        labels = ([text for text in texts if not TOTAL_LABEL.match(text)] for texts in columns)
        return {text for texts in labels for text in (*texts[:1], *texts[-1:])}

    def _subtotal(self, text: str, summed: list[Location]) -> Location | None:
        """Return the area of a total that closes only some of the table's provinces."""
        if (
            not (summed and self._are_totals_below and self._has_subtotals)
            or GRAND_TOTAL_WORDS.search(text)
            or "ประเทศ" in text
        ):
            return None
        return subtotal_area(text, summed) if len(summed) <= _MAX_SUBTOTAL_SHARE * self._province_count else None

    @cached_property
    def _province_count(self) -> int:
        named = (
            locate(text, (PROVINCE,), ())
            for position in self.layout.area_columns
            for text in self.layout.column_cells.distinct_texts(position)
        )
        return len({location.area for location in named if location.level is LocationLevel.PROVINCE})

    @cached_property
    def _has_subtotals(self) -> bool:
        layout = self.layout
        return layout.column_cells.count_totals(layout.area_columns, list(layout.periods_by_column)) > 1

    def _complete_location(self, named: Location, field: str, adjacent_area: Location | None) -> Location:
        """Give an area without a code its level and the area around it, and apply it to the rows below."""
        if named.level is None and field in (REGION, LOCAL_GOVERNMENT):
            named = named._replace(level=LocationLevel.REGION if field == REGION else LocationLevel.LOCAL_GOVERNMENT)
        if named.area is None and named.within is None and named.level is not LocationLevel.REGION:
            around = self._parent if named.level else (self._heading_area or self.table_area).area
            within = adjacent_area.area if adjacent_area else around
            named = named._replace(within=None if field == OF_PROVINCE else within)
        self._enter(named)
        if named.area is None and field == OF_PROVINCE:
            self._provinces = ()
        if named.area is None and field == OF_DISTRICT:
            self._district = None
        return named

    def _enter(self, location: Location) -> None:
        """Make an area the current one, so that the names in the following rows are looked up within it."""
        self._current_area = location
        self._last_total = ""
        self._parent = location.area or self._parent
        if location.level is LocationLevel.PROVINCE and location.area:
            self._provinces = (location.area,)
            self._district = None
            self._provinces_since_total[location] = None
        elif location.level in ABOVE_PROVINCE:
            self._provinces = self._all_provinces
            self._district = None
        elif location.level is LocationLevel.DISTRICT and self.layout.has_tambons:
            self._district = location.area
            self._add_block(location)


def _with_code(named: Location, code: str | None, *, adjacent_area: Location | None) -> Location:
    """Use the code in place of an unknown or misspelt name, if its area lies in `adjacent_area`."""
    if code is None or named.is_certain or TOTAL.fullmatch(named.place or ""):
        return named
    area = locate_code(canonical(code))
    is_inside = (
        adjacent_area is None
        or adjacent_area.level in ABOVE_PROVINCE
        or adjacent_area.area in (area.province, area.district)
    )
    return area if area.area and is_inside else named


def _needs_no_translation(location: Location | None, translated: Location) -> bool:
    """Return whether a row's area so far is certain, or the cell that translates it gives no code either."""
    return location is not None and (location.is_certain or not translated.area)


def _place_inside(outer: Location, text: str, field: str) -> Location:
    """Return a district or tambon as a place without a code, because its name matched no area smaller than `outer`."""
    if not outer.place:
        return Location(place=text)
    level = LocationLevel.TAMBON if field == OF_TAMBON else outer.level
    return Location(None, level, f"{outer.place} {text}", outer.within)


def _first_above_province(*areas: Location | None) -> Location:
    """Return the first of some areas that is larger than a province, or else an unknown area."""
    return next((area for area in areas if area and area.level in ABOVE_PROVINCE), Location())


def _is_no_smaller(area: Location, other: Location) -> bool:
    """Return whether `area` has at least the level of `other`, a recognized province or smaller area."""
    return other.is_certain and other.level not in ABOVE_PROVINCE and _RANK[area.level] <= _RANK[other.level]
