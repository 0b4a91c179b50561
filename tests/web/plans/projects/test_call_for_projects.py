"""Offices and planners draft projects outside a development plan, and send them as proposals."""

from __future__ import annotations

import datetime as dt
import io

import pytest
from sqlalchemy import func, select

from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.call.drafts import send_drafts
from saanphaen.workflows.plans.content.call.errors import CallClosed, DraftsUnsent
from saanphaen.workflows.plans.content.call.invitations import close_call, invite
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.content.offers.sending import withdraw
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.states import intake_key
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import agency, take
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import find_elements, texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing_pages import AGRI, plan

CALL = f"{LAMPANG}/call"
PROPOSALS = f"{LAMPANG}/proposals"
PROJECTS_TAB = f"{LAMPANG}?tab=projects"
INTAKE = f"/plans/{intake_key(PLAN)}"
OFFICE = "TH-52-AGRI"


def import_drafts(browser, *rows):
    data = {"file": (io.BytesIO(workbook(*rows)), "list.xlsx")}
    result = take(browser, browser.post(f"{INTAKE}/import", data, content_type="multipart/form-data").location)
    assert result.status_code == 200
    return find_elements(browser.get(PROPOSALS), "//@data-draft-project")


def test_a_proposal_counts_only_once_it_is_accepted_and_keeps_its_issue(drafting):
    engine, actor = drafting.engine, drafting.holder(AGRI).actor
    planner, office = drafting.browser(PLANNER), drafting.browser(actor.id)
    assert office.post(CALL).status_code == 403
    assert find_elements(office.get(PROJECTS_TAB), "//*[@data-not-invited]")
    assert AGRI in find_elements(planner.get(f"{CALL}/invite"), "//input[@checked]/@value")
    invitation = {"offices": AGRI, "due:day": "20", "due:month": "3", "due:year": "2569"}
    assert [planner.post(f"{CALL}/invite", invitation).status_code for _attempt in range(2)] == [303, 303]
    (task,) = engine.tasks(process_id="project-call")
    assert f'"{PROPOSALS}"' in office.get(f"/tasks/{task.id}").text
    assert find_elements(office.get(PROJECTS_TAB), "//*[@class='empty']//a/@href") == [PROPOSALS]
    plan(drafting, Item(uid="water", body=Issue(name="น้ำ")))

    (uid,) = import_drafts(office, ("ชื่อโครงการ", "ประเด็นการพัฒนา", "ปี 2571 (บาท)"), ("ฝาย", "น้ำ", 500_000))
    for page in (f"projects/{uid}", f"projects/{uid}/overview", f"projects/{uid}/remove", "export"):
        assert [browser.get(f"{INTAKE}/{page}").status_code for browser in (office, planner)] == [200, 200]
    with pytest.raises(DraftsUnsent):
        engine.complete(task.id, {}, actor)
    assert office.post(CALL, {"uid": uid}).status_code == 303
    assert plan(drafting).money() == {}
    for issue, count in (("water", 1), ("none", 0)):
        assert len(find_elements(planner.get(f"{LAMPANG}/proposals?issue={issue}"), "//@data-proposal")) == count
    assert INTAKE not in office.get("/tasks").text
    with engine.unit_of_work() as uow:
        commands.change(uow, PLAN, "water", Issue(name="แหล่งน้ำ"), revision=1)
    assert not find_elements(office.get(PROPOSALS), "//input[@name='uid']")
    engine.complete(task.id, {}, actor)

    with engine.unit_of_work() as uow:
        offer = uow.session.scalars(select(Offer).filter_by(province=OFFICE)).one()
        record_offer_answer(uow, PLAN, offer.id, OfferReply(outcome="taken", reason="ตรงประเด็น", turn=offer.turn))
    content = plan(drafting)
    assert content.money() == {2028: 50_000_000}
    assert [link.uid for link in content.every(Project)[0].body.links] == ["water"]


def test_an_office_sends_and_finishes_in_one_step_and_finds_each_project_in_one_row(drafting):
    engine, actor = drafting.engine, drafting.holder(AGRI).actor
    planner, office = drafting.browser(PLANNER), drafting.browser(actor.id)
    assert not texts_at(planner.get(LAMPANG), "//*[@data-call]")
    with engine.unit_of_work() as uow:
        invite(uow, PLAN, [AGRI], due=drafting.day(30))
    with engine.unit_of_work(actor) as uow:
        uids = [commands.add(uow, intake_key(PLAN), Project(name=name)).item.uid for name in ("ฝาย", "สระ")]

    assert office.post(CALL, {"uid": uids[:1], "finish": "1"}).status_code == 422
    assert not find_elements(planner.get(PROPOSALS), "//@data-proposal"), "a refusal sends nothing"
    assert office.post(CALL, {"uid": uids, "finish": "1"}).location == PROPOSALS
    assert not engine.tasks(process_id="project-call")
    assert texts_at(planner.get(LAMPANG), "//*[@data-call]")[0].endswith(": 2")

    with engine.unit_of_work(actor) as uow:
        commands.change(uow, intake_key(PLAN), uids[0], Project(name="ฝายใหญ่"), revision=1)
    listed = office.get(PROPOSALS)
    assert find_elements(listed, "//@data-draft-project") == uids[:1]
    assert texts_at(listed, "//*[@data-proposal]//a") == ["สระ"]

    def withdraw_latest(sender):
        with engine.unit_of_work(sender) as uow:
            offer_id = uow.session.scalar(select(func.max(Offer.id)).filter_by(uid=uids[1]))
            withdraw(uow, PLAN, offer_id)
        return f"{LAMPANG}/offers/{offer_id}"

    def confirmation(page):
        (url,) = find_elements(office.get(page), "//a/@href[contains(., 'cluster_offer')]")
        return texts_at(office.get(url), "//main")[0]

    page = withdraw_latest(actor)
    resend = "//input[@name='uid']/@value | //@data-needs-invitation"
    assert find_elements(office.get(page), resend) == uids[1:]
    assert office.post(CALL, {"uid": uids[1]}).status_code == 303
    assert "ฉบับแก้ไข" not in texts_at(planner.get(PROPOSALS), "//*[@data-group='waiting']")[0]
    while_open = confirmation(page)
    assert "ระบบจะแจ้งให้ผู้รับทราบ" in while_open

    with engine.unit_of_work() as uow:
        close_call(uow, PLAN)
    once_closed = confirmation(page)
    withdraw_latest(actor)
    assert find_elements(office.get(page), resend) == [""]
    (remedy,) = texts_at(office.get(page), "//*[@data-needs-invitation]")
    assert (remedy in while_open, remedy in once_closed) == (False, True)
    assert office.post(CALL, {"uid": uids[1]}).status_code == 422

    assert planner.post(CALL, {"uid": uids[1]}).status_code == 303
    withdraw_latest(drafting.holder("province_strategy@TH-52").actor)
    with engine.reading() as read:
        notices = [notice.facts for notice in list_notifications(read.session, actor.id) if "offer" in notice.facts]
    assert sorted((facts["act"], facts["scope"]) for facts in notices) == [("revise", "paper"), ("withdraw", "paper")]
    assert texts_at(office.get("/notifications"), "//main")[0].count("“สระ”") == 2


def test_an_office_sees_only_its_drafts_and_can_only_revise_after_the_call(drafting):
    engine, actor = drafting.engine, drafting.holder(AGRI).actor
    planner, office = drafting.browser(PLANNER), drafting.browser(actor.id)
    with engine.unit_of_work() as uow:
        invite(uow, PLAN, [AGRI], due=dt.date(2026, 3, 20))
        leads = (Party(unit="TH-52-ROAD"), Party(unit=OFFICE))
        foreign = commands.add(uow, intake_key(PLAN), Project(name="ถนนลับ", parties=leads)).item.uid
    with engine.unit_of_work(actor) as uow:
        sent, late = (commands.add(uow, intake_key(PLAN), Project(name=name)).item.uid for name in ("ฝาย", "สระ"))
        send_drafts(uow, PLAN, [sent])
    assert "ถนนลับ" not in office.get(PROPOSALS).text
    assert office.get(f"{INTAKE}/projects/{foreign}").status_code == 404
    assert office.get(f"{INTAKE}/names").status_code == 403
    assert [browser.post(f"{CALL}/close", {}).status_code for browser in (office, planner)] == [403, 303]
    assert not engine.tasks(process_id="project-call")
    for uid, error in ((foreign, PlanNotFound), (late, CallClosed)):
        with pytest.raises(error), engine.unit_of_work(actor) as uow:
            send_drafts(uow, PLAN, [uid])
    with engine.unit_of_work(actor) as uow:
        commands.change(uow, intake_key(PLAN), sent, Project(name="ฝายใหญ่"), revision=1)
        assert [send_drafts(uow, PLAN, [sent]) for _attempt in range(2)] == [1, 0]

    with engine.unit_of_work() as uow:
        revision = uow.session.scalar(select(func.max(Offer.id)))
        record_offer_answer(uow, PLAN, revision, OfferReply(outcome="taken", reason="ตรงกับแผน"))
    with engine.unit_of_work(actor) as uow:
        withdraw(uow, PLAN, revision, "ส่งผิด")
    assert f'value="{sent}"' in office.get(f"{LAMPANG}/offers/{revision}").text
    with engine.unit_of_work(actor) as uow:
        assert [send_drafts(uow, PLAN, [sent]) for _attempt in range(2)] == [1, 0]


def test_the_planner_hears_of_a_missed_call_and_the_office_of_an_early_close(drafting):
    def kinds_sent_to(person):
        drafting.engine.run_due()
        with drafting.engine.reading() as read:
            messages = list_notifications(read.session, person)
        return [message.kind for message in messages if message.facts.get("process_id") == "project-call"]

    office = drafting.holder(AGRI).actor.id
    with drafting.engine.unit_of_work() as uow:
        invite(uow, PLAN, [AGRI], due=drafting.day(30))
    assert kinds_sent_to(office) == ["new_task"]
    drafting.clock.advance(minutes=1)
    with drafting.engine.unit_of_work() as uow:
        close_call(uow, PLAN)
    assert "taken_back" in kinds_sent_to(office)

    with drafting.engine.unit_of_work() as uow:
        invite(uow, PLAN, [AGRI], due=drafting.day(2))
    drafting.clock.advance(days=7)
    assert kinds_sent_to(PLANNER) == ["overdue_below"]

    with drafting.engine.reading() as read:
        (notice,) = (message for message in list_notifications(read.session, PLANNER) if "office" in message.facts)
    planner = drafting.browser(PLANNER)
    assert "เกษตร" in notice.facts["office"]
    assert notice.facts["office"] in planner.get("/notifications").text
    page = planner.get(planner.get(f"/notifications/{notice.id}").location)
    assert (page.status_code, page.request.path) == (200, f"/deadlines/{notice.facts['clock']}")
    for link in find_elements(page, "//main//a[starts-with(@href, '/')]/@href"):
        assert planner.get(link).status_code < 400, link


def test_the_tasks_of_an_open_call_end_with_the_plan(drafting):
    engine = drafting.engine
    with engine.unit_of_work() as uow:
        invite(uow, PLAN, [AGRI], due=drafting.day(30))
    engine.run_due()
    assert engine.tasks(process_id="project-call")

    with engine.unit_of_work() as uow:
        instance = uow.instances.get(str(get_document(uow.session, PLAN).process_instance_id))
        uow.instances.cancel(instance.root_id, reason="ยุติการจัดทำแผน")
    engine.run_due()
    assert not engine.tasks(process_id="project-call")


def test_a_planner_imports_paper_proposals_into_an_intake_that_is_listed_nowhere(drafting):
    planner = drafting.browser(PLANNER)
    pages = ("/plans", "/p/TH-52", LAMPANG)
    before = [texts_at(planner.get(page), "//main") for page in pages]
    planner.post(f"{CALL}/intake", {})
    uids = import_drafts(
        planner,
        ("โครงการ", "หน่วยงาน", "ปี 2571 (บาท)", "หน่วยงานที่จะขอประสาน"),
        ("ฝาย", agency(drafting), 500_000, "สำนักงานโยธาธิการและผังเมืองจังหวัดลำปาง"),
        ("ถนน", "ชมรม", 700_000, "องค์การบริหารส่วนจังหวัดลำปาง"),
        ("ตลาด", "ชมรม", 900_000, "จังหวัดลำปาง"),
    )
    assert [texts_at(planner.get(page), "//main") for page in pages] == before
    assert planner.get(INTAKE).location == PROPOSALS
    assert planner.get(f"{INTAKE}/proposals").status_code == 404
    assert "ชมรม" in planner.get(f"{INTAKE}/names").text

    assert planner.post(CALL, {"uid": uids}).status_code == 422
    assert planner.post(CALL, {"uid": uids, "default_office": OFFICE}).status_code == 303
    with drafting.engine.reading() as read:
        assert read.session.scalars(select(Offer.province)).all() == [OFFICE] * 3
        activities = working_copy(read, intake_key(PLAN)).every(Activity)
    funders = [funder_of(activity.body.money[0].source, "province") for activity in activities]
    assert funders == [Funder.MINISTRY, Funder.OTHER, Funder.PROVINCE]
