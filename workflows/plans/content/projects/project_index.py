"""Maintains the search index of the projects in sealed content, which is submitted and read-only.

The content files are the source of truth, and `rebuild` recreates the index from them.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Sequence

import orjson
from sqlalchemy import delete, insert, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import ContentFile, SealedAmount, SealedProject
from saanphaen.workflows.plans.content.objects.codec import from_plain
from saanphaen.workflows.plans.content.objects.funders import funded_amounts
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kept_results import once_per_file
from saanphaen.workflows.plans.content.objects.kinds import Project, ProjectSet
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file, item_from_entry
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.project_goals import encode_goals, goals_of
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.content.storage.sealing import seal_content, sealed_bytes
from saanphaen.workflows.plans.models import PlanFile

IndexRows = tuple[list[dict[str, object]], list[dict[str, object]]]


def seal_and_index(session: Session, file: PlanFile) -> None:
    """Seal the content of a draft and index its projects in the same transaction."""
    index_once(session, seal_content(session, file))


def index_once(session: Session, file: bytes) -> None:
    """Index the projects of a sealed file, unless the file is already indexed."""
    sha256 = hashlib.sha256(file).hexdigest()
    if session.scalar(select(SealedProject.uid).filter_by(sha256=sha256).limit(1)) is None:
        _insert(session, rows_to_index(file))


def store_and_index(session: Session, files: Sequence[bytes]) -> list[str]:
    """Store and index many small canonical files in a few statements, and return their hashes in the same order."""
    hashes = [hashlib.sha256(file).hexdigest() for file in files]
    by_hash = dict(zip(hashes, files, strict=True))
    stored = set(session.scalars(select(ContentFile.sha256).where(ContentFile.sha256.in_(by_hash))))
    indexed = set(session.scalars(select(SealedProject.sha256).where(SealedProject.sha256.in_(by_hash))))
    session.add_all(ContentFile(sha256=key, body=file.decode()) for key, file in by_hash.items() if key not in stored)
    session.flush()
    indexes = [index_rows(sha256, file) for sha256, file in by_hash.items() if sha256 not in indexed]
    projects = [row for rows, _amounts in indexes for row in rows]
    _insert(session, (projects, [row for _projects, rows in indexes for row in rows]))
    return hashes


def rebuild(session: Session) -> tuple[int, list[str]]:
    """Rebuild the index, and return the row count and the hashes of the files that are damaged."""
    session.execute(delete(SealedProject))
    session.execute(delete(SealedAmount))
    count = 0
    broken = []
    for sha256 in session.scalars(select(ContentFile.sha256)).all():
        try:
            count += _insert(session, index_rows(sha256, sealed_bytes(session, sha256)))
        except SealBroken:
            broken.append(sha256)
    return count, broken


def index_rows(sha256: str, file: bytes) -> IndexRows:
    """Return the rows of `SealedProject` and `SealedAmount` for a sealed file. A migration calls this too."""
    data = orjson.loads(file)
    entries = (entry for entry in data["objects"] if entry["kind"] != Kind.SECTION)
    return _rows_of(sha256, Content(from_plain(PlanFrame, data["frame"]), map(item_from_entry, entries)))


@once_per_file
def rows_to_index(file: bytes) -> IndexRows:
    """Return `index_rows` for a file that is being sealed, whose checks have parsed it already."""
    return _rows_of(hashlib.sha256(file).hexdigest(), content_from_file(file))


def _rows_of(sha256: str, content: Content) -> IndexRows:
    listed = (item.uid for item in content.items.values() if isinstance(item.body, Project | ProjectSet))
    positions = {uid: position for position, uid in enumerate(listed)}
    projects = content.every(Project)
    return (
        [{"sha256": sha256, "position": positions[item.uid], **_project_row(content, item)} for item in projects],
        [{"sha256": sha256, **row} for project in projects for row in _amount_rows(content, project)],
    )


def _insert(session: Session, index: IndexRows) -> int:
    """Index the projects of a sealed file, and return their number."""
    projects, amounts = index
    for model, rows in ((SealedProject, projects), (SealedAmount, amounts)):
        if rows:
            session.connection().execute(insert(model), rows)
    return len(projects)


def _project_row(content: Content, project: Item[Project]) -> dict[str, object]:
    summary = summary_of(content, project)
    return {
        "uid": summary.uid,
        "name": summary.name,
        "leads": summary.leads,
        "places": summary.places,
        "satang": min(summary.satang, 2**63 - 1),
        "words": summary.search_text,
        "offices": _join_codes(summary.offices),
        "areas": _join_codes(area.removeprefix("TH-") for area in summary.areas),
        "points": " ".join(map(",".join, summary.points)),
        "ministries": summary.ministries,
        "issues": "\n".join(item_label(content, issue) for issue in issues_of(content, project)),
        "goals": encode_goals(goals_of(content, project)),
    }


def _amount_rows(content: Content, project: Item[Project]) -> Iterator[dict[str, object]]:
    for position, amount in enumerate(funded_amounts(content, project)):
        origin = amount.origin
        yield {
            "uid": project.uid,
            "position": position,
            "year": amount.year,
            "funder": str(amount.funder),
            "source": amount.source.strip(),
            "satang": amount.satang,
            "key": amount_key(content.frame.unit, amount.uid, amount.year),
            "copied_key": amount_key(origin.unit, origin.uid, amount.year) if origin else None,
        }


def amount_key(unit: str, uid: str, year: int | None) -> str:
    """Identify an amount without its cycle, because a later cycle carries an activity and its copy over by uid."""
    return f"{unit} {uid} {year or ''}"


def _join_codes(codes: Iterable[str]) -> str:
    """Join codes with a space on both sides of each, so that a substring search can match a whole code."""
    return f" {' '.join(sorted(codes))} "
