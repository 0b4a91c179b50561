"""Summarises a plan's progress for the public as six stages, each with a date.

The plan's process has finer stages, whose codes are strings such as "draft" and "committee". A paper record is a step
that was done outside the application and entered afterwards.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionOutcome
from saanphaen.workflows.plans.models import Consultation, Cycle, Decision, Document, PlanStep
from saanphaen.workflows.plans.queries.provenance import Provenance, provenance_for_plans
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DocumentState, PlanLevel, StepState
from saanphaen.workflows.plans.tracking.skipped_reviews import CONSULTATION_SKIPPED, skipped_decisions


class PublicStage(IntEnum):
    """The six public stages in order. `HEARING` is the consultation."""

    GATHERING = 1
    WRITING = 2
    HEARING = 3
    ANSWERING = 4
    REVIEW = 5
    ANNOUNCING = 6


# Marks that the consultation meeting was skipped.
FORUM: Final = "forum"
_GATHERING_STAGE_CODES: Final = {PlanLevel.PROVINCE: {"analysis", "survey"}, PlanLevel.CLUSTER: {"consolidate"}}
_SHARED_DUE_STEPS: Final = ("consultation", "submission", "cabinet", "announcement")
# For each public stage in order, the step of the cycle's schedule that gives its due date.
_DUE_STEPS: Final = {
    PlanLevel.PROVINCE: ("survey", "draft", *_SHARED_DUE_STEPS),
    PlanLevel.CLUSTER: ("cluster_inputs", "cluster_draft", *_SHARED_DUE_STEPS),
}


@dataclass(frozen=True, slots=True)
class StageProgress:
    """A plan's progress in one stage. `day` is when the stage ended, or else when it is due to end."""

    stage: PublicStage
    is_done: bool
    is_now: bool
    day: dt.date | None
    is_outdated: bool  # the due date can no longer be met
    skipped: tuple[str, ...] = ()  # `FORUM`, or the bodies whose decision was skipped in it
    paper_record: Provenance | None = None  # the paper record that ended the stage or returned the plan

    @property
    def is_skipped(self) -> bool:
        """Whether the plan has passed this stage without its consultation or without a body's decision."""
        return self.is_done and (bool(self.skipped) or (self.stage is PublicStage.HEARING and self.day is None))


def stage_progress_of(
    session: Session, document: Document, last_round: Consultation | None, *, now: dt.datetime
) -> list[StageProgress]:
    """Return a plan's six stages, or an empty list if it ended without a new edition in force."""
    # A registered plan was made outside the application, so it has no stages.
    if document.is_registered or document.state in {
        DocumentState.UNCHANGED,
        DocumentState.REJECTED,
        DocumentState.CANCELLED,
    }:
        return []
    steps = select(PlanStep.stage, func.min(PlanStep.opened_at)).where(
        PlanStep.document_id == document.id, ~PlanStep.discarded
    )
    start_times = {
        row[0]: row[1]
        for row in session.execute(steps.where(PlanStep.state != StepState.CANCELLED).group_by(PlanStep.stage))
    }
    if last_round and 0 < (last_round.process_instance_id or 0) < (document.process_instance_id or 0):
        last_round = None  # The round belongs to an attempt that was cancelled.
    reached = _current_stage(document, last_round, start_times, now)
    cycle = session.get_one(Cycle, document.cycle_id)
    consultation_end = (
        (last_round.window_closes_at or last_round.held_on or last_round.meeting_date) if last_round else None
    )
    skips = _skips_by_stage(session, document, last_round) if reached > PublicStage.HEARING else {}
    ends = (
        start_times.get("draft"),
        last_round.opened_at if last_round else start_times.get("committee"),
        consultation_end,
        document.submitted_at,
        start_times.get("announcement"),
        document.announced_on,
    )
    stages = []
    earliest = day_of(now)
    for stage, ended, step in zip(PublicStage, ends, _DUE_STEPS[PlanLevel(document.level)], strict=True):
        is_done = stage < reached
        end = ended
        if not is_done and not (stage is PublicStage.HEARING and consultation_end):
            due = find_cycle_due(session, cycle, step, document.unit)
            end = due.due if due else None
        day = day_of(end) if isinstance(end, dt.datetime) else end
        is_outdated = not is_done and (day or earliest) < earliest
        stages.append(StageProgress(stage, is_done, stage == reached, day, is_outdated, skips.get(stage, ())))
        if not is_done:
            earliest = max(earliest, day or earliest)
    return _with_paper_records(session, document, last_round, stages)


def _with_paper_records(
    session: Session, document: Document, last_round: Consultation | None, stages: list[StageProgress]
) -> list[StageProgress]:
    """Add the paper record and its date to each stage that was recorded from paper."""
    papers = provenance_for_plans(session, [document.id])
    if not papers:
        return stages
    # These stages were completed before the unit began to use the application.
    earlier = {paper.stage: paper for paper in papers.values() if paper.is_before_adoption}
    decisions = session.scalars(select(Decision).filter_by(document_id=document.id).order_by(Decision.id.desc())).all()
    signed = next(
        (decision for decision in decisions if decision.body in SIGNERS and decision.outcome != DecisionOutcome.RETURN),
        None,
    )
    reviewed = next((decision for decision in decisions if decision.body in NATIONAL_BODIES), None)
    gathering = _GATHERING_STAGE_CODES[PlanLevel(document.level)]
    gathered = [earlier[code] for code in gathering] if earlier.keys() >= gathering else []
    sources = {
        PublicStage.GATHERING: max(gathered, key=lambda paper: (paper.dated, paper.id), default=None),
        PublicStage.WRITING: earlier.get("draft"),
        PublicStage.HEARING: papers.get(last_round.paper_id or 0) if last_round else None,
        PublicStage.ANSWERING: papers.get(signed.paper_id or 0) if signed else None,
        PublicStage.REVIEW: papers.get(reviewed.paper_id or 0) if reviewed else None,
    }
    for index, progress in enumerate(stages):
        paper = sources.get(progress.stage)
        if paper is not None and progress.is_done:
            day = reviewed.meeting_date if reviewed and progress.stage is PublicStage.REVIEW else paper.dated
            stages[index] = replace(progress, day=day, paper_record=paper)
        elif progress.is_now and document.state == DocumentState.RETURNED and progress.stage is PublicStage.REVIEW:
            stages[index] = replace(progress, paper_record=paper)
    return stages


def _skips_by_stage(
    session: Session, document: Document, last_round: Consultation | None
) -> dict[PublicStage, tuple[str, ...]]:
    bodies = [decision.body for decision in skipped_decisions(session, [document.id])]
    skipped_consultation = select(Document.id).where(Document.id == document.id, CONSULTATION_SKIPPED)
    return {
        PublicStage.HEARING: (FORUM,)
        if last_round and last_round.meeting_date and not last_round.held_on and session.scalar(skipped_consultation)
        else (),
        PublicStage.ANSWERING: tuple(body for body in bodies if body not in NATIONAL_BODIES),
        PublicStage.REVIEW: tuple(body for body in bodies if body in NATIONAL_BODIES),
    }


def _current_stage(
    document: Document, last_round: Consultation | None, start_times: dict[str, dt.datetime], now: dt.datetime
) -> int:
    """Return the number of the plan's current stage. An announced plan is one past the last stage."""
    if document.state in {DocumentState.APPROVED, DocumentState.ANNOUNCED}:
        return PublicStage.ANNOUNCING + (1 if document.state == DocumentState.ANNOUNCED else 0)
    if document.state == DocumentState.SUBMITTED:
        return PublicStage.REVIEW
    if (
        last_round is not None
        and not last_round.answered_at
        and last_round.window_closes_at
        and now < last_round.window_closes_at
    ):
        return PublicStage.HEARING
    if (
        last_round is not None
        and last_round.closed_at is None
        and start_times.get("committee", last_round.opened_at) <= last_round.opened_at
    ):
        is_over = last_round.window_closes_at <= now if last_round.window_closes_at else last_round.held_on
        return PublicStage.ANSWERING if is_over or last_round.answered_at else PublicStage.HEARING
    if last_round is not None or "committee" in start_times:
        return PublicStage.REVIEW if document.state == DocumentState.RETURNED else PublicStage.ANSWERING
    return PublicStage.WRITING if "draft" in start_times else PublicStage.GATHERING
