"""Detects whether a plan's process, or a process that it called, has stopped and needs an administrator."""

from __future__ import annotations

from dataclasses import dataclass

from saanphaen.engine import Incident, Instance, InstanceState, UnitOfWork


@dataclass(frozen=True, slots=True)
class StuckInstance:
    """An instance of a plan, and the incident that has stopped it."""

    instance: Instance
    incident: Incident


def find_stuck_instance(read: UnitOfWork, plan_key: str) -> StuckInstance | None:
    """Return where a plan is stuck, or None."""
    for instance in read.instances.find(business_key=plan_key, state=InstanceState.ACTIVE, with_incident=True):
        for incident in read.incidents.find(instance_id=instance.id, limit=1):
            return StuckInstance(instance, incident)
    return None
