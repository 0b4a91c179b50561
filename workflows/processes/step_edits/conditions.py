"""Writes the conditions of a step as one FEEL expression, and reads them back.

The expression is true or false even if an answer is blank. A blank answer is neither more nor less than any value, and
a blank checkbox is not ticked. An unknown total meets every condition on the total, so that it skips no review.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Sequence
from typing import Final

from workflows.core.fiscal_years import to_common_year
from workflows.core.typed_values.numbers import parse_number
from workflows.processes.step_edits.edit import StepEditRefused
from workflows.processes.step_edits.settings import MAX_CONDITIONS, MAX_NAME, Condition, is_printable
from workflows.processes.step_edits.subjects import ORDERINGS, TOTAL, VARIABLE_PATH, Subject

_AND: Final = " and "
_MAX_DIGITS: Final = 28
_FIRST_BUDDHIST_YEAR: Final = 2400
_LITERAL: Final = r'(?:date\("[0-9-]{10}"\)|"(?:[^"\\\x00-\x1f]|\\["\\nt])*"|-?[0-9]+(?:\.[0-9]+)?|true)'
_NAME: Final = rf"(?P<name>{VARIABLE_PATH})"
_LIST: Final = rf"\[(?P<values>{_LITERAL}(?:, {_LITERAL})*)\]"
_OR_UNKNOWN_TOTAL: Final = f"({TOTAL} = null or "
_CLAUSES: Final = (
    re.compile(rf"{_NAME}(?: != null and (?P=name)(?= [<>]))? (?P<sign>[<>!]?=|[<>]) (?P<values>{_LITERAL})"),
    re.compile(rf"{_NAME} (?P<sign>in) {_LIST}"),
    re.compile(rf"(?P<sign>not)\({_NAME} in {_LIST}\)"),
    re.compile(rf"{_NAME} != null and \(some choice in (?P=name) satisfies choice (?P<sign>in) {_LIST}\)"),
)
_OPERATOR_BY_SIGN: Final = {"=": "in", "!=": "not in", "not": "not in"}


def write_conditions(conditions: Sequence[Condition], subjects: Sequence[Subject]) -> str:
    """Return the expression, without a leading `=`, that is true if all conditions hold.

    Raises:
        StepEditRefused: The condition at the index `row` is not valid.
    """
    subjects_by_name = {subject.name: subject for subject in subjects}
    clauses = []
    for row, condition in enumerate(conditions):
        subject = subjects_by_name.get(condition.subject)
        clause = _write_clause(condition, subject) if subject and row < MAX_CONDITIONS else ""
        if not clause:
            raise StepEditRefused(f"Expected a valid condition, but got {condition}.", field="only_if", row=row)
        clauses.append(f"{_OR_UNKNOWN_TOTAL}{clause})" if condition.subject == TOTAL else clause)
    return _AND.join(clauses)


def read_conditions(text: str) -> tuple[Condition, ...] | None:
    """Return the conditions in an expression, or None if the step dialog cannot show it."""
    rest = _AND + text.strip().removeprefix("=").lstrip()
    conditions = []
    while rest:
        is_total = rest.startswith(_AND + _OR_UNKNOWN_TOTAL)
        opening, closing = (_AND + _OR_UNKNOWN_TOTAL, ")") if is_total else (_AND, "")
        match = next(filter(None, [pattern.match(rest, len(opening)) for pattern in _CLAUSES]), None)
        if match is None or not rest.startswith(opening + match[0] + closing) or is_total != (match["name"] == TOTAL):
            return None
        if (match["sign"], match["values"]) == ("!=", "true"):
            conditions.append(Condition(match["name"], "in", ("false",)))
        else:
            values = tuple(map(_read_literal, re.findall(_LITERAL, match["values"])))
            conditions.append(Condition(match["name"], _OPERATOR_BY_SIGN.get(match["sign"], match["sign"]), values))
        rest = rest[match.end() + len(closing) :]
    return tuple(conditions)


def _write_clause(condition: Condition, subject: Subject) -> str:
    """Return one comparison, or an empty string if its operator or a value does not suit the subject."""
    name = subject.name
    operator = condition.operator
    literals = list(dict.fromkeys(_write_literal(value, subject) for value in condition.values))
    listed = ", ".join(literals)
    takes_list = operator not in ORDERINGS and subject.kind != "boolean"
    if operator not in subject.operators or not literals or not all(literals) or (literals[1:] and not takes_list):
        return ""
    if operator in ORDERINGS:
        comparison = f"{name} {operator} {listed}"
        return comparison if name == TOTAL else f"{name} != null and {comparison}"
    if subject.kind == "choices":
        return f"{name} != null and (some choice in {name} satisfies choice in [{listed}])"
    if listed == "false":
        return f"{name} != true"
    if len(literals) == 1:
        return f"{name} = {listed}" if operator == "in" else f"{name} != {listed}"
    return f"{name} in [{listed}]" if operator == "in" else f"not({name} in [{listed}])"


def _write_literal(value: str, subject: Subject) -> str:
    """Return a typed or chosen value in FEEL, or an empty string if the subject cannot have it."""
    if subject.kind == "number":
        return _write_number(value, is_total=subject.name == TOTAL)
    if subject.kind == "date":
        return _write_date(value.strip())
    if subject.kind == "boolean":
        return value if value in {"true", "false"} else ""
    text = value.strip() if subject.kind == "text" else value
    is_possible = subject.kind == "text" or text in subject.options
    return json.dumps(text, ensure_ascii=False) if is_possible and is_printable(text, MAX_NAME) else ""


def _write_number(value: str, *, is_total: bool) -> str:
    # The unit is "baht".
    number = parse_number(value, "บาท" if is_total else "")
    if number is None or (is_total and number < 0) or len(f"{number:f}") > _MAX_DIGITS:
        return ""
    return f"{number.normalize():f}"


def _write_date(value: str) -> str:
    try:
        year, month, day = map(int, value.split("-"))
        date = dt.date(to_common_year(year) if year >= _FIRST_BUDDHIST_YEAR else year, month, day)
    except (ValueError, OverflowError):
        return ""
    return f'date("{date}")' if value[:4].isdigit() else ""


def _read_literal(literal: str) -> str:
    text = literal.removeprefix("date(").removesuffix(")")
    return str(json.loads(text)) if text.startswith('"') else text
