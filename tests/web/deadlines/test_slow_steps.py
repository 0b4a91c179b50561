"""The "Slow steps" pages: their figures, links, filters and visibility."""

from __future__ import annotations

import json
from contextlib import closing

import lxml.html
import pytest

from saanphaen.web.deadlines.analytics.labels import TABS
from saanphaen.workflows.deadlines.analytics import refresh
from saanphaen.workflows.organization.units import unit_names
from tests.support.deadlines.slow_steps import product_with_history
from tests.support.engine.bpmn import process
from tests.support.product import Product
from tests.support.web import Office


@pytest.fixture
def product(sqlite_url, tmp_path):
    with product_with_history(sqlite_url, tmp_path) as product:
        yield product


def browser_of(product, position="nesdc@TH"):
    return product.browser(product.holder(position).actor.id, position)


def page(browser, url):
    answer = browser.get(url)
    assert answer.status_code == 200, url
    return lxml.html.fromstring(answer.text).find(".//main")


def figures(found, step="work_plan"):
    return [" ".join(cell.text_content().split()) for cell in found.xpath("//tr[@data-step=$step]/td", step=step)]


def test_the_first_visit_names_the_slowest_step_and_counts_the_open_task(product):
    browser = browser_of(product)
    found = page(browser, "/analytics")

    assert "“วางแผนงาน” โดยทั่วไปใช้เวลา 7 วันทำการ" in found.find_class("page-intro")[0].text
    assert figures(found) == ["7", "≥ 8", "3"]
    assert [key.text for key in found.find_class("slow-legend")[0]] == ["0–1", "2–3", "4–5", "6+"]
    tokens = {token["element"]: token for token in json.loads(found.xpath("//@data-tokens")[0])}
    assert (tokens["work_plan"]["marker"], tokens["work_plan"]["badges"][0]["text"]) == ("slow-4", "7")
    assert figures(page(browser, "/analytics?tab=waiting&unit=TH-52")) == ["3", "3", "4", "4", "1"]
    assert "อย่างน้อย 8 วันทำการ (มีข้อมูลเพียง 1 รายการ)" in page(browser, "/analytics?unit=TH-51").text_content()


def test_each_count_leads_to_that_many_cases_under_the_same_filter(product):
    browser = browser_of(product)
    counts = {"heatmap": "//td[3]/a | //th/a", "paths": "//td[1]/a", "escalations": "//td[position() < 3]/a"}
    for query in ("region=NORTH&cycle=FY2571-NEW", "unit=TH-52&version=1"):
        for tab, selector in counts.items():
            links = page(browser, f"/analytics?tab={tab}&{query}").xpath(selector)
            assert links, tab
            for link in links:
                plans = page(browser, link.get("href")).xpath("//a[@data-row-link]/@href")
                assert len(plans) == int(link.text.split()[-1])
    assert "ลำปาง" in page(browser, plans[0]).find(".//h1").text_content()


def test_a_governor_sees_only_the_own_province_and_no_person(product):
    browser = browser_of(product, "governor@TH-52")
    planner = product.holder("province_strategy@TH-52")
    assert figures(page(browser, "/analytics")) == ["7", "7", "1"]
    assert figures(page(browser, "/analytics?unit=TH-50")) == []
    assert browser.get("/analytics/diagram.bpmn?process=planning-cycle").status_code == 404
    for url in (*(f"?tab={tab}" for tab in TABS), "/cases?step=work_plan", "/export?format=csv", "/export?format=xes"):
        with browser.get(f"/analytics{url}") as answer:
            assert "วางแผนงาน" in answer.text
            assert [word for word in ("TH-50", "TH-51", planner.name) if word in answer.text] == []
            assert "export" not in url or planner.actor.id not in answer.text


def test_a_collection_is_a_wait_and_its_late_agencies_are_named(product):
    browser, key = browser_of(product), "FY2571-NEW/TH-50"
    group = product.task(key, "return_data").candidate_groups[0]
    with product.engine.reading() as read:
        (agency,) = unit_names(read.session, [group.partition("@")[2]]).values()
    product.act(key, "close_collection", {"comment": "พ้นกำหนด"})

    found = page(browser, "/analytics?unit=TH-50")

    assert "ส่งข้อมูลให้จังหวัด" in found.find_class("page-intro")[0].text
    assert figures(found, "return_data")[0] == "≥ 6"
    url = "/analytics/cases?unit=TH-50&step=return_data&subset=timed_out"
    assert agency.name_th in page(browser, url).text_content()
    assert len(page(browser_of(product, group), url).xpath("//tbody//th/span")) == 1


def test_a_level_that_was_skipped_for_a_short_task_did_not_fire(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        form = {"id": "note", "type": "default", "components": [{"type": "textfield", "key": "note", "label": "Note"}]}
        flow = process("own").start().user_task("check", form="note", groups="nesdc@TH", due='="working-days:3"').end()
        product.engine.deploy({**flow.file(), "note.form": json.dumps(form).encode()})
        product.engine.start("own")
        product.engine.work()

        found = page(browser_of(product), "/analytics?process=own&tab=escalations")

        assert found.find_class("empty")
        assert "ยังไม่มีงานที่ดำเนินการแล้วเสร็จ" in found.find_class("page-intro")[0].text
        assert refresh(product.engine, batches=0)


def test_invalid_parameters_give_no_server_error(product):
    browser = browser_of(product, "system_admin@TH")
    for name in ("process", "version", "cycle", "region", "unit", "step", "level", "path", "page", "step=draft&subset"):
        for value in ("x", "%00", "-1", "9" * 18, "9" * 30):
            assert browser.get(f"/analytics/cases?{name}={value}").status_code < 500
    assert browser.get("/analytics/export?format=pdf").status_code == 404
    assert browser.get("/analytics?version=9").status_code == 404
    assert figures(page(browser, "/analytics?version=9&previous=consultation&tab=x"))


def test_a_new_installation_explains_when_figures_appear(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        browser = browser_of(product, "province_strategy@TH-52")
        assert page(browser, "/deadlines").xpath("//a[@href='/analytics']")
        assert "เมื่อเริ่มงานแรก" in page(browser, "/analytics").find_class("empty")[0].text_content()


def test_a_removed_step_keeps_its_paged_cases_and_its_name_stays_text(sqlite_url):
    name = '<b>"Check"</b>'
    with closing(Office(sqlite_url)) as office:
        office.hire("reader", "Reader", "system_admin@TH")
        for step, instances in (("old", 51), ("new", 0)):
            diagram = process("own").start().user_task(step, name=name, groups="nesdc@TH").end()
            office.engine.deploy({"own.bpmn": diagram.xml()})
            for number in range(instances):
                office.engine.start("own", {}, f"case {number}")
        browser = office.browser("reader")

        found = page(browser, "/analytics?process=own")
        assert name in found.text_content()
        assert "มีเฉพาะในรุ่นอื่น" in found.text_content()
        (drawing,) = page(browser, "/analytics?process=own&version=1").xpath("//@data-diagram")
        assert 'id="old"' in browser.get(drawing).text
        (url,) = found.xpath("//td[3]/a/@href")
        (following,) = page(browser, url).xpath("//a[@rel='next']/@href")
        assert [len(page(browser, one).xpath(".//tbody/tr")) for one in (url, following, f"{url}&page=9")] == [50, 1, 1]
