"""Finds the positions that supervise a task, or may give it more time, within its own body.

A body is a province with all its offices, a cluster, or one regional or national organisation.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.places.geography import clusters, province_of
from saanphaen.workflows.organization.positions.capacities import capacities_of_any
from saanphaen.workflows.organization.roles import group, is_custom_role, office_manager_of, split_group, superiors_of

BODY_HEADS: Final = frozenset({"governor", "cluster_head"})


def is_local(position: str) -> bool:
    """Return whether a position belongs to a province or a cluster."""
    unit = split_group(position)[1]
    return province_of(unit) is not None or unit in clusters()


def is_outside_office(position: str) -> bool:
    """Return whether a position is in a province but outside the provincial office, as an agency's is."""
    unit = split_group(position)[1]
    return province_of(unit) not in {None, unit}


def body_of(position: str) -> str:
    """Return the code of a position's province or cluster, or the main position of its higher organisation."""
    role, unit = split_group(position)
    if is_local(position):
        return province_of(unit) or unit
    return superiors_of(position)[:2][-1] if is_custom_role(role) else position


def responsible_positions(session: Session, task: Task, at: dt.datetime) -> tuple[str, ...]:
    """Return the positions to which a task is offered, or else the first position of each person whom it names."""
    if task.candidate_groups:
        return task.candidate_groups
    return first_positions_of(session, [task.assignee] if task.assignee else task.candidate_users, at)


def first_positions_of(session: Session, people: Collection[str], at: dt.datetime) -> tuple[str, ...]:
    """Return the first position of each person who has one."""
    first_positions = {holder.person: holder.position for holder in reversed(capacities_of_any(session, people, at))}
    return tuple(first_positions.values())


def supervisors_of(positions: Collection[str]) -> frozenset[str]:
    """Return the superiors of positions within their own bodies. Deputies supervise what the governor does."""
    supervisors = set()
    for position in positions:
        body = body_of(position)
        above = {superior for superior in superiors_of(position)[1:] if body_of(superior) == body}
        if group("governor", body) in above:
            above.add(group("deputy_governor", body))
            if is_outside_office(position):
                above.add(group("province_office_head", body))
        supervisors |= above - {position}
    return frozenset(supervisors)


def planners_for(positions: Collection[str]) -> frozenset[str]:
    """Return the provincial planners who give work to those of the positions that are in other offices."""
    return frozenset(
        group("province_strategy", body_of(position)) for position in positions if is_outside_office(position)
    )


def time_granters_of(positions: Collection[str]) -> frozenset[str]:
    """Return the positions that can give more time for the work of these positions without an official order."""
    local = [position for position in positions if is_local(position)]
    managers = (office_manager_of(position) for position in local if split_group(position)[0] in BODY_HEADS)
    return supervisors_of(local) | planners_for(local) | {manager for manager in managers if manager}
