"""Connects the process `committee-meeting` to the `Meeting` record.

`CONTRACT` names the actions (call, hold and sign) and the order that any edited diagram must keep. `MEETING` updates
the meeting's stage when the task of an action is opened, completed or withdrawn.

If an office has removed the signature step, submitted minutes are final at once.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased

from saanphaen import engine
from saanphaen.engine import InstanceState, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.core.errors import DomainError, ensure_possible
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.assignees import COMMITTEE_MEETING
from saanphaen.workflows.participation.committees.agenda import validate_text
from saanphaen.workflows.participation.committees.errors import WrongStage
from saanphaen.workflows.participation.committees.minutes_format import current_format
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, AgendaItem, Meeting, MeetingStage, digest
from saanphaen.workflows.participation.committees.permissions import lock_meeting, writable_meeting
from saanphaen.workflows.participation.committees.possible_actions import why_not_issue_notice, why_not_submit_minutes
from saanphaen.workflows.participation.committees.seats import refresh_holders
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, Contract, Ground, Reason, Required
from saanphaen.workflows.processes.final_steps import Dependent, built_on

CALL: Final = Action("meeting.call", "call_meeting")
HOLD: Final = Action("meeting.hold", "record_committee_meeting")
SIGN: Final = Action("meeting.sign", "sign_minutes", answers=("outcome", "comment"), outcomes=("sign", "return"))

_NOTICE: Final = Reason(
    Ground.LAW,
    "Members must get a written notice before the committee meets.",
    "ต้องมีหนังสือนัดประชุมถึงกรรมการก่อนการประชุม",
)
_MINUTES: Final = Reason(
    Ground.LAW,
    "A meeting must have written minutes, and this step records its attendance and resolutions.",
    "การประชุมต้องมีรายงานเป็นหนังสือ และขั้นตอนนี้ใช้บันทึกผู้มาประชุมและมติ",
)
CONTRACT: Final = Contract(
    COMMITTEE_MEETING,
    (CALL, HOLD, SIGN),
    (Required(CALL, _NOTICE, before=(HOLD,)), Required(HOLD, _MINUTES, before=(SIGN,), to_finish=True)),
)


def lock_meeting_at_step(uow: UnitOfWork, meeting_id: int, action: Action) -> Meeting:
    """Lock and return a meeting that the actor may edit, and whose process waits at an action's step."""
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    if MEETING.open_task(uow, meeting, action) is None:
        raise WrongStage
    return meeting


def why_not_complete(meeting: Meeting, action: Action | None, today: dt.date) -> DomainError | None:
    """Return why the task of one of the meeting's actions cannot be completed yet, or None if it can.

    It does not check permission.
    """
    if action is CALL:
        return why_not_issue_notice(meeting, today)
    return why_not_submit_minutes(meeting) if action is HOLD else None


def _prepare(_acting: ActorContext, meeting: Meeting, _event: engine.events.TaskEvent) -> None:
    _reopen(meeting, MeetingStage.DRAFT)


def _issue_notice(acting: ActorContext, meeting: Meeting, _event: engine.events.TaskCompleted) -> None:
    today = day_of(acting.now)
    ensure_possible(why_not_issue_notice(meeting, today))
    meeting.stage = MeetingStage.CALLED
    meeting.called_on = today
    refresh_holders(acting.session, meeting)


def _withdraw_notice(_acting: ActorContext, meeting: Meeting, _event: engine.events.TaskReopened) -> None:
    """Undo the notice, unless the meeting has begun or has been postponed since."""
    if meeting.chair or meeting.postponed_from:
        raise built_on(Dependent.RECORD)
    meeting.called_on = None
    for item in meeting.items:
        item.revised = False


def _convene(_acting: ActorContext, meeting: Meeting, _event: engine.events.TaskEvent) -> None:
    _reopen(meeting, MeetingStage.CALLED)


def _submit_minutes(acting: ActorContext, meeting: Meeting, _event: engine.events.TaskCompleted) -> None:
    ensure_possible(why_not_submit_minutes(meeting))
    meeting.stage = MeetingStage.SIGNING
    meeting.recorded_by = acting.actor.id


def _withdraw_minutes(acting: ActorContext, meeting: Meeting, _event: engine.events.TaskReopened) -> None:
    """Undo the submission, unless a later meeting has taken up an item that this one left undecided."""
    undecided = aliased(AgendaItem)
    later_items = (
        select(AgendaItem.id)
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .join(undecided, (undecided.source == AgendaItem.source) & (undecided.id < AgendaItem.id))
        .where(undecided.meeting_id == meeting.id, undecided.outcome == "", Meeting.stage != MeetingStage.CANCELLED)
    )
    if acting.session.scalar(later_items.limit(1)) is not None:
        raise built_on(Dependent.RECORD)
    meeting.recorded_by = ""


def _await_signature(_acting: ActorContext, meeting: Meeting, _event: engine.events.TaskEvent) -> None:
    _reopen(meeting, MeetingStage.SIGNING)


def _sign(acting: ActorContext, meeting: Meeting, event: engine.events.TaskCompleted) -> None:
    if text(event.variables, "outcome") != "sign":
        meeting.correction = validate_text(text(event.variables, "comment"), "comment", required=True)
        return
    ensure_possible(why_not_submit_minutes(meeting))
    meeting.stage = MeetingStage.SIGNED
    meeting.signed_by = acting.actor.id
    meeting.signed_at = acting.now
    _finalise_minutes(acting, meeting, "minutes_signed")


def _undo_custom_step(_acting: ActorContext, meeting: Meeting, _event: engine.events.TaskReopened) -> None:
    """Refuse to reopen a cancelled meeting, because its items may be on another agenda by now."""
    if meeting.stage == MeetingStage.CANCELLED:
        raise WrongStage


def _end(acting: ActorContext, meeting: Meeting, event: engine.events.InstanceEnded) -> None:
    """Finalise the minutes of a held meeting whose diagram needs no signature, or cancel the meeting."""
    if meeting.stage == MeetingStage.SIGNED:
        return
    if meeting.stage == MeetingStage.SIGNING and meeting.chair and event.state == InstanceState.COMPLETED:
        meeting.stage = MeetingStage.CONCLUDED
        _finalise_minutes(acting, meeting, "minutes_concluded")
    else:
        meeting.stage = MeetingStage.CANCELLED
        meeting.reason = event.reason or ""


def _missing_action(_session: Session, meeting: Meeting, action: Action) -> Action | None:
    """Return the action that must come first. Minutes cannot be signed before attendance is recorded."""
    return HOLD if action is SIGN and not meeting.chair else None


def _reopen(meeting: Meeting, stage: MeetingStage) -> None:
    """Move the meeting to a stage before the final minutes, and clear any signature."""
    meeting.stage = stage
    meeting.signed_by = ""
    meeting.signed_at = None
    meeting.sha256 = ""


def _finalise_minutes(acting: ActorContext, meeting: Meeting, entry_kind: str) -> None:
    """Store the format and hash of the final minutes, and write the hash to the audit log."""
    meeting.correction = ""
    items = [(meeting.item_hash(item), item.result) for item in meeting.items]
    meeting.minutes_format = dump_payload(current_format(acting.session, meeting))
    meeting.sha256 = digest(meeting.agenda_mark, meeting.attendance_hash, meeting.ends, items)
    engine.attest(acting.session, entry_kind, {"sha256": meeting.sha256}, by=acting.actor)


MEETING: Final[Binding[Meeting]] = Binding(
    CONTRACT,
    Meeting.instance_id,
    {
        CALL: ActionEffects(opened=_prepare, completed=_issue_notice, undone=_withdraw_notice),
        HOLD: ActionEffects(opened=_convene, completed=_submit_minutes, undone=_withdraw_minutes),
        SIGN: ActionEffects(opened=_await_signature, completed=_sign),
        # None stands for any step that an administrator added to the diagram.
        None: ActionEffects(undone=_undo_custom_step),
    },
    lock=lambda acting, meeting: lock_meeting(acting.session, meeting),
    ended=_end,
    missing_prerequisite=_missing_action,
)
