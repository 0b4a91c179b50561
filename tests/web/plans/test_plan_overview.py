"""The plan page begins with facts, concerns and one action, and loads its details on demand."""

from __future__ import annotations

from lxml import html

from tests.support.plans.drafting import LAMPANG

PLANNER = "demo-th52-planner"


def plan_page(product, tab="", person=PLANNER):
    return html.fromstring(product.browser(person).get(f"/plans/{LAMPANG}?tab={tab}").text)


def test_a_detail_is_loaded_only_when_the_url_names_it(drafting):
    tabs = ["documents", "tasks", "history", "observations", "consultations", "data", "diagram", "dates"]

    for asked, shown in {"": [], "unknown": [], "all": tabs, **{tab: [tab] for tab in tabs}}.items():
        assert plan_page(drafting, asked).xpath("//*[@class='plan-part']/h2/@id") == [f"part-{tab}" for tab in shown]


def test_the_only_button_leads_to_the_readers_most_urgent_task(drafting):
    buttons = "//main//a[contains(@class, 'btn')]/@href"
    urgent, _later = sorted(drafting.engine.tasks(business_key=LAMPANG), key=lambda task: task.due_at)
    holder = drafting.holder("province_strategy@TH-52")
    drafting.engine.claim(urgent.id, holder.actor)

    governors = plan_page(drafting, person="demo-th52-governor")

    assert plan_page(drafting).xpath(buttons) == [f"/tasks/{urgent.id}"]
    assert governors.xpath(buttons) == []
    assert holder.name in governors.xpath("string(//*[@data-facts]/li[@data-holder])")


def test_a_second_task_is_a_fact_until_it_is_overdue(drafting):
    name = drafting.task(LAMPANG, "draft").name

    def mentions():
        page = plan_page(drafting)
        return [name in page.xpath(f"string(//*[@data-{slot}])") for slot in ("facts", "concerns")]

    assert mentions() == [True, False]
    drafting.clock.advance(days=200)
    assert mentions() == [False, True]
