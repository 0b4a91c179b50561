"""The interface through which escalation policies find position holders and superiors, and its implementation."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Final, Protocol

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization import roles
from saanphaen.workflows.organization.delegation.absences import substitutes_of_absent
from saanphaen.workflows.organization.positions import capacities
from saanphaen.workflows.organization.requests.readers import people_kept_from, people_kept_from_each
from saanphaen.workflows.organization.supervision import first_positions_of

_excluded_users: Final = once_per_reading(engine.excluded_users)


class Holder(Protocol):
    """Somebody who may act in a position."""

    @property
    def person(self) -> str:
        """The person's id."""
        ...


class PositionLookup(Protocol):
    """Finds who acts in a candidate group, such as `governor@TH-52`, and which group is above it."""

    def holders_of(self, session: Session, groups: Collection[str], at: dt.datetime) -> Mapping[str, Sequence[Holder]]:
        """Return who may act in each group at a moment, including under acting orders. Empty groups are omitted."""
        ...

    def superior_of(self, group: str) -> str | None:
        """Return the superior group, or None if there is none or the group is unknown."""
        ...

    def position_for_unit(self, role: str, unit: str) -> str | None:
        """Return the group of a role at a unit or at an area that contains the unit, or None."""
        ...


class OrganizationPositions:
    """Looks up positions in the staff register."""

    def holders_of(self, session: Session, groups: Collection[str], at: dt.datetime) -> Mapping[str, Sequence[Holder]]:
        """Return who may act in each group at a moment. Absent people count only if nobody else is available."""
        holders_by_group: dict[str, list[capacities.Holder]] = {}
        for holder in capacities.holders_of_any(session, groups, at):
            holders_by_group.setdefault(holder.position, []).append(holder)
        absent = (
            substitutes_of_absent(
                session, [holder.person for holders in holders_by_group.values() for holder in holders], at
            )
            if holders_by_group
            else {}
        )
        return {
            group: [holder for holder in holders if holder.person not in absent] or holders
            for group, holders in holders_by_group.items()
        }

    def superior_of(self, group: str) -> str | None:
        """Return the superior group, or None if there is none."""
        try:
            return roles.superior_of(group)
        except DomainError:  # a diagram may name a group that the table of roles does not have
            return None

    def position_for_unit(self, role: str, unit: str) -> str | None:
        """Return the group of a role at a unit or at an area that contains the unit."""
        try:
            return roles.position_for_unit(role, unit)
        except DomainError:
            return None


class CachedPositions:
    """Caches and batches position lookups, for one moment and within one transaction."""

    def __init__(
        self,
        positions: PositionLookup,
        session: Session,
        at: dt.datetime,
        expected: Iterable[str] = (),
        *,
        task_ids: Iterable[object] | None = None,
    ) -> None:
        """Create the cache. `expected` lists the groups that will be needed, so that one query loads them all.

        If only a few tasks will be asked about, `task_ids` names them all, which saves reading every task's exclusions.
        """
        self._positions = positions
        self._session = session
        self._at = at
        self._expected = set(expected)
        self._task_ids = None if task_ids is None else frozenset(int(str(task_id)) for task_id in task_ids)
        self._holders: dict[str, Sequence[Holder]] = {}
        self._superiors: dict[str, str | None] = {}
        self._kept_out: dict[tuple[str, frozenset[str]], frozenset[str]] = {}
        self._excluded: Mapping[str, frozenset[str]] | None = None

    def excluded_from(self, task_id: object) -> frozenset[str]:
        """Return the people whom the diagram keeps from an open task."""
        if self._excluded is None:
            self._excluded = _excluded_users(self._session, self._task_ids)
        return self._excluded.get(str(task_id), frozenset())

    def kept_from(self, task_id: object, candidates: Iterable[str]) -> frozenset[str]:
        """Return the candidates who may not work on a task, because it is in somebody else's request."""
        key = str(task_id), frozenset(candidates)
        if key not in self._kept_out:
            self._kept_out[key] = people_kept_from(self._session, *key, self._at)
        return self._kept_out[key]

    def prefetch_kept_from(self, task_ids_by_candidates: Mapping[frozenset[str], Sequence[str]]) -> None:
        """Load `kept_from` for many tasks at once."""
        for candidates, task_ids in task_ids_by_candidates.items():
            kept_out = people_kept_from_each(self._session, task_ids, candidates, self._at)
            self._kept_out |= {(task_id, candidates): people for task_id, people in kept_out.items()}

    def holders_of(self, group: str) -> Sequence[Holder]:
        """Return who may act in the group."""
        if group not in self._holders:
            missing_groups = {group, *self._expected} - self._holders.keys()
            holders_by_group = self._positions.holders_of(self._session, missing_groups, self._at)
            self._holders |= {position: holders_by_group.get(position, ()) for position in missing_groups}
            # A caller that needs one group's superior will also need the superiors of the others.
            self._expected = {
                superior for position in missing_groups if (superior := self.superior_of(position)) is not None
            }
        return self._holders[group]

    def superior_of(self, group: str) -> str | None:
        """Return the superior group."""
        if group not in self._superiors:
            self._superiors[group] = self._positions.superior_of(group)
        return self._superiors[group]

    def position_for_unit(self, role: str, unit: str) -> str | None:
        """Return the group of a role at a unit or at an area that contains the unit."""
        return self._positions.position_for_unit(role, unit)

    def first_positions_of(self, people: Collection[str]) -> tuple[str, ...]:
        """Return the first position of each person in the staff register."""
        return first_positions_of(self._session, people, self._at)
