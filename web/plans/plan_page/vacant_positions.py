"""Whom to ask when a plan waits for a position that nobody is in."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from web.core.composition import Reading, directory
from web.plans.plan_page.status import Wait
from workflows.organization.authority import appointing
from workflows.organization.positions.capacities import filled, holders_of_any
from workflows.organization.roles import ADMIN

_NAMED: Final = 4


@dataclass(frozen=True, slots=True)
class Vacant:
    """Positions that are waited for in vain, and some who can fill them: heads first, then administrators."""

    positions: frozenset[str]
    ask: tuple[str, ...]
    own: str  # the position in which the reader can fill them; then nobody needs to be asked


def vacant_in(read: Reading, waits: Iterable[Wait], reader: str) -> Vacant | None:
    """Return what is vacant of all that a plan waits for; None where nothing is."""
    awaited = {group for wait in waits for group in wait.groups}
    vacant = frozenset(awaited - filled(read.session, awaited, read.now)) if awaited else frozenset()
    if not vacant:
        return None
    heads = set.intersection(*(set(appointing(position)) for position in vacant))
    found = holders_of_any(read.session, {ADMIN, *heads}, read.now)
    named = sorted(found, key=lambda one: (one.position == ADMIN, one.position, one.name))[:_NAMED]
    title = directory().capacity_title
    own = next((title(read.session, one.capacity) for one in found if one.person == reader), "")
    return Vacant(vacant, tuple(f"{one.name} ({title(read.session, one.capacity)})" for one in named), own)
