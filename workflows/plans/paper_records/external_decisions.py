"""Records a letter that reports the decisions of national bodies on a plan.

A province or cluster whose reviewers do not use this installation learns their decisions by letter. A planner enters
the letter with `RecordDecisions`, and a second person confirms it. The process then calls `store_decisions` as a
service task. An outcome in `ADVANCING_OUTCOMES` passes the plan on to the next body.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import HandlerContext
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_not_before, ensure_recorded_date
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.form_values import mapping, number, rows, text
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.editions.integrity import ensure_intact
from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition, planner_group_of
from saanphaen.workflows.plans.errors import LetterRequired, ReasonRequired, RemarkRequired
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Cycle, CycleUnit, Decision, Document, PaperRecordKind
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.errors import (
    OutcomeNotPossible,
    PaperIncomplete,
    PlanMovedOn,
)
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD, LETTER_NUMBER_FIELD, Letter
from saanphaen.workflows.plans.queries.letters import submission_letters
from saanphaen.workflows.plans.review import decisions
from saanphaen.workflows.plans.review.decision_sources import ensure_decided_by
from saanphaen.workflows.plans.review.national_review import build_review_message
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER, paper_record_of_latest_step
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES, CONSENTING_OUTCOMES, NATIONAL_BODIES, ReviewStage

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The type of the service task that `store_decisions` handles.
RECORD_LETTER_TASK_TYPE: Final = "review.record_letter"
_STAGE_AFTER_BODY: Final = {
    DecisionBody.CENTRAL_TEAM: ReviewStage.SCREENED,
    DecisionBody.REGIONAL_SUBCOMMITTEE: ReviewStage.REGIONAL,
    DecisionBody.POLICY_COMMITTEE: ReviewStage.POLICY,
    DecisionBody.CABINET: ReviewStage.FINAL,
}
_SCREENING_OUTCOMES: Final = {
    DecisionOutcome.APPROVE: "เห็นชอบ",
    DecisionOutcome.APPROVE_WITH_OBSERVATIONS: "เห็นชอบโดยมีข้อสังเกต",
    DecisionOutcome.RETURN: "ขอให้แก้ไข",
}
_COMMITTEE_OUTCOMES: Final = {
    DecisionOutcome.AGREE: "เห็นชอบ",
    DecisionOutcome.APPROVE_WITH_OBSERVATIONS: "เห็นชอบโดยมีข้อสังเกต",
    DecisionOutcome.AGREE_IN_PRINCIPLE: "เห็นชอบในหลักการ",
    DecisionOutcome.RETURN: "ส่งกลับแก้ไข",
    DecisionOutcome.DEFER: "เลื่อน",
    DecisionOutcome.DISAGREE: "เสนอต่อโดยไม่เห็นด้วย",
}
_CABINET_OUTCOMES: Final = {
    DecisionOutcome.APPROVE: "อนุมัติ",
    DecisionOutcome.AGREE: "เห็นชอบ",
    DecisionOutcome.APPROVE_WITH_OBSERVATIONS: "อนุมัติโดยมีข้อสังเกต",
    DecisionOutcome.NOTE: "รับทราบ",
    DecisionOutcome.RETURN: "ส่งกลับแก้ไข",
    DecisionOutcome.DEFER: "เลื่อน",
}

SCREENING_LETTER: Final = Hook[Callable[[Session, Document], str]]("screening letter")
"""Returns the number of a letter that a plan's screening results name and that is not recorded yet."""


@dataclass(frozen=True, slots=True)
class ReportedDecision:
    """One body's decision, as a letter reports it."""

    body: DecisionBody
    outcome: DecisionOutcome
    decided_on: dt.date
    observations: str = ""
    reason: str = ""
    meeting_no: str = ""


@dataclass(frozen=True)
class RecordDecisions(Command):
    """Record a letter that reports the decisions of one or more national bodies, in the order of the review."""

    kind = "external_decision"

    task_id: str
    letter: Letter
    decisions: tuple[ReportedDecision, ...]
    fix_by: dt.date | None = None  # the deadline that a return or postponement sets

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        task, document = recording.lock_open_task(uow, self.task_id)
        if (task.process_id, task.element_id) != RECORD_LETTER:
            raise PlanMovedOn
        recording.ensure_position(uow, planner_group_of(document))
        recording.ensure_new_letter(uow, document, self.letter, kind=PaperRecordKind.EXTERNAL_DECISION, sender=NATION)
        remaining_bodies = remaining_review_bodies(document)
        earliest = EventDay(_last_event_date(uow, document), N_("the date of the submission or the latest decision"))
        if not self.decisions:
            raise PaperIncomplete(field=f"{remaining_bodies[0]}_outcome")
        for decision in self.decisions:
            _check_decision(uow, document, decision, remaining_bodies)
            ensure_recorded_date(decision.decided_on, day_of(uow.now), earliest, field=f"{decision.body}_date")
            remaining_bodies = (
                remaining_bodies[remaining_bodies.index(decision.body) + 1 :]
                if decision.outcome in ADVANCING_OUTCOMES
                else []
            )
            earliest = EventDay(decision.decided_on, N_("the date of the latest decision"))
        ensure_recorded_date(self.letter.dated, day_of(uow.now), earliest, field=LETTER_DATE_FIELD)
        ensure_not_before(self.fix_by, EventDay(self.letter.dated, N_("the date of the letter")), field="fix_by")
        if any(decision.outcome in CONSENTING_OUTCOMES for decision in self.decisions):
            ensure_intact(uow.session, document, number(task.variables, "edition"))
        return recording.task_approval_target(task, document)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        task = uow.tasks.get(self.task_id)
        paper = recording.store_letter(
            uow, request, task, self.letter, kind=PaperRecordKind.EXTERNAL_DECISION, sender=NATION
        )
        reported = [
            {
                "body": str(decision.body),
                "outcome": str(decision.outcome),
                "meeting_date": decision.decided_on,
                "meeting_no": decision.meeting_no,
                "observations": decision.observations,
                "comment": decision.reason,
                "fix_by": self.fix_by,
            }
            for decision in self.decisions
        ]
        recording.complete(
            uow,
            task,
            paper,
            {LETTER_NUMBER_FIELD: paper.reference, LETTER_DATE_FIELD: paper.dated, "decisions": reported},
        )

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [self.letter.scan]


def remaining_review_bodies(document: Document) -> list[DecisionBody]:
    """Return the national bodies that the submitted edition has not passed yet."""
    stages = list(ReviewStage)
    reached = stages.index(ReviewStage(document.review_stage))
    return [body for body, stage in _STAGE_AFTER_BODY.items() if stages.index(stage) > reached]


def outcome_labels_for_body(session: Session, document: Document, body: DecisionBody) -> Mapping[DecisionOutcome, str]:
    """Return the outcomes that a body can give, each with the word that official letters use."""
    labels = {DecisionBody.CENTRAL_TEAM: _SCREENING_OUTCOMES, DecisionBody.CABINET: _CABINET_OUTCOMES}.get(
        body, _COMMITTEE_OUTCOMES
    )
    if body != session.get_one(Cycle, document.cycle_id).ending_body:
        return labels
    # The body that may end a plan rejects it, instead of passing it on with its disagreement.
    other_labels: dict[DecisionOutcome, str] = {
        outcome: label for outcome, label in labels.items() if outcome != DecisionOutcome.DISAGREE
    }
    return {**other_labels, DecisionOutcome.REJECT: "ไม่เห็นชอบ"}


def store_decisions(context: HandlerContext) -> Mapping[str, object]:
    """Store the decisions of a confirmed letter, and return the message that an online review would send.

    Raises:
        LetterRequired: The preceding task was neither completed from a letter nor skipped by two administrators.
    """
    session = context.session
    letter = mapping(context.variables.get("letter"))
    document = get_document(session, text(context.variables, "plan_key"))
    actor = ensure_decided_by(context, DecisionBody.CABINET, document)
    paper = paper_record_of_latest_step(session, document, RECORD_LETTER[1:])
    reported = rows(letter.get("decisions"))
    if paper is None:
        if letter.get("outcome") != DecisionOutcome.SKIPPED:
            raise LetterRequired
        reported = [{**letter, "body": body} for body in remaining_review_bodies(document)]
    cycle = session.get_one(Cycle, document.cycle_id)
    edition = get_edition(session, document, number(context.variables, "edition") or 0)
    review: dict[str, object] = {}
    for values in reported:
        body = DecisionBody(text(values, "body"))
        target = decisions.DecisionTarget(
            cycle=cycle, body=body, document=document, edition=edition, paper_record=paper
        )
        # "words" holds the outcomes' labels, and `context.after` is the user task that preceded this one.
        source = {
            "words": outcome_labels_for_body(session, document, body),
            "task_id": context.after.id if context.after else None,
        }
        decision = decisions.record_decision(session, target, {**values, **source}, actor=actor, now=context.now)
        if decision.outcome != DecisionOutcome.DEFER:
            document.review_stage = (
                _STAGE_AFTER_BODY[body] if decision.outcome in ADVANCING_OUTCOMES else ReviewStage.AWAITED
            )
        review = build_review_message(decision, final=document.review_stage == ReviewStage.FINAL)
    return {"review": {**review, "circular": paper.reference if paper and review["final"] else None}}


def _check_decision(
    uow: UnitOfWork, document: Document, decision: ReportedDecision, remaining_bodies: Sequence[DecisionBody]
) -> None:
    body = decision.body
    if body not in remaining_bodies or decision.outcome not in outcome_labels_for_body(uow.session, document, body):
        raise OutcomeNotPossible(field=f"{body}_outcome")
    region = uow.session.get_one(CycleUnit, (document.cycle_id, document.unit)).region
    position = group(body, region if body is DecisionBody.REGIONAL_SUBCOMMITTEE else NATION)
    recording.ensure_external(uow, position, field=f"{body}_outcome")
    try:
        decisions.ensure_complete(decision.outcome, {"comment": decision.reason, "observations": decision.observations})
    except (ReasonRequired, RemarkRequired) as error:
        error.facts["field"] = f"{body}_{'reason' if isinstance(error, ReasonRequired) else 'observations'}"
        raise


def _last_event_date(uow: UnitOfWork, document: Document) -> dt.date | None:
    """Return the date of the submission letter, or of the last national decision if that is later."""
    submitted_on = next((dated for _number, dated in submission_letters(uow, document)), None)
    conditions = (Decision.document_id == document.id, Decision.body.in_(NATIONAL_BODIES), IS_CURRENT_DECISION)
    decided_on = uow.session.scalar(select(func.max(Decision.meeting_date)).where(*conditions))
    return max(filter(None, (submitted_on, decided_on)), default=None)
