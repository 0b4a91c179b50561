"""Keeps the analytics tables up to date without adding any work to the completion of a task.

An instance is derived again when its history has grown, an escalation has fired, or a holiday within its dates has
changed. History from earlier releases, or from an engine without the domain, simply has no rows yet.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, or_, select, text, update
from sqlalchemy.orm import Session

from saanphaen.engine import DatabaseUnavailable
from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday
from saanphaen.workflows.deadlines.analytics.facts import derive_facts
from saanphaen.workflows.deadlines.analytics.models import CaseFact, EscalationFact, StepFact
from saanphaen.workflows.deadlines.analytics.sources import INSTANCES, LEVEL_FIRED
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

PAGE_BATCHES: Final = 10
"""How many batches a page or one round of the worker may derive."""
_BATCH_INSTANCES: Final = 200
_BATCH_ENTRIES: Final = 5_000  # keeps SQLite's write lock short
_REFRESH_INTERVAL: Final = dt.timedelta(minutes=2)
# A history length that no instance has, which forces it to be derived again.
_OUTDATED: Final = -1
_ADVISORY_LOCK: Final = text("SELECT pg_advisory_xact_lock(5170044)")
_REVISION: Final = select(func.coalesce(func.max(CalendarRevision.id), 0))
_INSTANCE: Final = INSTANCES.c


def refresh(engine: ProcessEngine, *, batches: int | None = None) -> bool:
    """Derive the changed rows, one transaction per batch, and return whether all are now up to date.

    Call it outside any unit of work. If nothing has changed, it only reads.
    """
    with engine.reading() as read:
        older = select(CaseFact.instance_id).where(CaseFact.calendar_revision < _REVISION.scalar_subquery())
        calendar_changed = read.session.scalar(older.limit(1)) is not None
        outdated = {} if calendar_changed else _find_outdated(read.session, batches)
    if calendar_changed:
        with engine.unit_of_work() as uow:
            _follow_calendar(uow.session, _lock_and_read_revision(uow.session))
            outdated = _find_outdated(uow.session, batches)
    remaining = _in_batches(outdated)
    for batch in islice(remaining, batches):
        with engine.unit_of_work() as uow:
            revision = _lock_and_read_revision(uow.session)
            if ids := list(
                _find_outdated(uow.session, candidate_ids=batch)
            ):  # Another refresh may have derived them meanwhile.
                derive_facts(uow, {*ids, *_outdated_callers(uow.session, ids)}, revision)
    if next(remaining, None) is not None:
        return False
    if sum(outdated.values()) >= PAGE_BATCHES * _BATCH_ENTRIES:
        _update_statistics(engine)
    return True


class Refresher:
    """Lets the worker refresh the tables every two minutes, and in every round while a backlog remains."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._finished: dt.datetime | None = None

    def __call__(self, now: dt.datetime) -> None:
        """Refresh the tables if a refresh is due."""
        if self._finished is not None and self._finished <= now < self._finished + _REFRESH_INTERVAL:
            return
        self._finished = now  # A refresh that fails is not repeated in every round.
        with suppress(DatabaseUnavailable):  # The worker reports outages itself.
            if not refresh(self._engine, batches=PAGE_BATCHES):
                self._finished = None


def _lock_and_read_revision(session: Session) -> int:
    """Wait for other refreshes, and return the calendar's revision. SQLite has only one writer anyway."""
    if session.connection().dialect.name == "postgresql":
        session.execute(_ADVISORY_LOCK)
    return int(session.execute(_REVISION).scalar_one())


def _update_statistics(engine: ProcessEngine) -> None:
    """Update PostgreSQL's statistics after a large backlog, so that it does not plan for empty tables."""
    with engine.unit_of_work() as uow:
        if uow.session.connection().dialect.name == "postgresql":
            uow.session.execute(text("ANALYZE analytics_case, analytics_step, analytics_escalation"))


def _follow_calendar(session: Session, revision: int) -> None:
    """Mark the instances that a changed holiday affects as outdated, and record the new calendar revision."""
    stored_revision = CaseFact.calendar_revision
    changed = select(Holiday.id).where(
        or_(Holiday.added_in > stored_revision, Holiday.withdrawn_in > stored_revision),
        Holiday.date.between(CaseFact.first_day, CaseFact.last_day),
    )
    older = update(CaseFact).where(stored_revision < revision)
    session.connection().execute(older.where(changed.exists()).values(history_count=_OUTDATED))
    session.connection().execute(older.values(calendar_revision=revision))


def _find_outdated(
    session: Session, batches: int | None = None, *, candidate_ids: list[int] | None = None
) -> dict[int, int]:
    """Return the history length of each instance to derive, by ID.

    The query reads one instance more than the batches can hold, so that the caller sees whether any remain.
    """
    limit = None if batches is None else batches * _BATCH_INSTANCES + 1
    instances = select(_INSTANCE.id, _INSTANCE.history_count).limit(limit)
    if candidate_ids is not None:
        instances = instances.where(_INSTANCE.id.in_(candidate_ids))
    with_cases = instances.outerjoin(CaseFact, CaseFact.instance_id == _INSTANCE.id).order_by(_INSTANCE.id)
    changed = session.execute(with_cases.where(CaseFact.history_count.is_distinct_from(_INSTANCE.history_count))).all()
    derived = select(EscalationFact.event_id).where(
        EscalationFact.instance_id == TaskDeadline.instance_id, EscalationFact.event_id == DeadlineEvent.id
    )
    new_events = select(func.count()).where(
        DeadlineEvent.clock_id == TaskDeadline.id,
        LEVEL_FIRED,
        ~derived.correlate(TaskDeadline, DeadlineEvent).exists(),
    )
    # `climbed` is the last escalation level that fired for a deadline.
    escalated = select(TaskDeadline.instance_id).where(
        TaskDeadline.ended_at.is_(None), TaskDeadline.climbed.is_not(None), new_events.scalar_subquery() > 0
    )
    notified = session.execute(instances.where(_INSTANCE.id.in_(escalated))).all()
    return {row.id: row.history_count for row in (*changed, *notified)}


def _outdated_callers(session: Session, ids: list[int]) -> list[int]:
    """Find the callers whose rows miss the start or the end of a call, neither of which changes their own history."""
    recorded_call = select(StepFact.child_id).where(
        StepFact.child_id == _INSTANCE.id, StepFact.ended_at.is_not_distinct_from(_INSTANCE.ended_at)
    )
    return list(
        session.scalars(
            select(_INSTANCE.parent_id).where(
                _INSTANCE.id.in_(ids), _INSTANCE.parent_id.is_not(None), ~recorded_call.exists()
            )
        )
    )


def _in_batches(outdated: dict[int, int]) -> Iterator[list[int]]:
    batch: list[int] = []
    entries = 0
    for instance_id in sorted(outdated):
        batch.append(instance_id)
        entries += outdated[instance_id]
        if entries >= _BATCH_ENTRIES or len(batch) == _BATCH_INSTANCES:
            yield batch
            batch = []
            entries = 0
    if batch:
        yield batch
