"""The register of who changed other people's authority.

It lists appointments, acting orders, absences, the creation and revocation of service accounts, and the other changes
of authority that need two-person approval.
"""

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
from web.administration.audit.forms import Asked
from web.administration.audit.position_terms import capacity_of, causes_of, operators_of
from web.administration.audit.search_results import Found, Register, moment_at, numbers_in, ticks_of
from web.administration.service_accounts.labels import FIELDS, scope_label, unit_label
from web.core.composition import Reading, directory
from web.core.display.acting_orders import order_in_words
from web.core.display.change_authors import by_command, with_approver
from web.core.forms.change_commands import ACTS
from web.core.text.areas import area_name
from web.core.text.formatting import period
from web.core.users.former_names import NamesThen
from web.organization.staffing.terms import as_corrected
from workflows.administration.service_accounts.models import ServiceAccount
from workflows.administration.service_accounts.queries import OPERATOR_PREFIX
from workflows.organization.approvals.authors import (
    authors_of,
    capacities_of_changers,
    changers_of,
    enders_of,
    written_by,
)
from workflows.organization.approvals.models import ChangeRequest, RequestState
from workflows.organization.delegation.absences import orders_of
from workflows.organization.models import Absence, ActingOrder, Correction, Holding, ScopeChange
from workflows.organization.positions.acting_orders import signing_kind
from workflows.organization.positions.term_history import Dated, Days, How, TermChange, TermHistory, days_of, is_change
from workflows.plans.seals.models import KeyChange, KeyState
from workflows.plans.seals.register import grouped

_Column = QueryableAttribute[Any]
_EVENTS: Final[Sequence[tuple[LazyString, _Column, _Column, _Column | None]]] = (
    (_l("Add a service account"), ServiceAccount.created_at, ServiceAccount.created_by, ChangeRequest.answered_by),
    (_l("Revoke a service account"), ServiceAccount.revoked_at, ServiceAccount.revoked_by, None),
)

Row = TypeVar("Row", Holding, ActingOrder, ChangeRequest, Absence, Correction, ScopeChange, KeyChange)
_OTHER_ACTS: Final = ("dismiss", "substitutes", "lower_rule", "seal_certificate")
_KINDS: Final[Mapping[str, LazyString]] = {
    "appoint": _l("Appointment to a position"),
    "acting_order": _l("Order to act for another"),
    "absence": _l("Out of office"),
    "change": _l("Later change, end or cancellation of a term"),
    "scope": _l("Unit that this installation serves"),
    "service_account": _l("Service accounts"),
    **{act: ACTS[act] for act in _OTHER_ACTS},
}
_HOWS: Final[Mapping[How, LazyString]] = {
    How.DAYS: _l("Term dates changed"),
    How.ENDED: _l("Ended early"),
    How.LEFT: _l("Leaves the service"),
    How.TAKEN_BACK: _l("End date cancelled"),
    How.CALLED_OFF: _l("Cancelled entirely"),
    How.SUBSTITUTE: _l("Substitute changed"),
}
# Lines of one moment are ordered by table, then by id.
_TABLES: Final = (Holding, ActingOrder, ChangeRequest, Absence, Correction, ScopeChange, KeyChange)
_DONE: Final = ChangeRequest.state == RequestState.APPROVED
_CHANGED_A_TERM: Final = or_(
    ChangeRequest.id.in_(select(Correction.request_id).where(is_change(), Correction.request_id.is_not(None))),
    (ChangeRequest.kind == "") & ChangeRequest.answered_at.in_(select(Correction.recorded_at).where(is_change())),
)


def account_entries(
    read: Reading, asked: Asked, place: Sequence[int] | None, limit: int, *, first_rank: int
) -> Iterator[Found]:
    """Yield up to `limit` entries of each kind before `place`, which is a time, a kind's rank and an id."""
    for rank, (label, when, by, approver) in enumerate(_EVENTS, first_rank):
        people = [by] if approver is None else [by, approver]
        query = select(ServiceAccount, when, *people).where(when.is_not(None), *asked.days(when))
        query = query.outerjoin(ChangeRequest, ChangeRequest.id == ServiceAccount.request_id)
        if asked.person:
            query = query.where(or_(*(column == asked.person for column in people)))
        if place:
            moment = moment_at(place[0])
            query = query.where(when < moment if rank > place[1] else when <= moment)
            query = query.where(or_(when < moment, ServiceAccount.id < place[2])) if rank == place[1] else query
        rows = read.session.execute(query.order_by(when.desc(), ServiceAccount.id.desc()).limit(limit)).all()
        names = directory().names_then(read.session, {person for row in rows for person in row[2:] if person})
        for account, at, author, *second in rows:
            if author.startswith(OPERATOR_PREFIX):
                who = by_command(author.removeprefix(OPERATOR_PREFIX))
            else:
                who = names.both(author, second[0], at) if any(second) else names.shown(author, at)
            yield Found(
                place=f"{ticks_of(at)}-{rank}-{account.id}",
                at=at,
                act=str(label),
                who=who,
                about=account.name,
                url=url_for("service_accounts.index", before=account.id + 1),
                facts=[
                    unit_label(read, account.unit),
                    f"{FIELDS['responsible']}: {account.responsible}",
                    *map(scope_label, account.scopes.splitlines()),
                ],
            )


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
    if not asked.act:  # what has changed a term stands as that change
        by.append(or_(ChangeRequest.act != "dismiss", ~_CHANGED_A_TERM))
    others = page(ChangeRequest, ChangeRequest.answered_at, _DONE, ChangeRequest.act.in_(acts), *by)
    theirs = [or_(Absence.person_id == asked.person, Absence.substitute_id == asked.person)] if asked.person else []
    absences = page(Absence, Absence.recorded_at, *theirs) if asked.act in {"", "absence"} else []
    changed = _changing(asked.person)
    records = page(Correction, Correction.recorded_at, is_change(), *changed) if asked.act in {"", "change"} else []
    people = {one.person_id or "" for rows in (terms, absences, records) for one in rows}
    history = TermHistory(read.session, people)
    changes = _changes(read, [history.change(one) for one in records])
    lines = [*_terms(read, terms, history), *_others(read, others), *_absences(read, absences, history), *changes]
    if asked.act in {"", "scope"} and not asked.person:
        lines += map(_scope_change, page(ScopeChange, ScopeChange.at))
    if asked.act in {"", "seal_certificate"} and not asked.person:
        lines += map(_key_change, page(KeyChange, KeyChange.at))
    if asked.act in {"", "service_account"}:
        lines += account_entries(read, asked, place, limit, first_rank=len(_TABLES))
    return sorted(lines, key=lambda one: numbers_in(one.place, 3) or [], reverse=True)[:limit]


def _scope_change(row: ScopeChange) -> Found:
    about = f"{area_name(row.serves)} ({row.serves})"
    return Found(
        place=_place(row, row.at), at=row.at, act=str(_KINDS["scope"]), who=by_command(row.capacity), about=about
    )


def _key_change(row: KeyChange) -> Found:
    action = _("Key withdrawn") if row.state == KeyState.WITHDRAWN else _("Office key installed")
    return Found(
        place=_place(row, row.at), at=row.at, act=action, who=by_command(row.capacity), about=grouped(row.fingerprint)
    )


def _took_part(person: str) -> ColumnElement[bool]:
    return or_(ChangeRequest.asked_by == person, ChangeRequest.answered_by == person)


def _naming(table: type[Holding | ActingOrder], person: str) -> list[ColumnElement[bool]]:
    if not person:
        return []
    begun = written_by(table.request_id, table.recorded_at, _took_part(person))
    ended = written_by(table.ended_request_id, table.ended_at, _took_part(person))
    named = (column == person for column in (table.person_id, table.recorded_by, table.ended_by))
    return [or_(*named, begun, ended)]


def _changing(person: str) -> list[ColumnElement[bool]]:
    for_two = written_by(Correction.request_id, Correction.recorded_at, _took_part(person))
    return [or_(Correction.person_id == person, Correction.recorded_by == person, for_two)] if person else []


def _place(
    row: Holding | ActingOrder | ChangeRequest | Absence | Correction | ScopeChange | KeyChange, at: dt.datetime
) -> str:
    return f"{ticks_of(at)}-{_TABLES.index(type(row))}-{row.id}"


def _terms(read: Reading, terms: Sequence[Holding | ActingOrder], history: TermHistory) -> Iterator[Found]:
    authors, enders = authors_of(read.session, terms), enders_of(read.session, terms)
    people = {term.person_id for term in terms}.union(*authors, *enders)
    names = directory().names_then(read.session, people)
    titles = directory().group_titles(read.session, {term.position for term in terms})
    operators = operators_of(read.session, terms)
    for term, author, ender in zip(terms, authors, enders, strict=True):
        at, is_order = term.recorded_at, isinstance(term, ActingOrder)
        facts = [*_order(term), *_entered(term, history.entered(term))]
        yield Found(
            place=_place(term, at),
            at=at,
            act=f"{_KINDS['acting_order' if is_order else 'appoint']}: {titles[term.position]}",
            who=_who(names, author, at, operators),
            about=_name(names, term.person_id, at),
            url=url_for("staffing.person", person_id=term.person_id),
            facts=[*facts, *_ended(names, ender, term.ended_at, term.end_reason)],
            proof=capacity_of(term),
        )


def _order(term: Dated | None) -> list[str]:
    return [order_in_words(term)] if isinstance(term, ActingOrder) else []


def _days(days: Days) -> str:
    return str(_("never in force")) if days.start == days.end else period(days.start, days.end)


def _entered(term: Dated, entered: Days) -> Iterator[str]:
    yield _days(entered)
    if (entered.start, entered.end) != (term.valid_from, term.valid_to):
        yield str(_("Changed later; today: %(days)s", days=_days(days_of(term))))


def _ended(names: NamesThen, ender: tuple[str, str], at: dt.datetime | None, reason: str) -> Iterator[str]:
    if ender[0]:
        who = _name(names, ender[0], at) if ender[0] == SYSTEM.id else with_approver(names, *ender, at)
        yield f"{_('ended by %(who)s', who=who)} · “{reason}”"


def _changes(read: Reading, changes: Sequence[TermChange]) -> Iterator[Found]:
    records = [one.record for one in changes]
    writers, operators = changers_of(read.session, records), operators_of(read.session, records)
    capacities, causes = capacities_of_changers(read.session, changes), causes_of(read.session, changes)
    acted_as = {one: directory().capacity_title(read.session, one) for one in set(capacities)}
    others = {days.substitute for one in changes for days in (one.before, one.after) if days}
    others |= {one.person_id for one in causes.values()}
    names = directory().names_then(read.session, others.union(*writers, (one.person_id or "" for one in records)))
    positions = {one.term.position for one in changes if isinstance(one.term, Holding | ActingOrder)}
    titles = directory().group_titles(read.session, positions | {one.position for one in causes.values()})
    for one, writer, capacity in zip(changes, writers, capacities, strict=True):
        at, person, term = one.record.recorded_at, one.record.person_id or "", one.term
        where, proof = str(_KINDS["absence"]) if term else "", ""
        if isinstance(term, Holding | ActingOrder):
            where, proof = titles[term.position], capacity_of(term)
        facts = [*_order(term), _before_and_after(one, names)]
        if title := acted_as[capacity]:
            facts.append(_("Done or asked for as: %(position)s", position=title))
        if (cause := causes.get(one.cause)) is not None:
            whose = {"who": _name(names, cause.person_id, at), "position": titles[cause.position]}
            facts.append(_("Cause: it follows the term of %(who)s as %(position)s", **whose))
        yield Found(
            place=_place(one.record, at),
            at=at,
            act=": ".join(filter(None, (str(_HOWS[one.how]), where))),
            who=_who(names, writer, at, operators),
            about=_name(names, person, at),
            url=url_for("staffing.person", person_id=person),
            comment=one.record.reason,
            facts=facts,
            proof=proof,
        )


def _before_and_after(change: TermChange, names: NamesThen) -> str:
    record, before, after = change.record, change.before, change.after
    if before is None or after is None:
        (said,) = as_corrected([record])
        return f"{_('From') if said.what == 'valid_from' else _('Up to and including')}: {said.before} → {said.after}"
    if change.how is How.SUBSTITUTE:
        return " → ".join(names.shown(one.substitute, record.recorded_at) for one in (before, after))
    return f"{_days(before)} → {_days(after)}"


def _absences(read: Reading, absences: Sequence[Absence], history: TermHistory) -> Iterator[Found]:
    firsts = [history.entered(one) for one in absences]
    people = {who or "" for one in absences for who in (one.person_id, one.recorded_by, one.ended_by)}
    names = directory().names_then(read.session, people | {one.substitute for one in firsts})
    orders = orders_of(read.session, [one.id for one in absences]) if absences else []
    for_heads = {one.absence_id: one for one in orders if signing_kind(one.kind, one.position) != one.kind}
    for one, entered in zip(absences, firsts, strict=True):
        at = one.recorded_at
        who, order = _name(names, entered.substitute, at), for_heads.get(one.id)
        substitute = f"{who} {order_in_words(order)}" if order else _("Substitute: %(who)s", who=who)
        yield Found(
            place=_place(one, at),
            at=at,
            act=str(_KINDS["absence"]),
            who=_name(names, one.recorded_by, at),
            about=_name(names, one.person_id, at),
            url=url_for("staffing.person", person_id=one.person_id),
            comment=one.reason,
            facts=[substitute, *_entered(one, entered), *_ended(names, (one.ended_by or "", ""), None, one.end_reason)],
        )


def _others(read: Reading, acts: Sequence[ChangeRequest]) -> Iterator[Found]:
    names = directory().names_then(read.session, {who or "" for one in acts for who in (one.asked_by, one.answered_by)})
    for one in acts:
        at, (first, *more) = one.answered_at or one.asked_at, one.says.split("\n")
        who = names.both(one.asked_by, one.answered_by or "", at)
        yield Found(place=_place(one, at), at=at, act=str(_KINDS[one.act]), who=who, about=first, facts=more)


def _who(names: NamesThen, writer: tuple[str, str], at: dt.datetime, operators: Mapping[dt.datetime, str]) -> str:
    author, approver = writer
    if author == SYSTEM.id and at in operators:
        return by_command(operators[at])
    return names.both(author, approver, at) if approver else _name(names, author, at)


def _name(names: NamesThen, person: str, at: dt.datetime | None) -> str:
    return str(_("the system")) if person == SYSTEM.id else names.at(person, at) or person


AUTHORITY: Final = Register(
    endpoint="audit.authority",
    title=_l("Appointments and orders"),
    of_plans=False,
    acts=lambda: [(kind, str(words)) for kind, words in _KINDS.items()],
    find=_find,
)
