"""Times the registration of plans and the recording of work done on paper, in a single-office installation.

An office does both when it adopts the application, to enter the plans and decisions that it already has.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from functools import partial

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.organization.approvals.requests import run_as_operator
from saanphaen.workflows.plans.content.imports.lines import ListKind
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListFile, read_lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from tests.benchmarks.measuring import (
    database_and_folder,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings
from tests.support.plans.paper_records import LoneOffice, ago, decided

ROUNDS = 5


def _register(office: LoneOffice, period: tuple[int, int], count: int) -> None:
    rows = (f"โครงการพัฒนาแหล่งน้ำแห่งที่ {index},อำเภอปัว,{100_000 + index}" for index in range(count))
    csv_file = "\n".join([f"ชื่อโครงการ,พื้นที่ดำเนินการ,งบประมาณ {period[0]}", *rows]).encode()
    with office.engine.unit_of_work() as uow:
        lists = read_lists(
            uow.session, office.unit, FiscalYearRange(*period), {ListKind.PROJECTS: ListFile("list.csv", csv_file)}
        )
        approved_on = ago(0).replace(year=to_common_year(period[0]) - 1)
        command = RegisterPlan(
            unit=office.unit,
            period=FiscalYearRange(*period),
            lists=lists,
            approved_on=approved_on,
            letter=f"นร 1112/{count}",
        )
        run_as_operator(uow, command, operator="bench")


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the median time of each command."""
    times: dict[str, Timings] = defaultdict(Timings)
    for _ in range(run.full_or_quick(ROUNDS, 1)):
        with database_and_folder(run) as (database, folder), closing(LoneOffice(database, folder)) as office:
            times["register-100"].time_call(partial(_register, office, (2561, 2565), 100))
            times["register-1000"].time_call(partial(_register, office, (2566, 2570), 1_000))
            times["earlier-work"].time_call(partial(office.confirm, office.submit(office.earlier_work("submission"))))
            letter = office.decisions(decided("policy_committee", "agree"), decided("cabinet", "approve"))
            times["letter"].time_call(partial(office.confirm, office.submit(letter)))
    for name, timings in times.items():
        yield run.row(f"adoption/{name}", timings.median)
