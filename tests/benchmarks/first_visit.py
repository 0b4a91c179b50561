"""Times the start of the demo and the first pages that a new user opens.

After the last start, four people each follow the links from their inbox to 50 pages, nearest first. `first-visit/pages`
times the second request for each page. `first-visit/web-memory` is the resident memory of the demo's only web process
afterwards, and `first-visit/worker-memory` is that of an idle worker on an empty database.
"""

from __future__ import annotations

import re
import time
from collections import Counter, defaultdict, deque
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial
from urllib.parse import urlsplit

import psutil
import requests
from lxml import html

from saanphaen.web.simulation.demo.people import ADMINISTRATOR, GOVERNOR, MINISTRY, PLANNER
from tests.benchmarks.application.memory import measure_worker_memory
from tests.benchmarks.measuring import latency_rows
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import NotServed
from tests.benchmarks.timing import Timings
from tests.support.simulation.demo import running_demo

STARTS = 3
REQUESTS = 20
PAGES_PER_PERSON = 50
PAGES_PER_KIND = 2
_STAFF_PAGE = re.compile(r"/(?!api/|demo|help|p/)[\w-][\w/-]*(\?tab=\w+)?")
_RECORD_KEY = re.compile(r"[\w-]*\d[\w-]*")


def _fetch(visitor: requests.Session, url: str) -> str:
    response = visitor.get(url)
    response.raise_for_status()
    return response.text


def _sign_in(visitor: requests.Session, base_url: str, person: str, language: str) -> None:
    token = html.fromstring(_fetch(visitor, base_url)).xpath("//input[@name='csrf_token']/@value")[0]
    visitor.post(f"{base_url}/demo/switch", {"csrf_token": token, "person": person, "language": language})


def _time_pages(base_url: str, language: str, times: Mapping[str, Timings]) -> None:
    with requests.Session() as visitor:
        _sign_in(visitor, base_url, PLANNER, language)
        inbox = html.fromstring(_fetch(visitor, f"{base_url}/tasks"))
        assert inbox.get("lang") == language
        pages = {"task": inbox.xpath("//*[@data-row-link]/@href")[0], "help": "/help", "help-search": "/help?q=Excel"}
        for name, path in pages.items():
            for _ in range(REQUESTS):
                times[f"{name}-{language}"].time_call(partial(_fetch, visitor, base_url + path))


def _browse(visitor: requests.Session, base_url: str, page_count: int) -> list[float]:
    """Follow links from the inbox, and return each page's time. URLs that differ only in their keys are of one kind."""
    timings = Timings()
    waiting = deque(["/tasks"])
    seen = set(waiting)
    kinds: Counter[str] = Counter()
    while waiting and len(timings.wall) < page_count:
        url = base_url + waiting.popleft()
        response = visitor.get(url)
        if not response.ok or not response.headers.get("Content-Type", "").startswith("text/html"):
            continue
        timings.time_call(partial(_fetch, visitor, url))
        for link in html.fromstring(response.text).xpath("//a[not(@download)]/@href"):
            kind = _RECORD_KEY.sub("*", link)
            if _STAFF_PAGE.fullmatch(link) and link not in seen and kinds[kind] < PAGES_PER_KIND:
                seen.add(link)
                kinds[kind] += 1
                waiting.append(link)
    return timings.wall


def _web_megabytes(base_url: str) -> float:
    """Return the resident memory of the child process that has an open connection on the demo's port."""
    port = urlsplit(base_url).port
    for process in psutil.Process().children(recursive=True):
        with suppress(psutil.NoSuchProcess, psutil.AccessDenied):
            connections = {(connection.status, connection.laddr[1:]) for connection in process.net_connections()}
            if (psutil.CONN_ESTABLISHED, (port,)) in connections:
                return float(process.memory_info().rss) / 1e6
    raise NotServed("No web process has an open connection.")


def _measure_usual_pages(run: BenchmarkRun, base_url: str) -> Iterator[Measurement]:
    times: list[float] = []
    with requests.Session() as visitor:
        for person in (PLANNER, GOVERNOR, MINISTRY, ADMINISTRATOR):
            visitor.cookies.clear()
            _sign_in(visitor, base_url, person, "th")
            times += _browse(visitor, base_url, run.full_or_quick(PAGES_PER_PERSON, 3))
        yield run.row("first-visit/web-memory", _web_megabytes(base_url), unit="MB")
    yield from latency_rows(run, "first-visit/pages", times)
    yield run.row("first-visit/pages/count", len(times), unit="pages")


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times and the memory. The demo runs on SQLite."""
    if run.store.name != "sqlite":
        return
    times: dict[str, Timings] = defaultdict(Timings)
    starts = run.full_or_quick(STARTS, 1)
    for start in range(1, starts + 1):
        began = time.perf_counter()
        with running_demo() as base_url:
            times["start"].wall.append((time.perf_counter() - began) * 1000)
            for language in ("th", "en"):
                _time_pages(base_url, language, times)
            if start == starts:
                yield from _measure_usual_pages(run, base_url)
    for name, timings in times.items():
        yield run.row(f"first-visit/{name}", timings.median)
    with run.database() as database:
        yield run.row("first-visit/worker-memory", measure_worker_memory(database), unit="MB")
