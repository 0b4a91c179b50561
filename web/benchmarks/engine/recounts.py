"""`recounts`: 10,000 due dates are open, a day off moves all of them: seconds until the last has moved.

The product's side is `announce` and the duty of the worker: each clock is counted by the new calendar, then its task
moves with its place in the lists, its line of the audit trail, its clock and history; at the end each owner is told.
The floor writes the same rows, with a hash over the line before, for as many clocks a transaction.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select

from engine import Base, open_database
from web.benchmarks.baselines.recalculations import RecountFloor
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Times
from web.benchmarks.workloads import installation
from web.benchmarks.workloads.bulk import clone, settle
from workflows.core.calendar import Change, Kind, SeedHoliday, day_of, read_calendar
from workflows.deadlines.recalculation import announce
from workflows.install import recounting

if TYPE_CHECKING:
    from engine import ProcessEngine

_BASE: Final = 1_000
"""Copies are numbered by the thousand, above their originals."""
_COPIED: Final = {
    "bpm_process_instance": {"id": "id", "root_id": "id"},
    "bpm_history": {"instance_id": "instance_id"},
    "bpm_task": {"id": "id", "instance_id": "instance_id"},
    "bpm_task_candidate": {"task_id": "task_id"},
    "clock_clock": {"id": "id", "task_id": "task_id", "instance_id": "instance_id"},
}


def measure(run: Run) -> Iterator[Row]:
    """Fill the open due dates in, then announce a day off and let all of them follow."""
    waiting = run.size(10_000, 1_000)
    with (
        run.database() as url,
        run.database(empty=True) as bare,
        installation.installed(url, "bench-approval-due") as engine,
        closing(RecountFloor(bare)) as floor,
    ):
        there = _fill(engine, url, waiting)
        floor.fill(there)
        times = {"product": Times(), "floor": Times()}
        times["floor"].take(floor.move)
        with run.profiled():
            times["product"].take(lambda: _announce(engine))
        with engine.reading() as read:
            moved = read.session.scalar(select(func.sum(Base.metadata.tables["recount_run"].c.moved)))
        if moved != there:
            raise AssertionError(f"Expected all {there} due dates to move, but {moved} did.")
        product, plainly = (times[side] for side in ("product", "floor"))
        yield run.row("recounts", sum(product.wall) / 1_000, sum(plainly.wall) / 1_000, "s")
        yield run.row("recounts/cpu", sum(product.cpu) / 1_000, sum(plainly.cpu) / 1_000, "s")


def _announce(engine: ProcessEngine) -> None:
    with engine.unit_of_work() as uow:
        days_off = read_calendar(uow.session, ("TH",)).days_off
        day = days_off.shift(day_of(uow.now), 1)
        announce(uow, Change(add=[SeedHoliday(day, "วันหยุดพิเศษ", Kind.SPECIAL)]), note="ประกาศวันหยุดพิเศษ")
    duty, done = recounting(), 1
    while done:
        with engine.unit_of_work() as uow:
            done = duty.run(uow)


def _fill(engine: ProcessEngine, url: str, waiting: int) -> int:
    """Let a run of every province wait by the product's own doing, copy it with all its rows; return how many wait."""
    for province in installation.province_codes():
        engine.start("bench-approval-due", installation.offices(province), f"bench:recount:{province}")
    clocks = Base.metadata.tables["clock_clock"]
    database = open_database(url)
    with database.begin() as connection:
        there = connection.execute(select(func.count()).select_from(clocks)).scalar_one()
        for table, numbers in _COPIED.items():
            changes = {column: f"{source} + n * {_BASE}" for column, source in numbers.items()}
            clone(connection, table, f"{next(iter(numbers))} < {_BASE}", waiting // there, changes)
        there = connection.execute(select(func.count()).select_from(clocks)).scalar_one()
    database.dispose()
    settle(url)
    return there
