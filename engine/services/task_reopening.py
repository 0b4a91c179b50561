"""Reopens completed tasks, so that a user can undo a completion that has had no consequences yet."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from engine.errors import EngineError, NotAuthorized, TaskAlreadyClaimed, TaskFollowed, TaskNotFound
from engine.execution import task_reopening
from engine.execution.run_locks import lock_instance
from engine.execution.stepper import StepFailed
from engine.execution.transaction import LockedInstance, Transaction
from engine.ports import Actor
from engine.services.authority import check_task
from engine.services.ids import parse_id
from engine.services.jobs import Jobs
from engine.services.task_lists import TaskLists
from engine.states import JobKind, TaskState
from engine.views import Job, Task

_OPEN = frozenset({TaskState.CREATED, TaskState.ASSIGNED})


def _is_delivery_to(job: Job, instance: LockedInstance) -> bool:
    return job.kind in {JobKind.MESSAGE, JobKind.CHILD_DONE} and job.instance_id == str(instance.id)


class Reopenings:
    """Undo the completion of user tasks."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        self._tasks = TaskLists(tx)

    @contextmanager
    def keeping(self, task_id: str) -> Iterator[None]:
        """Save a snapshot so that a task completed inside this `with` block can be reopened later.

        No snapshot is kept if the completion sends messages, starts or cancels other instances, or runs a handler that
        has no entry in `Ports.inverses`. `refusal` then reports that the task cannot be reopened.

        Raises:
            TaskNotFound: The task does not exist.
        """
        task = self._tasks.named([task_id]).get(task_id)
        if task is None:
            raise TaskNotFound(task_id=task_id)
        instance = lock_instance(self._tx, int(task.instance_id))
        if self._tasks.named([task_id])[task_id].state not in _OPEN:
            yield  # Someone else finished the task first. The command inside the block reports that.
            return
        with task_reopening.snapshot_for_reopening(
            instance, int(task_id), run_pending_jobs=self._run_pending_deliveries
        ):
            yield

    def refusal(self, task_id: str, actor: Actor | None = None) -> EngineError | None:
        """Return the error that `reopen` would raise for `actor` (by default the current actor), or None.

        Raises:
            TaskNotFound: The task does not exist.
        """
        task = self._tasks.get(task_id)
        try:
            self._check_can_reopen(task, actor)
        except (NotAuthorized, TaskAlreadyClaimed, TaskFollowed) as error:
            return error
        return None

    def reopen(self, task_id: str, *, reason: str = "") -> Task:
        """Reopen a completed task, and restore the tasks, event subscriptions and timers that its completion ended.

        Tasks that the completion created are cancelled. The audit log keeps both the completion and the reopening.

        Raises:
            TaskNotFound: The task does not exist.
            TaskFollowed: The process has advanced, or `keeping` saved no snapshot. `facts` has the details.
            NotAuthorized: The actor lacks permission.
        """
        key = parse_id(task_id, TaskNotFound)
        instance = lock_instance(self._tx, int(self._tasks.get(task_id).instance_id))
        self._check_can_reopen(self._tasks.get(task_id))
        task_reopening.reopen(instance, key, reason=reason)
        instance.save()
        self._tx.dispatch()
        return self._tasks.get(task_id)

    def _run_pending_deliveries(self, instance: LockedInstance) -> bool:
        """Deliver the messages and child results that a step sent to its own instance or its caller.

        These jobs would otherwise run after the commit. If one fails, roll them all back and return False.
        """
        tx = self._tx
        jobs = Jobs(self._tx)
        # A savepoint does not undo these in-memory lists, so they are cut back by hand. `tx.woken` holds the IDs of the
        # jobs to run after the commit.
        log_lengths = [(log, len(log)) for log in (tx.dispatched_events, tx.handler_calls, tx.immediate_job_ids)]
        done_ids: set[int] = set()
        try:
            with tx.savepoint():
                while pending_ids := [
                    job_id
                    for job_id in tx.immediate_job_ids
                    if job_id not in done_ids and _is_delivery_to(jobs.get(job_id), instance)
                ]:
                    done_ids.add(pending_ids[0])
                    jobs.run(pending_ids[0], wait=True)
        except StepFailed:
            for log, length in log_lengths:
                del log[length:]
            tx.forget_events()
            # The cached instance is stale after the rollback and must be reloaded.
            del tx.locked_instances[instance.id]
            return False
        return True

    def _check_can_reopen(self, task: Task, actor: Actor | None = None) -> None:
        if task.state is not TaskState.COMPLETED:
            raise TaskFollowed(f"Expected a finished task, but it is {task.state}.", task_id=task.id, kind="")
        check_task(self._tx, "reopen", task, actor=actor)
        obstacle = task_reopening.find_reopen_obstacle(self._tx, int(task.instance_id), int(task.id))
        if obstacle is not None:
            raise task_reopening.make_reopen_error(int(task.id), obstacle)
