"""Lists the plans that a user can see, filtered and paginated, each with its most urgent pending step."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TypeVarTuple

from sqlalchemy import ColumnElement, Select, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork, find_subjects
from saanphaen.workflows.core.search.keywords import era_variants
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document
from saanphaen.workflows.plans.queries.plan import PlanSummary, build_plan_summary
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.plans.tracking.main_line import side_task_ids
from saanphaen.workflows.plans.tracking.plan_status import (
    SKIPPED_REVIEW_STATUSES,
    Pending,
    is_overdue,
    pending_steps_by_plan,
    plan_statuses,
)
from saanphaen.workflows.plans.tracking.skipped_reviews import HAS_SKIPPED_REVIEW

Columns = TypeVarTuple("Columns")
PAGE_SIZE = 50
MAX_PAGES = 1_000
SKIPPED_STATES = {SKIPPED_REVIEW_STATUSES[state]: state for state in (DocumentState.APPROVED, DocumentState.ANNOUNCED)}
"""Maps each filter value for "with a skipped review" to the plan state that it refines.

The filter for the plain state excludes those plans.
"""


@dataclass(frozen=True, slots=True)
class PlanFilter:
    """The criteria for the list of plans. An empty value matches everything.

    `late` selects plans with a step that became overdue after it opened. `arrived_overdue` selects plans whose overdue
    steps were all overdue already when they opened. A cycle's board makes the same distinction.
    """

    cycle: str = ""
    region: str = ""
    cluster: str = ""
    state: str = ""
    text: str = ""
    late: bool = False
    arrived_overdue: bool = False


@dataclass(frozen=True, slots=True)
class PlanRow:
    """A plan in the list."""

    plan: PlanSummary
    cycle_name: str
    pending: Sequence[Pending]  # steps that became overdue after opening come first, then by due date
    other_task_count: int  # the number of open tasks besides the most urgent
    since: dt.datetime | dt.date | None  # when the plan reached its state; shown if nothing is pending

    @property
    def most_urgent_step(self) -> Pending | None:
        """The most urgent step."""
        return next(iter(self.pending), None)


@dataclass(frozen=True, slots=True)
class PlanList:
    """One page of the list."""

    rows: tuple[PlanRow, ...]
    total: int
    page: int
    pages: int


@dataclass(frozen=True, slots=True)
class PlanFilterChoices:
    """The options for filtering the list: cycles as code and name, and the codes of regions and clusters."""

    cycles: tuple[tuple[str, str], ...]
    regions: tuple[str, ...]
    clusters: tuple[str, ...]


def list_plans(
    session: Session, visibility: Visibility, criteria: PlanFilter, *, now: dt.datetime, page: int = 1
) -> PlanList:
    """Return a page of the visible plans, newest cycle first. A page number past the end gives the last page."""
    conditions = [visibility.of_units(), *_conditions(session, criteria, now)]
    cycles = _counted_by_cycle(session, conditions)
    total = sum(count for _, count in cycles)
    pages = max(1, min(MAX_PAGES, -(-total // PAGE_SIZE)))
    page = max(1, min(page, pages))
    cycle_ids, offset = _cycles_of_page(cycles, (page - 1) * PAGE_SIZE)
    page_rows = session.execute(
        _join_cycle_and_unit(select(Document, Cycle, CycleUnit))
        .where(*conditions, Document.cycle_id.in_(cycle_ids))
        .order_by(
            Cycle.fiscal_year.desc(),
            Cycle.id.desc(),
            (Document.unit == visibility.home).desc(),  # the user's own unit comes first
            CycleUnit.region,
            func.coalesce(CycleUnit.cluster, CycleUnit.unit),
            CycleUnit.level,
            Document.unit,
        )
        .limit(PAGE_SIZE)
        .offset(offset)
    ).all()
    documents = [row[0] for row in page_rows]
    pending = pending_steps_by_plan(session, documents, now, by_step=True)
    statuses = plan_statuses(session, documents)
    rows = tuple(
        PlanRow(
            plan=build_plan_summary(document, cycle, unit, statuses[document.id]),
            cycle_name=cycle.name,
            pending=pending[document.id],
            other_task_count=max(0, sum(step.count for step in pending[document.id]) - 1),
            since=_status_date(document),
        )
        for document, cycle, unit in page_rows
    )
    return PlanList(rows, total, page, pages)


def without_side_tasks(read: UnitOfWork, plans: PlanList) -> PlanList:
    """Drop the tasks that run beside a plan's main path, so that each row names the same step as the plan's page.

    The dropped tasks still count in the number of other tasks.
    """
    task_ids = [step.task_id for row in plans.rows for step in row.pending if step.task_id]
    side = side_task_ids(read, read.tasks.named(task_ids).values()) if task_ids else set()
    rows = (replace(row, pending=[step for step in row.pending if step.task_id not in side]) for row in plans.rows)
    return replace(plans, rows=tuple(rows))


def _counted_by_cycle(session: Session, conditions: Sequence[ColumnElement[bool]]) -> list[tuple[int, int]]:
    """Return how many plans of each cycle are in the list, newest cycle first."""
    plan_counts = (
        select(Document.cycle_id, func.count().label("plans"))
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(*conditions)
        .group_by(Document.cycle_id)
        .subquery()
    )
    rows = session.execute(
        select(Cycle.id, plan_counts.c.plans)
        .join(plan_counts, plan_counts.c.cycle_id == Cycle.id)
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
    )
    return [(row[0], row[1]) for row in rows]


def _cycles_of_page(cycles: Sequence[tuple[int, int]], offset: int) -> tuple[list[int], int]:
    """Return the cycles with plans on a page, and how many plans of the first cycle precede the page.

    This lets the caller read and sort only those cycles, instead of the plans of all years.
    """
    cycle_ids: list[int] = []
    skipped = offset
    free_rows = PAGE_SIZE
    for cycle, count in cycles:
        if not cycle_ids and skipped >= count:
            skipped -= count
            continue
        free_rows -= count - (skipped if not cycle_ids else 0)
        cycle_ids.append(cycle)
        if free_rows <= 0:
            break
    return cycle_ids, skipped if cycle_ids else 0


def choices(session: Session, visibility: Visibility) -> PlanFilterChoices:
    """Return the options by which a user can filter the list."""
    is_visible = visibility.of_units()
    cycles = session.execute(
        select(Cycle.code, Cycle.name)
        .where(select(CycleUnit.unit).where(CycleUnit.cycle_id == Cycle.id, is_visible).exists())
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
        .limit(PAGE_SIZE)
    )
    regions = session.scalars(select(CycleUnit.region).where(is_visible).distinct().order_by(CycleUnit.region))
    clusters = session.scalars(
        select(CycleUnit.cluster)
        .where(is_visible, CycleUnit.cluster.is_not(None))
        .distinct()
        .order_by(CycleUnit.cluster)
    )
    return PlanFilterChoices(
        tuple((row[0], row[1]) for row in cycles), tuple(regions), tuple(code for code in clusters if code)
    )


def _join_cycle_and_unit(query: Select[*Columns]) -> Select[*Columns]:
    joined = query.select_from(Document).join(Cycle, Cycle.id == Document.cycle_id)
    return joined.join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))


def _conditions(session: Session, criteria: PlanFilter, now: dt.datetime) -> list[ColumnElement[bool]]:
    conditions: list[ColumnElement[bool]] = []
    if criteria.cycle:
        conditions.append(Cycle.code == criteria.cycle)
    if criteria.region:
        conditions.append(CycleUnit.region == criteria.region)
    if criteria.cluster:
        conditions.append(or_(CycleUnit.cluster == criteria.cluster, CycleUnit.unit == criteria.cluster))
    if criteria.state in SKIPPED_STATES:
        conditions += [Document.state == SKIPPED_STATES[criteria.state], HAS_SKIPPED_REVIEW]
    elif criteria.state:
        conditions.append(Document.state == criteria.state)
    if criteria.state in SKIPPED_STATES.values():
        conditions.append(~HAS_SKIPPED_REVIEW)
    if criteria.text:
        subjects = (find_subjects(session.connection(), text) for text in era_variants(criteria.text))
        conditions.append(or_(*map(Document.plan_key.in_, subjects)))
    if criteria.late:
        conditions.append(is_overdue(now, arrived_in_time_only=True))
    if criteria.arrived_overdue:
        conditions += [is_overdue(now), ~is_overdue(now, arrived_in_time_only=True)]
    return conditions


def _status_date(document: Document) -> dt.date | None:
    """Return when a plan was announced or, before that, submitted or opened. Return None if that is not recorded."""
    if document.is_registered:
        return None
    if document.state == DocumentState.ANNOUNCED:
        return document.announced_on
    return document.announced_on or document.submitted_at or document.opened_at
