"""Every kind of table is uploaded, corrected and imported in the same way, on a page and by command."""

import io
import json
import re
import shlex
from functools import partial

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.web.administration.privacy.exports import export
from saanphaen.web.administration.privacy.person import find_subject
from saanphaen.workflows.imports.models import RememberedChoice, StoredImport
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import ProposedAppointment, appoint_all
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.plans.content.assignments.assign_parts import assignable_offices
from saanphaen.workflows.plans.content.objects.kinds import ProjectSet
from tests.support.command import Command
from tests.support.imports.import_cases import ADMIN, CASES, SECOND
from tests.support.imports.import_pages import correct, count, every_kind, import_form, product, send, states, upload
from tests.support.imports.list_files import workbook
from tests.support.imports.undo import dependencies
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import send_edit_form
from tests.support.participation.opinions import uid_of
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import add_content_object, content_of
from tests.support.plans.writing_pages import AGRI, DUE

__all__ = ["product"]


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
def test_garbled_headings_are_plain_to_see(product, case):
    heading = "ชื่อ".encode().decode("cp874", "ignore")

    page = upload(product.browser(case.person), case, f"{heading},{heading}\nกขค,งจฉ\n".encode())

    # A list of holidays needs no headings, so its preview shows each row instead.
    shown = heading if case is CASES["holidays"] else f"“{heading}”, “{heading}”"
    assert shown in html.fromstring(page.text).text_content()


@every_kind
def test_a_question_blocks_the_import_until_it_is_answered(product, case):
    browser, before = product.browser(case.person), count(product, case.table)
    page = upload(browser, case, case.doubtful())
    if case is CASES["projects"]:  # Its account asks the question in the import form.
        assert send(browser, case, page).status_code == 422
    else:
        assert import_form(page, case) is None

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
    with product.engine.reading() as read:
        meanings = read.session.scalars(select(RememberedChoice.value).filter_by(aspect="column"))
        assert set(meanings) == set(columns.values())


def statuses(browser, number=1):
    url = f"/imports/{number}"
    pages = [browser.get(url + end) for end in ("", "/rejected", "/undo")]
    forms = [browser.post(url + end, {}) for end in ("/choices", "/undo")]
    return {one.status_code for one in (*pages, *forms)}


def assign_set(product, uid, position=AGRI):
    answer = send_edit_form(product.browser(PLANNER), f"{LAMPANG}/projects?set={uid}", DUE | {"v:position": position})
    assert answer.status_code == 303


@every_kind
def test_the_shared_routes_have_the_permissions_of_the_kind(product, case):
    browser = product.browser(case.person)
    send(browser, case, upload(browser, case, case.file()))
    upload(browser, case, case.file())
    assert statuses(browser, 2**70) == {404}

    for position in (AGRI, "province_strategy@TH-51"):
        other = product.browser(product.holder(position).actor.id)
        assert statuses(other) | statuses(other, 2) <= {403, 404}

    with product.engine.unit_of_work() as uow:
        for term in uow.session.scalars(select(PositionAppointment).filter_by(person_id=case.person)).all():
            end_term(term, uow.now, "ย้าย", uow.actor, now=uow.now)
        appoint_all(uow.session, [ProposedAppointment(case.person, AGRI, uow.now)], actor=uow.actor, now=uow.now)
    browser = product.browser(case.person)
    assert statuses(browser) | statuses(browser, 2) <= {403, 404}
    assert states(product) == ["applied", "preview"]


def test_the_writer_of_an_office_reaches_only_their_own_imports(product):
    with product.engine.reading() as read:
        others = assignable_offices(read.session, "TH-52", read.now).keys() - {AGRI}
    case, positions = CASES["projects"], (AGRI, min(others))
    for position in positions:
        assign_set(product, add_content_object(product, ProjectSet(name=position)), position)
    own, other = (product.browser(product.holder(position).actor.id) for position in positions)
    send(own, case, upload(own, case, case.file()))
    upload(product.browser(PLANNER), case, case.file())

    assert statuses(other) == statuses(own, 2) == {404}
    own.post("/imports/1/undo", {})
    assert states(product) == ["undone", "preview"]


def test_an_assigned_item_prevents_the_undo(product):
    case, browser = CASES["projects"], product.browser(PLANNER)
    send(browser, case, upload(browser, case, workbook(("ชุดโครงการ", *case.columns), ("ชุดน้ำ", *case.rows[0]))))
    assign_set(product, uid_of(product, "ชุดน้ำ"))

    assert ("assigned", "ชุดน้ำ") in dependencies(product.engine, 1)


@every_kind
def test_an_unrecognised_table_beside_a_hidden_sheet_opens_and_its_text_stays_text(product, case):
    text, browser = '"><b id=typed>{{7}}%(x)s', product.browser(case.person)
    file = workbook(("กก", text), (text, "ขข"), sheet=text, more={f"ซ่อน{text}": [("x",)]}, hidden_sheets=[f"ซ่อน{text}"])
    page = html.fromstring(upload(browser, case, file).text)

    assert f"ซ่อน{text}" in page.xpath("string(//main)")
    assert text in [cell.strip() for cell in page.xpath("//*[@id='sheet']//td/text()")]
    assert not page.xpath("//*[@id='typed']")


def test_a_command_reuses_the_mapped_columns_but_needs_their_year(product, sqlite_url, tmp_path):
    case, browser = CASES["projects"], product.browser(PLANNER)
    upload(browser, case, case.file(recognised=False))
    send(browser, case, correct(browser, {"column:B": "name", "column:C": "year:2028"}))
    (file := tmp_path / "next.xlsx").write_bytes(case.file((4, "ซ่อมถนน", 800_000), recognised=False))

    run = Command(sqlite_url, tmp_path)
    assert run(*case.command, str(file)).exit_code != 0
    with_year = (*case.command, str(file), "--column", "C=2572")
    (keep_earlier_year,) = set(re.findall(r"doubt:unlisted_year/\w+=keep", run(*with_year).stderr))
    assert run(*with_year, "--choose", keep_earlier_year).exit_code == 0
    assert content_of(product).money(uid_of(product, "ซ่อมถนน")) == {2029: 80_000_000}


def test_privacy_reports_list_imports_of_every_kind(product, sqlite_url, tmp_path):
    for case in CASES.values():
        upload(product.browser(case.person), case, case.file())
    with product.engine.unit_of_work() as uow:
        admin, planner = (
            json.loads("".join(export(uow.session, find_subject(uow.session, one), uow.now)))["tables"]
            for one in (ADMIN, PLANNER)
        )
        uow.session.execute(update(StoredImport).values(changed_at=uow.now.replace(year=2000)))
    assert [(row["kind"], row["scope"]) for row in admin["import_file"]["rows"]] == [
        ("staff", "TH-52"),
        ("holidays", ""),
    ]
    assert len(planner["import_file"]["rows"]) == 2

    report = Command(sqlite_url, tmp_path)("privacy", "sweep").stdout
    assert re.findall(r"import_file\W+(\d+)", report) == ["4"]


@pytest.mark.parametrize("kind", ["staff", "holidays"])
def test_a_correction_outdates_a_request_that_waits_for_approval(product, kind):
    product.for_two()
    case, first, second = CASES[kind], product.browser(ADMIN), product.browser(SECOND)
    page = upload(first, case, case.file())
    old = send(first, case, page).location
    assert send(first, case, page).location == old

    new = send(first, case, correct(first, {"column:A": "ignore"})).location
    second.post(f"{old}/approved")
    assert states(product) == ["preview"]

    second.post(f"{new}/approved")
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
    preview = html.fromstring(upload(browser, case, case.file()).text)
    (link,) = preview.xpath("//a[contains(@class, 'btn')][contains(@href, 'sheet_edit')]/@href")
    page = browser.get(link)
    form = html.fromstring(page.text).get_element_by_id("sheet")

    assert import_form(page, case) is None, "an import would ignore unsaved corrections"
    assert "data-line" not in page.text, "paging through the sheet does not compare the rows again"
    assert set(case.columns.values()) <= set(form.inputs["choice:column:A@รายชื่อ"].value_options)
    assert [label for label in form.xpath(".//option/text()") if label.isascii()] == []
    assert 'value="reset"' not in browser.get(browser.post(form.action, dict(form.form_values())).location).text


@every_kind
def test_a_repeated_file_is_recognised_and_a_longer_version_is_undone_first(product, case):
    browser, file = product.browser(case.person), case._replace(rows=case.rows[:2]).file()
    for version in (file, case.file()):
        page = upload(browser, case, version)
        assert "data-identical" not in page.text
        send(browser, case, page)
    assert "data-identical" in upload(browser, case, file).text

    assert [browser.post(f"/imports/{number}/undo", {}).status_code for number in (1, 2, 1)] == [409, 303, 303]
    assert "data-identical" not in browser.get("/imports/3").text


def test_recent_files_are_paged(product):
    case = CASES["projects"]
    browser = product.browser(case.person)
    for _file in range(11):
        upload(browser, case, case.file())

    first = browser.get(case.url)
    second = browser.get(html.fromstring(first.text).xpath("//a[@rel='next']/@href")[0])
    assert [page.text.count(">list.xlsx<") for page in (first, second)] == [10, 1]


def test_a_hidden_sheet_is_read_only_if_the_upload_form_includes_it(product):
    case, browser = CASES["projects"], product.browser(PLANNER)
    headings = ("ชื่อโครงการ", "งบประมาณ 2571")
    hidden = {"เก่า": [headings, ("ซ่อมสะพานแขวน", 800_000)]}
    file = workbook(headings, ("ขุดสระเก็บน้ำ", 510_000), more=hidden, hidden_sheets=list(hidden))

    assert 'name="with_hidden"' in browser.get(case.url).text
    assert "ซ่อมสะพานแขวน" not in upload(browser, case, file).text
    answer = browser.post(case.url, {"file": (io.BytesIO(file), "list.xlsx"), "with_hidden": "1"})
    assert "ซ่อมสะพานแขวน" in browser.get(answer.location).text
