"""Camunda-compatible endpoints that search process definitions and return their diagrams.

A tenant is an organisational unit. All units share the definitions.
"""

from __future__ import annotations

from typing import Final

from flask import Response

from saanphaen.engine import Condition, Hit, ProcessDefinition, Query, UnitOfWork, in_utf_8
from saanphaen.web.api.common.authentication import caller, requires
from saanphaen.web.api.v2 import filters
from saanphaen.web.api.v2.aliases import from_api_id, to_api_id
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.keys import KeyKind, decode_key, encode_key, key_not_found
from saanphaen.web.api.v2.responses import json_response
from saanphaen.web.api.v2.search import search_response
from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download
from saanphaen.workflows.administration.service_accounts.authentication import units_visible_to_caller

_FIELDS: Final = {
    "processDefinitionKey": filters.key("id", KeyKind.DEFINITION),
    "processDefinitionId": filters.text("process_id", from_api_id),
    "name": filters.text("name"),
    "resourceName": filters.text("file"),
    "version": filters.number("version"),
    "versionTag": filters.text("version_tag"),
    "isLatestVersion": filters.only_if("is_latest"),
    "hasStartForm": filters.constant(filters.flag("has_start_form"), lambda value: value is False),
    "state": filters.constant(filters.choice("state", {"active": "ACTIVE"}, ("DRAINING", "DELETED")), bool),
}


@blueprint.post("/process-definitions/search")
@requires("read")
def search_definitions() -> Response:
    """Search the deployed process versions."""
    with reading() as read:
        units = units_visible_to_caller(read.session, caller())
        tenant = filters.constant(
            filters.PROCESS_FIELDS["tenantId"], lambda unit: unit is not None and (units is None or unit in units)
        )
        return search_response(
            read, read.queries.definitions, {**_FIELDS, "tenantId": tenant}, _describe, _allowed_process_conditions
        )


@blueprint.get("/process-definitions/<key>")
@requires("read")
def get_definition(key: str) -> Response:
    """Return one process version."""
    with reading() as read:
        return json_response(_describe(_find(read, key)))


@blueprint.get("/process-definitions/<key>/xml")
@requires("read")
def get_definition_xml(key: str) -> Response:
    """Return a version's BPMN file. It is an attachment, so that no browser runs markup that it may contain."""
    with reading() as read:
        definition = _find(read, key).record
        xml = in_utf_8(read.deployments.xml(definition.id))
    return download(xml, definition.file, "text/xml")


def _allowed_process_conditions(_uow: UnitOfWork) -> list[Condition]:
    return [Condition("process_id", sorted(caller().processes))] if caller().processes else []


def _find(uow: UnitOfWork, key: str) -> Hit[ProcessDefinition]:
    hits = uow.queries.definitions(
        Query([Condition("id", [decode_key(KeyKind.DEFINITION, key)]), *_allowed_process_conditions(uow)])
    ).hits
    if not hits:
        raise key_not_found(KeyKind.DEFINITION)
    return hits[0]


def _describe(hit: Hit[ProcessDefinition]) -> dict[str, object]:
    definition = hit.record
    return {
        "processDefinitionKey": encode_key(KeyKind.DEFINITION, definition.id),
        "processDefinitionId": to_api_id(definition.key),
        "name": definition.name,
        "resourceName": definition.file,
        "version": definition.version,
        "versionTag": definition.version_tag,
        "tenantId": caller().unit,
        "hasStartForm": False,
        "state": "ACTIVE",
    }
