"""Invented organisations for the stakeholder register."""

from __future__ import annotations

from itertools import cycle
from typing import Final

from saanphaen.engine import SYSTEM, Actor, ProcessEngine
from saanphaen.workflows.participation.stakeholders.classification import district_names
from saanphaen.workflows.participation.stakeholders.commands import find_or_add

_NAMES: Final = (
    "เครือข่ายสตรีทอผ้า",
    "ชมรมผู้สูงอายุ",
    "สมาคมคนพิการ",
    "กลุ่มเกษตรกรอินทรีย์",
    "เครือข่ายป่าชุมชน",
    "สมาคมธุรกิจท่องเที่ยว",
)


def add_stakeholders(engine: ProcessEngine, province: str, planner: Actor = SYSTEM) -> None:
    """Register organisations without accounts. There is no youth group, so that a consultation shows a gap."""
    with engine.unit_of_work(planner) as uow:
        for number, (name, district) in enumerate(zip(_NAMES, cycle(district_names(province))), 1):
            find_or_add(uow, province, f"{name} (สมมติ)", district=district, email=f"group{number}@example.org")
