"""Compares an imported file with the statistics that are already in the catalogue.

This keeps the values of one subject out of the series of another. A subject is the topic from a table's title that is
added to the names of its measures, as in "yield (rice)". Doubtful matches become questions, which the `Interpreter`
collects for the user.

A measure that was stored without its subject is continued if at least two figures overlap and all are equal. If most
are far apart, a new measure is created.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import islice
from typing import Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.data.comparison import is_jump
from saanphaen.workflows.data.matching import SeriesMatcher
from saanphaen.workflows.data.measures import find_measure
from saanphaen.workflows.data.observations import Observation
from saanphaen.workflows.data.versions import SeriesVersionHistory, current_version
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorLine, IndicatorList
from saanphaen.workflows.imports.readers.kinds.statistics.examples import lines_by_table
from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueCell
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES
from saanphaen.workflows.imports.readers.sheets import CellRef

_MAX_SERIES_COMPARED: Final = 200
_MAX_NAME_LOOKUPS: Final = 20  # per table
# Two numbers are far apart if they differ by more than these factors, in the same period or in nearby years.
_MAX_FACTOR_SAME_PERIOD = Decimal("1.5")
_MAX_FACTOR_NEARBY_YEARS = Decimal(4)
_NEAR_YEARS: Final = 3
_MIN_FIGURES: Final = 2  # Fewer figures do not show a pattern.


class _FigurePair(NamedTuple):
    """A figure of the file, and the stored number of its series for the same or a nearby period."""

    line: IndicatorLine
    figure: ValueCell
    number: Decimal
    stored_number: Decimal
    is_same_period: bool

    @property
    def is_far(self) -> bool:
        """Whether the numbers differ by a large factor, and by more than a tiny absolute amount."""
        small, large = sorted((abs(self.number), abs(self.stored_number)))
        return (
            large > small * (_MAX_FACTOR_SAME_PERIOD if self.is_same_period else _MAX_FACTOR_NEARBY_YEARS)
            and large - small > _MIN_FIGURES
        )


class StoredFigures:
    """Compares a file's figures with the stored ones, and asks the user about doubtful matches."""

    def __init__(self, session: Session, catalogue: str, default_unit: str, interpreter: Interpreter) -> None:
        self._session = session
        self._catalogue = catalogue
        self._default_unit = default_unit
        self._interpreter = interpreter

    def continued_subjects(self, indicators: IndicatorList) -> set[str]:
        """Return the keys of the subjects whose tables continue measures that were stored without a subject."""
        if not any(table.subject_key for table in indicators.tables):
            return set()
        choices = {choice.key: choice for choice in indicators.interpretation.choices}
        keys: defaultdict[str, list[str]] = defaultdict(list)
        lines: defaultdict[str, list[IndicatorLine]] = defaultdict(list)
        for table, table_lines in zip(
            indicators.tables, lines_by_table(indicators.lines, indicators.tables), strict=True
        ):
            if table.subject_key:  # Tables with one subject, such as a sheet for each year, are decided together.
                keys[choices[table.subject_key].value].append(table.subject_key)
                lines[choices[table.subject_key].value] += table_lines
        continued = (
            subject_keys
            for subject, subject_keys in keys.items()
            if self._continues(choices[subject_keys[0]], lines[subject])
        )
        return {key for subject_keys in continued for key in subject_keys}

    def check(self, lines: Sequence[IndicatorLine]) -> None:
        """Ask the user if most figures of a measure are far from the stored ones.

        Tenfold changes raise no question here, because the user confirms them separately.
        """
        by_name: defaultdict[object, list[_FigurePair]] = defaultdict(list)
        for pair in self._pairs(lines):
            by_name[pair.line.name, pair.line.unit].append(pair)
        for pairs in filter(_are_far, by_name.values()):
            unconfirmed = [pair for pair in pairs if pair.is_far and not is_jump(pair.number, pair.stored_number)]
            if len(unconfirmed) >= _MIN_FIGURES:
                line, figure, number, stored, _is_same_period = unconfirmed[0]
                proposal = InterpretationChoice(
                    aspect=Aspect.STORED_FIGURES,
                    value="accept",
                    origin=ChoiceOrigin.ASSUMED,
                    source=CellRef(figure.at.sheet, figure.at.row, figure.column),
                    options=ALLOWED_VALUES[Aspect.STORED_FIGURES],
                )
                numbers = {"read": format_trimmed(number), "stated": format_trimmed(stored)}
                self._interpreter.ask(proposal, "stored_figures", text=line.name or "", **numbers)
                return

    def _continues(self, subject: InterpretationChoice, lines: Sequence[IndicatorLine]) -> bool:
        """Return whether series continue a measure that was stored without this subject.

        The figures of shared periods decide. If they are inconclusive, the user is asked.
        """
        renamed = [line for line in lines if line.label and line.label != line.name]
        names = {(line.name or "", line.label, line.unit or self._default_unit): None for line in renamed}
        question_facts = None
        for name, label, unit in islice(names, _MAX_NAME_LOOKUPS):
            if find_measure(self._session, self._catalogue, name, unit):
                return False
            measure = question_facts is None and find_measure(self._session, self._catalogue, label, unit)
            if measure and measure.archived_at is None:
                question_facts = {"text": name, "other": measure.name}
        if question_facts is None:
            return False
        pairs = [
            pair for pair in self._pairs(replace(line, name=line.label) for line in renamed) if pair.is_same_period
        ]
        is_same = len(pairs) >= _MIN_FIGURES and all(pair.number == pair.stored_number for pair in pairs)
        proposal = InterpretationChoice(
            aspect=Aspect.OLDER_NAME,
            subject=split_key(subject.key)[1],
            sheet=subject.sheet,
            value="same" if is_same else "new",
            source=subject.source,
            options=ALLOWED_VALUES[Aspect.OLDER_NAME],
            basis=subject.basis,
        )
        if is_same or _are_far(pairs):
            return self._interpreter.decide(proposal).value == "same"
        return (
            self._interpreter.ask(replace(proposal, origin=ChoiceOrigin.ASSUMED), "older_name", **question_facts).value
            == "same"
        )

    def _pairs(self, lines: Iterable[IndicatorLine]) -> Iterator[_FigurePair]:
        """Yield the figures that have a stored counterpart. The series of the catalogue's own area come first."""
        # Keep the named series whose first period has a year.
        dated = (line for line in lines if line.name and next(iter(line.figures), (0,))[0])
        sample = sorted(dated, key=lambda line: line.location.province != self._catalogue)[:_MAX_SERIES_COMPARED]
        try:
            targets = SeriesMatcher(self._session, self._catalogue, list(map(self._observation, sample))).targets
        except DomainError:
            return  # The preview reports what the catalogue would refuse.
        history = SeriesVersionHistory(self._session, {target.id for target in targets if target.id})
        for line, target in zip(sample, targets, strict=True):
            current = filter(None, map(current_version, history.series[target.id].values()))
            stored = {version.period: Decimal(version.number) for version in current if version.number}
            for figure in line.figures.values() if stored else ():
                period = next((candidate for candidate in _nearby_periods(figure) if candidate in stored), "")
                if figure.value and period and stored[period]:
                    yield _FigurePair(line, figure, figure.value, stored[period], period == figure.period.text)

    def _observation(self, line: IndicatorLine) -> Observation:
        return Observation(
            next(iter(line.figures)).text,
            name=line.name or "",
            unit=line.unit or self._default_unit,
            area=line.area or "",
            dimensions=line.dimensions,
            fiscal=line.is_fiscal,
            place=line.place or "รวม",
            within=line.location.within or "",
        )


def _nearby_periods(figure: ValueCell) -> Iterator[str]:
    """Yield the period of a figure, and then the same part of the years around it."""
    period = figure.period
    for distance in range(_NEAR_YEARS + 1):
        yield period._replace(year=period.year - distance).text
        yield period._replace(year=period.year + distance).text


def _are_far(pairs: Sequence[_FigurePair]) -> bool:
    """Return whether most figures are far off. Only shared periods count if there are enough of them."""
    shared = [pair for pair in pairs if pair.is_same_period]
    compared = shared if len(shared) >= _MIN_FIGURES else pairs
    return len(compared) >= _MIN_FIGURES and 2 * sum(pair.is_far for pair in compared) > len(compared)
