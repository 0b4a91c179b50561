"""Measures the project grid: opening it, saving a column and cutting every budget.

The plan has 500 projects and 1,500 activities.

Requests go over HTTP to one process, as `saanphaen serve` runs it. Each round undoes its cut.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from http import HTTPStatus

import lxml.html

from saanphaen.workflows.install import open_engine
from tests.benchmarks.application.inbox import signed_in
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import HttpResponse, NotServed
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.content_office import ContentOffice
from tests.benchmarks.workloads.country import ROLES


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Use the grid's forms as a planner does."""
    times: defaultdict[str, Timings] = defaultdict(Timings)
    with run.database() as url:
        with closing(open_engine(url)) as engine:
            office = ContentOffice(engine)
            plan_objects = content_plans.objects(run.full_or_quick(500, 3), chapters=run.full_or_quick(60, 1))
            plan = f"/plans/{office.create_plan(plan_objects)}"
        run_maintenance(url)
        with signed_in(run, url, {"planner": office.people[ROLES["planner"]][0]}) as (browsers, _clock), run.profiled():
            browser = browsers["planner"]

            def timed_request(
                name: str, path: str, form: dict[str, str] | None, status: int = HTTPStatus.SEE_OTHER
            ) -> str:
                responses: list[HttpResponse] = []
                times[name].time_call(lambda: responses.append(browser.post(path, form) if form else browser.get(path)))
                if responses[0].status != status:
                    raise NotServed(f"Expected the status {status} of {path}, but it was {responses[0].status}.")
                return responses[0].text

            browser.get(f"{plan}/projects")  # compiles the templates
            for turn in range(run.full_or_quick(20, 1)):
                cells = _form_fields(
                    timed_request("", f"{plan}/projects?sort=-total", None, HTTPStatus.OK), "//*[@data-project-grid]"
                )
                column = [
                    field_name
                    for field_name in cells
                    if field_name.startswith("cell:") and field_name.endswith(f":{content_plans.FRAME.last_year}")
                ]
                timed_request("/save", f"{plan}/project-cells", cells | dict.fromkeys(column, f"{1_000_001 + turn:,}"))
                page = timed_request(
                    "/preview", f"{plan}/project-changes", {"change": "cut", "percent": "10"}, HTTPStatus.OK
                )
                timed_request("/cut", f"{plan}/project-changes", _form_fields(page, "//form[input/@name='token']"))
                changes = f"{plan}/content/changes"
                timed_request(
                    "/undo", changes, _form_fields(browser.get(changes).text, "//form[.//input/@name='first']")
                )
    for name, timings in times.items():
        yield run.row(f"project-grid{name}", timings.p95)


def _form_fields(page: str, form_xpath: str) -> dict[str, str]:
    values = lxml.html.fromstring(page).xpath(form_xpath)[0].form_values()
    return {name: value for name, value in values if name != "csrf_token"}
