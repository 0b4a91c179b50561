"""The state that all sheets of a file of statistics share, and the rule for whose rows are imported.

The importing unit is the province or cluster whose staff uploaded the file. The `Interpreter` records each decision
about the file (a choice) under a key, replaces it with the user's answer if there is one, and collects questions.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import NamedTuple

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.province_table import NATION
from saanphaen.workflows.imports.readers.budget_names import unit_name
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics.examples import TableFacts
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    ABOVE_PROVINCE,
    Location,
    LocationLevel,
    locate_code,
    members_of,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import Title
from saanphaen.workflows.imports.readers.owners.names import EMPTY, OwnerName, key_below, owner_key
from saanphaen.workflows.imports.readers.owners.selection import OwnedRow, OwnerSelection
from saanphaen.workflows.imports.readers.pipeline.validation import EXAMPLES, InvalidChoice
from saanphaen.workflows.imports.readers.sheets import CellRef


class TitleCorrection(NamedTuple):
    """The user's correction of a title, with the measure, area and period of each affected value."""

    value: str
    value_keys: set[object]


class FileContext:
    """The state that all sheets of a file share: the importing unit, notes, titles and corrections."""

    def __init__(
        self,
        unit: str,
        provinces: tuple[str, ...],
        interpreter: Interpreter,
        *,
        for_plan: bool = False,
        takes_others: bool = True,
    ) -> None:
        self.unit = unit
        self.provinces = provinces
        self.interpreter = interpreter
        # Whether the values are read for a plan's indicators rather than for the data catalogue.
        self.for_plan = for_plan
        # The development issue (a theme of the plan) of each row.
        self.issues: dict[RowLocation, str] = {}
        self.has_one_sheet = False
        self.has_numbered_sheets = False
        """Whether the sheets are numbered from 1, so that a name such as `66` is not a year."""
        self.notes: list[str] = []
        self.titles: list[str] = []
        self.tables: list[TableFacts] = []
        self.block_headings: dict[tuple[str | None, str], RowLocation] = {}
        """The headings of blocks of rows that no finding mentions yet, by sheet and text."""
        self.corrections: dict[tuple[Aspect, str], TitleCorrection] = {}
        """The user's corrections of titles. Each also applies to later tables with the same title."""
        self.owners = OwnerSelection(interpreter, unit, provinces, Aspect.OTHER_PROVINCES, takes_others=takes_others)
        self.skipped_locations: set[Location] = set()
        self._seen_provinces: set[str] = set()
        self.omitted_subject_keys: Collection[str] = ()
        """The choice keys of the table subjects (topics from titles) that are not added to measure names."""
        self.last_table: tuple[Title, Location | None] = (Title(), None)
        """The title and the stated area of the last table, which the next sheet can continue."""
        self.last_sheet_lines: tuple[str, ...] = ()

    def is_in_importing_unit(self, location: Location) -> bool:
        """Return whether an area is the importing unit or lies in it."""
        members = members_of(location.area or "")
        return {*(members or [location.province or ""])} <= {*self.provinces} or location.area == self.unit

    def is_elsewhere(self, location: Location) -> bool:
        """Return whether an area is known to be larger than the importing unit, or outside it."""
        location = locate_code(location.within) if location.within else location
        return bool(location.province or location.level in ABOVE_PROVINCE) and not self.is_in_importing_unit(location)

    def takes(self, location: Location, at: RowLocation) -> bool:
        """Return whether a row's values for an area are imported, and list that area's province for the user.

        A catalogue stores each value under its own area. A plan can store only the values of its unit.
        """
        if self.for_plan and (self.is_elsewhere(location) or not self.interpreter.owner_groups):
            return not self.is_elsewhere(location)
        if not location.province and not self.is_elsewhere(location):
            return True
        code = location.province or location.within or location.area or ""
        name = thai_area_name(code) if location.province else unit_name([code]) or code or location.place or NATION
        return self.owners.add(OwnedRow(at, name), owner_key(name), OwnerName(name, CellRef(at.sheet, at.row)))

    def takes_empty_province(self, at: RowLocation, column: int, above: str) -> bool:
        """List a row without a province, and return whether the user takes it. `above` is the name it may repeat."""
        name = OwnerName(above, CellRef(at.sheet, at.row, column))
        return replace(self.owners, takes_others=False).add(
            OwnedRow(at, ""), key_below(above) if above else EMPTY, name
        )

    def skips_row(self, location: Location, at: RowLocation) -> bool:
        """Return whether a row lies in another province and need not be read.

        The first row of each other province is still read, as evidence of what the file covers.
        """
        province = location.province
        if (
            not province
            or province in self.provinces
            or location.level is LocationLevel.PROVINCE
            or self.takes(location, at)
        ):
            return False
        if province not in self._seen_provinces:
            self._seen_provinces.add(province)
            return False
        self.skipped_locations.add(location)
        return True

    def location(self, code: str) -> Location:
        """Return the area of a chosen code."""
        location = locate_code(code)
        if location.area is None and code != self.unit:
            raise InvalidChoice(Aspect.AREA, code, EXAMPLES[Aspect.AREA])
        return location if location.area else Location(code)
