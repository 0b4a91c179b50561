"""FEEL arithmetic with 34 digits, rounded half to even. Integers stay `int` if the result is whole."""

from __future__ import annotations

from decimal import (
    ROUND_DOWN,
    ROUND_HALF_EVEN,
    Context,
    Decimal,
    DecimalException,
    DivisionByZero,
    InvalidOperation,
    Overflow,
)
from typing import Final

from saanphaen.engine.feel.values import Value

Number = int | Decimal | float

PRECISION: Final = 34
DECIMAL_CONTEXT: Final = Context(
    prec=PRECISION,
    rounding=ROUND_HALF_EVEN,
    Emin=-6143,
    Emax=6144,
    traps=[InvalidOperation, DivisionByZero, Overflow],
)
EXACT_LIMIT: Final = 10**PRECISION  # ints below this are exact
_MAX_EXACT_BITS: Final = 112  # an int of this many bits has at most 34 digits
_NUMBER_TYPES: Final = (int, Decimal, float)


def is_number(value: Value) -> bool:
    """Return whether a value is a number. Booleans are not numbers."""
    kind = type(value)
    if kind is int or kind is Decimal:
        return True
    return kind is not bool and isinstance(value, _NUMBER_TYPES)


def to_decimal(value: Number) -> Decimal:
    """Convert a number to Decimal. A float is converted through its text, so that 0.1 stays 0.1."""
    if type(value) is Decimal:
        return value
    if isinstance(value, float):
        return Decimal(repr(float(value)))
    return Decimal(value)


def to_whole_number(value: Number) -> int | None:
    """Convert a whole number to int. Return None if it has a fraction or is too large to be useful."""
    if isinstance(value, int):
        return int(value)
    number = to_decimal(value)
    if not number.is_finite() or number.adjusted() > PRECISION or number != number.to_integral_value():
        return None
    return int(number)


def truncated(value: Number) -> int | None:
    """Drop the fraction of a position or length. Return None if it is too large to be useful."""
    return to_whole_number(value if isinstance(value, int) else to_decimal(value).to_integral_value(ROUND_DOWN))


def rounded(value: int) -> int | Decimal:
    """Round an int to 34 significant digits if it has more."""
    if -EXACT_LIMIT < value < EXACT_LIMIT:
        return value
    return DECIMAL_CONTEXT.plus(Decimal(value))


def finite(value: Decimal) -> Decimal | None:
    """Return the number, or None if it is infinite or NaN."""
    return value if value.is_finite() else None


def add(a: Number, b: Number) -> int | Decimal | None:
    """Return a + b."""
    if type(a) is int and type(b) is int:
        return rounded(a + b)
    return finite(DECIMAL_CONTEXT.add(to_decimal(a), to_decimal(b)))


def subtract(a: Number, b: Number) -> int | Decimal | None:
    """Return a - b."""
    if type(a) is int and type(b) is int:
        return rounded(a - b)
    return finite(DECIMAL_CONTEXT.subtract(to_decimal(a), to_decimal(b)))


def multiply(a: Number, b: Number) -> int | Decimal | None:
    """Return a * b."""
    if type(a) is int and type(b) is int and -EXACT_LIMIT < a < EXACT_LIMIT and -EXACT_LIMIT < b < EXACT_LIMIT:
        return rounded(a * b)
    return finite(DECIMAL_CONTEXT.multiply(to_decimal(a), to_decimal(b)))


def divide(a: Number, b: Number) -> int | Decimal | None:
    """Return a / b; None if b is 0."""
    if b == 0:
        return None
    if type(a) is int and type(b) is int:
        quotient, rest = divmod(a, b)
        if rest == 0:
            return rounded(quotient)
    return finite(DECIMAL_CONTEXT.divide(to_decimal(a), to_decimal(b)))


def power(a: Number, b: Number) -> int | Decimal | None:
    """Return a to the power of b, or None if the result is not finite.

    A result that is not real or that overflows raises one of `ARITHMETIC_ERRORS`.
    """
    if type(a) is int and type(b) is int and b >= 0 and a.bit_length() * b <= _MAX_EXACT_BITS:
        return int(a**b)
    if a == 0 and b == 0:
        return 1
    return finite(DECIMAL_CONTEXT.power(to_decimal(a), to_decimal(b)))


def negate(a: Number) -> int | Decimal | None:
    """Return -a."""
    if isinstance(a, int):
        return -a
    return finite(to_decimal(a).copy_negate())


def format_number(value: Number) -> str:
    """Write a number in full, without an exponent."""
    if isinstance(value, int):
        return str(int(value)) if -EXACT_LIMIT < value < EXACT_LIMIT else format(Decimal(int(value)), "f")
    return format(DECIMAL_CONTEXT.plus(to_decimal(value)), "f")


ARITHMETIC_ERRORS: Final = (DecimalException, OverflowError, ValueError)
