"""Units join a cycle that is under way, by its page."""

from __future__ import annotations

import datetime as dt

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.process.cancellation import cancel_plan
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from tests.support.deadlines.calendar_forms import new_cycle
from tests.support.pages.form_users import FormUsers, Page, text_at_xpath
from tests.support.product import NESDC, Product
from tests.web.plans.cycles.board import CYCLE, desk, rows

ADDRESS = f"/cycles/{CYCLE}/units"
ERRORS = "//*[@data-error-summary]"


def tick(page: Page, *ids: str) -> Page:
    for name in ids:
        page.get_element_by_id(name).checked = True
    return page


def due(product: Product, unit: str) -> dt.date:
    return as_day(product.task(f"{CYCLE}/{unit}", "work_plan").due_at)


def test_a_second_cycle_of_the_year_leads_to_joining_with_dates_from_today(product: Product) -> None:
    before = due(product, "TH-52")
    product.clock.advance(days=98)
    clerks = FormUsers(product)
    again = new_cycle(**{"v:fiscal_year": "2571", "v:kind": "new_plan", "unit": ["TH-52", "TH-58"]})
    (link,) = html.fromstring(desk(product).post("/cycles/new", again).text).xpath("//*[@data-running]//a/@href")

    asked = clerks.read(NESDC, link)
    assert asked.xpath("//input[@name='unit'][@checked]/@value") == ["TH-58"]
    assert not asked.xpath("//input[@name='unit'][@value='TH-52' or @value='NU1']")
    shown = clerks.send(NESDC, asked, "/units#will")
    other_window = clerks.send(NESDC, clerks.read(NESDC, link), "/units#will")
    assert "แม่ฮ่องสอน" in text_at_xpath(shown, "//*[@id='will']")
    assert product.open(f"{CYCLE}/TH-58") == []
    board = clerks.send(NESDC, shown, "/units#will")
    twice = clerks.send(NESDC, other_window, "/units#will")

    assert "TH-58" in rows(html.tostring(board, encoding="unicode"))
    assert "อยู่ในรอบแล้ว" in text_at_xpath(twice, "//*[@id='messages']")
    assert product.open(f"{CYCLE}/TH-58") == ["cluster_input", "work_plan"]
    assert (due(product, "TH-58"), due(product, "TH-52")) == (product.day(7), before)

    assert board.xpath("//a[@href=$address]", address=ADDRESS)
    with product.engine.unit_of_work() as uow:
        uow.instances.suspend(str(get_cycle(uow.session, CYCLE).process_instance_id))
    paused = clerks.read(NESDC, f"/cycles/{CYCLE}")
    assert not paused.xpath("//a[@href=$address]", address=ADDRESS)
    assert len(paused.find_class("menu-refusal")) == 2


def test_a_region_joins_by_one_tick_and_only_what_was_shown_is_added(product: Product) -> None:
    clerks = FormUsers(product)
    assert "อย่างน้อย" in text_at_xpath(clerks.send(NESDC, clerks.read(NESDC, ADDRESS), "/units#will"), ERRORS)
    past = {"วางแผนงาน": {"due": product.day(-1)}}
    refused = clerks.send(NESDC, tick(clerks.read(NESDC, ADDRESS), "unit-TH-58"), "/units#will", past)
    assert text_at_xpath(refused, ERRORS)

    shown = clerks.send(NESDC, refused, "/units#will", {"วางแผนงาน": {"due": product.day(14)}})
    more = clerks.send(NESDC, tick(shown, "area-NORTH"), "/units#will")
    assert product.open(f"{CYCLE}/TH-58") == []
    board = clerks.send(NESDC, more, "/units#will")

    assert len(board.xpath("//td/span[@role='img']")) == 17 + 4
    assert due(product, "TH-57") == product.day(14)
    own = clerks.read(NESDC, f"/cycles/{CYCLE}/calendar").xpath("//tr[starts-with(@id, 'due-work_plan-')]//summary")
    assert [line.text for line in own] == ["17 หน่วยงานที่เข้ารอบภายหลัง"]
    assert not clerks.read(NESDC, ADDRESS).xpath("//*[@id='area-NORTH']")


@pytest.mark.parametrize("is_action_plan", [False, True])
def test_a_closed_cycle_offers_only_its_cancelled_plans(product: Product, is_action_plan: bool) -> None:
    code = CYCLE
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        if is_action_plan:
            code = open_action_plans(uow, 2571, units_for_cycle(uow.session, ["TH-50", "TH-52"], uow.now), envelopes={})
    first_steps = product.open(f"{code}/TH-52")
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        plans = uow.session.scalars(select(Document).filter_by(cycle_id=get_cycle(uow.session, code).id)).all()
        for plan in sorted(plans, key=lambda plan: plan.unit == "TH-52"):
            cancel_plan(uow, plan.plan_key, "เปิดผิด")
            if plan.unit != "TH-52":
                plan.state = "unchanged"  # This stands in for a plan that has run to its end.
    product.engine.run_due()
    with product.engine.reading() as read:
        assert get_cycle(read.session, code).state == "closed"

    clerks = FormUsers(product)
    (link,) = clerks.read(NESDC, f"/plans/{code}/TH-52").xpath("//a[@data-start-again]/@href")
    asked = clerks.read(NESDC, link)
    assert asked.xpath("//input[@name='unit']/@value") == ["TH-52"]
    clerks.send(NESDC, clerks.send(NESDC, asked, "/units#will"), "/units#will")
    assert product.open(f"{code}/TH-52") == first_steps
