"""Hooks for the generated files of an edition, which a higher-level package writes when the edition is sealed.

An edition is a version of a plan, and sealing makes it read-only. The application generates the files whose role is in
`GENERATED_FILE_ROLES`, and users upload all others.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.editions.required_files import SendingStep
from saanphaen.workflows.plans.errors import NotUploaded
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import GENERATED_FILE_ROLES

Writer = Callable[[Session, PlanFile], None]
"""Permanently stores the bytes of a draft's generated file, and makes the file record refer to them."""

FileValidator = Callable[[Session, PlanFile, SendingStep], Iterable[DomainError]]
"""Returns the errors that prevent a generated file from passing a step."""

Refresher = Callable[[Session, PlanFile, dt.datetime], None]
"""Updates the hash of a file that a new draft copied from a sealed edition."""

FILE_WRITERS: Final = Hook[Mapping[str, Writer]]("file writers")
"""The function that writes the files of each role."""
FILE_VALIDATORS: Final = Hook[Mapping[str, FileValidator]]("file examiners")
"""The function that validates the files of each role before they are submitted or decided on."""
FILE_REFRESHERS: Final = Hook[Mapping[str, Refresher]]("file refreshers")
"""The function that updates the copied files of each role."""


def refresh_copies(session: Session, files: Iterable[PlanFile], now: dt.datetime) -> None:
    """Update the generated files of a new draft, whose data may have changed since the last edition."""
    refreshers = FILE_REFRESHERS.find() or {}
    for file in files:
        if file.role in refreshers:
            refreshers[file.role](session, file, now)


def generated_file_errors(session: Session, files: Iterable[PlanFile], step: SendingStep) -> Iterator[DomainError]:
    """Yield the errors that prevent the generated files among `files` from passing a step."""
    validators = FILE_VALIDATORS.find() or {}
    for file in files:
        if file.role in validators:
            yield from validators[file.role](session, file, step)


def write_generated_files(session: Session, files: Iterable[PlanFile]) -> None:
    """Store the bytes of the generated files among a draft's files."""
    for file in files:
        if file.role in GENERATED_FILE_ROLES:
            FILE_WRITERS.get()[file.role](session, file)


def ensure_uploadable_role(role: str) -> None:
    """Check that users may add, replace or remove files of this role.

    Raises:
        NotUploaded: Files of this role are generated.
    """
    if role in GENERATED_FILE_ROLES:
        raise NotUploaded(role=str(role))
