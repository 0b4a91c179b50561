"""Finds who requested and who approved the change that wrote a record."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import QueryableAttribute, Session, defer

from workflows.imports.undo import UNDO_REASON
from workflows.organization.approvals.models import ApprovalRequest, ChangeRequest, RequestState
from workflows.organization.models import ActingOrder, Correction, Holding
from workflows.organization.positions.term_history import TermChange
from workflows.organization.roles import ADMIN
from workflows.organization.safeguards.account_status import OPENINGS, RECENT

Written: TypeAlias = tuple[str, dt.datetime | None, int | None]
"""The writer that a record names, when it was written, and its request id."""
_Records: TypeAlias = Sequence[tuple[Written, Collection[str]]]

OF_STAFF: Final = ("appoint", "dismiss", "account_access")
"""The actions that start and end terms, and correct the register."""
_OF_TERMS: Final = (*OF_STAFF, "acting_order")
_ACTS: Final = {Holding: OF_STAFF, ActingOrder: ("acting_order", "appoint")}
_APPROVED: Final = ChangeRequest.state == RequestState.APPROVED
_WITHOUT_IDS: Final = _APPROVED & (ChangeRequest.kind == "")
"""Requests that earlier releases applied. Their records have no request id, only the same timestamp."""


def authors_of(session: Session, terms: Sequence[Holding | ActingOrder]) -> list[tuple[str, str]]:
    """Return the requester and the approver of each term. The approver is empty if there was no request."""
    return writers_of(session, [(written(term), _ACTS[type(term)]) for term in terms])


def enders_of(session: Session, terms: Sequence[Holding | ActingOrder]) -> list[tuple[str, str]]:
    """Return the same for the end of each term. Both are empty if nobody has ended it."""
    ends = [(one.ended_by, one.ended_at, one.ended_request_id) if one.ended_by else ("", None, None) for one in terms]
    return writers_of(session, [(end, OF_STAFF) for end in ends])


def changers_of(session: Session, changes: Sequence[Correction]) -> list[tuple[str, str]]:
    """Return the same for changes of terms."""
    return writers_of(session, [(written(one), _OF_TERMS) for one in changes])


def capacities_of_changers(session: Session, changes: Sequence[TermChange]) -> list[str]:
    """Return the capacity in which each change was made or requested. It is empty if unknown."""
    requests = _requests(session, [(written(one.record), _OF_TERMS) for one in changes])
    return [(request or one).capacity for one, request in zip(changes, requests, strict=True)]


def writers_of(session: Session, records: _Records) -> list[tuple[str, str]]:
    """Return the requester and the approver of any records, each given with the actions that can write it."""
    return [
        (request.asked_by, request.answered_by or "") if request else (record[0], "")
        for (record, _acts), request in zip(records, _requests(session, records), strict=True)
    ]


def written(row: Holding | ActingOrder | Correction) -> Written:
    """Return how a row of the staff register names its origin."""
    return row.recorded_by, row.recorded_at, row.request_id


def written_by(
    request_id: QueryableAttribute[Any], at: QueryableAttribute[Any], wanted: ColumnElement[bool]
) -> ColumnElement[bool]:
    """Return the condition that a record, given by these two columns, comes from a request that is `wanted`."""
    return or_(
        request_id.in_(select(ChangeRequest.id).where(wanted)),
        at.in_(select(ChangeRequest.answered_at).where(_WITHOUT_IDS, wanted)),
    )


def staffing_requests_at(session: Session, moments: Collection[dt.datetime]) -> set[tuple[str, dt.datetime | None]]:
    """Return who had a staffing request applied at these moments. Sealed evidence of authority has no request id."""
    found = select(ChangeRequest.asked_by, ChangeRequest.answered_at).where(
        _APPROVED, ChangeRequest.act.in_(_OF_TERMS), ChangeRequest.answered_at.in_(moments)
    )
    return {(person, at) for person, at in session.execute(found)} if moments else set()


def _requests(session: Session, records: _Records) -> list[ChangeRequest | None]:
    ids = {number for (_writer, _at, number), _acts in records if number is not None}
    moments = {at for (_writer, at, number), _acts in records if number is None and at is not None}
    query = (
        select(ChangeRequest)
        .options(defer(ChangeRequest.payload), defer(ChangeRequest.differences), defer(ChangeRequest.says))
        .where(ChangeRequest.id.in_(ids) | (_WITHOUT_IDS & ChangeRequest.answered_at.in_(moments)))
        .order_by(ChangeRequest.id.desc())
    )
    found = {one.id: one for one in session.scalars(query)} if ids or moments else {}

    def find(record: Written, acts: Collection[str]) -> ChangeRequest | None:
        writer, at, number = record
        if number is None:
            old = (one for one in found.values() if not one.kind and one.answered_at == at and one.act in acts)
            return next((one for one in old if writer in {one.asked_by, one.answered_by}), None)
        request = found.get(number)
        return request if request and request.asked_by == writer else None  # the system writes consequences

    return [find(*record) for record in records]


@dataclass(frozen=True, slots=True)
class Grant:
    """A way into another person's account that somebody gained without a second approval."""

    at: dt.datetime
    by_administrator: bool

    def affects(self, moment: dt.datetime) -> bool:
        """Tell whether it weakens a confirmation. An administrator could wait, so their grants never expire."""
        return self.at <= moment and (self.by_administrator or moment - self.at <= RECENT)


def grants_between(session: Session, people: Collection[str]) -> list[Grant]:
    """Return the acts by which either of two people alone gained a way into the other's account."""
    holdings = session.scalars(select(Holding).where(Holding.person_id.in_(people)).order_by(Holding.id)).all()
    registering = _registering(holdings)
    given = [
        (term.person_id, requester, approver, term.recorded_at)
        for term, (requester, approver) in zip(registering, authors_of(session, registering), strict=True)
    ]
    if (openings := OPENINGS.of(session)) is not None:
        rows = session.execute(openings.where(openings.selected_columns[0].in_(people)))
        given += [(owner, requester, approver, at) for owner, _kind, requester, approver, at in rows]
    orders = session.scalars(select(ActingOrder).where(ActingOrder.person_id.in_(people)))
    terms: list[Holding | ActingOrder] = [*holdings, *orders]
    administrators = [term for term in terms if term.position == ADMIN]
    return [
        Grant(at, any(term.person_id == requester and _was_in_force(term, at) for term in administrators))
        for owner, requester, approver, at in given
        if requester in people and requester != owner and approver in {"", requester, owner}
    ]


def _registering(holdings: Sequence[Holding]) -> list[Holding]:
    """Return the appointments that added a person, with their email address, to the register.

    That is a person's first appointment, or the next one if the staff list that added them was undone.
    `holdings` are in the order in which they were recorded.
    """
    found = []
    registered: set[str] = set()
    for holding in holdings:
        if holding.person_id not in registered:
            found.append(holding)
        if holding.end_reason != UNDO_REASON:
            registered.add(holding.person_id)
    return found


def _was_in_force(term: Holding | ActingOrder, moment: dt.datetime) -> bool:
    """Tell whether the person could act in a term at a moment. A backdated start or end does not change that."""
    end = term.acted_until or term.valid_to
    return max(term.recorded_at, term.valid_from) <= moment and (end is None or moment < end)


def lacks_independent_check(
    session: Session, request: ApprovalRequest, known: dict[frozenset[str], list[Grant]] | None = None
) -> bool:
    """Tell whether one person could have both recorded and confirmed a request. `known` caches grants for lists."""
    if request.state != RequestState.APPROVED or not request.answered_by or request.answered_at is None:
        return False
    known = {} if known is None else known
    people = frozenset({request.asked_by, request.answered_by})
    if people not in known:
        known[people] = grants_between(session, people)
    return any(grant.affects(request.answered_at) for grant in known[people])
