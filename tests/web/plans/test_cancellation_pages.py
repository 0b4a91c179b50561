"""A planner cancels a plan that was opened by mistake, and starts its year again."""

from __future__ import annotations

from contextlib import closing

from lxml import html

from tests.support.budget.action_plans import ActionOffice
from tests.support.plans.paper_records import LoneOffice
from tests.support.plans.reviewing_bodies import fields_of

NEW = "/action-plans/new"
REASON = "เปิดผิดปี"


def link(page, condition):
    (url,) = html.fromstring(page.text).xpath(f"//a[{condition}]/@href")
    return url


def test_an_action_plan_for_the_wrong_year_is_cancelled_and_started_later(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as office:
        office.play_to("committee_resolution")
        planner = office.browser("planner")
        plan = f"/plans/{office.key}"
        cancel = link(planner.get(plan), "contains(@href, '/withdraw/plan/')")
        assert "data-consequences" in planner.get(cancel).text
        for person in ("governor", "admin"):
            assert office.browser(person).post(cancel, {"reason": REASON}).status_code == 403
        assert planner.post(cancel, {"reason": " "}).status_code == 422
        assert planner.post(cancel, {"reason": REASON}).location == plan

        assert not office.engine.tasks()
        for url in (f"{plan}?tab=all", f"/cycles/{office.cycle}"):
            assert REASON in planner.get(url).text
        form = fields_of(planner.get(link(planner.get(plan), "@data-start-again")), NEW)
        assert planner.post(NEW, form | {"v:envelope_TH55": "250,000,000"}).location == plan
        assert office.open() == ["call"]
        assert "กรอบวงเงินชั่วคราว 250,000,000 บาท" in planner.get(plan).text
        history = planner.get(f"{plan}?tab=history").text
        assert (REASON in history, "เริ่มจัดทำแผนใหม่" in history) == (True, True)
        office.play_to("record_letter")
        assert "data-refusal" in planner.get(cancel).text
        board = planner.get(f"/cycles/{office.cycle}").text
        assert ("/withdraw/cycle/" in board, "menu-refusal" in board) == (False, True)


def test_a_cancelled_five_year_plan_leaves_the_public_site_and_frees_its_year(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        planner = office.browser("planner")
        plan = f"/plans/{office.key}"
        public = link(planner.get(plan), "@data-public-page")
        assert planner.get(public).status_code == 200
        cancel = link(planner.get(f"/cycles/{office.cycle}"), "contains(@href, '/withdraw/cycle/')")
        assert planner.post(cancel, {"reason": REASON}).status_code == 303

        assert planner.get(public).status_code == 404
        for url in ("/plans", f"{plan}?tab=all", f"/cycles/{office.cycle}/steps"):
            assert planner.get(url).status_code == 200, url
        opening = planner.get(link(planner.get(plan), "@data-start-again"))
        form = dict(html.fromstring(opening.text).xpath("//main//form")[0].form_values())
        assert planner.post("/cycles/new", form | {"act": "open"}).status_code == 303
        assert [task.element_id for task in office.engine.tasks(business_key=office.cycle)] == ["adopt_criteria"]
        assert planner.get(f"{plan}?tab=all").status_code == 200
