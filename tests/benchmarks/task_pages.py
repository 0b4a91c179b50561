"""Measures the task pages and clicks of the statutory path: `python -m tests.benchmarks.task_pages`."""

from __future__ import annotations

import logging
import statistics
import tempfile
import time
from functools import partial
from pathlib import Path

import structlog
from playwright.sync_api import sync_playwright

from tests.support.browser import launch, one_address, served
from tests.support.task_targets.clicks import Clicks
from tests.support.task_targets.demo_run import demo_run, load_demo
from tests.support.task_targets.pages import TaskPages
from tests.support.task_targets.scripts import reach_draft, statutory_path
from tests.support.warm_pages import new_page

REQUESTS = 9
COLUMNS = ("Task", "Start at 1280", "Height at 1280", "Height at 360", "Controls", "Server ms", "Clicks", "Fields")


def server_time(pages, task):
    """Return the median processor time for the page in ms; other load affects it less than elapsed time."""
    client, times = pages.run.app.test_client(), []
    for cookie in pages.page.context.cookies():
        client.set_cookie(cookie["name"], cookie["value"])
    for _ in range(REQUESTS):
        began = time.thread_time()
        assert client.get(f"/tasks/{task.id}").status_code == 200
        times.append(time.thread_time() - began)
    return round(statistics.median(times) * 1000)


def print_row(*cells):
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def complete_in_browser(pages, rows, task, scene):
    if scene is None:
        return
    counted = Clicks(pages, task)
    counted.open_from_inbox()
    page, milliseconds = pages.measure(task), server_time(pages, task)
    counted.complete(scene.outcome, {**scene.variables, "comment": scene.comment})
    rows.append((page.desk_height, page.height, page.controls, milliseconds, counted.clicks, counted.fields))
    print_row(f"`{task.element_id}`", page.start or "none", *rows[-1])


def main():
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    rows = []
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as playwright, one_address():
        load_demo(Path(folder))
        with demo_run(Path(folder)) as run, served(run.app) as address:
            reach_draft(run)
            pages = TaskPages(run, new_page(launch(playwright), "phone"), address)
            run.visit = partial(complete_in_browser, pages, rows)
            print_row(*COLUMNS)
            print_row(*["---"] * len(COLUMNS))
            statutory_path(run)
    print_row("Total", "", *map(sum, zip(*rows, strict=True)))


if __name__ == "__main__":
    main()
