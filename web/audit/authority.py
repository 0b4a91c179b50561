"""The register of who changed who may: appointments, acting orders, and what else two people decide about that."""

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
from web.core.former_names import NamesThen
from web.core.second_person import ACTS
from web.text.formatting import date_time
from workflows.organization.acting import ActingKind
from workflows.organization.models import ActingOrder, Holding
from workflows.repairs import RequestState
from workflows.repairs.authors import authors_of
from workflows.repairs.models import ActRequest

Row = TypeVar("Row", Holding, ActingOrder, ActRequest)
_OTHER_ACTS: Final = ("dismiss", "substitutes", "lower_rule")
_KINDS: Final[Mapping[str, LazyString]] = {
    "appoint": _l("Appointment to a position"),
    "acting_order": _l("Order to act for another"),
    **{act: ACTS[act] for act in _OTHER_ACTS},
}
_TABLES: Final = (Holding, ActingOrder, ActRequest)  # within one moment lines are ordered by table, then by id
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
    lines = [*_terms(read, terms), *_others(read, others)]
    return sorted(lines, key=lambda one: numbers_in(one.place, 3) or [], reverse=True)[:limit]


def _took_part(person: str) -> ColumnElement[bool]:
    return or_(ActRequest.asked_by == person, ActRequest.answered_by == person)


def _naming(table: type[Holding | ActingOrder], person: str) -> list[ColumnElement[bool]]:
    if not person:
        return []
    for_two = select(ActRequest.answered_at).where(_DONE, _took_part(person))
    named = (column == person for column in (table.person_id, table.recorded_by, table.ended_by))
    return [or_(*named, table.recorded_at.in_(for_two))]


def _place(row: Holding | ActingOrder | ActRequest, at: dt.datetime) -> str:
    return f"{ticks_of(at)}-{_TABLES.index(type(row))}-{row.id}"


def _terms(read: Reading, terms: Sequence[Holding | ActingOrder]) -> Iterator[Found]:
    authors = authors_of(read.session, terms)
    people = {who or "" for term in terms for who in (term.person_id, term.ended_by)}.union(*authors)
    names = directory().names_then(read.session, people)
    titles = directory().group_titles(read.session, {term.position for term in terms})
    for term, (author, approver) in zip(terms, authors, strict=True):
        at, is_order = term.recorded_at, isinstance(term, ActingOrder)
        yield Found(
            place=_place(term, at),
            at=at,
            act=f"{_KINDS['acting_order' if is_order else 'appoint']}: {titles[term.position]}",
            who=names.both(author, approver, at) if approver else _name(names, author, at),
            about=_name(names, term.person_id, at),
            url=url_for("staffing.person", person_id=term.person_id),
            comment=term.end_reason,
            facts=list(_facts(term, names)),
            proof=f"{term.position}#{term.id}" if is_order else term.position,  # as the history names the capacity
        )


def _facts(term: Holding | ActingOrder, names: NamesThen) -> Iterator[str]:
    if isinstance(term, ActingOrder):
        yield order_in_words(ActingKind(term.kind), term.number, term.dated)
    if term.valid_to is None:
        yield str(_("since %(when)s", when=date_time(term.valid_from)))
    else:
        yield f"{date_time(term.valid_from)} – {date_time(term.valid_to)}"
    if term.ended_by is not None:
        yield str(_("ended by %(who)s", who=_name(names, term.ended_by, None)))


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
