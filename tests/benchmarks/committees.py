"""Times a meeting with 60 seats and 30 items."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import closing
from http import HTTPStatus

from saanphaen.workflows.participation.committees.agenda import add_free_item
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.resolutions import Attendance, record_attendance
from saanphaen.workflows.participation.committees.seats import save_committee
from tests.benchmarks.measuring import (
    database_and_folder,
    latency_rows,
    seconds_since,
    time_page,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.participation.committees import SIX_SEATS, MeetingInSession, make_packs, office_with_matters


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of the meeting's page, an item's page and the meeting pack."""
    with database_and_folder(run) as (database, folder), closing(office_with_matters(database, folder)) as office:
        sitting = MeetingInSession(office)
        browser = office.browser("secretary")
        with office.engine.unit_of_work() as uow:
            save_committee(uow, office.unit, SIX_SEATS * 10, Rules())
        sitting.do(record_attendance, Attendance(range(1, 51), {}))
        for number in range(26):
            sitting.do(add_free_item, f"เรื่องที่ {number}")
        url = f"/meetings/{sitting.id}"
        for name, page in {"meeting": url, "item": f"{url}/items/{sitting.item('ร่าง').id}"}.items():
            yield from latency_rows(
                run, f"committees/{name}", time_page(browser, page, "data-quorum", run.full_or_quick(40, 3))
            )
        began = time.perf_counter()
        make_packs(office)
        assert browser.get(f"{url}/pack").status_code == HTTPStatus.OK
        yield seconds_since(run, "committees/pack", began)
