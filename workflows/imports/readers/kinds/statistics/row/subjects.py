"""Builds the subject of a value (its measure, unit and area) from its row's labels, its column and the titles.

A measure is the statistic that is reported, and a dimension is a category such as sex.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import starmap
from typing import NamedTuple

from saanphaen.workflows.core.places.area_names import PROVINCE
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    CATEGORY_LABEL,
    DIMENSION,
    LOCAL_GOVERNMENT,
    MEASURE,
    SOURCE,
    UNIT,
    ValueHeading,
)
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    Location,
    LocationLevel,
    area_in_title,
    locate,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    split_unit,
    unit_for_measure,
)
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_span
from saanphaen.workflows.imports.readers.kinds.statistics.row.areas import RowArea
from saanphaen.workflows.imports.readers.kinds.statistics.series import (
    AREA_PART_DIMENSION,
    COLUMN_DIMENSION,
    YEAR_PART_DIMENSION,
    ValueSubject,
)
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext
from saanphaen.workflows.imports.readers.kinds.statistics.table.areas import TableAreas
from saanphaen.workflows.imports.readers.non_data_rows import BARE_TOTAL, TOTAL


class RowLabels(NamedTuple):
    """The parsed labels of a row."""

    name_parts: tuple[tuple[str | None, str], ...]
    """The parts of the measure's full name, each with its dimension if it has one."""
    unit: str | None
    location: Location
    is_total: bool
    source: str | None
    span: str


class RowSubjects:
    """Reads the labels of the rows of one sheet, from top to bottom."""

    def __init__(self, context: SheetContext, table_areas: TableAreas) -> None:
        self._context = context
        self._file = context.file
        self._table_areas = table_areas
        self.parent_measure = ""
        """The last measure, which rows such as ชาย (male) break down."""
        self._outer_label = ""  # the last label that is not nested
        self._row_area: Location | None = None  # an area that is named in the column of the measures
        self._subject_cache: dict[object, ValueSubject] = {}

    def begin_table(self) -> None:
        """Forget the subjects of the previous table."""
        self._subject_cache = {}

    def parse_labels(self, labels: Mapping[int, str], layout: Layout, area: RowArea) -> RowLabels:
        """Read the name, dimensions, unit, area and source from the labels of a row."""
        name_parts: list[tuple[str | None, str]] = []
        location = area.location
        unit = stated_unit = _first_label(labels, layout, UNIT)
        for position, field, text in _naming_labels(labels, layout):
            name = text
            if layout.nested_labels and canonical(text) not in layout.nested_labels:
                self._outer_label = text
            if field == MEASURE and not layout.area_columns:
                name = self._without_area(text, layout)
                location = self._row_area or location
            if _names_measure(field, name):
                self.parent_measure = name
            if field == LOCAL_GOVERNMENT and location.area and _is_local_government(text):
                location = location._replace(level=LocationLevel.LOCAL_GOVERNMENT)
            if not stated_unit:
                name, named_unit = split_unit(name)
                unit = named_unit or unit
            if not unit and position in layout.column_meanings.english_columns:
                unit = layout.column_meanings.translated_units.get((position, canonical(text)))
            if name:
                dimension = None if _names_measure(field, name) else layout.column_names[position]
                name_parts.append((dimension, name))
        if area.part:
            name_parts.append((AREA_PART_DIMENSION, area.part))
        is_total = area.is_total or any(starmap(_is_total_label, name_parts))
        span = "".join(split_span(labels.get(position, ""))[1] for position in layout.periods_by_column)
        return RowLabels(tuple(name_parts), unit, location, is_total, _first_label(labels, layout, SOURCE), span)

    def _without_area(self, text: str, layout: Layout) -> str:
        """Note the area that a cell among the measures names. If it names only an area, return the measure above."""
        named = locate(text, (PROVINCE,), self._file.provinces)
        if named.is_certain and named.level is not LocationLevel.LOCAL_GOVERNMENT and not text.isdecimal():
            self._row_area = named
            return "" if text == self._outer_label else self.parent_measure
        if not _is_category_label(text) and canonical(text) not in layout.nested_labels:
            mentioned = area_in_title(text, self._file.provinces) if "จังหวัด" in text else None
            is_elsewhere = mentioned and self._file.is_elsewhere(mentioned)
            self._row_area = mentioned if is_elsewhere else layout.comparison_areas.get(canonical(text))
        return text

    def subject(self, row: RowLabels, column: ValueHeading, layout: Layout, span: str) -> ValueSubject:
        """Build the subject once for all rows that differ only in their area."""
        headings = (
            self._context.group_title.measure,
            self._context.group_title.unit,
            self.parent_measure,
            self._outer_label,
        )
        key = (row.name_parts, row.unit, row.is_total, row.source, id(column), span, headings)
        if (subject := self._subject_cache.get(key)) is None:
            subject = self._subject_cache[key] = self._build_subject(row, column, layout, span)
        return subject._replace(location=self._table_areas.corrected_area(column.location or row.location))

    def _build_subject(self, row: RowLabels, column: ValueHeading, layout: Layout, span: str) -> ValueSubject:
        """Combine a row's labels, a column's heading and the titles above them into a subject."""
        column_words = ((None, column.measure.removesuffix(column.part).strip()), (COLUMN_DIMENSION, column.part))
        name_parts = [*row.name_parts, *((dimension, text) for dimension, text in column_words if text)]
        name = " ".join(text for dimension, text in name_parts if dimension is None)
        title_measure = "" if name else self._context.group_title.measure or self._context.title.measure or ""
        if span:
            name_parts.append((YEAR_PART_DIMENSION, span))
        # Plans match indicators by name, so a label names its series with or without a classifying title.
        is_named = self._file.for_plan and any(
            dimension in layout.category_column_names and not _is_category_label(text)
            for dimension, text in row.name_parts
        )
        prefix = "" if is_named else title_measure
        # A title keeps its range of days, which already names the months.
        title_spans = (self._context.group_title.span, self._context.title.span) if split_span(prefix)[1] else ()
        texts = (
            text
            for dimension, text in name_parts
            if dimension != YEAR_PART_DIMENSION or not (text in prefix or text in title_spans)
        )
        measure = " ".join([prefix, *texts]).strip()
        headings = (
            self._context.group_title.measure,
            self._context.title.measure,
            self._context.sheet_title.measure,
            self._outer_label,
        )
        label = _without_repeat(name, column_words[0][1], layout)
        return ValueSubject(
            measure=measure or None,
            name=label or title_measure or None,
            dimensions=tuple((dimension, text) for dimension, text in name_parts if dimension),
            unit=column.unit
            or unit_for_measure(
                column.measure,
                row.unit or unit_for_measure(name, self._context.group_title.unit or self._context.title.unit),
            ),
            location=column.location or row.location,
            sections=("" if name else self.parent_measure, *(text or "" for text in headings)),
            is_total=row.is_total or column.is_total or bool(column.part and TOTAL.fullmatch(column.part)),
            is_fiscal=layout.is_fiscal,
            source=row.source,
            label=label,
            qualifier=column.qualifier,
            row_unit=row.unit,
        )


def _without_repeat(name: str, heading: str, layout: Layout) -> str:
    """Remove a column's heading from the end of a name that begins with it, unless the headings differ."""
    is_repeat = (
        heading
        and name.startswith(heading)
        and all(column.measure == heading for column in layout.value_headings.values())
    )
    return name.removesuffix(f" {heading}") if is_repeat else name


def _first_label(labels: Mapping[int, str], layout: Layout, field: str) -> str | None:
    return next((labels[position] for position in layout.columns_of(field) if position in labels), None)


def _naming_labels(labels: Mapping[int, str], layout: Layout) -> Iterator[tuple[int, str, str]]:
    """Yield the column, field and text of each label that is a part of the measure's full name."""
    for position, text in labels.items():
        field = layout.label_fields[position]
        if text and field in (MEASURE, DIMENSION, LOCAL_GOVERNMENT) and position not in layout.area_columns:
            yield position, field, text


def _names_measure(field: str, text: str) -> bool:
    """Return whether a label is a measure. A column of measures can also hold categories, such as ชาย (male)."""
    return field == MEASURE and not _is_category_label(text)


def _is_local_government(text: str) -> bool:
    return locate(text, (PROVINCE,), ()).level is LocationLevel.LOCAL_GOVERNMENT


def _is_total_label(dimension: str | None, text: str) -> bool:
    """Return whether a part of a name marks a total. A measure does so only if it says nothing but "total"."""
    pattern = TOTAL if dimension else BARE_TOTAL
    return pattern.fullmatch(text) is not None


def _is_category_label(text: str) -> bool:
    return CATEGORY_LABEL.fullmatch(text) is not None
