"""Finished tasks that open again: somebody takes back what they have done, while nothing has come of it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from engine.errors import EngineError, NotAuthorized, TaskAlreadyClaimed, TaskFollowed, TaskNotFound
from engine.execution import task_reopening
from engine.execution.run_locks import lock_run
from engine.execution.stepper import StepFailed
from engine.execution.transaction import Run, Transaction
from engine.ports import Actor
from engine.services.authority import check_task
from engine.services.ids import number
from engine.services.jobs import Jobs
from engine.services.task_lists import TaskLists
from engine.states import JobKind, TaskState
from engine.views import Job, Task

_OPEN = frozenset({TaskState.CREATED, TaskState.ASSIGNED})


def _is_for(job: Job, run: Run) -> bool:
    return job.kind in {JobKind.MESSAGE, JobKind.CHILD_DONE} and job.instance_id == str(run.id)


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
        found = self._tasks.named([task_id]).get(task_id)
        if found is None:
            raise TaskNotFound(task_id=task_id)
        run = lock_run(self._tx, int(found.instance_id))
        if self._tasks.named([task_id])[task_id].state not in _OPEN:
            yield  # whoever was faster has finished it: that is for the verb inside to say
            return
        with task_reopening.keeping(run, int(task_id), go_on=self._go_on):
            yield

    def refusal(self, task_id: str, actor: Actor | None = None) -> EngineError | None:
        """Return the error that `reopen` would raise for `actor` (by default the current actor), or None.

        Raises:
            TaskNotFound: The task does not exist.
        """
        task = self._tasks.get(task_id)
        try:
            self._check(task, actor)
        except (NotAuthorized, TaskAlreadyClaimed, TaskFollowed) as refused:
            return refused
        return None

    def reopen(self, task_id: str, *, reason: str = "") -> Task:
        """Reopen a completed task, and restore the tasks, event subscriptions and timers that its completion ended.

        Tasks that the completion created are cancelled. The audit log keeps both the completion and the reopening.

        Raises:
            TaskNotFound: The task does not exist.
            TaskFollowed: The process has advanced, or `keeping` saved no snapshot. `facts` has the details.
            NotAuthorized: The actor lacks permission.
        """
        key = number(task_id, TaskNotFound)
        run = lock_run(self._tx, int(self._tasks.get(task_id).instance_id))
        self._check(self._tasks.get(task_id))
        task_reopening.reopen(run, key, reason=reason)
        run.save()
        self._tx.dispatch()
        return self._tasks.get(task_id)

    def _go_on(self, run: Run) -> bool:
        """Do what a step has sent to its own run or its caller, else done after the commit; what fails is left."""
        tx, jobs = self._tx, Jobs(self._tx)
        marks = [(noted, len(noted)) for noted in (tx.happened, tx.worked, tx.woken)]
        done: set[int] = set()
        try:
            with tx.savepoint():
                while own := [job for job in tx.woken if job not in done and _is_for(jobs.get(job), run)]:
                    done.add(own[0])
                    jobs.run(own[0], wait=True)
        except StepFailed:
            for noted, length in marks:
                del noted[length:]
            tx.forget_events()
            del tx.runs[run.id]  # it is read anew: what it knows is not so
            return False
        return True

    def _check(self, task: Task, actor: Actor | None = None) -> None:
        if task.state is not TaskState.COMPLETED:
            raise TaskFollowed(f"Expected a finished task, but it is {task.state}.", task_id=task.id, kind="")
        check_task(self._tx, "reopen", task, actor=actor)
        followed = task_reopening.in_the_way(self._tx, int(task.instance_id), int(task.id))
        if followed is not None:
            raise task_reopening.error_of(int(task.id), followed)
