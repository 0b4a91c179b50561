"""Analytics of the statutory process: paper records, visibility and escalations."""

from contextlib import closing

import pytest

from saanphaen.workflows.deadlines.analytics import Subset, escalation_cases, escalation_levels, refresh, step_cases
from saanphaen.workflows.plans.access.visibility import Visibility
from tests.integration.deadlines.analytics.conftest import ask, steps
from tests.support.plans.paper_records import LoneOffice, decided

PLAN = "provincial-plan"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as opened:
        yield opened


@pytest.mark.both_databases
def test_paper_steps_are_kept_apart_and_other_provinces_see_nothing(office):
    refresh(office.engine)
    office.start_after("submission")
    office.receive(decided("cabinet", "approve"))
    office.announce()

    found = steps(office.engine, process_id=PLAN, visibility=Visibility("TH-55"), cycle=office.cycle, region="NORTH")

    for key in ("draft", "consult", "hold_meeting", "await_outcome"):
        assert (found[key].paper > 0, found[key].total.count) == (True, 0), key
    assert {key for key, step in found.items() if step.completed} == {"announce"}
    assert (found["announce"].paper, found["announce"].completed) == (0, 1)
    assert [key for key, step in found.items() if step.returns or step.rework] == []
    (row,) = ask(office.engine, step_cases, PLAN, "draft", Subset.PAPER, process_id=PLAN).rows
    assert (row.plan_key, row.total_days) == (office.key, None)
    assert steps(office.engine, process_id="planning-cycle", visibility=Visibility("TH-52")) == {}
    seen = steps(office.engine, process_id="planning-cycle", visibility=Visibility("TH-55"))
    assert {step.process_id for step in seen.values()} >= {PLAN, "consultation"}
    assert {step.process_id for step in seen.values()}.isdisjoint({"planning-cycle", "national-review"})


@pytest.mark.both_databases
def test_only_the_level_just_before_an_action_was_followed_by_it(office):
    def fired(level, *, acted=False):
        page = ask(engine, escalation_cases, level, process_id=PLAN, options={"acted": acted})
        return [row.task_id for row in page.rows].count(task.id)

    engine, task = office.engine, office.task("work_plan")
    office.clock.set(task.due_at.replace(hour=3))  # during office hours
    engine.run_due()
    assert fired(1) == 0
    for _day in range(7):
        office.clock.advance(days=1)
        engine.run_due()
        if fired(1):
            break
    assert (fired(0), fired(1), fired(1, acted=True)) == (1, 1, 0)

    engine.claim(task.id, office.actor("planner"))

    assert (fired(0, acted=True), fired(1, acted=True)) == (0, 1)
    assert {one.level: one.acted for one in ask(engine, escalation_levels, process_id=PLAN) if one.acted} == {1: 1}
    assert ask(engine, escalation_levels, process_id=PLAN, visibility=Visibility("TH-52")) == []
