"""The work that every engine does, and the checks that it was done."""

from __future__ import annotations

import math
import statistics
import time
from collections.abc import Callable, Sequence

import psycopg

from tests.benchmarks.peers.workers import Answer, BenchmarkFailed, Worker, run_in_processes

OFFICES = 50
PAGE_SIZE = 50
CLIENTS = 4
Figures = dict[str, float]

_CASES_BETWEEN_ANALYSES = 2_000
_LEVEL_PASSES = 3
_LEVEL_GAIN = 0.05


class Contender:
    """One engine with its database. Saanphaen has several worker processes, and a peer has one."""

    def __init__(self, name: str, database_url: str, workers: Sequence[Worker]) -> None:
        self.name = name
        self.warm_up: list[Figures] = []
        self.rounds: list[Figures] = []
        self._database_url = database_url
        self._workers = workers
        self._worker = workers[0]
        self._waiting_cases: list[str] = []
        self._completed_cases = 0

    def fill(self, task_count: int) -> None:
        """Start the cases whose first tasks stay open throughout. They fill the offices' inboxes evenly."""
        for first in range(0, task_count, _CASES_BETWEEN_ANALYSES):
            numbers = range(first, min(first + _CASES_BETWEEN_ANALYSES, task_count))
            # Two threads shorten the wait. An office's cases are far enough apart to keep their order.
            self._waiting_cases += [answer.result[0] for answer in self._start(numbers, threads=2)]
            self.analyse()

    def analyse(self) -> None:
        """Remove dead rows and update the planner's statistics, so that autovacuum does not do it during a turn."""
        self.execute("VACUUM ANALYZE")

    def execute(self, statement: str) -> None:
        with psycopg.connect(self._database_url, autocommit=True) as connection:
            connection.execute(statement)

    def latencies(self, case_count: int) -> Figures:
        """Let one client start cases, complete both of their tasks and list inboxes. Return milliseconds."""
        starts = self._start(range(case_count))
        completions: list[Answer] = []
        self._finish(starts, lambda operations: completions.extend(self._worker.run(operations)))
        answers = {"start": starts, "complete": completions, "inbox": self._list("inbox", case_count)}
        if self.name == "Saanphaen":
            answers["query"] = self._list("query", case_count)
        figures = {}
        for operation, timed in answers.items():
            times = sorted(answer.milliseconds for answer in timed)
            figures[f"{operation} median"] = statistics.median(times)
            figures[f"{operation} p95"] = times[math.ceil(0.95 * len(times)) - 1]
        return figures

    def throughputs(self, case_count: int) -> Figures:
        """Let several clients complete the tasks of different cases. Return completions per second."""
        clients = {"threads": lambda operations: self._worker.run(operations, CLIENTS)}
        if len(self._workers) > 1:
            clients["processes"] = lambda operations: run_in_processes(self._workers, operations)
        return {
            kind: 2 * case_count / self._finish(self._start(range(case_count), threads=2), run)
            for kind, run in clients.items()
        }

    def has_levelled_off(self) -> bool:
        """Return whether the last warm-up passes were hardly faster than those before them."""
        if len(self.warm_up) < 2 * _LEVEL_PASSES:
            return False
        return _gain(self.warm_up[:-_LEVEL_PASSES], self.warm_up[-_LEVEL_PASSES:]) < _LEVEL_GAIN

    def gain_after_warm_up(self) -> float:
        """Return the share by which the rounds were faster than the warm-up. A large one means that it was too short."""
        return _gain(self.warm_up, self.rounds)

    def check_counts(self) -> None:
        """Check that the engine has stored all the work. Saanphaen also verifies its audit log."""
        expected = [len(self._waiting_cases), 2 * self._completed_cases, self._completed_cases]
        counted = [int(count) for count in self._worker.run(["counts"])[0].result]
        if counted != expected:
            raise BenchmarkFailed(
                f"Expected {expected} open tasks, completed tasks and completed cases, but {self.name} has {counted}."
            )

    def _start(self, numbers: range, threads: int = 1) -> list[Answer]:
        operations = [f"start planners-{number % OFFICES} governor-{number % OFFICES}" for number in numbers]
        return self._worker.run(operations, threads)

    def _finish(self, starts: Sequence[Answer], run: Callable[[list[str]], object]) -> float:
        """Complete both tasks of the started cases with `run`, and return the seconds that it took."""
        seconds = 0.0
        for role in ("planners", "governor"):
            tasks = self._worker.run([f"task {start.result[0]}" for start in starts])
            operations = [f"complete {task.result[0]} {role}-{number % OFFICES}" for number, task in enumerate(tasks)]
            began = time.perf_counter()
            run(operations)
            seconds += time.perf_counter() - began
        self._completed_cases += len(starts)
        return seconds

    def _list(self, operation: str, count: int) -> list[Answer]:
        """List the offices' inboxes in turn, and check that each page has the office's oldest tasks in order."""
        offices = [number % OFFICES for number in range(count)]
        pages = self._worker.run([f"{operation} planners-{office} {PAGE_SIZE}" for office in offices])
        for office, page in zip(offices, pages, strict=True):
            if page.result != self._waiting_cases[office::OFFICES][:PAGE_SIZE]:
                raise BenchmarkFailed(f"Expected the oldest tasks of planners-{office}, but {self.name} listed others.")
        return pages


def _gain(earlier: Sequence[Figures], later: Sequence[Figures]) -> float:
    """Return the largest share by which an operation's best median has fallen, or 0 if none has."""
    shares = [
        1 - min(figures[key] for figures in later) / min(figures[key] for figures in earlier)
        for key in ("start median", "complete median", "inbox median")
    ]
    return max(0, *shares)
