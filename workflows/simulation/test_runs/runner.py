"""Runs a draft for one person who plays all roles. It uses the real engine, on a temporary store and clock.

During the test run, it records the tasks that the engine reports, with the rules of their due dates, and the messages.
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

import engine
from engine import (
    AdHocChoice,
    Awaited,
    ElementKind,
    EngineError,
    ExpressionError,
    Incident,
    Instance,
    InstanceState,
    Ports,
    Process,
    Rehearsal,
    Task,
    UnitOfWork,
)
from workflows.core.calendar import day_of, moment_of
from workflows.install import config
from workflows.processes.definitions import messages
from workflows.simulation.test_runs.environment import Lent
from workflows.simulation.test_runs.script import Answer, Choice, Date, LastDay, Message, Move, Script
from workflows.simulation.test_runs.stubs import StandIns

MOST_MOVES: Final = 200
LONGEST: Final = dt.timedelta(days=10 * 366)
"""How far the clock of a trial can go from its beginning."""
SECONDS: Final = 20.0
"""How long one playing may take: whoever waits for a page waits no longer."""
MOST_SHOWN: Final = 100
# A diagram that turns in a circle is found soon, and what fails is told at once instead of being tried again.
_CONFIG: Final = dataclasses.replace(
    config(), steps_without_wait=2_000, max_items=200, max_call_depth=10, job_retries=1
)


class Heard:
    """A listener of the engine that remembers; what is told twice counts once."""

    def __init__(self) -> None:
        self.tasks: dict[str, engine.events.TaskCreated] = {}
        self.ended: dict[str, dt.datetime] = {}
        """When tasks were done or no longer needed, by their ids."""
        self.messages: dict[int, engine.events.MessagePublished] = {}
        self.run = ""
        """The id of the first run that no other began; empty before there is one."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG002
        """Remember one event."""
        if isinstance(event, engine.events.TaskCreated):
            self.tasks[event.task_id] = event
        elif isinstance(event, engine.events.TaskCompleted | engine.events.TaskCancelled):
            self.ended[event.task_id] = event.at
        elif isinstance(event, engine.events.MessagePublished):
            self.messages[event.message_id] = event
        elif isinstance(event, engine.events.InstanceStarted) and event.parent_id is None:
            self.run = self.run or event.instance_id


class Hindrance(StrEnum):
    """Why a move cannot be done."""

    NO_TASK = "no_task"  # it does not wait (any more)
    NO_RECEIVER = "no_receiver"  # nobody waits for this message (any more)
    PAST = "past"  # time does not go back
    TOO_FAR = "too_far"
    TOO_MANY = "too_many"
    TOO_LONG = "too_long"  # the machine has worked on it for too long
    NO_CHOICE = "no_choice"  # this step cannot be begun (any more)
    REFUSED = "refused"  # the engine says no
    OWN_ANSWER = "own_answer"  # no example fits: somebody has to answer


class MoveRefused(Exception):
    """Expected a move that can be done as the run stands, but this one cannot."""

    def __init__(self, why: Hindrance, code: str = "") -> None:
        self.why = why
        self.code = code  # of the engine, where it refused
        super().__init__(f"Expected a move that can be done as the run stands, but: {why}.")


@dataclass(frozen=True, slots=True)
class Done:
    """A move that was done: when, and at which step."""

    at: dt.datetime
    move: Move
    step: str


class Trial:
    """A run as it stands; it ends with the store that it is played on."""

    def __init__(self, lent: Lent, script: Script, *, seconds: float = SECONDS) -> None:
        """Play a script from its beginning, as far as it goes.

        Raises:
            DeploymentRejected: The check would refuse the files.
        """
        self._until = time.monotonic() + seconds
        self._latest = script.begins + LONGEST
        self._heard = Heard()
        self.done: list[Done] = []
        self.refused: MoveRefused | None = None
        """What kept a script from being played to its end."""
        self._stand_ins = StandIns(script.answers)
        ports = Ports(
            calendar=lent.due_dates,
            working_days=lent.working_days,
            handlers=self._stand_ins.table(),
            messages=messages(),
            listeners=(self._heard,),
        )
        self._play = Rehearsal(lent.files, now=script.begins, ports=ports, config=_CONFIG, beside=lent.called)
        try:
            self._start(lent.process_id, script.variables)
            self._play_on(script.moves)
        except MoveRefused as refused:
            self.refused = refused
        except BaseException:
            self.close()
            raise

    # -- acts -------------------------------------------------------------------------------------------------------

    def do(self, move: Move) -> None:
        """Do one move, and all that follows without anybody.

        Raises:
            MoveRefused: It cannot be done.
        """
        if len(self.done) >= MOST_MOVES:
            raise MoveRefused(Hindrance.TOO_MANY)
        at = self.now
        try:
            step = self._act(move)
            self._work()
        except EngineError as error:
            raise MoveRefused(Hindrance.REFUSED, error.code) from error
        self.done.append(Done(at, move, step))

    def close(self) -> None:
        """Forget everything."""
        self._play.close()

    # -- how it stands ----------------------------------------------------------------------------------------------

    @property
    def now(self) -> dt.datetime:
        """The moment at which its clock stands."""
        return self._play.now

    @property
    def run(self) -> Instance | None:
        """The run; None while nothing has begun it."""
        return self._play.engine.instance(self._heard.run) if self._heard.run else None

    @property
    def processes(self) -> Sequence[Process]:
        """The process, and those that it has called up to now."""
        with self.reading() as read:
            versions = dict.fromkeys(run.definition_id for run in read.instances.find(limit=MOST_SHOWN))
            return [read.deployments.process(version) for version in versions]

    @property
    def is_over(self) -> bool:
        """Tell whether the run has ended."""
        run = self.run
        return run is not None and run.state in {InstanceState.COMPLETED, InstanceState.CANCELLED}

    @property
    def tasks(self) -> Sequence[tuple[Answer, Task]]:
        """The open tasks, of called processes too, each behind the answer that would finish it."""
        places: dict[str, int] = {}
        found = []
        for task in self._play.engine.tasks(limit=MOST_SHOWN):
            place = places.get(task.element_id, 0)
            places[task.element_id] = place + 1
            found.append((Answer(element_id=task.element_id, place=place), task))
        return found

    @property
    def heard(self) -> Heard:
        """What the engine has told of it."""
        return self._heard

    @property
    def answered(self) -> Mapping[str, Mapping[str, object]]:
        """What the system has answered by itself, by the step at which it was asked."""
        return self._stand_ins.given

    @property
    def choices(self) -> list[tuple[str, AdHocChoice]]:
        """What is left to choice, each behind the run in which somebody may begin it."""
        with self.reading() as read:
            runs = read.instances.find(state=InstanceState.ACTIVE, limit=MOST_SHOWN)
            found = [(run.id, choice) for run in runs for choice in read.optional_work.choices(run.id)]
        return [(run, choice) for run, choice in found if choice.elements or choice.may_conclude]

    @property
    def sent(self) -> list[engine.events.MessagePublished]:
        """The messages that the process itself has sent to others, in their order."""
        from_outside = {(done.at, done.move.name) for done in self.done if isinstance(done.move, Message)}
        return [each for each in self._heard.messages.values() if (each.at, each.name) not in from_outside]

    @property
    def awaited(self) -> list[Awaited]:
        """The messages and signals that are waited for; once it goes on only those that do not begin another run."""
        with self.reading() as read:
            found = read.messages.awaited(MOST_SHOWN)
        return [each for each in found if each.instance_id is not None or not self._heard.run]

    @property
    def expected(self) -> list[Awaited]:
        """Those without which it does not go on: not what a step or the whole only listens to."""
        found = self.awaited
        with self.reading() as read:
            return [each for each in found if each.instance_id is None or self._stands_at(read, each)]

    @property
    def incidents(self) -> list[Incident]:
        """What keeps it from going on by itself."""
        return self._play.engine.incidents(limit=MOST_SHOWN)

    @property
    def next_move(self) -> tuple[dt.datetime, Date | LastDay] | None:
        """When something falls due next, and the move to it: a time limit, or the last day of a task, or its end."""
        found: list[tuple[dt.datetime, Date | LastDay]] = []
        if (limit := self._play.engine.earliest_due()) is not None:
            found.append((limit, Date(until=limit)))
        for answer, task in self.tasks:
            if task.due_at is not None:
                found.append((noon_of(task.due_at), LastDay(element_id=answer.element_id, place=answer.place)))
                found.append((task.due_at, Date(until=task.due_at)))
        return min((each for each in found if each[0] > self.now), key=lambda each: each[0], default=None)

    def task(self, answer: Answer | LastDay) -> Task:
        """Return the open task that an answer is for, with the variables that it sees.

        Raises:
            MoveRefused: It does not wait (any more).
        """
        for known, task in self.tasks:
            if (known.element_id, known.place) == (answer.element_id, answer.place):
                return self._play.engine.task(task.id)
        raise MoveRefused(Hindrance.NO_TASK)

    def form(self, task: Task) -> bytes | None:
        """Return the form of a task, None where it has none."""
        if task.form_id is None:
            return None
        with self.reading() as read:
            return read.deployments.form(task.definition_id, task.form_id)

    def evaluate(self, text: str, scope: Mapping[str, object]) -> object:
        """Evaluate a FEEL expression of a form on the day of the trial; one that fails answers None."""
        try:
            return self._play.engine.evaluate(text, scope)
        except EngineError:
            return None

    def reading(self) -> AbstractContextManager[UnitOfWork]:
        """Open a reading of its store; while it is open nothing else of the trial can be asked."""
        return self._play.engine.reading()

    # -- inside -----------------------------------------------------------------------------------------------------

    @staticmethod
    def _stands_at(read: UnitOfWork, awaited: Awaited) -> bool:
        run = read.instances.get(awaited.instance_id or "")
        element = read.deployments.process(run.definition_id).elements[awaited.element_id]
        return element.kind in {ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.RECEIVE_TASK}

    def _start(self, process_id: str, variables: Mapping[str, object]) -> None:
        keys = [definition.key for definition in self._play.deployment.definitions]
        if not keys:  # decisions alone
            raise MoveRefused(Hindrance.REFUSED, "no_start")
        chosen = process_id if process_id in keys else None
        business_key = str(variables.get("plan_key") or "") or None
        try:
            self._play.start(variables, process_id=chosen, business_key=business_key)
            self._work()
        except ExpressionError as error:
            code = str(error.facts.get("reason") or error.code)
            if code != "no_start":  # else it waits for the message or the day that begins it
                raise MoveRefused(Hindrance.REFUSED, code) from error

    def _play_on(self, moves: Sequence[Move]) -> None:
        for move in moves:
            self._take_time()
            self.do(move)

    def _act(self, move: Move) -> str:
        """Do a move; return the name of its step, where it has one."""
        if isinstance(move, Date):
            self._wait(move.until)
            return ""
        if isinstance(move, LastDay):
            task = self.task(move)
            if task.due_at is not None and noon_of(task.due_at) > self.now:
                self._wait(noon_of(task.due_at))
            return task.name
        if isinstance(move, Message):
            if move.signal:
                self._play.signal(move.name, move.values)
            else:
                self._play.send(move.name, move.key, move.values)
            return move.name
        if isinstance(move, Choice):
            return self._choose(move)
        task, comment = self.task(move), move.values.get("comment")
        said = comment if isinstance(comment, str) else None
        self._play.engine.complete(task.id, move.values, outcome=move.outcome, comment=said)
        self._play.until(self.now)
        return task.name

    def _choose(self, move: Choice) -> str:
        for run, choice in self.choices:
            if choice.element_id == move.element_id and not move.chosen and choice.may_conclude:
                self._play.engine.conclude(run, choice.id)
                self._play.until(self.now)
                return choice.name
            if choice.element_id == move.element_id and move.chosen in choice.elements:
                self._play.engine.activate(run, choice.id, [move.chosen])
                self._play.until(self.now)
                return choice.elements[move.chosen]
        raise MoveRefused(Hindrance.NO_CHOICE)

    def _wait(self, until: dt.datetime) -> None:
        if until <= self.now:
            raise MoveRefused(Hindrance.PAST)
        if until > self._latest:
            raise MoveRefused(Hindrance.TOO_FAR)
        while (due := self._play.engine.earliest_due()) is not None and self.now < due < until:
            self._take_time()
            self._play.until(due)
            self._work()
        self._play.until(until)

    def _work(self) -> None:
        """Do what a system of somebody else would do: it answers nothing, unless somebody has chosen an answer."""
        while jobs := self._play.jobs:
            self._take_time()
            element_id = jobs[0].element_id or ""
            self._play.complete(element_id, self._stand_ins.answer(element_id, {}))

    def _take_time(self) -> None:
        if time.monotonic() > self._until:
            raise MoveRefused(Hindrance.TOO_LONG)


def noon_of(moment: dt.datetime) -> dt.datetime:
    """Return the noon of a day: by then somebody is in time."""
    return moment_of(day_of(moment), dt.time(12))


@contextmanager
def played(lent: Lent, script: Script, *, seconds: float = SECONDS) -> Iterator[Trial]:
    """Play a script and hand out how the run stands then; afterwards nothing is left of it.

    Raises:
        DeploymentRejected: The check would refuse the files.
    """
    trial = Trial(lent, script, seconds=seconds)
    try:
        yield trial
    finally:
        trial.close()
