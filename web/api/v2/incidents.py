"""Camunda-compatible endpoints that search and resolve incidents, the failures that stop an instance."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from flask import Response

from saanphaen.engine import Hit, Incident, IncidentState, UnitOfWork
from saanphaen.web.api.common.authentication import requires, transact_as_caller
from saanphaen.web.api.v2 import filters
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import read_body
from saanphaen.web.api.v2.keys import KeyKind, decode_key, element_key, encode_key
from saanphaen.web.api.v2.responses import no_content
from saanphaen.web.api.v2.search import definition_fields, instance_fields, search_response
from saanphaen.web.api.v2.visibility import get_visible_record, hides_data
from saanphaen.web.core.composition import reading

_STATES: Final[dict[str, str]] = {IncidentState.OPEN: "ACTIVE", IncidentState.RESOLVED: "RESOLVED"}
_TYPES: Final = {
    "job_failed": "JOB_NO_RETRIES",
    "lease_lapsed": "JOB_NO_RETRIES",
    "no_flow": "CONDITION_ERROR",
    "mapping_error": "IO_MAPPING_ERROR",
    "expression_error": "EXTRACT_VALUE_ERROR",
    "timer_error": "EXTRACT_VALUE_ERROR",
    "due_date_error": "EXTRACT_VALUE_ERROR",
    "process_not_found": "CALLED_ELEMENT_ERROR",
    "decision_not_found": "CALLED_DECISION_ERROR",
    "decision_error": "DECISION_EVALUATION_ERROR",
    "unhandled_error": "UNHANDLED_ERROR_EVENT",
    "error_uncaught": "UNHANDLED_ERROR_EVENT",
}
# Types that a filter may name, although no error code above maps to them.
_OTHER_TYPES: Final = (
    "AD_HOC_SUB_PROCESS_NO_RETRIES",
    "EXECUTION_LISTENER_NO_RETRIES",
    "FORM_NOT_FOUND",
    "MESSAGE_SIZE_EXCEEDED",
    "RESOURCE_NOT_FOUND",
    "SECRET_RESOLUTION_ERROR",
    "TASK_LISTENER_NO_RETRIES",
    "UNKNOWN",
    "UNSPECIFIED",
)
_FIELDS: Final = {
    **filters.PROCESS_FIELDS,
    "incidentKey": filters.key("id", KeyKind.INCIDENT),
    "jobKey": filters.key("job_id", KeyKind.JOB),
    "elementId": filters.text("element_id"),
    "elementInstanceKey": filters.ELEMENT_KEY,
    "state": filters.choice("state", _STATES, ("MIGRATED", "PENDING", "UNKNOWN")),
    "errorType": replace(filters.choice("code", _TYPES, _OTHER_TYPES), known_values=tuple(_TYPES)),
    "creationTime": filters.time("created_at"),
}


@blueprint.post("/incidents/search")
@requires("read", "operate")
def search_incidents() -> Response:
    """Search open and resolved incidents."""
    with reading() as read:
        return search_response(read, read.queries.incidents, _FIELDS, _describe)


@blueprint.post("/incidents/<key>/resolution")
@requires("operate")
def resolve_incident(key: str) -> Response:
    """Retry the step that failed."""
    read_body()

    def resolve(uow: UnitOfWork) -> Incident:
        incident = get_visible_record(
            uow, uow.queries.incidents, KeyKind.INCIDENT, decode_key(KeyKind.INCIDENT, key)
        ).record
        return uow.incidents.retry(incident.id)

    transact_as_caller(resolve)
    return no_content()


def _describe(hit: Hit[Incident]) -> dict[str, object]:
    incident = hit.record
    instance_id = incident.instance_id or hit.root_id
    error_type = _TYPES.get(incident.code, "UNKNOWN")
    # Clients update the retries of any job that an incident names, so the engine's internal jobs are left out.
    job_id = incident.job_id if error_type == "JOB_NO_RETRIES" else None
    return {
        **definition_fields(hit.definition),
        **instance_fields(hit, instance_id),
        "incidentKey": encode_key(KeyKind.INCIDENT, incident.id),
        "elementId": incident.element_id or hit.definition.key,
        "elementInstanceKey": element_key(instance_id, hit.token),
        "jobKey": job_id and encode_key(KeyKind.JOB, job_id),
        "state": _STATES[incident.state],
        "creationTime": incident.created_at,
        "errorType": error_type,
        "errorMessage": incident.code if hides_data(hit) else incident.message,  # a message can quote variables
        "code": incident.code,
    }
