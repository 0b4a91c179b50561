"""Detects whether a plan's process, or a process that it called, has stopped and needs an administrator."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Incident, Instance, InstanceState, JobState, UnitOfWork

_WAITING_TOKEN_KINDS: Final = frozenset({"user_task", "timer", "job", "message", "signal", "child", "condition"})


@dataclass(frozen=True, slots=True)
class StuckInstance:
    """The step at which a plan is stuck. `incident` is None if it was closed without fixing the cause."""

    instance: Instance
    element_id: str
    incident: Incident | None = None


def find_stuck_instance(read: UnitOfWork, plan_key: str, *, has_tasks: bool) -> StuckInstance | None:
    """Return where a plan is stuck, or None. For a plan with open tasks, only an open incident counts."""
    instances = read.instances.find(business_key=plan_key, state=InstanceState.ACTIVE, with_incident=has_tasks)
    for instance in (candidate for candidate in instances if candidate.has_incident):
        for incident in read.incidents.find(instance_id=instance.id, limit=1):
            return StuckInstance(instance, incident.element_id or "", incident)
    for instance in instances:
        if any(job.state is JobState.FAILED for job in read.jobs.find(instance_id=instance.id, troubled=True)):
            tokens = read.instances.tokens(instance.id)
            if tokens and _WAITING_TOKEN_KINDS.isdisjoint(token.kind for token in tokens):
                return StuckInstance(instance, tokens[-1].element_id)
    return None
