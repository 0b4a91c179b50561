"""Times the planner's and governor's tasks on a large plan.

Each plan goes from its draft to its submission through the pages' own forms. Every task is opened and completed once,
and the draft is opened again after an edit. The first plan warms up the process and is reported separately.

Only the draft task parses and checks the whole plan here, because later tasks find it in the cache. On a server, any
task can be the first to read a plan in its process. The database's statistics are updated before each plan, which also
discards PostgreSQL's cached query plans.
"""

from __future__ import annotations

import io
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from typing import Any
from unittest.mock import patch

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.documents import print_data
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.simulation.replay.player import sample_pdf
from saanphaen.workflows.simulation.replay.scenes import FILES_WITHOUT_FORMS
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.support.pages.form_users import FormUsers
from tests.support.product import Product

PROJECTS = 150
PLANS = 20


class TimedTasks:
    """Completes tasks through their pages, and keeps the server's time for each request in `times`."""

    def __init__(self, product: Product) -> None:
        self.product = product
        self.times: dict[tuple[str, str], list[float]] = defaultdict(list)
        self.printing_seconds = 0.0
        self._form_users = FormUsers(product, with_details=False)
        self._requests: list[tuple[str, float]] = []
        self._serve = product.app.wsgi_app
        product.app.wsgi_app = self._timed

    def _timed(self, environ: dict[str, Any], start_response: object) -> object:
        began = time.perf_counter()
        response = self._serve(environ, start_response)
        self._requests.append((environ["PATH_INFO"], (time.perf_counter() - began) * 1000))
        return response

    def do(self, key: str, element: str, outcome: str = "", **answers: object) -> None:
        """Open a task and complete it. A submission that returns a confirmation page is timed as "check"."""
        self._print()
        url = f"/tasks/{self._form_users.find(key, element).id}"
        self._form_users.do(key, element, outcome, **answers)
        *checks, completion = self._times_of(f"{url}/complete")
        self.times[element, "open"].append(self._times_of(url)[0])  # the previous task may have led here
        for check in checks:
            self.times[element, "check"].append(check)
        self.times[element, "complete"].append(completion)

    def edit_draft(self, key: str) -> None:
        """Open the draft task, rename a project and return to the task."""
        url = f"/tasks/{self._form_users.find(key, 'draft').id}"
        self._form_users.take(key, "draft")
        with self.product.engine.unit_of_work() as uow, edit_working_copy(uow, key) as copy:
            project = copy.content().every(Project)[0]
            copy.change(project.uid, replace(project.body, name=f"{project.body.name} ระยะที่ 2"))
        self._form_users.take(key, "draft")
        self.times["draft", "open-after-edit"].append(self._times_of(url)[-1])

    def _print(self) -> None:
        """Print the first plan's forms, for which its decisions must wait. Later plans get a placeholder."""
        renderer = FormRenderer(self.product.engine, site="")
        began = time.perf_counter()
        if self.printing_seconds:
            with patch.object(print_data, "render_forms", lambda *_args: b"paper"):
                renderer.print_due()
        elif renderer.print_due():
            self.printing_seconds = time.perf_counter() - began

    def _times_of(self, url: str) -> list[float]:
        return [milliseconds for path, milliseconds in self._requests if path == url]


def drafted_plan(product: Product, year: int, projects: int) -> str:
    """Open a cycle, and return the key of a plan whose draft is ready to be submitted."""
    key = f"{product.open_cycle([content_plans.UNIT], fiscal_year=year, first_year=2571)}/{content_plans.UNIT}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(key, "close_collection", {"comment": "ปิดรับตามกำหนด"})
    product.act(key, "analysis", {"summary": "วิเคราะห์"})
    product.act(key, "survey", {"respondents": 10, "summary": "สำรวจ"})
    with product.engine.unit_of_work() as uow:
        with edit_working_copy(uow, key) as copy:
            for content_object in content_plans.objects(projects, seed=year):
                copy.add(content_object)
        for role in FILES_WITHOUT_FORMS:
            stored = product.app.extensions[EXTENSION].files.put(io.BytesIO(sample_pdf(f"{key} {role}")))
            attach_file(uow, key, stored, name=f"{role}.pdf", role=role)
    return key


def _submit(tasks: TimedTasks, key: str) -> None:
    product = tasks.product
    tasks.edit_draft(key)
    tasks.do(key, "draft")
    tasks.do(key, "plan_meeting", meeting_date=product.day(28), place="หอประชุมศาลากลาง", channel="onsite")
    tasks.do(key, "sign_invitation", "sign")
    product.act(key, "hold_meeting", {"held_on": product.day(), "attendance": [], "opinions": [], "summary": "สรุป"})
    tasks.do(key, "committee_resolution", "approve", meeting_no="1/2569", meeting_date=product.day())
    tasks.do(key, "sign_submission", "sign")


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the worker's time to print the forms, then the times of each task's requests."""
    with database_and_folder(run) as (database, folder), closing(Product(database, folder)) as product:
        tasks = TimedTasks(product)
        with as_in_production(run, database):
            for year in range(2571, 2572 + run.full_or_quick(PLANS, 1)):
                key = drafted_plan(product, year, run.full_or_quick(PROJECTS, 5))
                run_maintenance(database)
                _submit(tasks, key)
    yield run.row("plan-tasks/print", tasks.printing_seconds, unit="s")
    for (element, request), (first, *times) in tasks.times.items():
        yield from latency_rows(run, f"plan-tasks/{element}/{request}", times, first=first)
