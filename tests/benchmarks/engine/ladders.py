"""The `ladders` benchmark, which measures escalations when 5,000 of 100,000 deadlines need a reminder.

In stored and reported names, a ladder is an escalation policy, a rung is one of its levels, a clock is a deadline and
the floor is the baseline.

The product runs `run_due` as the worker does. For each deadline in a batch, it reads the calendar, the escalation
policy and the office's staff, and writes the notifications, an event and the next level. The baseline uses the same
kind of index and writes the same rows for one fixed recipient, 200 deadlines per transaction.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select, update

from saanphaen.engine import Base, EngineTables, open_database
from tests.benchmarks.baselines.escalations import EscalationBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Work, alternate
from tests.benchmarks.workloads import installation
from tests.benchmarks.workloads.bulk import clone, run_maintenance

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_REMINDER_ROUNDS: Final = 5
_ID_STRIDE: Final = 1_000
"""The nth copy of a row has the original's ID plus n times this number."""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Create the open deadlines, then escalate an equal share of the due ones at each reminder time."""
    waiting, due = run.full_or_quick((100_000, 5_000), (1_000, 100))
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-approval-due") as engine,
        closing(EscalationBaseline(baseline_url)) as baseline,
    ):
        moments = _create_deadlines(engine, url, waiting, due)
        baseline.fill(waiting, due, moments)

        def product_work() -> Work:
            for moment in moments:
                yield partial(engine.run_due, moment)

        def baseline_work() -> Work:
            for moment in moments:
                yield partial(baseline.escalate, moment)

        times = alternate(
            {"product": product_work(), "floor": baseline_work()}, slice_size=1, around={"product": run.profiled}
        )
        with engine.reading() as read:  # the count from `run_due` includes other scheduled jobs
            events = Base.metadata.tables["clock_event"].c
            count_query = select(func.count(), func.count(events.clock_id.distinct())).where(events.kind == "rung")
            escalation_counts = tuple(read.session.execute(count_query).one())
        if escalation_counts != (due, due):
            raise AssertionError(f"Expected {due} escalation levels, one for each clock, but got {escalation_counts}.")
        seconds, baseline_seconds = (sum(times[side].wall) / 1_000 for side in ("product", "floor"))
        yield run.row("ladders", due / seconds * 60, due / baseline_seconds * 60, "rungs/min")
        yield run.row("ladders/cpu", sum(times["product"].cpu) / 1_000, sum(times["floor"].cpu) / 1_000, "s")


def _create_deadlines(engine: ProcessEngine, url: str, waiting: int, due: int) -> list[dt.datetime]:
    """Start an instance for each province and clone its task and deadline. Return the reminder times."""
    for province in installation.province_codes():
        engine.start("bench-approval-due", installation.offices(province), f"bench:ladder:{province}")
    deadlines = Base.metadata.tables["clock_clock"]
    tasks = EngineTables.tasks
    database = open_database(url)
    with database.begin() as connection:
        original_count = connection.execute(select(func.count()).select_from(deadlines)).scalar_one()
        changes = {"id": f"id + n * {_ID_STRIDE}"}
        waits = {"wait_id": "wait_id || '-' || CAST(n AS TEXT)"}
        clone(connection, "bpm_task", f"id < {_ID_STRIDE}", waiting // original_count, changes | waits)
        clone(
            connection,
            "clock_clock",
            f"id < {_ID_STRIDE}",
            waiting // original_count,
            changes | {"task_id": f"task_id + n * {_ID_STRIDE}"},
        )
        # every first reminder is due by then
        first = connection.execute(select(func.max(deadlines.c.next_at))).scalar_one()
        far_future = first + dt.timedelta(days=3_000)
        connection.execute(update(deadlines).values(next_at=far_future))
        due_ids = connection.execute(select(deadlines.c.id).order_by(deadlines.c.id).limit(due)).scalars().all()
        moments = [first + dt.timedelta(seconds=number) for number in range(_REMINDER_ROUNDS)]
        per_moment = due // _REMINDER_ROUNDS
        for number, moment in enumerate(moments):
            batch_ids = due_ids[number * per_moment : (number + 1) * per_moment]
            within = deadlines.c.id.between(batch_ids[0], batch_ids[-1])
            connection.execute(update(deadlines).where(within).values(next_at=moment))
        assert connection.execute(select(func.count()).select_from(tasks)).scalar_one() > waiting // 2
    database.dispose()
    run_maintenance(url)
    return moments
