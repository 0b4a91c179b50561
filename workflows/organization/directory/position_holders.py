"""Who is told: the port through which the ladder asks for holders and superiors, and the organisation behind it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Protocol

from sqlalchemy.orm import Session

from workflows.core.errors import DomainError
from workflows.organization import roles
from workflows.organization.delegation.absences import away
from workflows.organization.positions import capacities


class Holder(Protocol):
    """Somebody who may act in a position."""

    @property
    def person(self) -> str:
        """The person's id."""
        ...


class Positions(Protocol):
    """Knows who acts in a candidate group (`governor@TH-52`), and which group is above it."""

    def holders_of(self, session: Session, groups: Collection[str], at: dt.datetime) -> Mapping[str, Sequence[Holder]]:
        """Return who may act in each group at a moment, acting orders followed; groups without anybody are missing."""
        ...

    def superior_of(self, group: str) -> str | None:
        """Return the group above, None where there is none or the group is not known."""
        ...

    def near(self, role: str, unit: str) -> str | None:
        """Return the group of a role at a unit or at what it lies in, None where there is none."""
        ...


class OrganizationPositions:
    """The positions of the organisation."""

    def holders_of(self, session: Session, groups: Collection[str], at: dt.datetime) -> Mapping[str, Sequence[Holder]]:
        """Return who may act in each group at a moment; of those who are away only where nobody else is there."""
        found: dict[str, list[capacities.Holder]] = {}
        for holder in capacities.holders_of_any(session, groups, at):
            found.setdefault(holder.position, []).append(holder)
        gone = away(session, [holder.person for holders in found.values() for holder in holders], at) if found else {}
        return {
            group: [holder for holder in holders if holder.person not in gone] or holders
            for group, holders in found.items()
        }

    def superior_of(self, group: str) -> str | None:
        """Return the group above, None where there is none."""
        try:
            return roles.superior_of(group)
        except DomainError:  # a diagram may name a group that the table of roles does not have
            return None

    def near(self, role: str, unit: str) -> str | None:
        """Return the group of a role at a unit or at what it lies in."""
        try:
            return roles.near(role, unit)
        except DomainError:
            return None


class Remembered:
    """Positions that ask once for each group, and for many together: for one moment, in one transaction."""

    def __init__(self, positions: Positions, session: Session, at: dt.datetime, expected: Iterable[str] = ()) -> None:
        """Args: `expected` are the groups that will be asked for, so that one question finds the holders of all."""
        self._positions = positions
        self._session = session
        self._at = at
        self._expected = set(expected)
        self._holders: dict[str, Sequence[Holder]] = {}
        self._above: dict[str, str | None] = {}

    def holders_of(self, group: str) -> Sequence[Holder]:
        """Return who may act in the group."""
        if group not in self._holders:
            asked = {group, *self._expected} - self._holders.keys()
            found = self._positions.holders_of(self._session, asked, self._at)
            self._holders |= {each: found.get(each, ()) for each in asked}
            # Who asks for one above a group asks for those above the others, too.
            self._expected = {above for each in asked if (above := self.superior_of(each)) is not None}
        return self._holders[group]

    def superior_of(self, group: str) -> str | None:
        """Return the group above."""
        if group not in self._above:
            self._above[group] = self._positions.superior_of(group)
        return self._above[group]

    def near(self, role: str, unit: str) -> str | None:
        """Return the group of a role at a unit or at what it lies in."""
        return self._positions.near(role, unit)
