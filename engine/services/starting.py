"""Starts process instances for users, messages, signals, timers and call activities."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from sqlalchemy import bindparam, literal_column, select

from saanphaen.engine.bpmn.model import Element, ElementKind
from saanphaen.engine.errors import InvalidArgument, ProcessNotFound
from saanphaen.engine.events import InstanceStarted
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.event_fields import instance_event_fields
from saanphaen.engine.execution.run_locks import insert_instance
from saanphaen.engine.execution.stepper import FailedVariables
from saanphaen.engine.execution.subjects import index_subject
from saanphaen.engine.execution.task_ids import allocate_start_ids
from saanphaen.engine.execution.tenants import derived_tenant
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.search_text import storable
from saanphaen.engine.store import DefinitionRow
from saanphaen.engine.store.prepared import Prepared, first_rows

_DEFINITION: Final = DefinitionRow.__table__.c
_VERSIONS: Final = select(_DEFINITION.id).where(_DEFINITION.key == bindparam("process"))
_NEWEST: Final = _VERSIONS.order_by(_DEFINITION.version.desc()).limit(literal_column("1"))
_LATEST: Final = Prepared(_NEWEST)
_VERSION: Final = Prepared(_VERSIONS.where(_DEFINITION.version == bindparam("version")))
_TAGGED: Final = Prepared(_NEWEST.where(_DEFINITION.version_tag == bindparam("tag")))
# An unchanged process gets no new version, so use the version that was the latest when the caller was deployed.
_DEPLOYED_WITH_CALLER: Final = Prepared(
    _NEWEST.where(
        _DEFINITION.deployment_id
        <= select(_DEFINITION.deployment_id).where(_DEFINITION.id == bindparam("caller")).scalar_subquery()
    )
)
_INITIATOR_PROPERTY: Final = "saanphaen:initiator"  # Names the variable that receives the initiator's ID.
_MAX_BUSINESS_KEY_LENGTH: Final = 255


def find_version(
    tx: Transaction,
    process_id: str,
    *,
    version: int | None = None,
    version_tag: str | None = None,
    will_start: bool = False,
) -> int:
    """Return the definition ID of the requested version, or of the latest version by default.

    With `will_start`, the IDs for a new instance are allocated in the same round trip.

    Raises:
        ProcessNotFound: The process version does not exist.
    """
    statement = _LATEST if version_tag is None else _TAGGED
    values = {"process": process_id, "version": version, "tag": version_tag}
    query = (statement if version is None else _VERSION, values)
    (row,) = allocate_start_ids(tx, query) if will_start else first_rows(tx.connection, query)
    return _require_definition_id(row, process_id=process_id, version=version, version_tag=version_tag)


def find_called_version(tx: Transaction, caller: int, call: Mapping[str, Any]) -> int:
    """Find the version that a call activity calls; `call` is the payload of its job.

    Raises:
        ProcessNotFound: The process version does not exist.
    """
    process_id = call["process_id"]
    binding = call["binding"]
    if binding == "deployment":
        row = _DEPLOYED_WITH_CALLER.row(tx.connection, {"process": process_id, "caller": caller})
        return _require_definition_id(row, process_id=process_id, binding=binding)
    if binding == "versionTag":
        return find_version(tx, process_id, version_tag=call["version_tag"] or "")
    if binding == "version":
        return find_version(tx, process_id, version=call["version"])
    return find_version(tx, process_id)


def checked_start_event(tx: Transaction, definition_id: int, element_id: str) -> str:
    """Return `element_id` after checking that it is a start event at which a user can start an instance.

    Raises:
        InvalidArgument: The element is not a start event without a trigger.
    """
    process = tx.models.get(tx.connection, definition_id).model.process
    elements = [process.elements[child] for child in process.children[process.id]]
    start_event_ids = [
        element.id for element in elements if element.kind is ElementKind.START_EVENT and not element.events
    ]
    if element_id not in start_event_ids:
        choices = ", ".join(start_event_ids) or "(there are none)"
        raise InvalidArgument(
            f"Expected one of the plain start events {choices}, but got {element_id!r}.", start_event=element_id
        )
    return element_id


def message_start_variables(start: Element, key: str, variables: Mapping[str, object]) -> dict[str, object]:
    """Return a message's variables for a start event. The key goes into its variable if the message omits that."""
    return {start.keeps[0].target: key, **variables} if key and len(start.keeps) == 1 else dict(variables)


def start_instance(
    tx: Transaction,
    definition_id: int,
    variables: Mapping[str, object],
    *,
    start_element_id: str | None = None,
    cause: Mapping[str, object] | None = None,
    isolated_in: str = "",
    failed: FailedVariables | None = None,
    **columns: Any,
) -> LockedInstance:
    """Create an instance, run it to its first wait states, and save it.

    `cause` is added to the audit entry of the start. `isolated_in` names a tenant to which the instance is confined.
    `columns` are further values for the instance's row, such as its business key. `failed` notes the variables that
    an error in the calling instance has produced.

    Raises:
        InvalidArgument: The business key is too long or contains characters that cannot be stored.
        StepFailed: The instance cannot be started.
    """
    business_key = columns.get("business_key")
    if business_key is not None and len(business_key) > _MAX_BUSINESS_KEY_LENGTH:
        raise InvalidArgument(f"Expected a business key of at most {_MAX_BUSINESS_KEY_LENGTH} characters.")
    if business_key is not None and not storable(business_key):
        raise InvalidArgument(f"Expected a business key that can be stored, but got {business_key!r}.")
    columns["tenant"] = isolated_in or derived_tenant(tx, variables, business_key, columns.get("tenant"))
    instance = insert_instance(tx, definition_id=definition_id, isolated=bool(isolated_in), **columns)
    initiator_variable = instance.deployed.process.properties.get(_INITIATOR_PROPERTY)
    if initiator_variable:
        variables = {**variables, initiator_variable: tx.actor.id}
    index_subject(tx, business_key)
    definition = instance.deployed.definition
    details: dict[str, object] = {"process": definition.key, "version": definition.version}
    if business_key:
        details["business_key"] = business_key
    if variables:
        details["variables"] = dict(variables)
    details |= dict(cause or {})
    instance.record("instance_started", start_element_id, details, by=tx.actor)
    parent = str(instance.parent_id) if instance.parent_id is not None else None
    tx.emit(InstanceStarted(**instance_event_fields(tx, instance), parent_id=parent, root_id=str(instance.root_id)))
    stepper.begin(instance, variables, start_element_id=start_element_id, failed=failed)
    instance.save()
    tx.dispatch()
    return instance


def _require_definition_id(row: Mapping[str, Any] | None, **criteria: object) -> int:
    if row is None:
        description = ", ".join(f"{name}={value!r}" for name, value in criteria.items() if value is not None)
        raise ProcessNotFound(
            f"Expected a deployed process with {description}, but there is none; deploy it first.", **criteria
        )
    return int(row["id"])
