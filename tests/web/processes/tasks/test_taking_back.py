"""A completed task is taken back on the shared page, or asked back in the next task's thread."""

from __future__ import annotations

import json
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.positions.appointments import appoint, get_person
from saanphaen.workflows.organization.roles import CYCLE_MANAGER
from saanphaen.workflows.participation.committees.agenda import add_pending_items
from saanphaen.workflows.plans.process.cancellation import cancel_plan
from saanphaen.workflows.processes.tasks.drafts import find_draft, save_draft
from saanphaen.workflows.simulation.replay.participation.committees import plan_today
from tests.support.budget.action_plans import add_project
from tests.support.plans.reviewing_bodies import fields_of
from tests.support.web import PLANNERS, Office

PLANNER, SECRETARY = "province_strategy@TH-52", "province_committee@TH-52"


def signed_in(product, position):
    return product.browser(product.holder(position).actor.id, position)


def submit(browser, task, answers=()):
    fields = fields_of(browser.get(f"/tasks/{task.id}")) | dict(answers)
    assert browser.post(f"/tasks/{task.id}/complete", fields).status_code == 303


def take_back(browser, task, reason="ส่งเร็วไป"):
    return browser.post(f"/withdraw/task/{task.id}", {"reason": reason})


@pytest.fixture
def sent_list(product):
    """The ranking task of an action plan, which the planner has sent to the committee."""
    with product.engine.unit_of_work(SYSTEM) as uow:
        units = units_for_cycle(uow.session, ["TH-52"], uow.now)
        key = open_action_plans(uow, 2571, units, envelopes={"TH-52": 3_000_000_00}) + "/TH-52"
    product.engine.run_due()
    product.act(key, "call", {"asks_agencies": False})
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        add_project(uow, key)
    if "close_collection" in product.open(key):
        product.act(key, "close_collection", {})
    product.holder(SECRETARY)
    task = product.task(key, "rank")
    submit(signed_in(product, PLANNER), task)
    product.engine.run_due()
    return task


def test_a_list_that_the_secretary_has_only_read_comes_back_and_she_is_told(product, sent_list):
    planner, secretary = signed_in(product, PLANNER), signed_in(product, SECRETARY)
    following = product.task(sent_list.business_key, "committee_resolution")
    secretary.get(f"/tasks/{following.id}")

    assert take_back(secretary, sent_list).status_code == 404
    assert take_back(planner, sent_list, reason="").status_code == 422
    assert take_back(planner, sent_list).status_code == 303

    product.engine.run_due()
    assert product.open(sent_list.business_key) == ["rank"]
    assert product.engine.task(sent_list.id).due_at == sent_list.due_at
    with product.engine.reading() as read:
        notices = read.session.query(Notification).filter_by(person_id=product.holder(SECRETARY).actor.id)
        facts = {notice.kind: notice.facts for notice in notices}
    assert "ส่งเร็วไป" in facts.get(MessageKind.TAKEN_BACK, ""), facts


def test_a_list_on_an_agenda_is_asked_back_in_the_thread(product, sent_list):
    planner = signed_in(product, PLANNER)
    following = product.task(sent_list.business_key, "committee_resolution")
    with product.engine.unit_of_work(SYSTEM) as uow:
        add_pending_items(uow, plan_today(uow, "TH-52").id, [f"task:{following.id}"])

    page = planner.get(f"/tasks/{sent_list.id}").text
    assert ("/withdraw" in page, "ระเบียบวาระ" in page, "/return-request" in page) == (False, True, True)
    refused = take_back(planner, sent_list)
    assert (refused.status_code, "ระเบียบวาระ" in refused.text) == (409, True)
    (link,) = html.fromstring(refused.text).xpath("//a[@data-instead]/@href")
    assert planner.post(link, {"text": "โปรดส่งเรื่องนี้คืน"}).status_code == 303

    secretary = signed_in(product, SECRETARY)
    thread = secretary.get(f"/conversations/{following.id}").text
    assert ("โปรดส่งเรื่องนี้คืน" in thread, "data-return-refused" in thread, '/return"' in thread) == (True, True, False)
    secretary.post(f"/conversations/{following.id}/return")
    assert product.open(sent_list.business_key) == ["committee_resolution"]
    assert "group-asked" in secretary.get("/tasks").text


def test_a_request_lapses_when_the_case_moves_on_and_leads_to_a_correction(product, sent_list):
    planner, secretary = signed_in(product, PLANNER), signed_in(product, SECRETARY)
    following = product.task(sent_list.business_key, "committee_resolution")
    thread = f"/conversations/{following.id}"
    with product.engine.unit_of_work(product.holder(SECRETARY).actor) as uow:
        uow.tasks.claim(following.id)
    planner.post(f"{thread}/return-request", {"text": "ลำดับผิด"})
    with product.engine.unit_of_work(SYSTEM) as uow:
        details = {"of_task": sent_list.id, "number": "1"}
        uow.history.attest(sent_list.instance_id, "letter_numbered", details, element_id=None)

    page = secretary.get(thread).text
    assert ("data-return-lapsed" in page, f'{thread}/return"' in page) == (True, False)
    assert "group-asked" not in secretary.get("/tasks").text
    assert f"/corrections/completed_task/{sent_list.id}" in planner.get(thread).text


def test_cancelling_a_plan_tells_a_candidate_who_has_not_read_her_task(product, sent_list):
    with product.engine.unit_of_work(product.holder(CYCLE_MANAGER).actor) as uow:
        cancel_plan(uow, sent_list.business_key, "เปิดผิดปี")
    product.engine.run_due()

    assert "เปิดผิดปี" in signed_in(product, SECRETARY).get("/notifications").text


def test_the_holder_gives_started_work_back_only_on_request(product, sent_list):
    planner, secretary = signed_in(product, PLANNER), signed_in(product, SECRETARY)
    following = product.task(sent_list.business_key, "committee_resolution")
    give_back = f"/conversations/{following.id}/return"
    with product.engine.unit_of_work(product.holder(SECRETARY).actor) as uow:
        uow.tasks.claim(following.id)
        typed = {"v:meeting_no": ["77/2570"]}
        save_draft(uow.session, following.id, typed, person_id=uow.actor.id, now=uow.now)
    secretary.post(give_back)
    (link,) = html.fromstring(take_back(planner, sent_list).text).xpath("//a[@data-instead]/@href")
    assert planner.get(link).status_code == 200
    assert planner.post(link, {"text": "ลำดับผิด"}).status_code == 303
    assert planner.post(give_back).status_code in {403, 404}
    assert "ขอให้ส่งเรื่องในงาน" in secretary.get("/notifications", follow_redirects=True).text
    assert "ขอให้ส่งเรื่องคืน" in secretary.get("/tasks").text
    assert "ถอนงานไม่ได้แล้ว" not in take_back(planner, sent_list).text
    assert give_back in secretary.get(f"/tasks/{following.id}").text

    assert "77/2570" in secretary.post(give_back, follow_redirects=True).text

    product.engine.run_due()
    assert product.open(sent_list.business_key) == ["rank"]
    assert "คืนเรื่อง" in planner.get("/notifications").text
    assert "ให้ท่านแล้ว" in planner.get("/notifications", follow_redirects=True).text
    assert 'data-note="return"' in planner.get(f"/tasks/{sent_list.id}").text
    secretary.post("/preferences/language", {"language": "en"})
    for url in (f"/tasks/{following.id}?detail=all", f"/plans/{sent_list.business_key}?tab=history"):
        page = secretary.get(url).text
        assert "gave the work back on request" in page
        assert "ส่งเรื่องคืนตามคำขอ" not in page


@pytest.mark.parametrize(("about_itself", "status"), [(False, 303), (True, 409)])
def test_only_the_number_of_its_own_letter_holds_a_task(product, sent_list, about_itself, status):
    with product.engine.unit_of_work(SYSTEM) as uow:
        details = {"of_task": sent_list.id if about_itself else "1", "number": "1"}
        uow.history.attest(sent_list.instance_id, "letter_numbered", details, element_id=None)

    response = take_back(signed_in(product, PLANNER), sent_list)

    assert (response.status_code, "/corrections/" in response.text) == (status, about_itself)
    assert "return-request" not in response.text


def test_a_colleague_in_the_same_position_takes_the_task_back_and_over(product, sent_list):
    colleague = product.holder("deputy_governor@TH-52").actor.id
    sent_list_author = product.engine.task(sent_list.id).completed_by
    with product.engine.unit_of_work(SYSTEM) as uow:
        appoint(uow.session, colleague, PLANNER, start=uow.now, actor=SYSTEM, now=uow.now)
        name = get_person(uow.session, colleague).name

    assert take_back(product.browser(colleague, PLANNER), sent_list).status_code == 303
    product.engine.run_due()

    assert product.engine.task(sent_list.id).assignee == colleague
    author = product.browser(sent_list_author, PLANNER)
    told = html.fromstring(author.get("/notifications").text).text_content()
    assert (f"{name} ถอนงาน" in told, "ส่งเร็วไป" in told) == (True, True)
    with product.engine.reading() as read:
        removals = read.session.query(Notification).filter_by(person_id=sent_list_author, kind=MessageKind.TAKEN_BACK)
        assert [json.loads(removal.facts)["how"] for removal in removals] == ["completion_withdrawn"]
    for address in (f"/tasks/{sent_list.id}?detail=history", f"/conversations/{sent_list.id}"):
        history = author.get(address, follow_redirects=True).text
        assert (history.count("การดำเนินการที่ปิดงานนี้ถูกถอน"), history.count("ส่งเร็วไป")) == (1, 1)


def test_a_task_of_an_own_process_returns_with_its_answers(database_url):
    with closing(Office(database_url)) as office:
        office.hire("first", "หนึ่ง ทดสอบ", PLANNERS)
        task = office.start()
        browser = office.browser("first")
        submit(browser, task, {"v:title": "ถนนสายใหม่", "v:budget": "5"})
        with office.engine.reading() as read:
            assert find_draft(read.session, task.id) is None

        assert take_back(browser, task).status_code == 303

        assert fields_of(browser.get(f"/tasks/{task.id}"))["v:title"] == "ถนนสายใหม่"
