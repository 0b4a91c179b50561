"""Camunda-compatible endpoints that start, read, search and cancel process instances."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from typing import Final

from flask import Response

from saanphaen.engine import DatabaseUnavailable, Hit, Instance, InstanceState, StateConflict, UnitOfWork
from saanphaen.web.api.common.authentication import caller, reauthenticate, requires, transact_as_caller
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.api.v2 import filters
from saanphaen.web.api.v2.aliases import from_api_id, to_api_id
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import MAX_MILLISECONDS, MAX_NAME, JsonBody, invalid, read_body
from saanphaen.web.api.v2.keys import KeyKind, decode_key, element_key, encode_key
from saanphaen.web.api.v2.responses import json_response, no_content
from saanphaen.web.api.v2.search import definition_fields, instance_fields, search_response
from saanphaen.web.api.v2.visibility import checked_tenant, get_visible_record
from saanphaen.web.api.v2.waiting import deadline_after, reserve_result_waiter
from saanphaen.web.core.composition import reading
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH

_LATEST_VERSION: Final = -1
_STATES: Final[dict[str, str]] = {
    InstanceState.ACTIVE: "ACTIVE",
    InstanceState.SUSPENDED: "SUSPENDED",
    InstanceState.COMPLETED: "COMPLETED",
    InstanceState.CANCELLED: "TERMINATED",
}
_FIELDS: Final = {
    **filters.PROCESS_FIELDS,
    "processDefinitionName": filters.text("process_name"),
    "processDefinitionVersion": filters.number("version"),
    "processDefinitionVersionTag": filters.text("version_tag"),
    "parentProcessInstanceKey": filters.key("parent_id", KeyKind.INSTANCE),
    "parentElementInstanceKey": filters.ELEMENT_KEY,
    "suspendedDate": filters.constant(filters.time("suspended_at"), lambda value: value is None),
    "state": filters.choice("state", _STATES),
    "hasIncident": filters.flag("has_incident"),
    "startDate": filters.time("started_at"),
    "endDate": filters.time("ended_at"),
}


@blueprint.post("/process-instances")
@requires("start")
def start_instance() -> Response:
    """Start an instance, and with `awaitCompletion` wait for its result."""
    body = read_body(
        *("processDefinitionId", "processDefinitionKey", "processDefinitionVersion", "processDefinitionVersionTag"),
        *("variables", "businessId", "tenantId", "awaitCompletion", "fetchVariables", "requestTimeout"),
    )
    names = body.texts("fetchVariables")
    timeout = body.integer("requestTimeout", 0, 0, MAX_MILLISECONDS)
    variables: Mapping[str, object] = {}
    if body.flag("awaitCompletion"):
        instance = _run_to_end(body, timeout)
        variables = {name: value for name, value in instance.variables.items() if not names or name in names}
    else:
        instance = transact_as_caller(partial(_start, body, body.prepared_variables()))
    return json_response(
        {
            "processDefinitionId": to_api_id(instance.process_id),
            "processDefinitionKey": encode_key(KeyKind.DEFINITION, instance.definition_id),
            "processDefinitionVersion": instance.version,
            "processInstanceKey": encode_key(KeyKind.INSTANCE, instance.id),
            "businessId": instance.business_key,
            "tenantId": instance.tenant,
            "variables": variables,
            "tags": [],
        }
    )


@blueprint.post("/process-instances/search")
@requires("read")
def search_instances() -> Response:
    """Search instances."""
    with reading() as read:
        return search_response(read, read.queries.instances, _FIELDS, _describe)


@blueprint.get("/process-instances/<key>")
@requires("read")
def get_instance(key: str) -> Response:
    """Return one instance."""
    with reading() as read:
        return json_response(_describe(_find(read, key)))


@blueprint.post("/process-instances/<key>/cancellation")
@requires("operate")
def cancel_instance(key: str) -> Response:
    """Cancel an instance and the instances that it called."""
    reason = read_body("reason").text("reason", MAX_REASON_LENGTH) or f"API: {caller().name}"
    transact_as_caller(lambda uow: uow.instances.cancel(_find(uow, key).record.id, reason=reason))
    return no_content()


def _find(uow: UnitOfWork, key: str) -> Hit[Instance]:
    return get_visible_record(uow, uow.queries.instances, KeyKind.INSTANCE, decode_key(KeyKind.INSTANCE, key))


def _start(body: JsonBody, variables: Mapping[str, object], uow: UnitOfWork) -> Instance:
    tenant = checked_tenant(uow, body.text("tenantId"))
    version = body.integer("processDefinitionVersion", _LATEST_VERSION, _LATEST_VERSION)
    tag = body.text("processDefinitionVersionTag") or None
    if body.one_of("processDefinitionId", "processDefinitionKey") == "processDefinitionId":
        process_id = from_api_id(body.required_text("processDefinitionId", None))
    else:
        definition = uow.deployments.get(decode_key(KeyKind.DEFINITION, body.fields["processDefinitionKey"]))
        if version not in (_LATEST_VERSION, definition.version):
            raise invalid("`processDefinitionKey` identifies another version. Leave out `processDefinitionVersion`.")
        process_id = definition.key
        version = definition.version
    if tag and version != _LATEST_VERSION:
        raise invalid("Choose the version by its key, its number or its tag, not by several of them.")
    return uow.instances.start(
        process_id,
        variables,
        body.text("businessId", MAX_NAME) or None,
        version=None if version == _LATEST_VERSION else version,
        version_tag=tag,
        tenant=tenant,
        with_variables=False,
    )


def _run_to_end(body: JsonBody, timeout: int) -> Instance:
    with reserve_result_waiter() as waiter:
        instance = transact_as_caller(partial(_start, body, body.prepared_variables()))
        # Clients repeat a request after status 503, which would start a second instance.
        with suppress(DatabaseUnavailable):
            instance = _read_again(instance)
            deadline = deadline_after(timeout)
            if instance.ended_at is None:
                waiter.wait(instance.id, deadline)
                instance = _read_again(instance)
    key = encode_key(KeyKind.INSTANCE, instance.id)
    if instance.ended_at is None:
        detail = f"Process instance {key} has started and continues. Read its state later; do not start it again."
        raise ApiProblem(HTTPStatus.GATEWAY_TIMEOUT, "instance_still_running", detail, title="DEADLINE_EXCEEDED")
    if instance.state is not InstanceState.COMPLETED:
        raise StateConflict(f"Process instance {key} was terminated before it completed.")
    return instance


def _read_again(instance: Instance) -> Instance:
    if instance.ended_at is not None:
        return instance
    reauthenticate()
    with reading() as read:
        return read.instances.get(instance.id)


def _describe(hit: Hit[Instance]) -> dict[str, object]:
    instance = hit.record
    parent = hit.record.parent_id
    return {
        **definition_fields(hit.definition),
        **instance_fields(hit, instance.id),
        "processDefinitionName": hit.definition.name,
        "processDefinitionVersionTag": hit.definition.version_tag,
        "parentProcessInstanceKey": parent and encode_key(KeyKind.INSTANCE, parent),
        "parentElementInstanceKey": parent and element_key(parent, hit.token),
        "businessId": instance.business_key or None,
        "state": _STATES[instance.state],
        "hasIncident": instance.has_incident,
        "startDate": instance.started_at,
        "endDate": instance.ended_at,
        "suspendedDate": None,
        "tags": [],
    }
