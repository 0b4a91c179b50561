"""Connects the process `partnership` to the record of an agreement with partner organisations.

`CONTRACT` names the actions and the order that any edited diagram must keep. `AGREEMENT` updates the agreement's state
when a task is opened, completed or undone. An agreement is settled when its partners have delivered everything.
`RecordMissing` refuses a task whose data must be saved on the agreement's own page.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import InstanceState, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.form_values import day, text
from saanphaen.workflows.organization.assignees import PARTNERSHIP
from saanphaen.workflows.participation.partnerships.command_support import record_event
from saanphaen.workflows.participation.partnerships.errors import InvalidTerms, PartnershipChanged, RecordMissing
from saanphaen.workflows.participation.partnerships.models import Partnership, PartnershipEvent
from saanphaen.workflows.participation.partnerships.queries import day_text
from saanphaen.workflows.participation.partnerships.states import UNSIGNED_STATES, State
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, Contract, FixedRole, Ground, Reason, Required

DECIDE: Final = Action(
    "partnership.decide",
    "committee_decision",
    answers=("outcome", "document_date", "comment"),
    outcomes=("approve", "return", "reject"),
)
REVISE: Final = Action("partnership.revise", "revise_partnership")
SIGN: Final = Action("partnership.sign", "record_agreement")
SETTLE: Final = Action("partnership.settle", "settled")
CLOSE: Final = Action("partnership.close", "close_partnership", answers=("result",))

_SETTLED: Final = "partnership-settled"
_RESOLUTIONS: Final = {"approve": State.APPROVED, "return": State.RETURNED, "reject": State.REJECTED}
_CUSTOM_STEP_DECISIONS: Final = {"approve": "step_approved", "return": "step_returned", "reject": "step_rejected"}
_SIGNATURE: Final = Reason(
    Ground.MONEY,
    "The partners' commitments count in the totals only after the signed agreement is on record.",
    "การสนับสนุนของภาคีจะนับในยอดรวมได้เมื่อบันทึกข้อตกลงที่ลงนามแล้วเท่านั้น",
)
_DELIVERY: Final = Reason(
    Ground.MONEY,
    "An agreement stays open until its partners have delivered, or until the planners close it early.",
    "ข้อตกลงต้องเปิดอยู่จนกว่าภาคีจะส่งมอบครบ หรือเจ้าหน้าที่แผนปิดข้อตกลงก่อนกำหนด",
)
_TERMS: Final = Reason(
    Ground.MONEY,
    "Only the planning office may change an agreement's terms and amounts.",
    "เฉพาะหน่วยจัดทำแผนเท่านั้นที่แก้ไขเงื่อนไขและจำนวนเงินในข้อตกลงได้",
)
CONTRACT: Final = Contract(
    PARTNERSHIP,
    (DECIDE, REVISE, SIGN, SETTLE, CLOSE),
    (
        Required(SIGN, _SIGNATURE, before=(SETTLE,), when=({"signed": False},)),
        Required(SETTLE, _DELIVERY, before=(CLOSE,), to_finish=True),
        FixedRole(REVISE, _TERMS),
    ),
)


def announce_settlement(uow: UnitOfWork, partnership: Partnership) -> None:
    """Send the process the settlement message if no partner owes anything.

    If a task is open, no message is sent, because this function is called again when the task ends. It is not called
    after a timer, so in that case the message is stored until the process waits for it.
    """
    if partnership.has_open_commitments or not AGREEMENT.is_running(uow, partnership):
        return
    if AGREEMENT.waits_at(uow, partnership, SETTLE):
        time_to_live: dt.timedelta | None = dt.timedelta()
    elif (
        partnership.signed_on
        and not AGREEMENT.open_tasks(uow, partnership)
        and not AGREEMENT.has_passed(uow, partnership, SETTLE)
    ):
        time_to_live = None
    else:
        return
    message_id = f"{partnership.instance_id}-{partnership.revision}"
    with uow.as_system():
        uow.messages.correlate(_SETTLED, str(partnership.id), message_id=message_id, time_to_live=time_to_live)


def _await_decision(_acting: ActorContext, partnership: Partnership, _event: engine.events.TaskEvent) -> None:
    _advance(partnership, State.PROPOSED)


def _await_revision(_acting: ActorContext, partnership: Partnership, _event: engine.events.TaskEvent) -> None:
    _advance(partnership, State.RETURNED)


def _await_signature(_acting: ActorContext, partnership: Partnership, _event: engine.events.TaskEvent) -> None:
    _advance(partnership, State.APPROVED)


def _advance(partnership: Partnership, state: State) -> None:
    """Change the state of an unsigned agreement. A signed agreement stays in force at every later step."""
    if partnership.state in UNSIGNED_STATES:
        partnership.state = state


def _record_resolution(acting: ActorContext, partnership: Partnership, event: engine.events.TaskCompleted) -> None:
    """Add the resolution to the history. The diagram decides what follows from it."""
    answers = {"outcome": event.outcome, "comment": event.comment, **event.variables}
    resolution = _RESOLUTIONS.get(text(answers, "outcome"))
    dated = day(answers, "document_date")
    comment = text(answers, "comment")
    if resolution is None or dated is None:
        raise InvalidTerms(field="document_date" if resolution else "outcome")
    ensure_recorded_date(dated, day_of(acting.now), field="document_date")
    if resolution != State.APPROVED and not comment:
        raise InvalidTerms(field="comment")
    if partnership.signed_on is None:  # the date is the earliest day for the signature
        partnership.decided_on = dated
    record_event(acting, partnership, resolution, f"{text(answers, 'document_number')} · {day_text(dated)}", comment)


def _undo_resolution(acting: ActorContext, partnership: Partnership, _event: engine.events.TaskReopened) -> None:
    if partnership.state not in (*UNSIGNED_STATES, State.REJECTED):
        raise RecordMissing
    partnership.state = State.PROPOSED
    partnership.decided_on = None
    record_event(acting, partnership, "undone")


def _resubmit(_acting: ActorContext, partnership: Partnership, event: engine.events.TaskCompleted) -> None:
    """Accept only a completion by the command that stored the new terms. It passes their hash."""
    if partnership.state in UNSIGNED_STATES and text(event.variables, "sha256") != partnership.sha256:
        raise RecordMissing
    _advance(partnership, State.PROPOSED)


def _bring_into_force(_acting: ActorContext, partnership: Partnership, _event: engine.events.TaskCompleted) -> None:
    if partnership.signed_on is None:
        raise RecordMissing
    _advance(partnership, State.ACTIVE)


def _stop_waiting(_acting: ActorContext, partnership: Partnership, _event: engine.events.TaskCancelled) -> None:
    _advance(partnership, State.PROPOSED)


def _close(acting: ActorContext, partnership: Partnership, event: engine.events.TaskCompleted) -> None:
    if partnership.state == State.CLOSED:  # the planners have closed it early
        return
    if partnership.state != State.ACTIVE or partnership.has_open_commitments:
        raise RecordMissing
    partnership.state = State.CLOSED
    partnership.result = checked_text(text(event.variables, "result"), "result", required=True)
    record_event(acting, partnership, "closed", partnership.result)


def _refuse_undo(_acting: ActorContext, _partnership: Partnership, _event: engine.events.TaskReopened) -> None:
    """Refuse to undo a step, because its record has dedicated commands for corrections."""
    raise RecordMissing


def _log_custom_step(acting: ActorContext, partnership: Partnership, event: engine.events.TaskCompleted) -> None:
    """Write the decision to the history, for an approval step that the office added to the diagram."""
    if action := _CUSTOM_STEP_DECISIONS.get(text(event.variables, "outcome")):
        record_event(acting, partnership, action, event.name, text(event.variables, "comment"))


def _undo_custom_step(acting: ActorContext, partnership: Partnership, event: engine.events.TaskReopened) -> None:
    if partnership.state in (State.REJECTED, State.WITHDRAWN):
        raise PartnershipChanged
    record_event(acting, partnership, "step_undone", event.name)


def _end(acting: ActorContext, partnership: Partnership, event: engine.events.InstanceEnded) -> None:
    is_complete = event.state == InstanceState.COMPLETED
    if partnership.state in UNSIGNED_STATES:
        if is_complete and _last_resolution(acting.session, partnership) == State.REJECTED:
            partnership.state = State.REJECTED
        else:
            partnership.state = State.WITHDRAWN
            record_event(acting, partnership, "withdrawn", event.reason or "")
    elif partnership.state == State.ACTIVE and is_complete and not partnership.has_open_commitments:
        partnership.state = State.CLOSED
        record_event(acting, partnership, "closed")


def _last_resolution(session: Session, partnership: Partnership) -> str | None:
    actions = select(PartnershipEvent.action).filter_by(partnership_id=partnership.id)
    actions = actions.where(PartnershipEvent.action.not_in([*_CUSTOM_STEP_DECISIONS.values(), "step_undone"]))
    return session.scalar(actions.order_by(PartnershipEvent.id.desc()).limit(1))


def _missing_action(_session: Session, partnership: Partnership, action: Action) -> Action | None:
    """Return the action that must come first. An agreement cannot be closed before it is signed."""
    return SIGN if action is CLOSE and partnership.state in UNSIGNED_STATES else None


AGREEMENT: Final[Binding[Partnership]] = Binding(
    CONTRACT,
    Partnership.instance_id,
    {
        DECIDE: ActionEffects(opened=_await_decision, completed=_record_resolution, undone=_undo_resolution),
        REVISE: ActionEffects(
            opened=_await_revision, completed=_resubmit, cancelled=_stop_waiting, undone=_refuse_undo
        ),
        SIGN: ActionEffects(
            opened=_await_signature, completed=_bring_into_force, cancelled=_stop_waiting, undone=_refuse_undo
        ),
        CLOSE: ActionEffects(completed=_close, undone=_refuse_undo),
        # None stands for any step that the office added to the diagram.
        None: ActionEffects(completed=_log_custom_step, undone=_undo_custom_step),
    },
    ended=_end,
    missing_prerequisite=_missing_action,
    after_task_change=announce_settlement,
)
