"""Reads the values of one sheet of imported statistics.

Each value gets a period and a subject (its measure, unit and area) from its row, its column or a title. The reader
completes row labels that a table writes only once for a group or wraps over several rows.

A measure is the statistic that is reported, and a dimension is a category such as sex. A span is a part of a year, such
as January to June. A mark is a footnote sign, which can mean that a value is provisional.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Context, Decimal
from itertools import groupby
from typing import Final, NamedTuple

from workflows.core.thai import canonical
from workflows.data.imports.reader.context import FileContext
from workflows.data.imports.reader.default_area import UNSTATED_AREA
from workflows.data.imports.reader.description import TableDescription
from workflows.data.imports.reader.equal_headings import with_qualifiers
from workflows.data.imports.reader.examples import TableFacts
from workflows.data.imports.reader.headings import (
    AREA_CODE,
    CATEGORY_LABEL,
    DIMENSION,
    GRAND_TOTAL,
    ISSUE,
    LOCAL_GOVERNMENT,
    MEASURE,
    MONTH,
    PROJECT_FIELD,
    SOURCE,
    STATUS,
    UNIT,
    ValueHeading,
)
from workflows.data.imports.reader.layout import Layout
from workflows.data.imports.reader.locations import (
    Location,
    LocationLevel,
    area_in_title,
    locate,
    province_in_office_name,
)
from workflows.data.imports.reader.measures import (
    CONTINUED,
    Title,
    read_titles,
    shared_unit,
    split_mark,
    split_unit,
    unit_for_measure,
    unit_multiplier,
)
from workflows.data.imports.reader.offices import mark_partial_areas
from workflows.data.imports.reader.periods import NO_PERIOD, ParsedPeriod, combine_periods, split_period, split_span
from workflows.data.imports.reader.row_areas import RowArea, RowAreas
from workflows.data.imports.reader.series import (
    AREA_PART_DIMENSION,
    COLUMN_DIMENSION,
    YEAR_PART_DIMENSION,
    ValueCell,
    ValueRow,
    ValueSubject,
)
from workflows.data.imports.reader.sheet_context import SheetContext
from workflows.data.imports.reader.statuses import ESTIMATE, FINAL, Remark, ValueStatuses, mark_in_status_cell
from workflows.data.imports.reader.table_areas import TableAreas
from workflows.data.imports.reader.table_periods import TablePeriods
from workflows.imports.readers.figures import OF_PROVINCE, ROW_NUMBER, YEAR, RowCells, RowReader, unused_row
from workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from workflows.imports.readers.interpretation.choices import CellRef
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import RowRole
from workflows.imports.readers.non_data_rows import TOTAL, is_note
from workflows.imports.readers.sheets import Sheet, column_to_letters
from workflows.imports.readers.tables import SheetTable
from workflows.imports.readers.values.amounts import is_blank_cell, read_number
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE
from workflows.imports.readers.values.scales import in_unit

_EXCEL_PRECISION: Final = Context(prec=15)
"""Excel keeps 15 significant digits. Any further digits are floating-point noise."""
_WHOLE_YEAR: Final = re.compile(r"(?:ทั้ง|ตลอด|ราย)ปี|(?:ค่า)?เฉลี่ย.*|annual|average", re.IGNORECASE)
_BARE_MARK: Final = re.compile(r"\d/|\**")
_DatedColumns = tuple[
    Sequence[int], ValueHeading, ParsedPeriod, str, object
]  # columns, heading, period, span and grouping key
_CONJUNCTIONS: Final = ("และ", "หรือ", "and ", "or ")


class LabelTracker:
    """Remembers the last label of each column."""

    def __init__(self, rows: RowReader) -> None:
        self._rows = rows
        self._last: dict[int, str] = {}

    def begin_group(self, position: int, text: str, layout: Layout) -> None:
        """Apply the label of a row without values to the rows below it."""
        self._last |= {position: text} | {other: "" for other in layout.sublabel_columns if other > position}

    def labels_of_row(self, cells: RowCells, layout: Layout) -> dict[int, str]:
        """Return the labels of a row by column. An empty cell repeats the one above it while the group continues."""
        labels: dict[int, str] = {}
        has_new_label = has_typed_label = False
        last_label_column = max(
            (position for position in cells.texts if layout.label_fields.get(position, SOURCE) not in (SOURCE, STATUS)),
            default=-1,
        )
        for position, field in layout.label_fields.items():
            if field == ROW_NUMBER:
                continue
            text = self._rows.text(cells, position, field)
            if (
                text is None
                and position not in cells.texts
                and field != STATUS
                and position not in layout.indented_area_columns
                and self._rows.may_fill_down(position, names_owner=field == OF_PROVINCE)
            ):
                continues = not has_new_label and (
                    field in (UNIT, SOURCE) or (position < last_label_column and not has_typed_label)
                )
                if position in layout.fill_down_columns and not any(map(TOTAL.fullmatch, cells.texts.values())):
                    continues = True
                is_required = field in (MEASURE, YEAR) and not (has_typed_label and position in layout.sublabel_columns)
                text = self._last.get(position) if continues or is_required else None
                text = text if text and self._rows.repeats_above(cells.at, position) else None
            if field in (MEASURE, DIMENSION) or position in layout.area_columns:
                # "ไม่ระบุ" (unspecified) is a label.
                text = text or (cells.texts[position] if cells.texts.get(position, "").startswith("ไม่") else None)
                has_new_label = has_new_label or (text or "") != self._last.get(position)
                has_typed_label = has_typed_label or position in cells.texts
            has_typed_label = has_typed_label or (position + 1 in layout.sublabel_columns and position in cells.texts)
            is_only_total = position + 1 in layout.sublabel_columns and all(
                map(GRAND_TOTAL.fullmatch, layout.column_meanings.samples[position])
            )
            self._last[position] = "" if is_only_total else text or ""
            if text:
                labels[position] = text
        return labels


def join_wrapped_labels(rows: Sequence[RowCells], layout: Layout, interpreter: Interpreter) -> list[RowCells]:
    """Join a label that begins with a conjunction to the one above it, if only one of the two rows has values."""
    columns = layout.columns_of(MEASURE, DIMENSION)
    joined: list[RowCells] = []
    for row in rows:
        joined.append(row)
        position, rest = next(iter(row.texts.items()))
        if len(joined) == 1 or row.is_record or position in layout.value_headings or not rest.startswith(_CONJUNCTIONS):
            continue
        above = joined[-2]
        start = max((column for column in columns if column <= position and column in above.texts), default=None)
        retained, dropped = (above, row) if layout.value_headings.keys().isdisjoint(row.texts) else (row, above)
        if start is None or layout.value_headings.keys() & dropped.texts or interpreter.chosen_role(dropped.at):
            continue
        label = {start: f"{above.texts[start]} {rest}"}
        texts = {column: text for column, text in row.texts.items() if column != position} | {**above.texts} | label
        values = {**dropped.values, **retained.values, **label}
        joined[-2:] = [
            replace(retained, texts=dict(sorted(texts.items())), values={column: values[column] for column in texts})
        ]
        interpreter.roles[dropped.at] = RowRole.HEADING
    return joined


class _RowLabels(NamedTuple):
    """The parsed labels of a row."""

    name_parts: tuple[tuple[str | None, str], ...]
    """The parts of the measure's full name, each with its dimension if it has one."""
    unit: str | None
    location: Location
    is_total: bool
    source: str | None
    span: str


class _Page(NamedTuple):
    """A table, or one printed page of it, with its values and the keys of its choices."""

    table: SheetTable
    layout: Layout
    title: Title
    value_rows: list[ValueRow]
    choice_keys: list[str]
    notes: Sequence[Remark]


class DataSheetReader:
    """Reads the tables of one sheet from top to bottom."""

    def __init__(self, sheet: Sheet, file: FileContext, findings: list[ReaderFinding], *, is_only_table: bool) -> None:
        self._sheet = sheet
        self._file = file
        self._findings = findings
        self._context = SheetContext(sheet, file, is_only_table=is_only_table)
        self._table_areas = TableAreas(self._context)
        self._table_periods = TablePeriods(self._context)
        self._roles = file.interpreter.roles
        self._rows = RowReader(sheet, findings, file.interpreter)
        self._sheet_title = self._title = self._group_title = read_titles([sheet.name or ""])
        self._labels = LabelTracker(self._rows)
        self._parent_measure = ""  # the last measure, which rows such as ชาย (male) break down
        self._outer_label = ""  # the last label that is not nested
        self._year = 0  # the year of the last row, which applies to the months below it
        self._row_area: Location | None = None  # an area that is named in the column of the measures
        self._default_period: ParsedPeriod | None = None
        # The title's month or quarter, if it applies to every year of the table.
        self._season = NO_PERIOD
        self._span = ""
        self._empty_provinces: dict[RowLocation, int] = {}
        self._dated_columns_cache: dict[
            object, list[_DatedColumns]
        ] = {}  # cached for the last row's period, which most rows share
        self._subject_cache: dict[object, ValueSubject] = {}
        self._seen_comparisons: set[object] = set()
        self._statuses = ValueStatuses((), file.interpreter, findings)
        self._status_titles: list[Remark] = []  # Further printed pages keep those of the first.
        self._year_correction = 0  # the years that the user adds to those in the cells of the table

    def read_values(self, tables: Sequence[SheetTable]) -> Iterator[ValueRow]:
        """Yield the values of each row."""
        parsed_tables = []
        table_notes: list[list[Remark]] = [[]]  # The first list is for the notes above all tables.
        for table in tables:
            table_notes[-1] += (Remark(cell, text) for cell, text in table.titles if is_note([text]))
            if _lists_projects(table):
                continue
            layout = Layout(table, self._file.provinces, self._file.interpreter, for_plan=self._file.for_plan)
            if layout.value_headings:
                used_columns = {*layout.value_headings, *layout.label_fields, *layout.issue_columns}
                first = len(self._rows.notes)
                table_rows = self._rows.read_rows(table, used_columns, layout.non_personal_columns, self._names_area)
                parsed_tables.append((table, layout, table_rows))
                table_notes.append(list(map(Remark, self._rows.note_cells[first:], self._rows.notes[first:])))
        remarks = [remark for own in table_notes for remark in own]
        notes = [remark.text for remark in remarks]
        self._file.notes += notes
        self._statuses = ValueStatuses(remarks, self._file.interpreter, self._findings)
        self._title = self._sheet_title = self._sheet_title.with_fallback(Title(unit=read_titles(notes).unit))
        self._group_title = Title()
        titles = {text for table in tables for text in table.title_texts}
        self._file.titles += titles
        areas = None
        pages: list[_Page] = []
        years: set[int] = set()
        for (table, layout, rows), own_notes in zip(parsed_tables, table_notes[1:], strict=True):
            self._context.notes = own_notes if pages else [*table_notes[0], *own_notes]
            areas = self._begin_table(table, layout, areas)
            self._findings += layout.findings
            self._record_development_issues(rows, layout)
            value_rows = list(self._read_table(table, rows, areas, titles))
            years.update([self._title.period.year], (one.period.year for row in value_rows for one in row.figures))
            pages.append(_Page(table, layout, self._title, value_rows, self._context.choice_keys, self._context.notes))
        groups = [list(group) for _title, group in groupby(pages, lambda page: (page.title.lines, page.title.unit))]
        for group in groups:
            yield from self._apply_description(group, is_alone=len(groups) == 1 and self._file.has_one_sheet)
        self._findings += self._statuses.unused_notes(years, self._table_periods.period_cells)

    def _read_table(
        self, table: SheetTable, rows: Sequence[RowCells], areas: RowAreas, titles: Collection[str]
    ) -> Iterator[ValueRow]:
        """Yield the values of a table, and apply its heading rows to the rows below them."""
        self._empty_provinces = self._find_empty_provinces(rows, areas.layout)
        for cells in join_wrapped_labels(rows, areas.layout, self._file.interpreter):
            role = self._file.interpreter.chosen_role(cells.at)
            if role is RowRole.HEADING:
                self._apply_if_heading(replace(cells, texts=dict([min(cells.texts.items())])), areas, titles)
            if role is RowRole.HEADING or (
                role is None
                and not (cells.is_record and table.is_literal)
                and self._apply_if_heading(cells, areas, titles)
            ):
                self._roles[cells.at] = RowRole.HEADING
            else:
                yield from self._read_row(cells, table, areas, role)

    def _find_empty_provinces(self, rows: Sequence[RowCells], layout: Layout) -> dict[RowLocation, int]:
        """Return the labelled rows that lack a province although most rows have one, each with the empty column."""
        columns = layout.columns_of(OF_PROVINCE)
        if not columns or layout.indented_area_columns:
            return {}
        naming = {*columns, *layout.columns_of(AREA_CODE)}
        empty = [row for row in rows if naming.isdisjoint(row.texts) and not self._rows.is_merged(row, columns[0])]
        if 2 * len(empty) >= len(rows):
            return {}
        return {
            row.at: columns[0]
            for row in empty
            if row.texts.keys() & layout.label_fields and not any(map(TOTAL.fullmatch, row.texts.values()))
        }

    def _apply_description(self, pages: Sequence[_Page], *, is_alone: bool) -> list[ValueRow]:
        """Decide the subject and the units once for the printed pages that share a title."""
        table, layout, title, *_ = pages[0]
        value_rows = [value_row for page in pages for value_row in page.value_rows]
        if not value_rows:
            return []
        description = TableDescription(table, layout, title, self._file, self._context, is_alone=is_alone)
        value_rows = list(with_qualifiers(description.with_subject(value_rows)))
        value_rows = description.with_units(value_rows, [note for page in pages for note in page.notes])
        self._findings += description.findings
        keys = dict.fromkeys([*description.choice_keys, *(key for page in pages for key in page.choice_keys)])
        if any(value_row.subject.location == UNSTATED_AREA for value_row in value_rows):
            key, value_rows = self._table_areas.with_chosen_area(table, value_rows)
            keys[key] = None
        rows = (min(table.header_rows, default=1), value_rows[-1].at.row)
        self._file.tables.append(TableFacts(self._sheet.name, *rows, list(keys), description.subject_key))
        incomplete = {location.province for location in self._file.skipped_locations}
        return mark_partial_areas(
            value_rows, self._findings, incomplete, lists_offices=layout.lists_registration_offices
        )

    def _names_area(self, text: str) -> bool:
        return locate(text, (DISTRICT, PROVINCE), self._file.provinces).is_certain

    def _begin_table(self, table: SheetTable, layout: Layout, previous_areas: RowAreas | None) -> RowAreas:
        """Read the titles of a table. Without a measure of its own, it continues the printed page before it."""
        title = read_titles(table.title_texts)
        is_dated = any(title.period)
        inherited = self._title if previous_areas else self._context.first_title(table, self._sheet_title)
        continues = title.measure in (None, inherited.measure)
        if not continues:
            inherited = self._sheet_title
            self._group_title = Title()
            self._labels = LabelTracker(self._rows)
            self._parent_measure = ""
        elif self._group_title.measure == inherited.measure or any(title.period):
            self._group_title = Title()
        title = self._table_periods.with_sheet_period(
            title.with_fallback(inherited), self._sheet_title.period, is_fiscal=layout.is_fiscal
        )
        self._title = title
        self._default_period = None
        self._dated_columns_cache = {}
        self._subject_cache = {}
        self._seen_comparisons = set()
        self._context.begin_table(table, title)
        self._year_correction = self._table_periods.year_correction(table, title, layout)
        if not continues or not previous_areas or is_dated:
            self._status_titles = [Remark(cell, text) for cell, text in table.titles if not is_note([text])]
            self._status_titles.append(Remark(CellRef(self._sheet.name), self._sheet.name or ""))
        self._statuses.begin_table(
            self._context.table_key(table), self._status_titles, self._context.notes, title.period.year
        )
        self._season = _season(title.period, layout)
        self._span = _span(title, layout)
        stated = self._table_areas.stated_area(table, layout, continues=continues)
        self._file.last_table = (title, stated)
        whole = self._table_areas.covered_area(layout, stated)
        if previous_areas and continues and previous_areas.table_area == whole:
            previous_areas.layout = layout
            return previous_areas
        return RowAreas(layout, whole, self._file.provinces)

    def _apply_if_heading(self, cells: RowCells, areas: RowAreas, titles: Collection[str]) -> bool:
        """Apply a row that only names the area, period, measure or unit of those below. Return whether it is one."""
        layout = areas.layout
        texts = {
            position: text for position, text in cells.texts.items() if layout.label_fields.get(position) != ROW_NUMBER
        } or cells.texts
        position, text = next(iter(texts.items()))
        # A further label to the right of the values may be a translation.
        others = (
            other
            for other, other_text in texts.items()
            if other != position and (other_text != text or text[0].isdigit())
        )
        if any(other in layout.value_headings or other < max(layout.value_headings) for other in others):
            return position in layout.value_headings and _repeats_years(texts, layout)
        title = read_titles([text])
        name = CONTINUED.sub("", text)
        named = (
            locate(name, (DISTRICT, PROVINCE), self._file.provinces)
            if position not in layout.area_columns
            else areas.find(name)
        )
        is_area = named.is_certain and not text.isdecimal()
        names_group = title.measure or (title.period.year and layout.label_fields and not layout.has_years)
        if position in layout.value_headings and not (is_area or title.unit or (names_group and len(cells.texts) == 1)):
            return False
        if is_area:
            is_district_row = (
                named.level is LocationLevel.DISTRICT and not layout.has_tambons and position in layout.area_columns
            )
            if is_district_row or named.level in (LocationLevel.TAMBON, LocationLevel.LOCAL_GOVERNMENT):
                return name != text
            areas.begin_block(named)
            return True
        if (
            (mentioned := area_in_title(text, self._file.provinces))
            and mentioned.level is LocationLevel.PROVINCE
            and text not in titles
        ):
            areas.begin_block(mentioned)
        self._begin_group(title, cells, position, layout, is_title=text in titles)
        return True

    def _begin_group(self, title: Title, cells: RowCells, position: int, layout: Layout, *, is_title: bool) -> None:
        """Apply the measure, unit or period of a heading row to the rows below it."""
        text = CONTINUED.sub("", cells.texts[position])
        title = replace(title, measure=None) if title.measure == "จำนวน" else title  # counts above percentages
        if title.lines[1:] and not is_title and title.lines != self._title.lines:
            title = replace(title, measure=" ".join(title.lines))
        has_sublabels = position + 1 in layout.sublabel_columns and not is_title and not any(title.period)
        if title.measure and (has_sublabels or (layout.label_fields.get(position) == MEASURE and not is_title)):
            self._labels.begin_group(position, text, layout)
            self._parent_measure = text
            if has_sublabels:
                return
        if title.period.year and layout.label_fields.get(position) == YEAR and position + 1 in layout.sublabel_columns:
            self._labels.begin_group(position, text, layout)
        self._year = 0 if title.period.year else self._year
        self._group_title = title.with_fallback(
            Title(period=self._group_title.period) if title.measure else self._group_title
        )
        if title.measure and not is_title:
            if layout.columns_of(MEASURE):
                self._findings.append(unused_row(cells.at, [text]))
            elif not title.unit and position in layout.area_columns:
                self._findings.append(unused_row(cells.at, [text], Code.HEADING_GUESSED))
            else:
                self._file.block_headings.setdefault((self._sheet.name, title.measure), cells.at)

    def _read_row(
        self, cells: RowCells, table: SheetTable, areas: RowAreas, role: RowRole | None
    ) -> Iterator[ValueRow]:
        """Yield the values of one row, and record its role and any findings."""
        layout = areas.layout
        labels = self._labels.labels_of_row(cells, layout)
        total = next(
            (
                text
                for position in layout.columns_of(ROW_NUMBER)
                if TOTAL.fullmatch(text := cells.texts.get(position, ""))
            ),
            "",
        )
        if total and not layout.area_columns:  # The cell that says "total" is merged across the label columns.
            label_columns = layout.columns_of(MEASURE, DIMENSION)
            labels |= dict.fromkeys(label_columns, "") | dict.fromkeys(label_columns[:1], total)
        area = areas.area_of_total(total) if total and layout.area_columns else areas.area_of_row(labels)
        if (
            not layout.area_columns
            and layout.column_meanings.office_name_column is not None
            and layout.column_meanings.office_name_column in cells.texts
        ):
            area = RowArea(province_in_office_name(cells.texts[layout.column_meanings.office_name_column]))
        if role is RowRole.TOTAL and (area is None or area.location.level is None):
            area = areas.area_of_total("รวม")
        period_details = self._row_period(cells, labels, layout)
        column = self._empty_provinces.get(cells.at)
        if column is not None and period_details and (area is None or (area.location.province and not area.is_total)):
            if not self._file.takes_empty_province(cells.at, column, labels.get(column, "")):
                self._roles[cells.at] = RowRole.REJECTED
                return
            area = area or RowArea(UNSTATED_AREA)
        if area and not layout.has_area_headings and self._file.skips_row(area.location, cells.at):
            self._roles[cells.at] = RowRole.REJECTED
            return
        if area is None or period_details is None or not (labels or total or not layout.label_fields):
            is_total = any(map(TOTAL.fullmatch, labels.values()))
            self._roles[cells.at] = RowRole.TOTAL if is_total else RowRole.REJECTED
            self._findings.append(unused_row(cells.at, cells.texts.values()))
            return
        row_period, is_year_total, row_mark = period_details
        stars = [split_mark(text)[1] for text in labels.values() if text[-1:] == "*"]
        row = self._parse_labels(labels, layout, area._replace(is_total=area.is_total or is_year_total))
        row = row._replace(is_total=role is RowRole.TOTAL) if role else row
        location = row.location
        if (
            not location.is_certain
            and location != UNSTATED_AREA
            and (location.place or location.guessed_from)
            and not area.is_total
        ):
            code = Code.AREA_GUESSED if location.area else Code.UNKNOWN_AREA
            self._findings.append(
                ReaderFinding(code=code, at=cells.at, field="area", text=location.guessed_from or location.place or "")
            )
        self._roles[cells.at] = RowRole.TOTAL if row.is_total else RowRole.DATA
        yield from self._read_figures(cells, table, layout, row, (row_period, (row_mark, *stars)))

    def _read_figures(
        self,
        cells: RowCells,
        table: SheetTable,
        layout: Layout,
        row: _RowLabels,
        period_and_marks: tuple[ParsedPeriod, tuple[str | None, ...]],
    ) -> Iterator[ValueRow]:
        """Yield the figures of a row, grouped by subject."""
        row_period, row_marks = period_and_marks
        is_marked = any(row_marks) or self._statuses.has_shared_marks
        typed = (cells.texts[position] for position in layout.value_headings if position in cells.texts)
        typed_unit = None if row.unit or self._title.unit else shared_unit(typed)
        value_rows: dict[object, ValueRow] = {}
        period_key = (row_period, self._group_title.period, row.span)
        if period_key not in self._dated_columns_cache:
            self._dated_columns_cache = {period_key: list(self._dated_columns(table, layout, row_period, row.span))}
        for group, column, period, span, key in self._dated_columns_cache[period_key]:
            if key not in value_rows:
                subject = self._cached_subject(row, column, layout, span)
                value_rows[key] = ValueRow(
                    subject._replace(unit=subject.unit or typed_unit) if typed_unit else subject, []
                )
            subject, figures = value_rows[key]
            filled = (
                [position for position in group if not _BARE_MARK.fullmatch(cells.texts.get(position, ""))]
                if group[1:]
                else group
            )
            beside = [cells.texts.get(position) for position in group if position not in filled] if group[1:] else ()
            for position in filled or group[:1]:
                value, mark = self._read_value(cells, position, period, subject.unit)
                if position in layout.comparison_columns and self._is_repeated((position, period, subject, value)):
                    continue
                status = FINAL
                if mark or column.mark or beside or is_marked:
                    marks = (mark, column.mark, *row_marks, *beside)
                    status = self._statuses.status_of(marks, period.year, cells.at, position)
                text = cells.texts.get(position, "") if value is None else ""
                figures.append(
                    ValueCell(cells.at, position, period, value, status != FINAL, status == ESTIMATE, row.source, text)
                )
        yield from (value_row for value_row in value_rows.values() if value_row.figures)

    def _is_repeated(self, comparison: object) -> bool:
        """Record a larger area's figure, and return whether an earlier row already had it."""
        is_repeated = comparison in self._seen_comparisons
        self._seen_comparisons.add(comparison)
        return is_repeated

    def _dated_columns(
        self, table: SheetTable, layout: Layout, row_period: ParsedPeriod, row_span: str
    ) -> Iterator[_DatedColumns]:
        """Yield each group of value columns with the period that it has in the current row."""
        for group in layout.groups:
            column = layout.value_headings[group[0]]
            by_precedence = (
                (column.period, row_period) if group[0] in layout.year_columns else (row_period, column.period)
            )
            period = combine_periods(*by_precedence, self._group_title.period, self._season, is_fiscal=layout.is_fiscal)
            if period.year:
                period = period._replace(year=period.year + self._year_correction)
            else:
                self._default_period = self._default_period or self._table_periods.period(table, self._title)
                period = combine_periods(period, self._default_period, is_fiscal=layout.is_fiscal)
            span = "" if period.month or period.quarter else column.span or row_span or self._span
            key = (column.measure, column.qualifier, column.unit, column.location, column.is_total, span)
            yield group, column, period, span, key

    def _record_development_issues(self, rows: Sequence[RowCells], layout: Layout) -> None:
        """Record the development issue (plan theme) of each row. An empty cell repeats the one above it."""
        for position in layout.issue_columns[:1]:
            issue = ""
            for cells in rows:
                if position in cells.texts:
                    issue = self._rows.text(cells, position, ISSUE) or ""
                self._file.issues[cells.at] = issue

    def _row_period(
        self, cells: RowCells, labels: Mapping[int, str], layout: Layout
    ) -> tuple[ParsedPeriod, bool, str | None] | None:
        """Return the period of a row, whether it is the total of a year, and its mark. None means it is unreadable."""
        parts = []
        is_total = False
        mark = next(
            (mark_in_status_cell(labels[position]) for position in layout.columns_of(STATUS) if position in labels),
            None,
        )
        for position, parsed_periods in layout.periods_by_column.items():
            text = canonical(labels.get(position, ""))
            period, rest, own_mark = parsed_periods.get(text) or (*split_period(text), None)
            is_whole = bool(TOTAL.fullmatch(rest) or _WHOLE_YEAR.fullmatch(rest))
            needs_year = layout.label_fields[position] == YEAR and position not in layout.sublabel_columns
            if not any(period) and (needs_year or (text and not is_whole)):
                return None
            if any(map(str.isalpha, rest)) and not is_whole:
                self._findings.append(
                    replace(unused_row(cells.at, [rest], Code.BESIDE_YEAR), column=column_to_letters(position))
                )
            parts.append(period)
            is_total = is_total or is_whole
            mark = mark or own_mark
        if not parts:
            return NO_PERIOD, False, mark
        self._year = next((part.year for part in parts if part.year and not any(part[1:])), self._year)
        period = combine_periods(*parts, ParsedPeriod(self._year), is_fiscal=layout.is_fiscal)
        return None if layout.has_dated_rows and not period.year else (period, is_total, mark)

    def _parse_labels(self, labels: Mapping[int, str], layout: Layout, area: RowArea) -> _RowLabels:
        """Read the name, dimensions, unit, area and source from the labels of a row."""
        name_parts: list[tuple[str | None, str]] = []
        location = area.location
        unit = stated_unit = next(
            (labels[position] for position in layout.columns_of(UNIT) if position in labels), None
        )
        for position, text in labels.items():
            field = layout.label_fields[position]
            if field not in (MEASURE, DIMENSION, LOCAL_GOVERNMENT) or position in layout.area_columns or not text:
                continue
            name = text
            if layout.nested_labels and canonical(text) not in layout.nested_labels:
                self._outer_label = text
            if field == MEASURE and not layout.area_columns:
                name = self._without_area(text, layout)
                location = self._row_area or location
            if field == MEASURE and not _is_category_label(name):
                self._parent_measure = name
            if field == LOCAL_GOVERNMENT and locate(text, (PROVINCE,), ()).level is LocationLevel.LOCAL_GOVERNMENT:
                location = location._replace(level=LocationLevel.LOCAL_GOVERNMENT) if location.area else location
            name, named_unit = (name, None) if stated_unit else split_unit(name)
            unit = named_unit or unit
            if not unit and position in layout.column_meanings.english_columns:
                unit = layout.column_meanings.translated_units.get((position, canonical(text)))
            if name:
                name_parts.append(
                    (None if field == MEASURE and not _is_category_label(name) else layout.column_names[position], name)
                )
        if area.part:
            name_parts.append((AREA_PART_DIMENSION, area.part))
        is_total = area.is_total or any(
            (TOTAL if dimension else GRAND_TOTAL).fullmatch(text) for dimension, text in name_parts
        )
        source = next((labels[position] for position in layout.columns_of(SOURCE) if position in labels), None)
        span = "".join(split_span(labels.get(position, ""))[1] for position in layout.periods_by_column)
        return _RowLabels(tuple(name_parts), unit, location, is_total, source, span)

    def _without_area(self, text: str, layout: Layout) -> str:
        """Note the area that a cell among the measures names. If it names only an area, return the measure above."""
        named = locate(text, (PROVINCE,), self._file.provinces)
        if named.is_certain and named.level is not LocationLevel.LOCAL_GOVERNMENT and not text.isdecimal():
            self._row_area = named
            return "" if text == self._outer_label else self._parent_measure
        if not _is_category_label(text) and canonical(text) not in layout.nested_labels:
            mentioned = area_in_title(text, self._file.provinces) if "จังหวัด" in text else None
            is_elsewhere = mentioned and self._file.is_elsewhere(mentioned)
            self._row_area = mentioned if is_elsewhere else layout.comparison_areas.get(canonical(text))
        return text

    def _cached_subject(self, row: _RowLabels, column: ValueHeading, layout: Layout, span: str) -> ValueSubject:
        """Build the subject once for all rows that differ only in their area."""
        headings = (self._group_title.measure, self._group_title.unit, self._parent_measure, self._outer_label)
        key = (row.name_parts, row.unit, row.is_total, row.source, id(column), span, headings)
        if (subject := self._subject_cache.get(key)) is None:
            subject = self._subject_cache[key] = self._build_subject(row, column, layout, span)
        return subject._replace(location=self._table_areas.corrected_area(column.location or row.location))

    def _build_subject(self, row: _RowLabels, column: ValueHeading, layout: Layout, span: str) -> ValueSubject:
        """Combine a row's labels, a column's heading and the titles above them into a subject."""
        column_words = ((None, column.measure.removesuffix(column.part).strip()), (COLUMN_DIMENSION, column.part))
        name_parts = [*row.name_parts, *((dimension, text) for dimension, text in column_words if text)]
        name = " ".join(text for dimension, text in name_parts if dimension is None)
        title_measure = "" if name else self._group_title.measure or self._title.measure or ""
        if span:
            name_parts.append((YEAR_PART_DIMENSION, span))
        # Plans match indicators by name, so a label names its series with or without a classifying title.
        is_named = self._file.for_plan and any(
            dimension in layout.category_column_names and not _is_category_label(text)
            for dimension, text in row.name_parts
        )
        prefix = "" if is_named else title_measure
        texts = (text for dimension, text in name_parts if dimension != YEAR_PART_DIMENSION or text not in prefix)
        measure = " ".join([prefix, *texts]).strip()
        headings = (self._group_title.measure, self._title.measure, self._sheet_title.measure, self._outer_label)
        label = _without_repeat(name, column_words[0][1], layout)
        return ValueSubject(
            measure=measure or None,
            name=label or title_measure or None,
            dimensions=tuple((dimension, text) for dimension, text in name_parts if dimension),
            unit=column.unit
            or unit_for_measure(
                column.measure, row.unit or unit_for_measure(name, self._group_title.unit or self._title.unit)
            ),
            location=column.location or row.location,
            sections=("" if name else self._parent_measure, *(text or "" for text in headings)),
            is_total=row.is_total or column.is_total or bool(column.part and TOTAL.fullmatch(column.part)),
            is_fiscal=layout.is_fiscal,
            source=row.source,
            label=label,
            qualifier=column.qualifier,
            row_unit=row.unit,
        )

    def _read_value(
        self, cells: RowCells, position: int, period: ParsedPeriod, unit: str | None
    ) -> tuple[Decimal | None, str | None]:
        """Return the number of a cell and its mark. The unit of its series may follow the number, but no other."""
        value = in_unit(cells.values.get(position), unit_multiplier(unit))
        mark = None
        if type(value) is int:
            return Decimal(value), None
        number = read_number(value)
        if number is None and isinstance(value, str):
            value, mark = split_mark(value.strip())
            number = read_number(value.removesuffix(unit or "").removeprefix("ร้อยละ"))
        if number is None and not is_blank_cell(cells.values.get(position)):
            field = f"values.{period.text}"
            self._findings.append(
                ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=field, text=cells.texts[position])
            )
        return number and _EXCEL_PRECISION.plus(number), mark


def _lists_projects(table: SheetTable) -> bool:
    """Return whether a table names projects. A column that counts them does not."""
    cells = [
        row.values[position]
        for position in table.columns_with_field(PROJECT_FIELD)
        for row in table.rows
        if position < len(row.values)
    ]
    filled = [cell for cell in cells if not is_blank_cell(cell)]
    numeric_count = sum(read_number(cell) is not None for cell in filled)
    return bool(table.columns_with_field(PROJECT_FIELD)) and 2 * numeric_count <= len(filled)


def _without_repeat(name: str, heading: str, layout: Layout) -> str:
    """Remove a column's heading from the end of a name that begins with it, unless the headings differ."""
    is_repeat = (
        heading
        and name.startswith(heading)
        and all(column.measure == heading for column in layout.value_headings.values())
    )
    return name.removesuffix(f" {heading}") if is_repeat else name


def _season(stated: ParsedPeriod, layout: Layout) -> ParsedPeriod:
    """Return the month or quarter of a title if the table compares it across years, and is not just dated by it."""
    years = {column.period.year for column in layout.value_headings.values()}
    is_compared = not stated.year or years == {stated.year - 1, stated.year}
    return stated._replace(year=0) if is_compared and not stated.day and not layout.columns_of(MONTH) else NO_PERIOD


def _span(title: Title, layout: Layout) -> str:
    """Return the part of a year in a title, if the table has only that year and the one that it is compared with."""
    years = (0, title.period.year - 1, title.period.year)
    fits = all(column.period.year in years and not column.span for column in layout.value_headings.values())
    return title.span if fits and not layout.has_dated_rows else ""


def _repeats_years(texts: Mapping[int, str], layout: Layout) -> bool:
    """Return whether a row gives the years of the header again, as `(2022)` below `2565`."""
    return all(
        position in layout.value_headings
        and split_period(text)[0].year == layout.value_headings[position].period.year > 0
        for position, text in texts.items()
    )


def _is_category_label(text: str) -> bool:
    return CATEGORY_LABEL.fullmatch(text) is not None
