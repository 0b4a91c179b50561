"""Batch migrations: one request queues many instances, and a worker migrates them one at a time.

A batch has one item for each instance. An item is `WAITING`, and then `MOVED` (migrated), `STAYS` (left on its version)
or `BACK` (migration undone). A promise is the result that a preview showed for an instance.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, Select, bindparam, func, insert, literal, select, update
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import codec
from saanphaen.engine.callbacks import synchronous_or_none
from saanphaen.engine.errors import (
    ConcurrentUpdate,
    EngineError,
    InstanceNotFound,
    NotFound,
    StateConflict,
    VersionGetsStuck,
)
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.logs import EventLog
from saanphaen.engine.migration.plan import (
    MigrationItem,
    MigrationPlan,
    MigrationPromise,
    MigrationVerdict,
    Obstacle,
    ObstacleCode,
    TimeChoice,
)
from saanphaen.engine.migration.promises import BROKEN_PROMISES
from saanphaen.engine.migration.service import Migrations
from saanphaen.engine.ports import Actor
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import InstanceState, MigrationState
from saanphaen.engine.store import InstanceRow, MigrationBatchRow, MigrationItemRow
from saanphaen.engine.store.migration_batch import UNFINISHED, WAITING
from saanphaen.engine.views import MigrationBatch

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

log = EventLog(__name__)

_BATCH_COLUMNS: Final = MigrationBatchRow.__table__.c
_ITEM_COLUMNS: Final = MigrationItemRow.__table__.c
_INSTANCE_COLUMNS: Final = InstanceRow.__table__.c
_RUNNING_STATES: Final = (str(InstanceState.ACTIVE), str(InstanceState.SUSPENDED))
_NEXT_BATCH_ID: Final = (
    select(_BATCH_COLUMNS.id).where(UNFINISHED).order_by(_BATCH_COLUMNS.id).limit(1).correlate(None).scalar_subquery()
)
_WAITING_ITEMS: Final = select(_ITEM_COLUMNS.instance_id, _ITEM_COLUMNS.promise).where(
    _ITEM_COLUMNS.batch_id == _NEXT_BATCH_ID, WAITING
)
# The item comes with all columns of its batch.
_LOCK_NEXT_ITEM: Final = (
    _WAITING_ITEMS.add_columns(MigrationBatchRow.__table__)
    .where(_BATCH_COLUMNS.id == _ITEM_COLUMNS.batch_id)
    .order_by(_ITEM_COLUMNS.instance_id)
    .limit(1)
    .with_for_update(of=MigrationItemRow, skip_locked=True)
)
_END_NEXT_BATCH: Final = (
    update(MigrationBatchRow)
    .where(_BATCH_COLUMNS.id == _NEXT_BATCH_ID, UNFINISHED, ~_WAITING_ITEMS.exists())
    .returning(_BATCH_COLUMNS.id)
)


class MigrationBatches:
    """Migrate many process instances in the background. This requires `BatchedMigrations` in `Ports.duties`."""

    def __init__(self, tx: Transaction, commands: Commands, migrations: Migrations) -> None:
        self._tx = tx
        self._commands = commands
        self._migrations = migrations

    def begin(
        self,
        plan: MigrationPlan,
        *,
        only: Collection[str] | None = None,
        without: Collection[str] = (),
        promises: Mapping[str, MigrationPromise] | None = None,
        reason: str = "",
        idempotency_key: str | None = None,
    ) -> MigrationBatch:
        """Queue the migration of the running instances of a plan's source version, and return the batch.

        Args:
            plan: The migration plan to apply.
            only: The IDs of the instances to migrate, or None for all.
            without: The IDs of instances to exclude.
            promises: What the preview promised, by instance ID. An instance that would get a different result when
                its turn comes stays on its version. So does one without a promise, unless it keeps the promise of
                another. A repeated call keeps the promises of the first one.
            reason: The reason recorded in each instance's audit log.
            idempotency_key: A key that makes the call safe to repeat.

        Raises:
            ProcessNotFound: The process version does not exist.
            InvalidArgument: The source and target are not two versions of the same process.
            StateConflict: None of the selected instances is still running on the source version.
            NotAuthorized: The actor lacks permission.
        """
        check_permission(self._tx, "migrate")
        self._migrations.check(plan)
        instance_query = select(_INSTANCE_COLUMNS.id).where(
            _INSTANCE_COLUMNS.definition_id == plan.source, _INSTANCE_COLUMNS.state.in_(_RUNNING_STATES)
        )
        if only is not None:
            instance_query = instance_query.where(
                _INSTANCE_COLUMNS.id.in_([parse_id(instance_id, InstanceNotFound) for instance_id in only])
            )
        if without:
            instance_query = instance_query.where(
                _INSTANCE_COLUMNS.id.not_in([parse_id(instance_id, InstanceNotFound) for instance_id in without])
            )
        arguments = {"plan": plan.id, "only": only and sorted(only), "without": sorted(without), "reason": reason}

        def queue() -> MigrationBatch:
            batch = self._create_batch(plan, instance_query, reason, promises=list((promises or {}).values()))
            self._store_promises(batch.id, promises or {})
            return batch

        return self._commands.once(MigrationBatch, "migrate_many", arguments, queue, idempotency_key)

    def undo(self, batch_id: int, *, reason: str = "") -> MigrationBatch:
        """Queue a new batch that undoes a batch's migrations. Instances that have advanced since are not changed.

        Raises:
            NotFound: The batch does not exist.
            StateConflict: The batch migrated no instances, or is itself an undo batch.
            NotAuthorized: The actor lacks permission.
        """
        check_permission(self._tx, "migrate")
        row = self._load_batch_row(batch_id)
        if row.undoes is not None:
            raise StateConflict("Expected a batch that migrates instances, but this one undoes a migration.")
        moved = select(_ITEM_COLUMNS.instance_id).where(
            _ITEM_COLUMNS.batch_id == batch_id, _ITEM_COLUMNS.state == str(MigrationState.MOVED)
        )
        return self._create_batch(_parse_plan(row), moved, reason, undoes=batch_id)

    def run_next(self, *, on_end: Callable[[MigrationBatch], None] | None = None) -> int:
        """Process the next queued migration. Return the amount of work done, which is 0 if there was none.

        `on_end` is called once for each batch, in the transaction that ends it.
        """
        on_end = synchronous_or_none("on_end", on_end)
        tx = self._tx
        item = tx.connection.execute(_LOCK_NEXT_ITEM).first()
        if item is None:
            return self._end_finished_batch(on_end)
        # Act as the person who requested the batch, in the position (capacity) in which they did so.
        with tx.acting(Actor.recorded(item.asked_by, item.capacity)):
            state, obstacles = self._process_instance(item, str(item.instance_id), item.promise)
        obstacles_json = codec.dumps(
            [[str(obstacle.code), obstacle.element_id, obstacle.to, obstacle.message] for obstacle in obstacles]
        ).decode()
        update_item = update(MigrationItemRow).where(
            _ITEM_COLUMNS.batch_id == item.id, _ITEM_COLUMNS.instance_id == item.instance_id
        )
        tx.connection.execute(update_item.values(state=str(state), obstacles=obstacles_json if obstacles else None))
        return 1

    # -- reads ------------------------------------------------------------------------------------------------------

    def get(self, batch_id: int) -> MigrationBatch:
        """Return the batch with this ID.

        Raises:
            NotFound: The batch does not exist.
        """
        return _batch_view(self._load_batch_row(batch_id))

    def find(self, definition_id: int, *, limit: int = 20) -> list[MigrationBatch]:
        """List the batches whose source is this process version, including undo batches, newest first."""
        statement = (
            select(MigrationBatchRow.__table__)
            .where(_BATCH_COLUMNS.source_id == definition_id)
            .order_by(_BATCH_COLUMNS.id.desc())
        )
        return [
            _batch_view(row) for row in self._tx.connection.execute(statement.limit(bounded_page_size(self._tx, limit)))
        ]

    def count(self, batch_id: int) -> Mapping[MigrationState, int]:
        """Count the instances of a batch by migration state."""
        statement = (
            select(_ITEM_COLUMNS.state, func.count().label("items"))
            .where(_ITEM_COLUMNS.batch_id == batch_id)
            .group_by(_ITEM_COLUMNS.state)
        )
        return {MigrationState(row.state): row.items for row in self._tx.connection.execute(statement)}

    def items(
        self, batch_id: int, *, state: MigrationState | None = None, limit: int = 100, after: str | None = None
    ) -> list[MigrationItem]:
        """List the result for each instance of a batch. `after` is the last instance ID of the previous page."""
        statement = (
            select(MigrationItemRow.__table__)
            .where(_ITEM_COLUMNS.batch_id == batch_id)
            .order_by(_ITEM_COLUMNS.instance_id)
        )
        if state is not None:
            statement = statement.where(_ITEM_COLUMNS.state == str(state))
        if after is not None:
            statement = statement.where(_ITEM_COLUMNS.instance_id > parse_id(after, InstanceNotFound))
        rows = self._tx.connection.execute(statement.limit(bounded_page_size(self._tx, limit)))
        return [
            MigrationItem(str(row.instance_id), MigrationState(row.state), _parse_obstacles(row.obstacles))
            for row in rows
        ]

    # -- internal helpers --------------------------------------------------------------------------------------------

    def _end_finished_batch(self, on_end: Callable[[MigrationBatch], None] | None) -> int:
        """End the oldest unfinished batch, unless other workers are still migrating its last instances."""
        end_batch = _END_NEXT_BATCH.values(ended_at=self._tx.now)
        batch_id = self._tx.connection.execute(end_batch).scalar()
        if batch_id is not None and on_end is not None:
            on_end(self.get(batch_id))
        return int(batch_id is not None)

    def _create_batch(
        self,
        plan: MigrationPlan,
        instance_query: Select[tuple[int]],
        reason: str,
        *,
        undoes: int | None = None,
        promises: Sequence[MigrationPromise] = (),
    ) -> MigrationBatch:
        tx = self._tx
        values: dict[str, Any] = {
            "source_id": plan.source,
            "target_id": plan.target,
            "undoes": undoes,
            "plan": codec.dumps(
                {
                    "elements": dict(plan.elements),
                    "times": dict(plan.times),
                    "approvals": dict(plan.approvals),
                    "legal_bases": dict(plan.legal_bases),
                    "promises": [text for text, _ in Counter(map(MigrationPromise.to_text, promises)).most_common()],
                }
            ).decode(),
            "reason": reason,
            "asked_by": tx.actor.id,
            "capacity": tx.actor.capacity,
            "asked_at": tx.now,
        }
        batch_id: int = tx.connection.execute(
            insert(MigrationBatchRow).returning(_BATCH_COLUMNS.id), values
        ).scalar_one()
        instance_id_column = instance_query.subquery().c[0]
        rows = select(literal(batch_id), instance_id_column, literal(str(MigrationState.WAITING)))
        tx.connection.execute(insert(MigrationItemRow).from_select(["batch_id", "instance_id", "state"], rows))
        if not self.count(batch_id):
            raise StateConflict("Expected at least one instance that can be moved, but there is none.")
        tx.note_due_time(tx.now)
        return self.get(batch_id)

    def _store_promises(self, batch_id: int, promises: Mapping[str, MigrationPromise]) -> None:
        rows = [
            {"run": parse_id(instance_id, InstanceNotFound), "text": promise.to_text()}
            for instance_id, promise in promises.items()
        ]
        if rows:
            update_item = update(MigrationItemRow).where(
                _ITEM_COLUMNS.batch_id == batch_id, _ITEM_COLUMNS.instance_id == bindparam("run")
            )
            self._tx.connection.execute(update_item.values(promise=bindparam("text")), rows)

    def _process_instance(
        self, batch: Row[Any], instance_id: str, promise_text: str | None
    ) -> tuple[MigrationState, Sequence[Obstacle]]:
        """Migrate one instance or undo its migration. A failure does not affect the other instances."""
        try:
            with self._tx.savepoint():
                if batch.undoes is not None:
                    self._migrations.undo(instance_id, reason=batch.reason, batch_id=batch.undoes)
                    return MigrationState.BACK, ()
                verdict = self._migrate_as_previewed(batch, instance_id, promise_text)
                return (MigrationState.MOVED if verdict.moves else MigrationState.STAYS), verdict.obstacles
        except (ConcurrentUpdate, DBAPIError):
            raise  # A retry may succeed.
        except VersionGetsStuck as error:
            return MigrationState.STAYS, (Obstacle(ObstacleCode.TARGET_GETS_STUCK, str(error.facts["element_id"])),)
        except StateConflict:
            return MigrationState.STAYS, ()
        except Exception as error:  # An error in the host's code must not block the other instances.
            self._tx.forget_events()
            if not isinstance(error, EngineError):
                log.warning("migration_failed", extra={"instance": instance_id}, exc_info=error)
            code = error.code if isinstance(error, EngineError) else type(error).__name__
            return MigrationState.STAYS, (Obstacle(ObstacleCode.CANNOT_TELL, message=f"It has failed: {code}."),)

    def _migrate_as_previewed(self, batch: Row[Any], instance_id: str, promise_text: str | None) -> MigrationVerdict:
        """Migrate an instance that keeps its promise or, if it has none, any promise of its batch."""
        plan = _parse_plan(batch)
        migrate = partial(self._migrations.migrate, plan, instance_id, reason=batch.reason, resume=True)
        if promise_text:
            return migrate(promise=MigrationPromise.from_text(promise_text))
        others = codec.loads(batch.plan).get("promises")
        if not others:
            return migrate()
        for text in others:
            verdict = migrate(promise=MigrationPromise.from_text(text))
            if BROKEN_PROMISES.isdisjoint(obstacle.code for obstacle in verdict.obstacles):
                return verdict
        return MigrationVerdict(instance_id, plan.id, (Obstacle(ObstacleCode.NOT_PREVIEWED),))

    def _load_batch_row(self, batch_id: int) -> Row[Any]:
        row = self._tx.connection.execute(
            select(MigrationBatchRow.__table__).where(_BATCH_COLUMNS.id == batch_id)
        ).first()
        if row is None:
            raise NotFound(f"Expected a batch of migrations, but there is none with the id {batch_id}.")
        return row


def _parse_plan(row: Row[Any]) -> MigrationPlan:
    stored_plan = codec.loads(row.plan)
    times = {name: TimeChoice(choice) for name, choice in stored_plan["times"].items()}
    return MigrationPlan(row.source_id, row.target_id, stored_plan["elements"], times).edited(
        approvals=stored_plan.get("approvals"), legal_bases=stored_plan.get("legal_bases")
    )


def _parse_obstacles(text: str | None) -> tuple[Obstacle, ...]:
    return tuple(Obstacle(ObstacleCode(code), *rest) for code, *rest in codec.loads(text)) if text else ()


def _batch_view(row: Row[Any]) -> MigrationBatch:
    return MigrationBatch(
        id=row.id,
        source=row.source_id,
        target=row.target_id,
        undoes=row.undoes,
        reason=row.reason,
        asked_by=row.asked_by,
        asked_at=row.asked_at,
        ended_at=row.ended_at,
    )


def oldest_pending_batch_time(session: Session) -> dt.datetime | None:
    """Return when the oldest unfinished batch was requested, or None if there is none."""
    statement = select(_BATCH_COLUMNS.asked_at).where(UNFINISHED).order_by(_BATCH_COLUMNS.id).limit(1)
    requested_at: dt.datetime | None = session.connection().execute(statement).scalar()
    return requested_at
