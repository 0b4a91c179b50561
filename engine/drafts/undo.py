"""What the files of a draft were before its latest changes, so that these can be undone one after another."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Final

from sqlalchemy import delete, func, insert, select, update

from engine.drafts.rows import Changes
from engine.execution.transaction import Transaction
from engine.store import DraftPastRow

Files = Mapping[str, bytes]
_P: Final = DraftPastRow.__table__.c
MOST_CHANGES: Final = 50
"""How many changes of one draft can be undone; older ones are forgotten."""


class DraftUndo:
    """Keeps and returns what files were; a change can be undone while nobody has changed anything since."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def keep(self, draft_id: int, revision: int, before: Changes, after: Files) -> None:
        """Remember files as they were before the change that made a revision; None where it brought them."""
        digest = _digest(after)
        rows = [
            {"draft_id": draft_id, "revision": revision, "name": name, "content": content, "digest": digest}
            for name, content in before.items()
        ]
        self._tx.connection.execute(insert(DraftPastRow), rows)
        kept = select(_P.revision).where(_P.draft_id == draft_id).distinct().order_by(_P.revision.desc())
        last = self._tx.connection.execute(kept.offset(MOST_CHANGES).limit(1)).scalar()
        if last is not None:
            self._tx.connection.execute(delete(DraftPastRow).where(_P.draft_id == draft_id, _P.revision <= last))

    def go_on(self, draft_id: int, changes: Changes, before: Files, after: Files) -> bool:
        """Count a change as part of the latest one, if that was of the same files; tell whether it is."""
        latest = self.latest(draft_id, before)
        if latest is None or latest[1].keys() != changes.keys():
            return False
        same = update(DraftPastRow).where(_P.draft_id == draft_id, _P.revision == latest[0])
        self._tx.connection.execute(same.values(digest=_digest(after)))
        return True

    def latest(self, draft_id: int, files: Files) -> tuple[int, Changes] | None:
        """Return the revision of the latest change and what files were before it; None where others came after it."""
        latest = select(func.max(_P.revision)).where(_P.draft_id == draft_id).scalar_subquery()
        statement = select(_P.revision, _P.name, _P.content, _P.digest).where(
            _P.draft_id == draft_id, _P.revision == latest
        )
        rows = self._tx.connection.execute(statement).all()
        if not rows or rows[0].digest != _digest(files):
            return None
        return rows[0].revision, {row.name: None if row.content is None else bytes(row.content) for row in rows}

    def forget(self, draft_id: int, revision: int) -> None:
        """Forget a change that was undone."""
        self._tx.connection.execute(delete(DraftPastRow).where(_P.draft_id == draft_id, _P.revision == revision))


def _digest(files: Files) -> str:
    found = hashlib.sha256()
    for name in sorted(files):
        found.update(f"{name}\0{hashlib.sha256(files[name]).hexdigest()}\n".encode())
    return found.hexdigest()
