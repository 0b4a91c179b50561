"""The cases that a release left running end with the right record, on their own diagrams and after a migration."""

from __future__ import annotations

from contextlib import closing

import pytest

from saanphaen.engine import DiagramSteps, ObstacleCode, TimeChoice
from saanphaen.workflows.budget.action_plans.ministries.models import Objection
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.reports.queries import projects_for_request
from saanphaen.workflows.budget.monitoring.reports.tasks import REPORT
from saanphaen.workflows.budget.monitoring.signals.commands import WARNING
from saanphaen.workflows.budget.monitoring.visits.checks import load_completion_checks
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.install import deploy_definitions, open_engine
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.answers.agency_tasks import assigned_offices
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.participation.partnerships import commands as agreements
from saanphaen.workflows.participation.partnerships.models import Offer, Partnership
from saanphaen.workflows.plans.content.call.process import INVITATION
from saanphaen.workflows.plans.content.models import ProposalEvent
from saanphaen.workflows.plans.data_requests.grid import load_grid
from saanphaen.workflows.plans.data_requests.queries import request_of_task
from saanphaen.workflows.plans.editions.lifecycle import plan_behind
from saanphaen.workflows.plans.models import Consultation, Cycle, Document
from saanphaen.workflows.plans.states import Disposition
from saanphaen.workflows.simulation.replay import fy2570
from tests.support.budget.ledger import MILLION
from tests.support.clock import ManualClock
from tests.support.data.catalogue import current_numbers
from tests.support.participation import partnerships
from tests.support.plans.paper_records import AGENCY
from tests.support.processes.customising import in_force
from tests.support.speedups.sampling import sample_cases
from tests.upgrades import office as work
from tests.upgrades import planning
from tests.upgrades.cases import EDITS, processes_without_case, waits_at
from tests.upgrades.conftest import BRIEF, MANIFESTS, WITH_CASES, on_both_databases, one_database_each
from tests.upgrades.office import ACTION_PLAN, COMMENT, MEETING_STEPS, PARTNERSHIP_STEPS, PLAN, UNIT, play

with_cases = pytest.mark.parametrize("release", WITH_CASES, indirect=True)
UNRELEASED_PROCESSES = {"publication-check", "survey-scores"}
"""The processes that were added after the newest release. The next release's fixture needs a case of each."""


def finish_meeting(office, case):
    play(office, MEETING_STEPS, case.ids["meeting"], *case.waits_at)

    with office.engine.reading() as read:
        meeting = read.session.get_one(Meeting, case.ids["meeting"])
        assert (meeting.stage, meeting.signed_by, meeting.recorded_by) == ("signed", "governor", "secretary")
        assert (meeting.called_on, meeting.correction, len(meeting.sha256)) == (office.today, "", 64)
        assert meeting.has_resolved


def finish_partnership(office, case):
    play(office, PARTNERSHIP_STEPS, case.ids["partnership"], *case.waits_at)

    with office.engine.reading() as read:
        partnership = read.session.get_one(Partnership, case.ids["partnership"])
        assert (partnership.state, partnership.signed_on, partnership.result) == ("closed", office.today, COMMENT)
        assert [commitment.delivered for commitment in partnership.commitments] == [500_000_00]
        assert partnership.instance_id == case.instance_id


def finish_commitment(office, case):
    work.deliver_commitment(office, case.ids["partnership"])

    with office.engine.reading() as read:
        (commitment,) = read.session.get_one(Partnership, case.ids["partnership"]).commitments
        assert (commitment.kept_on, commitment.delivered) == (office.today, commitment.amount)


def finish_offer(office, case):
    with office.work() as uow:
        terms = partnerships.terms(uow, partnerships.pledge(uow, days=200))
        partnership = agreements.create(uow, UNIT, terms, offer_id=case.ids["offer"])

    offer = office.record(Offer, case.ids["offer"])
    assert (offer.state, offer.partnership_id) == ("accepted", partnership.id)


def finish_change(office, case):
    """The change cancels a flagship project. Every body that has not decided yet must do so before the money moves."""
    change, office.year_id = office.record(ProjectChange, case.ids["change"]), case.ids["year"]
    before = office.money()
    assert before[case.ids["activity"]] == 2 * MILLION
    if case.waits_at == ["revise_request"]:
        office.complete_task(case.instance_id, comment=COMMENT)
        assert (office.state(change), office.money()) == ("returned", before)
        return

    steps = office.approve(change)

    route = ["bureau_opinion", "committee_decision", "regional_decision", "national_decision", "record_transfer"]
    assert steps == route[route.index(*case.waits_at) :]
    assert office.state(change) == "applied"
    freed = before.pop(case.ids["activity"])
    assert office.money() == before | {None: before.get(None, 0) + freed}


def finish_report(office, case):
    def projects():
        with office.engine.reading() as read:
            return projects_for_request(read.session, REPORT.find(read.session, case.instance_id), office.today)

    answer = {"answer": "changed", "milestone": "half", "expected_end": "2027-09-15"}
    office.complete_task(case.instance_id, progress={str(row.project.id): answer for row in projects()})

    assert {(row.status.milestone, row.waiting) for row in projects()} == {("half", False)}


def finish_completion_check(office, case):
    with office.engine.reading() as read:
        (check,) = (
            due
            for due in load_completion_checks(read.session, [case.ids["year"]], office.today)
            if due.is_due(office.today)
        )
    office.complete_task(case.instance_id, checks={check.key: {"verdict": "partly_used", "finding": COMMENT}})

    (visit,) = office.rows(Visit, Visit.project_id == case.ids["project"])
    assert (visit.check_years, visit.verdict, visit.finding) == (1, "partly_used", COMMENT)


def finish_visit_follow_up(office, case):
    office.complete_task(case.instance_id, comment=COMMENT)

    assert office.record(Visit, case.ids["visit"]).follow_up_result == COMMENT


def finish_warning(office, case):
    office.complete_task(case.instance_id, comment=COMMENT)

    with office.engine.reading() as read:
        decision = WARNING.find(read.session, case.instance_id)
        assert (decision.signal_id, decision.state, decision.comment) == (case.ids["signal"], "done", COMMENT)


def finish_data_update(office, case):
    (task,) = office.engine.tasks(instance_id=case.instance_id)
    with office.engine.reading() as read:
        (row,) = load_grid(read.session, request_of_task(read.session, task.id))
    office.complete_task(
        case.instance_id, source="ทะเบียน", figures={"cells": dict.fromkeys(row.cells.values(), "1050")}
    )

    with office.engine.reading() as read:
        assert current_numbers(read.session, case.ids["series"]) == {
            "2022": 900,
            "2023": 1000,
            "2024": 1050,
            "2025": 1050,
        }


def finish_objection(office, case):
    office.complete_task(case.instance_id, "adjusted", comment=COMMENT)

    objection = office.record(Objection, case.ids["objection"])
    assert (objection.outcome, objection.reply, objection.replied_on) == ("adjusted", COMMENT, office.today)


def part_notice_recipients(office):
    return [notice.person_id for notice in office.rows(Notification, Notification.kind == "plan_part")]


def finish_plan_part(office, case):
    before = part_notice_recipients(office)
    office.complete_task(case.instance_id, comment=COMMENT)

    assert part_notice_recipients(office) == [*before, "planner"]


def finish_answers(office, case):
    before = part_notice_recipients(office)
    with office.work("agency") as uow:
        answer = groups.GroupAnswer(Disposition("declined"), COMMENT, "สำนักงานเกษตร")
        groups.answer_group(uow, get_round(uow.session, f"{PLAN}/1"), case.ids["group"], answer)
    office.complete_task(case.instance_id)

    with office.engine.reading() as read:
        (owner,) = assigned_offices(read, get_round(read.session, f"{PLAN}/1")).values()
    assert (owner.task, owner.groups, owner.unanswered) == (None, 1, 0)
    assert part_notice_recipients(office) == [*before, "planner"]


def finish_call(office, case):
    office.complete_task(case.instance_id)

    with office.engine.reading() as read:
        assert INVITATION.find(read.session, case.instance_id).position == AGENCY


def finish_returned_proposal(office, case):
    office.complete_task(case.instance_id, reason=COMMENT)

    assert [event.act for event in office.rows(ProposalEvent)] == ["propose", "return", "keep"]


def finish_reentry(office, case):
    """Recording the withdrawn allotment again ends the case."""
    work.record_allotment(office, case.ids["year"])

    with office.engine.reading() as read:
        assert "allotment" in load_year_position(read.session, case.ids["year"]).statements


def finish_year(office, case):
    work.finish_year(office, case.ids["year"])

    with office.engine.reading() as read:
        assert load_year_position(read.session, case.ids["year"]).balanced
    fiscal_year = office.record(BudgetYear, case.ids["year"]).fiscal_year
    (evaluation,) = office.rows(Evaluation, Evaluation.first_year == fiscal_year)
    assert evaluation.concluded_on


def finish_plans(office, _case):
    """A plan, its cycle and the processes that they call end together."""
    if office.rows(Document, Document.plan_key == PLAN)[0].state != "announced":
        work.finish_action_plan(office)
        work.finish_plan(office)

    for plan in office.rows(Document, Document.plan_key.in_((PLAN, ACTION_PLAN))):
        assert (plan.state, office.record(Cycle, plan.cycle_id).state) == ("announced", "closed")
    (consultation,) = office.rows(Consultation)
    assert consultation.published_at


def check_registration(office, _case):
    others = office.rows(Document, Document.plan_key.not_in((PLAN, ACTION_PLAN)))
    with office.engine.reading() as read:  # The call for projects keeps its drafts in a document of its own.
        (plan,) = (document for document in others if plan_behind(read.session, document).plan_key != PLAN)
    assert office.record(Cycle, plan.cycle_id).state == "registered"


PLANS = (
    "planning-cycle",
    "provincial-plan",
    "consultation",
    "national-review",
    "external-review",
    "action-cycle",
    "action-plan",
)
COMMITMENTS = ("partner-commitment",)
FINISHERS = {
    PLANS: finish_plans,
    ("agency-objection",): finish_objection,
    ("budget-reentry",): finish_reentry,
    ("committee-meeting",): finish_meeting,
    ("completion-check",): finish_completion_check,
    ("data-update",): finish_data_update,
    ("follow-up-year",): finish_year,
    ("opinion-answers",): finish_answers,
    COMMITMENTS: finish_commitment,
    ("partnership",): finish_partnership,
    ("plan-part",): finish_plan_part,
    ("plan-registration",): check_registration,
    ("progress-report",): finish_report,
    ("project-call",): finish_call,
    ("project-change",): finish_change,
    ("proposal-follow-up",): finish_returned_proposal,
    ("support-offer",): finish_offer,
    ("visit-follow-up",): finish_visit_follow_up,
    ("warning-action",): finish_warning,
}
"""For each process, the function that finishes one of its cases and checks the record."""


def migrate_to_newest(engine, instance_ids):
    """Upgrade the shipped processes, and migrate the instances as the page suggests, skipping passed approvals."""
    deploy_definitions(engine)
    for instance_id in instance_ids:
        instance = engine.instance(instance_id)
        process = instance.process_id
        if _newest_version(engine, process) == instance.version:  # an unchanged process gets a version to migrate to
            engine.deploy(_with_renamed_step(in_force(engine, process), f"{process}.bpmn"))
        newest = _newest_version(engine, process)
        with engine.unit_of_work() as uow:
            plan = uow.migrations.between(process, instance.version, newest)
            plan, verdict = uow.migrations.try_with_default_times(plan, instance_id)
            plan = plan.edited(approvals=dict.fromkeys(verdict.undecided_approvals, "skip"))
            plan = plan.edited(legal_bases=dict.fromkeys(verdict.undecided_approvals, "บทเฉพาะกาล"))
            obstacles = uow.migrations.try_out(plan, instance_id).obstacles
            new_times = (obstacle.to for obstacle in obstacles if obstacle.code is ObstacleCode.NOTHING_TO_KEEP)
            plan = plan.edited(times=dict.fromkeys(new_times, TimeChoice.RESTART))
            assert uow.migrations.migrate(plan, instance_id, reason="รุ่นใหม่", resume=True).obstacles == (), process
        assert engine.instance(instance_id).version == newest > instance.version


def _with_renamed_step(files, file):
    diagram = DiagramSteps(files[file], file)
    diagram.rename(diagram.steps()[0].id, "ขั้นตอนที่เปลี่ยนชื่อ")
    return files | {file: diagram.written()}


def _newest_version(engine, process):
    with engine.reading() as read:
        return read.deployments.latest(process).version


def keep_released_diagrams(engine, _instance_ids):
    """Upgrade the shipped processes, and leave the instances on their versions."""
    deploy_definitions(engine)


def finish_cases(released, cases, groups, prepare):
    """Finish the cases in one copy of the database, in the order of their groups in `groups`."""
    with released.office("cases") as office:
        engine = office.engine
        assert [waits_at(engine, case.instance_id) for case in cases] == [case.waits_at for case in cases]
        prepare(engine, [case.instance_id for case in cases if case.state == "active"])

        for group in groups:
            for case in cases:
                if case.process in group:
                    FINISHERS[group](office, case)
                    assert engine.instance(case.instance_id).state == "completed", case

        assert [case for case in cases if engine.instance(case.instance_id).state != "completed"] == []
        engine.run_due()
        assert engine.incidents() == []
        assert engine.verify_audit().verified


def finish_all_cases(released, prepare):
    """Finish the budget years in a second copy of the database, because `finish_year` pays for unchanged projects."""
    cases = released.cases("cases")
    years = [case for case in cases if case.process == "follow-up-year"]
    # A partnership ends its own commitments. The plans come last, because finishing them moves the clock.
    groups = [group for group in FINISHERS if group not in (PLANS, COMMITMENTS)] + [PLANS]
    finish_cases(released, [case for case in cases if case not in years], groups, prepare)
    finish_cases(released, years, groups, prepare)


@pytest.mark.parametrize("long_released", one_database_each(WITH_CASES + BRIEF, "cases"), indirect=True, ids="-".join)
def test_all_cases_end_on_their_released_diagrams(long_released):
    finish_all_cases(long_released, keep_released_diagrams)


@pytest.mark.parametrize("release", sample_cases(WITH_CASES + BRIEF, "migrated cases", every=3), indirect=True)
def test_all_cases_end_after_a_migration_to_the_newest_diagrams(released):
    finish_all_cases(released, migrate_to_newest)


@with_cases
@pytest.mark.parametrize("prepare", [keep_released_diagrams, migrate_to_newest])
def test_a_commitment_is_delivered_while_its_partnership_is_running(released, prepare):
    cases = released.cases("cases", process="partner-commitment")

    assert cases
    finish_cases(released, cases, [COMMITMENTS], prepare)


@with_cases
def test_a_migrated_planning_year_ends_as_the_release_expected(released):
    expected, url = released.manifest["planning"], released.load("planning")
    moment = fy2570.script()[expected["played"] - 1].at
    with closing(open_engine(url, clock=ManualClock(moment.isoformat()), migrate=True)) as engine:
        migrate_to_newest(engine, [instance.id for instance in engine.instances() if instance.ended_at is None])

    assert planning.go_on(url, expected["played"]) == expected["ends"]


@on_both_databases(WITH_CASES)
def test_cases_on_edited_diagrams_wait_where_they_waited_after_an_upgrade(released):
    check_edited_cases(released)


@on_both_databases(BRIEF)
def test_the_edited_diagrams_of_a_recent_release_keep_their_cases(released):
    check_edited_cases(released)


def check_edited_cases(released):
    with released.office("edited") as office:
        deploy_definitions(office.engine)

        for edit in EDITS.keys() - set(released.manifest["edited"]["refused"]):
            cases = released.cases("edited", edit=edit)
            assert cases, edit
            for case in cases:
                assert office.engine.instance(case.instance_id).version == case.version > 1
                assert waits_at(office.engine, case.instance_id) == case.waits_at
        assert office.engine.verify_audit().verified


@pytest.mark.parametrize("release", WITH_CASES + BRIEF, indirect=True)
def test_every_case_in_the_fixture_has_a_test(release):
    processes = {case["process"] for case in MANIFESTS[release.name]["cases"]["cases"]}

    assert processes <= {process for group in FINISHERS for process in group}


def test_a_release_has_a_case_of_every_shipped_process():
    assert processes_without_case(MANIFESTS.values()) == UNRELEASED_PROCESSES
