"""Finds the recipients of an escalation level, each once, with the capacity in which they are notified."""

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
_HIGHEST: Final = 10  # A longer chain of superiors must be a cycle.


@dataclass(frozen=True, slots=True)
class Told:
    """A person to notify. `part` is their audience, and `group` their position, empty for the assignee."""

    person: str
    part: str
    group: str


@dataclass(frozen=True, slots=True)
class Ownership:
    """A task's assignee, and the users and groups that may claim it."""

    assignee: str | None
    users: Sequence[str]
    groups: Sequence[str]
    unit: str


def ownership_of(deadline: Row[Any]) -> Ownership:
    """Return the ownership of the task that a deadline row belongs to."""
    return Ownership(deadline.assignee, _split(deadline.users), _split(deadline.groups), deadline.unit)


def groups_of_all(deadlines: Iterable[Row[Any]]) -> set[str]:
    """Return the candidate groups of all the deadlines' tasks."""
    return {group for groups in {deadline.groups for deadline in deadlines} for group in _split(groups)}


def people_of(positions: Remembered, ownership: Ownership, audiences: Iterable[str]) -> list[Told]:
    """Return the people to notify. A vacant position is replaced by the position above it."""
    recipients: dict[str, Told] = {}
    for audience in audiences:
        for recipient in _of_audience(positions, ownership, audience):
            recipients.setdefault(recipient.person, recipient)
    return list(recipients.values())


def groups_of(positions: Remembered, ownership: Ownership, audience: str) -> list[str]:
    """Return the positions that an audience names, whether somebody holds them or not."""
    if audience.startswith(POSITION):
        return [audience.removeprefix(POSITION)]
    if audience.startswith(ROLE):
        position = positions.near(audience.removeprefix(ROLE), ownership.unit)
        return [position] if position is not None else []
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
    """Yield the holders of the first filled position that is at least `level` ranks above a group."""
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
