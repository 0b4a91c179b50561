"""Climbs the ladders: tells people what falls due, each rung of each clock once, in order, however many workers run.

Plugged in as a duty of the engine: `LadderSweep(areas_of=…, positions=OrganizationPositions())`. A batch locks the
clocks that it looks at; what their rungs tell, that it was told, and what comes next are one transaction.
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
"""After which a clock is looked at again whose people cannot be found out; it holds up no other."""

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
    """Let the worker plan the next rung of every clock again: days off have changed, and may have moved it forward."""
    session.connection().execute(_LOOK_AGAIN, {"now": now})


def wait_for_count(session: Session) -> None:
    """Let the ladders of clocks that are the sum of a period wait until it is counted again: the due date may move."""
    session.connection().execute(_WAIT)


def go_on(session: Session, clocks: Sequence[int], now: dt.datetime) -> None:
    """Let ladders that waited for a count go on where the due date stays."""
    session.connection().execute(_GO_ON, {"clocks": clocks, "now": now})


class LadderSweep(TimedDuty):
    """A duty of the engine: what the ladders of all clocks have to tell by now."""

    next_due = _EARLIEST

    def __init__(self, *, areas_of: AreasOf, positions: Positions, tells_with_task: bool = False) -> None:
        """Set `tells_with_task` if `workflows.notifications.new_tasks` announces each task with its due date."""
        self._areas_of = areas_of
        self._positions = positions
        self._tells_with_task = tells_with_task

    def run(self, uow: UnitOfWork) -> int:
        """Climb a batch of rungs that are due, the earliest first; returns how many clocks it had in hand."""
        clocks = uow.session.connection().execute(_DUE, {"now": uow.now, "count": BATCH}).all()
        if clocks:
            people = Remembered(self._positions, uow.session, uow.now, groups_of_all(clocks))
            batch = _Batch(uow.session, self._areas_of, people, uow.now, tells_with_task=self._tells_with_task)
            for clock in clocks:
                batch.look_at(clock)
            batch.write()
        return len(clocks)


class _Batch:
    """What is said and written of some clocks, gathered, so that it costs a few statements for all of them."""

    def __init__(
        self, session: Session, areas_of: AreasOf, positions: Remembered, now: dt.datetime, *, tells_with_task: bool
    ) -> None:
        self._session = session
        self._areas_of = areas_of
        self._positions = positions
        self._now = now
        self._tells_with_task = tells_with_task
        self._ladder_for = cache(read_ladders(session).ladder_for)
        self._people: dict[tuple[object, ...], list[tuple[Told, tuple[str, ...]]]] = {}  # many clocks tell the same
        self._days_off: dict[str, DaysOff] = {}
        self._places: list[dict[str, object]] = []
        self._lines: list[tuple[str, Mapping[str, Any], dict[str, str]]] = []
        self._notices: list[Notice] = []
        self._overtaken: list[tuple[str, str]] = []
        self._reminded: list[int] = []  # tasks whose owners have more to hear by now than that they are there
        self._deeds: list[dict[str, object]] = []

    def look_at(self, clock: Row[Any]) -> None:
        """Climb the clock's next rung where it is due; where it is not (any more), note when it will be."""
        try:
            self._climb(clock)
        except (DBAPIError, EngineError):
            raise
        except Exception as error:  # whatever is wrong with one clock, the others are told of
            log.warning("clock_not_climbed", extra={"clock": clock.id}, exc_info=error)
            self._place(clock, clock.climbed, clock.next_rung, self._now + LATER)

    def write(self) -> None:
        """Write it all."""
        connection = self._session.connection()
        told = tell(self._session, self._notices, now=self._now)
        overtake(self._session, self._overtaken, now=self._now)
        overtake_arrivals(self._session, self._reminded, now=self._now)
        lines = [
            {
                **facts,
                "told": orjson.dumps({p: part for p, part in parts.items() if (p, key) in told}).decode(),
            }
            for key, facts, parts in self._lines
        ]
        _TELL.put(connection, *lines)
        put_deeds(self._session, self._deeds)
        _PLACE.put(connection, *self._places)

    def _climb(self, clock: Row[Any]) -> None:
        ladder = self._ladder_for(clock.process_id, clock.element_id, clock.role, clock.ladder)
        if clock.unit not in self._days_off:
            areas = self._areas_of(self._session, clock.unit)
            self._days_off[clock.unit] = read_calendar(self._session, areas).days_off
        days_off, since = self._days_off[clock.unit], clock.laddered_since or clock.started_at
        due = late_from(clock.due, clock.started_at)  # nobody above hears of days that had passed before it came
        planned = next_step(ladder.steps, due, days_off, climbed=clock.climbed, since=since)
        climbed = clock.climbed
        if planned is not None and planned.at <= self._now:
            morning = days_off.awake(self._now)
            if morning > self._now and not self._comes_with_task(clock, planned):
                self._place(clock, climbed, planned.step.days, morning)  # nothing rings at night, or on a day off
                return
            self._speak(clock, ladder, planned, days_off)
            climbed = planned.step.days
            planned = next_step(ladder.steps, due, days_off, climbed=climbed, since=since)
        rung, at = (planned.step.days, planned.at) if planned is not None else (None, None)
        self._place(clock, climbed, rung, at)

    def _comes_with_task(self, clock: Row[Any], planned: Planned) -> bool:
        """Tell whether a rung lay behind a task when it opened: that is said with the task, and not once more."""
        return bool(self._tells_with_task and clock.started_by == TASK_OPENED and planned.at == clock.started_at)

    def _place(self, clock: Row[Any], climbed: int | None, rung: int | None, at: dt.datetime | None) -> None:
        self._places.append({"key": clock.id, "last": climbed, "rung": rung, "at": at})

    def _speak(self, clock: Row[Any], ladder: Ladder, planned: Planned, days_off: DaysOff) -> None:
        ownership = ownership_of(clock)
        whose = (ladder.name, planned.step.days, clock.assignee, clock.users, clock.groups, clock.unit)
        people = self._people.get(whose)
        if people is None:
            people = self._people[whose] = people_of_step(self._positions, ownership, planned.step)
        if not people:
            log.info("rung_without_anybody", extra={"clock": clock.id, "rung": planned.step.days})
        key = key_of_rung(clock.id, planned.step.days, clock.due)
        facts = _facts(clock, planned, days_off, self._now)
        comes = self._comes_with_task(clock, planned)
        if not comes and any(told.part == Audience.OWNER for told, _channels in people):
            self._reminded.append(clock.task_id)
        self._notices += [
            Notice(
                person_id=told.person,
                kind=_kind(planned.step.days, told.part),
                key=key,
                facts={**facts, "as": told.part, "group": told.group},
                urgent=planned.step.days >= 0,
                channels=channels,
                with_task=comes and told.part == Audience.OWNER,
            )
            for told, channels in people
        ]
        if clock.climbed is not None:
            before = key_of_rung(clock.id, clock.climbed, clock.due)
            self._overtaken += [(told.person, before) for told, _channels in people]
        said = line(
            clock.id,
            ClockEventKind.RUNG,
            self._now,
            actor=SYSTEM.id,
            capacity=SYSTEM.capacity,
            due=clock.due,
            rung=planned.step.days,
            planned_at=planned.at,
            ladder=f"{ladder.name}/{ladder.version}",
        )
        self._lines.append((key, said, {told.person: told.part for told, _channels in people}))
        self._deeds += [
            {"clock_id": clock.id, "due": clock.due, "rung": planned.step.days, "deed": act.deed, "value": act.value}
            | {"created_at": self._now, "next_at": self._now}
            for rung, time in planned.step.rungs
            if time == 0 and _speaks(rung.until, ownership)
            for act in rung.acts
        ]


def people_of_step(positions: Remembered, ownership: Ownership, step: Step) -> list[tuple[Told, tuple[str, ...]]]:
    """Return whom a step tells, each once, with the channels that its rungs ask for."""
    found: dict[str, Told] = {}
    channels: dict[str, dict[str, None]] = {}
    for rung, _time in step.rungs:
        if not _speaks(rung.until, ownership):
            continue
        for told in people_of(positions, ownership, rung.tells):
            found.setdefault(told.person, told)
            channels.setdefault(told.person, {}).update(dict.fromkeys(rung.channels))
    return [(told, tuple(channels[person])) for person, told in found.items()]


def _speaks(until: Until, ownership: Ownership) -> bool:
    return until is Until.DONE or ownership.assignee is None


def _kind(days: int, part: str) -> MessageKind:
    if days < 0:
        return MessageKind.DUE_SOON
    if days == 0:
        return MessageKind.DUE_TODAY
    return MessageKind.OVERDUE if part == Audience.OWNER else MessageKind.OVERDUE_BELOW


def _facts(clock: Row[Any], planned: Planned, days_off: DaysOff, now: dt.datetime) -> dict[str, object]:
    away = days_off.between(day_of(now), day_of(late_from(clock.due, clock.started_at)))
    return {
        "clock": clock.id,
        "task_id": str(clock.task_id),
        "name": clock.name,
        "process_id": clock.process_id,
        "element_id": clock.element_id,
        "business_key": clock.business_key,
        "unit": clock.unit,
        "due": clock.due.isoformat(),
        "rung": planned.step.days,
        "working_days_late": -away if now > clock.due else 0,
        "working_days_left": away if now <= clock.due else 0,
        "came_late": came_late(clock.due, clock.started_at),
        "assignee": clock.assignee,
        "late_seconds": int((now - planned.at).total_seconds()),
    }
