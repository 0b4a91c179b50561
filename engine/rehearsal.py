"""A diagram tried out: in memory, on a clock of its own, with answers given beforehand to what would wait.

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

from engine.config import EngineConfig
from engine.errors import NotFound
from engine.ports import BpmnError, Ports
from engine.process_engine import ProcessEngine
from engine.states import InstanceState, JobKind, JobState
from engine.views import Deployment, Instance, Job, Task

Variables = Mapping[str, object]
Answer = Variables | BpmnError | Callable[[Variables], Variables]
"""What completes a task or a job: variables, a function of those that it sees, or a business error (jobs)."""

_BEGIN: Final = dt.datetime(2026, 1, 5, 2, tzinfo=dt.UTC)
_WORKER: Final = "rehearsal"
_MOST_ANSWERS: Final = 10_000  # to one act: then the diagram asks without end
_PAGE: Final = 1_000


class _Clock:
    """Stands still until it is moved."""

    def __init__(self, moment: dt.datetime) -> None:
        self.moment = moment

    def now(self) -> dt.datetime:
        return self.moment


class Rehearsal:
    """A test run of a diagram on a private engine with a simulated clock.

    Each action runs the process as far as it can go and returns the rehearsal, so calls can be chained.
    """

    _engine_class = ProcessEngine

    def __init__(
        self,
        files: str | Path | Iterable[str | Path] | Mapping[str, bytes],
        *,
        answers: Mapping[str, Answer] | None = None,
        automatic: bool = False,
        now: dt.datetime = _BEGIN,
        ports: Ports | None = None,
        config: EngineConfig | None = None,
        beside: Iterable[Mapping[str, bytes]] = (),
        url: str = "sqlite://",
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

        Raises:
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
        """
        self._clock = _Clock(now)
        self._answers = dict(answers or {})
        self._automatic = automatic
        self._run: Instance | None = None
        config = replace(
            config or EngineConfig(), unserved_after=None, lapsed_leases=None
        )  # who rehearses is the worker
        self.engine = self._engine_class.open(url, clock=self._clock, ports=ports, config=config)
        try:
            for called in beside:
                self.engine.deploy(called)
            self.deployment: Deployment = self.engine.deploy(files)
        except BaseException:
            self.engine.close()
            raise

    # -- acts -------------------------------------------------------------------------------------------------------

    def start(
        self, variables: Variables | None = None, *, process_id: str | None = None, business_key: str | None = None
    ) -> Self:
        """Start an instance of `process_id`, which defaults to the first process in the files."""
        first = self.deployment.definitions[0].key
        self._run = self.engine.start(process_id or first, variables, business_key)
        return self._go_on()

    def complete(self, element_id: str, variables: Variables | None = None) -> Self:
        """Complete the oldest open task or job at an element.

        Raises:
            NotFound: No task or job is waiting at the element.
        """
        for task in self.tasks:
            if task.element_id == element_id:
                self.engine.complete(task.id, variables)
                return self._go_on()
        for job in self.jobs:
            if job.element_id == element_id:
                self._finish(job, variables or {})
                return self._go_on()
        raise NotFound(f"Expected a task or job at {element_id!r}, but what waits is {self.waiting}.")

    def send(self, message: str, key: str = "", variables: Variables | None = None) -> Self:
        """Publish a message with a correlation key. The message can also start an instance."""
        self.engine.correlate(message, key, variables)
        return self._go_on()

    def signal(self, name: str, variables: Variables | None = None) -> Self:
        """Broadcast a signal."""
        self.engine.broadcast(name, variables)
        return self._go_on()

    def forward(self, **duration: float) -> Self:
        """Advance the clock by `timedelta` arguments, such as `days=3`, and then run the work that is due."""
        self._clock.moment += dt.timedelta(**duration)
        return self._go_on()

    def until(self, moment: dt.datetime) -> Self:
        """Advance the clock to `moment`, stopping at each due time on the way so that no timer fires late."""
        while (due := self.engine.earliest_due()) is not None and self.now < due < moment:
            self._clock.moment = due
            self._go_on()
        self._clock.moment = max(self.now, moment)
        return self._go_on()

    def close(self) -> None:
        """Close the private engine, which discards an in-memory database."""
        self.engine.close()

    # -- what has come of it ----------------------------------------------------------------------------------------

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
        if self._run is None:
            self._run = next(iter(self.engine.instances(limit=1)), None)
        if self._run is None:
            raise NotFound("Expected a run, but none has begun.")
        return self.engine.instance(self._run.id)

    @property
    def state(self) -> InstanceState:
        """The state of the instance, such as `active` or `completed`."""
        return self.run.state

    @property
    def visited(self) -> list[str]:
        """The IDs of the elements that the instance has entered, in order."""
        found: list[str] = []
        after = 0
        while lines := self.engine.history(self.run.id, limit=_PAGE, after=after):
            found += [str(line.element_id) for line in lines if line.kind == "element_entered"]
            after = lines[-1].seq
        return found

    @property
    def variables(self) -> Variables:
        """The process-level variables of the instance."""
        return self.engine.variables(self.run.id)

    @property
    def tasks(self) -> list[Task]:
        """The open user tasks, including those of called processes."""
        return self.engine.tasks(limit=_PAGE)

    @property
    def jobs(self) -> list[Job]:
        """The external jobs that are waiting or leased."""
        with self.engine.reading() as read:
            found = read.jobs.find(kind=JobKind.EXTERNAL, limit=_PAGE)
        return [job for job in found if job.state in (JobState.WAITING, JobState.LOCKED)]

    @property
    def waiting(self) -> list[str]:
        """The IDs of the elements at which the instance is waiting."""
        return [token.element_id for token in self.engine.tokens(self.run.id)]

    # -- answers ----------------------------------------------------------------------------------------------------

    def _go_on(self) -> Self:
        """Do what is due and answer what can be, until nothing is left."""
        for _ in range(_MOST_ANSWERS):
            self.engine.run_due()
            if not self._answer_one():
                return self
        raise RecursionError(f"Expected an end, but {_MOST_ANSWERS} answers were not enough.")

    def _answer_one(self) -> bool:
        for task in self.tasks:
            answer = self._answer_to(task.element_id)
            if answer is not None:
                seen = self.engine.task(task.id).variables if callable(answer) else {}  # lists leave them out
                self.engine.complete(task.id, _worked_out(answer, seen))
                return True
        for job in self.jobs:
            answer = self._answer_to(job.element_id or "", job.type or "")
            if answer is not None:
                self._finish(job, answer)
                return True
        return False

    def _answer_to(self, *names: str) -> Answer | None:
        found = next((self._answers[name] for name in names if name in self._answers), None)
        return {} if found is None and self._automatic else found

    def _finish(self, job: Job, answer: Answer) -> None:
        """Lease the work of its type, the job among it, then hand in its result."""
        self.engine.fetch_jobs(job.type or "", worker=_WORKER, limit=_PAGE)
        if isinstance(answer, BpmnError):
            self.engine.throw_error(job.id, answer.code, answer.message, answer.variables, worker=_WORKER)
        else:
            self.engine.finish_job(job.id, _worked_out(answer, job.variables), worker=_WORKER)


def _worked_out(answer: Answer, variables: Variables) -> Variables:
    if isinstance(answer, BpmnError):
        raise answer  # people complete a task or leave it
    return answer(variables) if callable(answer) else answer
