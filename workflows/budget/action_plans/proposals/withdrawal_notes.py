"""Records and lists the withdrawn proposals and submissions of an action plan.

A withdrawn proposal leaves the plan's content, so its note's key names the plan, the lead offices and the proposal.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.models import EntryNote

NOTE_KIND: Final = "proposals"


def note_key(document_id: int, offices: Iterable[str], uid: str = "") -> str:
    """Return the key of a note for these offices. With a `uid`, it is listed only while that proposal is gone."""
    return f"{document_id}/{','.join(offices)}/{uid}"


def note_proposal_withdrawal(
    uow: UnitOfWork, document_id: int, offices: Iterable[str], name: str, reason: str, *, uid: str = ""
) -> None:
    """Record the withdrawal of a proposal or, without a `uid`, of an office's submission."""
    note_withdrawal(uow, NOTE_KIND, note_key(document_id, offices, uid), reason, value=name)


def withdrawal_keys(session: Session, document_id: int, present_uids: Collection[str], office: str | None) -> list[str]:
    """Return the keys of a plan's notes, or of one office's, without the proposals that have been restored."""
    query = (
        select(EntryNote.entry_key).filter_by(kind=NOTE_KIND).where(EntryNote.entry_key.startswith(f"{document_id}/"))
    )
    keys = []
    for key in session.scalars(query):
        _document, offices, uid = key.split("/", 2)
        if uid not in present_uids and office in (None, *offices.split(",")):
            keys.append(key)
    return keys
