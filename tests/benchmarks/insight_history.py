"""Fills a database with five years of plans, by copying the plans that the demo has really run.

Each of the 94 units (provinces and their clusters) gets a plan in each yearly planning cycle. `PROVINCES` and their
cluster `NU1` are the demo's units. The tables `clock_*` hold task deadlines.
"""

from __future__ import annotations

import datetime as dt
import json
import random
from collections import defaultdict
from collections.abc import Callable, Iterator
from itertools import count
from typing import Any

from sqlalchemy import Connection, Table, func, insert, select, text

from saanphaen.engine import Base, ProcessEngine
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.simulation.demo import build
from saanphaen.workflows.simulation.replay import fy2570
from saanphaen.workflows.simulation.replay.people import NU1, PROVINCES

Record = dict[str, Any]

OFFICE_FACTOR = 10  # The demo asks 3 offices for data and 5 for opinions. A copy asks 30 and 50.
OFFICE_STEPS = {"return_data", "give_opinion"}
TABLES = (  # in the order of their foreign keys
    "bpm_process_instance",
    "bpm_state_part",
    "bpm_task",
    "bpm_history",
    "plan_cycle",
    "plan_cycle_due",
    "plan_cycle_unit",
    "plan_document",
    "plan_step",
    "clock_clock",
    "clock_event",
)


class Copier:
    """Collects changed copies of existing rows, and inserts them together."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self.tables = {name: Base.metadata.tables[name] for name in TABLES}
        self.ids = {
            name: count((connection.scalar(select(func.max(table.c.id))) or 0) + 1)
            for name, table in self.tables.items()
            if "id" in table.c
        }
        self.originals: dict[tuple[str, str, object], list[Record]] = {}
        self.copies: dict[str, list[Record]] = defaultdict(list)
        self.shift_time: Callable[[dt.datetime], dt.datetime] = lambda moment: moment

    def find(self, name: str, column: str, value: object) -> list[Record]:
        """Return the original rows of a table that have this value in a column."""
        if (name, column, value) not in self.originals:
            table = self.tables[name]
            query = select(table).where(table.c[column] == value).order_by(*table.primary_key)
            self.originals[name, column, value] = [dict(row) for row in self.connection.execute(query).mappings()]
        return self.originals[name, column, value]

    def copy(self, table: str, row: Record, /, **changes: object) -> Record:
        """Queue a copy of a row for insertion, with shifted times and a new ID."""
        moved = {column: self.shift_time(value) for column, value in row.items() if isinstance(value, dt.datetime)}
        new = row | moved | changes
        if table in self.ids:
            new["id"] = next(self.ids[table])
        self.copies[table].append(new)
        return new

    def flush(self) -> None:
        """Insert the queued copies."""
        for name, table in self.tables.items():
            if rows := self.copies.pop(name, None):
                self._insert(table, rows)
            if name in self.ids and self.connection.dialect.name == "postgresql":
                self.connection.execute(
                    text("SELECT setval(pg_get_serial_sequence(:table, 'id'), :last)"),
                    {"table": name, "last": next(self.ids[name])},
                )

    def _insert(self, table: Table, rows: list[Record]) -> None:
        if self.connection.dialect.name != "postgresql":
            self.connection.execute(insert(table), rows)
            return
        driver: Any = self.connection.connection.driver_connection
        with (
            driver.cursor() as cursor,
            cursor.copy(f"COPY {table.name} ({', '.join(rows[0])}) FROM STDIN") as stream,
        ):
            for row in rows:
                stream.write_row(tuple(row.values()))


def fill(engine: ProcessEngine) -> None:
    """Extend the demo to four finished cycles and one running cycle. The copies' audit hashes do not verify."""
    rng = random.Random(2571)
    areas: dict[str, Any] = {**provinces(), **clusters()}
    with engine.unit_of_work() as uow:
        copier = Copier(uow.session.connection())
        for code, years_back in (*((fy2570.CYCLE, years) for years in (3, 2, 1, 0)), (build.CYCLE, 0)):
            earlier = dt.timedelta(weeks=52 * years_back)
            copier.shift_time = _time_shifter(uow.now, 1, earlier)
            cycle = _copy_cycle(copier, code, years_back)
            for unit, area in areas.items():
                if not years_back and unit in {*PROVINCES, NU1}:
                    continue
                source = rng.choice(PROVINCES) if unit in provinces() else NU1
                (plan,) = copier.find("plan_document", "plan_key", f"{code}/{source}")
                copier.shift_time = _time_shifter(plan["opened_at"], rng.uniform(0.6, 1), earlier)
                (member, *_others) = copier.find("plan_cycle_unit", "unit", source)
                area_columns = {"name": area.name_th, "region": area.region, "cluster": getattr(area, "cluster", None)}
                copier.copy("plan_cycle_unit", member, cycle_id=cycle["id"], unit=unit, **area_columns)
                _copy_plan(copier, plan, cycle, unit)
            copier.flush()


def _time_shifter(start: dt.datetime, pace: float, earlier: dt.timedelta) -> Callable[[dt.datetime], dt.datetime]:
    """Return a function that scales the time since `start` by `pace`, and subtracts `earlier`."""
    return lambda moment: start + (moment - start) * pace - earlier


def _copy_cycle(copier: Copier, code: str, years_back: int) -> Record:
    """Return a copy of a cycle for an earlier year, or the original if `years_back` is 0."""
    (cycle,) = copier.find("plan_cycle", "code", code)
    if not years_back:
        return cycle
    year = cycle["fiscal_year"] - years_back
    new = copier.copy(
        "plan_cycle", cycle, code=f"FY{year}-REV", name=f"FY{year}", fiscal_year=year, process_instance_id=None
    )
    for due in copier.find("plan_cycle_due", "cycle_id", cycle["id"]):
        copier.copy("plan_cycle_due", due, cycle_id=new["id"])
    return new


def _copy_plan(copier: Copier, original: Record, cycle: Record, unit: str) -> None:
    key = f"{cycle['code']}/{unit}"
    ids: dict[int, int] = {}
    plan = copier.copy("plan_document", original, cycle_id=cycle["id"], unit=unit, plan_key=key)
    for original_instance in copier.find("bpm_process_instance", "business_key", original["plan_key"]):
        parent = ids.get(original_instance["parent_id"], original_instance["parent_id"])
        instance = copier.copy("bpm_process_instance", original_instance, business_key=key, parent_id=parent)
        ids[original_instance["id"]] = instance["id"]
        for part in copier.find("bpm_state_part", "instance_id", original_instance["id"]):
            copier.copy("bpm_state_part", part, instance_id=instance["id"])
        tasks = {
            str(task["id"]): list(_copy_task(copier, task, instance, plan))
            for task in copier.find("bpm_task", "instance_id", original_instance["id"])
        }
        instance["history_count"] = 0
        for entry in copier.find("bpm_history", "instance_id", original_instance["id"]):
            task = json.loads(entry["details"]).get("task")
            for new_task in tasks.get(task, [task]):
                instance["history_count"] += 1
                details = entry["details"].replace(f'"task":"{task}"', f'"task":"{new_task}"')
                copier.copy(
                    "bpm_history", entry, instance_id=instance["id"], seq=instance["history_count"], details=details
                )
    plan["process_instance_id"] = ids[int(original["process_instance_id"])]


def _copy_task(copier: Copier, task: Record, instance: Record, plan: Record) -> Iterator[int]:
    """Yield the IDs of a task's copies. An open task is copied once, to match the instance's stored state."""
    owner = {"instance_id": instance["id"], "business_key": plan["plan_key"]}
    copy_count = OFFICE_FACTOR if task["element_id"] in OFFICE_STEPS and task["ended_at"] else 1
    for number in range(copy_count):
        wait_id = f"{task['wait_id']}-{number}" if number else task["wait_id"]
        task_id = copier.copy("bpm_task", task, wait_id=wait_id, **owner)["id"]
        for step in copier.find("plan_step", "task_id", str(task["id"])):
            copier.copy("plan_step", step, cycle_id=plan["cycle_id"], document_id=plan["id"], task_id=str(task_id))
        for deadline in copier.find("clock_clock", "task_id", task["id"]):
            deadline_id = copier.copy("clock_clock", deadline, task_id=task_id, unit=plan["unit"], **owner)["id"]
            for event in copier.find("clock_event", "clock_id", deadline["id"]):
                copier.copy("clock_event", event, clock_id=deadline_id)
        yield task_id
