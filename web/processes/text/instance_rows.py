"""Pairs the instances in a list with the plan or cycle that each is about."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Instance
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.request_results import RequestStatus, request_status
from saanphaen.workflows.processes.requests.listing import requests_of

INSTANCES_PER_PAGE: Final = 25


@dataclass(frozen=True, slots=True)
class InstanceRow:
    """An instance with its subject."""

    instance: Instance
    subject: TaskSubject | None
    result: RequestStatus | None = None  # For a request that has ended.


def build_instance_rows(read: Reading, instances: Sequence[Instance]) -> list[InstanceRow]:
    """Return the instances with their subjects, which are loaded together."""
    keys = [instance.business_key for instance in instances if instance.business_key]
    subjects = composition().panels.subjects(read, keys)
    results = request_results(read, instances)
    return [
        InstanceRow(instance, subjects.get(instance.business_key or ""), results.get(instance.id))
        for instance in instances
    ]


def request_results(read: Reading, instances: Sequence[Instance]) -> dict[str, RequestStatus]:
    """Return the results of those instances that are requests and have ended, by ID."""
    ended = [instance for instance in instances if instance.ended_at and instance.parent_id is None]
    return {instance_id: request_status(listed.state) for instance_id, listed in requests_of(read, ended).items()}
