"""The list of plans that somebody sees: filtered, counted, page by page, each with what it waits for most urgently."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TypeVarTuple

from sqlalchemy import ColumnElement, Select, func, or_, select
from sqlalchemy.orm import Session

from engine import UnitOfWork, find_subjects
from workflows.plans.access.visibility import Sight
from workflows.plans.models import Cycle, CycleUnit, Document
from workflows.plans.queries.plan import PlanSummary, summary_of
from workflows.plans.states import DocumentState
from workflows.plans.tracking.main_line import side_task_ids
from workflows.plans.tracking.plan_status import WITH_SKIPS, Pending, is_overdue, pending_of, standings_of
from workflows.plans.tracking.skipped_reviews import HAS_SKIPPED_REVIEW

Columns = TypeVarTuple("Columns")
PAGE = 50
LAST_PAGE = 1_000
SKIPPED_STATES = {WITH_SKIPS[state]: state for state in (DocumentState.APPROVED, DocumentState.ANNOUNCED)}
"""Filters for plans with a skipped review, each with the state whose own filter excludes those plans."""


@dataclass(frozen=True, slots=True)
class PlanFilter:
    """What is asked for; empty is everything.

    `late` are plans that wait for something whose date has passed since it came; `came_late` those of which all that is
    past its date was so before it came. The board of a cycle tells them apart alike.
    """

    cycle: str = ""
    region: str = ""
    cluster: str = ""
    state: str = ""
    text: str = ""
    late: bool = False
    came_late: bool = False


@dataclass(frozen=True, slots=True)
class PlanRow:
    """A plan in the list."""

    plan: PlanSummary
    cycle_name: str
    pending: Sequence[Pending]  # first what is late by its own fault, then by due date
    others: int  # how much is open beside it
    since: dt.datetime | dt.date | None  # the plan stands so, where nothing is waited for

    @property
    def waiting(self) -> Pending | None:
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
class Choices:
    """What the list can be cut to: cycles (code and name), regions and clusters by their codes."""

    cycles: tuple[tuple[str, str], ...]
    regions: tuple[str, ...]
    clusters: tuple[str, ...]


def list_plans(session: Session, sight: Sight, wish: PlanFilter, *, now: dt.datetime, page: int = 1) -> PlanList:
    """Return a page of the plans that are seen, newest cycle first; a page beyond the last one is the last one."""
    conditions = [sight.of_units(), *_conditions(session, wish, now)]
    cycles = _counted_by_cycle(session, conditions)
    total = sum(count for _, count in cycles)
    pages = max(1, min(LAST_PAGE, -(-total // PAGE)))
    page = max(1, min(page, pages))
    shown, skipped = _cycles_of_page(cycles, (page - 1) * PAGE)
    found = session.execute(
        _from(select(Document, Cycle, CycleUnit))
        .where(*conditions, Document.cycle_id.in_(shown))
        .order_by(
            Cycle.fiscal_year.desc(),
            Cycle.id.desc(),
            (Document.unit == sight.home).desc(),  # one's own before the neighbours'
            CycleUnit.region,
            func.coalesce(CycleUnit.cluster, CycleUnit.unit),
            CycleUnit.level,
            Document.unit,
        )
        .limit(PAGE)
        .offset(skipped)
    ).all()
    documents = [row[0] for row in found]
    pending, standings = pending_of(session, documents, now, by_step=True), standings_of(session, documents)
    rows = tuple(
        PlanRow(
            plan=summary_of(document, cycle, unit, standings[document.id]),
            cycle_name=cycle.name,
            pending=pending[document.id],
            others=max(0, sum(one.count for one in pending[document.id]) - 1),
            since=None
            if document.is_registered
            else document.announced_on or document.submitted_at or document.opened_at,
        )
        for document, cycle, unit in found
    )
    return PlanList(rows, total, page, pages)


def on_main_line(read: UnitOfWork, plans: PlanList) -> PlanList:
    """Return a list whose rows name the same step as each plan's page. Side tasks are only counted."""
    task_ids = [step.task_id for row in plans.rows for step in row.pending if step.task_id]
    side = side_task_ids(read, read.tasks.named(task_ids).values()) if task_ids else set()
    rows = (replace(row, pending=[step for step in row.pending if step.task_id not in side]) for row in plans.rows)
    return replace(plans, rows=tuple(rows))


def _counted_by_cycle(session: Session, conditions: Sequence[ColumnElement[bool]]) -> list[tuple[int, int]]:
    """Return how many plans of each cycle are in the list, newest cycle first."""
    counted = (
        select(Document.cycle_id, func.count().label("plans"))
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(*conditions)
        .group_by(Document.cycle_id)
        .subquery()
    )
    rows = session.execute(
        select(Cycle.id, counted.c.plans)
        .join(counted, counted.c.cycle_id == Cycle.id)
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
    )
    return [(row[0], row[1]) for row in rows]


def _cycles_of_page(cycles: Sequence[tuple[int, int]], offset: int) -> tuple[list[int], int]:
    """Return the cycles whose plans stand on a page, and how many plans of the first of them come before it.

    Only those are read and sorted, not the plans of all years.
    """
    shown: list[int] = []
    skipped = offset
    room = PAGE
    for cycle, count in cycles:
        if not shown and skipped >= count:
            skipped -= count
            continue
        room -= count - (skipped if not shown else 0)
        shown.append(cycle)
        if room <= 0:
            break
    return shown, skipped if shown else 0


def choices(session: Session, sight: Sight) -> Choices:
    """Return what the list of somebody can be cut to."""
    seen = sight.of_units()
    cycles = session.execute(
        select(Cycle.code, Cycle.name)
        .where(select(CycleUnit.unit).where(CycleUnit.cycle_id == Cycle.id, seen).exists())
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
        .limit(PAGE)
    )
    regions = session.scalars(select(CycleUnit.region).where(seen).distinct().order_by(CycleUnit.region))
    homes = session.scalars(
        select(CycleUnit.cluster).where(seen, CycleUnit.cluster.is_not(None)).distinct().order_by(CycleUnit.cluster)
    )
    return Choices(tuple((row[0], row[1]) for row in cycles), tuple(regions), tuple(code for code in homes if code))


def _from(wanted: Select[*Columns]) -> Select[*Columns]:
    joined = wanted.select_from(Document).join(Cycle, Cycle.id == Document.cycle_id)
    return joined.join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))


def _conditions(session: Session, wish: PlanFilter, now: dt.datetime) -> list[ColumnElement[bool]]:
    conditions: list[ColumnElement[bool]] = []
    if wish.cycle:
        conditions.append(Cycle.code == wish.cycle)
    if wish.region:
        conditions.append(CycleUnit.region == wish.region)
    if wish.cluster:
        conditions.append(or_(CycleUnit.cluster == wish.cluster, CycleUnit.unit == wish.cluster))
    if wish.state in SKIPPED_STATES:
        conditions += [Document.state == SKIPPED_STATES[wish.state], HAS_SKIPPED_REVIEW]
    elif wish.state:
        conditions.append(Document.state == wish.state)
    if wish.state in SKIPPED_STATES.values():
        conditions.append(~HAS_SKIPPED_REVIEW)
    if wish.text:
        conditions.append(Document.plan_key.in_(find_subjects(session.connection(), wish.text)))
    if wish.late:
        conditions.append(is_overdue(now, by_own_fault=True))
    if wish.came_late:
        conditions += [is_overdue(now), ~is_overdue(now, by_own_fault=True)]
    return conditions
