"""Records and reads the ministries' answers to a submitted plan's requests.

An annual action plan can ask a ministry to pay for a project. The ministry answers in an official letter, which a
planner records here. Amounts are in satang (1/100 baht).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.budget.action_plans.ministries.errors import EntryMissing, InvalidFunding
from saanphaen.workflows.budget.action_plans.ministries.models import MinistryAnswer
from saanphaen.workflows.budget.action_plans.screening.submission import get_submission
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.money import MAX_SATANG
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.plans.content.annual.ranked_list import RankedProject, ranked_list
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.paper_records.recording import ensure_position

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

ACCEPTED: Final = "accepted"
DECLINED: Final = "declined"
ANSWERS: Final = (ACCEPTED, "considering", DECLINED)
_MAX_YEARS_AHEAD: Final = 10
_MAX_HISTORY_ROWS: Final = 50


@dataclass(frozen=True, kw_only=True)
class RecordAnswer(Command):
    """Record a ministry's letter of answer.

    A later answer corrects an earlier one, so the command needs no two-person approval.
    """

    kind = "ministry_answer"
    needs_second = False

    document_id: int
    # The project's uid.
    project: str
    # One of `ANSWERS`.
    answer: str
    # The number of the ministry's letter.
    letter: str
    dated: dt.date
    fiscal_year: int | None = None  # Only for an accepted request. Defaults to the plan's year.
    satang: int | None = None  # Only for an accepted request. Defaults to the requested amount.
    reason: str = ""
    scan: Attachment | None = None

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [self.scan] if self.scan else []

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        document = uow.session.get_one(Document, self.document_id)
        ensure_position(uow, planner_group_of(document))
        request = submitted_request(uow.session, document, self.project)
        required_fields = {
            "answer": self.answer in ANSWERS,
            "letter": self.letter,
            "reason": self.reason or self.answer != DECLINED,
        }
        if missing := next((name for name, value in required_fields.items() if not value), None):
            raise EntryMissing(field=missing)
        ensure_recorded_date(self.dated, day_of(uow.now), field="dated")
        year = uow.session.get_one(Cycle, document.cycle_id).fiscal_year
        limits = (("amount", self.satang, 1, MAX_SATANG), ("year", self.fiscal_year, year, year + _MAX_YEARS_AHEAD))
        for name, value, minimum, maximum in limits:
            if value is not None and not (self.answer == ACCEPTED and minimum <= value <= maximum):
                raise InvalidFunding(field=name)
        return ApprovalTarget(document.unit, f"ministry:{document.id}:{self.project}", request.item.body.name)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        session = uow.session
        document = uow.session.get_one(Document, self.document_id)
        answer = MinistryAnswer(
            document_id=document.id,
            request_id=request.id,
            project=self.project,
            answer=self.answer,
            reason=self.reason,
            letter=self.letter,
            dated=self.dated,
        )
        if self.answer == ACCEPTED:
            answer.fiscal_year = self.fiscal_year or session.get_one(Cycle, document.cycle_id).fiscal_year
            answer.satang = self.satang or submitted_request(session, document, self.project).satang
        session.add(answer)
        session.flush()


def submitted_request(session: Session, document: Document, uid: str) -> RankedProject:
    """Return a request to a ministry from the submitted edition."""
    for row in ranked_list(get_submission(session, document).content, ministries=True).rows:
        if row.uid == uid:
            return row
    raise PlanNotFound("Expected a submitted request to a ministry.")


def latest_answers(session: Session, document: Document) -> dict[str, MinistryAnswer]:
    """Return the latest answer to each of the plan's requests, by project uid."""
    latest_ids = select(func.max(MinistryAnswer.id)).filter_by(document_id=document.id).group_by(MinistryAnswer.project)
    return {
        answer.project: answer
        for answer in session.scalars(select(MinistryAnswer).where(MinistryAnswer.id.in_(latest_ids)))
    }


def answer_history(session: Session, document: Document, uid: str) -> Sequence[MinistryAnswer]:
    """Return the answers to one request, newest first."""
    query = select(MinistryAnswer).filter_by(document_id=document.id, project=uid)
    return session.scalars(query.order_by(MinistryAnswer.id.desc()).limit(_MAX_HISTORY_ROWS)).all()


def answers_for_project(session: Session, unit: str, uid: str) -> Sequence[MinistryAnswer]:
    """Return the latest answer in each action plan that took a project from the unit's development plan."""
    latest_ids = (
        select(func.max(MinistryAnswer.id))
        .join(Document, Document.id == MinistryAnswer.document_id)
        .where(Document.unit == unit, MinistryAnswer.project == uid)
        .group_by(MinistryAnswer.document_id)
        .correlate(None)
    )
    return session.scalars(
        select(MinistryAnswer).where(MinistryAnswer.id.in_(latest_ids)).order_by(MinistryAnswer.id)
    ).all()
