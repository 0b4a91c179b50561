"""Finds the first position and start date of a person who holds no position yet."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.users.current_user import Capacity, UpcomingPosition
from saanphaen.workflows.organization.directory.staff import next_appointment_of


def upcoming_position_of(read: Reading, person_id: str, capacities: Sequence[Capacity]) -> UpcomingPosition | None:
    """Return a person's future position and its start, or None if they hold a position today or will get none."""
    appointment = None if capacities else next_appointment_of(read.session, person_id, read.now)
    if appointment is None:
        return None
    return UpcomingPosition(directory().group_title(read.session, appointment.position), appointment.valid_from)
