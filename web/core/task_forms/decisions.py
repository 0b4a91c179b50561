"""The fields in which a body decides: a form's outcome, or in the list `outcomes` the `decision` of each row."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Final

from web.core.task_forms.schema import Field, FieldType, Option
from workflows.plans.states import ASKS_FOR

LIST: Final = "outcomes"
DECISION: Final = "decision"
OBSERVATIONS: Final = "observations"
PINNED: Final = "plans_with_pinned_remarks"
"""The variable with the keys of the plans that have observations beside the form."""


def is_decision(entry: Field) -> bool:
    """Tell whether a field holds what is decided on one row of many."""
    return entry.key == DECISION and entry.scope.startswith(f"{LIST}:")


def decides_many(entry: Field) -> bool:
    """Tell whether a field is the list with an outcome for each of its rows."""
    is_list = entry.type is FieldType.LIST and entry.key == LIST and entry.fixed_rows
    return is_list and any(child.key == DECISION and child.has_value for child in entry.children)


def asked_by(entry: Field, row: Mapping[str, object], outcome: object) -> bool:
    """Tell whether what is decided needs this answer: of its own row, else of the form."""
    if entry.scope:
        return entry.scope.startswith(f"{LIST}:") and ASKS_FOR.get(str(row.get(DECISION))) == entry.key
    return ASKS_FOR.get(str(outcome)) == entry.key


def is_said_beside(entry: Field, row: Mapping[str, object], variables: Mapping[str, object]) -> bool:
    """Tell whether a field asks for observations on a plan to which some are pinned already."""
    pinned = variables.get(PINNED)
    return entry.key == OBSERVATIONS and isinstance(pinned, list) and (not entry.scope or row.get("plan_key") in pinned)


def needs_reason(entry: Field, parent: Field, row: Mapping[str, object]) -> bool:
    """Tell whether a field holds the reason for a choice in its row that must have one."""
    choices = (child for child in parent.children if child.reason_key == entry.key)
    return any(one.reason_required and one.value == row.get(child.key) for child in choices for one in child.options)


def needed_for(
    entry: Field, choices: Iterable[Field], options_of: Callable[[Field], Iterable[Option]]
) -> tuple[str, ...]:
    """Return in words the options of the choices beside a field that cannot be sent without it."""
    return tuple(
        one.label
        for choice in choices
        if choice.reason_key or choice.outcome or is_decision(choice)
        for one in options_of(choice)
        if (one.reason_required and choice.reason_key == entry.key)
        or (choice.outcome and asked_by(entry, {}, one.value))
        or (is_decision(choice) and asked_by(entry, {DECISION: one.value}, None))
    )
