"""Files that agencies send with their data: theirs alone until the data is sent, then read by the plan's own unit."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.orm import Session

from engine import Actor, Task
from workflows.core.files.errors import FileRefused
from workflows.core.files.kinds import KIND_OF_TYPE
from workflows.core.files.names import clean_name
from workflows.core.files.store import StoredFile
from workflows.organization.positions.capacities import split_capacity
from workflows.organization.roles import group, split_group
from workflows.plans.access.edition_access import Reader, reader_of
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import DataReturn, Document, ReturnFile

RETURNING: Final = ("provincial-plan", "return_data")
MOST_FILES: Final = 20
"""Of one agency for one plan."""

_SENT: Final = (
    select(ReturnFile, DataReturn.name)
    .join(DataReturn, (DataReturn.document_id == ReturnFile.document_id) & (DataReturn.unit == ReturnFile.unit))
    .where(ReturnFile.document_id == bindparam("plan"), ReturnFile.uploaded_at <= DataReturn.returned_at)
    .order_by(ReturnFile.unit, ReturnFile.id)
)


@dataclass(frozen=True, slots=True)
class SentFiles:
    """What one agency has sent."""

    unit: str
    name: str
    files: list[ReturnFile]


def return_of(session: Session, task: Task) -> DataReturn | None:
    """Return the data that a task asks an agency for; None of every other task."""
    is_asked = (task.process_id, task.element_id) == RETURNING
    document = find_document(session, task.business_key or "") if is_asked else None
    if document is None:
        return None
    units = [split_group(position)[1] for position in task.candidate_groups]
    rows = session.scalars(select(DataReturn).where(DataReturn.document_id == document.id, DataReturn.unit.in_(units)))
    return next((row for row in rows if group(row.role, row.unit) in task.candidate_groups), None)


def files_of(session: Session, owed: DataReturn) -> Sequence[ReturnFile]:
    """Return the files of an agency, sent or not."""
    own = select(ReturnFile).where(ReturnFile.document_id == owed.document_id, ReturnFile.unit == owed.unit)
    return session.scalars(own.order_by(ReturnFile.id)).all()


def is_sent(file: ReturnFile, owed: DataReturn) -> bool:
    """Tell whether a file went with the data."""
    return owed.returned_at is not None and file.uploaded_at <= owed.returned_at


def attach(
    session: Session, owed: DataReturn, stored: StoredFile, *, name: str, quota: int, actor: Actor, now: dt.datetime
) -> None:
    """Attach a stored file to an agency's data; what is sent twice is there once.

    The files of all agencies have a quota beside that of the plan: they never take the room of its editions.

    Raises:
        FileRefused: There would be too many, or more bytes than the quota.
    """
    session.get_one(Document, owed.document_id, with_for_update=True)
    clean, there = clean_name(name, KIND_OF_TYPE[stored.media_type]), files_of(session, owed)
    if any((file.name, file.sha256) == (clean, stored.sha256) for file in there):
        return
    if len(there) >= MOST_FILES:
        raise FileRefused(f"Expected at most {MOST_FILES} files, but there are more.", reason="many", limit=MOST_FILES)
    held = session.scalar(select(func.sum(ReturnFile.size)).where(ReturnFile.document_id == owed.document_id))
    if int(held or 0) + stored.size > quota:
        raise FileRefused(f"Expected at most {quota} bytes of data, but there are more.", reason="quota", limit=quota)
    session.add(
        ReturnFile(
            document_id=owed.document_id, unit=owed.unit, name=clean, media_type=stored.media_type, size=stored.size,
            sha256=stored.sha256, uploaded_at=now, uploaded_by=actor.id, capacity=actor.capacity,
        )
    )  # fmt: skip
    session.flush()


def detach(session: Session, owed: DataReturn, file_id: str) -> str | None:
    """Take out a file that was not sent yet; returns its name, None where the agency has no such file."""
    file = next((one for one in files_of(session, owed) if str(one.id) == file_id and not is_sent(one, owed)), None)
    if file is None:
        return None
    session.delete(file)
    session.flush()
    return file.name


def sent_to(session: Session, document: Document, actor: Actor) -> list[SentFiles]:
    """Return by agency the files that came with the data, as far as somebody reads them."""
    wanted = _SENT
    if reader_of(actor.capacity, document) is not Reader.OWN:
        wanted = wanted.where(ReturnFile.unit == _seat(actor))
    found: dict[str, SentFiles] = {}
    for file, name in session.execute(wanted, {"plan": document.id}):
        found.setdefault(file.unit, SentFiles(file.unit, name, [])).files.append(file)
    return list(found.values())


def readable_file(session: Session, document: Document, file_id: int, actor: Actor) -> ReturnFile:
    """Return a file that somebody reads.

    Raises:
        PlanNotFound: There is none, or it is not for them; both are told alike.
    """
    file = session.scalar(select(ReturnFile).where(ReturnFile.id == file_id, ReturnFile.document_id == document.id))
    if file is None or not (
        file.unit == _seat(actor) or any(file in sent.files for sent in sent_to(session, document, actor))
    ):
        raise PlanNotFound(
            f"Expected a file that was sent to {document.plan_key}, but {file_id} is none.", file=file_id
        )
    return file


def _seat(actor: Actor) -> str:
    return split_group(split_capacity(actor.capacity)[0])[1]
