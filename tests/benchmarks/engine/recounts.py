"""The `recounts` benchmark, which measures the recalculation of 10,000 due dates after a new holiday.

The product runs `announce` and the worker's scheduled job. The job recalculates each deadline, updates the task and its
position in the task lists, writes an audit entry and a deadline event, and finally notifies each owner. The baseline
writes the same rows, including the hash chain, in batches of the same size.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select

from saanphaen.engine import Base, open_database
from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, SeedHoliday, day_of, read_calendar
from saanphaen.workflows.deadlines.recalculation import announce
from saanphaen.workflows.install import recalculation_job
from tests.benchmarks.baselines.recalculations import RecalculationBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads import installation
from tests.benchmarks.workloads.bulk import clone, run_maintenance

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_ID_STRIDE: Final = 1_000
"""The nth copy of a row has the original's ID plus n times this number."""
_CLONED_ID_COLUMNS: Final = {
    "bpm_process_instance": {"id": "id", "root_id": "id"},
    "bpm_history": {"instance_id": "instance_id"},
    "bpm_task": {"id": "id", "instance_id": "instance_id"},
    "bpm_task_candidate": {"task_id": "task_id"},
    "clock_clock": {"id": "id", "task_id": "task_id", "instance_id": "instance_id"},
}


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Create the open deadlines, then announce a holiday that moves all of them."""
    waiting = run.full_or_quick(10_000, 1_000)
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-approval-due") as engine,
        closing(RecalculationBaseline(baseline_url)) as baseline,
    ):
        deadline_count = _create_deadlines(engine, url, waiting)
        baseline.fill(deadline_count)
        # "floor" is the key of the baseline.
        times = {"product": Timings(), "floor": Timings()}
        times["floor"].time_call(baseline.move)
        with run.profiled():
            times["product"].time_call(lambda: _add_holiday_and_recalculate(engine))
        with engine.reading() as read:
            moved = read.session.scalar(select(func.sum(Base.metadata.tables["recount_run"].c.moved)))
        if moved != deadline_count:
            raise AssertionError(f"Expected all {deadline_count} due dates to move, but {moved} did.")
        product_times, baseline_times = (times[side] for side in ("product", "floor"))
        yield run.row("recounts", sum(product_times.wall) / 1_000, sum(baseline_times.wall) / 1_000, "s")
        yield run.row("recounts/cpu", sum(product_times.cpu) / 1_000, sum(baseline_times.cpu) / 1_000, "s")


def _add_holiday_and_recalculate(engine: ProcessEngine) -> None:
    with engine.unit_of_work() as uow:
        days_off = read_calendar(uow.session, ("TH",)).non_working_days
        day = days_off.shift(day_of(uow.now), 1)
        announce(uow, CalendarChange(add=[SeedHoliday(day, "วันหยุดพิเศษ", HolidayKind.SPECIAL)]), note="ประกาศวันหยุดพิเศษ")
    scheduled_job = recalculation_job()
    processed_count = 1
    while processed_count:
        with engine.unit_of_work() as uow:
            processed_count = scheduled_job.run(uow)


def _create_deadlines(engine: ProcessEngine, url: str, waiting: int) -> int:
    """Start an instance for each province and clone its rows. Return the number of open deadlines."""
    for province in installation.province_codes():
        engine.start("bench-approval-due", installation.offices(province), f"bench:recount:{province}")
    deadlines = Base.metadata.tables["clock_clock"]
    database = open_database(url)
    with database.begin() as connection:
        deadline_count = connection.execute(select(func.count()).select_from(deadlines)).scalar_one()
        for table, id_columns in _CLONED_ID_COLUMNS.items():
            changes = {column: f"{source} + n * {_ID_STRIDE}" for column, source in id_columns.items()}
            clone(connection, table, f"{next(iter(id_columns))} < {_ID_STRIDE}", waiting // deadline_count, changes)
        deadline_count = connection.execute(select(func.count()).select_from(deadlines)).scalar_one()
    database.dispose()
    run_maintenance(url)
    return deadline_count
