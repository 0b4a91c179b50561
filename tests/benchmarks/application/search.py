"""Measures the search for Thai words in each task list, with 500,000 tasks.

The requests go over HTTP, from the same users as in the `inbox` benchmark. Each row is the p95 for one kind of query: a
word in nearly every title, a province, a step, two words, a province or office with a step, part of a word, and a word
with no match. `search` is the slowest row.

The baseline ("floor") has no word index and scans every title with LIKE, so a ratio below 1 shows the benefit of the
index.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from typing import Final

from saanphaen.engine import TaskList
from tests.benchmarks.application.inbox import EXTRA_STATISTICS, fetch_inbox_page, signed_in
from tests.benchmarks.baselines.connections import BaselineConnection
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import Browser
from tests.benchmarks.timing import CpuClock, Timings
from tests.benchmarks.workloads.country import get_country_database

_QUERIES: Final = {
    "everywhere": "แผนพัฒนา",
    "province": "แม่ฮ่องสอน",
    "step": "ลงนาม",
    "two-words": "จังหวัด ลำปาง",
    "place-and-step": "เชียงใหม่ ประชุม",
    "office-and-step": "เกษตร ส่งข้อมูล",
    "within-a-word": "ฒนาจัง",
    "nowhere": "อวกาศยาน",
}
_SCAN: Final = """
SELECT t.id FROM bpm_task t LEFT JOIN plan_document d ON d.plan_key = t.business_key
WHERE t.name LIKE ? OR d.title LIKE ? ORDER BY t.id LIMIT 51
"""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Send each kind of query to every task list in random order, alternating with the baseline's scan."""
    country = get_country_database(run)
    with (
        signed_in(run, country.url, country.logins(run)) as (browsers, clock),
        closing(BaselineConnection(country.url)) as baseline,
    ):
        times = _time_searches(run, baseline, browsers, clock)
    rows = [run.row(f"search/{kind}", sides["product"].p95, sides["floor"].p95) for kind, sides in times.items()]
    slowest = max(rows, key=lambda row: row.value)
    yield run.row("search", slowest.value, slowest.floor)
    for suffix, figure in EXTRA_STATISTICS.items():
        product_ms, baseline_ms = max((figure(sides["product"]), figure(sides["floor"])) for sides in times.values())
        yield run.row(f"search{suffix}", product_ms, baseline_ms)
    yield from rows


def _time_searches(
    run: BenchmarkRun, baseline: BaselineConnection, browsers: dict[str, Browser], clock: CpuClock
) -> dict[str, dict[str, Timings]]:
    times = {kind: {"product": Timings(clock=clock), "floor": Timings()} for kind in _QUERIES}
    searches = [(kind, role, task_list) for kind in _QUERIES for role in browsers for task_list in TaskList]
    for kind, role, task_list in run.full_or_quick(searches, searches[:1]):
        fetch_inbox_page(browsers[role], task_list, {"q": _QUERIES[kind]})
    order = searches * run.full_or_quick(5, 1)
    random.Random(2573).shuffle(order)
    for number, (kind, role, task_list) in enumerate(order):
        with run.profiled():
            times[kind]["product"].time_call(
                partial(fetch_inbox_page, browsers[role], task_list, {"q": _QUERIES[kind]})
            )
        if number % 4 == 0 or not times[kind]["floor"].wall:  # scans are slow and vary little
            times[kind]["floor"].time_call(partial(_scan, baseline, _QUERIES[kind]))
    return times


def _scan(baseline: BaselineConnection, query: str) -> None:
    baseline.execute(_SCAN, [f"%{query}%"] * 2).fetchall()
