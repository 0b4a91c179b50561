"""Purges one batch of ended instances in a transaction. `ProcessEngine.purge` runs one batch after another.

An instance always goes in one transaction with its removal record, so the audit log verifies at any moment. A tree that
is larger than a batch goes from its newest instance to its root, and a later purge finishes it after a crash.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from sqlalchemy import ColumnElement, Row, and_, false, func, insert, literal, select, text, tuple_
from sqlalchemy.exc import IntegrityError

from saanphaen.engine.audit.anchors import format_audit_timestamp
from saanphaen.engine.audit.chain_rows import read_fingerprints
from saanphaen.engine.audit.removals import Removal
from saanphaen.engine.audit.verification import StoredChainHead
from saanphaen.engine.errors import NotAuthorized, ProcessNotFound, PurgeRefused
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.purge.references import find_references
from saanphaen.engine.purge.report import LeftInstance, PurgeObstacle
from saanphaen.engine.purge.rows import delete_instances, delete_spent_rows, make_end_final
from saanphaen.engine.search_text import storable
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.instances import Instances
from saanphaen.engine.store import DefinitionRow, InstanceRow, RemovalRow
from saanphaen.engine.store.engine_schema import is_engine_only
from saanphaen.engine.store.process_instance import ENDED_ROOT

INSTANCES_PER_BATCH: Final = 200
ENTRIES_PER_BATCH: Final = 5_000

_INSTANCE: Final = InstanceRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
_MEMBERS: Final = select(_INSTANCE.id, _INSTANCE.history_count, _INSTANCE.history_head, _INSTANCE.root_id)
_TREES: Final = (
    select(
        _INSTANCE.root_id,
        func.count().label("instances"),
        func.count(_INSTANCE.ended_at).label("ended"),
        func.sum(_INSTANCE.history_count).label("entries"),
        func.max(_INSTANCE.ended_at).label("ended_at"),
    )
    .group_by(_INSTANCE.root_id)
    .order_by(_INSTANCE.root_id)
)
_OFFICIAL_RECORDS: Final = (
    "Expected a database with only the engine's tables, but this is the planning application's, whose cases are"
    " official records and cannot be deleted. To remove a person's name, anonymise the person."
)
_REFERENCED: Final = (
    "Expected nothing to refer to instance {}, but {} does. Delete those rows first, or declare their foreign key with"
    " ON DELETE CASCADE or ON DELETE SET NULL."
)

EndedRoot = tuple[dt.datetime, int]
"""The end time and ID of a top-level instance."""


@dataclass(slots=True)
class Batch:
    """What one transaction did with the trees that it was given."""

    deleted: int = 0
    trees: int = 0
    left: list[LeftInstance] = field(default_factory=list)
    postponed: list[int] = field(default_factory=list)  # The roots of trees for which this batch had no more room.
    large: list[int] = field(default_factory=list)  # The roots of trees that need several batches.
    continue_below: int | None = None  # The lowest ID that a large tree's batch has handled, unless it was the last.


class Purges:
    """The steps of `ProcessEngine.purge` and `purge_instance`. Call those methods, which run the steps in order.

    `before` is the time before which a whole tree must have ended, or None for any time.
    """

    def __init__(self, tx: Transaction, instances: Instances) -> None:
        self._tx = tx
        self._instances = instances

    def authorize_by_age(self, process_id: str | None) -> list[int]:
        """Check that the actor may purge by age, and return the IDs of the process versions to search."""
        self._refuse_official_records()
        check_permission(self._tx, "purge")
        versions = select(_DEFINITION.id).order_by(_DEFINITION.id)
        if process_id is not None:
            versions = versions.where(_DEFINITION.key == str(process_id) if storable(str(process_id)) else false())
        definition_ids = list(self._tx.connection.scalars(versions))
        if process_id is not None and not definition_ids:
            raise ProcessNotFound(process_id=process_id)
        return definition_ids

    def authorize_by_id(self, instance_id: str) -> int:
        """Check that the actor may purge an instance and that it is a top-level one, and return its ID."""
        self._refuse_official_records()
        instance = self._instances.get(instance_id)
        check_permission(self._tx, "purge", instance)
        if instance.parent_id is not None:
            raise PurgeRefused(
                f"Expected a top-level instance, but {instance.id} was called by another. Purge instance"
                f" {instance.root_id} when it has ended, which deletes this one too.",
                reason=str(PurgeObstacle.CALLED),
                instance_id=instance.id,
                root_id=instance.root_id,
            )
        return int(instance.id)

    def count_ended(self, definition_id: int, before: dt.datetime) -> int:
        """Count the top-level instances of a process version that ended before a time."""
        return self._tx.connection.execute(select(func.count()).where(_ended(definition_id, before))).scalar_one()

    def find_ended(self, definition_id: int, before: dt.datetime, after: EndedRoot | None) -> list[EndedRoot]:
        """List one page of these instances, oldest first. `after` is the last item of the previous page."""
        order = (_INSTANCE.ended_at, _INSTANCE.id)
        query = select(*order).where(_ended(definition_id, before)).order_by(*order).limit(INSTANCES_PER_BATCH)
        if after is not None:
            query = query.where(tuple_(*order) > tuple_(literal(after[0], _INSTANCE.ended_at.type), literal(after[1])))
        return [(row.ended_at, row.id) for row in self._tx.connection.execute(query)]

    def remove_trees(self, root_ids: Sequence[int], before: dt.datetime | None) -> Batch:
        """Delete as many whole trees as fit into one batch.

        Raises:
            PurgeRefused: The database refused a deletion because of a foreign key. The transaction must roll back.
        """
        batch = Batch()
        chosen: list[int] = []
        instance_count = entry_count = 0
        for tree in self._lock_removable_trees(root_ids, before, batch):
            if not _fits_in_batch(tree.instances, tree.entries):
                batch.large.append(tree.root_id)
            elif _fits_in_batch(instance_count + tree.instances, entry_count + tree.entries):
                chosen.append(tree.root_id)
                instance_count += tree.instances
                entry_count += tree.entries
            else:
                batch.postponed.append(tree.root_id)
        members = _MEMBERS.where(_INSTANCE.root_id.in_(chosen)).order_by(_INSTANCE.id).with_for_update()
        self._remove(self._tx.connection.execute(members).all(), batch)
        return batch

    def verify_part(self, root_id: int, below: int | None) -> Batch:
        """Verify the audit chains of one batch of a large tree, and change nothing."""
        batch = Batch()
        self._verified(self._next_members(root_id, below, batch), batch)
        return batch

    def remove_part(self, root_id: int, below: int | None, before: dt.datetime | None) -> Batch:
        """Delete one batch of a large tree. `below` is `continue_below` of the previous batch, or None at first."""
        batch = Batch()
        if below is not None:
            self._lock_roots([root_id])
        elif self._lock_removable_trees([root_id], before, batch):
            make_end_final(self._tx, root_id)  # A tree that has lost instances must never run again.
        else:
            return batch
        self._remove(self._next_members(root_id, below, batch), batch)
        return batch

    def remove_spent_rows(self, before: dt.datetime, definition_ids: Sequence[int] | None) -> int:
        """Delete one batch of old rows that belong to no instance, and return their number."""
        return delete_spent_rows(self._tx, before, definition_ids)

    def _refuse_official_records(self) -> None:
        if not is_engine_only(self._tx.connection):
            raise PurgeRefused(_OFFICIAL_RECORDS, reason=str(PurgeObstacle.OFFICIAL_RECORDS))

    def _lock_roots(self, root_ids: Sequence[int]) -> list[int]:
        """Lock the roots that still exist. This excludes other purges, and the reopening of a tree's last task."""
        roots = select(_INSTANCE.id).where(_INSTANCE.id.in_(root_ids)).order_by(_INSTANCE.id).with_for_update()
        return list(self._tx.connection.scalars(roots))

    def _lock_removable_trees(
        self, root_ids: Sequence[int], before: dt.datetime | None, batch: Batch
    ) -> list[Row[*tuple[Any, ...]]]:
        """Lock the roots, return the sizes of the trees that may go, and add the obstacles of others to the batch."""
        self._refuse_official_records()
        locked_ids = self._lock_roots(root_ids)
        references = find_references(self._tx.connection, locked_ids)
        removable = []
        for tree in self._tx.connection.execute(_TREES.where(_INSTANCE.root_id.in_(locked_ids))).all():
            if obstacle := self._find_obstacle(tree, references.get(tree.root_id)):
                batch.left.append(LeftInstance(str(tree.root_id), *obstacle))
            elif before is None or tree.ended_at < before:
                removable.append(tree)
        return removable

    def _find_obstacle(self, tree: Row[*tuple[Any, ...]], reference: str | None) -> tuple[PurgeObstacle, str] | None:
        if self._tx.ports.authority is not None:
            try:
                check_permission(self._tx, "purge", self._instances.get(str(tree.root_id)))
            except NotAuthorized as error:
                return PurgeObstacle.NOT_AUTHORIZED, error.message
        if tree.ended < tree.instances:
            return PurgeObstacle.RUNNING, (
                f"Expected instance {tree.root_id} and all instances that it called to have ended, but"
                f" {tree.instances - tree.ended} of them can still run. Let them end, or cancel the top-level instance."
            )
        if reference is not None:
            return PurgeObstacle.REFERENCED, _REFERENCED.format(tree.root_id, reference)
        return None

    def _next_members(self, root_id: int, below: int | None, batch: Batch) -> list[Row[*tuple[Any, ...]]]:
        """Return the newest instances of a tree that fit into a batch. A child is always newer than its parent."""
        query = _MEMBERS.where(_INSTANCE.root_id == root_id, _INSTANCE.id >= root_id)
        if below is not None:
            query = query.where(_INSTANCE.id < below)
        query = query.order_by(_INSTANCE.id.desc()).limit(INSTANCES_PER_BATCH)
        members: list[Row[*tuple[Any, ...]]] = []
        entry_count = 0
        for member in self._tx.connection.execute(query if self._tx.read_only else query.with_for_update()).all():
            entry_count += member.history_count
            if members and entry_count > ENTRIES_PER_BATCH:
                break
            members.append(member)
        if members and members[-1].id != root_id:
            batch.continue_below = members[-1].id
        return members[::-1]

    def _verified(self, members: Sequence[Row[*tuple[Any, ...]]], batch: Batch) -> dict[int, bytes]:
        """Return the fingerprints of the instances whose trees verify, and add the other trees to the batch."""
        fingerprints = read_fingerprints(self._tx.connection, [StoredChainHead(*member[:3]) for member in members])
        damaged = {member.root_id: member.id for member in members if member.id not in fingerprints}
        for root_id, instance_id in damaged.items():
            message = (
                f"Expected an intact audit log, but that of instance {instance_id} was altered. `verify_audit` names"
                " the entry; restore it from a backup."
            )
            batch.left.append(LeftInstance(str(root_id), PurgeObstacle.AUDIT_DAMAGED, message))
            batch.continue_below = None
        return {member.id: fingerprints[member.id] for member in members if member.root_id not in damaged}

    def _remove(self, members: Sequence[Row[*tuple[Any, ...]]], batch: Batch) -> None:
        tx = self._tx
        fingerprints = self._verified(members, batch)
        removed = [member for member in members if member.id in fingerprints]
        if not removed:
            return
        tx.connection.execute(insert(RemovalRow), [self._record(member, fingerprints[member.id]) for member in removed])
        try:
            delete_instances(tx, list(fingerprints))
            if tx.locks_rows:
                tx.connection.execute(text("SET CONSTRAINTS ALL IMMEDIATE"))
        except IntegrityError as error:  # For example, a cascade has reached a row that another one refers to.
            root_id = str(removed[0].root_id)
            message = _REFERENCED.format(root_id, "a table of the application")
            raise LeftInstance(root_id, PurgeObstacle.REFERENCED, message).as_error() from error
        batch.deleted = len(removed)
        batch.trees = sum(member.id == member.root_id for member in removed)

    def _record(self, member: Row[*tuple[Any, ...]], fingerprints: bytes) -> dict[str, object]:
        tx = self._tx
        removal = Removal(
            instance_id=member.id,
            seq=member.history_count + 1,
            at=format_audit_timestamp(tx.now),
            actor=tx.actor.id,
            capacity=tx.actor.capacity,
            head=member.history_head,
            fingerprints=fingerprints,
        )
        return {**removal._asdict(), "at": tx.now, "hash": removal.computed_hash()}


def _ended(definition_id: int, before: dt.datetime) -> ColumnElement[bool]:
    return and_(_INSTANCE.definition_id == definition_id, _INSTANCE.ended_at < before, ENDED_ROOT)


def _fits_in_batch(instance_count: int, entry_count: int) -> bool:
    return instance_count <= INSTANCES_PER_BATCH and entry_count <= ENTRIES_PER_BATCH
