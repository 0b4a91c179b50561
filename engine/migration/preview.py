"""What a migration comes to for one run, worked out on copies: the verdict, and all that would be written."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Final

from engine.bpmn.model import Element, Process, UserTaskSettings
from engine.execution.due_dates import due_moments, spelled_due_date
from engine.execution.handlers import HandlerCalls
from engine.execution.open_rows import OpenRows
from engine.execution.open_waits import DEFAULT_PRIORITY, stands_for_due
from engine.execution.rows import Columns, write_names
from engine.execution.stepper import context_of, load_state, note_loads
from engine.execution.transaction import Transaction
from engine.interpreter.contract import Effect, StepFailed, Wait, WaitKind, WaitOpened
from engine.migration.plan import MigrationPlan, MigrationVerdict, Obstacle, ObstacleCode, TimeChoice, TimeMove
from engine.migration.redirects import split
from engine.migration.rows import entered
from engine.migration.state import Kept, Migrated, Route, migrate
from engine.search_text import own_words
from engine.states import JobKind, TaskState
from engine.store.task import NEVER

_HEAD: Final = ""
_NO_SETTINGS: Final = UserTaskSettings()


@dataclass(frozen=True, slots=True)
class TaskChange:
    """An open task as it is and as it will be; its due date with what it is counted by, where that is done anew."""

    before: Columns
    after: Columns
    counted: tuple[object, dt.datetime] | None = None  # the due date as the new version says it, and from when
    was_counted: tuple[object, dt.datetime] | None = None  # the same of the old version


@dataclass(slots=True)
class Preview:
    """Everything that a migration would write; nothing of it counts where the verdict has obstacles."""

    verdict: MigrationVerdict
    beside: OpenRows
    migrated: Migrated
    parts: Mapping[str, bytes] = field(default_factory=dict)  # of the state, as they were read
    effects: list[Effect] = field(default_factory=list)
    tasks: list[TaskChange] = field(default_factory=list)
    timers: dict[str, dict[str, Any]] = field(default_factory=dict)  # columns of their jobs, by wait

    @property
    def calls(self) -> list[tuple[str, str, str]]:
        """The calls that go on: wait, and element before and after."""
        return [(kept.id, kept.was, kept.now) for kept in self.migrated.kept if kept.kind is WaitKind.CHILD]


def preview(tx: Transaction, run: Columns, plan: MigrationPlan) -> Preview:
    """Work a migration out for a run that goes on in the version that the plan leaves; nothing is written."""
    beside = OpenRows.read(tx, run["id"])
    if not beside.at_rest:
        return _refused(run, plan, beside, Migrated([Obstacle(ObstacleCode.NOT_AT_REST)]))
    state = load_state(tx, run["id"], _HEAD)
    parts = note_loads(state)
    route = _route(tx, run, plan, beside)
    migrated = migrate(state, route, context_of(tx, HandlerCalls(tx, {}), called=run["parent_id"] is not None))
    if migrated.obstacles:
        return _refused(run, plan, beside, migrated)
    redirected = tuple(step for step in migrated.steps if step[0] in route.redirects)
    found = Preview(replace(_verdict(run, plan, migrated), redirected=redirected), beside, migrated, parts)
    return _RowPreview(tx, plan, route, found).work_out()


def _route(tx: Transaction, run: Columns, plan: MigrationPlan, beside: OpenRows) -> Route:
    source, target = (tx.models.get(tx.connection, version) for version in (plan.source, plan.target))
    dated = {task["element_id"] for task in beside.tasks if task["due_at"] is not None}
    places, redirects = split(source.process, target.process, plan.elements)
    return Route(
        source.model,
        target.model,
        places,
        plan.times,
        began={**beside.began(), "": run["started_at"]},
        entered=entered(tx, run["id"]),
        due={task["wait_id"]: task["due_at"] or task["follow_up_at"] for task in beside.tasks},
        follows=frozenset(_following(target.process, {places.get(element_id, "") for element_id in dated})),
        redirects=redirects,
    )


def _following(process: Process, dated: set[str]) -> Iterator[str]:
    """Yield the timers that come when the task at whose boundary they are falls due, where it has a due date."""
    for element in process.elements.values():
        host = process.elements.get(element.attached_to or "")
        if host is not None and stands_for_due(element):
            settings = host.user_task or _NO_SETTINGS
            if host.id in dated or settings.due_date is not None:
                yield element.id


def _refused(run: Columns, plan: MigrationPlan, beside: OpenRows, migrated: Migrated) -> Preview:
    return Preview(_verdict(run, plan, migrated), beside, migrated)


def _verdict(run: Columns, plan: MigrationPlan, migrated: Migrated) -> MigrationVerdict:
    obstacles = tuple(dict.fromkeys(migrated.obstacles))
    return MigrationVerdict(str(run["id"]), plan.id, obstacles, migrated.steps, (), migrated.passed_over)


class _RowPreview:
    """Works out the rows of tasks and timers."""

    def __init__(self, tx: Transaction, plan: MigrationPlan, route: Route, found: Preview) -> None:
        self._tx = tx
        self._plan = plan
        self._old, self._new = route.source.process, route.target.process
        self._follows = route.follows
        self._found = found
        self._obstacles: list[Obstacle] = []
        self._times: list[TimeMove] = []

    def work_out(self) -> Preview:
        """Fill in what would be written, or what is in the way."""
        found, kept = self._found, self._found.migrated.kept
        tasks = {task["wait_id"]: task for task in found.beside.tasks}
        jobs = {job["wait_id"]: job for job in found.beside.jobs if job["kind"] == JobKind.TIMER}
        for one in (one for one in kept if one.kind is WaitKind.USER_TASK):
            try:
                found.tasks.append(self._task(tasks[one.id], one))
            except StepFailed as failure:
                self._refuse(ObstacleCode.EXPRESSION_FAILED, one, failure.message)
        for effect in found.migrated.effects:
            if isinstance(effect, WaitOpened) and effect.wait.kind is WaitKind.USER_TASK:
                self._new_task(effect.wait)
        due = self._due_of_hosts()
        for one in (one for one in kept if one.kind is WaitKind.TIMER):
            self._timer(jobs[one.id], one, due)
        found.effects = [self._begun(effect, due) for effect in found.migrated.effects]
        found.verdict = replace(
            found.verdict, obstacles=tuple(dict.fromkeys(self._obstacles)), times=tuple(self._times)
        )
        return found

    def _refuse(self, code: ObstacleCode, kept: Kept, message: str = "") -> None:
        self._obstacles.append(Obstacle(code, kept.was, kept.now, message))

    # -- tasks ------------------------------------------------------------------------------------------------------

    def _task(self, row: Columns, kept: Kept) -> TaskChange:
        """Work out a task in the new version.

        Raises:
            StepFailed: Its due date cannot be understood.
        """
        was, now = self._old.elements[kept.was], self._new.elements[kept.now]
        after = {**row, "definition_id": self._plan.target, "element_id": kept.now}
        if kept.wait is not None:
            after |= _said_otherwise(row, kept.wait, was, now)
        if kept.choice in (None, TimeChoice.KEEP):
            self._tell_time(kept.now, TimeChoice.KEEP, row["due_at"], row["due_at"])
            return TaskChange(row, after)
        assert kept.wait is not None
        assert kept.since is not None
        assert self._found.migrated.process is not None
        seen = self._found.migrated.process.variables(kept.id)
        before = self._found.migrated.counted[kept.id]
        if not self._is_counted(row, before, seen):
            self._refuse(ObstacleCode.DATE_WAS_SET, kept)
        after["due_at"], after["follow_up_at"] = due_moments(self._tx, kept.wait, seen, kept.since)
        self._tell_time(kept.now, kept.choice or TimeChoice.KEEP, row["due_at"], after["due_at"])
        counted = spelled_due_date(self._tx, kept.wait, seen, kept.since), kept.since
        begun = row["created_at"]
        return TaskChange(row, after, counted, (spelled_due_date(self._tx, before, seen, begun), begun))

    def _new_task(self, wait: Wait) -> None:
        """Report the due date of a task that replaces a removed step."""
        assert self._found.migrated.process is not None
        seen = self._found.migrated.process.variables(wait.id)
        try:
            due_at, _follow_up = due_moments(self._tx, wait, seen, self._tx.now)
        except StepFailed as failure:
            self._obstacles.append(Obstacle(ObstacleCode.EXPRESSION_FAILED, "", wait.element_id, failure.message))
        else:
            self._tell_time(wait.element_id, TimeChoice.RESTART, None, due_at)

    def _is_counted(self, row: Columns, before: Wait, seen: Mapping[str, object]) -> bool:
        """Tell whether a task is due as its diagram says: a date that was set since stands above that."""
        try:
            return bool(due_moments(self._tx, before, seen, row["created_at"])[0] == row["due_at"])
        except StepFailed:
            return False

    # -- timers -----------------------------------------------------------------------------------------------------

    def _due_of_hosts(self) -> dict[str, dt.datetime]:
        """Return when timers come that stand for the due dates of their tasks; one that stands still never comes."""
        due = {}
        for change in self._found.tasks:
            for event in self._new.elements[change.after["element_id"]].boundary:
                if event in self._follows:
                    due[event] = change.after["due_at"] or NEVER
        return due

    def _timer(self, job: Columns, kept: Kept, due: Mapping[str, dt.datetime]) -> None:
        moment = job["due_at"]
        if kept.now in due:
            moment = due[kept.now]
        elif kept.wait is not None:
            assert kept.wait.due_at is not None
            moment = kept.wait.due_at
        self._found.timers[kept.id] = {"due_at": moment, "created_at": kept.since or job["created_at"]}
        if kept.now not in due:
            self._tell_time(kept.now, kept.choice or TimeChoice.KEEP, job["due_at"], moment)

    def _begun(self, effect: Effect, due: Mapping[str, dt.datetime]) -> Effect:
        """Return what begins, a timer that stands for a due date at that."""
        if not isinstance(effect, WaitOpened) or effect.wait.kind is not WaitKind.TIMER:
            return effect
        wait = effect.wait
        if wait.element_id in due:
            return WaitOpened(replace(wait, due_at=due[wait.element_id]))
        if wait.id in self._found.migrated.begun:
            self._tell_time(wait.element_id, self._found.migrated.begun[wait.id][0], None, wait.due_at)
        return effect

    def _tell_time(
        self, element_id: str, choice: TimeChoice, before: dt.datetime | None, after: dt.datetime | None
    ) -> None:
        if before is not None or after is not None:
            self._times.append(TimeMove.seen_at(self._tx.now, element_id, choice, before, after))


def _said_otherwise(row: Columns, wait: Wait, was: Element, now: Element) -> dict[str, object]:
    """Return what the new version says otherwise of a task; what it says as before stays as people have made it."""
    old, new = was.user_task or _NO_SETTINGS, now.user_task or _NO_SETTINGS
    after: dict[str, object] = {}
    if (old.name, was.name) != (new.name, now.name):
        after["name"], after["words"] = wait.name or now.id, own_words(wait.name, now.name)
    if old.candidate_groups != new.candidate_groups:
        after["candidate_groups"] = write_names(wait.candidate_groups)
    if old.candidate_users != new.candidate_users:
        after["candidate_users"] = write_names(wait.candidate_users)
    if old.form_id != new.form_id:
        after["form_id"] = wait.form_id
    if old.priority != new.priority:
        after["priority"] = DEFAULT_PRIORITY if wait.priority is None else wait.priority
    if old.assignee != new.assignee and row["assignee"] is None and wait.assignee:
        after |= {"assignee": wait.assignee, "state": str(TaskState.ASSIGNED)}
    return after
