"""Who holds a position from when to when: register a person, appoint, end a holding; nothing is ever deleted."""

from __future__ import annotations

import datetime as dt
import secrets
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy import and_, or_, select
from sqlalchemy.orm import Session

from engine import SYSTEM, Actor
from workflows.core.thai import tidy
from workflows.organization.errors import (
    OfficeRefused,
    PeriodRefused,
    PositionTaken,
    UnknownPerson,
    UnknownRecord,
    UnknownRole,
)
from workflows.organization.models import ActingOrder, Holding, Person, Position, Unit
from workflows.organization.positions.cluster_head import BECAUSE, HEAD, head_clusters
from workflows.organization.positions.corrections import correct
from workflows.organization.positions.endings import bring_to_end
from workflows.organization.positions.term_history import How
from workflows.organization.roles import Role, role_of, split_group
from workflows.organization.safeguards.two_person_rule import guard


def register_person(session: Session, name: str, *, email: str | None = None, person_id: str | None = None) -> Person:
    """Write a person under an id that says nothing about them, unless one is given.

    Raises:
        UnknownPerson: The id is the engine's own, or the name is empty.
    """
    if person_id == SYSTEM.id:
        raise UnknownPerson("Expected an id that is not the engine's, but got that one.")
    (person,) = register_people(session, [(name, email)], ids=[person_id or secrets.token_hex(8)])
    return person


def register_people(
    session: Session,
    wanted: Sequence[tuple[str, str | None]],
    *,
    ids: Sequence[str] = (),
    reusing: Sequence[Person] = (),
) -> Sequence[Person]:
    """Write people by name and address, all at once. A record in `reusing` is reopened for a person of its name.

    Raises:
        UnknownPerson: A name is empty.
    """
    if not all(name.strip() for name, _email in wanted):
        raise UnknownPerson("Expected a name, but got none.")
    keys = ids or [secrets.token_hex(8) for _ in wanted]
    unused, people = {person.name: person for person in reusing}, []
    for key, (name, email) in zip(keys, wanted, strict=True):
        person = unused.pop(tidy(name), None) or Person(id=key, name=tidy(name))
        person.email, person.left_at = address_of(email), None
        people.append(person)
    session.add_all(people)
    session.flush()
    return people


def address_of(email: str | None) -> str | None:
    """Return an address for mail as the register has it: in small letters, so that people are found by it."""
    return (email or "").strip().lower() or None


def correct_person(
    session: Session,
    person_id: str,
    *,
    name: str,
    email: str | None,
    reason: str = "",
    actor: Actor,
    now: dt.datetime,
    by_list: bool = False,
) -> Person:
    """Correct the name and the address for mail; the earlier name stays known, the earlier address does not.

    Raises:
        UnknownPerson: There is none, or the name is empty.
    """
    guard(session, actor, "appoint", "account_access")
    person = get_person(session, person_id)
    if not name.strip():
        raise UnknownPerson(f"Expected a name for {person_id}, but got none.", person=person_id)
    values = {"name": tidy(name), "email": address_of(email)}
    correct(session, person, values, reason=reason, actor=actor, now=now, by_list=by_list)
    return person


def get_person(session: Session, person_id: str) -> Person:
    """Return a person.

    Raises:
        UnknownPerson: There is none.
    """
    found = session.get(Person, person_id)
    if found is None:
        raise UnknownPerson(f"Expected a person of the register, but {person_id!r} is none.", person=person_id)
    return found


def leave(
    session: Session, person_id: str, *, at: dt.datetime, reason: str, actor: Actor, now: dt.datetime | None = None
) -> None:
    """Let a person do nothing any more from a moment on: everything that they hold or act in ends then.

    Of a moment that is past, `now` tells when that is written: what they have done until then stays theirs.

    Raises:
        UnknownPerson: There is none.
        PeriodRefused: Nobody says why.
    """
    guard(session, actor, "dismiss")
    person = get_person(session, person_id)
    if not reason.strip():
        raise PeriodRefused("Expected a reason for the end, but there is none.")
    person.left_at = at
    rows: list[Holding | ActingOrder] = []
    for table in (Holding, ActingOrder):
        still = or_(table.valid_to.is_(None), table.valid_to > at)
        rows += session.scalars(select(table).where(table.person_id == person_id, still))
    for row in rows:
        if isinstance(row, Holding) or row.absence_id is None:  # others end with the absence (`dependent_terms.py`)
            bring_to_end(row, max(at, row.valid_from), reason, actor, now=now, how=How.LEFT)
    session.flush()


@dataclass(frozen=True, slots=True)
class Appointment:
    """Somebody who is to hold a position."""

    person_id: str
    position: str
    start: dt.datetime
    end: dt.datetime | None = None
    title: str = ""
    replaces: int | None = None


def get_position(session: Session, code: str) -> Position:
    """Return a position.

    Raises:
        UnknownRole: The unit has no such position.
    """
    found = session.get(Position, code)
    if found is None:
        raise _no_position(code)
    return found


def _no_position(code: str) -> UnknownRole:
    return UnknownRole(f"Expected a position `role@unit` of the organisation, but got {code!r}.", position=code)


def appoint(
    session: Session,
    person_id: str,
    position: str,
    *,
    start: dt.datetime,
    end: dt.datetime | None = None,
    title: str = "",
    replaces: int | None = None,
    actor: Actor,
    now: dt.datetime,
) -> Holding:
    """Let a person hold a position from a moment up to another.

    Args:
        session: Where.
        person_id: Who.
        position: Which, `role@unit`.
        start: From when on.
        end: Until when; for good, unless given.
        title: Of the job, as people write it: นักวิเคราะห์นโยบายและแผนชำนาญการ.
        replaces: The holding that it follows: what that person has left undone goes to this one.
        actor: Who says so.
        now: When.

    Raises:
        OfficeRefused: The office is closed.
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: It ends before it begins.
        PositionTaken: The same person holds it then, or another one whom there can be only one of.
    """
    wanted = Appointment(person_id, position, start, end, title, replaces)
    (holding,) = appoint_all(session, [wanted], actor=actor, now=now)
    return holding


def appoint_all(
    session: Session, wanted: Sequence[Appointment], *, actor: Actor, now: dt.datetime
) -> Sequence[Holding]:
    """Let people hold positions, all of them or none: as `appoint`, with a handful of questions however many they are.

    Raises:
        OfficeRefused: An office is closed.
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: One ends before it begins.
        PositionTaken: The same person holds it then, or another one whom there can be only one of.
    """
    guard(session, actor, "appoint")
    if not wanted:
        return []
    _check_people(session, {one.person_id for one in wanted})
    _let_return(session, wanted, actor, now)
    roles = _roles_of(session, {one.position for one in wanted})
    there = _rivals(session, wanted, roles)
    made = []
    for one in wanted:
        check_period(one.start, one.end)
        rivals = there[one.position, "" if roles[one.position].sole else one.person_id]
        if (known := _leads_already(one, rivals)) is not None:
            made.append(known)
            continue
        _check_rivals(one, rivals)
        holding = Holding(
            person_id=one.person_id, position=one.position, valid_from=one.start, valid_to=one.end, recorded_at=now,
            recorded_by=actor.id, end_reason="", title=" ".join(one.title.split()), replaces=one.replaces,
        )  # fmt: skip
        rivals.append(holding)
        made.append(holding)
    session.add_all(made)
    session.flush()
    head_clusters(
        session, made, end=lambda one, at: bring_to_end(one, at, BECAUSE, actor, now=now), actor=actor, now=now
    )
    return made


def _leads_already(wanted: Appointment, rivals: Iterable[Holding]) -> Holding | None:
    """Return what somebody has as governor already who is to head the cluster from the same day on."""
    if split_group(wanted.position)[0] != HEAD:
        return None
    return next((one for one in rivals if (one.person_id, one.valid_from) == (wanted.person_id, wanted.start)), None)


def check_free(session: Session, wanted: Appointment, *, beside: int, now: dt.datetime) -> None:
    """Refuse other dates of a holding with which it would meet another one.

    Args:
        session: Where.
        wanted: The holding as it is to be.
        beside: Its number.
        now: When it is changed; whatever is over by then may be of a closed office.

    Raises:
        OfficeRefused: The office is closed, and the holding would go on.
        PeriodRefused: It ends before it begins.
        PositionTaken: The same person holds it then, or another one whom there can be only one of.
    """
    check_period(wanted.start, wanted.end)
    if wanted.end is None or wanted.end > now:
        _roles_of(session, {wanted.position})
    role = role_of(split_group(wanted.position)[0])
    there = _rivals(session, [wanted], {wanted.position: role})
    _check_rivals(wanted, [one for found in there.values() for one in found if one.id != beside])


def _check_rivals(wanted: Appointment, rivals: Iterable[Holding]) -> None:
    for other in rivals:
        if _meets(other, wanted):
            raise PositionTaken(
                f"Expected {wanted.position} to be free from {wanted.start.isoformat()}, "
                f"but {other.person_id} holds it.",
                position=wanted.position,
                by=other.person_id,
                since=other.valid_from,
                until=other.valid_to,
            )


def end_holding(
    session: Session, holding_id: int, *, end: dt.datetime, reason: str, actor: Actor, now: dt.datetime | None = None
) -> Holding:
    """Let a holding end at a moment; an end that was set before may be brought forward, never moved back.

    Of a moment that is past, `now` tells when that is written.

    Raises:
        UnknownRecord: There is no such holding.
        PeriodRefused: It would end before it begins or after the end that it has, or no reason is given.
    """
    guard(session, actor, "dismiss")
    holding = get_holding(session, holding_id)
    bring_to_end(holding, end, reason, actor, now=now)
    session.flush()
    return holding


def get_holding(session: Session, holding_id: int) -> Holding:
    """Return a holding.

    Raises:
        UnknownRecord: There is none.
    """
    found = session.get(Holding, holding_id)
    if found is None:
        raise UnknownRecord(f"Expected a holding, but {holding_id} is none.", holding=holding_id)
    return found


def check_period(start: dt.datetime, end: dt.datetime | None) -> None:
    """Refuse a period that ends before it begins, or at once.

    Raises:
        PeriodRefused: It does.
    """
    if end is not None and end <= start:
        raise PeriodRefused(f"Expected an end after {start.isoformat()}, but got {end.isoformat()}.")


def _check_people(session: Session, people: Collection[str]) -> None:
    known = set(session.scalars(select(Person.id).where(Person.id.in_(people))))
    if missing := sorted(set(people) - known):
        raise UnknownPerson(f"Expected a person of the register, but {missing[0]!r} is none.", person=missing[0])


def _let_return(session: Session, wanted: Sequence[Appointment], actor: Actor, now: dt.datetime) -> None:
    """Let those be there again who had left, and are to hold a position after that."""
    returning = {one.person_id for one in wanted if one.end is None or one.end > now}
    gone = select(Person).where(Person.id.in_(returning), Person.left_at <= now)
    for person in session.scalars(gone).all():
        correct(session, person, {"left_at": None}, reason="", actor=actor, now=now)


def _roles_of(session: Session, positions: Collection[str]) -> dict[str, Role]:
    """Return the roles of positions at offices that are open."""
    places = select(Position.code, Position.role, Unit.code, Unit.closed_at).join(Unit, Unit.code == Position.unit)
    roles = {}
    for position, role, unit, closed_at in session.execute(places.where(Position.code.in_(positions))):
        if closed_at is not None:
            raise OfficeRefused(f"Expected an open office, but {unit} is closed.", unit=unit)
        roles[position] = role_of(role)
    if missing := sorted(set(positions) - roles.keys()):
        raise _no_position(missing[0])
    return roles


def _rivals(
    session: Session, wanted: Sequence[Appointment], roles: Mapping[str, Role]
) -> dict[tuple[str, str], list[Holding]]:
    """Return who may stand in the way: by position and, where several may hold it, by person."""
    sole = [position for position, role in roles.items() if role.sole]
    same = and_(Holding.person_id.in_({one.person_id for one in wanted}), Holding.position.in_(roles.keys() - sole))
    since = min(one.start for one in wanted)
    found = select(Holding).where(
        or_(Holding.position.in_(sole), same), or_(Holding.valid_to.is_(None), Holding.valid_to > since)
    )
    there: dict[tuple[str, str], list[Holding]] = defaultdict(list)
    for holding in session.scalars(found):
        there[holding.position, "" if roles[holding.position].sole else holding.person_id].append(holding)
    return there


def _meets(holding: Holding, wanted: Appointment) -> bool:
    """Tell whether a holding shares a moment with a wanted one; one that never began shares none."""
    start, end = holding.valid_from, holding.valid_to
    begun = end is None or (end > wanted.start and end > start)
    return begun and (wanted.end is None or start < wanted.end)
