"""Logs every change to the dates of a term (an appointment, acting order or absence).

The log lets auditors see the original dates. Each change is a `RegisterCorrection` row whose `what` column holds a tag
(see `_ChangeTag`). Earlier releases stored only the name of the changed date column there.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache
from itertools import takewhile
from typing import Final, NamedTuple, TypeAlias

from sqlalchemy import ColumnElement, and_, or_, select
from sqlalchemy.orm import Session, aliased, object_session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.corrections import FOR_AUDITORS, add_to_log

AnyTerm: TypeAlias = PositionAppointment | ActingOrder | Absence

_FIELD_BY_DATE_COLUMN: Final = {"valid_from": "start", "valid_to": "end"}
_IMPORT_OPERATOR: Final = f"{FOR_AUDITORS}operator"


class TermChangeKind(StrEnum):
    """The kind of change that was made to a term."""

    # The dates were changed.
    DAYS = "other_days"
    ENDED = "ended"
    # The term ended because the person left the service.
    LEFT = "left_service"
    # An end was undone.
    TAKEN_BACK = "end_taken_back"
    # The term was cancelled from its start.
    CALLED_OFF = "called_off"
    # The absence got another substitute.
    SUBSTITUTE = "other_substitute"


@dataclass(frozen=True, slots=True)
class TermDates:
    """A snapshot of a term's dates and, for an absence, its substitute."""

    start: dt.datetime
    end: dt.datetime | None
    substitute: str = ""


@dataclass(frozen=True, slots=True)
class TermChange:
    """A change to a term. Only `record` and `kind` are set for an old correction that matches no appointment."""

    record: RegisterCorrection
    kind: TermChangeKind
    term: AnyTerm | None = None
    before: TermDates | None = None
    after: TermDates | None = None
    capacity: str = ""  # the position in which the change's author worked, if known
    cause: int | None = None  # the id of the appointment whose change caused this one


@dataclass(frozen=True, slots=True)
class TermCut:
    """The automatic shortening of an acting order or absence, because an appointment ends earlier."""

    cause: PositionAppointment
    planned_end: dt.datetime | None
    # when the term was first shortened
    at: dt.datetime
    manual_ending: RegisterCorrection | None  # the change that set the planned end; None if that was the original end


class _ChangeTag(NamedTuple):
    """The parts of a change's `RegisterCorrection.what`, such as `audit:ended:org_absence:5|governor@TH-52#17|9`.

    Older records lack the parts after the first `|`.
    """

    kind: TermChangeKind
    key: str
    capacity: str
    cause: int | None


def dates_of_term(term: AnyTerm) -> TermDates:
    """Return a snapshot of a term's current dates."""
    return TermDates(term.valid_from, term.valid_to, term.substitute_id if isinstance(term, Absence) else "")


@contextmanager
def logging_term_change(
    term: AnyTerm,
    change_kind: TermChangeKind,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    cause: PositionAppointment | None = None,
) -> Iterator[None]:
    """Log what the block changes in a term as one change. `cause` is the appointment that caused it, if any."""
    before = dates_of_term(term)
    yield
    after = dates_of_term(term)
    session = object_session(term)
    if session is not None and after != before:
        tag = f"{FOR_AUDITORS}{change_kind}:{_term_key(term)}|{actor.capacity}|{cause.id if cause else ''}"
        add_to_log(
            session,
            person_id=term.person_id,
            what=tag,
            before=_format_dates(before),
            after=_format_dates(after),
            reason=reason.strip(),
            recorded_at=now,
            recorded_by=actor.id,
        )


def was_ended_once(session: Session, term: PositionAppointment) -> bool:
    """Return whether an ended term still had its originally planned end before its last change."""
    query = select(RegisterCorrection).filter_by(person_id=term.person_id)
    query = query.where(
        RegisterCorrection.what.startswith(FOR_AUDITORS), RegisterCorrection.what.contains(f"{_term_key(term)}|")
    )
    last_change = session.scalar(query.order_by(RegisterCorrection.id.desc()).limit(1))
    return last_change is not None and _parse_dates(last_change.before).end == term.was_until


def find_term_cut(session: Session, term: ActingOrder | Absence) -> TermCut | None:
    """Return how a term was shortened to the end of an appointment, or None if it has the end that users set."""
    if term.ended_by != SYSTEM.id:
        return None
    person_changes = select(RegisterCorrection).where(
        RegisterCorrection.person_id == term.person_id, RegisterCorrection.what.startswith(FOR_AUDITORS)
    )
    newest = session.scalars(
        person_changes.where(RegisterCorrection.what.contains(_term_key(term))).order_by(RegisterCorrection.id.desc())
    )
    records = [record for record in newest if _parse_tag(record).key == _term_key(term)]
    automatic_changes = list(takewhile(lambda record: _parse_tag(record).cause is not None, records))
    if not automatic_changes:
        return None
    last_manual_change = records[len(automatic_changes) :][:1]
    ended = next(
        (
            record
            for record in last_manual_change
            if _parse_tag(record).kind in {TermChangeKind.ENDED, TermChangeKind.LEFT}
        ),
        None,
    )
    cause = session.get_one(PositionAppointment, _parse_tag(automatic_changes[0]).cause)
    return TermCut(cause, _parse_dates(automatic_changes[-1].before).end, automatic_changes[-1].recorded_at, ended)


def record_import_operator(session: Session, province: str, operator: str, *, actor: Actor, now: dt.datetime) -> None:
    """Record the system account that ran the command to import a staff list."""
    columns = {"what": _IMPORT_OPERATOR, "before": "", "after": operator, "reason": ""}
    session.add(RegisterCorrection(unit=province, recorded_at=now, recorded_by=actor.id, by_list=True, **columns))


def import_operators_at(session: Session, moments: Collection[dt.datetime]) -> dict[dt.datetime, str]:
    """Return the operator for each of these moments at which a staff list was imported from the command line."""
    query = select(RegisterCorrection.recorded_at, RegisterCorrection.after).where(RegisterCorrection.unit.is_not(None))
    query = query.where(RegisterCorrection.what == _IMPORT_OPERATOR, RegisterCorrection.recorded_at.in_(set(moments)))
    return {at: operator or "" for at, operator in session.execute(query)} if moments else {}


@cache
def is_term_change() -> ColumnElement[bool]:
    """Return the SQL condition that a correction changes a term.

    Older corrections name only a date column, not the appointment.
    """
    tagged = aliased(RegisterCorrection)
    tagged_duplicate = select(tagged.id).where(
        tagged.person_id == RegisterCorrection.person_id,
        tagged.recorded_at == RegisterCorrection.recorded_at,
        tagged.what.startswith(FOR_AUDITORS),
    )
    is_legacy_change = and_(RegisterCorrection.what.in_(_FIELD_BY_DATE_COLUMN), ~tagged_duplicate.exists())
    return and_(
        RegisterCorrection.person_id.is_not(None),
        or_(RegisterCorrection.what.startswith(FOR_AUDITORS), is_legacy_change),
    )


class TermHistory:
    """The changes that were made to the terms of some people."""

    def __init__(self, session: Session, people: Collection[str]) -> None:
        self._changes: dict[int, TermChange] = {}
        self._original_dates: dict[str, TermDates] = {}
        query = (
            select(RegisterCorrection)
            .where(RegisterCorrection.person_id.in_(people))
            .order_by(RegisterCorrection.id.desc())
        )
        records = (
            session.scalars(query.where(or_(is_term_change(), RegisterCorrection.what == "left_at"))).all()
            if people
            else ()
        )
        changed_people = {record.person_id for record in records}
        terms = {_term_key(term): term for term in _terms_of(session, changed_people)} if changed_people else {}
        appointments: dict[str | None, list[PositionAppointment]] = defaultdict(list)
        for term in terms.values():
            if isinstance(term, PositionAppointment):
                appointments[term.person_id].append(term)
        reinstatements = {(record.person_id, record.recorded_at) for record in records if record.what == "left_at"}
        for record in records:
            if record.what.startswith(FOR_AUDITORS):
                change_kind, key, capacity, cause = _parse_tag(record)
                self._original_dates[key] = before = _parse_dates(record.before)
                self._changes[record.id] = TermChange(
                    record=record,
                    kind=change_kind,
                    term=terms.get(key),
                    before=before,
                    after=_parse_dates(record.after or ""),
                    capacity=capacity,
                    cause=cause,
                )
            elif record.what in _FIELD_BY_DATE_COLUMN:
                change_kind = (
                    TermChangeKind.TAKEN_BACK
                    if (record.person_id, record.recorded_at) in reinstatements
                    else TermChangeKind.DAYS
                )
                self._changes[record.id] = self._legacy_change(record, change_kind, appointments[record.person_id])

    def original_dates(self, term: AnyTerm) -> TermDates:
        """Return the dates with which a term was originally entered."""
        if (original := self._original_dates.get(_term_key(term))) is not None:
            return original
        if isinstance(term, Absence) or term.ended_by is None:
            return dates_of_term(term)
        return TermDates(term.valid_from, term.was_until)

    def change(self, record: RegisterCorrection) -> TermChange:
        """Return the change that a record describes. The record must match `is_term_change`."""
        return self._changes[record.id]

    def _legacy_change(
        self, record: RegisterCorrection, change_kind: TermChangeKind, appointments: Sequence[PositionAppointment]
    ) -> TermChange:
        """Match an old correction to its appointment by the date that it set. Records must come newest first."""
        field = _FIELD_BY_DATE_COLUMN[record.what]
        existing = [appointment for appointment in appointments if appointment.recorded_at <= record.recorded_at]
        matches = [
            appointment
            for appointment in existing
            if record.after == str(getattr(self.original_dates(appointment), field) or "")
        ] or existing
        if len(matches) != 1:
            return TermChange(record, change_kind)
        (term,) = matches
        after = (
            self.original_dates(term)
            if record.after is None
            else _with_date(self.original_dates(term), field, record.after)
        )
        before = _with_date(after, field, record.before)
        # An end that was undone was not the original end.
        self._original_dates[_term_key(term)] = after if change_kind is TermChangeKind.TAKEN_BACK else before
        return TermChange(record, change_kind, term, before, after)


def _terms_of(session: Session, people: Collection[str | None]) -> Iterator[AnyTerm]:
    yield from session.scalars(select(PositionAppointment).where(PositionAppointment.person_id.in_(people)))
    yield from session.scalars(select(ActingOrder).where(ActingOrder.person_id.in_(people)))
    yield from session.scalars(select(Absence).where(Absence.person_id.in_(people)))


def _term_key(term: AnyTerm) -> str:
    return f"{term.__tablename__}:{term.id}"


def _parse_tag(record: RegisterCorrection) -> _ChangeTag:
    kind_and_key, capacity, cause = [*record.what.removeprefix(FOR_AUDITORS).split("|"), "", ""][:3]
    change_kind, _colon, key = kind_and_key.partition(":")
    return _ChangeTag(TermChangeKind(change_kind), key, capacity, int(cause) if cause else None)


def _with_date(dates: TermDates, field: str, iso_text: str) -> TermDates:
    moment = dt.datetime.fromisoformat(iso_text) if iso_text else None
    return replace(dates, end=moment) if field == "end" else replace(dates, start=moment or dates.start)


def _format_dates(dates: TermDates) -> str:
    return f"{dates.start.isoformat()}/{dates.end.isoformat() if dates.end else ''}/{dates.substitute}"


def _parse_dates(text: str) -> TermDates:
    start, end, substitute = text.split("/", 2)
    return TermDates(dt.datetime.fromisoformat(start), dt.datetime.fromisoformat(end) if end else None, substitute)
