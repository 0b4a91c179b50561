"""Reads from the register what a list of a province may be about: a handful of questions, however long the list is."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterator
from typing import Final

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from workflows.organization.geography import NATION, clusters
from workflows.organization.models import Correction, Holding, Person, Position, Unit
from workflows.organization.role_names import role_names
from workflows.organization.roles import UnitKind, is_added
from workflows.organization.staff_lists.register import KnownOffice, KnownPerson, KnownTerm, Register
from workflows.organization.undone_imports import is_undone_office, is_undone_term

_SPELT: Final = ("name", "email", "title", "valid_to")


def look_up(session: Session, province: str, emails: Collection[str], now: dt.datetime) -> Register:
    """Return what the register has of a province, its clusters and the nation, and of people with these addresses."""
    session.flush()
    near = or_(Unit.parent == province, Unit.code.in_([province, NATION, *clusters()]))
    units = session.execute(select(Unit.code, Unit.kind, Unit.name_th, Unit.closed_at).where(near, ~is_undone_office()))
    former: dict[str | None, list[str]] = defaultdict(list)
    renamed = select(Correction.unit, Correction.before).join(Unit, Unit.code == Correction.unit)
    for code, before in session.execute(renamed.where(Unit.parent == province, Correction.what == "name_th")):
        former[code].append(before)
    offices = {
        code: KnownOffice(code, UnitKind(kind), name, closed_at is not None, tuple(former.get(code, ())))
        for code, kind, name, closed_at in units
    }
    positions = select(Position.code).join(Unit, Unit.code == Position.unit).where(near)
    at_offices = select(Holding.person_id).where(Holding.position.in_(positions), ~is_undone_term())
    terms = {term.id: term for term in _terms(session, Holding.person_id.in_(at_offices))}  # elsewhere, too
    people = {person.id: person for person in _people(session, Person.id.in_(at_offices), now)}
    named = {person.id: person for person in _people(session, Person.email.in_(emails), now)}
    terms |= {term.id: term for term in _terms(session, Holding.person_id.in_(named.keys() - people.keys()))}
    roles = role_names(session).roles.values()
    added = [role.code for role in roles if is_added(role.code) and role.level is UnitKind.PROVINCE]
    return Register(province, now, offices, people | named, [terms[key] for key in sorted(terms)], added)


def _terms(session: Session, which: ColumnElement[bool]) -> Iterator[KnownTerm]:
    wanted = select(
        Holding.id, Holding.person_id, Holding.position, Holding.valid_from, Holding.valid_to, Holding.title,
        Holding.ended_by,
    )  # fmt: skip
    for key, person, position, start, end, title, ended_by in session.execute(wanted.where(which, ~is_undone_term())):
        yield KnownTerm(key, person, position, start, end, title, was_ended=ended_by is not None)


def _people(session: Session, which: ColumnElement[bool], now: dt.datetime) -> Iterator[KnownPerson]:
    said = select(Correction.person_id, Correction.what, Correction.before, Correction.by_list)
    said = said.join(Person, Person.id == Correction.person_id).where(which, Correction.what.in_(_SPELT))
    corrections: dict[str | None, list[tuple[str, str, bool]]] = defaultdict(list)
    for person, what, before, by_list in session.execute(said.order_by(Correction.id)):
        corrections[person].append((what, before, by_list))
    for person, name, email, left in session.execute(
        select(Person.id, Person.name, Person.email, Person.left_at).where(which)
    ):
        mine = corrections.get(person, ())
        former = tuple(before for what, before, _by_list in mine if what == "name")
        last = {what: by_list for what, _before, by_list in mine}
        corrected = frozenset(what for what, by_list in last.items() if not by_list)
        gone = left if left is not None and left <= now else None
        yield KnownPerson(person, name, email or "", gone, former, corrected)
