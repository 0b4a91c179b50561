"""Imports a staff list into the register as it was previewed: offices, people and their positions, all or nothing.

A handful of queries read what the register has about the list's province, however long the list is. The numbers in the
result add up: each line is a person or a repeated person, and each person is present, yet to come or gone.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.errors import DomainError
from workflows.imports.errors import require_answered
from workflows.organization.geography import NATION, clusters
from workflows.organization.models import Correction, Holding, Person, Position, Unit, covers
from workflows.organization.positions.appointments import (
    Appointment,
    appoint_all,
    correct_person,
    leave,
    register_people,
)
from workflows.organization.positions.corrections import correct
from workflows.organization.positions.endings import bring_to_end
from workflows.organization.positions.role_names import role_names
from workflows.organization.roles import UnitKind, group, is_added, split_group
from workflows.organization.safeguards.two_person_rule import guard
from workflows.organization.staff_import.people_matching import differs
from workflows.organization.staff_import.preview import Choice, MayStaff, Proposal, propose
from workflows.organization.staff_import.proposed_term import Change, Term
from workflows.organization.staff_import.reader import StaffList
from workflows.organization.staff_import.register_snapshot import KnownOffice, KnownPerson, KnownTerm, Register
from workflows.organization.structure.offices import OWING, add_office
from workflows.organization.structure.undone_imports import is_undone_office, is_undone_term, undone_people

__all__ = ["ListChanged", "Taken", "compare", "take"]

_SPELT: Final = ("name", "email", "title", "valid_to")


@dataclass(frozen=True, slots=True)
class Sum:
    """Of the lines that were taken: `lines` is `people` and `again`; people are `present`, `coming` and `over`."""

    lines: int
    people: int
    positions: int
    present: int
    """Hold a position today."""
    coming: int
    """Will hold one."""
    over: Sequence[str]
    """Whose time has ended, by id."""
    again: Sequence[tuple[int, str]]
    """Lines, counted from 0, that name somebody of an earlier one, with the id."""


def sum_up(session: Session, terms: Sequence[Term], ids: Mapping[int, str], now: dt.datetime) -> Sum:
    """Return the numbers once everything is written; `ids` are those of the people."""
    whose = sorted((number, ids[id(term.who)]) for term in terms for number in term.lines)
    first: dict[str, int] = {}
    for number, person in whose:
        first.setdefault(person, number)
    held = select(Holding.person_id).where(Holding.person_id.in_(first))
    present = set(session.scalars(held.where(covers(Holding, now))))
    coming = set(session.scalars(held.where(Holding.valid_from > now))) - present
    return Sum(
        lines=len(whose),
        people=len(first),
        positions=len({term.position for term in terms}),
        present=len(present),
        coming=len(coming),
        over=[person for person in first if person not in present and person not in coming],
        again=[(number, person) for number, person in whose if first[person] != number],
    )


class ListChanged(DomainError):
    """Expected the register as it was when the list was looked at, but it has changed; nothing was taken.

    The staff register changed after the preview, so nothing was imported.
    """

    code = "list_changed"


@dataclass(frozen=True, slots=True)
class Seen:
    """What somebody has looked at: by which answers, and the mark of what it would do."""

    choice: Choice
    mark: str


@dataclass(frozen=True, slots=True)
class Taken:
    """What was done."""

    proposal: Proposal
    sum: Sum
    people: Sequence[str]
    """Ids of everybody of the list who was taken, new or known."""
    new: int
    changed: int
    offices: int
    ended: int
    readdressed: Sequence[str] = ()
    """Ids of those whose address for mail is another one now."""
    renamed: Sequence[str] = ()
    """Ids of those whose name is another one now."""


def compare(
    session: Session, read: StaffList, province: str, choice: Choice, *, may: MayStaff, now: dt.datetime
) -> Proposal:
    """Return what taking a list would do now."""
    return propose(read, _register(session, read, province, now), choice, may=may)


def _register(session: Session, read: StaffList, province: str, now: dt.datetime) -> Register:
    return look_up(session, province, {line.email for line in read.lines if line.email}, now)


def take(
    session: Session, read: StaffList, province: str, choice: Choice, *,
    may: MayStaff, reason: str, actor: Actor, now: dt.datetime, seen: Seen | None = None,
) -> Taken:  # fmt: skip
    """Take a list into the register, whatever waits for no answer.

    Args:
        session: Where.
        read: The list.
        province: Whose it is.
        choice: What was answered and left out.
        may: Whether who imports may say who holds a position.
        reason: Why; it stands at everything that ends or is corrected.
        actor: Who imports.
        now: When.
        seen: What somebody has looked at before, None where nobody has.

    Raises:
        ListChanged: By the same answers it would do something else by now.
        QuestionsOpen: The reader has a question about the file.
    """
    require_answered(read.interpretation)
    guard(session, actor, "appoint", "dismiss")
    session.scalars(select(Unit).where(Unit.code == province).with_for_update()).one()  # one list after the other
    register = _register(session, read, province, now)
    found = propose(read, register, choice, may=may)
    if seen is not None:
        shown = found if seen.choice == choice else propose(read, register, seen.choice, may=may)
        if shown.mark != seen.mark:
            raise ListChanged
    offices = _make_offices(session, found, province)
    _ask_for_data(session, found, today=register.today, reason=reason, actor=actor, now=now)
    ids = _write_people(session, found, province, reason=reason, actor=actor, now=now)
    ended = _end(session, found, today=register.today, reason=reason, actor=actor, now=now)
    _appoint(session, found.terms, offices, ids, today=register.today, actor=actor, now=now)
    new = sum(one.person is None for one in found.people)
    changed = {id(term.who) for term in found.terms if term.who.person and (term.changes or any(differs(term.who)))}
    readdressed = [one.person.id for one in found.people if one.person and "email" in differs(one)]
    renamed = [one.person.id for one in found.people if one.person and "name" in differs(one)]
    total = sum_up(session, found.terms, ids, now)
    return Taken(found, total, [*ids.values()], new, len(changed), len(offices), ended, readdressed, renamed)


def _make_offices(session: Session, found: Proposal, province: str) -> Mapping[str, str]:
    """Make the offices that are new; return their codes by their marks."""
    codes = {}
    for office in found.offices:
        usual = None if office.takes_part else False
        made = add_office(
            session,
            province,
            kind=office.kind,
            name_th=office.name,
            sector=None if office.takes_part else "",
            owes_data=usual,
        )
        codes[office.mark] = made.code
    return codes


def _ask_for_data(
    session: Session, found: Proposal, *, today: dt.datetime, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Treat a stakeholder that gets its first staff like a new office, unless somebody has excused it from data."""
    codes = {split_group(term.position)[1] for term in found.terms if term.written_from(today)}
    staffed = select(Holding.id).join(Position).where(Position.unit == Unit.code, ~is_undone_term()).exists()
    excused = select(Correction.id).filter_by(unit=Unit.code, what="owes_data", by_list=False).exists()
    offices = select(Unit).where(Unit.code.in_(codes), Unit.kind.in_(OWING), Unit.sector != "", ~Unit.owes_data)
    for office in session.scalars(offices.where(~staffed, ~excused)).all():
        correct(session, office, {"owes_data": True}, reason=reason, actor=actor, now=now, by_list=True)


def _write_people(
    session: Session, found: Proposal, province: str, *, reason: str, actor: Actor, now: dt.datetime
) -> Mapping[int, str]:
    """Register who is new and correct whom the list knows better; return the ids of all."""
    new = [one for one in found.people if one.person is None]
    made = register_people(
        session, [(one.name, one.email or None) for one in new], reusing=undone_people(session, province)
    )
    ids = {id(one): person.id for one, person in zip(new, made, strict=True)}
    known = [one for one in found.people if one.person is not None]
    going_on = {id(term.who) for term in found.terms if Change.GOES_ON in term.changes}
    differing = {one.person.id: one for one in known if one.person and (any(differs(one)) or id(one) in going_on)}
    for person in session.scalars(select(Person).where(Person.id.in_(differing))).all():
        one, what = differing[person.id], set(differs(differing[person.id]))
        correct_person(
            session, person.id, name=one.name if "name" in what else person.name,
            email=one.email if "email" in what else person.email, reason=reason, actor=actor, now=now, by_list=True,
        )  # fmt: skip
        if person.left_at is not None and id(one) in going_on:
            correct(session, person, {"left_at": None}, reason=reason, actor=actor, now=now)
    return ids | {id(one): one.person.id for one in known if one.person}


def _end(session: Session, found: Proposal, *, today: dt.datetime, reason: str, actor: Actor, now: dt.datetime) -> int:
    """End what the list ends: an earlier last day, a successor, and of those who are gone the ones that were chosen."""
    gone = [one for one in found.gone if one.id in found.ending]
    ends = {
        **found.ended,
        **{term.gives_up.id: term.written_from(today) or today for term in found.terms if term.gives_up},
        **{one.id: found.arrivals.get(one.person, now) for one in gone},  # no day in both
        **{term.known.id: term.end for term in found.terms if term.known and term.end and Change.ENDS in term.changes},
    }
    titles = {term.known.id: term.title for term in found.terms if term.known and Change.TITLE in term.changes}
    for holding in session.scalars(select(Holding).where(Holding.id.in_(ends.keys() | titles.keys()))).all():
        if holding.id in titles:
            title = {"title": titles[holding.id]}
            correct(session, holding, title, reason=reason, actor=actor, now=now, by_list=True)
        if holding.id in ends:
            bring_to_end(holding, max(ends[holding.id], holding.valid_from), reason, actor, now=now)
    session.flush()
    for person in sorted(found.leaving):
        leave(session, person, at=now, reason=reason, actor=actor, now=now)
    return len(found.ended) + len(found.ending)


def _appoint(
    session: Session, terms: Sequence[Term], offices: Mapping[str, str], ids: Mapping[int, str], *,
    today: dt.datetime, actor: Actor, now: dt.datetime,
) -> None:  # fmt: skip
    """Write who holds what from now on, and what goes on longer than the register knew."""
    wanted = []
    for term in terms:
        role, office = split_group(term.position)
        position = group(role, offices.get(office, office))
        start = term.written_from(today)
        if start is None:
            continue
        follows = term.follows.id if term.follows else None
        wanted.append(Appointment(ids[id(term.who)], position, start, term.end, term.title, follows))
    appoint_all(session, wanted, actor=actor, now=now)


def look_up(session: Session, province: str, emails: Collection[str], now: dt.datetime) -> Register:
    """Return what the register has of a province, its clusters and the nation, and of people with these addresses."""
    session.flush()
    near = or_(Unit.parent == province, Unit.code.in_([province, NATION, *clusters()]))
    units = session.execute(
        select(Unit.code, Unit.kind, Unit.name_th, Unit.closed_at, Unit.merged_into).where(near, ~is_undone_office())
    ).all()
    former: dict[str | None, list[str]] = defaultdict(list)
    renamed = select(Correction.unit, Correction.before).join(Unit, Unit.code == Correction.unit)
    for code, before in session.execute(renamed.where(Unit.parent == province, Correction.what == "name_th")):
        former[code].append(before)
    for unit in units:
        if unit.merged_into:
            former[unit.merged_into].append(unit.name_th)
    offices = {
        code: KnownOffice(
            code, UnitKind(kind), name, closed_at is not None, tuple(former.get(code, ())), bool(merged_into)
        )
        for code, kind, name, closed_at, merged_into in units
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
