"""Benchmarks opening, saving and sending a task with a grid of 60 data series and 25 months.

Requests go over HTTP to one process, as `saanphaen serve` runs it. Every cell is filled in.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from decimal import Decimal
from http import HTTPStatus
from itertools import count

import lxml.html

from saanphaen.engine import SYSTEM, SystemClock
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.periods import PeriodKind, period_containing, shift_period
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.assignees import DATA_UPDATE
from tests.benchmarks.application.inbox import signed_in
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import HttpResponse, NotServed
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.content_plans import UNIT
from tests.benchmarks.workloads.country import ROLES
from tests.benchmarks.workloads.country_people import populate


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Let measures expire, and answer the task that the worker opens for them."""
    rows, months = run.full_or_quick((60, 25), (2, 6))
    with run.database() as url:
        person, task = _open_task(url, rows, months)
        run_maintenance(url)
        with signed_in(run, url, {"planner": person}) as (browsers, _clock), run.profiled():
            browser = browsers["planner"]
            path = f"/tasks/{task}"
            versions = count()
            names = lxml.html.fromstring(text_of(browser.get(path))).xpath("//table[@class='figure-grid']//input/@name")
            if len(names) != rows * months:
                raise NotServed(f"Expected {rows * months} cells, but the task has {len(names)}.")

            def fields() -> dict[str, str]:
                version = next(versions)
                cells = {name: f"{1_000 + index + version:,}" for index, name in enumerate(names)}
                # The inputs of a task's form have the prefix "v:".
                return cells | {"v:source": "ทะเบียนของหน่วยงาน", "draft_version": str(version)}

            saving = Timings()
            opening = Timings()
            sending = Timings()
            for _ in range(run.full_or_quick(40, 1)):
                saving.time_call(lambda: text_of(browser.post(f"{path}/draft", fields())))
                opening.time_call(lambda: text_of(browser.get(path)))
            sending.time_call(lambda: text_of(browser.post(f"{path}/complete", fields()), HTTPStatus.SEE_OTHER))
    yield run.row("data-grid", opening.p95)
    yield run.row("data-grid/save", saving.p95)
    yield run.row("data-grid/send", sending.p95)


def _open_task(url: str, rows: int, months: int) -> tuple[str, str]:
    """Record statistics that are overdue for an update, and return the planner and the resulting task's ID."""
    with closing(open_engine(url, clock=SystemClock())) as engine:
        with engine.unit_of_work() as uow:
            people = populate(uow.session.connection(), uow.now)
            last = shift_period(period_containing(day_of(uow.now), PeriodKind.MONTH), PeriodKind.MONTH, -months - 1)
            values = [
                Observation(period, Decimal(1_000), f"ผลผลิตชนิดที่ {index}", "ตัน", UNIT)
                for index in range(rows)
                for period in (
                    shift_period(last, PeriodKind.MONTH, -1),
                    last,
                )  # One month alone is not a monthly series.
            ]
            record(uow.session, UNIT, values, ObservationOrigin(Channel.MANUAL), actor=SYSTEM, now=uow.now)
        engine.run_due()
        return people[ROLES["planner"]][0], engine.tasks(process_id=DATA_UPDATE)[0].id


def text_of(response: HttpResponse, expected: HTTPStatus = HTTPStatus.OK) -> str:
    """Return the body of a response, or raise `NotServed` if it has another status."""
    if response.status != expected:
        raise NotServed(f"Expected the status {expected.value}, but it was {response.status}.")
    return response.text
