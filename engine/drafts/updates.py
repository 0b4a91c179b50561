"""Stores the releases from which an update draft was made.

The application ships processes, which administrators can customise. An update is a draft that merges a new release of
such a process into the customised version.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import Final

import orjson
from sqlalchemy import insert, select

from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.bundles import Files
from saanphaen.engine.services.decision_versions import store_content
from saanphaen.engine.store import DraftEventRow, ResourceRow

_EVENT: Final = DraftEventRow.__table__.c
_RESOURCE: Final = ResourceRow.__table__.c
UPDATE_SOURCE_EVENT: Final = "update_source"
"""The kind of event that lists the hashes of an update's files. The draft's history does not show it."""


@dataclass(frozen=True, slots=True)
class UpdateSource:
    """The two releases between which an update was made. Editing the draft does not change them."""

    # The earlier release, from which the customised version derives.
    ancestor: Files
    release: Files
    # Whether the customised version has been merged into the draft, or its changes have been deliberately discarded.
    is_merged: bool


def store_update_source(tx: Transaction, draft_id: int, *, ancestor: Files, release: Files) -> None:
    """Store both releases with a new draft."""
    note = orjson.dumps({"ancestor": _store(tx, ancestor), "release": _store(tx, release)}).decode()
    event = {"draft_id": draft_id, "at": tx.now, "kind": UPDATE_SOURCE_EVENT, "revision": 1, "note": note}
    tx.connection.execute(insert(DraftEventRow), {**event, "actor": tx.actor.id, "capacity": tx.actor.capacity})


def load_update_source(tx: Transaction, draft_id: int) -> UpdateSource | None:
    """Return the source of an update, or None for any other draft."""
    events = select(_EVENT.kind, _EVENT.note).where(
        _EVENT.draft_id == draft_id, _EVENT.kind.in_((UPDATE_SOURCE_EVENT, "merged", "undoes_newer"))
    )
    notes = {row.kind: row.note for row in tx.connection.execute(events)}
    if UPDATE_SOURCE_EVENT not in notes:
        return None
    hashes = orjson.loads(notes.pop(UPDATE_SOURCE_EVENT))
    return UpdateSource(_load(tx, hashes["ancestor"]), _load(tx, hashes["release"]), is_merged=bool(notes))


def _store(tx: Transaction, files: Files) -> dict[str, str]:
    hashes = {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}
    for name, sha256 in hashes.items():
        store_content(tx, sha256, files[name])
    return hashes


def _load(tx: Transaction, hashes: dict[str, str]) -> Files:
    rows = tx.connection.execute(
        select(_RESOURCE.sha256, _RESOURCE.content).where(_RESOURCE.sha256.in_(list(hashes.values())))
    )
    contents = {row.sha256: bytes(row.content) for row in rows}
    return {name: contents[sha256] for name, sha256 in hashes.items()}
