"""The values that were read, and how they are grouped into series."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from typing import Final, NamedTuple

from workflows.core.thai import canonical
from workflows.data.imports.reader.locations import Location
from workflows.data.imports.reader.periods import Frequency, Period
from workflows.imports.readers.findings import Code, Finding, Place

SECTION: Final = "section"
"""The dimension that a title, a heading row or the name of a sheet gives."""
OF_COLUMN, OF_AREA, OF_YEAR_PART = "column", "area_part", "year_part"
"""The other dimensions that have no heading."""
_MOST_DUPLICATES: Final = 10  # that are reported one by one


class Subject(NamedTuple):
    """What a value measures."""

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


class Figure(NamedTuple):
    """One cell with a value."""

    at: Place
    column: int
    period: Period
    value: Decimal | None
    is_provisional: bool
    is_estimate: bool = False
    source: str | None = None
    text: str = ""
    """What a cell without a number says."""


class Run(NamedTuple):
    """The cells of one row that have the same subject."""

    subject: Subject
    figures: list[Figure]

    @property
    def at(self) -> Place:
        """The row."""
        return self.figures[0].at


@dataclass(frozen=True, slots=True, kw_only=True)
class IndicatorLine:
    """A series: one measure in one area, with one value of each dimension and periods of one length."""

    at: Place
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
    """The file labels it as a total of areas, months or a dimension."""
    source: str | None
    label: str = ""
    """The name without the subject of the table."""
    issue: str = ""
    figures: dict[Period, Figure] = field(default_factory=dict)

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
        return {one.period.year: one.value for one in self._years()}

    @property
    def provisional(self) -> list[int]:
        """The whole years whose values are provisional."""
        return [one.period.year for one in self._years() if one.is_provisional]

    def in_order(self) -> list[Figure]:
        """Return the figures from the earliest to the latest."""
        return [self.figures[period] for period in sorted(self.figures)]

    def _years(self) -> list[Figure]:
        return [one for one in self.in_order() if one.period.year] if self.frequency is Frequency.YEAR else []


def build_series(runs: Sequence[Run], findings: list[Finding]) -> list[IndicatorLine]:
    """Group the figures. A period that occurs again goes into a further series, and is reported."""
    lines: list[IndicatorLine] = []
    known: defaultdict[object, list[IndicatorLine]] = defaultdict(list)
    repeats: defaultdict[object, int] = defaultdict(int)
    for subject, figures in _separate_sections(runs):
        key = _key(subject)
        for figure in figures:
            period = figure.period
            same = known[key, period.frequency]
            index = 0
            if same and (first := same[0].figures.get(period)):
                if subject.is_total != same[0].is_total and first.value == figure.value:
                    continue  # the total of a group with one member
                findings.append(Finding(code=Code.DUPLICATE, at=first.at, other=figure.at, kind="indicator"))
                index = repeats[key, period] = repeats[key, period] + 1
            if index == len(same):
                same.append(_line(subject, figure))
                lines.append(same[-1])
            same[index].figures[period] = figure
    return lines


def group_duplicates(findings: Iterable[Finding]) -> list[Finding]:
    """Report many duplicates once for each cause: repeated columns, repeated rows or repeated sheets."""
    groups: defaultdict[object, list[Finding]] = defaultdict(list)
    for one in dict.fromkeys(findings):
        if one.code is Code.DUPLICATE and one.at and one.other:
            groups[one.at == one.other, one.at.sheet == one.other.sheet].append(one)
        else:
            groups[one].append(one)
    for group in groups.values():
        if len(group) > _MOST_DUPLICATES:
            group[:] = [replace(group[0], kind="indicators", text=f"{len(group):,}")]
    return [one for group in groups.values() for one in group]


def _key(subject: Subject) -> tuple[str | None, ...]:
    where = subject.location
    return canonical(subject.measure or ""), subject.unit, where.area, where.place, where.within


def _separate_sections(runs: Sequence[Run]) -> Iterable[Run]:
    """Make a dimension of the headings under which the same label has different values or classifies other measures."""
    if len({subject.sections for subject, _figures in runs}) <= 1:
        return runs
    seen: dict[object, tuple[tuple[str, ...], Decimal]] = {}
    first: dict[object, Subject] = {}
    needed: defaultdict[str | None, set[int]] = defaultdict(set)
    for subject, figures in runs:
        key = _key(subject)
        known = first.setdefault(key, subject)
        others = {known.sections} if known.dimensions and known.name != subject.name else set()
        for one in figures:
            if one.value is None:
                continue
            sections, value = seen.setdefault((key, one.period), (subject.sections, one.value))
            if value != one.value:
                others.add(sections)
        for sections in others - {subject.sections}:
            needed[subject.measure].add(next(at for at, text in enumerate(sections) if text != subject.sections[at]))
    return (Run(_in_section(subject, needed[subject.measure]), figures) for subject, figures in runs)


def _in_section(subject: Subject, levels: set[int]) -> Subject:
    section = " ".join(dict.fromkeys(subject.sections[at] for at in sorted(levels, reverse=True))).strip()
    if not section:
        return subject
    measure = f"{section} {subject.measure or ''}".strip()
    return subject._replace(measure=measure, dimensions=((SECTION, section), *subject.dimensions))


def _line(subject: Subject, first: Figure) -> IndicatorLine:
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
