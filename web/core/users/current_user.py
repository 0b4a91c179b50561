"""The signed-in user, with their name, their current positions and the capacity in which they are working."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from flask_login import UserMixin

from saanphaen.engine import Actor


@dataclass(frozen=True, slots=True)
class Capacity:
    """A position in which a person may act today."""

    id: str
    role: str
    unit: str  # The unit's code.
    title: str  # The position's title, such as "Governor of Lampang".
    acting: str = ""  # For a substitute, a description of the order under which they act.
    # The candidate groups, such as `governor@TH-52`, whose tasks the person may claim.
    groups: frozenset[str] = frozenset()
    in_place: str = ""  # For a substitute, a title such as "Acting for the Governor of Lampang".
    holder: str = ""  # the person's name

    @property
    def called(self) -> str:
        """The title under which the person acts. A substitute is never shown with the holder's own title."""
        return self.in_place or self.title


@dataclass(frozen=True, slots=True)
class UpcomingPosition:
    """A position that the person will take up on a later day."""

    title: str
    start: dt.datetime


@dataclass(frozen=True)
class SignedIn(UserMixin):  # type: ignore[misc]  # Flask-Login has no types
    """The Flask-Login user object, which is created for each request."""

    token: str
    session_id: int
    account_id: int
    person_id: str
    login: str
    name: str
    capacities: tuple[Capacity, ...]
    capacity: Capacity | None
    upcoming_position: UpcomingPosition | None = None  # Set if the user has no position today, but has a future one.
    unread: int = 0  # The number of unread notifications.
    must_choose: bool = False  # Someone else set the password, so the user must change it first.
    must_enrol: bool = False  # The role requires two-factor authentication, which must be set up first.
    confirmed: bool = True  # The user authenticated recently.

    def get_id(self) -> str:
        """Return the value for the session cookie, which is the session token and never the person's ID."""
        return self.token

    @property
    def all_groups(self) -> frozenset[str]:
        """The candidate groups of all the user's capacities, regardless of the active one."""
        return frozenset().union(*(capacity.groups for capacity in self.capacities))

    @property
    def actor(self) -> Actor:
        """The user as an actor for engine and domain commands."""
        if self.capacity is None:
            return Actor(self.person_id)
        return Actor(self.person_id, self.capacity.id, self.capacity.groups)
