"""Converts between structured conditions and diagram expressions. conditions.js does the same."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import ONE_WORD

AND: Final = "and"
OR: Final = "or"
EMPTY: Final = "empty"
FILLED: Final = "filled"
COMPARISONS: Final = {
    "=": "is",
    "!=": "is not",
    "<": "is less than",
    "<=": "is at most",
    ">": "is more than",
    ">=": "is at least",
    EMPTY: "is empty",
    FILLED: "is filled in",
}
"""The labels of the comparisons. `editor_translations` has their translations."""
_EQUALITY_COMPARISONS: Final = ("=", "!=", EMPTY, FILLED)
COMPARISONS_BY_KIND: Final = {
    "choice": _EQUALITY_COMPARISONS,
    "yes-no": ("=", EMPTY, FILLED),
    "text": _EQUALITY_COMPARISONS,
}
"""The comparisons allowed for each kind of value. Kinds that are not listed allow all."""

_NAME: Final = rf"(?!(?:true|false|null)\b){ONE_WORD}(?:\.{ONE_WORD})*"
_TEXT: Final = r'"(?:[^"\\\x00-\x1f]|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})*"'
_DATE: Final = r'(?:date\(\s*"[0-9]{4}-[0-9]{2}-[0-9]{2}"\s*\)|@"[0-9]{4}-[0-9]{2}-[0-9]{2}")'
_DIGITS: Final = r"-?[0-9]+(?:\.[0-9]+)?"
# Matches one clause, such as `approved`, `not(approved)` or `amount >= 500`.
_CLAUSE: Final = re.compile(
    # The group `denied` is the variable in `not(...)`, and `sign` is the comparison operator.
    rf"not\(\s*(?P<denied>{_NAME})\s*\)"
    rf"|(?P<name>{_NAME})(?:\s*(?P<sign><=|>=|!=|=|<|>)\s*(?P<value>{_TEXT}|{_DATE}|{_DIGITS}|true\b|false\b|null\b))?"
)
_JOINT: Final = re.compile(r"\s+(and|or)\s+")
_DAY: Final = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")
_NUMBER: Final = re.compile(_DIGITS)


@dataclass(frozen=True, slots=True)
class Clause:
    """A comparison of a variable with a value. `kind` is choice, text, yes-no, number or date."""

    variable: str
    comparison: str = "="
    value: str = ""
    kind: str = "text"


@dataclass(frozen=True, slots=True)
class Condition:
    """Clauses of which all (`and`) or one (`or`) must hold."""

    clauses: tuple[Clause, ...]
    # The operator that joins the clauses.
    joint: str = AND


def read_condition(text: str) -> Condition | None:
    """Parse a condition into clauses, or return None if the form cannot represent it."""
    expression = text.strip()
    if not expression.startswith("="):
        return None
    clauses: list[Clause] = []
    joints: set[str] = set()
    position = len(expression) - len(expression[1:].lstrip())
    while match := _CLAUSE.match(expression, position):
        clause = _parse_clause(match)
        if clause is None:
            return None
        clauses.append(clause)
        joint = _JOINT.match(expression, match.end())
        if joint is None:
            if match.end() != len(expression):
                return None
            return Condition(tuple(clauses), joints.pop() if joints else AND)
        joints.add(joint[1])
        position = joint.end()
        if len(joints) > 1:
            return None
    return None


def write_condition(condition: Condition) -> str:
    """Return a condition as a diagram expression, or an empty string if it has no clauses."""
    return "=" + f" {condition.joint} ".join(map(_write_clause, condition.clauses)) if condition.clauses else ""


def guess_kind(value: str) -> str:
    """Guess the kind of a value that was entered for a variable of unknown kind."""
    if value in {"true", "false"}:
        return "yes-no"
    return "number" if _NUMBER.fullmatch(value) else "text"


def _parse_clause(match: re.Match[str]) -> Clause | None:
    if match["denied"]:
        return Clause(match["denied"], "=", "false", "yes-no")
    name = match["name"]
    operator = match["sign"]
    value = match["value"]
    if operator is None:
        return Clause(name, "=", "true", "yes-no")
    if value == "null":
        return Clause(name, {"=": EMPTY, "!=": FILLED}[operator]) if operator in {"=", "!="} else None
    if value.startswith('"'):
        return Clause(name, operator, str(json.loads(value)))
    if day := _DAY.search(value):
        return Clause(name, operator, day[0], "date")
    return Clause(name, operator, value, guess_kind(value))


def _write_clause(clause: Clause) -> str:
    if clause.comparison in {EMPTY, FILLED}:
        return f"{clause.variable} {'=' if clause.comparison == EMPTY else '!='} null"
    value = clause.value
    if clause.kind == "date":
        value = f'date("{value}")'
    elif clause.kind not in {"number", "yes-no"}:
        value = json.dumps(value, ensure_ascii=False)
    return f"{clause.variable} {clause.comparison} {value}"
