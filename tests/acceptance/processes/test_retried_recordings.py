"""When an administrator retries the failed recording of a decision, its author and content are preserved."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, DecidedByOthers, ObstacleCode, RepairAct, RepairPlan, RepairStep
from saanphaen.workflows.plans.models import Decision, Document
from saanphaen.workflows.plans.states import DecisionSubject
from tests.acceptance.story import LETTER, MEETING, Story
from tests.support.processes.skipped_steps import ANN

LAMPANG, KHON_KAEN = "TH-52", "TH-40"
OTHERWISE = {"outcome": "return", "comment": "ไม่ใช่มติ", "plans": []}


def on_record(story: Story, body: str) -> dict[str, tuple[str, str, str]]:
    """Return by unit what a body has said on its plan, who has, and as what."""
    wanted = select(Document.unit, Decision).join(Decision, Decision.document_id == Document.id)
    with story.engine.reading() as read:
        found = read.session.execute(wanted.where(Decision.body == body, Decision.subject == DecisionSubject.PLAN))
        return {unit: (one.outcome, one.actor, one.capacity) for unit, one in found}


def said_by(office: str, outcome: str) -> tuple[str, str, str]:
    return outcome, f"person of {office}", office


@contextmanager
def tried_again(story: Story, monkeypatch: pytest.MonkeyPatch, body: str, variable: str) -> Iterator[None]:
    """Let what is decided inside fail to be recorded; an administrator would change it, and can only try again."""
    engine = story.engine
    with monkeypatch.context() as broken:
        broken.setattr("saanphaen.workflows.plans.review.decisions.notify_decision", lambda *_all, **_named: 1 / 0)
        yield
        for _attempt in range(3):
            story.clock.advance(minutes=30)
            engine.run_due()
    assert on_record(story, body) == {}
    for case in engine.incidents():
        run = str(case.instance_id)
        with pytest.raises(DecidedByOthers):
            engine.set_variables(run, {variable: OTHERWISE}, actor=ANN)
        for scope in ("", *(token.id for token in engine.tokens(run))):
            change = RepairStep(RepairAct.SET, variables={variable: OTHERWISE}, scope=scope)
            verdict = engine.preview_repair(RepairPlan(run, (change, RepairStep(RepairAct.RETRY, incident=case.id))))
            assert ObstacleCode.DECIDED_THERE in {one.code for one in verdict.obstacles}, (body, scope)
        with engine.unit_of_work(ANN) as uow:
            uow.incidents.retry(case.id)
    engine.run_due()
    assert engine.incidents() == []


def test_each_body_has_said_what_is_recorded_at_the_second_try(story: Story, monkeypatch: pytest.MonkeyPatch) -> None:
    units = (LAMPANG, KHON_KAEN)
    story.open_cycle(*units)
    for unit in units:
        story.to_committee(unit)

    with tried_again(story, monkeypatch, "province_committee", "committee"):
        for unit in units:
            story.do("committee_resolution", MEETING, "approve", unit=unit)
    assert on_record(story, "province_committee") == {
        unit: said_by(f"province_committee@{unit}", "approve") for unit in units
    }

    for unit in units:
        story.do("sign_submission", LETTER, "sign", unit=unit)
    with tried_again(story, monkeypatch, "central_team", "screening"):
        for unit in units:
            screener, task = Actor(f"screener of {unit}", "central_team@TH"), story.task("screen", plan=unit)
            story.engine.complete(task.id, {"outcome": "approve"}, screener, outcome="approve")
    assert on_record(story, "central_team") == {
        unit: ("approve", f"screener of {unit}", "central_team@TH") for unit in units
    }

    with tried_again(story, monkeypatch, "regional_subcommittee", "regional"):
        for _region in units:
            story.body("regional_review", "agree")
    assert on_record(story, "regional_subcommittee") == {
        LAMPANG: said_by("regional_subcommittee@NORTH", "agree"),
        KHON_KAEN: said_by("regional_subcommittee@NORTHEAST", "agree"),
    }

    for step, body, variable, outcome in (
        ("policy_resolution", "policy_committee", "policy", "agree"),
        ("cabinet_resolution", "cabinet", "cabinet", "approve"),
    ):
        with tried_again(story, monkeypatch, body, variable):
            story.body(step, outcome)
        assert on_record(story, body) == dict.fromkeys(units, said_by(f"{body}@TH", outcome))
