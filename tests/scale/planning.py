"""The workload: all provinces at the start of a planning cycle, each with a planner who does its first three tasks."""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from typing import Final

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.install import open_engine, search_indexer, units_for_cycle
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.simulation.replay.fy2570 import NESDC
from saanphaen.workflows.simulation.replay.people import office_holder
from tests.soak.harness.diagrams import alarm
from tests.soak.harness.staff import PASSWORD

STEPS: Final = {
    "work_plan": {"v:note": "ประชุมคณะทำงานทุกสัปดาห์", "v:questions": "ปัญหาและความต้องการของพื้นที่"},
    "analysis": {"v:summary": "จังหวัดมีศักยภาพด้านการเกษตรและการท่องเที่ยว"},
    "survey": {"v:respondents": "400", "v:summary": "ประชาชนต้องการแหล่งน้ำเพื่อการเกษตร"},
}
"""The first steps of the shipped provincial plan where no office is asked for data, with their answers."""
PLANNERS: Final = {f"planner-{code.lower()}": code for code in provinces()}
_LONG_AGO: Final = dt.datetime(2020, 1, 1, tzinfo=dt.UTC)


def prepare(url: str, count: int) -> None:
    """Fill a database with the shipped processes, the staff and a cycle in which so many provinces have begun."""
    planners = dict(list(PLANNERS.items())[:count])
    positions = {login: group("province_strategy", code) for login, code in planners.items()}
    with closing(open_engine(url, deploy=True)) as engine:
        engine.deploy(alarm())
        _hire(engine, {**positions, "secretariat": NESDC})
        _begin_cycle(engine, list(planners.values()))
        engine.run_due()
        search_indexer(engine).run_due()


def _hire(engine: ProcessEngine, positions: dict[str, str]) -> None:
    hashed = hash_password(PASSWORD)
    with engine.unit_of_work() as uow:
        for login, position in positions.items():
            register_person(uow.session, f"{login} (สมมติ)", person_id=login)
            appoint(uow.session, login, position, start=_LONG_AGO, actor=SYSTEM, now=uow.now)
            service.create_account(uow.session, person_id=login, login=login, password_hash=hashed, now=uow.now)


def _begin_cycle(engine: ProcessEngine, codes: list[str]) -> None:
    now = engine.clock.now()
    today = day_of(now)
    secretariat = office_holder(engine, NESDC, now).actor
    with engine.unit_of_work(secretariat) as uow:
        units = units_for_cycle(uow.session, codes, now)
        new = NewCycle(fiscal_year=2571, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
        cycle = open_cycle(uow, new)
    resolution = {"meeting_no": "1/2569", "meeting_date": today, "outcome": "approve"}
    for element, answers in (
        ("draft_criteria", {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(today)}),
        ("criteria_resolution", resolution),
        ("cabinet_criteria", resolution),
        ("circular", {"document_number": "นร 1100/ว 1", "document_date": today}),
    ):
        (task,) = engine.tasks(business_key=cycle, element_id=element)
        _hire_if_vacant(engine, task.candidate_groups[0])
        actor = office_holder(engine, task.candidate_groups[0], engine.clock.now()).actor
        engine.complete(task.id, answers, actor, outcome=answers.get("outcome"))


def _hire_if_vacant(engine: ProcessEngine, position: str) -> None:
    with engine.reading() as read:
        is_filled = bool(holders_of(read.session, position, read.now))
    if not is_filled:
        _hire(engine, {position.partition("@")[0].replace("_", "-"): position})
