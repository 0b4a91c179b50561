"""Replays the plan revision of fiscal year 2570 for the cluster NU1 and its four provinces.

The cluster is a group of provinces with a joint plan: Chiang Mai (TH-50), Lamphun (TH-51), Lampang (TH-52) and Mae Hong
Son (TH-58). The replay plays a script of scenes, each of which is one dated action of an office. Years such as 2568 are
in the Buddhist Era (2568 is 2025).

These dates are real: the criteria were approved on 22 May 2568, and plans were due on 31 July 2568. On 19 August, after
that deadline had passed, it was extended to 30 September 2568. The central team's screening lasted until October 2568.
Every other step has a plausible date and is marked as `assumed`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Generator, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from saanphaen.workflows import install
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.schedule.cycles import NewCycle, UnitOfCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.processes.calendar_steps import CALENDAR
from saanphaen.workflows.simulation.replay import plan_content
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.empty_database import fresh_installation
from saanphaen.workflows.simulation.replay.people import (
    LOCAL_GOVERNMENT_ROLE,
    NU1,
    PROVINCES,
    agency_position,
    district_office_position,
    office_holder,
)
from saanphaen.workflows.simulation.replay.player import NATION, Player
from saanphaen.workflows.simulation.replay.report import ReplayResult, StepLine
from saanphaen.workflows.simulation.replay.sample_plans import Round, invented_uid, load_sample
from saanphaen.workflows.simulation.replay.scenes import (
    FILES_WITHOUT_FORMS,
    ConsultationDates,
    PlanTimeline,
    day,
    meeting_answers,
    outcomes,
    plan_scenes,
)
from saanphaen.workflows.simulation.replay.script import EditingScene, PlanAction, ReschedulingScene, Scene, at

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

CYCLE = "FY2570-REV"
# the position (role@unit) of the national planning agency
NESDC = "nesdc@TH"
CYCLE_OPENED_AT = at("2025-05-06", "09:00")
_DUE_DATE_BY_STEP = {
    "review_decision": "2025-06-20",
    "work_plan": "2025-06-24",
    "data_returns": "2025-07-04",
    "analysis": "2025-07-08",
    "survey": "2025-07-09",
    "cluster_inputs": "2025-07-09",
    "draft": "2025-07-16",
    "cluster_draft": "2025-07-18",
    "consultation": "2025-07-23",
    "committee": "2025-07-25",
    "submission": "2025-07-31",
    "central_screening": "2025-10-31",
    "regional_review": "2026-03-31",
    "policy_committee": "2026-05-29",
    "cabinet": "2026-08-31",
    "notification": "2026-09-04",
    "announcement": "2026-09-30",
}
PLAN_TIMELINES = (
    PlanTimeline(
        key=f"{CYCLE}/TH-50",
        letter_prefix="ชม 0017.2",
        review="2025-06-18",
        work_plan="2025-06-19",
        data_replies=(
            (agency_position("TH-50"), "2025-06-26"),
            (district_office_position("TH-50"), "2025-06-27"),
            (f"{LOCAL_GOVERNMENT_ROLE}@TH-50-PAO", "2025-06-30"),
        ),
        analysis="2025-07-03",
        survey="2025-07-08",
        cluster_input="2025-07-04",
        draft="2025-07-14",
        consultation=ConsultationDates(
            planned="2025-07-14",
            signed="2025-07-15",
            meeting="2025-07-21",
            held="2025-07-21",
            answered="2025-07-22",
            amended="2025-07-22",
            written_opinions=((agency_position("TH-50"), "2025-07-17"),),
        ),
        committee="2025-07-24",
        sign="2025-07-31",
        announce="2026-09-07",
    ),
    PlanTimeline(
        key=f"{CYCLE}/TH-51",
        letter_prefix="ลพ 0017.2",
        review="2025-06-17",
        work_plan="2025-06-20",
        data_replies=(
            (agency_position("TH-51"), "2025-06-27"),
            (district_office_position("TH-51"), "2025-06-30"),
            (f"{LOCAL_GOVERNMENT_ROLE}@TH-51-PAO", "2025-07-01"),
        ),
        analysis="2025-07-04",
        survey="2025-07-09",
        cluster_input="2025-07-07",
        draft="2025-07-15",
        consultation=None,
        committee="2025-07-23",
        sign="2025-07-30",
        announce="2026-09-04",
    ),
    PlanTimeline(
        key=f"{CYCLE}/TH-52",
        letter_prefix="ลป 0017.2",
        review="2025-06-19",
        work_plan="2025-06-24",
        data_replies=(
            (agency_position("TH-52"), "2025-07-02"),
            (district_office_position("TH-52"), "2025-07-02"),
            (f"{LOCAL_GOVERNMENT_ROLE}@TH-52-PAO", "2025-07-03"),
        ),
        analysis="2025-07-07",
        survey="2025-07-09",
        cluster_input="2025-07-09",
        draft="2025-07-16",
        consultation=ConsultationDates(
            planned="2025-07-17",
            signed="2025-07-18",
            meeting="2025-07-23",
            held="2025-09-09",
            answered="2025-09-12",
            amended="2025-09-15",
            written_opinions=((agency_position("TH-52"), "2025-07-21"),),
        ),
        committee="2025-09-19",
        sign="2025-09-26",
        announce="2026-09-11",
    ),
    # This province is late. It gets no data from its local government, sends its input to the cluster after the cut-off
    # date, and submits its plan after the extended deadline.
    PlanTimeline(
        key=f"{CYCLE}/TH-58",
        letter_prefix="มส 0017.2",
        review="2025-06-20",
        work_plan="2025-06-24",
        data_replies=((district_office_position("TH-58"), "2025-07-02"), (agency_position("TH-58"), "2025-07-03")),
        data_collection_closed="2025-07-04",
        analysis="2025-07-08",
        survey="2025-07-09",
        cluster_input="2025-07-21",
        draft="2025-07-16",
        consultation=ConsultationDates(
            planned="2025-07-17",
            signed="2025-07-18",
            meeting="2025-07-23",
            held="2025-09-11",
            answered="2025-09-15",
        ),
        committee="2025-09-24",
        sign="2025-10-03",
        announce="2026-09-14",
    ),
    PlanTimeline(
        key=f"{CYCLE}/{NU1}",
        letter_prefix="ชม 0017.3",
        review="2025-06-20",
        consolidate="2025-07-14",
        draft="2025-07-16",
        consultation=ConsultationDates(
            planned="2025-07-16",
            signed="2025-07-17",
            meeting="2025-07-22",
            held="2025-07-22",
            answered="2025-07-23",
        ),
        committee="2025-07-25",
        sign="2025-07-31",
        announce="2026-09-09",
    ),
)
_SCREENING_DATES = {
    "TH-51": "2025-10-06",
    "TH-50": "2025-10-07",
    NU1: "2025-10-08",
    "TH-52": "2025-10-09",
    "TH-58": "2025-10-16",
}
_REMARK = "ให้ระบุข้อมูลฐานและค่าเป้าหมายรายปีของตัวชี้วัดคุณภาพอากาศให้ชัดเจน"
_EXTENSION_REASON = "อุทกภัยและสถานการณ์ชายแดน"
_EXTENSION_ORDER = "มติคณะรัฐมนตรี 19 สิงหาคม 2568"


def script(years: Sequence[PlanTimeline] = PLAN_TIMELINES) -> list[Scene | ReschedulingScene]:
    """Return the scenes of the year. The editions have uploaded files but no structured content."""
    scenes: list[Scene | ReschedulingScene] = list(_criteria_scenes())
    for timeline in years:
        scenes += plan_scenes(timeline)
    # The cluster accepts an addendum, which is the input that the late province sent after the cut-off date.
    scenes.append(
        Scene(
            at=at("2025-07-22", "09:00"),
            key=f"{CYCLE}/{NU1}",
            element="settle_addendum",
            outcome="accept",
            comment="นำเข้าฉบับนี้ได้ทันก่อนประชุม",
        )
    )
    for step, due, assumed in (
        ("submission", "2025-09-30", False),
        ("consultation", "2025-09-12", True),
        ("committee", "2025-09-24", True),
    ):
        scenes.append(
            ReschedulingScene(
                at=at("2025-08-19", "15:00"),
                cycle=CYCLE,
                step=step,
                due=day(due),
                reason=_EXTENSION_REASON,
                order_ref=_EXTENSION_ORDER,
                office=NESDC,
                assumed=assumed,
            )
        )
    scenes += _national_review_scenes()
    return sorted(scenes, key=lambda scene: scene.at)


def script_with_content(
    years: Sequence[PlanTimeline] = PLAN_TIMELINES,
) -> list[Scene | ReschedulingScene | EditingScene]:
    """Return the scenes of `script`, adding the writing of the plans and the screener's remarks."""
    return with_content(script(years))


def with_content(steps: Iterable[Scene | ReschedulingScene]) -> list[Scene | ReschedulingScene | EditingScene]:
    """Add the writing of the plans and the screener's remarks to scripted steps."""
    scenes: list[Scene | ReschedulingScene | EditingScene] = []
    for scene in steps:
        if not isinstance(scene, Scene):
            scenes.append(scene)
        elif scene.upload:
            actions: list[PlanAction] = []
            if scene.element == "draft":
                actions.append(partial(plan_content.begin_sample_plan, until=Round.DRAFT))
            else:
                actions.append(plan_content.amend)
            if scene.key.endswith(NU1):
                actions.append(plan_content.adopt_member_projects)
            scenes += [EditingScene(at=scene.at, key=scene.key, action=action) for action in actions]
            scenes.append(replace(scene, upload=FILES_WITHOUT_FORMS))
        elif scene.plan is not None:
            unit = scene.plan.rpartition("/")[2]
            # A pin is a reviewer's remark on one part of the plan.
            pins = {invented_uid(unit, key): remark for key, remark in load_sample(unit).get("pins", {}).items()}
            scenes.append(replace(scene, pins=pins))
        else:
            scenes.append(scene)
    return scenes


def open_cycle(engine: ProcessEngine, units: Sequence[UnitOfCycle]) -> None:
    """Open the cycle as the holder of the NESDC position."""
    new_cycle = NewCycle(fiscal_year=2570, kind=CycleKind.REVISION, plan_from=2566, plan_to=2570, units=units)
    with engine.unit_of_work(office_holder(engine, NESDC, CYCLE_OPENED_AT).actor) as uow:
        commands.open_cycle(uow, new_cycle)


def replay(database_url: str, *, files: Path | None = None) -> Generator[tuple[int, int, StepLine], None, ReplayResult]:
    """Replay the year on an empty database, and return the result.

    For each finished step, yield the number of scenes played, the total number of scenes and the step.

    Raises:
        NotFresh: The database already contains work.
    """
    clock = ScriptClock(CYCLE_OPENED_AT)
    with fresh_installation(database_url, clock, files) as (engine, store):
        with engine.unit_of_work() as uow:
            units = install.units_for_cycle(uow.session, [*PROVINCES, NU1], uow.now)
        open_cycle(engine, units)
        player = Player(
            engine, clock=clock, find_performer=lambda office, when: office_holder(engine, office, when), store=store
        )
        scenes = script_with_content()
        steps: list[StepLine] = []
        for done, scene_steps in enumerate(player.play(scenes), start=1):
            steps += scene_steps
            for step in scene_steps:
                yield done, len(scenes), step
        report = engine.verify_audit()
        states = {key.rpartition("/")[2]: state for key, state in _states(engine)}
        return ReplayResult(tuple(steps), states, report.entries, report.verified)


def _criteria_scenes() -> Iterator[Scene]:
    labels = {step.code: step.name for step in CALENDAR}
    calendar = [{"step": code, "label": labels[code], "due": day(due)} for code, due in _DUE_DATE_BY_STEP.items()]
    yield Scene(
        at=at("2025-05-12"),
        key=CYCLE,
        element="draft_criteria",
        variables={"basis": "หลักเกณฑ์การทบทวนแผน ปีงบประมาณ พ.ศ. 2570", "calendar": calendar},
    )
    yield Scene(
        at=at("2025-05-22", "14:00"),
        key=CYCLE,
        element="criteria_resolution",
        outcome="approve",
        variables=meeting_answers("1/2568", "2025-05-22"),
        assumed=False,
    )
    yield Scene(
        at=at("2025-06-10", "13:00"),
        key=CYCLE,
        element="cabinet_criteria",
        outcome="approve",
        variables=meeting_answers("23/2568", "2025-06-10"),
    )
    yield Scene(
        at=at("2025-06-13"),
        key=CYCLE,
        element="circular",
        variables={"document_number": "นร 1100/ว 2570", "document_date": dt.date(2025, 6, 13)},
    )


def _national_review_scenes() -> Iterator[Scene]:
    for unit, screened in _SCREENING_DATES.items():
        yield Scene(
            at=at(screened),
            key=CYCLE,
            element="screen",
            plan=f"{CYCLE}/{unit}",
            outcome="approve",
            comment="ครบถ้วน สอดคล้องกับเป้าหมายภาค",
        )
    yield Scene(
        at=at("2026-03-19"),
        key=CYCLE,
        element="regional_review",
        variables={**meeting_answers("1/2569", "2026-03-19"), "outcomes": outcomes("agree")},
    )
    yield Scene(
        at=at("2026-05-21"),
        key=CYCLE,
        element="policy_resolution",
        variables={**meeting_answers("1/2569", "2026-05-21"), "outcomes": outcomes("agree")},
    )
    exceptions = {"TH-52": {"decision": "approve_with_observations", "observations": _REMARK}}
    yield Scene(
        at=at("2026-08-18"),
        key=CYCLE,
        element="cabinet_resolution",
        variables={**meeting_answers("33/2569", "2026-08-18"), "outcomes": outcomes("approve", exceptions)},
    )
    yield Scene(
        at=at("2026-08-25"),
        key=CYCLE,
        element="circulate",
        variables={"document_number": "นร 1100/ว 3391", "document_date": dt.date(2026, 8, 25)},
    )


def _states(engine: ProcessEngine) -> Iterator[tuple[str, str]]:
    """Yield the business key and state of each plan's instance. The cycle's instance has the key `NATION`."""
    for instance in engine.instances(limit=1_000):
        if instance.process_id in ("provincial-plan", "cluster-plan"):
            yield str(instance.business_key), str(instance.state)
        if instance.process_id == commands.CYCLE_PROCESS:
            yield NATION, str(instance.state)
