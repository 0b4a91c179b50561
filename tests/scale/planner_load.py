"""Planners who find a task in the inbox, open it, claim it, see its form and complete it, without a pause."""

from __future__ import annotations

import re
import secrets
import threading
import time
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from http import HTTPStatus

from saanphaen.workflows.processes.contracts import shipped_process
from tests.scale.planning import STEPS
from tests.soak.harness.browser import Browser, HttpResponse, LineBroke

_ROW = re.compile(r'<a href="/tasks/(\d+)[^>]* data-task-link[^>]*>([^<]*)</a>')


@dataclass
class Tally:
    """The counts, response times and faults of a load test."""

    completions: int = 0
    seconds: float = 0.0
    times: list[float] = field(default_factory=list)  # of each completion's last request, in seconds
    page_times: list[float] = field(default_factory=list)  # of each task page
    machines: Counter[str] = field(default_factory=Counter)
    faults: list[str] = field(default_factory=list)

    @property
    def rate(self) -> float:
        """Completions a second."""
        return self.completions / self.seconds if self.seconds else 0.0

    def quantile(self, share: float, *, of_pages: bool = False) -> float:
        """Return a quantile of the last request's time, or of the task pages' time, in milliseconds."""
        ordered = sorted(self.page_times if of_pages else self.times) or [0.0]
        return 1000 * ordered[min(len(ordered) - 1, int(share * len(ordered)))]


class PlannerLoad:
    """Completes the planners' tasks in `people` threads. `wait` blocks until they finish."""

    def __init__(self, browsers: Sequence[Browser], people: int) -> None:
        self.tally = Tally()
        self._lock = threading.Lock()
        self._names = {step: shipped_process("provincial-plan").elements[step].name.split() for step in STEPS}
        self._pool = ThreadPoolExecutor(people)
        self._begun = time.perf_counter()
        self._working = [self._pool.submit(self._work, browser) for browser in browsers]

    def wait(self) -> Tally:
        """Wait until all tasks are done."""
        self._pool.shutdown()
        self.tally.seconds = time.perf_counter() - self._begun
        for planner in self._working:
            planner.result()
        return self.tally

    def _work(self, browser: Browser) -> None:
        try:
            for step in STEPS:
                self._complete_step(browser, step)
        except (LineBroke, LookupError) as error:
            with self._lock:
                self.tally.faults.append(str(error))
        browser.close()

    def _complete_step(self, browser: Browser, step: str) -> None:
        inbox = browser.get("/tasks")
        self._expect(inbox, HTTPStatus.OK)
        task = next((task for task, name in _ROW.findall(inbox.text) if name.split() == self._names[step]), None)
        if task is None:
            raise LookupError(f"{browser.person} has no task {step} in the inbox")
        self._open(browser, task)
        self._expect(browser.post(f"/tasks/{task}/claim"), HTTPStatus.SEE_OTHER)
        self._open(browser, task)
        begun = time.perf_counter()
        form = {**STEPS[step], "once": secrets.token_urlsafe(16)}
        done = self._expect(browser.post(f"/tasks/{task}/complete", form), HTTPStatus.SEE_OTHER)
        took = time.perf_counter() - begun
        with self._lock:
            self.tally.completions += done
            self.tally.times.append(took)

    def _open(self, browser: Browser, task: str) -> None:
        begun = time.perf_counter()
        self._expect(browser.get(f"/tasks/{task}"), HTTPStatus.OK)
        with self._lock:
            self.tally.page_times.append(time.perf_counter() - begun)

    def _expect(self, answer: HttpResponse, status: HTTPStatus) -> bool:
        lost = answer.status == HTTPStatus.SEE_OTHER and "/sign-in" in answer.location
        with self._lock:
            self.tally.machines[answer.headers.get("x-machine", "")] += 1
            if answer.status != status or lost:
                self.tally.faults.append(f"an answer {answer.status} {answer.location}: {answer.text[:200]}")
        return answer.status == status and not lost
