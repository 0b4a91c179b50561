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
    """Verbs by which a finished task can open again."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        self._tasks = TaskLists(tx)

    @contextmanager
    def keeping(self, task_id: str) -> Iterator[None]:
        """Keep how the run of a task stands, so that the task, which is finished inside, can open again.

        Where that cannot be (it sends messages, begins or calls off other runs, or has work done that the host cannot
        take back) nothing is kept, and `refusal` says so.

        Raises:
            TaskNotFound: No task has this id.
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
        """Return why somebody, else the actor, cannot let a finished task open again now; None where they can.

        Raises:
            TaskNotFound: No task has this id.
        """
        task = self._tasks.get(task_id)
        try:
            self._check(task, actor)
        except (NotAuthorized, TaskAlreadyClaimed, TaskFollowed) as refused:
            return refused
        return None

    def reopen(self, task_id: str, *, reason: str = "") -> Task:
        """Let a finished task open again, and with it the tasks, events and timers that it had ended.

        What it has opened is withdrawn. History keeps both.

        Raises:
            TaskNotFound: No task has this id.
            TaskFollowed: Something has come of it, or it was never kept; the facts say who has done what since.
            NotAuthorized: The actor may not.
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
