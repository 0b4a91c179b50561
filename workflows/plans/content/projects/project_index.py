"""The projects of sealed content as rows to search; the files are the truth, and `rebuild` makes the rows anew."""

from __future__ import annotations

from collections.abc import Iterable

import orjson
from sqlalchemy import delete, insert, select
from sqlalchemy.orm import Session

from workflows.plans.content.errors import SealBroken
from workflows.plans.content.models import ContentFile, SealedProject
from workflows.plans.content.projects.summaries import summaries
from workflows.plans.content.storage.sealing import seal_content, sealed_bytes
from workflows.plans.models import PlanFile


def seal_and_index(session: Session, file: PlanFile) -> None:
    """Seal the content of a draft, and let its projects be found from the same transaction on."""
    seal_content(session, file)
    index_once(session, file.sha256)


def index_once(session: Session, sha256: str) -> None:
    """Make the rows of a sealed file that has none."""
    if session.scalar(select(SealedProject.uid).filter_by(sha256=sha256).limit(1)) is None:
        _index(session, sha256)


def rebuild(session: Session) -> tuple[int, list[str]]:
    """Make all rows anew; return how many there are, and the hashes of the files whose seal is broken."""
    session.execute(delete(SealedProject))
    count, broken = 0, []
    for sha256 in session.scalars(select(ContentFile.sha256)).all():
        try:
            count += _index(session, sha256)
        except SealBroken:
            broken.append(sha256)
    return count, broken


def _index(session: Session, sha256: str) -> int:
    rows = [
        {
            "sha256": sha256, "uid": one.uid, "position": one.position, "name": one.name, "leads": one.leads,
            "places": one.places, "satang": min(one.satang, 2**63 - 1), "words": one.words,
            "offices": _listed(one.offices), "areas": _listed(area.removeprefix("TH-") for area in one.areas),
            "points": " ".join(map(",".join, one.points)), "ministries": one.ministries,
        }
        for one in summaries(orjson.loads(sealed_bytes(session, sha256))["objects"])
    ]  # fmt: skip
    if rows:
        session.connection().execute(insert(SealedProject), rows)
    return len(rows)


def _listed(codes: Iterable[str]) -> str:
    return f" {' '.join(sorted(codes))} "
