"""One plan: where it stands, since when, with whom, what comes next; and plans in a list."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import shared_row
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.editions.required_files import SIGNINGS
from workflows.plans.models import Cycle, CycleUnit, Document, Step
from workflows.plans.queries.board import row_of
from workflows.plans.queries.cycle import calendar_of
from workflows.plans.queries.omissions import Unconsulted, why_unconsulted
from workflows.plans.queries.path import StageView, StepView, next_stage, path_of, step_view, with_added
from workflows.plans.queries.provenance import is_implied, provenance_in
from workflows.plans.queries.registers import (
    DecisionView,
    EditionView,
    FileView,
    InputView,
    OwedView,
    ReturnView,
    SendingView,
    decisions_of,
    editions_of,
    files_of_plan,
    inputs_to,
    kept_for,
    owed_to,
    returned_to,
    sendings_of,
)
from workflows.plans.queries.remarks import ObservationView, RemarksOfPlan, observations, remarks_in
from workflows.plans.queries.rounds import ConsultationView, consultations_of
from workflows.plans.queries.skipped_decisions import LeftOutView, left_out_of
from workflows.plans.rules.steps import stages_of
from workflows.plans.states import DocumentState, Level, StepState
from workflows.plans.tracking.plan_status import RESOLVED, SET_BACK, WITH_SKIPS, Pending, standings_of
from workflows.plans.tracking.progress import WorkingDays

_STEPS: Final = select(Step).where(Step.document_id == bindparam("plan")).order_by(Step.opened_at, Step.id)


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
    standing: str  # see workflows.plans.tracking.plan_status.standings_of

    @property
    def awaits_circular(self) -> bool:
        """Tell whether the national review is over, of which its unit hears by circular."""
        return self.standing in {RESOLVED, WITH_SKIPS[DocumentState.SUBMITTED]}

    @property
    def has_skipped_review(self) -> bool:
        """Tell whether it is past the national review although a review step was skipped."""
        return self.standing in WITH_SKIPS.values()

    @property
    def is_set_back(self) -> bool:
        """Tell whether a body has returned, refused or postponed it."""
        return self.standing in SET_BACK

    @property
    def unit_title(self) -> str:
        """The unit as it is written alone."""
        return f"จังหวัด{self.unit_name}" if self.level == Level.PROVINCE else self.unit_name


@dataclass(frozen=True, slots=True)
class PlanPage:
    """All that the page of a plan shows."""

    summary: PlanSummary
    cycle_name: str
    stages: tuple[StageView, ...]
    waiting: tuple[StepView, ...]
    pending: tuple[Pending, ...]
    next_stage: StageView | None
    steps: tuple[StepView, ...]
    editions: tuple[EditionView, ...]
    files: tuple[FileView, ...]
    decisions: tuple[DecisionView, ...]
    left_out: tuple[LeftOutView, ...]
    observations: tuple[ObservationView, ...]
    remarks: RemarksOfPlan  # those of them that concern this plan
    consultations: tuple[ConsultationView, ...]
    unconsulted: Unconsulted  # says something only where there is no round
    owed: tuple[OwedView, ...]
    inputs: tuple[InputView, ...]
    kept_inputs: tuple[InputView, ...]  # by earlier plans, for this one
    inputs_closed_at: dt.datetime | None
    sendings: tuple[SendingView, ...]
    returned: ReturnView | None
    is_kept: bool  # its committee has resolved not to revise it
    submitted_at: dt.datetime | None
    submission_number: str | None
    announced_on: dt.date | None
    url: str | None
    emenscr_code: str | None

    @property
    def sent_at(self) -> dt.datetime | None:
        """When the plan was really submitted; after a signature on paper, `submitted_at` is the time of entry."""
        signed = (step for step in self.steps if step.element_id in SIGNINGS and step.done_at == self.submitted_at)
        return next(reversed([step.finished_at for step in signed]), self.submitted_at)


def plan_summaries(
    session: Session, *, cycle: str | None = None, units: Sequence[str] | None = None
) -> list[PlanSummary]:
    """Return plans, of a cycle or of some units, newest cycle first."""
    wanted = (
        select(Document, Cycle, CycleUnit)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc(), Document.level, Document.unit)
    )
    if cycle is not None:
        wanted = wanted.where(Cycle.code == cycle)
    if units is not None:
        wanted = wanted.where(Document.unit.in_(units))
    rows = session.execute(wanted).all()
    standings = standings_of(session, [row[0] for row in rows])
    return [summary_of(document, found, unit, standings[document.id]) for document, found, unit in rows]


def plan_page(session: Session, plan_key: str, *, now: dt.datetime, working_days: WorkingDays) -> PlanPage:
    """Return the page of a plan.

    Raises:
        PlanNotFound: There is none with this key.
    """
    document = get_document(session, plan_key)
    cycle = shared_row(session, Cycle, document.cycle_id)
    unit = shared_row(session, CycleUnit, (document.cycle_id, document.unit))
    found = session.scalars(_STEPS, {"plan": document.id}).all()
    papers = provenance_in(session, {document.id for step in found if step.paper_id})
    steps = tuple(
        step_view(
            session, step, document.unit, now=now, working_days=working_days, paper=papers.get(step.paper_id or 0)
        )
        for step in found
        if not is_implied(step, papers.get(step.paper_id or 0))
    )
    left_out = left_out_of(session, document)
    row = row_of(session, cycle, unit, now=now, working_days=working_days)
    cells = {one.stage: one for one in row.cells}
    stages = path_of(session, cycle, document, steps, cells=cells, is_kept=row.is_kept)
    if unit.joining:  # its first dates are those that it found
        first = {due.step: due.original_due for due in calendar_of(session, cycle.id, unit.unit)}
        of_stage = {
            stage.code: first.get(stage.due_step)
            for stage in stages_of(Level(unit.level), cycle.kind, feeds_cluster=True)
        }
        stages = tuple(replace(stage, original_due=of_stage[stage.code]) for stage in stages)
    return PlanPage(
        summary=summary_of(document, cycle, unit, row.plan_state),
        cycle_name=cycle.name,
        stages=with_added(stages, steps),
        waiting=tuple(step for step in steps if step.state == StepState.OPEN),
        pending=row.pending,
        next_stage=next_stage(stages, steps),
        steps=steps,
        editions=editions_of(session, document),
        files=files_of_plan(session, document),
        decisions=decisions_of(session, document),
        left_out=left_out,
        observations=observations(session, document.unit),
        remarks=remarks_in(session, [plan_key])[0],
        consultations=consultations_of(session, document),
        unconsulted=Unconsulted.NONE_HELD if row.is_kept else why_unconsulted(session, [document])[document.id],
        owed=owed_to(session, document),
        inputs=inputs_to(session, document) if document.level == Level.CLUSTER else (),
        kept_inputs=kept_for(session, document) if document.level == Level.CLUSTER else (),
        inputs_closed_at=document.inputs_closed_at,
        sendings=sendings_of(session, document),
        returned=returned_to(session, document),
        is_kept=row.is_kept,
        submitted_at=document.submitted_at,
        submission_number=document.submission_number,
        announced_on=document.announced_on,
        url=document.url,
        emenscr_code=document.emenscr_code,
    )


def summary_of(document: Document, cycle: Cycle, unit: CycleUnit, standing: str) -> PlanSummary:
    """Return a plan as lists show it."""
    return PlanSummary(
        plan_key=document.plan_key,
        title=document.title,
        unit=document.unit,
        unit_name=unit.name,
        level=document.level,
        region=unit.region,
        cluster=unit.cluster if document.level == Level.PROVINCE else document.unit,
        cycle=cycle.code,
        state=document.state,
        instance_id=str(document.process_instance_id) if document.process_instance_id is not None else None,
        standing=standing,
    )
