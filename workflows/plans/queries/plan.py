"""Reads the data for a plan's page, such as its status, open tasks and next stage, and summaries for lists.

A plan (`Document`) belongs to one unit, a province or a cluster of provinces, in one planning cycle. Its editions are
its numbered versions, and bodies are the committees and officials who decide on them.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document
from saanphaen.workflows.plans.queries.board import BoardRow, board_row_for_plan
from saanphaen.workflows.plans.queries.cycle import calendar_of
from saanphaen.workflows.plans.queries.omissions import (
    Unconsulted,
    outstanding_skips,
    outstanding_skips_of_cycle,
    why_unconsulted,
)
from saanphaen.workflows.plans.queries.path import (
    StageView,
    StepView,
    build_stage_views,
    next_stage,
    step_view,
    with_custom_stages,
)
from saanphaen.workflows.plans.queries.provenance import is_pre_adoption_preparation, provenance_for_plans
from saanphaen.workflows.plans.queries.registers import (
    DecisionView,
    EditionView,
    FileView,
    InputView,
    OwedView,
    ReturnView,
    SendingView,
    agencies_asked_for_data,
    current_return_view,
    decisions_of,
    editions_of,
    files_of_plan,
    inputs_carried_over_to,
    inputs_to,
    sendings_of,
)
from saanphaen.workflows.plans.queries.remarks import RemarksOfPlan, RemarkView, remarks_for_plans, remarks_of_unit
from saanphaen.workflows.plans.queries.rounds import ConsultationView, RoundView, consultations_of, rounds_of
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView, skips_of_plan
from saanphaen.workflows.plans.records import STEPS
from saanphaen.workflows.plans.rules.steps import stages_of
from saanphaen.workflows.plans.states import CycleKind, DocumentState, PlanLevel, StepState
from saanphaen.workflows.plans.tracking.plan_status import (
    RESOLVED,
    SETBACK_STATUSES,
    SKIPPED_REVIEW_STATUSES,
    Pending,
    first_day_of,
    plan_statuses,
    status_at,
)
from saanphaen.workflows.plans.tracking.progress import WorkingDays


@dataclass(frozen=True, slots=True)
class PlanSummary:
    """A plan in a list."""

    plan_key: str
    title: str
    unit: str
    unit_name: str
    level: str
    region: str
    cluster: str | None
    cycle: str
    state: str
    instance_id: str | None
    standing: str  # see workflows.plans.tracking.plan_status.plan_statuses
    starts_on: dt.date  # the first day of the plan's period

    def standing_at(self, now: dt.datetime) -> str:
        """Return the status to show. An announced plan is not in force before its period starts."""
        return status_at(self.standing, self.starts_on, now)

    @property
    def awaits_circular(self) -> bool:
        """Whether the national review is over, and the unit awaits the circular that announces the result."""
        return self.standing in {RESOLVED, SKIPPED_REVIEW_STATUSES[DocumentState.SUBMITTED]}

    @property
    def has_skipped_review(self) -> bool:
        """Whether the plan is past the national review although a review step was skipped."""
        return self.standing in SKIPPED_REVIEW_STATUSES.values()

    @property
    def is_set_back(self) -> bool:
        """Whether a body has returned, rejected or postponed the plan."""
        return self.standing in SETBACK_STATUSES

    @property
    def unit_title(self) -> str:
        """The unit's full name, including the word for province."""
        return f"จังหวัด{self.unit_name}" if self.level == PlanLevel.PROVINCE else self.unit_name


class PlanPage:
    """The data of one plan as plain records. Properties load on first use, so the session must still be open."""

    def __init__(self, session: Session, document: Document, *, now: dt.datetime, working_days: WorkingDays) -> None:
        self._session = session
        self._document = document
        self._now = now
        self._working_days = working_days
        self._cycle = shared_row(session, Cycle, document.cycle_id)
        self._unit = shared_row(session, CycleUnit, (document.cycle_id, document.unit))
        self.cycle_name = self._cycle.name
        self.inputs_closed_at = document.inputs_closed_at
        self.submitted_at = document.submitted_at
        self.submission_number = document.submission_number
        self.announced_on = document.announced_on
        self.url = document.url
        # The plan's code in eMENSCR, the national system for monitoring government plans.
        self.emenscr_code = document.emenscr_code

    @lazy_property
    def summary(self) -> PlanSummary:
        """The plan as lists show it."""
        status = plan_statuses(self._session, [self._document])[self._document.id]
        return build_plan_summary(self._document, self._cycle, self._unit, status)

    @property
    def current_standing(self) -> str:
        """The status to show today."""
        return self.summary.standing_at(self._now)

    @lazy_property
    def steps(self) -> tuple[StepView, ...]:
        """The plan's tasks in the order in which they opened."""
        session = self._session
        document = self._document
        rows = sorted(STEPS.of(session, document.id), key=lambda step: step.opened_at)
        papers = provenance_for_plans(session, {document.id for step in rows if step.paper_id})
        with_papers = ((step, papers.get(step.paper_id or 0)) for step in rows)
        return tuple(
            step_view(session, step, document.unit, now=self._now, working_days=self._working_days, paper=paper)
            for step, paper in with_papers
            if not is_pre_adoption_preparation(step, paper)
        )

    @lazy_property
    def waiting(self) -> tuple[StepView, ...]:
        """The plan's open tasks."""
        return tuple(step for step in self.steps if step.state == StepState.OPEN)

    @lazy_property
    def _row(self) -> BoardRow:
        """The plan's row on the board of its cycle."""
        return board_row_for_plan(self._session, self._document, now=self._now, working_days=self._working_days)

    @lazy_property
    def _built_in_stages(self) -> tuple[StageView, ...]:
        """The plan's stages, without those of custom steps."""
        session = self._session
        cycle = self._cycle
        unit = self._unit
        cells = {cell.stage: cell for cell in self._row.cells}
        stages = build_stage_views(
            session, cycle, self._document, self.steps, cells=cells, is_revision_waived=self.is_kept
        )
        if not unit.joining:
            return stages
        # For a unit that joined later, the original dates are those that applied when it joined.
        original_by_step = {due.step: due.original_due for due in calendar_of(session, cycle.id, unit.unit)}
        original_by_stage = {
            stage.code: original_by_step.get(stage.due_step)
            for stage in stages_of(PlanLevel(unit.level), cycle.kind, feeds_cluster=True)
        }
        return tuple(replace(stage, original_due=original_by_stage[stage.code]) for stage in stages)

    @lazy_property
    def stages(self) -> tuple[StageView, ...]:
        """The plan's stages in order."""
        return with_custom_stages(self._built_in_stages, self.steps)

    @lazy_property
    def next_stage(self) -> StageView | None:
        """The stage that follows."""
        return next_stage(self._built_in_stages, self.steps)

    @lazy_property
    def pending(self) -> tuple[Pending, ...]:
        """The plan's pending steps, the most urgent first."""
        return self._row.pending

    @lazy_property
    def is_kept(self) -> bool:
        """Whether the committee has resolved not to revise the plan."""
        return self._row.is_revision_waived

    @lazy_property
    def editions(self) -> tuple[EditionView, ...]:
        """The plan's editions, newest first."""
        return editions_of(self._session, self._document)

    @property
    def has_earlier_edition(self) -> bool:
        """Whether the newest edition follows another one, or revises a plan that is in force."""
        return len(self.editions) > 1 or (bool(self.editions) and self._cycle.kind != CycleKind.NEW_PLAN)

    @lazy_property
    def files(self) -> tuple[FileView, ...]:
        """The files that belong to no edition."""
        return files_of_plan(self._session, self._document)

    @lazy_property
    def decisions(self) -> tuple[DecisionView, ...]:
        """The decisions on the plan, oldest first."""
        return decisions_of(self._session, self._document)

    @lazy_property
    def sendings(self) -> tuple[SendingView, ...]:
        """The submissions of the plan's editions, oldest first."""
        return sendings_of(self._session, self._document)

    @lazy_property
    def returned(self) -> ReturnView | None:
        """Why the plan is back with its planners, or None if it is not."""
        return current_return_view(self._session, self._document)

    @lazy_property
    def skips(self) -> tuple[SkippedDecisionView, ...]:
        """The steps that were skipped."""
        return skips_of_plan(self._session, self._document)

    @lazy_property
    def outstanding_skips(self) -> tuple[SkippedDecisionView, ...]:
        """The skipped steps of the plan and its cycle that have not been done since."""
        if not self.skips:
            return ()
        key = self._document.plan_key
        outstanding = {
            *outstanding_skips(self._session, [key]).get(key, ()),
            *outstanding_skips_of_cycle(self._session, self._cycle),
        }
        return tuple(skip for skip in self.skips if skip in outstanding)

    @lazy_property
    def registered_remarks(self) -> tuple[RemarkView, ...]:
        """The remarks on all development plans of the same unit."""
        kind = CycleKind.NEW_PLAN if self._document.is_action_plan else self._cycle.kind
        return remarks_of_unit(self._session, self._document.unit, kind=kind)

    @lazy_property
    def remarks(self) -> RemarksOfPlan:
        """The remarks that concern this plan."""
        return remarks_for_plans(self._session, [self._document.plan_key])[0]

    @lazy_property
    def rounds(self) -> tuple[RoundView, ...]:
        """The dates of the plan's consultations."""
        return rounds_of(self._session, self._document)

    @lazy_property
    def consultations(self) -> tuple[ConsultationView, ...]:
        """The plan's consultations, with their participants and opinions."""
        return consultations_of(self._session, self._document)

    @lazy_property
    def unconsulted(self) -> Unconsulted:
        """Why no consultation was held. This has a meaning only for a plan without rounds."""
        if self.is_kept:
            return Unconsulted.NONE_HELD
        return why_unconsulted(self._session, [self._document])[self._document.id]

    @lazy_property
    def owed(self) -> tuple[OwedView, ...]:
        """The offices that were asked for data."""
        return agencies_asked_for_data(self._session, self._document)

    @lazy_property
    def inputs(self) -> tuple[InputView, ...]:
        """The inputs that the provinces have sent to a cluster's plan."""
        return inputs_to(self._session, self._document) if self._document.level == PlanLevel.CLUSTER else ()

    @lazy_property
    def kept_inputs(self) -> tuple[InputView, ...]:
        """The inputs that a cluster's earlier plans have carried forward to this one."""
        return (
            inputs_carried_over_to(self._session, self._document) if self._document.level == PlanLevel.CLUSTER else ()
        )

    @property
    def sent_at(self) -> dt.datetime | None:
        """When the plan was really submitted; after a signature on paper, `submitted_at` is the time of entry."""
        signed = (
            step for step in self.steps if step.element_id in SIGNING_STEP_IDS and step.done_at == self.submitted_at
        )
        return next(reversed([step.finished_at for step in signed]), self.submitted_at)


def plan_summaries(
    session: Session, *, cycle: str | None = None, units: Sequence[str] | None = None
) -> list[PlanSummary]:
    """Return summaries of plans, optionally limited to a cycle or to some units, newest cycle first."""
    query = (
        select(Document, Cycle, CycleUnit)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc(), Document.level, Document.unit)
    )
    if cycle is not None:
        query = query.where(Cycle.code == cycle)
    if units is not None:
        query = query.where(Document.unit.in_(units))
    rows = session.execute(query).all()
    statuses = plan_statuses(session, [row[0] for row in rows])
    return [
        build_plan_summary(document, plan_cycle, unit, statuses[document.id]) for document, plan_cycle, unit in rows
    ]


def plan_page(session: Session, plan_key: str, *, now: dt.datetime, working_days: WorkingDays) -> PlanPage:
    """Return a `PlanPage` with every property loaded, for callers that use it after the transaction.

    Raises:
        PlanNotFound: No plan has this key.
    """
    page = PlanPage(session, get_document(session, plan_key), now=now, working_days=working_days)
    for name, member in vars(PlanPage).items():
        if isinstance(member, lazy_property):
            getattr(page, name)
    for edition in page.editions:
        edition.find_missing()
    return page


def build_plan_summary(document: Document, cycle: Cycle, unit: CycleUnit, status: str) -> PlanSummary:
    """Return a plan as lists show it."""
    return PlanSummary(
        plan_key=document.plan_key,
        title=document.title,
        unit=document.unit,
        unit_name=unit.name,
        level=document.level,
        region=unit.region,
        cluster=unit.cluster if document.level == PlanLevel.PROVINCE else document.unit,
        cycle=cycle.code,
        state=document.state,
        instance_id=str(document.process_instance_id) if document.process_instance_id is not None else None,
        standing=status,
        starts_on=first_day_of(document, cycle),
    )
