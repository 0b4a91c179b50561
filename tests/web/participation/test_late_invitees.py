"""An office that is invited after the letter was signed gives its opinion like those on the signed list."""

from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.workflows.plans.models import Opinion
from tests.support.engine.soundness import check_invariants
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.invitations import MEETING, planner
from tests.support.participation.opinion_pages import OpinionRegisterClient
from tests.support.participation.opinions import write_draft
from tests.support.plans.drafting import LAMPANG
from tests.support.processes.repairs import WHY
from tests.support.processes.skipped_steps import FIRST, SECOND, token_at
from tests.support.product import Product

CHAMBER = "TH-52-CHAMBER"


@pytest.fixture
def product(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        write_draft(product)
        product.act(LAMPANG, "draft", {"edition": 1})
        yield product


def sign_invitation(product, office_count):
    """Invite some or all offices other than the chamber, and return the chamber as the page suggests it."""
    suggested = product.engine.task(product.task(LAMPANG, "plan_meeting").id).variables["suggested"]
    chamber = next(party for party in suggested if "หอการค้า" in party["name"])
    offices = [party for party in suggested if party is not chamber][:office_count]
    invited = [*offices, {"sector": "civil", "name": "กลุ่มเกษตรกรสมมติ"}]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(LAMPANG, "plan_meeting", meeting)
    product.act(LAMPANG, "sign_invitation", {}, "sign")
    return chamber


def invite_late(product, party):
    assert OpenForm(planner(product), MEETING, "name").send(party).status_code == 303


def open_tasks(product):
    """Return the open tasks to give an opinion, by the office's code."""
    tasks = product.engine.tasks(business_key=LAMPANG, element_id="give_opinion")
    by_office = {task.candidate_groups[0].partition("@")[2]: task for task in tasks}
    assert len(by_office) == len(tasks)
    return by_office


def reply(product, office, text):
    """Complete an office's task as its page does, so that the completion can be undone."""
    task = open_tasks(product)[office]
    actor = product.holder(task.candidate_groups[0]).actor
    with product.engine.unit_of_work(actor) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, {"opinions": [{"text": text}]})
    return task


def withdraw(product, task):
    browser = OpinionRegisterClient(product, task.candidate_groups[0]).browser
    assert OpenForm(browser, f"/tasks/{task.id}/withdraw", "reason").send({"reason": "บันทึกผิด"}).status_code == 303


def speakers(product):
    with product.engine.reading() as read:
        return {opinion.text: opinion.speaker for opinion in read.session.scalars(select(Opinion))}


@pytest.mark.both_databases
def test_a_late_office_gets_a_task_and_can_correct_its_opinion(product):
    chamber = sign_invitation(product, None)
    first, second, *others = open_tasks(product)
    corrected = reply(product, first, "ขอฝาย")
    reply(product, second, "ขอถนน")
    withdraw(product, corrected)

    invite_late(product, chamber)

    tasks = open_tasks(product)
    assert (tasks.keys(), tasks[CHAMBER].due_at) == ({first, *others, CHAMBER}, tasks[first].due_at)
    late = reply(product, CHAMBER, "ขอตลาด")
    reply(product, first, "ขอสระ")
    withdraw(product, late)
    assert open_tasks(product).keys() == {*others, CHAMBER}
    reply(product, CHAMBER, "ขอตลาดกลาง")
    assert speakers(product).keys() == {"ขอถนน", "ขอสระ", "ขอตลาดกลาง"}
    assert speakers(product)["ขอตลาดกลาง"] == chamber["name"]


@pytest.mark.parametrize("office_count", [0, 1])
def test_a_late_office_gets_a_task_although_no_other_office_has_one(product, office_count):
    chamber = sign_invitation(product, office_count)
    replies = {office: reply(product, office, "ขอฝาย") for office in open_tasks(product)}

    invite_late(product, chamber)

    assert (len(replies), open_tasks(product).keys()) == (office_count, {CHAMBER})
    for task in replies.values():
        withdraw(product, task)
    withdraw(product, reply(product, CHAMBER, "ขอตลาด"))
    assert (open_tasks(product).keys(), speakers(product)) == ({CHAMBER, *replies}, {})
    check_invariants(product.engine)
    product.clock.advance(days=11)
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "ไม่มีข้อแก้ไข"})
    assert (open_tasks(product), product.engine.incidents()) == ({}, [])


def test_a_repeated_hearing_asks_the_late_office_too(product):
    invite_late(product, sign_invitation(product, 1))
    asked = open_tasks(product)
    run = asked[CHAMBER].instance_id
    repeat = RepairStep(RepairAct.REPEAT, (token_at(product, run, "hearing"),), "hearing")
    times = dict.fromkeys(("give_opinion", "hold_meeting"), TimeChoice.RESTART)

    with product.engine.unit_of_work(Actor(SECOND, "system_admin@TH")) as uow:
        uow.repairs.approve(RepairPlan(run, (repeat,), times=times), reason=WHY, asked_by=FIRST)

    assert open_tasks(product).keys() == asked.keys()


def test_an_office_is_not_invited_without_its_task_while_the_plan_is_paused(product):
    chamber = sign_invitation(product, 0)
    run = product.task(LAMPANG, "hold_meeting").instance_id
    product.engine.suspend(run, reason=WHY)

    refused = OpenForm(planner(product), MEETING, "name").send(chamber)

    assert refused.status_code == 409
    product.engine.resume(run)
    assert OpenForm(planner(product), refused, "name").send().status_code == 303
    assert open_tasks(product).keys() == {CHAMBER}


def test_nobody_is_asked_for_an_opinion_after_the_day_of_the_meeting(product):
    chamber = sign_invitation(product, 0)
    product.clock.advance(days=11)

    invite_late(product, chamber)

    assert open_tasks(product) == {}
