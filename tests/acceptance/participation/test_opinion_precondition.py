"""No command, repair, migration or diagram change bypasses an unanswered opinion; emergency overrides are recorded."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest
from sqlalchemy import select, text

from saanphaen.engine import (
    DecidedByOthers,
    ObstacleCode,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
    StateConflict,
)
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.participation.opinions.errors import (
    EffectsMissing,
    OpinionsUnanswered,
    RoundNotOpen,
    WindowOpen,
)
from saanphaen.workflows.participation.opinions.process.waivers import waiver_of
from saanphaen.workflows.participation.opinions.public_queries import skipped_consultation_steps
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionState
from tests.acceptance.story import MEETING, Story
from tests.soak.harness.site import wait_for
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.participation.answers import (
    answer_all,
    consultation_without_answering,
    single_form_consultation,
    with_effects,
)
from tests.support.participation.consultation_steps import (
    ACCEPTED,
    PLAN,
    UNIT,
    add_opinion,
    day_ahead,
    invite,
    meet,
    of_round,
    repair,
    send_opinion,
    to_the_announcement,
)
from tests.support.plans.approval_steps import stuck
from tests.support.processes.diagram_edits import deploy_without_contracts
from tests.support.processes.protected_decisions import Station, deploy_again
from tests.support.processes.skipped_steps import ANN, BOB, NO_QUORUM, leave_out

DECLINED = ("declined", "เกินกรอบงบประมาณ")


def register(story: Story) -> list[tuple[str, str | None]]:
    with story.engine.reading() as read:
        return [(one.text, one.disposition) for one in read.session.scalars(select(Opinion).order_by(Opinion.id))]


def test_a_round_ends_only_with_every_answer_and_effect_and_what_is_late_enters_the_next(story: Story) -> None:
    invite(story)
    assert of_round(story, "window_closes_at") == end_of(day_ahead(story, 7))
    send_opinion(story, "ขอฝาย")
    send_opinion(story, "น่าสงสัย", state=OpinionState.HELD)
    meet(story, "ขอถนน")
    assert of_round(story, "window_closes_at") == story.clock.now()

    for unanswered in (2, 0):
        with pytest.raises(OpinionsUnanswered) as refused:
            story.do("answer", {"unanswered": 0, "opinion_count": 0}, unit=UNIT)
        assert refused.value.facts == {"round": f"{PLAN}/1", "held": 1, "unanswered": unanswered}
        answer_all(story.engine, PLAN, ACCEPTED)
    with story.engine.unit_of_work() as uow:
        uow.session.scalars(select(Opinion).filter_by(state="held")).one().state = OpinionState.WITHHELD
    story.do("answer", unit=UNIT)
    with pytest.raises(RoundNotOpen):
        send_opinion(story, "มาช้า")
    send_opinion(story, "มาช้า", state=OpinionState.NEXT)
    story.do("amend_draft", {"edition": 1}, unit=UNIT)
    with pytest.raises(EffectsMissing):
        story.do("publish_answers", {}, "skipped", unit=UNIT)
    story.do("publish_answers", {}, "amend", unit=UNIT)
    story.do("amend_draft", {"edition": story.upload(UNIT)}, unit=UNIT)
    assert of_round(story, "published_at") is None
    story.publish(UNIT)
    assert (of_round(story, "published_at"), of_round(story, "amended_number")) == (story.clock.now(), 2)

    story.do("committee_resolution", MEETING, "return", unit=UNIT, comment="ปรับสาระ")
    invite(story)
    meet(story)
    assert (story.task("answer", UNIT).variables["unanswered"], story.engine.incidents()) == (1, [])


def test_a_day_that_the_public_was_promised_is_kept(story: Story) -> None:
    invite(story, last_day=day_ahead(story, 10))
    meet(story, early=True)
    repair(story, "window_closes", "skip")
    assert (story.open(UNIT), stuck(story)) == ([], [])
    repair(story, "window_closes", "move", "answer")
    with pytest.raises(WindowOpen):
        story.do("answer", unit=UNIT)
    repair(story, "answer", "move", "count_opinions")

    story.clock.advance(days=10)
    story.engine.run_due()
    assert story.open(UNIT) == []
    send_opinion(story, "ขอฝาย")
    story.clock.advance(days=1)
    story.engine.run_due()
    assert story.task("answer", UNIT).variables["opinion_count"] == 1


def test_minutes_are_taken_back_with_the_report_and_answers_stay(story: Story) -> None:
    def withdraw(task: str) -> None:
        with story.engine.unit_of_work() as uow:
            uow.reopenings.reopen(task, reason="จดผิด")

    def bytes_of_state() -> int:
        with story.engine.reading() as read:
            return read.session.scalar(text("SELECT sum(length(data)) FROM bpm_state_part"))

    invite(story)
    task = meet(story)
    assert (story.open(UNIT), of_round(story, "published_at")) == (["committee_resolution"], story.clock.now())
    withdraw(task)
    assert (of_round(story, "published_at"), of_round(story, "window_closes_at")) == (None, end_of(day_ahead(story, 0)))

    meet(story, *(f"ความเห็นข้อที่ {number}" for number in range(1_000)))
    with_many = bytes_of_state()
    withdraw(task)
    meet(story, "ขอฝาย", "จดเกิน")
    assert abs(with_many - bytes_of_state()) < 50, "the run does not grow with them"

    send_opinion(story, "จากเว็บ")
    answer_all(story.engine, PLAN, DECLINED)
    withdraw(task)
    meet(story, "ขอตลาด", "ขอฝาย")
    assert register(story) == [("ขอฝาย", "declined"), ("จากเว็บ", "declined"), ("ขอตลาด", None)]


def test_no_repair_and_no_migration_leads_past_it(story: Story) -> None:
    def stays_at(here: str, *ahead: str) -> None:
        for act, to in (("skip", ""), ("drop", ""), *(("move", one) for one in ahead)):
            with suppress(RepairRefused):
                repair(story, here, act, to)
            assert story.open(UNIT) == [here], (act, to)

    invite(story)
    meet(story, "ขอฝาย")
    run = story.task("answer", UNIT).instance_id
    stays_at("answer", "any_opinions", "keep_answers", "amend_draft", "publish_answers", "publish", "close", "done")
    with pytest.raises(RepairRefused):
        repair(story, "consult", "skip")
    with pytest.raises(StateConflict), story.engine.unit_of_work() as uow:
        uow.instances.cancel(run, reason=NO_QUORUM)
    with pytest.raises(DecidedByOthers), story.engine.unit_of_work() as uow:
        uow.instances.set_variables(run, {"consultation": 99}, reason=NO_QUORUM)
    story.engine.repair(RepairPlan(run, (RepairStep(RepairAct.SET, variables={"opinion_count": 0}),)), reason=NO_QUORUM)
    stays_at("answer", "any_opinions")
    deploy_again(story)
    past = story.engine.plan_migration("consultation", 1, 2)
    past = past.edited({"amend_draft": None, "answer": "amend_draft"}, {"amend_draft": "restart"})
    assert {one.code for one in story.engine.try_migration(past, run).obstacles} & {
        ObstacleCode.DECIDED_THERE,
        ObstacleCode.INPUTS_CHANGED,
    }

    answer_all(story.engine, PLAN, ACCEPTED)
    story.do("answer", unit=UNIT)
    story.do("amend_draft", {"edition": 1}, unit=UNIT)
    stays_at("publish_answers", "publish_now", "publish", "close", "done")


@pytest.mark.parametrize("way", ["broken off", "drawn without the steps"])
def test_the_plan_asks_for_what_its_round_has_not(story: Story, way: str) -> None:
    if way != "broken off":
        deploy_without_contracts(story.engine, consultation_without_answering())
    invite(story)
    meet(story, "ขอฝาย")
    if way == "broken off":
        repair(story, "consult", "move", "draft")
        invite(story)
        meet(story)

    story.do("committee_resolution", MEETING, "defer", unit=UNIT, comment="รอคำตอบ")
    with pytest.raises(OpinionsUnanswered):
        story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    with pytest.raises(RepairRefused, match="an answer to every opinion"):
        leave_out(story, "committee_resolution", UNIT)
    answer_all(story.engine, f"{PLAN}/1", ACCEPTED)
    to_the_announcement(story)
    with pytest.raises(EffectsMissing):
        story.do("announce", {"announced_on": day_ahead(story, 0)}, unit=UNIT)
    with_effects(story.engine, f"{PLAN}/1")
    story.do("announce", {"announced_on": day_ahead(story, 0)}, unit=UNIT)

    assert (story.document(UNIT).state, story.engine.incidents()) == ("announced", [])
    assert of_round(story, "published_at", f"{PLAN}/1") == story.clock.now()


@pytest.mark.parametrize("steps", [["answer"], ["answer", "publish_answers"], ["consult"]], ids=" and ".join)
def test_an_emergency_passes_it_and_stands_on_record(story: Story, steps: list[str]) -> None:
    invite(story)
    meet(story, "ขอฝาย")
    for step in steps:
        at = Station.at(story, step, UNIT)
        with story.engine.unit_of_work(BOB) as uow:
            at.repair(RepairStep(RepairAct.LEAVE_OUT, (at.token.id,), basis="ประกาศเขตภัยพิบัติ"))(uow)
        story.engine.run_due()
    if is_published := steps == ["answer"]:
        story.publish(UNIT)
    to_the_announcement(story)
    story.do("announce", {"announced_on": day_ahead(story, 0)}, unit=UNIT)

    with story.engine.reading() as read:
        waiver = waiver_of(read.session, get_round(read.session, PLAN))
        public = [(one.reason, one.round) for one in skipped_consultation_steps(read.session, story.document(UNIT))]
    assert public == [(NO_QUORUM, 1)] * len(steps)
    assert (waiver.element_id, waiver.reason, waiver.people) == (steps[-1], NO_QUORUM, (ANN.id, BOB.id))
    assert (story.document(UNIT).state, bool(of_round(story, "published_at"))) == ("announced", is_published)


def test_the_form_of_an_older_diagram_answers_and_what_came_since_is_asked_for(story: Story) -> None:
    deploy_unchecked(story.engine, single_form_consultation())
    invite(story)
    meet(story, "ขอฝาย")
    task = story.task("answer", UNIT)
    answers = {"answers": [{"id": row["id"], "disposition": "accepted"} for row in task.variables["unanswered"]]}
    send_opinion(story, "มาทีหลัง")

    with pytest.raises(OpinionsUnanswered) as refused:
        story.do("answer", answers, unit=UNIT)
    assert (refused.value.facts["unanswered"], register(story)) == (1, [("ขอฝาย", None), ("มาทีหลัง", None)])
    answer_all(story.engine, PLAN, DECLINED)
    story.do("answer", answers, unit=UNIT)
    story.do("amend_draft", {"edition": 1}, unit=UNIT)
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)

    assert register(story) == [("ขอฝาย", "accepted"), ("มาทีหลัง", "declined")]
    moments = [of_round(story, name) for name in ("window_opens_at", "published_at", "closed_at")]
    assert moments == [None, None, story.clock.now()]


@pytest.mark.parametrize("database_url", ["postgresql"], indirect=True)
def test_a_sender_who_races_the_gate_is_counted_or_told(story: Story) -> None:
    def one_waits() -> bool:
        waiting = (
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()"
        )
        with story.engine.reading() as read:
            return bool(read.session.scalar(text(waiting)))

    invite(story)
    meet(story, "ขอฝาย")
    answer_all(story.engine, PLAN, DECLINED)
    task = story.task("answer", UNIT)
    with ThreadPoolExecutor(2) as others:
        with story.engine.unit_of_work() as uow:
            add_opinion(uow, "ทันพอดี")
            closing = others.submit(story.do, "answer", unit=UNIT)
            others.submit(wait_for, one_waits, "the gate").result()
        assert isinstance(closing.exception(), OpinionsUnanswered)

        answer_all(story.engine, PLAN, DECLINED)
        with story.engine.unit_of_work(story.actor(task)) as uow:
            uow.tasks.complete(task.id)
            sending = others.submit(send_opinion, story, "ช้าไปนิด")
            others.submit(wait_for, one_waits, "the sender").result()
        assert isinstance(sending.exception(), RoundNotOpen)

    assert register(story) == [("ขอฝาย", "declined"), ("ทันพอดี", "declined")]
