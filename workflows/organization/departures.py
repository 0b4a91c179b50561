"""What goes with somebody who leaves a position: orders that name them end, absences get another substitute.

Tasks are the duty's matter (`lapsing.py`), which calls this on the day.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from itertools import groupby

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM
from workflows.organization.acting import ActingKind, make_order
from workflows.organization.endings import bring_to_end
from workflows.organization.errors import OrderRefused
from workflows.organization.geography import province_of
from workflows.organization.models import Absence, ActingOrder, Holding, Period, covers, overlaps
from workflows.organization.roles import role_of, split_group
from workflows.organization.substitutes import able_positions, holders_at
from workflows.organization.term_changes import How, changing


def home_of(position: str) -> str:
    """Return where somebody in a position is: in the province of an office, else at the unit itself."""
    unit = split_group(position)[1]
    return province_of(unit) or unit


def successor_of(session: Session, row: Holding | ActingOrder, at: dt.datetime) -> str | None:
    """Return who takes over what somebody had in a position: whoever follows, or holds it where only one person can.

    None where nobody does; what somebody did on behalf of the holder goes back to the position.
    """
    if isinstance(row, Holding):
        follows = select(Holding.person_id).where(Holding.replaces == row.id, covers(Holding, at))
        found = session.scalar(follows.order_by(Holding.id).limit(1))
        if found is not None:
            return found
    elif row.kind != ActingKind.IN_PLACE:
        return None
    if not role_of(split_group(row.position)[0]).sole:
        return None
    return session.scalar(select(Holding.person_id).where(Holding.position == row.position, covers(Holding, at)))


def orders_with(session: Session, holding: Holding, end: dt.datetime) -> Sequence[ActingOrder]:
    """Return the acting orders that end with a holding: those that rest on it, and of who stands in for it."""
    still = overlaps(ActingOrder, end, None)
    own_absences = select(Absence.id).where(Absence.person_id == holding.person_id)
    stand_ins = (ActingOrder.position == holding.position) & ActingOrder.absence_id.in_(own_absences)
    theirs = ActingOrder.person_id == holding.person_id
    found = session.scalars(select(ActingOrder).where(still, stand_ins | theirs).order_by(ActingOrder.id)).all()
    was_held, leaves_home = end > holding.valid_from, _leaves_home(session, holding, end)

    def ends(order: ActingOrder) -> bool:
        if order.person_id != holding.person_id:
            return was_held
        absence = session.get(Absence, order.absence_id) if order.absence_id is not None else None
        without = {absence.person_id} if absence else holders_at(session, order.position, order.valid_from)
        able = _grounds(session, [order.position], order, end, without=without)
        is_last = leaves_home and order.valid_from < end and home_of(order.position) == home_of(holding.position)
        return _lapses(session, holding, order, end, able=able, is_last=is_last)

    return [order for order in found if ends(order)]


def over_at(holding: Holding) -> dt.datetime | None:
    """Return when what rests on a holding ends; where its end was written afterwards, people have acted until then."""
    return holding.acted_until or holding.valid_to


def let_go(session: Session, holding: Holding, successor: str | None, now: dt.datetime) -> None:
    """End what names somebody who has left a position, from that moment on; a successor stands in where they did."""
    end, reason = over_at(holding), holding.end_reason or "–"
    if end is None:
        return
    for order in orders_with(session, holding, end):
        bring_to_end(order, max(end, order.valid_from), reason, SYSTEM, noted=now)
    leaves_home, still = _leaves_home(session, holding, end), overlaps(Absence, end, None)
    if leaves_home:
        for absence in session.scalars(select(Absence).where(Absence.person_id == holding.person_id, still)).all():
            bring_to_end(absence, max(end, absence.valid_from), reason, SYSTEM, noted=now)
    for absence in session.scalars(select(Absence).where(Absence.substitute_id == holding.person_id, still)).all():
        start = max(end, absence.valid_from)
        able = _grounds(session, _held(session, absence.person_id, start), absence, end, without={absence.person_id})
        if _lapses(session, holding, absence, end, able=able, is_last=leaves_home):
            _replace_substitute(session, absence, successor, start=start, reason=reason, now=now)
    session.flush()


def _grounds(
    session: Session, positions: Collection[str], row: Period, end: dt.datetime, *, without: Collection[str]
) -> set[str]:
    """Return the positions from which one may act in others: on the first day of a row, or when a holding ends."""
    moments = {row.valid_from, max(end, row.valid_from)}
    return {able for one in positions for at in moments for able in able_positions(session, one, at, without=without)}


def _lapses(
    session: Session, holding: Holding, row: Period, end: dt.datetime, *, able: set[str], is_last: bool
) -> bool:
    """Tell whether a holding was the last from which somebody may act as an order or absence says.

    What no rule allows, being older than the rules, ends with the last position there (`is_last`).
    """
    if end <= holding.valid_from and row.valid_from < end:
        return False  # it began without this holding, which never did
    goes_on = not able.isdisjoint(_held(session, holding.person_id, max(end, row.valid_from)))
    return not goes_on and (holding.position in able or is_last)


def _held(session: Session, person: str, at: dt.datetime) -> Sequence[str]:
    return session.scalars(select(Holding.position).where(Holding.person_id == person, covers(Holding, at))).all()


def _leaves_home(session: Session, holding: Holding, end: dt.datetime) -> bool:
    """Tell whether a holding was somebody's last position in its province, cluster or body."""
    homes = map(home_of, _held(session, holding.person_id, end))
    return end > holding.valid_from and home_of(holding.position) not in homes


def _replace_substitute(
    session: Session, absence: Absence, successor: str | None, *, start: dt.datetime, reason: str, now: dt.datetime
) -> None:
    """Let the successor stand in for who is away; without one the absence ends, so that somebody hears of the work."""
    orders = session.scalars(
        select(ActingOrder).where(ActingOrder.absence_id == absence.id).order_by(ActingOrder.position, ActingOrder.id)
    ).all()
    for order in orders:
        if order.valid_to is None or order.valid_to > start:
            bring_to_end(order, max(start, order.valid_from), reason, SYSTEM, noted=now)
    if successor is None or successor == absence.person_id:
        bring_to_end(absence, start, reason, SYSTEM, noted=now)
        return
    with changing(absence, How.SUBSTITUTE, reason=reason, actor=SYSTEM, now=now):
        absence.substitute_id = successor
    for position, of_position in groupby(orders, key=lambda order: order.position):
        last = list(of_position)[-1]
        try:
            order = make_order(
                session, successor, position, kind=ActingKind.AWAY, number=last.number, dated=last.dated, start=start,
                end=absence.valid_to, actor=SYSTEM, now=now,
            )  # fmt: skip
        except OrderRefused:
            continue  # the successor acts there anyway
        order.absence_id = absence.id
