"""Claims, releases, assigns and completes user tasks, and changes their due dates and priorities.

A command locks the task's instance, checks permission, updates the task, writes an audit entry and emits an event. A
task's `wait_id` and `part` locate its step in the instance's saved state, which `stepper` advances.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from functools import cache
from typing import Any, Final

from sqlalchemy import bindparam, select, update

from saanphaen.engine.errors import (
    ConcurrentUpdate,
    EngineError,
    ExpressionError,
    InvalidArgument,
    NotAuthorized,
    StateConflict,
    TaskAlreadyClaimed,
    TaskNotActive,
    TaskNotFound,
)
from saanphaen.engine.events import (
    TaskAssigned,
    TaskClaimed,
    TaskCompleted,
    TaskOffered,
    TaskPriorityChanged,
    TaskReleased,
)
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.candidates import drop_candidates, move_candidates
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.reserved import expect_no_decision, expect_unprotected_variables
from saanphaen.engine.execution.rows import read_names, task_view, write_names
from saanphaen.engine.execution.run_locks import InstanceLookup
from saanphaen.engine.execution.stepper import StepFailed
from saanphaen.engine.execution.task_ids import task_id_prefetch
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import SYSTEM, Actor, FinishedTask
from saanphaen.engine.services.authority import check_task, prefetch_groups
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.due_dates import DueDateChange, change_due_dates, lock_tasks
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.steering import expect_no_steering
from saanphaen.engine.services.task_lists import TASK_WITH_STATE, TaskLists
from saanphaen.engine.services.task_names import recompute_task_name
from saanphaen.engine.states import TASK_TRANSITIONS, TaskState
from saanphaen.engine.store import TaskRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.views import Task

_TASK: Final = TaskRow.__table__.c
_TASK_INSTANCE: Final = InstanceLookup(select(_TASK.instance_id).where(_TASK.id == bindparam("key")).scalar_subquery())
_HIGHEST_PRIORITY: Final = 100
_OFFER: Final = Prepared(
    update(TaskRow).where(_TASK.id == bindparam("key")).values(candidate_groups=bindparam("new_groups"))
)


@cache
def _update_statement(*columns: str) -> Prepared:
    """Return a statement that updates these columns if the task's state and assignee are unchanged.

    The check is needed because, on PostgreSQL, the row may have been read before the lock was acquired.
    """
    unchanged = _TASK.state == bindparam("seen_state"), _TASK.assignee.is_not_distinct_from(bindparam("seen_assignee"))
    statement = update(TaskRow).where(_TASK.id == bindparam("key"), *unchanged)
    return Prepared(statement.values({name: bindparam(f"new_{name}") for name in columns}))


class Tasks(TaskLists):
    """Read, assign and complete user tasks."""

    def __init__(self, tx: Transaction, commands: Commands) -> None:
        super().__init__(tx)
        self._commands = commands

    def claim(self, task_id: str) -> Task:
        """Assign an unassigned task to the actor, and return the updated task.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            TaskAlreadyClaimed: The task is assigned to another person.
            NotAuthorized: The actor is not a candidate for the task.
        """
        instance, row = self._lock(task_id)
        check_task(self._tx, "claim", self._view(instance, row))
        if row["assignee"] == self._tx.actor.id:
            return self._view(instance, row)
        updated_row = self._update_row(
            row, state=TaskState.ASSIGNED, assignee=self._tx.actor.id, claimed_at=self._tx.now
        )
        instance.record("task_claimed", row["element_id"], {"task": str(row["id"])}, by=self._tx.actor)
        self._tx.emit(TaskClaimed(**instance_event_fields(self._tx, instance), **task_event_fields(updated_row)))
        return self._save_and_view(instance, updated_row)

    def release(self, task_id: str) -> Task:
        """Remove a task's assignee so that its candidates can claim it again.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            StateConflict: The task has no assignee.
            NotAuthorized: The actor is not the assignee.
        """
        instance, row = self._lock(task_id)
        check_task(self._tx, "release", self._view(instance, row))
        if row["assignee"] is None:
            raise StateConflict("Expected a task that somebody has taken, but nobody has.", task_id=task_id)
        updated_row = self._update_row(row, state=TaskState.CREATED, assignee=None, claimed_at=None)
        details = {"task": str(row["id"]), "assignee": row["assignee"]}
        instance.record("task_released", row["element_id"], details, by=self._tx.actor)
        self._tx.emit(
            TaskReleased(
                **instance_event_fields(self._tx, instance),
                **task_event_fields(updated_row),
                previous_assignee=row["assignee"],
            )
        )
        return self._save_and_view(instance, updated_row)

    def assign(self, task_id: str, assignee: str, *, reason: str = "") -> Task:
        """Assign a task to a person, replacing any current assignee.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            NotAuthorized: The actor may not assign the task, or the policy rejects the new assignee.
        """
        if not assignee:
            raise InvalidArgument("Expected the person who gets the task, but got nobody; use release.")
        instance, row = self._lock(task_id)
        check_task(self._tx, "assign", self._view(instance, row), assignee=assignee)
        # `handed_by` lists the earlier assignees, who keep the task in their waiting lists.
        previous_assignees = list(read_names(row["handed_by"]))
        if row["assignee"]:
            previous_assignees.append(row["assignee"])
        handed_by = write_names(tuple(person for person in dict.fromkeys(previous_assignees) if person != assignee))
        updated_row = self._update_row(
            row, state=TaskState.ASSIGNED, assignee=assignee, claimed_at=self._tx.now, handed_by=handed_by
        )
        details = {"task": str(row["id"]), "assignee": assignee, "previous": row["assignee"], "reason": reason}
        instance.record("task_assigned", row["element_id"], details, by=self._tx.actor)
        event_fields = instance_event_fields(self._tx, instance)
        event_fields |= task_event_fields(updated_row)
        self._tx.emit(TaskAssigned(**event_fields, previous_assignee=row["assignee"], reason=reason))
        return self._save_and_view(instance, updated_row)

    def set_due(
        self, task_id: str, due_at: dt.datetime | None, *, reason: str = "", order_ref: str = "", act: str = "set_due"
    ) -> Task:
        """Change a task's due date. `order_ref` can cite the official order that authorises the change.

        This also works while the instance is suspended. Boundary timers marked `saanphaen:at="due"` move with the due
        date. `act` is the action that the authority policy checks, for an application that has a narrower permission.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            NotAuthorized: The actor lacks permission.
        """
        instance, row = self._lock(task_id, require_active=False)
        check_task(self._tx, act, self._view(instance, row))
        (updated_row,) = change_due_dates(
            self._tx, [DueDateChange(instance, row, due_at)], reason=reason, order_ref=order_ref
        )
        return self._view(instance, updated_row)

    def set_due_of_many(
        self, moments: Mapping[str, dt.datetime], *, reason: str = "", order_ref: str = ""
    ) -> frozenset[str]:
        """Apply `set_due` efficiently to a few hundred tasks. `moments` maps task IDs to their new due times.

        Return the IDs of the changed tasks. Completed, cancelled and unknown tasks are ignored.

        Raises:
            NotAuthorized: The actor may not change one of the tasks. No task is changed.
        """
        locked_tasks = lock_tasks(self._tx, [parse_id(task_id, TaskNotFound) for task_id in moments])
        if self._tx.actor is not SYSTEM:
            for instance, row in locked_tasks:
                check_task(self._tx, "set_due", self._view(instance, row))
        moves = [DueDateChange(instance, row, moments[str(row["id"])]) for instance, row in locked_tasks]
        moved = change_due_dates(self._tx, moves, reason=reason, order_ref=order_ref)
        return frozenset(str(row["id"]) for row in moved)

    def set_priority(self, task_id: str, priority: int, *, reason: str = "") -> Task:
        """Set a task's priority, from 0 to 100.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            InvalidArgument: The priority is out of range.
            NotAuthorized: The actor lacks permission.
        """
        if not 0 <= priority <= _HIGHEST_PRIORITY:
            raise InvalidArgument(f"Expected a priority from 0 to {_HIGHEST_PRIORITY}, but got {priority}.")
        instance, row = self._lock(task_id)
        check_task(self._tx, "set_priority", self._view(instance, row))
        updated_row = self._update_row(row, priority=priority)
        details = {"task": str(row["id"]), "priority": priority, "previous": row["priority"], "reason": reason}
        instance.record("task_priority_changed", row["element_id"], details, by=self._tx.actor)
        event_fields = {**instance_event_fields(self._tx, instance), **task_event_fields(updated_row)}
        self._tx.emit(TaskPriorityChanged(**event_fields, previous_priority=row["priority"], reason=reason))
        return self._save_and_view(instance, updated_row)

    def name_anew(self, task_id: str, variables: Mapping[str, object]) -> Task:
        """Re-evaluate an open task's name expression with `variables`. Actors except `SYSTEM` get `NotAuthorized`."""
        instance, row = self._lock(task_id)
        return self._save_and_view(instance, recompute_task_name(self._tx, instance, row, variables))

    def offer(self, task_id: str, groups: Collection[str], *, reason: str = "") -> Task:
        """Add candidate groups to a task.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            NotAuthorized: The actor lacks permission.
        """
        instance, row = self._lock(task_id)
        check_task(self._tx, "offer", self._view(instance, row))
        current_groups = read_names(row["candidate_groups"])
        new_groups = [group for group in dict.fromkeys(groups) if group not in current_groups]
        if not new_groups:
            return self._view(instance, row)
        updated_row = {**row, "candidate_groups": write_names((*current_groups, *new_groups))}
        _OFFER.put(self._tx.connection, {"key": row["id"], "new_groups": updated_row["candidate_groups"]})
        move_candidates(self._tx, (row, updated_row))
        details = {"task": str(row["id"]), "groups": new_groups, "reason": reason}
        instance.record("task_offered", row["element_id"], details, by=self._tx.actor)
        event_fields = {**instance_event_fields(self._tx, instance), **task_event_fields(updated_row)}
        self._tx.emit(TaskOffered(**event_fields, reason=reason, further_groups=tuple(new_groups)))
        return self._save_and_view(instance, updated_row)

    def escalate(self, task_id: str, code: str, variables: Mapping[str, object] | None = None) -> None:
        """Throw a BPMN escalation from an open task, first to its boundary events and then to the enclosing scopes.

        An uncaught escalation is not an error. The audit log records that nothing caught it.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            InstanceNotActive: The instance is suspended or has ended.
            InvalidVariables: A variable cannot be stored without loss.
            NotAuthorized: The actor lacks permission.
        """
        valid_variables = checked_variables(self._tx, variables)
        instance, row = self._lock(task_id, may_create_tasks=True)
        check_task(self._tx, "escalate", self._view(instance, row))
        expect_unprotected_variables(self._tx, instance.deployed.process, valid_variables)
        details: dict[str, object] = {"task": str(row["id"]), "code": code}
        if valid_variables:
            details["variables"] = valid_variables
        instance.record("task_escalated", row["element_id"], details, by=self._tx.actor)
        wait_id = row["wait_id"]
        part = row["part"]
        stepper.advance(
            instance,
            lambda process: process.escalate(wait_id, part, code, valid_variables),
            part=part,
            submitted=valid_variables,
        )
        instance.save()
        self._tx.dispatch()

    def hold(self, task_id: str) -> Task:
        """Lock an open task's instance until the transaction ends, and return the task with its variables.

        Use this to check that the data a user saw is still current before you act on it.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
        """
        self._lock(task_id, require_active=False)
        return self.get(task_id)

    def check(self, act: str, task: Task) -> None:
        """Check the actor's permission for an application-defined operation on a task, such as `save_draft`.

        Raises:
            NotAuthorized: The actor lacks permission.
        """
        check_task(self._tx, act, task)

    def refusal(self, act: str, task: Task, actor: Actor, *, assignee: str | None = None) -> EngineError | None:
        """Return the error with which the policy would deny `act` to `actor`, or None if it is allowed.

        Use this to show a user only the actions that they can perform.
        """
        try:
            check_task(self._tx, act, task, actor=actor, assignee=assignee)
        except (NotAuthorized, TaskAlreadyClaimed) as error:
            return error
        return None

    def complete(
        self,
        task_id: str,
        variables: Mapping[str, object] | None = None,
        *,
        outcome: str | None = None,
        comment: str | None = None,
        words: Mapping[str, str] | None = None,
        idempotency_key: str | None = None,
    ) -> Task:
        """Complete a task, run its instance until it waits again or ends, and return the completed task.

        The task stays completed even if a later step fails. The audit entry records `outcome`, `comment` and `words`,
        which maps outcome codes to the labels that the user saw.

        Raises:
            TaskNotFound: The task does not exist.
            TaskNotActive: The task is already completed or cancelled.
            NotAuthorized: The actor is neither the assignee nor a candidate, or may not make this decision.
            InstanceNotActive: The instance is suspended or has ended.
            InvalidVariables: A variable cannot be stored without loss.
            ExpressionError: The instance cannot be stored with these variables.
            IdempotencyMismatch: The idempotency key was used for a different command.
        """
        submitted = checked_variables(self._tx, variables)
        arguments = {"task": task_id, "variables": submitted, "outcome": outcome, "comment": comment}
        return self._commands.once(
            Task,
            "complete",
            arguments,
            lambda: self._complete(task_id, submitted, outcome, comment, dict(words or {})),
            idempotency_key,
        )

    def _complete(
        self,
        task_id: str,
        variables: dict[str, object],
        outcome: str | None,
        comment: str | None,
        outcome_labels: dict[str, str],
    ) -> Task:
        tx = self._tx
        tx.prefetch_for_task(parse_id(task_id, TaskNotFound))
        instance, row = self._lock(task_id, may_create_tasks=True)
        task = self._view(instance, row)
        check_task(tx, "complete", task, variables=variables)
        # The variables must not set another step's protected decision, nor let a restricted actor choose assignees.
        expect_no_decision(instance, row["element_id"], variables)
        expect_no_steering(instance, variables, row)
        if tx.journal is not None:
            tx.journal.note_task(instance, row)
        updated_row = self._update_row(row, state=TaskState.COMPLETED, ended_at=tx.now, completed_by=tx.actor.id)
        drop_candidates(tx, row)
        details: dict[str, object] = {"task": str(row["id"])}
        if variables:
            details["variables"] = variables
        if outcome is not None:
            details["outcome"] = outcome
        if comment:
            details["comment"] = comment
        if outcome_labels:
            details["words"] = outcome_labels
        instance.record("task_completed", row["element_id"], details, by=tx.actor)
        event_fields = {**instance_event_fields(tx, instance), **task_event_fields(updated_row)}
        tx.emit(
            TaskCompleted(**event_fields, variables=variables, outcome=outcome, comment=comment, form_id=task.form_id)
        )
        wait_id = row["wait_id"]
        part = row["part"]
        tx.finished_task = FinishedTask(str(row["id"]), outcome_labels, outcome)
        try:
            stepper.advance(
                instance,
                lambda process: process.complete(wait_id, part, variables),
                part=part,
                submitted=variables,
                handled=frozenset({wait_id}),
            )
        except StepFailed as failure:
            raise ExpressionError(
                f"Expected the task's variables to fit its diagram, but at {failure.element_id!r}: {failure.message}",
                element_id=failure.element_id,
                reason=failure.code,
            ) from failure
        finally:
            tx.finished_task = None
        return self._save_and_view(instance, updated_row)

    def _lock(
        self, task_id: str, *, may_create_tasks: bool = False, require_active: bool = True
    ) -> tuple[LockedInstance, dict[str, Any]]:
        """Lock an open task's instance, and return the instance and the task's row.

        With `may_create_tasks`, a task ID is reserved in the same round trip. With `require_active`, the instance must
        be running.
        """
        key = parse_id(task_id, TaskNotFound)
        tx = self._tx
        prefetch_groups(tx)
        instance, (row, *id_rows) = _TASK_INSTANCE.find(
            tx, {"key": key}, (TASK_WITH_STATE, {"key": key}), *(task_id_prefetch(tx) if may_create_tasks else ())
        )
        if instance is None or row is None:
            raise TaskNotFound(task_id=task_id)
        tx.task_ids += [id_row["id"] for id_row in id_rows if id_row is not None]
        # The head is the main part of the instance's saved state, which was read with the task.
        instance.state_head = row.pop("head")
        if not TASK_TRANSITIONS[row["state"]]:
            raise TaskNotActive(
                f"Expected an open task, but it is {row['state']}.",
                task_id=task_id,
                state=row["state"],
                by=row["completed_by"],
                at=row["ended_at"],
            )
        if require_active:
            instance.ensure_active()
        return instance, row

    def _update_row(self, row: dict[str, Any], **values: object) -> dict[str, Any]:
        updated_row = {**row, **values}
        if "state" in values:
            updated_row["state"] = str(values["state"])
        parameters = {f"new_{name}": updated_row[name] for name in values}
        parameters |= {"key": row["id"], "seen_state": row["state"], "seen_assignee": row["assignee"]}
        _update_statement(*values).put(
            self._tx.connection, parameters, otherwise=lambda: ConcurrentUpdate(task_id=str(row["id"]))
        )
        if updated_row["ended_at"] is None:
            move_candidates(self._tx, (row, updated_row))
        return updated_row

    def _view(self, instance: LockedInstance, row: Mapping[str, Any]) -> Task:
        return task_view(row, instance.deployed.definition)

    def _save_and_view(self, instance: LockedInstance, row: Mapping[str, Any]) -> Task:
        instance.save()
        self._tx.dispatch()
        return self._view(instance, row)
