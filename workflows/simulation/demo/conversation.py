"""Adds the tour's conversation: an officer asks a question and then for more time, and nobody has answered."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING

from saanphaen.workflows.deadlines.conversation.commands import ask_colleague
from saanphaen.workflows.deadlines.conversation.time_requests import request_time
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.simulation.replay.people import agency_position, office_holder

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def add_conversation(engine: ProcessEngine, unit: str, *, until: dt.date) -> None:
    """Let the agency that writes a part of a province's plan ask its planner a question, and ask for time."""
    now = engine.clock.now()
    agency = agency_position(unit)
    officer = office_holder(engine, agency, now).actor
    planner = office_holder(engine, group("province_strategy", unit), now).actor
    task = next(task for task in engine.tasks(element_id="write_part") if agency in task.candidate_groups)
    with engine.unit_of_work(officer) as uow:
        ask_colleague(uow, task.id, planner.id, "ควรใช้ข้อมูลฐานผลผลิตข้าวของปีใด")
        request_time(uow, task.id, until, Cause.DISASTER, "เจ้าหน้าที่ทั้งสองคนไปสำรวจความเสียหายจากน้ำท่วมที่อำเภอปาย")
