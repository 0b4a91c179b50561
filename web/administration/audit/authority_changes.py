"""The auditor's log of who changed other people's authority.

It lists appointments, acting orders, absences, the creation and revocation of service accounts, and the other changes
of authority that need two-person approval.

An acting order lets a substitute do the work of another position. A term is an appointment, order or absence with its
dates, and a capacity is the position in which somebody acted. Authors come as pairs of requester and approver. The
records come from several tables, so a paging cursor consists of a time, the table's rank and a row ID.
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

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.position_terms import causing_appointments, operators_of_records, term_capacity
from saanphaen.web.administration.audit.search_results import (
    AuditSearchResult,
    SearchableLog,
    decode_cursor_time,
    encode_cursor_time,
    parse_cursor,
)
from saanphaen.web.administration.service_accounts.labels import FIELDS, scope_label, unit_label
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.acting_orders import acting_order_description
from saanphaen.web.core.display.change_authors import describe_command_line_author, with_approver
from saanphaen.web.core.forms.change_commands import ACTION_LABELS
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import period
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.organization.staffing.terms import describe_corrections
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.administration.service_accounts.queries import OPERATOR_PREFIX
from saanphaen.workflows.organization.approvals.authors import (
    authors_of_changes,
    authors_of_endings,
    authors_of_terms,
    capacities_of_changers,
    comes_from_request,
)
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState
from saanphaen.workflows.organization.delegation.absences import orders_for_absences
from saanphaen.workflows.organization.models import (
    Absence,
    ActingOrder,
    PositionAppointment,
    RegisterCorrection,
    ScopeChange,
)
from saanphaen.workflows.organization.positions.acting_orders import displayed_acting_kind
from saanphaen.workflows.organization.positions.term_history import (
    AnyTerm,
    TermChange,
    TermChangeKind,
    TermDates,
    TermHistory,
    dates_of_term,
    is_term_change,
)
from saanphaen.workflows.plans.seals.models import KeyChange, KeyState
from saanphaen.workflows.plans.seals.register import format_fingerprint

_Column = QueryableAttribute[Any]
_SERVICE_ACCOUNT_EVENTS: Final[Sequence[tuple[LazyString, _Column, _Column, _Column | None]]] = (
    (_l("Add a service account"), ServiceAccount.created_at, ServiceAccount.created_by, ChangeRequest.answered_by),
    (_l("Cancel a service account"), ServiceAccount.revoked_at, ServiceAccount.revoked_by, None),
)

AuthorityRecord = TypeVar(
    "AuthorityRecord",
    PositionAppointment,
    ActingOrder,
    ChangeRequest,
    Absence,
    RegisterCorrection,
    ScopeChange,
    KeyChange,
)
# The actions that are listed from their approved requests. `lower_rule` relaxes the two-person rule.
_OTHER_ACTIONS: Final = ("dismiss", "substitutes", "lower_rule", "seal_certificate")
_KINDS: Final[Mapping[str, LazyString]] = {
    "appoint": _l("Appointment to a position"),
    "acting_order": _l("Order to act for another"),
    "absence": _l("Out of office"),
    "change": _l("Later change, end or cancellation of a term"),
    "scope": _l("Unit that this installation serves"),
    "service_account": _l("Service accounts"),
    **{action: ACTION_LABELS[action] for action in _OTHER_ACTIONS},
}
_CHANGE_LABELS: Final[Mapping[TermChangeKind, LazyString]] = {
    TermChangeKind.DAYS: _l("Term dates changed"),
    TermChangeKind.ENDED: _l("Ended early"),
    TermChangeKind.LEFT: _l("Leaves the service"),
    TermChangeKind.TAKEN_BACK: _l("End date withdrawn"),
    TermChangeKind.CALLED_OFF: _l("Cancelled entirely"),
    TermChangeKind.SUBSTITUTE: _l("Substitute changed"),
}
# Entries with the same time are ordered by their table's index here (its rank), and then by ID.
_TABLES: Final = (PositionAppointment, ActingOrder, ChangeRequest, Absence, RegisterCorrection, ScopeChange, KeyChange)
_IS_APPROVED: Final = ChangeRequest.state == RequestState.APPROVED
# Matches the requests that changed a term. Older requests have no `kind` and are matched by their time.
_CHANGED_A_TERM: Final = or_(
    ChangeRequest.id.in_(
        select(RegisterCorrection.request_id).where(is_term_change(), RegisterCorrection.request_id.is_not(None))
    ),
    (ChangeRequest.kind == "")
    & ChangeRequest.answered_at.in_(select(RegisterCorrection.recorded_at).where(is_term_change())),
)


def account_entries(
    read: Reading, criteria: AuditCriteria, cursor: Sequence[int] | None, limit: int, *, first_rank: int
) -> Iterator[AuditSearchResult]:
    """Yield up to `limit` creations and up to `limit` revocations of service accounts.

    Only entries before `cursor` are included. The cursor consists of a time, a rank and an ID.
    """
    for rank, (label, time_column, author_column, approver_column) in enumerate(_SERVICE_ACCOUNT_EVENTS, first_rank):
        person_columns = [author_column] if approver_column is None else [author_column, approver_column]
        query = select(ServiceAccount, time_column, *person_columns).where(
            time_column.is_not(None), *criteria.date_conditions(time_column)
        )
        query = query.outerjoin(ChangeRequest, ChangeRequest.id == ServiceAccount.request_id)
        if criteria.person:
            query = query.where(or_(*(column == criteria.person for column in person_columns)))
        if cursor:
            moment = decode_cursor_time(cursor[0])
            query = query.where(time_column < moment if rank > cursor[1] else time_column <= moment)
            if rank == cursor[1]:
                query = query.where(or_(time_column < moment, ServiceAccount.id < cursor[2]))
        rows = read.session.execute(query.order_by(time_column.desc(), ServiceAccount.id.desc()).limit(limit)).all()
        names = directory().names_then(read.session, {person for row in rows for person in row[2:] if person})
        for account, at, author, *approvers in rows:
            if author.startswith(OPERATOR_PREFIX):
                actor_label = describe_command_line_author(author.removeprefix(OPERATOR_PREFIX))
            else:
                actor_label = names.both(author, approvers[0], at) if any(approvers) else names.shown(author, at)
            yield AuditSearchResult(
                place=f"{encode_cursor_time(at)}-{rank}-{account.id}",
                at=at,
                action=str(label),
                actor_name=actor_label,
                about=account.name,
                url=url_for("service_accounts.index", before=account.id + 1),
                facts=[
                    unit_label(read, account.unit),
                    f"{FIELDS['responsible']}: {account.responsible}",
                    *map(scope_label, account.scopes.splitlines()),
                ],
            )


def _find_authority_changes(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    """Merge the matching records of all tables into one page of results, newest first."""
    cursor = parse_cursor(before, 3)

    def load_page(
        table: type[AuthorityRecord], at: QueryableAttribute[Any], *conditions: ColumnElement[bool]
    ) -> Sequence[AuthorityRecord]:
        query = select(table).where(*conditions, *criteria.date_conditions(at))
        if cursor:
            moment = decode_cursor_time(cursor[0])
            rank = _TABLES.index(table)
            query = query.where(at < moment if rank > cursor[1] else at <= moment)
            if rank == cursor[1]:
                query = query.where(or_(at < moment, table.id < cursor[2]))
        return read.session.scalars(query.order_by(at.desc(), table.id.desc()).limit(limit)).all()

    terms: list[PositionAppointment | ActingOrder] = []
    if criteria.action in {"", "appoint"}:
        terms += load_page(
            PositionAppointment, PositionAppointment.recorded_at, *_term_involves(PositionAppointment, criteria.person)
        )
    if criteria.action in {"", "acting_order"}:
        terms += load_page(ActingOrder, ActingOrder.recorded_at, *_term_involves(ActingOrder, criteria.person))
    actions = [action for action in _OTHER_ACTIONS if criteria.action in {"", action}]
    request_conditions = [_request_involves(criteria.person)] if criteria.person else []
    if not criteria.action:  # A dismissal that changed a term is already listed as that change.
        request_conditions.append(or_(ChangeRequest.act != "dismiss", ~_CHANGED_A_TERM))
    requests = load_page(
        ChangeRequest, ChangeRequest.answered_at, _IS_APPROVED, ChangeRequest.act.in_(actions), *request_conditions
    )
    involves_person = or_(Absence.person_id == criteria.person, Absence.substitute_id == criteria.person)
    absence_conditions = [involves_person] if criteria.person else []
    absences = (
        load_page(Absence, Absence.recorded_at, *absence_conditions) if criteria.action in {"", "absence"} else []
    )
    change_conditions = _change_involves(criteria.person)
    records = (
        load_page(RegisterCorrection, RegisterCorrection.recorded_at, is_term_change(), *change_conditions)
        if criteria.action in {"", "change"}
        else []
    )
    people = {row.person_id or "" for rows in (terms, absences, records) for row in rows}
    history = TermHistory(read.session, people)
    changes = _change_results(read, [history.change(record) for record in records])
    results = [
        *_term_results(read, terms, history),
        *_request_results(read, requests),
        *_absence_results(read, absences, history),
        *changes,
    ]
    if criteria.action in {"", "scope"} and not criteria.person:
        results += map(_scope_change, load_page(ScopeChange, ScopeChange.at))
    if criteria.action in {"", "seal_certificate"} and not criteria.person:
        results += map(_key_change, load_page(KeyChange, KeyChange.at))
    if criteria.action in {"", "service_account"}:
        results += account_entries(read, criteria, cursor, limit, first_rank=len(_TABLES))
    return sorted(results, key=lambda result: parse_cursor(result.place, 3) or [], reverse=True)[:limit]


def _scope_change(row: ScopeChange) -> AuditSearchResult:
    """Describe a change of the unit that the installation serves. `capacity` holds the operator's login."""
    about = f"{area_name(row.serves)} ({row.serves})"
    return AuditSearchResult(
        place=_cursor_of(row, row.at),
        at=row.at,
        action=str(_KINDS["scope"]),
        actor_name=describe_command_line_author(row.capacity),
        about=about,
    )


def _key_change(row: KeyChange) -> AuditSearchResult:
    """Describe a change of the key with which the office digitally signs PDFs."""
    action = _("Key withdrawn") if row.state == KeyState.WITHDRAWN else _("Office key installed")
    return AuditSearchResult(
        place=_cursor_of(row, row.at),
        at=row.at,
        action=action,
        actor_name=describe_command_line_author(row.capacity),
        about=format_fingerprint(row.fingerprint),
    )


def _request_involves(person: str) -> ColumnElement[bool]:
    return or_(ChangeRequest.asked_by == person, ChangeRequest.answered_by == person)


def _term_involves(table: type[PositionAppointment | ActingOrder], person: str) -> list[ColumnElement[bool]]:
    """Return the SQL conditions for terms that a person holds, entered or ended, or approved doing so."""
    if not person:
        return []
    begun = comes_from_request(table.request_id, table.recorded_at, _request_involves(person))
    ended = comes_from_request(table.ended_request_id, table.ended_at, _request_involves(person))
    named = (column == person for column in (table.person_id, table.recorded_by, table.ended_by))
    return [or_(*named, begun, ended)]


def _change_involves(person: str) -> list[ColumnElement[bool]]:
    """Return the SQL conditions for changes that concern a person, or that the person made or approved."""
    through_request = comes_from_request(
        RegisterCorrection.request_id, RegisterCorrection.recorded_at, _request_involves(person)
    )
    return (
        [or_(RegisterCorrection.person_id == person, RegisterCorrection.recorded_by == person, through_request)]
        if person
        else []
    )


def _cursor_of(
    row: PositionAppointment | ActingOrder | ChangeRequest | Absence | RegisterCorrection | ScopeChange | KeyChange,
    at: dt.datetime,
) -> str:
    return f"{encode_cursor_time(at)}-{_TABLES.index(type(row))}-{row.id}"


def _term_results(
    read: Reading, terms: Sequence[PositionAppointment | ActingOrder], history: TermHistory
) -> Iterator[AuditSearchResult]:
    authors = authors_of_terms(read.session, terms)
    ending_author_pairs = authors_of_endings(read.session, terms)
    people = {term.person_id for term in terms}.union(*authors, *ending_author_pairs)
    names = directory().names_then(read.session, people)
    titles = directory().group_titles(read.session, {term.position for term in terms})
    operators = operators_of_records(read.session, terms)
    for term, author, ending_authors in zip(terms, authors, ending_author_pairs, strict=True):
        at = term.recorded_at
        is_order = isinstance(term, ActingOrder)
        facts = [*_order_facts(term), *_date_facts(term, history.original_dates(term))]
        yield AuditSearchResult(
            place=_cursor_of(term, at),
            at=at,
            action=f"{_KINDS['acting_order' if is_order else 'appoint']}: {titles[term.position]}",
            actor_name=_describe_author(names, author, at, operators),
            about=_person_name(names, term.person_id, at),
            url=url_for("staffing.person", person_id=term.person_id),
            facts=[*facts, *_end_facts(names, ending_authors, term.ended_at, term.end_reason)],
            proof=term_capacity(term),
        )


def _order_facts(term: AnyTerm | None) -> list[str]:
    return [acting_order_description(term)] if isinstance(term, ActingOrder) else []


def _describe_days(days: TermDates) -> str:
    return str(_("never in force")) if days.start == days.end else period(days.start, days.end)


def _date_facts(term: AnyTerm, entered: TermDates) -> Iterator[str]:
    """Yield a term's dates as first entered, and its current dates if they differ."""
    yield _describe_days(entered)
    if (entered.start, entered.end) != (term.valid_from, term.valid_to):
        yield str(_("Changed later; today: %(days)s", days=_describe_days(dates_of_term(term))))


def _end_facts(
    names: HistoricalNames, ending_authors: tuple[str, str], at: dt.datetime | None, reason: str
) -> Iterator[str]:
    """Yield who ended a term and why, if anybody did. `ending_authors` are the requester and the approver."""
    if ending_authors[0]:
        actor_label = (
            _person_name(names, ending_authors[0], at)
            if ending_authors[0] == SYSTEM.id
            else with_approver(names, *ending_authors, at)
        )
        yield f"{_('ended by %(who)s', who=actor_label)} · “{reason}”"


def _change_results(read: Reading, changes: Sequence[TermChange]) -> Iterator[AuditSearchResult]:
    records = [change.record for change in changes]
    writers = authors_of_changes(read.session, records)
    operators = operators_of_records(read.session, records)
    capacities = capacities_of_changers(read.session, changes)
    causes = causing_appointments(read.session, changes)
    capacity_titles = {capacity: directory().capacity_title(read.session, capacity) for capacity in set(capacities)}
    other_people = {days.substitute for change in changes for days in (change.before, change.after) if days}
    other_people |= {appointment.person_id for appointment in causes.values()}
    names = directory().names_then(
        read.session, other_people.union(*writers, (record.person_id or "" for record in records))
    )
    positions = {
        change.term.position for change in changes if isinstance(change.term, PositionAppointment | ActingOrder)
    }
    titles = directory().group_titles(
        read.session, positions | {appointment.position for appointment in causes.values()}
    )
    for change, writer, capacity in zip(changes, writers, capacities, strict=True):
        at = change.record.recorded_at
        person = change.record.person_id or ""
        term = change.term
        term_label = str(_KINDS["absence"]) if term else ""
        proof = ""
        if isinstance(term, PositionAppointment | ActingOrder):
            term_label = titles[term.position]
            proof = term_capacity(term)
        facts = [*_order_facts(term), _before_and_after(change, names)]
        if title := capacity_titles[capacity]:
            facts.append(_("Done or asked for as: %(position)s", position=title))
        if (cause := causes.get(change.cause)) is not None:
            placeholders = {"who": _person_name(names, cause.person_id, at), "position": titles[cause.position]}
            facts.append(_("Cause: it follows the term of %(who)s as %(position)s", **placeholders))
        yield AuditSearchResult(
            place=_cursor_of(change.record, at),
            at=at,
            action=": ".join(filter(None, (str(_CHANGE_LABELS[change.kind]), term_label))),
            actor_name=_describe_author(names, writer, at, operators),
            about=_person_name(names, person, at),
            url=url_for("staffing.person", person_id=person),
            comment=change.record.reason,
            facts=facts,
            proof=proof,
        )


def _before_and_after(change: TermChange, names: HistoricalNames) -> str:
    record = change.record
    before = change.before
    after = change.after
    if before is None or after is None:
        (correction,) = describe_corrections([record])
        label = _("From") if correction.field_name == "valid_from" else _("Up to and including")
        return f"{label}: {correction.before} → {correction.after}"
    if change.kind is TermChangeKind.SUBSTITUTE:
        return " → ".join(names.shown(days.substitute, record.recorded_at) for days in (before, after))
    return f"{_describe_days(before)} → {_describe_days(after)}"


def _absence_results(read: Reading, absences: Sequence[Absence], history: TermHistory) -> Iterator[AuditSearchResult]:
    original_days = [history.original_dates(absence) for absence in absences]
    people = {
        person_id or ""
        for absence in absences
        for person_id in (absence.person_id, absence.recorded_by, absence.ended_by)
    }
    names = directory().names_then(read.session, people | {days.substitute for days in original_days})
    orders = orders_for_absences(read.session, [absence.id for absence in absences]) if absences else []
    # The substitute of a head, such as a governor, signs under another kind of order, which is shown too.
    orders_for_heads = {
        order.absence_id: order for order in orders if displayed_acting_kind(order.kind, order.position) != order.kind
    }
    for absence, entered in zip(absences, original_days, strict=True):
        at = absence.recorded_at
        substitute_name = _person_name(names, entered.substitute, at)
        order = orders_for_heads.get(absence.id)
        substitute = (
            f"{substitute_name} {acting_order_description(order)}"
            if order
            else _("Substitute: %(who)s", who=substitute_name)
        )
        yield AuditSearchResult(
            place=_cursor_of(absence, at),
            at=at,
            action=str(_KINDS["absence"]),
            actor_name=_person_name(names, absence.recorded_by, at),
            about=_person_name(names, absence.person_id, at),
            url=url_for("staffing.person", person_id=absence.person_id),
            comment=absence.reason,
            facts=[
                substitute,
                *_date_facts(absence, entered),
                *_end_facts(names, (absence.ended_by or "", ""), None, absence.end_reason),
            ],
        )


def _request_results(read: Reading, requests: Sequence[ChangeRequest]) -> Iterator[AuditSearchResult]:
    names = directory().names_then(
        read.session, {person_id or "" for request in requests for person_id in (request.asked_by, request.answered_by)}
    )
    for request in requests:
        at = request.answered_at or request.asked_at
        # `says` is the request's stored description.
        summary, *details = request.says.split("\n")
        actor_label = names.both(request.asked_by, request.answered_by or "", at)
        yield AuditSearchResult(
            place=_cursor_of(request, at),
            at=at,
            action=str(_KINDS[request.act]),
            actor_name=actor_label,
            about=summary,
            facts=details,
        )


def _describe_author(
    names: HistoricalNames, writer: tuple[str, str], at: dt.datetime, operators: Mapping[dt.datetime, str]
) -> str:
    author, approver = writer
    if author == SYSTEM.id and at in operators:
        return describe_command_line_author(operators[at])
    return names.both(author, approver, at) if approver else _person_name(names, author, at)


def _person_name(names: HistoricalNames, person: str, at: dt.datetime | None) -> str:
    return str(_("the system")) if person == SYSTEM.id else names.at(person, at) or person


AUTHORITY_LOG: Final = SearchableLog(
    endpoint="audit.authority",
    title=_l("Appointments and orders"),
    has_plan_filter=False,
    list_actions=lambda: [(kind, str(label)) for kind, label in _KINDS.items()],
    find=_find_authority_changes,
)
