"""Writes the running cases of a release: `cases` on the shipped diagrams, and `edited` on an office's own versions.

The release itself runs this module once. The `planning` database holds the cases of the national processes.
"""

from __future__ import annotations

import datetime as dt
import json
import tempfile
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

from sqlalchemy import select

from saanphaen.engine import DeploymentRejected, DiagramSteps
from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan, Objection
from saanphaen.workflows.budget.action_plans.ministries.objections import AddAgencyPlan, RaiseObjection
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.signals import commands as signals
from saanphaen.workflows.budget.monitoring.signals.models import Signal
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, assign_follow_up, record_visit
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.data.measures import description_of, edit_measure
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.participation.opinions.answers import agency_tasks, groups
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.content.assignments import assign_parts
from saanphaen.workflows.plans.content.call.invitations import invite
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionChannel
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.step_edits import NewStep, insert_step, remove_step
from saanphaen.workflows.simulation.replay.participation.committees import plan_today
from tests.support.budget.evaluation import register_old_plan
from tests.support.budget.ledger import MILLION, funded_year, project_rows
from tests.support.budget.progress import report, request_now
from tests.support.data.catalogue import record_values
from tests.support.participation import partnerships
from tests.support.plans.paper_records import AGENCY, LoneOffice
from tests.support.plans.proposals import return_office_proposal
from tests.support.plans.writing import chapter
from tests.support.processes.customising import in_force
from tests.upgrades import office as work
from tests.upgrades.office import ACTION_PLAN, AGENCY_UNIT, MEETING_STEPS, PARTNERSHIP_STEPS, PLAN, UNIT, Office, play

_CHANGE_STEPS = ("bureau_opinion", "committee_decision", "regional_decision", "national_decision", "record_transfer")
_STATES = {"plan-registration": "completed"}  # This process has no wait state, so it ends as soon as it starts.
_APPROVAL = NewStep("ผู้ว่าราชการจังหวัดเห็นชอบ", "governor", approval=True)


@dataclass(frozen=True)
class Case:
    """A process instance in a fixture."""

    process: str
    instance_id: str
    version: int
    state: str
    waits_at: list[str]  # the element IDs in the released diagram
    ids: dict[str, int | str] = field(default_factory=dict)  # of its records, such as `meeting` or `change`
    edit: str = ""  # the key in `EDITS`, if the case runs on an office's own version


class _Cases:
    """Collects the records of the cases while the story makes them."""

    def __init__(self, office):
        self.office, self.ids, self.edits, self.edit = office, {}, {}, ""

    def add(self, instance_id, **ids):
        self.ids[str(instance_id)] = ids
        self.edits[str(instance_id)] = self.edit

    def add_newest(self, process, **ids):
        self.add(max(int(instance.id) for instance in self.office.engine.instances(process_id=process)), **ids)

    def manifest(self):
        """Describe every running instance, and the finished ones that the story has added."""
        engine = self.office.engine
        assert engine.incidents() == []
        instances = sorted(engine.instances(limit=1_000), key=lambda instance: int(instance.id))
        kept = [instance for instance in instances if instance.ended_at is None or instance.id in self.ids]
        return {"moment": self.office.clock.now().isoformat(), "cases": [asdict(self._case(case)) for case in kept]}

    def _case(self, instance):
        return Case(
            process=instance.process_id,
            instance_id=instance.id,
            version=instance.version,
            state=str(instance.state),
            waits_at=waits_at(self.office.engine, instance.id),
            ids=self.ids.get(instance.id, {"key": instance.business_key}),
            edit=self.edits.get(instance.id, ""),
        )


def waits_at(engine, instance_id):
    """Return the elements at which an instance has tokens."""
    return sorted({token.element_id for token in engine.tokens(instance_id)})


def processes_without_case(manifests):
    """Return the shipped processes of which no fixture has a running case.

    The files in `pieces` are building blocks that an office inserts into a diagram, so they have no cases.
    """
    files = Path(definitions.__file__).parent.rglob("*.bpmn")
    shipped = {file.stem for file in files if file.parent.name != "pieces"}
    states = set()
    for manifest in manifests:
        if "cases" in manifest:
            states |= {(case["process"], case["state"]) for case in manifest["cases"]["cases"]}
        if "planning" in manifest:
            states |= {(process, state) for _key, process, state in manifest["planning"]["stands"]["runs"]}
        if "corrections" in manifest:
            states |= {(process, "active") for process in manifest["corrections"]["processes"]}
    return {process for process in shipped if (process, _STATES.get(process, "active")) not in states}


@contextmanager
def new_office(url, **options):
    with tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as folder:
        installation = LoneOffice(url, Path(folder), **options)
        installation.close()
        with Office.opened(url, Path(folder), installation.clock.now().isoformat()) as office:
            yield office


def write_shipped(url):
    """Fill an empty database with cases on the shipped diagrams, and return its part of the manifest."""
    with new_office(url) as office:
        office.employ("agency", AGENCY)
        cases = _Cases(office)
        _five_year_plan(office, cases)
        _call_for_projects(office, cases)
        _action_plan(office, cases)
        register_old_plan(office)
        cases.add_newest("plan-registration")
        _past_year(office, cases)
        _running_year(office, cases)
        _changes(office, cases)
        _meetings(office, cases)
        _partnerships(office, cases)
        _expired_measure(office, cases)
        office.skip_printing()
        office.engine.run_due()
        for year in office.rows(BudgetYear):
            cases.add(year.process_instance_id, year=year.id)
        return cases.manifest()


def _five_year_plan(office, cases):
    """Publish the draft for comments. The agency has to write a chapter and to answer a group of opinions."""
    office.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")
    office.do("planner", "close_collection", comment="ปิดรับตามกำหนด")
    office.do("planner", "analysis", summary="วิเคราะห์")
    office.do("planner", "survey", respondents=10, summary="สำรวจ")
    with office.work() as uow:
        part = content.add(uow, PLAN, chapter("สภาพทั่วไป", "จังหวัดมีฝาย 12 แห่ง")).item.uid
        content.add(uow, PLAN, Issue(name="น้ำเพื่อการเกษตร"))
        project = content.add(uow, PLAN, Project(name="โครงการฝายน้ำน่าน")).item.uid
        content.add(uow, PLAN, Activity(name="ก่อสร้าง", money=(Money(year=2028, satang=2 * MILLION),)), parent=project)
    office.do("planner", "draft", edition=1)
    meeting = {"meeting_date": office.today + dt.timedelta(days=7), "place": "หอประชุม", "channel": "onsite"}
    office.do("planner", "plan_meeting", **meeting, invitations=office.task("plan_meeting").variables["suggested"])
    office.skip_printing()
    office.do("governor", "sign_invitation", "sign")
    due = office.today + dt.timedelta(days=14)
    with office.work() as uow:
        assign_parts.assign(uow, PLAN, part, position=AGENCY, due=due)
        round_ = get_round(uow.session, f"{PLAN}/1")
        (opinion,) = add_opinions(
            uow.session,
            round_,
            [NewOpinion(text="ขอให้ซ่อมฝาย", way=OpinionChannel.PUBLIC, channel="site", given_at=uow.now)],
        )
        group = groups.get_or_create_group(uow, round_, "การซ่อมฝาย").id
        groups.move_to_group(uow, round_, group, Opinion.id == opinion.id)
        agency_tasks.assign_group(uow, round_, group, position=AGENCY, due=due)
    cases.add_newest("plan-part")
    cases.add_newest("opinion-answers", group=group)


def _call_for_projects(office, cases):
    """Invite the agency to propose projects, and return a proposal that it has sent on paper."""
    with office.work() as uow:
        invite(uow, PLAN, [AGENCY], due=office.today + dt.timedelta(days=14))
        return_office_proposal(uow, PLAN, AGENCY_UNIT)
    cases.add_newest("project-call")
    cases.add_newest("proposal-follow-up")


def _action_plan(office, cases):
    """Submit the action plan. The governor has objected to the agency's own plan."""
    office.open_action_plan()
    assert office.key == ACTION_PLAN, office.key
    office.play_to("record_letter")
    office.submit(AddAgencyPlan(document_id=office.document_id, office=AGENCY_UNIT, reference="แผนเกษตร"))
    (plan,) = office.rows(AgencyPlan)
    due = office.today + dt.timedelta(days=15)
    office.submit(RaiseObjection(agency_plan_id=plan.id, reason="ซ้ำซ้อน", due_on=due), by="governor")
    (objection,) = office.rows(Objection)
    cases.add(objection.instance_id, objection=objection.id)


def _past_year(office, cases):
    """Open a year that has ended, whose road was finished more than a year ago and whose allotment is withdrawn."""
    with office.work() as uow:
        year = funded_year(uow, UNIT, 2568, rows=project_rows(AGENCY_UNIT)[:1])
        finished = dt.date(2025, 6, 2)
        report(uow, year, "road", finished, milestone="finished", expected_end=finished)
    office.engine.run_due()
    cases.add_newest("completion-check", year=year.id, project=year.projects["road"])
    allotment = work.record_allotment(office, year.id)
    with office.work() as uow:
        withdraw_statement(uow, year.id, allotment, "บันทึกผิดฉบับ")
    cases.add_newest("budget-reentry", year=year.id)


def _fund_year(office, names):
    """Open the running year. It has the agency's road, and a flagship project of two million baht for each name."""
    flagships = [
        ProjectRow(name, f"โครงการสำคัญที่ {rank}", [ActivityRow(f"{name}-work", "ก่อสร้าง", 2 * MILLION)], flagship=True)
        for rank, name in enumerate(names, 1)
    ]
    with office.work() as uow:
        year = funded_year(uow, UNIT, 2570, rows=[*project_rows(AGENCY_UNIT)[:1], *flagships])
    office.year, office.year_id = year, year.id
    return year


def _running_year(office, cases):
    """Ask for progress reports, for action on a warning, and for the follow-up of a site visit."""
    year, due = _fund_year(office, (*_CHANGE_STEPS, "revise_request")), office.today + dt.timedelta(days=30)
    road = year.projects["road"]
    with office.work() as uow:
        for day, end in ((dt.date(2026, 10, 5), dt.date(2027, 1, 31)), (dt.date(2026, 10, 20), dt.date(2027, 8, 31))):
            report(uow, year, "road", day, milestone="started", expected_end=end)
        paving = NewLine("ถนน", 6 * MILLION, paid=MILLION, committed=0, shares={year.activities["paving"]: 6 * MILLION})
        record_statement(uow, year.id, NewStatement("spending", office.today, [paving]))
        visit = record_visit(uow, year.id, road, NewVisit(office.today, "คณะติดตาม", "ไหล่ทางทรุด"))
        assign_follow_up(uow, year.id, visit, "ซ่อมไหล่ทาง", due)
    cases.add_newest("visit-follow-up", visit=visit)
    office.engine.run_due()
    with office.work() as uow:
        signal = uow.session.scalars(select(Signal.id).filter_by(year_id=year.id, rule="slipping")).one()
        signals.assign_signal_items(uow, year.id, signal, "", due)
        request_now(uow, year.id)
    cases.add_newest("warning-action", signal=signal)


def _send_change(office, cases, project, edit):
    change = office.send(edit)
    cases.add(change.instance_id, change=change.id, year=office.year_id, activity=f"{project}-work")
    return change


def _changes(office, cases):
    """Cancelling a flagship project needs every body, so such a change can wait at each step."""
    for step in _CHANGE_STEPS:
        office.approve(_send_change(office, cases, step, ProjectEdit(step, cancel=True)), until=step)
    office.decide(_send_change(office, cases, "revise_request", ProjectEdit("revise_request", cancel=True)), "return")


def _plan_meeting(office, cases):
    with office.work("secretary") as uow:
        meeting = plan_today(uow, UNIT)
    cases.add(meeting.instance_id, meeting=meeting.id)
    return meeting.id


def _meetings(office, cases):
    """Leave a meeting at each step, and one whose minutes the governor has returned."""
    for step in MEETING_STEPS:
        play(office, MEETING_STEPS, _plan_meeting(office, cases), "call_meeting", step)
    returned = _plan_meeting(office, cases)
    play(office, MEETING_STEPS, returned, "call_meeting", "sign_minutes")
    work.sign_minutes(office, returned, "return")


def _propose_partnership(office, cases):
    with office.work() as uow:
        pledge = partnerships.pledge(uow, days=30 + len(cases.ids))  # equal terms would make only one agreement
        partnership = partnerships.proposed(uow, UNIT, pledge)
    cases.add(partnership.instance_id, partnership=partnership.id)
    return partnership.id


def _partnerships(office, cases):
    """Leave a partnership at each step, one that was signed before it was recorded, and an offer of support."""
    work.decide_partnership(office, _propose_partnership(office, cases), "return")
    for step in list(PARTNERSHIP_STEPS)[1:]:
        play(office, PARTNERSHIP_STEPS, _propose_partnership(office, cases), "committee_decision", step)
    with office.work() as uow:
        signed = partnerships.recorded(uow, UNIT)
        cases.add(signed.instance_id, partnership=signed.id)
        offer = partnerships.offered(uow, UNIT)
        cases.add(offer.instance_id, offer=offer.id)
        for partnership in uow.session.scalars(select(Partnership)).all():
            for commitment in partnership.commitments:
                if commitment.instance_id and commitment.is_open:
                    cases.add(commitment.instance_id, partnership=partnership.id)


def _expired_measure(office, cases):
    with office.work() as uow:
        series = record_values(uow.session, {"2022": 900, "2023": 1000}, catalogue=UNIT, now=uow.now)
        description = replace(description_of(uow.session.get_one(Measure, series.measure_id)), owner=AGENCY_UNIT)
        edit_measure(uow.session, series.measure_id, description, actor=uow.actor, now=uow.now)
        series_id = series.id
    office.engine.run_due()
    cases.add_newest("data-update", series=series_id)


def _approval_before_signature(files):
    return insert_step(files, "partnership.bpmn", _APPROVAL, before="record_agreement").files


def _without_committee(files):
    return remove_step(files, "partnership.bpmn", "committee_decision").files


def _without_signature(files):
    """The due date of the minutes reads the result of the signature, so the office simplifies it too."""
    file = "committee-meeting.bpmn"
    diagram = DiagramSteps(remove_step(files, file, "sign_minutes").files[file], file)
    diagram.assign("record_committee_meeting", "due", "=due.record_committee_meeting")
    return {name: content for name, content in files.items() if name != "meeting-sign.form"} | {file: diagram.written()}


def _approval_after_notice(files):
    return insert_step(files, "committee-meeting.bpmn", _APPROVAL, after="call_meeting").files


def _minor_change_skips_regional(files):
    """Add a checkbox to the Budget Bureau's opinion. If it is ticked, the change skips the regional sub-committee."""
    file = "project-change.bpmn"
    form = json.loads(files["change-opinion.form"])
    form["components"].insert(0, {"id": "minor", "type": "checkbox", "key": "minor", "label": "เปลี่ยนแปลงเล็กน้อย"})
    diagram = DiagramSteps(files[file].replace(b'}" target="opinion"', b', minor: minor}" target="opinion"'), file)
    condition = '=committee.outcome = "approve" and authority != "committee" and opinion.minor != true'
    diagram.decide("committee_decided_to_regional_decision", condition)
    return files | {file: diagram.written(), "change-opinion.form": json.dumps(form, ensure_ascii=False).encode()}


def _partnerships_around_approval(office, cases):
    _propose_partnership(office, cases)
    work.decide_partnership(office, _propose_partnership(office, cases))


def _meeting_in_session(office, cases):
    work.call_meeting(office, _plan_meeting(office, cases))


def _meetings_around_approval(office, cases):
    _plan_meeting(office, cases)
    _meeting_in_session(office, cases)


def _minor_changes(office, cases):
    """Leave one change before the condition, and one that has skipped the sub-committee. Each halves a flagship."""
    for step in ("committee_decision", "record_transfer"):
        change = _send_change(office, cases, step, ProjectEdit(step, budgets={f"{step}-work": MILLION}))
        office.answer(office.task_of(change), "planner", minor=True)
        assert "regional_decision" not in office.approve(change, until=step)


EDITS = {
    "approval-before-signature": ("partnership", _approval_before_signature, _partnerships_around_approval),
    "without-committee": ("partnership", _without_committee, _propose_partnership),
    "without-signature": ("committee-meeting", _without_signature, _meeting_in_session),
    "approval-after-notice": ("committee-meeting", _approval_after_notice, _meetings_around_approval),
    "condition-skips-regional": ("project-change", _minor_change_skips_regional, _minor_changes),
}
"""The process of each edit, the function that edits its shipped files, and the function that starts its cases."""


def write_edited(url):
    """Fill an empty database with cases on edited diagrams. The manifest names the edits that the release refuses."""
    with new_office(url, kind=None) as office:
        office.employ("second-admin", office.positions["admin"])
        cases, refused = _Cases(office), []
        _fund_year(office, ("committee_decision", "record_transfer"))
        _propose_partnership(office, cases)
        _plan_meeting(office, cases)
        shipped = {process: in_force(office.engine, process) for process, _edit, _start in EDITS.values()}
        for name, (process, edit, start_cases) in EDITS.items():
            try:
                approve_draft(office, process, edit(shipped[process]))
            except DeploymentRejected:
                refused.append(name)
            else:
                cases.edit = name
                start_cases(office, cases)
        return cases.manifest() | {"refused": refused}


def approve_draft(office, process, files):
    with office.work("admin") as uow:
        draft = uow.drafts.create(files, base_id=uow.deployments.latest(process).id)
        draft = uow.proposals.propose(draft.id, revision=draft.revision, note="ปรับตามวิธีทำงานของจังหวัด")
    with office.work("second-admin") as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)
