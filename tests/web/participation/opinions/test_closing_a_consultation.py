"""From the meeting's form to the published answers, as the drafters and an invited office see it."""

from __future__ import annotations

from contextlib import closing

from lxml import html

from tests.support.organization.demo_people import browser_in_position
from tests.support.pages.page_text import texts_in
from tests.support.participation.answers import answer_all, consultation_without_answering
from tests.support.plans.task_steps import PLANNER, begin, filled, to_the_draft, to_the_minutes
from tests.support.processes.diagram_edits import deploy_without_contracts
from tests.support.product import Product


def test_the_pages_say_what_a_round_waits_for(sqlite_url: str, tmp_path) -> None:
    def date(name: str, ahead: int) -> dict[str, str]:
        on = product.day(ahead)
        return {f"v:{name}:day": str(on.day), f"v:{name}:month": str(on.month), f"v:{name}:year": str(on.year + 543)}

    with closing(Product(sqlite_url, tmp_path, least_window_days=15)) as product:
        key = to_the_draft(product)
        product.act(key, "draft", {"edition": 1})
        planner, task = begin(product, key, "plan_meeting", PLANNER)
        page = planner.get(f"/tasks/{task}").text
        sent = filled(page) | {
            "v:invitations:row": html.fromstring(page).xpath("//*[@name='v:invitations:row']/@value")
        }
        sent |= {"v:place": "หอประชุม", "v:channel": "onsite"}
        sent |= date("meeting_date", 10)
        for more in ({}, date("last_day", 14)):
            asked = planner.post(f"/tasks/{task}/complete", sent | more).text
            assert sum("น้อยกว่า 15 วัน" in one for one in texts_in(asked, "//*[@class='field-question']")) == 1
        sure = {"sure": html.fromstring(asked).xpath("//input[@name='sure']/@value")[0]}
        taken = planner.post(f"/tasks/{task}/complete", sent | more | sure)
        assert taken.status_code == 303, texts_in(taken.text, "//*[@data-error-summary]")
        product.act(key, "sign_invitation", {}, "sign")
        (office,) = product.act(key, "give_opinion", {"opinions": [{"text": "ขอฝาย"}]}).candidate_groups
        product.act(key, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})

        page = planner.get(f"/plans/{key}").text
        assert "ครบกำหนดรับความเห็นจากประชาชน" in texts_in(page, "//*[@data-side-tasks]")[0]
        assert "รอคำตอบ 1 ข้อ" in texts_in(page, "//p[contains(@class, 'answer')]")[0]
        assert html.fromstring(page).xpath("//li[@aria-current='step']/@id") == ["stage-consultation"]

        product.clock.advance(days=15)
        product.engine.run_due()
        planner, task = begin(product, key, "answer", PLANNER)
        refused = planner.post(f"/tasks/{task}/complete", {})
        assert (refused.status_code, "หรือเหตุผล 1 ข้อ และรอตรวจ 0 ข้อ" in refused.text) == (422, True)
        assert f"/plans/{key}/opinions/1" in refused.text
        answer_all(product.engine, key, ("declined", "งบไม่พอ"))
        assert planner.post(f"/tasks/{task}/complete", {}).status_code == 303

        planner, task = begin(product, key, "publish_answers", PLANNER)
        assert "ตอบความเห็นของท่าน" not in browser_in_position(product, office).get("/notifications").text
        assert planner.post(f"/tasks/{task}/complete", {"v:outcome": "publish"}).status_code == 303
        assert "ตอบความเห็นของท่าน" in browser_in_position(product, office).get("/notifications").text


def test_a_committee_is_told_which_round_holds_its_plan_up(sqlite_url: str, tmp_path) -> None:
    with closing(Product(sqlite_url, tmp_path)) as product:
        deploy_without_contracts(product.engine, consultation_without_answering())
        key = to_the_minutes(product)
        product.act(key, "hold_meeting", {"held_on": product.day(), "opinions": [{"sector": "civil", "text": "ขอฝาย"}]})
        (seat,) = product.task(key, "committee_resolution").candidate_groups
        secretary, task = begin(product, key, "committee_resolution", seat)

        page = html.fromstring(secretary.get(f"/tasks/{task}").text)

        assert page.xpath("//*[@data-register-step]/a/@href | //*[@data-open-register]/@href") == [
            f"/plans/{key}/opinions/1"
        ]
