"""Tells whether a plan's process, or a process that it called, has stopped and needs an administrator."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from engine import Incident, Instance, InstanceState, JobState, UnitOfWork

_WAITS: Final = frozenset({"user_task", "timer", "job", "message", "signal", "child", "condition"})


@dataclass(frozen=True, slots=True)
class StuckRun:
    """Where a plan is stuck. There is no incident if an administrator closed it without fixing the cause."""

    instance: Instance
    element_id: str
    incident: Incident | None = None


def stuck_run(read: UnitOfWork, plan_key: str, *, has_tasks: bool) -> StuckRun | None:
    """Return where a plan is stuck, or None. For a plan with open tasks, only an open incident counts."""
    runs = read.instances.find(business_key=plan_key, state=InstanceState.ACTIVE, with_incident=has_tasks)
    for run in (one for one in runs if one.has_incident):
        for incident in read.incidents.find(instance_id=run.id, limit=1):
            return StuckRun(run, incident.element_id or "", incident)
    for run in runs:
        if any(job.state is JobState.FAILED for job in read.jobs.find(instance_id=run.id, troubled=True)):
            tokens = read.instances.tokens(run.id)
            if tokens and _WAITS.isdisjoint(token.kind for token in tokens):
                return StuckRun(run, tokens[-1].element_id)
    return None
