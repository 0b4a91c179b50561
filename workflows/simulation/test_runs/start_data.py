"""Builds the initial variables for a test run of a planning process, for one unit in one cycle."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import OFFICE_OPENS, moment_of, read_calendar
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES, OFFICE_VARIABLE
from saanphaen.workflows.organization.geography import NATION, cluster_of, clusters, provinces, regions
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.roles import UnitKind, group
from saanphaen.workflows.organization.structure.calendar_areas import areas_of
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.schedule.cycles import USUAL_NOTICE_DAYS, find_cycle, plan_key
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.plans.states import CycleKind, PlanLevel

# the placeholder code for a test run without a planning cycle
NO_CYCLE: Final = "TRIAL"
_SAMPLE_PERIOD: Final = dt.timedelta(days=14)


def planning_data(session: Session, unit: str, cycle: str, day: dt.date, process_id: str = "") -> dict[str, object]:
    """Return the variables with which the planning processes start.

    Args:
        session: A session of the installation's database.
        unit: A province, a cluster, a region or the nation.
        cycle: The code of the cycle whose calendar applies, or an empty string for none.
        day: The date on which the test run starts.
        process_id: The tested process. A feature's process also gets samples of the values that the feature sets.
    """
    stored_cycle = find_cycle(session, cycle) if cycle else None
    code = stored_cycle.code if stored_cycle else NO_CYCLE
    cluster = cluster_of(unit)
    is_cluster = unit in clusters()
    kind = stored_cycle.kind if stored_cycle else str(CycleKind.NEW_PLAN)
    agencies = select(Unit.code).where(Unit.parent == unit, Unit.kind == UnitKind.AGENCY)
    days_off = read_calendar(session, areas_of(session, unit)).non_working_days
    return {
        "unit": unit,
        "unit_name": _thai_unit_name(unit),
        "cycle": code,
        "kind": kind,
        "fiscal_year": stored_cycle.fiscal_year if stored_cycle else None,
        "calendar": proposed_calendar(NATION, kind, "", today=day, days_off=days_off, notice_days=USUAL_NOTICE_DAYS),
        "plan_key": plan_key(code, unit),
        "cluster_key": plan_key(code, cluster) if cluster and not is_cluster else None,
        "level": str(PlanLevel.CLUSTER if is_cluster else PlanLevel.PROVINCE),
        # The positions (role@unit) to which the diagrams assign their tasks.
        "convener": group("cluster_head" if is_cluster else "governor", unit),
        "secretariat": group("cluster_office" if is_cluster else "province_strategy", unit),
        "recorders": group("cluster_office" if is_cluster else "province_strategy", unit),
        "edition": 1,
        OFFICE_VARIABLE: session.scalar(agencies.order_by(Unit.name_order).limit(1)) or unit,
        **_feature_samples(process_id, unit, day),
    }


def _feature_samples(process_id: str, unit: str, day: dt.date) -> dict[str, object]:
    is_cluster = unit in clusters()
    planners = planner_of(unit)
    committee = group("cluster_committee" if is_cluster else "province_committee", unit)
    due = (day + _SAMPLE_PERIOD).isoformat()
    samples: dict[str, dict[str, object]] = {
        "budget-reentry": {"is_evaluation": False, "opens_at": moment_of(day, OFFICE_OPENS).isoformat(), "due": due},
        "committee-meeting": {
            "organisers": [planners],
            "signer": group("cluster_head" if is_cluster else "governor", unit),
            "is_correction": False,
            "due": {"call_meeting": due, "record_committee_meeting": (day + 2 * _SAMPLE_PERIOD).isoformat()},
        },
        "follow-up-year": {"year_key": NO_CYCLE, "year_starts": f"{day.year}-10-01T08:30:00+07:00"},
        "partnership": {"partnership": "1", "signed": False, "is_closed": False, "committee_position": committee},
        "planning-cycle": {"announced": False},
        "project-change": {
            "change_case": 1,
            "amount": 0,
            "requester": planners,
            "committee_position": committee,
            "regional_position": planners,
            "national_position": planners,
        },
    }
    return samples.get(process_id, {"position": planners, "due": due} if process_id in FEATURE_PROCESSES else {})


def _thai_unit_name(unit: str) -> str:
    area = {**regions(), **clusters()}.get(unit)
    if area is not None:
        return area.name_th
    return f"จังหวัด{provinces()[unit].name_th}" if unit in provinces() else "ประเทศไทย"
