"""Long forms have pages, and a browser without JavaScript keeps the answers of all of them."""

from contextlib import closing

import pytest
from lxml import html

from saanphaen.web.budget.monitoring.year_end import list_form
from saanphaen.web.budget.project_changes import form as change_form
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.monitoring.progress_sheet import target_choices
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.large_years import large_year, project_name
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import request_now
from tests.support.budget.progress_files import sheet, upload
from tests.support.pages.edit_forms import OpenForm


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        yield made


def found(page, path):
    return html.fromstring(page.text).xpath(path)


def press(office, page, field, button, changes=None):
    """Submit the form that has `field`, with the last button of a name. That of a pager leads to the next page."""
    value = found(page, f"//button[@name='{button}']")[-1].get("value", "")
    return OpenForm(office.client, page, field).send({**(changes or {}), button: value})


def ledger(office):
    with office.engine.reading() as read:
        return load_year_position(read.session, 1)


def percentages(office):
    with office.engine.reading() as read:
        return {key: status.percent for key, status in reported_statuses(read.session, [1], day_of(read.now)).items()}


def update(project_id, percent):
    answers = {"answer": "changed", "milestone": "started", "percent": percent, "expected_end": "9/2570"}
    return {f"v:progress:{project_id}:{name}": value for name, value in answers.items()}


def test_the_year_end_records_the_changes_of_all_pages(office, monkeypatch):
    large_year(office, 5, 2569)
    assert not found(office.client.get("/budget/1/year-end"), "//nav[@class='pager']")
    monkeypatch.setattr(list_form, "_PAGE_SIZE", 2)

    first = office.client.get("/budget/1/year-end")
    second = press(office, first, "seen", "page", {"carry-1": "100,000"})
    assert (second.status_code, found(second, "//@data-row"), ledger(office).year_end) == (200, ["3", "4"], None)
    assert "3,500,000" in found(second, "string(//tfoot)")
    third = press(office, second, "seen", "page", {"returned-3": "oops"})
    refused = OpenForm(office.client, third, "seen").send({"carry-5": "0", "reason-5": "ยกเลิกสัญญา"})
    assert (found(refused, "//@data-row"), found(refused, "//*[@data-error-summary]//a/@href")) == (
        ["1", "2"],
        ["#reason-1", "#year-end"],
    )
    refused = OpenForm(office.client, refused, "seen").send({"reason-1": "ลดวงเงิน"})
    assert found(refused, "//input[@id='returned-3']/@value") == ["oops"]
    assert OpenForm(office.client, refused, "seen").send({"returned-3": "5", "reason-3": "คืน"}).status_code == 303

    money = ledger(office).activities
    assert [money[key].carried / MILLION for key in range(1, 6)] == [0.1, 0.2, 0.2, 0.2, 0]
    assert money[3].returned == 500


def test_a_long_year_end_list_can_be_printed_whole(office, monkeypatch):
    large_year(office, 3, 2569)
    monkeypatch.setattr(list_form, "_PAGE_SIZE", 2)
    (link,) = found(office.client.get("/budget/1/year-end"), "//a[contains(@href, 'whole')]/@href")

    whole = office.client.get(link)

    assert found(whole, "//tr/@data-row") == ["1", "2", "3"]
    assert not found(whole, "//form[@id='year-end']//button")


def test_a_reason_on_another_page_keeps_the_amount_that_it_explains(office, monkeypatch):
    large_year(office, 3, 2569)
    monkeypatch.setattr(list_form, "_PAGE_SIZE", 2)
    first = office.client.get("/budget/1/year-end")
    assert found(first, "(//form[@id='year-end']//button)[1]/@disabled")

    second = press(office, first, "seen", "page", {"reason-1": "ตรวจแล้ว"})

    assert found(second, "//input[@name='carry-1']/@value") == found(first, "//input[@name='carry-1']/@value")
    assert not found(second, "//input[@name='carry-2']")


def test_the_progress_form_records_the_answers_of_all_pages(office):
    large_year(office, 52, 2570)
    field = "v:progress:1:seen"
    first = office.client.get("/budget/1/progress/report")
    second = press(office, first, field, "report_page", update(1, "many") | {"v:progress:2:note": "ยังไม่ส่ง"})
    assert (len(found(first, "//fieldset[legend/a]")), len(found(second, "//fieldset[legend/a]"))) == (50, 2)
    assert not found(second, "//*[@name='v:progress:3:seen']")
    assert not found(second, "(//form[@id='report-form']//button)[1]/@name")  # Enter saves.
    assert not percentages(office)

    refused = OpenForm(office.client, second, field).send(update(52, "20"))
    assert found(refused, "//*[@aria-invalid]/@name") == ["v:progress:1:percent"]
    assert found(refused, "//textarea[@name='v:progress:2:note']/text()") == ["ยังไม่ส่ง"]
    assert OpenForm(office.client, refused, field).send({"v:progress:1:percent": "10"}).status_code == 303
    assert percentages(office) == {1: 10, 52: 20}


@pytest.mark.parametrize(
    ("path", "field", "button", "typed"),
    [
        ("year-end", "seen", "page", "reason-1"),
        ("progress/report", "v:progress:1:seen", "report_page", "v:progress:1:note"),
    ],
)
def test_reloading_a_later_page_keeps_the_answers_of_the_earlier_ones(
    office, monkeypatch, *, path, field, button, typed
):
    large_year(office, 52, 2569)
    monkeypatch.setattr(list_form, "_PAGE_SIZE", 2)
    first = office.client.get(f"/budget/1/{path}")
    office.client.client.environ_base["HTTP_SEC_FETCH_MODE"] = "navigate"

    turned = press(office, first, field, button, {typed: "ตรวจแล้ว"})

    assert found(office.client.get(turned.location), f"//input[@name='{typed}']/@value") == ["ตรวจแล้ว"]


def test_a_report_task_leads_to_the_page_that_lacks_answers(office):
    large_year(office, 52, 2570)
    with office.engine.unit_of_work() as uow:
        request_now(uow, 1)
    office.engine.run_due()
    (task,) = office.engine.tasks(process_id="progress-report")
    field = "v:progress:1:seen"
    answers = {name: value for key in range(1, 51) for name, value in update(key, "10").items()}

    unfinished = answers | {"v:progress:1:milestone": ""}
    second = press(office, office.client.get(f"/tasks/{task.id}"), field, "report_page", unfinished)
    first = press(office, second, field, "report_page", update(51, "20"))
    refused = OpenForm(office.client, first, field).send({"v:progress:1:milestone": "started"})
    assert {name.split(":")[2] for name in found(refused, "//*[@aria-invalid]/@name")} == {"52"}
    assert not percentages(office)

    assert OpenForm(office.client, refused, field).send(update(52, "30")).status_code == 303
    assert percentages(office) == dict.fromkeys(range(1, 51), 10) | {51: 20, 52: 30}


def test_a_preview_keeps_the_choices_of_all_pages_and_finds_any_project(office, monkeypatch):
    monkeypatch.setattr(target_choices, "_MAX_LISTED", 30)
    large_year(office, 40, 2569)
    rows = [[None, f"งานอื่นลำดับ {number}", "", 1_000_000, 600_000, 400_000 + number] for number in range(22)]
    url = upload(office, sheet(2, *rows))

    def selects(page):
        return found(page, "//select[starts-with(@name, 'row:')]")

    def follow(response):
        return office.client.get(response.location)

    first = office.client.get(url)
    assert len(selects(first)) == 20
    assert "P37" not in selects(first)[0].value_options
    first = follow(press(office, first, "shown", "search", {"find": project_name(37)}))
    assert "P37" in selects(first)[0].value_options
    second = follow(press(office, first, "shown", "unmatched", {selects(first)[0].name: "P37", "find": "038"}))
    assert len(selects(second)) == 2
    shown = OpenForm(office.client, second, "shown").send({selects(second)[1].name: "P38"})
    assert OpenForm(office.client, shown, "shown").send().status_code == 303

    money = ledger(office).activities
    assert (money[37].paid, money[38].paid) == (400_000_00, 400_021_00)


def test_enter_in_a_preview_imports_unless_a_search_was_typed(office, monkeypatch):
    monkeypatch.setattr(target_choices, "_MAX_LISTED", 1)
    large_year(office, 2, 2569)
    first = office.client.get(upload(office, sheet(2, [None, "งานอื่น", "", 1_000_000, 600_000, 400_000])))
    (default_button,) = found(first, "(//form[@id='sheet-form']//button)[1]/@name")
    paid = ledger(office).total.paid

    searched = office.client.get(press(office, first, "shown", default_button, {"find": "002"}).location)
    assert "P2" in found(searched, "//option/@value")
    assert ledger(office).total.paid == paid

    assert press(office, searched, "shown", default_button).status_code == 303
    assert ledger(office).total.paid == paid + 400_000_00


def test_a_change_offers_few_projects_and_finds_the_others(office, monkeypatch):
    monkeypatch.setattr(change_form, "_MAX_OFFERED", 2)
    large_year(office, 6, 2570)
    first = office.client.get("/budget/1/changes/new?project=1")

    def offered(page, name):
        return found(page, f"//select[@name='v:{name}']/option[@value!='']/@value")

    assert (offered(first, "source"), offered(first, "target")) == (["a2", "a3"], ["new", "activity:a2"])

    searched = press(office, first, "seen", "enter", {"find": "006", "v:source": "a2", "v:budget_0": "1,100,000"})
    assert searched.status_code == 200
    assert (offered(searched, "source"), offered(searched, "target")) == (["a2", "a6"], ["new", "activity:a6"])
    assert [found(page, "//details[@open]/@data-group") for page in (first, searched)] == [[], ["target"]]

    preview = press(office, searched, "seen", "enter", {"v:source": "a6", "v:reason": "ราคาสูงขึ้น"})
    returned = press(office, preview, "shown", "effects_leave")
    assert (offered(returned, "source"), found(returned, "//*[@name='find']/@value")) == (["a6"], ["006"])
    assert OpenForm(office.client, preview, "shown").send().status_code == 303
    assert ledger(office).activities[6].reserved == 100_000_00


def test_turning_a_previews_page_drops_no_answer_silently(office):
    large_year(office, 2, 2569)
    rows = [[None, f"งานอื่นลำดับ {number}", "", 1_000_000, 600_000, 400_000] for number in range(22)]
    first = office.client.get(upload(office, sheet(2, *rows)))

    mistyped = press(office, first, "shown", "unmatched", {"v:as_of:day": "45"})
    assert (mistyped.status_code, found(mistyped, "//input[@name='v:as_of:day']/@value")) == (422, ["45"])

    outdated = press(office, first, "shown", "unmatched", {"revision": "99"})
    with office.client.client.session_transaction() as session:
        assert (outdated.status_code, session["_flashes"][-1][0]) == (303, "due")
