"""Files of an edition that nobody uploads: a room above writes each when its edition is sealed."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Final

from sqlalchemy.orm import Session

from workflows.core.errors import DomainError
from workflows.core.hooks import Hook
from workflows.plans.editions.required_files import SendingStep
from workflows.plans.errors import NotUploaded
from workflows.plans.models import PlanFile
from workflows.plans.states import WRITTEN

Writer = Callable[[Session, PlanFile], None]
"""Keeps the bytes of a draft's file for good, and lets the file name them."""

Examiner = Callable[[Session, PlanFile, SendingStep], Iterable[DomainError]]
"""Answers for what such a file does not pass a step."""

Refresher = Callable[[Session, PlanFile, dt.datetime], None]
"""Updates the hash of a file that a new draft copied from a sealed edition."""

FILE_WRITERS: Final = Hook[Mapping[str, Writer]]("file writers")
"""The function that writes the files of each role."""
FILE_EXAMINERS: Final = Hook[Mapping[str, Examiner]]("file examiners")
"""The function that examines the files of each role before they are sent on or decided on."""
FILE_REFRESHERS: Final = Hook[Mapping[str, Refresher]]("file refreshers")
"""The function that updates the copied files of each role."""


def refresh_copies(session: Session, files: Iterable[PlanFile], now: dt.datetime) -> None:
    """Update the generated files of a new draft, whose data may have changed since the last edition."""
    refreshers = FILE_REFRESHERS.find() or {}
    for file in files:
        if file.role in refreshers:
            refreshers[file.role](session, file, now)


def objections_to(session: Session, files: Iterable[PlanFile], step: SendingStep) -> Iterator[DomainError]:
    """Yield for what the written ones among the files of an edition do not pass a step."""
    examiners = FILE_EXAMINERS.find() or {}
    for file in files:
        if file.role in examiners:
            yield from examiners[file.role](session, file, step)


def write_out(session: Session, files: Iterable[PlanFile]) -> None:
    """Let those among the files of a draft be written that were not uploaded."""
    for file in files:
        if file.role in WRITTEN:
            FILE_WRITERS.get()[file.role](session, file)


def ensure_uploaded(role: str) -> None:
    """Refuse to add, exchange or take out by hand a file that is written.

    Raises:
        NotUploaded: It is one.
    """
    if role in WRITTEN:
        raise NotUploaded(role=str(role))
