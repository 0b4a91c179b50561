"""A form that was opened earlier never overwrites a colleague's entry silently."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, correct_visit, record_visit
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.monitoring.visits.states import UsageVerdict
from saanphaen.workflows.budget.monitoring.year_end.commands import extend_carry_over, release_leftover
from tests.support.budget.ledger import MILLION
from tests.support.budget.year_end import YearEndOffice
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.pages.flashed import refusal_keeps

PAVING, LEFTOVER = 1, "v:released_1"


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(YearEndOffice(sqlite_url, tmp_path)) as opened:
        opened.spend()
        yield opened


def form_of(page):
    return dict(html.fromstring(page.text).xpath("//form[.//*[@name='version:*']]")[0].form_values())


def test_an_older_form_shows_both_totals_before_it_changes_a_release(office):
    agency, url = office.browser("agency"), f"/budget/{office.year_id}/projects/1/leftover"
    form = form_of(agency.get(url)) | {LEFTOVER: "150,000", "v:reason": "ค่าวัสดุเหลือจ่าย"}
    office.run(release_leftover, {PAVING: MILLION // 2}, "ประหยัด")
    incomplete = agency.post(url, form | {"v:reason": ""})
    refused = agency.post(url, form_of(incomplete) | {"v:reason": form["v:reason"]})
    assert (refused.status_code, office.money("released")) == (409, {"paving": MILLION // 2})
    assert "“500,000”" in refused.text
    again = form_of(refused)
    assert (again[LEFTOVER], again["v:reason"].strip()) == ("150,000", form["v:reason"])
    assert agency.post(url, again).status_code == 303
    assert office.money("released") == {"paving": MILLION * 15 // 100}


def test_a_total_that_was_not_edited_keeps_the_colleagues_release(office):
    agency, url = office.browser("agency"), f"/budget/{office.year_id}/projects/1/leftover"
    office.run(release_leftover, {PAVING: MILLION // 2}, "ประหยัด")
    form = form_of(agency.get(url)) | {"v:reason": "ตรวจสอบแล้ว"}
    office.run(release_leftover, {PAVING: MILLION}, "ประหยัดเพิ่ม")
    assert refusal_keeps(agency.post(url, form), "ตรวจสอบแล้ว"), "no movement would store the reason"
    assert office.money("released") == {"paving": MILLION}
    unversioned = {name: value for name, value in form.items() if not name.startswith("version:")}
    assert agency.post(url, unversioned).status_code == 409
    assert office.money("released") == {"paving": MILLION}


def test_an_older_correction_of_a_visit_keeps_a_colleagues_changes(office):
    day = dt.date(2026, 9, 1)
    office.run(record_visit, 1, NewVisit(day, "คณะที่ 1", "ถนนเสร็จครึ่งหนึ่ง"))
    planner = office.browser("planner")
    url = f"/budget/{office.year_id}/visits/1"
    page, action = planner.get(f"{url}?edit=1"), f"{url}/correct"
    office.run(correct_visit, 1, NewVisit(day, "คณะที่ 2", "ถนนเสร็จแล้ว"))
    refused = planner.post(action, form_of(page) | {"v:finding": "ถนนชำรุด"})
    assert (refused.status_code, "“ถนนเสร็จแล้ว”" in refused.text) == (409, True)
    assert office.rows(Visit)[0].finding == "ถนนเสร็จแล้ว"
    assert planner.post(action, form_of(refused)).status_code == 303
    assert [(one.visitors, one.finding) for one in office.rows(Visit)] == [("คณะที่ 2", "ถนนชำรุด")]


def test_an_older_correction_without_the_verdict_keeps_a_colleagues_verdict(office):
    office.run(record_visit, 1, NewVisit(dt.date(2026, 9, 1), "คณะที่ 1", "ถนนเสร็จแล้ว"))
    form = OpenForm(office.browser("planner"), f"/budget/{office.year_id}/visits/1?edit=1", "v:finding")
    assert "v:verdict" not in form.values
    with office.engine.unit_of_work() as uow:
        visit = uow.session.get(Visit, 1)
        visit.verdict, visit.check_years = next(iter(UsageVerdict)), 1
    assert form.send({"v:finding": "ถนนชำรุด"}).status_code == 303
    assert [(visit.finding, visit.verdict) for visit in office.rows(Visit)] == [("ถนนชำรุด", next(iter(UsageVerdict)))]


def test_an_older_project_form_keeps_a_colleagues_code(office):
    url = f"/budget/{office.year_id}/projects/1?edit=1"
    assert_keeps_a_colleagues_value(office.browser("planner"), url, "v:gfmis", "0070", "0071")


def test_a_typed_issue_does_not_replace_a_colleagues_unseen(office):
    planner, url = office.browser("planner"), f"/budget/{office.year_id}/projects/1?edit=1"
    first, second = (OpenForm(planner, url, "v:new_issue") for _copy in range(2))
    assert first.send({"v:new_issue": "ประเด็นของเพื่อน"}).status_code == 303
    refused = second.send({"v:new_issue": "ประเด็นของฉัน"})
    assert (refused.status_code, "ประเด็นของเพื่อน" in refused.text) == (409, True)
    assert OpenForm(planner, refused, "v:new_issue").send().status_code == 303
    assert OpenForm(planner, url, "v:issue")["v:issue"] == "ประเด็นของฉัน"


def test_an_older_year_end_list_is_not_recorded(office):
    planner = office.browser("planner")
    older = OpenForm(planner, f"/budget/{office.year_id}/year-end", "seen")
    office.run(release_leftover, {PAVING: MILLION // 2}, "ประหยัด")
    refused = older.send({"returned-1": "1,000", "reason-1": "ส่งคืนตามหนังสือ"})
    assert (refused.status_code, office.money("returned")) == (422, {})
    again = OpenForm(planner, refused, "seen")
    assert (again["seen"] != older["seen"], again["reason-1"]) == (True, "ส่งคืนตามหนังสือ")


def test_an_older_extension_form_shows_a_colleagues_last_day(office):
    office.go_to("2027-01-05")
    planner = office.browser("planner")
    older = OpenForm(planner, f"/budget/{office.year_id}/year-end/extension", "v:reason")
    office.run(extend_carry_over, dt.date(2027, 6, 30), "กค 0402/1")
    refused = older.send({"v:reason": "กค 0402/2"})
    assert (refused.status_code, "“30 มิถุนายน 2570”" in refused.text) == (409, True)
    assert OpenForm(planner, refused, "v:reason").send().status_code == 303


def test_a_release_above_the_free_money_is_refused_at_its_field(office):
    agency, url = office.browser("agency"), f"/budget/{office.year_id}/projects/1/leftover"
    refused = agency.post(url, form_of(agency.get(url)) | {LEFTOVER: "9,000,000", "v:reason": "ประหยัด"})
    assert html.fromstring(refused.text).xpath("//input[@aria-invalid]/@name") == [LEFTOVER]
