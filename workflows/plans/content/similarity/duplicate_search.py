"""Searches for likely duplicates: at once among few projects, and otherwise in a background job.

A request contains all the compared data, and its hash identifies the result. The job's row stores the request in the
column `payload` and the result in `found`, both as JSON.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import lru_cache, partial
from types import MappingProxyType
from typing import TYPE_CHECKING, Final

import orjson
from sqlalchemy import delete, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.jobs.leases import Lease, LeasedRunner
from saanphaen.workflows.plans.content.models import DuplicateSearch
from saanphaen.workflows.plans.content.similarity.across_plans import LocatedProject, Proximity, likely_duplicates
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_PROJECTS_AT_ONCE: Final = 20
_MAX_CANDIDATES_AT_ONCE: Final = 400
_RULES_VERSION: Final = b"2"
"""Part of each search's hash. Change it with the rules of the comparison, so that stored results are replaced."""
_OLD_RESULTS_KEPT: Final = 3
"""Several results are kept for a plan because its readers may see different editions of other plans."""


class SearchProgress(StrEnum):
    """The state of a duplicate search."""

    NEW = "new"  # Nobody has requested the search.
    WAITING = "waiting"
    READY = "ready"
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class DuplicateQuery:
    """A plan's projects and the projects to compare them with, serialised as JSON."""

    document_id: int
    payload: str
    sha256: str
    is_small: bool = False  # whether a page can run the search itself

    @classmethod
    def of(
        cls, document_id: int, projects: Sequence[LocatedProject], others: Sequence[LocatedProject]
    ) -> DuplicateQuery:
        """Build the query. Its hash changes only when the compared data changes."""
        sides = [
            [
                (project.unit, project.uid, project.name, project.places, project.areas, project.points)
                for project in side
            ]
            for side in (projects, others)
        ]
        payload = orjson.dumps(sides)
        is_small = len(projects) <= MAX_PROJECTS_AT_ONCE and len(others) <= _MAX_CANDIDATES_AT_ONCE
        return cls(document_id, payload.decode(), hashlib.sha256(_RULES_VERSION + payload).hexdigest(), is_small)


def get_search_progress(session: Session, document_id: int, sha256: str) -> SearchProgress:
    """Return the state of the plan's search that has this hash."""
    query = select(DuplicateSearch.due_at, DuplicateSearch.found.is_not(None).label("is_found"))
    conditions = DuplicateSearch.document_id == document_id, DuplicateSearch.sha256 == sha256
    row = session.execute(query.where(*conditions)).first()
    if row is None:
        return SearchProgress.NEW
    if row.due_at:
        return SearchProgress.WAITING
    return SearchProgress.READY if row.is_found else SearchProgress.FAILED


def get_duplicates(session: Session, query: DuplicateQuery) -> Mapping[str, Sequence[tuple[str, Proximity]]]:
    """Return the uids of each project's likely duplicates, with their proximity.

    A small search is run at once. Until a larger one has finished, the result of the plan's last search is returned.
    """
    result_json = _run_small_search(query.payload) if query.is_small else _stored_result(session, query)
    return {
        uid: [(other_uid, Proximity(proximity)) for other_uid, proximity in duplicates]
        for uid, duplicates in orjson.loads(result_json or "{}").items()
    }


def _stored_result(session: Session, query: DuplicateQuery) -> str | None:
    statement = select(DuplicateSearch.found).filter_by(document_id=query.document_id)
    order = (DuplicateSearch.sha256 != query.sha256, DuplicateSearch.changed_at.desc())
    return session.scalar(statement.where(DuplicateSearch.found.is_not(None)).order_by(*order).limit(1))


def request_search(uow: UnitOfWork, query: DuplicateQuery) -> None:
    """Queue a search, unless it is already waiting or has a result.

    The caller must ensure that the actor may read all the compared projects.
    """
    # The lock serialises concurrent requests.
    uow.session.get(Document, query.document_id, with_for_update=True)
    if get_search_progress(uow.session, query.document_id, query.sha256) in {SearchProgress.NEW, SearchProgress.FAILED}:
        search_key = {"document_id": query.document_id, "sha256": query.sha256}
        search = uow.session.scalar(select(DuplicateSearch).filter_by(**search_key)) or DuplicateSearch(**search_key)
        search.asked = query.payload
        search.attempts = 0
        search.due_at = uow.now
        search.changed_at = uow.now
        uow.session.add(search)


class DuplicateSearchRunner(LeasedRunner):
    """Runs the requested searches."""

    table = DuplicateSearch
    on_failure = MappingProxyType({"asked": ""})
    failure_event = "duplicates_failed"
    offline_event = "duplicates_without_database"

    def run_due_searches(self, only: int | None = None) -> int:
        """Run the due searches and return their number. `only` limits them to the plan with that id."""
        return self.run_due() if only is None else self.run_due(DuplicateSearch.document_id == only)

    @override
    def _execute(self, lease: Lease) -> None:
        with self._engine.reading() as read:
            payload = read.session.get_one(DuplicateSearch, lease.job_id).asked
        self._finish(lease, partial(_delete_older, lease.job_id), asked="", found=_run_search(payload))

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        self._finish(lease, partial(_delete_older, lease.job_id), asked="")


def _delete_older(search_id: int, uow: UnitOfWork) -> None:
    """Delete the plan's other finished searches, except for the newest few."""
    document_id = uow.session.scalar(select(DuplicateSearch.document_id).filter_by(id=search_id))
    ended = (
        DuplicateSearch.document_id == document_id,
        DuplicateSearch.due_at.is_(None),
        DuplicateSearch.id != search_id,
    )
    newest = (
        select(DuplicateSearch.id).where(*ended).order_by(DuplicateSearch.changed_at.desc()).limit(_OLD_RESULTS_KEPT)
    )
    newest_ids = uow.session.scalars(newest).all()
    uow.session.execute(delete(DuplicateSearch).where(*ended, DuplicateSearch.id.not_in(newest_ids)))


def _run_search(payload: str) -> str:
    """Compare the projects of a serialised query, and return each project's duplicates as JSON."""
    projects, others = ([LocatedProject(*fields) for fields in side] for side in orjson.loads(payload))
    duplicates_by_uid = {
        project.uid: [(others[index].uid, proximity) for index, proximity in duplicates]
        for project, duplicates in zip(projects, likely_duplicates(projects, others), strict=True)
    }
    return orjson.dumps(duplicates_by_uid).decode()


_run_small_search: Final = lru_cache(maxsize=32)(_run_search)
