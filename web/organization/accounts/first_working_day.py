"""From which day on there is work for somebody who has no position yet, and in which one."""

from __future__ import annotations

from collections.abc import Sequence

from web.core.composition import Reading, directory
from web.core.users.current_user import Capacity, Coming
from workflows.organization.directory.staff import next_holding


def coming_of(read: Reading, person_id: str, capacities: Sequence[Capacity]) -> Coming | None:
    """Return what somebody begins with on a later day; none for who has a position today, or will have none."""
    holding = None if capacities else next_holding(read.session, person_id, read.now)
    if holding is None:
        return None
    return Coming(directory().group_title(read.session, holding.position), holding.valid_from)
