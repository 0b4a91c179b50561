"""Notifies administrators immediately when an incident stops a process instance."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy import Row

from saanphaen.engine import IncidentState
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice
from saanphaen.workflows.notifications.new_tasks.models import TaskEventKind
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import ADMIN

if TYPE_CHECKING:
    from saanphaen.engine import Incident, UnitOfWork


def build_incident_notices(uow: UnitOfWork, events: Sequence[Row[Any]]) -> Iterator[Notice]:
    """Yield notices for incidents that are still open, at most one per hour for each error code and step."""
    incidents = (uow.incidents.get(int(event.detail)) for event in events if event.kind == TaskEventKind.STUCK)
    facts_by_key = dict(
        _incident_key_and_facts(uow, incident) for incident in incidents if incident.state is IncidentState.OPEN
    )
    people = sorted({holder.person for holder in holders_of(uow.session, ADMIN, uow.now)}) if facts_by_key else []
    for key, facts in facts_by_key.items():
        for person in people:
            yield Notice(person_id=person, kind=MessageKind.STUCK, key=key, facts=facts, urgent=True)


def _incident_key_and_facts(uow: UnitOfWork, incident: Incident) -> tuple[str, dict[str, object]]:
    """Return the notification key and the facts for an incident."""
    instance = uow.instances.get(incident.instance_id) if incident.instance_id else None
    step = uow.deployments.process(instance.definition_id).elements.get(incident.element_id or "") if instance else None
    location = f"{instance.process_id if instance else ''}:{incident.element_id}"
    return f"stuck:{location}:{incident.code}:{incident.created_at:%Y-%m-%dT%H}", {
        "incident": incident.id,
        "code": incident.code,
        "name": step.name if step else None,
        "business_key": instance.business_key if instance else None,
        "as": "concerned",
        "group": ADMIN,
    }
