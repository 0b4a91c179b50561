"""Finds who requested and who approved the change that wrote a record of the staff register.

A term is an appointment or an acting order. The module also detects confirmations that may not be independent, because
one of the two people had gained access to the other's account, or one person could have set up both.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import QueryableAttribute, Session, defer

from saanphaen.workflows.imports.undo import UNDO_REASON
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, ChangeRequest, RequestState
from saanphaen.workflows.organization.approvals.unit_staff import may_have_set_up
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.term_history import TermChange
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.account_status import ACCOUNT_ACCESS_GRANTS, RECENT_ACCESS_PERIOD
from saanphaen.workflows.organization.safeguards.two_person_rule import ADMINISTRATOR_ACTIONS

RecordOrigin: TypeAlias = tuple[str, dt.datetime | None, int | None]
"""Who wrote a record, when they wrote it, and the id of the request that it came from."""
_Records: TypeAlias = Sequence[tuple[RecordOrigin, Collection[str]]]

STAFFING_ACTIONS: Final = ("appoint", "dismiss", "account_access", *ADMINISTRATOR_ACTIONS)
"""The actions that start and end terms, and correct the register."""
TERM_ACTIONS: Final = (*STAFFING_ACTIONS, "acting_order")
_ACTIONS_BY_TERM_TYPE: Final = {PositionAppointment: STAFFING_ACTIONS, ActingOrder: ("acting_order", "appoint")}
_APPROVED: Final = ChangeRequest.state == RequestState.APPROVED
_LEGACY_APPROVED: Final = _APPROVED & (ChangeRequest.kind == "")
"""Requests that earlier releases applied. Their records have no request id, only the same timestamp."""


def authors_of_terms(session: Session, terms: Sequence[PositionAppointment | ActingOrder]) -> list[tuple[str, str]]:
    """Return the requester and the approver of each term. The approver is empty if there was no request."""
    return authors_of_records(session, [(origin_of_record(term), _ACTIONS_BY_TERM_TYPE[type(term)]) for term in terms])


def authors_of_endings(session: Session, terms: Sequence[PositionAppointment | ActingOrder]) -> list[tuple[str, str]]:
    """Return who requested and who approved the end of each term. Both are empty if nobody has ended it."""
    ends = [
        (term.ended_by, term.ended_at, term.ended_request_id) if term.ended_by else ("", None, None) for term in terms
    ]
    return authors_of_records(session, [(end, STAFFING_ACTIONS) for end in ends])


def authors_of_changes(session: Session, changes: Sequence[RegisterCorrection]) -> list[tuple[str, str]]:
    """Return who requested and who approved each change to a term."""
    return authors_of_records(session, [(origin_of_record(change), TERM_ACTIONS) for change in changes])


def capacities_of_changers(session: Session, changes: Sequence[TermChange]) -> list[str]:
    """Return the capacity (the user's position) in which each change was made or requested.

    The capacity is empty if it is unknown.
    """
    requests = _find_requests(session, [(origin_of_record(change.record), TERM_ACTIONS) for change in changes])
    return [(request or change).capacity for change, request in zip(changes, requests, strict=True)]


def authors_of_records(session: Session, records: _Records) -> list[tuple[str, str]]:
    """Return the requester and the approver of each record.

    `records` pairs the origin of each record with the actions that can write such a record.
    """
    return [
        (request.asked_by, request.answered_by or "") if request else (origin[0], "")
        for (origin, _actions), request in zip(records, _find_requests(session, records), strict=True)
    ]


def origin_of_record(row: PositionAppointment | ActingOrder | RegisterCorrection) -> RecordOrigin:
    """Return who wrote a row of the staff register, when, and under which request."""
    return row.recorded_by, row.recorded_at, row.request_id


def comes_from_request(
    request_id: QueryableAttribute[Any], at: QueryableAttribute[Any], request_filter: ColumnElement[bool]
) -> ColumnElement[bool]:
    """Return the SQL condition that a record comes from a request that matches `request_filter`.

    `request_id` and `at` are the record's columns for its request and its timestamp.
    """
    return or_(
        request_id.in_(select(ChangeRequest.id).where(request_filter)),
        at.in_(select(ChangeRequest.answered_at).where(_LEGACY_APPROVED, request_filter)),
    )


def staffing_requests_at(session: Session, moments: Collection[dt.datetime]) -> set[tuple[str, dt.datetime | None]]:
    """Return the requester and the time of each staffing request applied at one of these moments.

    The lookup is by time because the evidence of authority that is stored with a decision has no request id.
    """
    query = select(ChangeRequest.asked_by, ChangeRequest.answered_at).where(
        _APPROVED, ChangeRequest.act.in_(TERM_ACTIONS), ChangeRequest.answered_at.in_(moments)
    )
    return {(person, at) for person, at in session.execute(query)} if moments else set()


def _find_requests(session: Session, records: _Records) -> list[ChangeRequest | None]:
    """Return the change request that wrote each record, or None for a record without one."""
    ids = {request_id for (_writer, _at, request_id), _actions in records if request_id is not None}
    moments = {at for (_writer, at, request_id), _actions in records if request_id is None and at is not None}
    query = (
        select(ChangeRequest)
        .options(defer(ChangeRequest.payload), defer(ChangeRequest.differences), defer(ChangeRequest.says))
        .where(ChangeRequest.id.in_(ids) | (_LEGACY_APPROVED & ChangeRequest.answered_at.in_(moments)))
        .order_by(ChangeRequest.id.desc())
    )
    requests_by_id = {request.id: request for request in session.scalars(query)} if ids or moments else {}

    def find_request(origin: RecordOrigin, actions: Collection[str]) -> ChangeRequest | None:
        writer, at, request_id = origin
        if request_id is None:
            legacy_requests = (
                candidate
                for candidate in requests_by_id.values()
                if not candidate.kind and candidate.answered_at == at and candidate.act in actions
            )
            return next(
                (candidate for candidate in legacy_requests if writer in {candidate.asked_by, candidate.answered_by}),
                None,
            )
        request = requests_by_id.get(request_id)
        # The system, not the requester, writes the side effects of a request.
        return request if request and request.asked_by == writer else None

    return [find_request(*record) for record in records]


@dataclass(frozen=True, slots=True)
class AccountAccessGrant:
    """Access to another person's account that somebody gained without a second approval."""

    at: dt.datetime
    is_permanent: bool

    def affects(self, moment: dt.datetime) -> bool:
        """Return whether this access casts doubt on a confirmation made at `moment`.

        An administrator could simply wait, so access that an administrator gained is permanent.
        """
        return self.at <= moment and (self.is_permanent or moment - self.at <= RECENT_ACCESS_PERIOD)


def account_access_grants_between(session: Session, people: Collection[str]) -> list[AccountAccessGrant]:
    """Return the occasions on which either of two people, acting alone, gained access to the other's account."""
    appointments = session.scalars(
        select(PositionAppointment).where(PositionAppointment.person_id.in_(people)).order_by(PositionAppointment.id)
    ).all()
    first_appointments = registering_appointments(appointments)
    access_events = [
        (term.person_id, requester, approver, term.recorded_at)
        for term, (requester, approver) in zip(
            first_appointments, authors_of_terms(session, first_appointments), strict=True
        )
    ]
    if (grants_query := ACCOUNT_ACCESS_GRANTS.query_for(session)) is not None:
        # The first column of the query is the owner of the account.
        rows = session.execute(grants_query.where(grants_query.selected_columns[0].in_(people)))
        access_events += [(owner, requester, approver, at) for owner, _kind, requester, approver, at in rows]
    orders = session.scalars(select(ActingOrder).where(ActingOrder.person_id.in_(people)))
    terms: list[PositionAppointment | ActingOrder] = [*appointments, *orders]
    administrator_terms = [term for term in terms if term.position == ADMIN]
    return [
        AccountAccessGrant(
            at, any(term.person_id == requester and was_in_force(term, at) for term in administrator_terms)
        )
        for owner, requester, approver, at in access_events
        if requester in people and requester != owner and approver in {"", requester, owner}
    ]


def registering_appointments(appointments: Sequence[PositionAppointment]) -> list[PositionAppointment]:
    """Return the appointments that added a person, with their email address, to the register.

    That is a person's first appointment, or the next one if the staff import that added them was undone. `appointments`
    must be in the order in which they were recorded.
    """
    first_appointments = []
    registered: set[str] = set()
    for appointment in appointments:
        if appointment.person_id not in registered:
            first_appointments.append(appointment)
        if appointment.end_reason != UNDO_REASON:
            registered.add(appointment.person_id)
    return first_appointments


def was_in_force(term: PositionAppointment | ActingOrder, moment: dt.datetime) -> bool:
    """Return whether the person could act in a term at a moment. A backdated start or end does not change that."""
    end = term.acted_until or term.valid_to
    return max(term.recorded_at, term.valid_from) <= moment and (end is None or moment < end)


def lacks_independent_check(
    session: Session,
    request: ApprovalRequest,
    grant_cache: dict[frozenset[str], list[AccountAccessGrant]] | None = None,
) -> bool:
    """Return whether one person could have both recorded and confirmed a request.

    Callers that check a list of requests pass a `grant_cache` to avoid repeated queries.
    """
    if request.state != RequestState.APPROVED or not request.answered_by or request.answered_at is None:
        return False
    grant_cache = {} if grant_cache is None else grant_cache
    people = frozenset({request.asked_by, request.answered_by})
    if people not in grant_cache:
        grant_cache[people] = account_access_grants_between(session, people)
        # Whoever reads an invitation chooses the password, and keeps it.
        if may_have_set_up(session, request.asked_by, people):
            grant_cache[people].append(AccountAccessGrant(dt.datetime.min.replace(tzinfo=dt.UTC), is_permanent=True))
    return any(grant.affects(request.answered_at) for grant in grant_cache[people])
