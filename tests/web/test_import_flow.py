"""Every kind of table is uploaded, corrected and imported in the same way, on a page and by command."""

import io
import re
import shlex
from contextlib import closing
from functools import partial

import pytest
from lxml import html
from sqlalchemy import func, select
from werkzeug.datastructures import MultiDict

from tests.support.command import Command
from tests.support.import_cases import ADMIN, CASES, SECOND
from tests.support.opinions import open_hearing
from web.privacy.tables import table
from workflows.imports.models import StoredImport
from workflows.lists.formats.format_detection import open_file

every_kind = pytest.mark.parametrize("case", CASES.values(), ids=CASES)


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def count(product, name):
    with product.engine.reading() as read:
        return read.session.scalar(select(func.count()).select_from(table(name)))


def states(product):
    with product.engine.reading() as read:
        return read.session.scalars(select(StoredImport.state).order_by(StoredImport.id)).all()


def upload(browser, case, file):
    answer = browser.post(case.url, {"file": (io.BytesIO(file), "list.xlsx")})
    return browser.get(answer.location) if answer.location else answer


def import_form(page, case):
    assert page.status_code == 200
    forms = html.fromstring(page.text).forms
    return next((one for one in forms if one.method == "POST" and one.action.startswith(case.url)), None)


def send(browser, case, page):
    form = import_form(page, case)
    return browser.client.post(form.action, data=MultiDict([*form.form_values(), ("act", case.act)]))


def correct(browser, choices, **fields):
    answer = browser.post(
        "/imports/1/choices", {f"choice:{key}@รายชื่อ": value for key, value in choices.items()} | fields
    )
    assert answer.status_code == 303
    return browser.get(answer.location)


@every_kind
def test_a_clean_file_is_imported_from_its_preview_once(product, case):
    browser, before = product.browser(case.person), count(product, case.table)
    first, second_tab = (upload(browser, case, case.file()) for _tab in range(2))

    done = send(browser, case, first)
    after = count(product, case.table)
    assert after >= before + 3
    assert send(browser, case, first).location == done.location
    send(browser, case, second_tab)
    send(browser, case, upload(browser, case, case.file()))

    assert count(product, case.table) == after
    assert browser.get("/imports/1").status_code == 200
    assert open_file(browser.get("/imports/1/rejected").data).sheets
    assert browser.get(case.url).text.count(">list.xlsx<") == 3
    with product.engine.reading() as read:
        stored = read.session.get_one(StoredImport, 1)
        assert (stored.state, stored.source, stored.interpretation) == ("applied", None, None)


@every_kind
def test_a_question_blocks_the_import_until_it_is_answered(product, case):
    browser, before = product.browser(case.person), count(product, case.table)
    assert import_form(upload(browser, case, case.doubtful()), case) is None

    browser.post(case.url if case.act == "confirm" else f"{case.url}/1", {"act": case.act, "import_id": "1"})
    assert (states(product), count(product, case.table)) == (["preview"], before)

    send(browser, case, correct(browser, {"mismatch": "accept"}))
    assert states(product) == ["applied"]


@every_kind
def test_a_correction_outdates_the_page_in_another_tab(product, case):
    browser = product.browser(case.person)
    old = upload(browser, case, case.file())
    new = correct(browser, {"column:A": "ignore"})

    send(browser, case, old)
    correct(browser, {"column:B": "ignore"}, revision="0")
    assert states(product) == ["preview"]
    send(browser, case, new)
    assert states(product) == ["applied"]


@pytest.mark.parametrize("kind", ["projects", "staff", "opinions"])
def test_unknown_headings_are_corrected_in_the_preview_and_remembered(product, kind):
    case = CASES[kind]
    browser = product.browser(case.person)
    page = upload(browser, case, case.file(recognised=False))
    assert ("data-unrecognised" in page.text) == (kind != "staff")  # Titles reveal a column of names.

    columns = {f"column:{letter}": field for letter, field in zip("BCD", case.columns.values(), strict=False)}
    send(browser, case, correct(browser, columns))

    assert states(product) == ["applied"]
    assert count(product, "import_remembered_choice") == len(columns)


@every_kind
def test_the_shared_routes_have_the_permissions_of_the_kind(product, case):
    upload(product.browser(case.person), case, case.file())

    for position in ("agency@TH-52-AGRI", "province_strategy@TH-51"):
        other = product.browser(product.holder(position).actor.id)
        answers = other.get("/imports/1"), other.get("/imports/1/rejected"), other.post("/imports/1/choices", {})
        assert {one.status_code for one in answers} <= {403, 404}


@pytest.mark.parametrize("kind", ["staff", "holidays"])
def test_a_correction_outdates_a_request_that_waits_for_approval(product, kind):
    product.for_two()
    case, first, second = CASES[kind], product.browser(ADMIN), product.browser(SECOND)
    page = upload(first, case, case.file())
    old = send(first, case, page).location
    assert send(first, case, page).location == old
    seen = html.fromstring(second.get(old).text).xpath("//*[@name='seen']/@value")[0]

    new = send(first, case, correct(first, {"column:A": "ignore"})).location
    second.post(f"{old}/approved", {"seen": seen})
    assert states(product) == ["preview"]

    second.post(f"{new}/approved", {"seen": html.fromstring(second.get(new).text).xpath("//*[@name='seen']/@value")[0]})
    assert states(product) == ["applied"]


@every_kind
def test_a_command_prints_the_option_that_answers_its_question(product, case, sqlite_url, tmp_path):
    (file := tmp_path / "list.xlsx").write_bytes(case.doubtful())
    run, before = partial(Command(sqlite_url, tmp_path), *case.command, str(file)), count(product, case.table)

    refused, dry_run = run(), run("--dry-run")
    assert (refused.exit_code, states(product), count(product, case.table)) == (1, [], before)
    option = re.search(r"--choose \S+", refused.stderr)[0]
    assert option in dry_run.stderr

    assert [run(*shlex.split(option)).exit_code for _run in range(2)] == [0, 0]
    assert (states(product), count(product, case.table) > before) == (["applied"], True)
    assert product.browser(case.person).get("/imports/1").status_code == 200


@every_kind
def test_the_sheet_offers_the_columns_of_its_kind_and_an_unchanged_form_chooses_nothing(product, case):
    browser = product.browser(case.person)
    (link,) = html.fromstring(upload(browser, case, case.file()).text).xpath("//a[contains(@href, 'sheet_edit')]/@href")
    page = browser.get(link)
    form = html.fromstring(page.text).get_element_by_id("sheet")

    assert import_form(page, case) is None, "an import would ignore unsaved corrections"
    assert set(case.columns.values()) <= set(form.inputs["choice:column:A@รายชื่อ"].value_options)
    assert [label for label in form.xpath(".//option/text()") if label.isascii()] == []
    assert 'value="reset"' not in browser.get(browser.post(form.action, dict(form.form_values())).location).text
