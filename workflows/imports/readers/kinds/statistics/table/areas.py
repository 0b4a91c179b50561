"""Decides the area of a statistical table, and asks if its titles, sheet's name and cells name different ones."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON, thai_area_name
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, OF_TAMBON
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.kinds.statistics.headings import AREA_CODE, REGION
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    ABOVE_PROVINCE,
    Location,
    LocationLevel,
    area_in_title,
    combined_area,
    locate,
    locate_code,
    locate_region,
    members_of,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import read_titles
from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueRow
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext, header_row, title_cell
from saanphaen.workflows.imports.readers.kinds.statistics.table.default_area import (
    UNSTATED_AREA,
    assign_area,
    lacks_area,
)
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, is_note
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.imports.readers.values.office_headings import is_office


class TableAreas:
    """Finds the area of each table of one sheet."""

    def __init__(self, context: SheetContext) -> None:
        self._context = context
        self._sheet = context.sheet
        self._file = context.file
        self._area_corrections: dict[Location, Location] = {}  # maps the rows' area to the one that the user chose

    def stated_area(self, table: SheetTable, layout: Layout, *, continues: bool) -> Location | None:
        """Return the area that the titles of a table state, or that carries over from the table above it.

        Ask if the titles, the name of the sheet and the cells name areas that exclude each other.
        """
        candidates = list(self._areas_in_titles(table))
        previous_area = self._context.previous_area
        if not candidates and previous_area and (continues or self._file.is_in_importing_unit(previous_area)):
            self._area_corrections = self._area_corrections if continues else {}
            return previous_area
        if sheet_area := area_in_title(self._sheet.name or "", self._file.provinces):
            # A further table of the sheet may show another area for comparison.
            is_comparison = previous_area and any(_areas_differ(sheet_area, area) for area, _source in candidates)
            if not is_comparison:
                candidates.append((sheet_area, CellRef(self._sheet.name)))
        self._area_corrections = {}
        if not candidates:
            return None
        self._context.previous_area = location = self._choose_area(candidates, table, layout)
        return location

    def _choose_area(
        self, candidates: Sequence[tuple[Location, CellRef]], table: SheetTable, layout: Layout
    ) -> Location:
        """Return the smallest of the stated areas, or ask if a title or the table's cells contradict it."""
        publisher_cells = {cell for cell, text in table.titles if is_office(text) and not read_titles([text]).measure}
        title_areas = [(area, source) for area, source in candidates if source not in publisher_cells]
        location, source = max(
            candidates, key=lambda candidate: [*LocationLevel].index(candidate[0].level or LocationLevel.NATION)
        )
        if source in publisher_cells:  # A publisher can report on other areas than its own.
            location, source = next(
                (claim for claim in title_areas if _areas_differ(location, claim[0])), (location, source)
            )
        code = location.area
        if not code:
            return location
        cell_area = None if source in publisher_cells else self._conflicting_area_in_cells(layout, location)
        conflicting = cell_area or next((area for area, _source in title_areas if _areas_differ(location, area)), None)
        if conflicting is None or not conflicting.area:
            return self._file.location(self._context.resolve_stated_value(Aspect.AREA, code, table, source))
        options = (conflicting.area, code) if cell_area else (code, conflicting.area)
        chosen = self._file.location(self._ask_which_area(options, table, source))
        if cell_area and _areas_differ(cell_area, chosen):
            self._area_corrections = {cell_area: chosen}
        return chosen

    def corrected_area(self, area: Location) -> Location:
        """Return the area of a value, after the user has decided between the title and the cells."""
        return self._area_corrections.get(area, area)

    def covered_area(self, layout: Layout, stated: Location | None) -> Location:
        """Return the area that a table covers. It is empty if its rows are a selection that makes up no area."""
        if stated and self._area_corrections:
            return stated
        cell_areas, other_province = self._areas_in_cells(layout, stated)
        if other_province:
            return locate_code(other_province)
        row_provinces = {location.province for location in cell_areas if location.province}
        if stated and (stated.province or len(row_provinces) > 1 or not row_provinces):
            covered = {stated.province} if stated.province else {*members_of(stated.area or "")}
            if row_provinces <= covered or not stated.province:
                return stated
        if not cell_areas or (_has_column_without_area(layout) and not row_provinces):
            return UNSTATED_AREA
        if len(row_provinces) == 1 and any(location.district for location in cell_areas):
            return locate_code(row_provinces.pop())
        is_own = all(map(self._file.is_in_importing_unit, cell_areas))
        return combined_area(cell_areas) or (self._file.location(self._file.unit) if is_own else Location())

    def with_chosen_area(self, table: SheetTable, rows: list[ValueRow]) -> tuple[str, list[ValueRow]]:
        """Apply the user's area for one of several tables that state none. Return the key of that choice too."""
        if self._context.is_only_table:
            return Aspect.AREA.value, rows
        source = CellRef(self._sheet.name, header_row(table))
        proposal = replace(
            self._context.propose_choice(Aspect.AREA, "", table, source), origin=ChoiceOrigin.ASSUMED, basis=""
        )
        if proposal.key not in self._file.interpreter.user_choices:
            return proposal.key, rows
        area = self._file.location(self._file.interpreter.decide(proposal).value)
        return proposal.key, [assign_area(row, area) if lacks_area(row) else row for row in rows]

    def _areas_in_titles(self, table: SheetTable) -> Iterator[tuple[Location, CellRef]]:
        """Yield each area that a table's titles or its top left cell name, with the cell that names it."""
        provinces = self._file.provinces
        for text in reversed(table.title_texts):
            location = None if is_note([text]) else area_in_title(text, provinces)
            if location and (location.province or not is_office(text)):
                yield location, title_cell(table, text)
        corner = table.columns[0]
        if (
            corner.at == 0
            and corner.field is None
            and (location := locate(corner.heading, (PROVINCE,), provinces)).is_certain
        ):
            yield location, CellRef(self._sheet.name, header_row(table), corner.at)

    def _conflicting_area_in_cells(self, layout: Layout, stated: Location) -> Location | None:
        """Return the province or district that holds all values of a table, if it is not the stated one."""
        if not stated.province or _has_column_without_area(layout):
            return None
        cell_areas, other_province = self._areas_in_cells(layout, stated)
        provinces = {location.province for location in cell_areas if location.province}
        districts = {location.district for location in cell_areas if location.province}
        code = other_province or (provinces.pop() if len(provinces) == 1 else None)
        if code == stated.province and len(districts) == 1:
            code = districts.pop()
        return locate_code(code) if code and _areas_differ(locate_code(code), stated) else None

    def _ask_which_area(self, options: tuple[str, str], table: SheetTable, source: CellRef) -> str:
        """Ask which of two areas is meant. The answer is not remembered, because the next title may be right."""
        proposal = replace(
            self._context.propose_choice(Aspect.AREA, options[0], table, source), options=options, basis=""
        )
        area, is_answered = self._context.resolve_choice(proposal)
        if not is_answered:
            facts = {"text": thai_area_name(options[0]), "other": thai_area_name(options[1])}
            self._file.interpreter.add_question(
                InterpretationQuestion(choice=proposal, reason="areas_differ", facts=facts)
            )
        return area

    def _areas_in_cells(self, layout: Layout, stated: Location | None) -> tuple[set[Location], str | None]:
        """Return the areas that the rows and columns name, or else the other province in which they lie."""
        provinces = (stated.province,) if stated and stated.province else self._file.provinces
        cell_areas = {heading.location for heading in layout.value_headings.values() if heading.location}
        for position in layout.area_columns:
            if any(location.level is LocationLevel.PROVINCE for location in cell_areas):
                break
            field = layout.label_fields[position]
            texts = [text for text in layout.column_cells.distinct_texts(position) if not TOTAL.fullmatch(text)]
            levels = {OF_PROVINCE: (PROVINCE,), AREA_CODE: (PROVINCE,), OF_TAMBON: (TAMBON,)}.get(
                field, (DISTRICT, PROVINCE)
            )
            locations = [locate_region(text) if field == REGION else locate(text, levels, provinces) for text in texts]
            is_unknown = 2 * sum(location.is_certain for location in locations) <= len(locations) and field != OF_TAMBON
            if is_unknown and (other_province := AreaLookup(self._file.unit, provinces).other_province(texts)):
                return set(), other_province
            cell_areas.update(
                location for location in locations if location.province or location.level in ABOVE_PROVINCE
            )
        return cell_areas, None


def _areas_differ(first: Location, second: Location) -> bool:
    """Return whether two areas lie in different provinces or districts. Publishers draw regions in different ways."""
    pairs = ((first.province, second.province), (first.district, second.district))
    return any(left and right and left != right for left, right in pairs)


def _has_column_without_area(layout: Layout) -> bool:
    """Return whether a table has values whose area neither their row nor their column names."""
    return not layout.area_columns and any(
        not (heading.location or heading.is_total) for heading in layout.value_headings.values()
    )
