"""Fires the escalation levels that are due, each once and in order, however many workers run.

`LadderSweep` is a scheduled job of the engine. Each batch locks its deadlines. The notifications, the record that they
were sent and the next planned levels are written in one transaction.
"""

from __future__ import annotations

import datetime as dt
import logging
from collections.abc import Mapping, Sequence
from functools import cache
from typing import TYPE_CHECKING, Any, Final

import orjson
from sqlalchemy import Row, bindparam, func, insert, select, update
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from engine import SYSTEM, EngineError, Prepared
from workflows.core.calendar import AreasOf, DaysOff, came_late, day_of, late_from, read_calendar
from workflows.core.jobs.scheduled import TimedDuty
from workflows.deadlines.due_dates.escalation_actions import put_deeds
from workflows.deadlines.due_dates.escalation_policy import Ladder, Planned, Step, Until, next_step
from workflows.deadlines.due_dates.escalation_policy_lookup import read_ladders
from workflows.deadlines.due_dates.escalation_recipients import Ownership, Told, groups_of_all, ownership_of, people_of
from workflows.deadlines.due_dates.listener import line
from workflows.deadlines.due_dates.models import COUNTED, LADDERED, Clock, ClockEvent
from workflows.deadlines.due_dates.notifications import key_of_rung
from workflows.deadlines.due_dates.states import TASK_OPENED, ClockEventKind
from workflows.notifications.kinds import Audience, MessageKind
from workflows.notifications.messages import Notice, overtake, overtake_arrivals, tell
from workflows.organization.directory.position_holders import Positions, Remembered

if TYPE_CHECKING:
    from engine import UnitOfWork

log = logging.getLogger("workflows.clocks.escalation")

BATCH: Final = 500
LATER: Final = dt.timedelta(minutes=10)
"""The delay before retrying a deadline whose recipients could not be found. Others are not held up."""

_C: Final = Clock.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_C.next_at)).where(LADDERED))
_DUE: Final = (
    select(Clock.__table__)
    .where(LADDERED, _C.next_at <= bindparam("now"))
    .order_by(_C.next_at, _C.id)
    .limit(bindparam("count"))
    .with_for_update(skip_locked=True)  # on SQLite the transaction has the database to itself
)
_PLACE: Final = Prepared(
    update(Clock)
    .where(_C.id == bindparam("key"))
    .values(climbed=bindparam("last"), next_rung=bindparam("rung"), next_at=bindparam("at"))
)
_TELL: Final = Prepared(insert(ClockEvent))
_LOOK_AGAIN: Final = update(Clock).where(LADDERED, _C.next_at > bindparam("now")).values(next_at=bindparam("now"))
_WAIT: Final = update(Clock).where(LADDERED, COUNTED).values(next_at=None)
_GO_ON: Final = (
    update(Clock)
    .where(_C.id.in_(bindparam("clocks", expanding=True)), _C.next_rung.is_not(None))
    .values(next_at=bindparam("now"))
)


def look_again(session: Session, now: dt.datetime) -> None:
    """Make the worker replan every deadline's next level, which a holiday change may have brought forward."""
    session.connection().execute(_LOOK_AGAIN, {"now": now})


def wait_for_count(session: Session) -> None:
    """Suspend the escalation of calculated deadlines until they are recalculated, because they may move."""
    session.connection().execute(_WAIT)


def go_on(session: Session, deadline_ids: Sequence[int], now: dt.datetime) -> None:
    """Resume the escalation of deadlines whose due dates a recalculation left unchanged."""
    session.connection().execute(_GO_ON, {"clocks": deadline_ids, "now": now})


class LadderSweep(TimedDuty):
    """The scheduled job that fires the due escalation levels of all deadlines."""

    next_due = _EARLIEST

    def __init__(self, *, areas_of: AreasOf, positions: Positions, tells_with_task: bool = False) -> None:
        """Set `tells_with_task` if `workflows.notifications.new_tasks` announces each task with its due date."""
        self._areas_of = areas_of
        self._positions = positions
        self._tells_with_task = tells_with_task

    def run(self, uow: UnitOfWork) -> int:
        """Fire a batch of due levels, earliest first, and return the number of deadlines processed."""
        deadlines = uow.session.connection().execute(_DUE, {"now": uow.now, "count": BATCH}).all()
        if deadlines:
            people = Remembered(self._positions, uow.session, uow.now, groups_of_all(deadlines))
            batch = _Batch(uow.session, self._areas_of, people, uow.now, tells_with_task=self._tells_with_task)
            for deadline in deadlines:
                batch.look_at(deadline)
            batch.write()
        return len(deadlines)


class _Batch:
    """Collects the notifications and updates for many deadlines, and writes them in a few statements."""

    def __init__(
        self, session: Session, areas_of: AreasOf, positions: Remembered, now: dt.datetime, *, tells_with_task: bool
    ) -> None:
        self._session = session
        self._areas_of = areas_of
        self._positions = positions
        self._now = now
        self._tells_with_task = tells_with_task
        self._ladder_for = cache(read_ladders(session).ladder_for)
        # Many deadlines share recipients.
        self._people: dict[tuple[object, ...], list[tuple[Told, tuple[str, ...]]]] = {}
        self._days_off: dict[str, DaysOff] = {}
        self._places: list[dict[str, object]] = []
        self._lines: list[tuple[str, Mapping[str, Any], dict[str, str]]] = []
        self._notices: list[Notice] = []
        self._overtaken: list[tuple[str, str]] = []
        self._reminded: list[int] = []  # Tasks whose "new task" notification a reminder supersedes.
        self._deeds: list[dict[str, object]] = []

    def look_at(self, deadline: Row[Any]) -> None:
        """Fire a deadline's next level if it is due, and otherwise record when it will be."""
        try:
            self._climb(deadline)
        except (DBAPIError, EngineError):
            raise
        except Exception as error:  # One faulty deadline must not block the others.
            log.warning("clock_not_climbed", extra={"clock": deadline.id}, exc_info=error)
            self._place(deadline, deadline.climbed, deadline.next_rung, self._now + LATER)

    def write(self) -> None:
        """Write the collected notifications, events, actions and progress."""
        connection = self._session.connection()
        notified = tell(self._session, self._notices, now=self._now)
        overtake(self._session, self._overtaken, now=self._now)
        overtake_arrivals(self._session, self._reminded, now=self._now)
        event_rows: list[dict[str, Any]] = []
        for key, facts, parts in self._lines:
            recipients = {person: part for person, part in parts.items() if (person, key) in notified}
            event_rows.append({**facts, "told": orjson.dumps(recipients).decode()})
        _TELL.put(connection, *event_rows)
        put_deeds(self._session, self._deeds)
        _PLACE.put(connection, *self._places)

    def _climb(self, deadline: Row[Any]) -> None:
        policy = self._ladder_for(deadline.process_id, deadline.element_id, deadline.role, deadline.ladder)
        if deadline.unit not in self._days_off:
            areas = self._areas_of(self._session, deadline.unit)
            self._days_off[deadline.unit] = read_calendar(self._session, areas).days_off
        days_off = self._days_off[deadline.unit]
        since = deadline.laddered_since or deadline.started_at
        due = late_from(deadline.due, deadline.started_at)  # Days before the task arrived do not count as late.
        planned = next_step(policy.steps, due, days_off, climbed=deadline.climbed, since=since)
        last_level = deadline.climbed
        if planned is not None and planned.at <= self._now:
            morning = days_off.awake(self._now)
            if morning > self._now and not self._comes_with_task(deadline, planned):
                # Send nothing at night or on a holiday.
                self._place(deadline, last_level, planned.step.days, morning)
                return
            self._speak(deadline, policy, planned, days_off)
            last_level = planned.step.days
            planned = next_step(policy.steps, due, days_off, climbed=last_level, since=since)
        level, next_at = (planned.step.days, planned.at) if planned is not None else (None, None)
        self._place(deadline, last_level, level, next_at)

    def _comes_with_task(self, deadline: Row[Any], planned: Planned) -> bool:
        """Return whether a level had passed when the task opened, so that the task's announcement covers it."""
        return bool(self._tells_with_task and deadline.started_by == TASK_OPENED and planned.at == deadline.started_at)

    def _place(
        self, deadline: Row[Any], last_level: int | None, level: int | None, next_at: dt.datetime | None
    ) -> None:
        self._places.append({"key": deadline.id, "last": last_level, "rung": level, "at": next_at})

    def _speak(self, deadline: Row[Any], policy: Ladder, planned: Planned, days_off: DaysOff) -> None:
        """Collect the notifications, the history event and the actions of an escalation step."""
        ownership = ownership_of(deadline)
        cache_key = (policy.name, planned.step.days, deadline.assignee, deadline.users, deadline.groups, deadline.unit)
        people = self._people.get(cache_key)
        if people is None:
            people = self._people[cache_key] = people_of_step(self._positions, ownership, planned.step)
        if not people:
            log.info("rung_without_anybody", extra={"clock": deadline.id, "rung": planned.step.days})
        key = key_of_rung(deadline.id, planned.step.days, deadline.due)
        facts = _facts(deadline, planned, days_off, self._now)
        comes_with_task = self._comes_with_task(deadline, planned)
        if not comes_with_task and any(recipient.part == Audience.OWNER for recipient, _channels in people):
            self._reminded.append(deadline.task_id)
        self._notices += [
            Notice(
                person_id=recipient.person,
                kind=_kind(planned.step.days, recipient.part),
                key=key,
                facts={**facts, "as": recipient.part, "group": recipient.group},
                urgent=planned.step.days >= 0,
                channels=channels,
                with_task=comes_with_task and recipient.part == Audience.OWNER,
            )
            for recipient, channels in people
        ]
        if deadline.climbed is not None:
            previous_key = key_of_rung(deadline.id, deadline.climbed, deadline.due)
            self._overtaken += [(recipient.person, previous_key) for recipient, _channels in people]
        event = line(
            deadline.id,
            ClockEventKind.RUNG,
            self._now,
            actor=SYSTEM.id,
            capacity=SYSTEM.capacity,
            due=deadline.due,
            rung=planned.step.days,
            planned_at=planned.at,
            ladder=f"{policy.name}/{policy.version}",
        )
        self._lines.append((key, event, {recipient.person: recipient.part for recipient, _channels in people}))
        self._deeds += [
            {
                "clock_id": deadline.id,
                "due": deadline.due,
                "rung": planned.step.days,
                "deed": action.deed,
                "value": action.value,
                "created_at": self._now,
                "next_at": self._now,
            }
            for level, repetition in planned.step.rungs
            if repetition == 0 and _speaks(level.until, ownership)
            for action in level.acts
        ]


def people_of_step(positions: Remembered, ownership: Ownership, step: Step) -> list[tuple[Told, tuple[str, ...]]]:
    """Return each recipient of an escalation step once, with the channels that its levels request."""
    recipients: dict[str, Told] = {}
    channels: dict[str, dict[str, None]] = {}
    for level, _repetition in step.rungs:
        if not _speaks(level.until, ownership):
            continue
        for recipient in people_of(positions, ownership, level.tells):
            recipients.setdefault(recipient.person, recipient)
            channels.setdefault(recipient.person, {}).update(dict.fromkeys(level.channels))
    return [(recipient, tuple(channels[person])) for person, recipient in recipients.items()]


def _speaks(until: Until, ownership: Ownership) -> bool:
    return until is Until.DONE or ownership.assignee is None


def _kind(days: int, part: str) -> MessageKind:
    if days < 0:
        return MessageKind.DUE_SOON
    if days == 0:
        return MessageKind.DUE_TODAY
    return MessageKind.OVERDUE if part == Audience.OWNER else MessageKind.OVERDUE_BELOW


def _facts(deadline: Row[Any], planned: Planned, days_off: DaysOff, now: dt.datetime) -> dict[str, object]:
    days_left = days_off.between(day_of(now), day_of(late_from(deadline.due, deadline.started_at)))
    return {
        "clock": deadline.id,
        "task_id": str(deadline.task_id),
        "name": deadline.name,
        "process_id": deadline.process_id,
        "element_id": deadline.element_id,
        "business_key": deadline.business_key,
        "unit": deadline.unit,
        "due": deadline.due.isoformat(),
        "rung": planned.step.days,
        "working_days_late": -days_left if now > deadline.due else 0,
        "working_days_left": days_left if now <= deadline.due else 0,
        "came_late": came_late(deadline.due, deadline.started_at),
        "assignee": deadline.assignee,
        "late_seconds": int((now - planned.at).total_seconds()),
    }
