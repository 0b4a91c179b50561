"""Times the approval of a change by a second administrator, and the masking of personal data in texts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from typing import Any

from saanphaen.engine import Actor, ProcessEngine, UnitOfWork
from saanphaen.workflows import install
from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.simulation.replay import people
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings
from tests.support.clock import ManualClock
from tests.support.organization.approval_cases import CASES

ROUNDS = 5
OPINION = "ขอเพิ่มงบฝายเป็น 10,800,000 บาท ในปี 2571 เพราะหน้าแล้งน้ำไม่พอใช้ ติดต่อ (053) 123-456 "


def _request_and_approve(engine: ProcessEngine, build: Callable[[UnitOfWork], Any]) -> None:
    with engine.unit_of_work(Actor("demo-th-system-admin")) as uow:
        request = changes.submit(uow, build(uow)).request
        assert request is not None
        request_id = request.id
    with engine.unit_of_work(Actor("demo-th-second-admin")) as uow:
        changes.approve(uow, request_id)


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the median times of two approvals, and of masking a short and a long text."""
    approvals: dict[str, Timings] = defaultdict(Timings)
    for _ in range(run.full_or_quick(ROUNDS, 1)):
        clock = ManualClock("2026-03-02T02:00:00+00:00")
        with run.database() as database, closing(install.open_engine(database, clock=clock)) as engine:
            with engine.unit_of_work() as uow:
                people.seed_invented_people(uow.session, uow.now)
            for action in ("appoint", "reminders"):
                approvals[action].time_call(partial(_request_and_approve, engine, dict(CASES)[action]))
    for name, timings in approvals.items():
        yield run.row(f"shared-rules/approval/{name}", timings.median)
    for length in (10_000, 100_000):
        text = (OPINION * (length // len(OPINION) + 1))[:length]
        masking = Timings()
        for _ in range(ROUNDS):
            masking.time_call(partial(PUBLIC.mask, text))
        yield run.row(f"shared-rules/masking/{length}", masking.median)
