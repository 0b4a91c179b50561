"""The engine's public methods. Each is one unit of work, documented in full at the service it calls."""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import BinaryIO, Final

from saanphaen.engine.arguments import checks_arguments
from saanphaen.engine.audit.anchor_series import AnchorSeries
from saanphaen.engine.audit.anchors import SignedAnchor
from saanphaen.engine.audit.keys import SigningKey
from saanphaen.engine.audit.verification import Progress
from saanphaen.engine.ports import SYSTEM, Actor
from saanphaen.engine.process_engine.files import read_files
from saanphaen.engine.process_engine.migration_verbs import MigrationVerbs
from saanphaen.engine.process_engine.purge_verbs import PurgeVerbs
from saanphaen.engine.process_engine.repair_verbs import RepairVerbs
from saanphaen.engine.services.task_lists import TaskFilter
from saanphaen.engine.states import IncidentState, InstanceState, TaskState
from saanphaen.engine.views import (
    AdHocChoice,
    AuditReport,
    Deployment,
    HistoryEntry,
    Incident,
    Instance,
    Job,
    Message,
    Task,
    Token,
)

_ANCHOR_PAGE_SIZE: Final = 20


@checks_arguments
class Verbs(MigrationVerbs, PurgeVerbs, RepairVerbs):
    """The `ProcessEngine` methods that each perform one operation."""

    # -- deployments ------------------------------------------------------------------------------------------------

    def deploy(
        self,
        files: str | Path | Iterable[str | Path] | Mapping[str, bytes],
        *,
        actor: Actor | str = SYSTEM,
        note: str = "",
        version_tag: str | None = None,
    ) -> Deployment:
        """Validate and deploy BPMN, DMN and form files. Each changed process or decision gets a new version.

        `files` is a file path, a folder path, a list of paths, or a mapping from file names to bytes. To deploy XML
        that you hold as text, pass `{"order.bpmn": text.encode()}`.

        Raises:
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
        """
        contents = read_files(files, self._database.config.max_file_bytes)
        return self._run_command(
            actor, lambda uow: uow.deployments.deploy(contents, note=note, version_tag=version_tag)
        )

    # -- instances --------------------------------------------------------------------------------------------------

    def start(
        self,
        process_id: str,
        variables: Mapping[str, object] | None = None,
        business_key: str | None = None,
        *,
        version: int | None = None,
        version_tag: str | None = None,
        start_event: str | None = None,
        actor: Actor | str = SYSTEM,
        idempotency_key: str | None = None,
    ) -> Instance:
        """Start a process instance and run it until it waits or ends. See :meth:`.Instances.start`."""
        return self._advance_instance(
            actor,
            lambda uow: uow.instances.start(
                process_id,
                variables,
                business_key,
                version=version,
                version_tag=version_tag,
                start_event=start_event,
                idempotency_key=idempotency_key,
            ),
        )

    def cancel(self, instance_id: str, *, reason: str, actor: Actor | str = SYSTEM) -> Instance:
        """Cancel an instance and the instances that it called. See :meth:`.Instances.cancel`."""
        return self._run_command(actor, lambda uow: uow.instances.cancel(instance_id, reason=reason))

    def suspend(self, instance_id: str, *, reason: str = "", actor: Actor | str = SYSTEM) -> Instance:
        """Suspend an instance and the instances that it called. See :meth:`.Instances.suspend`."""
        return self._run_command(actor, lambda uow: uow.instances.suspend(instance_id, reason=reason))

    def resume(self, instance_id: str, *, actor: Actor | str = SYSTEM) -> Instance:
        """Resume a suspended instance. See :meth:`.Instances.resume`."""
        return self._run_command(actor, lambda uow: uow.instances.resume(instance_id))

    def set_variables(
        self, instance_id: str, variables: Mapping[str, object], *, reason: str = "", actor: Actor | str = SYSTEM
    ) -> Instance:
        """Correct an instance's variables and retry its failed steps. See :meth:`.Instances.set_variables`."""
        return self._advance_instance(
            actor, lambda uow: uow.instances.set_variables(instance_id, variables, reason=reason)
        )

    def instance(self, instance_id: str) -> Instance:
        """Return a process instance with its process-level variables, or raise `InstanceNotFound`."""
        return self._read(lambda uow: uow.instances.get(instance_id))

    def instances(
        self,
        *,
        process_id: str | None = None,
        version: int | None = None,
        business_key: str | None = None,
        state: InstanceState | str | None = None,
        parent_id: str | None = None,
        root_id: str | None = None,
        limit: int = 100,
        after: str | None = None,
    ) -> list[Instance]:
        """List the matching process instances, newest first. Running instances are listed without variables."""
        return self._read(
            lambda uow: uow.instances.find(
                process_id=process_id,
                version=version,
                business_key=business_key,
                state=state,
                parent_id=parent_id,
                root_id=root_id,
                limit=limit,
                after=after,
            )
        )

    def activate(
        self, instance_id: str, ad_hoc: str, elements: Sequence[str], *, actor: Actor | str = SYSTEM
    ) -> Instance:
        """Start activities in an ad-hoc sub-process. See :meth:`.OptionalWork.activate`."""
        return self._advance_instance(actor, lambda uow: uow.optional_work.activate(instance_id, ad_hoc, elements))

    def conclude(self, instance_id: str, ad_hoc: str, *, actor: Actor | str = SYSTEM) -> Instance:
        """Complete an ad-hoc sub-process manually. See :meth:`.OptionalWork.conclude`."""
        return self._advance_instance(actor, lambda uow: uow.optional_work.conclude(instance_id, ad_hoc))

    def choices(self, instance_id: str) -> list[AdHocChoice]:
        """Return an instance's active ad-hoc sub-processes and the activities that can be started in each."""
        return self._read(lambda uow: uow.optional_work.choices(instance_id))

    def tokens(self, instance_id: str) -> list[Token]:
        """Return an instance's tokens, which mark its current positions in the diagram."""
        return self._read(lambda uow: uow.instances.tokens(instance_id))

    def variables(self, instance_id: str) -> Mapping[str, object]:
        """Return an instance's process-level variables, or their final values if it has ended."""
        return self._read(lambda uow: uow.instances.variables(instance_id))

    # -- tasks ------------------------------------------------------------------------------------------------------

    def tasks(
        self,
        *,
        instance_id: str | None = None,
        business_key: str | None = None,
        assignee: str | None = None,
        candidate_groups: Iterable[str] | None = None,
        actor: Actor | str | None = None,
        state: TaskState | str | None = None,
        process_id: str | None = None,
        element_id: str | None = None,
        order: str = "created",
        limit: int = 100,
        after: str | Task | None = None,
    ) -> list[Task]:
        """List user tasks without their variables. Only open tasks are listed unless `state` is given.

        `actor` selects the tasks that a person is assigned to or can claim. `order` is `created` (oldest first), `due`
        (earliest due date first) or `ended` (most recently ended first).
        """
        task_filter = TaskFilter(
            instance_id=instance_id,
            business_key=business_key,
            assignee=assignee,
            candidate_groups=candidate_groups,
            state=state,
            process_id=process_id,
            element_id=element_id,
            actor=None if actor is None else as_actor(actor),
        )
        return self._read(lambda uow: uow.tasks.find(task_filter, order=order, limit=limit, after=after))

    def task(self, task_id: str) -> Task:
        """Return a user task with the variables in its scope, or raise `TaskNotFound`."""
        return self._read(lambda uow: uow.tasks.get(task_id))

    def claim(self, task_id: str, actor: Actor | str) -> Task:
        """Assign an unassigned task to the actor. See :meth:`.Tasks.claim`."""
        return self._run_command(actor, lambda uow: uow.tasks.claim(task_id))

    def release(self, task_id: str, actor: Actor | str) -> Task:
        """Remove a task's assignee so that its candidates can claim it. See :meth:`.Tasks.release`."""
        return self._run_command(actor, lambda uow: uow.tasks.release(task_id))

    def assign(self, task_id: str, assignee: str, actor: Actor | str) -> Task:
        """Assign a task to a person. See :meth:`.Tasks.assign`."""
        return self._run_command(actor, lambda uow: uow.tasks.assign(task_id, assignee))

    def complete(
        self,
        task_id: str,
        variables: Mapping[str, object] | None = None,
        actor: Actor | str = SYSTEM,
        *,
        outcome: str | None = None,
        comment: str | None = None,
        idempotency_key: str | None = None,
    ) -> Task:
        """Complete a task and run its instance until it waits again or ends. See :meth:`.Tasks.complete`."""
        return self._run_command(
            actor,
            lambda uow: uow.tasks.complete(
                task_id, variables, outcome=outcome, comment=comment, idempotency_key=idempotency_key
            ),
        )

    # -- messages and signals ---------------------------------------------------------------------------------------

    def correlate(
        self,
        name: str,
        key: str,
        variables: Mapping[str, object] | None = None,
        *,
        time_to_live: dt.timedelta | None = None,
        actor: Actor | str = SYSTEM,
        message_id: str | None = None,
        idempotency_key: str | None = None,
    ) -> Message:
        """Publish a message to one receiver, matched by name and correlation key. See :meth:`.Messages.correlate`."""
        return self._run_command(
            actor,
            lambda uow: uow.messages.correlate(
                name,
                key,
                variables,
                time_to_live=time_to_live,
                message_id=message_id,
                idempotency_key=idempotency_key,
            ),
        )

    def broadcast(
        self, signal: str, variables: Mapping[str, object] | None = None, *, actor: Actor | str = SYSTEM
    ) -> int:
        """Broadcast a signal and return the number of receivers. See :meth:`.Messages.broadcast`."""
        return self._run_command(actor, lambda uow: uow.messages.broadcast(signal, variables))

    def evaluate_conditions(
        self, variables: Mapping[str, object], *, business_key: str | None = None, actor: Actor | str = SYSTEM
    ) -> list[str]:
        """Start each process whose conditional start event is true for `variables`, and return the instance IDs."""
        return self._run_command(
            actor, lambda uow: uow.messages.evaluate_conditions(variables, business_key=business_key)
        )

    # -- jobs -------------------------------------------------------------------------------------------------------

    def fetch_jobs(
        self,
        type: str,  # noqa: A002 (matches the attribute name in the diagram)
        *,
        worker: str = "worker",
        limit: int = 1,
        lock: dt.timedelta | None = None,
        actor: Actor | str = SYSTEM,
    ) -> list[Job]:
        """Lease external jobs of one type to a worker for the duration `lock`. See :meth:`.Jobs.fetch`."""
        return self._run_command(actor, lambda uow: uow.jobs.fetch(type, worker=worker, limit=limit, lock=lock))

    def finish_job(
        self,
        job_id: int,
        variables: Mapping[str, object] | None = None,
        *,
        worker: str = "worker",
        actor: Actor | str = SYSTEM,
    ) -> Job:
        """Complete a leased external job with its result variables. See :meth:`.Jobs.finish`."""
        return self._run_command(actor, lambda uow: uow.jobs.finish(job_id, variables, worker=worker))

    def fail_job(
        self,
        job_id: int,
        error: str,
        *,
        retries: int | None = None,
        back_off: dt.timedelta | None = None,
        worker: str = "worker",
        actor: Actor | str = SYSTEM,
    ) -> Job:
        """Report that an attempt at a leased external job failed. See :meth:`.Jobs.fail`."""
        return self._run_command(
            actor, lambda uow: uow.jobs.fail(job_id, error, retries=retries, back_off=back_off, worker=worker)
        )

    def throw_error(
        self,
        job_id: int,
        code: str,
        message: str = "",
        variables: Mapping[str, object] | None = None,
        *,
        worker: str = "worker",
        actor: Actor | str = SYSTEM,
    ) -> Job:
        """End a leased external job with a BPMN error. See :meth:`.Jobs.throw_error`."""
        return self._run_command(
            actor, lambda uow: uow.jobs.throw_error(job_id, code, message, variables, worker=worker)
        )

    # -- incidents, history -----------------------------------------------------------------------------------------

    def incidents(
        self,
        *,
        instance_id: str | None = None,
        process_id: str | None = None,
        state: IncidentState | None = IncidentState.OPEN,
        limit: int = 100,
        after: int | None = None,
    ) -> list[Incident]:
        """List incidents, newest first. Pass `state=None` to include resolved incidents."""
        return self._read(
            lambda uow: uow.incidents.find(
                instance_id=instance_id, process_id=process_id, state=state, limit=limit, after=after
            )
        )

    def retry_incident(self, incident_id: int, actor: Actor | str = SYSTEM) -> Incident:
        """Retry the failed job of an incident after fixing its cause. See :meth:`.Incidents.retry`."""
        return self._run_command(actor, lambda uow: uow.incidents.retry(incident_id))

    def resolve_incident(self, incident_id: int, actor: Actor | str = SYSTEM) -> Incident:
        """Close an incident that stops no instance. See :meth:`.Incidents.resolve`."""
        return self._run_command(actor, lambda uow: uow.incidents.resolve(incident_id))

    def history(self, instance_id: str, *, limit: int = 1_000, after: int = 0) -> list[HistoryEntry]:
        """List an instance's audit entries, oldest first. `after` is the last `seq` of the previous page."""
        return self._read(lambda uow: uow.history.of_instance(instance_id, limit=limit, after=after))

    def verify_audit(self, progress: Progress | None = None, *, anchors: AnchorSeries | None = None) -> AuditReport:
        """Verify the hash chain of every instance's audit log, and compare it with `anchors` if they are given."""
        anchored = anchors.anchored if anchors is not None else None
        report = self._read(lambda uow: uow.history.verify(progress, anchored=anchored))
        if anchors is None:
            return report
        return dataclasses.replace(report, anchors=anchors.count, anchor_findings=tuple(anchors.findings))

    def export_history(self, file: BinaryIO, progress: Progress | None = None) -> int:
        """Write all audit entries to a binary file exactly as they were hashed, and return their number."""
        return self._read(lambda uow: uow.history.export(file, progress))

    def take_anchors(self, key: SigningKey) -> list[SignedAnchor]:
        """Sign, store and return anchors (checkpoints) for the audit chains that changed since the last anchor."""
        new_anchors: list[SignedAnchor] = []
        while (signed := self._run_command(SYSTEM, lambda uow: uow.anchors.take(key))) is not None:
            new_anchors.append(signed)
            if signed.anchor.complete:
                break
        return new_anchors

    def anchors(self) -> Iterator[SignedAnchor]:
        """Iterate over all stored audit anchors in sequence order."""
        after = 0
        while page := self._read(lambda uow: uow.anchors.find(after=after, limit=_ANCHOR_PAGE_SIZE)):  # noqa: B023
            yield from page
            after = page[-1].anchor.sequence


def as_actor(actor: Actor | str) -> Actor:
    """Return an `Actor`. A plain ID becomes an actor without a capacity or groups."""
    return actor if isinstance(actor, Actor) else Actor(actor)
