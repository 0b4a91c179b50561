"""Reads, locks and updates the database rows of drafts, and records their history.

A draft is an editable copy of a process. Its revision number grows with every change, which detects concurrent edits.
Its authors are tracked because somebody else must approve it.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from itertools import takewhile
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import delete, func, insert, select, update

from saanphaen.engine.errors import DraftChanged, DraftNotEditable, DraftNotFound
from saanphaen.engine.events import DraftMoved
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.states import DRAFT_TRANSITIONS, DraftState
from saanphaen.engine.store import DraftEventRow, DraftFileRow, DraftRow
from saanphaen.engine.views import Draft

if TYPE_CHECKING:
    from sqlalchemy import Row

_DRAFT: Final = DraftRow.__table__.c
_EVENT: Final = DraftEventRow.__table__.c
_FILE: Final = DraftFileRow.__table__.c
EDITED: Final = "edited"
"""The kind of event that makes its actor an author. The draft's history does not show it."""
ADOPTED: Final = "adopted"
"""The kind of event by which its actor takes responsibility for all earlier edits."""
KEEPS_SCHEDULED: Final = "keeps_scheduled"
"""The kind of event whose note names a scheduled draft that a rollback keeps. The history does not show it."""

Changes = Mapping[str, bytes | None]
"""File contents by name. None deletes a file."""


class DraftRows:
    """The database operations that `Drafts` and `Proposals` share."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def add(self, **values: Any) -> int:
        """Write a new draft and return its id."""
        draft_id: int = self._tx.connection.execute(insert(DraftRow).returning(_DRAFT.id), values).scalar_one()
        return draft_id

    def read(self, draft_id: int) -> Row[Any]:
        """Return the row of a draft.

        Raises:
            DraftNotFound: The draft does not exist.
        """
        row = self._tx.connection.execute(select(DraftRow.__table__).where(_DRAFT.id == draft_id)).first()
        if row is None:
            raise DraftNotFound(draft_id=draft_id)
        return row

    def lock_unchanged(
        self, draft_id: int, revision: int, *states: DraftState, files: Collection[str] = ()
    ) -> Row[Any]:
        """Lock a draft and check that it is unchanged since `revision`. With `files`, only those are compared.

        Raises:
            DraftNotFound: The draft does not exist.
            DraftNotEditable: The draft is not in one of `states`.
            DraftChanged: Someone has changed the draft since `revision`.
        """
        statement = select(DraftRow.__table__).where(_DRAFT.id == draft_id).with_for_update()
        row = self._tx.connection.execute(statement).first()
        if row is None:
            raise DraftNotFound(draft_id=draft_id)
        if DraftState(row.state) not in states:
            raise DraftNotEditable(
                f"Expected a draft that is {' or '.join(states)}, but it is {row.state}.", state=row.state
            )
        if row.revision != revision and not (files and self.are_unchanged_since(draft_id, files, revision)):
            raise DraftChanged(revision=row.revision, by=row.changed_by, at=row.changed_at)
        return row

    def change(self, row: Row[Any], **values: Any) -> None:
        """Update a locked draft and increment its revision. A new `changed_by` is recorded as an author."""
        if "changed_by" in values:
            # Older drafts have no edit events, so their previous editor is recorded too.
            previous_editors = [row.changed_by] if row.changed_at > row.created_at else []
            self.record_editors(row.id, row.revision + 1, [*previous_editors, values["changed_by"]])
        statement = update(DraftRow).where(_DRAFT.id == row.id).values(revision=row.revision + 1, **values)
        self._tx.connection.execute(statement)

    def change_state(
        self,
        draft_id: int,
        revision: int,
        state: DraftState,
        kind: str,
        *,
        only_from: DraftState | None = None,
        note: str = "",
    ) -> Draft:
        """Change the state of a draft and record the change in its history."""
        check_permission(self._tx, "draft")
        allowed_states = {
            source_state for source_state, next_states in DRAFT_TRANSITIONS.items() if state in next_states
        }
        row = self.lock_unchanged(draft_id, revision, *({only_from} if only_from else allowed_states))
        self.change(row, state=str(state))
        self.record_event(draft_id, kind, row.revision + 1, note)
        return to_draft(self.read(draft_id))

    def record_event(self, draft_id: int, kind: str, revision: int, note: str = "") -> None:
        """Add an entry to a draft's history and notify the host's listeners."""
        tx = self._tx
        draft = self.read(draft_id)
        row: dict[str, Any] = {
            "draft_id": draft_id,
            "at": tx.now,
            "kind": kind,
            "actor": tx.actor.id,
            # The position in which the actor was working.
            "capacity": tx.actor.capacity,
            "revision": revision,
            "note": note,
        }
        tx.connection.execute(insert(DraftEventRow), row)
        tx.emit(
            DraftMoved(
                **row,
                title=draft.title,
                proposed_by=draft.proposed_by,
                changed_by=draft.changed_by,
                effective_at=draft.effective_at,
                authors=tuple(sorted(self.authors(draft))),
            )
        )

    def notes_since(self, draft_id: int, kind: str, *, since: str) -> list[str]:
        """Return the notes of the events of `kind` that follow the latest event of the kind `since`, newest first."""
        events = select(_EVENT.kind, _EVENT.note).where(_EVENT.draft_id == draft_id, _EVENT.kind.in_((kind, since)))
        rows = self._tx.connection.execute(events.order_by(_EVENT.id.desc())).all()
        return [row.note for row in takewhile(lambda row: row.kind != since, rows)]

    def authors(self, row: Row[Any]) -> frozenset[str]:
        """Return everyone who edited a draft, and the person who proposed it."""
        proposer = [row.proposed_by] if row.proposed_by and row.state != str(DraftState.EDITING) else []
        return self.editors(row.id).union([row.changed_by], proposer)

    def record_editors(self, draft_id: int, revision: int, people: Collection[str]) -> None:
        """Record people as editors of a draft, unless they are already recorded."""
        event = {"draft_id": draft_id, "at": self._tx.now, "kind": EDITED, "revision": revision, "note": ""}
        if new_editors := sorted(set(people) - self.editors(draft_id)):
            self._tx.connection.execute(
                insert(DraftEventRow), [{**event, "actor": editor, "capacity": ""} for editor in new_editors]
            )

    def editors(self, draft_id: int) -> frozenset[str]:
        """Return everyone who has edited a draft since it was last adopted."""
        adopted = select(func.coalesce(func.max(_EVENT.id), 0)).where(
            _EVENT.draft_id == draft_id, _EVENT.kind == ADOPTED
        )
        since = _EVENT.id > adopted.correlate(None).scalar_subquery()
        statement = select(_EVENT.actor).where(_EVENT.draft_id == draft_id, _EVENT.kind == EDITED, since)
        return frozenset(self._tx.connection.execute(statement).scalars())

    def files(self, draft_id: int) -> dict[str, bytes]:
        """Return the files of a draft by name."""
        statement = (
            select(_FILE.name, _FILE.content).where(_FILE.draft_id == draft_id, ~_FILE.taken_out).order_by(_FILE.name)
        )
        return {row.name: bytes(row.content) for row in self._tx.connection.execute(statement)}

    def are_unchanged_since(self, draft_id: int, files: Collection[str] | None, revision: int) -> bool:
        """Return whether the files (None for all) are unchanged since a revision. Deletion counts as a change."""
        changed = select(_FILE.name).where(_FILE.draft_id == draft_id, _FILE.revision > revision)
        if files is not None:
            changed = changed.where(_FILE.name.in_(files))
        return self._tx.connection.execute(changed.limit(1)).first() is None

    def put_files(self, draft_id: int, changes: Changes, revision: int) -> None:
        """Write or delete files of a draft, marking them with the new revision."""
        connection = self._tx.connection
        connection.execute(delete(DraftFileRow).where(_FILE.draft_id == draft_id, _FILE.name.in_(list(changes))))
        rows = [
            {
                "draft_id": draft_id,
                "name": name,
                "content": content or b"",
                "revision": revision,
                # A deleted file keeps its row, so that the deletion has a revision too.
                "taken_out": content is None,
            }
            for name, content in changes.items()
        ]
        if rows:
            connection.execute(insert(DraftFileRow), rows)


def to_draft(row: Row[Any]) -> Draft:
    """Convert a row to the public `Draft` view."""
    return Draft(
        id=row.id,
        title=row.title,
        process_id=row.process_id,
        base_id=row.base_id,
        revision=row.revision,
        state=DraftState(row.state),
        created_at=row.created_at,
        created_by=row.created_by,
        changed_at=row.changed_at,
        changed_by=row.changed_by,
        note=row.note,
        version_tag=row.version_tag,
        effective_at=row.effective_at,
        proposed_by=row.proposed_by,
        deployment_id=row.deployment_id,
    )
