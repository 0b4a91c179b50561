"""Reads the conditions that the step dialog has written as one FEEL expression, and finds those that cannot hold.

A comparison that a missing value meets is written as `(amount = null or amount > 100)`. Older diagrams have
`amount != null and amount > 100`, which a missing value does not meet. Both are read as the same `Condition`.
"""

from __future__ import annotations

import datetime as dt
import json
import operator
import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from fractions import Fraction
from typing import Final, NamedTuple

from saanphaen.engine import ONE_WORD

VARIABLE_PATH: Final = rf"{ONE_WORD}(?:\.{ONE_WORD})*"
ORDERINGS: Final = {">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le}
AND: Final = " and "
_LITERAL: Final = r'(?:date\("[0-9-]{10}"\)|"(?:[^"\\\x00-\x1f]|\\["\\nt])*"|-?[0-9]+(?:\.[0-9]+)?|true)'
_NAME: Final = rf"(?P<name>{VARIABLE_PATH})"
_LIST: Final = rf"\[(?P<values>{_LITERAL}(?:, {_LITERAL})*)\]"
_OR_MISSING: Final = re.compile(rf"\({_NAME} = null or ")
_CHECKLIST: Final = re.compile(
    rf"{_NAME} != null and \(some choice in (?P=name) satisfies choice (?P<sign>in) {_LIST}\)"
)
_COMPARISONS: Final = (
    re.compile(rf"{_NAME}(?: != null and (?P=name)(?= [<>]))? (?P<sign>[<>!]?=|[<>]) (?P<values>{_LITERAL})"),
    re.compile(rf"{_NAME} (?P<sign>in) {_LIST}"),
    re.compile(rf"(?P<sign>not)\({_NAME} in {_LIST}\)"),
    _CHECKLIST,
)
_OPERATOR_BY_SIGN: Final = {"=": "in", "!=": "not in", "not": "not in"}
_DATE: Final = re.compile(r"\d{4}-\d\d-\d\d")
_SMALLEST_DIFFERENCE: Final = Fraction(1, 10**40)
_ANY_OTHER_TEXT: Final = "\0"


@dataclass(frozen=True, slots=True)
class Condition:
    """A comparison of a variable. The operator is `in` or `not in`, or else `>`, `>=`, `<` or `<=` with one value."""

    subject: str
    operator: str
    values: tuple[str, ...]


class Clause(NamedTuple):
    """A condition as a diagram has written it."""

    condition: Condition
    is_met_by_missing_value: bool
    is_about_checklist: bool


def read_conditions(text: str) -> tuple[Condition, ...] | None:
    """Return the conditions in an expression, or None if the step dialog cannot show it."""
    return tuple(clause.condition for clause in read_clauses(text)) or None


def read_clauses(text: str) -> list[Clause]:
    """Return the clauses of an expression, or none if any part of it has another shape."""
    rest = AND + text.strip().removeprefix("=").lstrip()
    clauses = []
    while rest.startswith(AND):
        or_missing = _OR_MISSING.match(rest, len(AND))
        start = or_missing.end() if or_missing else len(AND)
        match = next(filter(None, (pattern.match(rest, start) for pattern in _COMPARISONS)), None)
        if match is None or (or_missing and (or_missing["name"] != match["name"] or rest[match.end() :][:1] != ")")):
            return []
        condition = _read_comparison(match)
        clauses.append(Clause(condition, bool(or_missing) or condition.operator == "not in", match.re is _CHECKLIST))
        rest = rest[match.end() + bool(or_missing) :]
    return [] if rest else clauses


def can_hold(conditions: Sequence[Condition], options: Collection[str] = ()) -> bool:
    """Return whether one value can meet all conditions on a variable. `options` are its only values, if it has any."""
    compared = [value for condition in conditions for value in condition.values]
    if not any(condition.operator in ORDERINGS for condition in conditions):
        return any(
            all((value in condition.values) == (condition.operator == "in") for condition in conditions)
            for value in options or (*compared, _ANY_OTHER_TEXT)
        )
    try:
        # If any number or date meets the conditions, then one of the compared values or their neighbours does.
        candidates = [number for value in compared for number in _with_neighbours(value)]
    except ValueError:  # A diagram's author has compared texts.
        return True
    return any(all(_meets(number, condition) for condition in conditions) for number in candidates)


def _read_comparison(match: re.Match[str]) -> Condition:
    if (match["sign"], match["values"]) == ("!=", "true"):
        return Condition(match["name"], "in", ("false",))
    values = tuple(map(_read_literal, re.findall(_LITERAL, match["values"])))
    return Condition(match["name"], _OPERATOR_BY_SIGN.get(match["sign"], match["sign"]), values)


def _read_literal(literal: str) -> str:
    text = literal.removeprefix("date(").removesuffix(")")
    return str(json.loads(text)) if text.startswith('"') else text


def _meets(number: Fraction, condition: Condition) -> bool:
    compared = [_as_number(value) for value in condition.values]
    if condition.operator in ORDERINGS:
        return bool(ORDERINGS[condition.operator](number, compared[0]))
    return (number in compared) == (condition.operator == "in")


def _with_neighbours(value: str) -> Iterator[Fraction]:
    difference = 1 if _DATE.fullmatch(value) else _SMALLEST_DIFFERENCE
    return (_as_number(value) + direction * difference for direction in (-1, 0, 1))


def _as_number(value: str) -> Fraction:
    if _DATE.fullmatch(value):
        return Fraction(dt.date.fromisoformat(value).toordinal())
    if "e" in value.lower() or "/" in value:
        raise ValueError(f"Expected a plain number, but got {value!r}.")
    return Fraction(value)
