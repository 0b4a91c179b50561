"""Lists the imports of every kind for the server's operator, who can undo them."""

from __future__ import annotations

import datetime as dt
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.organization.approvals.undo import undo_command


class AppliedImport(NamedTuple):
    """An import that is in effect or has been undone."""

    id: int
    kind: str
    target: str  # the key of a plan or round, or the code of a province
    name: str
    state: str
    # the ID of the person who made the import
    by: str
    at: dt.datetime


def applied_imports(session: Session, *, limit: int) -> list[AppliedImport]:
    """Return the newest imports."""
    query = select(StoredImport).where(StoredImport.applied_at.is_not(None)).order_by(StoredImport.id.desc())
    imports = session.scalars(query.limit(limit)).all()
    by_target = {(stored_import.kind, stored_import.scope): stored_import for stored_import in imports}
    targets = {
        key: undo_command(stored_import).target_key(session, stored_import) for key, stored_import in by_target.items()
    }
    return [
        AppliedImport(
            id=stored_import.id,
            kind=stored_import.kind,
            target=targets[stored_import.kind, stored_import.scope],
            name=stored_import.name,
            state=stored_import.state,
            by=stored_import.person_id,
            at=stored_import.applied_at or stored_import.changed_at,
        )
        for stored_import in imports
    ]
