"""`ladders`: 100,000 due dates are open, 5,000 have a rung to climb: find the clocks and tell their people.

The product's side is `run_due`, as the worker calls it: batches of clocks, each with its calendar, its ladder, the
people of its office, their messages, a line of history and the next rung. The floor finds by the same kind of index and
writes the same rows for one known person: a message, a line, the next moment; 200 clocks in a transaction.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select, update

from engine import Base, open_database
from web.benchmarks.baselines.escalations import LadderFloor
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Work, alternate
from web.benchmarks.workloads import installation
from web.benchmarks.workloads.bulk import clone, settle

if TYPE_CHECKING:
    from engine import ProcessEngine

_MOMENTS: Final = 5
_BASE: Final = 1_000
"""Copies are numbered by the thousand, above their originals."""


def measure(run: Run) -> Iterator[Row]:
    """Fill the open due dates in, then climb a rung of some of them at each of some moments."""
    waiting, due = run.size((100_000, 5_000), (1_000, 100))
    with (
        run.database() as url,
        run.database(empty=True) as bare,
        installation.installed(url, "bench-approval-due") as engine,
        closing(LadderFloor(bare)) as floor,
    ):
        moments = _fill(engine, url, waiting, due)
        floor.fill(waiting, due, moments)

        def product() -> Work:
            for moment in moments:
                yield partial(engine.run_due, moment)

        def plain() -> Work:
            for moment in moments:
                yield partial(floor.climb, moment)

        times = alternate({"product": product(), "floor": plain()}, slice_of=1, around={"product": run.profiled})
        with engine.reading() as read:  # other duties of the worker have their part in what `run_due` counts
            events = Base.metadata.tables["clock_event"].c
            told = select(func.count(), func.count(events.clock_id.distinct())).where(events.kind == "rung")
            climbed = tuple(read.session.execute(told).one())
        if climbed != (due, due):
            raise AssertionError(f"Expected {due} rungs, one of each clock, but got {climbed}.")
        seconds, plainly = (sum(times[side].wall) / 1_000 for side in ("product", "floor"))
        yield run.row("ladders", due / seconds * 60, due / plainly * 60, "rungs/min")
        yield run.row("ladders/cpu", sum(times["product"].cpu) / 1_000, sum(times["floor"].cpu) / 1_000, "s")


def _fill(engine: ProcessEngine, url: str, waiting: int, due: int) -> list[dt.datetime]:
    """Let a run of every province wait by the product's own doing and copy its task and clock; return the moments."""
    for province in installation.province_codes():
        engine.start("bench-approval-due", installation.offices(province), f"bench:ladder:{province}")
    clocks, tasks = Base.metadata.tables["clock_clock"], Base.metadata.tables["bpm_task"]
    database = open_database(url)
    with database.begin() as connection:
        there = connection.execute(select(func.count()).select_from(clocks)).scalar_one()
        changes = {"id": f"id + n * {_BASE}"}
        waits = {"wait_id": "wait_id || '-' || CAST(n AS TEXT)"}
        clone(connection, "bpm_task", f"id < {_BASE}", waiting // there, changes | waits)
        clone(
            connection,
            "clock_clock",
            f"id < {_BASE}",
            waiting // there,
            changes | {"task_id": f"task_id + n * {_BASE}"},
        )
        first = connection.execute(select(func.max(clocks.c.next_at))).scalar_one()  # all have begun by then
        far = first + dt.timedelta(days=3_000)
        connection.execute(update(clocks).values(next_at=far))
        chosen = connection.execute(select(clocks.c.id).order_by(clocks.c.id).limit(due)).scalars().all()
        moments = [first + dt.timedelta(seconds=number) for number in range(_MOMENTS)]
        each = due // _MOMENTS
        for number, moment in enumerate(moments):
            part = chosen[number * each : (number + 1) * each]
            within = clocks.c.id.between(part[0], part[-1])
            connection.execute(update(clocks).where(within).values(next_at=moment))
        assert connection.execute(select(func.count()).select_from(tasks)).scalar_one() > waiting // 2
    database.dispose()
    settle(url)
    return moments
