"""Advances the demo clock, and runs every job and email delivery at the time when it falls due."""

from __future__ import annotations

import datetime as dt
from contextvars import Context
from typing import Final

from flask import Flask
from sqlalchemy import func, select

from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.web.core.composition import EXTENSION, Composition
from saanphaen.web.core.demo_clock import DemoClock
from saanphaen.web.notifications.delivery.transports import Mail
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.web.organization.accounts.models import WebSession
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.due_dates.models import HAS_NEXT_ESCALATION, TaskDeadline
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import next_delivery_time
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification

# Long enough for morning summaries to be sent, and for the lease on an email that the worker claimed to expire.
_DELIVERY_TIME: Final = dt.timedelta(hours=1)
_MIN_STEP: Final = dt.timedelta(minutes=1)
_MAX_JUMP: Final = dt.timedelta(days=90)


class FastForward:
    """Advances the clock and runs the worker's jobs, so that their results exist when the next page loads."""

    def __init__(self, app: Flask) -> None:
        composition: Composition = app.extensions[EXTENSION]
        assert isinstance(composition.engine.clock, DemoClock)
        self._engine = composition.engine
        self._clock = composition.engine.clock
        transports = {Channel.EMAIL: Mail(composition.settings)}
        self._courier = Courier(composition.engine, transports, lambda: app, site=composition.settings.site_url)

    def to_next_working_day(self) -> None:
        """Advance to the morning of the next working day."""
        with self._engine.reading() as read:
            calendar = read_calendar(read.session, (NATION,)).non_working_days
            opening = calendar.opening(calendar.next_working(day_of(read.now) + dt.timedelta(days=1)))
        self._run_until(opening + _DELIVERY_TIME)

    def to_next_escalation(self) -> bool:
        """Advance until a superior is notified of an overdue task. Return whether that happened."""
        before = self._last_escalation()
        limit = self._clock.now() + _MAX_JUMP
        while self._last_escalation() == before:
            with self._engine.reading() as read:
                due = read.session.scalar(select(func.min(TaskDeadline.next_at)).where(HAS_NEXT_ESCALATION))
            if due is None or max(due, self._clock.now()) > limit:
                return False
            self._run_until(max(due, self._clock.now()) + _DELIVERY_TIME)
        return True

    def _last_escalation(self) -> int | None:
        """Return the ID of the newest notification that told a superior of an overdue task."""
        escalations = select(Notification.id).where(Notification.kind == MessageKind.OVERDUE_BELOW)
        with self._engine.reading() as read:
            return read.session.scalar(escalations.order_by(Notification.id.desc()).limit(1))

    def _run_until(self, end: dt.datetime) -> None:
        while True:
            now = self._clock.now()
            next_job = self._engine.work().next_at
            # Rendering an email signs its recipient in, which must not affect the visitor's request.
            Context().run(self._courier.deliver, Channel.EMAIL)
            if now >= end:
                return
            with self._engine.reading() as read:
                next_email = next_delivery_time(read.session, Channel.EMAIL)
            next_event = min(next_job or end, next_email or end, end)
            self._jump(max(next_event - self._clock.now(), _MIN_STEP))

    def _jump(self, by: dt.timedelta) -> None:
        """Move the clock. Skipped time does not count towards the timeouts of sessions and workers."""
        with self._engine.unit_of_work() as uow:
            active = select(WebSession).where(WebSession.ended_at.is_(None), WebSession.expires_at > uow.now)
            for session in uow.session.scalars(active):
                session.last_seen_at += by
                session.expires_at += by
            # A `WorkerSign` is a worker's heartbeat.
            for worker in uow.session.scalars(select(WorkerSign)):
                worker.seen_at += by
        self._clock.advance(by)
