"""Asks one participant of a parallel task again, while the others are still working."""

from __future__ import annotations

from sqlalchemy import select

from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.authority import check_task
from saanphaen.engine.services.task_lists import TaskLists
from saanphaen.engine.store import TaskRow


class Repetitions:
    """Repeat items of parallel multi-instance user tasks and sub-processes."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        self._tasks = TaskLists(tx)

    def repeat(self, task_id: str, *, reason: str = "") -> None:
        """Open a new task for the item of a completed one. The activity then waits for the new task too.

        For example, a task asks three offices for their opinions, and each office is one item. One office has answered
        and wants to correct its answer. It gets a new task, while the other two keep theirs.

        Unlike reopening, this undoes nothing and needs no snapshot. The authority policy checks the action `reopen`.

        To repeat an item several times, always pass its first task. The engine finds the item by the task's index in
        the activity, and a repeated task gets a new index beyond the end of the collection.

        For a task directly inside a parallel multi-instance sub-process, the item runs that sub-process again.

        Raises:
            TaskNotFound: The task does not exist.
            InstanceNotActive: The instance is suspended or has ended.
            StateConflict: The activity has ended, the item is open, or the diagram has used its result.
            NotAuthorized: The actor lacks permission.
        """
        task = self._tasks.get(task_id)
        instance = lock_instance(self._tx, int(task.instance_id))
        check_task(self._tx, "reopen", task)
        instance.ensure_active()
        # The name of the task's part of the stored state ends in its index in the activity.
        state_part = self._tx.connection.execute(select(TaskRow.part).where(TaskRow.id == int(task.id))).scalar_one()
        instance.record("task_repeated", task.element_id, {"task": task.id, "reason": reason}, by=self._tx.actor)
        element = instance.deployed.process.elements.get(task.element_id)
        # The multi-instance activity is the task itself or the sub-process around it.
        # The element is missing if the instance has since migrated to a version without this step.
        candidate_activity_ids = [element.id, element.scope] if element else [task.element_id]
        stepper.advance(instance, lambda process: process.repeat_body(state_part, candidate_activity_ids))
        instance.save()
        self._tx.dispatch()
