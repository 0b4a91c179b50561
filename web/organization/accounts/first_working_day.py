"""Finds the first position and start date of a person who holds no position yet."""

from __future__ import annotations

from collections.abc import Sequence

from web.core.composition import Reading, directory
from web.core.users.current_user import Capacity, Coming
from workflows.organization.directory.staff import next_holding


def coming_of(read: Reading, person_id: str, capacities: Sequence[Capacity]) -> Coming | None:
    """Return a person's future position and its start, or None if they hold a position today or will get none."""
    appointment = None if capacities else next_holding(read.session, person_id, read.now)
    if appointment is None:
        return None
    return Coming(directory().group_title(read.session, appointment.position), appointment.valid_from)
