"""Judges a staff change by its result: it compares the register before and after, whichever command made the change.

The verdict is a list of actions of the two-person rule. A change that counts as no action needs no approval.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final, TypeAlias

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference
from saanphaen.workflows.organization.approvals.unit_staff import managing_unit
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Absence, ActingOrder, Person, PositionAppointment, Unit, overlaps
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.roles import needs_known_identity
from saanphaen.workflows.organization.safeguards.unchecked_addresses import with_unchecked_address
from saanphaen.workflows.organization.staffing.accounts import connected_accounts
from saanphaen.workflows.organization.staffing.rules import StaffingRules

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

Term: TypeAlias = PositionAppointment | ActingOrder | Absence
RegisterRow: TypeAlias = Unit | Person | Term
Authorisation: TypeAlias = PositionAppointment | ActingOrder
ComparedRows: TypeAlias = dict[frozenset[tuple[str, str]], list[ApprovalDifference]]
"""The rows that an approver sees for a change, by the people and addresses that its invitations go to."""

_NEVER: Final = dt.datetime.max.replace(tzinfo=dt.UTC)
_ALWAYS: Final = dt.datetime.min.replace(tzinfo=dt.UTC)


class StaffChange:
    """What a dry run wrote to the register. The database still holds the state before it.

    `pairs` maps each written row to its earlier state, which is None for a new row.
    """

    def __init__(
        self, read: UnitOfWork, pairs: Mapping[RegisterRow, RegisterRow | None], compared: ComparedRows | None = None
    ) -> None:
        self.pairs = pairs
        self.compared = {} if compared is None else compared
        self.people = {row.id: row for row in pairs if isinstance(row, Person)}
        self.corrected = [
            (before, row) for row, before in pairs.items() if isinstance(row, Person) and isinstance(before, Person)
        ]
        self.terms = [
            (before if isinstance(before, Authorisation) else None, row)
            for row, before in pairs.items()
            if isinstance(row, Authorisation)
        ]
        # The appointments and orders that give somebody powers from now on that they did not have.
        self.new_powers = [row for before, row in self.terms if _exceeds(row, before, since=read.now)]
        self.unchecked_signers = self._unchecked_signers(read)

    def _unchecked_signers(self, read: UnitOfWork) -> set[str]:
        """Return who ends up with both an unchecked address and a protected position, of which one is new."""
        promoted = {term.person_id for term in self.new_powers if needs_known_identity(term.position)}
        readdressed = {row.id for before, row in self.corrected if row.email != before.email} - {read.actor.id}
        for table in (PositionAppointment, ActingOrder) if readdressed else ():
            held = select(table.person_id, table.position).where(
                table.person_id.in_(readdressed), overlaps(table, read.now, None)
            )
            promoted |= {person for person, position in read.session.execute(held) if needs_known_identity(position)}
        written = {person for person in promoted & self.people.keys() if self.people[person].email_supplied_by}
        return written | with_unchecked_address(read.session, promoted - self.people.keys())


def judge(read: UnitOfWork, change: StaffChange) -> list[str]:
    """Return the actions that the actor's change counts as, starting with those that only an administrator approves."""
    rules = StaffingRules(read)
    reopened = list(_reopened_accounts(read, change))
    actions = []
    if not administers(read.actor.groups):
        reserved = {
            "unchecked_address": change.unchecked_signers,
            "reopen_account": reopened,
            "outside_staff": _concerns_outsiders(read, change),
        }
        actions += [action for action, applies in reserved.items() if applies]
    actions += _term_actions(read, rules, change)
    # An undone import erases the addresses of the people whom it added, and a later import reuses their records.
    serving = [(before, row) for before, row in change.corrected if not _is_added_or_removed(before, row, read.now)]
    actions += rules.email_change_actions([row.id for before, row in serving if row.email != before.email])
    actions += rules.rename_actions([row.id for before, row in serving if row.name != before.name])
    if reopened:
        actions.append("account_access")
    return list(dict.fromkeys(actions))


def _term_actions(read: UnitOfWork, rules: StaffingRules, change: StaffChange) -> list[str]:
    """Return the actions for the terms that begin, grow, end or shrink.

    Holders name their own substitutes, and an order that only follows an appointment is no decision of its own.
    """
    gained = [row for before, row in change.terms if _exceeds(row, before) and _is_deliberate_gain(row, before)]
    departures = {row.id: before for before, row in change.corrected if _leaves_at(row) < _leaves_at(before)}
    # Somebody whose last day is today has been dismissed already.
    dismissed = {
        person
        for person, before in departures.items()
        if person != read.actor.id and last_day(before.left_at) != day_of(_leaves_at(change.people[person]))
    }
    redated = [row for _before, row in change.terms if isinstance(row, PositionAppointment)]
    with_appointment = {*(row.person_id for row in redated), *(row.position for row in redated)}

    def is_side_effect(order: ActingOrder) -> bool:
        """Return whether an order ends because an absence or an appointment changes."""
        follows_appointment = order.person_id in with_appointment or order.position in with_appointment
        return order.absence_id is not None or _was_cut(order) or follows_appointment

    def is_dismissal(before: Authorisation, row: Authorisation) -> bool:
        if isinstance(row, ActingOrder) and (is_side_effect(row) or not rules.actions(orders=[row.position])):
            return False
        if row.person_id in departures:
            return row.person_id in dismissed
        resigns = row.person_id == read.actor.id and row.valid_from == before.valid_from and _end(row) >= read.now
        return not resigns

    shortened = ((before, row) for before, row in change.terms if before and _exceeds(before, row))
    ends = [row.position for before, row in shortened if is_dismissal(before, row)]
    begins = [row.position for row in gained if isinstance(row, PositionAppointment)]
    returns = any(_leaves_at(row) > _leaves_at(before) for before, row in change.corrected)
    return rules.actions(
        begins=begins if begins or returns else None,
        orders=[row.position for row in gained if isinstance(row, ActingOrder)] or None,
        ends=ends if ends or dismissed else None,
        gaining=[row.person_id for row in gained],
    )


def _is_deliberate_gain(term: Authorisation, before: Authorisation | None) -> bool:
    """Return whether a term that grows is an appointment, or an order that is no substitution and was not cut."""
    return isinstance(term, PositionAppointment) or (term.absence_id is None and not _was_cut(before))


def _reopened_accounts(read: UnitOfWork, change: StaffChange) -> Iterator[str]:
    """Yield the people whose account is shut, or is to be shut with an administrator's word, and now stays open."""
    accounts = connected_accounts(read.session)
    for before, row in change.corrected:
        if _leaves_at(row) <= max(_leaves_at(before), read.now):
            continue
        has_way_in = before.email or (accounts and accounts.in_use(read.session, [row.id]))
        if has_way_in and (_leaves_at(before) <= read.now or not before.left_by_head_alone):
            yield row.id


def _concerns_outsiders(read: UnitOfWork, change: StaffChange) -> bool:
    """Return whether somebody gains or loses an appointment while they have a present or future one in another unit.

    Acting orders do not count, because administrators decide which other units' roles may act for a position.
    """
    lost_powers = [row for before, row in change.terms if before and _exceeds(before, row, since=read.now)]
    units = {
        row.person_id: managing_unit(row.position)
        for row in (*change.new_powers, *lost_powers)
        if isinstance(row, PositionAppointment) and row.person_id != read.actor.id
    }
    held = select(PositionAppointment.person_id, PositionAppointment.position).where(
        PositionAppointment.person_id.in_(units), overlaps(PositionAppointment, read.now, None)
    )
    appointments: Sequence[tuple[str, str]] = read.session.execute(held).all() if units else ()
    return any(managing_unit(position) != units[person] for person, position in appointments)


def _exceeds(term: Authorisation, other: Authorisation | None, *, since: dt.datetime = _ALWAYS) -> bool:
    """Return whether a term covers a moment from `since` on that the other state of the same term does not."""
    start = max(term.valid_from, since)
    return start < _end(term) and (other is None or start < other.valid_from or _end(other) < _end(term))


def _end(term: Authorisation) -> dt.datetime:
    return term.valid_to or _NEVER


def _leaves_at(person: Person) -> dt.datetime:
    return person.left_at or _NEVER


def _was_cut(order: Authorisation | None) -> bool:
    return order is not None and order.ended_by == SYSTEM.id


def _is_added_or_removed(before: Person, row: Person, now: dt.datetime) -> bool:
    has_blank_state = any(_leaves_at(state) <= now and state.email is None for state in (before, row))
    return has_blank_state and (before.left_at is None) != (row.left_at is None)
