"""Two continuations of the demo: one plan's statutory path, and a route through every shipped task."""

from __future__ import annotations

import datetime as dt
from functools import partial
from pathlib import Path

from lxml import etree
from sqlalchemy import select

from saanphaen.engine import SYSTEM, DiagramSteps
from saanphaen.web.processes.editor.building_blocks import READY_BLOCKS
from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan
from saanphaen.workflows.budget.action_plans.ministries.objections import AddAgencyPlan, RaiseObjection
from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.budget.ledger.follow_up import REENTRY, ask_to_review_amounts
from saanphaen.workflows.budget.ledger.models import BudgetYear, ReentryRequest
from saanphaen.workflows.budget.ledger.years import open_year
from saanphaen.workflows.budget.monitoring.signals.commands import assign_signal_items as assign_signal
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, assign_follow_up, record_visit
from saanphaen.workflows.budget.project_changes.commands import send_change
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.core.personal_data.documents import DocumentCheck, PersonalDataFinding
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.approvals.requests import run_as_operator
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.participation.committees.agenda import remove_item
from saanphaen.workflows.participation.committees.meetings import close
from saanphaen.workflows.participation.committees.task_items import undecided_item_of_task
from saanphaen.workflows.participation.opinions.intake.moderation import admit_opinions
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.participation.partnerships import commands as agreements
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.content.call.invitations import invite
from saanphaen.workflows.plans.content.publication.searches import record_search
from saanphaen.workflows.plans.content.publication.tasks import update_task
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.registration.queries import current_registrations
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from saanphaen.workflows.simulation.demo.build import CYCLE
from saanphaen.workflows.simulation.replay.opinion_answers import answer_remaining_opinions, record_missing_effects
from saanphaen.workflows.simulation.replay.participation.committees import plan_today
from saanphaen.workflows.simulation.replay.scenes import EVERYONE_ATTENDED
from tests.support.budget.action_plans import add_project
from tests.support.budget.ledger import funded_year
from tests.support.budget.progress import report, request_now
from tests.support.budget.signals import stored_signal
from tests.support.participation import partnerships
from tests.support.participation.committees import called_meeting
from tests.support.participation.surveys import old_survey
from tests.support.plans.proposals import return_office_proposal

CHIANG_MAI, LAMPHUN, LAMPANG, MAE_HONG_SON, CLUSTER = (
    f"{CYCLE}/{unit}" for unit in ("TH-50", "TH-51", "TH-52", "TH-58", "NU1")
)
REMARK = "ให้ระบุข้อมูลฐานและค่าเป้าหมายรายปีของตัวชี้วัดคุณภาพอากาศให้ชัดเจน"
REPLY = "เพิ่มข้อมูลฐานและค่าเป้าหมายรายปีในบทที่ 3 แล้ว"
SUMMARY = "ประชาชนให้ความสำคัญกับน้ำ รายได้ และคุณภาพอากาศ"
OPINION = {"sector": "civil", "on_what": "โครงการแหล่งน้ำ", "text": "ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน"}
_PIECE = "piece:"


def shipped_tasks():
    """Return the names of the user tasks in all shipped diagrams."""
    return {
        f"{process.get('id')}-{task.get('id')}"
        for file in Path(definitions.__file__).parent.rglob("*.bpmn")
        for process in etree.parse(file).iter("{*}process")
        for task in process.iterfind(".//{*}userTask[@id]")
    }


def name_of(task):
    """Return PROCESS-ELEMENT. The task of a ready piece is named after the piece, not the process around it."""
    key = task.business_key or ""
    if key.startswith(_PIECE):  # inserting a piece adds a suffix to its IDs
        return f"{key.removeprefix(_PIECE)}-{task.element_id.rpartition('_')[0]}"
    return f"{task.process_id}-{task.element_id}"


def reach_draft(run, *, has_call=False):
    """Bring Mae Hong Son, the only province that has not submitted a draft, to that task."""
    run.do(MAE_HONG_SON, "close_collection", comment="ปิดรับตามกำหนด")
    run.do(MAE_HONG_SON, "analysis", summary=SUMMARY)
    run.do(MAE_HONG_SON, "survey", respondents=412, summary=SUMMARY, calls_for_projects=has_call)
    if has_call:
        run.do(MAE_HONG_SON, "collect_proposals")
        with run.engine.unit_of_work(run.actor("province_strategy@TH-52")) as uow:
            invite(uow, LAMPANG, ["agency@TH-52-AGRI"], due=run.day(14), note=REMARK)
        run.show("propose_projects")


def statutory_path(run):
    """Take Mae Hong Son from its draft to the announcement, with every body agreeing."""
    key = MAE_HONG_SON
    run.do(key, "draft")
    _invite(run, key)
    run.wait(15)
    _finish_consultation(run, key)
    _submit(run, key)
    run.do(CYCLE, "screen", "approve", plan=key)
    run.do(CYCLE, "close_intake", "close", comment="ปิดรับตามกำหนด")
    _meet(run, "regional_review", "agree")
    _meet(run, "policy_resolution", "agree")
    _approve_and_announce(run, [key])


def every_task(run):
    """Visit each shipped task. Chiang Mai has the most content and opinions, so it takes every detour."""
    for element in ("return_data", "update_data", "write_part", "answer_groups", "give_opinion"):
        run.show(element)
    _returned_proposal(run)
    _private_book(run)
    old_survey(run.engine, "TH-51")
    run.show("confirm_scores")
    reach_draft(run, has_call=True)
    run.do(MAE_HONG_SON, "draft")
    run.do(MAE_HONG_SON, "cluster_input", projects="ป้องกันไฟป่าแนวเขตต่อเนื่อง", summary=SUMMARY)
    run.do(CLUSTER, "settle_addendum", "accept", comment="นำเข้าฉบับนี้ได้ทันก่อนประชุม")
    run.do(CLUSTER, "consolidate", note="รวมรายการตามประเด็นการพัฒนาแล้ว", duplicates="")
    run.do(CLUSTER, "draft")
    for key in (LAMPANG, MAE_HONG_SON, CLUSTER):
        _invite(run, key)
    run.wait(15)
    plans = [CHIANG_MAI, CLUSTER]
    for key in plans:
        _finish_consultation(run, key)
        run.do(key, "committee_resolution", "return", comment=REMARK, **_meeting(run))
        run.do(key, "amend", comment=REPLY, substance_changed=False)
        _submit(run, key)
        run.do(CYCLE, "screen", "return", plan=key, comment=REMARK, fix_by=run.day(10))
        run.do(key, "correct", comment=REPLY, substance_changed=False)
        run.do(key, "sign_submission", "sign", **_letter(run))
        run.do(CYCLE, "screen", "approve", plan=key)
    _national_review(run, plans)
    _finish_consultation(run, MAE_HONG_SON)  # the unfinished plan has other concerns
    _submit(run, MAE_HONG_SON)
    _ready_pieces(run)
    _action_plan(run)
    _budget_documents(run)
    _project_changes(run)
    _committee_meeting(run)
    _warning(run)
    _withdrawn_entries(run)
    _partnership(run)
    _site_visit(run)
    _progress_report(run)
    _next_cycle(run)
    _single_unit_installations(run)


def _budget_documents(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        instance_id = str(open_year(uow, "TH-52", 2560, []).process_instance_id)
    for step in ("bill", "act", "allotment", "settlement", "expiry", "closing"):
        run.engine.run_due()  # each task waits for a date that has already passed
        (task,) = (
            open_task
            for open_task in run.engine.tasks(instance_id=instance_id)
            if open_task.element_id == f"record_{step}"
        )
        run.visit(task, None)
        if run.is_open(task):
            run.engine.complete(task.id, {}, run.actor(task.candidate_groups[0]))
    run.show("evaluate")


def _progress_report(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        request_now(uow, funded_year(uow, fiscal_year=2549).id)
    run.engine.run_due()
    run.show("report_progress")


def _committee_meeting(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        plan_today(uow, "TH-52")
        called_meeting(uow)
        close(uow, called_meeting(uow).id)
    run.engine.run_due()
    for step in ("record_committee_meeting", "sign_minutes", "call_meeting"):
        run.show(step)


def _partnership(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        partnership = partnerships.proposed(uow, "TH-52")
        partnerships.offered(uow, "TH-52")
    for outcome in ("return", "approve"):
        (task,) = run.engine.tasks(instance_id=partnership.instance_id)
        run.visit(task, None)
        if run.is_open(task):
            answers = {"outcome": outcome, "comment": REMARK, **_letter(run)}
            run.engine.complete(task.id, answers, run.actor(task.candidate_groups[0]))
        run.visit(run.engine.tasks(instance_id=partnership.instance_id)[0], None)
        with run.engine.unit_of_work(SYSTEM) as uow:
            if outcome == "return":
                agreements.resubmit(uow, partnership.id, partnerships.terms(uow))
            else:
                agreements.sign(uow, partnership.id, partnerships.proof(uow))
    run.show("follow_commitment")
    with run.engine.unit_of_work(SYSTEM) as uow:
        partnerships.deliver(uow, partnership)
    run.show("close_partnership")
    run.show("review_offer")


def _warning(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        year = funded_year(uow, fiscal_year=2583)
        assign_signal(uow, year.id, stored_signal(uow, year.id, year.projects["water"]), "", run.day(14))
    run.show("act_on_warning")


def _withdrawn_entries(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        year = funded_year(uow, fiscal_year=2589)
        for action in ("year.record_act", "year.evaluate"):
            variables = {"is_evaluation": action == "year.evaluate", "opens_at": uow.now.isoformat(), "due": None}
            REENTRY.start(uow, ReentryRequest(year_id=year.id, action=action), "TH-52", "งบประมาณ พ.ศ. 2589", variables)
        change = {"project": year.projects["water"], "name": "ฝาย", "old": {"lapsed": 100}, "new": {"lapsed": 0}}
        ask_to_review_amounts(uow, uow.session.get_one(BudgetYear, year.id), {"changes": [change]})
    run.engine.run_due()
    run.show("record_again")
    run.show("review_amounts")
    run.show("evaluate_again")


def _returned_proposal(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        return_office_proposal(uow, LAMPANG, "TH-52-AGRI")
    run.show("settle_proposals")


def _private_book(run):
    book = StoredFile("0" * 64, 1, "application/pdf")
    check = DocumentCheck((PersonalDataFinding("…0017", 3),), is_complete=True)
    plan = {"unit": "TH-51", "period": FiscalYearRange(2561, 2565), "approved_on": dt.date(2017, 4, 5), "letter": "1"}
    with run.engine.unit_of_work(SYSTEM) as uow:
        record_search(uow.session, book.sha256, book.media_type, check, uow.now)
        run_as_operator(uow, RegisterPlan(**plan, book=Attachment("เล่มแผน.pdf", book)), operator="root")
        update_task(uow, current_registrations(uow.session, ["TH-51"])[0].document)
    run.show("review_private_files")


def _site_visit(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        year = funded_year(uow, fiscal_year=2584)
        report(uow, year, "road", on=run.day(-500), milestone="finished")
        visit_id = record_visit(uow, year.id, year.projects["road"], NewVisit(run.day(-1), "คณะติดตาม", REMARK))
        assign_follow_up(uow, year.id, visit_id, REMARK, run.day(14))
    run.engine.run_due()
    run.show("follow_up_visit")
    run.show("check_completed")


def _project_changes(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        request = ChangeRequest(funded_year(uow, fiscal_year=2587).id, [ProjectEdit("water", cancel=True)], REMARK)
    for outcome in ("return", "approve"):
        with run.engine.unit_of_work(SYSTEM) as uow:
            instance_id = send_change(uow, request).instance_id
        while tasks := run.engine.tasks(instance_id=instance_id):
            run.visit(task := tasks[0], None)
            if run.is_open(task):
                answers = {"outcome": outcome, "comment": REMARK, **_letter(run)}
                run.engine.complete(task.id, answers, run.actor(task.candidate_groups[0]))


def _meeting(run):
    return {"meeting_no": "1/2570", "meeting_date": run.day()}


def _letter(run):
    return {"document_number": "0017.2/1570", "document_date": run.day()}


def _invite(run, key):
    run.do(key, "plan_meeting", meeting_date=run.day(15), place="หอประชุมศาลากลาง", channel="onsite", invitations=[])
    run.do(key, "sign_invitation", "sign")


def _finish_consultation(run, key):
    run.do(key, "hold_meeting", held_on=run.day(), attendance=EVERYONE_ATTENDED, opinions=[OPINION], summary=SUMMARY)
    run.wait(1)
    run.show("answer", key)
    run.write(key, _answer_opinions)
    run.do(key, "answer")
    run.do(key, "amend_draft")
    run.write(key, record_missing_effects)
    run.do(key, "publish_answers", "publish")


def _answer_opinions(uow, key):
    round_ = get_round(uow.session, key)
    held = select(Opinion.id).filter_by(consultation_id=round_.id, state="held")
    admit_opinions(uow, round_, uow.session.scalars(held).all())
    answer_remaining_opinions(uow, key, {"disposition": "accepted", "reason": REPLY})


def _submit(run, key):
    run.do(key, "committee_resolution", "approve", **_meeting(run))
    run.do(key, "sign_submission", "sign")


def _meet(run, element, decision, cycle=CYCLE, **remarks):
    run.wait(1)
    run.do(cycle, element, outcomes={"*": {"decision": decision, **remarks}}, **_meeting(run))


def _national_review(run, plans, cycle=CYCLE):
    if run.engine.tasks(business_key=cycle, element_id="close_intake"):
        run.do(cycle, "close_intake", "close", comment="ปิดรับตามกำหนด")
    _meet(run, "regional_review", "defer", cycle, comment=REMARK, observations=REMARK)
    for key in plans:
        run.show("answer_postponement", key)
    _meet(run, "regional_review", "agree", cycle)
    _meet(run, "policy_resolution", "agree", cycle)
    _meet(run, "cabinet_resolution", "reject", cycle, comment=REMARK)
    for key in plans:
        run.do(key, "answer_rejection", "object", comment=REPLY)
    for element in ("regional_review", "policy_resolution"):
        while run.engine.tasks(business_key=cycle, element_id=element):
            _meet(run, element, "agree", cycle)
    _approve_and_announce(run, plans, cycle)


def _approve_and_announce(run, plans, cycle=CYCLE):
    while run.engine.tasks(business_key=cycle, element_id="cabinet_resolution"):
        _meet(run, "cabinet_resolution", "approve", cycle)
        run.do(cycle, "circulate", **_letter(run))
    for key in plans:
        run.do(key, "announce", announced_on=run.day(), url="https://example.go.th/plan", notified=True)


def _ready_pieces(run):
    """Put each piece of the editor into an empty process, and complete each of its tasks once."""
    answers = {"units": ["province_strategy"], "question": REMARK, "outcome": "return", "comment": REMARK}
    for name, piece in READY_BLOCKS.items():
        ((file, content),) = new_diagram(name).items()
        steps = DiagramSteps(content, file)
        steps.insert(piece.content, "start")
        (definition,) = run.engine.deploy({file: steps.written(), **piece.forms}).definitions
        run.engine.start(definition.key, {"unit": "TH-52"}, _PIECE + name)
    for working_days in (0, 25):  # the consultation piece waits for opinions
        run.wait(working_days)
        for name in READY_BLOCKS:
            for task in run.engine.tasks(business_key=_PIECE + name):
                run.visit(task, None)
                if run.is_open(task):
                    run.engine.complete(task.id, answers, run.actor(task.candidate_groups[0]))


def _open_cycle(run, year, units, serves="TH"):
    with run.engine.unit_of_work(SYSTEM) as uow:
        set_served_unit(uow.session, serves, actor=SYSTEM, now=uow.now)
        cycle_units = units_for_cycle(uow.session, units, uow.now)
        new = NewCycle(fiscal_year=year, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=cycle_units)
        return open_cycle(uow, new)


def _objection(run, key):
    with run.engine.unit_of_work(run.actor("governor@TH-52")) as uow:
        document_id = get_document(uow.session, key).id
        requests.submit(uow, AddAgencyPlan(document_id=document_id, office="TH-52-AGRI", reference="แผนงานประจำปี"))
        plan = uow.session.query(AgencyPlan).filter_by(document_id=document_id).one()
        requests.submit(uow, RaiseObjection(agency_plan_id=plan.id, reason=REMARK, due_on=run.day(15)))
    run.show("answer_objection")


def _action_plan(run):
    with run.engine.unit_of_work(SYSTEM) as uow:
        units = units_for_cycle(uow.session, ["TH-52"], uow.now)
        cycle = open_action_plans(uow, 2575, units, envelopes={"TH-52": 3_000_000_00})
    key = f"{cycle}/TH-52"
    _objection(run, key)
    run.do(key, "call", instructions=SUMMARY)
    run.write(key, add_project)
    run.show("propose", key)
    run.do(key, "close_collection")
    run.do(key, "rank")
    _submit(run, key)
    run.do(cycle, "screen", "return", plan=key, comment=REMARK)
    run.write(key, partial(add_project, name="ก่อสร้างฝาย", satang=500_000_00))
    run.do(key, "correct")
    _submit(run, key)
    run.do(cycle, "screen", "approve", plan=key)
    _national_review(run, [key], cycle)


def _next_cycle(run):
    cycle = _open_cycle(run, 2572, ["TH-50", "TH-51", "NU1"])
    run.do(cycle, "draft_criteria", basis="หลักเกณฑ์การทบทวนแผน", calendar=usual_calendar(run.day()))
    run.do(cycle, "criteria_resolution", "approve", **_meeting(run))
    run.do(cycle, "cabinet_criteria", "approve", **_meeting(run))
    run.do(cycle, "circular", **_letter(run))
    for key in (f"{cycle}/TH-50", f"{cycle}/NU1"):
        run.do(key, "decide_review", "no_change", comment="แผนยังสอดคล้องกับสถานการณ์", **_meeting(run))
        run.do(key, "sign_unchanged", **_letter(run))


def _single_unit_installations(run):
    """Visit the tasks that exist only where the other bodies work on paper."""
    for year, unit in ((2573, "NU1"), (2574, "TH-50")):
        cycle = _open_cycle(run, year, [unit], serves=unit)
        run.do(cycle, "adopt_criteria", basis="มติ ก.น.บ.", calendar=usual_calendar(run.day()), **_letter(run))
        key = f"{cycle}/{unit}"
        run.do(key, "decide_review", "revise", **_meeting(run))
        if unit == "NU1":
            run.show("record_member_input", key)
            run.do(key, "close_gathering", comment="ปิดรับตามกำหนด")
            run.show("consolidate", key)
        else:
            run.show("record_cluster_letter", key)
            run.show("work_plan", key)
    with run.engine.unit_of_work(SYSTEM) as uow:
        set_served_unit(uow.session, "TH-51", actor=SYSTEM, now=uow.now)
    run.show("committee_resolution", LAMPHUN)
    _take_off_agenda(run, LAMPHUN)
    _submit(run, LAMPHUN)
    run.show("record_letter")


def _take_off_agenda(run, key):
    """Remove a plan from the demo's next meeting, so that the task's own form can record the resolution."""
    (task,) = run.engine.tasks(business_key=key, element_id="committee_resolution")
    with run.engine.unit_of_work(SYSTEM) as uow:
        item = undecided_item_of_task(uow.session, task.id)
        remove_item(uow, item.meeting_id, item.id)
