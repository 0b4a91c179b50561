"""The planning stages of the simulation that follows one province through the life of a plan.

The development plan covers five years, and the action plan is the budget request for one of them. The installation
serves one province, so national decisions arrive by letter and a planner records them.
"""

from __future__ import annotations

from dataclasses import replace
from io import BytesIO
from typing import Final

from saanphaen.workflows.budget.action_plans.process.opening import action_cycle, open_action_plans
from saanphaen.workflows.budget.action_plans.screening.commands import record_results
from saanphaen.workflows.budget.action_plans.screening.results import Y1, result_for_full_request
from saanphaen.workflows.budget.action_plans.screening.submission import get_submission
from saanphaen.workflows.budget.evaluation.next_plan import answer_lesson, lessons_for
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.content.new_plan.copying import carry_over
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.paper_records.external_decisions import RecordDecisions, ReportedDecision
from saanphaen.workflows.plans.paper_records.recording import Letter
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.simulation.demo.action_plan import enter_sample_proposals
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT
from saanphaen.workflows.simulation.lifecycle.simulation import SECRETARY, SOURCE, YEAR, Simulation
from saanphaen.workflows.simulation.replay import fy2570
from saanphaen.workflows.simulation.replay.player import sample_pdf
from saanphaen.workflows.simulation.replay.sample_plans import load_sample
from saanphaen.workflows.simulation.replay.scenes import plan_scenes
from saanphaen.workflows.simulation.replay.script import Scene, at

PLAN: Final = f"{fy2570.CYCLE}/{UNIT}"
ACTION_PLAN: Final = f"{action_cycle(YEAR).code}/{UNIT}"
# The keys of the sample projects that the action plan proposes.
_PROJECTS: Final = ("p1", "p7", "p8", "p21")


def development_plan(simulation: Simulation) -> None:
    """Revise the five-year plan, consult on it and announce it."""
    with simulation.engine.unit_of_work() as uow:
        set_served_unit(uow.session, UNIT, actor=uow.actor, now=uow.now)
    _open_cycle(simulation, "2025-06-13", YEAR, CycleKind.REVISION, YEAR - 4)
    year = replace(next(plan_year for plan_year in fy2570.PLAN_TIMELINES if plan_year.key == PLAN), cluster_input=None)
    scenes = [scene for scene in plan_scenes(year) if scene.element != "announce"]
    no_letter = {"comment": "ปีนี้ไม่มีโครงการเสนอกลุ่มจังหวัด (สมมติ)"}
    scenes.append(Scene(at=at("2025-07-10"), key=PLAN, element="record_cluster_letter", variables=no_letter))
    simulation.play(fy2570.with_content(scenes))
    _approve_and_announce(simulation, "2025-11-20")


def action_plan(simulation: Simulation) -> None:
    """Propose, rank and submit the year's projects, and record their screening."""
    annual_spec = load_sample(f"{UNIT}-annual")
    with simulation.acting(ADMIN) as uow:
        units = units_for_cycle(uow.session, [UNIT], uow.now)
        open_action_plans(uow, YEAR, units, envelopes={UNIT: annual_spec["envelope"] * MILLION_BAHT})
    with simulation.acting() as uow:
        enter_sample_proposals(uow, ACTION_PLAN, {key: annual_spec["proposals"][key] for key in _PROJECTS})
    simulation.complete("2025-11-24", "call", asks_agencies=False)
    simulation.complete("2025-12-08", "rank")
    simulation.approve_in_meeting("2025-12-17", "committee_resolution")
    simulation.complete("2025-12-19", "sign_submission", "sign", document_number="ลป 0017.2/2104")
    simulation.go_to("2026-01-20")
    with simulation.acting() as uow:
        document = get_document(uow.session, ACTION_PLAN)
        activities = get_submission(uow.session, document).activities
        # The screening result Y1 means that the request is supported.
        record_results(
            uow,
            document.id,
            {uid: result_for_full_request(activity, Y1) for uid, activity in activities.items()},
            source=SOURCE,
        )
    _approve_and_announce(simulation, "2026-02-17")


def next_plan(simulation: Simulation) -> None:
    """Start the next five-year plan from the last one, and answer the evaluation's lessons."""
    key = f"{_open_cycle(simulation, '2027-11-01', YEAR + 1, CycleKind.NEW_PLAN, YEAR + 1)}/{UNIT}"
    with simulation.acting() as uow:
        carry_over(uow, key)
        for offered in lessons_for(uow.session, key):
            answer_lesson(uow, key, offered.lesson.id, used=True)
    simulation.complete(
        "2027-11-05", "work_plan", note="เริ่มจากผลการประเมินแผนฉบับก่อน", questions="ปัญหาและความต้องการของพื้นที่"
    )


def _open_cycle(simulation: Simulation, day: str, year: int, kind: CycleKind, first_year: int) -> str:
    """Open a planning cycle, adopt its criteria and return its code."""
    simulation.go_to(day)
    with simulation.acting(ADMIN) as uow:
        units = units_for_cycle(uow.session, [UNIT], uow.now)
        new_cycle = NewCycle(
            fiscal_year=year, kind=kind, plan_from=first_year, plan_to=first_year + 4, units=units, announced=True
        )
        code = open_cycle(uow, new_cycle)
    simulation.complete(
        day, "adopt_criteria", basis=SOURCE, calendar=usual_calendar(simulation.today), document_number=f"ว {year}"
    )
    return code


def _approve_and_announce(simulation: Simulation, day: str) -> None:
    """Record the Cabinet's approval from a letter, have a second person confirm it, and announce the plan."""
    simulation.go_to(day)
    task = simulation.task("record_letter")
    scan = Attachment("หนังสือแจ้งมติ.pdf", simulation.store.put(BytesIO(sample_pdf(day))))
    decision = ReportedDecision(DecisionBody.CABINET, DecisionOutcome.APPROVE, simulation.today)
    with simulation.acting() as uow:
        letter = Letter(f"นร 1112/{task.id}", simulation.today, scan)
        request_id = requests.submit(uow, RecordDecisions(task.id, letter, (decision,))).id
    with simulation.acting(SECRETARY) as uow:
        requests.confirm(uow, request_id)
    simulation.complete(day, "announce", announced_on=simulation.today, url="https://example.go.th/plan", notified=True)
