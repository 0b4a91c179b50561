"""A form that was opened earlier never overwrites a colleague's entry silently."""

from contextlib import closing

import pytest
from lxml import html

from tests.support.budget.ledger import MILLION
from tests.support.budget.year_end import YearEndOffice
from workflows.budget.monitoring.year_end.commands import release

PAVING, LEFTOVER = 1, "v:released_1"


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(YearEndOffice(sqlite_url, tmp_path)) as opened:
        opened.spend()
        yield opened


def form_of(page):
    return dict(html.fromstring(page.text).xpath("//form[@id='command-form']")[0].form_values())


def test_an_older_form_shows_both_totals_before_it_changes_a_release(office):
    agency, url = office.browser("agency"), f"/budget/{office.year_id}/projects/1/leftover"
    form = form_of(agency.get(url)) | {LEFTOVER: "150,000", "v:reason": "ค่าวัสดุเหลือจ่าย"}
    office.run(release, {PAVING: MILLION // 2}, "ประหยัด")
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
    office.run(release, {PAVING: MILLION // 2}, "ประหยัด")
    form = form_of(agency.get(url)) | {"v:reason": "ตรวจสอบแล้ว"}
    office.run(release, {PAVING: MILLION}, "ประหยัดเพิ่ม")
    assert agency.post(url, form).status_code == 303
    assert office.money("released") == {"paving": MILLION}
    del form["shown"]
    assert agency.post(url, form).status_code == 303
    assert office.money("released") == {"paving": MILLION // 2}
