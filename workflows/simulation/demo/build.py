"""Builds the demo data: a planning cycle in progress for the cluster NU1.

The data is created by the same services as real work, on a simulated clock that runs up to the present. A `Player` runs
a script of dated scenes, each of which completes a task or changes a plan's data.

A cluster is a group of provinces with a joint plan. NU1 consists of Chiang Mai (TH-50), Lamphun (TH-51), Lampang
(TH-52) and Mae Hong Son (TH-58), which is late in the demo. Fiscal years are in the Buddhist Era.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Executor
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from saanphaen.workflows import install
from saanphaen.workflows.core.calendar import BANGKOK, shipped_calendar
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.models import Setting
from saanphaen.workflows.core.personal_data.documents import DocumentCheck
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.assignments.assign_parts import assign
from saanphaen.workflows.plans.content.publication.searches import record_search, unsearched_files
from saanphaen.workflows.plans.schedule.cycles import NewCycle, UnitOfCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.processes.calendar_steps import CALENDAR
from saanphaen.workflows.simulation.demo import data_catalogue, plan_book
from saanphaen.workflows.simulation.demo.absence import add_past_absence
from saanphaen.workflows.simulation.demo.action_plan import add_action_plan
from saanphaen.workflows.simulation.demo.budget import add_budget_year
from saanphaen.workflows.simulation.demo.conversation import add_conversation
from saanphaen.workflows.simulation.demo.history import last_year, with_claims
from saanphaen.workflows.simulation.demo.marker import DEMO_SETTING, DemoRefused, is_demo
from saanphaen.workflows.simulation.demo.nation import add_national_spending, add_neighbours
from saanphaen.workflows.simulation.demo.paper_reply import record_reply
from saanphaen.workflows.simulation.demo.registered_plan import register_plan
from saanphaen.workflows.simulation.demo.visits import add_visits
from saanphaen.workflows.simulation.replay import fy2570, opinions, plan_content
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.empty_database import holds_work
from saanphaen.workflows.simulation.replay.participation.committees import add_meeting, add_planned_meeting
from saanphaen.workflows.simulation.replay.participation.invitations import add_replies
from saanphaen.workflows.simulation.replay.participation.partnerships import add_partnership
from saanphaen.workflows.simulation.replay.participation.stakeholders import add_stakeholders
from saanphaen.workflows.simulation.replay.participation.surveys import add_survey
from saanphaen.workflows.simulation.replay.people import (
    LOCAL_GOVERNMENT_ROLE,
    NU1,
    PROVINCES,
    agency_position,
    district_office_position,
    office_holder,
    seed_invented_people,
)
from saanphaen.workflows.simulation.replay.player import Player
from saanphaen.workflows.simulation.replay.sample_plans import Round, invented_uid, load_sample
from saanphaen.workflows.simulation.replay.scenes import FILES_WITHOUT_FORMS, meeting_answers
from saanphaen.workflows.simulation.replay.script import EditingScene, Scene, at

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_LOADING = "loading"
FISCAL_YEAR = 2571
CYCLE = f"FY{FISCAL_YEAR}-NEW"
_OPENED_DAYS_AGO = 48  # working days ago
_LETTER_PREFIXES = {"TH-50": "ชม", "TH-51": "ลพ"}  # each province's prefix for letter numbers
_DUE_OFFSETS = {  # Working days from today, like all offsets below, so that no date is a holiday.
    "review_decision": -32,
    "work_plan": -32,
    "data_returns": -22,
    "analysis": -18,
    "survey": -15,
    "cluster_inputs": -13,
    "draft": -1,
    "cluster_draft": 2,
    "consultation": 17,
    "committee": 22,
    "submission": 27,
    "central_screening": 36,
    "regional_review": 61,
    "policy_committee": 86,
    "cabinet": 114,
    "notification": 121,
    "announcement": 143,
}

Progress = Callable[[int, int], None]
"""A callback that receives the number of scenes played and the total number of scenes."""


def load(
    database_url: str,
    *,
    now: dt.datetime,
    store: FileStore,
    progress: Progress | None = None,
    site: str = "",
    pool: Executor | None = None,
) -> bool:
    """Fill an empty database with the demo, and return False if the demo was already loaded.

    Links in generated documents point to `site`.

    With a `pool`, the official forms are rendered in parallel with the rest.

    Raises:
        DemoRefused: The database contains real work, or a demo that was only partly loaded.
    """
    today = now.astimezone(BANGKOK).date()
    opened = at(_workday(today, -_OPENED_DAYS_AGO).isoformat(), "09:00")
    history = list(with_claims(last_year()))
    has_history = history[-1].at < opened
    clock = ScriptClock(fy2570.CYCLE_OPENED_AT if has_history else opened)
    engine = install.open_engine(database_url, clock=clock, migrate=True)
    try:
        if is_demo(engine):
            _require_fully_loaded(engine)
            install.deploy_missing(engine)
            return False
        if holds_work(engine):
            raise DemoRefused
        install.deploy_definitions(engine)
        with engine.unit_of_work() as uow:
            uow.session.add(Setting(name=DEMO_SETTING, value=_LOADING))
            seed_invented_people(uow.session, uow.now)
            plan_content.seed_references(uow.session, uow.now)
            units = install.units_for_cycle(uow.session, [*PROVINCES, NU1], uow.now)
        player = Player(
            engine,
            clock=clock,
            find_performer=lambda office, when: office_holder(engine, office, when),
            store=store,
            site=site,
            pool=pool,
        )
        scenes = list(with_claims(scene for scene in _scenes(today, store) if scene.at <= now))
        total = len(scenes) + (len(history) if has_history else 0)
        done = 0
        if has_history:  # last year's cycle: plans in force, and a remark that this year's edition must answer
            fy2570.open_cycle(engine, units)
            for _lines in player.play(history):
                done += 1
                _report_progress(progress, done, total)
        player.pass_time(opened)
        _open_cycle(engine, units, opened)
        for _lines in player.play(scenes):
            done += 1
            _report_progress(progress, done, total)
        player.pass_time(now)
        register_plan(engine, store, now)
        add_neighbours(engine)
        add_action_plan(engine, now)
        add_national_spending(engine, now)
        add_budget_year(engine, now)
        add_visits(engine, store, now)
        add_stakeholders(engine, "TH-52")
        add_partnership(engine, "TH-52")
        add_survey(engine, "TH-52")
        add_meeting(engine, "TH-52", now)
        add_planned_meeting(engine, "TH-51", now)
        add_conversation(engine, "TH-58", until=_workday(today, 8))
        add_past_absence(engine, "TH-51", day=_workday(today, -44))
        engine.run_due()  # computes the early warnings
        _finish_loading(engine, now)
    finally:
        engine.close()
    return True


def _finish_loading(engine: ProcessEngine, now: dt.datetime) -> None:
    with engine.unit_of_work() as uow:
        # Every book is a `sample_pdf`, whose fixed text is known to be clean. Searching each would slow the loading.
        for sha256, media_type in unsearched_files(uow.session).items():
            record_search(uow.session, sha256, media_type, DocumentCheck(is_complete=True), uow.now)
        _demo_setting(uow.session).value = now.isoformat()


def _require_fully_loaded(engine: ProcessEngine) -> None:
    with engine.reading() as read:
        if _demo_setting(read.session).value == _LOADING:
            raise DemoRefused(
                "Expected demo data loaded whole, but loading was interrupted; empty the database and start again."
            )


def _demo_setting(session: Session) -> Setting:
    setting = session.get(Setting, DEMO_SETTING)
    assert setting is not None
    return setting


def _open_cycle(engine: ProcessEngine, units: Sequence[UnitOfCycle], opened: dt.datetime) -> None:
    new_cycle = NewCycle(fiscal_year=FISCAL_YEAR, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
    with engine.unit_of_work(office_holder(engine, fy2570.NESDC, opened).actor) as uow:
        commands.open_cycle(uow, new_cycle)


def _report_progress(progress: Progress | None, done: int, total: int) -> None:
    if progress is not None:
        progress(done, total)


def _scenes(today: dt.date, store: FileStore) -> Iterator[Scene | EditingScene]:
    """Yield all scenes of the current cycle. They are not sorted by time."""
    yield from _criteria_scenes(today)
    for unit in PROVINCES:
        yield from _scenes_until_survey(today, unit, store)
    for unit, draft_offset in (("TH-50", -9), ("TH-51", -10), ("TH-52", -2)):
        yield Scene(at=_moment(today, draft_offset), key=f"{CYCLE}/{unit}", element="draft", upload=FILES_WITHOUT_FORMS)
    yield from _content_scenes(today)
    yield from _offer_scenes(today)
    yield from _catalogue_scenes(today)
    yield from _consultation_scenes(today)
    yield EditingScene(at=_moment(today, -3), key=f"{CYCLE}/TH-50", action=add_replies)
    opinion_times = [_moment(today, days) for days in range(-4, 0)]
    yield from opinions.this_years_opinion_scenes(f"{CYCLE}/{opinions.UNIT}", opinion_times, due=_workday(today, 4))
    yield EditingScene(at=_moment(today, -1), key=f"{CYCLE}/TH-51", action=opinions.send_late_opinion)


def _content_scenes(today: dt.date) -> Iterator[EditingScene]:
    """Yield the scenes in which the units write their plans.

    The late province has only begun, and has assigned one part to an agency. The cluster starts from its last plan.
    """
    for unit, days in (("TH-50", -18), ("TH-51", -18), ("TH-52", -27), (NU1, -11), ("TH-58", -4)):
        begin = partial(plan_content.begin_sample_plan, until=Round.NEXT, mark_reviewed=unit != "TH-58")
        yield EditingScene(at=_moment(today, days), key=f"{CYCLE}/{unit}", action=begin)
    assign_part = partial(
        assign,
        uid=invented_uid("TH-58", "i2"),
        position=agency_position("TH-58"),
        due=_workday(today, 1),  # so that the tour's first escalation is about this task
        note="ขอให้ปรับข้อมูลฐานและค่าเป้าหมายรายปีของตัวชี้วัดด้านการเกษตรให้เป็นปัจจุบัน",
    )
    yield EditingScene(at=_moment(today, -3), key=f"{CYCLE}/TH-58", action=assign_part)


def _offer_scenes(today: dt.date) -> Iterator[Scene | EditingScene]:
    """Yield the scenes in which three provinces offer projects to the cluster in time.

    Answering and consolidating the offers is left to the demo's visitor.
    """
    for unit, offer_offset in (("TH-50", -17), ("TH-51", -16), ("TH-52", -27)):
        plan = load_sample(unit)
        names = [plan[Round.DRAFT][project]["name"] for project in plan["offered"]["projects"]]
        yield EditingScene(
            at=_moment(today, offer_offset), key=f"{CYCLE}/{unit}", action=plan_content.offer_projects_to_cluster
        )
        yield _scene(
            today, offer_offset, unit, "cluster_input", projects="\n".join(names), summary=plan["offered"]["note"]
        )
    for unit in (NU1, "TH-50"):  # The cluster has carried over a project that Chiang Mai offers again.
        yield EditingScene(at=_moment(today, -10), key=f"{CYCLE}/{unit}", action=plan_content.explain_disagreements)


def _catalogue_scenes(today: dt.date) -> Iterator[EditingScene]:
    """Yield the scenes in which Lampang cites a provisional value, which changes after its draft is frozen."""
    key = f"{CYCLE}/{data_catalogue.UNIT}"
    yield EditingScene(at=_moment(today, -3), key=key, action=partial(data_catalogue.fill_catalogue, today=today))
    yield EditingScene(at=_moment(today, -3), key=key, action=data_catalogue.link_indicators)
    yield EditingScene(at=_moment(today, -3), key=key, action=plan_book.write_chapters)
    yield EditingScene(
        at=_moment(today, -1), key=key, action=partial(data_catalogue.finalise_provisional_values, today=today)
    )


def _criteria_scenes(today: dt.date) -> Iterator[Scene]:
    """Yield the scenes in which the planning criteria are drafted, approved and announced."""
    names = {step.code: step.name for step in CALENDAR}
    calendar = [
        {"step": code, "label": names[code], "due": _workday(today, days)} for code, days in _DUE_OFFSETS.items()
    ]
    yield Scene(
        at=_moment(today, -46),
        key=CYCLE,
        element="draft_criteria",
        variables={"basis": "หลักเกณฑ์การจัดทำแผนพัฒนา พ.ศ. 2571–2575", "calendar": calendar},
    )
    for element, days, number in (("criteria_resolution", -43, "3/2569"), ("cabinet_criteria", -40, "38/2569")):
        yield Scene(
            at=_moment(today, days),
            key=CYCLE,
            element=element,
            outcome="approve",
            variables=meeting_answers(number, _workday(today, days).isoformat()),
        )
    yield Scene(
        at=_moment(today, -37),
        key=CYCLE,
        element="circular",
        variables={"document_number": "นร 1100/ว 2571", "document_date": _workday(today, -37)},
    )


def _scenes_until_survey(today: dt.date, unit: str, store: FileStore) -> Iterator[Scene | EditingScene]:
    """Yield a province's scenes from the work plan to the survey."""
    requested_measures: dict[str, str] = {}  # filled while the scenes run, when the measures get their IDs
    if unit == data_catalogue.REQUEST_UNIT:
        prepare = partial(data_catalogue.prepare_request, today=today, owner_by_measure_id=requested_measures)
        yield EditingScene(at=_moment(today, -34), key=f"{CYCLE}/{unit}", action=prepare)
    yield _scene(
        today,
        -34,
        unit,
        "work_plan",
        requested_measures=requested_measures,
        note="ประชุมคณะทำงานทุกสัปดาห์",
        questions="ผลการดำเนินงาน ปัญหาและความต้องการของพื้นที่",
    )
    is_late = unit == "TH-58"  # An agency's data and the province's input to the cluster are overdue.
    offices = [f"{LOCAL_GOVERNMENT_ROLE}@{unit}-PAO", district_office_position(unit)]
    if not is_late:
        offices.append(agency_position(unit))
    answers = {
        "summary": "ผลการดำเนินงานเป็นไปตามเป้าหมายร้อยละ 82",
        "needs": "แหล่งน้ำเพื่อการเกษตร",
        "source": "ทะเบียนของหน่วยงาน",
    }
    for days, office in enumerate(offices, start=-28):
        moment = _moment(today, days)
        key = f"{CYCLE}/{unit}"
        if is_late and office == offices[0]:
            yield EditingScene(
                at=moment, key=key, action=partial(record_reply, office=office, answers=answers, store=store)
            )
        else:
            yield Scene(at=moment, key=key, element="return_data", office=office, variables=answers)
    if not is_late:
        yield _scene(today, -19, unit, "analysis", **plan_book.task_answers(unit, "analysis"))
        yield _scene(today, -16, unit, "survey", **plan_book.task_answers(unit, "survey"))


def _consultation_scenes(today: dt.date) -> Iterator[Scene]:
    """Yield the scenes that bring three provinces to different stages of their consultation."""
    for unit, planning_offset, meeting_offset in (("TH-51", -8, -3), ("TH-50", -6, 4), ("TH-52", -1, 15)):
        yield _scene(
            today,
            planning_offset,
            unit,
            "plan_meeting",
            meeting_date=_workday(today, meeting_offset),
            meeting_time="09:30",
            place="หอประชุมศาลากลาง",
            channel="hybrid",
            joining="https://meet.demo.example/plan",
            invitations=[
                {"sector": "civil", "name": "กลุ่มผู้ใช้น้ำ (สมมติ)"},
                {"sector": "business", "name": "สภาอุตสาหกรรมจังหวัด (สมมติ)"},
            ],
        )
        if unit == "TH-52":  # the tour starts here: a returned form is already filled in, and goes to the governor
            yield Scene(
                at=_moment(today, planning_offset),
                key=f"{CYCLE}/{unit}",
                element="sign_invitation",
                outcome="return",
                comment="โปรดตรวจสอบสถานที่แล้วเสนออีกครั้ง",
            )
            continue
        number = f"{_LETTER_PREFIXES[unit]} 0017.2/ว 812"
        yield Scene(
            at=_moment(today, planning_offset + 1),
            key=f"{CYCLE}/{unit}",
            element="sign_invitation",
            outcome="sign",
            variables={"document_number": number, "document_date": _workday(today, planning_offset + 1)},
        )
    opinion = {
        "sector": "civil",
        "speaker": "กลุ่มผู้ใช้น้ำ (สมมติ)",
        "on_what": "โครงการแหล่งน้ำ",
        "text": "ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน",
    }
    yield _scene(
        today,
        -3,
        "TH-51",
        "hold_meeting",
        held_on=_workday(today, -3),
        attendance={"*": {"status": "attended"}},
        opinions=[opinion],
        summary="ที่ประชุมเห็นพ้องกับประเด็นการพัฒนา",
    )
    yield _scene(
        today,
        -2,
        "TH-51",
        "answer",
        answers={"*": {"disposition": "declined", "reason": "มีอยู่แล้วในแผนงานของกระทรวง"}},
    )


def _scene(today: dt.date, days: int, unit: str, element: str, **variables: object) -> Scene:
    """Return a scene that completes a task of a unit's plan, `days` working days from today."""
    return Scene(at=_moment(today, days), key=f"{CYCLE}/{unit}", element=element, variables=variables)


def _moment(today: dt.date, days: int) -> dt.datetime:
    return at(_workday(today, days).isoformat())


def _workday(today: dt.date, days: int) -> dt.date:
    """Return the date that is `days` working days from today. A negative number counts backwards."""
    return shipped_calendar((NATION,)).non_working_days.shift(today, days)
