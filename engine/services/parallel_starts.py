"""Handles parallel multiple start events, which start an instance only after all their triggers occur.

Each trigger received so far is stored as a held job (one that never runs) at the start event. Messages are grouped by
correlation key.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any, Final

from sqlalchemy import bindparam, select, update

from saanphaen.engine.bpmn.model import Element, EventDefinition, EventKind
from saanphaen.engine.bpmn.starts import awaited_events
from saanphaen.engine.execution import correlation
from saanphaen.engine.execution.jobs import insert_jobs, job_values, read_payload
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.services.starting import start_instance
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.store import JobRow

_JOB: Final = JobRow.__table__.c
_SELECT_STORED_TRIGGERS: Final = (
    select(_JOB.id, _JOB.payload)
    .where(_JOB.definition_id == bindparam("definition"), _JOB.element_id == bindparam("element"))
    .where(_JOB.instance_id.is_(None), _JOB.state == str(JobState.WAITING), _JOB.held)
    .order_by(_JOB.id)
)
_CONSUME_TRIGGERS: Final = (
    update(JobRow).where(_JOB.id.in_(bindparam("jobs", expanding=True))).values(state=str(JobState.DONE))
)


@dataclass(frozen=True, slots=True)
class StartTrigger:
    """An event that a start event has received. `part` is its index among the awaited events."""

    part: int
    variables: Mapping[str, object]
    # Describes the trigger for the audit entry of the start.
    cause: Mapping[str, object]
    # The ID of the stored message.
    message: int | None = None
    message_name: str | None = None
    key: str | None = None  # The correlation key of a message.
    tenant: str = ""


def parallel_trigger_index(element: Element, kind: EventKind, name: str | None = None) -> int | None:
    """Return a trigger's index in a parallel multiple start event, or None if one trigger is enough."""
    events = awaited_events(element)
    if not element.parallel_multiple or len(events) < 2:  # noqa: PLR2004 - several
        return None
    indexes = (index for index, event in enumerate(events) if event.kind is kind and name in (None, _event_name(event)))
    return next(indexes, None)


def collect_start_trigger(
    tx: Transaction, definition_id: int, element_id: str, trigger_count: int, new_trigger: StartTrigger, **columns: Any
) -> LockedInstance | None:
    """Store a trigger, and start an instance once all `trigger_count` triggers have been received.

    The oldest trigger for each awaited event is used, and the instance receives their combined variables.

    Raises:
        StepFailed: The instance cannot be started.
    """
    correlation.lock_correlation(tx, [(f"start {definition_id}", element_id)])
    payload = {name: value for name, value in asdict(new_trigger).items() if name != "tenant" or value}
    job_fields = {"definition_id": definition_id, "element_id": element_id, "held": True, "payload": payload}
    insert_jobs(tx, [job_values(tx, JobKind.SIGNAL, tx.now, **job_fields)])
    rows = tx.connection.execute(_SELECT_STORED_TRIGGERS, {"definition": definition_id, "element": element_id}).all()
    stored_triggers = [(row.id, StartTrigger(**read_payload(row.payload))) for row in rows]
    tenants = dict.fromkeys(trigger.tenant for _, trigger in stored_triggers)
    # Triggers of different tenants are never combined. A trigger without a tenant counts for all of them.
    groups = (
        [(job_id, trigger) for job_id, trigger in stored_triggers if trigger.tenant in ("", tenant)]
        for tenant in tenants
    )
    complete_set = next(filter(None, (_find_complete_set(group, trigger_count) for group in groups)), None)
    if complete_set is None:
        return None
    tx.connection.execute(_CONSUME_TRIGGERS, {"jobs": [job_id for job_id, _ in complete_set]})
    variables = {name: value for _, trigger in complete_set for name, value in trigger.variables.items()}
    message = next((trigger for _, trigger in complete_set if trigger.message is not None), None)
    if message is not None:
        columns |= {"message_name": message.message_name, "message_key": message.key or None}
    instance = start_instance(
        tx,
        definition_id,
        variables,
        start_element_id=element_id,
        cause={"events": [trigger.cause for _, trigger in complete_set]},
        # `max` picks the set's only non-empty tenant, if there is one.
        isolated_in=max(trigger.tenant for _, trigger in complete_set),
        **columns,
    )
    for _, trigger in complete_set:
        if trigger.message is not None:
            correlation.set_receiver(tx, trigger.message, instance.id)
    return instance


def _find_complete_set(
    stored_triggers: Sequence[tuple[int, StartTrigger]], trigger_count: int
) -> list[tuple[int, StartTrigger]] | None:
    """Find one trigger for each awaited event, in order of arrival. Messages must share a correlation key."""
    for key in dict.fromkeys(trigger.key for _, trigger in stored_triggers):
        triggers_by_part: dict[int, tuple[int, StartTrigger]] = {}
        for job_id, trigger in stored_triggers:
            if trigger.key in (None, key):
                triggers_by_part.setdefault(trigger.part, (job_id, trigger))
        if len(triggers_by_part) == trigger_count:
            return sorted(triggers_by_part.values(), key=lambda pair: pair[0])
    return None


def _event_name(event: EventDefinition) -> str | None:
    name = event.message.name if event.message is not None else event.name
    return None if name is None else name.text
