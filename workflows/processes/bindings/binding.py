"""Starts, finds and stops the process instance of a record, and declares what each action does to it.

A record is a database row of an application feature, and its process instance is called a case. The process is shipped
with the application, but an office may edit its diagram. The feature therefore refers to steps by their action, a
stable name that the process's `Contract` declares, and not by element ID.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field
from typing import Any, Final, Generic, TypeVar

from sqlalchemy import select
from sqlalchemy.orm import InstrumentedAttribute, Session

from saanphaen import engine
from saanphaen.engine import Instance, Task, TaskFilter, TaskState, UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.organization.custom_cases import MAX_SUBJECT_LENGTH, case_business_key
from saanphaen.workflows.organization.instance_trees import cancel_tree, lock_running_tree
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.processes.contracts import Action, Contract
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.shipped.commands import deploy_if_missing

Record = TypeVar("Record")
STARTING_RECORD_KEY: Final = "starting_record"
"""The key in `Session.info` of the binding and the record whose instance is starting."""
MAX_TASKS: Final = 100


@dataclass(frozen=True)
class ActionEffects(Generic[Record]):
    """The effects of an action on its record. Each runs in its event's transaction and may reject the event."""

    opened: Callable[[ActorContext, Record, engine.events.TaskEvent], None] | None = None  #: Also runs after `undone`.
    completed: Callable[[ActorContext, Record, engine.events.TaskCompleted], None] | None = None
    cancelled: Callable[[ActorContext, Record, engine.events.TaskCancelled], None] | None = None
    undone: Callable[[ActorContext, Record, engine.events.TaskReopened], None] | None = None
    """Removes what `completed` wrote. An action that has `completed` but no `undone` cannot be taken back."""

    @property
    def is_final(self) -> bool:
        """Whether a completion writes something that nothing undoes."""
        return self.completed is not None and self.undone is None


@dataclass(frozen=True, eq=False)
class Binding(Generic[Record]):
    """Binds one kind of record to the instances of a shipped process."""

    contract: Contract
    column: InstrumentedAttribute[Any]  #: The record's column that holds the ID of its instance.
    effects: Mapping[Action | None, ActionEffects[Record]] = field(default_factory=dict)
    """The effects by action. Those under None apply to the steps that an office has added."""
    lock: Callable[[ActorContext, Record], object] | None = None  #: Runs before any effect.
    # Runs when the record's instance ends.
    ended: Callable[[ActorContext, Record, engine.events.InstanceEnded], None] | None = None
    missing_prerequisite: Callable[[Session, Record, Action], Action | None] | None = None
    """Returns the action that the record lacks, if the given action cannot be completed without it."""
    after_task_change: Callable[[UnitOfWork, Record], None] | None = None
    """Runs before a transaction commits in which a task opened or ended. It may send messages and complete tasks."""
    can_resume: bool = False
    """Whether the task that ends the instance can be taken back. Its effects must then undo `ended` too."""

    def start(
        self,
        uow: UnitOfWork,
        record: Record,
        unit: str,
        subject: str,
        variables: Mapping[str, object],
        *,
        displayed_unit: str = "",
    ) -> None:
        """Start a record's instance, and add the record to the session. The caller checks the permission.

        Lists show the case as `subject`, with the name of `displayed_unit`, which is `unit` by default.
        """
        title = shortened(" ".join(subject.split()), MAX_SUBJECT_LENGTH)
        business_key = case_business_key(title, get_unit(uow.session, displayed_unit or unit).name_th)
        process_id = self.contract.process_id
        uow.session.info[STARTING_RECORD_KEY] = self, record
        try:
            with uow.as_system():
                deploy_if_missing(uow, process_id, bundle)
                uow.instances.start(process_id, {**unit_variables(unit), **variables}, business_key)
        finally:
            uow.session.info.pop(STARTING_RECORD_KEY, None)

    def link(self, session: Session, record: Record, instance_id: str) -> None:
        """Store the ID of a record's new instance, before any of its actions runs."""
        setattr(record, self.column.key, self._to_column_value(instance_id))
        session.add(record)
        session.flush()

    def find(self, session: Session, instance_id: str) -> Record | None:
        """Return the record of an instance. A test run has none."""
        record: Record | None = session.scalar(
            select(self.column.class_).where(self.column == self._to_column_value(instance_id))
        )
        return record

    def record_of_task(self, session: Session, task: Task) -> Record | None:
        """Return the record that a task is about, or None for a task of another process."""
        return self.find(session, task.instance_id) if task.process_id == self.contract.process_id else None

    def instance_id(self, record: Record) -> str:
        """Return the ID of a record's instance, or an empty string if it has none."""
        return str(getattr(record, self.column.key) or "")

    def is_running(self, read: UnitOfWork, record: Record) -> bool:
        """Return whether a record has an instance that has not ended."""
        return self._running(read, record) is not None

    def running(self, read: UnitOfWork, records: Sequence[Record]) -> list[Record]:
        """Return the records whose instances have not ended."""
        instances = read.instances.get_many([self.instance_id(record) for record in records])
        return [record for record in records if instances[self.instance_id(record)].ended_at is None]

    def stop(self, uow: UnitOfWork, record: Record, reason: str) -> None:
        """Cancel a record's instance if it is running. The caller checks the permission."""
        stop_instance(uow, self.instance_id(record), reason)

    def withdraw(self, uow: UnitOfWork, record: Record, reason: str) -> None:
        """Cancel a record's running instance in the actor's name, so that everybody who worked on it is told why."""
        if instance_id := self.instance_id(record):
            cancel_tree(uow, lock_running_tree(uow, instance_id), reason)

    def action_of(self, read: UnitOfWork, task: Task) -> Action | None:
        """Return the action of a task. An office's own step, or a task of another process, has none."""
        return action_of(read, self.contract, task)

    def open_tasks(self, read: UnitOfWork, record: Record) -> list[Task]:
        """Return the tasks at which a record's instance waits."""
        instance_id = self.instance_id(record)
        return list(read.tasks.find(TaskFilter(instance_id=instance_id), limit=MAX_TASKS)) if instance_id else []

    def open_task(self, read: UnitOfWork, record: Record, action: Action) -> Task | None:
        """Return the open task that has an action."""
        return next((task for task in self.open_tasks(read, record) if self.action_of(read, task) == action), None)

    def has_completed(self, read: UnitOfWork, record: Record, action: Action) -> bool:
        """Return whether a task with an action has been completed in a record's instance."""
        return self.completed_task(read, record, action) is not None

    def completed_task(self, read: UnitOfWork, record: Record, action: Action) -> Task | None:
        """Return a completed task that has an action."""
        completed = TaskFilter(instance_id=self.instance_id(record), state=TaskState.COMPLETED)
        tasks = read.tasks.find(completed, limit=MAX_TASKS)
        return next((task for task in tasks if self.action_of(read, task) == action), None)

    def waits_at(self, read: UnitOfWork, record: Record, action: Action) -> bool:
        """Return whether a record's instance waits at the step of an action, which need not be a task."""
        instance = self._running(read, record)
        tokens = read.instances.tokens(instance.id) if instance else ()
        return instance is not None and self._any_step_has_action(
            read, instance, (token.element_id for token in tokens), action
        )

    def has_passed(self, read: UnitOfWork, record: Record, action: Action) -> bool:
        """Return whether a record's instance is running and has left the step of an action."""
        instance = self._running(read, record)
        if instance is None or self.waits_at(read, record, action):
            return False
        return self._any_step_has_action(read, instance, read.history.entered(instance.id), action)

    def complete(
        self,
        uow: UnitOfWork,
        record: Record,
        action: Action,
        variables: Mapping[str, object] | None = None,
        *,
        for_anyone: bool = False,
    ) -> bool:
        """Complete the open task of an action, and return whether there was one.

        The actor must hold the position to which the diagram assigns the step, and takes the task over from a colleague
        who has claimed it. Pass `for_anyone` if the task only asks for something that the actor was entitled to record.
        The system then completes the task if the actor may not.
        """
        uow.session.flush()
        task = self.open_task(uow, record, action)
        if task is None:
            return False
        is_offered = task.is_offered_to(uow.actor.id, uow.tasks.groups_of(uow.actor))
        if is_offered and task.assignee not in (None, uow.actor.id):
            with uow.as_system():
                uow.tasks.release(task.id)
        needs_system = for_anyone and uow.tasks.refusal("complete", uow.tasks.get(task.id), uow.actor) is not None
        with uow.as_system() if needs_system else nullcontext():
            uow.tasks.complete(task.id, variables)
        return True

    def _running(self, read: UnitOfWork, record: Record) -> Instance | None:
        return _running_instance(read, self.instance_id(record))

    def _any_step_has_action(self, read: UnitOfWork, instance: Instance, steps: Iterable[str], action: Action) -> bool:
        process = read.deployments.process(instance.definition_id)
        return any(self.contract.action_at(process, step) == action for step in steps)

    def _to_column_value(self, instance_id: str) -> object:
        return self.column.type.python_type(instance_id)


def unit_variables(unit: str) -> dict[str, object]:
    """Return the variables that every bound instance has, with which the editor names the role of a step."""
    # The secretariat is the position that writes the unit's plan.
    return {"unit": unit, "level": "cluster" if unit in clusters() else "province", "secretariat": planner_of(unit)}


def action_of(read: UnitOfWork, contract: Contract, task: Task) -> Action | None:
    """Return the action that a task has under a contract."""
    if task.process_id != contract.process_id:
        return None
    return contract.action_at(read.deployments.process(task.definition_id), task.element_id)


def stop_instance(uow: UnitOfWork, instance_id: str, reason: str) -> None:
    """Cancel an instance if it is running."""
    if _running_instance(uow, instance_id):
        with uow.as_system():
            uow.instances.cancel(instance_id, reason=reason)


def _running_instance(read: UnitOfWork, instance_id: str) -> Instance | None:
    instance = read.instances.get_many([instance_id]).get(instance_id) if instance_id else None
    return instance if instance is not None and instance.ended_at is None else None
