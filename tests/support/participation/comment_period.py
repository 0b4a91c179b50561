"""Two ways for a test to get past the public comment period, which recording the minutes does not end."""

from __future__ import annotations

from sqlalchemy import select

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.models import Consultation, Document


def _open(uow, plan_key):
    query = select(Consultation).join(Document).where(Document.plan_key == plan_key)
    return uow.session.scalars(query.where(Consultation.window_closes_at > uow.now)).all()


def wait_for_closing(engine, clock, plan_key):
    """Move the clock to the end of the advertised day, and fire the timers."""
    with engine.reading() as read:
        closes = max((consultation.window_closes_at for consultation in _open(read, plan_key)), default=read.now)
    clock.set(closes)
    engine.run_due()


def assume_meeting_day_over(engine, plan_key):
    """Before the minutes, store the period as expired, for tests whose clock must stay. A later last day is kept."""
    with engine.unit_of_work() as uow:
        for consultation in _open(uow, plan_key):
            if day_of(consultation.window_closes_at) <= max(
                consultation.meeting_date or day_of(uow.now), day_of(uow.now)
            ):
                consultation.window_closes_at = uow.now
