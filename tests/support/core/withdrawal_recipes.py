"""Says for each kind of entry how to make one, and where people see it.

A recipe is a generator. It prepares an office, yields a `Scene`, then makes the entry and yields its ID.
"""

import datetime as dt
from dataclasses import dataclass, field

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.contracts import commands as contracts
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.signals.commands import OWNERS, assign_signal_items, postpone_or_dismiss
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, assign_follow_up, record_visit
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from saanphaen.workflows.budget.project_changes.commands import send_change
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest
from saanphaen.workflows.deadlines.conversation.commands import add_comment, ask_colleague
from saanphaen.workflows.deadlines.conversation.permissions import TASK_SIDE
from saanphaen.workflows.deadlines.conversation.return_requests import request_return
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.staffing.term_commands import EndTerm
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.participation.committees import meetings
from saanphaen.workflows.participation.committees.models import AgendaItem
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.plans.commands import reschedule_due_date
from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.content.assignments.assign_parts import assign
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.objects.kinds import Issue
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.simulation.replay.participation.committees import SEATS, plan_today
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice, request_now
from tests.support.budget.project_changes import ANSWERS, CUT
from tests.support.budget.signals import stored_signal
from tests.support.data import open_data
from tests.support.data.catalogue import record_values
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation import partnerships
from tests.support.plans.paper_records import AGENCY, LoneOffice
from tests.support.plans.proposals import propose_for_office
from tests.support.security.permissions import A_FORM

TODAY = dt.date(2027, 2, 10)
LATER = dt.date(2027, 3, 1)
PROJECT = "/budget/1/projects/1"
RECIPES = {}


@dataclass(frozen=True)
class Scene:
    """The page that shows an entry's effect, and the person who withdraws it."""

    page: str
    by: str = "planner"
    entry_page: str = ""  # The page with the link, if the entry has its own. "{}" is the entry's ID.
    link: str = ""  # The link's address, if it is a feature's own route.
    trace_page: str = ""  # The page that shows the reason afterwards, if neither of the others does.
    inputs: dict = field(default_factory=dict)


class PlanOffice(LoneOffice):
    """A province whose five-year plan is at its first task."""

    def __init__(self, url, folder):
        super().__init__(url, folder)
        self.employ("agency", AGENCY)


def recipe(kind, office=ReportOffice):
    def register(steps):
        RECIPES[steps.__name__] = (kind, office, steps)
        return steps

    return register


def run(office, command, *arguments, by="planner", **options):
    with office.engine.unit_of_work(office.actor(by) if by else SYSTEM) as uow:
        return command(uow, *arguments, **options)


@recipe("statement")
def allotment(office):
    yield Scene(PROJECT, entry_page="/budget/1/statements/{}")
    letter = NewStatement("allotment", TODAY, [NewLine("ถนน", MILLION, shares={1: MILLION})], reference="ว 1")
    yield run(office, record_statement, 1, letter).statement.id


@recipe("contract")
def contract(office):
    yield Scene(PROJECT, by="agency")
    yield _contract(office)


@recipe("contract")
def contract_cancellation(office):
    contract_id = _contract(office)
    yield Scene(PROJECT, by="agency")
    yield run(office, contracts.cancel_contract, 1, contract_id, owed=0, reason="ทิ้งงาน", on=TODAY, by="agency")


def _contract(office):
    terms = Terms(MILLION, TODAY, number="1/2570", shares={ShareKey(2570, "paving"): MILLION})
    return run(office, contracts.record_contract, 1, terms, by="agency")


@recipe("year-end")
def year_end(office):
    office.asked("2027-10-05")
    yield Scene("/budget/1/year-end")
    run(office, settle_year, 1, unknown_is_zero=True)
    yield 1


@recipe("leftover")
def leftover(office):
    office.report("road", by="agency", percent=40, spending={1: Spending(MILLION, 0)})
    yield Scene(PROJECT, trace_page="/budget/1/history")
    run(office, release_leftover, 1, {1: MILLION}, "เหลือจ่าย")
    yield 1


@recipe("change-request")
def change_request(office):
    yield Scene(PROJECT, by="agency", entry_page="/project-changes/{}")
    change = run(office, send_change, ChangeRequest(1, [CUT], "ราคากลางลดลง"), by="agency")
    (opinion,) = office.engine.tasks(instance_id=change.instance_id)
    office.engine.complete(
        opinion.id, ANSWERS | {"outcome": "approve", "document_date": TODAY}, office.actor("planner")
    )
    yield change.id


@recipe("report")
def report(office):
    run(office, request_now, 1)
    yield Scene(PROJECT, by="agency")
    yield from office.report("road", by="agency", percent=40, spending={1: Spending(MILLION, 0)})


@recipe("visit")
def visit_with_follow_up(office):
    yield Scene(PROJECT, entry_page="/budget/1/visits/{}")
    visit_id = run(office, record_visit, 1, 1, NewVisit(TODAY, "คณะติดตาม", "ทรุด"))
    run(office, assign_follow_up, 1, visit_id, "ซ่อม", LATER)
    yield visit_id


@recipe("visit-follow-up")
def follow_up_of_a_visit(office):
    visit_id = run(office, record_visit, 1, 1, NewVisit(TODAY, "คณะติดตาม", "ทรุด"))
    yield Scene(f"/budget/1/visits/{visit_id}")
    run(office, assign_follow_up, 1, visit_id, "ซ่อม", LATER)
    yield office.rows(Visit)[0].process_instance_id


@recipe("warning-decision")
def assigned_warning(office):
    office.engine.run_due()
    signal_id = run(office, stored_signal, 1, 1)
    yield Scene(f"/budget/1/warnings/{signal_id}", by="governor")
    run(office, assign_signal_items, 1, signal_id, OWNERS, LATER, by="governor")
    yield 1


@recipe("warning-decision")
def dismissed_warning(office):
    office.engine.run_due()
    signal_id = run(office, stored_signal, 1, 1)
    yield Scene(f"/budget/1/warnings/{signal_id}")
    run(office, postpone_or_dismiss, 1, signal_id, "ทราบแล้ว")
    yield 1


@recipe("evaluation")
def evaluation(office):
    office.asked("2027-10-05")
    run(office, settle_year, 1, unknown_is_zero=True)
    yield Scene("/budget/1/evaluation")
    run(office, conclude_evaluation, EvaluationScope(office.unit, 2570, 2570))
    yield 1


@recipe("public-progress")
def public_progress(office):
    yield Scene("/budget/1/public")
    run(office, publish_year_progress, 1)
    yield 1


@recipe("proposals")
def proposal(office):
    office.open_action_plan()
    inputs = {}
    yield Scene(f"/action-plans/{office.document_id}/proposals", inputs=inputs)
    inputs["uid"] = office.add_project()
    yield office.document_id


@recipe("submission")
def submission(office):
    details = {"name_th": "แขวงทางหลวง", "name_en": "", "sector": "regional", "owes_data": True}
    run(office, lambda uow: add_unit(uow.session, "TH-55-A2", kind=UnitKind.AGENCY, parent="TH-55", **details))
    office.employ("other", "agency@TH-55-A2")
    office.open_action_plan()
    office.play_to("propose")
    yield Scene(f"/action-plans/{office.document_id}/proposals", by="agency")
    (task,) = office.engine.tasks(element_id="propose", candidate_groups=[AGENCY])
    office.engine.complete(task.id, {}, office.actor("agency"))
    yield office.document_id


@recipe("plan")
def plan(office):
    yield Scene("/tasks", entry_page="/plans/FY2571-ACT/TH-55")
    office.open_action_plan()
    office.play_to("committee_resolution")
    office.do("secretary", "committee_resolution", "return", meeting_no="3/2570", meeting_date=TODAY, comment="แก้ไข")
    yield office.document_id


@recipe("cycle")
def cycle(office):
    yield Scene("/tasks", entry_page="/cycles/FY2571-ACT")
    office.open_action_plan()
    yield office.rows(Cycle)[-1].id


@recipe("rescheduling", PlanOffice)
def rescheduling(office):
    yield Scene(f"/cycles/{office.cycle}/calendar", link=f"/cycles/{office.cycle}/calendar/withdraw?reissue={{}}")
    due = office.task("work_plan").due_at.date() + dt.timedelta(days=7)
    yield run(office, reschedule_due_date, office.cycle, step="work_plan", due=due, reason="อุทกภัย", order_ref="ว 2").id


@recipe("part_assignment", PlanOffice)
def part_assignment(office):
    uid = run(office, content.add, office.key, Issue(name="เกษตร")).item.uid
    yield Scene(f"/plans/{office.key}/content/{uid}")
    run(office, assign, office.key, uid, position=AGENCY, due=LATER)
    yield int(run(office, lambda uow: uow.session.query(ContentAssignment).one().run))


@recipe("cluster_offer", PlanOffice)
def offer(office):
    run(office, propose_for_office, office.key, "TH-55-A1", ["โครงการขุดลอกคลอง"], by="agency")
    yield Scene(f"/plans/{office.key}/proposals", by="agency", entry_page=f"/plans/{office.key}/offers/{{}}")
    yield from run(office, propose_for_office, office.key, "TH-55-A1", ["โครงการซ่อมแซมฝาย"], by="agency")


@recipe("data_series")
def series(office):
    measure_id = _series(office).measure_id
    page = f"/data/measures/{measure_id}"
    yield Scene(page, entry_page=page + "?series={}", trace_page=page + "?series={}&period=2023")
    yield _series(office, area="TH-52").id


@recipe("open_data")
def open_data_release(office):
    measure_id = _series(office).measure_id
    yield Scene(f"/data/measures/{measure_id}/release")
    open_data.release(office, measure_id)
    yield measure_id


def _series(office, **fields):
    return run(office, lambda uow: record_values(uow.session, {"2023": 5}, catalogue="TH-55", now=uow.now, **fields))


@recipe("appointment")
def appointment(office):
    yield Scene("/people/agency", by="admin", entry_page="/people/agency?term={}")
    position = "province_office_head@TH-55"
    yield run(
        office,
        lambda uow: appoint(uow.session, "agency", position, start=uow.now, actor=uow.actor, now=uow.now).id,
        by="admin",
    )


@recipe("term_end")
def term_end(office):
    (term,) = office.rows(PositionAppointment, PositionAppointment.person_id == "agency")
    yield Scene("/people/agency", by="admin", entry_page="/people/agency?term={}")
    run(office, lambda uow: EndTerm(term.id, "ย้าย").apply(uow), by="admin")
    yield term.id


@recipe("partnership")
def proposed_partnership(office):
    yield Scene("/participation/TH-55/partnerships", entry_page="/partnerships/{}")
    partnership = run(office, partnerships.proposed, office.unit)
    (task,) = office.engine.tasks(instance_id=partnership.instance_id)
    answers = {"outcome": "approve", "meeting_no": "3/2570", "meeting_date": TODAY, "comment": "ตามที่เสนอ"}
    office.engine.complete(
        task.id, ANSWERS | answers | {"document_date": TODAY}, office.actor("secretary"), outcome="approve"
    )
    yield partnership.id


@recipe("partner_delivery")
def delivery(office):
    partnership = run(office, partnerships.recorded, office.unit)
    yield Scene(f"/partnerships/{partnership.id}")
    run(office, partnerships.deliver, partnership)
    yield 1


@recipe("meeting")
def called_meeting(office):
    run(office, lambda uow: save_committee(uow, office.unit, [(title, "") for title in SEATS], Rules()), by="secretary")
    yield Scene("/participation/TH-55/meetings", by="secretary", entry_page="/meetings/{}/schedule")
    meeting_id = run(office, plan_today, office.unit, by="secretary").id
    run(office, meetings.call, meeting_id, by="secretary")
    yield meeting_id


@recipe("agenda_item")
def waiting_agenda_item(office):
    run(office, lambda uow: save_committee(uow, office.unit, [(title, "") for title in SEATS], Rules()), by="secretary")
    meeting_id = run(office, plan_today, office.unit, by="secretary").id
    run(office, meetings.cancel, meeting_id, "น้ำท่วม", by="secretary")
    yield Scene(f"/meetings/{meeting_id}", by="secretary", entry_page="/participation/TH-55/meetings")
    yield office.rows(AgendaItem)[0].id


@recipe("case")
def case(office):
    _deploy_request(office)
    yield Scene("/start", by="agency", entry_page="/requests/{}")
    case_id = _start_request(office)
    office.do("agency", "ask")
    office.do("planner", "check")
    yield case_id


@recipe("task")
def completed_task(office):
    _deploy_request(office)
    _start_request(office)
    task_id = office.task("ask").id
    run(office, lambda uow: uow.tasks.claim(task_id), by="agency")
    yield Scene(f"/tasks/{task_id}", by="agency", link="/tasks/{}/withdraw")
    assert OpenForm(office.browser("agency"), f"/tasks/{task_id}", "v:note").send().status_code == 303
    yield task_id


@recipe("task_note")
def comment(office):
    task_id = _task_to_check(office)
    yield Scene(f"/conversations/{task_id}", by="agency")
    yield run(office, add_comment, task_id, "แนบใบเสนอราคาแล้ว", shared_with=TASK_SIDE, by="agency").id


@recipe("task_note")
def question(office):
    task_id = _task_to_check(office)
    yield Scene(f"/tasks/{task_id}")
    yield run(office, ask_colleague, task_id, "secretary", "ราคานี้เหมาะสมหรือไม่").id


@recipe("task_note")
def request_to_have_it_back(office):
    task_id = _task_to_check(office)
    run(office, lambda uow: uow.tasks.claim(task_id))
    sent_id = office.engine.tasks(element_id="ask", state="completed")[0].id
    yield Scene(f"/tasks/{sent_id}", by="agency", entry_page=f"/tasks/{task_id}")
    yield run(office, request_return, task_id, "วันที่ผิด", by="agency").id


def _deploy_request(office):
    diagram = process("request").start().user_task("ask", groups=AGENCY, form="note")
    diagram.user_task("check", groups=office.positions["planner"], form="note")
    diagram.user_task("decide", groups=office.positions["governor"], form="note").end()
    office.engine.deploy({"request.bpmn": diagram.xml(), "note.form": A_FORM})


def _start_request(office):
    return run(office, start_case, NewCase("request", "ซ่อมฝาย", office.unit, "TH-55-A1"), by="agency").id


def _task_to_check(office):
    _deploy_request(office)
    _start_request(office)
    office.do("agency", "ask")
    return office.task("check").id
