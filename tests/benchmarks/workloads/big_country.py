"""Fills a database with a whole country's work by bulk SQL, for benchmarks of lists, searches and boards.

The data has 76 provinces, 18 clusters and 2,109 people. At full scale it has 5,000 plans in 54 cycles, 50,000
instances, 100,000 open and 400,000 completed tasks with their steps and deadlines, 2,000,000 audit entries and
1,000,000 notifications. The same scale gives the same rows on both databases. Titles, roles and stages come from the
shipped diagrams.

The instances have no stored state, so they can be read but not continued. The audit entries have no real hashes, so the
audit chain does not verify.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import Connection, insert, text

from saanphaen.engine import describe_subjects
from saanphaen.web.core.display.diagrams import steps_of
from saanphaen.workflows.core.places.geography import clusters, provinces, regions
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.plans.models import Cycle, CycleDue, CycleUnit, Document
from saanphaen.workflows.plans.states import CycleKind, CycleState, DocumentState, PlanLevel, ReviewStage
from saanphaen.workflows.processes.calendar_steps import CALENDAR
from saanphaen.workflows.processes.definitions import stage_of
from saanphaen.workflows.simulation.replay.empty_database import NotFresh, holds_work
from tests.benchmarks.workloads.country_people import PARTNERS, populate
from tests.benchmarks.workloads.country_scale import FULL, RecordCounts
from tests.benchmarks.workloads.country_sql import BulkSql

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_OPEN_CYCLES: Final = 3  # older cycles are closed even if some of their plans are unfinished
_HALF_YEAR: Final = dt.timedelta(days=182)

Progress = Callable[[str], None]
"""A callback that receives the name of the data that is inserted next."""


@dataclass(frozen=True, slots=True)
class Country:
    """The IDs of the generated people by position, such as `province_strategy@TH-52`.

    Everybody signs in with their ID and the same password.
    """

    people: Mapping[str, list[str]]


def fill(engine: ProcessEngine, scale: RecordCounts = FULL, *, progress: Progress = lambda _stage: None) -> Country:
    """Fill a database that `workflows.install.open_engine(…, migrate=True, deploy=True)` has prepared.

    Raises:
        NotFresh: The database already contains work.
    """
    if holds_work(engine):
        raise NotFresh
    with engine.unit_of_work() as uow:
        connection = uow.session.connection()
        now = uow.now.replace(microsecond=0)
        sql = BulkSql(connection)
        with sql.bulk():
            progress("people")
            people = populate(connection, uow.now)
            describe_subjects(uow.session, _write_plans(connection, scale, now))
            elements: list[_Element] = []
            for process in PLANNING_CYCLE_PROCESSES:
                deployed = uow.deployments.latest(process)
                elements += _elements(process, deployed.id, uow.deployments.xml(deployed.id))
            _create_helper_tables(connection, people, elements, scale)
            sql.analyze("bench_position", "bench_chair", "bench_kind", "bench_element", "bench_plan")
            for stage, statement in _statements(sql, scale, now):
                progress(stage)
                sql.run(statement)
    return Country(people)


def _write_plans(connection: Connection, scale: RecordCounts, now: dt.datetime) -> dict[str, str]:
    """Insert two cycles a year, oldest first, with their units, due dates and plans.

    Returns the names of the cycles and plans by business key.
    """
    planning_units = [
        (code, PlanLevel.PROVINCE, province.name_th, province.region, province.cluster)
        for code, province in provinces().items()
    ] + [(code, PlanLevel.CLUSTER, cluster.name_th, cluster.region, None) for code, cluster in clusters().items()]
    # Division, rounded up.
    cycle_count = -(-scale.plans // len(planning_units))
    cycles = []
    units = []
    dues = []
    plans: list[dict[str, object]] = []
    for number in range(1, cycle_count + 1):
        age = cycle_count - number
        year = 2571 - age // 2
        kind = CycleKind.REVISION if age % 2 else CycleKind.NEW_PLAN
        code = f"FY{year}-{'REV' if age % 2 else 'NEW'}"
        period = f"พ.ศ. {year}–{year + 4}"
        opened = now - dt.timedelta(days=100) - age * _HALF_YEAR
        cycles.append(
            {"id": number, "code": code, "name": f"แผนพัฒนา {period}", "fiscal_year": year, "kind": str(kind)}
            | {"plan_from": year, "plan_to": year + 4, "cabinet_verb": "approve", "notice_days": 3, "bundle": 0}
            | {"ending_body": "cabinet", "gathering": 0}
            | {"state": str(CycleState.ISSUED if age < _OPEN_CYCLES else CycleState.CLOSED), "opened_by": "p0000"}
            | {"opened_at": opened}
        )
        dues += [
            {"cycle_id": number, "step": step.code, "unit": "", "original_due": due, "due": due}
            for step in CALENDAR
            for due in [opened + dt.timedelta(days=step.days)]
        ]
        for unit, level, name, region, cluster in planning_units:
            units.append(
                {"cycle_id": number, "unit": unit, "level": str(level), "name": name, "region": region}
                | {"cluster": cluster}
            )
            if len(plans) == scale.plans:
                continue
            is_open = len(plans) >= scale.plans - scale.open_plans
            title = f"จังหวัด{name}" if level is PlanLevel.PROVINCE else name
            plans.append(
                {"id": len(plans) + 1, "cycle_id": number, "unit": unit, "level": str(level), "bundle": 0}
                | {"plan_key": f"{code}/{unit}", "title": f"แผนพัฒนา{title} {period}", "opened_at": opened}
                | {"state": str(DocumentState.DRAFTING if is_open else DocumentState.ANNOUNCED)}
                | {"review_stage": str(ReviewStage.AWAITED if is_open else ReviewStage.FINAL)}
            )
    for table, rows in ((Cycle, cycles), (CycleUnit, units), (CycleDue, dues), (Document, plans)):
        connection.execute(insert(table), rows)
    cycle_names = {str(cycle["code"]): str(cycle["name"]) for cycle in cycles}
    plan_titles = {str(plan["plan_key"]): str(plan["title"]) for plan in plans}
    return cycle_names | plan_titles


@dataclass(frozen=True, slots=True)
class _Element:
    """A user task of a diagram, paired with one of its possible candidate positions."""

    definition_id: int
    level: str
    process_id: str
    element_id: str
    name: str
    stage: str
    position: str  # a pattern that can contain {unit}, {home} (the province) and {region}


def _elements(process_id: str, definition_id: int, diagram: bytes) -> Iterator[_Element]:
    levels = {"provincial-plan": ("province",), "cluster-plan": ("cluster",)}.get(process_id, ("province", "cluster"))
    for step in steps_of(diagram, process_id):
        if step.kind == "userTask":
            for level in levels:
                for position in _positions_of(process_id, step.element_id, level):
                    yield _Element(
                        definition_id=definition_id,
                        level=level,
                        process_id=process_id,
                        element_id=step.element_id,
                        name=step.name,
                        stage=stage_of(process_id, step.element_id),
                        position=position,
                    )


def _positions_of(process_id: str, element_id: str, level: str) -> list[str]:
    """Return the patterns of the candidate positions of a step in the shipped diagrams."""
    office, head, body = (
        ("province_strategy", "governor", "province_committee")
        if level == "province"
        else ("cluster_office", "cluster_head", "cluster_committee")
    )
    partners = [f"{role}@{{home}}-{suffix}" for suffix, role, *_ in PARTNERS]
    special = {
        "decide_review": [f"{body}@{{unit}}"],
        "committee_resolution": [f"{body}@{{unit}}"],
        "sign_unchanged": [f"{head}@{{unit}}"],
        "sign_submission": [f"{head}@{{unit}}"],
        "sign_invitation": [f"{head}@{{unit}}"],
        "return_data": [position for position in partners if position.startswith(("agency", "local"))],
        "give_opinion": partners,
        "record_letter": [],  # a national installation has no external bodies
        "record_cluster_letter": [],
        "record_member_input": [],
        "screen": ["central_team@TH"],
        "regional_review": ["regional_subcommittee@{region}"],
        "policy_resolution": ["policy_committee@TH"],
        "criteria_resolution": ["policy_committee@TH"],
        "cabinet_resolution": ["cabinet@TH"],
        "cabinet_criteria": ["cabinet@TH"],
    }
    if element_id in special:
        return special[element_id]
    return ["nesdc@TH"] if process_id in {"national-review", "planning-cycle"} else [f"{office}@{{unit}}"]


def _create_helper_tables(
    connection: Connection, people: Mapping[str, list[str]], elements: list[_Element], scale: RecordCounts
) -> None:
    """Create the temporary tables that the bulk statements join.

    `bench_chair` numbers the holders of each position, and `bench_position` counts them. `bench_element` numbers the
    steps of each process and plan level, and `bench_kind` counts them. `bench_plan` numbers the plans.
    """
    for statement in (
        "CREATE TEMPORARY TABLE bench_position (position TEXT PRIMARY KEY, chairs INTEGER)",
        "CREATE TEMPORARY TABLE bench_chair (position TEXT, n INTEGER, person TEXT, PRIMARY KEY (position, n))",
        "CREATE TEMPORARY TABLE bench_kind (definition_id INTEGER, level TEXT, steps INTEGER)",
        """CREATE TEMPORARY TABLE bench_element (definition_id INTEGER, level TEXT, n INTEGER, process_id TEXT,
          element_id TEXT, name TEXT, stage TEXT, position TEXT, PRIMARY KEY (definition_id, level, n))""",
        """CREATE TEMPORARY TABLE bench_plan (n INTEGER PRIMARY KEY, document_id INTEGER, cycle_id INTEGER, unit TEXT,
          level TEXT, home TEXT, region TEXT, plan_key TEXT, opened BIGINT, is_open INTEGER)""",
    ):
        connection.execute(text(statement))
    connection.execute(
        text("INSERT INTO bench_position VALUES (:position, :chairs)"),
        [{"position": position, "chairs": len(holders)} for position, holders in people.items()],
    )
    connection.execute(
        text("INSERT INTO bench_chair VALUES (:position, :n, :person)"),
        [
            {"position": position, "n": index, "person": person}
            for position, holders in people.items()
            for index, person in enumerate(holders)
        ],
    )
    kinds: dict[tuple[int, str], list[_Element]] = {}
    for element in elements:
        kinds.setdefault((element.definition_id, element.level), []).append(element)
    connection.execute(
        text("INSERT INTO bench_kind VALUES (:definition, :level, :steps)"),
        [{"definition": kind[0], "level": kind[1], "steps": len(steps)} for kind, steps in kinds.items()],
    )
    connection.execute(
        text("INSERT INTO bench_element VALUES (:definition, :level, :n, :process, :element, :name, :stage, :p)"),
        [
            {"definition": step.definition_id, "level": step.level, "n": index, "name": step.name}
            | {"process": step.process_id, "element": step.element_id, "stage": step.stage, "p": step.position}
            for steps in kinds.values()
            for index, step in enumerate(steps)
        ],
    )
    # A cluster's agencies are those of its leading province.
    leads = {province.cluster: code for code, province in provinces().items() if province.leads}
    province_by_unit = {code: code for code in provinces()} | leads
    region_by_unit = {code: province.region for code, province in provinces().items()}
    region_by_unit |= {code: cluster.region for code, cluster in clusters().items()}
    assert set(region_by_unit.values()) <= set(regions())
    plan_rows = connection.execute(
        text(
            "SELECT d.id, d.cycle_id, d.unit, d.level, d.plan_key, d.state, c.opened_at FROM plan_document d"
            " JOIN plan_cycle c ON c.id = d.cycle_id ORDER BY d.id"
        ).columns(
            Document.id,
            Document.cycle_id,
            Document.unit,
            Document.level,
            Document.plan_key,
            Document.state,
            Cycle.opened_at,
        )
    ).all()
    connection.execute(
        text("INSERT INTO bench_plan VALUES (:n, :d, :c, :unit, :level, :home, :region, :key, :opened, :is_open)"),
        [
            {
                "n": index,
                "d": row.id,
                "c": row.cycle_id,
                "unit": row.unit,
                "level": row.level,
                "home": province_by_unit[row.unit],
            }
            | {"region": region_by_unit[row.unit], "key": row.plan_key, "opened": int(row.opened_at.timestamp())}
            | {"is_open": int(index >= scale.plans - scale.open_plans)}
            for index, row in enumerate(plan_rows)
        ],
    )


def _statements(sql: BulkSql, scale: RecordCounts, now: dt.datetime) -> Iterator[tuple[str, str]]:
    """Yield each bulk statement with a progress label, in the order of the foreign keys."""
    from tests.benchmarks.workloads import country_statements

    seconds = int(now.timestamp())
    yield "runs", country_statements.insert_instances(sql, scale)
    yield "runs", country_statements.link_plans_to_instances()
    sql.analyze("bpm_process_instance")
    yield "tasks", country_statements.generate_completed_tasks(sql, scale, seconds)
    yield "tasks", country_statements.generate_open_tasks(sql, scale, seconds)
    yield "tasks", "CREATE UNIQUE INDEX bench_task_id ON bench_task (id)"
    sql.analyze("bench_task")
    yield "tasks", country_statements.insert_tasks(sql)
    yield "candidates", country_statements.insert_candidates(sql)
    yield "steps", country_statements.insert_plan_steps(sql)
    yield "due dates", country_statements.insert_deadlines(sql)
    if scale.history:
        yield "history", country_statements.insert_history(sql)
    yield "messages", country_statements.insert_notifications(sql, scale, seconds)
