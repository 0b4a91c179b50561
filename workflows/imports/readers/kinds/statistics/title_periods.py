"""Collects the periods that the lines of a table's title state, and finds those that contradict each other."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from saanphaen.workflows.imports.readers.kinds.statistics.periods import (
    NO_PERIOD,
    ParsedPeriod,
    combine_periods,
    cut_span,
    split_period,
    split_span,
)
from saanphaen.workflows.imports.readers.values.years import split_years


class PeriodClue(NamedTuple):
    """A period, and the line of a title, the note or the name of a sheet that states it."""

    period: ParsedPeriod
    text: str
    first_year: int = 0
    """The year in which a range of dates begins. `period` is then the year in which it ends."""

    def allows(self, other: ParsedPeriod, *, is_fiscal: bool) -> bool:
        """Return whether the clue can describe the same values as a period.

        October 2023 fits the fiscal year 2024. A range of dates fits each calendar year that it touches, but only the
        fiscal year in which it ends, unless it lies within the calendar year before.
        """
        own = self.period
        if any(left and right and left != right for left, right in zip(own[1:], other[1:], strict=True)):
            return False
        if not own.year or not other.year or own.year == other.year:
            return True
        if self.first_year:
            return self.first_year == own.year == other.year - 1 if is_fiscal else self.first_year == other.year
        is_nested = bool(own.month) != bool(other.month)
        return is_nested and own.reporting_year(is_fiscal=is_fiscal) == other.reporting_year(is_fiscal=is_fiscal)


def clues_in_line(words: str, line: str) -> list[PeriodClue]:
    """Return the period and the range of dates that some words of a line state. A range of years is neither."""
    rest, dates = cut_span(words)
    period = split_period(rest)[0]
    clues = [PeriodClue(period, line)] if any(period) else []
    if years := split_years(dates)[0] or split_years(split_span(dates)[0])[0]:  # The second reads two-digit years.
        clues.append(PeriodClue(ParsedPeriod(years[-1]), line, years[0]))
    return clues


def agreed_period(clues: Sequence[PeriodClue], *, is_fiscal: bool) -> ParsedPeriod:
    """Join the clues that fit the first one. A range of dates gives the year only if nothing else does."""
    period = NO_PERIOD
    for clue in sorted(clues, key=lambda clue: bool(clue.first_year)):
        if clue.allows(period, is_fiscal=is_fiscal):
            period = combine_periods(period, clue.period, is_fiscal=is_fiscal)
    return period


def rival_periods(period: ParsedPeriod, clues: Iterable[PeriodClue], *, is_fiscal: bool) -> list[PeriodClue]:
    """Return the clues that contradict a period, each completed with that period's year if it has none."""
    return [
        PeriodClue(combine_periods(clue.period, ParsedPeriod(period.year), is_fiscal=is_fiscal), clue.text)
        for clue in clues
        if not clue.allows(period, is_fiscal=is_fiscal)
    ]
