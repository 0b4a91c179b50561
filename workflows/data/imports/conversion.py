"""Converts the series of an uploaded statistical table into the format of the data catalogue.

The reader supplies an `IndicatorLine` for each series, with a figure for each period. A finding is a warning or error
for the import preview. The `at` of a figure or finding is its row in the file.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.places.province_table import NATION
from saanphaen.workflows.data.areas import ESTABLISHED
from saanphaen.workflows.data.errors import InvalidPeriod
from saanphaen.workflows.data.imports.sources import SourceNotes
from saanphaen.workflows.data.imports.table import Cell, DataOptions, DataTable, TableSeries
from saanphaen.workflows.data.periods import period_kind_of
from saanphaen.workflows.data.states import REPEAT_DIMENSION, Status
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion
from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorLine, IndicatorList
from saanphaen.workflows.imports.readers.kinds.statistics.locations import Location, LocationLevel, members_of
from saanphaen.workflows.imports.readers.kinds.statistics.missing_values import missing_reason
from saanphaen.workflows.imports.readers.kinds.statistics.periods import ParsedPeriod
from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueCell
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_MIN_REGIONS: Final = 3  # Fewer regions do not show how a table divides the country.


def convert(indicators: IndicatorList, notes: SourceNotes, options: DataOptions) -> DataTable:
    """Convert the named series that were read from a file into a `DataTable`."""
    zeros = {figure.at for line in indicators.lines if line.area in ESTABLISHED for figure in _early_zeros(line)}
    findings = [finding for finding in indicators.findings if not _is_resolved(finding, zeros)]
    series: list[TableSeries] = []
    for line in _separate_repeats(_separate_regions(indicators.lines, findings), findings):
        by_source = _cells_by_source(line, notes, options, findings)
        area, _level, place, within, _guessed = line.location
        series += (
            TableSeries(
                name=line.name or "",
                unit=line.unit or options.unit,
                label=line.measure or "",
                area=area or "",
                # "รวม" means "total".
                place="" if area else place or "รวม",
                within=within or "",
                dimensions=dict(line.dimensions),
                fiscal=line.is_fiscal,
                is_total=line.is_total,
                source=source,
                cells=cells,
            )
            for source, cells in by_source.items()
        )
    return DataTable(series, findings, options)


def _cells_by_source(
    line: IndicatorLine, notes: SourceNotes, options: DataOptions, findings: list[ReaderFinding]
) -> dict[str, list[Cell]]:
    """Convert a series' figures, and group them by source: the user's, the row's own, a note's, or the default."""
    by_source: defaultdict[str, list[Cell]] = defaultdict(list)
    row = None
    source = ""
    for figure in line.figures.values():
        if figure.at is not row:  # The figures of one row share their source.
            row = figure.at
            stated = "" if is_blank_cell(figure.source) else figure.source
            source = options.source or stated or notes.source_of(row) or options.default_source
        if cell := _convert_figure(figure, findings):
            by_source[source].append(cell)
    return by_source


def with_repeat_question(interpretation: Interpretation, table: DataTable, choices: Choices) -> Interpretation:
    """Ask before importing a table in which most series are repeats, because a label was probably not read."""
    repeats = [finding.at for finding in table.findings if finding.code is Code.REPEATED_LABEL and finding.at]
    if 2 * len(repeats) <= len(table.series):
        return interpretation
    # This question replaces the one about each repeat.
    doubts = [question for question in interpretation.questions if question.reason == f"doubt_{Code.DUPLICATE}"]
    questions = [question for question in interpretation.questions if question not in doubts]
    if Aspect.MISMATCH in choices:
        return replace(interpretation, questions=questions)
    source = CellRef(repeats[0].sheet, repeats[0].row, 0)
    choice = InterpretationChoice(
        aspect=Aspect.MISMATCH, value="", origin=ChoiceOrigin.ASSUMED, source=source, options=("accept",)
    )
    rows = doubts[0].findings if doubts else ()
    questions.append(InterpretationQuestion(choice=choice, reason="repeated_labels", findings=rows))
    return replace(interpretation, choices=[*interpretation.choices, choice], questions=questions)


def with_province_notice(table: DataTable, catalogue: str) -> DataTable:
    """Warn if a table covers one province only, and that province is outside the catalogue's area."""
    prefixes = {(series.area or series.within).removeprefix("TH-")[:2] for series in table.series}
    province_codes = [f"TH-{prefix}" for prefix in prefixes if prefix.isdecimal()]
    if len(province_codes) != 1 or province_codes[0] in (catalogue, *members_of(catalogue)):
        return table
    notice = ReaderFinding(code=Code.OTHER_CATALOGUE, kind="area", text=province_codes[0])
    return replace(table, findings=[notice, *table.findings])


def _early_zeros(line: IndicatorLine) -> Iterator[ValueCell]:
    """Yield the zeros from before an area existed, which the catalogue stores as no data."""
    year = ESTABLISHED[line.area or ""].year
    return (figure for figure in line.figures.values() if figure.value == 0 and figure.period.year <= year)


def _is_resolved(finding: ReaderFinding, early_zeros: set[RowLocation]) -> bool:
    """Return whether the conversion handles a finding of the reader, so the user need not see it."""
    if finding.code is Code.CHOICE_UNUSED:
        return finding.text == "mismatch=accept"  # the answer to `with_repeat_question`
    if finding.code is Code.SUSPECT_ZERO:
        return finding.at in early_zeros
    return finding.code is Code.DUPLICATE or (finding.code is Code.UNREADABLE and bool(missing_reason(finding.text)))


def _convert_figure(figure: ValueCell, findings: list[ReaderFinding]) -> Cell | None:
    """Return the cell for a figure, or None if it is unusable. An invalid period is added to `findings`."""
    period = _period_text(figure.period)
    if not period:
        if figure.period.year:  # The reader asks for a missing year.
            findings.append(ReaderFinding(code=Code.UNREADABLE, at=figure.at, field="year", text=figure.period.text))
        return None
    if figure.value is None:
        reason = missing_reason(figure.text)
        return (period, None, reason) if reason else None
    if figure.is_estimate:
        status = Status.ESTIMATE
    elif figure.is_provisional:
        status = Status.PROVISIONAL
    else:
        status = Status.FINAL
    return period, str(figure.value), status


@lru_cache(maxsize=4_096)
def _period_text(period: ParsedPeriod) -> str:
    """Return the text of a period, or an empty string if the catalogue does not accept it."""
    try:
        period_kind_of(period.text)
    except InvalidPeriod:
        return ""
    return period.text


def _separate_regions(lines: Sequence[IndicatorLine], findings: list[ReaderFinding]) -> Sequence[IndicatorLine]:
    """Remove the code from regions that only share their name with a planning region.

    The statistical office counts the East as Central and the southern border provinces as South. The national
    accounts separate the West from the Central region.
    """
    regions = {
        line.area or line.place or "": line.at
        for line in reversed(lines)
        if line.location.level is LocationLevel.REGION
    }
    if len(regions) < _MIN_REGIONS or "SOUTHERN_BORDER" in regions:
        return lines
    differing_regions = {"SOUTH": "ภาคใต้"}
    if "EAST" not in regions or any(re.search("ตะวันตก|west|ปริมณฑล", name.lower()) for name in regions):
        differing_regions["CENTRAL"] = "ภาคกลาง"
    findings += (
        ReaderFinding(code=Code.OTHER_REGION, at=regions[region], text=differing_regions[region])
        for region in differing_regions
        if region in regions
    )
    return [
        replace(line, location=Location(None, LocationLevel.REGION, differing_regions[line.area], NATION))
        if line.area in differing_regions
        else line
        for line in lines
    ]


def _separate_repeats(lines: Sequence[IndicatorLine], findings: list[ReaderFinding]) -> Iterator[IndicatorLine]:
    """Keep a second number with the same labels and source in its own series, because either may be mislabelled."""
    figures_by_key: dict[object, dict[ParsedPeriod, ValueCell]] = {}
    repeats: defaultdict[object, int] = defaultdict(lambda: 1)
    for line in lines:
        location = (line.area, line.place, line.location.within)
        key = (line.name, line.unit, *location, line.frequency, line.is_fiscal, *line.dimensions.items())
        if key not in figures_by_key:
            figures_by_key[key] = dict(line.figures)
            yield line
            continue
        earlier = figures_by_key[key]
        accepted = {}
        conflicts: dict[ParsedPeriod, ValueCell] = {}
        for period, figure in line.figures.items():
            first = earlier.get(period)
            if first is None or first.value is None:
                earlier[period] = accepted[period] = figure
            elif figure.value not in (None, first.value):
                if figure.source == first.source:
                    conflicts[period] = figure
                else:
                    accepted[period] = figure
        yield replace(line, figures=accepted)
        if conflicts:
            repeats[key] += 1
            mark = f"({REPEAT_DIMENSION} {repeats[key]})"
            figure = next(iter(conflicts.values()))
            label = f"{line.measure} {mark}"
            dimensions = {**line.dimensions, REPEAT_DIMENSION: mark}
            findings.append(
                ReaderFinding(code=Code.REPEATED_LABEL, at=figure.at, other=earlier[figure.period].at, text=label)
            )
            yield replace(line, measure=label, dimensions=dimensions, is_total=False, figures=conflicts)
