"""Runs a diagram in memory with a simulated clock and prepared results for its tasks and jobs.

play = Rehearsal("order.bpmn", answers={"approve": {"approved": True}}).start({"amount": 5})
play.visited, play.variables, play.state, play.waiting
play.complete("pay", {"paid": True}).send("delivered", "order-7").signal("closing").forward(days=3)
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Final, Self

from saanphaen.engine.callbacks import synchronous
from saanphaen.engine.config import EngineConfig
from saanphaen.engine.errors import NotFound
from saanphaen.engine.ports import BpmnError, Ports
from saanphaen.engine.process_engine import ProcessEngine
from saanphaen.engine.states import InstanceState, JobKind, JobState
from saanphaen.engine.views import Deployment, Instance, Job, Task

Variables = Mapping[str, object]
PreparedResult = Variables | BpmnError | Callable[[Variables], Variables]
"""The result of a task or job: variables, a function of the variables in scope, or (for jobs) a BPMN error."""

_DEFAULT_START_TIME: Final = dt.datetime(2026, 1, 5, 2, tzinfo=dt.UTC)
_WORKER: Final = "rehearsal"
_MAX_ANSWERS: Final = 10_000  # Per action. A diagram that needs more is assumed to loop forever.
_PAGE_SIZE: Final = 1_000


class _SimulatedClock:
    """A clock that advances only when `moment` is set."""

    def __init__(self, moment: dt.datetime) -> None:
        self.moment = moment

    def now(self) -> dt.datetime:
        return self.moment


class Rehearsal:
    """A test run of a diagram on a private engine with a simulated clock.

    Each action runs the process as far as it can go and returns the rehearsal, so calls can be chained.
    """

    def __init__(
        self,
        files: str | Path | Iterable[str | Path] | Mapping[str, bytes],
        *,
        answers: Mapping[str, PreparedResult] | None = None,
        automatic: bool = False,
        now: dt.datetime = _DEFAULT_START_TIME,
        ports: Ports | None = None,
        config: EngineConfig | None = None,
        beside: Iterable[Mapping[str, bytes]] = (),
        url: str = "sqlite://",
        engine_only: bool = True,
    ) -> None:
        """Open the private engine and deploy the files.

        Args:
            files: The files to deploy, in any form that `ProcessEngine.deploy` accepts.
            answers: Prepared results by element ID or job type. Each is a mapping of variables, a function from the
                current variables to such a mapping, or a `BpmnError`.
            automatic: Whether to complete tasks and jobs that have no prepared result, without variables.
            now: The initial time of the simulated clock.
            ports: Handlers and other extensions for the engine.
            config: The engine's settings.
            beside: The files of called processes, with dependencies first.
            url: The database URL. The default is an in-memory database.
            engine_only: False also creates the planning application's tables, for handlers that read them.

        Raises:
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
        """
        self._clock = _SimulatedClock(now)
        self._answers = {
            name: synchronous(f"answers[{name!r}]", answer) if callable(answer) else answer
            for name, answer in (answers or {}).items()
        }
        self._automatic = automatic
        self._instance: Instance | None = None
        # The rehearsal itself acts as the external worker, so the checks for missing workers are disabled.
        config = replace(config or EngineConfig(), unserved_after=None, lapsed_leases=None)
        self.engine: ProcessEngine = ProcessEngine.open(
            url, clock=self._clock, ports=ports, config=config, engine_only=engine_only
        )
        try:
            for called in beside:
                self.engine.deploy(called)
            self.deployment: Deployment = self.engine.deploy(files)
        except BaseException:
            self.engine.close()
            raise

    # -- actions -----------------------------------------------------------------------------------------------------

    def start(
        self, variables: Variables | None = None, *, process_id: str | None = None, business_key: str | None = None
    ) -> Self:
        """Start an instance of `process_id`, which defaults to the first process in the files."""
        first_process_id = self.deployment.definitions[0].key
        self._instance = self.engine.start(process_id or first_process_id, variables, business_key)
        return self._run_until_idle()

    def complete(self, element_id: str, variables: Variables | None = None) -> Self:
        """Complete the oldest open task or job at an element.

        Raises:
            NotFound: No task or job is waiting at the element.
        """
        for task in self.tasks:
            if task.element_id == element_id:
                self.engine.complete(task.id, variables)
                return self._run_until_idle()
        for job in self.jobs:
            if job.element_id == element_id:
                self._finish_job(job, variables or {})
                return self._run_until_idle()
        raise NotFound(f"Expected a task or job at {element_id!r}, but what waits is {self.waiting}.")

    def send(self, message: str, key: str = "", variables: Variables | None = None) -> Self:
        """Publish a message with a correlation key. The message can also start an instance."""
        self.engine.correlate(message, key, variables)
        return self._run_until_idle()

    def signal(self, name: str, variables: Variables | None = None) -> Self:
        """Broadcast a signal."""
        self.engine.broadcast(name, variables)
        return self._run_until_idle()

    def forward(self, **duration: float) -> Self:
        """Advance the clock by `timedelta` arguments, such as `days=3`, and then run the work that is due."""
        self._clock.moment += dt.timedelta(**duration)
        return self._run_until_idle()

    def until(self, moment: dt.datetime) -> Self:
        """Advance the clock to `moment`, stopping at each due time on the way so that no timer fires late."""
        while (due := self.engine.earliest_due()) is not None and self.now < due < moment:
            self._clock.moment = due
            self._run_until_idle()
        self._clock.moment = max(self.now, moment)
        return self._run_until_idle()

    def close(self) -> None:
        """Close the private engine, which discards an in-memory database."""
        self.engine.close()

    # -- results -----------------------------------------------------------------------------------------------------

    @property
    def now(self) -> dt.datetime:
        """The current time of the simulated clock."""
        return self._clock.now()

    @property
    def run(self) -> Instance:
        """The instance created by `start`, or else one that a message or timer started.

        Raises:
            NotFound: No instance has started yet.
        """
        if self._instance is None:
            self._instance = next(iter(self.engine.instances(limit=1)), None)
        if self._instance is None:
            raise NotFound("Expected an instance, but none has started.")
        return self.engine.instance(self._instance.id)

    @property
    def state(self) -> InstanceState:
        """The state of the instance, such as `active` or `completed`."""
        return self.run.state

    @property
    def visited(self) -> list[str]:
        """The IDs of the elements that the instance has entered, in order."""
        element_ids: list[str] = []
        after = 0
        while entries := self.engine.history(self.run.id, limit=_PAGE_SIZE, after=after):
            element_ids += [str(entry.element_id) for entry in entries if entry.kind == "element_entered"]
            after = entries[-1].seq
        return element_ids

    @property
    def variables(self) -> Variables:
        """The process-level variables of the instance."""
        return self.engine.variables(self.run.id)

    @property
    def tasks(self) -> list[Task]:
        """The open user tasks, including those of called processes."""
        return self.engine.tasks(limit=_PAGE_SIZE)

    @property
    def jobs(self) -> list[Job]:
        """The external jobs that are waiting or leased."""
        with self.engine.reading() as read:
            external_jobs = read.jobs.find(kind=JobKind.EXTERNAL, limit=_PAGE_SIZE)
        return [job for job in external_jobs if job.state in (JobState.WAITING, JobState.LOCKED)]

    @property
    def waiting(self) -> list[str]:
        """The IDs of the elements at which the instance is waiting."""
        return [token.element_id for token in self.engine.tokens(self.run.id)]

    # -- answers ----------------------------------------------------------------------------------------------------

    def _run_until_idle(self) -> Self:
        """Run due work and apply prepared results until nothing more can be done."""
        for _ in range(_MAX_ANSWERS):
            self.engine.run_due()
            if not self._apply_next_answer():
                return self
        raise RecursionError(f"Expected an end, but {_MAX_ANSWERS} answers were not enough.")

    def _apply_next_answer(self) -> bool:
        """Complete one task or job that has a prepared result. Return whether there was one."""
        for task in self.tasks:
            answer = self._find_answer(task.element_id)
            if answer is not None:
                # Task lists omit the variables.
                variables = self.engine.task(task.id).variables if callable(answer) else {}
                self.engine.complete(task.id, _resolve_answer(answer, variables))
                return True
        for job in self.jobs:
            answer = self._find_answer(job.element_id or "", job.type or "")
            if answer is not None:
                self._finish_job(job, answer)
                return True
        return False

    def _find_answer(self, *names: str) -> PreparedResult | None:
        answer = next((self._answers[name] for name in names if name in self._answers), None)
        return {} if answer is None and self._automatic else answer

    def _finish_job(self, job: Job, answer: PreparedResult) -> None:
        """Lease the waiting jobs of this job's type, and then submit this job's result."""
        self.engine.fetch_jobs(job.type or "", worker=_WORKER, limit=_PAGE_SIZE)
        if isinstance(answer, BpmnError):
            self.engine.throw_error(job.id, answer.code, answer.message, answer.variables, worker=_WORKER)
        else:
            self.engine.finish_job(job.id, _resolve_answer(answer, job.variables), worker=_WORKER)


def _resolve_answer(answer: PreparedResult, variables: Variables) -> Variables:
    if isinstance(answer, BpmnError):
        raise answer  # A user task cannot end with a BPMN error.
    return answer(variables) if callable(answer) else answer
