"""Prepares the morning of the deadline day: each unit has held its consultation and amended its plan, but not sent it."""

from __future__ import annotations

import datetime as dt
import io
import multiprocessing
import os
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from unittest.mock import patch

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.web.plans.seals.office_seal import office_seal
from saanphaen.workflows import install
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.places.geography import clusters, provinces, regions
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid, edit_working_copy
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.simulation.replay.people import office_holder
from saanphaen.workflows.simulation.replay.player import sample_pdf
from saanphaen.workflows.simulation.replay.scenes import FILES_WITHOUT_FORMS
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.soak.harness.staff import PASSWORD
from tests.support.participation.comment_period import assume_meeting_day_over

CYCLE = "FY2571-NEW"
NEXT_CYCLE = "FY2576-NEW"
"""A cycle that waits for its circular, which starts a plan for every unit."""
NESDC = "nesdc@TH"
MISSING_FILES = "เอกสารประกอบจะส่งตามไป"
_PROVINCE_ROLES = ("province_strategy", "province_committee", "governor")
_CLUSTER_ROLES = ("cluster_office", "cluster_committee", "cluster_head")
_NATIONAL_POSITIONS = (NESDC, "central_team@TH", "policy_committee@TH", "cabinet@TH")


@dataclass(frozen=True, slots=True)
class Country:
    """An installation, with the number of its units and of the projects in each plan."""

    url: str
    data_dir: Path
    unit_count: int
    projects: int

    @property
    def units(self) -> list[str]:
        """The codes of the units. Each cluster follows its provinces."""
        members = {
            cluster: [code for code, one in provinces().items() if one.cluster == cluster] for cluster in clusters()
        }
        return [unit for cluster in clusters() for unit in (*members[cluster], cluster)][: self.unit_count]

    @property
    def positions(self) -> list[str]:
        """The positions that have somebody in them. Clusters come first, or a governor would become their head."""
        in_units = [position for unit in reversed(self.units) for position in positions_of(unit)]
        return [*in_units, *_NATIONAL_POSITIONS, *(f"regional_subcommittee@{region}" for region in regions())]

    @property
    def settings(self) -> Settings:
        """The settings that say where the installation keeps its files and its key."""
        return Settings(database_url=self.url, data_dir=self.data_dir, secret_key="k" * 40)


def positions_of(unit: str) -> list[str]:
    """Return the positions of a unit's planner, committee and signer."""
    return [f"{role}@{unit}" for role in (_PROVINCE_ROLES if unit in provinces() else _CLUSTER_ROLES)]


def login_of(position: str) -> str:
    """Return the login of the person who holds a position."""
    return position.lower().replace("@", "-").replace("_", "-")


def prepare(country: Country, after_each_unit: Callable[[], object]) -> None:
    """Fill an empty database. All cores write plans, and the provinces come first because their clusters wait."""
    with closing(install.open_engine(country.url, deploy=True)) as engine:
        _hire(engine, country.positions)
        office_seal(engine, country.settings).create()
        for first_year in (2576, 2571):
            _open_cycle(engine, country.units, first_year)
        today = day_of(engine.clock.now())
        complete_step(engine, CYCLE, "circular", {"document_number": "นร 1100/ว 1", "document_date": today})
        engine.run_due()
        with ProcessPoolExecutor(os.cpu_count(), multiprocessing.get_context("spawn")) as pool:
            for level in (provinces(), clusters()):
                for _ in pool.map(partial(_prepare_plan, country), [unit for unit in country.units if unit in level]):
                    after_each_unit()
                engine.run_due()
        install.search_indexer(engine).run_due()
    run_maintenance(country.url)


def _hire(engine: ProcessEngine, positions: Sequence[str]) -> None:
    hashed = hash_password(PASSWORD)
    with engine.unit_of_work() as uow:
        for position in positions:
            login = login_of(position)
            register_person(uow.session, f"{login} (สมมติ)", person_id=login)
            appoint(uow.session, login, position, start=uow.now - dt.timedelta(days=900), actor=SYSTEM, now=uow.now)
            create_account(uow.session, person_id=login, login=login, password_hash=hashed, now=uow.now)


def _open_cycle(engine: ProcessEngine, units: Sequence[str], first_year: int) -> None:
    """Open a cycle of new plans, and take it as far as its circular."""
    with engine.unit_of_work(office_holder(engine, NESDC, engine.clock.now()).actor) as uow:
        new = NewCycle(
            fiscal_year=first_year,
            kind=CycleKind.NEW_PLAN,
            plan_from=first_year,
            plan_to=first_year + 4,
            units=install.units_for_cycle(uow.session, units, uow.now),
        )
        cycle = commands.open_cycle(uow, new)
    today = day_of(engine.clock.now())
    meeting = {"meeting_no": "1/2569", "meeting_date": today}
    complete_step(engine, cycle, "draft_criteria", {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(today)})
    complete_step(engine, cycle, "criteria_resolution", meeting, "approve")
    complete_step(engine, cycle, "cabinet_criteria", meeting, "approve")


def complete_step(
    engine: ProcessEngine, key: str, step: str, answers: Mapping[str, object], outcome: str | None = None
):
    (task,) = engine.tasks(business_key=key, element_id=step)
    actor = office_holder(engine, task.candidate_groups[0], engine.clock.now()).actor
    engine.complete(task.id, {**answers, **({"outcome": outcome} if outcome else {})}, actor, outcome=outcome)


def _prepare_plan(country: Country, unit: str) -> None:
    """Consult on an uploaded first edition, have the committee return it, and write the second edition."""
    key = f"{CYCLE}/{unit}"
    with closing(install.open_engine(country.url)) as engine:
        complete = partial(complete_step, engine, key)
        today = day_of(engine.clock.now())
        if unit in provinces():
            complete("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
            complete("analysis", {"summary": "วิเคราะห์"})
            complete("survey", {"respondents": 10, "summary": "สำรวจ"})
            if engine.tasks(business_key=key, element_id="cluster_input"):
                complete("cluster_input", {"projects": "เส้นทางท่องเที่ยว", "summary": "สรุป"})
        else:
            complete("consolidate", {"duplicates": "ไม่มี", "note": "รวมแล้ว"})
        files = DirectoryStore(country.data_dir / "files")
        with engine.unit_of_work() as uow:
            for role in FILES_WITHOUT_FORMS:
                stored = files.put(io.BytesIO(sample_pdf(f"{key} {role}")))
                commands.attach_file(uow, key, stored, name=f"{role}.pdf", role=role)
        complete("draft", {"edition": 1, "comment": MISSING_FILES})
        meeting = {"meeting_date": today + dt.timedelta(days=28), "place": "หอประชุม", "channel": "onsite"}
        complete(
            "plan_meeting", meeting | {"invitations": [{"sector": "local", "name": "เทศบาล"}], "comment": MISSING_FILES}
        )
        complete("sign_invitation", {}, "sign")
        assume_meeting_day_over(engine, key)
        complete("hold_meeting", {"held_on": today, "attendance": [], "opinions": [], "summary": "สรุป"})
        resolution = {"meeting_no": "1/2569", "meeting_date": today, "comment": "ปรับตามความเห็นของที่ประชุม"}
        complete("committee_resolution", resolution, "return")
        write_content(engine, country, unit)


def write_content(engine: ProcessEngine, country: Country, unit: str) -> None:
    """Write the benchmarks' plan with the unit's own places, budget and IDs."""
    province = next(code for code, one in provinces().items() if unit in (code, one.cluster))
    content_plans._places.cache_clear()
    own = patch.multiple(content_plans, UNIT=province, uid=lambda kind, index: derive_uid(unit, str(kind), index))
    with own, engine.unit_of_work() as uow, edit_working_copy(uow, f"{CYCLE}/{unit}") as copy:
        for item in content_plans.objects(country.projects, seed=country.units.index(unit)):
            body = item.body
            if isinstance(body, Project):
                body = replace(body, parties=tuple(replace(party, unit=unit) for party in body.parties))
            elif isinstance(body, Activity) and unit in clusters():
                body = replace(body, money=tuple(replace(amount, source=CLUSTER_SOURCE) for amount in body.money))
            copy.add(replace(item, body=body))
