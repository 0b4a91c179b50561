"""Decides the area and the period of imported statistics whose rows and columns do not state them.

Titles, sheet names and notes supply a proposal, called a choice. The `Interpreter` records each choice under a key,
replaces it with the user's answer if there is one, and collects questions for the user. The importing unit is the
province or cluster whose staff uploaded the file. A row's `subject` holds its measure, unit of measurement and area.

If the titles, the sheet's name and the cells name different areas or years, the user is asked. An unstated area is the
importing unit, but it is a question if the file looks national or mentions another province.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import Final, NamedTuple

from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.province_table import NATION
from workflows.core.thai import canonical
from workflows.data.imports.reader.examples import TableFacts
from workflows.data.imports.reader.headings import AREA_CODE, REGION
from workflows.data.imports.reader.layout import Layout
from workflows.data.imports.reader.locations import (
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
from workflows.data.imports.reader.measures import CONTINUED, Title, read_titles, unit_multiplier
from workflows.data.imports.reader.periods import ParsedPeriod, combine_periods, split_period
from workflows.data.imports.reader.series import ValueRow
from workflows.data.imports.reader.statuses import Remark
from workflows.data.imports.reader.subjects import subject_of_sheet
from workflows.data.imports.reader.title_periods import PeriodClue
from workflows.imports.readers.budget_names import unit_name
from workflows.imports.readers.figures import OF_PROVINCE, OF_TAMBON
from workflows.imports.readers.findings import RowLocation
from workflows.imports.readers.interpretation.choices import (
    Aspect,
    CellRef,
    ChoiceOrigin,
    InterpretationChoice,
    choice_key,
)
from workflows.imports.readers.interpretation.clues import Clue
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import InterpretationQuestion
from workflows.imports.readers.non_data_rows import TOTAL, is_note
from workflows.imports.readers.owners.names import EMPTY, OwnerName, key_below, owner_key
from workflows.imports.readers.owners.selection import OwnedRow, OwnerSelection
from workflows.imports.readers.pipeline.validation import EXAMPLES, InvalidChoice
from workflows.imports.readers.sheets import Sheet
from workflows.imports.readers.tables import SheetTable
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE, TAMBON, AreaLookup, thai_area_name
from workflows.imports.readers.values.office_headings import is_office
from workflows.imports.readers.values.years import split_years

UNSTATED_AREA: Final = Location(place="?")
"""The area of values until the whole file has been read, if their table names none."""
_NATIONAL: Final = re.compile(
    r"(?:ทั่ว|ทั้ง)ประเทศ|ราชอาณาจักร|(?<!แห่ง)ประเทศไทย|มวลรวมในประเทศ|\bgdp\b|whole kingdom|nationwide", re.IGNORECASE
)
_NATIONAL_PUBLICATION_HINTS: Final = (
    re.compile(r"^(?:ตาราง(?:ที่)?|table) ?(?:\d+\.\d|$)", re.IGNORECASE),
    re.compile(r"(?:สถิติ|สังคม)แห่งชาติ|ธนาคารแห่งประเทศไทย|สศช|สภาพัฒน|\b(?:nesd[bc]|nso)\b|national stat", re.IGNORECASE),
    re.compile(r"ประมวลผลโดย|compiled by", re.IGNORECASE),
)
"""Hints that a table comes from a national publication: a chapter number, a source and a compiler."""
_PROVINCIAL: Final = re.compile(r"จังหวัด|provinc|\bgpp\b", re.IGNORECASE)
_RESIDENTS: Final = re.compile(
    r"(?:จำนวน)?(?:ประชากร|คน(?:ยาก)?จน|ผู้สูงอายุ|(?:กำลัง)?แรงงาน|ผู้มีงานทำ|นักเรียน|ครัวเรือน|population)", re.IGNORECASE
)
_NOTE_ON_PERIOD: Final = re.compile(r"(?:หมายเหตุ|note|เป็น|ข้อมูล|ตัวเลข|ของ|data|for|[\s:.])+", re.IGNORECASE)
"""The other words of a note that only says which period the values are for."""
_PLAN: Final = re.compile(r"แผน|ยุทธศาสตร์|\bplan|strateg", re.IGNORECASE)
_MAX_PROVINCE_RESIDENTS: Final = 3e6
_PROVINCE_LIMITS: Final = {"บาท": 2e11, "baht": 2e11, "ครัวเรือน": 2e6, "คน": 4e7, "persons": 4e7, "ไร่": 1.3e7}
"""For each unit of measurement, a value so large that few provinces reach it."""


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

    def with_default_area(self, rows: list[ValueRow]) -> list[ValueRow]:
        """Give an area to the values without one.

        The default is the importing unit. The user is asked if anything in the file suggests another area.
        """
        unstated = [row for row in rows if _lacks_area(row)]
        if not unstated:
            return rows
        code = self._area_to_confirm(rows, unstated)
        first = unstated[0].figures[0]
        proposal = InterpretationChoice(
            aspect=Aspect.AREA,
            value=code or self.unit,
            origin=ChoiceOrigin.ASSUMED,
            source=CellRef(first.at.sheet, first.at.row, first.column),
        )
        default = self.interpreter.ask(proposal, "area_unstated") if code else self.interpreter.decide(proposal)
        by_sheet = {}
        for sheet in dict.fromkeys(figures[0].at.sheet for _subject, figures in unstated):
            sheet_proposal = replace(proposal, sheet=sheet)
            choice = (
                self.interpreter.decide(sheet_proposal)
                if sheet_proposal.key in self.interpreter.user_choices
                else default
            )
            by_sheet[sheet] = self.location(choice.value)
        return [_assign_area(row, by_sheet[row.at.sheet]) if _lacks_area(row) else row for row in rows]

    def _area_to_confirm(self, rows: list[ValueRow], unstated: list[ValueRow]) -> str | None:
        """Return the most likely area, or None if there is no reason to doubt the importing unit."""
        row_areas = {subject.location for subject, _ in rows}
        notes = [*self.notes, *{subject.source for subject, _ in unstated if subject.source}]
        note_areas = [
            location for note in notes if (location := area_in_title(note, self.provinces)) and location.province
        ]
        if others := [*filter(self.is_elsewhere, row_areas)] or [*filter(self.is_elsewhere, note_areas)]:
            return (combined_area(others) or locate_code(NATION)).area
        texts = [*self.notes, *{subject.measure or "" for subject, _ in unstated}]
        is_provincial = any(map(_PROVINCIAL.search, (*texts, *notes, *self.titles)))
        if not note_areas and any(map(_NATIONAL.search, texts)):
            return self.unit if is_provincial else NATION
        if any(_is_too_large(row, len(self.provinces)) for row in unstated):
            return NATION
        hint_count = sum(any(map(hint.search, (*self.titles, *self.notes))) for hint in _NATIONAL_PUBLICATION_HINTS)
        if not hint_count or note_areas or any(map(self.is_in_importing_unit, row_areas)):
            return None
        if any(map(_PROVINCIAL.search, {*texts, *self.titles}.difference(self.notes))):
            return None
        return NATION if hint_count > 1 else self.unit


def _lacks_area(row: ValueRow) -> bool:
    """Return whether a row still needs an area.

    A local government needs a province too, because the same names occur all over the country.
    """
    stated = row.subject.location
    return stated == UNSTATED_AREA or (
        stated.level is LocationLevel.LOCAL_GOVERNMENT and not (stated.area or stated.within)
    )


def _assign_area(row: ValueRow, default: Location) -> ValueRow:
    """Give a row the default area, or place its local government within that area."""
    stated = row.subject.location
    location = default if stated == UNSTATED_AREA else stated._replace(within=default.area)
    return ValueRow(row.subject._replace(location=location), row.figures)


def _is_too_large(row: ValueRow, province_count: int) -> bool:
    """Return whether a row has a value that is implausibly large for this number of provinces."""
    if _PROVINCIAL.search(row.subject.measure or ""):
        return False
    unit = (row.subject.unit or "").lower()
    limit = next((limit for name, limit in _PROVINCE_LIMITS.items() if unit.endswith(name)), inf)
    if _RESIDENTS.match(row.subject.measure or "") and (not unit or unit.endswith(("คน", "persons"))):
        limit = _MAX_PROVINCE_RESIDENTS
    return any(figure.value and figure.value * unit_multiplier(unit) > limit * province_count for figure in row.figures)


class SheetContext:
    """Finds the area and period of each table in its titles, the name of its sheet or its rows."""

    def __init__(self, sheet: Sheet, file: FileContext, *, is_only_table: bool) -> None:
        self._sheet = sheet
        self._file = file
        self._is_only_table = is_only_table
        self._previous_area: Location | None = None
        self._first_page: SheetTable | None = None
        self._area_corrections: dict[Location, Location] = {}  # maps the rows' area to the one that the user chose
        self.title = Title()
        self.sheet_lines: tuple[str, ...] = ()
        """The name of this sheet, or of the sheet that it continues, without areas and periods."""
        self.notes: Sequence[Remark] = ()
        """The notes that belong to the current table."""
        self.period_cells: set[CellRef] = set()
        """The cells that a choice between periods has weighed."""
        self.choice_keys: list[str] = []
        """The keys of the choices that were made for the current table."""

    def first_title(self, table: SheetTable, sheet_title: Title) -> Title:
        """Return the title that the first table inherits.

        A sheet marked `(ต่อ)` (continued) takes the title of the previous sheet.
        """
        title, area = self._file.last_table
        is_marked = any(map(CONTINUED.search, (self._sheet.name or "", *table.title_texts)))
        continues = is_marked and read_titles(table.title_texts).measure in (None, title.measure)
        is_unnamed = continues and not subject_of_sheet(sheet_title.lines, (), self._file.provinces)
        self.sheet_lines = self._file.last_sheet_lines = (
            self._file.last_sheet_lines if is_unnamed else sheet_title.lines
        )
        if not continues:
            return sheet_title
        self._previous_area = None if area_in_title(self._sheet.name or "", self._file.provinces) else area
        return replace(sheet_title, measure=title.measure, lines=title.lines).with_fallback(title)

    def with_sheet_period(self, title: Title, sheet_period: ParsedPeriod, *, is_fiscal: bool) -> Title:
        """Complete the period of a title from the name of its sheet. If the two disagree, the period is in doubt."""
        stated = title.period
        if sheet_period.day or not any(sheet_period):
            return title

        def with_rival(period: ParsedPeriod) -> Title:
            return replace(title, rivals=(*title.rivals, PeriodClue(period, self._sheet.name or "")))

        if stated.year and sheet_period.reporting_year(is_fiscal=is_fiscal) not in (0, stated.year):
            is_year = re.search(r"\d{4}|ปี", self._sheet.name or "") or any(sheet_period[1:])  # Sheets have numbers too.
            return with_rival(sheet_period) if is_year and not title.has_edition_date else title
        if title.span:
            return title
        period = combine_periods(stated, sheet_period, is_fiscal=is_fiscal)
        if self._is_only_table and stated.year and period != stated and (sheet_period.year or title.has_edition_date):
            return title if title.has_edition_date else with_rival(period)  # It may be the day of the export.
        return replace(title, period=period)

    def stated_area(self, table: SheetTable, layout: Layout, *, continues: bool) -> Location | None:
        """Return the area that the titles of a table state, or that carries over from the table above it.

        Ask if the titles, the name of the sheet and the cells name areas that exclude each other.
        """
        candidates = list(self._areas_in_titles(table))
        if (
            not candidates
            and self._previous_area
            and (continues or self._file.is_in_importing_unit(self._previous_area))
        ):
            self._area_corrections = self._area_corrections if continues else {}
            return self._previous_area
        sheet_area = area_in_title(self._sheet.name or "", self._file.provinces)
        if sheet_area and not (
            self._previous_area and any(_areas_differ(sheet_area, area) for area, _source in candidates)
        ):
            candidates.append((sheet_area, CellRef(self._sheet.name)))  # Further tables may be there for comparison.
        self._area_corrections = {}
        if not candidates:
            return None
        publisher_cells = {cell for cell, text in table.titles if is_office(text) and not read_titles([text]).measure}
        title_areas = [(area, source) for area, source in candidates if source not in publisher_cells]
        location, source = max(
            candidates, key=lambda candidate: [*LocationLevel].index(candidate[0].level or LocationLevel.NATION)
        )
        if source in publisher_cells:  # A publisher can report on other areas than its own.
            location, source = next(
                (claim for claim in title_areas if _areas_differ(location, claim[0])), (location, source)
            )
        if code := location.area:
            cell_area = None if source in publisher_cells else self._conflicting_area_in_cells(layout, location)
            conflicting = cell_area or next(
                (area for area, _source in title_areas if _areas_differ(location, area)), None
            )
            if conflicting and conflicting.area:
                options = (conflicting.area, code) if cell_area else (code, conflicting.area)
                location = self._file.location(self._ask_which_area(options, table, source))
                self._area_corrections = (
                    {cell_area: location} if cell_area and _areas_differ(cell_area, location) else {}
                )
            else:
                location = self._file.location(self._resolve_stated_value(Aspect.AREA, code, table, source))
        self._previous_area = location
        return location

    def corrected_area(self, area: Location) -> Location:
        """Return the area of a value, after the user has decided between the title and the cells."""
        return self._area_corrections.get(area, area)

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
        proposal = replace(self._propose_choice(Aspect.AREA, options[0], table, source), options=options, basis="")
        area, is_answered = self._resolve_choice(proposal)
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
            texts = [text for text in layout.column_meanings.distinct_texts(position) if not TOTAL.fullmatch(text)]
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

    def period(self, table: SheetTable, title: Title) -> ParsedPeriod:
        """Return the period for values that have no year in their row or column. Ask if no title states one."""
        stated = title.period
        if stated.year:
            clues = self._period_clues(table, title)
            if len({clue.value for clue in clues}) > 1:
                return self._ask_which_period(table, clues) or stated
            period = split_period(self._resolve_stated_value(Aspect.PERIOD, stated.text, table, clues[0].source))[0]
            return period if period.year else stated
        source = CellRef(self._sheet.name, _header_row(table), table.columns[0].at)
        proposal = replace(
            self._propose_choice(Aspect.PERIOD, "", table, source), origin=ChoiceOrigin.ASSUMED, basis=""
        )
        period = split_period(self._file.interpreter.decide(proposal).value)[0]
        if not period.year:
            self._file.interpreter.add_question(InterpretationQuestion(choice=proposal, reason="period_unstated"))
        return combine_periods(period, stated)

    def year_correction(self, table: SheetTable, title: Title, layout: Layout) -> int:
        """Ask if the cells of a table state only one year and its title another. Return the years to add to them.

        Above several years, a title's year is often that of the publication, so it contradicts nothing. A range of
        years contradicts the cells if it includes none of their years, unless it is the period of a plan.
        """
        titled = self._first_page or table
        ranges = {
            text: named
            for text in titled.title_texts
            if len(named := split_years(text)[0]) > 1 and not (is_note([text]) or _PLAN.search(text))
        }
        if not title.period.year and (self._file.for_plan or not ranges):
            return 0
        periods = {position: [heading.period] for position, heading in layout.value_headings.items()} | {
            position: [parsed[0] for parsed in by_text.values()]
            for position, by_text in layout.periods_by_column.items()
        }
        dated = {period: position for position, column in periods.items() for period in column if period.year}
        years = {period.year for period in dated}
        reported = {period.reporting_year(is_fiscal=layout.is_fiscal) for period in dated}
        stated = {title.period.year, title.period.reporting_year(is_fiscal=layout.is_fiscal)}
        stated = stated if title.period.year else {year for named in ranges.values() for year in named}
        is_partly_dated = not layout.has_dated_rows and not all(
            one.period.year for one in layout.value_headings.values()
        )
        if not years or (title.period.year and len(years) > 1) or is_partly_dated or stated & (years | reported):
            return 0
        year = max(years)
        position = next(position for period, position in dated.items() if period.year == year)
        texts = [layout.column_names[position], *list(layout.periods_by_column.get(position, ()))[:1]]
        in_cells = Clue(str(year), table.heading_cell(position), " ".join(texts), "cells")
        if title.period.year:
            in_title = replace(self._period_clues(table, title)[0], value=str(title.period.year))
        else:
            line = max(ranges, key=lambda text: max(ranges[text]))
            in_title = Clue(str(max(stated)), title_cell(titled, line), line, "range")
        answer = self._ask_which_period(table, [in_cells, in_title])
        return answer.year - year if answer else 0

    def _period_clues(self, table: SheetTable, title: Title) -> list[Clue]:
        """Return the period of a title, followed by those that other lines, the sheet's name or a note give instead."""
        titled = self._first_page or table
        stated = title.period
        rivals = {canonical(rival.text) for rival in title.rivals}
        lines = [
            text for text in titled.title_texts if split_period(text)[0].year or stated.year in split_years(text)[0]
        ]
        line = min(
            lines,
            key=lambda text: (stated.year not in split_years(text)[0], canonical(text) in rivals),
            default=self._sheet.name or "",
        )
        clues = [
            Clue(period.text, title_cell(titled, text), text, "title")
            for period, text, _first_year in (PeriodClue(stated, line), *title.rivals)
            if period.year
        ]
        for source, text in self.notes:
            period, rest = split_period(text)
            is_other = period.year and not PeriodClue(period, text).allows(stated, is_fiscal=True)
            if is_other and _NOTE_ON_PERIOD.fullmatch(rest):
                clues.append(Clue(period.text, source, text, "note"))
        return clues

    def _ask_which_period(self, table: SheetTable, clues: Sequence[Clue]) -> ParsedPeriod | None:
        """Ask which of several periods is meant, and propose the first. Return None if the answer names no year."""
        proposal = self._propose_choice(Aspect.PERIOD, clues[0].value, table, clues[0].source)
        self.period_cells.update(clue.source for clue in clues)
        text, other, *_ = dict.fromkeys(f"{to_buddhist_year(int(clue.value[:4]))}{clue.value[4:]}" for clue in clues)
        answer = self._file.interpreter.weigh(proposal, clues, "period_doubtful", text=text, other=other)
        period = split_period(answer.value)[0]
        return period if period.year else None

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
            yield location, CellRef(self._sheet.name, _header_row(table), corner.at)

    def with_chosen_area(self, table: SheetTable, rows: list[ValueRow]) -> tuple[str, list[ValueRow]]:
        """Apply the user's area for one of several tables that state none. Return the key of that choice too."""
        if self._is_only_table:
            return Aspect.AREA.value, rows
        source = CellRef(self._sheet.name, _header_row(table))
        proposal = replace(self._propose_choice(Aspect.AREA, "", table, source), origin=ChoiceOrigin.ASSUMED, basis="")
        if proposal.key not in self._file.interpreter.user_choices:
            return proposal.key, rows
        area = self._file.location(self._file.interpreter.decide(proposal).value)
        return proposal.key, [_assign_area(row, area) if _lacks_area(row) else row for row in rows]

    def table_key(self, table: SheetTable) -> str:
        """Return how choices name a table: by its first header row, unless it is the file's only one."""
        return "" if self._is_only_table else str(_header_row(table))

    def begin_table(self, table: SheetTable, title: Title) -> None:
        """Start the next table. A further printed page of the previous table shares its area and period."""
        titles = {CONTINUED.sub("", text) for text in table.title_texts}
        first = self._first_page
        if not (first and first.columns == table.columns and title == self.title and titles <= {*first.title_texts}):
            self._first_page = table
        self.title = title
        self.choice_keys = []

    def _propose_choice(self, aspect: Aspect, value: str, table: SheetTable, source: CellRef) -> InterpretationChoice:
        """Build a proposal for a table and record its key. Later pages default to the first page's key."""
        subject = self.table_key(table)
        if choice_key(aspect, subject, self._sheet.name) not in self._file.interpreter.user_choices:
            subject = self.table_key(self._first_page or table)
        # The basis identifies the title, so that a remembered correction applies only to the same title.
        basis = "|".join([*self.title.lines, value])
        choice = InterpretationChoice(
            aspect=aspect, value=value, sheet=self._sheet.name, subject=subject, source=source, basis=basis
        )
        self.choice_keys.append(choice.key)
        return choice

    def _resolve_stated_value(self, aspect: Aspect, value: str, table: SheetTable, source: CellRef) -> str:
        """Return the value that a title states, or the user's correction of it."""
        return self._resolve_choice(self._propose_choice(aspect, value, table, source))[0]

    def _resolve_choice(self, proposal: InterpretationChoice) -> tuple[str, bool]:
        """Return the value to use for a proposal from a title, and whether the user chose it.

        If a file has several tables, a choice for the whole file applies only where a title states nothing.
        """
        interpreter = self._file.interpreter
        for_sheet = self._sheet.name is not None and replace(proposal, subject="").key in interpreter.user_choices
        is_overridden = self._is_only_table or for_sheet or proposal.key in interpreter.user_choices
        is_open = is_overridden or proposal.aspect not in interpreter.user_choices
        choice = interpreter.decide(proposal) if is_open else proposal
        return choice.value, choice.origin is ChoiceOrigin.USER


def _areas_differ(first: Location, second: Location) -> bool:
    """Return whether two areas lie in different provinces or districts. Publishers draw regions in different ways."""
    pairs = ((first.province, second.province), (first.district, second.district))
    return any(left and right and left != right for left, right in pairs)


def _has_column_without_area(layout: Layout) -> bool:
    """Return whether a table has values whose area neither their row nor their column names."""
    return not layout.area_columns and any(
        not (heading.location or heading.is_total) for heading in layout.value_headings.values()
    )


def title_cell(table: SheetTable, title: str) -> CellRef:
    """Return the cell of a title, or else the name of the sheet."""
    cells = (cell for cell, text in table.titles if canonical(text) == canonical(title))
    return next(cells, CellRef(table.sheet.name))


def _header_row(table: SheetTable) -> int:
    return min(table.header_rows, default=1)
