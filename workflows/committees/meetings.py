"""Plans, calls, postpones, cancels and closes meetings, in step with the process `committee-meeting`."""

from __future__ import annotations

import datetime as dt
import re
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

import engine
from engine import Task, TaskFilter, UnitOfWork
from workflows.calendar import day_of, read_calendar
from workflows.committees.agenda import checked, order_pack
from workflows.committees.errors import (
    InvalidAgenda,
    InvalidClosingTime,
    InvalidNumber,
    InvalidSeats,
    NotHeld,
    ShortNotice,
    WrongStage,
)
from workflows.committees.models import OPEN, Committee, Meeting, Stage, digest
from workflows.committees.permissions import lock, secretary_of, signer_of, writable_meeting
from workflows.committees.rules import Presence
from workflows.committees.seats import MAX_LINE, committee_name, copy_seats
from workflows.definitions import task_of_an_office
from workflows.matters import matter_key
from workflows.organization.doers import COMMITTEE_MEETING
from workflows.organization.geography import areas_or_nation
from workflows.organization.scope import planner_of
from workflows.organization.units import get_unit
from workflows.plans.meeting_numbers import meeting_number
from workflows.plans.models import Decision, Document
from workflows.plans.states import Body
from workflows.plans.values import text
from workflows.process_listeners import for_processes
from workflows.shipped.commands import deploy_if_missing
from workflows.stakeholders.permissions import access_of
from workflows.thai import BUDDHIST_ERA

CALL: Final = "call_meeting"
HOLD: Final = "record_committee_meeting"
SIGN: Final = "sign_minutes"
_STAGES: Final = {CALL: Stage.DRAFT, HOLD: Stage.CALLED, SIGN: Stage.SIGNING}
_DAYS_FOR_MINUTES: Final = 10  # working days
_NUMBER: Final = re.compile(r"(พิเศษ )?[0-9]{1,3}/25[0-9]{2}")


@dataclass(frozen=True, slots=True)
class Schedule:
    """When and where a committee meets, with the reason for short notice or a postponement."""

    day: dt.date
    starts: dt.time
    place: str
    reason: str = ""


def next_number(session: Session, unit: str, day: dt.date) -> str:
    """Suggest the year's next number, also counting resolutions on plans that were recorded without a meeting."""
    suffix = f"/{day.year + BUDDHIST_ERA}"
    bodies = Decision.body.in_([Body.PROVINCE_COMMITTEE, Body.CLUSTER_COMMITTEE])
    typed = select(Decision.meeting_no).join(Document, Document.id == Decision.document_id)
    used = [*_numbers(session, unit), *session.scalars(typed.where(Document.unit == unit, bodies))]
    serials = (one.removesuffix(suffix) for one in used if one and one.endswith(suffix))
    return f"{max((int(one) for one in serials if one.isdecimal()), default=0) + 1}{suffix}"


def plan_meeting(uow: UnitOfWork, unit: str, number: str, schedule: Schedule) -> Meeting:
    """Create a meeting with an empty agenda and start its process."""
    access_of(uow).require_write(unit)
    if (committee := uow.session.get(Committee, unit, with_for_update=True)) is None:
        raise InvalidSeats
    if not _NUMBER.fullmatch(number := meeting_number(number)) or number in _numbers(uow.session, unit):
        raise InvalidNumber(field="number")
    meeting = Meeting(unit=unit, number=number, stage=Stage.DRAFT)
    copy_seats(committee, meeting)
    _schedule(uow, meeting, schedule)
    variables = {
        "unit": unit,
        "organisers": [secretary_of(unit), planner_of(unit)],
        "signer": signer_of(uow, unit),
        "outcome": "",
        "due": _due_days(uow, meeting),
    }
    key = matter_key(f"ประชุม {committee_name(unit)} ครั้งที่ {number}", get_unit(uow.session, unit).name_th)
    with uow.as_system():
        deploy_if_missing(uow, COMMITTEE_MEETING, task_of_an_office)
        meeting.instance_id = uow.instances.start(COMMITTEE_MEETING, variables, key).id
    uow.session.add(meeting)
    uow.session.flush()
    return meeting


def reschedule(uow: UnitOfWork, meeting_id: int, schedule: Schedule) -> None:
    """Change the time or place. After the notice, another day needs a reason and clears the attendance."""
    meeting = _without_resolution(uow, meeting_id)
    is_moved = schedule.day != meeting.day
    if meeting.stage == Stage.CALLED and is_moved:
        checked(schedule.reason, "reason", required=True)
        meeting.postponed_from, meeting.called_on, meeting.chair = meeting.day, day_of(uow.now), 0
        for member in meeting.members:
            member.presence, member.representative = Presence.ABSENT, ""
    _schedule(uow, meeting, schedule)
    if is_moved:
        _move_due_date(uow, meeting)
    if meeting.stage == Stage.CALLED:
        order_pack(uow, meeting_id)


def cancel(uow: UnitOfWork, meeting_id: int, reason: str) -> None:
    """Cancel a meeting that has resolved nothing. Its items wait again."""
    meeting = _without_resolution(uow, meeting_id)
    reason = checked(reason, "reason", MAX_LINE, required=True)
    meeting.recorded_by = uow.actor.id
    with uow.as_system():
        uow.instances.cancel(meeting.instance_id, reason=reason)


def call(uow: UnitOfWork, meeting_id: int) -> None:
    """Issue the notice and order the pack."""
    order_pack(uow, meeting_id)
    _complete(uow, meeting_id, CALL)


def close(uow: UnitOfWork, meeting_id: int, ends: dt.time | None = None) -> None:
    """Send the minutes for signature, with the closing time if given. Undecided items wait again."""
    if ends is not None:
        meeting = writable_meeting(uow, meeting_id, Stage.CALLED)
        if ends <= meeting.starts:
            raise InvalidClosingTime(field="ends")
        meeting.ends = ends
    _complete(uow, meeting_id, HOLD)


def open_task(read: UnitOfWork, meeting: Meeting) -> Task | None:
    """Return the task at which a meeting's process waits."""
    return next(iter(read.tasks.find(TaskFilter(instance_id=meeting.instance_id), limit=1)), None)


def meeting_of_instance(session: Session, instance_id: str) -> Meeting | None:
    """Return the meeting of a process instance. A test run has none."""
    return session.scalar(select(Meeting).filter_by(instance_id=instance_id))


@for_processes(COMMITTEE_MEETING)
def follow_meetings(session: Session, event: object, now: dt.datetime) -> None:
    """Keep a meeting's stage in step with its tasks. An error refuses the command that caused the event."""
    events = engine.events
    if not isinstance(event, events.TaskCreated | events.TaskCompleted | events.TaskReopened | events.InstanceEnded):
        return
    if not (meeting := meeting_of_instance(session, event.instance_id)):
        return
    lock(session, meeting)
    if isinstance(event, events.InstanceEnded):
        if meeting.stage != Stage.SIGNED:
            meeting.stage, meeting.reason = Stage.CANCELLED, event.reason or ""
    elif isinstance(event, events.TaskCompleted):
        _completed(session, meeting, event, now)
    elif event.element_id in _STAGES:
        meeting.stage = _STAGES[event.element_id]
        meeting.signed_by, meeting.signed_at, meeting.sha256 = "", None, ""
    session.flush()


def _completed(session: Session, meeting: Meeting, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    if event.element_id == CALL:
        if not meeting.items:
            raise InvalidAgenda
        meeting.called_on = day_of(now)
        _check_notice(meeting, meeting.called_on)
    elif event.element_id == HOLD:
        if not meeting.chair:
            raise NotHeld
        meeting.stage, meeting.recorded_by, meeting.correction = Stage.SIGNING, event.actor, ""
    elif event.element_id == SIGN and text(event.variables, "outcome") != "sign":
        meeting.correction = checked(text(event.variables, "comment"), "comment", required=True)
    elif event.element_id == SIGN:
        items = [(meeting.item_mark(one), one.result) for one in meeting.items]
        meeting.stage, meeting.signed_by, meeting.signed_at = Stage.SIGNED, event.actor, now
        meeting.sha256 = digest(meeting.agenda_mark, meeting.attendance_mark, meeting.ends, items)
        engine.attest(
            session, "minutes_signed", {"sha256": meeting.sha256}, by=engine.Actor(event.actor, event.capacity)
        )


def _complete(uow: UnitOfWork, meeting_id: int, step: str) -> None:
    task = open_task(uow, meeting := writable_meeting(uow, meeting_id, _STAGES[step]))
    if task is None or task.element_id != step:
        raise WrongStage
    uow.tasks.complete(task.id, {"signer": signer_of(uow, meeting.unit)})


def _due_days(uow: UnitOfWork, meeting: Meeting) -> dict[str, str]:
    """Return the ISO dates for the notice and the minutes by step. Neither is in the past."""
    days_off, today = read_calendar(uow.session, areas_or_nation(meeting.unit)).days_off, day_of(uow.now)
    notice = days_off.last_working(max(meeting.day, today) - dt.timedelta(days=meeting.rules.notice_days))
    minutes = days_off.shift(max(meeting.day, today), _DAYS_FOR_MINUTES)
    return {CALL: max(notice, days_off.next_working(today)).isoformat(), HOLD: minutes.isoformat()}


def _move_due_date(uow: UnitOfWork, meeting: Meeting) -> None:
    due, task, reason = _due_days(uow, meeting), open_task(uow, meeting), "เปลี่ยนวันประชุม"
    with uow.as_system():
        uow.instances.set_variables(meeting.instance_id, {"due": due}, reason=reason)
        if task and task.due_at and task.element_id in due:
            shift = dt.date.fromisoformat(due[task.element_id]) - day_of(task.due_at)
            uow.tasks.set_due(task.id, task.due_at + shift, reason=reason)


def _without_resolution(uow: UnitOfWork, meeting_id: int) -> Meeting:
    if (meeting := writable_meeting(uow, meeting_id, *OPEN)).has_resolved:
        raise WrongStage
    return meeting


def _numbers(session: Session, unit: str) -> set[str]:
    return set(session.scalars(select(Meeting.number).where(Meeting.unit == unit, Meeting.stage != Stage.CANCELLED)))


def _schedule(uow: UnitOfWork, meeting: Meeting, schedule: Schedule) -> None:
    meeting.day, meeting.starts = schedule.day, schedule.starts
    meeting.place = checked(schedule.place, "place", MAX_LINE, required=True)
    meeting.reason = checked(schedule.reason, "reason", MAX_LINE)
    _check_notice(meeting, meeting.called_on or day_of(uow.now))


def _check_notice(meeting: Meeting, called_on: dt.date) -> None:
    if (meeting.day - called_on).days < meeting.rules.notice_days and not meeting.reason:
        raise ShortNotice(field="reason")
