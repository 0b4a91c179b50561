"""Who works in offices: the people of one, how many there are in many, and all terms of one person."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, and_, case, func, literal, or_, select, union_all
from sqlalchemy.orm import Session

from workflows.core.thai import tidy
from workflows.organization.geography import NATION, province_of
from workflows.organization.models import (
    ActingOrder,
    ClusterMembership,
    Holding,
    Person,
    Position,
    Unit,
    comes_later,
    covers,
)
from workflows.organization.people_search import Among, Candidate, Others, find_people
from workflows.organization.roles import UnitKind
from workflows.organization.staff_import.names import name_key
from workflows.organization.structure.installation_scope import staffed_units

_TERMS: Final = (Holding, ActingOrder)


@dataclass(frozen=True, slots=True)
class Member:
    """Somebody who holds a position at an office, today or later."""

    holding: int
    person: str
    name: str
    position: str
    title: str  # of the job, as typed
    start: dt.datetime
    end: dt.datetime | None


@dataclass(frozen=True, slots=True)
class OfficeFilter:
    """Which offices of a unit: of one kind, with some text in the name, closed ones too."""

    kind: UnitKind | None = None
    text: str = ""
    closed: bool = False


def count_offices(session: Session, parent: str, wanted: OfficeFilter) -> int:
    """Return how many offices below a unit there are."""
    return session.scalar(select(func.count()).select_from(Unit).where(*_below(session, parent, wanted))) or 0


def offices_below(session: Session, parent: str, wanted: OfficeFilter, *, limit: int, skip: int = 0) -> Sequence[Unit]:
    """Return a page of the offices below a unit, by kind and name."""
    kinds = case({kind: place for place, kind in enumerate(UnitKind)}, value=Unit.kind)
    below = select(Unit).where(*_below(session, parent, wanted))
    page = below.order_by(Unit.closed_at.is_not(None), kinds, Unit.name_order, Unit.code).offset(skip).limit(limit)
    return session.scalars(page).all()


def count_people(session: Session, units: Collection[str], at: dt.datetime) -> Mapping[str, int]:
    """Return how many people hold positions at a moment at these units and in all that lies in them.

    Each person counts once for a unit, whatever they hold there; units without anybody are missing.
    """
    people = func.count(Holding.person_id.distinct())
    everybody = select(literal(NATION), people).where(covers(Holding, at))  # all units lie in it
    members = select(ClusterMembership.cluster, ClusterMembership.province)
    members = members.where(ClusterMembership.cluster.in_(units), covers(ClusterMembership, at))
    itself = select(Unit.code.label("area"), Unit.code.label("unit")).where(Unit.code.in_({*units} - {NATION}))
    begin = union_all(itself, members).subquery()
    inside = select(begin.c.area, begin.c.unit).cte("inside", recursive=True)
    inside = inside.union(select(inside.c.area, Unit.code).join(inside, Unit.parent == inside.c.unit))
    counted = (
        select(inside.c.area, people)
        .join(Position, Position.unit == inside.c.unit)
        .join(Holding, Holding.position == Position.code)
        .where(covers(Holding, at))
        .group_by(inside.c.area)
    )
    found = union_all(counted, everybody) if NATION in units else counted
    return dict(session.execute(found).all())


def count_members(session: Session, positions: Collection[str], at: dt.datetime) -> int:
    """Return how many lines `members_of` has on all pages."""
    return session.scalar(select(func.count()).select_from(Holding).where(*_now_or_later(positions, at))) or 0


def members_of(
    session: Session, positions: Sequence[str], at: dt.datetime, *, limit: int, skip: int = 0
) -> list[Member]:
    """Return a page of those who hold these positions now or later: in the order of the positions, then by name."""
    if not positions:
        return []
    places = case({position: place for place, position in enumerate(positions)}, value=Holding.position)
    held = (
        select(Holding, Person.name)
        .join(Person, Person.id == Holding.person_id)
        .where(*_now_or_later(positions, at))
        .order_by(places, Holding.valid_from > at, Person.name_order, Holding.id)
    )
    return [_member(row, name) for row, name in session.execute(held.offset(skip).limit(limit))]


def terms_of(session: Session, person_id: str, *, limit: int = 100) -> tuple[list[Holding], list[ActingOrder]]:
    """Return the positions that a person holds, held or will hold, and the acting orders, the newest first."""
    holdings = select(Holding).where(Holding.person_id == person_id).order_by(Holding.valid_from.desc(), Holding.id)
    orders = select(ActingOrder).where(ActingOrder.person_id == person_id)
    orders = orders.order_by(ActingOrder.valid_from.desc(), ActingOrder.id)
    return list(session.scalars(holdings.limit(limit))), list(session.scalars(orders.limit(limit)))


def next_holding(session: Session, person_id: str, at: dt.datetime) -> Holding | None:
    """Return the next position that a person will hold, None where none is known."""
    return next_holdings(session, [person_id], at).get(person_id)


def next_holdings(session: Session, people: Collection[str], at: dt.datetime) -> Mapping[str, Holding]:
    """Return the next position that each of these people will hold; for whom none is known is missing."""
    ahead = select(Holding).where(Holding.person_id.in_(people), comes_later(at))
    found = session.scalars(ahead.order_by(Holding.valid_from.desc(), Holding.id.desc()))
    return {holding.person_id: holding for holding in found}  # the earliest comes last


def first_days(session: Session, people: Collection[str], at: dt.datetime) -> Mapping[str, dt.datetime]:
    """Return when those of these people begin who hold no position yet."""
    ahead = next_holdings(session, people, at)
    here = set(session.scalars(select(Holding.person_id).where(Holding.person_id.in_(ahead), covers(Holding, at))))
    return {person: holding.valid_from for person, holding in ahead.items() if person not in here}


def count_terms(session: Session, position: str) -> int:
    """Return how many lines `terms_in` has on all pages."""
    counted = (select(func.count()).select_from(table).where(table.position == position) for table in _TERMS)
    return sum(session.scalar(count) or 0 for count in counted)


def terms_in(
    session: Session, position: str, at: dt.datetime, *, limit: int, skip: int = 0
) -> list[Holding | ActingOrder]:
    """Return a page of all holdings of a position and orders for it: those that are not over first, by date."""
    lines = union_all(
        *(
            select(
                literal(table.__tablename__).label("kind"), table.id, table.valid_from,
                and_(table.valid_to.is_not(None), table.valid_to <= at).label("over"),
            ).where(table.position == position)
            for table in _TERMS
        )
    ).subquery()  # fmt: skip
    page = select(lines.c.kind, lines.c.id).order_by(lines.c.over, lines.c.valid_from.desc(), lines.c.id.desc())
    found = session.execute(page.offset(skip).limit(limit)).all()
    rows: dict[tuple[str, int], Holding | ActingOrder] = {}
    for table in _TERMS:
        keys = [key for kind, key in found if kind == table.__tablename__]
        some: list[Holding | ActingOrder] = []
        some += session.scalars(select(table).where(table.id.in_(keys)))
        rows |= {(table.__tablename__, row.id): row for row in some}
    return [rows[kind, key] for kind, key in found]


def present_in(
    session: Session, positions: Collection[str], at: dt.datetime, *, most: int
) -> tuple[list[Holding | ActingOrder], Mapping[str, int]]:
    """Return who is in these positions now, a few of each, and how many there are in all."""
    rows: list[Holding | ActingOrder] = []
    counts: Counter[str] = Counter()
    for table in _TERMS:
        here = (table.position.in_(positions), covers(table, at))
        place = func.row_number().over(partition_by=table.position, order_by=(table.valid_from, table.id))
        numbered = select(table.id, place.label("place")).where(*here).subquery()
        few = select(table).join(numbered, numbered.c.id == table.id).where(numbered.c.place <= most)
        rows += session.scalars(few.order_by(table.valid_from, table.id))
        counted = select(table.position, func.count()).where(*here).group_by(table.position)
        counts.update(dict(session.execute(counted).all()))
    return rows, counts


def people_named(session: Session, name: str, at: dt.datetime) -> Sequence[Candidate]:
    """Return the people of this name, also who have left, however title and blanks are written."""
    wanted = name_key(name)
    if not wanted.family:
        return []
    found = find_people(session, name, Among(others=Others.EVERYBODY, left=True), at)
    return [one for one in found.people if name_key(one.name) == wanted]


def _below(session: Session, parent: str, wanted: OfficeFilter) -> Iterator[ColumnElement[bool]]:
    units = None if province_of(parent) else staffed_units(session)
    if units is not None and (parent == NATION or parent in units):
        yield Unit.code.in_(units - {parent})
    else:
        yield Unit.parent == parent
    if not wanted.closed:
        yield Unit.closed_at.is_(None)
    if wanted.kind is not None:
        yield Unit.kind == wanted.kind
    for word in tidy(wanted.text).split():
        yield or_(*(name.icontains(word, autoescape=True) for name in (Unit.name_th, Unit.name_en)))


def _now_or_later(positions: Collection[str], at: dt.datetime) -> tuple[ColumnElement[bool], ...]:
    begun = or_(Holding.valid_to.is_(None), Holding.valid_to > Holding.valid_from)
    return Holding.position.in_(positions), or_(Holding.valid_to.is_(None), Holding.valid_to > at), begun


def _member(row: Holding, name: str) -> Member:
    return Member(row.id, row.person_id, name, row.position, row.title, row.valid_from, row.valid_to)
