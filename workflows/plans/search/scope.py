"""Determines which plans, and which version of each, a user searches.

A user's position (`capacity`) makes them one kind of `Reader` for each plan. Each kind may read different sealed
(read-only) editions, depending on how far the plan has progressed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache, cached_property, lru_cache
from typing import Final, NamedTuple

from sqlalchemy import Executable, Select, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.search.queries import NEAR_SCOPES
from saanphaen.workflows.core.search.statements import constant
from saanphaen.workflows.plans.access.edition_access import READERS_BY_STAGE, PlanMilestones, Reader, classify_reader
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.handover.shown_edition import was_not_passed_over
from saanphaen.workflows.plans.models import Consultation, Cycle, CycleUnit, Document, Edition, PlanFile
from saanphaen.workflows.plans.states import VOID_STATES, EditionState, FileRole

_NEAR_PLANS: Final = 3 * NEAR_SCOPES  # Some plans have no edition yet.
_MAX_IDS_IN_QUERY: Final = 200


class VisiblePlan(NamedTuple):
    """A plan that a user sees."""

    id: int
    unit: str
    key: str
    title: str
    state: str
    cycle_id: int
    reader: Reader


class _SealedEdition(NamedTuple):
    number: int
    state: str
    sealed_at: dt.datetime | None


def visible_plans(session: Session, visibility: Visibility, capacity: str) -> dict[int, VisiblePlan]:
    """Return the visible plans by ID, with the user's own unit first and then the newest first."""
    rows = session.connection().execute(_plans_statement(visibility)).all()
    row_by_unit = {row[1]: row for row in rows}
    readers = {unit: classify_reader(capacity, row) for unit, row in row_by_unit.items()}
    return {row[0]: VisiblePlan._make((*row, readers[row[1]])) for row in rows}


@lru_cache(maxsize=128)
def _plans_statement(visibility: Visibility) -> Select[int, str, str, str, str, int]:
    return (
        select(Document.id, Document.unit, Document.plan_key, Document.title, Document.state, Document.cycle_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(visibility.of_units(), Document.state.not_in([constant(state) for state in VOID_STATES]))
        .order_by(Document.unit != visibility.home, Cycle.fiscal_year.desc(), Document.id)
    )


def newest_files(session: Session, plan_ids: Collection[int]) -> dict[int, list[tuple[int, frozenset[Reader]]]]:
    """Return by plan the sealed content files that are the newest for some reader, each with those readers."""
    # Reading the files of all plans is faster than sending a long list of IDs.
    files = _files_statement(all_plans=len(plan_ids) > _MAX_IDS_IN_QUERY)
    files_by_plan: dict[int, list[tuple[int, frozenset[Reader]]]] = {}
    for plan_id, file_id, first_consulted, submitted_at, *edition in (
        session.connection().execute(files, {"plans": list(plan_ids)}).all()
    ):
        if plan_id not in plan_ids:
            continue
        newer = files_by_plan.setdefault(plan_id, [])
        readers = READERS_BY_STAGE[
            PlanMilestones(first_consulted, submitted_at).stage_of(_SealedEdition._make(edition))
        ]
        for _file_id, served in newer:
            readers -= served
        if readers:
            newer.append((file_id, readers))
    return files_by_plan


@cache
def _files_statement(*, all_plans: bool) -> Executable:
    rounds = select(Consultation.document_id, func.min(Consultation.edition_number).label("first"))
    consulted = rounds.group_by(Consultation.document_id).subquery()
    files = (
        select(Document.id, PlanFile.id, consulted.c.first, Document.submitted_at)
        .add_columns(Edition.number, Edition.state, Edition.sealed_at)
        .select_from(Document)
        .join(Edition, Edition.document_id == Document.id)
        .join(PlanFile, PlanFile.edition_id == Edition.id)
        .outerjoin(consulted, consulted.c.document_id == Document.id)
        .where(PlanFile.role == constant(FileRole.CONTENT), Edition.state != constant(EditionState.DRAFT))
        .where(was_not_passed_over(Edition))
        .order_by(Edition.number.desc())
    )
    return files if all_plans else files.where(Document.id.in_(bindparam("plans", expanding=True)))


def readable_files(session: Session, plans: Iterable[VisiblePlan]) -> dict[int, int]:
    """Return by plan the newest sealed content file that the user may read."""
    readers = {plan.id: plan.reader for plan in plans}
    if not readers:
        return {}
    files = newest_files(session, readers)
    return {
        plan_id: file_id
        for plan_id, reader in readers.items()
        for file_id, allowed in files.get(plan_id, ())
        if reader in allowed
    }


class ReadableFiles:
    """The IDs of the `readable_files` of some plans. Those of distant plans load only if a search gets that far."""

    def __init__(self, session: Session, plans: Sequence[VisiblePlan]) -> None:
        self._session = session
        self._plans = plans

    def __iter__(self) -> Iterator[int]:
        yield from self._near.values()
        yield from self._distant.values()

    @cached_property
    def _near(self) -> dict[int, int]:
        return readable_files(self._session, self._plans[:_NEAR_PLANS])

    @cached_property
    def _distant(self) -> dict[int, int]:
        return readable_files(self._session, self._plans[_NEAR_PLANS:])
