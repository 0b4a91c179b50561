"""Every kind of import is undone on the same page, and by the same command."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import delete, event, update

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.participation.opinions.intake.importing import imports_of
from tests.support.command import Command
from tests.support.imports.import_cases import ADMIN, CASES, SECOND
from tests.support.imports.import_pages import count, every_kind, send, states, upload
from tests.support.pages.flashed import tone
from tests.support.participation.opinions import group_opinions, open_hearing, round_transaction

UNDO = "/imports/1/undo"


@pytest.fixture
def product(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as opened:
        yield opened


def imported(product, case):
    browser = product.browser(case.person)
    send(browser, case, upload(browser, case, case.file()))
    assert states(product) == ["applied"]
    return browser


@every_kind
def test_the_result_page_leads_to_the_undo(product, case):
    browser = imported(product, case)
    product.for_two()
    other = product.browser(product.holder("province_strategy@TH-51").actor.id)
    assert {other.get(UNDO).status_code, other.post(UNDO, {}).status_code} <= {403, 404}
    assert UNDO in browser.get("/imports/1").text
    name = case.rows[0][case is CASES["holidays"]]
    assert name in browser.get(UNDO).text

    answer, second_click = browser.post(UNDO, {}), browser.post(UNDO, {})
    assert (answer.status_code, answer.location) == (303, second_click.location)
    if case.person == ADMIN:
        assert (states(product), UNDO in browser.get("/imports/1").text) == (["applied"], False)
        second = product.browser(SECOND)
        assert name in second.get(answer.location).text
        for url in (answer.location, "/approvals"):
            assert html.fromstring(second.get(url).text).xpath(
                "//*[contains(@class, 'muted') or @class='page-meta'][starts-with(., 'ถอนการนำเข้า')]"
            )
        second.post(f"{answer.location}/approved", {})

    assert states(product) == ["undone"]
    assert "ถอนเมื่อ" in browser.get("/imports/1").text
    assert tone(browser, browser.post(UNDO, {})) == "due"


def test_the_history_of_a_plan_shows_its_undone_import(product):
    browser = imported(product, CASES["projects"])
    browser.post(UNDO, {"reason": "เลือกไฟล์ผิด"})

    assert "เลือกไฟล์ผิด" in browser.get("/plans/FY2571-NEW/TH-52?tab=history").text


@every_kind
def test_commands_list_and_undo_their_imports(product, case, database_url, tmp_path):
    run, file = Command(database_url, tmp_path), tmp_path / "a.xlsx"
    file.write_bytes(case.file())
    result = run(*case.command, str(file))
    assert result.exit_code == 0, result.output
    assert "a.xlsx" in run("imports", "list").stdout
    assert (run("imports", "undo", "1", "--dry-run").exit_code, states(product)) == (0, ["applied"])

    assert [run("imports", "undo", number).exit_code for number in "119"] == [0, 1, 1]
    run(*case.command, str(file))
    assert [one["state"] for one in json.loads(run("imports", "list", "--json").stdout)] == ["applied", "undone"]


def test_every_entry_point_names_the_dependent_work(product, database_url, tmp_path):
    browser = imported(product, CASES["opinions"])
    group_opinions(product, "น้ำ", [1])
    with round_transaction(product) as (uow, round_):
        entry = {"act": str(imports_of(uow.session, round_)[0][0].id), "proof_from": CASES["opinions"].url}

    result = Command(database_url, tmp_path)("imports", "undo", "1", "--json")
    pages = browser.get(UNDO), browser.post(UNDO, {}), browser.post(f"{CASES['opinions'].url}/undo", entry)

    assert ["“#1 ขอฝาย”" in text for text in (result.stderr, *(one.text for one in pages))] == [True] * 4
    assert (json.loads(result.stdout)["code"], states(product)) == ("import_in_use", ["applied"])


def test_an_import_of_an_earlier_release_says_that_it_cannot_be_undone(product):
    browser = imported(product, CASES["projects"])
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(StoredImport).values(undo=None))

    for page in (browser.get("/imports/1"), browser.post(UNDO, {})):
        assert "ระบบรุ่นก่อน" in page.text


@pytest.mark.both_databases
@every_kind
def test_simultaneous_requests_apply_and_undo_once(product, case):
    tabs = [product.browser(case.person) for _tab in range(3)]
    upload(tabs[0], case, case.file())
    pages, before = [tab.get("/imports/1") for tab in tabs], count(product, case.table)

    with ThreadPoolExecutor(len(tabs)) as pool:
        answers = list(pool.map(lambda tab, page: send(tab, case, page), tabs, pages))
        assert states(product) == ["applied"]
        assert count(product, case.table) - before == (6 if case is CASES["projects"] else 3)  # with activities
        answers += pool.map(lambda tab: send(tab, case, pages[0]) if tab is tabs[0] else tab.post(UNDO, {}), tabs)

    resent = answers.pop(3)
    assert ([answer.status_code for answer in answers], states(product)) == ([303] * 5, ["undone"])
    assert resent.status_code == 303 or "data-already-received" in resent.text, "an undo may have come in between"


@every_kind
def test_a_failure_in_the_last_step_imports_nothing(product, case):
    browser, before = product.browser(case.person), count(product, case.table)
    page = upload(browser, case, case.file())

    def fail(*_arguments):
        raise DomainError

    event.listen(StoredImport.applied_at, "set", fail)
    try:
        send(browser, case, page)
    finally:
        event.remove(StoredImport.applied_at, "set", fail)

    assert (states(product), count(product, case.table)) == (["preview"], before)
    send(browser, case, page)
    assert states(product) == ["applied"]


def test_an_import_of_opinions_is_listed_separately_only_once_its_file_is_gone(product):
    browser, url = imported(product, CASES["opinions"]), CASES["opinions"].url
    assert "/import/undo" not in browser.get(url).text
    with product.engine.unit_of_work() as uow:
        uow.session.execute(delete(StoredImport))

    (form,) = html.fromstring(browser.get(url).text).xpath("//form[contains(@action, '/undo')]")
    browser.client.post(form.action, data=dict(form.form_values()))
    assert "/import/undo" not in browser.get(url).text
