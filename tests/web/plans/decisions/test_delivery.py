"""A meeting with many plans is recorded once, and the worker delivers its decision plan by plan."""

from __future__ import annotations

import io

import pytest
from sqlalchemy import select

from saanphaen.engine import JobKind
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import DecisionOnItsWay
from saanphaen.workflows.plans.models import PlanStep
from saanphaen.workflows.plans.process import completion
from saanphaen.workflows.plans.review import delivery
from saanphaen.workflows.plans.review.recorded_decisions import decisions_recorded_in_task
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.simulation.replay.player import sample_pdf
from tests.support.pages.page_text import text_of
from tests.support.plans.decisions import BOTH, WHY, agenda, bodies, corrections, once_screened, region_says

__all__ = ["bodies"]


@pytest.fixture(autouse=True)
def _two_plans_are_many(monkeypatch):
    for module in (delivery, completion):
        monkeypatch.setattr(module, "PLANS_AT_ONCE", 1)


def recorded(bodies, task):
    with bodies.engine.reading() as read:
        decisions = [record.current_version for record in decisions_recorded_in_task(read.session, task.id)]
        return [(one.outcome, bool(one.word), one.actor, one.at) for one in decisions]


def work_once(bodies, task):
    with bodies.engine.reading() as read:
        (job,) = read.jobs.find(instance_id=task.instance_id, kind=JobKind.CONTINUE)
    bodies.engine.run_job(job.id)


def add_minutes(bodies, unit):
    stored = bodies.store.put(io.BytesIO(sample_pdf("minutes")))
    with bodies.engine.unit_of_work() as uow:
        commands.attach_file(uow, bodies.key(unit), stored, name="m.pdf", role=FileRole.MINUTES, to_edition=False)


@once_screened
def test_each_plan_gets_the_decision_as_the_meeting_made_it_and_the_next_body_waits(bodies):
    task = bodies.task("regional_review")
    decider, decided_at = bodies.actor(task).id, bodies.product.clock.now()

    assert "แจ้งมติแล้ว 0 จาก 2 แผน" in text_of(region_says(bodies, "return", {}), "//*[@data-recorded]")
    bodies.product.clock.advance(minutes=5)
    work_once(bodies, task)
    assert "แจ้งมติแล้ว 1 จาก 2 แผน" in bodies.page(task).text
    assert agenda(bodies, "policy_resolution") == []
    with bodies.engine.trying() as uow:
        uow.instances.suspend(task.instance_id, reason="พักไว้")
        assert delivery.delivery_progress(uow, task) == delivery.DeliveryProgress(is_stopped=True, delivered=1, total=2)

    bodies.engine.run_due()
    assert recorded(bodies, task) == [(outcome, True, decider, decided_at) for outcome in ("agree", "return")]
    assert agenda(bodies, "policy_resolution") == [["TH-50"]]
    assert bodies.task("correct", "TH-52")
    assert len(corrections(bodies, task)) == len(BOTH)


@once_screened
def test_nobody_changes_a_decision_or_the_files_that_it_names_during_a_delivery(bodies):
    with bodies.engine.reading() as read:
        screenings = select(PlanStep.task_id).filter_by(element_id="screen").order_by(PlanStep.id)
        screening = read.tasks.get(read.session.scalars(screenings).all()[-1])  # of the plan that is delivered last
    address = corrections(bodies, screening)[0]
    task = bodies.task("regional_review")
    region_says(bodies, "agree", {})
    work_once(bodies, task)

    assert corrections(bodies, task) == corrections(bodies, screening) == []
    assert "กำลังแจ้งมติ" in bodies.post(screening, address, WHY | {"recall": "1"}).text
    assert [outcome for outcome, *_ in recorded(bodies, screening)] == ["approve"]
    add_minutes(bodies, "TH-50")
    with pytest.raises(DecisionOnItsWay):
        add_minutes(bodies, "TH-52")

    bodies.engine.run_due()
    add_minutes(bodies, "TH-52")
