"""Starts an agreement's process, and gives each open commitment a follow-up task.

A commitment is a partner's promise of money or help, and `kept_on` is the day on which it was fulfilled. The tasks' due
dates drive the usual reminders.
"""

from __future__ import annotations

from typing import Final

from saanphaen import engine
from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.organization.assignees import PARTNER_COMMITMENT
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.safeguards.last_administrator import can_sign_in
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.participation.partnerships.errors import RecordMissing
from saanphaen.workflows.participation.partnerships.models import Commitment, Partnership
from saanphaen.workflows.participation.partnerships.process import AGREEMENT, SETTLE, announce_settlement
from saanphaen.workflows.participation.partnerships.states import State
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding, stop_instance
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

FOLLOW: Final = Action("commitment.follow", "follow_commitment")
TASK_OBSOLETE_REASON: Final = "ข้อตกลงความร่วมมือสิ้นสุดหรือมีการแก้ไข"
_STEP_REQUIRED_REASON: Final = Reason(
    Ground.MONEY,
    "Somebody must follow each promised contribution until it is delivered.",
    "ต้องมีผู้ติดตามการสนับสนุนแต่ละรายการจนกว่าจะส่งมอบครบ",
)
_FIXED_ROLE_REASON: Final = Reason(
    Ground.MONEY,
    "Only the office that the agreement names, and the planners, may record a delivery.",
    "เฉพาะหน่วยงานที่ระบุในข้อตกลงและเจ้าหน้าที่แผนเท่านั้นที่บันทึกการส่งมอบได้",
)


def start_partnership(uow: UnitOfWork, partnership: Partnership) -> None:
    """Start the process, which skips the committee for a signed agreement. It replaces one that is running."""
    unit = get_unit(uow.session, partnership.unit)
    previous_instance_id = partnership.instance_id
    variables = {
        "partnership": str(partnership.id),
        "sha256": partnership.sha256,
        "signed": partnership.state == State.ACTIVE,
        "is_closed": False,
        "committee_position": _position_or_planners(uow, unit.code, group(f"{unit.kind}_committee", unit.code)),
    }
    AGREEMENT.start(uow, partnership, unit.code, partnership.title, variables)
    stop_instance(uow, previous_instance_id, TASK_OBSOLETE_REASON)


def update_tasks(uow: UnitOfWork, partnership: Partnership) -> None:
    """Give each open commitment one task, and let the process continue when none is open."""
    for commitment in partnership.all_commitments:
        if commitment.kept_on:
            _complete_follow_up(uow, commitment)
        elif not commitment.is_open:
            COMMITMENT.stop(uow, commitment, TASK_OBSOLETE_REASON)
        else:
            _start_follow_up(uow, commitment)
    if not partnership.has_open_commitments:
        announce_settlement(uow, partnership)
    elif AGREEMENT.has_passed(uow, partnership, SETTLE):  # a correction has made something due again
        start_partnership(uow, partnership)
    uow.session.flush()


def _start_follow_up(uow: UnitOfWork, commitment: Commitment) -> None:
    """Start a commitment's process, or start it again if a delivery was withdrawn after its task."""
    if COMMITMENT.is_running(uow, commitment) and not COMMITMENT.has_passed(uow, commitment, FOLLOW):
        return
    COMMITMENT.stop(uow, commitment, TASK_OBSOLETE_REASON)
    unit = commitment.partnership.unit
    owner = commitment.owner
    position = _position_or_planners(uow, unit, group(OWNER_ROLES[owner.kind], owner.code) if owner else "")
    subject = f"{commitment.partner.name_th}: {commitment.description}"
    COMMITMENT.start(uow, commitment, unit, subject, {"position": position, "due": commitment.due_on.isoformat()})


def _complete_follow_up(uow: UnitOfWork, commitment: Commitment) -> None:
    """Complete the task of a commitment that is delivered, unless a step that the office added has returned it."""
    if commitment.kept_on and not COMMITMENT.has_completed(uow, commitment, FOLLOW):
        COMMITMENT.complete(uow, commitment, FOLLOW, for_anyone=True)


def _position_or_planners(uow: UnitOfWork, unit: str, position: str) -> str:
    """Return the position if one of its holders can sign in, or else the unit's planners."""
    holders = holders_of(uow.session, position, uow.now) if position else ()
    return position if can_sign_in(uow.session, [holder.actor.id for holder in holders]) else planner_of(unit)


def _require_delivery(_acting: ActorContext, commitment: Commitment, _event: engine.events.TaskCompleted) -> None:
    if not commitment.kept_on:
        raise RecordMissing


def _refuse_undo(_acting: ActorContext, _commitment: Commitment, _event: engine.events.TaskReopened) -> None:
    """Keep the task completed. Withdrawing the delivery opens a new one."""
    raise RecordMissing


COMMITMENT: Final[Binding[Commitment]] = Binding(
    single_task_contract(PARTNER_COMMITMENT, FOLLOW, _STEP_REQUIRED_REASON, FixedRole(FOLLOW, _FIXED_ROLE_REASON)),
    Commitment.instance_id,
    {FOLLOW: ActionEffects(completed=_require_delivery, undone=_refuse_undo)},
    after_task_change=_complete_follow_up,
)
