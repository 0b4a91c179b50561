"""Formats numbers in full, because Python writes some decimals and floats with an exponent, such as 1.7E+2."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

_FRACTIONAL_TYPES: Final = (Decimal, float)


def format_number(value: Decimal | float, places: int | None = None) -> str:
    """Format a number with thousands separators. It keeps its own decimal places unless `places` is given."""
    return f"{_as_decimal(value):,f}" if places is None else f"{value:,.{places}f}"


def format_trimmed(value: Decimal | float, *, grouped: bool = True) -> str:
    """Format a number exactly and without trailing zeros, as 1,250.5, or as 1250.5 if it is not `grouped`."""
    if not value:
        return "0"
    text = format_number(value) if grouped else format_plain(value)
    return text.rstrip("0").rstrip(".") if "." in text else text


def format_plain(value: Decimal | float) -> str:
    """Format a number without separators and with its own decimal places, for files and input fields."""
    return f"{_as_decimal(value):f}"


def without_exponent(value: object) -> object:
    """Return a decimal or a float as plain text, and any other value unchanged.

    Code that writes values of any type, such as a template, passes each value through this function.
    """
    return format_plain(value) if isinstance(value, _FRACTIONAL_TYPES) else value


def _as_decimal(value: Decimal | float) -> Decimal:
    """Convert a float by its shortest text, so that 0.1 does not gain the digits of its binary form."""
    return Decimal(repr(value)) if isinstance(value, float) else Decimal(value)
