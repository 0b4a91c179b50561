"""The plan page shows the plan, and one next step from its main line."""

from __future__ import annotations

import re
from dataclasses import replace
from decimal import Decimal

import pytest
from lxml import html
from werkzeug.datastructures import MultiDict

from saanphaen.workflows.deadlines.impact.diagrams import shipped_process
from saanphaen.workflows.install import search_indexer
from saanphaen.workflows.plans.content.baselines.trends import build_trend_charts
from saanphaen.workflows.plans.content.objects.values import YearValue
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import PlanStep
from saanphaen.workflows.plans.tracking.main_line import side_elements
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.live_blocks import cited_indicator
from tests.support.plans.plan_pages import upload
from tests.support.plans.task_steps import plan_meeting
from tests.support.plans.working_copy import write_plan

PLANNER = "demo-th52-planner"


def plan_page(product, tab="", person=PLANNER):
    return html.fromstring(product.browser(person).get(f"/plans/{LAMPANG}?tab={tab}").text)


def test_a_detail_is_loaded_only_when_the_url_names_it(drafting):
    tabs = ["documents", "history", "consultations", "remarks", "data", "diagram", "dates"]

    for asked, shown in {"": [], "unknown": [], "all": tabs, **{tab: [tab] for tab in tabs}}.items():
        assert plan_page(drafting, asked).xpath("//*[@class='plan-part']/h2/@id") == [f"part-{tab}" for tab in shown]


def test_the_only_button_leads_to_the_task_of_the_main_line(drafting):
    buttons = "//*[@data-next-step]//a[contains(@class, 'btn')]/@href"
    _side, draft = sorted(drafting.engine.tasks(business_key=LAMPANG), key=lambda task: task.due_at)
    holder = drafting.holder("province_strategy@TH-52")
    drafting.engine.claim(draft.id, holder.actor)

    governors = plan_page(drafting, person="demo-th52-governor")

    assert plan_page(drafting).xpath(buttons) == [f"/tasks/{draft.id}"]
    assert governors.xpath(buttons) == []
    assert holder.name in governors.xpath("string(//*[@data-facts]/li[@data-holder])")


def texts(page, path):
    return [" ".join(" ".join(element.itertext()).split()) for element in page.xpath(path)]


def test_the_overview_shows_the_plan_only_to_those_who_may_read_its_edition(drafting):
    write_plan(drafting)

    page = plan_page(drafting)

    assert texts(page, "//*[@data-vision]")[0].endswith("เมืองเซรามิกน่าอยู่")
    assert texts(page, "//*[@data-issue-money]/tbody//th")[:2] == ["1. น้ำ", "2. ป่า"]
    assert texts(page, "//*[@data-issue-money]//td[1]") == ["3.00", "0.00", "4.00", "8.00", "15.00"]
    assert texts(page, "//*[@data-issue-money]//td[2]") == ["2", "0", "1", "1", "4"]
    assert page.xpath("//*[@data-main-indicators]//svg/@aria-label") == ["ฝาย (2568: 40; 2575: 90)"]
    figures = [cell.split() for cell in texts(page, "//*[@data-main-indicators]//td")]
    assert [(words[0], words[-1]) for words in figures] == [("40", "2568"), ("90", "2575")]
    for tab in ("", "chapters", "projects", "documents"):
        reviewers = plan_page(drafting, tab, "demo-th-nesdc")
        assert reviewers.xpath("//*[@id='page-tabs']")
        assert not reviewers.xpath("//*[@data-vision or @data-issue-money or @data-plan-book or @data-book] | //code")


def test_each_tab_leads_to_a_page_with_the_same_tabs(drafting):
    write_plan(drafting)
    tabs = plan_page(drafting).xpath("//*[@id='page-tabs']/a/@href")

    assert len(tabs) == 4
    assert plan_page(drafting).xpath("//*[@data-more-actions]//a[contains(@href, 'tab=consultations')]")
    for url in tabs:
        page = html.fromstring(drafting.browser(PLANNER).get(url, follow_redirects=True).text)
        assert page.xpath("//*[@id='page-tabs']/a/@href") == tabs
        assert page.xpath("//*[@id='page-tabs']/a[@aria-current]/@href") == [url]
        assert not page.xpath("//*[@class='hash'][not(ancestor::details[not(@open)])]")


def test_the_evidence_of_a_drafted_plan_opens_among_its_documents(drafting):
    plan = f"/plans/{LAMPANG}"

    assert drafting.browser(PLANNER).get(f"{plan}?tab=proof").location == f"{plan}?tab=documents&open=proof#proof"


def test_an_overdue_side_task_takes_no_headline_on_the_page_or_in_the_list(drafting):
    draft, side = (drafting.task(LAMPANG, element).name for element in ("draft", "cluster_input"))
    drafting.clock.advance(days=30)

    page = plan_page(drafting)
    (row,) = texts(
        html.fromstring(drafting.browser(PLANNER).get("/plans").text), f"//tr[th/a/@href='/plans/{LAMPANG}']"
    )

    (headline,) = texts(page, "//*[@class='next-step-head']")
    assert draft in headline
    assert draft in row
    assert re.search(r"มาแล้ว \d+ วันทำการ", headline)[0] in row
    assert texts(page, "//*[@data-side-tasks]//*[@data-overdue]/a") == [side]


def test_an_announced_plan_is_finished_although_a_side_task_is_open(drafting):
    with drafting.engine.unit_of_work() as uow:
        document = get_document(uow.session, LAMPANG)
        document.state, document.announced_on = "announced", drafting.day()
        uow.session.query(PlanStep).filter_by(element_id="draft").update({"state": "done", "done_at": uow.now})

    page = plan_page(drafting)

    assert "รอ" not in texts(page, "//*[@class='answer is-done']")[0]
    assert not page.xpath("//*[@data-main-action or @aria-current='step']")
    assert len(page.xpath("//*[@data-side-tasks]//li")) == 1


@pytest.mark.parametrize("is_recorded", [True, False])
def test_the_list_dates_an_announcement_only_if_its_day_is_recorded(drafting, is_recorded):
    with drafting.engine.unit_of_work() as uow:
        document = get_document(uow.session, LAMPANG)
        document.state = "announced"
        document.announced_on = drafting.day() if is_recorded else None
        uow.session.query(PlanStep).filter_by(element_id="draft").update({"state": "done", "done_at": uow.now})
    browser = drafting.browser(PLANNER)
    browser.post("/preferences/language", {"language": "en"})

    (row,) = texts(html.fromstring(browser.get("/plans").text), f"//tr[th/a/@href='/plans/{LAMPANG}']")

    assert ("Announced on" in row) is is_recorded


def test_the_day_of_the_meeting_is_the_headline(drafting):
    upload(drafting.browser(PLANNER))
    drafting.act(LAMPANG, "draft", {"edition": 1})
    plan_meeting(drafting, LAMPANG, 8)
    drafting.act(LAMPANG, "sign_invitation", {}, "sign")
    assert not plan_page(drafting).xpath("//*[@data-meeting-today]")
    drafting.clock.advance(days=8)

    page = plan_page(drafting)

    assert "วันนี้มีการประชุม" in texts(page, "//*[@data-next-step]//h2")[0]
    assert texts(page, "//*[@data-plan-standing]") == ["อยู่ระหว่างรับฟังความคิดเห็น"]
    assert page.xpath("//*[@data-main-action]/@href") == [f"/tasks/{drafting.task(LAMPANG, 'hold_meeting').id}"]


def test_finishing_a_task_does_not_open_a_side_task(drafting):
    actor = drafting.holder("province_strategy@TH-52").actor
    drafting.engine.claim(drafting.task(LAMPANG, "cluster_input").id, actor)
    planner = drafting.browser(PLANNER)
    upload(planner)
    drafting.act(LAMPANG, "draft", {"edition": 1})
    plan_meeting(drafting, LAMPANG, 8)
    drafting.act(LAMPANG, "sign_invitation", {"comment": "ตรวจอีกครั้ง"}, "return")
    url = f"/tasks/{drafting.task(LAMPANG, 'plan_meeting').id}"
    (form,) = html.fromstring(planner.get(url).text).xpath("//form[@data-long-form]")
    answers = MultiDict((name, value) for name, value in form.form_values() if name != "check_answers")

    response = planner.post(form.action, answers.to_dict(flat=False))

    assert response.location == "/tasks", texts(html.fromstring(response.text), "//*[@data-error-summary]")


def test_the_diagram_decides_which_tasks_are_side_tasks():
    def side_tasks(process):
        return {element for element in side_elements(process) if process.elements[element].user_task}

    province = shipped_process("provincial-plan")
    (flow,) = province.elements["record_cluster_letter"].outgoing
    joined = replace(province, flows={**province.flows, flow: replace(province.flows[flow], target="draft")})

    assert side_tasks(province) == {"cluster_input", "record_cluster_letter"}
    assert side_tasks(joined) == {"cluster_input"}
    assert side_tasks(shipped_process("cluster-plan")) == {"record_member_input", "settle_addendum"}
    assert side_tasks(shipped_process("consultation")) == {"give_opinion"}
    assert side_tasks(shipped_process("action-plan")) == set()


def test_the_meetings_page_asks_for_the_invitations_number(drafting):
    planner = drafting.browser(PLANNER)
    upload(planner)
    drafting.act(LAMPANG, "draft", {"edition": 1})
    plan_meeting(drafting, LAMPANG, 8)
    drafting.act(LAMPANG, "sign_invitation", {}, "sign")
    drafting.clock.advance(days=8)
    planner = drafting.browser(PLANNER)
    (url,) = plan_page(drafting).xpath("//*[@data-meeting-today]/@href")
    page = html.fromstring(planner.get(url).text)
    assert "ยังไม่มีเลขที่หนังสือ" in page.xpath("string(//a[contains(@href, 'letters.pdf')])")
    (form,) = page.xpath("//*[@data-letter-number]//form")

    assert planner.post(form.action, {**form.fields, "number": "ลป 0017.2/812"}).location == url

    assert "ยังไม่มีเลขที่หนังสือ" not in planner.get(url).text


def test_the_search_shows_an_issue_with_the_number_that_the_plan_gives_it(drafting):
    write_plan(drafting)
    search_indexer(drafting.engine).run_due()

    page = html.fromstring(drafting.browser(PLANNER).get("/search?q=น้ำ&group=plans").text)

    assert texts(page, "//*[@class='search-title']") == ["1. น้ำ"]


def test_a_trend_has_earlier_years_only_for_readers_of_the_catalogue(drafting):
    indicator = cited_indicator(drafting.engine, {"2019": 1, "2023": 2, "2024": 3, "2025": 4}, "2024")
    indicator = replace(indicator, values=(YearValue(year=2032, target=Decimal(9)),))
    month = replace(indicator.citation, period="2024-11", period_kind="month")
    monthly = replace(indicator, baseline=replace(indicator.baseline, citation=month))

    with drafting.engine.reading() as read:
        for catalogue, values in (("TH-52", [2, 3, 9]), ("TH-50", [3, 9])):
            trend, of_month = build_trend_charts(read.session, [indicator, monthly], [catalogue])
            assert [point.value for point in (*trend.points, *trend.targets)] == values
            assert of_month is None
