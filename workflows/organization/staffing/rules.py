"""Decides which staffing changes a person may make, and which positions and people they look after alone.

The two-person rule names the actions, such as "appoint" and "dismiss", that need a second person's approval.
`judgement.py` derives them from the result of a change, and pages ask here what to expect. To staff a position is to
decide who holds it, and a term is an appointment or an acting order.

Where units look after their own staff, a head's appointment in another office waits for approval even if at most one
administrator can sign in. It does not wait if the installation is set to a single administrator, or if the rule
`appoint` is turned off.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.approvals.unit_staff import (
    headed_unit,
    left_to_administrators,
    managing_unit,
)
from saanphaen.workflows.organization.authority import (
    Authority,
    administers,
    appoints_outside_own_unit,
    delegates_outside_own_authority,
    reaches_own_rank,
)
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.directory.staff import terms_of_person
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment, overlaps
from saanphaen.workflows.organization.positions.appointments import get_person
from saanphaen.workflows.organization.positions.capacities import Directory, capacities_of, split_capacity
from saanphaen.workflows.organization.positions.reversals import (
    terms_ended_by_departure,
)
from saanphaen.workflows.organization.roles import ADMINISTRATOR, split_group
from saanphaen.workflows.organization.safeguards.account_status import units_manage_staff
from saanphaen.workflows.organization.staffing.accounts import account_users

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

POLICY: Final = Authority(Directory())
# The roles that sign, decide or administer. Access to their holders' accounts is always sensitive.
_DECIDERS: Final = frozenset({*DecisionBody, "deputy_governor", ADMINISTRATOR})


def unexpired_appointments(read: UnitOfWork, person: str) -> Sequence[PositionAppointment]:
    """Return a person's current and future appointments."""
    query = select(PositionAppointment).where(
        PositionAppointment.person_id == person, overlaps(PositionAppointment, read.now, None)
    )
    return read.session.scalars(query.order_by(PositionAppointment.valid_from, PositionAppointment.id)).all()


class StaffingRules:
    """The rules for one actor. Commands enforce them, and pages ask them what to offer."""

    def __init__(self, read: UnitOfWork, actor: Actor | None = None) -> None:
        self._read = read
        self._session = read.session
        self._now = read.now
        self._actor = actor or read.actor

    @cached_property
    def may_staff(self) -> Callable[[str], bool]:
        """A function that returns whether the actor may decide who holds a position."""
        return POLICY.staffing_predicate(self._session, self._actor, self._now)

    @cached_property
    def may_delegate(self) -> Callable[[str], bool]:
        """A function that returns whether the actor may decide who acts in a position."""
        return POLICY.staffing_predicate(self._session, self._actor, self._now, delegating=True)

    def may_change(self, term: PositionAppointment | ActingOrder) -> bool:
        """Return whether the actor may end or restore a term."""
        return (self.may_staff if isinstance(term, PositionAppointment) else self.may_delegate)(term.position)

    def heads_unit(self, unit: str) -> bool:
        """Return whether the actor heads a unit or its province, or is an administrator."""
        return POLICY.heads_unit(self._session, unit, self._actor, self._now)

    def manages(self, person: str) -> bool:
        """Return whether the actor heads a unit in which a person has or had a position."""
        positions = self._session.scalars(
            select(PositionAppointment.position).where(PositionAppointment.person_id == person)
        )
        return any(map(self.heads_unit, {NATION, *(split_group(position)[1] for position in positions)}))

    def own_staff(self, people: Collection[str]) -> set[str]:
        """Return the given people whose present and future terms are all in the unit that the actor heads.

        A head may appoint anybody, so a term there must not be enough to learn about an outsider's account. The result
        is empty unless the installation lets units manage their staff.
        """
        if not (unit := self._managed_unit):
            return set()
        staff: set[str] = set()
        outsiders: set[str] = set()
        for table in (PositionAppointment, ActingOrder):
            query = select(table.person_id, table.position).where(
                table.person_id.in_(people), overlaps(table, self._now, None)
            )
            for person, position in self._session.execute(query):
                if managing_unit(position) != unit:
                    outsiders.add(person)
                elif table is PositionAppointment:
                    staff.add(person)
        return staff - outsiders

    def ordinary_staff(self, people: Collection[str]) -> set[str]:
        """Return those of the actor's own staff whose accounts are not left to administrators."""
        staff = self.own_staff(people)
        return staff - left_to_administrators(self._session, self._managed_unit, staff, self._now)

    def may_record_departure(self, person: Person) -> bool:
        """Return whether the actor staffs all of a person's positions or, if none is left, one of the earlier ones."""
        if appointments := unexpired_appointments(self._read, person.id):
            return all(map(self.may_change, appointments))
        past = terms_of_person(self._session, person.id)[0]
        return (person.left_at is None or person.left_at > self._now) and (not past or any(map(self.may_change, past)))

    def may_undo_departure(self, person: Person) -> bool:
        """Return whether the actor may restore every term that a departure ended."""
        return person.left_at is not None and all(map(self.may_change, terms_ended_by_departure(self._session, person)))

    def require(self, *permissions: bool) -> None:
        """Raise `NotAuthorized` unless the actor has all of these permissions."""
        if not all(permissions):
            raise NotAuthorized(
                f"Expected the responsible head of office or an administrator, but {self._actor.id!r} is neither.",
                act="staff",
                capacity=self._actor.capacity,
            )

    def lock_person(self, person: str) -> Person:
        """Lock and return a person. Raises `NotAuthorized` unless the actor manages them."""
        self.require(self.manages(person))
        record = get_person(self._session, person)
        self._session.refresh(record, with_for_update=True)
        return record

    def actions(
        self,
        *,
        begins: Collection[str] | None = None,
        orders: Collection[str] | None = None,
        ends: Collection[str] | None = None,
        gaining: Collection[str] = (),
    ) -> list[str]:
        """Return the actions that a change of terms counts as. A head's change in their own office counts as none.

        Args:
            begins: The positions in which a term begins or is extended, or None for another kind of change.
            orders: The positions for which the change issues an acting order.
            ends: The positions in which a term ends or is shortened. Removing a signer also changes who may sign.
            gaining: The people who get the term or the order. An acting head needs approval to give themselves either.
        """
        groups = self._actor.groups
        # The stricter checks on self-interest and rank apply only to somebody who works under an acting order.
        own_positions = self._own_positions
        own_gain = own_positions is not None and self._actor.id in gaining

        def affects_peers(positions: Collection[str]) -> bool:
            return own_positions is not None and reaches_own_rank(own_positions, positions)

        applicable = {
            "appoint": begins is not None
            and (appoints_outside_own_unit(groups, begins) or affects_peers(begins) or own_gain),
            "acting_order": orders is not None
            and (delegates_outside_own_authority(groups, orders) or affects_peers(orders) or own_gain),
            "dismiss": ends is not None and (appoints_outside_own_unit(groups, ends) or affects_peers(ends)),
        }
        return [action for action, applies in applicable.items() if applies]

    def rename_actions(self, people: Collection[str]) -> list[str]:
        """Return the actions that renaming people counts as.

        A new name counts as an appointment, except for the actor's own name and for subordinates in their office.
        """
        positions = self._positions_of(people, PositionAppointment, ActingOrder)
        return ["appoint"] if positions and self.actions(begins=positions, orders=positions) else []

    def email_change_actions(self, people: Collection[str]) -> list[str]:
        """Return the actions that changing people's email addresses counts as.

        Whoever reads the new address gets access to the person's account, or the invitation to their position.
        """
        held_positions = set() if administers(self._actor.groups) else self._positions_of(people, PositionAppointment)
        roles = {split_group(position)[0] for position in self._positions_of(people, PositionAppointment, ActingOrder)}
        others = set(people) - {self._actor.id}
        invites_alone = not administers(self._actor.groups) and units_manage_staff(self._session)
        # A head who can invite people must not also be able to redirect the invitation.
        gives_access = roles & _DECIDERS or (others and invites_alone) or account_users(self._session, others)
        return [*self.actions(begins=held_positions or None), *(["account_access"] if gives_access else [])]

    @cached_property
    def _managed_unit(self) -> str:
        """The province or cluster whose staff the actor looks after in their capacity, or an empty string."""
        unit = headed_unit(self._actor.capacity)
        return unit if unit and units_manage_staff(self._session) and self.heads_unit(unit) else ""

    @cached_property
    def _own_positions(self) -> Sequence[str] | None:
        """The positions that the actor holds if they act by an order, otherwise None."""
        if self._actor.capacity and split_capacity(self._actor.capacity)[1] is None:
            return None
        capacities = capacities_of(self._session, self._actor.id, self._now)
        held_positions = [capacity.position for capacity in capacities if capacity.order is None]
        return held_positions if len(held_positions) < len(capacities) else None

    def _positions_of(self, people: Collection[str], *tables: type[PositionAppointment | ActingOrder]) -> set[str]:
        """Return the present and future positions of people other than the actor."""
        others = set(people) - {self._actor.id}
        positions: set[str] = set()
        for table in tables if others else ():
            query = select(table.position).where(table.person_id.in_(others), overlaps(table, self._now, None))
            positions.update(self._session.scalars(query))
        return positions
