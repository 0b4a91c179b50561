"""Finds the people to contact when a plan is waiting for a vacant position."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.plans.plan_page.status import Wait
from saanphaen.workflows.organization.authority import appointing_positions
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions, holders_of_any
from saanphaen.workflows.organization.roles import ADMIN

_MAX_CONTACTS_SHOWN: Final = 4


@dataclass(frozen=True, slots=True)
class VacancyNotice:
    """The vacant positions that a plan is waiting for, and some people who can fill them.

    `contacts` lists heads first, then administrators.
    """

    positions: frozenset[str]
    contacts: tuple[str, ...]
    user_position: str  # The user's own position, if it lets them fill the vacancies without asking anybody.


def build_vacancy_notice(read: Reading, waits: Iterable[Wait], person_id: str) -> VacancyNotice | None:
    """Return the notice about the vacant positions that a plan is waiting for, or None if there are none."""
    awaited = {group for wait in waits for group in wait.groups}
    vacant = frozenset(awaited - filter_filled_positions(read.session, awaited, read.now)) if awaited else frozenset()
    if not vacant:
        return None
    heads = set.intersection(*(set(appointing_positions(position)) for position in vacant))
    appointers = holders_of_any(read.session, {ADMIN, *heads}, read.now)
    contacts = sorted(appointers, key=lambda holder: (holder.position == ADMIN, holder.position, holder.name))[
        :_MAX_CONTACTS_SHOWN
    ]
    title = directory().capacity_title
    user_capacity = next(
        (title(read.session, holder.capacity) for holder in appointers if holder.person == person_id), ""
    )
    return VacancyNotice(
        vacant, tuple(f"{holder.name} ({title(read.session, holder.capacity)})" for holder in contacts), user_capacity
    )
