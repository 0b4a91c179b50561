"""Numbers whose format shows them in thousands or millions.

If the column's unit is thousands or millions, it applies to the number that is shown. Otherwise the stored number is
used. A unit that the format prints overrules the heading.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.imports.readers.sheets import ScaledCell, Value, rescaled

MONEY_UNITS: Final = {"baht": 1, "thousand": 1_000, "million": 1_000_000}
"""The units of money that a user can choose, in baht."""


class ScaledNumber(float):
    """The number that a cell shows. It keeps its scale when a merged cell or a ditto mark repeats it."""

    __slots__ = ("scale",)
    scale: ScaledCell


def with_scale(number: float, scale: ScaledCell) -> ScaledNumber:
    """Return a shown number together with its scale."""
    scaled = ScaledNumber(number)
    scaled.scale = scale
    return scaled


def in_unit(value: Value, multiplier: int) -> Value:
    """Return a cell's value in the unit of its column, for example with a multiplier of 1,000,000 for millions.

    A heading in millions describes what the cell shows. Without such a heading, the format only abbreviates the stored
    number. A unit that the format prints in the cell takes precedence over the heading.
    """
    if not isinstance(value, ScaledNumber):
        return value
    if multiplier > 1 and not value.scale.is_printed:
        return float(value)
    return rescaled(value, value.scale.factor, multiplier)
