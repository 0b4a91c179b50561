"""Work that somebody has in another of their positions: the inbox shows that of the present one."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from engine import Task
from web.core.composition import Reading
from web.core.permissions.visibility import count_work
from web.core.users.current_user import Capacity, SignedIn
from workflows.processes.claiming import can_work_on


@dataclass(frozen=True, slots=True)
class Elsewhere:
    """Another position of a person, with how many tasks wait there, taken or not."""

    capacity: Capacity
    count: int


def work_elsewhere(read: Reading, user: SignedIn) -> Sequence[Elsewhere]:
    """Return the other positions of a person in which something waits."""
    found = []
    for capacity in user.capacities:
        if user.capacity is None or capacity.id == user.capacity.id:
            continue
        count = count_work(read, user.person_id, capacity)
        if count:
            found.append(Elsewhere(capacity, count))
    return found


def position_for(read: Reading, user: SignedIn, task: Task | None) -> Capacity | None:
    """Return the position to which a person must switch to do a task, if they need and have one."""
    others = [one for one in user.capacities if one != user.capacity]
    if task is None or not others or can_work_on(read, task, user.actor):
        return None
    return next((one for one in others if can_work_on(read, task, replace(user, capacity=one).actor)), None)
