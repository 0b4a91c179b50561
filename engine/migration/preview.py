"""Previews a migration on a copy of an instance's state, giving the verdict and the changes to write.

A wait is a point at which the instance waits, such as a task or timer. A retained wait continues in the new version,
and its time choice says whether the due time is kept or recalculated. A redirect replaces a removed step with another
one. The `Route` holds both versions, their element mapping and the instance's timestamps.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Final

from saanphaen.engine.bpmn.due_timers import fires_at_task_due_date
from saanphaen.engine.bpmn.model import Element, UserTaskSettings
from saanphaen.engine.execution.due_dates import describe_due_date, resolve_due_and_follow_up
from saanphaen.engine.execution.handlers import HandlerCalls
from saanphaen.engine.execution.open_rows import OpenRows
from saanphaen.engine.execution.open_waits import DEFAULT_PRIORITY, boundary_parts
from saanphaen.engine.execution.rows import Columns, write_names
from saanphaen.engine.execution.stepper import load_state, make_step_context, track_loaded_parts
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.interpreter.contract import Effect, StepFailed, Wait, WaitKind, WaitOpened
from saanphaen.engine.migration.approval_choices import ApprovalCheck
from saanphaen.engine.migration.plan import (
    MigrationPlan,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    TimeChoice,
    TimeMove,
)
from saanphaen.engine.migration.redirects import split_redirects
from saanphaen.engine.migration.renamed_fields import VersionForms, renamed_variables
from saanphaen.engine.migration.rows import load_path
from saanphaen.engine.migration.state import MigratedState, RetainedWait, Route, migrate
from saanphaen.engine.migration.version_analysis import VersionAnalysis
from saanphaen.engine.search_text import task_search_text
from saanphaen.engine.services.bundles import stored_bundle
from saanphaen.engine.states import JobKind, TaskState
from saanphaen.engine.store.task import NEVER

# The name of the main part of an instance's stored state.
HEAD: Final = ""
_NO_SETTINGS: Final = UserTaskSettings()


@dataclass(frozen=True, slots=True)
class TaskChange:
    """The row of an open task before and after a migration, with the basis of any recalculated due date."""

    before: Columns
    after: Columns
    due_basis: tuple[object, dt.datetime] | None = None  # The new version's due date, and when its period starts.
    previous_due_basis: tuple[object, dt.datetime] | None = None  # The same pair for the old version.


@dataclass(slots=True)
class MigrationPreview:
    """The changes that a migration would write. They are valid only if the verdict has no obstacles."""

    verdict: MigrationVerdict
    open_rows: OpenRows
    migrated: MigratedState
    parts: Mapping[str, bytes] = field(default_factory=dict)  # The state parts as they were loaded.
    effects: list[Effect] = field(default_factory=list)
    tasks: list[TaskChange] = field(default_factory=list)
    # The new columns of timer jobs, by wait ID.
    timers: dict[str, dict[str, Any]] = field(default_factory=dict)
    # The assignee that the new version names for each task whose assignee setting changes, by task ID.
    named_assignees: dict[int, str | None] = field(default_factory=dict)

    @property
    def calls(self) -> list[tuple[str, str, str]]:
        """The wait ID, old element ID and new element ID of each call activity that keeps running."""
        return [
            (wait.id, wait.old_element_id, wait.now)
            for wait in self.migrated.retained_waits
            if wait.kind is WaitKind.CHILD
        ]


def preview_migration(
    tx: Transaction,
    instance_row: Columns,
    plan: MigrationPlan,
    versions: tuple[VersionAnalysis, VersionAnalysis],
    stored_parts: Mapping[str, bytes],
) -> MigrationPreview:
    """Calculate the migration of a running instance of the plan's source version. Nothing is written.

    `stored_parts` are the parts of its state that the caller has already read.
    """
    open_rows = OpenRows.read(tx, instance_row["id"])
    if not open_rows.at_rest:
        return _blocked_preview(instance_row, plan, open_rows, MigratedState([Obstacle(ObstacleCode.NOT_AT_REST)]))
    state = load_state(tx, instance_row["id"], HEAD, stored_parts.get(HEAD))
    parts = track_loaded_parts(state)
    path = load_path(tx, instance_row["id"])
    route = _build_route(tx, instance_row, plan, open_rows, path.entry_times)
    context = make_step_context(tx, HandlerCalls(tx, {}), has_parent=instance_row["parent_id"] is not None)
    check = ApprovalCheck(*versions, plan.approvals, path.taken_flows)
    migrated = migrate(state, route, context, check)
    if migrated.obstacles:
        return _blocked_preview(instance_row, plan, open_rows, migrated)
    migration_preview = MigrationPreview(_build_verdict(instance_row, plan, migrated), open_rows, migrated, parts)
    return _RowPreview(tx, plan, route, migration_preview).calculate()


def _build_route(
    tx: Transaction, instance_row: Columns, plan: MigrationPlan, open_rows: OpenRows, entered: Mapping[str, dt.datetime]
) -> Route:
    source, target = (tx.models.get(tx.connection, version) for version in (plan.source, plan.target))
    element_map, redirects = split_redirects(source.process, target.process, plan.elements)
    visited_steps = {step: element_map.get(step, "") for step in entered}
    return Route(
        source.model,
        target.model,
        element_map,
        plan.times,
        began={**open_rows.wait_start_times(), "": instance_row["started_at"]},
        entered=entered,
        due={task["wait_id"]: task["due_at"] or task["follow_up_at"] for task in open_rows.tasks},
        follows=frozenset(key for key, element in target.process.elements.items() if fires_at_task_due_date(element)),
        redirects=redirects,
        renamed=renamed_variables(_version_forms(tx, plan.source), _version_forms(tx, plan.target), visited_steps),
        unstarted_calls=frozenset(job["wait_id"] for job in open_rows.jobs if job["kind"] == JobKind.START_CHILD),
    )


def _version_forms(tx: Transaction, definition_id: int) -> VersionForms:
    deployed = tx.models.get(tx.connection, definition_id)

    def load_form(form_id: str) -> bytes:
        if form_id not in deployed.forms and definition_id not in tx.models.drafted:
            files = stored_bundle(tx, definition_id).files.values()
            deployed.forms.update({file.form_id: file.content for file in files if file.form_id})
        return deployed.forms.get(form_id, b"")

    return deployed.process, load_form


def _blocked_preview(
    instance_row: Columns, plan: MigrationPlan, open_rows: OpenRows, migrated: MigratedState
) -> MigrationPreview:
    return MigrationPreview(_build_verdict(instance_row, plan, migrated), open_rows, migrated)


def _build_verdict(instance_row: Columns, plan: MigrationPlan, migrated: MigratedState) -> MigrationVerdict:
    obstacles = tuple(dict.fromkeys(migrated.obstacles))
    return MigrationVerdict(
        instance_id=str(instance_row["id"]),
        plan_id=plan.id,
        obstacles=obstacles,
        steps=migrated.steps,
        times=(),
        passed_over=migrated.passed_over,
        redirected=migrated.redirected,
        skipped=tuple(migrated.approvals.skipped),
        final_steps=tuple(migrated.approvals.final_steps),
    )


class _RowPreview:
    """Calculates how a migration changes the rows of tasks and timers."""

    def __init__(self, tx: Transaction, plan: MigrationPlan, route: Route, migration_preview: MigrationPreview) -> None:
        self._tx = tx
        self._plan = plan
        self._old = route.source.process
        self._new = route.target.process
        self._due_date_timer_ids = route.follows
        self._preview = migration_preview
        self._obstacles: list[Obstacle] = []
        self._times: list[TimeMove] = []

    def calculate(self) -> MigrationPreview:
        """Complete the preview with the task and timer changes, or with the obstacles that prevent them."""
        migration_preview = self._preview
        retained_waits = self._preview.migrated.retained_waits
        tasks = {task["wait_id"]: task for task in migration_preview.open_rows.tasks}
        jobs = {job["wait_id"]: job for job in migration_preview.open_rows.jobs if job["kind"] == JobKind.TIMER}
        for wait in (wait for wait in retained_waits if wait.kind is WaitKind.USER_TASK):
            try:
                migration_preview.tasks.append(self._preview_task(tasks[wait.id], wait))
            except StepFailed as failure:
                self._add_obstacle(ObstacleCode.EXPRESSION_FAILED, wait, failure.message)
        for effect in migration_preview.migrated.effects:
            if isinstance(effect, WaitOpened) and effect.wait.kind is WaitKind.USER_TASK:
                self._preview_new_task(effect.wait)
        due_times = self._due_times_from_tasks()
        for wait in (wait for wait in retained_waits if wait.kind is WaitKind.TIMER):
            self._preview_timer(jobs[wait.id], wait, due_times)
        migration_preview.effects = [
            self._preview_new_timer(effect, due_times) for effect in migration_preview.migrated.effects
        ]
        migration_preview.verdict = replace(
            migration_preview.verdict, obstacles=tuple(dict.fromkeys(self._obstacles)), times=tuple(self._times)
        )
        return migration_preview

    def _add_obstacle(self, code: ObstacleCode, retained: RetainedWait, message: str = "") -> None:
        self._obstacles.append(Obstacle(code, retained.old_element_id, retained.now, message))

    # -- tasks ------------------------------------------------------------------------------------------------------

    def _preview_task(self, row: Columns, retained: RetainedWait) -> TaskChange:
        """Calculate the row of a task in the new version.

        Raises:
            StepFailed: The task's due date is invalid.
        """
        old_element = self._old.elements[retained.old_element_id]
        new_element = self._new.elements[retained.now]
        after = {**row, "definition_id": self._plan.target, "element_id": retained.now}
        if retained.wait is not None:
            after |= _changed_task_columns(row, retained.wait, old_element, new_element)
            if (old_element.user_task or _NO_SETTINGS).assignee != (new_element.user_task or _NO_SETTINGS).assignee:
                self._preview.named_assignees[row["id"]] = retained.wait.assignee
        if retained.choice in (None, TimeChoice.KEEP):
            self._report_time(retained.now, TimeChoice.KEEP, row["due_at"], row["due_at"])
            return TaskChange(row, after)
        assert retained.wait is not None
        assert retained.since is not None
        assert self._preview.migrated.process is not None
        variables = self._preview.migrated.process.variables(retained.id)
        old_wait = self._preview.migrated.old_task_waits[retained.id]
        if not self._is_due_as_modelled(row, old_wait, variables):
            self._add_obstacle(ObstacleCode.DATE_WAS_SET, retained)
        after["due_at"], after["follow_up_at"] = resolve_due_and_follow_up(
            self._tx, retained.wait, variables, retained.since
        )
        self._report_time(retained.now, retained.choice or TimeChoice.KEEP, row["due_at"], after["due_at"])
        due_basis = describe_due_date(self._tx, retained.wait, variables, retained.since), retained.since
        created_at = row["created_at"]
        return TaskChange(
            row, after, due_basis, (describe_due_date(self._tx, old_wait, variables, created_at), created_at)
        )

    def _preview_new_task(self, wait: Wait) -> None:
        """Report the due date of a task that replaces a removed step."""
        assert self._preview.migrated.process is not None
        variables = self._preview.migrated.process.variables(wait.id)
        try:
            due_at, _follow_up = resolve_due_and_follow_up(self._tx, wait, variables, self._tx.now)
        except StepFailed as failure:
            self._obstacles.append(Obstacle(ObstacleCode.EXPRESSION_FAILED, "", wait.element_id, failure.message))
        else:
            self._report_time(wait.element_id, TimeChoice.RESTART, None, due_at)

    def _is_due_as_modelled(self, row: Columns, old_wait: Wait, variables: Mapping[str, object]) -> bool:
        """Return whether a task's due date matches its diagram. A date that was set later takes precedence."""
        try:
            return bool(resolve_due_and_follow_up(self._tx, old_wait, variables, row["created_at"])[0] == row["due_at"])
        except StepFailed:
            return False

    # -- timers -----------------------------------------------------------------------------------------------------

    def _due_times_from_tasks(self) -> dict[tuple[str, str], dt.datetime]:
        """Return the due time, or `NEVER`, of each timer that follows its task, by element ID and state part."""
        due_times = {}
        for change in self._preview.tasks:
            task = self._new.elements[change.after["element_id"]]
            for event in task.boundary:
                if event in self._due_date_timer_ids:
                    for part in boundary_parts(task, change.after["part"]):
                        due_times[event, part] = change.after["due_at"] or NEVER
        return due_times

    def _preview_timer(
        self, job: Columns, retained: RetainedWait, due_times: Mapping[tuple[str, str], dt.datetime]
    ) -> None:
        due_at = job["due_at"]
        key = (retained.now, job["part"])
        if key in due_times:
            due_at = due_times[key]
        elif retained.wait is not None:
            assert retained.wait.due_at is not None
            due_at = retained.wait.due_at
        self._preview.timers[retained.id] = {"due_at": due_at, "created_at": retained.since or job["created_at"]}
        if key not in due_times:
            self._report_time(retained.now, retained.choice or TimeChoice.KEEP, job["due_at"], due_at)

    def _preview_new_timer(self, effect: Effect, due_times: Mapping[tuple[str, str], dt.datetime]) -> Effect:
        """Return the effect, with the task's due time if it starts a timer that follows a task's due date.

        Any other timer that starts by a time choice is added to the verdict's times.
        """
        if not isinstance(effect, WaitOpened) or effect.wait.kind is not WaitKind.TIMER:
            return effect
        wait = effect.wait
        if (wait.element_id, wait.part) in due_times:
            return WaitOpened(replace(wait, due_at=due_times[wait.element_id, wait.part]))
        if wait.id in self._preview.migrated.new_timers:
            self._report_time(wait.element_id, self._preview.migrated.new_timers[wait.id][0], None, wait.due_at)
        return effect

    def _report_time(
        self, element_id: str, choice: TimeChoice, before: dt.datetime | None, after: dt.datetime | None
    ) -> None:
        if before is not None or after is not None:
            self._times.append(TimeMove.seen_at(self._tx.now, element_id, choice, before, after))


def _changed_task_columns(row: Columns, wait: Wait, old_element: Element, new_element: Element) -> dict[str, object]:
    """Return the task columns whose settings differ in the new version. Other columns keep users' edits."""
    old = old_element.user_task or _NO_SETTINGS
    new = new_element.user_task or _NO_SETTINGS
    after: dict[str, object] = {}
    if (old.name, old_element.name) != (new.name, new_element.name):
        after["name"] = wait.name or new_element.id
        after["words"] = task_search_text(wait.name, new_element.name)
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
