"""Acts for the officials of one province, and reads the finished steps back from the database."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from typing import Final

from sqlalchemy import select

from saanphaen.engine import Actor, ProcessEngine, Task, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.titles import position_titles
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.participation.committees import hold_meeting
from saanphaen.workflows.simulation.replay.people import office_holder
from saanphaen.workflows.simulation.replay.player import Player, SceneImpossible
from saanphaen.workflows.simulation.replay.report import StepLine
from saanphaen.workflows.simulation.replay.script import EditingScene, ReschedulingScene, Scene, at

# a fiscal year of the Buddhist Era
YEAR: Final = 2570
PLANNER: Final = planner_of(UNIT)
SECRETARY: Final = group("province_committee", UNIT)
# "Invented data"
SOURCE: Final = "ข้อมูลสมมติ"
_QUERY_LIMIT: Final = 1_000


class Simulation:
    """An installation whose clock the caller moves."""

    def __init__(self, engine: ProcessEngine, clock: ScriptClock, store: FileStore) -> None:
        self.engine = engine
        self.clock = clock
        self.store = store
        self._player = Player(engine, clock=clock, find_performer=partial(office_holder, engine), store=store)
        # Who closed a task through `working_on` instead of its form, by task ID.
        self._closed_by_command: dict[str, Actor] = {}
        self._reported_task_ids: set[str] = set()

    @property
    def today(self) -> dt.date:
        """The simulated date."""
        return day_of(self.clock.now())

    def go_to(self, day: str) -> None:
        """Run the worker until the morning of an ISO date."""
        self._player.pass_time(at(day))

    def actor(self, position: str = PLANNER) -> Actor:
        """Return the present holder of a position."""
        return office_holder(self.engine, position, self.clock.now()).actor

    def acting(self, position: str = PLANNER) -> AbstractContextManager[UnitOfWork]:
        """Open a transaction for the holder of a position."""
        return self.engine.unit_of_work(self.actor(position))

    def play(self, scenes: Iterable[Scene | ReschedulingScene | EditingScene]) -> None:
        """Complete scripted steps of a plan."""
        list(self._player.play(scenes))

    def task(self, element: str) -> Task:
        """Return the open task of a step."""
        for task in self.engine.tasks(element_id=element, limit=1):
            return task
        open_steps = sorted(open_task.element_id for open_task in self.engine.tasks())
        raise SceneImpossible(f"The task {element} is not open on {self.today}. The open tasks are {open_steps}.")

    def complete(self, day: str, element: str, outcome: str | None = None, **answers: object) -> None:
        """Complete a task on a day as its first candidate. A document number gets that day as its date."""
        self.go_to(day)
        task = self.task(element)
        if outcome:
            answers["outcome"] = outcome
        if "document_number" in answers:
            answers["document_date"] = self.today
        self.engine.complete(task.id, answers, self.actor(task.candidate_groups[0]), outcome=outcome)
        # Render the official forms that this step has queued.
        FormRenderer(self.engine, site="").print_due()

    def approve_in_meeting(self, day: str, element: str) -> None:
        """Hold a committee meeting that approves the waiting task of a step."""
        self.go_to(day)
        answers = {self.task(element).id: {"outcome": "approve"}}
        chair = self.actor(group("governor", UNIT))
        hold_meeting(self.engine, UNIT, self.actor(SECRETARY), chair, answers, pause=self._pause)
        FormRenderer(self.engine, site="").print_due()

    @contextmanager
    def working_on(self, day: str, element: str) -> Iterator[UnitOfWork]:
        """Open a transaction for a command that closes a task, such as recording the budget act."""
        self.go_to(day)
        task = self.task(element)
        with self.acting(task.candidate_groups[0]) as uow:
            yield uow
            self._closed_by_command[task.id] = uow.actor
        self.engine.run_due()

    def new_steps(self) -> list[StepLine]:
        """Return the steps that were finished since the last call, oldest first."""
        tasks = [
            *self.engine.tasks(state="completed", limit=_QUERY_LIMIT),
            *map(self.engine.task, self._closed_by_command),
        ]
        new_tasks = {task.id: task for task in tasks if task.id not in self._reported_task_ids}
        self._reported_task_ids |= new_tasks.keys()
        return sorted(
            (self._describe_step(new_tasks[task_id]) for task_id in sorted(new_tasks, key=int)),
            key=lambda step: step.done,
        )

    def states(self) -> dict[str, str]:
        """Return the state of each plan and cycle by its key, and of the year and the partnership by process id."""
        states = {}
        for instance in self.engine.instances(limit=_QUERY_LIMIT):
            if instance.process_id in {"planning-cycle", "provincial-plan", "action-cycle", "action-plan"}:
                states[str(instance.business_key)] = str(instance.state)
            elif instance.process_id in {"follow-up-year", "partnership"}:
                states[instance.process_id] = str(instance.state)
        return dict(sorted(states.items()))

    def _pause(self) -> None:
        self.clock.go_to(self.clock.now() + dt.timedelta(minutes=30))

    def _describe_step(self, task: Task) -> StepLine:
        if task.ended_at is None:
            raise SceneImpossible(f"The task {task.element_id} is still open after its command.")
        actor, outcome = self._completion(task)
        # An actor's capacity is the position in which they acted.
        position = actor.capacity or task.candidate_groups[0]
        with self.engine.reading() as read:
            deadline = read.session.scalar(select(TaskDeadline).filter_by(task_id=int(task.id)))
            person = read.session.get(Person, actor.id)
            return StepLine(
                unit=UNIT,
                process=task.process_id,
                step=task.element_id,
                name=task.name,
                actor=person.name if person else actor.id,
                capacity=position_titles(read.session, [position])[position],
                due_original=deadline.original_due if deadline else None,
                due=deadline.due if deadline else None,
                done=task.ended_at,
                working_days_late=(deadline.working_days_late or 0) if deadline else 0,
                outcome=outcome,
                # the date is invented
                assumed=True,
            )

    def _completion(self, task: Task) -> tuple[Actor, str | None]:
        """Return who completed a task, and with which outcome."""
        if task.id in self._closed_by_command:
            return self._closed_by_command[task.id], None
        history = self.engine.history(task.instance_id, limit=_QUERY_LIMIT)
        entry = next(
            entry for entry in history if entry.kind == "task_completed" and str(entry.details["task"]) == task.id
        )
        return Actor.recorded(entry.actor, entry.capacity), text(entry.details, "outcome") or None
