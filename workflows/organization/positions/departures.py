"""What goes with somebody who leaves a position: orders that name them end, absences get another substitute.

The command that changes a term sets their ends (`dependent_terms.py`).
On that day, a periodic job reassigns the tasks (`task_reassignment.py`).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from itertools import groupby
from typing import Final, TypeAlias

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM
from workflows.organization.errors import OrderRefused
from workflows.organization.geography import province_of
from workflows.organization.models import Absence, ActingOrder, Holding, Period, covers, overlaps
from workflows.organization.positions.acting_orders import ActingKind, make_order
from workflows.organization.positions.endings import bring_to_end
from workflows.organization.positions.substitutes import able_positions, holders_at, ranks_of
from workflows.organization.positions.term_history import How, changing
from workflows.organization.roles import role_of, split_group

TERM_ENDS: Final = "วาระการดำรงตำแหน่งสิ้นสุด"
"""Why something ends with a holding for whose end nobody has given a reason."""

Resting: TypeAlias = ActingOrder | Absence
"""What lasts no longer than the holdings that allow it."""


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
    was_held, leaves_home = end > holding.valid_from, _leaves_home(session, holding, end, end)

    def ends(order: ActingOrder) -> bool:
        if order.person_id != holding.person_id:
            return was_held and order.position not in _held(session, holding.person_id, max(end, order.valid_from))
        absence = session.get(Absence, order.absence_id) if order.absence_id is not None else None
        without = {absence.person_id} if absence else holders_at(session, order.position, order.valid_from)
        able = _grounds(session, [order.position], order, holding, end, without=without)
        is_last = leaves_home and order.valid_from < end and home_of(order.position) == home_of(holding.position)
        return _lapses(session, holding, order, end, able=able, is_last=is_last)

    return [order for order in found if ends(order)]


def over_at(holding: Holding) -> dt.datetime | None:
    """Return when what rests on a holding ends; where its end was written afterwards, people have acted until then."""
    return holding.acted_until or holding.valid_to


def ending_with(session: Session, holding: Holding, end: dt.datetime, successor: str | None) -> list[Resting]:
    """Return all that ends with a holding; an absence that nobody covers does, so that somebody hears of the work."""
    own = select(Absence).where(Absence.person_id == holding.person_id, overlaps(Absence, end, None))
    found: list[Resting] = [*orders_with(session, holding, end)]
    found += [one for one in session.scalars(own).all() if _leaves_home(session, holding, end, one.valid_from)]
    for absence in _left_uncovered(session, holding, end):
        orders = select(ActingOrder).where(ActingOrder.absence_id == absence.id, overlaps(ActingOrder, end, None))
        found += session.scalars(orders.order_by(ActingOrder.id))
        found += [absence] if successor in {None, absence.person_id} else []
    return list(dict.fromkeys(found))


def end_with(row: Resting, holding: Holding, end: dt.datetime, now: dt.datetime) -> None:
    """Let an order or an absence end because a holding does."""
    bring_to_end(row, max(end, row.valid_from), holding.end_reason or TERM_ENDS, SYSTEM, noted=now, cause=holding)


def let_go(session: Session, holding: Holding, successor: str | None, now: dt.datetime) -> None:
    """End what names somebody who has left a position, from that moment on; a successor stands in where they did."""
    end = over_at(holding)
    if end is None:
        return
    for row in ending_with(session, holding, end, successor):
        end_with(row, holding, end, now)
    if successor is not None:
        for absence in _left_uncovered(session, holding, end):
            _replace_substitute(session, absence, successor, holding, start=max(end, absence.valid_from), now=now)
    session.flush()


def _left_uncovered(session: Session, holding: Holding, end: dt.datetime) -> list[Absence]:
    """Return the absences of others in which somebody can stand in no longer when a holding ends."""
    leaves_home = _leaves_home(session, holding, end, end)

    def lapses(absence: Absence) -> bool:
        held = _held(session, absence.person_id, max(end, absence.valid_from))
        able = _grounds(session, held, absence, holding, end, without={absence.person_id})
        return _lapses(session, holding, absence, end, able=able, is_last=leaves_home)

    covered = select(Absence).where(Absence.substitute_id == holding.person_id, overlaps(Absence, end, None))
    return list(filter(lapses, session.scalars(covered.order_by(Absence.id)).all()))


def _grounds(
    session: Session,
    positions: Collection[str],
    row: Period,
    holding: Holding,
    end: dt.datetime,
    *,
    without: Collection[str],
) -> set[str]:
    """Return the positions from which one may act in others: on the first day of a row, or when a holding ends.

    That holding counts also where its rank came next only while others were barred, which they are no longer.
    """
    moments = {row.valid_from, max(end, row.valid_from)}
    able = {able for one in positions for at in moments for able in able_positions(session, one, at, without=without)}
    next_rank = {each for one in positions for each in ranks_of(session, one, row.valid_from)[1]}
    return able | (next_rank & {holding.position})


def _lapses(
    session: Session, holding: Holding, row: Resting, end: dt.datetime, *, able: set[str], is_last: bool
) -> bool:
    """Tell whether a holding was the last from which somebody may act as an order or absence says.

    What no rule allows, being older than the rules, ends with the last position there (`is_last`).
    """
    if end <= holding.valid_from and row.valid_from < end:
        return False  # it began without this holding, which never did
    if row.recorded_at > end and row.valid_from >= end:
        return False  # it was entered when this holding was over
    goes_on = not able.isdisjoint(_held(session, holding.person_id, max(end, row.valid_from)))
    return not goes_on and (holding.position in able or is_last)


def _held(session: Session, person: str, at: dt.datetime) -> Sequence[str]:
    return session.scalars(select(Holding.position).where(Holding.person_id == person, covers(Holding, at))).all()


def _leaves_home(session: Session, holding: Holding, end: dt.datetime, then: dt.datetime) -> bool:
    """Tell whether a holding was somebody's last position in its province, cluster or body, and they are not back."""
    homes = map(home_of, _held(session, holding.person_id, max(end, then)))
    return end > holding.valid_from and home_of(holding.position) not in homes


def _replace_substitute(
    session: Session, absence: Absence, successor: str, left: Holding, *, start: dt.datetime, now: dt.datetime
) -> None:
    """Let the successor stand in for who is away."""
    orders = session.scalars(
        select(ActingOrder).where(ActingOrder.absence_id == absence.id).order_by(ActingOrder.position, ActingOrder.id)
    ).all()
    with changing(absence, How.SUBSTITUTE, reason=left.end_reason or TERM_ENDS, actor=SYSTEM, now=now, cause=left):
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
