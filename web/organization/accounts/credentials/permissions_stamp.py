"""Hashes a person's capacities so that sessions end when they change, and decides who needs a second factor.

A capacity is a position that the person holds, or in which an acting order lets them work.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from typing import Final

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.workflows.organization.authority import administers

EVERYBODY: Final = "*"


def compute_permissions_stamp(capacities: Sequence[Capacity], settings: Settings) -> str:
    """Return a hash of all capacities and of whether they require a second factor.

    A session stores this stamp when it begins. The stamp changes when an appointment or acting order begins, ends or is
    withdrawn, whichever process recorded that. It also changes with the two-factor setting.
    """
    facts = sorted(capacity.id for capacity in capacities)
    facts.append("second factor" if needs_second_factor(capacities, settings) else "")
    return hashlib.sha256("\n".join(facts).encode()).hexdigest()


def default_capacity_of(capacities: Sequence[Capacity]) -> Capacity | None:
    """Return the capacity of a user who has chosen none: administrator if they are one, or else their first."""
    return next((capacity for capacity in capacities if administers(capacity.groups)), next(iter(capacities), None))


def needs_second_factor(capacities: Sequence[Capacity], settings: Settings) -> bool:
    """Return whether one of these capacities requires a second factor. Outside the demo, an administrator's does."""
    if not settings.demo and any(administers(capacity.groups) for capacity in capacities):
        return True
    required_for = settings.second_factor_roles
    if EVERYBODY in required_for:
        return True
    return any(capacity.role in required_for or not required_for.isdisjoint(capacity.groups) for capacity in capacities)
