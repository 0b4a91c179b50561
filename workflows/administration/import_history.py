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
            one.id,
            one.kind,
            targets[one.kind, one.scope],
            one.name,
            one.state,
            one.person_id,
            one.applied_at or one.changed_at,
        )
        for one in imports
    ]
