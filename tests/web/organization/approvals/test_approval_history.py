"""Two-person requests are validated first, record both people and explain why they have lapsed."""

from __future__ import annotations

import datetime as dt

from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web.core.text.formatting import describe_finished_received_overdue
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.delegation.absences import record_absence
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import withdraw_order
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.plans.models import PlanStep
from saanphaen.workflows.processes.repairs import list_repair_requests
from tests.support.administration.audit import report, search
from tests.support.core.task_forms import date_fields
from tests.support.deadlines.calendar_forms import RESCHEDULE_URL, shown_effects, wanted
from tests.support.organization.appointments import POSITION, TODAY, holding, kept, name, order
from tests.support.organization.approvals import ask_for, send_text
from tests.support.organization.demo_people import AUDITOR, DEPUTY, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.product import Product
from tests.web.organization.approvals.conftest import FIRST, SECOND
from tests.web.plans.cycles.board import desk

PLANNER, PLANNERS = "demo-th52-planner", "province_strategy@TH-52"
NO_HOLDER = "ช่วงเวลานั้นไม่มีผู้ดำรงตำแหน่งที่จะมอบอำนาจ"


def both(product: Product) -> str:
    return f"{name(product, FIRST)} · ผู้อนุมัติ: {name(product, SECOND)}"


def vacate(product: Product, position: str) -> None:
    with product.engine.unit_of_work() as uow:
        for held in uow.session.scalars(
            select(PositionAppointment).where(PositionAppointment.position == position)
        ).all():
            end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)
        for one in uow.session.scalars(select(ActingOrder).where(ActingOrder.position == position)).all():
            withdraw_order(uow.session, one.id, end=uow.now, reason="ย้าย", actor=SYSTEM)


def test_ends_and_changes_by_two_name_both(two, first, second) -> None:
    at_once = {"act": "end", "which": f"holding:{holding(two, GOVERNOR, 'governor@TH-52')}", "v:reason": "ย้าย"}
    later = {"act": "leave", "v:reason": "ลาออก", **date_fields("end", TODAY + dt.timedelta(days=9))}
    for page, form in ((POSITION, at_once), (f"/people/{HEAD}", later)):
        second.post(f"{send_staffing_form(first, page, form).location}/approved")
        two.clock.advance(seconds=1)
    second.post(f"{send_text(first, 'เรียน ท่าน')}/approved")
    ask_for(first, "free")
    second.post(f"/approvals/{max(kept(two, select(ChangeRequest.id)))}/approved")

    auditor, ended = two.browser(AUDITOR), f"ให้สิ้นสุดโดย {both(two)}"
    for page in (POSITION, f"/people/{GOVERNOR}", f"/people/{HEAD}"):
        assert ended in words(auditor.get(page).text), page
    for person in (FIRST, SECOND):
        lines = [one for one in search(auditor, "/authority", act="appoint", person=person) if ended in one]
        assert all(any(name(two, who) in one for one in lines) for who in (GOVERNOR, HEAD))
    for page in ("/required-files", "/message-texts/edit?name=message&language=th"):
        assert both(two) in words(first.get(page).text), page


def test_an_order_that_cannot_be_is_refused_at_once_and_a_lapsed_one_says_why(two, first, second) -> None:
    with two.engine.unit_of_work() as uow:
        for one in uow.session.scalars(select(ActingOrder.id).where(ActingOrder.person_id == DEPUTY)).all():
            withdraw_order(uow.session, one, end=uow.now, reason="กลับมาแล้ว", actor=SYSTEM)
    tomorrow = order(DEPUTY) | date_fields("start", TODAY + dt.timedelta(days=1))
    asked = first.post(POSITION, tomorrow).location
    assert not kept(two, select(ActingOrder.id).where(ActingOrder.number == "77/2569")), "the trial leaves nothing"
    vacate(two, "governor@TH-52")

    second.post(f"{asked}/approved")
    refused = first.post(POSITION, tomorrow)

    assert NO_HOLDER in words(first.get(asked).text)
    assert NO_HOLDER in words(first.get("/notifications").text)
    assert (refused.status_code, NO_HOLDER in refused.text, "77/2569" in refused.text) == (422, True, True)
    assert kept(two, select(ChangeRequest.state)) == ["outdated"]


def test_a_vacant_position_leads_to_an_order_in_its_place(two, first) -> None:
    vacate(two, PLANNERS)

    for page in ("/operations", "/offices/TH-52/vacancies"):
        links = html.fromstring(first.get(page).text).xpath('//a[starts-with(., "ให้มีผู้รักษาราชการแทน")]/@href')
        assert f"/positions/{PLANNERS}?order=1#order" in links, page
    form = html.fromstring(first.get(f"/positions/{PLANNERS}?order=1").text)
    assert form.xpath('//details[@id="order"][@open]//input[@name="v:kind"][@checked]/@value') == ["in_place"]


def test_a_substitute_of_the_same_position_is_seen_as_one(drafting: Product) -> None:
    upload(drafting.browser(PLANNER), f"/plans/{LAMPANG}")
    with drafting.engine.unit_of_work() as uow:
        uow.session.add(Person(id="mate", name="นางอรทัย ใจดี"))
        uow.session.flush()
        appoint(uow.session, "mate", PLANNERS, start=uow.now, actor=SYSTEM, now=uow.now)
        record_absence(
            uow.session,
            PLANNER,
            "mate",
            start=uow.now,
            end=uow.now + dt.timedelta(days=3),
            reason="ลาพักผ่อน",
            dated=None,
            actor=Actor(PLANNER),
            now=uow.now,
        )
    task = drafting.task(LAMPANG, "draft")
    drafting.engine.complete(task.id, {"edition": 1}, Actor("mate", PLANNERS))
    auditor, told = drafting.browser(AUDITOR), f"ขณะนั้นปฏิบัติหน้าที่แทน{name(drafting, PLANNER)}"

    (line,) = search(auditor, "/authority", act="absence", person="mate")
    assert all(part in line for part in (name(drafting, PLANNER), "ผู้ปฏิบัติหน้าที่แทน: นางอรทัย ใจดี", "ลาพักผ่อน"))
    assert search(auditor, "/authority", act="absence", person=HEAD) == []
    for page in (f"/plans/{LAMPANG}?tab=history", f"/positions/{PLANNERS}"):
        assert words(auditor.get(page).text).count(told) == 1, page
    assert task.name in words(drafting.browser(PLANNER).get("/away").text)


def test_the_report_tells_lateness_and_dates_given_anew(drafting: Product) -> None:
    upload(drafting.browser(PLANNER), f"/plans/{LAMPANG}")
    before = report(drafting)
    browser, form = desk(drafting), wanted(**{"v:step": "draft", "v:due:month": "5"})
    browser.post(
        RESCHEDULE_URL, form | {"act": "confirm", "effects": shown_effects(browser.post(RESCHEDULE_URL, form).text)}
    )
    after = report(drafting)["lateness"]

    assert "ไม่มีการปรับกำหนดเวลา" in before["lateness"]
    assert "หน่วยงานกำลังจัดทำอีกฉบับหนึ่ง" in before["files"]
    assert all(part in after for part in ("20 พฤษภาคม 2569", "อุทกภัยในพื้นที่", "มติ ครม. 10 มีนาคม 2569"))
    assert "ไม่มีการปรับกำหนดเวลา" not in after
    assert "ไม่มีขั้นตอนที่เสร็จหลังวันครบกำหนด" in after

    drafting.clock.advance(days=76)  # Tuesday 26 May, four working days after the new date
    late = drafting.act(LAMPANG, "draft", {"edition": 1})
    page = html.fromstring(drafting.browser(AUDITOR).get(f"/audit/plans/{LAMPANG}").text)
    (line,) = (" ".join(one.text_content().split()) for one in page.xpath('//*[@id="late-steps"]/li'))
    assert line.startswith(f"{late.name} · เกินกำหนด 4 วันทำการ"), line
    assert name(drafting, PLANNER) in line

    with drafting.engine.unit_of_work() as uow:
        step = uow.session.scalars(select(PlanStep).where(PlanStep.task_id == late.id)).one()
        step.opened_at, step.working_days_late = uow.now, 0
    told = report(drafting)["lateness"]
    with drafting.app.test_request_context():
        assert f"{late.name} · {describe_finished_received_overdue(0)}" in told, (
            "what came after its date is nobody's fault here"
        )


def test_a_repair_that_cannot_be_is_not_sent(two, first) -> None:
    run = two.engine.instance(two.task(LAMPANG, "draft").instance_id).root_id
    two.engine.cancel(run, reason="ยุติแล้ว")

    assert first.post(f"/processes/instances/{run}/cancel", {"reason": "เปิดเรื่องซ้ำกัน"}).status_code == 409
    with two.engine.reading() as read:
        assert list_repair_requests(read.session, waiting=False) == []
