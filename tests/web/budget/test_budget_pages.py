"""The ledger's pages, as a lone province uses them."""

import csv
from contextlib import closing

import pytest
from lxml import html

from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_pages import ENTRY, named, planner_with_year, send, total
from tests.support.budget.ledger import MILLION, PROJECTS
from tests.support.pages.edit_forms import OpenForm


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def test_the_entry_leads_each_reader_to_what_they_may_see(office):
    agency = office.browser("agency")
    assert "ยังไม่มีข้อมูลปีงบประมาณ" in agency.get("/budget").text
    planner = planner_with_year(office)
    assert (planner.get("/budget").location, agency.get("/budget").location) == ("/budget/1", "/budget/1/projects")
    assert "12,000,000" in planner.get("/budget?year=2570").text
    assert "12,000,000" not in agency.get("/budget?year=2570").text
    for path in ("projects", "projects.csv", "projects/1"):
        page = agency.get(f"/budget/1/{path}").text
        assert PROJECTS["road"][0] in page
        assert PROJECTS["water"][0] not in page
    assert {agency.get(f"/budget/1{path}").status_code for path in ("", "/projects/2", "/statements/1")} == {404}


def test_letters_add_up_and_can_be_corrected_or_withdrawn(office):
    planner = planner_with_year(office)
    assert send(planner, "1,000.29", "๕๐๐", reference="1").status_code == 303
    assert send(planner, "1,000.29", reference="1").status_code == 422
    assert send(planner, "", ("-100", "follows"), reference="2", day=2).status_code == 303
    assert total(office).allotted == 1400_29
    assert send(planner, "900", url=f"{ENTRY}?letter=2").status_code == 303
    assert send(planner, "800", url=f"{ENTRY}?letter=2", reference="9").status_code == 409
    last = send(planner, reference="3", in_full="1").location
    assert total(office).allotted == 12 * MILLION
    planner.post(f"/withdraw/statement/{last.rpartition('/')[2]}", {"reason": "ผิดปี"})
    assert total(office).allotted == 1300_00
    assert "ผิดปี" in planner.get(last).text
    send(planner, "13,000,000", reference="4")
    assert "data-excess" in planner.get("/budget/1").text


@pytest.mark.both_databases
def test_bad_amounts_are_marked_and_kept(office):
    planner = planner_with_year(office, act=False)
    answer = send(planner, "12x", "-5", "1.234", "7", reference="1", stated_total="มาก")
    assert html.fromstring(answer.text).xpath("//input[@aria-invalid]/@value") == ["มาก", "12x", "-5", "1.234"]
    assert "รวมได้ 7 บาท" in send(planner, "7", reference="1", stated_total="8").text
    assert total(office).allotted is None
    send(planner, "7.05", reference="1")
    rows = list(csv.DictReader(planner.get("/budget/1/projects.csv").text.splitlines()))
    assert rows[0]["จัดสรรแล้ว (บาท)"] == "7.05"


def test_a_corrected_owner_reads_the_project(office):
    planner, url = planner_with_year(office), "/budget/1/projects/2"
    details = {"owner": "TH-55-A1", "district": "5502", "gfmis": "0070"}
    form = OpenForm(planner, f"{url}?edit=1", "v:district")
    assert form.send(named(details)).status_code == 303
    assert form.send(named(details | {"gfmis": "1"})).status_code == 409
    assert "แม่จริม" in office.browser("agency").get(url).text
    assert "gfmis 0070" in planner.get("/budget/1/history").text


def answer(browser, page, **more):
    """Submit the confirmation page."""
    (form,) = html.fromstring(page.text).xpath("//*[@data-confirmation]//form")
    return browser.post(form.action, dict(form.form_values()) | more)


@pytest.mark.parametrize(
    ("amounts", "quoted", "baht"),
    [
        (["2,000,000,000"], "2,000,000,000", 2_000_000_000),
        (["19,000,000", "19,000,000"], "38,000,000", 38_000_000),
    ],
)
def test_an_implausible_letter_is_recorded_only_after_confirmation(office, amounts, quoted, baht):
    planner = planner_with_year(office)

    asked = send(planner, *amounts, reference="1")

    assert quoted in html.fromstring(asked.text).xpath("string(//*[@data-questions])")
    assert f'value="{amounts[0]}"' in answer(planner, asked, effects_leave="1").text
    assert total(office).allotted is None
    assert answer(planner, asked).status_code == 303
    assert total(office).allotted == baht * 100


def test_a_confirmation_does_not_cover_another_amount(office):
    planner = planner_with_year(office)
    mark = html.fromstring(send(planner, "2,000,000,000", reference="1").text).xpath("string(//*[@name='sure']/@value)")

    asked = send(planner, "3,000,000,000", reference="1")

    assert answer(planner, asked, sure=mark).status_code == 422
    assert total(office).allotted is None
