"""Builds the initial variables for a test run of a process, for one unit in one cycle."""

from __future__ import annotations

import datetime as dt
from collections import ChainMap
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import NotFound, Process, UnitOfWork
from saanphaen.workflows.core.calendar import OFFICE_OPENS, moment_of, read_calendar
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION, cluster_of, clusters, provinces, regions
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES, OFFICE_VARIABLE
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.roles import UnitKind, group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.schedule.cycles import USUAL_NOTICE_DAYS, find_cycle, plan_key
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.plans.states import CycleKind, PlanLevel
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults
from saanphaen.workflows.processes.deploy_rules.playable.supplied_names import names_given_to, names_set_by_steps
from saanphaen.workflows.processes.deploy_rules.playable.unset_names import names_never_set
from saanphaen.workflows.simulation.test_runs.autoplay import with_examples
from saanphaen.workflows.simulation.test_runs.environment import deployed_decisions
from saanphaen.workflows.simulation.test_runs.start_inputs import StartInput, start_inputs

# the placeholder code for a test run without a planning cycle
NO_CYCLE: Final = "TRIAL"
_SAMPLE_PERIOD: Final = dt.timedelta(days=14)
_IDENTIFIERS: Final = frozenset({"unit", "cycle", "plan_key"})  # The test run itself needs these for its calendar.


class StartData(NamedTuple):
    """The variables with which a test run begins unless the tester changes them, and the inputs to ask for."""

    variables: dict[str, object]
    inputs: list[StartInput]


def start_data(
    read: UnitOfWork, process: Process | None, files: Mapping[str, bytes], *, unit: str, cycle: str, day: dt.date
) -> StartData:
    """Return the start of a test run. A value that real cases lack is left out, so that it cannot choose a path."""
    data = planning_data(read.session, unit, cycle, day, process.id if process else "")
    if process is None:
        return StartData(data, [])
    lacking = names_never_set(process, files) if process.id in SHIPPED else data.keys() - names_given_to(process.id)
    derived = {name: value for name, value in data.items() if name in _IDENTIFIERS or name not in lacking}
    inputs = list(
        {asked.name: asked for asked in _inputs_with_calls(read, process, files, set(derived), set())}.values()
    )
    samples = [(start_input.name, start_input.sample) for start_input in inputs if start_input.sample is not None]
    return StartData(with_examples(derived, samples), inputs)


def _inputs_with_calls(
    read: UnitOfWork, process: Process, files: Mapping[str, bytes], supplied: set[str], seen: set[str]
) -> Iterator[StartInput]:
    """Yield the inputs of a process, and of the office's own processes to which it passes all its variables."""
    seen.add(process.id)
    tables = ChainMap(*deployed_decisions(read.session, [process], files))
    yield from start_inputs(process, {**tables, **files}, supplied)
    for step in process.elements.values():
        called_id = step.call.process_id.text if step.call and step.call.propagate_all_parent_variables else ""
        if called_id and called_id not in {*SHIPPED, *seen}:
            with suppress(NotFound):  # The draft's check reports a process that is not deployed.
                version = read.deployments.latest(called_id).id
                passed = supplied | names_set_by_steps(process, StepResults(process, files))
                yield from _inputs_with_calls(
                    read, read.deployments.process(version), read.deployments.files(version), passed, seen
                )


def planning_data(session: Session, unit: str, cycle: str, day: dt.date, process_id: str = "") -> dict[str, object]:
    """Return the variables with which the planning processes start.

    Args:
        session: A session of the installation's database.
        unit: A province, a cluster, a region or the nation.
        cycle: The code of the cycle whose calendar applies, or an empty string for none.
        day: The date on which the test run starts.
        process_id: The tested process. A feature's process also gets the positions and dates that the feature sets.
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
        "budget-reentry": {"opens_at": moment_of(day, OFFICE_OPENS).isoformat(), "due": due},
        "committee-meeting": {
            "organisers": [planners],
            "signer": group("cluster_head" if is_cluster else "governor", unit),
            "due": {"call_meeting": due, "record_committee_meeting": (day + 2 * _SAMPLE_PERIOD).isoformat()},
        },
        "follow-up-year": {"year_key": NO_CYCLE, "year_starts": f"{day.year}-10-01T08:30:00+07:00"},
        "partnership": {"partnership": "1", "committee_position": committee},
        "project-change": {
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
