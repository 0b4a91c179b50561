"""Times what a newcomer waits for: `python -m tests.benchmarks.first_visit`."""

from __future__ import annotations

import time
from collections import defaultdict
from functools import partial

import requests
from lxml import html

from tests.support.demo import running_demo
from web.cli.bench.timing import Times
from web.demo.people import PLANNER

STARTS, REQUESTS = 3, 20


def fetch(visitor, url):
    answer = visitor.get(url)
    answer.raise_for_status()
    return answer.text


def measure_pages(address, language, times):
    with requests.Session() as visitor:
        token = html.fromstring(fetch(visitor, address)).xpath("//input[@name='csrf_token']/@value")[0]
        visitor.post(f"{address}/demo/switch", {"csrf_token": token, "person": PLANNER, "language": language})
        inbox = html.fromstring(fetch(visitor, f"{address}/tasks"))
        assert inbox.get("lang") == language
        pages = {"task": inbox.xpath("//*[@data-row-link]/@href")[0], "help": "/help", "help-search": "/help?q=Excel"}
        for name, path in pages.items():
            for _ in range(REQUESTS):
                times[f"{name}-{language}"].take(partial(fetch, visitor, address + path))


def main():
    times = defaultdict(Times)
    for _ in range(STARTS):
        began = time.perf_counter()
        with running_demo() as address:
            times["start"].wall.append((time.perf_counter() - began) * 1000)
            for language in ("th", "en"):
                measure_pages(address, language, times)
    for name, taken in times.items():
        print(f"first-visit/{name}\t{taken.median:.0f} ms")


if __name__ == "__main__":
    main()
