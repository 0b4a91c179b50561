"""The job that seeks likely duplicates: an order holds all that is compared, and its hash names the result."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import partial
from typing import TYPE_CHECKING, Final

import orjson
from sqlalchemy import delete, select
from sqlalchemy.orm import Session
from typing_extensions import override

from workflows.core.jobs.leases import Lease, LeasedRunner
from workflows.plans.content.models import DuplicateSearch
from workflows.plans.content.similarity.across_plans import Near, Sited, likely_duplicates
from workflows.plans.models import Document

if TYPE_CHECKING:
    from engine import UnitOfWork

_KEPT: Final = 3
"""Earlier results of a plan: its readers may read different editions of other plans."""


class Progress(StrEnum):
    """How far a search is."""

    NEW = "new"  # nobody has ordered it
    WAITING = "waiting"
    READY = "ready"
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class Question:
    """Which projects of a plan are compared with which others."""

    document_id: int
    asked: str
    sha256: str

    @classmethod
    def of(cls, document_id: int, own: Sequence[Sited], others: Sequence[Sited]) -> Question:
        """Return it; while nothing changes that is compared, it has the same hash."""
        sides = [[(it.unit, it.uid, it.name, it.places, it.areas, it.points) for it in side] for side in (own, others)]
        asked = orjson.dumps(sides)
        return cls(document_id, asked.decode(), hashlib.sha256(asked).hexdigest())


def progress_of(session: Session, document_id: int, sha256: str) -> Progress:
    """Return how far the search of a hash is."""
    wanted = select(DuplicateSearch.due_at, DuplicateSearch.found.is_not(None).label("is_found"))
    its = DuplicateSearch.document_id == document_id, DuplicateSearch.sha256 == sha256
    row = session.execute(wanted.where(*its)).first()
    if row is None:
        return Progress.NEW
    return Progress.WAITING if row.due_at else Progress.READY if row.is_found else Progress.FAILED


def found_for(session: Session, question: Question) -> Mapping[str, Sequence[tuple[str, Near]]]:
    """Return the uids of each project's likely duplicates; until they are found, those of the plan's last search."""
    wanted = select(DuplicateSearch.found).filter_by(document_id=question.document_id)
    order = (DuplicateSearch.sha256 != question.sha256, DuplicateSearch.changed_at.desc())
    found = session.scalar(wanted.where(DuplicateSearch.found.is_not(None)).order_by(*order).limit(1))
    return {uid: [(other, Near(near)) for other, near in its] for uid, its in orjson.loads(found or "{}").items()}


def order_search(uow: UnitOfWork, question: Question) -> None:
    """Order it, unless it waits or is answered; the caller knows that the actor reads all that it compares."""
    uow.session.get(Document, question.document_id, with_for_update=True)  # two who ask at once take turns
    if progress_of(uow.session, question.document_id, question.sha256) in {Progress.NEW, Progress.FAILED}:
        said = {"document_id": question.document_id, "sha256": question.sha256}
        search = uow.session.scalar(select(DuplicateSearch).filter_by(**said)) or DuplicateSearch(**said)
        search.asked, search.attempts, search.due_at, search.changed_at = question.asked, 0, uow.now, uow.now
        uow.session.add(search)


class Seeker(LeasedRunner):
    """Runs the requested searches."""

    table = DuplicateSearch
    failure_event = "duplicates_failed"
    offline_event = "duplicates_without_database"

    def seek_due(self, only: int | None = None) -> int:
        """Do the searches that are due, or `only` those of one plan; returns how many."""
        return self.run_due() if only is None else self.run_due(DuplicateSearch.document_id == only)

    @override
    def _execute(self, lease: Lease) -> None:
        with self._engine.reading() as read:
            asked = read.session.get_one(DuplicateSearch, lease.job_id).asked
        self._finish(lease, partial(_delete_older, lease.job_id), asked="", found=_answer(asked))

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        self._finish(lease, partial(_delete_older, lease.job_id), asked="")


def _delete_older(search_id: int, uow: UnitOfWork) -> None:
    plan = uow.session.scalar(select(DuplicateSearch.document_id).filter_by(id=search_id))
    ended = DuplicateSearch.document_id == plan, DuplicateSearch.due_at.is_(None), DuplicateSearch.id != search_id
    newest = select(DuplicateSearch.id).where(*ended).order_by(DuplicateSearch.changed_at.desc()).limit(_KEPT)
    kept = uow.session.scalars(newest).all()
    uow.session.execute(delete(DuplicateSearch).where(*ended, DuplicateSearch.id.not_in(kept)))


def _answer(asked: str) -> str:
    own, others = ([Sited(*one) for one in side] for side in orjson.loads(asked))
    found = zip(own, likely_duplicates(own, others), strict=True)
    return orjson.dumps({one.uid: [(others[at].uid, near) for at, near in its] for one, its in found}).decode()
