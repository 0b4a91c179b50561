"""Orders and absences follow the terms on which they rest, in the transaction that changes one: no worker is needed.

Their stored end is cut to that of the term, and given back with it as long as that end has not come.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache
from itertools import islice
from typing import Final, TypeAlias

from sqlalchemy import event, or_, select
from sqlalchemy.orm import Session, UOWTransaction
from sqlalchemy.orm.attributes import get_history

from engine import SYSTEM
from workflows.organization.delegation.absences import orders_in_place, orders_of
from workflows.organization.models import ENDING, Absence, ActingOrder, Holding, Person, overlaps
from workflows.organization.positions.acting_orders import ActingKind, in_the_place, lock
from workflows.organization.positions.departures import Resting, end_with, ending_with, let_go, over_at, successor_of
from workflows.organization.positions.term_history import Cut, How, changing, cut_of

Tell: TypeAlias = Callable[[Session, Resting, Cut | None, dt.datetime], None]
"""Hears that somebody stands in for other days than before, because of their own term; without a cut, as entered."""

_PEOPLE: Final = "people whose terms have changed"
_POSITIONS: Final = "positions whose terms have changed"
_AT_ONCE: Final = 10_000


@cache
def follow_terms(tell: Tell) -> None:
    """From now on let every transaction of an engine end with that, when all of a move or a succession is written."""

    def before_commit(session: Session) -> None:
        if session.info.get("now") is not None and not session.in_nested_transaction():
            update_dependent_terms(session, tell)

    event.listen(Session, "after_flush", _note)
    event.listen(Session, "before_commit", before_commit)


def update_dependent_terms(session: Session, tell: Tell) -> None:
    """Adjust the orders and absences that depend on the terms changed so far. Every commit does this."""
    session.flush()
    while people := _concerned(session):
        for person in sorted(people):
            _follow(session, person, session.info["now"], tell)


def _note(session: Session, _flush: UOWTransaction) -> None:
    redated = (row for row in session.dirty if isinstance(row, Holding) and _has_other_days(row))
    for row in (*session.new, *redated):
        if isinstance(row, Holding | ActingOrder | Absence):
            session.info.setdefault(_PEOPLE, set()).update(_named_by(row))
        if isinstance(row, Holding):
            session.info.setdefault(_POSITIONS, set()).add(row.position)


def _has_other_days(row: Holding) -> bool:
    return any(get_history(row, edge).has_changes() for edge in ("valid_from", "valid_to"))


def _named_by(row: Holding | Resting) -> set[str]:
    return {row.person_id, row.substitute_id} if isinstance(row, Absence) else {row.person_id}


def _concerned(session: Session) -> set[str]:
    """Return those of the people noted, and of whom these may follow, who stand in or are stood in for."""
    people, now = session.info.pop(_PEOPLE, set()), session.info["now"]
    for positions in _some(session.info.pop(_POSITIONS, ())):
        people.update(session.scalars(select(Holding.person_id).where(ENDING, Holding.position.in_(positions))))
    found: set[str] = set()
    for some in _some(people):
        lock(session, select(Person.id).where(Person.id.in_(some)))  # who names them at this moment waits, or is seen
        for row in _resting(session, some, now):
            found |= _named_by(row) & people
    return found


def _some(keys: Collection[str]) -> Iterator[list[str]]:
    rest = iter(sorted(keys))
    while some := list(islice(rest, _AT_ONCE)):
        yield some


def _resting(session: Session, people: Collection[str], now: dt.datetime) -> list[Resting]:
    """Return the absences that name these people and then the orders, as far as their end has not come."""
    named = or_(Absence.person_id.in_(people), Absence.substitute_id.in_(people))
    absences = session.scalars(select(Absence).where(named, Absence.valid_to > now).order_by(Absence.id)).all()
    theirs = or_(ActingOrder.person_id.in_(people), ActingOrder.absence_id.in_([one.id for one in absences]))
    lasts = or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > now)
    return [*absences, *session.scalars(select(ActingOrder).where(theirs, lasts).order_by(ActingOrder.id))]


def _follow(session: Session, person: str, now: dt.datetime, tell: Tell) -> None:
    """Give each order and absence of a person the end that the terms allow."""
    rows = _resting(session, [person], now)
    cuts = {row: cut for row in rows if (cut := cut_of(session, row)) is not None}
    ending = Holding.person_id.in_({one for row in rows for one in _named_by(row)}) & ENDING
    causes = select(Holding).where(ending | Holding.id.in_([cut.cause.id for cut in cuts.values()]))
    holdings = session.scalars(causes.order_by(Holding.id).execution_options(populate_existing=True)).all()
    for row, (end, cause) in _due_ends(session, holdings, cuts, now).items():
        if end == row.valid_to:
            continue
        if end is not None and (row.valid_to is None or end < row.valid_to):
            end_with(row, cause, end, now)
        else:
            _give_back(row, end, cuts[row], cause, now)
        tell_of_own_term(session, row, cause, now, tell)
    for holding in holdings:
        if (end := over_at(holding)) is not None and end <= now:
            let_go(session, holding, successor_of(session, holding, now), now)
    session.flush()


def tell_of_own_term(session: Session, row: Resting, cause: Holding, now: dt.datetime, tell: Tell) -> None:
    """Tell of the other end of a row, where the term of who stands in has moved it."""
    if cause.person_id == (row.substitute_id if isinstance(row, Absence) else row.person_id):
        tell(session, row, cut_of(session, row), now)


def _due_ends(
    session: Session, holdings: Sequence[Holding], cuts: Mapping[Resting, Cut], now: dt.datetime
) -> dict[Resting, tuple[dt.datetime | None, Holding]]:
    """Return when rows end and by which holding, reckoned as if none of them had been cut before."""
    stored = {row: row.valid_to for row in cuts}
    for row, cut in cuts.items():
        row.valid_to = _free_until(session, row, cut)
    due = {row: (row.valid_to, cut.cause) for row, cut in cuts.items()}
    for holding in holdings:
        if (over := over_at(holding)) is None:
            continue
        for row in ending_with(session, holding, over, successor_of(session, holding, max(over, now))):
            end, known = max(over, row.valid_from), due[row][0] if row in due else None
            if known is None or end < known:
                due[row] = end, holding
    for row, kept in stored.items():
        row.valid_to = kept
    return due


def _free_until(session: Session, row: Resting, cut: Cut) -> dt.datetime | None:
    """Return until when a row that was cut could go on: as it was entered, up to what has taken its place since."""
    end = row.valid_to or row.valid_from
    limits = [cut.planned]
    if isinstance(row, Absence):
        others = select(Absence.valid_from).where(Absence.person_id.in_(_named_by(row)), Absence.id != row.id)
        limits += session.scalars(others.where(overlaps(Absence, end, cut.planned)))
        ordered = orders_in_place(session, {one.position for one in orders_of(session, [row.id])}, end, cut.planned)
        limits += [one.valid_from for one in ordered]
    elif row.absence_id is not None:
        absence = session.get_one(Absence, row.absence_id)
        limits.append(absence.valid_to if absence.substitute_id == row.person_id else end)
    else:
        in_place = row.kind == ActingKind.IN_PLACE
        for table in (Holding, ActingOrder):
            since = select(table.valid_from).where(table.position == row.position, table.recorded_at >= cut.at)
            rivals = table.person_id == row.person_id
            if in_place:
                rivals |= in_the_place(row.position) if table is ActingOrder else table.valid_from >= end
            other = [ActingOrder.id != row.id] if table is ActingOrder else []
            limits += session.scalars(since.where(rivals, *other, overlaps(table, end, cut.planned)))
    return min((max(end, limit) for limit in limits if limit is not None), default=None)


def _give_back(row: Resting, end: dt.datetime | None, cut: Cut, cause: Holding, now: dt.datetime) -> None:
    """Let a row last longer again; with all its days it has the end, or none, that people had given it."""
    is_whole = end == cut.planned
    with changing(row, How.TAKEN_BACK if is_whole else How.DAYS, reason="", actor=SYSTEM, now=now, cause=cause):
        row.valid_to = end
    if is_whole:
        said = cut.ended
        row.ended_by, row.end_reason = (said.recorded_by, said.reason) if said else (None, "")
        if isinstance(row, ActingOrder):
            row.ended_at, row.was_until = (said.recorded_at, row.was_until) if said else (None, None)
            row.ended_request_id = said.request_id if said else None
