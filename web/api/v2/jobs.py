"""Camunda-compatible endpoints with which external workers lease jobs and report their results.

Clients send no worker name with a result, so the service account owns the lease. A tenant is an organisational unit.
The statutory processes are the shipped planning processes, whose variables are protected.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import secrets
from collections.abc import Callable, Collection
from contextlib import suppress
from typing import Final

from flask import Response

from saanphaen.engine import (
    ConcurrentUpdate,
    Instance,
    Job,
    JobKind,
    JobNotFound,
    JobNotLocked,
    JobState,
    NotAuthorized,
    UnitOfWork,
)
from saanphaen.web.api.common.authentication import caller, requires, transact_as_caller
from saanphaen.web.api.v2.aliases import to_api_id
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import MAX_MILLISECONDS, MAX_NAME, JsonBody, invalid, read_body
from saanphaen.web.api.v2.keys import KeyKind, decode_key, element_key, encode_key, key_not_found
from saanphaen.web.api.v2.responses import json_response, milliseconds, no_content
from saanphaen.web.api.v2.visibility import DEFAULT_TENANT
from saanphaen.web.api.v2.waiting import JobPollFilter, abandonment_check, deadline_after, poll
from saanphaen.web.core.composition import composition, reading
from saanphaen.workflows.administration.service_accounts.authentication import can_see_unit, units_visible_to_caller
from saanphaen.workflows.administration.service_accounts.policy import is_statutory

MAX_JOBS: Final = 100
_MAX_RETRIES: Final = 1_000_000
_MAX_MESSAGE: Final = 10_000
_TOKEN: Final = "jobLeaseToken"  # noqa: S105 - the name of a field


@blueprint.post("/jobs/activation")
@requires("jobs")
def activate_jobs() -> Response:
    """Lease jobs of one type, and wait for some if there are none."""
    body = read_body(
        "type",
        "worker",
        "timeout",
        "maxJobsToActivate",
        "fetchVariable",
        "requestTimeout",
        "tenantIds",
        "tenantFilter",
        "withLease",
    )
    wait = body.integer("requestTimeout", 0, -MAX_MILLISECONDS, MAX_MILLISECONDS)
    activation = _Activation(body)
    deadline = deadline_after(wait)
    jobs = activation.attempt()
    if not jobs and wait >= 0:
        jobs = poll(activation.job_filter, deadline, activation.attempt)
    return json_response({"jobs": jobs})


@blueprint.post("/jobs/<key>/completion")
@requires("jobs")
def complete_job(key: str) -> Response:
    """Complete a job with its result variables."""
    body = read_body("variables", _TOKEN)
    variables = body.prepared_variables()
    owner = _owner(body.text(_TOKEN))
    return _change_job(key, lambda uow, job: uow.jobs.finish(job.id, variables, worker=owner, with_variables=False))


@blueprint.post("/jobs/<key>/failure")
@requires("jobs")
def fail_job(key: str) -> Response:
    """Report a failed attempt. Without retries, it becomes an incident."""
    body = read_body("retries", "errorMessage", "retryBackOff", "variables", _TOKEN)
    variables = body.prepared_variables()
    owner = _owner(body.text(_TOKEN))
    retries = max(0, body.integer("retries", 0, -_MAX_RETRIES, _MAX_RETRIES))  # workers subtract one, even from zero
    delay = dt.timedelta(milliseconds=body.integer("retryBackOff", 0, maximum=MAX_MILLISECONDS))
    message = (body.text("errorMessage") or "The worker gave no reason.")[:_MAX_MESSAGE]
    return _change_job(
        key,
        lambda uow, job: uow.jobs.fail(
            job.id, message, retries=retries, back_off=delay, variables=variables, worker=owner
        ),
    )


@blueprint.post("/jobs/<key>/error")
@requires("jobs")
def throw_job_error(key: str) -> Response:
    """End a job with a BPMN error."""
    body = read_body("errorCode", "errorMessage", "variables", _TOKEN)
    variables = body.prepared_variables()
    owner = _owner(body.text(_TOKEN))
    code = body.required_text("errorCode")
    message = (body.text("errorMessage") or "")[:_MAX_MESSAGE]
    return _change_job(key, lambda uow, job: uow.jobs.throw_error(job.id, code, message, variables, worker=owner))


@blueprint.patch("/jobs/<key>")
@requires("jobs")
def update_job(key: str) -> Response:
    """Set the retries of a job, the time left on its lease, or both."""
    body = read_body("changeset", _TOKEN)
    changes = body.part("changeset", "retries", "timeout")
    owner = _owner(body.text(_TOKEN))
    if not changes.fields:
        raise invalid("`changeset` must contain `retries` or `timeout`.")
    retries = changes.integer("retries", 1, 1, _MAX_RETRIES)
    lease = dt.timedelta(milliseconds=changes.integer("timeout", 0, maximum=MAX_MILLISECONDS))

    def update(uow: UnitOfWork, job: Job) -> None:
        if "retries" in changes:
            uow.jobs.set_retries(job.id, retries)
        if "timeout" in changes:
            uow.jobs.extend(job.id, worker=owner, lock=lease)

    return _change_job(key, update)


class _Activation:
    """A validated request for jobs."""

    def __init__(self, body: JsonBody) -> None:
        limit = min(body.integer("maxJobsToActivate", minimum=1), MAX_JOBS)
        self.job_filter = JobPollFilter(body.required_text("type"), limit, _tenants(body), caller().processes or None)
        self._lease = dt.timedelta(milliseconds=body.integer("timeout", minimum=1, maximum=MAX_MILLISECONDS))
        self._worker = body.text("worker", MAX_NAME) or ""
        self._variable_names = frozenset(body.texts("fetchVariable"))
        self._token = secrets.token_hex(16) if body.flag("withLease") else None
        self._is_abandoned = abandonment_check()  # a client can also give up while its request is queued

    def attempt(self) -> list[dict[str, object]]:
        """Lease what is available. An idle worker only reads."""
        criteria = self.job_filter
        with composition().engine.reading(caller().actor) as read:
            available = read.jobs.is_available(
                criteria.type, tenants=criteria.tenants, process_ids=criteria.process_ids
            )
        if not available or self._is_abandoned():
            return []
        job_ids, deadline = transact_as_caller(self._lease_jobs)
        if not job_ids:
            return []
        for _attempt in range(composition().engine.config.attempts - 1):
            with suppress(ConcurrentUpdate):
                return self._read(job_ids, deadline)
        return self._read(job_ids, deadline)

    def _lease_jobs(self, uow: UnitOfWork) -> tuple[list[int], dt.datetime]:
        criteria = self.job_filter
        job_ids = uow.jobs.lease(
            criteria.type,
            worker=_owner(self._token),
            limit=criteria.limit,
            lock=self._lease,
            tenants=criteria.tenants,
            process_ids=criteria.process_ids,
        )
        return job_ids, uow.now + self._lease

    def _read(self, job_ids: list[int], deadline: dt.datetime) -> list[dict[str, object]]:
        """Load the leased jobs without the write lock. A job that has been cancelled since is left out."""
        with composition().engine.reading(caller().actor) as read:
            jobs = [job for job in read.jobs.get_many(job_ids) if job.state is JobState.LOCKED]
            instances = read.instances.get_many({str(job.instance_id) for job in jobs})
            if roots := {instance.root_id for instance in instances.values()} - instances.keys():
                instances |= read.instances.get_many(roots)
            return [self._as_json(read, job, instances, deadline) for job in jobs]

    def _as_json(
        self, uow: UnitOfWork, job: Job, instances: dict[str, Instance], deadline: dt.datetime
    ) -> dict[str, object]:
        instance = instances[str(job.instance_id)]
        variables = job.variables
        is_restricted = is_statutory(instance.process_id) or is_statutory(instances[instance.root_id].process_id)
        if is_restricted and not uow.deployments.process(instance.definition_id).elements[str(job.element_id)].inputs:
            variables = {}  # Without input mappings, the job would expose every variable of the plan.
        return {
            "jobKey": encode_key(KeyKind.JOB, job.id),
            _TOKEN: self._token,
            "type": job.type,
            "worker": self._worker,
            "retries": job.retries,
            "deadline": milliseconds(deadline),
            "variables": {
                name: value
                for name, value in variables.items()
                if not self._variable_names or name in self._variable_names
            },
            "customHeaders": job.headers,
            "elementId": job.element_id,
            "elementInstanceKey": element_key(instance.id, job.token),
            "processInstanceKey": encode_key(KeyKind.INSTANCE, instance.id),
            "rootProcessInstanceKey": encode_key(KeyKind.INSTANCE, instance.root_id),
            "businessId": instance.business_key or None,
            "processDefinitionId": to_api_id(instance.process_id),
            "processDefinitionKey": encode_key(KeyKind.DEFINITION, instance.definition_id),
            "processDefinitionVersion": instance.version,
            "tenantId": instance.tenant or DEFAULT_TENANT,
            "physicalTenantId": "default",
            "kind": "BPMN_ELEMENT",
            "listenerEventType": "UNSPECIFIED",
            "userTask": None,
            "priority": 0,
            "tags": [],
        }


def _tenants(body: JsonBody) -> Collection[str] | None:
    """Return the named units, or else all units that the account sees."""
    requested = set(body.texts("tenantIds"))
    tenant_filter = body.text("tenantFilter")
    if tenant_filter not in (None, "PROVIDED", "ASSIGNED"):
        raise invalid("`tenantFilter` must be PROVIDED or ASSIGNED.")
    with reading() as read:
        visible = units_visible_to_caller(read.session, caller())
    if visible is not None and not requested - {DEFAULT_TENANT} <= visible:
        raise NotAuthorized("`tenantIds` may name only the account's unit and the units below it.")
    return visible if tenant_filter == "ASSIGNED" or not requested or DEFAULT_TENANT in requested else requested


def _owner(lease_token: str | None) -> str:
    """Name the owner of a lease. Errors and the history show this name, so it holds only a hash of the token."""
    account = caller().actor.id
    return f"{account}/{hashlib.sha256(lease_token.encode()).hexdigest()[:24]}" if lease_token else account


def _change_job(key: str, change: Callable[[UnitOfWork, Job], object]) -> Response:
    """Change a job in one transaction. A finished job, an internal one and another unit's job are all not found."""
    job_id = decode_key(KeyKind.JOB, key)

    def change_job(uow: UnitOfWork) -> None:
        job = uow.jobs.get(job_id, with_variables=False)
        if job.kind is not JobKind.EXTERNAL or job.instance_id is None:
            raise key_not_found(KeyKind.JOB)
        if not can_see_unit(uow.session, caller(), uow.instances.get_many([job.instance_id])[job.instance_id].tenant):
            raise key_not_found(KeyKind.JOB)
        change(uow, job)

    try:
        transact_as_caller(change_job)
    except (JobNotFound, JobNotLocked) as error:
        if isinstance(error, JobNotFound) or error.facts["state"] in (JobState.DONE, JobState.CANCELLED):
            raise key_not_found(KeyKind.JOB) from error
        raise
    return no_content()
