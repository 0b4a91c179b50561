"""The planning stages. The province works alone, so national decisions arrive by letter."""

from __future__ import annotations

from dataclasses import replace
from io import BytesIO
from typing import Final

from workflows.budget.action_plans.process.opening import action_cycle, open_action_plans
from workflows.budget.action_plans.screening.commands import record_results
from workflows.budget.action_plans.screening.results import Y1, as_requested
from workflows.budget.action_plans.screening.submission import get_submission
from workflows.budget.evaluation.next_plan import answer_lesson, lessons_for
from workflows.core.money import MILLION_BAHT
from workflows.install import units_for_cycle
from workflows.organization.approvals import requests
from workflows.organization.approvals.commands import Attachment
from workflows.organization.bodies import Body, Outcome
from workflows.organization.roles import ADMIN
from workflows.organization.structure.installation_scope import serve
from workflows.plans.commands import open_cycle
from workflows.plans.content.new_plan.copying import carry_over
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.paper_records.external_decisions import RecordDecisions, ReportedDecision
from workflows.plans.paper_records.recording import Letter
from workflows.plans.rules.steps import usual_calendar
from workflows.plans.schedule.cycles import NewCycle
from workflows.plans.states import CycleKind
from workflows.simulation.demo.action_plan import propose
from workflows.simulation.demo.data_catalogue import UNIT
from workflows.simulation.lifecycle.simulation import SECRETARY, SOURCE, YEAR, Simulation
from workflows.simulation.replay import fy2570
from workflows.simulation.replay.player import sample_pdf
from workflows.simulation.replay.sample_plans import said_in
from workflows.simulation.replay.scenes import scenes_of
from workflows.simulation.replay.script import Scene, at

PLAN: Final = f"{fy2570.CYCLE}/{UNIT}"
ACTION_PLAN: Final = f"{action_cycle(YEAR).code}/{UNIT}"
_PROJECTS: Final = ("p1", "p7", "p8", "p21")


def development_plan(run: Simulation) -> None:
    """Revise the five-year plan, consult on it and announce it."""
    with run.engine.unit_of_work() as uow:
        serve(uow.session, UNIT, actor=uow.actor, now=uow.now)
    _open_cycle(run, "2025-06-13", YEAR, CycleKind.REVISION, YEAR - 4)
    year = replace(next(one for one in fy2570.YEARS if one.key == PLAN), cluster_input=None)
    scenes = [one for one in scenes_of(year) if one.element != "announce"]
    no_letter = {"comment": "ปีนี้ไม่มีโครงการเสนอกลุ่มจังหวัด (สมมติ)"}
    scenes.append(Scene(at=at("2025-07-10"), key=PLAN, element="record_cluster_letter", variables=no_letter))
    run.play(fy2570.with_content(scenes))
    _approve_and_announce(run, "2025-11-20")


def action_plan(run: Simulation) -> None:
    """Propose, rank and submit the year's projects, and record their screening."""
    data = said_in(f"{UNIT}-annual")
    with run.acting(ADMIN) as uow:
        units = units_for_cycle(uow.session, [UNIT], uow.now)
        open_action_plans(uow, YEAR, units, envelopes={UNIT: data["envelope"] * MILLION_BAHT})
    with run.acting() as uow:
        propose(uow, ACTION_PLAN, {key: data["proposals"][key] for key in _PROJECTS})
    run.complete("2025-11-24", "call", asks_agencies=False)
    run.complete("2025-12-08", "rank")
    run.meet("2025-12-17", "committee_resolution")
    run.complete("2025-12-19", "sign_submission", "sign", document_number="ลป 0017.2/2104")
    run.go_to("2026-01-20")
    with run.acting() as uow:
        document = get_document(uow.session, ACTION_PLAN)
        activities = get_submission(uow.session, document).activities
        record_results(uow, document.id, {uid: as_requested(one, Y1) for uid, one in activities.items()}, source=SOURCE)
    _approve_and_announce(run, "2026-02-17")


def next_plan(run: Simulation) -> None:
    """Start the next five-year plan from the last one, and answer the evaluation's lessons."""
    key = f"{_open_cycle(run, '2027-11-01', YEAR + 1, CycleKind.NEW_PLAN, YEAR + 1)}/{UNIT}"
    with run.acting() as uow:
        carry_over(uow, key)
        for offered in lessons_for(uow.session, key):
            answer_lesson(uow, key, offered.lesson.id, used=True)
    run.complete("2027-11-05", "work_plan", note="เริ่มจากผลการประเมินแผนฉบับก่อน", questions="ปัญหาและความต้องการของพื้นที่")


def _open_cycle(run: Simulation, day: str, year: int, kind: CycleKind, first: int) -> str:
    run.go_to(day)
    with run.acting(ADMIN) as uow:
        units = units_for_cycle(uow.session, [UNIT], uow.now)
        new = NewCycle(fiscal_year=year, kind=kind, plan_from=first, plan_to=first + 4, units=units, announced=True)
        code = open_cycle(uow, new)
    run.complete(day, "adopt_criteria", basis=SOURCE, calendar=usual_calendar(run.today), document_number=f"ว {year}")
    return code


def _approve_and_announce(run: Simulation, day: str) -> None:
    run.go_to(day)
    task = run.task("record_letter")
    scan = Attachment("หนังสือแจ้งมติ.pdf", run.store.put(BytesIO(sample_pdf(day))))
    decision = ReportedDecision(Body.CABINET, Outcome.APPROVE, run.today)
    with run.acting() as uow:
        letter = Letter(f"นร 1112/{task.id}", run.today, scan)
        request_id = requests.submit(uow, RecordDecisions(task.id, letter, (decision,))).id
    with run.acting(SECRETARY) as uow:
        requests.confirm(uow, request_id)
    run.complete(day, "announce", announced_on=run.today, url="https://example.go.th/plan", notified=True)
