"""Simulates a meeting of the provincial committee, which approves plans, with invented members."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from typing import Final

from saanphaen.engine import Actor, ProcessEngine, UnitOfWork
from saanphaen.workflows.core.calendar import day_of, moment_of, read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.organization.roles import chair_position
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.errors import NotWaiting
from saanphaen.workflows.participation.committees.models import Committee, Meeting
from saanphaen.workflows.participation.committees.pending_items import list_pending_items, pending_items_of
from saanphaen.workflows.participation.committees.permissions import secretary_position
from saanphaen.workflows.participation.committees.process import MEETING, SIGN
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.resolutions import Attendance, record_attendance, resolve
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.simulation.replay.people import office_holder

# The titles of the committee's seats, starting with the governor.
SEATS: Final = (
    "ผู้ว่าราชการจังหวัด",
    "ผู้แทนส่วนราชการ",
    "นายกองค์การบริหารส่วนจังหวัด",
    "ประธานหอการค้าจังหวัด",
    "ประธานสภาอุตสาหกรรมจังหวัด",
    "ผู้แทนภาคประชาสังคม",
    "ผู้แทนสถาบันการศึกษา",
    "หัวหน้าสำนักงานจังหวัด",
)


def plan_today(uow: UnitOfWork, unit: str) -> Meeting:
    """Plan an urgent meeting for today."""
    return _plan_meeting(uow, unit, day_of(uow.now), "มีเรื่องเร่งด่วน (สมมติ)")


def closing_time(now: dt.datetime) -> dt.time | None:
    """Return noon as the closing time of today's meeting, or None while it is still morning."""
    noon = dt.time(12)
    return noon if moment_of(day_of(now), noon) <= now else None


def _plan_meeting(uow: UnitOfWork, unit: str, day: dt.date, reason: str = "") -> Meeting:
    """Plan a meeting with one free-text agenda item, and set up the committee if the unit has none."""
    if uow.session.get(Committee, unit) is None:
        save_committee(uow, unit, [(title, "") for title in SEATS], Rules())
    schedule = meetings.Schedule(day, dt.time(9, 30), "ห้องประชุมศาลากลางจังหวัด (สมมติ)", reason)
    meeting = meetings.plan_meeting(uow, unit, meetings.next_number(uow.session, unit, day), schedule)
    agenda.add_free_item(uow, meeting.id, "ความก้าวหน้าของการจัดทำแผน (สมมติ)")
    return meeting


def hold_meeting(
    engine: ProcessEngine,
    unit: str,
    secretary: Actor,
    chair: Actor,
    answers: Mapping[str, Mapping[str, object]],
    *,
    pause: Callable[[], None] = lambda: None,
) -> int:
    """Hold a meeting today, sign its minutes and return its id. It decides the tasks in `answers`, by task id.

    `pause` is called between the steps, so that a replay can move its clock.
    """
    pause()
    with engine.unit_of_work(secretary) as uow:
        meeting = plan_today(uow, unit)
        meeting_id = meeting.id
        keys = [
            pending_item.key
            for pending_item in list_pending_items(uow, unit)
            if pending_item.task and pending_item.task.id in answers
        ]
        if len(keys) != len(answers):
            raise NotWaiting
        agenda.add_pending_items(uow, meeting_id, keys)
        meetings.call(uow, meeting_id)
        # Everybody attends, and one member sends a representative.
        seats = [member.seat for member in meeting.members]
        record_attendance(uow, meeting_id, Attendance(seats, {3: "ผู้แทน (สมมติ)"}))
        agenda_items = pending_items_of(uow, meeting)
    for item_id, agenda_item in agenda_items.items():
        pause()
        with engine.unit_of_work(secretary) as uow:
            resolve(uow, meeting_id, item_id, answers[agenda_item.task.id] if agenda_item.task else {"outcome": "note"})
    pause()
    with engine.unit_of_work(secretary) as uow:
        # The represented member arrives after the last resolution, so the minutes name both people.
        record_attendance(uow, meeting_id, Attendance(seats, {}))
        meetings.close(uow, meeting_id, closing_time(uow.now))
        task = MEETING.open_task(uow, uow.session.get_one(Meeting, meeting_id), SIGN)
    assert task is not None
    pause()
    signer = chair if chair_position(unit) in task.candidate_groups else secretary
    engine.complete(task.id, {"outcome": "sign"}, signer, outcome="sign")
    return meeting_id


def add_meeting(engine: ProcessEngine, unit: str, now: dt.datetime) -> None:
    """Give the demo a committee and a signed meeting. Waiting tasks are left to its visitors."""
    secretary = office_holder(engine, secretary_position(unit), now).actor
    chair = office_holder(engine, chair_position(unit), now).actor
    hold_meeting(engine, unit, secretary, chair, {})


def add_planned_meeting(engine: ProcessEngine, unit: str, now: dt.datetime) -> None:
    """Give the demo a meeting in three weeks on everything that waits for a unit's committee."""
    with engine.unit_of_work(office_holder(engine, secretary_position(unit), now).actor) as uow:
        day = read_calendar(uow.session, areas_or_nation(unit)).non_working_days.shift(day_of(now), 15)
        agenda.add_pending_items(
            uow, _plan_meeting(uow, unit, day).id, [pending_item.key for pending_item in list_pending_items(uow, unit)]
        )
