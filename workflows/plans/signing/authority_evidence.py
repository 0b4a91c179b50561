"""Collects evidence of a signer's authority: who appointed them, and whether they were an administrator."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from engine import SYSTEM, Actor
from workflows.core.form_values import rows, text
from workflows.organization.approvals.authors import authors_of, changers_of
from workflows.organization.models import ActingOrder, Correction, Holding, covers
from workflows.organization.positions.capacities import split_capacity
from workflows.organization.positions.term_history import Days, TermHistory, is_change
from workflows.organization.roles import ADMIN
from workflows.plans.signing.account_access import Opening, openings_of, read_opening


class Given(StrEnum):
    """How a person obtained a position or an acting order."""

    BY_TWO = "by_two"  # two other people granted it
    BY_ONE = "by_one"  # one other person granted it alone
    BY_SELF = "by_self"  # the holder granted it alone
    BY_SELF_AND_ONE = "by_self_and_one"  # the holder requested or approved it, with one other person
    BY_SYSTEM = "by_system"  # includes the operator's commands
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Warrant:
    """The staff register's data on a person at the time of an action.

    `approved_by` is never the requester. `ways_in` lists the events through which others could have accessed the
    account.
    """

    administrator: bool
    given: Given
    asked_by: str = ""
    approved_by: str = ""
    entered: dt.datetime | None = None
    ways_in: tuple[Opening, ...] = ()

    def written(self) -> dict[str, object]:
        """Serialise the evidence for an audit entry."""
        return {
            "administrator": self.administrator,
            "given": str(self.given),
            "asked_by": self.asked_by,
            "approved_by": self.approved_by,
            "entered": self.entered.isoformat() if self.entered else "",
            "ways_in": [event.written() for event in self.ways_in],
        }


def read_warrant(details: Mapping[str, object]) -> Warrant:
    """Read the evidence from the details of an audit entry."""
    origin_code = text(details, "given")
    entered = text(details, "entered")
    return Warrant(
        administrator=details.get("administrator") is True,
        given=next((origin for origin in Given if origin == origin_code), Given.UNKNOWN),
        asked_by=text(details, "asked_by"),
        approved_by=text(details, "approved_by"),
        entered=dt.datetime.fromisoformat(entered) if entered else None,
        ways_in=tuple(map(read_opening, rows(details.get("ways_in")))),
    )


def second_of(requester: str, approver: str) -> str:
    """Return the approver, or "" if the requester acted alone."""
    return "" if approver == requester else approver


def how_given(person: str, requester: str, approver: str) -> Given:
    """Classify a person's appointment or acting order by who requested and approved it."""
    if requester == SYSTEM.id:
        return Given.BY_SYSTEM
    if second_of(requester, approver):
        return Given.BY_SELF_AND_ONE if person in {requester, approver} else Given.BY_TWO
    return Given.BY_SELF if requester == person else Given.BY_ONE


def warrant_of(session: Session, actor: Actor, at: dt.datetime) -> Warrant:
    """Return the staff register's evidence for a person who acted in a capacity at a given time."""
    appointments = session.scalars(select(Holding).where(*_in_force(Holding, actor.id, at)).order_by(Holding.id)).all()
    orders = session.scalars(select(ActingOrder).where(*_in_force(ActingOrder, actor.id, at))).all()
    terms: list[Holding | ActingOrder] = [*appointments, *orders]
    administrator = any(grant.position == ADMIN for grant in terms)
    position, order_id = split_capacity(actor.capacity)
    term: Holding | ActingOrder | None = next(
        (acting_order for acting_order in orders if acting_order.id == order_id), None
    )
    if order_id is None:
        term = next((appointment for appointment in reversed(appointments) if appointment.position == position), None)
    access_events = openings_of(session, actor.id, at)
    if term is None:
        return Warrant(administrator, Given.UNKNOWN, ways_in=access_events)
    change = _stretched_to(session, term, at)
    ((requester, approver),) = changers_of(session, [change]) if change else authors_of(session, [term])
    entered = change.recorded_at if change else term.recorded_at
    origin = how_given(actor.id, requester, approver)
    return Warrant(administrator, origin, requester, second_of(requester, approver), entered, access_events)


def _in_force(kind: type[Holding | ActingOrder], person: str, at: dt.datetime) -> list[ColumnElement[bool]]:
    """Return the conditions for the appointments or orders under which a person could act at a time.

    A backdated start or end does not change what the person could do before it was recorded.
    """
    could_act = or_(covers(kind, at), (kind.valid_from <= at) & (kind.acted_until > at))
    return [kind.person_id == person, kind.recorded_at <= at, could_act]


def _stretched_to(session: Session, term: Holding | ActingOrder, at: dt.datetime) -> Correction | None:
    """Return the correction that extended a term to cover `at`. Its author counts as the grantor."""
    query = select(Correction).where(Correction.person_id == term.person_id, Correction.recorded_at <= at, is_change())
    records = session.scalars(query.order_by(Correction.id.desc())).all()
    if not records:
        return None
    for change in map(TermHistory(session, {term.person_id}).change, records):
        if change.term is term and change.cause is None and _holds(change.after, at) and not _holds(change.before, at):
            return change.record
    return None


def _holds(days: Days | None, at: dt.datetime) -> bool:
    return days is not None and days.start <= at and (days.end is None or at < days.end)
