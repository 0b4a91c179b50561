"""Takes the consultation on Lampang's plan from the invitation to the announcement."""

from __future__ import annotations

import datetime as dt

from saanphaen.engine import RepairAct, RepairStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.states import OpinionChannel
from tests.acceptance.story import LETTER, MEETING, Story
from tests.support.participation.comment_period import wait_for_closing
from tests.support.processes.protected_decisions import Station
from tests.support.processes.skipped_steps import BOB

UNIT = "TH-52"
PLAN = f"FY2570-REV/{UNIT}"
ACCEPTED = ("accepted", "ปรับในบทที่ 3")


def day_ahead(story: Story, ahead: int) -> dt.date:
    return day_of(story.clock.now()) + dt.timedelta(days=ahead)


def invite(story: Story, **meeting) -> None:
    if not story.cycle:
        story.open_cycle(UNIT)
        story.to_draft(UNIT)
    (writing,) = story.open(UNIT)
    story.do(writing, {"edition": story.upload(UNIT), "substance_changed": True}, unit=UNIT)
    story.do("plan_meeting", {"meeting_date": day_ahead(story, 7), "invitations": [], **meeting}, unit=UNIT)
    story.do("sign_invitation", LETTER, "sign", unit=UNIT)


def meet(story: Story, *spoken: str, early: bool = False) -> str:
    if not early:
        wait_for_closing(story.engine, story.clock, PLAN)
    task = story.task("hold_meeting", UNIT)
    minutes = {"held_on": day_ahead(story, 0), "opinions": [{"sector": "civil", "text": opinion} for opinion in spoken]}
    with story.engine.unit_of_work(story.actor(task)) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, minutes)
    return task.id


def add_opinion(uow, said: str, **more) -> None:
    new = NewOpinion(text=said, way=OpinionChannel.PUBLIC, channel="site", given_at=uow.now, **more)
    add_opinions(uow.session, get_round(uow.session, PLAN), [new])


def send_opinion(story: Story, said: str, **more) -> None:
    with story.engine.unit_of_work() as uow:
        add_opinion(uow, said, **more)


def of_round(story: Story, name: str, key: str = PLAN):
    with story.engine.reading() as read:
        return getattr(get_round(read.session, key).consultation, name)


def repair(story: Story, here: str, act: str, to: str = "") -> None:
    at = Station.at(story, here, UNIT)
    with story.engine.unit_of_work(BOB) as uow:
        at.repair(RepairStep(RepairAct(act), (at.token.id,), to))(uow)
    story.engine.run_due()


def to_the_announcement(story: Story) -> None:
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    story.do("sign_submission", LETTER, "sign", unit=UNIT)
    story.do("screen", {}, "approve", plan=UNIT)
    for body in ("regional_review", "policy_resolution", "cabinet_resolution"):
        story.body(body, "approve")
    story.do("circulate", LETTER)
