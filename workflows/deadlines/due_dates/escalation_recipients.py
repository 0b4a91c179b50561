"""Finds the people whom a rung of the ladder tells, each once, with the part in which they are told."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Row

from workflows.deadlines.due_dates.escalation_policy import POSITION, ROLE
from workflows.notifications.kinds import Audience
from workflows.organization.directory.position_holders import Remembered

_PARTS: Final = (Audience.OWNER, Audience.SUPERIOR, Audience.SECOND_SUPERIOR)
_LEVELS: Final = {Audience.GROUP: 0, **{part: level for level, part in enumerate(_PARTS)}}
_HIGHEST: Final = 10  # no chain of positions is longer; one that is goes in a circle


@dataclass(frozen=True, slots=True)
class Told:
    """A person to tell: in which part, and as a holder of which group (empty for who has the task)."""

    person: str
    part: str
    group: str


@dataclass(frozen=True, slots=True)
class Ownership:
    """Whose task it is: who has it, else who may take it."""

    assignee: str | None
    users: Sequence[str]
    groups: Sequence[str]
    unit: str


def ownership_of(clock: Row[Any]) -> Ownership:
    """Return whose task a clock's row is about."""
    return Ownership(clock.assignee, _split(clock.users), _split(clock.groups), clock.unit)


def groups_of_all(clocks: Iterable[Row[Any]]) -> set[str]:
    """Return the groups that may take the tasks of clocks."""
    return {group for groups in {clock.groups for clock in clocks} for group in _split(groups)}


def people_of(positions: Remembered, ownership: Ownership, audiences: Iterable[str]) -> list[Told]:
    """Return whom to tell; a position that nobody holds is answered for by the one above it."""
    found: dict[str, Told] = {}
    for audience in audiences:
        for told in _of_audience(positions, ownership, audience):
            found.setdefault(told.person, told)
    return list(found.values())


def groups_of(positions: Remembered, ownership: Ownership, audience: str) -> list[str]:
    """Return the positions that an audience names, whether somebody holds them or not."""
    if audience.startswith(POSITION):
        return [audience.removeprefix(POSITION)]
    if audience.startswith(ROLE):
        found = positions.near(audience.removeprefix(ROLE), ownership.unit)
        return [found] if found is not None else []
    level = _LEVELS[Audience(audience)]
    chains = (list(_chain(positions, group)) for group in ownership.groups)
    return list(dict.fromkeys(chain[level] for chain in chains if len(chain) > level))


def _of_audience(positions: Remembered, ownership: Ownership, audience: str) -> Iterator[Told]:
    if audience == Audience.OWNER and ownership.assignee is not None:
        yield Told(ownership.assignee, audience, "")
        return
    if audience.startswith((ROLE, POSITION)):
        for group in groups_of(positions, ownership, audience):
            yield from _held(positions, group, 0, audience)
        return
    if audience in {Audience.OWNER, Audience.GROUP} and ownership.users:
        yield from (Told(user, Audience.OWNER, "") for user in ownership.users)
        if not any(positions.holders_of(group) for group in ownership.groups):
            return
    for group in ownership.groups:
        yield from _held(positions, group, _LEVELS[Audience(audience)])


def _held(positions: Remembered, group: str, level: int, part: str = "") -> Iterator[Told]:
    for height, above in enumerate(_chain(positions, group)):
        holders = positions.holders_of(above) if height >= level else ()
        if holders:
            role = part or _PARTS[min(height, len(_PARTS) - 1)]
            yield from (Told(holder.person, role, above) for holder in holders)
            return


def _chain(positions: Remembered, group: str) -> Iterator[str]:
    above: str | None = group
    for _ in range(_HIGHEST):
        if above is None:
            return
        yield above
        above = positions.superior_of(above)


def _split(text: str) -> list[str]:
    return [part for part in text.split(",") if part]
