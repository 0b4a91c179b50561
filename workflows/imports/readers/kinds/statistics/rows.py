"""Reads the tables of one sheet of imported statistics, and decides the role of each row.

A row either holds values or is a heading that gives an area, period, measure or unit to the rows below it. Each value
gets a period from `RowPeriods` and a subject (its measure, unit and area) from `RowSubjects`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby
from typing import NamedTuple

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, ROW_NUMBER, YEAR, RowCells, RowReader, unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.statistics.context import FileContext
from saanphaen.workflows.imports.readers.kinds.statistics.description import TableDescription
from saanphaen.workflows.imports.readers.kinds.statistics.equal_headings import with_qualifiers
from saanphaen.workflows.imports.readers.kinds.statistics.examples import TableFacts
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_CODE,
    DIMENSION,
    ISSUE,
    MEASURE,
    PROJECT_FIELD,
    STATUS,
)
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    Location,
    LocationLevel,
    area_in_title,
    locate,
    province_in_office_name,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    CONTINUED,
    Title,
    read_titles,
    split_mark,
)
from saanphaen.workflows.imports.readers.kinds.statistics.offices import mark_partial_areas
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_period
from saanphaen.workflows.imports.readers.kinds.statistics.row.areas import RowArea, RowAreas
from saanphaen.workflows.imports.readers.kinds.statistics.row.figures import RowFigures
from saanphaen.workflows.imports.readers.kinds.statistics.row.labels import LabelTracker, join_wrapped_labels
from saanphaen.workflows.imports.readers.kinds.statistics.row.periods import RowPeriods
from saanphaen.workflows.imports.readers.kinds.statistics.row.subjects import RowSubjects
from saanphaen.workflows.imports.readers.kinds.statistics.series import (
    ValueRow,
)
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import Remark, ValueStatuses
from saanphaen.workflows.imports.readers.kinds.statistics.table.areas import TableAreas
from saanphaen.workflows.imports.readers.kinds.statistics.table.default_area import UNSTATED_AREA
from saanphaen.workflows.imports.readers.kinds.statistics.table.periods import TablePeriods
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, is_note
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number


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
        self._title = self._context.sheet_title
        self._labels = LabelTracker(self._rows)
        self._subjects = RowSubjects(self._context, self._table_areas)
        self._periods = RowPeriods(self._context, self._table_periods, findings)
        self._empty_provinces: dict[RowLocation, int] = {}
        self._statuses = ValueStatuses((), file.interpreter, findings)
        self._status_titles: list[Remark] = []  # Further printed pages keep those of the first.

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
        self._title = self._context.sheet_title = self._context.sheet_title.with_fallback(
            Title(unit=read_titles(notes).unit)
        )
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
            years.update(
                [self._title.period.year], (figure.period.year for row in value_rows for figure in row.figures)
            )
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
        figures = RowFigures(self._context, self._subjects, self._periods, self._statuses, self._findings)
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
                yield from self._read_row(cells, table, areas, role, figures)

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
        inherited = self._title if previous_areas else self._context.first_title(table, self._context.sheet_title)
        continues = title.measure in (None, inherited.measure)
        if not continues:
            inherited = self._context.sheet_title
            self._context.group_title = Title()
            self._labels = LabelTracker(self._rows)
            self._subjects.parent_measure = ""
        elif self._context.group_title.measure == inherited.measure or any(title.period):
            self._context.group_title = Title()
        title = self._table_periods.with_sheet_period(
            table, title.with_fallback(inherited), self._context.sheet_title.period, is_fiscal=layout.is_fiscal
        )
        self._title = title
        self._context.begin_table(table, title)
        self._subjects.begin_table()
        self._periods.begin_table(table, layout)
        if not continues or not previous_areas or is_dated:
            self._status_titles = [Remark(cell, text) for cell, text in table.titles if not is_note([text])]
            self._status_titles.append(Remark(CellRef(self._sheet.name), self._sheet.name or ""))
        status_column = next(iter(layout.columns_of(STATUS)), None)
        self._statuses.begin_table(
            self._context.table_key(table), self._status_titles, self._context.notes, title.period.year, status_column
        )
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
            self._subjects.parent_measure = text
            if has_sublabels:
                return
        if title.period.year and layout.label_fields.get(position) == YEAR and position + 1 in layout.sublabel_columns:
            self._labels.begin_group(position, text, layout)
        self._periods.year = 0 if title.period.year else self._periods.year
        self._context.group_title = title.with_fallback(
            Title(period=self._context.group_title.period) if title.measure else self._context.group_title
        )
        if title.measure and not is_title:
            if layout.columns_of(MEASURE):
                self._findings.append(unused_row(cells.at, [text]))
            elif not title.unit and position in layout.area_columns:
                self._findings.append(unused_row(cells.at, [text], Code.HEADING_GUESSED))
            else:
                self._file.block_headings.setdefault((self._sheet.name, title.measure), cells.at)

    def _read_row(
        self, cells: RowCells, table: SheetTable, areas: RowAreas, role: RowRole | None, figures: RowFigures
    ) -> Iterator[ValueRow]:
        """Yield the values of one row, and record its role and any findings."""
        layout = areas.layout
        labels = self._labels.labels_of_row(cells, layout)
        total = _total_in_number_column(cells, layout)
        if total and not layout.area_columns:  # The cell that says "total" is merged across the label columns.
            label_columns = layout.columns_of(MEASURE, DIMENSION)
            labels |= dict.fromkeys(label_columns, "") | dict.fromkeys(label_columns[:1], total)
        if label := areas.possible_place(labels):
            areas.is_place[label] = self._ask_whether_place(label, cells.at)
        area = _area_of_row(cells, labels, areas, total=total, role=role)
        period_details = self._periods.period_of_row(cells, labels, layout)
        column = self._empty_provinces.get(cells.at)
        if column is not None and period_details and _may_lack_province(area):
            if not self._file.takes_empty_province(cells.at, column, labels.get(column, "")):
                self._roles[cells.at] = RowRole.REJECTED
                return
            area = area or RowArea(UNSTATED_AREA)
        if area and not layout.has_area_headings and self._file.skips_row(area.location, cells.at):
            self._roles[cells.at] = RowRole.REJECTED
            return
        lacks_labels = bool(layout.label_fields) and not labels and not total
        if area is None or period_details is None or lacks_labels:
            is_total = any(map(TOTAL.fullmatch, labels.values()))
            self._roles[cells.at] = RowRole.TOTAL if is_total else RowRole.REJECTED
            self._findings.append(unused_row(cells.at, cells.texts.values()))
            return
        row_period, is_year_total, row_marks = period_details
        stars = [split_mark(text)[1] for text in labels.values() if text[-1:] == "*"]
        row = self._subjects.parse_labels(labels, layout, area._replace(is_total=area.is_total or is_year_total))
        row = row._replace(is_total=role is RowRole.TOTAL) if role else row
        if not area.is_total:
            self._report_doubtful_area(row.location, cells.at)
        self._roles[cells.at] = RowRole.TOTAL if row.is_total else RowRole.DATA
        yield from figures.read(cells, table, layout, row, (row_period, (*row_marks, *stars)))

    def _ask_whether_place(self, label: str, at: RowLocation) -> bool:
        """Ask whether a label such as รวมมิตร names a place or a total. The answer covers all rows with that label."""
        proposal = InterpretationChoice(
            aspect=Aspect.ROW,
            subject=str(at.row),
            sheet=at.sheet,
            value=RowRole.DATA.value,
            origin=ChoiceOrigin.ASSUMED,
            source=CellRef(at.sheet, at.row),
            options=(RowRole.DATA.value, RowRole.TOTAL.value),
        )
        return self._file.interpreter.ask(proposal, "place_or_total", text=label).value == RowRole.DATA

    def _report_doubtful_area(self, location: Location, at: RowLocation) -> None:
        """Report an area whose name is unknown, or matched only approximately."""
        name = location.guessed_from or location.place
        if name and not location.is_certain and location != UNSTATED_AREA:
            code = Code.AREA_GUESSED if location.area else Code.UNKNOWN_AREA
            self._findings.append(ReaderFinding(code=code, at=at, field="area", text=name))

    def _record_development_issues(self, rows: Sequence[RowCells], layout: Layout) -> None:
        """Record the development issue (plan theme) of each row. An empty cell repeats the one above it."""
        for position in layout.issue_columns[:1]:
            issue = ""
            for cells in rows:
                if position in cells.texts:
                    issue = self._rows.text(cells, position, ISSUE) or ""
                self._file.issues[cells.at] = issue


def _total_in_number_column(cells: RowCells, layout: Layout) -> str:
    """Return the label of a total that stands in place of a row's running number, or else an empty string."""
    texts = (cells.texts.get(position, "") for position in layout.columns_of(ROW_NUMBER))
    return next(filter(TOTAL.fullmatch, texts), "")


def _area_of_row(
    cells: RowCells, labels: Mapping[int, str], areas: RowAreas, *, total: str, role: RowRole | None
) -> RowArea | None:
    """Return the area of a row. `total` is the label in its number column, and `role` is the user's choice."""
    layout = areas.layout
    area = areas.area_of_total(total) if total and layout.area_columns else areas.area_of_row(labels)
    office_column = None if layout.area_columns else layout.column_meanings.office_name_column
    if office_column is not None and office_column in cells.texts:
        area = RowArea(province_in_office_name(cells.texts[office_column]))
    if role is RowRole.TOTAL and (area is None or area.location.level is None):
        return areas.area_of_total("รวม")
    return area


def _may_lack_province(area: RowArea | None) -> bool:
    """Return whether a row with an empty province cell has no area, or one in a province that it did not name."""
    return area is None or (bool(area.location.province) and not area.is_total)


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


def _repeats_years(texts: Mapping[int, str], layout: Layout) -> bool:
    """Return whether a row gives the years of the header again, as `(2022)` below `2565`."""
    return all(
        position in layout.value_headings
        and split_period(text)[0].year == layout.value_headings[position].period.year > 0
        for position, text in texts.items()
    )
