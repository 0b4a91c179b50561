"""The data with which processes of planning begin: for one unit, in one cycle."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.calendar import read_calendar
from workflows.organization.assignees import OFFICE
from workflows.organization.geography import NATION, cluster_of, clusters, provinces, regions
from workflows.organization.models import Unit
from workflows.organization.roles import UnitKind, group
from workflows.organization.structure.calendar_areas import areas_of
from workflows.plans.schedule.cycles import USUAL_NOTICE_DAYS, find_cycle, plan_key
from workflows.plans.schedule.local_calendar import proposed_calendar
from workflows.plans.states import CycleKind, Level

NO_CYCLE: Final = "TRIAL"


def planning_data(session: Session, unit: str, cycle: str, day: dt.date) -> dict[str, object]:
    """Return what the processes of planning are given when they begin.

    Args:
        session: Of the installation.
        unit: A province, a cluster, a region or the nation.
        cycle: The code of a cycle, whose calendar counts; empty for none.
        day: On which it begins.
    """
    found = find_cycle(session, cycle) if cycle else None
    code, home = found.code if found else NO_CYCLE, cluster_of(unit)
    is_cluster = unit in clusters()
    kind = found.kind if found else str(CycleKind.NEW_PLAN)
    agencies = select(Unit.code).where(Unit.parent == unit, Unit.kind == UnitKind.AGENCY)
    days_off = read_calendar(session, areas_of(session, unit)).days_off
    return {
        "unit": unit,
        "unit_name": _name_of(unit),
        "cycle": code,
        "kind": kind,
        "fiscal_year": found.fiscal_year if found else None,
        "calendar": proposed_calendar(NATION, kind, "", today=day, days_off=days_off, notice_days=USUAL_NOTICE_DAYS),
        "plan_key": plan_key(code, unit),
        "cluster_key": plan_key(code, home) if home and not is_cluster else None,
        "level": str(Level.CLUSTER if is_cluster else Level.PROVINCE),
        "convener": group("cluster_head" if is_cluster else "governor", unit),
        "secretariat": group("cluster_office" if is_cluster else "province_strategy", unit),
        "recorders": group("cluster_office" if is_cluster else "province_strategy", unit),
        "edition": 1,
        OFFICE: session.scalar(agencies.order_by(Unit.name_order).limit(1)) or unit,
    }


def _name_of(unit: str) -> str:
    area = {**regions(), **clusters()}.get(unit)
    if area is not None:
        return area.name_th
    return f"จังหวัด{provinces()[unit].name_th}" if unit in provinces() else "ประเทศไทย"
