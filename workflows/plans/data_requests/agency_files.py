"""Manages the files that agencies attach to their data.

A data return is an agency's reply to a province's request for data. Only the agency can read a file until it submits
the data. After that, the province can read it too.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, Task
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.core.files.names import clean_name
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.roles import group, split_group
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import DataReturn, Document, ReturnFile

RETURN_DATA_STEP: Final = ("provincial-plan", "return_data")
MAX_FILES: Final = 20
"""The number of files that one agency may attach for one plan."""

_SENT_FILES_QUERY: Final = (
    select(ReturnFile, DataReturn.name)
    .join(DataReturn, (DataReturn.document_id == ReturnFile.document_id) & (DataReturn.unit == ReturnFile.unit))
    .where(ReturnFile.document_id == bindparam("plan"), ReturnFile.uploaded_at <= DataReturn.returned_at)
    .order_by(ReturnFile.unit, ReturnFile.id)
)


@dataclass(frozen=True, slots=True)
class SentFiles:
    """The files that one agency has submitted."""

    unit: str
    name: str
    files: list[ReturnFile]


def find_data_return(session: Session, task: Task) -> DataReturn | None:
    """Return the record of the data that a task requests from an agency, or None for any other task."""
    is_data_task = (task.process_id, task.element_id) == RETURN_DATA_STEP
    document = find_document(session, task.business_key or "") if is_data_task else None
    if document is None:
        return None
    units = [split_group(position)[1] for position in task.candidate_groups]
    rows = session.scalars(select(DataReturn).where(DataReturn.document_id == document.id, DataReturn.unit.in_(units)))
    return next((row for row in rows if group(row.role, row.unit) in task.candidate_groups), None)


def files_of(session: Session, data_return: DataReturn) -> Sequence[ReturnFile]:
    """Return the files of an agency, sent or not."""
    query = select(ReturnFile).where(
        ReturnFile.document_id == data_return.document_id, ReturnFile.unit == data_return.unit
    )
    return session.scalars(query.order_by(ReturnFile.id)).all()


def is_sent(file: ReturnFile, data_return: DataReturn) -> bool:
    """Return whether a file was submitted with the agency's data."""
    return data_return.returned_at is not None and file.uploaded_at <= data_return.returned_at


def attach(
    session: Session,
    data_return: DataReturn,
    stored: StoredFile,
    *,
    name: str,
    quota: int,
    actor: Actor,
    now: dt.datetime,
) -> bool:
    """Attach a stored file to an agency's data. Return False if the data already has this file.

    The agencies share a quota that is separate from the plan's, so they never use up the space for its editions.

    Raises:
        FileRefused: The agency would have too many files, or the quota would be exceeded.
    """
    session.get_one(Document, data_return.document_id, with_for_update=True)
    file_name = clean_name(name, KIND_OF_TYPE[stored.media_type])
    existing_files = files_of(session, data_return)
    if any((file.name, file.sha256) == (file_name, stored.sha256) for file in existing_files):
        return False
    if len(existing_files) >= MAX_FILES:
        raise FileRefused(f"Expected at most {MAX_FILES} files, but there are more.", reason="many", limit=MAX_FILES)
    used_bytes = session.scalar(
        select(func.sum(ReturnFile.size)).where(ReturnFile.document_id == data_return.document_id)
    )
    if int(used_bytes or 0) + stored.size > quota:
        raise FileRefused(f"Expected at most {quota} bytes of data, but there are more.", reason="quota", limit=quota)
    session.add(
        ReturnFile(
            document_id=data_return.document_id,
            unit=data_return.unit,
            name=file_name,
            media_type=stored.media_type,
            size=stored.size,
            sha256=stored.sha256,
            uploaded_at=now,
            uploaded_by=actor.id,
            capacity=actor.capacity,
        )
    )
    session.flush()
    return True


def detach(session: Session, data_return: DataReturn, file_id: str) -> str | None:
    """Remove an unsubmitted file and return its name, or return None if the agency has no such file."""
    file = next(
        (
            candidate
            for candidate in files_of(session, data_return)
            if str(candidate.id) == file_id and not is_sent(candidate, data_return)
        ),
        None,
    )
    if file is None:
        return None
    session.delete(file)
    session.flush()
    return file.name


def list_sent_files(session: Session, document: Document, actor: Actor) -> list[SentFiles]:
    """Return the submitted files that the actor may read, grouped by agency."""
    query = _SENT_FILES_QUERY
    if classify_reader(actor.capacity, document) is not Reader.OWN:
        query = query.where(ReturnFile.unit == _actor_unit(actor))
    files_by_unit: dict[str, SentFiles] = {}
    for file, name in session.execute(query, {"plan": document.id}):
        files_by_unit.setdefault(file.unit, SentFiles(file.unit, name, [])).files.append(file)
    return list(files_by_unit.values())


def readable_file(session: Session, document: Document, file_id: int, actor: Actor) -> ReturnFile:
    """Return an agency's file if the actor may read it.

    Raises:
        PlanNotFound: The file does not exist, or the actor may not read it. The error is the same for both.
    """
    file = session.scalar(select(ReturnFile).where(ReturnFile.id == file_id, ReturnFile.document_id == document.id))
    if file is None or not (
        file.unit == _actor_unit(actor) or any(file in sent.files for sent in list_sent_files(session, document, actor))
    ):
        raise PlanNotFound(
            f"Expected a file that was sent to {document.plan_key}, but {file_id} is not one.", file=file_id
        )
    return file


def _actor_unit(actor: Actor) -> str:
    return split_group(split_capacity(actor.capacity)[0])[1]
