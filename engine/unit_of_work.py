"""The unit of work: one transaction with its services, its commit and the translation of database errors."""

from __future__ import annotations

import datetime as dt
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from typing import TYPE_CHECKING, Final, Generic, TypeVar

from sqlalchemy import Engine, RootTransaction
from sqlalchemy.exc import DBAPIError
from sqlalchemy.exc import TimeoutError as PoolTimeout
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine.config import EngineConfig
from saanphaen.engine.errors import DatabaseUnavailable, InvalidArgument, LimitExceeded
from saanphaen.engine.events import Event
from saanphaen.engine.execution.model_cache import ModelCache
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.ports import SYSTEM, Actor, Ports
from saanphaen.engine.services.ad_hoc_work import OptionalWork
from saanphaen.engine.services.anchors import Anchors
from saanphaen.engine.services.deployed_decisions import Decisions
from saanphaen.engine.services.deployments import Deployments
from saanphaen.engine.services.erasure import Erasure
from saanphaen.engine.services.history import History
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.inbox import Inbox
from saanphaen.engine.services.incidents import Incidents
from saanphaen.engine.services.instance_counts import InstanceCounts
from saanphaen.engine.services.instances import Instances
from saanphaen.engine.services.jobs import Jobs
from saanphaen.engine.services.messages import Messages
from saanphaen.engine.services.outbox import Outbox
from saanphaen.engine.services.queries import Queries
from saanphaen.engine.services.task_reopening import Reopenings
from saanphaen.engine.services.task_repetition import Repetitions
from saanphaen.engine.services.tasks import Tasks
from saanphaen.engine.services.unclaimed_jobs import UnclaimedJobs
from saanphaen.engine.store.database import begin, is_in_memory
from saanphaen.engine.store.errors import translate
from saanphaen.engine.store.forks import ForkListener, register_fork_listener
from saanphaen.engine.store.open_connections import OpenConnections
from saanphaen.engine.store.prepared import prepare_reads

if TYPE_CHECKING:
    from saanphaen.engine.drafts.proposals import Proposals
    from saanphaen.engine.drafts.service import Drafts
    from saanphaen.engine.migration.batches import MigrationBatches
    from saanphaen.engine.migration.service import Migrations
    from saanphaen.engine.purge.service import Purges
    from saanphaen.engine.repair.service import Repairs

S = TypeVar("S")
_MAX_FOLLOW_UP_ROUNDS: Final = 100
_NO_LOCK: Final = nullcontext()
_UNCONFIRMED: Final = (
    "Expected the database to confirm a change, but it does not answer: it may have been saved, so look before you"
    " repeat it."
)


class Database(ForkListener):
    """The engine's database, with the connections, settings, ports and cache that all units of work share."""

    def __init__(self, engine: Engine, config: EngineConfig, ports: Ports, models: ModelCache) -> None:
        self.engine = engine
        self.connections = OpenConnections(engine)
        self.config = config
        self.ports = ports
        self.models = models
        # An in-memory database has only one connection, so threads must take turns.
        self._connection_lock = threading.RLock() if is_in_memory(engine.url) else None
        self._busy = False
        register_fork_listener(self)

    @override
    def after_fork(self, *, in_child: bool) -> None:
        # A thread that was waiting for the fork may have held the lock.
        if in_child and self._connection_lock is not None:
            self._connection_lock = threading.RLock()
            self._busy = False

    def lock_if_in_memory(self) -> AbstractContextManager[None]:
        """Return a context manager that locks an in-memory database's only connection, or else does nothing."""
        return _NO_LOCK if self._connection_lock is None else self._hold_connection(self._connection_lock)

    @contextmanager
    def _hold_connection(self, lock: threading.RLock) -> Iterator[None]:
        with lock:
            if self._busy:
                raise InvalidArgument(
                    "Expected one unit of work at a time on a database in memory, but one is open in this thread."
                )
            self._busy = True
            try:
                yield
            finally:
                self._busy = False


class _Service(Generic[S]):
    """A descriptor that creates a service on first access, because a unit of work needs only one or two."""

    def __init__(self, make: Callable[[Transaction, Commands, UnitOfWork], S]) -> None:
        self._make = make

    def __set_name__(self, _owner: type, name: str) -> None:
        self._name = name

    def __get__(self, unit: UnitOfWork, _owner: type) -> S:
        service = self._make(unit._tx, unit._commands, unit)  # noqa: SLF001 (the descriptor is part of the class)
        unit.__dict__[self._name] = service  # Later lookups find it there and bypass the descriptor.
        return service


# Most programs never use the following services, so their modules are imported on first use.


def _migrations(tx: Transaction, _commands: Commands, _unit: UnitOfWork) -> Migrations:
    from saanphaen.engine.migration.service import Migrations

    return Migrations(tx)


def _migration_batches(tx: Transaction, commands: Commands, unit: UnitOfWork) -> MigrationBatches:
    from saanphaen.engine.migration.batches import MigrationBatches

    return MigrationBatches(tx, commands, unit.migrations)


def _repairs(tx: Transaction, _commands: Commands, unit: UnitOfWork) -> Repairs:
    from saanphaen.engine.repair.service import Repairs

    return Repairs(tx, unit.instances, unit.incidents)


def _purges(tx: Transaction, _commands: Commands, unit: UnitOfWork) -> Purges:
    from saanphaen.engine.purge.service import Purges

    return Purges(tx, unit.instances)


def _drafts(tx: Transaction, _commands: Commands, unit: UnitOfWork) -> Drafts:
    from saanphaen.engine.drafts.service import Drafts

    return Drafts(tx, unit.deployments)


def _proposals(tx: Transaction, commands: Commands, unit: UnitOfWork) -> Proposals:
    from saanphaen.engine.drafts.proposals import Proposals

    return Proposals(tx, commands, unit.deployments, unit.drafts)


class UnitOfWork:
    """One database transaction, with the engine's operations grouped into services such as `tasks` and `instances`.

    Open it with `ProcessEngine.unit_of_work` or `reading`, and use it only in the thread that opened it.
    """

    tasks = _Service(lambda tx, commands, _: Tasks(tx, commands))
    repetitions = _Service(lambda tx, *_: Repetitions(tx))
    reopenings = _Service(lambda tx, *_: Reopenings(tx))
    instances = _Service(lambda tx, commands, _: Instances(tx, commands))
    optional_work = _Service(lambda tx, commands, unit: OptionalWork(tx, commands, unit.instances))
    messages = _Service(lambda tx, commands, _: Messages(tx, commands))
    migrations = _Service(_migrations)
    migration_batches = _Service(_migration_batches)
    standings = _Service(lambda tx, *_: InstanceCounts(tx))
    deployments = _Service(lambda tx, *_: Deployments(tx))
    drafts = _Service(_drafts)
    proposals = _Service(_proposals)
    jobs = _Service(lambda tx, *_: Jobs(tx))
    unserved_work = _Service(lambda tx, *_: UnclaimedJobs(tx))
    incidents = _Service(lambda tx, *_: Incidents(tx))
    repairs = _Service(_repairs)
    history = _Service(lambda tx, *_: History(tx))
    anchors = _Service(lambda tx, *_: Anchors(tx))
    erasure = _Service(lambda tx, *_: Erasure(tx))
    purges = _Service(_purges)
    outbox = _Service(lambda tx, *_: Outbox(tx))
    inbox = _Service(lambda tx, *_: Inbox(tx))
    queries = _Service(lambda tx, *_: Queries(tx))
    decisions = _Service(lambda tx, *_: Decisions(tx))

    def __init__(self, tx: Transaction, idempotency_key: str | None = None, *, is_trial: bool = False) -> None:
        self.is_trial = is_trial  # Whether this is a dry run, which is always rolled back.
        self._tx: Transaction = tx  # Annotated so that the services above can be type-checked.
        self._commands: Commands = Commands(tx, idempotency_key)

    @property
    def session(self) -> Session:
        """A SQLAlchemy session in this transaction, for the application's own tables. Do not commit it."""
        return self._tx.session

    @property
    def now(self) -> dt.datetime:
        """The timestamp that all operations in this unit of work use."""
        return self._tx.now

    @property
    def actor(self) -> Actor:
        """The person who performs the operations."""
        return self._tx.actor

    def prepare_reads(self) -> None:
        """Let PostgreSQL keep the session's further queries prepared for later units of work that also call this.

        This speeds up many small lookups by key. Avoid it for searches, whose best query plan depends on their values.
        """
        prepare_reads(self._tx.connection)

    def as_system(self) -> AbstractContextManager[None]:
        """Run a `with` block as `SYSTEM`, for the consequences of an operation that you have already authorised."""
        return self._tx.acting(SYSTEM)

    def acting_as(self, actor: Actor) -> AbstractContextManager[None]:
        """Run a `with` block with another person's name and permissions, to carry out their earlier request."""
        return self._tx.acting(actor)

    @property
    def replayed(self) -> bool:
        """Whether an operation returned a stored result because its idempotency key had been used before."""
        return self._commands.replayed

    @property
    def locked(self) -> tuple[int, ...]:
        """The IDs of the process instances that this transaction has locked, in locking order."""
        return tuple(self._tx.locked_instances)

    @property
    def happened(self) -> Sequence[Event]:
        """The events that this transaction has produced so far, in order."""
        return self._tx.dispatched_events

    @property
    def woken(self) -> list[int]:
        """The IDs of the follow-up jobs that can run as soon as this transaction commits."""
        return self._tx.immediate_job_ids

    @property
    def earliest_due(self) -> dt.datetime | None:
        """The earliest due time that this transaction has scheduled, or None."""
        return self._tx.earliest_due


@contextmanager
def open_unit(
    database: Database,
    actor: Actor,
    now: dt.datetime,
    *,
    idempotency_key: str | None = None,
    writes: bool = True,
    commits: bool = True,
) -> Iterator[UnitOfWork]:
    """Open a unit of work: one transaction, committed on leaving, rolled back on an exception.

    Args:
        database: The database to use.
        actor: The person who performs the operations.
        now: The timestamp of all operations.
        idempotency_key: The default key that makes the operations safe to repeat.
        writes: Whether the transaction may write.
        commits: Whether to commit the changes. If false, they are rolled back on leaving.

    Raises:
        DatabaseUnavailable: The database is unreachable, busy for too long, or full. Nothing was changed, unless the
            error has the fact `may_be_saved`.
        ConcurrentUpdate: The transaction conflicted with another one and must be retried.
    """
    with database.lock_if_in_memory():
        try:
            connection = database.connections.lend()
            try:
                transaction = begin(connection, writes=writes)
                tx = Transaction(
                    connection,
                    actor=actor,
                    now=now,
                    config=database.config,
                    ports=database.ports,
                    models=database.models,
                    read_only=not writes,
                )
                try:
                    yield UnitOfWork(tx, idempotency_key, is_trial=not commits)
                    tx.dispatch()
                    _run_follow_ups(tx, is_trial=not commits)
                    if not commits:
                        database.models.drop(tx.deployed_definition_ids)
                    elif writes:
                        if tx.opened_session is not None:
                            Session.commit(tx.opened_session)  # The session's overridden `commit` only flushes.
                        _commit(transaction)
                except BaseException:
                    database.models.drop(tx.deployed_definition_ids)
                    raise
                finally:
                    if tx.opened_session is not None:
                        tx.opened_session.close()
                    if transaction.is_active:
                        transaction.rollback()
            finally:
                database.connections.release_connection(connection)
        except (DBAPIError, PoolTimeout) as error:
            translated = translate(error)
            if translated is None:
                raise
            raise translated from error


def _run_follow_ups(tx: Transaction, *, is_trial: bool) -> None:
    """Run the callbacks that handlers and listeners registered with `before_commit`. They may register more.

    Raises:
        LimitExceeded: The callbacks keep registering further ones.
    """
    rounds = 0
    while follow_ups := tx.take_follow_ups():
        rounds += 1
        if rounds > _MAX_FOLLOW_UP_ROUNDS:
            raise LimitExceeded(f"Expected follow-ups to end within {_MAX_FOLLOW_UP_ROUNDS} rounds, but they go on.")
        uow = UnitOfWork(tx, is_trial=is_trial)  # Follow-ups do not use the command's idempotency key.
        for follow_up in follow_ups:
            follow_up(uow)
        tx.dispatch()


def _commit(transaction: RootTransaction) -> None:
    """Commit a transaction. If the server stops responding, report that the change may have been saved."""
    try:
        transaction.commit()
    except DBAPIError as error:
        translated = translate(error)
        if translated is None or translated.facts.get("reason") != "unreachable":
            raise
        raise DatabaseUnavailable(_UNCONFIRMED, reason="unreachable", may_be_saved=True) from error
