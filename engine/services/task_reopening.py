"""Reopens completed tasks, so that a user can undo a completion that has had no consequences yet.

`keeping` writes a journal of what a completion changes, `refusal` says whether that can still be undone, and `reopen`
undoes it. An instance keeps only the journal of its latest completion.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from saanphaen.engine.errors import EngineError, NotAuthorized, TaskAlreadyClaimed, TaskFollowed, TaskNotFound
from saanphaen.engine.execution import task_reopening
from saanphaen.engine.execution.completion_journal import AUTOMATIC_STEP, OTHER_INSTANCE, CompletionJournal
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.stepper import StepFailed
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import Actor
from saanphaen.engine.services.authority import check_task
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.jobs import Jobs
from saanphaen.engine.services.task_lists import TaskLists
from saanphaen.engine.states import JobKind, TaskState
from saanphaen.engine.views import Job, KeptCompletion, Task


class Reopenings:
    """Undo the completion of user tasks."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        self._tasks = TaskLists(tx)

    @contextmanager
    def keeping(self, task_id: str, *, memo: object = None) -> Iterator[CompletionJournal]:
        """Save a journal so that a task completed inside this `with` block can be reopened later.

        No journal is kept if the completion exchanges messages with other instances, starts or cancels them, runs a
        handler that has no entry in `Ports.inverses`, or if the application calls `make_final`. After the block,
        `is_reversible` of the yielded object says whether one was kept. `memo` is stored and deleted with it.

        A completion is also final if it sends a signal to other instances, creates an external job or leads to a failed
        step. If it ends a top-level instance, the journal is kept for seven days.

        Raises:
            TaskNotFound: The task does not exist.
        """
        tx = self._tx
        journal = CompletionJournal(tx, parse_id(task_id, TaskNotFound))
        tx.journal = journal
        tx.session.final_reason = ""
        try:
            yield journal
            if journal.instance is not None:
                if journal.new_job_ids and not journal.final_reason():
                    self._run_own_deliveries(journal, journal.instance)
                journal.save(journal.instance, memo)
            else:
                self._tasks.get(task_id)  # Nothing was completed, so nothing has checked that the task exists.
        finally:
            tx.journal = None

    def hold(self, task_id: str) -> KeptCompletion:
        """Lock the instances that reopening a task would change, and return what was kept of its completion.

        Raises:
            TaskNotFound: The task does not exist.
        """
        task = self._tasks.get(task_id)
        task_reopening.lock_journal_owner(lock_instance(self._tx, int(task.instance_id)))
        return self.kept(task)

    def kept(self, task: Task) -> KeptCompletion:
        """Return what was kept of a task's completion, without locking anything."""
        journal = task_reopening.find_journal(self._tx, int(task.instance_id))
        if journal is None or journal["task"] != int(task.id):
            return KeptCompletion()
        return KeptCompletion(
            capacity=journal.get("capacity", ""),
            outcome=journal.get("outcome"),
            following_task_ids=tuple(map(str, journal.get("opened_tasks", ()))),
            memo=journal.get("memo"),
        )

    def refusal(self, task_id: str, actor: Actor | None = None, *, ignore_claims: bool = False) -> EngineError | None:
        """Return the error that `reopen` would raise for `actor` (by default the current actor), or None.

        With `ignore_claims`, return the error that would remain if the following tasks were released.

        Raises:
            TaskNotFound: The task does not exist.
        """
        task = self._tasks.get(task_id)
        try:
            self._check_can_reopen(task, actor, ignore_claims=ignore_claims)
        except (NotAuthorized, TaskAlreadyClaimed, TaskFollowed) as error:
            return error
        return None

    def reopen(self, task_id: str, *, reason: str = "") -> Task:
        """Reopen a completed task, and restore the tasks, event subscriptions and timers that its completion ended.

        Tasks that the completion created are cancelled. The audit log keeps both the completion and the reopening.

        Raises:
            TaskNotFound: The task does not exist.
            TaskFollowed: The process has advanced, or `keeping` saved no journal. `facts` has the details.
            NotAuthorized: The actor lacks permission.
        """
        key = parse_id(task_id, TaskNotFound)
        instance = lock_instance(self._tx, int(self._tasks.get(task_id).instance_id))
        task_reopening.lock_journal_owner(instance)
        self._check_can_reopen(self._tasks.get(task_id))
        task_reopening.reopen(instance, key, reason=reason)
        instance.save()
        self._tx.dispatch()
        return self._tasks.get(task_id)

    def _run_own_deliveries(self, journal: CompletionJournal, instance: LockedInstance) -> None:
        """Deliver the messages and child results that a step sent to its own instance or its caller.

        These jobs would otherwise run after the commit. If one fails, they are all rolled back. That makes the
        completion final, as does any other job, or a message from elsewhere, which reopening would lose.
        """
        try:
            with self._undone_on_failure(instance):
                self._deliver_in_order(journal, instance)
        except StepFailed:
            journal.make_final(AUTOMATIC_STEP)

    def _deliver_in_order(self, journal: CompletionJournal, instance: LockedInstance) -> None:
        jobs = Jobs(self._tx)
        seen_count = 0
        message_count = 0
        while seen_count < len(journal.new_job_ids):  # A delivery can queue further jobs.
            job = jobs.get(journal.new_job_ids[seen_count])
            seen_count += 1
            if job.kind == JobKind.MESSAGE:
                message_count += 1
            if _is_own_delivery(job, instance) and message_count <= journal.sent_message_count():
                jobs.run(job.id, wait=True)
            elif job.kind != JobKind.TIMER:
                journal.make_final(OTHER_INSTANCE)
                return

    @contextmanager
    def _undone_on_failure(self, instance: LockedInstance) -> Iterator[None]:
        """Open a savepoint. If a step fails in it, also forget what the transaction has noted in memory since."""
        tx = self._tx
        log_lengths = [(log, len(log)) for log in (tx.dispatched_events, tx.handler_calls, tx.immediate_job_ids)]
        try:
            with tx.savepoint():
                yield
        except StepFailed:
            for log, length in log_lengths:
                del log[length:]
            tx.forget_events()
            for stale_id in filter(None, (instance.id, instance.parent_id)):
                tx.locked_instances.pop(stale_id, None)
            raise

    def _check_can_reopen(self, task: Task, actor: Actor | None = None, *, ignore_claims: bool = False) -> None:
        if task.state is not TaskState.COMPLETED:
            raise TaskFollowed(f"Expected a finished task, but it is {task.state}.", task_id=task.id, kind="")
        check_task(self._tx, "reopen", task, actor=actor)
        obstacle = task_reopening.find_reopen_obstacle(
            self._tx, int(task.instance_id), int(task.id), actor or self._tx.actor, ignore_claims=ignore_claims
        )
        if obstacle is not None:
            raise task_reopening.make_reopen_error(int(task.id), obstacle)


def _is_own_delivery(job: Job, instance: LockedInstance) -> bool:
    """Return whether a job delivers something to an instance or, after its end, to its caller."""
    receiver_id = instance.parent_id if instance.ended_at else instance.id
    return job.kind in {JobKind.MESSAGE, JobKind.CHILD_DONE} and job.instance_id == str(receiver_id)
