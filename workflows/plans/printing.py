"""Papers that stand beside a sealed edition: a room above prints them from its content, and answers for them here."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from typing import Final, Protocol

from sqlalchemy.orm import Session

from workflows.plans.models import PlanFile
from workflows.plans.states import FileRole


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

    def with_forms(self, session: Session, files: Sequence[PlanFile]) -> frozenset[int]:
        """Return the ids of those whose papers are, or will be, the forms of their edition."""
        ...


_PRINTERS: Final[dict[str, Printer]] = {}


def printed_by(printer: Printer) -> None:
    """Say who prints content."""
    _PRINTERS[FileRole.CONTENT] = printer


def order_papers(session: Session, files: Iterable[PlanFile], now: dt.datetime) -> None:
    """Let the papers of an edition with these files be made; one without content has none."""
    for file in _printed(files):
        _PRINTERS[file.role].order(session, file, now)


def ensure_printed(session: Session, files: Iterable[PlanFile]) -> None:
    """Refuse a decision on an edition whose papers are still to come."""
    for file in _printed(files):
        _PRINTERS[file.role].ensure_ready(session, file)


def printed_from(session: Session, files: Iterable[PlanFile]) -> list[Mapping[str, object]]:
    """Return the papers of an edition as the audit trail names them."""
    return [paper for file in _printed(files) for paper in _PRINTERS[file.role].listed(session, file)]


def as_forms(session: Session, files: Iterable[PlanFile]) -> frozenset[int]:
    """Return the ids of those among files of any editions that count as their forms, too."""
    printed = _printed(files)
    return _PRINTERS[FileRole.CONTENT].with_forms(session, printed) if printed else frozenset()


def _printed(files: Iterable[PlanFile]) -> list[PlanFile]:
    return [file for file in files if file.role in _PRINTERS]
