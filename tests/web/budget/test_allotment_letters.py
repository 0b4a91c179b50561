"""An allotment letter counts once, and its form asks what each minus line does."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.web.cli.doctor.allotments import allotment_letters
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_files import BILL, FARMING, SERVICES
from tests.support.budget.budget_pages import ENTRY, planner_with_year, send, submit, total, upload

ARABIC = "นร 0716/4821"
THAI = "นร ๐๗๑๖/๔๘๒๑"
UNSPACED = "นร0716/4821"
OTHER = "นร 0716/5000"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def record(office, number, baht):
    """Record a letter without the form's check of its number, as the upgrade does."""
    letter = NewStatement("allotment", dt.date(2026, 10, 20), [NewLine("ถนน", baht * 100)], number, is_partial=True)
    with office.engine.unit_of_work() as uow:
        return record_statement(uow, 1, letter).statement.id


def correction(letter_url):
    return f"{ENTRY}?letter={letter_url.rpartition('/')[2]}"


def reported(office):
    with office.engine.reading() as read:
        return [(finding.facts["number"], finding.facts["satang"]) for finding in allotment_letters(read.session)]


def test_a_letter_counts_once_and_keeps_its_spelling(office):
    planner = planner_with_year(office)
    first = send(planner, "1,000", reference=THAI).location

    for number in (ARABIC, UNSPACED, "ที่ นร. 0716 / 4821", "ที่", "-"):
        assert send(planner, "1,000", reference=number).status_code == 422
    assert send(planner, "500", reference="นร 0716/4822").status_code == 303

    assert total(office).allotted == 1500_00
    assert THAI in planner.get(first).text
    assert reported(office) == []


def test_the_letter_of_an_imported_file_is_not_added_again(office):
    planner = planner_with_year(office, act=False)
    url = upload(planner, "allotment", BILL).location
    details = {"v:reference": THAI, "v:as_of:day": 1, "v:as_of:month": 10, "v:as_of:year": 2569}
    assert submit(planner, url, url.replace("imports", "import"), **details).status_code == 303

    assert "เลขที่นี้ไว้แล้ว" in send(planner, "1,000", reference=ARABIC).text
    assert send(planner, "1,000", reference=ARABIC, day=1).status_code == 303
    assert total(office).allotted == 12_000_000_00


def test_a_number_is_free_again_once_its_letter_is_withdrawn_or_renumbered(office):
    planner = planner_with_year(office)
    first = send(planner, "1,000", reference=ARABIC).location
    second = send(planner, "500", reference=OTHER).location
    assert send(planner, url=correction(second), reference=THAI).status_code == 422
    assert send(planner, url=correction(second)).location == second  # Nothing has changed.

    assert send(planner, url=correction(second), reference="นร 0716/5001").status_code == 303
    planner.post(f"/withdraw/statement/{first.rpartition('/')[2]}", {"reason": "บันทึกผิด"})

    assert [send(planner, "20", reference=number).status_code for number in (ARABIC, OTHER)] == [303, 303]
    assert total(office).allotted == 540_00


def test_the_doctor_reports_a_repeated_letter_until_it_is_withdrawn(office):
    planner = planner_with_year(office)
    repeated = [record(office, number, 1000) for number in ("-", "-", ARABIC, THAI)][-1]
    assert reported(office) == [(THAI, 1000_00)]

    planner.post(f"/withdraw/statement/{repeated}", {"reason": "บันทึกซ้ำ"})

    assert reported(office) == []


def test_a_minus_line_needs_an_answer_and_can_be_split(office):
    planner = planner_with_year(office)
    send(planner, reference=OTHER, in_full="1")
    assert not html.fromstring(planner.get(ENTRY).text).xpath("//td//option[@selected]")

    refused = html.fromstring(send(planner, "-700", reference=ARABIC).text)
    assert len(refused.xpath("//select[@aria-invalid]")) == 1
    assert refused.xpath("//td/input/@value")[0] == "-700"

    (form,) = html.fromstring(send(planner, ("-700", "split"), reference=ARABIC).text).xpath("//main//form")
    amounts, meanings = form.xpath(".//td/input/@name")[:2], form.xpath(".//td/select/@name")[:2]
    parts = dict(zip((*amounts, *meanings), ("-500", "-200", "activity", "follows"), strict=True))
    letter = planner.post(form.action, dict(form.form_values()) | parts).location
    assert (total(office).returned, total(office).moved_away) == (500_00, 200_00)

    assert send(planner, "-400", url=correction(letter)).status_code == 303
    assert (total(office).returned, total(office).moved_away) == (400_00, 200_00)


def test_a_plus_line_after_a_recall_says_whether_it_restores_the_money(office):
    planner = planner_with_year(office)
    send(planner, reference="1", in_full="1")
    send(planner, ("-700", "activity"), reference="2")

    assert send(planner, "700", reference="3").status_code == 422
    assert send(planner, "", ("700", "activity"), reference="3").status_code == 422  # This line had no recall.
    assert send(planner, ("-6,000,000", "activity"), reference="3").status_code == 422
    assert send(planner, ("700", "activity"), reference="3").status_code == 303
    assert (total(office).allotted, total(office).returned) == (12_000_000_00, 0)


def test_an_answer_stays_chosen_when_the_minus_sign_is_missing(office):
    planner = planner_with_year(office)
    send(planner, reference="1", in_full="1")

    refused = html.fromstring(send(planner, ("700", "leftover"), reference="2").text)

    assert refused.xpath("//select[@aria-invalid]//option[@selected]/@value") == ["leftover"]


def test_a_file_keeps_the_division_that_the_letters_gave_a_shared_line(office):
    planner = planner_with_year(office, act=False)
    for day, shares, meaning in ((5, {1: 600_000_00, 2: 200_000_00}, "new"), (6, {2: -100_000_00}, "activity")):
        line = NewLine(SERVICES, sum(shares.values()), FARMING, key="services", shares=shares, meaning=meaning)
        with office.engine.unit_of_work() as uow:
            record_statement(uow, 1, NewStatement("allotment", dt.date(2026, 10, day), [line], is_partial=True))
    url = upload(planner, "allotment", [BILL[0], (FARMING, "งบดำเนินงาน", SERVICES, 700_000)]).location

    date = {"v:as_of:day": 7, "v:as_of:month": 10, "v:as_of:year": 2569}
    assert submit(planner, url, url.replace("imports", "import"), **date).status_code == 303

    with office.engine.reading() as read:
        activities = load_year_position(read.session, 1).activities
    assert (activities[1].allotted, activities[2].allotted) == (600_000_00, 100_000_00)
