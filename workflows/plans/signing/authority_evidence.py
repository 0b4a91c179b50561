"""Collects evidence of a signer's authority: who appointed them, and whether they were an administrator.

A term is an appointment, or an acting order that lets a substitute do a position's work. An actor's `capacity` names
the position, and the acting order if there is one.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.organization.approvals.authors import authors_of_changes, authors_of_terms
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment, RegisterCorrection, covers
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.positions.term_history import TermDates, TermHistory, is_term_change
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.signing.account_access import AccountAccessEvent, access_events_of, read_access_event


class GrantOrigin(StrEnum):
    """How a person obtained a position or an acting order."""

    BY_TWO = "by_two"  # two other people granted it
    BY_ONE = "by_one"  # one other person granted it alone
    BY_SELF = "by_self"  # the holder granted it alone
    BY_SELF_AND_ONE = "by_self_and_one"  # the holder requested or approved it, with one other person
    BY_SYSTEM = "by_system"  # includes the operator's commands
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class AuthorityEvidence:
    """The staff register's data on a person at the time of an action.

    `approved_by` is never the requester. `account_access_events` lists the events through which others could have
    accessed the account.
    """

    administrator: bool
    grant_method: GrantOrigin
    asked_by: str = ""
    approved_by: str = ""
    # When the term was entered in the staff register.
    granted_at: dt.datetime | None = None
    account_access_events: tuple[AccountAccessEvent, ...] = ()

    def to_audit_details(self) -> dict[str, object]:
        """Serialise the evidence for an audit entry."""
        return {
            "administrator": self.administrator,
            "given": str(self.grant_method),
            "asked_by": self.asked_by,
            "approved_by": self.approved_by,
            "entered": self.granted_at.isoformat() if self.granted_at else "",
            "ways_in": [event.to_audit_details() for event in self.account_access_events],
        }


def read_authority_evidence(details: Mapping[str, object]) -> AuthorityEvidence:
    """Read the evidence from the details of an audit entry."""
    origin_code = text(details, "given")
    entered = text(details, "entered")
    return AuthorityEvidence(
        administrator=details.get("administrator") is True,
        grant_method=next((origin for origin in GrantOrigin if origin == origin_code), GrantOrigin.UNKNOWN),
        asked_by=text(details, "asked_by"),
        approved_by=text(details, "approved_by"),
        granted_at=dt.datetime.fromisoformat(entered) if entered else None,
        account_access_events=tuple(map(read_access_event, rows(details.get("ways_in")))),
    )


def distinct_approver(requester: str, approver: str) -> str:
    """Return the approver, or "" if the requester acted alone."""
    return "" if approver == requester else approver


def classify_grant(person: str, requester: str, approver: str) -> GrantOrigin:
    """Classify a person's appointment or acting order by who requested and approved it."""
    if requester == SYSTEM.id:
        return GrantOrigin.BY_SYSTEM
    if distinct_approver(requester, approver):
        return GrantOrigin.BY_SELF_AND_ONE if person in {requester, approver} else GrantOrigin.BY_TWO
    return GrantOrigin.BY_SELF if requester == person else GrantOrigin.BY_ONE


def authority_evidence_of(session: Session, actor: Actor, at: dt.datetime) -> AuthorityEvidence:
    """Return the staff register's evidence for a person who acted in a capacity at a given time."""
    appointments = session.scalars(
        select(PositionAppointment)
        .where(*_in_force(PositionAppointment, actor.id, at))
        .order_by(PositionAppointment.id)
    ).all()
    orders = session.scalars(select(ActingOrder).where(*_in_force(ActingOrder, actor.id, at))).all()
    terms: list[PositionAppointment | ActingOrder] = [*appointments, *orders]
    administrator = any(grant.position == ADMIN for grant in terms)
    position, order_id = split_capacity(actor.capacity)
    term: PositionAppointment | ActingOrder | None = next(
        (acting_order for acting_order in orders if acting_order.id == order_id), None
    )
    if order_id is None:
        term = next((appointment for appointment in reversed(appointments) if appointment.position == position), None)
    access_events = access_events_of(session, actor.id, at)
    if term is None:
        return AuthorityEvidence(administrator, GrantOrigin.UNKNOWN, account_access_events=access_events)
    change = _correction_extending_term(session, term, at)
    ((requester, approver),) = authors_of_changes(session, [change]) if change else authors_of_terms(session, [term])
    entered = change.recorded_at if change else term.recorded_at
    origin = classify_grant(actor.id, requester, approver)
    return AuthorityEvidence(
        administrator, origin, requester, distinct_approver(requester, approver), entered, access_events
    )


def _in_force(kind: type[PositionAppointment | ActingOrder], person: str, at: dt.datetime) -> list[ColumnElement[bool]]:
    """Return the conditions for the appointments or orders under which a person could act at a time.

    A backdated start or end does not change what the person could do before it was recorded.
    """
    could_act = or_(covers(kind, at), (kind.valid_from <= at) & (kind.acted_until > at))
    return [kind.person_id == person, kind.recorded_at <= at, could_act]


def _correction_extending_term(
    session: Session, term: PositionAppointment | ActingOrder, at: dt.datetime
) -> RegisterCorrection | None:
    """Return the correction that extended a term to cover `at`. Its author counts as the grantor."""
    query = select(RegisterCorrection).where(
        RegisterCorrection.person_id == term.person_id, RegisterCorrection.recorded_at <= at, is_term_change()
    )
    records = session.scalars(query.order_by(RegisterCorrection.id.desc())).all()
    if not records:
        return None
    for change in map(TermHistory(session, {term.person_id}).change, records):
        if (
            change.term is term
            and change.cause is None
            and _period_contains(change.after, at)
            and not _period_contains(change.before, at)
        ):
            return change.record
    return None


def _period_contains(days: TermDates | None, at: dt.datetime) -> bool:
    return days is not None and days.start <= at and (days.end is None or at < days.end)
