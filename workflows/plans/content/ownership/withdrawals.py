"""Reads what was taken back in a plan's working copy. The key of a part's note is the plan's ID and the part's uid."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy import Text, cast, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.organization.positions.titles import position_titles

ASSIGNMENT_ENTRY: Final = "part_assignment"
PART_SUBMISSION_ENTRY: Final = "part_submission"
_IMPORT_ENTRY: Final = "import"
_PART_ENTRIES: Final = (ASSIGNMENT_ENTRY, PART_SUBMISSION_ENTRY)
_PLAN_IMPORTS: Final = (ImportKind.CONTENT, ImportKind.TEXT, ImportKind.SCREENING)


def recalled_uids(session: Session, document_id: int, positions: Collection[str]) -> set[str]:
    """Return the parts recalled from these positions. Notes name positions by title, so this grants nothing."""
    query = select(EntryNote).where(
        EntryNote.kind == ASSIGNMENT_ENTRY, EntryNote.entry_key.startswith(f"{document_id}:")
    )
    notes = session.scalars(query).all()
    titles = set(position_titles(session, positions).values()) if notes else set()
    return {note.entry_key.partition(":")[2] for note in notes if note.value in titles}


def content_withdrawals(session: Session, document_id: int) -> list[tuple[EntryNote, str | None]]:
    """Return the notes of recalled and reopened parts and of undone imports, newest first, with any file name."""
    is_plans_import = (
        (EntryNote.kind == _IMPORT_ENTRY)
        & (EntryNote.entry_key == cast(StoredImport.id, Text))
        & StoredImport.kind.in_(_PLAN_IMPORTS)
        & (StoredImport.scope == str(document_id))
    )
    query = (
        select(EntryNote, StoredImport.name)
        .outerjoin(StoredImport, is_plans_import)
        .where(EntryNote.kind.in_((*_PART_ENTRIES, _IMPORT_ENTRY)))
        .where(EntryNote.entry_key.startswith(f"{document_id}:") | StoredImport.id.is_not(None))
        .order_by(EntryNote.id.desc())
    )
    return [(note, name) for note, name in session.execute(query)]
