"""Times the start of the demo and the first pages that a new user opens."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import partial

import requests
from lxml import html

from tests.support.simulation.demo import running_demo
from web.benchmarks.rows import Measurement
from web.benchmarks.run import BenchmarkRun
from web.benchmarks.timing import Timings
from web.simulation.demo.people import PLANNER

STARTS = 3
REQUESTS = 20


def _fetch(visitor: requests.Session, url: str) -> str:
    response = visitor.get(url)
    response.raise_for_status()
    return response.text


def _time_pages(base_url: str, language: str, times: Mapping[str, Timings]) -> None:
    with requests.Session() as visitor:
        token = html.fromstring(_fetch(visitor, base_url)).xpath("//input[@name='csrf_token']/@value")[0]
        visitor.post(f"{base_url}/demo/switch", {"csrf_token": token, "person": PLANNER, "language": language})
        inbox = html.fromstring(_fetch(visitor, f"{base_url}/tasks"))
        assert inbox.get("lang") == language
        pages = {"task": inbox.xpath("//*[@data-row-link]/@href")[0], "help": "/help", "help-search": "/help?q=Excel"}
        for name, path in pages.items():
            for _ in range(REQUESTS):
                times[f"{name}-{language}"].time_call(partial(_fetch, visitor, base_url + path))


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the median times. The demo runs on SQLite."""
    if run.store.name != "sqlite":
        return
    times: dict[str, Timings] = defaultdict(Timings)
    for _ in range(run.full_or_quick(STARTS, 1)):
        began = time.perf_counter()
        with running_demo() as base_url:
            times["start"].wall.append((time.perf_counter() - began) * 1000)
            for language in ("th", "en"):
                _time_pages(base_url, language, times)
    for name, timings in times.items():
        yield run.row(f"first-visit/{name}", timings.median)
