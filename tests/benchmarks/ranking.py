"""Measures the ranked list and the national list: `python -m tests.benchmarks.ranking [sqlite] [postgresql]`."""

from __future__ import annotations

import math
import random
import statistics
import sys
import time
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.support.action_plans import ActionOffice
from tests.support.ranking import MILLION, add_projects, submit_cycle
from tests.support.web import token_of
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows.organization.geography import clusters, provinces

PROJECTS, NATIONAL, REQUESTS = 500, 2200, 100
BRIEF = {"reason": "เกษตรกรในพื้นที่ขาดแคลนน้ำในฤดูแล้งติดต่อกันหลายปี " * 20}


def report(name, times, target=None):
    p95 = sorted(times)[math.ceil(0.95 * len(times)) - 1]
    verdict = f" (target {target} ms: {'met' if p95 <= target else 'MISSED'})" if target else ""
    figures = f"first request {times[0]:.0f} ms, median {statistics.median(times):.0f} ms, p95 {p95:.0f} ms"
    print(f"ranking/{name}: {figures}{verdict}", flush=True)


def moves(browser, url):
    """Yield the time of each random move, sent as the page's script sends it."""
    chance, order = random.Random(1), [f"p{number}" for number in range(PROJECTS)]
    form = {"version": browser.get(f"{url}/version").json["version"], "csrf_token": token_of(browser.client)}
    for _ in range(REQUESTS):
        old, new = chance.sample(range(PROJECTS), 2)
        order.insert(new, order.pop(old))
        form |= {"uid": order[new], "rank": new + 1}
        began = time.perf_counter()
        answer = browser.client.post(f"{url}/move", data=form, headers={"Accept": "application/json"})
        yield (time.perf_counter() - began) * 1000
        assert [uid for uid, _total in answer.json["rows"]] == order
        form["version"] = answer.json["version"]


def measure(database, folder):
    with closing(ActionOffice(database, folder, serves="TH")) as office:
        amounts = {f"p{number}": MILLION // 2 + number for number in range(PROJECTS)}
        add_projects(office, amounts, activities=2, brief=BRIEF)
        units = [*provinces(), *clusters()]
        national = submit_cycle(office, {unit: len(range(at, NATIONAL, len(units))) for at, unit in enumerate(units)})
        office.employ("nesdc", "nesdc@TH")
        settle(database)
        tune_collector()
        browser, url = office.browser("planner"), f"/action-plans/{office.document_id}/ranking"
        report("page", [milliseconds(browser, url, "data-move", cold=False) for _ in range(20)])
        report("move", list(moves(browser, url)), 100)
        browser, expected = office.browser("nesdc"), f'data-projects="{NATIONAL}"'
        pages = (f"{national}?page={turn % 44 + 1}" for turn in range(REQUESTS))
        report("national-list", [milliseconds(browser, page, expected, cold=False) for page in pages], 300)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
