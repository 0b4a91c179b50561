"""Monthly statistics give yearly baselines."""

from decimal import Decimal

import pytest

from saanphaen.workflows.plans.content.checks import finding_responses
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_findings
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue
from tests.support.data.catalogue import months
from tests.support.organization.demo_people import browser_of
from tests.support.pages.edit_forms import OpenForm, send_edit_form
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import send, taken
from tests.support.plans.working_copy import FINDINGS
from tests.support.plans.writing import DESK, WRITERS, add_content_object, content_of
from tests.support.plans.writing_pages import LINK, OFFERED, PICK, TARGETS, record

REVENUE = {"name": "รายได้จากผู้เยี่ยมเยือน", "unit": "ล้านบาท"}
GROWTH = "อัตราการขยายตัวของรายได้จากการท่องเที่ยว เพิ่มขึ้นไม่น้อยกว่าร้อยละ 6 (ปี 2568) และร้อยละ 7 (ปี 2569)"


@pytest.fixture
def planner(drafting):
    return browser_of(drafting, WRITERS)


@pytest.fixture
def series(drafting):
    record(drafting, months(2025, 7000))
    return record(drafting, months(2023, 200) | months(2024, 200) | months(2025, 300) | {"2026-01": 358}, **REVENUE)


def indicator(product, name):
    return add_content_object(
        product, Indicator(name=name, values=TARGETS), add_content_object(product, Issue(name="ท่องเที่ยว"))
    )


def accept(product, planner, uid, page=""):
    page = page or f"{DESK}/{uid}"
    (value,) = fetch_texts(planner, page, OFFERED)
    form = OpenForm(planner, page, "value")
    assert [form.send({"value": value}).status_code for _click in range(2)] == [303, 303]
    return content_of(product).items[uid].body


@pytest.mark.usefixtures("series")
def test_the_last_complete_fiscal_year_is_offered_listed_and_revised(drafting, planner):
    uid = indicator(drafting, "รายได้จากการท่องเที่ยว")
    assert accept(drafting, planner, uid).baseline.value == 3300
    cells = fetch_texts(planner, f"{DESK}?list=indicator", "//*[@data-indicators]//td[@data-head]")
    assert cells[:3] == ["3,300 ปีงบประมาณ พ.ศ. 2568", "9,876", "–"]
    (source,) = fetch_texts(planner, f"{DESK}/{uid}", LINK)
    assert fetch_texts(planner, source, "//*[@data-year='2025']//strong | //*[@data-recalculated]") == ["3,300 ล้านบาท"]
    assert fetch_texts(planner, source, "//*[@data-incomplete]/../@data-year") == ["2026", "2023"]

    record(drafting, {"2024-10": 250}, **REVENUE)

    assert fetch_texts(planner, source, "//*[@data-recalculated]")
    assert accept(drafting, planner, uid, f"{FINDINGS}?kind=baseline_revised").baseline.value == 3350


@pytest.mark.usefixtures("series")
def test_growth_of_tourism_revenue_finds_visitor_revenue(drafting, planner):
    body = accept(drafting, planner, indicator(drafting, GROWTH))
    assert (body.baseline.value, body.unit) == (Decimal("37.5"), "ร้อยละ")


def test_a_month_raises_a_finding_that_the_yearly_sum_fixes(drafting, planner, series):
    uid = indicator(drafting, "รายได้")
    page = f"{PICK}?uid={uid}&measure={series.measure_id}&calculation=published"
    assert fetch_texts(planner, page, "//*[@data-part-year]")
    send_edit_form(planner, page, {"value": fetch_texts(planner, page, OFFERED)[0]})

    assert accept(drafting, planner, uid, f"{FINDINGS}?kind=baseline_part_year").baseline.value == 3300


def test_an_incomplete_year_and_another_provinces_population_are_refused(drafting, planner, series):
    uid = indicator(drafting, "รายได้")
    foreign = record(drafting, {"2025": 9}, catalogue="TH-50", name="ประชากร")
    keys = {"2026:1:year.sum.value.0": 409, f"2025:1:year.sum.per_head.{foreign.id}": 404, "2025:1:x": 404}
    for key, status in keys.items():
        assert send_edit_form(planner, f"{PICK}?uid={uid}", {"value": f"{series.id}:{key}"}).status_code == status


def test_the_governor_is_told_of_a_month_that_the_planner_kept(drafting, planner, series):
    uid = indicator(drafting, "รายได้")
    send_edit_form(planner, f"{PICK}?uid={uid}", {"value": f"{series.id}:2026-01:1"})
    content = content_of(drafting)
    with drafting.engine.unit_of_work() as uow:
        for finding in baseline_findings(uow.session, content):
            finding_responses.answer_finding(uow, LAMPANG, finding.key, reason="ข้อมูลล่าสุด")
    send(planner, address=f"/plans/{LAMPANG}")
    drafting.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "หอประชุม", "channel": "onsite", "edition": 1}
    drafting.act(LAMPANG, "plan_meeting", meeting | {"invitations": [{"sector": "local", "name": "เทศบาล"}]})

    governor = taken(drafting, LAMPANG, "sign_invitation")[0]

    (concern,) = fetch_texts(governor, f"/tasks/{drafting.task(LAMPANG, 'sign_invitation').id}", "//*[@data-part-year]")
    assert "“รายได้” (มกราคม 2569)" in concern


def test_a_yearly_sum_keeps_the_name_of_its_measure(drafting, planner, series):
    uid = indicator(drafting, "")
    page = f"{PICK}?uid={uid}&measure={series.measure_id}"
    send_edit_form(planner, page, {"value": fetch_texts(planner, page, OFFERED)[0]})
    body = content_of(drafting).items[uid].body
    assert (body.name, body.baseline.value) == (REVENUE["name"], 3300)
