"""The auditor's log of who changed other people's authority.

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
    **{action: ACTS[action] for action in _OTHER_ACTS},
}
_HOWS: Final[Mapping[How, LazyString]] = {
    How.DAYS: _l("Term dates changed"),
    How.ENDED: _l("Ended early"),
    How.LEFT: _l("Leaves the service"),
    How.TAKEN_BACK: _l("End date cancelled"),
    How.CALLED_OFF: _l("Cancelled entirely"),
    How.SUBSTITUTE: _l("Substitute changed"),
}
# Entries with the same time are ordered by their table's index here (its rank), and then by ID.
_TABLES: Final = (Holding, ActingOrder, ChangeRequest, Absence, Correction, ScopeChange, KeyChange)
_DONE: Final = ChangeRequest.state == RequestState.APPROVED
_CHANGED_A_TERM: Final = or_(
    ChangeRequest.id.in_(select(Correction.request_id).where(is_change(), Correction.request_id.is_not(None))),
    (ChangeRequest.kind == "") & ChangeRequest.answered_at.in_(select(Correction.recorded_at).where(is_change())),
)


def account_entries(
    read: Reading, asked: Asked, place: Sequence[int] | None, limit: int, *, first_rank: int
) -> Iterator[Found]:
    """Yield up to `limit` creations and up to `limit` revocations of service accounts.

    Only entries before `cursor` are included. The cursor consists of a time, a rank and an ID.
    """
    for rank, (label, time_column, author_column, approver_column) in enumerate(_EVENTS, first_rank):
        person_columns = [author_column] if approver_column is None else [author_column, approver_column]
        query = select(ServiceAccount, time_column, *person_columns).where(
            time_column.is_not(None), *asked.days(time_column)
        )
        query = query.outerjoin(ChangeRequest, ChangeRequest.id == ServiceAccount.request_id)
        if asked.person:
            query = query.where(or_(*(column == asked.person for column in person_columns)))
        if place:
            moment = moment_at(place[0])
            query = query.where(time_column < moment if rank > place[1] else time_column <= moment)
            if rank == place[1]:
                query = query.where(or_(time_column < moment, ServiceAccount.id < place[2]))
        rows = read.session.execute(query.order_by(time_column.desc(), ServiceAccount.id.desc()).limit(limit)).all()
        names = directory().names_then(read.session, {person for row in rows for person in row[2:] if person})
        for account, at, author, *approvers in rows:
            if author.startswith(OPERATOR_PREFIX):
                actor_label = by_command(author.removeprefix(OPERATOR_PREFIX))
            else:
                actor_label = names.both(author, approvers[0], at) if any(approvers) else names.shown(author, at)
            yield Found(
                place=f"{ticks_of(at)}-{rank}-{account.id}",
                at=at,
                act=str(label),
                who=actor_label,
                about=account.name,
                url=url_for("service_accounts.index", before=account.id + 1),
                facts=[
                    unit_label(read, account.unit),
                    f"{FIELDS['responsible']}: {account.responsible}",
                    *map(scope_label, account.scopes.splitlines()),
                ],
            )


def _find(read: Reading, criteria: Asked, before: str, limit: int) -> list[Found]:
    """Merge the matching records of all tables into one page of results, newest first."""
    cursor = numbers_in(before, 3)

    def load_page(table: type[Row], at: QueryableAttribute[Any], *conditions: ColumnElement[bool]) -> Sequence[Row]:
        query = select(table).where(*conditions, *criteria.days(at))
        if cursor:
            moment = moment_at(cursor[0])
            rank = _TABLES.index(table)
            query = query.where(at < moment if rank > cursor[1] else at <= moment)
            if rank == cursor[1]:
                query = query.where(or_(at < moment, table.id < cursor[2]))
        return read.session.scalars(query.order_by(at.desc(), table.id.desc()).limit(limit)).all()

    terms: list[Holding | ActingOrder] = []
    if criteria.act in {"", "appoint"}:
        terms += load_page(Holding, Holding.recorded_at, *_naming(Holding, criteria.person))
    if criteria.act in {"", "acting_order"}:
        terms += load_page(ActingOrder, ActingOrder.recorded_at, *_naming(ActingOrder, criteria.person))
    actions = [action for action in _OTHER_ACTS if criteria.act in {"", action}]
    request_conditions = [_took_part(criteria.person)] if criteria.person else []
    if not criteria.act:  # A dismissal that changed a term is already listed as that change.
        request_conditions.append(or_(ChangeRequest.act != "dismiss", ~_CHANGED_A_TERM))
    requests = load_page(
        ChangeRequest, ChangeRequest.answered_at, _DONE, ChangeRequest.act.in_(actions), *request_conditions
    )
    involves_person = or_(Absence.person_id == criteria.person, Absence.substitute_id == criteria.person)
    absence_conditions = [involves_person] if criteria.person else []
    absences = load_page(Absence, Absence.recorded_at, *absence_conditions) if criteria.act in {"", "absence"} else []
    change_conditions = _changing(criteria.person)
    records = (
        load_page(Correction, Correction.recorded_at, is_change(), *change_conditions)
        if criteria.act in {"", "change"}
        else []
    )
    people = {row.person_id or "" for rows in (terms, absences, records) for row in rows}
    history = TermHistory(read.session, people)
    changes = _changes(read, [history.change(record) for record in records])
    results = [*_terms(read, terms, history), *_others(read, requests), *_absences(read, absences, history), *changes]
    if criteria.act in {"", "scope"} and not criteria.person:
        results += map(_scope_change, load_page(ScopeChange, ScopeChange.at))
    if criteria.act in {"", "seal_certificate"} and not criteria.person:
        results += map(_key_change, load_page(KeyChange, KeyChange.at))
    if criteria.act in {"", "service_account"}:
        results += account_entries(read, criteria, cursor, limit, first_rank=len(_TABLES))
    return sorted(results, key=lambda result: numbers_in(result.place, 3) or [], reverse=True)[:limit]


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
    """Return the SQL conditions for terms that a person holds, entered or ended, or approved doing so."""
    if not person:
        return []
    begun = written_by(table.request_id, table.recorded_at, _took_part(person))
    ended = written_by(table.ended_request_id, table.ended_at, _took_part(person))
    named = (column == person for column in (table.person_id, table.recorded_by, table.ended_by))
    return [or_(*named, begun, ended)]


def _changing(person: str) -> list[ColumnElement[bool]]:
    """Return the SQL conditions for changes that concern a person, or that the person made or approved."""
    through_request = written_by(Correction.request_id, Correction.recorded_at, _took_part(person))
    return [or_(Correction.person_id == person, Correction.recorded_by == person, through_request)] if person else []


def _place(
    row: Holding | ActingOrder | ChangeRequest | Absence | Correction | ScopeChange | KeyChange, at: dt.datetime
) -> str:
    return f"{ticks_of(at)}-{_TABLES.index(type(row))}-{row.id}"


def _terms(read: Reading, terms: Sequence[Holding | ActingOrder], history: TermHistory) -> Iterator[Found]:
    authors = authors_of(read.session, terms)
    enders = enders_of(read.session, terms)
    people = {term.person_id for term in terms}.union(*authors, *enders)
    names = directory().names_then(read.session, people)
    titles = directory().group_titles(read.session, {term.position for term in terms})
    operators = operators_of(read.session, terms)
    for term, author, ender in zip(terms, authors, enders, strict=True):
        at = term.recorded_at
        is_order = isinstance(term, ActingOrder)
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
    """Yield a term's dates as first entered, and its current dates if they differ."""
    yield _days(entered)
    if (entered.start, entered.end) != (term.valid_from, term.valid_to):
        yield str(_("Changed later; today: %(days)s", days=_days(days_of(term))))


def _ended(names: NamesThen, ender: tuple[str, str], at: dt.datetime | None, reason: str) -> Iterator[str]:
    """Yield who ended a term and why, if anybody did. `ender` is the requester and the approver."""
    if ender[0]:
        actor_label = _name(names, ender[0], at) if ender[0] == SYSTEM.id else with_approver(names, *ender, at)
        yield f"{_('ended by %(who)s', who=actor_label)} · “{reason}”"


def _changes(read: Reading, changes: Sequence[TermChange]) -> Iterator[Found]:
    records = [change.record for change in changes]
    writers = changers_of(read.session, records)
    operators = operators_of(read.session, records)
    capacities = capacities_of_changers(read.session, changes)
    causes = causes_of(read.session, changes)
    capacity_titles = {capacity: directory().capacity_title(read.session, capacity) for capacity in set(capacities)}
    other_people = {days.substitute for change in changes for days in (change.before, change.after) if days}
    other_people |= {appointment.person_id for appointment in causes.values()}
    names = directory().names_then(
        read.session, other_people.union(*writers, (record.person_id or "" for record in records))
    )
    positions = {change.term.position for change in changes if isinstance(change.term, Holding | ActingOrder)}
    titles = directory().group_titles(
        read.session, positions | {appointment.position for appointment in causes.values()}
    )
    for change, writer, capacity in zip(changes, writers, capacities, strict=True):
        at = change.record.recorded_at
        person = change.record.person_id or ""
        term = change.term
        term_label = str(_KINDS["absence"]) if term else ""
        proof = ""
        if isinstance(term, Holding | ActingOrder):
            term_label = titles[term.position]
            proof = capacity_of(term)
        facts = [*_order(term), _before_and_after(change, names)]
        if title := capacity_titles[capacity]:
            facts.append(_("Done or asked for as: %(position)s", position=title))
        if (cause := causes.get(change.cause)) is not None:
            placeholders = {"who": _name(names, cause.person_id, at), "position": titles[cause.position]}
            facts.append(_("Cause: it follows the term of %(who)s as %(position)s", **placeholders))
        yield Found(
            place=_place(change.record, at),
            at=at,
            act=": ".join(filter(None, (str(_HOWS[change.how]), term_label))),
            who=_who(names, writer, at, operators),
            about=_name(names, person, at),
            url=url_for("staffing.person", person_id=person),
            comment=change.record.reason,
            facts=facts,
            proof=proof,
        )


def _before_and_after(change: TermChange, names: NamesThen) -> str:
    record = change.record
    before = change.before
    after = change.after
    if before is None or after is None:
        (correction,) = as_corrected([record])
        label = _("From") if correction.what == "valid_from" else _("Up to and including")
        return f"{label}: {correction.before} → {correction.after}"
    if change.how is How.SUBSTITUTE:
        return " → ".join(names.shown(days.substitute, record.recorded_at) for days in (before, after))
    return f"{_days(before)} → {_days(after)}"


def _absences(read: Reading, absences: Sequence[Absence], history: TermHistory) -> Iterator[Found]:
    original_days = [history.entered(absence) for absence in absences]
    people = {
        person_id or ""
        for absence in absences
        for person_id in (absence.person_id, absence.recorded_by, absence.ended_by)
    }
    names = directory().names_then(read.session, people | {days.substitute for days in original_days})
    orders = orders_of(read.session, [absence.id for absence in absences]) if absences else []
    orders_for_heads = {
        order.absence_id: order for order in orders if signing_kind(order.kind, order.position) != order.kind
    }
    for absence, entered in zip(absences, original_days, strict=True):
        at = absence.recorded_at
        substitute_name = _name(names, entered.substitute, at)
        order = orders_for_heads.get(absence.id)
        substitute = (
            f"{substitute_name} {order_in_words(order)}" if order else _("Substitute: %(who)s", who=substitute_name)
        )
        yield Found(
            place=_place(absence, at),
            at=at,
            act=str(_KINDS["absence"]),
            who=_name(names, absence.recorded_by, at),
            about=_name(names, absence.person_id, at),
            url=url_for("staffing.person", person_id=absence.person_id),
            comment=absence.reason,
            facts=[
                substitute,
                *_entered(absence, entered),
                *_ended(names, (absence.ended_by or "", ""), None, absence.end_reason),
            ],
        )


def _others(read: Reading, requests: Sequence[ChangeRequest]) -> Iterator[Found]:
    names = directory().names_then(
        read.session, {person_id or "" for request in requests for person_id in (request.asked_by, request.answered_by)}
    )
    for request in requests:
        at = request.answered_at or request.asked_at
        summary, *details = request.says.split("\n")
        actor_label = names.both(request.asked_by, request.answered_by or "", at)
        yield Found(
            place=_place(request, at),
            at=at,
            act=str(_KINDS[request.act]),
            who=actor_label,
            about=summary,
            facts=details,
        )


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
    acts=lambda: [(kind, str(label)) for kind, label in _KINDS.items()],
    find=_find,
)
