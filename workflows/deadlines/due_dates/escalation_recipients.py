"""Finds the recipients of an escalation level, each once, with the audience as which they are notified.

An audience is the task's owner, its group, a superior, a role or a fixed position. A group is a position (`role@unit`),
and a height is the number of ranks above the task's own position.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Row

from workflows.deadlines.due_dates.escalation_policy import POSITION, ROLE
from workflows.notifications.kinds import Audience
from workflows.organization.directory.position_holders import CachedPositions

_AUDIENCE_BY_HEIGHT: Final = (Audience.OWNER, Audience.SUPERIOR, Audience.SECOND_SUPERIOR)
_HEIGHT_BY_AUDIENCE: Final = {
    Audience.GROUP: 0,
    **{audience: height for height, audience in enumerate(_AUDIENCE_BY_HEIGHT)},
}
_MAX_CHAIN_LENGTH: Final = 10  # A longer chain of superiors must be a cycle.


@dataclass(frozen=True, slots=True)
class EscalationRecipient:
    """A person to notify. `audience` is their audience, and `group` their position, empty for the assignee."""

    person: str
    audience: str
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


def all_candidate_groups(deadlines: Iterable[Row[Any]]) -> set[str]:
    """Return the candidate groups of all the deadlines' tasks."""
    return {group for groups in {deadline.groups for deadline in deadlines} for group in _split(groups)}


def find_recipients(
    positions: CachedPositions, ownership: Ownership, audiences: Iterable[str]
) -> list[EscalationRecipient]:
    """Return the people to notify. A vacant position is replaced by the position above it."""
    recipients: dict[str, EscalationRecipient] = {}
    for audience in audiences:
        for recipient in _recipients_in_audience(positions, ownership, audience):
            recipients.setdefault(recipient.person, recipient)
    return list(recipients.values())


def positions_of_audience(positions: CachedPositions, ownership: Ownership, audience: str) -> list[str]:
    """Return the positions that an audience names, whether somebody holds them or not."""
    if audience.startswith(POSITION):
        return [audience.removeprefix(POSITION)]
    if audience.startswith(ROLE):
        position = positions.position_for_unit(audience.removeprefix(ROLE), ownership.unit)
        return [position] if position is not None else []
    height = _HEIGHT_BY_AUDIENCE[Audience(audience)]
    chains = (list(_chain_of_superiors(positions, group)) for group in ownership.groups)
    return list(dict.fromkeys(chain[height] for chain in chains if len(chain) > height))


def _recipients_in_audience(
    positions: CachedPositions, ownership: Ownership, audience: str
) -> Iterator[EscalationRecipient]:
    if audience == Audience.OWNER and ownership.assignee is not None:
        yield EscalationRecipient(ownership.assignee, audience, "")
        return
    if audience.startswith((ROLE, POSITION)):
        for group in positions_of_audience(positions, ownership, audience):
            yield from _nearest_holders(positions, group, 0, audience)
        return
    if audience in {Audience.OWNER, Audience.GROUP} and ownership.users:
        yield from (EscalationRecipient(user, Audience.OWNER, "") for user in ownership.users)
        if not any(positions.holders_of(group) for group in ownership.groups):
            return
    for group in ownership.groups:
        yield from _nearest_holders(positions, group, _HEIGHT_BY_AUDIENCE[Audience(audience)])


def _nearest_holders(
    positions: CachedPositions, group: str, min_height: int, audience: str = ""
) -> Iterator[EscalationRecipient]:
    """Yield the holders of the first filled position that is at least `min_height` ranks above a group."""
    for height, above in enumerate(_chain_of_superiors(positions, group)):
        holders = positions.holders_of(above) if height >= min_height else ()
        if holders:
            recipient_audience = audience or _AUDIENCE_BY_HEIGHT[min(height, len(_AUDIENCE_BY_HEIGHT) - 1)]
            yield from (EscalationRecipient(holder.person, recipient_audience, above) for holder in holders)
            return


def _chain_of_superiors(positions: CachedPositions, group: str) -> Iterator[str]:
    above: str | None = group
    for _ in range(_MAX_CHAIN_LENGTH):
        if above is None:
            return
        yield above
        above = positions.superior_of(above)


def _split(text: str) -> list[str]:
    return [part for part in text.split(",") if part]
