"""Logs every change to the dates of an appointment, acting order or absence, so the original dates are known."""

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

from engine import SYSTEM, Actor
from workflows.organization.models import Absence, ActingOrder, Correction, Holding
from workflows.organization.positions.corrections import FOR_AUDITORS

Dated: TypeAlias = Holding | ActingOrder | Absence

_EDGES: Final = {"valid_from": "start", "valid_to": "end"}
_LISTED: Final = f"{FOR_AUDITORS}operator"


class How(StrEnum):
    """The kind of change that was made to a term."""

    DAYS = "other_days"
    ENDED = "ended"
    LEFT = "left_service"
    TAKEN_BACK = "end_taken_back"
    CALLED_OFF = "called_off"
    SUBSTITUTE = "other_substitute"


@dataclass(frozen=True, slots=True)
class Days:
    """A snapshot of a term's dates and, for an absence, its substitute."""

    start: dt.datetime
    end: dt.datetime | None
    substitute: str = ""


@dataclass(frozen=True, slots=True)
class TermChange:
    """A change to a term. Only `record` and `how` are set for an old correction that matches no appointment."""

    record: Correction
    how: How
    term: Dated | None = None
    before: Days | None = None
    after: Days | None = None
    capacity: str = ""  # the capacity of the change's author, if known
    cause: int | None = None  # the id of the appointment whose change caused this one


@dataclass(frozen=True, slots=True)
class Cut:
    """The automatic shortening of an acting order or absence, because an appointment ends earlier."""

    cause: Holding
    planned: dt.datetime | None
    at: dt.datetime
    ended: Correction | None  # the change that set the planned end; None if that was the original end


class _What(NamedTuple):
    """The parts of a change's `Correction.what`, such as `audit:ended:org_absence:5|governor@TH-52#17|9`.

    Older records lack the parts after the first `|`.
    """

    how: How
    key: str
    capacity: str
    cause: int | None


def days_of(term: Dated) -> Days:
    """Return a snapshot of a term's current dates."""
    return Days(term.valid_from, term.valid_to, term.substitute_id if isinstance(term, Absence) else "")


@contextmanager
def changing(
    term: Dated, how: How, *, reason: str, actor: Actor, now: dt.datetime, cause: Holding | None = None
) -> Iterator[None]:
    """Log what the block changes in a term as one change. `cause` is the appointment that caused it, if any."""
    before = days_of(term)
    yield
    after = days_of(term)
    session = object_session(term)
    if session is not None and after != before:
        tag = f"{FOR_AUDITORS}{how}:{_key(term)}|{actor.capacity}|{cause.id if cause else ''}"
        session.add(
            Correction(
                person_id=term.person_id,
                what=tag,
                before=_written(before),
                after=_written(after),
                reason=reason.strip(),
                recorded_at=now,
                recorded_by=actor.id,
            )
        )


def cut_of(session: Session, term: ActingOrder | Absence) -> Cut | None:
    """Return how a term was shortened to the end of an appointment, or None if it has the end that users set."""
    if term.ended_by != SYSTEM.id:
        return None
    person_changes = select(Correction).where(
        Correction.person_id == term.person_id, Correction.what.startswith(FOR_AUDITORS)
    )
    newest = session.scalars(person_changes.where(Correction.what.contains(_key(term))).order_by(Correction.id.desc()))
    records = [record for record in newest if _what(record).key == _key(term)]
    automatic_changes = list(takewhile(lambda record: _what(record).cause is not None, records))
    if not automatic_changes:
        return None
    last_manual_change = records[len(automatic_changes) :][:1]
    ended = next((record for record in last_manual_change if _what(record).how in {How.ENDED, How.LEFT}), None)
    cause = session.get_one(Holding, _what(automatic_changes[0]).cause)
    return Cut(cause, _read(automatic_changes[-1].before).end, automatic_changes[-1].recorded_at, ended)


def keep_operator(session: Session, province: str, operator: str, *, actor: Actor, now: dt.datetime) -> None:
    """Record the system account that ran the command to import a staff list."""
    columns = {"what": _LISTED, "before": "", "after": operator, "reason": ""}
    session.add(Correction(unit=province, recorded_at=now, recorded_by=actor.id, by_list=True, **columns))


def operators_at(session: Session, moments: Collection[dt.datetime]) -> dict[dt.datetime, str]:
    """Return the operator for each of these moments at which a staff list was imported from the command line."""
    query = select(Correction.recorded_at, Correction.after).where(Correction.unit.is_not(None))
    query = query.where(Correction.what == _LISTED, Correction.recorded_at.in_(set(moments)))
    return {at: operator or "" for at, operator in session.execute(query)} if moments else {}


@cache
def is_change() -> ColumnElement[bool]:
    """Return the SQL condition that a correction changes a term.

    Older corrections name only a date column, not the appointment.
    """
    tagged = aliased(Correction)
    tagged_duplicate = select(tagged.id).where(
        tagged.person_id == Correction.person_id,
        tagged.recorded_at == Correction.recorded_at,
        tagged.what.startswith(FOR_AUDITORS),
    )
    is_legacy_change = and_(Correction.what.in_(_EDGES), ~tagged_duplicate.exists())
    return and_(Correction.person_id.is_not(None), or_(Correction.what.startswith(FOR_AUDITORS), is_legacy_change))


class TermHistory:
    """The changes that were made to the terms of some people."""

    def __init__(self, session: Session, people: Collection[str]) -> None:
        self._changes: dict[int, TermChange] = {}
        self._entered: dict[str, Days] = {}
        query = select(Correction).where(Correction.person_id.in_(people)).order_by(Correction.id.desc())
        records = session.scalars(query.where(or_(is_change(), Correction.what == "left_at"))).all() if people else ()
        changed_people = {record.person_id for record in records}
        terms = {_key(term): term for term in _terms_of(session, changed_people)} if changed_people else {}
        appointments: dict[str | None, list[Holding]] = defaultdict(list)
        for term in terms.values():
            if isinstance(term, Holding):
                appointments[term.person_id].append(term)
        reinstatements = {(record.person_id, record.recorded_at) for record in records if record.what == "left_at"}
        for record in records:
            if record.what.startswith(FOR_AUDITORS):
                how, key, capacity, cause = _what(record)
                self._entered[key] = before = _read(record.before)
                self._changes[record.id] = TermChange(
                    record=record,
                    how=how,
                    term=terms.get(key),
                    before=before,
                    after=_read(record.after or ""),
                    capacity=capacity,
                    cause=cause,
                )
            elif record.what in _EDGES:
                how = How.TAKEN_BACK if (record.person_id, record.recorded_at) in reinstatements else How.DAYS
                self._changes[record.id] = self._older(record, how, appointments[record.person_id])

    def entered(self, term: Dated) -> Days:
        """Return the dates with which a term was originally entered."""
        if (original := self._entered.get(_key(term))) is not None:
            return original
        if isinstance(term, Absence) or term.ended_by is None:
            return days_of(term)
        return Days(term.valid_from, term.was_until)

    def change(self, record: Correction) -> TermChange:
        """Return the change that a record describes. The record must match `is_change`."""
        return self._changes[record.id]

    def _older(self, record: Correction, how: How, appointments: Sequence[Holding]) -> TermChange:
        """Match an old correction to its appointment by the date that it set. Records must come newest first."""
        field = _EDGES[record.what]
        existing = [appointment for appointment in appointments if appointment.recorded_at <= record.recorded_at]
        matches = [
            appointment
            for appointment in existing
            if record.after == str(getattr(self.entered(appointment), field) or "")
        ] or existing
        if len(matches) != 1:
            return TermChange(record, how)
        (term,) = matches
        after = self.entered(term) if record.after is None else _with(self.entered(term), field, record.after)
        before = _with(after, field, record.before)
        # An end that was undone was not the original end.
        self._entered[_key(term)] = after if how is How.TAKEN_BACK else before
        return TermChange(record, how, term, before, after)


def _terms_of(session: Session, people: Collection[str | None]) -> Iterator[Dated]:
    yield from session.scalars(select(Holding).where(Holding.person_id.in_(people)))
    yield from session.scalars(select(ActingOrder).where(ActingOrder.person_id.in_(people)))
    yield from session.scalars(select(Absence).where(Absence.person_id.in_(people)))


def _key(term: Dated) -> str:
    return f"{term.__tablename__}:{term.id}"


def _what(record: Correction) -> _What:
    kind_and_key, capacity, cause = [*record.what.removeprefix(FOR_AUDITORS).split("|"), "", ""][:3]
    how, _colon, key = kind_and_key.partition(":")
    return _What(How(how), key, capacity, int(cause) if cause else None)


def _with(days: Days, field: str, iso_text: str) -> Days:
    moment = dt.datetime.fromisoformat(iso_text) if iso_text else None
    return replace(days, end=moment) if field == "end" else replace(days, start=moment or days.start)


def _written(days: Days) -> str:
    return f"{days.start.isoformat()}/{days.end.isoformat() if days.end else ''}/{days.substitute}"


def _read(text: str) -> Days:
    start, end, substitute = text.split("/", 2)
    return Days(dt.datetime.fromisoformat(start), dt.datetime.fromisoformat(end) if end else None, substitute)
