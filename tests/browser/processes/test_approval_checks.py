"""An administrator fixes a draft's findings, confirms its legal basis and gets it approved, in Chromium."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Page, expect
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.organization.positions.capacities import names_of_people
from saanphaen.workflows.organization.roles import ADMIN
from tests.support.engine.bpmn import process
from tests.support.pages.browser import assert_accessible, flaws, open_editor, select_element, sign_in
from tests.support.processes.statutory_step import FIRST, LAW, SECOND, files_of, statutory_process_files
from tests.support.product import Product
from tests.support.web import DECIDE_FORM, GOVERNOR

pytestmark = pytest.mark.browser


def test_from_a_draft_that_strands_people_to_its_approval(product: Product, address: str, desk: Page) -> None:
    product.engine.deploy(statutory_process_files())
    stranding = process("plan", "จัดทำแผน").start()
    stranding.user_task("sign", name="ลงนาม", groups="governor@TH-XX", form=DECIDE_FORM["id"], due='="working-days:5"')
    with product.engine.unit_of_work(Actor(SECOND)) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่าง")
        uow.drafts.save(draft.id, files_of(stranding, drawn=True), revision=draft.revision)
    sign_in(desk, address, person=FIRST)
    open_editor(desk, address, draft.id)
    findings = desk.locator(".finding.is-refusing")

    expect(findings).to_have_count(3)
    findings.filter(has_text="ไม่มีเส้นออก").get_by_role("button", name="ให้จบที่นี่").click()
    findings.filter(has_text="TH-XX").get_by_role("button").click()
    desk.locator("[data-entry-id=unit] select").select_option(GOVERNOR.partition("@")[2])
    days = desk.locator("[data-entry-id=due-days]")
    days.locator("input").fill("๗ วันปฏิทิน")
    days.locator("input").blur()
    expect(days).to_contain_text("นับเป็นวันทำการ ไม่ใช่วันปฏิทิน")
    for typed, shown, is_wrong in (("เจ็ด", "เจ็ด", "true"), ("๖ วันทำการ", "6", "false"), (" ๗ วัน", "7", "false")):
        days.locator("input").fill(typed)
        days.locator("input").blur()
        expect(days.locator("input")).to_have_value(shown)
        expect(days.locator("input")).to_have_attribute("aria-invalid", is_wrong)
        if is_wrong == "true":
            assert_accessible(desk, "wrong-days")
    select_element(desk, "")
    expect(findings).to_have_text([re.compile(f"มติ.*{LAW}")])
    expect(desk.locator("[data-save-state]")).to_contain_text("บันทึก")
    findings.get_by_role("link", name="ระบุกฎหมายที่แก้ไข").click()

    expect(desk.locator("[data-second-people]")).to_contain_text("ยังไม่มีผู้ใดอนุมัติเรื่องนี้ได้")
    assert flaws(desk) == []
    third = product.holder("nesdc@TH").actor.id
    with product.engine.unit_of_work() as uow:
        for held in uow.session.scalars(
            select(PositionAppointment).where(PositionAppointment.person_id == third)
        ).all():
            end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)
        appoint(uow.session, third, ADMIN, start=uow.now, actor=SYSTEM, now=uow.now)
        name = names_of_people(uow.session, [third])[third]
    desk.reload()
    expect(desk.locator("[data-second-people]")).to_contain_text(f"ผู้มีสิทธิอนุมัติ: {name}")
    desk.get_by_label("กฎหมายที่แก้ไขซึ่งรองรับ").fill("พ.ร.ฎ. (ฉบับที่ 2) พ.ศ. 2570 มาตรา 3")
    desk.locator("[name='v:note']").fill("ตัดขั้นมติ")
    desk.locator("form[action$=propose] button[type=submit]").click()
    proposal = desk.url
    desk.context.clear_cookies()
    sign_in(desk, address, person=third)
    desk.goto(proposal)
    desk.get_by_label(f"ข้าพเจ้า {name}").check()
    desk.set_viewport_size({"width": 360, "height": 740})
    assert flaws(desk) == []
    desk.locator("form[action$=approve] button[type=submit]").click()

    expect(desk.get_by_text("ยืนยันว่ากฎหมายไม่ได้กำหนด")).to_be_visible()
    with product.engine.reading() as read:
        version = read.deployments.latest("plan").id
        assert b"working-days:7" in read.deployments.xml(version)
        assert read.deployments.process(version).elements["sign"].outgoing
    _a_task_of_nobody_is_given_to_a_position(product, address, desk)


def _a_task_of_nobody_is_given_to_a_position(product: Product, address: str, desk: Page) -> None:
    asking = process("ask", "ขอไปราชการ").start().user_task("check", name="ตรวจคำขอ", assignee="ghost", form="decide")
    product.engine.deploy(files_of(asking.end()))
    product.engine.start("ask", variables={"unit": "TH-52"})

    desk.goto(f"{address}/operations")
    assert_accessible(desk, "task-of-nobody")
    desk.get_by_role("link", name="กำหนดผู้รับผิดชอบ").click()
    desk.locator("#position").fill("ผู้ว่าราชการจังหวัดลำปาง")
    desk.get_by_role("option").first.click()
    desk.get_by_label("เหตุผล").fill("ผู้ที่ระบุไว้ย้ายแล้ว")
    assert_accessible(desk, "give-a-task")
    desk.get_by_role("button", name="กำหนดผู้รับผิดชอบ").click()

    expect(desk.get_by_text("ไม่มีสิ่งใดติดขัด").first).to_be_visible()
    assert [one.candidate_groups for one in product.engine.tasks(element_id="check")] == [("governor@TH-52",)]
