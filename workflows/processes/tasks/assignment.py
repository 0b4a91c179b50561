"""Says whether a person can work on, release or reassign an open task, and releases and reassigns it."""

from __future__ import annotations

from saanphaen.engine import Actor, EngineError, InstanceNotActive, Task, TaskNotActive, UnitOfWork
from saanphaen.workflows.core.errors import N_, DomainError


class NobodyToReleaseTo(DomainError):
    """Expected a task that others can claim, but its diagram gives it to one person."""

    code = "nobody_to_release_to"
    user_message = N_("This task was given to you by name, so nobody else could claim it.")


class CannotDoTask(DomainError):
    """Expected a new assignee who may do the task."""

    code = "cannot_do_task"
    fields = ("colleague",)
    user_message = N_("This person may not do this task. Choose another.")


def why_not_work_on(read: UnitOfWork, task: Task, actor: Actor) -> EngineError | None:
    """Return why a person can neither claim a task nor fill in its form, or None if they can. It checks permission."""
    if task.ended_at is not None:
        return TaskNotActive(task_id=task.id)
    action = "complete" if task.assignee == actor.id else "claim"
    return read.tasks.refusal(action, task, actor) or _why_paused(task)


def why_not_release(read: UnitOfWork, task: Task, actor: Actor) -> EngineError | DomainError | None:
    """Return why a person cannot hand a claimed task back to its candidates, or None if they can.

    It checks permission.
    """
    if refusal := read.tasks.refusal("release", task, actor):
        return refusal
    return None if task.candidate_groups or task.candidate_users else NobodyToReleaseTo()


def release_task(uow: UnitOfWork, task_id: str) -> None:
    """Hand a task back to its candidates, or raise what `why_not_release` returns. Its draft stays with it."""
    if refusal := why_not_release(uow, uow.tasks.hold(task_id), uow.actor):
        raise refusal
    uow.tasks.release(task_id)


def why_not_reassign(read: UnitOfWork, task: Task, actor: Actor) -> EngineError | None:
    """Return why a person cannot give their task to a colleague, or None if they can. It checks permission."""
    if task.ended_at is not None:
        return TaskNotActive(task_id=task.id)
    return read.tasks.refusal("release", task, actor) or _why_paused(task)


def reassign_task(uow: UnitOfWork, task_id: str, assignee: str, reason: str) -> bool:
    """Give the actor's or a subordinate's task to another person, unless that person already has it.

    Return false if that person has the task already.

    Raises:
        NotAuthorized: The actor may not reassign the task.
        CannotDoTask: The other person may not do the task.
    """
    task = uow.tasks.hold(task_id)
    if refusal := uow.tasks.refusal("assign", task, uow.actor, assignee=assignee):
        # The policy names either the person whom it rejects, or the present assignee who is in the actor's way.
        is_about_assignee = refusal.facts.get("assignee") == assignee != task.assignee
        raise CannotDoTask if is_about_assignee else refusal
    if task.assignee == assignee:
        return False
    uow.tasks.assign(task_id, assignee, reason=reason)
    return True


def _why_paused(task: Task) -> InstanceNotActive | None:
    return InstanceNotActive(instance_id=task.instance_id) if task.is_suspended else None
