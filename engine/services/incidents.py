"""Lists incidents, retries their jobs after a repair, and resolves them.

A job is automatic work. An external job is fetched by a separate worker program, and the engine runs all others itself.
A job's `wait_id` and `part` locate the waiting step in the instance's saved state.
"""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy import bindparam, func, or_, select, update

from saanphaen.engine.errors import IncidentNotFound, IncidentStopsInstance, InstanceNotFound, StateConflict
from saanphaen.engine.execution.incidents import open_incident, resolve_incident
from saanphaen.engine.execution.jobs import RETRY_VALUES, insert_immediate_job
from saanphaen.engine.execution.rows import AnyRow, incident_view, instance_view
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.stepper import attempts_at
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.index_hints import exists_per_row
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.services.unclaimed_jobs import NO_WORKER
from saanphaen.engine.states import IncidentState, JobKind, JobState
from saanphaen.engine.store import DefinitionRow, IncidentRow, InstanceRow, JobRow
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.views import Incident

_INCIDENT: Final = IncidentRow.__table__.c
_JOB: Final = JobRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_FIND: Final = select(IncidentRow.__table__).where(_INCIDENT.id == bindparam("key"))
_SELECT_JOB_WAIT_ID: Final = select(_JOB.wait_id).where(
    _JOB.id == bindparam("key"), _JOB.kind.in_([JobKind.EXTERNAL, JobKind.CONTINUE])
)
_SELECT_AWAITED_JOB: Final = select(_JOB.id).where(_JOB.id == bindparam("key"), _JOB.instance_id.is_not(None), OPEN_JOB)
_SELECT_FAILED_JOB_RETRIES: Final = select(_JOB.retries).where(
    _JOB.id == bindparam("key"), _JOB.state == JobState.FAILED
)
# An external job can have an incident while it is still available to workers, either because no worker has fetched it
# or because a variable was corrected.
_RETRY: Final = (
    update(JobRow)
    .where(_JOB.id == bindparam("key"), OPEN_JOB, or_(_JOB.state == JobState.FAILED, _JOB.kind == JobKind.EXTERNAL))
    .values(RETRY_VALUES)
    .returning(_JOB.id, _JOB.kind, _JOB.type, _JOB.element_id, _JOB.wait_id, _JOB.part)
)


class Incidents:
    """Read, retry and resolve incidents, which are process failures that need an administrator."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def get(self, incident_id: int) -> Incident:
        """Return the incident with this ID.

        Raises:
            IncidentNotFound: The incident does not exist.
        """
        return incident_view(self._load_row(incident_id))

    def find(
        self,
        *,
        instance_id: str | None = None,
        process_id: str | None = None,
        state: IncidentState | None = IncidentState.OPEN,
        limit: int = 100,
        after: int | None = None,
    ) -> list[Incident]:
        """List incidents, newest first. Pass `state=None` to include resolved incidents."""
        statement = (
            select(IncidentRow.__table__).order_by(_INCIDENT.id.desc()).limit(bounded_page_size(self._tx, limit))
        )
        if state is not None:
            statement = statement.where(_INCIDENT.state == str(state))
        if instance_id is not None:
            statement = statement.where(_INCIDENT.instance_id == parse_id(instance_id, IncidentNotFound))
        if process_id is not None:
            definition = DefinitionRow.__table__.c
            of_process = select(_INSTANCE.id).where(
                _INSTANCE.id == _INCIDENT.instance_id,
                _INSTANCE.definition_id.in_(select(definition.id).where(definition.key == process_id)),
            )
            statement = statement.where(exists_per_row(of_process))
        if after is not None:
            statement = statement.where(_INCIDENT.id < after)
        return [incident_view(row) for row in self._tx.connection.execute(statement).mappings()]

    def count(self) -> int:
        """Return the number of open incidents."""
        statement = (
            select(func.count()).select_from(IncidentRow.__table__).where(_INCIDENT.state == str(IncidentState.OPEN))
        )
        return self._tx.connection.execute(statement).scalar_one()

    def open(self, instance_id: str, *, code: str, message: str, element_id: str | None = None) -> Incident:
        """Open an incident for a fault that the application has found. The caller must check permissions first.

        The incident has no job and does not stop the instance. Close it with `resolve`.

        Raises:
            InstanceNotFound: The instance does not exist.
        """
        instance = lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))
        incident_id = open_incident(self._tx, instance, job_id=None, element_id=element_id, code=code, message=message)
        instance.save()
        self._tx.dispatch()
        return self.get(incident_id)

    def retry(self, incident_id: int) -> Incident:
        """Resolve an incident and retry its failed job with the original attempts, or those from `set_retries`.

        If this engine has a handler for an external job's type, the handler runs it. Without a handler, a `no_worker`
        incident stays open until a worker fetches the job.

        Raises:
            IncidentNotFound: The incident does not exist.
            StateConflict: The incident is already resolved, or has no job to retry; use `resolve` for the latter.
            NotAuthorized: The actor lacks permission.
        """
        instance, row = self._lock(incident_id, "retry_incident")
        wait_id = self._tx.connection.execute(_SELECT_JOB_WAIT_ID, {"key": row["job_id"]}).scalar()
        attempts = (
            self._tx.config.job_retries if instance is None or wait_id is None else attempts_at(instance, wait_id)
        )
        attempts = self._tx.connection.execute(_SELECT_FAILED_JOB_RETRIES, {"key": row["job_id"]}).scalar() or attempts
        values = {"key": row["job_id"], "at": self._tx.now, "left": attempts}
        job = self._tx.connection.execute(_RETRY, values).first() if row["job_id"] else None
        if job is None:
            raise StateConflict(
                "Expected an incident with a failed job, but there is nothing to try again; resolve it instead.",
                incident_id=incident_id,
            )
        if job.kind != JobKind.EXTERNAL:
            self._tx.immediate_job_ids.append(job.id)
        elif instance is not None and self._should_restart_step(instance, job, row["code"]):
            position = {"element_id": job.element_id, "wait_id": job.wait_id, "part": job.part}
            job_fields = {
                "instance_id": instance.id,
                "definition_id": instance.definition_id,
                # "anew" makes the job restart the step.
                "payload": {"anew": True},
            }
            insert_immediate_job(self._tx, JobKind.CONTINUE, **position, **job_fields, retries=attempts)
        elif row["code"] == NO_WORKER:
            return incident_view(row)
        return self._close(instance, row, is_retry=True)

    def _should_restart_step(self, instance: LockedInstance, job: AnyRow, code: str) -> bool:
        """Return whether to restart the step instead of only offering its job again.

        A restart helps if this engine has a handler for the job, or if no worker fetched a job whose type is a FEEL
        expression.
        """
        work = instance.deployed.process.elements[job.element_id].work
        return job.type in self._tx.ports.handlers or (code == NO_WORKER and work is not None and work.type.is_feel)

    def stops_instance(self, incident: Incident) -> bool:
        """Return whether an instance waits for the incident's job, so that `resolve` refuses the incident."""
        return self._tx.connection.execute(_SELECT_AWAITED_JOB, {"key": incident.job_id}).first() is not None

    def resolve(self, incident_id: int) -> Incident:
        """Close an incident that stops no instance, such as that of an uncaught error or a failed start event.

        Raises:
            IncidentNotFound: The incident does not exist.
            IncidentStopsInstance: The instance waits for the incident's job, so retry, repair or cancel.
            StateConflict: The incident is already resolved.
            NotAuthorized: The actor lacks permission.
        """
        instance, row = self._lock(incident_id, "resolve_incident")
        if self.stops_instance(incident_view(row)):
            raise IncidentStopsInstance(incident_id=incident_id)
        return self._close(instance, row)

    def _lock(self, incident_id: int, action: str) -> tuple[LockedInstance | None, dict[str, Any]]:
        """Lock the incident's instance, check permission and that the incident is open, and return both."""
        row = self._load_row(incident_id)
        instance = lock_instance(self._tx, row["instance_id"]) if row["instance_id"] is not None else None
        row = self._load_row(incident_id)
        instance_snapshot = None
        if instance is not None:
            instance_row = (
                self._tx.connection.execute(select(InstanceRow.__table__).where(_INSTANCE.id == instance.id))
                .mappings()
                .one()
            )
            instance_snapshot = instance_view(instance_row, instance.deployed.definition)
        check_permission(self._tx, action, instance_snapshot)
        if row["state"] != IncidentState.OPEN:
            raise StateConflict(
                "Expected an open incident, but it is resolved.", incident_id=incident_id, by=row["resolved_by"]
            )
        return instance, row

    def _close(self, instance: LockedInstance | None, row: dict[str, Any], *, is_retry: bool = False) -> Incident:
        resolve_incident(self._tx, instance, row["id"], row["element_id"], is_retry=is_retry)
        if instance is not None:
            instance.save()
        self._tx.dispatch()
        return self.get(row["id"])

    def _load_row(self, incident_id: int) -> dict[str, Any]:
        key = parse_id(incident_id, IncidentNotFound)
        row = self._tx.connection.execute(_FIND, {"key": key}).mappings().first()
        if row is None:
            raise IncidentNotFound(incident_id=incident_id)
        return dict(row)
