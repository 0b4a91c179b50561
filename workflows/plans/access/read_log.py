"""Logs every view and download of a plan's files, for the people who are responsible for the plan.

A proposal's evidence is recognised only within its own plan. The log does not follow a copy that somebody downloads and
uploads elsewhere.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import ClassVar, Final, TypeAlias

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.approvals.models import ApprovalFile
from saanphaen.workflows.plans.models import Document, Edition, FileRead, PaperRecord, PlanFile, ReturnFile

READING_WINDOW: Final = dt.timedelta(hours=1)
"""Further parts that a PDF viewer requests within this time count as the same read."""
MAX_PAGE_SIZE: Final = 100
_MAX_FILES_PER_PLAN: Final = 500


class FileAccessMethod(StrEnum):
    """How a file was read."""

    SAVED = "saved"
    SHOWN = "shown"
    COMPARED = "compared"  # as the earlier side of a redline


@dataclass(frozen=True, slots=True)
class UnattachedFile:
    """A file of a plan that is not one of its attachments, such as a sealed file for another installation."""

    id: ClassVar[int] = 0  # No attachment has this ID, so the log cannot confuse the two.
    document_id: int
    name: str
    sha256: str


LoggedFile: TypeAlias = PlanFile | ReturnFile | UnattachedFile


def record_file_read(
    session: Session,
    file: LoggedFile,
    *,
    access_method: FileAccessMethod,
    is_continuation: bool,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Record that a user read a file, unless the request continues a read from the last hour."""
    if is_continuation and _has_recent_read(session, file, access_method, actor, now):
        return
    session.add(
        FileRead(
            document_id=file.document_id,
            file_id=file.id,
            name=file.name,
            sha256=file.sha256,
            person_id=actor.id,
            capacity=actor.capacity,
            way=access_method,
            at=now,
        )
    )
    session.flush()


def record_scan_read(
    session: Session,
    unit: str,
    scan: ApprovalFile,
    *,
    access_method: FileAccessMethod,
    is_continuation: bool,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Record a read of a request's file for each plan of the unit that has it as a paper record or among its files."""
    is_recorded = exists().where(PaperRecord.document_id == Document.id, PaperRecord.scan_id == scan.id)
    is_attached = exists().where(PlanFile.document_id == Document.id, PlanFile.sha256 == scan.sha256)
    for document_id in session.scalars(
        select(Document.id).where(Document.unit == unit, is_recorded | is_attached)
    ).all():
        file = UnattachedFile(document_id, scan.name, scan.sha256)
        record_file_read(
            session, file, access_method=access_method, is_continuation=is_continuation, actor=actor, now=now
        )


def list_file_reads(
    session: Session, document_id: int, *, limit: int = 50, before: int | None = None
) -> Sequence[FileRead]:
    """Return who read the files of a plan, the latest first, a page at a time."""
    query = select(FileRead).where(FileRead.document_id == document_id)
    if before is not None:
        query = query.where(FileRead.id < before)
    return session.scalars(query.order_by(FileRead.id.desc()).limit(min(limit, MAX_PAGE_SIZE))).all()


def find_previous_read(
    session: Session, person: str, files: Collection[int], sha256: str, *, now: dt.datetime
) -> FileRead | None:
    """Return a person's latest read of any of the files.

    Comparisons do not count, nor does the current read of the file with this hash.
    """
    person_reads = select(FileRead).where(FileRead.person_id == person, FileRead.file_id.in_(files))
    is_earlier_read = (FileRead.sha256 != sha256) | (FileRead.at <= now - READING_WINDOW)
    return session.scalar(
        person_reads.where(is_earlier_read, FileRead.way != FileAccessMethod.COMPARED)
        .order_by(FileRead.id.desc())
        .limit(1)
    )


def editions_containing_files(session: Session, documents: Collection[int]) -> dict[tuple[int, str, str], list[int]]:
    """Return the numbers of the editions that contain each file, keyed by plan ID, name and hash.

    A name alone is not enough, because the same names recur in every edition.
    """
    query = select(PlanFile.document_id, PlanFile.name, PlanFile.sha256, Edition.number)
    query = query.join(Edition, Edition.id == PlanFile.edition_id).where(PlanFile.document_id.in_(documents))
    edition_numbers: dict[tuple[int, str, str], list[int]] = {}
    for document_id, name, sha256, number in session.execute(
        query.order_by(Edition.number).limit(_MAX_FILES_PER_PLAN * len(documents))
    ):
        edition_numbers.setdefault((document_id, name, sha256), []).append(number)
    return edition_numbers


def _has_recent_read(
    session: Session, file: LoggedFile, access_method: FileAccessMethod, actor: Actor, now: dt.datetime
) -> bool:
    query = select(FileRead.id).where(
        FileRead.person_id == actor.id,
        FileRead.document_id == file.document_id,
        FileRead.file_id == file.id,
        FileRead.sha256 == file.sha256,
        FileRead.way == access_method,
        FileRead.at > now - READING_WINDOW,
    )
    return session.scalar(query.limit(1)) is not None
