"""Converts and formats money.

Every stored amount is a whole number of satang (hundredths of a baht), and people read baht.
"""

from __future__ import annotations

from decimal import Decimal
from typing import Final, overload

SATANG_PER_BAHT: Final = 100
MILLION_BAHT: Final = 1_000_000 * SATANG_PER_BAHT
"""One million baht in satang."""
MAX_SATANG: Final = 10**14
"""The largest amount that a form, an import or a ledger entry accepts: one trillion baht."""
_UNUSUAL_SATANG: Final = 1_000_000_000 * SATANG_PER_BAHT
_UNUSUAL_FACTOR: Final = 10  # one zero too many


def is_implausible(satang: int, reference: int | None = None) -> bool:
    """Return whether an amount is at least ten times its reference, or a billion baht if it has none."""
    return abs(satang) >= (_UNUSUAL_FACTOR * abs(reference) if reference else _UNUSUAL_SATANG)


def to_satang(baht: Decimal) -> int:
    """Convert baht to satang, and drop any fraction of a satang."""
    return int(baht * SATANG_PER_BAHT)


@overload
def to_baht(satang: int | Decimal) -> Decimal: ...
@overload
def to_baht(satang: None) -> None: ...
def to_baht(satang: int | Decimal | None) -> Decimal | None:
    """Convert satang to baht with only the decimal places that the amount needs, such as 1500 or 12.5."""
    return None if satang is None else Decimal(satang) / SATANG_PER_BAHT


@overload
def to_fixed_baht(satang: int) -> Decimal: ...
@overload
def to_fixed_baht(satang: None) -> None: ...
def to_fixed_baht(satang: int | None) -> Decimal | None:
    """Convert satang to baht with two decimal places, such as 1500.00 or 12.50."""
    return None if satang is None else Decimal(satang).scaleb(-2)


def to_million_baht(satang: int) -> Decimal:
    """Convert satang to millions of baht without rounding."""
    return Decimal(satang) / MILLION_BAHT


def format_baht(satang: int | None) -> str:
    """Format an amount as 2,500,000 or 12.50. An unknown amount gives an empty text."""
    return "" if satang is None else format_fixed_baht(satang).removesuffix(".00")


def format_fixed_baht(satang: int | Decimal, *, grouped: bool = True) -> str:
    """Format an amount with two decimal places, as 2,500,000.00, or as 2500000.00 if it is not `grouped`."""
    baht = to_baht(satang)
    return f"{baht:,.2f}" if grouped else f"{baht:.2f}"


def format_whole_baht(satang: int) -> str:
    """Format an amount that is rounded down to whole baht."""
    return f"{satang // SATANG_PER_BAHT:,}"


def format_thai_baht(satang: int) -> str:
    """Format an amount with its unit, for a text that is always in Thai."""
    return f"{format_baht(satang)} บาท"
