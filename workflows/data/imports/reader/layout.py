"""The columns of an indicator table: those that label a row, and what each column of values holds."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Mapping
from dataclasses import replace
from decimal import Decimal
from functools import cached_property
from itertools import pairwise
from typing import Final

from workflows.data.imports.reader.column_meanings import ColumnMeanings
from workflows.data.imports.reader.headings import (
    AREA_CODE,
    DIMENSION,
    FIELDS,
    ISSUE,
    ISSUE_HEADING,
    LOCAL,
    MEASURE,
    OF_AREAS,
    OF_PERIODS,
    REVISED,
    VALUE,
    Figures,
    read_heading,
    split_role,
)
from workflows.data.imports.reader.locations import ABOVE_PROVINCE, OF_ALL, Location, compared_areas, subtotal_area
from workflows.data.imports.reader.measures import PERCENT, is_percentage, split_mark, split_unit
from workflows.data.imports.reader.periods import (
    FISCAL,
    Period,
    period_in_column,
    periods_of_dates,
    runs_from_october,
    split_span,
)
from workflows.imports.readers.columns import IGNORE
from workflows.imports.readers.figures import OF_TAMBON, YEAR
from workflows.imports.readers.findings import Code, Finding
from workflows.imports.readers.interpretation.choices import Aspect, Choice, Origin
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.non_data_rows import TOTAL
from workflows.imports.readers.pipeline.layouts import refine_columns
from workflows.imports.readers.sheets import letters
from workflows.imports.readers.tables import OF_YEAR, Table, plain_heading
from workflows.imports.readers.values.amounts import read_number
from workflows.imports.readers.values.areas import full_name
from workflows.imports.readers.values.date_order import Pattern, month_first_columns

_OF_PERSONS: Final = 10_000_000  # numbers from which on a column may hold telephones


class Layout:
    """Decides the meaning of each column."""

    def __init__(
        self, table: Table, provinces: tuple[str, ...], interpreter: Interpreter, *, for_plan: bool = False
    ) -> None:
        self._for_plan = for_plan
        self._sheet, self._interpreter = table.sheet.name, interpreter
        self.cells = ColumnMeanings(table, provinces)
        self.findings: list[Finding] = []
        columns = self.cells.columns
        self.names = _unique({at: column.heading for at, column in columns.items()})
        self.is_fiscal = any(map(FISCAL.search, (*table.above, self._sheet or "", *self.names.values())))
        above_labels = self.cells.label_headings
        headings = {
            at: read_heading(column, provinces, above_labels, is_fiscal=self.is_fiscal)
            for at, column in columns.items()
        }
        if any(one.measure[:1].isdigit() and not any(one.period) for one in headings.values()):  # 70 beside 60-69
            headings |= {at: Figures(one.heading) for at, one in columns.items() if re.fullmatch(r"\d\d", one.heading)}
        self.labels: dict[int, str] = {}
        """The field of each column that describes its row."""
        self.figures: dict[int, Figures] = {}
        self._decide(table, headings)
        self.classes = {self.names[at] for at in self.cells.classes}
        self.counts = {at for at, one in self.figures.items() if one.period.year or self._is_small(at)}
        """The columns of values that surely hold no telephone or ID numbers."""
        self.translations = self._translations()
        self.codes = {
            one.names: at
            for at, one in self.cells.codes.items()
            if one.names in self.labels and self.labels.get(at) == AREA_CODE
        }
        """For a column of names, the column with the codes of the same areas."""
        self.areas = self._area_columns()
        self.lists_offices = any("สำนักทะเบียน" in self.names[at] for at in self.areas)
        self.indented = {one for at in self.areas if self.cells.is_indented(at) for one in (at - 1, at)}
        pairs = (*pairwise(self.of(MEASURE, DIMENSION)), *pairwise(self.of(YEAR)))
        self.sublabels = {at for before, at in pairs if columns[at].heading in ("", columns[before].heading)}
        """The columns whose labels are indented below those of the column before them."""
        keys = [at for at in (*self.areas, *self.of(MEASURE, DIMENSION, *OF_PERIODS)) if at not in self.translations]
        self.nested = self.cells.nested(keys[0]) if len(keys) == 1 else set()
        """The labels that break down the row above them."""
        self.has_tambons = any(self.labels[at] == OF_TAMBON or "ตำบล" in self.names[at] for at in self.areas)
        self.periods = {at: self._periods_of(table, at) for at in self.of(*OF_PERIODS)}
        """For each text of a period column: the period, its other words and its footnote mark."""
        self.has_dated_rows = any(one[0].year for known in self.periods.values() for one in known.values())
        self.has_years = self.has_dated_rows or any(one.period.year for one in self.figures.values())
        years = {at: one.field for at, one in columns.items() if (one.field or "").startswith(OF_YEAR)}
        self.year_columns = set(years) if len(set(years.values())) > 1 else set()
        """The columns that keep their year in a row that states another, such as the year of its baseline."""
        self.comparisons = self._settle_comparisons()
        """The columns that repeat a figure of a larger area beside each of the rows' areas."""
        self._settle()
        self._settle_words()
        self.has_area_headings = any(one.location for one in self.figures.values())
        self.groups: list[list[int]] = []
        """The columns of values. Those below one merged heading form a group."""
        for at, one in self.figures.items():
            if self.figures.get(at - 1) == one:
                self.groups[-1].append(at)
            else:
                self.groups.append([at])

    def of(self, *fields: str) -> list[int]:
        """Return the columns of some fields, from left to right."""
        return [at for at, field in self.labels.items() if field in fields]

    @cached_property
    def written_once(self) -> set[int]:
        """The columns in which an empty cell repeats the label above it, although no label follows in its row."""
        areas = [at for at in self.areas if at not in self.indented] if self.periods else []
        columns = (at for at in (*areas, *self.of(DIMENSION)) if self.sublabels.isdisjoint((at, at + 1)))
        return {at for at in columns if self.cells.is_written_once(at, self.labels)}

    @cached_property
    def compared(self) -> dict[str, Location]:
        """The measures that repeat another for a larger area, as `รายได้ของประเทศ` does beside `รายได้`."""
        names = {text: split_unit(text)[0] for at in self.of(MEASURE) for text in self.cells.texts(at)}
        compared = compared_areas({*names.values()})
        areas = {text: compared[name][1] for text, name in names.items() if name in compared}
        return {text: area for text, area in areas.items() if area}

    def _decide(self, table: Table, headings: Mapping[int, Figures]) -> None:
        proposed = self.cells.propose(headings)
        for at, field in proposed.items():
            if field == VALUE and headings[at].period.year:
                proposed[at] = f"{OF_YEAR}{headings[at].period.year}"
            elif self._for_plan and field == IGNORE and ISSUE_HEADING.fullmatch(plain_heading(self.names[at])):
                proposed[at] = ISSUE
        proposed |= {at: one.field or IGNORE for at, one in self.cells.columns.items() if one.is_chosen}
        self.issue_columns = [at for at, field in proposed.items() if field == ISSUE]
        refine_columns(self._interpreter, table, {at: proposed[at] for at in table.positions() if at in proposed})
        self._ask_about_codes(table)
        self._ask_about_notes(table)
        for at, field in proposed.items():
            if field.startswith(OF_YEAR):
                period = headings[at].period._replace(year=int(field.removeprefix(OF_YEAR)))
                self.figures[at] = replace(headings[at], period=period)
            elif field == VALUE:
                self.figures[at] = headings[at]
            elif field in FIELDS:
                self.labels[at] = field

    def _ask_about_codes(self, table: Table) -> None:
        """Ask about codes that contradict the names, or that are neither official nor explained by names."""
        for at, evidence in self.cells.codes.items():
            proposal = Choice(
                aspect=Aspect.COLUMN,
                subject=table.subject(at),
                sheet=self._sheet,
                value=IGNORE,
                origin=Origin.ASSUMED,
                source=table.heading_cell(at),
                options=(IGNORE, AREA_CODE),
            )
            if evidence.conflicts:
                code, name = evidence.conflicts[0]
                self._interpreter.ask(proposal, "codes_differ", area=full_name(code), text=name)
            elif not evidence.is_official and not evidence.is_confirmed:
                proposal = replace(proposal, value=AREA_CODE, options=(AREA_CODE, DIMENSION))
                self._interpreter.ask(proposal, "codes_unknown")

    def _ask_about_notes(self, table: Table) -> None:
        for at in self.cells.doubtful_labels:
            proposal = Choice(
                aspect=Aspect.COLUMN,
                subject=table.subject(at),
                sheet=self._sheet,
                value=DIMENSION,
                origin=Origin.ASSUMED,
                source=table.heading_cell(at),
                options=(DIMENSION, IGNORE),
            )
            self._interpreter.ask(proposal, "label_or_note", text=self.cells.samples[at][0])

    def _is_small(self, at: int) -> bool:
        return all(
            abs(read_number(text) or Decimal(0)) < _OF_PERSONS or "," in text or "." in text
            for text in self.cells.samples[at]
        )

    def _translations(self) -> set[int]:
        """Return the columns to the right of the values that repeat the Thai areas in English, as in yearbooks."""
        last, areas = max(self.figures, default=0), self.of(*OF_AREAS)
        has_thai = any(at < last and not self.cells.is_english(at) for at in areas)
        return {at for at in areas if has_thai and at > last and self.cells.is_english(at)}

    def _area_columns(self) -> list[int]:
        """Return the columns that give the area, largest first. Codes replace names only if the user says so."""
        named = sorted(self.of(*OF_AREAS), key=lambda at: (at in self.translations, OF_AREAS.index(self.labels[at])))
        chosen = {names: at for names, at in self.codes.items() if self.cells.codes[at].conflicts}
        further = [at for at in self.of(AREA_CODE) if at not in self.codes.values()]
        return [*(chosen.get(at, at) for at in named), *further] or self.of(LOCAL)

    def _periods_of(self, table: Table, at: int) -> dict[str, tuple[Period, str, str | None]]:
        texts = {text: split_mark(REVISED.sub("", text)) for text in self.cells.texts(at)}
        month_first = bool(month_first_columns(table, [at], self._interpreter, Pattern.MONTHLY))
        read = {
            text: period_in_column(split_span(bare)[0], self.names[at], month_first=month_first)
            for text, (bare, _) in texts.items()
        }
        periods = [period for period, _rest in read.values()]
        if not self.of(YEAR) and not any(one.year for one in periods):
            self.is_fiscal |= runs_from_october(periods)
        meant = periods_of_dates(periods)
        return {text: (meant.get(period, period), rest, texts[text][1]) for text, (period, rest) in read.items()}

    def _settle_comparisons(self) -> set[int]:
        """Give their area to the columns that compare the table's own with a larger one, such as `ค่าเฉลี่ยประเทศ`."""
        compared = compared_areas({one.measure for one in self.figures.values()})
        has_areas = any(one.location for one in self.figures.values()) or any(area for _, area in compared.values())
        keys = self.of(MEASURE, DIMENSION, *OF_PERIODS)
        repeated: set[int] = set()
        for at, one in self.figures.items():
            if one.location or one.measure not in compared or not has_areas:
                continue
            measure, area = compared[one.measure]
            if self.areas and (area is None or self.cells.distinct([*keys, at]) > self.cells.distinct(keys)):
                continue  # The values differ between the areas of the rows, so they are theirs.
            self.figures[at] = replace(one, measure=measure, location=area, beside=one.beside and measure)
            if self.areas:
                repeated.add(at)
        return repeated

    def _settle(self) -> None:
        """Complete each column from the others: dates, totals, and a unit that is stated above one year only."""
        every = list(self.figures.values())
        meant = periods_of_dates(one.period for one in every)
        self.is_fiscal |= runs_from_october([one.period for one in every if not one.period.year])
        has_parts = any(one.location or one.period.month or one.period.quarter for one in every)
        has_parts = has_parts and all(TOTAL.fullmatch(one.part) for one in every if one.part)
        has_provinces = any(one.location and one.location.province for one in every)
        units = {one.measure: one.unit for one in every if one.unit}
        with_unit = {(one.measure, one.period, one.location) for one in every if one.unit}
        for at, one in self.figures.items():
            unit = one.unit if (one.measure, one.period, one.location) in with_unit else units.get(one.measure)
            before = self.figures.get(at - 1, one)
            if not unit and before.measure != one.measure and is_percentage(before.unit or before.measure):
                unit = PERCENT if self.cells.is_offset(at) else None
            settled = replace(one, unit=unit, period=meant.get(one.period, one.period))
            total = one.part or one.measure
            is_part = one.location and not (has_provinces and one.location.level in ABOVE_PROVINCE)
            if has_parts and TOTAL.fullmatch(total) and not (is_part or any(one.period[1:])):
                measure = one.measure.removesuffix(total).strip()
                settled = replace(settled, measure=measure, part="", beside="", is_total=True)
            self.figures[at] = settled
        if any(one.location for one in every):
            self._settle_areas()

    def _settle_areas(self) -> None:
        """Give a subtotal among columns of areas the area of the columns before it, and not that of the table."""
        totals = Counter((one.measure, one.period) for one in self.figures.values() if one.is_total)
        parts: defaultdict[object, list[Location]] = defaultdict(list)
        begins_with_total = next(iter(self.figures.values())).is_total
        for at, one in self.figures.items():
            key, heading = (one.measure, one.period), self.cells.columns[at].heading
            if one.location and not one.is_total:
                parts[key].append(one.location)
            elif one.is_total:
                summed = parts.pop(key, [])
                is_subtotal = totals[key] > 1 and summed and not begins_with_total and not OF_ALL.search(heading)
                if not one.location and (is_subtotal or re.search("ภาค|กลุ่ม|เขต", heading)):
                    self.figures[at] = replace(one, location=subtotal_area(heading, summed))
            elif one.measure == "จังหวัด":  # compared with ภาค and ประเทศ
                self.figures[at] = replace(one, measure="")

    def _settle_words(self) -> None:
        """Drop and report roles and remarks that do not distinguish columns. Report doubtful words beside years."""
        figures = self.figures
        parted = {at: split_role(one) for at, one in figures.items()}
        keys = {at: (parted[at][0], one.unit, one.period, one.span, one.location) for at, one in figures.items()}
        counts = Counter(keys.values())
        needed = {parted[at][1] for at, key in keys.items() if counts[key] > 1}
        has_others = bool(self.of(MEASURE)) or any(not one.beside for one in figures.values())
        periods = {one.period for one in figures.values()}
        for at, one in figures.items():
            measure, stray = parted[at]
            finding = Finding(code=Code.BESIDE_YEAR, sheet=self._sheet, column=letters(at))
            is_once = len(periods) > 1 and sum(other.beside == one.beside for other in figures.values()) == 1
            if stray and stray not in needed:
                figures[at] = replace(one, measure=measure, part=one.part if measure.endswith(one.part) else "")
                self.findings.append(replace(finding, text=stray))
            elif one.beside and (stray or has_others or is_once):
                self.findings.append(replace(finding, text=one.beside, kind=MEASURE))
            if one.span and not any(one.period[1:]):
                self.findings.append(replace(finding, text=one.span, kind=MEASURE))


def _unique(headings: Mapping[int, str]) -> dict[int, str]:
    """Return a name for each column: its heading, with its letters where that is empty or repeated."""
    counts = Counter(headings.values())
    return {
        at: text if text and counts[text] == 1 else f"{text} {letters(at)}".strip() for at, text in headings.items()
    }
