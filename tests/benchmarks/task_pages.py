"""Measures the task pages and clicks of the statutory path in a browser.

It completes each task of Mae Hong Son's plan at a width of 360 px, and every body agrees. `start` is the distance from
the top to the first field or main action. `clicks` counts presses of links, buttons, summaries, checkboxes and radio
buttons, including those that open the task from the inbox. `fields` counts the boxes typed in and the lists selected
from, of which a date has three. Signing in, writing the plan, uploading files and answering opinions are not counted.

`tests/browser/processes/test_task_targets.py` enforces the layout targets.
"""

from __future__ import annotations

import logging
import statistics
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import Any

from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.pages.browser import one_address, running_chromium, served
from tests.support.pages.task_targets.clicks import Clicks
from tests.support.pages.task_targets.demo_run import demo_run, load_demo
from tests.support.pages.task_targets.pages import TaskPages
from tests.support.pages.task_targets.scripts import reach_draft, statutory_path
from tests.support.speedups.browser_page_pool import new_page

REQUESTS = 9
UNITS = {
    "start": "px",
    "height-1280": "px",
    "height-360": "px",
    "controls": "controls",
    "server": "ms",
    "clicks": "clicks",
    "fields": "fields",
}


def _server_time(pages: TaskPages, task: Any) -> int:
    """Return the median processor time for the page in ms; other load affects it less than elapsed time."""
    client = pages.run.app.test_client()
    times = []
    for cookie in pages.page.context.cookies():
        client.set_cookie(cookie["name"], cookie["value"])
    for _ in range(REQUESTS):
        began = time.thread_time()
        assert client.get(f"/tasks/{task.id}").status_code == HTTPStatus.OK
        times.append(time.thread_time() - began)
    return round(statistics.median(times) * 1000)


def _complete_in_browser(pages: TaskPages, figures: list[tuple[str, str, float]], task: Any, scene: Any) -> None:
    if scene is None:
        return
    click_counter = Clicks(pages, task)
    click_counter.open_from_inbox()
    page = pages.measure(task)
    milliseconds = _server_time(pages, task)
    click_counter.complete(scene.outcome, {**scene.variables, "comment": scene.comment})
    values = (
        page.start,
        page.desk_height,
        page.height,
        page.controls,
        milliseconds,
        click_counter.clicks,
        click_counter.fields,
    )
    step = task.element_id
    figures += [(step, name, value) for name, value in zip(UNITS, values, strict=True) if value]


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the figures of each task's page, then their totals. The demo runs on SQLite."""
    if run.store.name != "sqlite":
        return
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    figures: list[tuple[str, str, float]] = []
    with tempfile.TemporaryDirectory() as folder, running_chromium() as browser, one_address():
        load_demo(Path(folder))
        with demo_run(Path(folder)) as demo, served(demo.app) as base_url:
            reach_draft(demo)
            pages = TaskPages(demo, new_page(browser, "phone"), base_url)
            demo.visit = partial(_complete_in_browser, pages, figures)
            statutory_path(demo)
    totals: dict[str, float] = defaultdict(float)
    for step, name, value in figures:
        yield run.row(f"task-pages/{step}/{name}", value, unit=UNITS[name])
        totals[name] += value
    for name, unit in UNITS.items():
        if name != "start":
            yield run.row(f"task-pages/total/{name}", totals[name], unit=unit)
