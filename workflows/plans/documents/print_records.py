"""Keeps the hashes of the printed files that have no stored copy with a hash of its own."""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass

from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.documents.models import PrintedFile, PrintKind
from saanphaen.workflows.plans.models import Edition, PlanFile


@dataclass(frozen=True, slots=True)
class PrintSource:
    """What a file was printed from."""

    kind: PrintKind
    document_id: int | None = None
    edition: int | None = None

    @classmethod
    def of_content(cls, session: Session, file: PlanFile) -> PrintSource:
        """Return the source of a document that is printed now from a content file."""
        edition = session.get_one(Edition, file.edition_id)
        return cls(PrintKind.EDITION if edition.sealed_at else PrintKind.DRAFT, file.document_id, edition.number)


def record_print(session: Session, body: bytes, source: PrintSource, now: dt.datetime) -> None:
    """Keep the hash of a printed file. The same bytes keep their first record."""
    insert = sqlite.insert if session.get_bind().dialect.name == "sqlite" else postgresql.insert
    row = insert(PrintedFile).values(
        sha256=hashlib.sha256(body).hexdigest(),
        kind=source.kind,
        document_id=source.document_id,
        edition=source.edition,
        at=now,
    )
    session.execute(row.on_conflict_do_nothing())
