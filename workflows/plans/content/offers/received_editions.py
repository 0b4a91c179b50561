"""Reads the editions that other installations have sent, whose projects a cluster can compare and copy."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary, summary_of
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document, PackageKind, ReceivedFile

_summaries: Final = Cache[str, list[ProjectSummary]](12)


def received_edition(session: Session, document: Document, sender: str) -> tuple[ReceivedFile, Content]:
    """Return the newest edition that a unit has sent to a plan, or raise `PlanNotFound`."""
    editions = select(ReceivedFile).filter_by(document_id=document.id, kind=PackageKind.EDITION, sender=sender)
    file = session.scalar(editions.order_by(ReceivedFile.id.desc()).limit(1))
    if file is None:
        raise PlanNotFound(f"Expected an edition that {sender!r} has sent, but there is none.")
    return file, content_from_file(sealed_bytes(session, file.content_sha256))


def received_projects(session: Session, document: Document) -> dict[ReceivedFile, list[ProjectSummary]]:
    """Return the projects of each sender's newest edition, unless its content is damaged."""
    editions = select(ReceivedFile).filter_by(document_id=document.id, kind=PackageKind.EDITION)
    newest = {file.sender: file for file in session.scalars(editions.order_by(ReceivedFile.id))}
    projects = {}
    for file in newest.values():
        with suppress(SealBroken):
            projects[file] = _summaries.get_or_load(file.content_sha256, partial(_summarise, session, file))
    return projects


def _summarise(session: Session, file: ReceivedFile) -> list[ProjectSummary]:
    return list(content_from_file(sealed_bytes(session, file.content_sha256)).map_projects(summary_of).values())
