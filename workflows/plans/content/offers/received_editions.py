"""Reads the editions that other installations have sent, from which a cluster can copy projects."""

from __future__ import annotations

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.content.objects.rows import content_from_file
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.storage.sealing import sealed_bytes
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document, PackageKind, ReceivedFile


def received_edition(session: Session, document: Document, sender: str) -> tuple[ReceivedFile, Content]:
    """Return the newest edition that a unit has sent to a plan, or raise `PlanNotFound`."""
    editions = select(ReceivedFile).filter_by(document_id=document.id, kind=PackageKind.EDITION, sender=sender)
    file = session.scalar(editions.order_by(ReceivedFile.id.desc()).limit(1))
    if file is None:
        raise PlanNotFound(f"Expected an edition that {sender!r} has sent, but there is none.")
    return file, content_from_file(sealed_bytes(session, file.content_sha256))
