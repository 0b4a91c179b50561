"""Finds the position in which a person with several positions can do a task.

A `Capacity` is one of a user's positions. They work in one at a time (`user.capacity`) and can switch.
"""

from __future__ import annotations

from dataclasses import replace

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import requests_to_confirm
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.processes.claiming import can_work_on


def offered_position(user: SignedIn, task: Task) -> Capacity | None:
    """Return the other position to which a task is offered, or None if the current position will do."""
    if task.is_offered_to(user.person_id, user.actor.groups):
        return None
    return next((capacity for capacity in user.capacities if task.is_offered_to(user.person_id, capacity.groups)), None)


def administrator_position(user: SignedIn) -> Capacity | None:
    """Return the position to which a person must switch to approve changes, if they need and have one."""
    if administers(user.actor.groups):
        return None
    return next((capacity for capacity in user.capacities if administers(capacity.groups)), None)


def confirmations_for(read: Reading, user: SignedIn) -> list[tuple[ApprovalRequest, Capacity | None]]:
    """Return the records that a person can confirm, each with the position to switch to, if any."""
    confirmations: dict[int, tuple[ApprovalRequest, Capacity | None]] = {
        request.id: (request, None) for request in requests_to_confirm(read.session, user.actor)
    }
    for capacity in user.capacities:
        if capacity != user.capacity:
            for request in requests_to_confirm(read.session, replace(user, capacity=capacity).actor):
                confirmations.setdefault(request.id, (request, capacity))
    return list(confirmations.values())


def position_for(read: Reading, user: SignedIn, task: Task | None) -> Capacity | None:
    """Return the position to which a person must switch to do a task, if they need and have one."""
    others = [capacity for capacity in user.capacities if capacity != user.capacity]
    if task is None or not others or can_work_on(read, task, user.actor):
        return None
    return next(
        (capacity for capacity in others if can_work_on(read, task, replace(user, capacity=capacity).actor)), None
    )
