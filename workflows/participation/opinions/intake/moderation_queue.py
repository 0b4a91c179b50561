"""What waits for a person, as lines: a flood is one, and so are the same words."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, Subquery, and_, case, func, literal, select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.calendar.due_dates import UnitCalendar
from workflows.core.personal_data.patterns import THREAT
from workflows.organization.geography import areas_or_nation
from workflows.participation.opinions.intake.rate_limits import Doubt
from workflows.participation.opinions.masking import masked_row
from workflows.participation.opinions.rounds import Round
from workflows.plans.models import IS_IN, Opinion

_FEW: Final = 5  # from one source are read one by one
_BEGINNING: Final = 8  # signs
_SAMPLES: Final = 3
_FLOOD: Final = "flood-"


def held_for(code: str) -> ColumnElement[bool]:
    """Of opinions: this is among the doubts about it; no code stands within another."""
    return Opinion.held_for.contains(code, autoescape=True)


UNREAD_THREAT: Final = held_for(THREAT) & ~IS_IN & (Opinion.ground == "")
THREATS: Final = (UNREAD_THREAT | (Opinion.ground == THREAT)) & (Opinion.text != "")
"""Of opinions: it is kept as evidence, also where its sender has withdrawn it."""


@dataclass(frozen=True, slots=True)
class Line:
    """Opinions that are dealt with as one."""

    tick: str  # names them, and how many they are
    first: Opinion
    count: int
    wordings: int
    since: dt.datetime
    unlike: list[str]  # of a flood, the texts that begin least like the rest: a real sender's may be among them


class Queue:
    """The opinions of a round that meet some conditions; `apart` shows floods wording by wording."""

    def __init__(self, session: Session, round_: Round, *which: ColumnElement[bool], apart: bool = False) -> None:
        self._session, self._round, self._apart = session, round_, apart
        self._which = and_(Opinion.consultation_id == round_.id, *which)
        self._rows = self._keyed()

    def count_lines(self) -> int:
        """Return how many lines there are."""
        return self._session.scalars(select(func.count(self._rows.c.key.distinct()))).one()

    def lines(self, *, skip: int, limit: int) -> list[Line]:
        """Return a page: threats, floods, then the oldest; `apart`, first what begins unlike the rest."""
        row = self._rows.c
        first, since = func.min(row.id), func.min(row.given_at)
        wanted = select(row.key, first, func.count(), func.count(row.digest.distinct()), since).group_by(row.key)
        order = func.min(row.alike) if self._apart else func.count() <= _FEW
        wanted = wanted.order_by(row.key.startswith(THREAT).desc(), order, since, first)
        found = self._session.execute(wanted.offset(skip).limit(limit)).all()
        firsts = select(Opinion).where(Opinion.id.in_([one[1] for one in found]))
        by_id = {one.id: one for one in self._session.scalars(firsts)}
        shown = {one.id: masked_row(self._round, one) for one in by_id.values()}
        return [
            Line(f"{key}:{count}", shown[one], count, wordings, at, self._unlike(by_id[one]) if wordings > 1 else [])
            for key, one, count, wordings, at in found
        ]

    def ticked(self, ticks: Collection[str]) -> dict[str, list[int]]:
        """Return the opinions of each line that has still as many as were shown."""
        row, found = self._rows.c, defaultdict(list)
        wanted = select(row.key, row.id).where(row.key.in_([one.partition(":")[0] for one in ticks]))
        for key, opinion_id in self._session.execute(wanted.order_by(row.id)):
            found[key].append(opinion_id)
        return {tick: ids for key, ids in found.items() if (tick := f"{key}:{len(ids)}") in ticks}

    def ids(self, *which: ColumnElement[bool]) -> list[int]:
        """Return all its opinions that meet further conditions."""
        return list(self._session.scalars(select(Opinion.id).where(self._which, *which)))

    def _keyed(self) -> Subquery:
        key: ColumnElement[str] = Opinion.state + Opinion.ground + Opinion.digest
        if not self._apart:
            floods = select(Opinion.burst).where(self._which, Opinion.burst != "").group_by(Opinion.burst)
            floods = floods.having(func.count() > _FEW).correlate(None)
            is_flood = Opinion.burst.in_(floods) & ~IS_IN & ~held_for(Doubt.CORRECTED)
            key = case((is_flood, literal(_FLOOD) + Opinion.ground + Opinion.burst), else_=key)
        key = case((UNREAD_THREAT, THREAT), else_="") + key
        alike = func.count().over(partition_by=func.substr(Opinion.text, 1, _BEGINNING)) if self._apart else literal(0)
        wanted = select(key.label("key"), Opinion.id, Opinion.digest, Opinion.given_at, alike.label("alike"))
        return wanted.where(self._which).subquery()

    def _unlike(self, first: Opinion) -> list[str]:
        is_threat = held_for(THREAT) if THREAT in first.held_for.split() else ~held_for(THREAT)
        others = (Opinion.burst == first.burst, Opinion.digest != first.digest, is_threat, ~held_for(Doubt.CORRECTED))
        rare = select(func.max(Opinion.text)).where(self._which, *others)
        rare = rare.group_by(func.substr(Opinion.text, 1, _BEGINNING)).order_by(func.count(), func.min(Opinion.id))
        return [self._round.mask(text) for text in self._session.scalars(rare.limit(_SAMPLES))]


def was_read(tick: str) -> bool:
    """Tell whether a line shows all the words that it stands for, and they are no threat."""
    return not tick.startswith((THREAT, _FLOOD))


def due_on(session: Session, round_: Round, since: dt.datetime, days: int) -> dt.date:
    """Return the day by which a person is to have read what came at a moment."""
    return UnitCalendar(areas_or_nation).add(session, day_of(since), days, round_.document.unit)
