"""Stores the previous content of a draft's files, so that recent changes can be undone in order."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Final

from sqlalchemy import delete, func, insert, select, update

from saanphaen.engine.drafts.rows import Changes
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.store import DraftPastRow

Files = Mapping[str, bytes]
_PAST: Final = DraftPastRow.__table__.c
MAX_UNDO_STEPS: Final = 50
"""How many changes of one draft can be undone; older ones are forgotten."""


class DraftUndo:
    """The undo history of drafts. A change can be undone only if the files have not changed since."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def record_step(self, draft_id: int, revision: int, before: Changes, after: Files) -> None:
        """Store the content that files had before a revision. None marks a file that the revision added."""
        # The hash of the resulting files later shows whether anything else has changed them.
        digest = _digest(after)
        rows = [
            {"draft_id": draft_id, "revision": revision, "name": name, "content": content, "digest": digest}
            for name, content in before.items()
        ]
        self._tx.connection.execute(insert(DraftPastRow), rows)
        revisions = select(_PAST.revision).where(_PAST.draft_id == draft_id).distinct().order_by(_PAST.revision.desc())
        newest_expired = self._tx.connection.execute(revisions.offset(MAX_UNDO_STEPS).limit(1)).scalar()
        if newest_expired is not None:
            self._tx.connection.execute(
                delete(DraftPastRow).where(_PAST.draft_id == draft_id, _PAST.revision <= newest_expired)
            )

    def extend_latest(self, draft_id: int, changes: Changes, before: Files, after: Files) -> bool:
        """Merge a change into the latest undo step if it affects the same files. Return whether it was merged."""
        latest = self.latest(draft_id, before)
        if latest is None or latest[1].keys() != changes.keys():
            return False
        statement = update(DraftPastRow).where(_PAST.draft_id == draft_id, _PAST.revision == latest[0])
        self._tx.connection.execute(statement.values(digest=_digest(after)))
        return True

    def latest(self, draft_id: int, files: Files) -> tuple[int, Changes] | None:
        """Return the latest undo step's revision and old contents, or None if the files have changed since."""
        latest = select(func.max(_PAST.revision)).where(_PAST.draft_id == draft_id).scalar_subquery()
        statement = select(_PAST.revision, _PAST.name, _PAST.content, _PAST.digest).where(
            _PAST.draft_id == draft_id, _PAST.revision == latest
        )
        rows = self._tx.connection.execute(statement).all()
        if not rows or rows[0].digest != _digest(files):
            return None
        return rows[0].revision, {row.name: None if row.content is None else bytes(row.content) for row in rows}

    def forget(self, draft_id: int, revision: int) -> None:
        """Forget a change that was undone."""
        self._tx.connection.execute(delete(DraftPastRow).where(_PAST.draft_id == draft_id, _PAST.revision == revision))


def _digest(files: Files) -> str:
    digest = hashlib.sha256()
    for name in sorted(files):
        digest.update(f"{name}\0{hashlib.sha256(files[name]).hexdigest()}\n".encode())
    return digest.hexdigest()
