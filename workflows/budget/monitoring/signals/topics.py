"""Finds the topics that many people raised in recent, published consultations."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.budget.monitoring.signals.models import Signal, SignalItem
from workflows.budget.monitoring.signals.states import Rule
from workflows.core.calendar.local_time import day_of, end_of
from workflows.plans.content.objects.kinds import Activity, Project, ProjectSet
from workflows.plans.content.public_editions import find_sealed
from workflows.plans.models import IS_IN, Consultation, Document, Effect, Opinion, OpinionGroup
from workflows.plans.states import Disposition, EffectKind

MIN_OPINIONS: Final = 20
_MAX_AGE: Final = dt.timedelta(days=730)


class Topic(NamedTuple):
    """A group of opinions that asks for something."""

    id: int
    name: str
    opinions: int
    published_on: dt.date
    plan_key: str
    round: int
    has_project: bool


def topics_of(session: Session, units: Collection[str], today: dt.date) -> dict[str, list[Topic]]:
    """Return each unit's large topics. A unit without a recent consultation is absent."""
    recent = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    recent = recent.where(Document.unit.in_(units), Consultation.published_at > end_of(today - _MAX_AGE))
    rounds = {one.id: (one, plan) for one, plan in session.execute(recent)}
    found: dict[str, list[Topic]] = {plan.unit: [] for _, plan in rounds.values()}
    large = (
        select(OpinionGroup, func.count())
        .join(Opinion, Opinion.group_id == OpinionGroup.id)
        .where(OpinionGroup.consultation_id.in_(rounds), IS_IN, OpinionGroup.disposition != Disposition.NOTED)
        .group_by(OpinionGroup.id)
        .having(func.count() >= MIN_OPINIONS)
    )
    recorded = select(SignalItem.key).filter_by(outcome=True).join(Signal).filter_by(rule=Rule.NEEDS)
    met = set(session.scalars(recorded))
    for group, count in session.execute(large).all():
        one, plan = rounds[group.consultation_id]
        has_project = str(group.id) in met or _has_project(session, group, one, plan)
        day = day_of(one.published_at or one.opened_at)
        found[plan.unit].append(Topic(group.id, group.topic, count, day, plan.plan_key, one.round, has_project))
    return found


def _has_project(session: Session, group: OpinionGroup, consultation: Consultation, plan: Document) -> bool:
    """Tell whether a topic is about a project or changed one. A change to an uploaded plan may be a project too."""
    effects = session.scalars(select(Effect).filter_by(group_id=group.id)).all()
    if any(one.kind in (EffectKind.PROJECT, EffectKind.BOOK) for one in effects):
        return True
    uids = {uid for uid in (group.about, *(one.uid for one in effects)) if uid}
    for number in {consultation.edition_number, consultation.amended_number} - {None} if uids else ():
        items = content.items if (content := find_sealed(session, plan, number)) else {}
        if any(isinstance(items[uid].body, Project | Activity | ProjectSet) for uid in uids if uid in items):
            return True
    return False
