"""Measures the ranked list of 500 projects and the national list of 2,200."""

from __future__ import annotations

import random
import time
from collections.abc import Iterator
from contextlib import closing
from typing import Any

from saanphaen.web.budget.action_plans.ranking.page import _PAGE_SIZE
from saanphaen.workflows.core.places.geography import clusters, provinces
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    time_request,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ranking import MILLION, add_projects, submit_cycle
from tests.support.web import token_of

PROJECTS = 500
NATIONAL = 2200
REQUESTS = 100
BRIEF = {"reason": "เกษตรกรในพื้นที่ขาดแคลนน้ำในฤดูแล้งติดต่อกันหลายปี " * 20}


def _time_moves(browser: Any, url: str, count: int) -> Iterator[float]:
    """Yield the time of each random move, sent as the page's script sends it."""
    rng = random.Random(1)
    order = [f"p{number}" for number in range(PROJECTS)]
    form = {"version": browser.get(f"{url}/version").json["version"], "csrf_token": token_of(browser.client)}
    for _ in range(count):
        old_index, new_index = rng.sample(range(PROJECTS), 2)
        order.insert(new_index, order.pop(old_index))
        form |= {"uid": order[new_index], "rank": new_index + 1}
        began = time.perf_counter()
        response = browser.client.post(f"{url}/move", data=form, headers={"Accept": "application/json"})
        yield (time.perf_counter() - began) * 1000
        page_start = new_index - new_index % _PAGE_SIZE
        assert [uid for uid, _total in response.json["rows"]] == order[page_start : page_start + _PAGE_SIZE]
        form["version"] = response.json["version"]


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of the ranking page, a move in it, and the national list."""
    requests = run.full_or_quick(REQUESTS, 3)
    with database_and_folder(run) as (database, folder), closing(ActionOffice(database, folder, serves="TH")) as office:
        amounts = {f"p{number}": MILLION // 2 + number for number in range(PROJECTS)}
        add_projects(office, amounts, activities=2, brief=BRIEF)
        units = [*provinces(), *clusters()]
        national = submit_cycle(
            office, {unit: len(range(index, NATIONAL, len(units))) for index, unit in enumerate(units)}
        )
        office.employ("nesdc", "nesdc@TH")
        with as_in_production(run, database):
            browser = office.browser("planner")
            url = f"/action-plans/{office.document_id}/ranking"
            times = [time_request(browser, url, "data-move") for _ in range(run.full_or_quick(20, 3))]
            yield from latency_rows(run, "ranking/page", times, first=times[0])
            times = list(_time_moves(browser, url, requests))
            yield from latency_rows(run, "ranking/move", times, first=times[0])
            browser = office.browser("nesdc")
            pages = (f"{national}?page={turn % 44 + 1}" for turn in range(requests))
            times = [time_request(browser, page, f'data-projects="{NATIONAL}"') for page in pages]
            yield from latency_rows(run, "ranking/national-list", times, first=times[0])
