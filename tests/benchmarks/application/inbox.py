"""Benchmarks every inbox list, filter, search and second page, with 100,000 open and 400,000 completed tasks.

Requests go over HTTP to one process, as `saanphaen serve` runs it. They come from a signed-in planner, governor, agency
and ministry. Each row reports the 95th percentile over all four users, and `inbox` is the slowest row. The baseline is
a plain SELECT of the 50 rows that such a page shows, without HTTP and without the lists' counts.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from typing import Final
from urllib.parse import parse_qsl, urlencode, urlsplit

from saanphaen.engine import TaskList
from saanphaen.web.core.text.formatting import Urgency
from tests.benchmarks.baselines.task_lists import InboxBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import Browser, InProcessBrowser, NotServed, in_this_process, serve_product
from tests.benchmarks.timing import CpuClock, Timings
from tests.benchmarks.workloads.country import ROLES, get_country_database
from tests.benchmarks.workloads.country_people import PASSWORD

_FILTERS: Final[dict[str, dict[str, str]]] = {
    "": {},
    **{str(due): {"due": due.value} for due in Urgency},
    "process": {"process": "provincial-plan"},
    "text": {"q": "เชียงใหม่"},
    "text-of-step": {"q": "ลงนาม"},
    "text-and-due": {"q": "แผนพัฒนา", "due": Urgency.OVERDUE.value},
}
_SECOND_PAGE: Final = "second-page"


EXTRA_STATISTICS: Final[dict[str, Callable[[Timings], float]]] = {
    # the 10th percentile, which approximates the time on an idle machine
    "/quiet": lambda times: times.p10,
    "/cpu": lambda times: times.median_cpu,
}
"""Further statistics by row suffix. For each, the maximum over all rows is reported."""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Request every page in random order, each followed by its baseline query."""
    country = get_country_database(run)
    with (
        signed_in(run, country.url, country.logins(run)) as (browsers, clock),
        closing(InboxBaseline(country.url)) as baseline,
    ):
        times: dict[str, dict[str, Timings]] = {}
        pages = list(_pages(browsers))
        order = pages * run.full_or_quick(25, 1)  # Four users give a hundred responses for each row.
        random.Random(2572).shuffle(order)
        # Warm up: the first request compiles statements and templates.
        for request in run.full_or_quick(pages, pages[:1]):
            fetch_inbox_page(browsers[request.role], request.task_list, request.query)
        for request in order:
            # "floor" is the baseline.
            sides = times.setdefault(request.row, {"product": Timings(clock=clock), "floor": Timings()})
            with run.profiled():
                sides["product"].time_call(
                    partial(fetch_inbox_page, browsers[request.role], request.task_list, request.query)
                )
            person = country.person(request.role)
            sides["floor"].time_call(
                partial(baseline.page, request.task_list, person, ROLES[request.role], request.query)
            )
    rows = [run.row(name, times[name]["product"].p95, times[name]["floor"].p95) for name in sorted(times)]
    slowest = max(rows, key=lambda row: row.value)
    yield run.row("inbox", slowest.value, slowest.floor)
    for suffix, statistic in EXTRA_STATISTICS.items():
        product_value, baseline_value = max(
            (statistic(sides["product"]), statistic(sides["floor"])) for sides in times.values()
        )
        yield run.row(f"inbox{suffix}", product_value, baseline_value)
    yield from rows
    run.notes.append(f"inbox on {run.store.name} is {slowest.name}, the slowest of its {len(rows)} rows")


@contextmanager
def signed_in(run: BenchmarkRun, url: str, logins: Mapping[str, str]) -> Iterator[tuple[dict[str, Browser], CpuClock]]:
    """Serve a database and sign in one person for each role. When profiling, serve it in this process.

    Yield the browsers by role, and a clock for the CPU time of the process that serves them.
    """
    clock: CpuClock = time.process_time_ns
    with ExitStack() as stack:
        if run.profile is None:
            server = stack.enter_context(serve_product(url, processes=1))
            browsers: dict[str, Browser] = {role: Browser(server.port) for role in logins}
            clock = server.cpu
        else:
            client = stack.enter_context(in_this_process(url))
            browsers = {role: InProcessBrowser(0, client=client) for role in logins}
            run.notes.append("pages were asked for in this process, for the profile: their figures are without HTTP")
        for role, browser in browsers.items():
            stack.callback(browser.close)
            browser.sign_in(logins[role], PASSWORD)
        yield browsers, clock


@dataclass(frozen=True, slots=True)
class _PageRequest:
    """A request for an inbox page by one role, and the result row that it counts towards."""

    row: str
    role: str
    task_list: TaskList
    query: dict[str, str]


def _pages(browsers: dict[str, Browser]) -> Iterator[_PageRequest]:
    for role, browser in browsers.items():
        for task_list in TaskList:
            for name, query in _FILTERS.items():
                yield _PageRequest("/".join(filter(None, ("inbox", task_list.value, name))), role, task_list, query)
            next_query = _second_page_query(browser, task_list)
            if next_query is not None:
                yield _PageRequest(f"inbox/{task_list.value}/{_SECOND_PAGE}", role, task_list, next_query)


def _second_page_query(browser: Browser, task_list: TaskList) -> dict[str, str] | None:
    """Return the query parameters of a list's second page, or None if the list has only one page."""
    import lxml.html

    document = lxml.html.fromstring(fetch_inbox_page(browser, task_list, {}))
    links = document.xpath('//a[@rel="next"]/@href')
    return dict(parse_qsl(urlsplit(str(links[0])).query)) if links else None


def fetch_inbox_page(browser: Browser, task_list: TaskList, query: dict[str, str]) -> str:
    """Request a page of a task list, and return its HTML.

    Raises:
        NotServed: The response is not that list.
    """
    response = browser.get("/tasks?" + urlencode({**query, "tab": task_list.value}))
    if response.status != HTTPStatus.OK or f'name="tab" value="{task_list.value}"' not in response.text:
        raise NotServed(f"Expected the list {task_list.value!r} with {query}, but the answer was {response.status}.")
    return response.text
