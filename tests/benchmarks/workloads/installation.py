"""Sets up the engine with the whole planning domain on a benchmark database, with staff in every province."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Final

from sqlalchemy import insert

from saanphaen.engine import SYSTEM, Actor, SystemClock
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.roles import group

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

DIAGRAMS: Final = Path(__file__).parents[1] / "diagrams"
FORM: Final = "bench-sign.form"
OUTBOX_EVENTS: Final = ("TaskCreated", "TaskCompleted", "InstanceEnded")
"""The events that are also written to the outbox, as if a webhook had subscribed to them."""

PLANNERS = "province_strategy"
GOVERNOR = "governor"


def planner(province: str) -> Actor:
    """Return the actor who prepares a province's plan."""
    return _actor_for(PLANNERS, province)


def governor(province: str) -> Actor:
    """Return the actor who signs a province's plan."""
    return _actor_for(GOVERNOR, province)


def offices(province: str) -> dict[str, object]:
    """Return the variables that name the candidate groups in the benchmark diagrams."""
    return {"planners": group(PLANNERS, province), "governor": group(GOVERNOR, province), "unit": province}


def province_codes() -> list[str]:
    """Return the codes of the 76 provinces."""
    return list(provinces())


@contextmanager
def installed(url: str, *diagrams: str) -> Iterator[ProcessEngine]:
    """Open the engine on a database, add the staff of every province and deploy the named diagrams."""
    engine = open_engine(url, outbox=OUTBOX_EVENTS)
    try:
        _insert_staff(engine)
        for name in diagrams:
            engine.deploy([DIAGRAMS / f"{name}.bpmn", DIAGRAMS / FORM])
        yield engine
    finally:
        engine.close()


def _insert_staff(engine: ProcessEngine) -> None:
    """Insert a planner and a governor for every province in bulk, because one by one would be too slow."""
    now = SystemClock().now()
    titles: Mapping[str, str] = {PLANNERS: "เจ้าหน้าที่วิเคราะห์", GOVERNOR: "ผู้ว่าราชการ"}
    people = []
    appointments = []
    for code, province in provinces().items():
        for role, title in titles.items():
            actor = _actor_for(role, code)
            people.append({"id": actor.id, "name": f"{title}{province.name_th} (สมมติ)"})
            appointments.append(
                {"person_id": actor.id, "position": actor.capacity, "valid_from": now - dt.timedelta(days=365)}
                | {"recorded_at": now, "recorded_by": SYSTEM.id, "end_reason": ""}
            )
    with engine.unit_of_work() as uow:
        uow.session.execute(insert(Person), people)
        uow.session.execute(insert(PositionAppointment), appointments)


def _actor_for(role: str, province: str) -> Actor:
    position = group(role, province)
    return Actor(f"bench-{role}-{province}", position, frozenset({position}))
