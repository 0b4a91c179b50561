"""Notifies position holders and their substitutes when an acting order is issued, ended or changed.

A notification stores "facts", from which its text is rendered later; `MessageKind` documents their keys. "as" is why
the person is notified, "how" is the kind of order, and "own" marks the substitute's copy. "lost" means that the period
was cut short because the substitute's own appointment ends, and "also_away" that they are absent themselves.
"""

from __future__ import annotations

import datetime as dt
import uuid

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import WITHDRAWN, dismiss_notifications
from saanphaen.workflows.organization.authority import appointing_positions
from saanphaen.workflows.organization.delegation.absences import orders_for_absences, positions_held_by
from saanphaen.workflows.organization.delegation.coverage_gaps import shared_period, work_covered_by
from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment, overlaps
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.positions.substitutes import holders_at
from saanphaen.workflows.organization.positions.term_history import TermCut
from saanphaen.workflows.organization.roles import office_manager_of


def notify_of_order(session: Session, order: ActingOrder, *, now: dt.datetime) -> None:
    """Urgently notify the substitute and all who hold the position during the order, except its author.

    An order that covers an absence notifies only the absent person and the substitute. Nobody is notified twice.
    """
    facts = {
        "name": order.number,
        "group": order.position,
        "as": "concerned",
        "person": order.person_id,
        "by": order.recorded_by,
        "how": order.kind,
        "from": order.valid_from.isoformat(),
        "until": order.valid_to.isoformat() if order.valid_to is not None else None,
    }
    people = {*session.scalars(_select_represented_people(order, now, order.valid_to)), order.person_id} - {
        order.recorded_by
    }
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.ACTED_FOR,
            key=f"order:{order.id}",
            facts=facts | {"own": person == order.person_id},
            urgent=True,
        )
        for person in sorted(people)
    ]
    notify(session, notices, now=now)


def notify_of_absence(session: Session, absence: Absence, *, now: dt.datetime) -> None:
    """Urgently notify the substitute of a new absence, and the people whose work the absent person covers then."""
    orders = orders_for_absences(session, [absence.id])
    for order in orders:
        notify_of_order(session, order, now=now)
    start = max(absence.valid_from, now)
    notices = [] if orders else [_notice_for_colleague(absence, start)]
    for term in work_covered_by(session, absence.person_id, start, absence.valid_to):
        facts = {"as": "concerned", "also_away": True, "person": absence.person_id}
        facts |= _period_facts(*shared_period(term, start, absence.valid_to))
        facts |= {"absence": term.id} if isinstance(term, Absence) else {"group": term.position}
        key = _gap_key(absence, term)
        notices += [
            Notice(person_id=owner, kind=MessageKind.ACTED_FOR, key=key, facts=facts, urgent=True)
            for owner in _owners_of(session, term, now)
            if owner != absence.person_id
        ]
    notify(session, notices, now=now)


def _notice_for_colleague(absence: Absence, start: dt.datetime) -> Notice:
    """Return the notice for a substitute who holds the same position, and so has no acting order."""
    facts = {"as": "concerned", "own": True, "away": absence.person_id, "group": "", "name": absence.number}
    facts |= _period_facts(start, absence.valid_to)
    key = f"absence:{absence.id}"
    return Notice(person_id=absence.substitute_id, kind=MessageKind.ACTED_FOR, key=key, facts=facts, urgent=True)


def _period_facts(start: dt.datetime, end: dt.datetime | None) -> dict[str, object]:
    return {"from": start.isoformat(), "until": end.isoformat() if end is not None else None}


def _owners_of(session: Session, term: Absence | ActingOrder, now: dt.datetime) -> list[str]:
    """Return whose work a substitute does. For a vacant position, these are the people who appoint to it."""
    if isinstance(term, Absence):
        return [term.person_id]
    holders = holders_at(session, term.position, now)
    return sorted(
        holders or {head.person for head in holders_of_any(session, appointing_positions(term.position), now)}
    )


def _gap_key(absence: Absence, covered: Absence | ActingOrder) -> str:
    return f"also-away:{absence.id}:{covered.__tablename__}:{covered.id}"


def dismiss_gap_notices(session: Session, absence: Absence, *, now: dt.datetime) -> None:
    """Settle the warnings about gaps that have closed, because this absence was cancelled or shortened.

    It may be the absence of the substitute, or that of the person whose work they cover.
    """
    pairs = [(absence, covered) for covered in work_covered_by(session, absence.person_id, now, None)]
    of_substitute = select(Absence).filter_by(person_id=absence.substitute_id).where(overlaps(Absence, now, None))
    pairs += [(away, absence) for away in session.scalars(of_substitute)]
    for away, covered in pairs:
        start, end = shared_period(covered, max(away.valid_from, now), away.valid_to)
        if end is not None and end <= start:
            warnings = select(Notification.id).where(
                Notification.person_id.in_(_owners_of(session, covered, now)),
                Notification.key == _gap_key(away, covered),
            )
            dismiss_notifications(session, warnings, reason=WITHDRAWN, now=now)


def notify_of_early_end(session: Session, row: ActingOrder | Absence, *, by: str, now: dt.datetime) -> None:
    """Urgently notify a substitute that someone else has ended their assignment early or cancelled it."""
    if isinstance(row, Absence):
        person = row.substitute_id
        order = next(iter(orders_for_absences(session, [row.id])), None)
    else:
        person = row.person_id
        order = row
    facts: dict[str, object] = {"as": "concerned", "ended": True, "by": by, "from": row.valid_from.isoformat()}
    facts["until"] = (row.valid_to or now).isoformat()
    if order is not None:
        facts |= {"name": order.number, "group": order.position, "how": order.kind}
    elif isinstance(row, Absence):
        facts["away"] = row.person_id
    if person != by:
        key = f"ended:{uuid.uuid4().hex}"
        notify(
            session, [Notice(person_id=person, kind=MessageKind.ACTED_FOR, key=key, facts=facts, urgent=True)], now=now
        )


def notify_of_moved_end(session: Session, row: ActingOrder | Absence, cut: TermCut | None, now: dt.datetime) -> None:
    """Urgently notify the absent person or the holders that the substitute's own term has moved the end date.

    The substitute is notified about their own order, and an absent person's office about the uncovered days.
    """
    until = row.valid_to.isoformat() if row.valid_to is not None else None
    facts: dict[str, object] = {
        "as": "concerned",
        "from": row.valid_from.isoformat(),
        "until": until,
        "lost": cut is not None,
    }
    if isinstance(row, Absence):
        facts |= {"person": row.substitute_id, "absence": row.id}
        offices = set(filter(None, map(office_manager_of, positions_held_by(session, row.person_id, now))))
        office_heads = holders_of_any(session, offices, now) if cut is not None else ()
        facts_by_person = {head.person: facts | {"away": row.person_id} for head in office_heads} | {
            row.person_id: facts
        }
    else:
        facts |= {"person": row.person_id, "name": row.number, "group": row.position, "how": row.kind}
        holders = session.scalars(_select_represented_people(row, now, cut.planned_end if cut else row.valid_to)).all()
        # An absence has its own notice.
        facts_by_person = dict.fromkeys(holders if row.absence_id is None else (), facts)
        facts_by_person[row.person_id] = facts | {"own": True}
    key = f"other-end:{uuid.uuid4().hex}"
    kind = MessageKind.ACTED_FOR
    notices = [
        Notice(person_id=person, kind=kind, key=key, facts=facts_by_person[person], urgent=True)
        for person in sorted(facts_by_person)
    ]
    notify(session, notices, now=now)


def _select_represented_people(order: ActingOrder, now: dt.datetime, end: dt.datetime | None) -> Select[str]:
    """Return a query for the people whose authority the order delegates before `end`."""
    if order.absence_id is not None:
        return select(Absence.person_id).where(Absence.id == order.absence_id)
    overlaps = or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > max(order.valid_from, now))
    holders = select(PositionAppointment.person_id).where(PositionAppointment.position == order.position, overlaps)
    return holders if end is None else holders.where(PositionAppointment.valid_from < end)
