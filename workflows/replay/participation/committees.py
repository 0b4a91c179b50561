"""Plays a committee meeting with invented seats."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from engine import Actor, ProcessEngine, UnitOfWork
from workflows.calendar import day_of
from workflows.committees import agenda, meetings
from workflows.committees.errors import NotWaiting
from workflows.committees.matters import matters_of, waiting
from workflows.committees.models import Committee, Meeting
from workflows.committees.permissions import head_of, secretary_of
from workflows.committees.resolutions import Attendance, record_attendance, resolve
from workflows.committees.rules import Rules
from workflows.committees.seats import save_committee
from workflows.replay.cast import office_holder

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
    """Plan a meeting for today with one free item, and set up the committee if it has no seats."""
    if uow.session.get(Committee, unit) is None:
        save_committee(uow, unit, [(title, "") for title in SEATS], Rules())
    today = day_of(uow.now)
    schedule = meetings.Schedule(today, dt.time(9, 30), "ห้องประชุมศาลากลางจังหวัด (สมมติ)", "เรื่องเร่งด่วน (สมมติ)")
    meeting = meetings.plan_meeting(uow, unit, meetings.next_number(uow.session, unit, today), schedule)
    agenda.add_free_item(uow, meeting.id, "ความก้าวหน้าของการจัดทำแผน (สมมติ)")
    return meeting


def hold_meeting(
    engine: ProcessEngine, unit: str, secretary: Actor, chair: Actor, answers: Mapping[str, Mapping[str, object]]
) -> int:
    """Hold a meeting today, sign its minutes and return its id. It decides the tasks in `answers`, by task id."""
    with engine.unit_of_work(secretary) as uow:
        meeting = plan_today(uow, unit)
        meeting_id = meeting.id
        keys = [one.key for one in waiting(uow, unit) if one.task and one.task.id in answers]
        if len(keys) != len(answers):
            raise NotWaiting
        agenda.add_waiting(uow, meeting_id, keys)
        meetings.call(uow, meeting_id)
        record_attendance(uow, meeting_id, Attendance([one.seat for one in meeting.members], {3: "ผู้แทน (สมมติ)"}))
        matters = matters_of(uow, meeting)
    for item_id, matter in matters.items():
        with engine.unit_of_work(secretary) as uow:
            resolve(uow, meeting_id, item_id, answers[matter.task.id] if matter.task else {"outcome": "note"})
    with engine.unit_of_work(secretary) as uow:
        meetings.close(uow, meeting_id)
        task = meetings.open_task(uow, uow.session.get_one(Meeting, meeting_id))
    assert task is not None
    engine.complete(task.id, {"outcome": "sign"}, chair, outcome="sign")
    return meeting_id


def add_meeting(engine: ProcessEngine, unit: str, now: dt.datetime) -> None:
    """Give the demo a committee and a signed meeting. Waiting tasks are left to its visitors."""
    secretary, chair = (office_holder(engine, one, now).actor for one in (secretary_of(unit), head_of(unit)))
    hold_meeting(engine, unit, secretary, chair, {})
