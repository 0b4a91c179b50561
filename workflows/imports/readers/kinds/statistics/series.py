"""The values that were read from an imported statistical table, and how they are grouped into series.

A measure is the statistic that is reported, such as population. A dimension is a category that divides it, such as sex.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from typing import Final, NamedTuple

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.kinds.statistics.locations import Location
from saanphaen.workflows.imports.readers.kinds.statistics.periods import Frequency, ParsedPeriod

SECTION: Final = "section"
"""The dimension that a title, a heading row or the name of a sheet gives."""
COLUMN_DIMENSION = "column"
AREA_PART_DIMENSION = "area_part"
YEAR_PART_DIMENSION = "year_part"
"""The other dimensions that have no heading."""
_MAX_LISTED_DUPLICATES: Final = 10  # More duplicates than this are reported as one finding.


class ValueSubject(NamedTuple):
    """The measure, dimensions, unit and area to which a value belongs."""

    measure: str | None
    """The name together with the values of all dimensions."""
    name: str | None
    dimensions: tuple[tuple[str, str], ...]
    unit: str | None
    location: Location
    sections: tuple[str, ...]
    """The headings above the row, the nearest first."""
    is_total: bool
    is_fiscal: bool
    source: str | None
    label: str = ""
    """The name as the row and the column give it. It is empty if only a title names the measure."""
    qualifier: str = ""
    """The text that distinguishes its column from others with the same heading."""
    row_unit: str | None = None
    """The unit that the row states, which differs from `unit` if the column states another."""


class ValueCell(NamedTuple):
    """One cell with a value."""

    at: RowLocation
    column: int
    period: ParsedPeriod
    value: Decimal | None
    is_provisional: bool
    is_estimate: bool = False
    source: str | None = None
    text: str = ""
    """The text of a cell that has no number."""


class ValueRow(NamedTuple):
    """The cells of one row that have the same subject."""

    subject: ValueSubject
    figures: list[ValueCell]

    @property
    def at(self) -> RowLocation:
        """The sheet and row that contain the cells."""
        return self.figures[0].at


@dataclass(frozen=True, slots=True, kw_only=True)
class IndicatorLine:
    """A series: one measure in one area, with one value of each dimension and periods of one length."""

    at: RowLocation
    """The row of its first value."""
    measure: str | None
    """The full name, which includes the values of the dimensions."""
    name: str | None
    dimensions: Mapping[str, str]
    unit: str | None
    """Values are never converted to another unit."""
    location: Location
    frequency: Frequency
    is_fiscal: bool
    is_total: bool
    """Whether the file labels the series as a total of areas, months or a dimension."""
    source: str | None
    label: str = ""
    """The name without the topic that the table's title adds to it."""
    # The development issue (a theme of a plan) under which the series is listed.
    issue: str = ""
    figures: dict[ParsedPeriod, ValueCell] = field(default_factory=dict)

    @property
    def area(self) -> str | None:
        """The code of the area."""
        return self.location.area

    @property
    def place(self) -> str | None:
        """The name of an area that has no code."""
        return self.location.place

    @property
    def guessed_from(self) -> str | None:
        """The name as typed, where it only resembles that of the area."""
        return self.location.guessed_from

    @property
    def values(self) -> dict[int, Decimal | None]:
        """The values of whole years, by year of the common era."""
        return {figure.period.year: figure.value for figure in self._years()}

    @property
    def provisional(self) -> list[int]:
        """The whole years whose values are provisional."""
        return [figure.period.year for figure in self._years() if figure.is_provisional]

    def figures_by_date(self) -> list[ValueCell]:
        """Return the figures from the earliest to the latest."""
        return [self.figures[period] for period in sorted(self.figures)]

    def _years(self) -> list[ValueCell]:
        return (
            [figure for figure in self.figures_by_date() if figure.period.year]
            if self.frequency is Frequency.YEAR
            else []
        )


def build_series(rows: Sequence[ValueRow], findings: list[ReaderFinding]) -> list[IndicatorLine]:
    """Group the figures. A period that occurs again goes into a further series, and is reported."""
    lines: list[IndicatorLine] = []
    lines_by_key: defaultdict[object, list[IndicatorLine]] = defaultdict(list)
    repeats: defaultdict[object, int] = defaultdict(int)
    for subject, figures in _separate_sections(rows):
        key = _series_key(subject)
        for figure in figures:
            period = figure.period
            matching = lines_by_key[key, period.frequency]
            index = 0
            if matching and (first := matching[0].figures.get(period)):
                if subject.is_total != matching[0].is_total and first.value == figure.value:
                    continue  # the total of a group with one member
                findings.append(_repeat(first, figure))
                index = repeats[key, period] = repeats[key, period] + 1
            if index == len(matching):
                matching.append(_new_series(subject, figure))
                lines.append(matching[-1])
            matching[index].figures[period] = figure
    return lines


def _repeat(first: ValueCell, repeat: ValueCell) -> ReaderFinding:
    """Report a repeated period. It puts the figures in doubt if one source gives two numbers for it."""
    values = first.value, repeat.value
    is_conflict = None not in values and first.value != repeat.value and first.source == repeat.source
    quote = quote_figures("", values) if is_conflict else ""
    return ReaderFinding(code=Code.DUPLICATE, at=first.at, other=repeat.at, kind="indicator", quote=quote)


def group_duplicates(findings: Iterable[ReaderFinding]) -> list[ReaderFinding]:
    """Report many duplicates once for each cause: repeated columns, repeated rows or repeated sheets.

    Those with conflicting numbers stay separate, because their question covers each of them.
    """
    groups: defaultdict[object, list[ReaderFinding]] = defaultdict(list)
    for finding in dict.fromkeys(findings):
        if finding.code is Code.DUPLICATE and finding.at and finding.other and not finding.quote:
            groups[finding.at == finding.other, finding.at.sheet == finding.other.sheet].append(finding)
        else:
            groups[finding].append(finding)
    for group in groups.values():
        if len(group) > _MAX_LISTED_DUPLICATES:
            group[:] = [replace(group[0], kind="indicators", text=f"{len(group):,}")]
    return [finding for group in groups.values() for finding in group]


def _series_key(subject: ValueSubject) -> tuple[str | None, ...]:
    location = subject.location
    return canonical(subject.measure or ""), subject.unit, location.area, location.place, location.within


def _separate_sections(rows: Sequence[ValueRow]) -> Iterable[ValueRow]:
    """Add section headings as a dimension where they are needed to distinguish series.

    They are needed if the same label has different values, or belongs to different measures, under different headings.
    Headings that separate one label also separate the other labels that they share, even if those have equal values.
    """
    if len({subject.sections for subject, _figures in rows}) <= 1:
        return rows
    first_values: dict[object, tuple[tuple[str, ...], Decimal | None]] = {}
    first_subjects: dict[object, ValueSubject] = {}
    needed_levels: defaultdict[str | None, set[int]] = defaultdict(set)
    separating: set[tuple[int, str]] = set()  # the level and the text of each heading that is needed
    repeats: set[tuple[str | None, int, str, str]] = set()  # a measure, and its two headings at one level
    for subject, figures in rows:
        key = _series_key(subject)
        first_subject = first_subjects.setdefault(key, subject)
        conflicting_sections = (
            {first_subject.sections} if first_subject.dimensions and first_subject.name != subject.name else set()
        )
        for figure in figures:
            if figure.value is None and not figure.text:
                continue
            sections, value = first_values.setdefault((key, figure.period), (subject.sections, figure.value))
            if value != figure.value:
                conflicting_sections.add(sections)
        for sections in conflicting_sections - {subject.sections}:
            level, *texts = _first_difference(sections, subject.sections)
            needed_levels[subject.measure].add(level)
            separating.update((level, text) for text in texts)
        if first_subject.sections != subject.sections:
            repeats.add((subject.measure, *_first_difference(first_subject.sections, subject.sections)))
    for measure, level, first_text, text in repeats:
        if {(level, first_text), (level, text)} <= separating:
            needed_levels[measure].add(level)
    return (ValueRow(_in_section(subject, needed_levels[subject.measure]), figures) for subject, figures in rows)


def _first_difference(first: Sequence[str], second: Sequence[str]) -> tuple[int, str, str]:
    """Return the nearest level at which the headings of two rows differ, with both headings."""
    return next((level, text, second[level]) for level, text in enumerate(first) if text != second[level])


def _in_section(subject: ValueSubject, levels: set[int]) -> ValueSubject:
    """Add the headings at these levels to a subject's measure and dimensions."""
    section = " ".join(dict.fromkeys(subject.sections[level] for level in sorted(levels, reverse=True))).strip()
    if not section:
        return subject
    measure = f"{section} {subject.measure or ''}".strip()
    return subject._replace(measure=measure, dimensions=((SECTION, section), *subject.dimensions))


def _new_series(subject: ValueSubject, first: ValueCell) -> IndicatorLine:
    return IndicatorLine(
        at=first.at,
        measure=subject.measure,
        name=subject.name,
        dimensions=dict(subject.dimensions),
        unit=subject.unit,
        location=subject.location,
        frequency=first.period.frequency,
        is_fiscal=subject.is_fiscal,
        is_total=subject.is_total,
        source=subject.source,
        label=subject.label,
    )
