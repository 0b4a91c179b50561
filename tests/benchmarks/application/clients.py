"""Simulates concurrent users who complete tasks, and measures response times and the server's CPU time."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from http import HTTPStatus
from statistics import fmean

from tests.benchmarks.engine.completion import COMMENT
from tests.benchmarks.served import Browser, NotServed, RunningServer
from tests.benchmarks.timing import percentile


@dataclass(slots=True)
class Client:
    """A signed-in user and the tasks that they still have to complete."""

    browser: Browser
    tasks: list[str]


@dataclass(slots=True)
class MeasuredApplication:
    """One application under measurement.

    Each function in `steps` returns the clients with their tasks for one process step. It is called only after the
    previous step is done, because its tasks do not exist before then.
    """

    server: RunningServer
    steps: Sequence[Callable[[], list[Client]]]
    seconds: float = 0
    response_times: list[float] = field(default_factory=list)  # response times in ms
    cpu: float = 0  # the server's CPU time in ms

    @property
    def rate(self) -> float:
        """The number of completions per second."""
        return len(self.response_times) / self.seconds

    @property
    def p95(self) -> float:
        """The 95th percentile of the response times, in milliseconds."""
        return percentile(self.response_times, 0.95)

    @property
    def cpu_per_completion(self) -> float:
        """Milliseconds of the server's processor time for a completion."""
        return self.cpu / len(self.response_times)

    @property
    def mean(self) -> float:
        """The mean response time in milliseconds."""
        return fmean(self.response_times)

    def work(self, clients: Sequence[Client], count: int, *, is_measured: bool = True) -> None:
        """Have all clients concurrently complete `count` tasks each. Without `is_measured`, this is a warm-up."""
        with ThreadPoolExecutor(len(clients)) as pool:
            started = time.perf_counter()
            cpu_before = self.server.cpu()
            futures = [pool.submit(_complete, client, count) for client in clients]
            durations = [duration for future in futures for duration in future.result()]
            seconds = time.perf_counter() - started
            cpu = self.server.cpu() - cpu_before
        if is_measured:
            self.seconds += seconds
            self.cpu += cpu / 1e6
            self.response_times += durations


def take_turns(sides: Sequence[MeasuredApplication], *, tasks_per_turn: int, warm_up: int) -> None:
    """Complete all steps of all applications, alternating after every `tasks_per_turn` tasks per client."""
    for step in range(len(sides[0].steps)):
        working = [(side, side.steps[step]()) for side in sides]
        for side, clients in working:
            side.work(clients, warm_up, is_measured=False)
        while any(client.tasks for _side, clients in working for client in clients):
            for side, clients in working:
                side.work(clients, tasks_per_turn)


def _complete(client: Client, count: int) -> list[float]:
    """Complete up to `count` tasks, and return each response time in milliseconds."""
    durations: list[float] = []
    for _ in range(min(count, len(client.tasks))):
        task = client.tasks.pop()
        started = time.perf_counter_ns()
        complete(client.browser, task)
        durations.append((time.perf_counter_ns() - started) / 1e6)
    return durations


def complete(browser: Browser, task: str) -> None:
    """Send a task's form as its page does.

    The cookies are restored afterwards. No page is loaded to show the flash message, so messages would otherwise
    accumulate in the session.

    Raises:
        NotServed: The server did not accept the form.
    """
    cookies = dict(browser.cookies)
    # Form inputs have the prefix "v:", and "once" is the idempotency key.
    response = browser.post(f"/tasks/{task}/complete", {"v:comment": COMMENT, "v:approved": "1", "once": task})
    browser.cookies = cookies
    if response.status != HTTPStatus.SEE_OTHER:
        raise NotServed(f"Expected task {task} to be completed, but the answer was {response.status}.")
