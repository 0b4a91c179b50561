"""Rules for the fields that record a decision: a form's outcome, or `decision` in each row of the `outcomes` list.

`REQUIRED_FIELD_BY_OUTCOME` maps a decision to the key of the field that it requires, such as a comment or remarks
("observations"). A field in a row has a `scope` that begins with the key of its list.

No decision is preselected in a row. A source row's `usual` outcome appears only as a hint.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Final

from saanphaen.web.core.task_forms.schema import Field, FieldType, Option
from saanphaen.workflows.plans.states import REQUIRED_FIELD_BY_OUTCOME

OUTCOMES_LIST: Final = "outcomes"
DECISION: Final = "decision"
OBSERVATIONS: Final = "observations"
PINNED: Final = "plans_with_pinned_remarks"
"""The variable with the keys of the plans that have remarks pinned outside the form."""


def is_decision(form_field: Field) -> bool:
    """Return whether a field holds the decision for one row of the outcomes list."""
    return form_field.key == DECISION and form_field.scope.startswith(f"{OUTCOMES_LIST}:")


def is_outcomes_list(form_field: Field) -> bool:
    """Return whether a field is the list that has an outcome in each row."""
    is_list = form_field.type is FieldType.LIST and form_field.key == OUTCOMES_LIST and form_field.fixed_rows
    return is_list and any(child.key == DECISION and child.has_value for child in form_field.children)


def is_required_by_decision(form_field: Field, row: Mapping[str, object], outcome: object) -> bool:
    """Return whether the decision of the field's row, or else the form's outcome, requires this field."""
    if form_field.scope:
        return (
            form_field.scope.startswith(f"{OUTCOMES_LIST}:")
            and REQUIRED_FIELD_BY_OUTCOME.get(str(row.get(DECISION))) == form_field.key
        )
    return REQUIRED_FIELD_BY_OUTCOME.get(str(outcome)) == form_field.key


def has_pinned_remarks(form_field: Field, row: Mapping[str, object], variables: Mapping[str, object]) -> bool:
    """Return whether a field asks for remarks on a plan that already has pinned remarks."""
    pinned = variables.get(PINNED)
    return (
        form_field.key == OBSERVATIONS
        and isinstance(pinned, list)
        and (not form_field.scope or row.get("plan_key") in pinned)
    )


def needs_reason(
    form_field: Field, parent: Field, row: Mapping[str, object], options_of: Callable[[Field], Iterable[Option]]
) -> bool:
    """Return whether a field holds the reason that the selected option in its row requires."""
    choices = (child for child in parent.children if child.reason_key == form_field.key)
    return any(
        option.reason_required and option.value == row.get(child.key)
        for child in choices
        for option in options_of(child)
    )


def needed_for(
    form_field: Field, choices: Iterable[Field], options_of: Callable[[Field], Iterable[Option]]
) -> tuple[str, ...]:
    """Return the labels of the options in `choices` that make this field required."""
    return tuple(
        option.label
        for choice in choices
        if choice.reason_key or choice.outcome or is_decision(choice)
        for option in options_of(choice)
        if (option.reason_required and choice.reason_key == form_field.key)
        or (choice.outcome and is_required_by_decision(form_field, {}, option.value))
        or (is_decision(choice) and is_required_by_decision(form_field, {DECISION: option.value}, None))
    )
