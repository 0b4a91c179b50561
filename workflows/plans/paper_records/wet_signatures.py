"""Records wet signatures: a governor or cluster head signs on paper, and the committee's secretary enters the scan.

For an invitation, the last writing step is planning the meeting, so merely submitting a colleague's draft does not make
the signer an author.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import Actor, NotAuthorized, Task
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.authority import OwnWork
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import holders_of, may_act_in
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.editions.lifecycle import signer_of
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.handover.shown_content import ensure_shown_editions_unchanged, parse_shown_editions
from saanphaen.workflows.plans.models import Document, PaperRecordKind, WetSignatureConsent
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.errors import PlanMovedOn, SignerIsAuthor, WetSignaturesOff
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD
from saanphaen.workflows.plans.paper_records.task_letters import TaskLetter
from saanphaen.workflows.plans.schedule.reference_dates import PlanDay, TaskMilestones
from saanphaen.workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

SIGNATURE_STEPS: Final = SIGNING_STEP_IDS | {SIGN_INVITATION_STEP}
_DATES_BEFORE_SIGNATURE: Final = (PlanDay.COMMITTEE, PlanDay.REGIONAL, PlanDay.NATIONAL, PlanDay.CABINET)


@dataclass(frozen=True)
class RecordSignature(TaskLetter):
    """Record what the signer signed or returned by hand, on exactly the edition that the secretary saw.

    The signer is the person who allowed wet signatures, and must not be an author of the plan. The secretary signs
    nothing, and so may be one.
    """

    kind = "wet_signature"

    outcome: str | None
    shown: str  # the edition and its hash, as `serialise_shown_editions` gives them

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        task, document = recording.lock_open_task(uow, self.task_id)
        if not is_signature(task, document):
            raise PlanMovedOn
        recording.ensure_position(uow, secretary_of(document))
        if refusal := wet_signature_refusal(uow, task, document):
            raise refusal
        days = TaskMilestones(uow.session, task, today=day_of(uow.now))
        earliest = max(filter(None, map(days.of, _DATES_BEFORE_SIGNATURE)), default=None)
        decision = EventDay(earliest, N_("the date of the latest decision"))
        ensure_recorded_date(self.letter.dated, day_of(uow.now), decision, field=LETTER_DATE_FIELD)
        if self.outcome != DecisionOutcome.RETURN:  # a returned letter never got a number
            recording.ensure_new_letter(
                uow, document, self.letter, kind=PaperRecordKind.WET_SIGNATURE, sender=document.unit
            )
        ensure_shown_editions_unchanged(
            uow.session, task, parse_shown_editions(self.shown), capacity=uow.actor.capacity
        )
        return recording.task_approval_target(task, document)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        task = uow.tasks.get(self.task_id)
        paper = recording.store_letter(
            uow, request, task, self.letter, kind=PaperRecordKind.WET_SIGNATURE, sender=request.unit
        )
        comment = text(self.answers, "comment") or None
        recording.complete(uow, task, paper, self.variables, outcome=self.outcome, comment=comment)


def is_signature(task: Task, document: Document) -> bool:
    """Return whether a task asks the head of the plan's unit to sign a letter."""
    return task.element_id in SIGNATURE_STEPS and _signer_position(document) in task.candidate_groups


def secretary_of(document: Document) -> str:
    """Return the position that records wet signatures for a plan."""
    return group(
        DecisionBody.PROVINCE_COMMITTEE if document.level == PlanLevel.PROVINCE else DecisionBody.CLUSTER_COMMITTEE,
        document.unit,
    )


def wet_signatures_allowed(session: Session, document: Document, at: dt.datetime) -> bool:
    """Return whether the current signer allows wet signatures. Consent does not pass to a successor."""
    return _consenting_signer(session, document, at) is not None


def wet_signature_refusal(read: UnitOfWork, task: Task, document: Document) -> DomainError | None:
    """Return why a signing task cannot be signed on paper, or None if it can."""
    signer = _consenting_signer(read.session, document, read.now)
    if signer is None:
        return WetSignaturesOff()
    if isinstance(read.tasks.refusal("claim", task, Actor(signer)), OwnWork):
        return SignerIsAuthor()
    return None


def may_set_wet_signature_consent(read: UnitOfWork, document: Document, actor: Actor, *, allowed: bool) -> bool:
    """Return whether a user may allow or forbid wet signatures. The signer's substitute may only forbid them."""
    if allowed:
        return actor.id in _signers_in_office(read.session, document, read.now)
    return may_act_in(read.session, actor.id, [_signer_position(document)], read.now)


def set_wet_signature_consent(uow: UnitOfWork, document: Document, *, allowed: bool) -> bool:
    """Allow or forbid wet signatures on all plans of a unit.

    Return whether anything changed.

    Raises:
        NotAuthorized: The actor is not the signer.
    """
    if not may_set_wet_signature_consent(uow, document, uow.actor, allowed=allowed):
        raise NotAuthorized(act="allow_wet_signatures")
    is_changed = allowed != wet_signatures_allowed(uow.session, document, uow.now)
    if is_changed:
        consent = WetSignatureConsent(
            position=_signer_position(document), person_id=uow.actor.id, allowed=allowed, at=uow.now
        )
        uow.session.add(consent)
        uow.session.flush()
    return is_changed


def _consenting_signer(session: Session, document: Document, at: dt.datetime) -> str | None:
    """Return the person who has allowed wet signatures, if they are still in office."""
    consents = select(WetSignatureConsent).where(WetSignatureConsent.position == _signer_position(document))
    last = session.scalar(consents.order_by(WetSignatureConsent.id.desc()).limit(1))
    if last is None or not last.allowed:
        return None
    return last.person_id if last.person_id in _signers_in_office(session, document, at) else None


def _signer_position(document: Document) -> str:
    return group(signer_of(document), document.unit)


def _signers_in_office(session: Session, document: Document, at: dt.datetime) -> list[str]:
    """Return the holder of the signing position or, while it is vacant, those who act in it."""
    holders = holders_of(session, _signer_position(document), at)
    # A holder with an acting order is a substitute.
    return [holder.person for holder in holders if holder.order is None] or [holder.person for holder in holders]
