"""The latest safe dates of running plans."""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from types import SimpleNamespace
from unittest.mock import patch

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.calendar import end_of, read_calendar
from saanphaen.workflows.deadlines.analytics import Spread
from saanphaen.workflows.deadlines.impact.results import PastPace
from saanphaen.workflows.deadlines.impact.safe_dates import plan_past_pace, plan_safe_dates, task_safe_dates
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import Cycle, CycleDue
from saanphaen.workflows.plans.schedule.reference_dates import first_meeting_day
from saanphaen.workflows.simulation.test_runs.environment import environment_for_version
from saanphaen.workflows.simulation.test_runs.runner import play_script
from saanphaen.workflows.simulation.test_runs.script import Script
from saanphaen.workflows.simulation.test_runs.start_data import planning_data
from tests.integration.deadlines.impact.support import impact_of, milestones, noon, play, with_review
from tests.support.plans.task_steps import LETTER, to_the_draft, to_the_signature
from tests.support.product import Product

FULFILLED_BY = {
    "data_returns": "close_collection",
    "cluster_inputs": "cluster_input",
    "consultation": "hold_meeting",
    "committee": "committee_resolution",
    "submission": "sign_submission",
    "announcement": "announce",
}


def safe(product, key):
    with product.engine.reading() as read:
        return {one.element_id: one for one in plan_safe_dates(read, key)}


def test_a_safe_date_meets_its_milestone_and_the_next_working_day_misses_it(product):
    product.engine.deploy(with_review(8))
    cycle = product.open_cycle(["NU1", "TH-52"])
    dates = safe(product, f"{cycle}/TH-52")
    assert len(dates) == 17
    latest = {key: one.latest for key, one in dates.items()}
    periods = {"plan_meeting", "sign_invitation", "answer", "publish_answers"}
    periods |= {key for key, one in dates.items() if one.name == "Legal review"}

    with product.engine.reading() as read:
        days_off, row = read_calendar(read.session, ("TH",)).non_working_days, read.session.scalars(select(Cycle)).one()
        lent = environment_for_version(read, read.deployments.latest("provincial-plan").id)
        script = Script(
            begins=noon(product.day()), variables=planning_data(read.session, "TH-52", cycle, product.day())
        )

        def ends(finish):
            """Play a trial in which the meeting waits for the notice that the product demands."""

            def meeting(opened):
                return max(finish["hold_meeting"], days_off.next_working(first_meeting_day(row, opened)))

            values = {"meeting_date": product.day(300), "edition": 1}
            with play_script(lent, script, seconds=200) as test_run:
                run = play(test_run, finish=finish | {"hold_meeting": meeting}, values=values, outcome_on=product.day())
            return {element: end for element, _start, _due, end in run}

        def missed(run):
            return {
                key for key, one in dates.items() if run[FULFILLED_BY.get(one.milestone, one.milestone)] > one.deadline
            }

        fixed = {key: day for key, day in latest.items() if key not in periods}
        assert ends(latest) == latest
        assert missed(latest) == missed(ends(fixed)) == set()
        for key in dates.keys() - {"give_opinion", "return_data"}:  # another task ends these two
            late = dict.fromkeys(
                [key, "return_data"] if key == "close_collection" else [key], days_off.shift(latest[key], 1)
            )
            assert key in missed(ends(fixed | late))


def test_the_invitation_leaves_the_notice_period_before_the_chosen_meeting_day(product):
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    dates = safe(product, key)
    assert (dates["hold_meeting"].latest - dates["sign_invitation"].latest).days >= 3
    assert dates["plan_meeting"].is_open
    assert "draft" not in dates
    assert not dates["sign_submission"].is_open

    invited = [{"sector": "civil", "name": "Water users"}]
    meeting = {"meeting_date": product.day(10), "place": "Hall", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)

    assert safe(product, key)["sign_invitation"].latest == product.day(7)


def test_a_plan_keeps_its_version_and_an_overdue_step_aims_at_the_next_date(product):
    key = f"{product.open_cycle(['TH-52'])}/TH-52"
    first = safe(product, key)
    product.engine.deploy(with_review(60))
    assert safe(product, key) == first

    product.clock.advance(days=9)
    assert (first["work_plan"].milestone, safe(product, key)["work_plan"].milestone) == ("work_plan", "data_returns")
    product.clock.advance(days=90)
    late = safe(product, key)
    assert late["work_plan"].slack < 0
    assert late["analysis"].slack - late["close_collection"].slack == 5, "the analysis keeps its week in the calendar"
    assert safe(product, "no such plan") == {}


def test_a_list_agrees_with_the_plan_pages_and_respects_a_units_own_date(product):
    cycle = product.open_cycle(["NU1", "TH-50", "TH-52"])
    with product.engine.unit_of_work() as uow:
        row = uow.session.scalars(select(CycleDue).where(CycleDue.step == "work_plan")).one()
        due = end_of(dt.date(2026, 3, 12))
        uow.session.add(CycleDue(cycle_id=row.cycle_id, step=row.step, unit="TH-52", original_due=row.due, due=due))
    tasks = [task for task in product.engine.tasks() if task.business_key != cycle]
    items = [SimpleNamespace(task_id=one.id, instance_id=one.instance_id, element_id=one.element_id) for one in tasks]

    with product.engine.reading() as read:
        listed = task_safe_dates(read, items)

    assert listed == {task.id: safe(product, task.business_key)[task.element_id] for task in tasks}
    assert [safe(product, f"{cycle}/{unit}")["work_plan"].latest.day for unit in ("TH-50", "TH-52")] == [9, 12]
    assert "settle_addendum" not in safe(product, f"{cycle}/NU1")


@pytest.mark.both_databases
def test_a_returned_plan_aims_at_the_date_for_its_resubmission(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        key, back = to_the_signature(product), product.day(10)
        product.act(key, "sign_submission", LETTER | {"document_date": product.day()}, "sign")
        assert "sign_submission" not in safe(product, key)

        product.act(key.split("/")[0], "screen", {"fix_by": back, "comment": "Indicators are missing."}, "return")

        correction = safe(product, key)["correct"]
        assert (correction.is_open, correction.milestone, correction.latest) == (True, "submission", back)
        assert milestones(impact_of(product.engine, with_review(2)))["submission"].deadline > back


def test_the_past_pace_reserves_time_for_a_step_with_a_fixed_date(product):
    cycle = product.open_cycle(["TH-50", "TH-52"])
    history = {("provincial-plan", "committee_resolution"): Spread(2, 2.5, 4)}

    with product.engine.reading() as read:
        assert plan_past_pace(read, f"{cycle}/TH-52", Visibility("TH-52")) == {}
        with patch("saanphaen.workflows.deadlines.impact.history.observed_durations", return_value=history):
            pace = plan_past_pace(read, f"{cycle}/TH-52", Visibility("TH-52"))

    assert pace["provincial-plan", "committee_resolution"] == PastPace(dt.date(2026, 5, 5), days=3, cases=2)
    assert pace["consultation", "publish_answers"] == PastPace(dt.date(2026, 4, 29), None, 0)  # 4 May is a holiday
