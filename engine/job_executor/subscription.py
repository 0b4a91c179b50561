"""Run a Python function for each external job of one type, extending its lease and reporting the outcome."""

from __future__ import annotations

import datetime as dt
import threading
import uuid
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final

from saanphaen.engine.errors import (
    AsyncCallback,
    ConcurrentUpdate,
    DatabaseUnavailable,
    EngineError,
    InstanceNotActive,
    InvalidArgument,
    JobNotFound,
    JobNotLocked,
)
from saanphaen.engine.logs import EventLog
from saanphaen.engine.ports import BpmnError
from saanphaen.engine.process_engine import ProcessEngine
from saanphaen.engine.views import Job

log = EventLog(__name__)

JobFunction = Callable[[Job], Mapping[str, object] | None]
_POLL_SECONDS: Final = 0.5
_EXTENSIONS_PER_LEASE: Final = 3  # so that one extension can fail without losing the job
_NOT_THE_JOBS_FAULT: Final = (JobNotFound, JobNotLocked, InstanceNotActive, ConcurrentUpdate, DatabaseUnavailable)


@dataclass(frozen=True, slots=True)
class Subscription:
    """A function that was registered with `Worker.job`, and its settings."""

    engine: ProcessEngine
    job_type: str
    function: JobFunction
    # The length of the lease on a job.
    lock: dt.timedelta
    # The BPMN error code to throw for each exception class.
    errors: Mapping[type[Exception], str]
    threads: int

    def serve(self, stopping: threading.Event) -> None:
        """Run jobs as they arrive, until `stopping` is set."""
        while not stopping.is_set():
            try:
                if not self.run_one():
                    stopping.wait(_POLL_SECONDS)
            except Exception:  # the thread must outlive a database outage
                log.warning("external_jobs_interrupted", extra={"type": self.job_type}, exc_info=True)
                stopping.wait(self.engine.config.heartbeat.total_seconds())

    def run_one(self) -> bool:
        """Run the next waiting job, and return whether there was one."""
        owner = f"worker-{uuid.uuid4().hex[:12]}"  # one per attempt, so that a late attempt cannot answer for another
        jobs = self.engine.fetch_jobs(self.job_type, worker=owner, lock=self.lock)
        for job in jobs:
            try:
                with self._keep_lease_alive(job, owner):
                    self._report(job, owner, self._call_function(job))
            except _NOT_THE_JOBS_FAULT as error:
                log.warning("job_result_not_recorded", extra={"job_id": job.id, "code": error.code})
        return bool(jobs)

    def _call_function(self, job: Job) -> object:
        """Call the job's function, and return its result or the exception that it raised."""
        try:
            return self.function(job)
        except (BpmnError, AsyncCallback) as error:
            return error
        except BaseException as error:  # `sys.exit` or `CancelledError` must not end a worker thread either
            if not isinstance(error, Exception) and threading.current_thread() is threading.main_thread():
                raise
            for error_class in type(error).__mro__:
                if error_class in self.errors:
                    return BpmnError(self.errors[error_class], str(error))
            log.warning("job_failed", extra={"job_id": job.id, "code": "job_failed"}, exc_info=True)
            return error

    def _report(self, job: Job, owner: str, outcome: object) -> None:
        try:
            self._record_outcome(job, owner, outcome)
        except _NOT_THE_JOBS_FAULT:
            raise
        except EngineError as error:  # the engine rejects the result, and would reject it again
            self.engine.fail_job(job.id, str(error), retries=0, worker=owner)

    def _record_outcome(self, job: Job, owner: str, outcome: object) -> None:
        if isinstance(outcome, BpmnError):
            self.engine.throw_error(job.id, outcome.code, outcome.message, outcome.variables, worker=owner)
        elif isinstance(outcome, AsyncCallback):
            raise outcome
        elif isinstance(outcome, BaseException):
            self.engine.fail_job(job.id, f"{type(outcome).__name__}: {outcome}", worker=owner)
        elif outcome is None or isinstance(outcome, Mapping):
            self.engine.finish_job(job.id, outcome, worker=owner)
        else:
            raise InvalidArgument(f"Expected a mapping of variables or None, but got {type(outcome).__name__}.")

    @contextmanager
    def _keep_lease_alive(self, job: Job, owner: str) -> Iterator[None]:
        done = threading.Event()

        def extend() -> None:
            while not done.wait(self.lock.total_seconds() / _EXTENSIONS_PER_LEASE):
                try:
                    with self.engine.unit_of_work() as uow:
                        uow.jobs.extend(job.id, worker=owner, lock=self.lock)
                except (JobNotFound, JobNotLocked):
                    return
                except EngineError as error:
                    log.warning("job_lease_not_extended", extra={"job_id": job.id, "code": error.code})

        thread = threading.Thread(target=extend, name=f"lease-{job.id}", daemon=True)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()
