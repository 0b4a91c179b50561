"""Marker words that each occur in one province's data only, so that tests can detect leaks."""

from __future__ import annotations

import io
from typing import Final

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions import files
from saanphaen.workflows.plans.handover import file_copies
from saanphaen.workflows.plans.models import Cycle, Document, Observation, PlanStep
from saanphaen.workflows.plans.states import FileRole, RemarkState, StepState
from saanphaen.workflows.processes.tasks.drafts import save_draft
from tests.support.security.permissions import CYCLE, PDF, PermissionSite

CANARIES: Final = {"TH-52": "ขมิ้นน้อย", "TH-51": "กระจาบทอง", "TH-57": "เงือกกรามช้าง", "TH-81": "แร้งพญา"}
"""The markers of Lampang and of a province in the same cluster, the same region and another region."""


def plant(permission_site: PermissionSite, unit: str) -> None:
    """Work on a province's plan, writing its marker word into every text."""
    word = CANARIES[unit]
    key = f"{CYCLE}/{unit}"
    planner = _planner(permission_site, unit)
    act = permission_site.product.act
    act(key, "work_plan", {"note": f"แผนงาน {word}", "questions": f"ข้อมูล {word}"})
    if "close_collection" in permission_site.product.open(key):  # where agencies owe data
        act(key, "close_collection", {"comment": f"ปิดรับ {word}"})
    act(key, "analysis", {"summary": f"วิเคราะห์ {word}"})
    act(key, "survey", {"respondents": 10, "summary": f"สำรวจ {word}"})
    permission_site.product.engine.start(
        "wall", {"who": f"governor@{unit}", "next": f"governor@{unit}", "word": word}, key
    )
    drafting = permission_site.product.task(key, "draft")
    with permission_site.product.engine.unit_of_work(SYSTEM) as uow:
        session = uow.session
        now = uow.now
        document = session.scalars(select(Document).where(Document.plan_key == key)).one()
        stored = permission_site.product.app.extensions["saanphaen"].files.put(io.BytesIO(PDF + word.encode()))
        edition = file_copies.get_or_start_draft(session, document, actor=planner, now=now)
        files.add_file(
            session, document, stored, name=f"{word}.pdf", role=FileRole.PLAN, edition=edition, actor=planner, now=now
        )
        session.add(
            Observation(
                document_id=document.id,
                decision_id=None,
                unit=unit,
                body=DecisionBody.CENTRAL_TEAM,
                text=f"แก้ {word}",
                owner=f"province_strategy@{unit}",
                raised_on=1,
                due_fiscal_year=2572,
                state=RemarkState.OPEN,
                raised_at=now,
                proof="",
            )
        )
        typed = {"v:note": [f"ร่าง {word}"]}
        save_draft(session, drafting.id, typed, person_id=planner.id, now=now)
    with permission_site.product.engine.unit_of_work(permission_site.product.holder("nesdc@TH").actor) as uow:
        commands.reschedule_due_date(
            uow,
            CYCLE,
            step="consultation",
            due=permission_site.product.day(60),
            reason=f"อุทกภัย {word}",
            order_ref=word,
            unit=unit,
        )


def send_to_review(permission_site: PermissionSite, unit: str) -> None:
    """Add an open national screening step for a province's plan."""
    with permission_site.product.engine.unit_of_work(SYSTEM) as uow:
        cycle = uow.session.scalars(select(Cycle).where(Cycle.code == CYCLE)).one()
        uow.session.add(
            PlanStep(
                cycle_id=cycle.id,
                document_id=None,
                process_id="national-review",
                element_id="screen",
                stage="screening",
                task_id=f"screen-{unit}",
                name="กลั่นกรอง",
                groups="central_team@TH",
                due_step="",
                state=StepState.OPEN,
                opened_at=uow.now,
            )
        )


def _planner(permission_site: PermissionSite, unit: str) -> Actor:
    """Return the planner of a province, after giving the office to somebody where nobody has it."""
    office = f"province_strategy@{unit}"
    with permission_site.product.engine.unit_of_work(SYSTEM) as uow:
        if not holders_of(uow.session, office, uow.now):
            register_person(uow.session, f"นักวางแผน {CANARIES[unit]}", person_id=f"planner-{unit}")
            appoint(uow.session, f"planner-{unit}", office, start=uow.now, actor=SYSTEM, now=uow.now)
        return holders_of(uow.session, office, uow.now)[0].actor
