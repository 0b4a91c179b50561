"""Executes a test run, in which one user tries out a draft of a process and plays all of its roles.

A move is one action of that user, such as completing a task or advancing the clock, and a script is the list of moves
so far. The script runs on a `Rehearsal`, which is the real engine with a temporary store and a simulated clock. Stubs
replace the service tasks.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import (
    AdHocChoice,
    Awaited,
    ElementKind,
    EngineError,
    ExpressionError,
    Incident,
    Instance,
    InstanceState,
    JobKind,
    Ports,
    Process,
    Rehearsal,
    Task,
    UnitOfWork,
    walk_from,
)
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.install import config
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP
from saanphaen.workflows.plans.handover.ranked_list_sealing import NOT_APPROVED
from saanphaen.workflows.processes.definitions import messages
from saanphaen.workflows.processes.optional_variables import optional_variables
from saanphaen.workflows.simulation.test_runs.criteria import table_results
from saanphaen.workflows.simulation.test_runs.environment import DraftEnvironment
from saanphaen.workflows.simulation.test_runs.script import (
    AdvanceClock,
    AdvanceToLastDay,
    MessageMove,
    Move,
    OptionalStepMove,
    Script,
    TaskAnswer,
)
from saanphaen.workflows.simulation.test_runs.stubs import StepNotice, StubHandlers

MAX_MOVES: Final = 200
MAX_SIMULATED_TIME: Final = dt.timedelta(days=10 * 366)
"""How far the simulated clock can advance from the start of a test run."""
TIMEOUT_SECONDS: Final = 20.0
"""The real time that playing a script may take. It is short, because a user is waiting for the page."""
MAX_SHOWN: Final = 100
# These low limits detect an endless loop quickly, and report a failed job at once instead of retrying it.
_CONFIG: Final = dataclasses.replace(
    config(), steps_without_wait=2_000, max_items=200, max_call_depth=10, job_retries=1
)


class EventRecorder:
    """An engine listener that records a test run's events. An event that is delivered twice counts once."""

    def __init__(self) -> None:
        self.tasks: dict[str, engine.events.TaskCreated] = {}
        self.ended: dict[str, dt.datetime] = {}
        """The time at which each task was completed or cancelled, by task ID."""
        self.messages: dict[int, engine.events.MessagePublished] = {}
        self.instance_id = ""
        """The ID of the first top-level instance. It is empty until an instance starts."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG002
        """Record one event."""
        if isinstance(event, engine.events.TaskCreated):
            self.tasks[event.task_id] = event
        elif isinstance(event, engine.events.TaskCompleted | engine.events.TaskCancelled):
            self.ended[event.task_id] = event.at
        elif isinstance(event, engine.events.MessagePublished):
            self.messages[event.message_id] = event
        elif isinstance(event, engine.events.InstanceStarted) and event.parent_id is None:
            self.instance_id = self.instance_id or event.instance_id


class RefusalReason(StrEnum):
    """The reasons why a move cannot be applied."""

    NO_TASK = "no_task"  # the task is not open
    NO_RECEIVER = "no_receiver"  # nothing is waiting for this message
    PAST = "past"  # the clock cannot go backwards
    # the clock would exceed `MAX_SIMULATED_TIME`
    TOO_FAR = "too_far"
    # the script already has `MAX_MOVES` moves
    TOO_MANY = "too_many"
    TOO_LONG = "too_long"  # the test run exceeded its timeout
    NO_CHOICE = "no_choice"  # this optional step cannot be started
    REFUSED = "refused"  # the engine rejected the command
    CRITERIA = "criteria"  # the draft's tables block the sample project
    OWN_ANSWER = "own_answer"  # no sample answer fits, so the user must answer


class MoveRefused(Exception):
    """Expected a move that is possible in the instance's current state, but this one is not."""

    def __init__(self, why: RefusalReason, code: str = "") -> None:
        self.why = why
        self.code = code  # the engine's error code, if the engine rejected the move
        super().__init__(f"Expected a move that is possible in the current state, but: {why}.")


@dataclass(frozen=True, slots=True)
class AppliedMove:
    """A move that was applied, with its time and the name of its step."""

    at: dt.datetime
    move: Move
    step: str


class DraftTestRun:
    """A test run in progress. Its state exists only in a temporary store, until `close` is called."""

    def __init__(self, environment: DraftEnvironment, script: Script, *, seconds: float = TIMEOUT_SECONDS) -> None:
        """Play a script from its start until it ends or a move is refused.

        Raises:
            DeploymentRejected: The files fail the deployment check.
        """
        self._timeout_at = time.monotonic() + seconds
        self._latest_moment = script.begins + MAX_SIMULATED_TIME
        self._recorder = EventRecorder()
        self.applied_moves: list[AppliedMove] = []
        self.refused: MoveRefused | None = None
        """The refusal that stopped the script before its end, if any."""
        self.table_results = list(table_results(environment.process_id, environment.files, script.variables))
        """The results of the tables that the application itself would evaluate."""
        self._stubs = StubHandlers(script.answers)
        ports = Ports(
            calendar=environment.due_dates,
            working_days=environment.working_days,
            handlers=self._stubs.table(),
            messages=messages(),
            optional_variables=optional_variables,
            listeners=(self._recorder,),
        )
        self._rehearsal = Rehearsal(
            environment.files,
            now=script.begins,
            ports=ports,
            config=_CONFIG,
            beside=environment.called,
            engine_only=False,
        )
        try:
            self._start(environment.process_id, script.variables)
            self._play_moves(script.moves)
        except MoveRefused as refused:
            self.refused = refused
        except BaseException:
            self.close()
            raise

    # -- Actions --

    def do(self, move: Move) -> None:
        """Apply one move, and run all automatic work that follows.

        Raises:
            MoveRefused: The move cannot be applied.
        """
        if len(self.applied_moves) >= MAX_MOVES:
            raise MoveRefused(RefusalReason.TOO_MANY)
        at = self.now
        try:
            step = self._apply_move(move)
            self._complete_external_jobs()
        except EngineError as error:
            raise MoveRefused(RefusalReason.REFUSED, error.code) from error
        self.applied_moves.append(AppliedMove(at, move, step))

    def close(self) -> None:
        """Discard the test run and its temporary store."""
        self._rehearsal.close()

    # -- Current state --

    @property
    def now(self) -> dt.datetime:
        """The current simulated time."""
        return self._rehearsal.now

    @property
    def instance(self) -> Instance | None:
        """The process instance, or None if it has not started yet."""
        return self._rehearsal.engine.instance(self._recorder.instance_id) if self._recorder.instance_id else None

    @property
    def processes(self) -> Sequence[Process]:
        """The tested process and the processes that it has called so far."""
        with self.reading() as read:
            versions = dict.fromkeys(instance.definition_id for instance in read.instances.find(limit=MAX_SHOWN))
            return [read.deployments.process(version) for version in versions]

    @property
    def is_over(self) -> bool:
        """Whether the process instance has ended."""
        instance = self.instance
        return instance is not None and instance.state in {InstanceState.COMPLETED, InstanceState.CANCELLED}

    @property
    def tasks(self) -> Sequence[tuple[TaskAnswer, Task]]:
        """The open tasks, including those of called processes, each paired with the move that would complete it."""
        counts: dict[str, int] = {}
        open_tasks = []
        for task in self._rehearsal.engine.tasks(limit=MAX_SHOWN):
            task_index = counts.get(task.element_id, 0)
            counts[task.element_id] = task_index + 1
            open_tasks.append((TaskAnswer(element_id=task.element_id, place=task_index), task))
        return open_tasks

    @property
    def recorded_events(self) -> EventRecorder:
        """The engine events recorded so far."""
        return self._recorder

    @property
    def stub_results(self) -> Mapping[str, Mapping[str, object]]:
        """The results that the stubs have returned for automatic steps, by element ID."""
        return self._stubs.results_by_element

    @property
    def notices(self) -> Sequence[StepNotice]:
        """What the notify steps would have sent, in order."""
        return self._stubs.notices

    @property
    def choices(self) -> list[tuple[str, AdHocChoice]]:
        """The available choices of optional work, each paired with the ID of its instance."""
        with self.reading() as read:
            instances = read.instances.find(state=InstanceState.ACTIVE, limit=MAX_SHOWN)
            all_choices = [
                (instance.id, choice) for instance in instances for choice in read.optional_work.choices(instance.id)
            ]
        return [(instance_id, choice) for instance_id, choice in all_choices if choice.elements or choice.may_conclude]

    @property
    def sent_messages(self) -> list[engine.events.MessagePublished]:
        """The messages that the process itself has sent, in order."""
        from_outside = {
            (applied_move.at, applied_move.move.name)
            for applied_move in self.applied_moves
            if isinstance(applied_move.move, MessageMove)
        }
        return [
            message for message in self._recorder.messages.values() if (message.at, message.name) not in from_outside
        ]

    @property
    def awaited_events(self) -> list[Awaited]:
        """The messages and signals being waited for. Start events count only until the instance has started."""
        with self.reading() as read:
            waits = read.messages.awaited(MAX_SHOWN)
        return [wait for wait in waits if wait.instance_id is not None or not self._recorder.instance_id]

    @property
    def blocking_events(self) -> list[Awaited]:
        """The messages and signals that the instance needs to continue.

        Events that only a boundary event or an event subprocess listens for are excluded.
        """
        waits = self.awaited_events
        with self.reading() as read:
            return [wait for wait in waits if wait.instance_id is None or self._blocks_progress(read, wait)]

    @property
    def incidents(self) -> list[Incident]:
        """The incidents that stop the instance from continuing."""
        return self._rehearsal.engine.incidents(limit=MAX_SHOWN)

    @property
    def next_clock_move(self) -> tuple[dt.datetime, AdvanceClock | AdvanceToLastDay] | None:
        """The next time at which something is due, and the move that advances the clock to it.

        That time is a timer, noon on a task's last day, or a task's deadline.
        """
        candidates: list[tuple[dt.datetime, AdvanceClock | AdvanceToLastDay]] = []
        timer_due = self._rehearsal.engine.earliest_due()
        if timer_due is not None and timer_due.year < dt.MAXYEAR:  # A timer that never fires is set to the last year.
            candidates.append((timer_due, AdvanceClock(until=timer_due)))
        for answer, task in self.tasks:
            if task.due_at is not None:
                candidates.append(
                    (noon_of(task.due_at), AdvanceToLastDay(element_id=answer.element_id, place=answer.place))
                )
                candidates.append((task.due_at, AdvanceClock(until=task.due_at)))
        upcoming = (candidate for candidate in candidates if candidate[0] > self.now)
        return min(upcoming, key=lambda candidate: candidate[0], default=None)

    def timer_due(self, element_id: str) -> dt.datetime | None:
        """Return when the timer of an element fires next, or None if it is not running."""
        with self.reading() as read:
            timers = read.jobs.find(kind=JobKind.TIMER, limit=MAX_SHOWN)
        due_times = (job.due_at for job in timers if job.element_id == element_id)
        return min((due_at for due_at in due_times if due_at > self.now and due_at.year < dt.MAXYEAR), default=None)

    def instances_called_at(self, element_id: str) -> set[str]:
        """Return the IDs of the running instances that a call activity has started, directly or through others."""
        with self.reading() as read:
            running = read.instances.find(state=InstanceState.ACTIVE, limit=MAX_SHOWN)
        called = [instance.id for instance in running if instance.parent_element_id == element_id]
        return set(walk_from(called, lambda parent: [child.id for child in running if child.parent_id == parent]))

    def has_reached(self, element_id: str) -> bool:
        """Return whether any instance has entered an element or is waiting at it."""
        with self.reading() as read:
            ids = [instance.id for instance in read.instances.find(limit=MAX_SHOWN)]
            reached = {entry.element_id for instance_id in ids for entry in read.history.of_instance(instance_id)}
        reached.update(token.element_id for instance_id in ids for token in self._rehearsal.engine.tokens(instance_id))
        return element_id in reached

    def task(self, answer: TaskAnswer | AdvanceToLastDay) -> Task:
        """Return the open task to which a move refers, with its variables.

        Raises:
            MoveRefused: The task is not open.
        """
        for candidate, task in self.tasks:
            if (candidate.element_id, candidate.place) == (answer.element_id, answer.place):
                return self._rehearsal.engine.task(task.id)
        raise MoveRefused(RefusalReason.NO_TASK)

    def form(self, task: Task) -> bytes | None:
        """Return the form of a task, or None if it has no form."""
        if task.form_id is None:
            return None
        with self.reading() as read:
            return read.deployments.form(task.definition_id, task.form_id)

    def evaluate(self, text: str, scope: Mapping[str, object]) -> object:
        """Evaluate a form's FEEL expression at the simulated time. Return None if the evaluation fails."""
        try:
            return self._rehearsal.engine.evaluate(text, scope)
        except EngineError:
            return None

    def reading(self) -> AbstractContextManager[UnitOfWork]:
        """Open a read transaction on the temporary store. The test run allows no other query while it is open."""
        return self._rehearsal.engine.reading()

    # -- Internals --

    @staticmethod
    def _blocks_progress(read: UnitOfWork, awaited: Awaited) -> bool:
        """Return whether the wait belongs to an intermediate catch event or a receive task."""
        instance = read.instances.get(awaited.instance_id or "")
        element = read.deployments.process(instance.definition_id).elements[awaited.element_id]
        return element.kind in {ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.RECEIVE_TASK}

    def _start(self, process_id: str, variables: Mapping[str, object]) -> None:
        keys = [definition.key for definition in self._rehearsal.deployment.definitions]
        if not keys:  # The files contain only decision tables.
            raise MoveRefused(RefusalReason.REFUSED, "no_start")
        start_process_id = process_id if process_id in keys else None
        business_key = str(variables.get("plan_key") or "") or None
        try:
            self._rehearsal.start(variables, process_id=start_process_id, business_key=business_key)
            self._complete_external_jobs()
        except ExpressionError as error:
            code = str(error.facts.get("reason") or error.code)
            if code != "no_start":  # With "no_start", the process waits for a message or timer to start it.
                raise MoveRefused(RefusalReason.REFUSED, code) from error

    def _play_moves(self, moves: Sequence[Move]) -> None:
        for move in moves:
            self._check_timeout()
            self.do(move)

    def _apply_move(self, move: Move) -> str:
        """Apply a move, and return the name of its step or an empty string."""
        if isinstance(move, AdvanceClock):
            self._advance_clock(move.until)
            return ""
        if isinstance(move, AdvanceToLastDay):
            task = self.task(move)
            if task.due_at is not None and noon_of(task.due_at) > self.now:
                self._advance_clock(noon_of(task.due_at))
            return task.name
        if isinstance(move, MessageMove):
            if move.signal:
                self._rehearsal.signal(move.name, move.values)
            else:
                self._rehearsal.send(move.name, move.key, move.values)
            return move.name
        if isinstance(move, OptionalStepMove):
            return self._choose(move)
        task = self.task(move)
        if self._is_blocked_by_criteria(move):
            raise MoveRefused(RefusalReason.CRITERIA)
        comment = move.values.get("comment")
        comment_text = comment if isinstance(comment, str) else None
        self._rehearsal.engine.complete(task.id, move.values, outcome=move.outcome, comment=comment_text)
        # Run the work that is due now, without advancing the clock.
        self._rehearsal.until(self.now)
        return task.name

    def _is_blocked_by_criteria(self, answer: TaskAnswer) -> bool:
        """Return whether an answer approves an annual list that a real committee could not approve."""
        is_approval = answer.element_id == COMMITTEE_STEP and answer.outcome not in NOT_APPROVED
        return is_approval and any(result.is_blocking for result in self.table_results)

    def _choose(self, move: OptionalStepMove) -> str:
        """Start an optional step or finish its ad hoc subprocess, and return the name of that element."""
        for instance_id, choice in self.choices:
            if choice.element_id == move.element_id and not move.chosen and choice.may_conclude:
                self._rehearsal.engine.conclude(instance_id, choice.id)
                self._rehearsal.until(self.now)
                return choice.name
            if choice.element_id == move.element_id and move.chosen in choice.elements:
                self._rehearsal.engine.activate(instance_id, choice.id, [move.chosen])
                self._rehearsal.until(self.now)
                return choice.elements[move.chosen]
        raise MoveRefused(RefusalReason.NO_CHOICE)

    def _advance_clock(self, until: dt.datetime) -> None:
        if until <= self.now:
            raise MoveRefused(RefusalReason.PAST)
        if until > self._latest_moment:
            raise MoveRefused(RefusalReason.TOO_FAR)
        while (due := self._rehearsal.engine.earliest_due()) is not None and self.now < due < until:
            self._check_timeout()
            self._rehearsal.until(due)
            self._complete_external_jobs()
        self._rehearsal.until(until)

    def _complete_external_jobs(self) -> None:
        """Complete the jobs meant for external systems. Their result is empty unless the user has chosen one."""
        while jobs := self._rehearsal.jobs:
            self._check_timeout()
            element_id = jobs[0].element_id or ""
            self._rehearsal.complete(element_id, self._stubs.answer(element_id, {}))

    def _check_timeout(self) -> None:
        if time.monotonic() > self._timeout_at:
            raise MoveRefused(RefusalReason.TOO_LONG)


def noon_of(moment: dt.datetime) -> dt.datetime:
    """Return noon on the day of a moment. A task that is completed by noon on its last day is on time."""
    return moment_of(day_of(moment), dt.time(12))


@contextmanager
def play_script(
    environment: DraftEnvironment, script: Script, *, seconds: float = TIMEOUT_SECONDS
) -> Iterator[DraftTestRun]:
    """Play a script and yield the resulting test run, which is discarded on exit.

    Raises:
        DeploymentRejected: The files fail the deployment check.
    """
    test_run = DraftTestRun(environment, script, seconds=seconds)
    try:
        yield test_run
    finally:
        test_run.close()
