"""Opens and resolves incidents, and maintains each instance's count of open incidents.

An incident records a failure that needs an administrator. In the SQL statements, the parameter `run` is the instance's
ID. An actor's `capacity` is the position in which they act.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import bindparam, insert, select, update

from saanphaen.engine.events import IncidentCreated, IncidentResolved
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.states import IncidentState, JobState
from saanphaen.engine.store import IncidentRow, JobRow
from saanphaen.engine.store.incident import OPEN
from saanphaen.engine.store.last_id import UnusedId

_INCIDENT: Final = IncidentRow.__table__.c
_JOB: Final = JobRow.__table__.c
_INSERT: Final = insert(IncidentRow).values(id=UnusedId(IncidentRow)).returning(_INCIDENT.id)
_RESOLVE: Final = (
    update(IncidentRow)
    .where(_INCIDENT.id == bindparam("key"), OPEN)
    .values(state=str(IncidentState.RESOLVED), resolved_at=bindparam("at"), resolved_by=bindparam("by"))
)
_OPEN_INCIDENTS: Final = (
    select(_INCIDENT.id, _INCIDENT.element_id, _INCIDENT.job_id, _JOB.state.label("job_state"))
    .outerjoin(JobRow.__table__, _JOB.id == _INCIDENT.job_id)
    .where(_INCIDENT.instance_id == bindparam("run"), _INCIDENT.state == str(IncidentState.OPEN))
)


def open_incident(
    tx: Transaction,
    instance: LockedInstance | None,
    *,
    job_id: int | None,
    element_id: str | None,
    code: str,
    message: str,
) -> int:
    """Create an incident for an instance, or for a job that has no instance, and return its ID."""
    incident_id: int = tx.connection.execute(
        _INSERT,
        {
            "instance_id": instance.id if instance else None,
            "job_id": job_id,
            "element_id": element_id,
            "code": code,
            "message": message,
            "state": str(IncidentState.OPEN),
            "created_at": tx.now,
            "resolved_at": None,
            "resolved_by": None,
        },
    ).scalar_one()
    if instance is not None:
        instance.incidents += 1
        instance.record("incident_created", element_id, {"incident": incident_id, "code": code, "message": message})
    tx.emit(
        IncidentCreated(
            at=tx.now,
            actor=tx.actor.id,
            capacity=tx.actor.capacity,
            incident_id=incident_id,
            instance_id=str(instance.id) if instance else None,
            element_id=element_id,
            code=code,
            message=message,
        )
    )
    return incident_id


def resolve_incident(
    tx: Transaction, instance: LockedInstance | None, incident: int, element_id: str | None, *, is_retry: bool = False
) -> bool:
    """Resolve an open incident. Return False if it was already resolved.

    With `is_retry`, the audit entry says that the job only runs again, and so may fail again.
    """
    values = {"key": incident, "at": tx.now, "by": tx.actor.id}
    if tx.connection.execute(_RESOLVE, values).rowcount != 1:
        return False
    if instance is not None:
        instance.incidents -= 1
        details = {"incident": incident, "retried": True} if is_retry else {"incident": incident}
        instance.record("incident_resolved", element_id, details, by=tx.actor)
    tx.emit(
        IncidentResolved(
            at=tx.now,
            actor=tx.actor.id,
            capacity=tx.actor.capacity,
            incident_id=incident,
            instance_id=str(instance.id) if instance else None,
            element_id=element_id,
        )
    )
    return True


def resolve_job_incidents(tx: Transaction, instance: LockedInstance, job_id: int, *, is_retry: bool = False) -> None:
    """Close the incidents of one job."""
    if instance.incidents == 0:
        return
    for row in tx.connection.execute(_OPEN_INCIDENTS, {"run": instance.id}).all():
        if row.job_id == job_id:
            resolve_incident(tx, instance, row.id, row.element_id, is_retry=is_retry)


def resolve_incidents_of_closed_jobs(tx: Transaction, instance: LockedInstance) -> None:
    """Resolve the incidents of an instance's jobs that are done or cancelled."""
    if instance.incidents == 0:
        return
    for row in tx.connection.execute(_OPEN_INCIDENTS, {"run": instance.id}).all():
        if row.job_id is not None and row.job_state in (JobState.DONE, JobState.CANCELLED):
            resolve_incident(tx, instance, row.id, row.element_id)
