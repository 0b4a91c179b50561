"""Papers that stand beside a sealed edition: a room above prints them from its content, and answers for them here."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Final, Protocol

from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_key
from workflows.core.hooks import Hook
from workflows.plans.models import Edition, PlanFile
from workflows.plans.states import FileRole

StandIns = Mapping[int, Collection[FileRole]]
"""By the id of a file, the kinds of file that nobody has to upload beside it."""


class Printer(Protocol):
    """Who makes the papers; each verb gets files of the role `content`."""

    def order(self, session: Session, file: PlanFile, now: dt.datetime) -> None:
        """Let the papers of content be made that is being sealed."""
        ...

    def ensure_ready(self, session: Session, file: PlanFile) -> None:
        """Refuse a decision while they are still to come."""
        ...

    def listed(self, session: Session, file: PlanFile) -> Sequence[Mapping[str, object]]:
        """Return those that are made, each with its hash."""
        ...

    def stand_for(self, session: Session, files: Sequence[PlanFile]) -> StandIns:
        """Return what each counts as in its edition: the plan book, the forms."""
        ...


CONTENT_PRINTER: Final = Hook[Printer]("content printer")
SIGNATURE_LISTENER: Final = Hook[Callable[[Session, Edition, dt.datetime], None]]("signature listener")


def order_papers(session: Session, files: Iterable[PlanFile], now: dt.datetime) -> None:
    """Let the papers of an edition with these files be made; one without content has none."""
    for file in _printed(files):
        CONTENT_PRINTER.get().order(session, file, now)


def print_signed(session: Session, edition: Edition, now: dt.datetime) -> None:
    """Order the documents that state an edition's new signature."""
    if (listener := SIGNATURE_LISTENER.find()) is not None:
        listener(session, edition, now)


def ensure_printed(session: Session, files: Iterable[PlanFile]) -> None:
    """Refuse a decision on an edition whose papers are still to come."""
    for file in _printed(files):
        CONTENT_PRINTER.get().ensure_ready(session, file)


def printed_from(session: Session, files: Iterable[PlanFile]) -> list[Mapping[str, object]]:
    """Return the papers of an edition as the audit trail names them."""
    return [paper for file in _printed(files) for paper in CONTENT_PRINTER.get().listed(session, file)]


def stand_ins(session: Session, files: Iterable[PlanFile]) -> StandIns:
    """Return what files of any editions count as, too."""
    return {file.id: roles for file, roles in _stand_ins(session, _printed(files)).items()}


@once_per_key
def _stand_ins(session: Session, files: Collection[PlanFile]) -> dict[PlanFile, Collection[FileRole]]:
    roles = CONTENT_PRINTER.get().stand_for(session, list(files))
    return {file: roles[file.id] for file in files if file.id in roles}


def roles_among(files: Iterable[PlanFile], also: StandIns) -> set[str]:
    """Return the kinds that some files are, or count as."""
    return {role for file in files for role in (file.role, *also.get(file.id, ()))}


def _printed(files: Iterable[PlanFile]) -> list[PlanFile]:
    if CONTENT_PRINTER.find() is None:
        return []
    return [file for file in files if file.role == FileRole.CONTENT]
