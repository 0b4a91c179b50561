"""Keeps the statements and the tasks of proposals in step with the facts.

Each unit has at most one task for the proposals that were returned to it, one for the disagreements that it can
settle, and one for changes that await a file. A province has another when the edition that it sent is outdated.
A task ends by itself when nothing is left. Completing it records why the rest stays.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from enum import StrEnum
from functools import partial
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Prepared, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.organization.assignees import PROPOSAL_FOLLOW_UP
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import Offer, ProposalTask
from saanphaen.workflows.plans.content.offers.errors import OfferChanged
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Requested, Side, basis_of
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.later_plans import find_later_plan, is_carried_into
from saanphaen.workflows.plans.content.offers.permissions import acting_side
from saanphaen.workflows.plans.content.offers.queries import OfferState, find_offer_holder
from saanphaen.workflows.plans.content.offers.record import (
    Proposal,
    get_proposal,
    holders_in_period,
    load_proposals,
    proposals_in_period,
)
from saanphaen.workflows.plans.content.offers.recording import (
    add_event,
    notify_of_changed_share,
    record_statement,
    update_revisions,
)
from saanphaen.workflows.plans.content.offers.relays import missing_relays
from saanphaen.workflows.plans.content.offers.statements import Statement
from saanphaen.workflows.plans.content.offers.texts import required_reason
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.offer_notifications import OfferNotices, notify_of_offers, position_of
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.editions.lifecycle import find_document, get_document, planner_group_of
from saanphaen.workflows.plans.models import Cycle, Document, Edition
from saanphaen.workflows.plans.states import FINAL_STATES, VOID_STATES, DocumentState
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding, stop_instance
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract


class TaskKind(StrEnum):
    """What a task lists."""

    RETURNED = "returned"
    DISAGREEMENT = "disagreement"
    UNSENT = "unsent"
    UNSENT_EDITION = "unsent_edition"


OFFERS_TO_SEND: Final = Hook[Callable[[Session, Document, dt.datetime], set[int]]]("offers to send")
"""Returns the IDs of the offers about which a plan owes another installation a file."""
EDITION_TO_SEND: Final = Hook[Callable[[Session, Document, dt.datetime], Edition | None]]("edition to send")
"""Returns the edition that should replace the one that a province has sent to another installation."""
SETTLE: Final = Action("proposal.settle", "settle_proposals")
TIME_TO_SETTLE: Final = dt.timedelta(days=14)
_BATCH_SIZE: Final = 5
_LATER_PLAN: Final = "later_plan"  # the kind of a row that only watches the state of a later cycle's plan
_ABANDONED_STATES: Final = frozenset({DocumentState.REJECTED, *VOID_STATES})
_UNSENT_KINDS: Final = frozenset({TaskKind.UNSENT, TaskKind.UNSENT_EDITION})
_SUBJECTS: Final[Mapping[str, str]] = {
    TaskKind.RETURNED: "ข้อเสนอโครงการที่ส่งกลับให้แก้ไข",
    TaskKind.DISAGREEMENT: "ข้อเสนอโครงการที่สองฝ่ายยังไม่ตรงกัน",
    TaskKind.UNSENT: "ส่งไฟล์แจ้งการเปลี่ยนแปลงข้อเสนอโครงการ",
    TaskKind.UNSENT_EDITION: "ส่งไฟล์แผนฉบับใหม่ให้กลุ่มจังหวัด",
}
_NO_EDITION_REASON: Final = "ไม่มีแผนฉบับใหม่ที่ต้องส่งแล้ว"
_SETTLED_REASON: Final = "ไม่มีข้อเสนอโครงการที่ต้องดำเนินการแล้ว"
_NEW_DATE_REASON: Final = "มีงานใหม่แทน เนื่องจากวันครบกำหนดเปลี่ยนไป"
_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step lists the returned proposals or the disagreements, and records why any of them stay as they are.",
    "ขั้นตอนนี้แสดงข้อเสนอที่ส่งกลับหรือยังไม่ตรงกัน และบันทึกเหตุผลที่คงไว้ตามเดิม",
)
_ROLE_REASON: Final = Reason(
    Ground.PRIVACY,
    "Only the sender and the receiver of a proposal may read it and state their positions.",
    "เฉพาะผู้เสนอและผู้รับข้อเสนอเท่านั้นที่อ่านข้อเสนอและแจ้งความประสงค์ของตนได้",
)


def reconcile(uow: UnitOfWork, holder: Document) -> None:
    """Record what the plans of this installation now request, update the revisions, and start or end tasks."""
    lock_holder(uow.session, holder)
    before = load_proposals(uow.session, holder)
    proposals, plans = restate(uow, holder, before)
    notices = OfferNotices(uow.session, uow.now)
    for earlier, proposal in zip(before, proposals, strict=True):
        if Side.RECEIVER in earlier.statements and (province := plans.get(proposal.plan_key_of(Side.SENDER))):
            notify_of_changed_share(uow, earlier, proposal, province, notices)
    notices.send()
    for proposal in proposals:
        update_revisions(proposal)
    proposals = _with_new_relays(uow, holder, proposals)
    _update_tasks(uow, holder, proposals, plans)
    for key in sorted(_partner_keys(holder, proposals) & plans.keys()):
        _relay_to_province(uow, holder, plans[key], proposals)
    uow.session.flush()


def restate(
    uow: UnitOfWork, holder: Document, proposals: Sequence[Proposal]
) -> tuple[list[Proposal], dict[str, Document]]:
    """Store the statements of the plans in this installation. Return the records with them, and those plans by key."""
    keys = sorted(_partner_keys(holder, proposals))
    plans = {key: plan for key in keys if (plan := find_document(uow.session, key))} | {holder.plan_key: holder}
    stated = list(proposals)
    for plan in list(plans.values()) if proposals else ():
        later = find_later_plan(uow.session, plan) or plan
        plans[later.plan_key] = later
        requests = {source: PlanRequests.of(uow.session, source) for source in dict.fromkeys((plan, later))}
        for index, proposal in enumerate(stated):
            source = later if later is plan or is_carried_into(proposals[index], later) else plan
            stated[index] = _with_own_statement(uow, proposal, source, requests[source])
    return [
        _with_agreed_amount(uow, proposal) if proposal.plan_key_of(Side.SENDER) in plans else proposal
        for proposal in stated
    ], plans


def _partner_keys(holder: Document, proposals: Sequence[Proposal]) -> set[str]:
    return {proposal.plan_key_of(side) for proposal in proposals for side in Side} - {holder.plan_key}


def follow_changed_money(uow: UnitOfWork, plan: Document) -> None:
    """Reconcile what a plan receives, sends or carries on. Later cycles are locked first, and provinces within each."""
    holders = holders_in_period(uow.session, plan)
    for holder in sorted(holders, key=lambda document: (-document.cycle_id, document.unit != plan.unit)):
        reconcile(uow, holder)


@once_per_reading
def proposals_once_signed(session: Session, plan: Document) -> list[tuple[Proposal, Side]]:
    """Return a plan's proposals as signing its last sealed edition leaves them, whatever a newer draft says."""
    if not (proposals := list(proposals_in_period(session, plan))):
        return []
    try:
        requests = PlanRequests.of_sealed(session, plan)
    except SealBroken:
        return proposals
    return [
        (proposal.with_statement(side, _statement_of(proposal, side, plan, requests)), side)
        if proposal.holder.cycle_id == plan.cycle_id
        else (proposal, side)
        for proposal, side in proposals
    ]


def is_settled_in_draft(session: Session, proposal: Proposal, side: Side) -> bool:
    """Return whether a signed plan's next edition has none of a proposal's disagreements, while it can still come."""
    plan = find_document(session, proposal.plan_key_of(side))
    if plan is None or not is_signed(plan) or plan.state in FINAL_STATES:
        return False
    draft = PlanRequests(get_working_content(session, plan))
    return not proposal.with_statement(side, draft.statement(proposal, side)).disagreements


def settling_sides(session: Session, proposal: Proposal) -> list[Side]:
    """Return the sides that are to settle a proposal. A plan that was cancelled or rejected leaves it to the other."""
    sides = proposal.settlers
    plans = (find_document(session, proposal.plan_key_of(side)) for side in sides)
    is_abandoned = bool(sides) and all(plan and plan.state in _ABANDONED_STATES for plan in plans)
    return list(Side) if is_abandoned else sides


def acknowledge(uow: UnitOfWork, plan_key: str, offer_id: int, reason: str, *, basis: str = "") -> None:
    """Record why the actor's side leaves a proposal's disagreements as they are. The plan may have ended.

    Raises:
        PlanNotFound: The plan or the actor's office has no such proposal.
        NotAuthorized: The actor speaks for neither side.
        OfferChanged: Nothing is open, or the facts differ from the `basis` that was shown.
        ReasonRequired: The reason is empty.
    """
    plan = get_document(uow.session, plan_key)
    proposal = get_locked_proposal(uow.session, plan, offer_id)
    side = acting_side(uow, plan, proposal, uow.actor)
    if not proposal.open_disagreements(side) or basis not in ("", proposal.basis):
        raise OfferChanged(state=proposal.state)
    _add_acknowledgements(uow, proposal, side, required_reason(reason))
    reconcile(uow, proposal.holder)


def get_locked_proposal(session: Session, plan: Document, offer_id: int) -> Proposal:
    """Return a proposal as `get_proposal` does, after making the other side wait."""
    proposal = get_proposal(session, plan, offer_id)
    lock_holder(session, proposal.holder)
    for revision in proposal.revisions:
        session.expire(revision.row)
    return get_proposal(session, plan, offer_id)


def proposals_of_task(session: Session, task: ProposalTask, now: dt.datetime) -> list[tuple[Proposal, Side]]:
    """Return what a task lists, each proposal with the side of the task's unit."""
    holder = session.get_one(Document, task.document_id)
    conditions = () if task.unit == holder.unit else (Offer.province == task.unit,)
    return _open_work(session, holder, load_proposals(session, holder, *conditions), now).get(
        (task.unit, task.kind), []
    )


def watch_editions(session: Session, province: Document) -> None:
    """Make the scheduled job look for a newer edition to send whenever the plan's state changes."""
    key = {"document_id": province.id, "unit": province.unit, "kind": TaskKind.UNSENT_EDITION}
    if session.get(ProposalTask, key) is None:
        session.add(ProposalTask(**key, plan_key=province.plan_key, plan_state=province.state, run=""))


def drop_unsent_explanation(uow: UnitOfWork, plan: Document) -> None:
    """Let the task to send a file come back, although a planner has explained why an earlier one was not sent."""
    if task := uow.session.get(ProposalTask, (plan.id, plan.unit, TaskKind.UNSENT)):
        _keep_explanation(uow, task, is_outdated=lambda _at: True)


def lock_holder(session: Session, holder: Document) -> None:
    """Make other changes to a plan's proposals wait."""
    session.flush()
    session.refresh(holder, with_for_update=True)


def _statement_of(proposal: Proposal, side: Side, plan: Document, requests: PlanRequests) -> Statement:
    statement = requests.statement(proposal, side)
    without_money = replace(statement, requested=Requested.NOTHING, own={}, listed={})
    if statement.requested is not Requested.ABSENT:
        return without_money if plan.state in _ABANDONED_STATES else statement
    revision = proposal.revision_of(proposal.acceptance) if side is Side.RECEIVER and proposal.acceptance else None
    if requests.edition and plan is proposal.holder and revision and revision.state is not OfferState.GONE:
        return without_money  # It was accepted for the edition after the signed one.
    return statement


def _with_own_statement(uow: UnitOfWork, proposal: Proposal, plan: Document, requests: PlanRequests) -> Proposal:
    if plan.unit not in (proposal.sender, proposal.receiver):
        return proposal
    side = Side.SENDER if proposal.sender == plan.unit else Side.RECEIVER
    proposal = record_statement(uow, proposal, side, _statement_of(proposal, side, plan, requests))
    if side is Side.RECEIVER and proposal.state is OfferState.KEPT and proposal.current_answer is None:
        deferral = add_event(uow, proposal.current.row, side, ProposalAction.DEFER, reason=proposal.current.reason)
        return replace(proposal, events=[*proposal.events, deferral])
    return proposal


def _with_agreed_amount(uow: UnitOfWork, proposal: Proposal) -> Proposal:
    """Keep in a province's statement the amount that has replaced its offer, so that it outlasts the next change."""
    statement = proposal.statement_of(Side.SENDER)
    comparison = proposal.comparison
    if proposal.is_from_office or statement is None or not comparison.is_known:
        return proposal
    is_replaced = proposal.terms.basis and comparison.agreed and comparison.agreed != proposal.terms.offered
    agreed, basis = (comparison.agreed, proposal.terms.basis) if is_replaced else ({}, "")
    return record_statement(uow, proposal, Side.SENDER, replace(statement, agreed=agreed, basis=basis))


def _with_new_relays(uow: UnitOfWork, province: Document, proposals: list[Proposal]) -> list[Proposal]:
    has_followed = any(proposal.followed_uid for proposal in proposals)
    if not has_followed or (holder := find_offer_holder(uow.session, province, uow.now)) is None:
        return proposals
    offers = proposals if holder is province else load_proposals(uow.session, holder, Offer.province == province.unit)
    updated = {}
    for proposal, columns in missing_relays(proposals, offers):
        relay = add_event(uow, proposal.current.row, Side.RECEIVER, ProposalAction.RELAY, **columns)
        updated[proposal] = replace(proposal, events=[*proposal.events, relay])
        answer = updated[proposal].cluster_answer
        if answer and answer is not proposal.cluster_answer:
            notify_of_offers(uow.session, province, [proposal.current.row], now=uow.now, fate=answer, event=relay)
    return [updated.get(proposal, proposal) for proposal in proposals]


def _relay_to_province(uow: UnitOfWork, cluster: Document, province: Document, offers: Sequence[Proposal]) -> None:
    """Update a province's own proposals. Waiting for its lock could deadlock, so the scheduled job retries instead."""
    if not any(missing_relays(load_proposals(uow.session, province), offers)):
        return
    if uow.session.scalar(select(Document.id).filter_by(id=province.id).with_for_update(skip_locked=True)):
        reconcile(uow, province)
    else:
        uow.session.get_one(ProposalTask, (cluster.id, province.unit, TaskKind.DISAGREEMENT)).plan_state = ""


def _open_work(
    session: Session, holder: Document, proposals: Sequence[Proposal], now: dt.datetime
) -> dict[tuple[str, str], list[tuple[Proposal, Side]]]:
    """Group the proposals that need attention by unit and kind of task."""
    work: dict[tuple[str, str], list[tuple[Proposal, Side]]] = {}
    unsent = OFFERS_TO_SEND.get()(session, holder, now) if proposals else set()
    for proposal in proposals:
        if proposal.current.row.id in unsent:
            own_side = Side.SENDER if proposal.sender == holder.unit else Side.RECEIVER
            work.setdefault((holder.unit, TaskKind.UNSENT), []).append((proposal, own_side))
        if proposal.open_return and not (proposal.is_from_office and proposal.holder.state in FINAL_STATES):
            work.setdefault((proposal.sender, TaskKind.RETURNED), []).append((proposal, Side.SENDER))
        for side in settling_sides(session, proposal):
            # A cluster's task stays while its signed edition lacks the money, because a province may rely on it.
            if proposal.open_disagreements(side) and not (
                side is Side.SENDER and is_settled_in_draft(session, proposal, side)
            ):
                work.setdefault((proposal.unit_of(side), TaskKind.DISAGREEMENT), []).append((proposal, side))
    return work


def _update_tasks(
    uow: UnitOfWork, holder: Document, proposals: Sequence[Proposal], plans: Mapping[str, Document]
) -> None:
    stored = select(ProposalTask).filter_by(document_id=holder.id).execution_options(populate_existing=True)
    uow.session.flush()
    tasks = {(task.unit, task.kind): task for task in uow.session.scalars(stored)}
    work = _open_work(uow.session, holder, proposals, uow.now)
    plan_keys = {key: proposal.plan_key_of(side) for key, ((proposal, side), *_others) in work.items()}
    # Every plan gets a row even without a task, so that the scheduled job notices when its state changes.
    for plan in plans.values() if proposals else ():
        plan_keys[plan.unit, TaskKind.DISAGREEMENT if plan.cycle_id == holder.cycle_id else _LATER_PLAN] = plan.plan_key
    for (unit, kind), plan_key in plan_keys.items():
        if plan_key in plans and (unit, kind) not in tasks:
            tasks[unit, kind] = ProposalTask(document_id=holder.id, unit=unit, kind=kind, plan_key=plan_key, run="")
    for key, task in tasks.items():
        plan = plans.get(plan_keys.get(key, task.plan_key), holder)
        task.plan_key = plan.plan_key
        task.plan_state = plan.state
        uow.session.add(task)
        if task.kind == TaskKind.UNSENT_EDITION:
            _update_edition_task(uow, task, plan)
            continue
        listed = [] if plan.state in _ABANDONED_STATES else [proposal for proposal, _side in work.get(key, ())]
        _update_task(uow, task, plan, listed)


def _update_task(uow: UnitOfWork, task: ProposalTask, plan: Document, listed: Sequence[Proposal]) -> None:
    """Start or end one task. The planners get the returns of an office that has no account."""
    if task.kind == TaskKind.UNSENT and _keep_explanation(
        uow, task, is_outdated=lambda at: not listed or _has_acted_since(task, listed, at)
    ):
        return
    due = _due_date(task, listed, day_of(uow.now)) or proposed_due_day(uow.session, plan.unit, uow.now, TIME_TO_SETTLE)
    if task.run and (not listed or due != task.due):
        _stop_task(uow, task, _NEW_DATE_REASON if listed else _SETTLED_REASON)
    if listed and not task.run:
        _start_task(uow, task, plan, due)


def _update_edition_task(uow: UnitOfWork, task: ProposalTask, plan: Document) -> None:
    """Start or end the task to send a newer edition. A reason for not sending holds until another edition is sealed."""
    edition = None if plan.state in _ABANDONED_STATES else EDITION_TO_SEND.get()(uow.session, plan, uow.now)
    if _keep_explanation(uow, task, is_outdated=lambda at: edition is None or (edition.sealed_at or at) > at):
        return
    if task.run and not edition:
        _stop_task(uow, task, _NO_EDITION_REASON)
    if edition and not task.run:
        _start_task(uow, task, plan, proposed_due_day(uow.session, plan.unit, uow.now, TIME_TO_SETTLE))


def _keep_explanation(uow: UnitOfWork, task: ProposalTask, *, is_outdated: Callable[[dt.datetime], bool]) -> bool:
    """Return whether a reason for not sending still holds. If not, detach any ended case so that another can start.

    `is_outdated` receives the time at which the reason was given.
    """
    if not task.run:
        return False
    explanation = FOLLOW_UP_BINDING.completed_task(uow, task, SETTLE)
    if explanation and explanation.ended_at and not is_outdated(explanation.ended_at):
        return True
    if explanation or not FOLLOW_UP_BINDING.is_running(uow, task):
        task.run = ""
    return False


def _stop_task(uow: UnitOfWork, task: ProposalTask, reason: str) -> None:
    instance_id = task.run
    task.run = ""
    uow.session.flush()
    stop_instance(uow, instance_id, reason)


def _start_task(uow: UnitOfWork, task: ProposalTask, plan: Document, due: dt.date) -> None:
    position = position_of(uow.session, task.unit)
    if task.unit != plan.unit and not holders_of_any(uow.session, [position], uow.now):
        position = planner_group_of(plan)
    task.due = due
    year = uow.session.get_one(Cycle, plan.cycle_id).fiscal_year
    subject = f"{_SUBJECTS[task.kind]} แผน พ.ศ. {year}"
    variables = {"plan": plan.plan_key, "kind": str(task.kind), "position": position, "due": due.isoformat()}
    FOLLOW_UP_BINDING.start(uow, task, plan.unit, subject, variables, displayed_unit=task.unit)


def has_changed_since(proposal: Proposal, side: Side, moment: dt.datetime) -> bool:
    """Return whether a side has acted, or has changed what it requests, after a moment."""
    restated_at = proposal.statements[side].changed_at if side in proposal.statements else None
    return any(at and at > moment for at in (restated_at, *(event.at for event in proposal.events_of(side))))


def _has_acted_since(task: ProposalTask, listed: Sequence[Proposal], moment: dt.datetime) -> bool:
    sides = ((proposal, side) for proposal in listed for side in Side if proposal.unit_of(side) == task.unit)
    return any(has_changed_since(proposal, side, moment) for proposal, side in sides)


def _due_date(task: ProposalTask, listed: Sequence[Proposal], today: dt.date) -> dt.date | None:
    """Return the earliest date of the returns, or the task's own. After later changes, it needs a new date."""
    returns = [proposal.open_return for proposal in listed if task.kind == TaskKind.RETURNED]
    if dates := [event.due for event in returns if event and event.due]:
        return min(dates)
    changes = [event.at for proposal in listed for event in proposal.events if event.act != ProposalAction.ACKNOWLEDGE]
    changes += [
        stated.changed_at for proposal in listed for stated in proposal.statements.values() if stated.changed_at
    ]
    due = task.due
    if task.run and due and (today <= due or all(day_of(moment) <= due for moment in changes)):
        return due
    return None


def _add_acknowledgements(context: UnitOfWork | ActorContext, proposal: Proposal, side: Side, reason: str) -> None:
    for kind in proposal.open_disagreements(side):
        add_event(
            context,
            proposal.current.row,
            side,
            ProposalAction.ACKNOWLEDGE,
            reason=reason,
            target=kind,
            basis=proposal.basis,
        )


def _leave_unchanged(context: ActorContext, task: ProposalTask, event: engine.events.TaskCompleted) -> None:
    """Record a completed task's reason for everything that it still lists."""
    session = context.session
    holder = session.get_one(Document, task.document_id)
    lock_holder(session, holder)
    reason = required_reason(str(event.variables.get("reason") or ""))
    if task.kind in _UNSENT_KINDS:  # The completed task holds the explanation, until the unit's next change.
        return
    for proposal, side in proposals_of_task(session, task, context.now):
        if task.kind == TaskKind.DISAGREEMENT:
            _add_acknowledgements(context, proposal, side, reason)
            continue
        row = proposal.current.row
        row.turn += 1
        reply = add_event(context, row, side, ProposalAction.KEEP, reason=reason, basis=basis_of(proposal.answer))
        if proposal.receiver == holder.unit:
            notify_of_offers(session, holder, [row], now=context.now, event=reply)
    task.run = ""
    engine.before_commit(session, (reconcile, holder.id), partial(reconcile, holder=holder))


def _mark_for_restart(_context: ActorContext, task: ProposalTask, _event: engine.events.InstanceEnded) -> None:
    """Let the scheduled job replace a case that an administrator ended. An explanation of unsent changes stays."""
    if task.kind not in _UNSENT_KINDS:
        task.run = ""
    task.plan_state = ""


FOLLOW_UP_BINDING: Final[Binding[ProposalTask]] = Binding(
    single_task_contract(PROPOSAL_FOLLOW_UP, SETTLE, _STEP_REASON, FixedRole(SETTLE, _ROLE_REASON)),
    ProposalTask.run,
    {SETTLE: ActionEffects(completed=_leave_unchanged)},
    ended=_mark_for_restart,
)
_PLAN_HAS_MOVED: Final = (Document.plan_key == ProposalTask.plan_key, Document.state != ProposalTask.plan_state)


class ProposalsOfMovedPlans(ScheduledJob):
    """A scheduled job that reconciles proposals after a plan was signed, returned or ended."""

    next_due = Prepared(select(func.min(Document.opened_at).label("due")).where(*_PLAN_HAS_MOVED))

    def run(self, uow: UnitOfWork) -> int:
        """Reconcile a batch of plans, and return their number."""
        holder_ids = select(ProposalTask.document_id).where(*_PLAN_HAS_MOVED).correlate(None)
        query = select(Document).where(Document.id.in_(holder_ids)).order_by(Document.id).limit(_BATCH_SIZE)
        holders = uow.session.scalars(query.with_for_update(skip_locked=True)).all()
        for holder in holders:
            reconcile(uow, holder)
        return len(holders)
