"""Creates and reads anchors, which are signed checkpoints of the audit log.

Each process instance has a hash chain of audit entries. An anchor signs the length and the last hash of each chain that
has changed, plus the hash of the previous anchor, so that later tampering can be detected.
"""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy import bindparam, func, insert, select, text, true, update

from saanphaen.engine.audit.anchors import NO_PREVIOUS_HASH, Anchor, ChainHead, SignedAnchor
from saanphaen.engine.audit.keys import SigningKey
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.store import AnchorRow, InstanceRow, RemovalRow
from saanphaen.engine.store.process_instance import UNANCHORED

MAX_CHAINS: Final = 10_000
"""The maximum number of audit chains in one anchor. The remaining chains go into the next anchor."""

_ANCHOR: Final = AnchorRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
# Lets one transaction at a time create an anchor on PostgreSQL. The key is arbitrary, and the lock is held until the
# transaction ends.
_ANCHOR_LOCK: Final = text("SELECT pg_advisory_xact_lock(5170002)")
_LATEST: Final = select(AnchorRow.__table__).order_by(_ANCHOR.sequence.desc()).limit(1)
_CHANGED: Final = (
    select(_INSTANCE.id, _INSTANCE.history_count, _INSTANCE.history_head)
    .where(UNANCHORED)
    .order_by(_INSTANCE.id)
    .limit(bindparam("most"))
)
_CHANGED_LOCKED: Final = _CHANGED.with_for_update(key_share=True, skip_locked=True)
# The chain of a purged instance ends in its removal record.
_REMOVAL: Final = RemovalRow.__table__.c
_REMOVED: Final = (
    select(_REMOVAL.instance_id, _REMOVAL.seq, _REMOVAL.hash)
    .where(UNANCHORED)
    .order_by(_REMOVAL.instance_id)
    .limit(bindparam("most"))
)
_ANY_CHANGED: Final = select(
    select(_INSTANCE.id).where(UNANCHORED).exists() | select(_REMOVAL.instance_id).where(UNANCHORED).exists()
)
_MARK_REMOVALS_ANCHORED: Final = (
    update(RemovalRow).where(_REMOVAL.instance_id.in_(bindparam("ids", expanding=True))).values(anchored=true())
)
_INSERT_ANCHOR: Final = insert(AnchorRow)
_MARK_ANCHORED: Final = (
    update(InstanceRow).where(_INSTANCE.id.in_(bindparam("ids", expanding=True))).values(anchored=true())
)
_BATCH_SIZE: Final = 500


class Anchors:
    """Create and read anchors, which are signed checkpoints of the audit log."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def take(self, key: SigningKey, *, most: int = MAX_CHAINS) -> SignedAnchor | None:
        """Sign and store an anchor for up to `most` changed audit chains. Return None if no chain has changed.

        An instance that another transaction has locked is left for the next anchor.
        """
        connection = self._tx.connection
        if self._tx.locks_rows:
            connection.execute(_ANCHOR_LOCK)
        existing = connection.execute(_CHANGED_LOCKED if self._tx.locks_rows else _CHANGED, {"most": most}).all()
        removed = connection.execute(_REMOVED, {"most": most - len(existing)}).all()
        changed = sorted(tuple(row) for row in (*existing, *removed))
        if not changed:
            return None
        last = self.latest()
        anchor = Anchor(
            sequence=1 if last is None else last.anchor.sequence + 1,
            at=self._tx.now,
            previous=NO_PREVIOUS_HASH if last is None else last.hash,
            key=key.id,
            chains=tuple(ChainHead(instance_id, lines, bytes(head)) for instance_id, lines, head in changed),
            complete=len(changed) < most,
        )
        signed = SignedAnchor.sign(anchor, key)
        connection.execute(
            _INSERT_ANCHOR,
            {
                "sequence": anchor.sequence,
                "at": anchor.at,
                "chains": len(changed),
                "content": signed.content.decode(),
                "signature": signed.signature,
            },
        )
        for mark_anchored, rows in ((_MARK_ANCHORED, existing), (_MARK_REMOVALS_ANCHORED, removed)):
            for start in range(0, len(rows), _BATCH_SIZE):
                connection.execute(mark_anchored, {"ids": [row[0] for row in rows[start : start + _BATCH_SIZE]]})
        return signed

    def latest(self) -> SignedAnchor | None:
        """Return the most recent anchor, or None if there is none."""
        row = self._tx.connection.execute(_LATEST).first()
        return None if row is None else _to_signed_anchor(row)

    def find(self, *, after: int = 0, limit: int = 100) -> list[SignedAnchor]:
        """List anchors in sequence order. `after` is the last sequence number of the previous page."""
        statement = select(AnchorRow.__table__).where(_ANCHOR.sequence > after).order_by(_ANCHOR.sequence)
        return [
            _to_signed_anchor(row)
            for row in self._tx.connection.execute(statement.limit(bounded_page_size(self._tx, limit)))
        ]

    def count(self) -> int:
        """Return the number of stored anchors."""
        return self._tx.connection.execute(select(func.count()).select_from(AnchorRow.__table__)).scalar_one()

    def is_due(self) -> bool:
        """Return whether any audit chain has changed since it was last anchored."""
        return bool(self._tx.connection.scalar(_ANY_CHANGED))


def _to_signed_anchor(row: Any) -> SignedAnchor:
    return SignedAnchor(row.content.encode(), bytes(row.signature))
