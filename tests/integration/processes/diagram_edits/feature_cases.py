"""Plays a case of each feature's process under any diagram: it does whichever task is open, as the person who has it."""

import datetime as dt
from collections import Counter
from dataclasses import replace

from sqlalchemy import select

from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan, Objection
from saanphaen.workflows.budget.action_plans.ministries.objections import AddAgencyPlan, RaiseObjection
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation, reopen_evaluation, save_judgement
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.follow_up import ask_to_review_amounts, last_day
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.queries import projects_for_request
from saanphaen.workflows.budget.monitoring.reports.tasks import REPORT
from saanphaen.workflows.budget.monitoring.signals import commands as signals
from saanphaen.workflows.budget.monitoring.signals.models import SignalDecision
from saanphaen.workflows.budget.monitoring.visits.checks import load_completion_checks
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, assign_follow_up, record_visit
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.data.measures import description_of, edit_measure
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.participation.committees import meetings
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.resolutions import Attendance, record_attendance, resolve
from saanphaen.workflows.participation.opinions.answers import agency_tasks, groups
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.participation.partnerships import commands as agreements
from saanphaen.workflows.participation.partnerships.models import Offer, Partnership
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.content.assignments import assign_parts
from saanphaen.workflows.plans.content.call.invitations import invite
from saanphaen.workflows.plans.content.models import ContentAssignment, ProposalEvent
from saanphaen.workflows.plans.content.publication.models import PublicationDecision
from saanphaen.workflows.plans.content.publication.upgrade import check_published_files
from saanphaen.workflows.plans.data_requests.grid import load_grid
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.data_requests.queries import request_of_task
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import Disposition, OpinionChannel
from saanphaen.workflows.simulation.replay.participation.committees import plan_today
from tests.support.budget.evaluation import register_old_plan
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import report, request_now
from tests.support.budget.signals import stored_signal
from tests.support.data.catalogue import current_numbers, record_values
from tests.support.participation import partnerships
from tests.support.participation.surveys import old_survey
from tests.support.plans.paper_records import AGENCY
from tests.support.plans.proposals import return_office_proposal
from tests.support.plans.writing import chapter
from tests.support.processes.diagram_edits import APPROVAL
from tests.upgrades.office import AGENCY_UNIT, COMMENT, PLAN


class Case:
    """One case. A method with the name of a step does that step's work, and `check` compares the record."""

    process_id = ""
    routes = ("",)
    office_kind = "year"  # what the office has before the diagram is edited

    pages = None  # `ApproverPages`, if a test looks at the tasks before they are done

    def __init__(self, office, route):
        self.office, self.route = office, route
        self.done = Counter()  # by step ID; an inserted approval counts as `approval`
        self.people = {}  # who did each step

    def play(self):
        self.start()
        engine = self.office.engine
        self.instance_id = self.find_instance()
        for _move in range(150):
            engine.run_due()
            assert engine.incidents() == []
            if tasks := engine.tasks(instance_id=self.instance_id):
                self.do(tasks[0])
            elif engine.instance(self.instance_id).ended_at is None:
                self.wait()
            else:
                break
        assert engine.instance(self.instance_id).state == "completed"
        self.check()

    def find_instance(self):
        self.office.engine.run_due()
        return self.office.engine.instances(process_id=self.process_id)[0].id

    def do(self, task):
        self.task = task
        self.person = next(name for name, held in self.office.positions.items() if held in task.candidate_groups)
        if self.pages:
            self.pages.visit(task, self.person, self.office.positions[self.person])
        step = "approval" if task.name == APPROVAL else task.element_id
        if step == "approval":
            self.answer("approve" if self.done[step] else "return")
        else:
            getattr(self, step, self.answer)()
        self.done[step] += 1
        self.people[step] = self.person

    def answer(self, outcome=None, **answers):
        self.office.complete_as_candidate(self.task, outcome, comment=COMMENT, **answers)

    def wait(self):
        raise AssertionError(f"The case is stuck at {self.office.engine.tokens(self.instance_id)}.")

    def days_ahead(self, days):
        return self.office.today + dt.timedelta(days=days)

    def letter(self):
        return {"document_number": "3/2569", "document_date": self.office.today}


class MeetingCase(Case):
    process_id = "committee-meeting"
    routes = ("sign", "return")

    def start(self):
        with self.office.work("secretary") as uow:
            self.id = plan_today(uow, self.office.unit).id

    def call_meeting(self):
        self.answer()

    def record_committee_meeting(self):
        with self.office.work("secretary") as uow:
            meeting = uow.session.get_one(Meeting, self.id)
            if not meeting.has_resolved:
                record_attendance(uow, self.id, Attendance([member.seat for member in meeting.members], {}))
                resolve(uow, self.id, meeting.items[0].id, {"outcome": "note"})
        if self.person not in {"secretary", "planner"}:
            self.answer()
            return
        with self.office.work(self.person) as uow:
            meetings.close(uow, self.id)

    def sign_minutes(self):
        self.answer("sign" if self.done["sign_minutes"] else self.route)

    def check(self):
        with self.office.engine.reading() as read:
            meeting = read.session.get_one(Meeting, self.id)
            signer = self.people.get("sign_minutes", "")
            assert (meeting.stage, meeting.signed_by) == ("signed" if signer else "concluded", signer)
            assert (meeting.called_on, meeting.has_resolved, len(meeting.sha256)) == (self.office.today, True, 64)


class PartnershipCase(Case):
    process_id = "partnership"
    routes = ("approve", "return", "reject", "signed")

    def pledge(self, uow, days):
        """Give each route its own due date, also in revised terms. Equal terms would make only one agreement."""
        return partnerships.pledge(uow, days=days + self.routes.index(self.route))

    def start(self):
        create = partnerships.recorded if self.route == "signed" else partnerships.proposed
        with self.office.work() as uow:
            self.id = create(uow, self.office.unit, self.pledge(uow, 30)).id

    def committee_decision(self):
        is_refused = self.route == "reject" or (self.route == "return" and not self.done["committee_decision"])
        self.answer(self.route if is_refused else "approve", **self.letter())

    def revise_partnership(self):
        if self.office.record(Partnership, self.id).signed_on:
            self.answer()
            return
        with self.office.work() as uow:
            agreements.resubmit(uow, self.id, partnerships.terms(uow, self.pledge(uow, 90)))

    def record_agreement(self):
        with self.office.work(self.person) as uow:
            agreements.sign(uow, self.id, partnerships.proof(uow))

    def wait(self):
        with self.office.work() as uow:
            partnerships.deliver(uow, uow.session.get_one(Partnership, self.id))

    def close_partnership(self):
        self.answer(result=COMMENT)

    def check(self):
        with self.office.engine.reading() as read:
            agreement = read.session.get_one(Partnership, self.id)
            record = agreement.state, agreement.signed_on, agreement.commitments[0].delivered, agreement.result
        if self.route == "reject" and self.done["committee_decision"]:
            is_signed = bool(self.done["record_agreement"])  # a signature before the resolution stays a fact
            assert record == (("active", self.office.today, 0, "") if is_signed else ("rejected", None, 0, ""))
        else:
            result = COMMENT if self.done["close_partnership"] else ""
            assert record == ("closed", self.office.today, 500_000_00, result)


class CommitmentCase(Case):
    process_id = "partner-commitment"
    routes = ("asked", "early")

    def start(self):
        with self.office.work() as uow:
            pledge = partnerships.pledge(uow, days=30 + self.routes.index(self.route))
            agreement = partnerships.recorded(uow, self.office.unit, pledge)
            self.id = agreement.id
            if self.route == "early":
                partnerships.deliver(uow, agreement)

    def follow_commitment(self):
        with self.office.work() as uow:
            agreement = uow.session.get_one(Partnership, self.id)
            if agreement.has_open_commitments:
                partnerships.deliver(uow, agreement)
                return
        self.answer()

    def check(self):
        with self.office.engine.reading() as read:
            (commitment,) = read.session.get_one(Partnership, self.id).commitments
            assert (commitment.kept_on, commitment.delivered) == (self.office.today, commitment.amount)


class OfferCase(Case):
    process_id = "support-offer"
    routes = ("accepted", "declined")

    def start(self):
        with self.office.work() as uow:
            self.id = partnerships.offered(uow, self.office.unit, key=self.route).id

    def review_offer(self):
        if self.route == "declined" or self.done["review_offer"]:
            self.answer()
            return
        with self.office.work() as uow:
            agreements.create(uow, self.office.unit, partnerships.terms(uow), offer_id=self.id)

    def check(self):
        offer = self.office.record(Offer, self.id)
        assert (offer.state, offer.partnership_id is not None) == (self.route, self.route == "accepted")


class ChangeCase(Case):
    process_id = "project-change"
    routes = ("returned", "rejected", "committee", "regional", "national")
    edits = {  # noqa: RUF012
        "committee": ProjectEdit("road", budgets={"paving": 5 * MILLION}),
        "regional": ProjectEdit("water", budgets={"weir": 3 * MILLION}),
    }

    def start(self):
        self.before = self.office.money()
        self.change = self.office.send(self.edits.get(self.route, ProjectEdit("water", cancel=True)))

    def bureau_opinion(self):
        self.answer("return" if self.route == "returned" else "approve", **self.letter())

    def committee_decision(self):
        self.answer("approve", **self.letter())

    def regional_decision(self):
        self.office.decide(self.change)

    def national_decision(self):
        self.office.decide(self.change, "reject" if self.route == "rejected" else "approve")

    def record_transfer(self):
        self.answer(**self.letter())

    def check(self):
        office, bodies = self.office, self.routes[2:]
        assert office.money("reserved") == {}
        if self.route not in bodies:
            assert (office.state(self.change), office.money()) == (self.route, self.before)
            return
        asked = [body for body in bodies if self.done[f"{body}_decision"]]
        assert (office.state(self.change), asked) == ("applied", list(bodies[: bodies.index(self.route) + 1]))
        freed = office.money()[None] - self.before.get(None, 0)
        assert (freed, self.done["record_transfer"]) == (3 * MILLION if self.route == "national" else MILLION, 1)


class YearCase(Case):
    process_id = "follow-up-year"

    def start(self):
        with self.office.work() as uow:
            self.year = funded_year(uow, self.office.unit, 2571, act=False, standby=())
        self.recorded = set()

    def record(self, kind, day=None):
        """Record a document, which ends the task. A task that comes back afterwards is simply completed."""
        if kind in self.recorded:
            self.answer()
            return
        self.recorded.add(kind)
        with self.office.work() as uow:
            lines = [
                NewLine(row.name, row.requested, shares={row.id: row.requested})
                for row in activities_of(uow.session, self.year.id).values()
            ]
            if kind == "spending":
                lines = [replace(line, paid=line.amount, committed=0) for line in lines]
            record_statement(uow, self.year.id, NewStatement(kind, day or self.office.today, lines))

    def record_bill(self):
        self.record("bill")

    def record_act(self):
        self.record("act")

    def record_allotment(self):
        self.record("allotment")

    def evaluate(self):
        if self.person != "planner" or self.done["evaluate"]:
            self.answer()
            return
        with self.office.work() as uow:
            save_judgement(uow, EvaluationScope(self.office.unit, 2571, 2571), OVERALL, COMMENT)
            conclude_evaluation(uow, EvaluationScope(self.office.unit, 2571, 2571))

    def wait(self):
        """Let time pass. The planners record the spending only after every reminder of the year end has come."""
        self.office.go_to(self.days_ahead(90))
        end = last_day(self.office.record(BudgetYear, self.year.id))
        if self.office.today > end + dt.timedelta(days=450) and "spending" not in self.recorded:
            self.finish(end)

    def finish(self, end):
        for kind in {"act", "allotment"} - self.recorded:
            self.record(kind, end)
        self.record("spending", end)
        with self.office.work() as uow:
            for project in self.year.projects:
                report(uow, self.year, project, milestone="finished", expected_end=end)

    def check(self):
        if "spending" not in self.recorded:
            self.finish(last_day(self.office.record(BudgetYear, self.year.id)))
        with self.office.engine.reading() as read:
            assert load_year_position(read.session, self.year.id).balanced
        concluded = self.office.rows(Evaluation, Evaluation.concluded_on.is_not(None))
        assert len(concluded) == bool(self.done["evaluate"])


class ReentryCase(Case):
    process_id = "budget-reentry"
    routes = ("act", "upgrade", "evaluation")

    def start(self):
        scope = EvaluationScope(self.office.unit, 2570, 2570)
        (act,) = self.office.rows(LedgerStatement)
        if self.route == "evaluation":
            self.office.go_to(dt.date(2027, 10, 5))
            with self.office.work() as uow:
                conclude_evaluation(uow, scope)
            self.office.engine.run_due()
        with self.office.work() as uow:
            if self.route == "act":
                withdraw_statement(uow, self.office.year_id, act.id, COMMENT)
            elif self.route == "upgrade":
                ask_to_review_amounts(uow, uow.session.get_one(BudgetYear, self.office.year_id), {"changes": []})
            else:
                reopen_evaluation(uow, scope, COMMENT)

    def check(self):
        assert any(row.concluded_on for row in self.office.rows(Evaluation)) == bool(self.done["evaluate_again"])


class ReportCase(Case):
    process_id = "progress-report"

    def start(self):
        with self.office.work() as uow:
            report(uow, self.office.year, "water", milestone="finished", expected_end=self.office.today)
            request_now(uow, self.office.year_id)

    def do(self, task):
        with self.office.work() as uow:
            request_now(uow, self.office.year_id)  # a change in the year must neither cancel nor repeat the case
        self.office.engine.run_due()
        super().do(task)

    def report_progress(self):
        with self.office.engine.reading() as read:
            (row,) = projects_for_request(read.session, REPORT.find(read.session, self.instance_id), self.office.today)
        self.milestone = "half" if self.done["report_progress"] else "started"
        answer = {"answer": "changed", "milestone": self.milestone, "expected_end": "2027-09-15"}
        self.answer(progress={str(row.project.id): answer})

    def check(self):
        last = self.office.rows(ProgressReport, ProgressReport.project_id == self.office.year.projects["road"])[-1]
        assert (last.milestone, last.recorded_by) == (self.milestone, self.people["report_progress"])
        assert len(self.office.engine.instances(process_id=self.process_id)) == 1


class WarningCase(Case):
    process_id = "warning-action"

    def start(self):
        self.office.engine.run_due()
        with self.office.work() as uow:
            signal = stored_signal(uow, self.office.year_id, self.office.year.projects["road"])
            signals.assign_signal_items(uow, self.office.year_id, signal, signals.OWNERS, self.days_ahead(30))

    def check(self):
        (decision,) = self.office.rows(SignalDecision)
        assert (decision.state, decision.comment, decision.cancelled) == ("done", COMMENT, False)


class VisitCase(Case):
    process_id = "visit-follow-up"

    def start(self):
        year = self.office.year
        with self.office.work() as uow:
            self.id = record_visit(uow, year.id, year.projects["road"], NewVisit(self.office.today, "คณะติดตาม", "ทรุด"))
            assign_follow_up(uow, year.id, self.id, "ซ่อมไหล่ทาง", self.days_ahead(30))

    def check(self):
        assert self.office.record(Visit, self.id).follow_up_result == COMMENT


class CheckCase(Case):
    process_id = "completion-check"

    def start(self):
        with self.office.work() as uow:
            report(uow, self.office.year, "road", milestone="finished", expected_end=self.office.today)
        self.office.go_to(self.days_ahead(700))

    def do(self, task):
        self.office.go_to(self.days_ahead(1))  # the daily comparison must neither cancel nor repeat the case
        super().do(task)

    def check_completed(self):
        with self.office.engine.reading() as read:
            checks = load_completion_checks(read.session, [self.office.year_id], self.office.today)
        self.answer(checks={check.key: {"verdict": "partly_used", "finding": COMMENT} for check in checks})

    def check(self):
        (visit,) = self.office.rows(Visit)
        assert (visit.check_years, visit.verdict, visit.finding) == (1, "partly_used", COMMENT)
        assert len(self.office.engine.instances(process_id=self.process_id)) == 1


class DataCase(Case):
    process_id = "data-update"

    def start(self):
        with self.office.work() as uow:
            series = record_values(uow.session, {"2023": 1000}, catalogue=self.office.unit, now=uow.now)
            description = replace(description_of(uow.session.get_one(Measure, series.measure_id)), owner=AGENCY_UNIT)
            edit_measure(uow.session, series.measure_id, description, actor=uow.actor, now=uow.now)
            self.id = series.id

    def update_data(self):
        with self.office.engine.reading() as read:
            (row,) = load_grid(read.session, request_of_task(read.session, self.task.id))
        self.value = 1050 + self.done["update_data"]
        self.answer(source="ทะเบียน", figures={"cells": dict.fromkeys(row.cells.values(), str(self.value))})

    def check(self):
        with self.office.engine.reading() as read:
            assert current_numbers(read.session, self.id) == {"2023": 1000, "2024": self.value, "2025": self.value}
        (request,) = self.office.rows(DataRequest)
        assert request.closed_at


class ObjectionCase(Case):
    process_id = "agency-objection"
    office_kind = "action plan"

    def start(self):
        office = self.office
        office.submit(AddAgencyPlan(document_id=office.document_id, office=AGENCY_UNIT, reference="แผนเกษตร"))
        (plan,) = office.rows(AgencyPlan)
        office.submit(RaiseObjection(agency_plan_id=plan.id, reason="ซ้ำซ้อน", due_on=self.days_ahead(15)), by="governor")

    def answer_objection(self):
        self.answer("adjusted")

    def check(self):
        (objection,) = self.office.rows(Objection)
        assert (objection.outcome, objection.reply, objection.replied_on) == ("adjusted", COMMENT, self.office.today)


class PartCase(Case):
    process_id = "plan-part"
    office_kind = "consultation"

    def start(self):
        with self.office.work() as uow:
            part = content.add(uow, PLAN, chapter("ทรัพยากรน้ำ", "จังหวัดมีฝาย 12 แห่ง")).item.uid
            assign_parts.assign(uow, PLAN, part, position=AGENCY, due=self.days_ahead(14))

    def check(self):
        notices = self.office.rows(Notification, Notification.kind == "plan_part")
        assert [notice.person_id for notice in notices] == ["planner"]


class CallCase(Case):
    process_id = "project-call"
    office_kind = "consultation"

    def start(self):
        with self.office.work() as uow:
            invite(uow, PLAN, [AGENCY], due=self.days_ahead(14))

    def check(self):
        with self.office.engine.reading() as read:
            assert read.session.scalars(select(ContentAssignment.position)).all() == [AGENCY]


class AnswersCase(PartCase):
    process_id = "opinion-answers"

    def start(self):
        with self.office.work() as uow:
            round_ = get_round(uow.session, f"{PLAN}/1")
            add_opinions(
                uow.session,
                round_,
                [NewOpinion(text="ขอให้ซ่อมฝาย", way=OpinionChannel.PUBLIC, channel="site", given_at=uow.now)],
            )
            self.id = groups.get_or_create_group(uow, round_, "การซ่อมฝาย").id
            groups.move_to_group(uow, round_, self.id, Opinion.id.in_(select(Opinion.id)))
            agency_tasks.assign_group(uow, round_, self.id, position=AGENCY, due=self.days_ahead(14))

    def answer_groups(self):
        with self.office.work("agency") as uow:
            answer = groups.GroupAnswer(Disposition("declined"), COMMENT, "สำนักงานเกษตร")
            groups.answer_group(uow, get_round(uow.session, f"{PLAN}/1"), self.id, answer)
        self.answer()

    def check(self):
        super().check()
        with self.office.engine.reading() as read:
            (owner,) = agency_tasks.assigned_offices(read, get_round(read.session, f"{PLAN}/1")).values()
        assert (owner.task, owner.groups, owner.unanswered) == (None, 1, 0)


class ProposalCase(Case):
    process_id = "proposal-follow-up"
    office_kind = "consultation"

    def start(self):
        with self.office.work() as uow:
            return_office_proposal(uow, PLAN, AGENCY.partition("@")[2])

    def settle_proposals(self):
        self.office.complete_as_candidate(self.task, None, reason=COMMENT)

    def check(self):
        assert [event.act for event in self.office.rows(ProposalEvent)] == ["propose", "return", "keep"]


class PublicationCase(Case):
    process_id = "publication-check"

    def start(self):
        register_old_plan(self.office, book=self.office.file("book.pdf"))
        check_published_files(self.office.engine, self.office.store)

    def review_private_files(self):
        self.office.complete_as_candidate(self.task, None, reason=COMMENT)

    def check(self):
        assert [decision.ruling for decision in self.office.rows(PublicationDecision)] == ["keep_private"]


class SurveyScoresCase(Case):
    process_id = "survey-scores"

    def start(self):
        old_survey(self.office.engine, self.office.unit)

    def confirm_scores(self):
        self.office.complete_as_candidate(self.task, None)

    def check(self):
        assert [survey.questions[0].former_scores for survey in self.office.rows(Survey)] == [()]


class RegistrationCase(Case):
    process_id = "plan-registration"

    def start(self):
        register_old_plan(self.office)

    def check(self):
        assert "plan_registered" in {entry.kind for entry in self.office.engine.history(self.instance_id)}


CASES = {case.process_id: case for case in (*Case.__subclasses__(), AnswersCase)}
