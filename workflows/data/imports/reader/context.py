"""Decides the area and the period of values whose rows and columns do not state them."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import replace
from math import inf
from typing import Final, NamedTuple

from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.province_table import NATION
from workflows.data.imports.reader.examples import TableFacts
from workflows.data.imports.reader.headings import AREA_CODE, REGION
from workflows.data.imports.reader.layout import Layout
from workflows.data.imports.reader.locations import (
    ABOVE_PROVINCE,
    Level,
    Location,
    in_title,
    locate,
    locate_region,
    made_of,
    members_of,
    of_code,
)
from workflows.data.imports.reader.measures import CONTINUED, Title, multiplier, read_titles
from workflows.data.imports.reader.periods import Period, combined, split_period
from workflows.data.imports.reader.series import Run
from workflows.data.imports.reader.subjects import subject_of_sheet
from workflows.imports.readers.figures import OF_PROVINCE, OF_TAMBON
from workflows.imports.readers.findings import Place
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice, Origin, choice_key
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import Question
from workflows.imports.readers.non_data_rows import TOTAL, is_note
from workflows.imports.readers.pipeline.validation import EXAMPLES, InvalidChoice
from workflows.imports.readers.sheets import Sheet
from workflows.imports.readers.tables import Table
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE, TAMBON, Areas, full_name
from workflows.imports.readers.values.office_headings import is_office
from workflows.imports.readers.values.years import split_years

UNSTATED: Final = Location(place="?")
"""The area of values until the whole file has been read, if their table names none."""
_NATIONAL: Final = re.compile(
    r"(?:ทั่ว|ทั้ง)ประเทศ|ราชอาณาจักร|(?<!แห่ง)ประเทศไทย|มวลรวมในประเทศ|\bgdp\b|whole kingdom|nationwide", re.IGNORECASE
)
_PUBLISHED: Final = (
    re.compile(r"^(?:ตาราง(?:ที่)?|table) ?(?:\d+\.\d|$)", re.IGNORECASE),
    re.compile(r"(?:สถิติ|สังคม)แห่งชาติ|ธนาคารแห่งประเทศไทย|สศช|สภาพัฒน|\b(?:nesd[bc]|nso)\b|national stat", re.IGNORECASE),
    re.compile(r"ประมวลผลโดย|compiled by", re.IGNORECASE),
)
"""Signs that a table comes from a national publication: its number in a chapter, its source and its compiler."""
_PROVINCIAL: Final = re.compile(r"จังหวัด|provinc|\bgpp\b", re.IGNORECASE)
_RESIDENTS: Final = re.compile(
    r"(?:จำนวน)?(?:ประชากร|คน(?:ยาก)?จน|ผู้สูงอายุ|(?:กำลัง)?แรงงาน|ผู้มีงานทำ|นักเรียน|ครัวเรือน|population)", re.IGNORECASE
)
_MOST_RESIDENTS: Final = 3e6
_BEYOND_A_PROVINCE: Final = {"บาท": 2e11, "baht": 2e11, "ครัวเรือน": 2e6, "คน": 4e7, "persons": 4e7, "ไร่": 1.3e7}
"""By unit, the values that few provinces reach."""


class Correction(NamedTuple):
    """What the user chose for a title, and the measure, area and period of each value that it was applied to."""

    value: str
    cells: set[object]


class FileContext:
    """The unit that imports a file, and what the file says about its areas."""

    def __init__(
        self, unit: str, provinces: tuple[str, ...], interpreter: Interpreter, *, for_plan: bool = False
    ) -> None:
        self.unit, self.provinces, self.interpreter = unit, provinces, interpreter
        self.for_plan = for_plan
        self.issues: dict[Place, str] = {}
        self.notes: list[str] = []
        self.titles: list[str] = []
        self.tables: list[TableFacts] = []
        self.corrections: dict[tuple[Aspect, str], Correction] = {}
        """What the user chose for a title, which also applies to the later tables with that title."""
        self.is_only_own = for_plan
        """Whether the values of other provinces are left out."""
        self.left_out: set[Location] = set()
        self._seen: set[str] = set()
        self.without_subject: Collection[str] = ()
        """The keys of the subjects that do not enter the names."""
        self.last_table: tuple[Title, Location | None] = (Title(), None)
        """The title and the stated area of the last table, which the next sheet can continue."""
        self.last_sheet_lines: tuple[str, ...] = ()

    def is_own(self, location: Location) -> bool:
        """Return whether an area is the importing unit or lies in it."""
        members = members_of(location.area or "")
        return {*(members or [location.province or ""])} <= {*self.provinces} or location.area == self.unit

    def is_elsewhere(self, location: Location) -> bool:
        """Return whether an area is known to be larger than the importing unit, or outside it."""
        location = of_code(location.within) if location.within else location
        return bool(location.province or location.level in ABOVE_PROVINCE) and not self.is_own(location)

    def passes_over(self, location: Location) -> bool:
        """Return whether a row lies in another province and need not be read. Its first row is read as evidence."""
        province = location.province
        if not self.is_only_own or not province or province in self.provinces or location.level is Level.PROVINCE:
            return False
        if province not in self._seen:
            self._seen.add(province)
            return False
        self.left_out.add(location)
        return True

    def location(self, code: str) -> Location:
        """Return the area of a chosen code."""
        found = of_code(code)
        if found.area is None and code != self.unit:
            raise InvalidChoice(Aspect.AREA, code, EXAMPLES[Aspect.AREA])
        return found if found.area else Location(code)

    def with_default_area(self, runs: list[Run]) -> list[Run]:
        """Give an area to the values without one. Ask if anything in the file speaks against the importing unit."""
        unstated = [run for run in runs if _lacks_area(run)]
        if not unstated:
            return runs
        code = self._doubted_area(runs, unstated)
        first = unstated[0].figures[0]
        proposal = Choice(
            aspect=Aspect.AREA,
            value=code or self.unit,
            origin=Origin.ASSUMED,
            source=CellRef(first.at.sheet, first.at.row, first.column),
        )
        default = self.interpreter.ask(proposal, "area_unstated") if code else self.interpreter.decide(proposal)
        by_sheet = {}
        for sheet in dict.fromkeys(figures[0].at.sheet for _subject, figures in unstated):
            own = replace(proposal, sheet=sheet)
            by_sheet[sheet] = self.location(
                (self.interpreter.decide(own) if own.key in self.interpreter.given else default).value
            )
        return [_placed(run, by_sheet[run.at.sheet]) if _lacks_area(run) else run for run in runs]

    def _doubted_area(self, runs: list[Run], unstated: list[Run]) -> str | None:
        """Return the most likely area, or None if nothing speaks against the importing unit."""
        named = {subject.location for subject, _ in runs}
        notes = [*self.notes, *{subject.source for subject, _ in unstated if subject.source}]
        noted = [one for note in notes if (one := in_title(note, self.provinces)) and one.province]
        if others := [*filter(self.is_elsewhere, named)] or [*filter(self.is_elsewhere, noted)]:
            return (made_of(others) or of_code(NATION)).area
        texts = [*self.notes, *{subject.measure or "" for subject, _ in unstated}]
        is_provincial = any(map(_PROVINCIAL.search, (*texts, *notes, *self.titles)))
        if not noted and any(map(_NATIONAL.search, texts)):
            return self.unit if is_provincial else NATION
        if any(_is_too_large(run, len(self.provinces)) for run in unstated):
            return NATION
        signs = sum(any(map(sign.search, (*self.titles, *self.notes))) for sign in _PUBLISHED)
        if not signs or noted or any(map(self.is_own, named)):
            return None
        if any(map(_PROVINCIAL.search, {*texts, *self.titles}.difference(self.notes))):
            return None
        return NATION if signs > 1 else self.unit


def _lacks_area(run: Run) -> bool:
    """A local government needs a province too, because the same names occur all over the country."""
    where = run.subject.location
    return where == UNSTATED or (where.level is Level.LOCAL_GOVERNMENT and not (where.area or where.within))


def _placed(run: Run, default: Location) -> Run:
    where = run.subject.location
    location = default if where == UNSTATED else where._replace(within=default.area)
    return Run(run.subject._replace(location=location), run.figures)


def _is_too_large(run: Run, provinces: int) -> bool:
    if _PROVINCIAL.search(run.subject.measure or ""):
        return False
    unit = (run.subject.unit or "").lower()
    limit = next((limit for name, limit in _BEYOND_A_PROVINCE.items() if unit.endswith(name)), inf)
    if _RESIDENTS.match(run.subject.measure or "") and (not unit or unit.endswith(("คน", "persons"))):
        limit = _MOST_RESIDENTS
    return any(one.value and one.value * multiplier(unit) > limit * provinces for one in run.figures)


class SheetContext:
    """Finds the area and period of each table in its titles, the name of its sheet or its rows."""

    def __init__(self, sheet: Sheet, file: FileContext, *, is_only_table: bool) -> None:
        self._sheet, self._file, self._is_only_table = sheet, file, is_only_table
        self._before: Location | None = None
        self._first_page: Table | None = None
        self._moved: dict[Location, Location] = {}  # from the area of the rows to the one that the user chose
        self.title = Title()
        self.sheet_lines: tuple[str, ...] = ()
        """What the name of the sheet, or of the one that it continues, says besides areas and periods."""
        self.keys: list[str] = []
        """The choices that were made for the current table."""

    def first_title(self, table: Table, of_sheet: Title) -> Title:
        """Return what applies above the first table. A sheet marked `(ต่อ)` continues the one before it."""
        title, area = self._file.last_table
        is_marked = any(map(CONTINUED.search, (self._sheet.name or "", *table.above)))
        continues = is_marked and read_titles(table.above).measure in (None, title.measure)
        is_unnamed = continues and not subject_of_sheet(of_sheet.lines, (), self._file.provinces)
        self.sheet_lines = self._file.last_sheet_lines = self._file.last_sheet_lines if is_unnamed else of_sheet.lines
        if not continues:
            return of_sheet
        self._before = None if in_title(self._sheet.name or "", self._file.provinces) else area
        return replace(of_sheet, measure=title.measure, lines=title.lines).over(title)

    def with_sheet_period(self, title: Title, of_sheet: Period, *, is_fiscal: bool) -> Title:
        """Complete the period of a title from the name of its sheet. If the two disagree, the period is in doubt."""
        stated = title.period
        if title.span or of_sheet.day or not any(of_sheet):
            return title
        if stated.year and of_sheet.reporting_year(is_fiscal=is_fiscal) not in (0, stated.year):
            is_year = re.search(r"\d{4}|ปี", self._sheet.name or "") or any(of_sheet[1:])  # Sheets have numbers too.
            return replace(title, doubt=of_sheet) if is_year and not title.is_edition else title
        period = combined(stated, of_sheet, is_fiscal=is_fiscal)
        if self._is_only_table and stated.year and period != stated and (of_sheet.year or title.is_edition):
            return title if title.is_edition else replace(title, doubt=period)  # It may be the day of the export.
        return replace(title, period=period)

    def stated_area(self, table: Table, layout: Layout, *, continues: bool) -> Location | None:
        """Return the area that the titles of a table state, or that carries over from the table above it.

        Ask if the titles, the name of the sheet and the cells name areas that exclude each other.
        """
        named = list(self._named(table))
        if not named and self._before and (continues or self._file.is_own(self._before)):
            self._moved = self._moved if continues else {}
            return self._before
        of_sheet = in_title(self._sheet.name or "", self._file.provinces)
        if of_sheet and not (self._before and any(_differ(of_sheet, area) for area, _source in named)):
            named.append((of_sheet, CellRef(self._sheet.name)))  # Further tables may be there for comparison.
        self._moved = {}
        if not named:
            return None
        offices = {cell for cell, text in table.titles if is_office(text) and not read_titles([text]).measure}
        claims = [(area, source) for area, source in named if source not in offices]
        found, source = max(named, key=lambda one: [*Level].index(one[0].level or Level.NATION))
        if source in offices:  # A publisher can report on other areas than its own.
            found, source = next((claim for claim in claims if _differ(found, claim[0])), (found, source))
        if code := found.area:
            of_cells = None if source in offices else self._rival_in_cells(layout, found)
            rival = of_cells or next((area for area, _source in claims if _differ(found, area)), None)
            if rival and rival.area:
                options = (rival.area, code) if of_cells else (code, rival.area)
                found = self._file.location(self._settled_area(options, table, source))
                self._moved = {of_cells: found} if of_cells and _differ(of_cells, found) else {}
            else:
                found = self._file.location(self._stated(Aspect.AREA, code, table, source))
        self._before = found
        return found

    def moved(self, area: Location) -> Location:
        """Return the area of a value, after the user has decided between the title and the cells."""
        return self._moved.get(area, area)

    def _rival_in_cells(self, layout: Layout, stated: Location) -> Location | None:
        """Return the province or district that holds all values of a table, if it is not the stated one."""
        if not stated.province or _has_own_column(layout):
            return None
        parts, other = self._parts(layout, stated)
        provinces = {one.province for one in parts if one.province}
        districts = {one.district for one in parts if one.province}
        code = other or (provinces.pop() if len(provinces) == 1 else None)
        if code == stated.province and len(districts) == 1:
            code = districts.pop()
        return of_code(code) if code and _differ(of_code(code), stated) else None

    def _settled_area(self, options: tuple[str, str], table: Table, source: CellRef) -> str:
        """Ask which of two areas is meant. The answer is not remembered, because the next title may be right."""
        proposal = replace(self._choice(Aspect.AREA, options[0], table, source), options=options, basis="")
        area, is_answered = self._decided(proposal)
        if not is_answered:
            facts = {"text": full_name(options[0]), "other": full_name(options[1])}
            self._file.interpreter.add_question(Question(choice=proposal, reason="areas_differ", facts=facts))
        return area

    def _parts(self, layout: Layout, stated: Location | None) -> tuple[set[Location], str | None]:
        """Return the areas that the rows and columns name, or else the other province in which they lie."""
        provinces = (stated.province,) if stated and stated.province else self._file.provinces
        parts = {one.location for one in layout.figures.values() if one.location}
        for at in layout.areas:
            if any(one.level is Level.PROVINCE for one in parts):
                break
            field = layout.labels[at]
            texts = [text for text in layout.cells.texts(at) if not TOTAL.fullmatch(text)]
            levels = {OF_PROVINCE: (PROVINCE,), AREA_CODE: (PROVINCE,), OF_TAMBON: (TAMBON,)}.get(
                field, (DISTRICT, PROVINCE)
            )
            found = [locate_region(text) if field == REGION else locate(text, levels, provinces) for text in texts]
            is_unknown = 2 * sum(one.is_certain for one in found) <= len(found) and field != OF_TAMBON
            if is_unknown and (other := Areas(self._file.unit, provinces).other_province(texts)):
                return set(), other
            parts.update(one for one in found if one.province or one.level in ABOVE_PROVINCE)
        return parts, None

    def whole(self, layout: Layout, stated: Location | None) -> Location:
        """Return the area that a table covers. It is empty if its rows are a selection that makes up no area."""
        if stated and self._moved:
            return stated
        parts, other = self._parts(layout, stated)
        if other:
            return of_code(other)
        in_rows = {one.province for one in parts if one.province}
        if stated and (stated.province or len(in_rows) > 1 or not in_rows):
            covered = {stated.province} if stated.province else {*members_of(stated.area or "")}
            if in_rows <= covered or not stated.province:
                return stated
        if not parts or (_has_own_column(layout) and not in_rows):
            return UNSTATED
        if len(in_rows) == 1 and any(one.district for one in parts):
            return of_code(in_rows.pop())
        is_own = all(map(self._file.is_own, parts))
        return made_of(parts) or (self._file.location(self._file.unit) if is_own else Location())

    def period(self, table: Table, title: Title) -> Period:
        """Return the period for values that have no year in their row or column. Ask if no title states one."""
        stated = title.period
        if stated.year:
            titled = self._first_page or table
            titles = (
                text for text in titled.above if split_period(text)[0].year or stated.year in split_years(text)[0]
            )
            source = title_cell(titled, next(titles, ""))
            if any(title.doubt):
                options = (stated.text, title.doubt.text)
                proposal = replace(self._choice(Aspect.PERIOD, stated.text, table, source), options=options)
                text, other = (f"{to_buddhist_year(int(one[:4]))}{one[4:]}" for one in options)
                self._file.interpreter.ask(proposal, "period_doubtful", text=text, other=other)
            period = split_period(self._stated(Aspect.PERIOD, stated.text, table, source))[0]
            return period if period.year else stated
        source = CellRef(self._sheet.name, _header_row(table), table.columns[0].at)
        proposal = replace(self._choice(Aspect.PERIOD, "", table, source), origin=Origin.ASSUMED, basis="")
        period = split_period(self._file.interpreter.decide(proposal).value)[0]
        if not period.year:
            self._file.interpreter.add_question(Question(choice=proposal, reason="period_unstated"))
        return combined(period, stated)

    def _named(self, table: Table) -> Iterator[tuple[Location, CellRef]]:
        provinces = self._file.provinces
        for text in reversed(table.above):
            found = None if is_note([text]) else in_title(text, provinces)
            if found and (found.province or not is_office(text)):
                yield found, title_cell(table, text)
        corner = table.columns[0]
        if (
            corner.at == 0
            and corner.field is None
            and (found := locate(corner.heading, (PROVINCE,), provinces)).is_certain
        ):
            yield found, CellRef(self._sheet.name, _header_row(table), corner.at)

    def with_chosen_area(self, table: Table, runs: list[Run]) -> tuple[str, list[Run]]:
        """Apply the user's area for one of several tables that state none. Return the key of that choice too."""
        if self._is_only_table:
            return Aspect.AREA.value, runs
        source = CellRef(self._sheet.name, _header_row(table))
        proposal = replace(self._choice(Aspect.AREA, "", table, source), origin=Origin.ASSUMED, basis="")
        if proposal.key not in self._file.interpreter.given:
            return proposal.key, runs
        area = self._file.location(self._file.interpreter.decide(proposal).value)
        return proposal.key, [_placed(run, area) if _lacks_area(run) else run for run in runs]

    def key_of(self, table: Table) -> str:
        """Return how choices name a table: by its first header row, unless it is the file's only one."""
        return "" if self._is_only_table else str(_header_row(table))

    def begin(self, table: Table, title: Title) -> None:
        """Move on to a table. A further printed page of the one before it shares that one's area and period."""
        titles = {CONTINUED.sub("", text) for text in table.above}
        first = self._first_page
        if not (first and first.columns == table.columns and title == self.title and titles <= {*first.above}):
            self._first_page = table
        self.title, self.keys = title, []

    def _choice(self, aspect: Aspect, value: str, table: Table, source: CellRef) -> Choice:
        subject = self.key_of(table)
        if choice_key(aspect, subject, self._sheet.name) not in self._file.interpreter.given:
            subject = self.key_of(self._first_page or table)
        basis = "|".join([*self.title.lines, value])
        choice = Choice(aspect=aspect, value=value, sheet=self._sheet.name, subject=subject, source=source, basis=basis)
        self.keys.append(choice.key)
        return choice

    def _stated(self, aspect: Aspect, value: str, table: Table, source: CellRef) -> str:
        return self._decided(self._choice(aspect, value, table, source))[0]

    def _decided(self, proposal: Choice) -> tuple[str, bool]:
        """Decide what a title states, and tell whether the user did.

        Among several tables, a choice for the whole file only fills the gaps.
        """
        interpreter = self._file.interpreter
        for_sheet = self._sheet.name is not None and replace(proposal, subject="").key in interpreter.given
        is_overridden = self._is_only_table or for_sheet or proposal.key in interpreter.given
        is_open = is_overridden or proposal.aspect not in interpreter.given
        choice = interpreter.decide(proposal) if is_open else proposal
        return choice.value, choice.origin is Origin.USER


def _differ(first: Location, second: Location) -> bool:
    """Return whether two areas lie in different provinces or districts. Publishers draw regions in different ways."""
    pairs = ((first.province, second.province), (first.district, second.district))
    return any(left and right and left != right for left, right in pairs)


def _has_own_column(layout: Layout) -> bool:
    """Return whether a table has values whose area neither their row nor their column names."""
    return not layout.areas and any(not (one.location or one.is_total) for one in layout.figures.values())


def title_cell(table: Table, title: str) -> CellRef:
    """Return the cell of a title, or else the name of the sheet."""
    return next((cell for cell, text in table.titles if text == title), CellRef(table.sheet.name))


def _header_row(table: Table) -> int:
    return min(table.header_rows, default=1)
