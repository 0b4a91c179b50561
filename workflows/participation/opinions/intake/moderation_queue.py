"""Lists the opinions that await moderation.

Opinions with the same text (`digest`) share one row. So do the opinions of a flood, which came in bulk from one source
and share a `burst` label. `held_for` lists the flags for which an opinion was held automatically, and `ground` is the
code with which a moderator withheld it.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, Subquery, and_, case, func, literal, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.due_dates import UnitCalendar
from saanphaen.workflows.core.personal_data.patterns import THREAT
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.participation.opinions.intake.rate_limits import Doubt
from saanphaen.workflows.participation.opinions.masking import masked_row
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion

_FLOOD_THRESHOLD: Final = 5  # up to this many opinions from one source are listed individually
_PREFIX_LENGTH: Final = 8  # characters
_SAMPLES: Final = 3
_FLOOD: Final = "flood-"


def held_for(code: str) -> ColumnElement[bool]:
    """Return the condition that an opinion has this flag. No flag's code is a substring of another."""
    return Opinion.held_for.contains(code, autoescape=True)


UNREAD_THREAT: Final = held_for(THREAT) & ~IS_ADMITTED & (Opinion.ground == "")
THREATS: Final = (UNREAD_THREAT | (Opinion.ground == THREAT)) & (Opinion.text != "")
"""The condition that an opinion is kept as evidence of a threat, even if its sender has withdrawn it."""


@dataclass(frozen=True, slots=True)
class ModerationRow:
    """A set of opinions that are moderated together."""

    checkbox_value: str  # the checkbox value, which consists of the row's key and its number of opinions
    first: Opinion
    count: int
    distinct_text_count: int
    first_received_at: dt.datetime
    unusual_texts: list[str]  # the texts of a flood with the rarest beginnings, which may come from genuine senders


class ModerationQueue:
    """The opinions of a round that meet some conditions. With `split_floods`, floods are listed by text."""

    def __init__(
        self, session: Session, round_: Round, *conditions: ColumnElement[bool], split_floods: bool = False
    ) -> None:
        self._session = session
        self._round = round_
        self._split_floods = split_floods
        self._condition = and_(Opinion.consultation_id == round_.id, *conditions)
        self._rows = self._rows_subquery()

    def count_lines(self) -> int:
        """Return the number of rows."""
        return self._session.scalars(select(func.count(self._rows.c.key.distinct()))).one()

    def lines(self, *, skip: int, limit: int) -> list[ModerationRow]:
        """Return a page of rows: threats first, then floods, then the oldest.

        With `split_floods`, the texts with the rarest beginnings come directly after the threats.
        """
        columns = self._rows.c
        first = func.min(columns.id)
        since = func.min(columns.given_at)
        query = select(columns.key, first, func.count(), func.count(columns.digest.distinct()), since).group_by(
            columns.key
        )
        order = func.min(columns.alike) if self._split_floods else func.count() <= _FLOOD_THRESHOLD
        query = query.order_by(columns.key.startswith(THREAT).desc(), order, since, first)
        rows = self._session.execute(query.offset(skip).limit(limit)).all()
        firsts = select(Opinion).where(Opinion.id.in_([row[1] for row in rows]))
        by_id = {opinion.id: opinion for opinion in self._session.scalars(firsts)}
        masked_by_id = {opinion.id: masked_row(self._round, opinion) for opinion in by_id.values()}
        return [
            ModerationRow(
                checkbox_value=f"{key}:{count}",
                first=masked_by_id[first_id],
                count=count,
                distinct_text_count=wordings,
                first_received_at=first_received_at,
                unusual_texts=self._unusual_texts(by_id[first_id]) if wordings > 1 else [],
            )
            for key, first_id, count, wordings, first_received_at in rows
        ]

    def selected_opinion_ids(self, ticks: Collection[str]) -> dict[str, list[int]]:
        """Return the opinion IDs of each ticked row that still has the number of opinions that the page showed."""
        columns = self._rows.c
        ids_by_key = defaultdict(list)
        query = select(columns.key, columns.id).where(columns.key.in_([tick.partition(":")[0] for tick in ticks]))
        for key, opinion_id in self._session.execute(query.order_by(columns.id)):
            ids_by_key[key].append(opinion_id)
        return {tick: ids for key, ids in ids_by_key.items() if (tick := f"{key}:{len(ids)}") in ticks}

    def ids(self, *conditions: ColumnElement[bool]) -> list[int]:
        """Return the IDs of the queue's opinions that meet further conditions."""
        return list(self._session.scalars(select(Opinion.id).where(self._condition, *conditions)))

    def _rows_subquery(self) -> Subquery:
        """Return a subquery that gives each opinion the key of its row."""
        key: ColumnElement[str] = Opinion.state + Opinion.ground + Opinion.digest
        if not self._split_floods:
            floods = select(Opinion.burst).where(self._condition, Opinion.burst != "").group_by(Opinion.burst)
            floods = floods.having(func.count() > _FLOOD_THRESHOLD).correlate(None)
            is_flood = Opinion.burst.in_(floods) & ~IS_ADMITTED & ~held_for(Doubt.CORRECTED)
            key = case((is_flood, literal(_FLOOD) + Opinion.ground + Opinion.burst), else_=key)
        key = case((UNREAD_THREAT, THREAT), else_="") + key
        same_prefix_count = (
            func.count().over(partition_by=func.substr(Opinion.text, 1, _PREFIX_LENGTH))
            if self._split_floods
            else literal(0)
        )
        query = select(key.label("key"), Opinion.id, Opinion.digest, Opinion.given_at, same_prefix_count.label("alike"))
        return query.where(self._condition).subquery()

    def _unusual_texts(self, first: Opinion) -> list[str]:
        is_threat = held_for(THREAT) if THREAT in first.held_for.split() else ~held_for(THREAT)
        others = (Opinion.burst == first.burst, Opinion.digest != first.digest, is_threat, ~held_for(Doubt.CORRECTED))
        rare = select(func.max(Opinion.text)).where(self._condition, *others)
        rare = rare.group_by(func.substr(Opinion.text, 1, _PREFIX_LENGTH)).order_by(func.count(), func.min(Opinion.id))
        return [self._round.mask(text) for text in self._session.scalars(rare.limit(_SAMPLES))]


def is_fully_shown(tick: str) -> bool:
    """Return whether a ticked row shows the text of all its opinions, and is not a threat."""
    return not tick.startswith((THREAT, _FLOOD))


def moderation_due_date(session: Session, round_: Round, since: dt.datetime, days: int) -> dt.date:
    """Return the day by which a moderator should have read an opinion that arrived at `since`."""
    return UnitCalendar(areas_or_nation).add(session, day_of(since), days, round_.document.unit)
