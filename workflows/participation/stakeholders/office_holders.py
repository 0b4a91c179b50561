"""Finds the people in the staff and stakeholder registers who can hold a seat or chair a meeting."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from dataclasses import dataclass
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.positions.titles import position_titles
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, group, split_group
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders, provinces_of

REPRESENTATIVE: Final = "ผู้แทน"
_PROVINCE_ROLES: Final = ("governor", "deputy_governor", "province_office_head", "province_committee")
_CLUSTER_ROLES: Final = ("cluster_head", "cluster_committee")
_OFFICE_ROLES: Final = tuple(role.code for role in ROLES.values() if role.level in IN_PROVINCES)


@dataclass(frozen=True, slots=True)
class Post:
    """A staff position or an organisation's representative, with the names that the registers have for it."""

    code: str  # of the position or the organisation
    title: str
    short_title: str
    names: tuple[str, ...]
    is_ex_officio: bool = False  # One person holds it at a time.


def posts_at(session: Session, unit: str, at: dt.datetime) -> list[Post]:
    """Return the posts of a province or cluster, with its head first. Acting officials do not count as holders."""
    positions = [group(role, unit) for role in _CLUSTER_ROLES if unit in clusters()]
    positions += [group(role, province) for province in provinces_of(session, unit, at) for role in _PROVINCE_ROLES]
    offices = list_stakeholders(session, unit, at)
    office_by_position = {group(role, office.code): office.code for office in offices for role in _OFFICE_ROLES}
    names: defaultdict[str, list[str]] = defaultdict(list)
    for holder in holders_of_any(session, [*positions, *office_by_position], at):
        # A holder with an `order` is only acting in the position.
        if holder.order is None:
            names[office_by_position.get(holder.position, holder.position)].append(holder.name)
    posts = []
    for position, title in position_titles(session, positions).items():
        role, position_unit = split_group(position)
        short_title = ROLES[role].name_th if position_unit == unit else title
        posts.append(Post(position, title, short_title, tuple(names[position]), ROLES[role].has_single_holder))
    for office in offices:
        people = (office.contact,) if office.contact else tuple(names[office.code])
        posts.append(Post(office.code, REPRESENTATIVE + office.name, office.name, people))
    return posts
