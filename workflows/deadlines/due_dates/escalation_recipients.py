"""Finds the recipients of an escalation level, each once, with the audience as which they are notified.

An audience is the task's owner, its group, a superior, a role or a fixed position. A group is a position (`role@unit`),
and a height is the number of ranks above the task's own position.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import Row
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import home_of
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.deadlines.due_dates.escalation_policy import POSITION, ROLE
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.notifications.new_tasks.office_requests import waiting_planner
from saanphaen.workflows.organization.directory.position_holders import CachedPositions
from saanphaen.workflows.organization.requests.recording import add_readers_of_instances
from saanphaen.workflows.organization.roles import office_manager_of, split_group, unit_of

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
    stays_local: bool = False
    task_id: int | None = None
    planner: str | None = None  # The position that waits for an office's work. It is notified with the superior.
    may_be_request: bool = False

    def may_reach(self, position: str) -> bool:
        """Return whether the task may be escalated to a position.

        A local task without groups has no known unit, so it reaches no position.
        """
        if not self.stays_local:
            return True
        home = home_of(self.unit)
        return bool(self.groups) and home in {None, home_of(split_group(position)[1])}


def ownership_of(deadline: Row[Any], *, stays_local: bool = False) -> Ownership:
    """Return the ownership of the task that a deadline row belongs to."""
    groups = _split(deadline.groups)
    planner = waiting_planner(deadline.process_id, deadline.business_key, groups)
    return Ownership(
        deadline.assignee,
        _split(deadline.users),
        groups,
        deadline.unit,
        stays_local,
        deadline.task_id,
        planner,
        may_be_request=deadline.process_id not in SHIPPED,
    )


def excluded_candidates(positions: CachedPositions, ownership: Ownership) -> frozenset[str]:
    """Return the candidates who may not do a task, because of its diagram or because it is another's request."""
    if ownership.task_id is None:
        return frozenset()
    return positions.excluded_from(ownership.task_id) | _kept_out(positions, ownership)


def prefetch_excluded_candidates(positions: CachedPositions, ownerships: Iterable[Ownership]) -> None:
    """Spare `excluded_candidates` a query for each of many tasks."""
    task_ids: dict[frozenset[str], list[str]] = {}
    for ownership in ownerships:
        if ownership.may_be_request:
            task_ids.setdefault(_candidates(positions, ownership), []).append(str(ownership.task_id))
    positions.prefetch_kept_from(task_ids)


def _kept_out(positions: CachedPositions, ownership: Ownership) -> frozenset[str]:
    if not ownership.may_be_request:
        return frozenset()
    return positions.kept_from(ownership.task_id, _candidates(positions, ownership))


def _candidates(positions: CachedPositions, ownership: Ownership) -> frozenset[str]:
    holders = (holder.person for group in ownership.groups for holder in positions.holders_of(group))
    return frozenset((*ownership.users, *holders))


def record_escalations(session: Session, escalations: Iterable[tuple[Row[Any], EscalationRecipient]]) -> None:
    """Make the people to whom the task of a request is escalated its readers. Each pair has the task's deadline."""
    readers = {
        (deadline.instance_id, recipient.person)
        for deadline, recipient in escalations
        if recipient.audience != Audience.OWNER and deadline.process_id not in SHIPPED
    }
    add_readers_of_instances(session, readers)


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
        return list(filter(ownership.may_reach, [audience.removeprefix(POSITION)]))
    if audience.startswith(ROLE):
        position = positions.position_for_unit(audience.removeprefix(ROLE), ownership.unit)
        return [position] if position is not None and ownership.may_reach(position) else []
    height = _HEIGHT_BY_AUDIENCE[Audience(audience)]
    chains = (list(_chain_of_superiors(positions, ownership, group)) for group in ownership.groups)
    return list(dict.fromkeys(chain[height] for chain in chains if len(chain) > height))


def _recipients_in_audience(
    positions: CachedPositions, ownership: Ownership, audience: str
) -> Iterator[EscalationRecipient]:
    if audience == Audience.OWNER and ownership.assignee is not None:
        yield EscalationRecipient(ownership.assignee, audience, "")
        return
    if ownership.stays_local and not ownership.groups and audience not in {Audience.OWNER, Audience.GROUP}:
        # A task that names only people escalates from their positions.
        groups = positions.first_positions_of([ownership.assignee] if ownership.assignee else ownership.users)
        ownership = replace(ownership, groups=groups, unit=unit_of(groups))
    if audience.startswith((ROLE, POSITION)):
        for group in positions_of_audience(positions, ownership, audience):
            yield from _nearest_holders(positions, ownership, group, 0, audience)
        return
    if audience in {Audience.OWNER, Audience.GROUP} and ownership.users:
        kept_out = _kept_out(positions, ownership)
        yield from (EscalationRecipient(user, Audience.OWNER, "") for user in ownership.users if user not in kept_out)
        if not any(positions.holders_of(group) for group in ownership.groups):
            return
    for group in ownership.groups:
        yield from _nearest_holders(positions, ownership, group, _HEIGHT_BY_AUDIENCE[Audience(audience)])
    if audience == Audience.SUPERIOR and ownership.planner:
        role = split_group(ownership.planner)[0]
        for holder in positions.holders_of(ownership.planner):
            yield EscalationRecipient(holder.person, f"{ROLE}{role}", ownership.planner)


def _nearest_holders(
    positions: CachedPositions, ownership: Ownership, group: str, min_height: int, audience: str = ""
) -> Iterator[EscalationRecipient]:
    """Yield the holders of the first filled position that is at least `min_height` ranks above a group.

    The task's own position counts as vacant if the diagram excludes all its holders. The same applies if a step lists
    a role more often than it has holders: nobody can answer twice, so the superior is reminded of the surplus task.
    """
    for height, above in enumerate(_chain_of_superiors(positions, ownership, group)):
        holders = positions.holders_of(above) if height >= min_height else ()
        if holders and height == 0 and not audience:
            excluded = excluded_candidates(positions, ownership)
            holders = [holder for holder in holders if holder.person not in excluded]
        if holders:
            recipient_audience = audience or _AUDIENCE_BY_HEIGHT[min(height, len(_AUDIENCE_BY_HEIGHT) - 1)]
            yield from (EscalationRecipient(holder.person, recipient_audience, above) for holder in holders)
            return


def _chain_of_superiors(positions: CachedPositions, ownership: Ownership, group: str) -> Iterator[str]:
    """Yield a group and its superiors.

    A local chain ends with the governor or cluster head. If it also starts there, the manager of their office follows,
    who can give them more time.
    """
    above: str | None = group
    for _ in range(_MAX_CHAIN_LENGTH):
        if above is None:
            return
        yield above
        superior = positions.superior_of(above)
        if superior is not None and not ownership.may_reach(superior):
            if above == group and (manager := office_manager_of(group)) and ownership.may_reach(manager):
                yield manager
            return
        above = superior


def _split(text: str) -> list[str]:
    return [part for part in text.split(",") if part]
