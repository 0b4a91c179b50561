"""R18: over five simulated years for the whole country, reminders match an independent model and are sent once.

Two workers die and come back, the database restarts, nobody is there for days, the host's clock jumps, days off are
announced and withdrawn, orders extend due dates and let others act. The list on paper is kept by counting day by day.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from random import Random

from sqlalchemy import select, text
from sqlalchemy.orm import Session

from saanphaen.engine import DatabaseUnavailable, ProcessEngine
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent
from saanphaen.workflows.install import open_engine
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server
from tests.soak.harness.deadline_workload import DeadlineWorkload
from tests.soak.harness.expected_reminders import ReachedLevel, ReminderModel
from tests.soak.harness.manual_clock_workers import WorkerPool, running_workers
from tests.soak.harness.outcome import Outcome, ProgressCallback, silent
from tests.soak.harness.workspace import SoakWorkspace, restart_at_once
from tests.support.clock import ManualClock
from tests.support.core.reference_calendar import DAY, SATURDAY
from tests.support.deadlines.reference_escalation import OFFICES_OPEN, THAILAND

WHAT = "a five-year cycle"
_FIRST = dt.date(2027, 10, 1)  # of fiscal year 2571
_SHOWN = 5  # of each kind of fault


@dataclass(frozen=True, slots=True)
class Time:
    """So many days on one kind of database, and what happens to workers and server in them."""

    store: str
    days: int
    kills: int
    restarts: int = 0


@dataclass(frozen=True, slots=True)
class Size:
    """How much is done."""

    units: int
    steps: int  # that begin on a working day, on average
    times: tuple[Time, ...]


FULL = Size(
    units=94,
    steps=15,
    times=(Time("sqlite", 5 * 365 + 1, kills=60), Time("postgresql", 90, kills=10, restarts=10)),
)
SHORT = Size(units=12, steps=4, times=(Time("sqlite", 42, kills=3),))


def run(place: SoakWorkspace, size: Size, seed: int, tell: ProgressCallback = silent) -> Outcome:
    """Live through the days, then compare what was told with the list on paper."""
    outcome = Outcome("; ".join(f"{time.store}: {time.days} days, {time.kills} kills" for time in size.times), "")
    total, before = sum(time.days for time in size.times), 0
    for time in size.times:
        with _database(place, time) as url:
            for day in _live(url, size, time, seed, outcome):
                tell(before + day, total)
        before += time.days
    return outcome


def _live(url: str, size: Size, time: Time, seed: int, outcome: Outcome) -> Iterator[int]:
    """Let day after day pass, yield how many have, and compare at the end."""
    clock = ManualClock(dt.datetime.combine(_FIRST, OFFICES_OPEN, THAILAND))
    engine = open_engine(url, clock=clock)
    country = DeadlineWorkload(engine, clock, Random(seed), size.units)
    with running_workers(url, 2, Random(seed)) as workers:
        yield from _days(country, workers, size.steps, time)
        outcome.expect(workers.killed == time.kills, f"{workers.killed} of {time.kills} workers were killed")
    _compare(engine, country.paper, outcome)
    engine.close()
    late = [rung.at - rung.planned for rung in country.paper.rungs]
    outcome.figure += (
        f"{time.store}: {len(late)} rungs of {country.begun} due dates and {len(country.paper.told)} messages compared,"
        f" {sum(each > DAY for each in late)} of them late after days without a worker; {country.announced} changes of"
        f" days off, {country.extended} extensions, {country.acting} acting orders, {time.restarts} restarts of the server. "
    )


def _days(country: DeadlineWorkload, workers: WorkerPool, steps: int, time: Time) -> Iterator[int]:
    """People work at eight, the workers when the offices have opened; at most weekends there is nobody."""
    random = country.random
    days = [_FIRST + number * DAY for number in range(time.days)]
    working = [day for day in days[5:] if day.weekday() < SATURDAY]
    kills, restarts = set(random.sample(working, time.kills)), set(random.sample(working, time.restarts))
    nobody_until = _FIRST
    for number, day in enumerate(days):
        country.work(dt.datetime.combine(day, dt.time(8), THAILAND), steps)
        if random.random() < 0.01:
            nobody_until = day + random.randrange(2, 9) * DAY  # nobody notices that no worker runs
        weekend = day.weekday() >= SATURDAY and random.random() < 0.8
        if day in kills | restarts or (day >= nobody_until and not weekend):
            now = dt.datetime.combine(day, dt.time(8, 31), THAILAND)
            if random.random() < 0.03:
                now += random.choice([-3 * DAY, -DAY / 24, DAY / 24, 2 * DAY])  # the host's clock is wrong
            _do_all(country, workers, now, kill=day in kills, restart=day in restarts)
        yield number + 1


def _do_all(country: DeadlineWorkload, workers: WorkerPool, now: dt.datetime, *, kill: bool, restart: bool) -> None:
    """Let the workers do what is due, whatever happens to them, and note it on paper."""
    workers.work(now.isoformat(), kill=kill, meanwhile=(lambda: restart_at_once(workers.url)) if restart else None)
    while _is_left(country.engine, now):  # what a killed one still held was left to the next look
        workers.work(now.isoformat())
    country.paper.climb(now.astimezone(dt.UTC))


def _is_left(engine: ProcessEngine, now: dt.datetime) -> bool:
    """Tell whether something is due still, or may be: the connection broke when the database restarted."""
    try:
        due = engine.earliest_due()
    except DatabaseUnavailable:
        return True
    return due is not None and due <= now


def _rungs(session: Session) -> Iterator[ReachedLevel]:
    """Yield what stands in the histories of clocks."""
    line = DeadlineEvent.__table__.c
    said = select(line.clock_id, line.rung, line.due, line.planned_at, line.at).where(line.kind == "rung")
    yield from (ReachedLevel(*row) for row in session.execute(said))


@contextmanager
def _database(place: SoakWorkspace, time: Time) -> Iterator[str]:
    """Make a database; on a server of its own where that is restarted: others use the common one."""
    if not time.restarts:
        yield place.database(time.store, f"r18-{time.store}")
        return
    binaries = find_binaries()
    assert binaries is not None
    with throw_away_server(binaries) as admin:
        yield SoakWorkspace(place.home("r18"), Postgres(admin, prefix="soak")).database(time.store, "years")


def _compare(engine: ProcessEngine, paper: ReminderModel, outcome: Outcome) -> None:
    """Compare messages and the histories of clocks with the list."""
    with engine.reading() as read:
        found = read.session.execute(text("SELECT person_id, key FROM note_notification WHERE key LIKE 'clock:%'"))
        told = Counter((row.person_id, row.key) for row in found)
        rungs = Counter(_rungs(read.session))
    for name, is_there, wanted in (("message", told, Counter(paper.told)), ("rung", rungs, Counter(paper.rungs))):
        lacking, beyond = wanted - is_there, is_there - wanted
        outcome.expect(not lacking, f"{lacking.total()} {name}s are lacking, such as {list(lacking)[:_SHOWN]}")
        outcome.expect(not beyond, f"{beyond.total()} {name}s are too many, such as {list(beyond)[:_SHOWN]}")
    early = [rung for rung in rungs if rung.at < rung.planned]
    outcome.expect(not early, f"{len(early)} rungs spoke early, such as {early[:_SHOWN]}")
