"""Every change of the days of a holding, an order or an absence is kept, so that what was entered first is known."""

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
    """What became of a term."""

    DAYS = "other_days"
    ENDED = "ended"
    LEFT = "left_service"
    TAKEN_BACK = "end_taken_back"
    CALLED_OFF = "called_off"
    SUBSTITUTE = "other_substitute"


@dataclass(frozen=True, slots=True)
class Days:
    """What the register says of a term at some time."""

    start: dt.datetime
    end: dt.datetime | None
    substitute: str = ""  # of an absence


@dataclass(frozen=True, slots=True)
class TermChange:
    """A change with its record; of a correction that names no holding, and fits none, only that is known."""

    record: Correction
    how: How
    term: Dated | None = None
    before: Days | None = None
    after: Days | None = None
    capacity: str = ""  # in which it was written, where that is known
    cause: int | None = None  # the holding that it only follows


@dataclass(frozen=True, slots=True)
class Cut:
    """An order or an absence ends earlier than people have said, because a holding does."""

    cause: Holding
    planned: dt.datetime | None
    at: dt.datetime
    ended: Correction | None  # by which somebody had set the planned end, unless it was entered so


class _What(NamedTuple):
    """The parts of `what` of a change: `audit:ended:org_absence:5|governor@TH-52#17|9`; older ones have no bars."""

    how: How
    key: str
    capacity: str
    cause: int | None


def days_of(term: Dated) -> Days:
    """Return what the register says now."""
    return Days(term.valid_from, term.valid_to, term.substitute_id if isinstance(term, Absence) else "")


@contextmanager
def changing(
    term: Dated, how: How, *, reason: str, actor: Actor, now: dt.datetime, cause: Holding | None = None
) -> Iterator[None]:
    """Keep what is changed of a term meanwhile, as one act; `cause` is the holding that it only follows."""
    before = days_of(term)
    yield
    after, session = days_of(term), object_session(term)
    if session is not None and after != before:
        what = f"{FOR_AUDITORS}{how}:{_key(term)}|{actor.capacity}|{cause.id if cause else ''}"
        session.add(
            Correction(
                person_id=term.person_id, what=what, before=_written(before), after=_written(after),
                reason=reason.strip(), recorded_at=now, recorded_by=actor.id,
            )
        )  # fmt: skip


def cut_of(session: Session, row: ActingOrder | Absence) -> Cut | None:
    """Return how a row was cut to the end of a holding; None where it has the end that people gave it."""
    if row.ended_by != SYSTEM.id:
        return None
    theirs = select(Correction).where(Correction.person_id == row.person_id, Correction.what.startswith(FOR_AUDITORS))
    newest = session.scalars(theirs.where(Correction.what.contains(_key(row))).order_by(Correction.id.desc()))
    records = [one for one in newest if _what(one).key == _key(row)]
    caused = list(takewhile(lambda one: _what(one).cause is not None, records))
    if not caused:
        return None
    before = records[len(caused) :][:1]
    ended = next((one for one in before if _what(one).how in {How.ENDED, How.LEFT}), None)
    cause = session.get_one(Holding, _what(caused[0]).cause)
    return Cut(cause, _read(caused[-1].before).end, caused[-1].recorded_at, ended)


def keep_operator(session: Session, province: str, operator: str, *, actor: Actor, now: dt.datetime) -> None:
    """Keep who was signed in to the machine when a command took a list of staff."""
    said = {"what": _LISTED, "before": "", "after": operator, "reason": ""}
    session.add(Correction(unit=province, recorded_at=now, recorded_by=actor.id, by_list=True, **said))


def operators_at(session: Session, moments: Collection[dt.datetime]) -> dict[dt.datetime, str]:
    """Return who ran the command, of those of some moments at which one took a list."""
    kept = select(Correction.recorded_at, Correction.after).where(Correction.unit.is_not(None))
    kept = kept.where(Correction.what == _LISTED, Correction.recorded_at.in_(set(moments)))
    return {at: operator or "" for at, operator in session.execute(kept)} if moments else {}


@cache
def is_change() -> ColumnElement[bool]:
    """Return the condition that a correction is a change of a term; older ones name a day and no holding."""
    named = aliased(Correction)
    twin = select(named.id).where(
        named.person_id == Correction.person_id,
        named.recorded_at == Correction.recorded_at,
        named.what.startswith(FOR_AUDITORS),
    )
    older = and_(Correction.what.in_(_EDGES), ~twin.exists())
    return and_(Correction.person_id.is_not(None), or_(Correction.what.startswith(FOR_AUDITORS), older))


class TermHistory:
    """What became of the terms of some people."""

    def __init__(self, session: Session, people: Collection[str]) -> None:
        self._changes: dict[int, TermChange] = {}
        self._entered: dict[str, Days] = {}
        theirs = select(Correction).where(Correction.person_id.in_(people)).order_by(Correction.id.desc())
        records = session.scalars(theirs.where(or_(is_change(), Correction.what == "left_at"))).all() if people else ()
        changed = {one.person_id for one in records}
        terms = {_key(one): one for one in _terms_of(session, changed)} if changed else {}
        held: dict[str | None, list[Holding]] = defaultdict(list)
        for term in terms.values():
            held[term.person_id] += [term] if isinstance(term, Holding) else []
        returns = {(one.person_id, one.recorded_at) for one in records if one.what == "left_at"}
        for one in records:
            if one.what.startswith(FOR_AUDITORS):
                how, key, capacity, cause = _what(one)
                self._entered[key] = before = _read(one.before)
                self._changes[one.id] = TermChange(
                    one, how, terms.get(key), before, _read(one.after or ""), capacity, cause
                )
            elif one.what in _EDGES:
                how = How.TAKEN_BACK if (one.person_id, one.recorded_at) in returns else How.DAYS
                self._changes[one.id] = self._older(one, how, held[one.person_id])

    def entered(self, term: Dated) -> Days:
        """Return what was written when a term was entered."""
        if (first := self._entered.get(_key(term))) is not None:
            return first
        if isinstance(term, Absence) or term.ended_by is None:
            return days_of(term)
        return Days(term.valid_from, term.was_until)

    def change(self, record: Correction) -> TermChange:
        """Return what a record tells of which `is_change` holds."""
        return self._changes[record.id]

    def _older(self, record: Correction, how: How, held: Sequence[Holding]) -> TermChange:
        """Find the holding by the day that the correction left; the records come newest first."""
        edge, there = _EDGES[record.what], [one for one in held if one.recorded_at <= record.recorded_at]
        fitting = [one for one in there if record.after == str(getattr(self.entered(one), edge) or "")] or there
        if len(fitting) != 1:
            return TermChange(record, how)
        (term,) = fitting
        after = self.entered(term) if record.after is None else _with(self.entered(term), edge, record.after)
        before = _with(after, edge, record.before)
        self._entered[_key(term)] = after if how is How.TAKEN_BACK else before  # the end taken back was not the first
        return TermChange(record, how, term, before, after)


def _terms_of(session: Session, people: Collection[str | None]) -> Iterator[Dated]:
    yield from session.scalars(select(Holding).where(Holding.person_id.in_(people)))
    yield from session.scalars(select(ActingOrder).where(ActingOrder.person_id.in_(people)))
    yield from session.scalars(select(Absence).where(Absence.person_id.in_(people)))


def _key(term: Dated) -> str:
    return f"{term.__tablename__}:{term.id}"


def _what(record: Correction) -> _What:
    said, capacity, cause = [*record.what.removeprefix(FOR_AUDITORS).split("|"), "", ""][:3]
    how, _colon, key = said.partition(":")
    return _What(How(how), key, capacity, int(cause) if cause else None)


def _with(days: Days, edge: str, kept: str) -> Days:
    moment = dt.datetime.fromisoformat(kept) if kept else None
    return replace(days, end=moment) if edge == "end" else replace(days, start=moment or days.start)


def _written(days: Days) -> str:
    return f"{days.start.isoformat()}/{days.end.isoformat() if days.end else ''}/{days.substitute}"


def _read(kept: str) -> Days:
    start, end, substitute = kept.split("/", 2)
    return Days(dt.datetime.fromisoformat(start), dt.datetime.fromisoformat(end) if end else None, substitute)
