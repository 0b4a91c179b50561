"""The deadline impact of drafts of the shipped processes."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import delete

from saanphaen.engine import SYSTEM, DiagramSteps
from saanphaen.workflows.core.calendar import DaysOff
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.deadlines.impact.impact import draft_impact
from saanphaen.workflows.deadlines.impact.results import Basis, DurationSource, MilestoneVerdict
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.plans.models import CycleDue
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.runner import play_script
from saanphaen.workflows.simulation.test_runs.script import Script
from saanphaen.workflows.simulation.test_runs.start_data import planning_data
from tests.integration.deadlines.impact.support import impact_of, milestones, new_draft, noon, play, with_review
from tests.support.processes.playable_findings import conditional_review


def verdicts(impact, process=0):
    return {
        code: one.verdict
        for code, one in milestones(impact, process).items()
        if one.verdict is not MilestoneVerdict.MET
    }


@pytest.mark.parametrize(
    ("days", "before"),
    [
        (2, "sign_submission"),
        (60, "sign_submission"),
        (9, "must_consult"),
        ("calendar-days:60", "sign_submission"),
        ("P61D", "sign_submission"),
    ],
)
def test_every_date_equals_that_of_a_test_run(product, days, before):
    cycle = product.open_cycle(["TH-52"])
    draft = new_draft(product.engine, with_review(days, before))
    with product.engine.reading() as read:
        impact = draft_impact(read, draft)
        steps = impact.processes[0].comparisons[0].after.steps
        own = [one for one in steps if one.process_id != "national-review" and one.source is not DurationSource.NOTICE]
        ends = {one.element_id: one.end for one in own}
        finish = {key: ends[key] for key in ("draft", "hold_meeting")}  # planned ahead of their cycle dates
        due = dt.date(2026, 5, 11)  # An ISO period can end on a Sunday, on which nobody signs.
        script = Script(
            begins=noon(product.day()), variables=planning_data(read.session, "TH-52", cycle, product.day())
        )
        with play_script(environment_for_draft(read, draft), script, seconds=200) as test_run:
            real = play(
                test_run,
                finish=finish | {"sign_submission": lambda opened: max(due, DaysOff().next_working(opened))},
                values={"meeting_date": ends["hold_meeting"], "edition": 1},
                outcome_on=milestones(impact)["notification"].after.date,
            )

    # The participants' due date is the day of the meeting, which a person chooses.
    assert real == sorted((one.element_id, one.start, one.due or ends["hold_meeting"], one.end) for one in own)
    assert len(real) == 17
    ((opened, signed),) = ((start, end) for element, start, _due, end in real if element == "sign_submission")
    submission = milestones(impact)["submission"].after
    assert (submission.earliest, submission.date) == (DaysOff().next_working(opened), signed)


@pytest.mark.parametrize("process", PLANNING_CYCLE_PROCESSES)
def test_an_unchanged_process_meets_every_milestone_in_a_fresh_installation(memory_driver, process):
    impact = impact_of(memory_driver.engine, bundle(process))

    assert (impact.reason, impact.cycle_name) == (None, "")
    assert impact.processes
    for place, one in enumerate(impact.processes):
        (comparison,) = one.comparisons
        assert (comparison.basis, comparison.before) == (Basis.DUE, comparison.after)
        assert verdicts(impact, place) == {}
        assert not any(milestone.at_risk for milestone in comparison.after.milestones)


@pytest.mark.parametrize("month", range(1, 13, 2))
def test_a_short_review_uses_slack_at_any_time_of_the_year(memory_driver, month):
    memory_driver.clock.set(noon(dt.date(2027, month, month + 7)))

    short = impact_of(memory_driver.engine, with_review(2))

    fits = milestones(short)["submission"]
    assert verdicts(short) == {}
    assert fits.after.slack == fits.before.slack - 2


# One cycle begins before the holidays of April, and the other before the new year.
@pytest.mark.parametrize("today", [dt.date(2027, 3, 10), dt.date(2027, 11, 18)], ids=str)
def test_a_long_review_misses_the_submission(memory_driver, today):
    memory_driver.clock.set(noon(today))

    long = impact_of(memory_driver.engine, with_review(60))

    misses = milestones(long)["submission"]
    assert (misses.verdict, misses.after.slack) == (MilestoneVerdict.NEWLY_MISSED, misses.before.slack - 60)
    assert [(one.name, one.days) for one in misses.after.path.steps][-2] == ("Legal review", 60)
    assert set(verdicts(long)) == {"submission", "central_screening", "regional_review"} | (
        {"policy_committee"} if misses.after.date > milestones(long)["policy_committee"].deadline else set()
    )


def test_a_delay_in_force_is_not_blamed_on_the_next_draft(product):
    promised = milestones(impact_of(product.engine, with_review(20)))["submission"].after
    product.engine.deploy(with_review(20))

    found = [milestones(impact_of(product.engine, with_review(days)))["submission"] for days in (20, 10, 30, 2)]

    assert [one.verdict for one in found] == ["already_late", "already_late", "later", "recovered"]
    assert found[0].before.date == promised.date


@pytest.mark.parametrize(
    ("process", "before", "missed"),
    [("consultation", "sign_invitation", "submission"), ("national-review", "circulate", "announcement")],
)
def test_a_called_or_awaited_process_delays_both_kinds_of_plan(memory_driver, process, before, missed):
    impact = impact_of(memory_driver.engine, with_review(40, before, process))

    assert [one.process_id for one in impact.processes] == ["provincial-plan", "cluster-plan"]
    assert [verdicts(impact, place)[missed] for place in (0, 1)] == [MilestoneVerdict.NEWLY_MISSED] * 2


def test_a_late_input_misses_the_cut_off_without_delaying_the_cluster(product):
    files = with_review(40, "cluster_input")
    assert verdicts(impact_of(product.engine, files)) == {"cluster_inputs": MilestoneVerdict.NEWLY_MISSED}
    product.engine.deploy(files)
    assert verdicts(impact_of(product.engine, bundle("cluster-plan"))) == {}


def test_a_longer_due_date_on_the_signature_itself_is_noticed(memory_driver):
    files = bundle("provincial-plan")
    diagram = DiagramSteps(files["provincial-plan.bpmn"])
    diagram.assign("sign_submission", "due", "working-days:10")

    impact = impact_of(memory_driver.engine, files | {"provincial-plan.bpmn": diagram.written()})

    assert verdicts(impact) == {"submission": MilestoneVerdict.NEWLY_MISSED}


def test_a_province_that_started_its_own_cycle_halfway_is_not_late(product):
    product.open_cycle(["TH-52"])
    with product.engine.unit_of_work() as uow:
        set_served_unit(uow.session, "TH-52", actor=SYSTEM, now=uow.now)
        dated = ("cluster_inputs", "committee", "submission", "notification", "announcement")
        uow.session.execute(delete(CycleDue).where(CycleDue.step.not_in(dated)))

    impact = impact_of(product.engine, with_review(60))

    assert [one.unit for one in impact.processes] == ["TH-52"]
    assert verdicts(impact) == {"submission": MilestoneVerdict.NEWLY_MISSED}
    announcement = milestones(impact)["announcement"]
    assert announcement.before.earliest == dt.date(2026, 9, 7), "the result is expected on the notification date"
    assert (announcement.before.at_risk, announcement.after.at_risk) == (False, True)


def test_a_late_input_to_the_cluster_does_not_put_the_submission_at_risk(memory_driver):
    assert not milestones(impact_of(memory_driver.engine, with_review(40, "cluster_input")))["submission"].after.at_risk


@pytest.mark.parametrize("unit", ["TH", "TH-52", "NU1"])
def test_the_suggested_calendar_has_no_due_date_after_a_safe_date(product, unit):
    with product.engine.unit_of_work() as uow:
        set_served_unit(uow.session, unit, actor=SYSTEM, now=uow.now)
    draft = new_draft(product.engine, bundle("consultation"))
    for _start in range(6):
        product.clock.advance(days=58)
        with product.engine.reading() as read:
            steps = [step for one in draft_impact(read, draft).processes for step in one.comparisons[0].after.steps]
        assert [one.element_id for one in steps if one.due and one.latest and one.latest < one.due] == []
        assert min(one.days for one in steps if one.element_id == "committee_resolution") >= 2


def test_the_suggested_calendar_allows_for_a_long_notice_period():
    rows = proposed_calendar(
        "TH-52", "new_plan", "consultation", today=dt.date(2027, 2, 1), days_off=DaysOff(), notice_days=15
    )
    dates = {row["step"]: str(row["due"]) for row in rows}
    assert [dates[step] for step in ("consultation", "committee", "submission")] == [
        "2027-02-23",
        "2027-03-09",
        "2027-03-16",
    ]


def test_the_unit_with_the_worst_result_comes_first(memory_driver):
    rule = b"if unit = &quot;TH-52&quot; then &quot;working-days:60&quot; else &quot;working-days:1&quot;"
    files = {name: content.replace(b"&quot;working-days:60&quot;", rule) for name, content in with_review(60).items()}

    impact = impact_of(memory_driver.engine, files)

    worst, *others = impact.processes[0].by_unit
    assert worst.units == ("TH-52",)
    assert verdicts(impact)["submission"] is MilestoneVerdict.NEWLY_MISSED
    assert sum(len(group.units) for group in others) == 75
    assert len(others) < 5, "units with equal choices and calendars share a calculation"


@pytest.mark.parametrize("clause", ["amount > 500", "(amount = null or amount > 500)"])
def test_an_unknown_amount_counts_only_in_the_unit_that_the_condition_names(memory_driver, clause):
    impact = impact_of(memory_driver.engine, conditional_review(f'=unit in ["TH-55"] and {clause}'))

    worst, *others = impact.processes[0].by_unit
    assert (worst.units, worst.comparison.after.days) == (("TH-55",), 6)
    assert {group.comparison.after.days for group in others} == {3}
