"""The layout of an imported statistical table: which columns label a row, and which hold values.

`ColumnMeanings` proposes a field (a meaning, such as unit or province) for each column. This module applies the user's
choices, asks about doubtful columns through the `Interpreter`, and derives what is needed to read the rows. Columns are
identified by their position. A measure is the statistic that a value reports.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cached_property
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import OF_TAMBON, YEAR
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import ColumnCells
from saanphaen.workflows.imports.readers.kinds.statistics.column.keys import has_one_label_per_group
from saanphaen.workflows.imports.readers.kinds.statistics.column.meanings import ColumnMeanings
from saanphaen.workflows.imports.readers.kinds.statistics.equal_headings import column_qualifiers
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_CODE,
    AREA_FIELDS,
    DIMENSION,
    FIELDS,
    ISSUE,
    ISSUE_HEADING,
    LOCAL_GOVERNMENT,
    MEASURE,
    PERIOD_FIELDS,
    REVISED_MARK,
    VALUE,
    ValueHeading,
    mistranslated_years,
    read_heading,
    split_role,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    ABOVE_PROVINCE,
    GRAND_TOTAL_WORDS,
    Location,
    compared_areas,
    subtotal_area,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import PERCENT, is_percentage, split_mark, split_unit
from saanphaen.workflows.imports.readers.kinds.statistics.periods import (
    FISCAL,
    ParsedPeriod,
    is_in_fiscal_month_order,
    period_in_column,
    periods_of_dates,
    split_span,
)
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import with_weighed_marks
from saanphaen.workflows.imports.readers.kinds.statistics.unit_clues import with_weighed_units
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.pipeline.equal_headings import have_equal_headings
from saanphaen.workflows.imports.readers.pipeline.layouts import refine_columns
from saanphaen.workflows.imports.readers.sheets import CellRef, column_to_letters
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import read_number
from saanphaen.workflows.imports.readers.values.date_order import DatePattern, month_first_columns

_MIN_PHONE_NUMBER: Final = 10_000_000  # Numbers this large may be telephone numbers.


class Layout:
    """Decides the meaning of each column."""

    def __init__(
        self, table: SheetTable, provinces: tuple[str, ...], interpreter: Interpreter, *, for_plan: bool = False
    ) -> None:
        self._for_plan = for_plan
        self._sheet = table.sheet.name
        self._interpreter = interpreter
        self.column_cells = ColumnCells(table)
        self.column_meanings = ColumnMeanings(self.column_cells, provinces)
        self.findings: list[ReaderFinding] = []
        self.column_names = _unique_column_names(
            {position: column.heading for position, column in self.column_cells.columns.items()}
        )
        self.is_fiscal = any(map(FISCAL.search, (*table.title_texts, self._sheet or "", *self.column_names.values())))
        above_labels = self.column_cells.label_headings
        headings = {
            position: read_heading(column, provinces, above_labels, is_fiscal=self.is_fiscal)
            for position, column in self.column_cells.columns.items()
        }
        # 70 beside 60-69 is not a year.
        if any(heading.measure[:1].isdigit() and not any(heading.period) for heading in headings.values()):
            headings |= {
                position: ValueHeading(column.heading)
                for position, column in self.column_cells.columns.items()
                if re.fullmatch(r"\d\d", column.heading)
            }
        self.label_fields: dict[int, str] = {}
        """The field of each column that describes its row."""
        # The parsed heading of each column of values.
        self.value_headings: dict[int, ValueHeading] = {}
        self._assign_fields(table, headings)
        self.value_headings = with_weighed_units(table, self.column_cells.columns, self.value_headings, interpreter)
        self.value_headings = with_weighed_marks(table, self.value_headings, interpreter)
        self.category_column_names = {self.column_names[position] for position in self.column_meanings.category_columns}
        self.non_personal_columns = {
            position
            for position, heading in self.value_headings.items()
            if heading.period.year or self._is_small(position)
        }
        """The columns of values that surely hold no telephone or ID numbers."""
        self.translation_columns = self._find_translation_columns()
        self.code_column_by_name_column = {
            evidence.name_column: position
            for position, evidence in self.column_meanings.code_evidence_by_column.items()
            if evidence.name_column in self.label_fields and self.label_fields.get(position) == AREA_CODE
        }
        """For a column of names, the column with the codes of the same areas."""
        self.area_columns = self._find_area_columns()
        self.lists_registration_offices = any(
            "สำนักทะเบียน" in self.column_names[position] for position in self.area_columns
        )
        self.indented_area_columns = {
            indented
            for position in self.area_columns
            if self.column_cells.is_indented(position)
            for indented in (position - 1, position)
        }
        pairs = (*pairwise(self.columns_of(MEASURE, DIMENSION)), *pairwise(self.columns_of(YEAR)))
        self.sublabel_columns = {
            position
            for before, position in pairs
            if self.column_cells.columns[position].heading in ("", self.column_cells.columns[before].heading)
        }
        """The columns whose labels are indented below those of the column before them."""
        keys = [
            position
            for position in (*self.area_columns, *self.columns_of(MEASURE, DIMENSION, *PERIOD_FIELDS))
            if position not in self.translation_columns
        ]
        self.nested_labels = self.column_cells.nested_labels(keys[0]) if len(keys) == 1 else set()
        """The labels that break down the row above them."""
        self.has_tambons = any(
            self.label_fields[position] == OF_TAMBON or "ตำบล" in self.column_names[position]
            for position in self.area_columns
        )
        self.periods_by_column = {
            position: self._periods_of(table, position) for position in self.columns_of(*PERIOD_FIELDS)
        }
        """For each text of a period column: the period, its other words and its footnote mark."""
        self.has_dated_rows = any(
            parsed[0].year for by_text in self.periods_by_column.values() for parsed in by_text.values()
        )
        self.has_years = self.has_dated_rows or any(heading.period.year for heading in self.value_headings.values())
        years = {
            position: column.field
            for position, column in self.column_cells.columns.items()
            if (column.field or "").startswith(YEAR_FIELD_PREFIX)
        }
        self.year_columns = set(years) if len(set(years.values())) > 1 else set()
        """The columns that keep their year in a row that states another, such as the year of its baseline."""
        self.comparison_columns = self._resolve_comparison_columns()
        """The columns that repeat a figure of a larger area beside each of the rows' areas."""
        self._complete_headings()
        self._drop_stray_words()
        self.has_area_headings = any(heading.location for heading in self.value_headings.values())
        self.groups: list[list[int]] = []
        """The columns of values. Those below one merged heading form a group."""
        self._group_columns(table)
        self._separate_equal_headings()

    def columns_of(self, *fields: str) -> list[int]:
        """Return the columns of some fields, from left to right."""
        return [position for position, field in self.label_fields.items() if field in fields]

    @cached_property
    def fill_down_columns(self) -> set[int]:
        """The columns in which an empty cell repeats the label above it, although no label follows in its row."""
        areas = (
            [position for position in self.area_columns if position not in self.indented_area_columns]
            if self.periods_by_column
            else []
        )
        columns = (
            position
            for position in (*areas, *self.columns_of(DIMENSION))
            if self.sublabel_columns.isdisjoint((position, position + 1))
        )
        return {
            position for position in columns if has_one_label_per_group(self.column_cells, position, self.label_fields)
        }

    @cached_property
    def comparison_areas(self) -> dict[str, Location]:
        """The larger area of each comparison row, such as "income of the country" beside "income", by label."""
        names = {
            text: split_unit(text)[0]
            for position in self.columns_of(MEASURE)
            for text in self.column_cells.distinct_texts(position)
        }
        compared = compared_areas({*names.values()})
        areas = {text: compared[name][1] for text, name in names.items() if name in compared}
        return {text: area for text, area in areas.items() if area}

    def _assign_fields(self, table: SheetTable, headings: Mapping[int, ValueHeading]) -> None:
        """Assign each column to `value_headings` or `label_fields`. The user's choices override the proposals."""
        proposed = self.column_meanings.propose_fields(headings)
        for position, field in proposed.items():
            if field == VALUE and headings[position].period.year:
                proposed[position] = f"{YEAR_FIELD_PREFIX}{headings[position].period.year}"
            elif (
                self._for_plan
                and field == IGNORE
                and ISSUE_HEADING.fullmatch(plain_heading(self.column_names[position]))
            ):
                proposed[position] = ISSUE
        mistranslated = self._mistranslated_columns(proposed)
        for columns in mistranslated:
            proposed |= self._fields_in_chosen_era(columns)
        proposed |= {
            position: column.field or IGNORE
            for position, column in self.column_cells.columns.items()
            if column.is_chosen
        }
        self.issue_columns = [position for position, field in proposed.items() if field == ISSUE]
        refine_columns(
            self._interpreter,
            table,
            {position: proposed[position] for position in table.positions() if position in proposed},
        )
        self._ask_about_codes(table)
        self._ask_about_type_codes(table)
        self._ask_about_notes(table)
        self._ask_about_area_groups(table)
        self._ask_about_levels(table)
        for columns in mistranslated:
            self._ask_about_era(table, columns[0])
        for position, field in proposed.items():
            if field.startswith(YEAR_FIELD_PREFIX):
                period = headings[position].period._replace(year=int(field.removeprefix(YEAR_FIELD_PREFIX)))
                self.value_headings[position] = replace(headings[position], period=period)
            elif field == VALUE:
                self.value_headings[position] = headings[position]
            elif field in FIELDS:
                self.label_fields[position] = field

    def _mistranslated_columns(self, fields: Mapping[int, str]) -> list[list[SheetColumn]]:
        """Return the columns whose Buddhist year is translated as another year, grouped by the size of the error."""
        by_error: dict[int, list[SheetColumn]] = {}
        for position, field in fields.items():
            if field.startswith(YEAR_FIELD_PREFIX):
                column = self.column_cells.columns[position]
                if years := mistranslated_years(column):
                    by_error.setdefault(years[0][0] - years[1][0], []).append(column)
        return list(by_error.values())

    @staticmethod
    def _fields_in_chosen_era(columns: Sequence[SheetColumn]) -> dict[int, str]:
        """Give the columns their Buddhist years, unless the user chose the translated year for the first of them."""
        fields = [[f"{YEAR_FIELD_PREFIX}{year}" for year, _text in mistranslated_years(column)] for column in columns]
        is_translation_chosen = columns[0].is_chosen and columns[0].field == fields[0][1]
        return {column.at: pair[is_translation_chosen] for column, pair in zip(columns, fields, strict=True)}

    def _ask_about_era(self, table: SheetTable, column: SheetColumn) -> None:
        """Ask whether the Buddhist year of a column or its translation is right."""
        if column.is_chosen:
            return
        rows = dict(zip(map(canonical, reversed(column.levels)), reversed(table.header_rows), strict=False))
        clues = [
            Clue(f"{YEAR_FIELD_PREFIX}{year}", CellRef(self._sheet, rows.get(text), column.at), text)
            for year, text in mistranslated_years(column)
        ]
        proposal = InterpretationChoice(
            aspect=Aspect.COLUMN, subject=table.subject(column.at), sheet=self._sheet, value=clues[0].value
        )
        self._interpreter.weigh(proposal, clues)

    def _ask_about_codes(self, table: SheetTable) -> None:
        """Ask about codes that contradict the names, or that are neither official nor explained by names."""
        for position, evidence in self.column_meanings.code_evidence_by_column.items():
            proposal = InterpretationChoice(
                aspect=Aspect.COLUMN,
                subject=table.subject(position),
                sheet=self._sheet,
                value=IGNORE,
                origin=ChoiceOrigin.ASSUMED,
                source=table.heading_cell(position),
                options=(IGNORE, AREA_CODE),
            )
            if evidence.conflicts:
                code, name = evidence.conflicts[0]
                self._interpreter.ask(proposal, "codes_differ", area=thai_area_name(code), text=name)
            elif not evidence.is_official and not evidence.is_confirmed:
                proposal = replace(proposal, value=AREA_CODE, options=(AREA_CODE, DIMENSION))
                self._interpreter.ask(proposal, "codes_unknown")

    def _ask_about_type_codes(self, table: SheetTable) -> None:
        """Ask about each column whose numbers may be either codes or values."""
        for position, field in self.column_meanings.possible_code_columns.items():
            proposal = InterpretationChoice(
                aspect=Aspect.COLUMN,
                subject=table.subject(position),
                sheet=self._sheet,
                value=field,
                origin=ChoiceOrigin.ASSUMED,
                source=table.heading_cell(position),
                options=(IGNORE, DIMENSION, VALUE),
            )
            numbers = ", ".join(self.column_cells.samples[position][:3])
            self._interpreter.ask(proposal, "code_or_value", text=numbers, measure=self.column_names[position])

    def _ask_about_notes(self, table: SheetTable) -> None:
        """Ask about each column that may hold either labels or footnotes."""
        for position in self.column_meanings.possible_footnote_columns:
            proposal = InterpretationChoice(
                aspect=Aspect.COLUMN,
                subject=table.subject(position),
                sheet=self._sheet,
                value=DIMENSION,
                origin=ChoiceOrigin.ASSUMED,
                source=table.heading_cell(position),
                options=(DIMENSION, IGNORE),
            )
            self._interpreter.ask(proposal, "label_or_note", text=self.column_cells.samples[position][0])

    def _ask_about_levels(self, table: SheetTable) -> None:
        """Ask before leaving out a column that seems to give the level of the areas."""
        for position in self.column_meanings.possible_level_columns:
            proposal = InterpretationChoice(
                aspect=Aspect.COLUMN,
                subject=table.subject(position),
                sheet=self._sheet,
                value=IGNORE,
                origin=ChoiceOrigin.ASSUMED,
                source=table.heading_cell(position),
                options=(IGNORE, MEASURE, DIMENSION),
            )
            self._interpreter.ask(proposal, "measure_or_area_group", text=self.column_cells.samples[position][0])

    def _ask_about_area_groups(self, table: SheetTable) -> None:
        """Ask whether a column names measures if its labels could instead describe the areas."""
        for position in self.column_meanings.area_group_columns:
            proposal = InterpretationChoice(
                aspect=Aspect.COLUMN,
                subject=table.subject(position),
                sheet=self._sheet,
                value=MEASURE,
                origin=ChoiceOrigin.ASSUMED,
                source=table.heading_cell(position),
                options=(MEASURE, IGNORE),
            )
            self._interpreter.ask(proposal, "measure_or_area_group", text=self.column_cells.samples[position][0])

    def _group_columns(self, table: SheetTable) -> None:
        """Group the neighbours that share a heading. Only a year may be written above each of them."""
        for position, heading in self.value_headings.items():
            pair = (column for column in table.columns if column.at in (position - 1, position))
            if (
                self.value_headings.get(position - 1) == heading
                and not self.column_cells.overlaps_previous(position)
                and (position in self.year_columns or not have_equal_headings(table, pair))
            ):
                self.groups[-1].append(position)
            else:
                self.groups.append([position])

    def _separate_equal_headings(self) -> None:
        """Give each column of values that repeats a heading its own measure, and report it."""
        filled = [group for group in self.groups if any(self.column_cells.samples[position] for position in group)]
        for position, qualifier in column_qualifiers(self.value_headings, filled).items():
            self.value_headings[position] = replace(self.value_headings[position], qualifier=qualifier)
            column = column_to_letters(position)
            self.findings.append(
                ReaderFinding(code=Code.EQUAL_HEADING, sheet=self._sheet, column=column, text=qualifier)
            )

    def _is_small(self, position: int) -> bool:
        """Return whether a column's numbers are too small or too punctuated to be telephone or ID numbers."""
        return all(
            abs(read_number(text) or Decimal(0)) < _MIN_PHONE_NUMBER or "," in text or "." in text
            for text in self.column_cells.samples[position]
        )

    def _find_translation_columns(self) -> set[int]:
        """Return the columns to the right of the values that repeat the Thai areas in English, as in yearbooks."""
        last = max(self.value_headings, default=0)
        areas = self.columns_of(*AREA_FIELDS)
        has_thai = any(position < last and not self.column_cells.is_english(position) for position in areas)
        return {
            position for position in areas if has_thai and position > last and self.column_cells.is_english(position)
        }

    def _find_area_columns(self) -> list[int]:
        """Return the columns that give the area, largest first. Codes replace names only if the user says so."""
        named = sorted(
            self.columns_of(*AREA_FIELDS),
            key=lambda position: (position in self.translation_columns, AREA_FIELDS.index(self.label_fields[position])),
        )
        chosen = {
            names: position
            for names, position in self.code_column_by_name_column.items()
            if self.column_meanings.code_evidence_by_column[position].conflicts
        }
        further = [
            position
            for position in self.columns_of(AREA_CODE)
            if position not in self.code_column_by_name_column.values()
        ]
        return [*(chosen.get(position, position) for position in named), *further] or self.columns_of(LOCAL_GOVERNMENT)

    def _periods_of(self, table: SheetTable, position: int) -> dict[str, tuple[ParsedPeriod, str, str | None]]:
        """Parse each text of a period column into its period, its other words and its footnote mark."""
        texts = {text: split_mark(REVISED_MARK.sub("", text)) for text in self.column_cells.distinct_texts(position)}
        month_first = bool(month_first_columns(table, [position], self._interpreter, DatePattern.MONTHLY))
        parsed = {
            text: period_in_column(split_span(bare)[0], self.column_names[position], month_first=month_first)
            for text, (bare, _) in texts.items()
        }
        periods = [period for period, _rest in parsed.values()]
        if not self.columns_of(YEAR) and not any(period.year for period in periods):
            self.is_fiscal |= is_in_fiscal_month_order(periods)
        periods_by_date = periods_of_dates(periods)
        return {
            text: (periods_by_date.get(period, period), rest, texts[text][1]) for text, (period, rest) in parsed.items()
        }

    def _resolve_comparison_columns(self) -> set[int]:
        """Set the area of columns that give a larger area's values, such as `ค่าเฉลี่ยประเทศ` (national mean).

        Return the columns that repeat such a value beside the area of each row.
        """
        compared = compared_areas({column.measure for column in self.value_headings.values()})
        has_areas = any(column.location for column in self.value_headings.values()) or any(
            area for _, area in compared.values()
        )
        keys = self.columns_of(MEASURE, DIMENSION, *PERIOD_FIELDS)
        repeated: set[int] = set()
        for position, column in self.value_headings.items():
            if column.location or column.measure not in compared or not has_areas:
                continue
            measure, area = compared[column.measure]
            if self.area_columns and (
                area is None
                or self.column_cells.count_distinct_rows([*keys, position])
                > self.column_cells.count_distinct_rows(keys)
            ):
                continue  # The values differ between the rows' areas, so they belong to those areas.
            self.value_headings[position] = replace(
                column, measure=measure, location=area, text_beside_year=column.text_beside_year and measure
            )
            if self.area_columns:
                repeated.add(position)
        return repeated

    def _complete_headings(self) -> None:
        """Complete each column from the others: dates, totals, and a unit that is stated above one year only."""
        columns = list(self.value_headings.values())
        periods_by_date = periods_of_dates(column.period for column in columns)
        self.is_fiscal |= is_in_fiscal_month_order([column.period for column in columns if not column.period.year])
        has_parts = any(column.location or column.period.month or column.period.quarter for column in columns)
        has_parts = has_parts and all(TOTAL.fullmatch(column.part) for column in columns if column.part)
        has_provinces = any(column.location and column.location.province for column in columns)
        units = {column.measure: column.unit for column in columns if column.unit}
        with_unit = {(column.measure, column.period, column.location) for column in columns if column.unit}
        for position, column in self.value_headings.items():
            unit = (
                column.unit
                if (column.measure, column.period, column.location) in with_unit
                else units.get(column.measure)
            )
            before = self.value_headings.get(position - 1, column)
            if not unit and before.measure != column.measure and is_percentage(before.unit or before.measure):
                unit = PERCENT if self.column_cells.is_offset_from_previous(position) else None
            completed = replace(column, unit=unit, period=periods_by_date.get(column.period, column.period))
            total = column.part or column.measure
            is_part = column.location and not (has_provinces and column.location.level in ABOVE_PROVINCE)
            if has_parts and TOTAL.fullmatch(total) and not (is_part or any(column.period[1:])):
                measure = column.measure.removesuffix(total).strip()
                completed = replace(completed, measure=measure, part="", text_beside_year="", is_total=True)
            self.value_headings[position] = completed
        if any(column.location for column in columns):
            self._resolve_subtotal_areas()

    def _resolve_subtotal_areas(self) -> None:
        """Give a subtotal among columns of areas the area of the columns before it, and not that of the table."""
        totals = Counter((column.measure, column.period) for column in self.value_headings.values() if column.is_total)
        parts: defaultdict[object, list[Location]] = defaultdict(list)
        begins_with_total = next(iter(self.value_headings.values())).is_total
        for position, column in self.value_headings.items():
            key = (column.measure, column.period)
            heading = self.column_cells.columns[position].heading
            if column.location and not column.is_total:
                parts[key].append(column.location)
            elif column.is_total:
                summed = parts.pop(key, [])
                is_subtotal = (
                    totals[key] > 1 and summed and not begins_with_total and not GRAND_TOTAL_WORDS.search(heading)
                )
                # The words mean region, cluster and zone.
                if not column.location and (is_subtotal or re.search("ภาค|กลุ่ม|เขต", heading)):
                    self.value_headings[position] = replace(column, location=subtotal_area(heading, summed))
            elif column.measure == "จังหวัด":  # "province", compared with the region and the country
                self.value_headings[position] = replace(column, measure="")

    def _drop_stray_words(self) -> None:
        """Drop and report the words of headings that do not distinguish columns.

        These are roles such as "target", and remarks in brackets. Other doubtful words beside a year are only reported.
        """
        figures = self.value_headings
        split_headings = {position: split_role(column) for position, column in figures.items()}
        keys = {
            position: (split_headings[position][0], column.unit, column.period, column.span, column.location)
            for position, column in figures.items()
        }
        counts = Counter(keys.values())
        needed = {split_headings[position][1] for position, key in keys.items() if counts[key] > 1}
        has_others = bool(self.columns_of(MEASURE)) or any(not column.text_beside_year for column in figures.values())
        periods = {column.period for column in figures.values()}
        for position, column in figures.items():
            measure, stray = split_headings[position]
            finding = ReaderFinding(code=Code.BESIDE_YEAR, sheet=self._sheet, column=column_to_letters(position))
            is_once = (
                len(periods) > 1
                and sum(other.text_beside_year == column.text_beside_year for other in figures.values()) == 1
            )
            if stray and stray not in needed:
                figures[position] = replace(
                    column, measure=measure, part=column.part if measure.endswith(column.part) else ""
                )
                self.findings.append(replace(finding, text=stray))
            elif column.text_beside_year and (stray or has_others or is_once):
                self.findings.append(replace(finding, text=column.text_beside_year, kind=MEASURE))
            if column.span and not any(column.period[1:]):
                self.findings.append(replace(finding, text=column.span, kind=MEASURE))


def _unique_column_names(headings: Mapping[int, str]) -> dict[int, str]:
    """Return a name for each column: its heading, with its letters where that is empty or repeated."""
    counts = Counter(headings.values())
    return {
        position: text if text and counts[text] == 1 else f"{text} {column_to_letters(position)}".strip()
        for position, text in headings.items()
    }
