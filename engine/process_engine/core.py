"""The process engine, which opens units of work and runs the jobs that each one causes.

A unit of work is one database transaction. The follow-up jobs that it creates (`uow.woken`) run right after its commit.
A `Duty` is a scheduled job of the application. The base class `Verbs` has the public commands and queries.
"""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from functools import cache
from typing import TYPE_CHECKING, Final, NamedTuple, Self, TypeVar

from typing_extensions import override

from saanphaen.engine.bpmn.reader import Limits
from saanphaen.engine.callbacks import synchronous, synchronous_or_none, synchronous_port
from saanphaen.engine.clock import SystemClock
from saanphaen.engine.config import EngineConfig
from saanphaen.engine.errors import (
    ConcurrentUpdate,
    DatabaseUnavailable,
    ExpressionError,
    InstanceNotFound,
    JobNotFound,
)
from saanphaen.engine.execution.model_cache import ModelCache
from saanphaen.engine.logs import EventLog
from saanphaen.engine.ports import SYSTEM, Actor, Clock, Ports
from saanphaen.engine.process_engine.scheduled_jobs import DueTimes, ScheduledJobRunner
from saanphaen.engine.process_engine.verbs import Verbs, as_actor
from saanphaen.engine.services.job_failures import JobFailure
from saanphaen.engine.services.jobs import Outcome
from saanphaen.engine.services.unclaimed_jobs import UnclaimedJobMonitor
from saanphaen.engine.store import schema
from saanphaen.engine.store.database import open_database
from saanphaen.engine.store.errors import explaining_failed_access
from saanphaen.engine.synchronous_ports import synchronous_ports
from saanphaen.engine.unit_of_work import Database, UnitOfWork, open_unit

if TYPE_CHECKING:
    from sqlalchemy import Engine

log = EventLog(__name__)

T = TypeVar("T")
_JOB_BATCH_SIZE: Final = 100


class Worked(NamedTuple):
    """The result of `ProcessEngine.work`: the number of jobs done and the next due time in UTC."""

    done: int
    next_at: dt.datetime | None


class _DueWork(NamedTuple):
    """The result of one poll: the jobs that are due, and when further work will be."""

    jobs: list[int]  # The IDs of the jobs that are due now, earliest first.
    next_job: dt.datetime | None
    # When each scheduled job is next due.
    scheduled_job_times: DueTimes


def _job_log_fields(job_id: int, uow: UnitOfWork | None, error: Exception | None = None) -> dict[str, object]:
    """Return the log fields of a job: its ID, its instances and, if it failed, the error code and element."""
    fields: dict[str, object] = {"job_id": job_id, "instances": list(uow.locked) if uow is not None else []}
    if error is None:
        return fields
    failure = JobFailure.of(error)
    element_id = failure.element_id
    # `in_hand` is the row of the job that was running.
    if uow is not None and (job := uow.jobs.in_hand) is not None:
        element_id = element_id or job["element_id"]
        if job["instance_id"] is not None:  # A job that starts a called process does not lock the caller.
            fields["instances"] = list(dict.fromkeys((job["instance_id"], *uow.locked)))
    return {**fields, "code": failure.code, "element_id": element_id}


def _error_if_unexpected(error: Exception) -> Exception | None:
    """Return the error if its traceback should be logged. An incident fully describes an expected error."""
    return None if JobFailure.of(error).is_expected else error


def _never() -> bool:
    return False


class ProcessEngine(Verbs):
    """A BPMN process engine that stores its state in one database. Create it with `open`.

    Threads can share an engine, and a forked child process can keep using it. Each command runs in its own transaction;
    use `unit_of_work` to combine several. The `actor` argument is an `Actor` or a person's ID. List methods return one
    page: pass the last ID as `after` to get the next.
    """

    def __init__(self, database: Database, clock: Clock) -> None:
        self._database = database
        self._given_clock = clock
        self._clock = synchronous_port("clock", clock, ("now",))
        unserved_timeout = database.config.unserved_after
        scheduled_jobs = list(database.ports.duties)
        if unserved_timeout is not None:
            scheduled_jobs.append(UnclaimedJobMonitor(unserved_timeout))
        self._scheduled_jobs = ScheduledJobRunner(
            scheduled_jobs,
            run_query=self._read,
            run_command=lambda operation, now: self._run_command(SYSTEM, operation, now),
        )
        self._on_due: Callable[[dt.datetime], None] | None = None

    @classmethod
    def open(
        cls,
        url: str = "sqlite://",
        *,
        clock: Clock | None = None,
        ports: Ports | None = None,
        config: EngineConfig | None = None,
        migrate: bool = False,
        engine_only: bool = True,
    ) -> Self:
        """Open an engine on a database, creating the tables if the database is empty.

        Args:
            url: A SQLite or PostgreSQL URL. The default is an in-memory database.
            clock: The source of time. The default is `ports.clock`, or else the system clock.
            ports: The application's handlers, listeners, permission policy and other extensions.
            config: The time zone, limits and other settings.
            migrate: Whether to upgrade an older schema, or add the engine's tables to a database with other tables.
            engine_only: True creates only the engine's tables, and False requires the planning application's too.

        Raises:
            InvalidArgument: The URL is malformed, or is for an unsupported database.
            AsyncCallback: A port is async.
            DatabaseUnavailable: The database cannot be reached, its driver is missing, it needs `migrate=True`, or its
                schema is newer than this release. `facts["reason"]` says which.
        """
        ports = synchronous_ports(ports or Ports())
        config = config or EngineConfig()
        engine = open_database(
            url,
            busy_timeout_ms=config.busy_timeout_ms,
            pool_size=config.pool_size,
            patience=config.patience.total_seconds() if config.patience is not None else None,
        )
        try:
            with explaining_failed_access():
                _prepare_schema(engine, migrate=migrate, engine_only=engine_only)
        except BaseException:
            engine.dispose()
            raise
        models = ModelCache(
            config.model_cache,
            Limits(
                max_bytes=config.max_file_bytes,
                max_elements=config.max_elements,
                max_depth=config.max_depth,
                max_name=config.max_name,
            ),
            ports,
        )
        return cls(Database(engine, config, ports, models), clock or ports.clock or SystemClock())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the engine's database connections. Leaving a `with` block does this too."""
        self._database.connections.close()
        self._database.engine.dispose()

    @property
    def config(self) -> EngineConfig:
        """The settings that the engine was opened with."""
        return self._database.config

    @property
    def clock(self) -> Clock:
        """The clock from which the engine reads the current time."""
        return self._given_clock

    @property
    def on_due(self) -> Callable[[dt.datetime], None] | None:
        """The function that is told when new work is due. It wakes a worker that runs in this process."""
        return self._on_due

    @on_due.setter
    def on_due(self, callback: Callable[[dt.datetime], None] | None) -> None:
        self._on_due = synchronous_or_none("on_due", callback)

    def evaluate(self, text: str, variables: Mapping[str, object]) -> object:
        """Evaluate a FEEL expression, given without a leading `=`, using the engine's clock and calendar.

        Raises:
            ExpressionError: The expression cannot be parsed or evaluated.
        """
        from saanphaen.engine.execution.working_days import working_day_functions
        from saanphaen.engine.feel import FeelError, compile_expression

        with ExitStack() as stack:
            calendar_functions = working_day_functions(
                self._database.ports, cache(lambda: stack.enter_context(self.reading()).session)
            )
            try:
                value: object = compile_expression(text).evaluate(
                    variables,
                    now=self._clock.now(),
                    zone=self.config.zone,
                    functions=calendar_functions,
                    names_are_variables=True,
                )
            except FeelError as error:
                raise ExpressionError(f"Expected an expression that can be evaluated, but {text!r}: {error}") from error
        return value

    # -- units of work ----------------------------------------------------------------------------------------------

    @contextmanager
    def unit_of_work(
        self, actor: Actor | str = SYSTEM, *, idempotency_key: str | None = None, now: dt.datetime | None = None
    ) -> Iterator[UnitOfWork]:
        """Open one transaction for several engine operations and the application's own writes.

        Leaving the `with` block commits and then runs any follow-up jobs. An exception rolls everything back.

        Args:
            actor: The person who performs the operations.
            idempotency_key: The default key for those operations in the block that accept one.
            now: The time of the transaction. The default is the clock's time.

        Raises:
            ConcurrentUpdate: The transaction conflicted with another one. The block is not retried automatically.
            DatabaseUnavailable: The database is unreachable, busy or full.
        """
        moment = now or self._clock.now()
        with open_unit(self._database, as_actor(actor), moment, idempotency_key=idempotency_key) as uow:
            yield uow
        self._run_follow_up_jobs(uow, now)

    def reading(self, actor: Actor | str = SYSTEM) -> AbstractContextManager[UnitOfWork]:
        """Open a read-only unit of work, for use in a `with` block."""
        return open_unit(self._database, as_actor(actor), self._clock.now(), writes=False)

    @override
    @contextmanager
    def trying(self, actor: Actor | str = SYSTEM) -> Iterator[UnitOfWork]:
        """Open a unit of work for a dry run. Leaving the block rolls everything back and runs no follow-up jobs."""
        with open_unit(self._database, as_actor(actor), self._clock.now(), commits=False) as uow:
            yield uow

    @override
    def _run_command(
        self, actor: Actor | str, operation: Callable[[UnitOfWork], T], now: dt.datetime | None = None
    ) -> T:
        """Run an operation in its own unit of work, and retry it if it conflicts with another transaction."""
        attempts = self.config.attempts
        while True:
            attempts -= 1
            try:
                with open_unit(self._database, as_actor(actor), now or self._clock.now()) as uow:
                    result = operation(uow)
            except ConcurrentUpdate:
                if attempts <= 0:
                    raise
                continue
            self._run_follow_up_jobs(uow, now)
            return result

    @override
    def _read(self, query: Callable[[UnitOfWork], T]) -> T:
        with self.reading() as uow:
            return query(uow)

    def run_due(self, now: dt.datetime | None = None, *, stopping: Callable[[], bool] = _never) -> int:
        """Run all due internal jobs, such as timers, and then `Ports.duties`. Return the number of items done.

        Jobs of an instance that another transaction has locked are skipped. `stopping` is called between jobs and can
        return True to stop early.
        """
        return self.work(now, stopping=stopping).done

    def work(self, now: dt.datetime | None = None, *, stopping: Callable[[], bool] = _never) -> Worked:
        """Run due work like `run_due`, and return the count (`done`) and the next due time (`next_at`)."""
        stopping = synchronous("stopping", stopping)
        done = 0
        while True:
            due_work = self._poll_due_work(now)
            progressed = self._run_jobs(due_work.jobs, now, stopping)
            progressed += self._scheduled_jobs.run(
                due_work.scheduled_job_times, now or self._clock.now(), now, stopping
            )
            done += progressed
            if progressed == 0 or stopping():
                return Worked(done, self._next_due_time(due_work))

    def _run_jobs(self, due: list[int], now: dt.datetime | None, stopping: Callable[[], bool]) -> int:
        """Run the due jobs and their follow-up jobs, until only jobs that are busy elsewhere remain."""
        done = 0
        while due:
            progressed = 0
            for job_id in due:
                if stopping():
                    return done + progressed
                if self.run_job(job_id, now=now) is not Outcome.BUSY:
                    progressed += 1
            done += progressed
            due = self._due_ids(now) if progressed else []
        return done

    def run_job(self, job_id: int, *, now: dt.datetime | None = None) -> Outcome:
        """Run one internal job in its own transaction. A failure is recorded on the job and is not raised."""
        started_at = time.perf_counter()
        uow = None
        try:
            with open_unit(self._database, SYSTEM, now or self._clock.now()) as uow:
                outcome = uow.jobs.run(job_id)
        except (ConcurrentUpdate, DatabaseUnavailable):
            log.info("job_lost_a_race", extra={"job_id": job_id})
            return Outcome.BUSY
        except Exception as error:  # Any failure becomes a retry or an incident.
            log.warning("job_failed", extra=_job_log_fields(job_id, uow, error), exc_info=_error_if_unexpected(error))
            return Outcome.DONE if self._record_failure(job_id, error, now) else Outcome.BUSY
        if outcome is Outcome.DONE:
            milliseconds = round((time.perf_counter() - started_at) * 1000, 1)
            log.info("job_done", extra={**_job_log_fields(job_id, uow), "ms": milliseconds})
        self._run_follow_up_jobs(uow, now)
        return outcome

    def earliest_due(self) -> dt.datetime | None:
        """Return the next time at which an internal job or one of `Ports.duties` is due, or None if there is none."""
        return self._next_due_time(self._poll_due_work(None))

    def tidy(self) -> None:
        """Expire old buffered messages and delete old idempotency keys. A `Worker` calls this every hour."""
        self._run_command(SYSTEM, lambda uow: uow.outbox.tidy())

    def _poll_due_work(self, now: dt.datetime | None) -> _DueWork:
        """Read the due jobs and the next due times. This uses one transaction because workers poll constantly."""
        with open_unit(self._database, SYSTEM, now or self._clock.now(), writes=False) as uow:
            due = uow.jobs.due(_JOB_BATCH_SIZE)
            next_job = uow.jobs.earliest_due()
            with suppress(Exception):  # An error in the host's code must not stop the engine's jobs.
                return _DueWork(due, next_job, self._scheduled_jobs.read_due_times(uow))
        return _DueWork(due, next_job, self._scheduled_jobs.read_due_times_separately())

    def _next_due_time(self, due_work: _DueWork) -> dt.datetime | None:
        due_times = [due_work.next_job, self._scheduled_jobs.earliest(due_work.scheduled_job_times)]
        return min((due_at for due_at in due_times if due_at is not None), default=None)

    def _due_ids(self, now: dt.datetime | None) -> list[int]:
        with open_unit(self._database, SYSTEM, now or self._clock.now(), writes=False) as uow:
            return uow.jobs.due(_JOB_BATCH_SIZE)

    # -- after the commit -------------------------------------------------------------------------------------------

    def _run_follow_up_jobs(self, uow: UnitOfWork, now: dt.datetime | None) -> None:
        """Run the jobs that a command created, each in its own transaction. After a crash, the worker runs them."""
        self._wake_worker(uow)
        pending = uow.woken
        budget = self.config.inline_jobs
        while pending and budget > 0:
            budget -= 1
            job_id = pending.pop(0)
            pending += self._run_inline(job_id, now)

    def _wake_worker(self, uow: UnitOfWork) -> None:
        if uow.earliest_due is not None and self.on_due is not None:
            self.on_due(uow.earliest_due)

    def _run_inline(self, job_id: int, now: dt.datetime | None) -> list[int]:
        """Run one follow-up job, and return the IDs of the jobs that it made due."""
        uow = None
        try:
            with open_unit(self._database, SYSTEM, now or self._clock.now()) as uow:
                uow.jobs.run(job_id, wait=True)
        except (ConcurrentUpdate, DatabaseUnavailable):
            return []  # The job is stored, so the worker will run it.
        # The command has already committed, so the failure is recorded as in `run_job`.
        except Exception as error:
            log.warning("job_failed", extra=_job_log_fields(job_id, uow, error), exc_info=_error_if_unexpected(error))
            self._record_failure(job_id, error, now)
            return []
        return uow.woken

    def _record_failure(self, job_id: int, error: Exception, now: dt.datetime | None) -> bool:
        """Record that a job failed. Return False if that is impossible now; the job is then retried unchanged.

        The command that created the job has committed. Its caller must not see an error, or it would repeat the
        command.
        """
        failure = JobFailure.of(error)
        for _ in range(self.config.attempts):
            try:
                with open_unit(self._database, SYSTEM, now or self._clock.now()) as uow:
                    uow.jobs.record_failure(job_id, failure)
            except ConcurrentUpdate:
                continue
            except DatabaseUnavailable:
                break
            except (InstanceNotFound, JobNotFound):
                return True  # The instance has ended and was purged meanwhile.
            self._wake_worker(uow)
            return True
        log.warning("job_failure_not_recorded", extra={"job_id": job_id})
        return False


def _prepare_schema(engine: Engine, *, migrate: bool, engine_only: bool) -> None:
    """Create the tables in an empty database, upgrade an old schema if asked, and reject an unusable one."""
    revision = schema.current_revision(engine)
    if revision is None and not migrate and not schema.is_empty(engine):
        raise DatabaseUnavailable(
            "Expected an empty database or one of ours, but it holds other tables; name another, or open it with"
            " `migrate=True` to put the engine's tables beside them.",
            reason="foreign",
        )
    schema.ensure_not_newer(revision)
    incomplete = not engine_only and schema.has_only_engine_tables(engine)
    if revision is None or (migrate and (incomplete or revision != schema.head_revision())):
        schema.upgrade(engine, engine_only=engine_only)
    elif revision != schema.head_revision():
        raise DatabaseUnavailable(
            f"Expected the database at revision {schema.head_revision()}, but it is at {revision}; upgrade it.",
            reason="outdated",
            revision=revision,
        )
    elif incomplete:
        raise DatabaseUnavailable(
            "Expected the planning application's tables, but the database has only the engine's; upgrade it.",
            reason="outdated",
            revision=revision,
        )
