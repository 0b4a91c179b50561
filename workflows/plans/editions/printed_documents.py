"""Hooks for the documents that a higher-level package generates from the content of a sealed edition.

A sealed edition is a read-only version of a plan. Its content file holds what was written in the application, and the
plan book and the forms are generated from it. A file's role says which kind of document it is.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Final, Protocol

from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_key
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.models import Edition, PlanFile
from saanphaen.workflows.plans.states import FileRole

SubstitutedRoles = Mapping[int, Collection[FileRole]]
"""By the ID of a content file, the file roles that its generated documents fill, so that no upload is needed."""


class Printer(Protocol):
    """Generates the documents of an edition. Every method takes files with the role `content`."""

    def order(self, session: Session, file: PlanFile, now: dt.datetime) -> None:
        """Queue the generation of documents for content that is being sealed."""
        ...

    def ensure_ready(self, session: Session, file: PlanFile) -> None:
        """Raise an error if the documents are still being generated, which blocks a decision."""
        ...

    def listed(self, session: Session, file: PlanFile) -> Sequence[Mapping[str, object]]:
        """Return the finished documents, each with its hash."""
        ...

    def fulfilled_file_roles(self, session: Session, files: Sequence[PlanFile]) -> SubstitutedRoles:
        """Return the roles that each file fills in its edition, such as the plan book and the forms."""
        ...


CONTENT_PRINTER: Final = Hook[Printer]("content printer")
SIGNATURE_LISTENER: Final = Hook[Callable[[Session, Edition, dt.datetime], None]]("signature listener")


def queue_generated_documents(session: Session, files: Iterable[PlanFile], now: dt.datetime) -> None:
    """Queue the generated documents of an edition with these files. An edition without content has none."""
    for file in _printable_files(files):
        CONTENT_PRINTER.get().order(session, file, now)


def queue_signed_documents(session: Session, edition: Edition, now: dt.datetime) -> None:
    """Queue the documents that show an edition's new signature."""
    if (listener := SIGNATURE_LISTENER.find()) is not None:
        listener(session, edition, now)


def ensure_printed(session: Session, files: Iterable[PlanFile]) -> None:
    """Reject a decision on an edition whose documents are still being generated."""
    for file in _printable_files(files):
        CONTENT_PRINTER.get().ensure_ready(session, file)


def list_generated_documents(session: Session, files: Iterable[PlanFile]) -> list[Mapping[str, object]]:
    """Return the generated documents of an edition as they are recorded in the audit log."""
    return [
        generated_document
        for file in _printable_files(files)
        for generated_document in CONTENT_PRINTER.get().listed(session, file)
    ]


def find_substituted_roles(session: Session, files: Iterable[PlanFile]) -> SubstitutedRoles:
    """Return the additional roles that content files fill. The files may belong to different editions."""
    return {file.id: roles for file, roles in _load_substituted_roles(session, _printable_files(files)).items()}


@once_per_key
def _load_substituted_roles(session: Session, files: Collection[PlanFile]) -> dict[PlanFile, Collection[FileRole]]:
    roles = CONTENT_PRINTER.get().fulfilled_file_roles(session, list(files))
    return {file: roles[file.id] for file in files if file.id in roles}


def fulfilled_roles(files: Iterable[PlanFile], substituted_roles: SubstitutedRoles) -> set[str]:
    """Return the roles that the files have, and those that their generated documents fill."""
    return {role for file in files for role in (file.role, *substituted_roles.get(file.id, ()))}


def _printable_files(files: Iterable[PlanFile]) -> list[PlanFile]:
    """Return the content files, or nothing if no printer is registered."""
    if CONTENT_PRINTER.find() is None:
        return []
    return [file for file in files if file.role == FileRole.CONTENT]
