"""Files of an edition that nobody uploads: a room above writes each when its edition is sealed."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator
from typing import Final

from sqlalchemy.orm import Session

from workflows.errors import DomainError
from workflows.plans.editions.required_files import SendingStep
from workflows.plans.errors import NotUploaded
from workflows.plans.models import PlanFile
from workflows.plans.states import WRITTEN, FileRole

Writer = Callable[[Session, PlanFile], None]
"""Keeps the bytes of a draft's file for good, and lets the file name them."""

Examiner = Callable[[Session, PlanFile, SendingStep], Iterable[DomainError]]
"""Answers for what such a file does not pass a step."""

Refresher = Callable[[Session, PlanFile, dt.datetime], None]
"""Updates the hash of a file that a new draft copied from a sealed edition."""

_REFRESHERS: Final[dict[str, Refresher]] = {}
_WRITERS: Final[dict[str, Writer]] = {}
_EXAMINERS: Final[dict[str, Examiner]] = {}


def written_by(role: FileRole, writer: Writer) -> None:
    """Say who writes the files of a role."""
    _WRITERS[role] = writer


def examined_by(role: FileRole, examiner: Examiner) -> None:
    """Say who looks into the files of a role before they go on or are decided on."""
    _EXAMINERS[role] = examiner


def refreshed_by(role: FileRole, refresher: Refresher) -> None:
    """Register the function that updates copied files of a role."""
    _REFRESHERS[role] = refresher


def refresh_copies(session: Session, files: Iterable[PlanFile], now: dt.datetime) -> None:
    """Update the generated files of a new draft, whose data may have changed since the last edition."""
    for file in files:
        if file.role in _REFRESHERS:
            _REFRESHERS[file.role](session, file, now)


def objections_to(session: Session, files: Iterable[PlanFile], step: SendingStep) -> Iterator[DomainError]:
    """Yield for what the written ones among the files of an edition do not pass a step."""
    for file in files:
        if file.role in _EXAMINERS:
            yield from _EXAMINERS[file.role](session, file, step)


def write_out(session: Session, files: Iterable[PlanFile]) -> None:
    """Let those among the files of a draft be written that were not uploaded."""
    for file in files:
        if file.role in WRITTEN:
            _WRITERS[file.role](session, file)


def ensure_uploaded(role: str) -> None:
    """Refuse to add, exchange or take out by hand a file that is written.

    Raises:
        NotUploaded: It is one.
    """
    if role in WRITTEN:
        raise NotUploaded(role=str(role))
