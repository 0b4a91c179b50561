"""Camunda-compatible endpoints that read and set the process-level variables of an instance."""

from __future__ import annotations

from functools import cmp_to_key, partial
from typing import Any, Final

from flask import Response

from saanphaen.engine import Condition, NotAuthorized, Query, UnitOfWork
from saanphaen.web.api.common.authentication import caller, requires, transact_as_caller
from saanphaen.web.api.v2 import filters
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import invalid, read_body
from saanphaen.web.api.v2.keys import (
    KeyKind,
    derived_key,
    element_key,
    encode_key,
    find_id,
    instance_of_element,
    key_not_found,
)
from saanphaen.web.api.v2.responses import json_text, no_content
from saanphaen.web.api.v2.search import instance_fields, page_response, read_query
from saanphaen.web.api.v2.visibility import get_visible_record, hides_data, visibility_conditions
from saanphaen.web.core import inputs
from saanphaen.web.core.composition import reading

_TRUNCATED_LENGTH: Final = 8_191
_FIELDS: Final = {
    "name": filters.text("name"),
    "value": filters.text("value"),
    "variableKey": filters.text("variableKey"),
    "processInstanceKey": filters.key("instance_id", KeyKind.INSTANCE),
    "scopeKey": filters.key("id", KeyKind.INSTANCE),
    "tenantId": filters.PROCESS_FIELDS["tenantId"],
}
_SORTED_LENGTH: Final = 255  # A cursor repeats the values that it sorts by.
_INSTANCE_FIELDS: Final = frozenset({"instance_id", "id", "tenant"})


class VariableQuery(inputs.Query):
    """Whether a search shortens long values."""

    truncate_values = inputs.Parameter(str.lower, default="true", name="truncateValues")


@blueprint.post("/variables/search")
@requires("read")
def search_variables() -> Response:
    """Search one instance's variables. They are stored as one value, so they are filtered here and not in SQL."""
    query = read_query(_FIELDS, "truncateValues")
    truncates = VariableQuery().truncate_values
    if truncates not in ("true", "false"):
        raise invalid("`truncateValues` must be true or false.")
    variable_conditions = [condition for condition in query.conditions if condition.field not in _INSTANCE_FIELDS]
    variables = [
        variable
        for variable in _load_variables(
            [condition for condition in query.conditions if condition.field in _INSTANCE_FIELDS]
        )
        if all(
            (variable[condition.field] in condition.values) == (condition.operator == "in")
            for condition in variable_conditions
        )
    ]
    total = len(variables)
    order = [term for term in (*query.order, "name") if term.removeprefix("-") not in _INSTANCE_FIELDS]
    rank = cmp_to_key(partial(_compare, order))
    variables.sort(key=lambda variable: rank(_position(variable, order)))
    if query.after:
        last = rank([str(value) for value in query.after])
        variables = [variable for variable in variables if rank(_position(variable, order)) > last]
    variables = variables[query.offset :][: query.limit]
    for variable in variables:
        if truncates == "true" and len(variable["value"]) > _TRUNCATED_LENGTH:
            variable.update(value=variable["value"][:_TRUNCATED_LENGTH], isTruncated=True)
    return page_response(query, [(variable, _position(variable, order)) for variable in variables], total)


@blueprint.put("/element-instances/<key>/variables")
@requires("operate")
def set_variables(key: str) -> Response:
    """Set variables, given the key of an instance or of one of its active elements."""
    body = read_body("variables", "local")
    variables = body.prepared_variables()
    is_element = find_id(KeyKind.INSTANCE, key) is None
    if not variables:
        raise invalid("`variables` must contain at least one variable.")
    if body.flag("local") and is_element:
        raise invalid("`local` is not supported for an element. Set the variables of its process instance.")

    def update(uow: UnitOfWork) -> None:
        instance = get_visible_record(uow, uow.queries.instances, KeyKind.ELEMENT, instance_of_element(key)).record
        if is_element and all(key != element_key(instance.id, token.id) for token in uow.instances.tokens(instance.id)):
            raise key_not_found(KeyKind.ELEMENT)
        uow.instances.set_variables(instance.id, variables, reason=f"API: {caller().name}")

    transact_as_caller(update)
    return no_content()


def _position(variable: dict[str, Any], order: list[str]) -> list[str]:
    """Return the values by which a variable is sorted, which also serve as its cursor."""
    values = {**variable, "value": variable["value"][:_SORTED_LENGTH], "variableKey": variable["variableKey"].zfill(20)}
    return [values[term.removeprefix("-")] for term in order]


def _compare(order: list[str], first: list[str], second: list[str]) -> int:
    for term, left, right in zip(order, first, second, strict=False):
        if left != right:
            return 1 if (left > right) != term.startswith("-") else -1
    return 0


def _load_variables(conditions: list[Condition]) -> list[dict[str, Any]]:
    if not any(
        condition.field != "tenant" and (condition.operator, len(condition.values)) == ("in", 1)
        for condition in conditions
    ):
        raise invalid("`filter.processInstanceKey` is required and must be one key.")
    # A key of another kind was converted to the ID 0.
    if any(condition.field == "id" and 0 in condition.values for condition in conditions):
        raise invalid("`filter.scopeKey` must be a process instance key. Local variables cannot be searched.")
    with reading() as read:
        hits = read.queries.instances(Query([*conditions, *visibility_conditions(read)])).hits
        if not hits:
            return []
        (hit,) = hits
        if hides_data(hit):
            raise NotAuthorized("The variables of a statutory process are not available. Read plans through /api/v1.")
        variables = read.instances.variables(hit.record.id)
    return [
        {
            **instance_fields(hit, hit.record.id),
            "scopeKey": encode_key(KeyKind.INSTANCE, hit.record.id),
            "variableKey": derived_key(KeyKind.VARIABLE, hit.record.id, name),
            "name": name,
            "value": json_text(value),
            "isTruncated": False,
        }
        for name, value in variables.items()
    ]
