"""The register of who changed who may: appointments, orders, absences, and what else two people decide about that."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, TypeVar

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import QueryableAttribute

from engine import SYSTEM
from web.audit.forms import Asked
from web.audit.results import Found, Register, moment_at, numbers_in, ticks_of
from web.core.acting import order_in_words
from web.core.composition import Reading, directory
from web.core.done_by_two import with_approver
from web.core.former_names import NamesThen
from web.core.second_person import ACTS
from web.text.formatting import date_time
from workflows.organization.acting import ActingKind
from workflows.organization.models import Absence, ActingOrder, Holding
from workflows.repairs import RequestState
from workflows.repairs.authors import authors_of, enders_of
from workflows.repairs.models import ActRequest

Row = TypeVar("Row", Holding, ActingOrder, ActRequest, Absence)
_OTHER_ACTS: Final = ("dismiss", "substitutes", "lower_rule")
_KINDS: Final[Mapping[str, LazyString]] = {
    "appoint": _l("Appointment to a position"),
    "acting_order": _l("Order to act for another"),
    "absence": _l("Away from the office"),
    **{act: ACTS[act] for act in _OTHER_ACTS},
}
_TABLES: Final = (Holding, ActingOrder, ActRequest, Absence)  # lines of one moment: by table, then by id
_DONE: Final = ActRequest.state == RequestState.APPROVED


def _find(read: Reading, asked: Asked, before: str, limit: int) -> list[Found]:
    place = numbers_in(before, 3)

    def page(table: type[Row], at: QueryableAttribute[Any], *wanted: ColumnElement[bool]) -> Sequence[Row]:
        found = select(table).where(*wanted, *asked.days(at))
        if place:
            moment, rank = moment_at(place[0]), _TABLES.index(table)
            found = found.where(at < moment if rank > place[1] else at <= moment)
            found = found.where(or_(at < moment, table.id < place[2])) if rank == place[1] else found
        return read.session.scalars(found.order_by(at.desc(), table.id.desc()).limit(limit)).all()

    terms: list[Holding | ActingOrder] = []
    if asked.act in {"", "appoint"}:
        terms += page(Holding, Holding.recorded_at, *_naming(Holding, asked.person))
    if asked.act in {"", "acting_order"}:
        terms += page(ActingOrder, ActingOrder.recorded_at, *_naming(ActingOrder, asked.person))
    acts = [act for act in _OTHER_ACTS if asked.act in {"", act}]
    by = [_took_part(asked.person)] if asked.person else []
    others = page(ActRequest, ActRequest.answered_at, _DONE, ActRequest.act.in_(acts), *by)
    theirs = [or_(Absence.person_id == asked.person, Absence.substitute_id == asked.person)] if asked.person else []
    absences = page(Absence, Absence.recorded_at, *theirs) if asked.act in {"", "absence"} else []
    lines = [*_terms(read, terms), *_others(read, others), *_absences(read, absences)]
    return sorted(lines, key=lambda one: numbers_in(one.place, 3) or [], reverse=True)[:limit]


def _took_part(person: str) -> ColumnElement[bool]:
    return or_(ActRequest.asked_by == person, ActRequest.answered_by == person)


def _naming(table: type[Holding | ActingOrder], person: str) -> list[ColumnElement[bool]]:
    if not person:
        return []
    for_two = select(ActRequest.answered_at).where(_DONE, _took_part(person))
    named = (column == person for column in (table.person_id, table.recorded_by, table.ended_by))
    return [or_(*named, table.recorded_at.in_(for_two), table.ended_at.in_(for_two))]


def _place(row: Holding | ActingOrder | ActRequest | Absence, at: dt.datetime) -> str:
    return f"{ticks_of(at)}-{_TABLES.index(type(row))}-{row.id}"


def _terms(read: Reading, terms: Sequence[Holding | ActingOrder]) -> Iterator[Found]:
    authors, enders = authors_of(read.session, terms), enders_of(read.session, terms)
    people = {term.person_id for term in terms}.union(*authors, *enders)
    names = directory().names_then(read.session, people)
    titles = directory().group_titles(read.session, {term.position for term in terms})
    for term, (author, approver), ender in zip(terms, authors, enders, strict=True):
        at, is_order = term.recorded_at, isinstance(term, ActingOrder)
        yield Found(
            place=_place(term, at),
            at=at,
            act=f"{_KINDS['acting_order' if is_order else 'appoint']}: {titles[term.position]}",
            who=names.both(author, approver, at) if approver else _name(names, author, at),
            about=_name(names, term.person_id, at),
            url=url_for("staffing.person", person_id=term.person_id),
            comment=term.end_reason,
            facts=list(_facts(term, names, *ender)),
            proof=f"{term.position}#{term.id}" if is_order else term.position,  # as the history names the capacity
        )


def _facts(term: Holding | ActingOrder | Absence, names: NamesThen, ender: str, approver: str = "") -> Iterator[str]:
    if isinstance(term, ActingOrder):
        yield order_in_words(ActingKind(term.kind), term.number, term.dated)
    if term.valid_to is None:
        yield str(_("since %(when)s", when=date_time(term.valid_from)))
    else:
        yield f"{date_time(term.valid_from)} – {date_time(term.valid_to)}"
    if ender:
        both = {one: _name(names, one, None) for one in (ender, approver)}
        yield str(_("ended by %(who)s", who=with_approver(both, ender, approver)))


def _absences(read: Reading, absences: Sequence[Absence]) -> Iterator[Found]:
    people = {
        who or "" for one in absences for who in (one.person_id, one.substitute_id, one.recorded_by, one.ended_by)
    }
    names = directory().names_then(read.session, people)
    for one in absences:
        at = one.recorded_at
        substitute = _("Substitute: %(who)s", who=_name(names, one.substitute_id, at))
        yield Found(
            place=_place(one, at),
            at=at,
            act=str(_KINDS["absence"]),
            who=_name(names, one.recorded_by, at),
            about=_name(names, one.person_id, at),
            url=url_for("staffing.person", person_id=one.person_id),
            comment=one.reason,
            facts=[substitute, *_facts(one, names, one.ended_by or "")],
        )


def _others(read: Reading, acts: Sequence[ActRequest]) -> Iterator[Found]:
    names = directory().names_then(read.session, {who or "" for one in acts for who in (one.asked_by, one.answered_by)})
    for one in acts:
        at, (first, *more) = one.answered_at or one.asked_at, one.says.split("\n")
        who = names.both(one.asked_by, one.answered_by or "", at)
        yield Found(place=_place(one, at), at=at, act=str(_KINDS[one.act]), who=who, about=first, facts=more)


def _name(names: NamesThen, person: str, at: dt.datetime | None) -> str:
    return str(_("the system")) if person == SYSTEM.id else names.at(person, at) or person


AUTHORITY: Final = Register(
    endpoint="audit.authority",
    title=_l("Appointments and orders"),
    of_plans=False,
    acts=lambda: [(kind, str(words)) for kind, words in _KINDS.items()],
    find=_find,
)
