"""Camunda-compatible endpoints for element instances, the steps that process instances have reached.

A step that began before the installation recorded element instances has none, so a filter by an element instance key
does not find its task or incident.
"""

from __future__ import annotations

from typing import Final

from flask import Response

from saanphaen.engine import ElementInstance, ElementKind, Hit
from saanphaen.web.api.common.authentication import requires
from saanphaen.web.api.v2 import filters
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.keys import KeyKind, decode_key, encode_key
from saanphaen.web.api.v2.responses import json_response
from saanphaen.web.api.v2.search import definition_fields, instance_fields, search_response
from saanphaen.web.api.v2.visibility import get_visible_record
from saanphaen.web.core.composition import reading

_STATES: Final = {"active": "ACTIVE", "completed": "COMPLETED", "cancelled": "TERMINATED"}
_TYPES: Final[dict[str, str]] = {
    **{kind: kind.name for kind in ElementKind},
    ElementKind.TRANSACTION: "SUB_PROCESS",
    ElementKind.COMPLEX_GATEWAY: "UNKNOWN",
    "eventSubProcess": "EVENT_SUB_PROCESS",
    "multiInstanceBody": "MULTI_INSTANCE_BODY",
}
# Types that a filter may name, but that no record has.
_OTHER_TYPES: Final = ("AD_HOC_SUB_PROCESS_INNER_INSTANCE", "PROCESS", "SEQUENCE_FLOW", "UNSPECIFIED")
_FIELDS: Final = {
    **filters.PROCESS_FIELDS,
    "elementInstanceKey": filters.ELEMENT_KEY,
    "elementId": filters.text("element_id"),
    "elementName": filters.text("name"),
    "type": filters.choice("kind", _TYPES, _OTHER_TYPES),
    "state": filters.choice("state", _STATES),
    "hasIncident": filters.flag("has_incident"),
    "incidentKey": filters.key("incident_id", KeyKind.INCIDENT),
    "startDate": filters.time("started_at"),
    "endDate": filters.time("ended_at"),
}


@blueprint.post("/element-instances/search")
@requires("read")
def search_elements() -> Response:
    """Search active and ended element instances."""
    with reading() as read:
        return search_response(read, read.queries.element_instances, _FIELDS, _describe)


@blueprint.get("/element-instances/<key>")
@requires("read")
def get_element(key: str) -> Response:
    """Return one element instance."""
    with reading() as read:
        hit = get_visible_record(
            read, read.queries.element_instances, KeyKind.ELEMENT, decode_key(KeyKind.ELEMENT, key)
        )
    return json_response(_describe(hit))


def _describe(hit: Hit[ElementInstance]) -> dict[str, object]:
    element = hit.record
    return {
        **definition_fields(hit.definition),
        **instance_fields(hit, element.instance_id),
        "elementInstanceKey": encode_key(KeyKind.ELEMENT, element.id),
        "elementId": element.element_id,
        "elementName": element.name,
        "type": _TYPES[element.kind],
        "state": _STATES[element.state],
        "startDate": element.started_at,
        "endDate": element.ended_at,
        "hasIncident": element.incident_id is not None,
        "incidentKey": element.incident_id and encode_key(KeyKind.INCIDENT, element.incident_id),
    }
