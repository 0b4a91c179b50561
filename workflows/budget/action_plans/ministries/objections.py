"""The commands with which agencies report their annual plans and the governor objects to one.

Each objection starts a process with one task, in which the agency replies. A position is a role at a unit, written as
`role@unit`. A command that sets `needs_second` takes effect only after a second person approves it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen import engine
from saanphaen.workflows.budget.action_plans.ministries.errors import EntryMissing, ObjectionOpen
from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan, Objection
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_not_before, ensure_recorded_date
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, RequestState
from saanphaen.workflows.organization.approvals.queries import waiting_request_about, waiting_request_ids
from saanphaen.workflows.organization.approvals.requests import AlreadyRequested, expire
from saanphaen.workflows.organization.assignees import AGENCY_OBJECTION
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import UnitKind, group
from saanphaen.workflows.organization.units import cluster_members_at, get_unit
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of, signer_of
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.errors import PlanMovedOn
from saanphaen.workflows.plans.paper_records.recording import ensure_position
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract
from saanphaen.workflows.processes.final_steps import Dependent, built_on

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_OBJECTION_DATE: Final = N_("the date of the objection")
REPLY: Final = Action("objection.reply", "answer_objection", outcomes=("adjusted", "explained"))
_REPLY_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "The agency replies to the governor's objection at this step.",
    "หน่วยงานตอบข้อทักท้วงของผู้ว่าราชการจังหวัดที่ขั้นตอนนี้",
)
_AGENCY_ROLE_REASON: Final = Reason(
    Ground.SEPARATION,
    "The reply must come from the agency, not from those who raised the objection.",
    "คำตอบต้องมาจากหน่วยงานที่ถูกทักท้วง ไม่ใช่จากผู้ทักท้วง",
)
WITHDRAWN: Final = "withdrawn"
# The title of the process instance: "Objection to an annual plan".
SUBJECT: Final = "ข้อทักท้วงแผนประจำปี"


def governor_of(document: Document) -> str:
    """Return the position that objects: the governor, or the head of a cluster."""
    return group(signer_of(document), document.unit)


def selectable_agencies(read: UnitOfWork, document: Document, positions: Collection[str]) -> list[Unit]:
    """Return the agencies whose plans these positions may add. An agency adds only its own."""
    provinces = [document.unit, *cluster_members_at(read.session, document.unit, read.now)]
    query = select(Unit).where(Unit.kind == UnitKind.AGENCY, Unit.parent.in_(provinces), Unit.closed_at.is_(None))
    may_add_any = planner_group_of(document) in positions or governor_of(document) in positions
    offices = (
        office for office in read.session.scalars(query) if may_add_any or group("agency", office.code) in positions
    )
    return sorted(offices, key=lambda office: office.name_order)


@dataclass(frozen=True, kw_only=True)
class _CommandWithFile(Command):
    needs_second = False

    file: Attachment | None = None

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [self.file] if self.file else []


@dataclass(frozen=True, kw_only=True)
class AddAgencyPlan(_CommandWithFile):
    """Add an agency's annual plan as a file, a reference or both."""

    kind = "agency_plan"

    document_id: int
    office: str
    reference: str = ""

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        document = uow.session.get_one(Document, self.document_id)
        # The actor's capacity begins with the position in which they are working.
        actor_position = uow.actor.capacity.partition("#")[0]
        position = (
            actor_position
            if actor_position in (governor_of(document), group("agency", self.office))
            else planner_group_of(document)
        )
        ensure_position(uow, position)
        if self.office not in {office.code for office in selectable_agencies(uow, document, [position])}:
            raise EntryMissing(field="office")
        if not (self.reference or self.file):
            raise EntryMissing(field="reference")
        return ApprovalTarget(document.unit, f"agency-plan:{self.office}", get_unit(uow.session, self.office).name_th)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        reference = self.reference or self.attachments()[0].name
        uow.session.add(
            AgencyPlan(document_id=self.document_id, request_id=request.id, office=self.office, reference=reference)
        )
        uow.session.flush()


@dataclass(frozen=True, kw_only=True)
class RaiseObjection(_CommandWithFile):
    """Raise the governor's objection to an agency's plan.

    If the agency has no registered staff, the planners get the task of replying.
    """

    kind = "agency_objection"

    agency_plan_id: int
    reason: str
    due_on: dt.date
    # The number of the governor's letter, for an objection that was signed on paper.
    letter: str = ""
    dated: dt.date | None = None

    def authorize(self, uow: UnitOfWork, document: Document) -> None:
        """Check that the actor may make this objection."""
        ensure_position(uow, governor_of(document))

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        plan, document = plan_with_document(uow.session, self.agency_plan_id)
        self.authorize(uow, document)
        if open_objection(uow.session, plan):
            raise ObjectionOpen
        earlier = _latest_objection(uow.session, plan.id)
        if earlier and (withdrawal := waiting_request_about(uow.session, _reply_subject(earlier))):
            raise AlreadyRequested(request_id=withdrawal.id)
        if not self.reason.strip():
            raise EntryMissing(field="reason")
        dated = self.dated or day_of(uow.now)
        ensure_recorded_date(dated, day_of(uow.now), field="dated")
        ensure_not_before(self.due_on, EventDay(dated, _OBJECTION_DATE), field="due_on")
        return ApprovalTarget(document.unit, _objection_subject(plan.id), get_unit(uow.session, plan.office).name_th)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        plan, document = plan_with_document(uow.session, self.agency_plan_id)
        agency = group("agency", plan.office)
        position = agency if filter_filled_positions(uow.session, [agency], uow.now) else planner_group_of(document)
        objection = Objection(
            agency_plan_id=plan.id,
            request_id=request.id,
            reason=self.reason,
            letter=self.letter,
            dated=self.dated or day_of(uow.now),
            due_on=self.due_on,
            outcome="",
            reply="",
        )
        variables = {"plan": document.plan_key, "position": position, "due": self.due_on.isoformat()}
        OBJECTION.start(uow, objection, document.unit, SUBJECT, variables)


@dataclass(frozen=True, kw_only=True)
class RecordObjection(RaiseObjection):
    """Record an objection that the governor has signed on paper. A second person compares it with the scan."""

    kind = "agency_objection_letter"
    needs_second = True

    @override
    def authorize(self, uow: UnitOfWork, document: Document) -> None:
        ensure_position(uow, planner_group_of(document))
        for name, value in (("letter", self.letter), ("dated", self.dated), ("file", self.file)):
            if not value:
                raise EntryMissing(field=name)


@dataclass(frozen=True, kw_only=True)
class RecordObjectionReply(_CommandWithFile):
    """Record the agency's reply from a letter, which ends the agency's task.

    A stored request of this kind can also have the outcome `withdrawn`, but a new one cannot.
    """

    kind = "agency_objection_reply"
    outcomes: ClassVar[Collection[str]] = REPLY.outcomes

    agency_plan_id: int
    outcome: str
    reply: str
    letter: str
    dated: dt.date

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        plan, document = plan_with_document(uow.session, self.agency_plan_id)
        ensure_position(uow, planner_group_of(document))
        for name, value in (("result", self.outcome in self.outcomes), ("reason", self.reply), ("letter", self.letter)):
            if not value:
                raise EntryMissing(field=name)
        objection = self._require_objection(uow)
        ensure_recorded_date(self.dated, day_of(uow.now), EventDay(objection.dated, _OBJECTION_DATE), field="dated")
        return ApprovalTarget(document.unit, _reply_subject(objection), get_unit(uow.session, plan.office).name_th)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        objection = self._require_objection(uow)
        if self.outcome == WITHDRAWN:
            OBJECTION.withdraw(uow, objection, self.letter)  # An office may have added steps after the reply.
            if objection.outcome in REPLY.outcomes:
                return  # The agency's reply stays, and `withdrawals_after_replies` finds this request.
        elif task := OBJECTION.open_task(uow, objection, REPLY):
            answers = {"outcome": self.outcome, "comment": self.reply}
            with uow.as_system():
                uow.tasks.complete(task.id, answers, outcome=self.outcome, comment=self.letter)
        else:
            raise PlanMovedOn
        objection.outcome = self.outcome
        objection.reply = self.reply
        objection.replied_on = self.dated
        objection.reply_request_id = request.id
        uow.session.flush()

    def _require_objection(self, uow: UnitOfWork) -> Objection:
        objection = open_objection(uow.session, uow.session.get_one(AgencyPlan, self.agency_plan_id))
        if objection is None:
            raise PlanMovedOn
        return objection


@dataclass(frozen=True, kw_only=True)
class RecordObjectionWithdrawal(RecordObjectionReply):
    """Record that the governor has withdrawn an objection on paper. A second person compares it with the scan.

    The agency can still reply while the request waits. Its reply and the withdrawal are then both on record.
    """

    kind = "agency_objection_withdrawal"
    needs_second = True
    outcomes = (WITHDRAWN,)

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        target = super().check(uow)
        if self.file is None:
            raise EntryMissing(field="file")
        return target

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        # `check` cannot tell an earlier withdrawal from this one, which is already approved when it runs again.
        objection = self._require_objection(uow)
        first = withdrawals_after_replies(uow.session, [objection]).get(objection.id)
        if first is not None and first.id != request.id:
            raise PlanMovedOn
        super().apply(uow, request)

    @override
    def _require_objection(self, uow: UnitOfWork) -> Objection:
        objection = _latest_objection(uow.session, self.agency_plan_id)
        if objection is None or objection.outcome == WITHDRAWN:
            raise PlanMovedOn
        return objection


OBJECTION_COMMANDS: Final = (
    AddAgencyPlan,
    RaiseObjection,
    RecordObjection,
    RecordObjectionReply,
    RecordObjectionWithdrawal,
)


def plan_with_document(session: Session, agency_plan_id: int) -> tuple[AgencyPlan, Document]:
    """Return an agency's plan, and the action plan under which it is listed."""
    plan = session.get_one(AgencyPlan, agency_plan_id)
    return plan, session.get_one(Document, plan.document_id)


def open_objection(session: Session, plan: AgencyPlan) -> Objection | None:
    """Return the objection that awaits a reply."""
    return session.scalar(select(Objection).filter_by(agency_plan_id=plan.id, outcome=""))


def _latest_objection(session: Session, agency_plan_id: int) -> Objection | None:
    query = select(Objection).filter_by(agency_plan_id=agency_plan_id)
    return session.scalar(query.order_by(Objection.id.desc()).limit(1))


def withdrawals_after_replies(session: Session, objections: Sequence[Objection]) -> dict[int, ApprovalRequest]:
    """Return, by objection id, the first withdrawal that was confirmed after the agency had replied."""
    ids = {_reply_subject(objection): objection.id for objection in objections if objection.outcome in REPLY.outcomes}
    if not ids:
        return {}
    query = select(ApprovalRequest).filter_by(kind=RecordObjectionWithdrawal.kind, state=RequestState.APPROVED)
    requests = session.scalars(query.where(ApprovalRequest.subject.in_(ids)).order_by(ApprovalRequest.id.desc()))
    return {ids[request.subject]: request for request in requests}


def letter_subjects(session: Session, agency_plan_ids: Collection[int]) -> dict[str, int]:
    """Map each subject under which an objection or its withdrawal can await confirmation to its agency plan."""
    objections = select(Objection).where(Objection.agency_plan_id.in_(agency_plan_ids))
    plans_by_subject = {_objection_subject(plan_id): plan_id for plan_id in agency_plan_ids}
    for objection in session.scalars(objections):
        plans_by_subject[_reply_subject(objection)] = objection.agency_plan_id
    return plans_by_subject


def waiting_letters(session: Session, agency_plan_ids: Collection[int]) -> dict[int, int]:
    """Return, by agency plan, the number of the request in which an objection or its withdrawal awaits confirmation."""
    plans_by_subject = letter_subjects(session, agency_plan_ids)
    waiting = waiting_request_ids(session, plans_by_subject.keys())
    return {plans_by_subject[subject]: number for subject, number in waiting.items()}


def _objection_subject(agency_plan_id: int) -> str:
    """Return the subject of the approval requests that object to an agency's plan."""
    return f"objection:{agency_plan_id}"


def _reply_subject(objection: Objection) -> str:
    """Return the subject of the approval requests that settle an objection."""
    return f"objection-reply:{objection.id}"


def _await_reply(_acting: ActorContext, objection: Objection, _event: engine.events.TaskEvent) -> None:
    """Clear any earlier reply when the reply task opens."""
    objection.outcome = ""
    objection.reply = ""
    objection.replied_on = None
    objection.reply_request_id = None


def _ensure_latest(acting: ActorContext, objection: Objection, _event: engine.events.TaskReopened) -> None:
    """Refuse to take a reply back after the governor has withdrawn the objection, or objected again."""
    later = select(Objection.id).filter_by(agency_plan_id=objection.agency_plan_id).where(Objection.id > objection.id)
    if acting.session.scalar(later.limit(1)) or withdrawals_after_replies(acting.session, [objection]):
        raise built_on(Dependent.RECORD)


def _record_reply(acting: ActorContext, objection: Objection, event: engine.events.TaskCompleted) -> None:
    """Copy the reply from the completed task, unless a reply on paper has been recorded."""
    waiting = waiting_request_about(acting.session, _reply_subject(objection))
    if waiting and waiting.kind != RecordObjectionWithdrawal.kind:
        expire(acting.session, waiting.subject, acting.now)
    if objection.reply_request_id is None:
        objection.outcome = event.outcome or "explained"
        objection.reply = text(event.variables, "comment")
        objection.replied_on = day_of(acting.now)


def has_objections(session: Session, plan_ids: Collection[int]) -> bool:
    """Return whether an objection was sent within one of these action plans."""
    objections = select(Objection.id).join(AgencyPlan).where(AgencyPlan.document_id.in_(plan_ids))
    return session.scalar(objections.limit(1)) is not None


def _withdraw_if_unanswered(acting: ActorContext, objection: Objection, _event: engine.events.InstanceEvent) -> None:
    if not objection.outcome:
        expire(acting.session, _reply_subject(objection), acting.now)
        objection.outcome = WITHDRAWN
        objection.replied_on = day_of(acting.now)


# Connects the process to the `Objection` row, so that the events of the reply task update the row.
OBJECTION: Final[Binding[Objection]] = Binding(
    single_task_contract(AGENCY_OBJECTION, REPLY, _REPLY_STEP_REASON, FixedRole(REPLY, _AGENCY_ROLE_REASON)),
    Objection.instance_id,
    {
        REPLY: ActionEffects(
            opened=_await_reply, completed=_record_reply, cancelled=_withdraw_if_unanswered, undone=_ensure_latest
        )
    },
    ended=_withdraw_if_unanswered,
    can_resume=True,
)
