"""Assigns, postpones, dismisses and reopens signals, and follows their tasks.

A signal is the early warning (or opportunity) that one rule has found in a budget year. Its items are the flagged
projects, indicators or topics, and the item `UNIT` is the whole budget. Assigning items starts a process with one task,
which asks an office to act on them and reply.

After a reply, the items that are still flagged need a new decision in 30 days.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text, lock_year
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of, readable_year
from saanphaen.workflows.budget.monitoring.reports.queries import ReportScope, all_progress
from saanphaen.workflows.budget.monitoring.reports.recording import append_reports
from saanphaen.workflows.budget.monitoring.reports.status import is_progress_monitored
from saanphaen.workflows.budget.monitoring.reports.tasks import answered_reports
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalDecision, SignalItem
from saanphaen.workflows.budget.monitoring.signals.queries import get_year_signal, lock_year_signals
from saanphaen.workflows.budget.monitoring.signals.states import ANSWERED_BY_REPORT, UNIT, SignalState, WarningRule
from saanphaen.workflows.budget.monitoring.signals.summary import item_states, summarize_signal
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.assignees import WARNING_ACTION
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import group, split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, Ground, Reason, single_task_contract

ACT_ON_WARNING: Final = Action("warning.act", "act_on_warning")
_WARNING_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step passes on the instruction about a warning, and records what was done.",
    "ขั้นตอนนี้แจ้งข้อสั่งการเรื่องสัญญาณเตือน และใช้บันทึกผลการดำเนินการ",
)
OWNERS: Final = "owners"
LEADERS: Final = ("governor", "deputy_governor", "province_office_head", "cluster_head")
_MAX_DAYS: Final = 366
_DECIDE_AGAIN_AFTER: Final = dt.timedelta(days=30)
_NO_LONGER_FLAGGED: Final = "รายการในงานนี้ไม่เข้าเกณฑ์การเตือนแล้ว"
# The Thai title of each rule's task, such as "Speed up contracting".
_SUBJECTS: Final[dict[str, str]] = {
    WarningRule.NOT_CONTRACTED: "เร่งรัดการก่อหนี้ผูกพัน",
    WarningRule.CARRY_OVER: "เร่งรัดการเบิกจ่าย",
    WarningRule.SLIPPING: "เร่งรัดงานที่เลื่อนกำหนด",
    WarningRule.OFF_PACE: "ทบทวนตัวชี้วัด",
    WarningRule.LEFTOVER: "ขอใช้เงินเหลือจ่าย",
    WarningRule.NEEDS: "เสนอโครงการตามความต้องการ",
}


class InvalidDate(DomainError):
    """The date is not between tomorrow and one year from today."""

    code = "signal_date_invalid"
    user_message = N_("Choose a date between tomorrow and one year from today.")


def is_planner_or_leader(access: BudgetAccess, unit: str) -> bool:
    """Return whether a user is one of the unit's planners or leaders."""
    return access.may_write(unit) or any(group(role, unit) in access.groups for role in LEADERS)


def require_planner_or_leader(session: Session, year_id: int, access: BudgetAccess) -> None:
    """Raise `BudgetNotFound` or `NotAuthorized` unless a user may decide on a year's warnings."""
    unit = readable_year(session, year_id, access).unit
    if not is_planner_or_leader(access, unit):
        message = f"Only the planners and leaders of {unit} may decide on its warnings."
        raise NotAuthorized(message, act="keep_budget", unit=unit)


def lock_signal_for_decision(uow: UnitOfWork, year_id: int, signal_id: int) -> Signal:
    """Lock and return a signal, or raise `BudgetNotFound` or `NotAuthorized`."""
    require_planner_or_leader(uow.session, year_id, budget_access_of(uow))
    return _lock_and_refresh(uow, get_year_signal(uow.session, year_id, signal_id))


def item_keys_by_assignee(
    session: Session, unit: str, items: Sequence[SignalItem], now: dt.datetime
) -> dict[str, list[str]]:
    """Return the items' keys by their owner's position. The planners get the items of offices without staff."""
    query = select(YearProject.id, Unit.kind, Unit.code).join(Unit, Unit.code == YearProject.owner)
    query = query.where(Unit.kind.in_(OWNER_ROLES), Unit.closed_at.is_(None))
    query = query.where(YearProject.id.in_([item.project_id for item in items if item.project_id]))
    owners = {project_id: group(OWNER_ROLES[kind], code) for project_id, kind, code in session.execute(query)}
    staffed = filter_filled_positions(session, set(owners.values()), now)
    keys_by_position = defaultdict(list)
    subjects = [item for item in items if item.key != UNIT] or items
    for item in subjects:
        position = owners.get(item.project_id or 0, "")
        keys_by_position[position if position in staffed else planner_of(unit)].append(item.key)
    # The whole budget is behind because of these projects, so it needs no task of its own.
    if len(subjects) < len(items):
        for keys in keys_by_position.values():
            keys.append(UNIT)
    return keys_by_position


def assign_signal_items(
    uow: UnitOfWork, year_id: int, signal_id: int, to: str, due_on: dt.date, *, instruction: str = ""
) -> None:
    """Give the undecided items to the planners as one task. With `to=OWNERS`, each owner gets one for its projects."""
    signal = lock_signal_for_decision(uow, year_id, signal_id)
    if to not in ("", OWNERS):
        raise InvalidEntry(field="to")
    start_follow_ups(uow, signal, _items_to_decide(uow, signal), to, due_on, instruction=instruction)


def start_follow_ups(
    uow: UnitOfWork, signal: Signal, items: Sequence[SignalItem], to: str, due_on: dt.date, *, instruction: str
) -> None:
    """Start the tasks about some items of a locked signal."""
    require_date_within_next_year(uow, due_on, "due_on")
    instruction = checked_text(instruction, "instruction")
    year = uow.session.get_one(BudgetYear, signal.year_id)
    tasks = {planner_of(year.unit): [item.key for item in items]}
    if to and not signal.is_opportunity:
        tasks = item_keys_by_assignee(uow.session, year.unit, items, uow.now)
    subject = f"{_SUBJECTS[signal.rule]} พ.ศ. {year.fiscal_year}"
    for position, keys in tasks.items():
        decision = _record_decision(uow, signal, SignalState.ASSIGNED, keys, position=position, instruction=instruction)
        variables = {"position": position, "due": due_on.isoformat(), "rule": signal.rule}
        WARNING.start(uow, decision, year.unit, subject, variables)


def postpone_or_dismiss(
    uow: UnitOfWork, year_id: int, signal_id: int, reason: str, until: dt.date | None = None
) -> None:
    """Postpone a signal until a day. Without a day, dismiss its undecided items for the rest of the budget year.

    A newly flagged item opens a dismissed signal again.
    """
    signal = lock_signal_for_decision(uow, year_id, signal_id)
    reason = checked_text(reason, "reason", required=True)
    state = SignalState.POSTPONED if until else SignalState.DISMISSED
    if until:
        require_date_within_next_year(uow, until, "until")
    items = _items_to_decide(uow, signal)
    _record_decision(uow, signal, state, [item.key for item in items], comment=reason, until=until)


def reopen_signal(uow: UnitOfWork, year_id: int, signal_id: int, *, seen_decision_count: int | None = None) -> bool:
    """Cancel a signal's postponements and dismissals, unless it has decisions that the user has not seen.

    Return whether it had any.
    """
    signal = lock_signal_for_decision(uow, year_id, signal_id)
    if seen_decision_count not in (None, len(signal.decisions)):
        raise BudgetChanged
    in_force = [
        decision
        for decision in signal.decisions
        if decision.state in (SignalState.POSTPONED, SignalState.DISMISSED) and not decision.cancelled
    ]
    for decision in in_force:
        decision.cancelled = True
        note_withdrawal(uow, "warning-decision", decision.id, "")
    summarize_signal(signal, day_of(uow.now))
    return bool(in_force)


def record_project_for_need(uow: UnitOfWork, year_id: int, signal_id: int, key: str, project: str) -> bool:
    """Record the project that meets a need raised in opinions. The published answer does not change.

    Return False if the same project is already on record.
    """
    signal = lock_signal_for_decision(uow, year_id, signal_id)
    project = checked_text(project, "project", required=True)
    item = next(
        (candidate for candidate in signal.items if candidate.key == key and signal.rule == WarningRule.NEEDS), None
    )
    if item is None:
        raise BudgetNotFound(signal_id=signal_id)
    comment = f"{item.name}: {project}"
    if not item.outcome:
        item.outcome = True
        item.active = False
        _record_decision(uow, signal, SignalState.DONE, [key], comment=comment)
        return True
    if all(decision.comment != comment for decision in signal.decisions):
        raise BudgetChanged
    return False


def projects_to_report(session: Session, decision: SignalDecision, today: dt.date) -> ReportScope:
    """Return the projects that a task requests reports on. An office gets only the projects that it still owns."""
    signal = session.get_one(Signal, decision.signal_id)
    if signal.rule not in ANSWERED_BY_REPORT:
        return ReportScope([], [])
    is_planner = decision.position == planner_of(session.get_one(BudgetYear, signal.year_id).unit)
    office = split_group(decision.position)[1]
    flagged = {item.project_id for item in signal.items if item.active}
    rows = all_progress(session, signal.year_id, today, load_briefs=True)
    owned = [row for row in rows if is_planner or row.project.owner == office]
    listed = [
        replace(row, waiting=row.project.id in flagged and not row.closed)
        for row in owned
        if str(row.project.id) in decision.item_keys and is_progress_monitored(row.project, row.money)
    ]
    return ReportScope(listed, owned)


def lock_open_assignments(uow: UnitOfWork, year_ids: Collection[int]) -> Sequence[SignalDecision]:
    """Lock and return the unanswered assignments. Call this before locking the years, as completing a task does."""
    query = select(SignalDecision).filter_by(state=SignalState.ASSIGNED, cancelled=False).order_by(SignalDecision.id)
    decisions = uow.session.scalars(query.join(Signal).where(Signal.year_id.in_(year_ids))).all()
    with uow.as_system():
        for decision in decisions:
            uow.instances.hold(WARNING.instance_id(decision))
    return decisions


def close_needless_tasks(uow: UnitOfWork, decisions: Sequence[SignalDecision]) -> None:
    """End the tasks whose items are no longer flagged. A task that a customised step has returned stays open."""
    if not decisions:
        return
    query = select(SignalItem.signal_id, SignalItem.key).filter_by(active=True)
    query = query.where(SignalItem.signal_id.in_({decision.signal_id for decision in decisions}))
    flagged = {(item.signal_id, item.key) for item in uow.session.execute(query)}
    for decision in decisions:
        is_needed = any((decision.signal_id, key) in flagged for key in decision.subject_keys)
        if not is_needed and not WARNING.has_completed(uow, decision, ACT_ON_WARNING):
            WARNING.stop(uow, decision, _NO_LONGER_FLAGGED)
            decision.state = SignalState.CLEARED
            decision.cancelled = True


def _await_action(acting: ActorContext, decision: SignalDecision, _event: engine.events.TaskEvent) -> None:
    decision.state = SignalState.ASSIGNED
    decision.until = None
    decision.comment = ""
    decision.replied_by = None
    decision.replied_at = None
    decision.cancelled = False
    _summarize(acting, decision)


def _record_action(acting: ActorContext, decision: SignalDecision, event: engine.events.TaskCompleted) -> None:
    """Record the reply and its progress reports. Only the rules decide whether the warning ends."""
    today = day_of(acting.now)
    if reports := answered_reports(
        projects_to_report(acting.session, decision, today), event, today, require_all=False
    ):
        append_reports(acting, acting.session.get_one(Signal, decision.signal_id).year_id, reports, {})
    decision.replied_by = acting.actor.id
    decision.replied_at = acting.now
    decision.state = SignalState.DONE
    decision.until = today + _DECIDE_AGAIN_AFTER
    decision.comment = str(event.variables.get("comment") or "")
    _summarize(acting, decision)


def _cancel(acting: ActorContext, decision: SignalDecision, _event: engine.events.InstanceEvent) -> None:
    """Open the items again if nobody has acted on them."""
    if decision.state == SignalState.ASSIGNED:
        decision.cancelled = True
        _summarize(acting, decision)


def _lock_signal(acting: ActorContext, decision: SignalDecision) -> None:
    _lock_and_refresh(acting, acting.session.get_one(Signal, decision.signal_id))


def _summarize(acting: ActorContext, decision: SignalDecision) -> None:
    summarize_signal(acting.session.get_one(Signal, decision.signal_id), day_of(acting.now))


# Connects the process to the `SignalDecision` row, so that the events of its task update the row.
WARNING: Final[Binding[SignalDecision]] = Binding(
    single_task_contract(WARNING_ACTION, ACT_ON_WARNING, _WARNING_STEP_REASON),
    SignalDecision.process_instance_id,
    {ACT_ON_WARNING: ActionEffects(opened=_await_action, completed=_record_action, cancelled=_cancel)},
    lock=_lock_signal,
    ended=_cancel,
)


def _lock_and_refresh(uow: Context, signal: Signal) -> Signal:
    lock_year(uow, signal.year_id)  # A reply appends reports, and the year is always locked before its signals.
    lock_year_signals(uow.session, signal.year_id)
    uow.session.expire(signal)
    return signal


def require_date_within_next_year(uow: UnitOfWork, day: dt.date, field: str) -> None:
    """Raise `InvalidDate` unless a day is between tomorrow and one year from today."""
    if not 0 < (day - day_of(uow.now)).days <= _MAX_DAYS:
        raise InvalidDate(field=field)


def _items_to_decide(uow: UnitOfWork, signal: Signal) -> list[SignalItem]:
    """Return the open items, or else the items whose task has a reply.

    If there are none, this raises `BudgetChanged`.
    """
    today = day_of(uow.now)
    states = item_states(signal, today)
    items = [item for item, state in states.items() if state == SignalState.OPEN]
    items = items or [item for item, state in states.items() if state == SignalState.DONE]
    if not items:
        raise BudgetChanged
    return items


def _record_decision(
    uow: UnitOfWork, signal: Signal, state: SignalState, keys: list[str], **values: object
) -> SignalDecision:
    decision = SignalDecision(state=state, item_keys=keys, recorded_by=uow.actor.id, recorded_at=uow.now, **values)
    decision.capacity = uow.actor.capacity or ""
    signal.decisions.append(decision)
    summarize_signal(signal, day_of(uow.now))
    uow.session.flush()
    return decision
