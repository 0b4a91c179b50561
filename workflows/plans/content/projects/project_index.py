"""Maintains the search index of the projects in sealed content, which is submitted and read-only.

The content files are the source of truth, and `rebuild` recreates the index from them.
"""

from __future__ import annotations

from collections.abc import Iterable

import orjson
from sqlalchemy import delete, insert, select
from sqlalchemy.orm import Session

from workflows.plans.content.errors import SealBroken
from workflows.plans.content.models import ContentFile, SealedProject
from workflows.plans.content.projects.summaries import summarise_projects
from workflows.plans.content.storage.sealing import seal_content, sealed_bytes
from workflows.plans.models import PlanFile


def seal_and_index(session: Session, file: PlanFile) -> None:
    """Seal the content of a draft and index its projects in the same transaction."""
    seal_content(session, file)
    index_once(session, file.sha256)


def index_once(session: Session, sha256: str) -> None:
    """Index the projects of a sealed file, unless the file is already indexed."""
    if session.scalar(select(SealedProject.uid).filter_by(sha256=sha256).limit(1)) is None:
        _index_file(session, sha256)


def rebuild(session: Session) -> tuple[int, list[str]]:
    """Rebuild the index, and return the row count and the hashes of the files that are damaged."""
    session.execute(delete(SealedProject))
    count = 0
    broken = []
    for sha256 in session.scalars(select(ContentFile.sha256)).all():
        try:
            count += _index_file(session, sha256)
        except SealBroken:
            broken.append(sha256)
    return count, broken


def _index_file(session: Session, sha256: str) -> int:
    """Insert an index row for each project of a sealed file, and return the number of rows."""
    rows = [
        {
            "sha256": sha256,
            "uid": summary.uid,
            "position": summary.position,
            "name": summary.name,
            "leads": summary.leads,
            "places": summary.places,
            "satang": min(summary.satang, 2**63 - 1),
            "words": summary.search_text,
            "offices": _join_codes(summary.offices),
            "areas": _join_codes(area.removeprefix("TH-") for area in summary.areas),
            "points": " ".join(map(",".join, summary.points)),
            "ministries": summary.ministries,
        }
        for summary in summarise_projects(orjson.loads(sealed_bytes(session, sha256))["objects"])
    ]
    if rows:
        session.connection().execute(insert(SealedProject), rows)
    return len(rows)


def _join_codes(codes: Iterable[str]) -> str:
    """Join codes with a space on both sides of each, so that a substring search can match a whole code."""
    return f" {' '.join(sorted(codes))} "
