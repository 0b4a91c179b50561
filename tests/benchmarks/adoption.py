"""Times what an office that works alone waits for: `python -m tests.benchmarks.adoption`."""

from __future__ import annotations

import logging
import sys
import tempfile
from collections import defaultdict
from contextlib import closing
from functools import partial
from pathlib import Path

from tests.support.paper_records import LoneOffice, ago, decided
from web.cli.bench.stores import postgres_store, sqlite_store
from web.cli.bench.timing import Times
from workflows.approvals.requests import run_as_operator
from workflows.content.imports.lines import ListKind
from workflows.registration.commands import RegisterPlan
from workflows.registration.lists import ListFile, read_lists
from workflows.registration.period import Period

ROUNDS = 5


def register(office, period, count):
    rows = (f"โครงการพัฒนาแหล่งน้ำแห่งที่ {index},อำเภอปัว,{100_000 + index}" for index in range(count))
    listed = "\n".join([f"ชื่อโครงการ,พื้นที่ดำเนินการ,งบประมาณ {period[0]}", *rows]).encode()
    with office.engine.unit_of_work() as uow:
        lists = read_lists(uow.session, office.unit, Period(*period), {ListKind.PROJECTS: ListFile("list.csv", listed)})
        approval = {"approved_on": ago(0).replace(year=period[0] - 544), "letter": f"นร 1112/{count}"}
        run_as_operator(
            uow, RegisterPlan(unit=office.unit, period=Period(*period), lists=lists, **approval), operator="bench"
        )


def measure(store):
    times = defaultdict(Times)
    for _ in range(ROUNDS):
        with tempfile.TemporaryDirectory() as folder, closing(LoneOffice(store.database(), Path(folder))) as office:
            times["register-100"].take(partial(register, office, (2561, 2565), 100))
            times["register-1000"].take(partial(register, office, (2566, 2570), 1_000))
            times["earlier-work"].take(partial(office.confirm, office.submit(office.earlier_work("submission"))))
            letter = office.decisions(decided("policy_committee", "agree"), decided("cabinet", "approve"))
            times["letter"].take(partial(office.confirm, office.submit(letter)))
    for name, taken in times.items():
        sys.stdout.write(f"adoption/{name}\t{store.name}\t{taken.median:.0f} ms\n")


if __name__ == "__main__":
    logging.disable(logging.INFO)
    for opened in (sqlite_store(), postgres_store(None)):
        with opened as found:
            if found is None:
                sys.stdout.write("PostgreSQL is not installed, so it was not measured.\n")
            else:
                measure(found)
