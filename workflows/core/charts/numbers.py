"""Shortens numbers for drawings, and chooses the ticks of an axis and the classes of a map.

A class is a range of values that a map shows in one shade.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Collection, Sequence
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.charts.texts import ChartTexts
from saanphaen.workflows.core.numbers import format_trimmed

MAX_MAP_CLASSES: Final = 5
_TARGET_TICK_INTERVALS: Final = 5
_MAX_LABEL_LENGTH: Final = 12
_LABEL_DECIMALS: Final = 4


def label_text(value: Decimal, texts: ChartTexts) -> str:
    """Return a number for a drawing. A long one is shortened, with a tilde if that rounds it."""
    exact = format_trimmed(value)
    if len(exact) <= _MAX_LABEL_LENGTH and len(exact.partition(".")[2]) <= _LABEL_DECIMALS:
        return exact
    power, pattern = _choose_scale(Decimal(value), texts)
    scaled = Decimal(value).scaleb(-power)
    # Keep at least two decimals and three significant digits.
    shortened = Decimal(f"{scaled:.{max(2, 2 - scaled.adjusted())}f}")
    label = pattern.format(format_trimmed(shortened))
    is_rounded = shortened != scaled
    return f"~{label}" if is_rounded else label


def _choose_scale(value: Decimal, texts: ChartTexts) -> tuple[int, str]:
    """Return the power of ten by which to shorten a number, and the format that names that scale."""
    scales = ((12, texts.trillions), (6, texts.millions))
    return next((scale for scale in scales if value.adjusted() >= scale[0]), (0, "{}"))


def axis_ticks(values: Collection[Decimal]) -> list[Decimal]:
    """Return at least two evenly spaced round numbers that enclose the values."""
    low = Decimal(min(values))
    high = Decimal(max(values))
    if high - low <= abs(high) / 10_000:  # the tick labels could not distinguish such close values
        low = min(low, Decimal(0))
        high = max(high, Decimal(0))
    rough_step = (high - low) / _TARGET_TICK_INTERVALS
    if all(value == int(value) for value in values):
        rough_step = max(rough_step, Decimal(1))
    round_steps = (Decimal(factor).scaleb(rough_step.adjusted()) for factor in (1, 2, 5, 10))
    step = next(candidate for candidate in round_steps if candidate >= rough_step)
    first = math.floor(low / step)
    return [step * index for index in range(first, max(first + 1, math.ceil(high / step)) + 1)]


def tick_texts(ticks: Sequence[Decimal], texts: ChartTexts) -> list[str]:
    """Return short, exact labels for ticks, all on the same scale."""
    power, pattern = _choose_scale(max(abs(tick) for tick in ticks), texts)
    scaled = [format_trimmed(tick.scaleb(-power)) for tick in ticks]
    return [number if number == "0" else pattern.format(number) for number in scaled]


def class_ranges(values: Collection[Decimal]) -> list[tuple[Decimal, Decimal]]:
    """Return the lowest and highest value of up to five classes of similar size. Equal values share a class."""
    rest = sorted(values)
    ranges = []
    for classes_left in range(min(MAX_MAP_CLASSES, len(set(rest))), 0, -1):
        distinct = sorted(set(rest))
        ideal_index = bisect_left(distinct, rest[math.ceil(len(rest) / classes_left) - 1])
        highest = distinct[min(ideal_index, len(distinct) - classes_left)]  # every later class needs a value
        ranges.append((rest[0], highest))
        rest = [value for value in rest if value > highest]
    return ranges
