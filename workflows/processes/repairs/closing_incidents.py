"""Keeps an incident open for as long as its case cannot continue.

The engine refuses to close the incident of a failed job. This module adds the incidents that the application opens.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.processes.bindings.missing_steps import blocks_task

if TYPE_CHECKING:
    from saanphaen.workflows.processes.bindings.binding import Binding


def can_close_incident(read: engine.UnitOfWork, bindings: Sequence[Binding[Any]], incident: engine.Incident) -> bool:
    """Return whether an incident is open, and closing it would hide no stopped case."""
    is_open = incident.state is engine.IncidentState.OPEN
    return is_open and not read.incidents.stops_instance(incident) and not blocks_task(read, bindings, incident)


def guard_closed_incidents(
    bindings: Sequence[Binding[Any]], session: Session, event: object, _now: dt.datetime
) -> None:
    """Refuse a command that closes the incident of a blocked task. With its bindings, this is an engine listener."""
    if isinstance(event, engine.events.IncidentResolved):
        check = partial(_refuse_if_blocked, bindings, event.incident_id)
        engine.before_commit(session, ("closed incident", event.incident_id), check)


def _refuse_if_blocked(bindings: Sequence[Binding[Any]], incident_id: int, uow: engine.UnitOfWork) -> None:
    if blocks_task(uow, bindings, uow.incidents.get(incident_id)):
        raise engine.IncidentStopsInstance(incident_id=incident_id)
