"""Working on a task claims it, so nobody has to claim a task first."""

from __future__ import annotations

from saanphaen.engine import Actor, Task, UnitOfWork


def can_work_on(read: UnitOfWork, task: Task, actor: Actor) -> bool:
    """Return whether a task is open, and the actor holds it or could claim it."""
    # The permission to save a draft shows that the assignee may still work on the task.
    action = "save_draft" if task.assignee == actor.id else "claim"
    return task.ended_at is None and read.tasks.refusal(action, task, actor) is None


def claim_for_work(uow: UnitOfWork, task_id: str) -> Task:
    """Lock a task until the transaction ends, claim it if necessary, and return it with its variables.

    Raises:
        TaskNotActive: The task is already completed or cancelled.
        TaskAlreadyClaimed: A colleague holds the task.
        NotAuthorized: The actor may not do the task.
    """
    task = uow.tasks.hold(task_id)
    if task.assignee == uow.actor.id:
        uow.tasks.check("save_draft", task)
        return task
    uow.tasks.claim(task_id)
    return uow.tasks.get(task_id)
