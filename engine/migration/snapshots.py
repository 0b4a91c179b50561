"""Stores and restores the snapshot of an instance's state from before a migration.

An instance's state is stored in named parts, and the snapshot is stored next to them. The part `before` holds the undo
record, and `before:<name>` the previous content of each changed part. If the instance has not advanced since an earlier
migration, that snapshot's parts are among them, so migrations can be undone one after another.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import bindparam, select

from saanphaen.engine import codec
from saanphaen.engine.execution.stepper import save_state
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.interpreter.contract import StateChange
from saanphaen.engine.store import StatePartRow

_PART_COLUMNS: Final = StatePartRow.__table__.c
_RECORD_PART: Final = "before"  # Cannot clash: other part names start with t (tokens), v (variables) or u (records).
_SAVED_PREFIX: Final = f"{_RECORD_PART}:"
_SELECT_PARTS: Final = (
    select(_PART_COLUMNS.part, _PART_COLUMNS.data)
    .where(_PART_COLUMNS.instance_id == bindparam("run"))
    .order_by(_PART_COLUMNS.part)
)


@dataclass(frozen=True, slots=True)
class Snapshot:
    """The undo record of an instance's last migration, with all present parts of the instance's state."""

    record: Mapping[str, Any]
    parts: Mapping[str, bytes]

    @property
    def is_current(self) -> bool:
        """Whether the instance's tokens and variables are still as the migration left them."""
        return bool(self.record["state"] == _digest(self.parts))


def load_snapshot(tx: Transaction, instance_id: int) -> Snapshot | None:
    """Return the snapshot of an instance's last migration. An instance that has ended has none."""
    return _snapshot_in(load_parts(tx, instance_id))


def _snapshot_in(parts: Mapping[str, bytes]) -> Snapshot | None:
    return Snapshot(codec.loads(parts[_RECORD_PART]), parts) if _RECORD_PART in parts else None


def _usable_snapshot_parts(parts: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return the parts that hold an instance's snapshot, or none if the instance has advanced since."""
    snapshot = _snapshot_in(parts)
    if snapshot is None or not snapshot.is_current:
        return {}
    return {
        name: data for name, data in snapshot.parts.items() if name == _RECORD_PART or name.startswith(_SAVED_PREFIX)
    }


def save_snapshot(
    instance: LockedInstance,
    change: StateChange,
    previous_parts: Mapping[str, bytes],
    undo_record: Mapping[str, Any],
) -> None:
    """Store the snapshot of the migration that has just written `change`, with the earlier snapshot inside it."""
    earlier_snapshot = _usable_snapshot_parts(previous_parts)
    if change.written.keys() <= previous_parts.keys():
        kept = (name for name in previous_parts if name in change.written or name not in change.removed)
        parts = {name: change.written.get(name, previous_parts[name]) for name in kept}
    else:  # The digest follows the database's collation, which alone can place a new name.
        parts = load_parts(instance.tx, instance.id)
    written = [*change.written, *change.removed, *earlier_snapshot]
    snapshot = {_RECORD_PART: codec.dumps({**undo_record, "state": _digest(parts), "written": written})}
    snapshot |= {_SAVED_PREFIX + name: previous_parts[name] for name in written if name in previous_parts}
    save_state(instance, StateChange(snapshot, _undo_part_names(parts)), ())


def restore_snapshot(instance: LockedInstance, snapshot: Snapshot) -> None:
    """Restore the parts that the migration changed, and delete its snapshot."""
    parts = snapshot.parts
    written = snapshot.record["written"]
    previous_parts = {name: parts[_SAVED_PREFIX + name] for name in written if _SAVED_PREFIX + name in parts}
    save_state(instance, StateChange(previous_parts, (*_undo_part_names(parts), *written)), ())


def load_parts(tx: Transaction, instance_id: int) -> dict[str, bytes]:
    """Return all parts of an instance's state and of its snapshot, by name."""
    return {row.part: bytes(row.data) for row in tx.connection.execute(_SELECT_PARTS, {"run": instance_id})}


def _undo_part_names(parts: Mapping[str, bytes]) -> tuple[str, ...]:
    """Return the parts of the snapshot and of the last completion's journal, which fits no other version."""
    return tuple(name for name in parts if name.startswith(_RECORD_PART))


def _digest(parts: Mapping[str, bytes]) -> str:
    """Return a hash of an instance's tokens and variables."""
    digest = hashlib.sha256()
    for name, data in parts.items():
        if not name.startswith(_RECORD_PART):
            digest.update(f"{name}:{len(data)}:".encode() + data)
    return digest.hexdigest()
