"""Fires the escalation levels that are due, each once and in order, however many workers run.

`EscalationJob` is a scheduled job of the engine. Each batch locks its deadlines. The notifications, the record that
they were sent and the next planned levels are written in one transaction.

A level is identified by its working days from the due date. In stored names, a `clock` is a deadline, a `ladder` is an
escalation policy, a `rung` is a level, a `deed` is a kind of action, and `told` lists the people notified. `climbed` is
the last level that fired, and `laddered_since` is when the present policy and due date began to apply.
"""

from __future__ import annotations

import datetime as dt
import logging
from collections.abc import Collection, Mapping, Sequence
from functools import cache
from itertools import takewhile
from typing import TYPE_CHECKING, Any, Final

import orjson
from sqlalchemy import Row, bindparam, func, insert, select, update
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, EngineError, Prepared
from saanphaen.workflows.core.calendar import AreasOf, DaysOff, day_of, late_from, read_calendar, was_overdue_on_arrival
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.deadlines.due_dates.escalation_actions import queue_escalation_actions
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    EscalationPolicy,
    EscalationStep,
    PlannedStep,
    Until,
    moment_of_level,
    next_step,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import is_own_case, read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import (
    EscalationRecipient,
    Ownership,
    all_candidate_groups,
    excluded_candidates,
    find_recipients,
    ownership_of,
    record_escalations,
)
from saanphaen.workflows.deadlines.due_dates.listener import deadline_event_row
from saanphaen.workflows.deadlines.due_dates.models import (
    HAS_NEXT_ESCALATION,
    IS_OPEN_WITH_PERIOD,
    DeadlineEvent,
    TaskDeadline,
)
from saanphaen.workflows.deadlines.due_dates.notifications import (
    escalation_notification_key,
    lateness_facts,
    people_told_of_delays,
)
from saanphaen.workflows.deadlines.due_dates.states import TASK_OPENED, DeadlineEventKind
from saanphaen.workflows.notifications.kinds import Audience, MessageKind
from saanphaen.workflows.notifications.messages import (
    Notice,
    create_notifications,
    mark_new_tasks_superseded,
    mark_superseded,
)
from saanphaen.workflows.notifications.scheduling import DIGEST_DELAY
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, PositionLookup
from saanphaen.workflows.organization.units import unit_names

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

log = logging.getLogger(__name__)

BATCH_SIZE: Final = 250
RETRY_DELAY: Final = dt.timedelta(minutes=10)
"""The delay before retrying a deadline whose recipients could not be found. Others are not held up."""

_DEADLINE: Final = TaskDeadline.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_DEADLINE.next_at)).where(HAS_NEXT_ESCALATION))
_DUE: Final = (
    select(TaskDeadline.__table__)
    .where(HAS_NEXT_ESCALATION, _DEADLINE.next_at <= bindparam("now"))
    .order_by(_DEADLINE.next_at, _DEADLINE.id)
    .limit(bindparam("count"))
    .with_for_update(skip_locked=True)  # on SQLite the transaction has the database to itself
)
_SAVE_PROGRESS: Final = (
    update(TaskDeadline)
    .where(_DEADLINE.id == bindparam("key"))
    .values(climbed=bindparam("last"), next_rung=bindparam("rung"), next_at=bindparam("at"))
)
_REPLAN: Final = (
    update(TaskDeadline)
    .where(HAS_NEXT_ESCALATION, _DEADLINE.next_at > bindparam("now"))
    .values(next_at=bindparam("now"))
)
_SUSPEND: Final = update(TaskDeadline).where(HAS_NEXT_ESCALATION, IS_OPEN_WITH_PERIOD).values(next_at=None)
_RESUME: Final = (
    update(TaskDeadline)
    .where(_DEADLINE.id.in_(bindparam("clocks", expanding=True)), _DEADLINE.next_rung.is_not(None))
    .values(next_at=bindparam("now"))
)


def replan_escalations(session: Session, now: dt.datetime) -> None:
    """Make the worker replan every deadline's next level, which a holiday change may have brought forward."""
    session.connection().execute(_REPLAN, {"now": now})


def suspend_escalations_for_recalculation(session: Session) -> None:
    """Suspend the escalation of calculated deadlines until they are recalculated, because they may move."""
    session.connection().execute(_SUSPEND)


def resume_escalations(session: Session, deadline_ids: Sequence[int], now: dt.datetime) -> None:
    """Resume the escalation of deadlines whose due dates a recalculation left unchanged."""
    session.connection().execute(_RESUME, {"clocks": deadline_ids, "now": now})


class EscalationJob(ScheduledJob):
    """The scheduled job that fires the due escalation levels of all deadlines."""

    next_due = _EARLIEST

    def __init__(self, *, areas_of: AreasOf, positions: PositionLookup, announces_new_tasks: bool = False) -> None:
        """Set `announces_new_tasks` if `workflows.notifications.new_tasks` announces each task with its due date."""
        self._areas_of = areas_of
        self._positions = positions
        self._announces_new_tasks = announces_new_tasks

    def run(self, uow: UnitOfWork) -> int:
        """Fire a batch of due levels, earliest first, and return the number of deadlines processed."""
        deadlines = uow.session.connection().execute(_DUE, {"now": uow.now, "count": BATCH_SIZE}).all()
        if deadlines:
            people = CachedPositions(
                self._positions,
                uow.session,
                uow.now,
                all_candidate_groups(deadlines),
                task_ids=[deadline.task_id for deadline in deadlines],
            )
            late_ids = [deadline.id for deadline in deadlines if deadline.due < uow.now]
            informed = people_told_of_delays(uow.session, late_ids)
            batch = _Batch(
                uow.session,
                self._areas_of,
                people,
                uow.now,
                informed=informed,
                announces_new_tasks=self._announces_new_tasks,
            )
            for deadline in deadlines:
                batch.process_deadline(deadline)
            batch.write()
        return len(deadlines)


class _Batch:
    """Collects the notifications and updates for many deadlines, and writes them in a few statements."""

    def __init__(
        self,
        session: Session,
        areas_of: AreasOf,
        positions: CachedPositions,
        now: dt.datetime,
        *,
        informed: Mapping[tuple[int, dt.datetime], frozenset[str]],
        announces_new_tasks: bool,
    ) -> None:
        self._informed = informed
        self._session = session
        self._areas_of = areas_of
        self._positions = positions
        self._now = now
        self._announces_new_tasks = announces_new_tasks
        self._policies = read_escalation_policies(session)
        self._policy_for = cache(self._policies.policy_for)
        # Many deadlines share recipients.
        self._people: dict[tuple[object, ...], list[tuple[EscalationRecipient, tuple[str, ...]]]] = {}
        self._days_off: dict[str, DaysOff] = {}
        self._progress_rows: list[dict[str, object]] = []
        self._events: list[tuple[str, Mapping[str, Any], dict[str, str]]] = []
        self._notices: list[Notice] = []
        self._superseded: list[tuple[str, str]] = []
        self._reminded: list[int] = []  # Tasks whose "new task" notification a reminder supersedes.
        self._actions: list[dict[str, object]] = []
        self._escalated: list[tuple[Row[Any], EscalationRecipient]] = []

    def process_deadline(self, deadline: Row[Any]) -> None:
        """Fire a deadline's next level if it is due, and otherwise record when it will be."""
        try:
            self._advance(deadline)
        except (DBAPIError, EngineError):
            raise
        except Exception as error:  # One faulty deadline must not block the others.
            log.warning("clock_not_climbed", extra={"clock": deadline.id}, exc_info=error)
            self._record_progress(deadline, deadline.climbed, deadline.next_rung, self._now + RETRY_DELAY)

    def write(self) -> None:
        """Write the collected notifications, events, actions and progress."""
        connection = self._session.connection()
        notified = create_notifications(self._session, self._notices, now=self._now)
        mark_superseded(self._session, self._superseded, now=self._now)
        mark_new_tasks_superseded(self._session, self._reminded, now=self._now)
        event_rows: list[dict[str, Any]] = []
        for key, facts, audiences in self._events:
            recipients = {person: audience for person, audience in audiences.items() if (person, key) in notified}
            event_rows.append({**facts, "told": orjson.dumps(recipients).decode()})
        if event_rows:
            connection.execute(insert(DeadlineEvent), event_rows)
        record_escalations(self._session, self._escalated)
        queue_escalation_actions(self._session, self._actions)
        connection.execute(_SAVE_PROGRESS, self._progress_rows)

    def _advance(self, deadline: Row[Any]) -> None:
        step = (deadline.process_id, deadline.element_id, deadline.role, deadline.ladder, deadline.unit)
        policy = self._policy_for(*step, is_own=is_own_case(deadline.process_id, deadline.business_key))
        if deadline.unit not in self._days_off:
            areas = self._areas_of(self._session, deadline.unit)
            self._days_off[deadline.unit] = read_calendar(self._session, areas).non_working_days
        days_off = self._days_off[deadline.unit]
        since = deadline.laddered_since or deadline.started_at
        due = late_from(deadline.due, deadline.started_at)  # Days before the task arrived do not count as late.
        planned = next_step(policy.steps, due, days_off, last_fired_days=deadline.climbed, since=since)
        last_level = deadline.climbed
        if planned is not None and planned.at <= self._now:
            next_sending_time = days_off.awake(self._now)
            if next_sending_time > self._now and not self._is_covered_by_task_announcement(deadline, planned):
                # Send nothing at night or on a holiday.
                self._record_progress(deadline, last_level, planned.step.days, next_sending_time)
                return
            self._fire(deadline, policy, planned, days_off)
            last_level = planned.step.days
            planned = next_step(policy.steps, due, days_off, last_fired_days=last_level, since=since)
        level, next_at = (planned.step.days, planned.at) if planned is not None else (None, None)
        self._record_progress(deadline, last_level, level, next_at)

    def _is_covered_by_task_announcement(self, deadline: Row[Any], planned: PlannedStep) -> bool:
        """Return whether a level had passed when the task opened, so that the task's announcement covers it."""
        return bool(
            self._announces_new_tasks and deadline.started_by == TASK_OPENED and planned.at == deadline.started_at
        )

    def _record_progress(
        self, deadline: Row[Any], last_level: int | None, level: int | None, next_at: dt.datetime | None
    ) -> None:
        self._progress_rows.append({"key": deadline.id, "last": last_level, "rung": level, "at": next_at})

    def _recipients(
        self,
        deadline: Row[Any],
        policy: EscalationPolicy,
        ownership: Ownership,
        step: EscalationStep,
        informed: frozenset[str],
    ) -> list[tuple[EscalationRecipient, tuple[str, ...]]]:
        excluded = excluded_candidates(self._positions, ownership)
        candidates = (deadline.assignee, deadline.users, deadline.groups, deadline.unit, excluded, ownership.planner)
        cache_key = (policy.name, step.days, ownership.stays_local, candidates, informed)
        if cache_key not in self._people:
            self._people[cache_key] = recipients_of_step(self._positions, ownership, step, informed)
        return self._people[cache_key]

    def _fire(self, deadline: Row[Any], policy: EscalationPolicy, planned: PlannedStep, days_off: DaysOff) -> None:
        """Collect the notifications, the history event and the actions of an escalation step.

        After an outage, several steps are due together. Of those that reach a person on the same channels, only the
        last is sent, and the others appear only in the application.
        """
        ownership = ownership_of(deadline, stays_local=self._policies.stays_local(deadline))
        informed = self._informed.get((deadline.id, deadline.due), frozenset())
        people = self._recipients(deadline, policy, ownership, planned.step, informed)
        if planned.step.days > 0:
            informed |= {recipient.person for recipient, _channels in people}
        due = late_from(deadline.due, deadline.started_at)
        later_steps = (step for step in policy.steps if step.days > planned.step.days)
        notified_again = {
            (recipient.person, channels)
            for step in takewhile(lambda step: moment_of_level(step.days, due, days_off) <= self._now, later_steps)
            for recipient, channels in self._recipients(deadline, policy, ownership, step, informed)
        }
        self._escalated += [(deadline, recipient) for recipient, _channels in people]
        if not people and not informed:
            log.info("rung_without_anybody", extra={"clock": deadline.id, "rung": planned.step.days})
        key = escalation_notification_key(deadline.id, planned.step.days, deadline.due)
        facts = _notification_facts(deadline, planned, days_off, self._now)
        if ownership.planner and (office := unit_names(self._session, {deadline.unit}).get(deadline.unit)):
            facts["office"] = office.name_th
        comes_with_task = self._is_covered_by_task_announcement(deadline, planned)
        if not comes_with_task and any(recipient.audience == Audience.OWNER for recipient, _channels in people):
            self._reminded.append(deadline.task_id)
        # A reminder on the due day joins the morning digest, unless that may have been sent already.
        has_missed_digest = self._now >= days_off.opening(day_of(self._now)) + DIGEST_DELAY
        self._notices += [
            Notice(
                person_id=recipient.person,
                kind=_message_kind(planned.step.days, recipient.audience),
                key=key,
                facts={**facts, "as": recipient.audience, "group": recipient.group},
                urgent=planned.step.days > 0 or (planned.step.days == 0 and has_missed_digest),
                channels=channels,
                with_task=comes_with_task and recipient.audience == Audience.OWNER,
                in_app_only=(recipient.person, channels) in notified_again,
            )
            for recipient, channels in people
        ]
        if deadline.climbed is not None:
            previous_key = escalation_notification_key(deadline.id, deadline.climbed, deadline.due)
            self._superseded += [(recipient.person, previous_key) for recipient, _channels in people]
        event = deadline_event_row(
            deadline.id,
            DeadlineEventKind.LEVEL,
            self._now,
            actor=SYSTEM.id,
            capacity=SYSTEM.capacity,
            due=deadline.due,
            rung=planned.step.days,
            planned_at=planned.at,
            ladder=f"{policy.name}/{policy.version}",
        )
        self._events.append((key, event, {recipient.person: recipient.audience for recipient, _channels in people}))
        self._actions += [
            {
                "clock_id": deadline.id,
                "due": deadline.due,
                "rung": planned.step.days,
                "deed": action.deed,
                "value": action.value,
                "created_at": self._now,
                "next_at": self._now,
            }
            for level, repetition in planned.step.levels
            if repetition == 0 and _still_applies(level.until, ownership)
            for action in level.acts
        ]


def recipients_of_step(
    positions: CachedPositions, ownership: Ownership, step: EscalationStep, informed: Collection[str]
) -> list[tuple[EscalationRecipient, tuple[str, ...]]]:
    """Return each recipient of an escalation step once, with the channels that its levels request.

    The `informed` people have already heard of the delay, so they are included only if the step adds something.
    """
    recipients: dict[str, EscalationRecipient] = {}
    channels: dict[str, dict[str, None]] = {}
    for (level, _repetition), news in zip(step.levels, step.news_for_informed, strict=True):
        if not _still_applies(level.until, ownership):
            continue
        repeated = find_recipients(positions, ownership, news.tells) if informed else []
        skipped = set(informed) - {recipient.person for recipient in repeated}
        for recipient in find_recipients(positions, ownership, level.tells):
            if recipient.person in skipped:
                continue
            recipients.setdefault(recipient.person, recipient)
            channels.setdefault(recipient.person, {}).update(dict.fromkeys(level.channels))
    return [(recipient, tuple(channels[person])) for person, recipient in recipients.items()]


def _still_applies(until: Until, ownership: Ownership) -> bool:
    return until is Until.DONE or ownership.assignee is None


def _message_kind(days: int, audience: str) -> MessageKind:
    """Return the kind of reminder. `OVERDUE_BELOW` tells a superior or another office of somebody's overdue task."""
    if days < 0:
        return MessageKind.DUE_SOON
    if days == 0:
        return MessageKind.DUE_TODAY
    return MessageKind.OVERDUE if audience == Audience.OWNER else MessageKind.OVERDUE_BELOW


def _notification_facts(
    deadline: Row[Any], planned: PlannedStep, days_off: DaysOff, now: dt.datetime
) -> dict[str, object]:
    return {
        "clock": deadline.id,
        **lateness_facts(deadline, days_off, now),
        "name": deadline.name,
        "process_id": deadline.process_id,
        "element_id": deadline.element_id,
        "business_key": deadline.business_key,
        "unit": deadline.unit,
        "due": deadline.due.isoformat(),
        "rung": planned.step.days,
        "came_late": was_overdue_on_arrival(deadline.due, deadline.started_at),
        "late_seconds": int((now - planned.at).total_seconds()),
    }
