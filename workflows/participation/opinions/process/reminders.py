"""Reminds a plan's drafters of the opinions that need their attention.

Each working day they are reminded of opinions that await moderation, and of lost effects without a reason. A lost
effect is a change that a published answer promised but the plan no longer contains. Opinions that look like threats are
reported on any day.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.reader import read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.participation.opinions.answers.lost_effects import unexplained_rounds
from saanphaen.workflows.participation.opinions.intake.importing import first_entered_at
from saanphaen.workflows.participation.opinions.intake.moderation_queue import (
    THREATS,
    UNREAD_THREAT,
    moderation_due_date,
)
from saanphaen.workflows.participation.opinions.intake.public_text import UNREAD
from saanphaen.workflows.participation.opinions.rounds import Round, round_of
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import IS_ADMITTED, Consultation, Document, Opinion
from saanphaen.workflows.plans.states import FINAL_STATES, OpinionState

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_CHECK_INTERVAL: Final = dt.timedelta(minutes=10)
_RECENT_PERIOD: Final = dt.timedelta(days=7)


class Reminder:
    """A job that the worker calls after each poll. The keys of its notifications prevent duplicates."""

    def __init__(self, engine: ProcessEngine, days: int, *, is_public: bool) -> None:
        self._engine = engine
        # the working days within which an opinion should be read
        self._days = days
        self._is_public = is_public
        self._next_check: dt.datetime | None = None

    def __call__(self, now: dt.datetime) -> None:
        """Send the reminders that are due, unless the last check was too recent."""
        if self._next_check and now < self._next_check:
            return
        self._next_check = now + _CHECK_INTERVAL
        with self._engine.reading() as read:
            notices = [*_threat_notices(read.session, now), *self._unread_notices(read.session, now)]
            notices += _lost_effect_notices(read.session, now)
        if notices:
            with self._engine.unit_of_work() as uow:
                notify(uow.session, notices, now=now)

    def _unread_notices(self, session: Session, now: dt.datetime) -> Iterator[Notice]:
        """Yield each working day's reminders of unread opinions, until a week after the round has ended."""
        ended = func.coalesce(Consultation.published_at, Consultation.closed_at)
        active_conditions = (ended.is_(None) | (ended > now - _RECENT_PERIOD), Document.state.not_in(FINAL_STATES))
        is_held = Opinion.state == OpinionState.HELD
        today = day_of(now)
        for round_id in session.scalars(select(Consultation.id).join(Document).where(*active_conditions)).all():
            round_ = round_of(session, round_id)
            if not _office_has_opened(session, round_, now):
                continue
            is_unread = (
                is_held | (IS_ADMITTED & UNREAD) if self._is_public and round_.consultation.window_opens_at else is_held
            )
            query = select(func.count(), func.count().filter(is_held))
            count, held_count = session.execute(query.where(Opinion.consultation_id == round_id, is_unread)).one()
            if count:
                since = first_entered_at(session, round_, is_unread) or now
                due = moderation_due_date(session, round_, since, self._days).isoformat()
                facts = {"count": count, "held": held_count, "read_by": due}
                yield from _notices_for_drafters(session, round_, f"opinions:{round_id}:{today}", facts, now)


def _office_has_opened(session: Session, round_: Round, now: dt.datetime) -> bool:
    days_off = read_calendar(session, areas_or_nation(round_.document.unit)).non_working_days
    today = day_of(now)
    return days_off.is_working(today) and now >= days_off.opening(today)


def _lost_effect_notices(session: Session, now: dt.datetime) -> Iterator[Notice]:
    for round_, topics in unexplained_rounds(session):
        if _office_has_opened(session, round_, now):
            yield from _notices_for_drafters(session, round_, f"lost:{round_.id}:{day_of(now)}", {"lost": topics}, now)


def _threat_notices(session: Session, now: dt.datetime) -> Iterator[Notice]:
    unread = Opinion.state.in_([OpinionState.HELD, OpinionState.NEXT, OpinionState.WITHDRAWN])
    indexed_conditions = (Opinion.consultation_id.in_(select(Consultation.id)), unread)
    is_held_or_recent = (Opinion.state == OpinionState.HELD) | (Opinion.given_at > now - _RECENT_PERIOD)
    query = select(Opinion.consultation_id, func.count(), func.max(Opinion.given_at))
    query = query.where(*indexed_conditions, UNREAD_THREAT, THREATS, is_held_or_recent).group_by(
        Opinion.consultation_id
    )
    for round_id, count, newest in session.execute(query).all():
        key = f"threats:{round_id}:{day_of(newest)}"
        yield from _notices_for_drafters(session, round_of(session, round_id), key, {"threats": count}, now)


def _notices_for_drafters(
    session: Session, round_: Round, key: str, details: dict[str, object], now: dt.datetime
) -> list[Notice]:
    position = planner_group_of(round_.document)
    facts = {
        "business_key": round_.document.plan_key,
        "group": position,
        "as": "concerned",
        "round": round_.key,
    } | details
    people = sorted({holder.person for holder in holders_of_any(session, [position], now)})
    return [
        Notice(person_id=person_id, kind=MessageKind.OPINIONS_WAIT, key=key, facts=facts, urgent=True)
        for person_id in people
    ]
