"""A run that cannot go on: administrators, who can mend it, are told at once."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy import Row

from engine import IncidentState
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice
from workflows.notifications.new_tasks.models import Happening
from workflows.organization.positions.capacities import holders_of
from workflows.organization.roles import ADMIN

if TYPE_CHECKING:
    from engine import Incident, UnitOfWork


def notices_of_incidents(uow: UnitOfWork, events: Sequence[Row[Any]]) -> Iterator[Notice]:
    """Yield the messages of those that are still open: of the same trouble at the same step one an hour."""
    found = (uow.incidents.get(int(event.detail)) for event in events if event.kind == Happening.STUCK)
    told = dict(_told(uow, one) for one in found if one.state is IncidentState.OPEN)
    people = sorted({one.person for one in holders_of(uow.session, ADMIN, uow.now)}) if told else []
    for key, facts in told.items():
        for person in people:
            yield Notice(person_id=person, kind=MessageKind.STUCK, key=key, facts=facts, urgent=True)


def _told(uow: UnitOfWork, incident: Incident) -> tuple[str, dict[str, object]]:
    """Return under which key an incident is told, and what is."""
    run = uow.instances.get(incident.instance_id) if incident.instance_id else None
    step = uow.deployments.process(run.definition_id).elements.get(incident.element_id or "") if run else None
    place = f"{run.process_id if run else ''}:{incident.element_id}"
    return f"stuck:{place}:{incident.code}:{incident.created_at:%Y-%m-%dT%H}", {
        "incident": incident.id,
        "code": incident.code,
        "name": step.name if step else None,
        "business_key": run.business_key if run else None,
        "as": "concerned",
        "group": ADMIN,
    }
