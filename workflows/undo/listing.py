"""Lists the imports of every kind for an operator."""

from __future__ import annotations

import datetime as dt
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.content.rows import frame_of
from workflows.imports.models import ImportKind, StoredImport
from workflows.opinions.rounds import round_of
from workflows.plans.models import Document


class AppliedImport(NamedTuple):
    """An import that is in effect or has been undone."""

    id: int
    kind: str
    target: str  # the key of a plan or round, or the code of a province
    name: str
    state: str
    by: str
    at: dt.datetime


def applied_imports(session: Session, *, limit: int) -> list[AppliedImport]:
    """Return the newest imports."""
    query = select(StoredImport).where(StoredImport.applied_at.is_not(None)).order_by(StoredImport.id.desc())
    found = session.scalars(query.limit(limit)).all()
    targets = {key: target_of(session, one) for key, one in {(one.kind, one.scope): one for one in found}.items()}
    return [
        AppliedImport(
            one.id,
            one.kind,
            targets[one.kind, one.scope],
            one.name,
            one.state,
            one.person_id,
            one.applied_at or one.changed_at,
        )
        for one in found
    ]


def target_of(session: Session, stored: StoredImport) -> str:
    """Return the key of what a file was imported into."""
    if stored.kind in (ImportKind.CONTENT, ImportKind.TEXT, ImportKind.SCREENING):
        return frame_of(session, session.get_one(Document, int(stored.scope))).plan
    return round_of(session, int(stored.scope)).key if stored.kind == ImportKind.OPINIONS else stored.scope
