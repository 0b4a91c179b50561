"""Writes the conditions of a step as one FEEL expression, which `workflows.processes.step_conditions` reads back.

A missing value meets every condition on it, so that an empty answer or an unknown total skips no approval.

A box that is not ticked is an answer. A case must meet all conditions of a step, so conditions that contradict each
other are refused.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.typed_values.numbers import parse_number
from saanphaen.workflows.processes.step_conditions import AND, ORDERINGS, Condition, can_hold, read_conditions
from saanphaen.workflows.processes.step_edits.edit import ConditionNeverHolds, StepConditionRefused
from saanphaen.workflows.processes.step_edits.settings import MAX_CONDITIONS, MAX_NAME, is_printable
from saanphaen.workflows.processes.step_edits.subjects import TOTAL, Subject

_MAX_DIGITS: Final = 28
_FIRST_BUDDHIST_YEAR: Final = 2400


def write_conditions(conditions: Sequence[Condition], subjects: Sequence[Subject]) -> str:
    """Return the expression, without a leading `=`, that is true if all conditions hold.

    Raises:
        StepConditionRefused: The condition at the index `row` is not valid.
    """
    subjects_by_name = {subject.name: subject for subject in subjects}
    clauses = []
    for row, condition in enumerate(conditions):
        subject = subjects_by_name.get(condition.subject)
        clause = _write_clause(condition, subject) if subject and row < MAX_CONDITIONS else ""
        if subject is None or not clause:
            raise StepConditionRefused(f"Expected a valid condition, but got {condition}.", field="only_if", row=row)
        clauses.append(f"({subject.name} = null or {clause})" if subject.can_be_missing else clause)
    return AND.join(clauses)


def require_possible(expression: str, subjects: Sequence[Subject]) -> None:
    """Check that a case with all its values can meet the conditions that `write_conditions` has written.

    Raises:
        ConditionNeverHolds: The condition at the index `row` contradicts those before it, or the limits of its field.
    """
    subjects_by_name = {subject.name: subject for subject in subjects}
    conditions = read_conditions(expression) or ()
    for row, condition in enumerate(conditions):
        subject = subjects_by_name[condition.subject]
        so_far = [earlier for earlier in conditions[: row + 1] if earlier.subject == subject.name]
        # A checklist can hold several values at once.
        if subject.kind != "choices" and not can_hold([*subject.limits, *so_far], subject.options):
            raise ConditionNeverHolds(field="only_if", row=row)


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
        return f"{name} {operator} {listed}"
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
