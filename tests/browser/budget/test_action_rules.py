"""Administrators change a decision table, and a planner adopts it, answers its questions and overrides a rule."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy, new_uid
from tests.support.budget.action_plans import ActionOffice
from tests.support.pages.browser import assert_accessible, flaws, served
from tests.support.pages.session_cookie import open_as

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def press(page, selector="main button.btn-primary:visible"):
    with page.expect_navigation():
        page.locator(selector).first.click()


def test_new_criteria_go_from_the_editor_to_an_override(desk, tmp_path):
    with closing(ActionOffice(f"sqlite:///{tmp_path}/office.db", tmp_path)) as office, served(office.app) as address:
        office.employ("second", "system_admin@TH")
        office.add_project()
        with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
            for name in ("ปรับปรุงถนนสายบ่อเกลือ", "ก่อสร้างฝายบ้านดอนมูล"):
                copy.add(Item(uid=new_uid(), body=Project(name=name)))
        plan = f"{address}/action-plans/{office.document_id}"
        open_as(desk, office, "admin", f"{plan}/criteria")
        press(desk, "main a[href^='/processes/']")
        press(desk, "form[action='/processes/drafts'] button")
        draft = desk.url.partition("/edit")[0]
        desk.goto(f"{draft}/decision?decision=saanphaen-eligibility")
        desk.fill("[name='cell:small_project:in_amount']", "5,000,000")
        desk.fill("[name='cell:small_project:out_blocks']", "ใช่")
        desk.fill("[name='try:handouts']", "ใช่")
        press(desk, "button[value=try]")
        expect(desk.locator(".is-matched")).to_have_count(1)
        assert_accessible(desk, "criteria-editor")
        desk.goto(draft)
        desk.fill("[name='v:note']", "หลักเกณฑ์ปี 2571")
        assert_accessible(desk, "criteria-draft")
        press(desk, "form[action$='/propose'] button.btn-primary")
        open_as(desk, office, "second", draft)
        press(desk, "form[action$='/approve'] button.btn-primary, button[formaction$='/approve']")

        open_as(desk, office, "planner", f"{plan}/criteria")
        press(desk, "a[href$='version=newer']")
        assert flaws(desk) == []
        press(desk)
        desk.goto(f"{plan}/checks?status=unanswered")
        desk.check("#all")
        desk.select_option("#works", "construction")
        assert flaws(desk) == []
        press(desk)
        desk.click("[data-results] summary")
        desk.fill("[name=reason]", "เป็นโครงการเร่งด่วนตามมติ ก.บ.จ.")
        assert flaws(desk) == []
        press(desk, "[data-results] button")
        expect(desk.locator("[data-override]")).to_contain_text("เร่งด่วน")
