"""The pages that import statistical tables."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.engine import Actor
from saanphaen.workflows.data.imports import jobs
from saanphaen.workflows.data.imports.exporting import exported_rows
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import access_of
from tests.support.data.open_data import release
from tests.support.data.statistics import HOTELS, UNNAMED, URL, form_of, imported, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.flashed import flashed
from tests.support.plans.data_requests import texts_at_xpath
from tests.support.product import Product


@pytest.fixture
def product(database_url, tmp_path):
    product = Product(database_url, tmp_path / "data")
    yield product
    product.close()


def values(product):
    with product.engine.reading() as read:
        return [row.value for row in exported_rows(read.session)]


def test_a_jump_is_shown_confirmed_and_undone(product):
    planner = product.browser(PLANNER)
    imported(planner, HOTELS)
    url = upload(planner, HOTELS.replace("130", "13000")).location
    page = planner.get(url)
    assert html.fromstring(page.text).xpath("string(//*[@data-value])") == "130 → 13,000"
    assert planner.post(*form_of(page)).status_code == 422
    planner.post(*form_of(page, confirmed="on"))
    assert values(product) == [120, 13000]

    assert "โรงแรม" in planner.get(f"{url}/undo").text
    planner.post(f"{url}/undo", {})
    assert values(product) == [120, 130]


def test_another_source_is_previewed_again_and_replaces_nothing(product):
    planner = product.browser(PLANNER)
    imported(planner, HOTELS + "ที่มา: กรม ก")
    url = upload(planner, HOTELS.replace("130", "131")).location
    planner.post(*form_of(planner.get(url), source="กรม ข"))
    page = planner.get(url)
    assert 'data-outcome="disagrees"' in page.text
    planner.post(*form_of(page))
    assert "data-imported" in planner.get(url).text
    assert values(product) == [120, 130]


def test_files_are_imported_together_unless_they_change_a_value_or_have_a_question(product):
    planner = product.browser(PLANNER)
    page = upload(planner, HOTELS, HOTELS.replace("130", "131"), HOTELS.replace("โรงแรม", "วัด"), UNNAMED, "")
    assert "4.csv" in page.text
    assert "ready" not in html.fromstring(page.text).xpath("//@data-file"), "nobody has confirmed the layout"
    planner.post(*form_of(planner.get("/imports/1")))
    page = planner.get(html.fromstring(page.text).xpath("//form[@data-import]/@action")[0])
    after = planner.get(planner.post(*form_of(page)).location)
    assert html.fromstring(after.text).xpath("//@data-file") == ["preview", "preview", "applied", "applied"]
    other_tab = form_of(page, form_token="another drawing")
    assert {style for style, _text in flashed(planner, planner.post(*other_tab))} == {"due"}
    assert values(product) == [120, 130, 120, 130]


@pytest.mark.both_databases
def test_a_large_import_is_a_job_that_changes_only_what_was_shown(product, monkeypatch):
    monkeypatch.setattr(jobs, "MAX_VALUES_IN_REQUEST", 1)
    planner = product.browser(PLANNER)
    first, second = imported(planner, HOTELS), imported(planner, HOTELS.replace("130", "131"))
    progress = html.fromstring(planner.get(first).text).xpath("//*[progress]/@hx-get")[0]
    assert "<progress" in planner.get(progress).text
    assert values(product) == []

    jobs.ImportRunner(product.engine).run_due()
    assert planner.get(progress).headers["HX-Refresh"] == "true"
    assert values(product) == [120, 130]
    page = planner.get(second)
    assert "data-error-summary" in page.text
    planner.post(*form_of(page))
    jobs.ImportRunner(product.engine).run_due()
    assert values(product) == [120, 131]


@pytest.mark.both_databases
@pytest.mark.parametrize("database_url", ["sqlite"], indirect=True)
def test_progress_is_visible_while_the_job_holds_the_sqlite_write_lock(product, monkeypatch):
    monkeypatch.setattr(jobs, "MAX_VALUES_IN_REQUEST", 1)
    planner, apply, pages = product.browser(PLANNER), jobs.apply_import, []
    url = html.fromstring(planner.get(imported(planner, HOTELS)).text).xpath("//*[progress]/@hx-get")[0]

    def apply_and_poll(*args, **options):
        apply(*args, **options)
        with ThreadPoolExecutor() as pool:
            pages.append(pool.submit(planner.get, url).result().text)

    monkeypatch.setattr(jobs, "apply_import", apply_and_poll)
    jobs.ImportRunner(product.engine).run_due()
    assert 'value="2" max="2"' in pages[0]


@pytest.mark.both_databases
def test_an_office_imports_only_its_own_measures(product):
    planner, agency = product.browser(PLANNER), product.browser("demo-th52-agency")
    assert agency.get(imported(planner, HOTELS)).status_code == 404
    assert planner.get(f"{URL}?unit=TH-83").status_code == 404
    url = upload(agency, HOTELS.replace("130", "131")).location
    assert agency.post(*form_of(agency.get(url))).status_code == 403

    with product.engine.unit_of_work() as uow:
        (office,) = access_of(uow.session, Actor("demo-th52-agency"), uow.now).offices
        uow.session.execute(update(Measure).values(owner=office))
    agency.post(*form_of(agency.get(url)))
    assert values(product) == [120, 131]
    agency.post(f"{url}/undo", {})
    assert values(product) == [120, 130]


def test_an_undo_shows_its_numbers_and_withdraws_the_release(product):
    planner = product.browser(PLANNER)
    imported(planner, HOTELS)
    release(product)
    url = upload(planner, HOTELS.replace("130", "135")).location
    assert texts_at_xpath(planner.get(url), "//form[@data-import]//*[@data-value]") == ["130 → 135"]
    planner.post(*form_of(planner.get(url)))
    assert texts_at_xpath(planner.get(f"{url}/undo"), "//tbody//td | //*[@data-dependent]") == ["135", "130"]

    release(product)
    assert not texts_at_xpath(planner.get("/data"), "//*[@data-outdated]")
    assert len(texts_at_xpath(planner.get(f"{url}/undo"), "//*[@data-dependent]")) == 1
    product.clock.advance(seconds=1)
    planner.post(f"{url}/undo", {})
    assert planner.get("/p/data/1.csv").status_code == 404


def test_a_heading_that_begins_the_name_is_not_repeated(product):
    planner = product.browser(PLANNER)
    imported(planner, "จังหวัด,ปี,รายการ,จำนวนการใช้บริการ,หน่วย\nลำปาง,2565,จำนวนการใช้บริการห้องสมุด,70,คน\n")
    assert texts_at_xpath(planner.get("/data"), "//*[@data-measure]//a") == ["จำนวนการใช้บริการห้องสมุด"]


def test_a_preview_that_was_already_imported_says_so(product):
    planner = product.browser(PLANNER)
    url = upload(planner, HOTELS).location
    first, second = (form_of(planner.get(url)) for _tab in range(2))
    planner.post(*first)

    ((style, text),) = flashed(planner, planner.post(*second))

    assert (style, "ไม่ได้นำเข้าซ้ำ" in text, values(product)) == ("due", True, [120, 130])
