"""Planners and owning offices maintain measures through the pages' own forms."""

import datetime as dt
from contextlib import contextmanager
from decimal import Decimal

import pytest

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.workflows.data.decisions import undo_batches, withdraw_series
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.measures import archive_measure, owner_position, possible_owners
from tests.support.data.catalogue import Catalogue, record_values
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import DONE_THEN_NOT, refusal_keeps, tones_of_two_tabs
from tests.support.pages.form_users import FormUsers, text_at_xpath

PLANNER = "province_strategy@TH-52"
EDIT, VALUE, SOURCES = (f"/data/measures/1/{page}" for page in ("edit", "value", "sources"))


@contextmanager
def stored(product):
    with product.engine.unit_of_work() as uow:
        yield Catalogue(uow.session)


def numbers(product):
    with stored(product) as data:
        return data.numbers


def submit(user, address, page=None, office=PLANNER, **answers):
    return user.send(office, user.read(office, address) if page is None else page, address, answers)


@pytest.fixture
def user(product):
    with stored(product) as data:
        data.record({"2023": 12})
    return FormUsers(product)


def test_a_planner_adds_a_measure_and_its_first_value(product):
    user = FormUsers(product)
    page = submit(user, "/data/measures/new", name="<b>ป่า</b>", unit="={{ไร่}}", period_kind="fiscal_quarter")
    assert "(={{ไร่}})" in text_at_xpath(page)

    page = submit(user, VALUE, page, period="ไตรมาส ๑/๒๕๖๘", number="๑,๒๓๔.๕๐", source="กรมป่าไม้")

    assert "<b>ป่า</b>" in text_at_xpath(page, "//h1")
    assert numbers(product) == {"2025-Q1": Decimal("1234.5")}
    submit(user, VALUE, number="1300")
    assert numbers(product)["2025-Q2"] == 1300


def test_implausible_values_are_saved_only_after_a_question(product, user):
    for period, number, question in [("2566", 13, "มีค่า 12"), ("2567", 1300, "สิบเท่า"), ("2576", 1400, "ยังมาไม่ถึง")]:
        before = numbers(product)
        page = submit(user, VALUE, period=period, number=number)
        assert question in text_at_xpath(page, "//*[@data-questions]")
        assert numbers(product) == before
        submit(user, VALUE, page)

    assert numbers(product) == {"2023": 13, "2024": 1300, "2033": 1400}


def test_a_correction_asks_only_if_a_colleague_was_quicker(product, user):
    address = f"{VALUE}?series=1&period=2023"
    stale = user.read(PLANNER, address)
    submit(user, address, number=13)

    assert "มีค่า 13" in text_at_xpath(submit(user, address, stale, number=14))
    assert numbers(product) == {"2023": 13}
    assert submit(user, address, url="https://example.org/a").xpath("//a[@href='https://example.org/a']")


def test_a_refusal_says_what_to_do_and_keeps_the_input(product, user):
    for answers, remedy in [
        ({"period": "ธ.ค. 67"}, "ปี 2567"),
        ({"period": "ปีงบประมาณ 2567"}, "ปี 2567"),
        ({"period": "2565-2567"}, "Q1/2567"),
        ({"period": "เมื่อวาน"}, "Q1/2567"),
        ({"number": "1,5"}, "1,234.5"),
        ({"number": "9" * 21}, "20 หลัก"),
        ({"status": "pending"}, "ลบตัวเลข"),
        ({"status": "expected", "number": ""}, "วันที่คาดว่า"),
        ({"url": "www.example.org"}, "https://"),
    ]:
        page = submit(user, VALUE, **{"number": "13", "source": "สำรวจเอง", **answers})
        assert remedy in text_at_xpath(page, "//*[@data-error-summary]"), answers
        assert page.xpath("//input[@value='สำรวจเอง']")

    assert numbers(product) == {"2023": 12}


def test_an_edit_is_logged_and_does_not_overwrite_a_colleagues(product, user):
    stale = user.read(PLANNER, EDIT)
    submit(user, EDIT, name="ผู้มาเยือน", direction="up", every=2, delay_days=0, method_since=dt.date(2020, 1, 1))

    refused = submit(user, EDIT, stale, name="ผู้เข้าพัก", meaning="นับที่ด่าน")

    assert "นับที่ด่าน" in text_at_xpath(refused)
    assert "“ผู้มาเยือน”" in text_at_xpath(refused)
    assert "จำนวนนักท่องเที่ยว → ผู้มาเยือน" in text_at_xpath(refused)
    submit(user, EDIT, refused, name="ผู้มาเยือน")
    with stored(product) as data:
        assert (data.measure.name, data.measure.meaning) == ("ผู้มาเยือน", "นับที่ด่าน")
        assert (data.measure.method_since, data.measure.expected_on) == (dt.date(2020, 1, 1), dt.date(2025, 12, 31))


def test_an_archived_measure_leaves_the_list_until_it_is_restored(user):
    for listed in (False, True):
        submit(user, "/archive", user.read(PLANNER, EDIT))
        assert ("จำนวนนักท่องเที่ยว" in text_at_xpath(user.read(PLANNER, "/data"))) == listed


def test_readers_see_which_source_the_owner_chose_and_why(product, user):
    with stored(product) as data:
        data.record({"2023": 15}, "กรมการปกครอง")
    page = user.read(PLANNER, SOURCES)
    page.xpath("//main//input[@type='radio']")[1].checked = True

    submit(user, SOURCES, page, note="นับครบทุกอำเภอ")

    assert numbers(product) == {"2023": 15}
    assert "นับครบทุกอำเภอ" in text_at_xpath(user.read("governor@TH-52", "/data/measures/1"))
    assert "นับครบทุกอำเภอ" in text_at_xpath(user.read("auditor@TH", "/audit/data"))


def test_one_source_can_be_chosen_for_all_pages_but_not_for_later_reports(product, user):
    years = [str(year) for year in range(1960, 2023)]
    with stored(product) as data:
        data.record(dict.fromkeys(years, 10))
        data.record(dict.fromkeys(years, 15), "กรมการปกครอง")
    page = user.read(PLANNER, SOURCES)
    page.xpath("//main//input[@type='radio']")[0].checked = True
    with stored(product) as data:
        data.record({"2023": 15}, "กรมการปกครอง")

    submit(user, SOURCES, page, source="กรมการปกครอง")

    assert numbers(product) == dict.fromkeys(years, 15) | {"2022": 10, "2023": 12}


def test_the_office_that_a_source_names_maintains_only_its_own_measure(product):
    with stored(product) as data:
        office = next(one for one in possible_owners(data.session, "TH-52") if one.kind == "agency")
        data.record({"2023": 12}, office.name_th)
        data.record({"2023": 1}, name="โรงแรม")
        owner = owner_position(data.session, data.measure)
        assert owner == f"agency@{office.code}"
    user, actor = FormUsers(product), product.holder(owner).actor

    submit(user, VALUE, office=owner, number=13)
    submit(user, EDIT, office=owner, discontinued=True)

    assert not user.read(owner, EDIT).xpath("//*[@name='v:owner']")
    with stored(product) as data:
        assert (data.numbers["2024"], data.measure.expires_on) == (13, None)
        for name in ("โรงแรม", "รายการใหม่"):
            with pytest.raises(NotAuthorized):
                record_values(data.session, {"2024": 2}, name=name, actor=actor, now=product.clock.now())


@pytest.mark.usefixtures("user")
def test_readers_change_nothing_and_another_province_finds_nothing(product):
    for position, error in [("governor@TH-52", NotAuthorized), ("province_strategy@TH-51", MeasureNotFound)]:
        by = {"actor": product.holder(position).actor, "now": product.clock.now()}
        with stored(product) as data:
            with pytest.raises(error):
                archive_measure(data.session, 1, **by)
            with pytest.raises(error):
                undo_batches(data.session, [1], **by)
            for target in ({"series_id": 1}, {"measure_id": 1}):
                with pytest.raises(error):
                    record_values(data.session, {"2023": 1}, catalogue=position[-5:], **target, **by)


def test_an_auditor_finds_entries_and_edits(user):
    submit(user, VALUE, number=13, source="สำรวจเอง")
    submit(user, EDIT, name="ผู้มาเยือน")

    everything, edits = (
        text_at_xpath(user.read("auditor@TH", f"/audit/data{query}")) for query in ("", "?v:act=measure")
    )

    assert "สำรวจเอง" in everything
    assert "→ ผู้มาเยือน" in edits
    assert "สำรวจเอง" not in edits


def test_a_measure_that_stays_as_it_was_is_not_confirmed_as_saved(product, user):
    browser = product.browser(product.holder(PLANNER).actor.id)

    assert tones_of_two_tabs(browser, EDIT, "v:name", {"v:name": "ผู้เยี่ยมเยือน"}) == DONE_THEN_NOT
    assert tones_of_two_tabs(browser, EDIT, "csrf_token", containing="/archive") == DONE_THEN_NOT


def test_a_reason_without_a_chosen_source_is_refused_and_kept(product, user):
    with stored(product) as data:
        data.record({"2023": 15}, "กรมการปกครอง")
    browser = product.browser(product.holder(PLANNER).actor.id)

    assert refusal_keeps(OpenForm(browser, SOURCES, "note").send({"note": "นับครบทุกอำเภอ"}), "นับครบทุกอำเภอ")


def test_a_withdrawn_series_comes_back_when_it_is_imported_again(product, user):
    with stored(product) as data:
        withdraw_series(data.session, data.measure.id, data.series.id, actor=SYSTEM, now=product.clock.now(), note="ผิด")
        assert data.numbers == {}
        data.record({"2023": 12})
        assert (data.numbers, data.measure.archived_at) == ({"2023": 12}, None)
