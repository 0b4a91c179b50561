"""The province in a release's `cases` and `edited` databases, and the work that its staff do at each step.

The builder does this work up to the step at which a case must wait, and the tests do the rest. When a domain command
changes, adapt it here. The step IDs in the tables are those in the manifest, not those of today's diagrams.
"""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from dataclasses import replace

from saanphaen.engine import Actor
from saanphaen.workflows import install
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation, save_judgement
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.follow_up import first_day, last_day
from saanphaen.workflows.budget.ledger.lines import current_statements
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.monitoring.reports.queries import funded_project_progress
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.budget.monitoring.reports.states import ReportSource
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.participation.committees import meetings
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.resolutions import Attendance, record_attendance, resolve
from saanphaen.workflows.participation.partnerships import commands as agreements
from saanphaen.workflows.participation.partnerships.models import Partnership
from tests.support.budget.project_changes import ChangeOffice
from tests.support.clock import ManualClock
from tests.support.participation import partnerships
from tests.support.participation.answers import answer_all
from tests.support.participation.comment_period import wait_for_closing
from tests.support.plans.paper_records import AGENCY, ROLES, decided

UNIT, AGENCY_UNIT = "TH-55", "TH-55-A1"
PLAN, ACTION_PLAN = f"FY2571-NEW/{UNIT}", f"FY2571-ACT/{UNIT}"
COMMENT = "ดำเนินการแล้ว"


class Office(ChangeOffice):
    """Opens and upgrades an existing database. It adds no data and serves no pages."""

    def __init__(self, url, data_dir, moment):
        self.unit, self.key, self.clock = UNIT, PLAN, ManualClock(moment)
        self.positions = {"admin": "system_admin@TH", "agency": AGENCY}
        self.positions |= {person: f"{role}@{UNIT}" for person, role in ROLES[UNIT].items()}
        self.engine = install.open_engine(url, clock=self.clock, migrate=True)
        self.store = DirectoryStore(data_dir / "files")

    @classmethod
    def opened(cls, url, data_dir, moment):
        return closing(cls(url, data_dir, moment))

    @property
    def today(self):
        return day_of(self.clock.now())

    def work(self, person="planner"):
        return self.engine.unit_of_work(self.actor(person))

    def go_to(self, day):
        self.clock.set(f"{day}T10:00:00+07:00")
        self.engine.run_due()

    def record(self, model, record_id):
        with self.engine.reading() as read:
            return read.session.get_one(model, record_id)

    def task(self, element):
        """Return an open task of the plan that `key` names."""
        (task,) = self.engine.tasks(business_key=self.key, element_id=element)
        return self.engine.task(task.id)

    def open_steps(self, instance_id):
        return sorted(task.element_id for task in self.engine.tasks(instance_id=instance_id))

    def complete_task(self, instance_id, outcome=None, **answers):
        """Complete the only open task of an instance as the person to whom it is offered."""
        (task,) = self.engine.tasks(instance_id=instance_id)
        self.complete_as_candidate(task, outcome, **answers)

    def complete_as_candidate(self, task, outcome=None, **answers):
        actor = next(Actor(*holder) for holder in self.positions.items() if holder[1] in task.candidate_groups)
        answers |= {"outcome": outcome} if outcome else {}
        self.engine.complete(task.id, answers, actor, outcome=outcome)


def call_meeting(office, meeting_id):
    with office.work("secretary") as uow:
        meetings.call(uow, meeting_id)


def hold_meeting(office, meeting_id):
    """Record the attendance and a resolution on each item, unless the minutes were returned, and close the meeting."""
    with office.work("secretary") as uow:
        meeting = uow.session.get_one(Meeting, meeting_id)
        if not meeting.has_resolved:
            record_attendance(uow, meeting_id, Attendance([member.seat for member in meeting.members], {}))
            for item in meeting.items:
                resolve(uow, meeting_id, item.id, {"outcome": "note"})
        meetings.close(uow, meeting_id)


def sign_minutes(office, meeting_id, outcome="sign"):
    office.complete_task(office.record(Meeting, meeting_id).instance_id, outcome, comment=COMMENT)


def revise_partnership(office, partnership_id):
    with office.work() as uow:
        agreements.resubmit(uow, partnership_id, partnerships.terms(uow, partnerships.pledge(uow, days=90)))


def decide_partnership(office, partnership_id, outcome="approve"):
    resolution = {"document_number": "21/2569", "document_date": office.today, "comment": COMMENT}
    office.complete_task(office.record(Partnership, partnership_id).instance_id, outcome, **resolution)


def sign_partnership(office, partnership_id):
    with office.work() as uow:
        agreements.sign(uow, partnership_id, partnerships.proof(uow))


def deliver_commitment(office, partnership_id):
    with office.work() as uow:
        partnerships.deliver(uow, uow.session.get_one(Partnership, partnership_id))


def report_partnership(office, partnership_id):
    office.complete_task(office.record(Partnership, partnership_id).instance_id, result=COMMENT)


MEETING_STEPS = {"call_meeting": call_meeting, "record_committee_meeting": hold_meeting, "sign_minutes": sign_minutes}
PARTNERSHIP_STEPS = {
    "revise_partnership": revise_partnership,
    "committee_decision": decide_partnership,
    "record_agreement": sign_partnership,
    "settled": deliver_commitment,
    "close_partnership": report_partnership,
}


def play(office, steps, record_id, start, until=None):
    """Do the work of the steps from `start` to the end, or stop before the step `until`."""
    names = list(steps)
    for name in names[names.index(start) : names.index(until) if until else None]:
        steps[name](office, record_id)


def finish_plan(office):
    """Take the five-year plan from the day of its public meeting to its announcement."""
    office.key = PLAN
    office.go_to(office.today + dt.timedelta(days=7))
    office.do("planner", "hold_meeting", held_on=office.today, opinions=[], summary=COMMENT)
    wait_for_closing(office.engine, office.clock, PLAN)
    answer_all(office.engine, PLAN, ("declined", "งบประมาณปีนี้มีจำกัด"))
    office.do("planner", "answer")
    office.complete_as_candidate(office.task("publish_answers"), "publish")
    office.skip_printing()
    office.do("secretary", "committee_resolution", "approve", meeting_no="9/2569", meeting_date=office.today)
    office.skip_printing()
    letter = {"document_number": "นน 0017.2/901", "document_date": office.today}
    office.do("governor", "sign_submission", "sign", **letter, comment="ส่งเอกสารตามไป")
    office.receive(decided("cabinet", "approve", office.today), number="นร 1112/ว 78", dated=office.today)
    office.do("planner", "record_cluster_letter", comment="ไม่มีโครงการร่วม")
    office.do("planner", "announce", announced_on=office.today, url="https://www.nan.go.th/plan")


def finish_action_plan(office):
    """Record the cabinet's approval of the action plan, and announce it."""
    office.key = ACTION_PLAN
    office.receive(decided("cabinet", "approve"))
    office.announce()


def _requested_lines(session, year_id):
    activities = activities_of(session, year_id).values()
    return [NewLine(row.name, row.requested, shares={row.id: row.requested}) for row in activities]


def record_allotment(office, year_id):
    """Allot all the money that a year has requested, and return the statement's ID."""
    with office.work() as uow:
        allotment = NewStatement(StatementKind.ALLOTMENT, office.today, _requested_lines(uow.session, year_id))
        return record_statement(uow, year_id, allotment).statement.id


def finish_year(office, year_id):
    """Record the documents that a budget year lacks. After its end, pay and finish every project and evaluate it."""
    year = office.record(BudgetYear, year_id)
    if office.today < first_day(year):
        office.go_to(first_day(year))
    with office.work() as uow:
        lines = _requested_lines(uow.session, year_id)
        recorded = current_statements(uow.session, [year_id])[year_id]
        for kind in (StatementKind.ACT, StatementKind.ALLOTMENT):
            if kind not in recorded:
                record_statement(uow, year_id, NewStatement(kind, office.today, lines))
    if office.today <= last_day(year):
        office.go_to(last_day(year) + dt.timedelta(days=5))
    with office.work() as uow:
        paid = [replace(line, paid=line.amount, committed=0) for line in lines]
        record_statement(uow, year_id, NewStatement(StatementKind.SPENDING, last_day(year), paid))
        finished = {"source": ReportSource.FORM, "milestone": "finished", "expected_end": last_day(year)}
        unfinished = [
            row.project.id for row in funded_project_progress(uow.session, year_id, office.today) if not row.closed
        ]
        record_reports(uow, year_id, [NewReport(project_id, office.today, **finished) for project_id in unfinished])
        save_judgement(uow, EvaluationScope(UNIT, year.fiscal_year, year.fiscal_year), OVERALL, COMMENT)
        conclude_evaluation(uow, EvaluationScope(UNIT, year.fiscal_year, year.fiscal_year))
    office.go_to(office.today + dt.timedelta(days=32))
