"""Plans, calls, postpones, cancels and closes committee meetings.

The process `committee-meeting` decides the order of these steps. To call a meeting is to issue its notice to the
members, together with the pack, which is one PDF of the meeting's documents.
"""

from __future__ import annotations

import datetime as dt
import re
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_time
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import ensure_possible
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.participation.committees.agenda import order_pack, validate_text
from saanphaen.workflows.participation.committees.errors import (
    InvalidNumber,
    InvalidSeats,
    PostponementUnexplained,
)
from saanphaen.workflows.participation.committees.minutes_signer import minutes_signer_position
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, Committee, Meeting, MeetingStage
from saanphaen.workflows.participation.committees.permissions import secretary_position, writable_meeting
from saanphaen.workflows.participation.committees.possible_actions import why_not_rearrange, why_not_schedule
from saanphaen.workflows.participation.committees.process import CALL, HOLD, MEETING, lock_meeting_at_step
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence
from saanphaen.workflows.participation.committees.seats import (
    MAX_LINE_LENGTH,
    committee_name,
    copy_seats,
    refresh_holders,
)
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.plans.errors import InvalidClosingTime
from saanphaen.workflows.plans.models import Decision, Document
from saanphaen.workflows.processes.contracts import Action

_DAYS_FOR_MINUTES: Final = 10  # working days
# A serial number and a Buddhist year, such as 3/2570, optionally after the word for "special".
_MEETING_NUMBER_PATTERN: Final = re.compile(r"(พิเศษ )?[0-9]{1,3}/25[0-9]{2}")
MEETING_ENTRY: Final = "meeting"


@dataclass(frozen=True, slots=True)
class Schedule:
    """When and where a committee meets, with the reason for short notice or a postponement."""

    day: dt.date
    starts: dt.time
    place: str
    reason: str = ""


def next_number(session: Session, unit: str, day: dt.date) -> str:
    """Suggest the year's next number, also counting resolutions on plans that were recorded without a meeting."""
    suffix = f"/{to_buddhist_year(day.year)}"
    bodies = Decision.body.in_([DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE])
    decision_numbers = select(Decision.meeting_no).join(Document, Document.id == Decision.document_id)
    used_numbers = [
        *_used_numbers(session, unit),
        *session.scalars(decision_numbers.where(Document.unit == unit, bodies)),
    ]
    serials = (number.removesuffix(suffix) for number in used_numbers if number and number.endswith(suffix))
    return f"{max((int(serial) for serial in serials if serial.isdecimal()), default=0) + 1}{suffix}"


def plan_meeting(uow: UnitOfWork, unit: str, number: str, schedule: Schedule) -> Meeting:
    """Create a meeting with an empty agenda and start its process."""
    access_of(uow).require_write(unit)
    if (committee := uow.session.get(Committee, unit, with_for_update=True)) is None:
        raise InvalidSeats
    if not _MEETING_NUMBER_PATTERN.fullmatch(number := meeting_number(number)) or number in _used_numbers(
        uow.session, unit
    ):
        raise InvalidNumber(field="number")
    meeting = Meeting(unit=unit, number=number, day=schedule.day, stage=MeetingStage.DRAFT)
    copy_seats(uow.session, committee, meeting)
    _apply_schedule(uow, meeting, schedule)
    variables = {
        "organisers": [secretary_position(unit), planner_of(unit)],
        "signer": minutes_signer_position(uow, meeting),
        "outcome": "",  # diagrams of earlier releases read it before the signature
        "is_correction": False,
        "due": _due_days(uow, meeting),
    }
    MEETING.start(uow, meeting, unit, f"ประชุม {committee_name(unit)} ครั้งที่ {number}", variables)
    return meeting


def reschedule(uow: UnitOfWork, meeting_id: int, schedule: Schedule) -> bool:
    """Change the time or place, and return whether anything changed.

    After the notice, another day needs a new reason and clears the attendance. On the same day, the reason that the
    notice gave stays unless the schedule has a new one.
    """
    meeting = _lock_unresolved_meeting(uow, meeting_id)
    before = _stored_schedule(meeting)
    is_moved = schedule.day != meeting.day
    if meeting.stage == MeetingStage.CALLED and is_moved:
        if not schedule.reason.strip():
            raise PostponementUnexplained(field="reason")
        validate_text(schedule.reason, "reason", required=True)
        meeting.postponed_from = meeting.day
        meeting.called_on = day_of(uow.now)
        # Seat 0 means that no attendance has been recorded.
        meeting.chair = 0
        for member in meeting.members:
            member.presence = Presence.ABSENT
            member.representative = ""
    elif meeting.stage == MeetingStage.CALLED and not schedule.reason.strip():
        schedule = replace(schedule, reason=meeting.reason)
    _apply_schedule(uow, meeting, schedule)
    if _stored_schedule(meeting) == before:
        return False
    if is_moved:
        refresh_holders(uow.session, meeting)
        _move_due_date(uow, meeting)
    if meeting.stage == MeetingStage.CALLED:
        order_pack(uow, meeting_id)
    return True


def cancel(uow: UnitOfWork, meeting_id: int, reason: str) -> None:
    """Cancel a meeting that has resolved nothing. Its agenda items become pending again."""
    meeting = _lock_unresolved_meeting(uow, meeting_id)
    reason = validate_text(reason, "reason", MAX_REASON_LENGTH, required=True)
    meeting.recorded_by = uow.actor.id
    MEETING.withdraw(uow, meeting, reason)
    note_withdrawal(uow, MEETING_ENTRY, meeting.id, reason)


def call(uow: UnitOfWork, meeting_id: int) -> str | None:
    """Issue the notice of the meeting and queue its pack. Return the task's ID if it can be withdrawn."""
    if why_not_rearrange(lock_meeting_at_step(uow, meeting_id, CALL)) is None:
        order_pack(uow, meeting_id)
    return _complete_step(uow, meeting_id, CALL)


def close(uow: UnitOfWork, meeting_id: int, ends: dt.time | None = None) -> str | None:
    """Submit the minutes, with the closing time if given. Return the task's ID if it can be withdrawn.

    Undecided items become pending again.
    """
    if ends is not None:
        meeting = lock_meeting_at_step(uow, meeting_id, HOLD)
        if ends <= meeting.starts:
            raise InvalidClosingTime(field="ends")
        if ends != meeting.ends:
            ensure_recorded_time(meeting.day, ends, uow.now, field="ends")
        meeting.ends = ends
    return _complete_step(uow, meeting_id, HOLD)


def _complete_step(uow: UnitOfWork, meeting_id: int, action: Action) -> str | None:
    """Complete the task of an action so that it can be withdrawn, like a task that is completed on its own page."""
    meeting = lock_meeting_at_step(uow, meeting_id, action)
    task = MEETING.open_task(uow, meeting, action)
    assert task is not None
    with uow.reopenings.keeping(task.id) as journal:
        MEETING.complete(uow, meeting, action, {"signer": minutes_signer_position(uow, meeting)})
    return task.id if journal.is_reversible else None


def _due_days(uow: UnitOfWork, meeting: Meeting) -> dict[str, str]:
    """Return the due dates of the notice and the minutes in ISO format, by step. Neither is in the past."""
    days_off = read_calendar(uow.session, areas_or_nation(meeting.unit)).non_working_days
    today = day_of(uow.now)
    notice = days_off.last_working(max(meeting.day, today) - dt.timedelta(days=meeting.rules.notice_days))
    minutes = days_off.shift(max(meeting.day, today), _DAYS_FOR_MINUTES)
    return {CALL.step: max(notice, days_off.next_working(today)).isoformat(), HOLD.step: minutes.isoformat()}


def _move_due_date(uow: UnitOfWork, meeting: Meeting) -> None:
    due = _due_days(uow, meeting)
    reason = "เปลี่ยนวันประชุม"
    with uow.as_system():
        uow.instances.set_variables(meeting.instance_id, {"due": due}, reason=reason)
        for task in MEETING.open_tasks(uow, meeting):
            action = MEETING.action_of(uow, task)
            if task.due_at and action and action.step in due:
                shift = dt.date.fromisoformat(due[action.step]) - day_of(task.due_at)
                uow.tasks.set_due(task.id, task.due_at + shift, reason=reason)


def _lock_unresolved_meeting(uow: UnitOfWork, meeting_id: int) -> Meeting:
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    ensure_possible(why_not_rearrange(meeting))
    return meeting


def _used_numbers(session: Session, unit: str) -> set[str]:
    return set(
        session.scalars(select(Meeting.number).where(Meeting.unit == unit, Meeting.stage != MeetingStage.CANCELLED))
    )


def _stored_schedule(meeting: Meeting) -> Schedule:
    return Schedule(meeting.day, meeting.starts, meeting.place, meeting.reason)


def _apply_schedule(uow: UnitOfWork, meeting: Meeting, schedule: Schedule) -> None:
    if meeting.ends and (schedule.day != meeting.day or meeting.ends <= schedule.starts):
        meeting.ends = None  # Withdrawn or returned minutes left it, and it does not fit the new schedule.
    meeting.day = schedule.day
    meeting.starts = schedule.starts
    meeting.place = validate_text(schedule.place, "place", MAX_LINE_LENGTH, required=True)
    meeting.reason = validate_text(schedule.reason, "reason", MAX_REASON_LENGTH)
    ensure_possible(why_not_schedule(meeting, day_of(uow.now)))
