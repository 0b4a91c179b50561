"""Lists the imports of every kind for an operator."""

from __future__ import annotations

import datetime as dt
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.imports.models import StoredImport
from workflows.organization.approvals.undo import undo_command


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
    imports = session.scalars(query.limit(limit)).all()
    by_target = {(stored.kind, stored.scope): stored for stored in imports}
    targets = {key: undo_command(stored).target_key(session, stored) for key, stored in by_target.items()}
    return [
        AppliedImport(
            id=stored.id,
            kind=stored.kind,
            target=targets[stored.kind, stored.scope],
            name=stored.name,
            state=stored.state,
            by=stored.person_id,
            at=stored.applied_at or stored.changed_at,
        )
        for stored in imports
    ]
