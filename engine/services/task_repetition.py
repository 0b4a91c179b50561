"""Asks one participant of a parallel task again, or a further one, while the others are still working."""

from __future__ import annotations

from sqlalchemy import select

from saanphaen.engine.errors import InstanceNotFound, NotAuthorized
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import SYSTEM
from saanphaen.engine.services.authority import check_task
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.task_lists import TaskLists
from saanphaen.engine.store import TaskRow


class Repetitions:
    """Repeat and add items of parallel multi-instance user tasks and sub-processes."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        self._tasks = TaskLists(tx)

    def repeat(self, task_id: str, *, reason: str = "", item: object = None) -> None:
        """Open a new task for the item of a completed one. The activity then waits for the new task too.

        For example, a task asks three offices for their opinions, and each office is one item. One office has answered
        and wants to correct its answer. It gets a new task, while the other two keep theirs.

        Unlike reopening, this undoes nothing and needs no snapshot. The authority policy checks the action `reopen`.

        To repeat an item several times, always pass its first task. The engine finds the item by the task's index in
        the activity, and a repeated task gets a new index beyond the end of the collection. So does the task of an
        item that was added, so pass the `item` itself if the collection can grow.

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
        activity_ids = _possible_activities(instance, task.element_id)
        self._advance(instance, lambda process: process.repeat_body(state_part, activity_ids, item))

    def add(self, instance_id: str, element_id: str, variable: str, item: object) -> None:
        """Append an item to the list in `variable`, and open the task `element_id` for it. Only `SYSTEM` may do so.

        An activity that is still ahead gets the item when it starts. One that has finished runs again for the item, if
        its scope is still open and nothing but an end event follows it. Otherwise the item gets no task.

        Raises:
            InstanceNotFound: The instance does not exist.
            InstanceNotActive: The instance is suspended or has ended.
            NotAuthorized: The actor is not `SYSTEM`.
        """
        if self._tx.actor is not SYSTEM:
            raise NotAuthorized("Expected the system to add an item, but a person asked for it.")
        instance = lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))
        instance.ensure_active()
        activity_ids = _possible_activities(instance, element_id)
        self._advance(instance, lambda process: process.add_item(variable, item, activity_ids))

    def _advance(self, instance: LockedInstance, action: stepper.StepAction) -> None:
        stepper.advance(instance, action)
        instance.save()
        self._tx.dispatch()


def _possible_activities(instance: LockedInstance, element_id: str) -> list[str]:
    """Return the IDs that a task's multi-instance activity can have: its own, and that of the sub-process around it."""
    # The element is missing if the instance has since migrated to a version without this step.
    element = instance.deployed.process.elements.get(element_id)
    return [element.id, element.scope] if element else [element_id]
