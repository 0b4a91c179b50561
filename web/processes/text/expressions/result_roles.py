"""Assigns a task by the result of a form or table, with one role for each answer.

who.js reads and writes the same expressions.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.text.escalation import current_role_names
from saanphaen.web.processes.text.expressions.diagram_values import default_unit_of_role, read_assignee, write_assignee
from saanphaen.web.processes.text.expressions.known_values import KnownValue
from saanphaen.workflows.organization.roles import find_role

RESULT_PREFIX: Final = "result:"
"""The prefix that marks a value's name among the roles of a picker."""
_ASSIGNEE: Final = r'null|"\w+@" \+ (?:unit|starting_office)|"\w+@[\w-]+"'
_CASE: Final = re.compile(rf'if (\S+) = ("(?:[^"\\]|\\["\\])*"|true|false) then ({_ASSIGNEE}) else ')


@dataclass(frozen=True, slots=True)
class AssignmentByResult:
    """A variable and the assignee for each answer, in diagram syntax. An empty assignee is not yet chosen."""

    # The name of the variable.
    value: str
    # The assignee for each answer, keyed by the answer's FEEL literal.
    cases: Mapping[str, str]
    otherwise: str


def read_by_result(text: str) -> AssignmentByResult | None:
    """Parse an assignment by result, or return None if the expression has another form."""
    expression = text.strip().removeprefix("=")
    position = 0
    values = set[str]()
    cases = dict[str, str]()
    while match := _CASE.match(expression, position):
        values.add(match[1])
        cases.setdefault(match[2], _as_expression(match[3]))
        position = match.end()
    if len(values) != 1 or not re.fullmatch(_ASSIGNEE, expression[position:]):
        return None
    return AssignmentByResult(values.pop(), cases, _as_expression(expression[position:]))


def write_by_result(assignment: AssignmentByResult) -> str:
    """Return an assignment by result as a diagram expression."""
    cases = (
        f"if {assignment.value} = {answer} then {assignee[1:] or 'null'} else "
        for answer, assignee in assignment.cases.items()
    )
    return f"={''.join(cases)}{assignment.otherwise[1:] or 'null'}"


def answer_labels_of(value: KnownValue) -> dict[str, str]:
    """Return the labels of a value's answers by their FEEL literals, or nothing if they are unknown."""
    if value.kind == "yes-no":
        return {"true": str(_("yes")), "false": str(_("no"))}
    return {json.dumps(code, ensure_ascii=False): label for code, label in value.choices if value.kind == "choice"}


def values_with_fixed_answers(known_values: Iterable[KnownValue]) -> list[KnownValue]:
    """Return the values that can choose a role, which are those with a fixed set of answers."""
    return [value for value in known_values if answer_labels_of(value)]


def suggest_assignment(value: KnownValue, previous: str) -> AssignmentByResult:
    """Suggest an assignment. An answer that names a role gets it, and the previous assignee is the default."""
    roles = {name: role.code for role in current_role_names().roles.values() for name in (role.name_th, role.name_en)}
    cases = {
        answer: assignee_for_role(roles.get(label.strip(), "")) for answer, label in answer_labels_of(value).items()
    }
    assignee = read_assignee(previous)
    default = write_assignee(*assignee) if assignee else next(filter(None, cases.values()), "")
    return AssignmentByResult(value.name, cases, default)


def assignee_for_role(role: str) -> str:
    """Return the diagram expression for a role in its default unit."""
    return write_assignee(role, default_unit_of_role(role)) if find_role(role) is not None else ""


def _as_expression(assignee: str) -> str:
    return "" if assignee == "null" else f"={assignee}"
