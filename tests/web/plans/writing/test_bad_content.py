"""The plan content pages handle each kind of invalid input."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from lxml import html
from sqlalchemy import select, text

from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.storage.seal_monitor import SealWatch
from saanphaen.workflows.plans.documents.models import Template
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.documents.rendering.style import shipped_layout, shipped_source
from tests.acceptance.story import LETTER
from tests.support.imports.list_files import OLE, delimited_text, workbook
from tests.support.imports.project_lists import agency, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts, texts_at, words
from tests.support.plans.drafting import CYCLE
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import send, taken
from tests.support.plans.seal_checks import alarmed
from tests.support.plans.working_copy import sign, to_signature, write
from tests.support.plans.writing import (
    DESK,
    add_content_object,
    chapter,
    content_of,
    form_in,
    save_object_form,
    texts_of,
)
from tests.support.plans.writing_pages import PAGE, Window, plan
from tests.support.product import Product

FINDINGS = "//*[@id='findings']//li"


@pytest.fixture
def window(drafting: Product) -> Window:
    plan(drafting, Item(uid="p", body=Project(name="ฝาย")))
    return Window(drafting.browser(PLANNER))


def money(window: Window, *amounts: str) -> dict[str, str]:
    new = window.activities[0]
    return {f"{new}:name": "ก่อสร้าง"} | {f"{new}:money.{2028 + n}/0": one for n, one in enumerate(amounts)}


def found(window: Window, code: str) -> list[str]:
    return fetch_texts(window.browser, PAGE, f"{FINDINGS}[@data-finding='{code}']//a[1]")


def test_typed_text_is_saved_with_its_finding_and_only_the_hand_over_is_refused(drafting: Product, window) -> None:
    (planner, task), uid = (
        taken(drafting, PLAN, "draft"),
        add_content_object(drafting, Indicator(name="ป่า"), add_content_object(drafting, Issue(name="น้ำ"))),
    )
    send(planner)

    window.save(money(window, "ราวล้านหนึ่ง"))
    assert save_object_form(planner, uid, {"targets.2030": "ราวแปดพัน"}).status_code == 303

    assert "ราวล้านหนึ่ง" in found(window, "unreadable")[0]
    assert "ราวแปดพัน" in fetch_texts(planner, f"{DESK}/{uid}", "//*[@id='targets-found']")[0]
    assert fetch_texts(planner, f"{DESK}/{uid}", "//*[@name='targets.2030']/@inputmode") == ["text"]  # with a minus key
    assert fetch_texts(planner, DESK, "//*[@id='writing-next']") == ["แก้ปัญหา 1 ประเภทก่อนส่ง"]
    (mark,) = fetch_texts(planner, f"/tasks/{task}", "//input[@name='shown']/@value")
    refused = planner.confirm(f"/tasks/{task}/complete", {"v:edition": "1", "shown": mark})
    assert (refused.status_code, "draft" in drafting.open(PLAN)) == (422, True)
    ways = [one.partition("#") for one in html.fromstring(refused.text).xpath("//*[@data-blocking]//li/a[1]/@href")]
    assert [fetch_texts(planner, page, f"//*[@id='{field}']/@value") for page, _sign, field in ways] == [
        ["ราวแปดพัน"],
        ["ราวล้านหนึ่ง"],
    ]


def test_money_is_read_as_people_write_it_and_a_dash_is_empty_not_nought(drafting: Product, window) -> None:
    sent = money(window, "๒,๕๐๐,๐๐๐", "2,500,000.-", "2.5 ล้านบาท", "-", "0")

    window.save(sent)

    assert [window.values[key] for key in sent][1:] == ["2,500,000", "2,500,000", "2,500,000", "", "0"]
    assert content_of(drafting).money() == {2028: 250_000_000, 2029: 250_000_000, 2030: 250_000_000, 2032: 0}
    window.save(sent := money(window, "1.2345") | {"total": "1.2345"})
    assert [window.values[key] for key in sent][1:] == ["1.2345"] * 2
    assert [("ล้าน" in one, "“1.2345”" in one) for one in found(window, "small_amount")] == [(True, True)] * 2
    window.save(money(window, "1.2345 ล้าน"))
    assert content_of(drafting).money()[2028] == 123_450_000


def test_years_that_do_not_add_up_to_the_total_name_the_difference(window) -> None:
    window.save(money(window, "5 ล้าน", "2,500,000") | {"total": "8 ล้าน"})

    assert (
        "ต่างกัน 500,000 บาท" in fetch_texts(window.browser, PAGE, f"{FINDINGS}[.//*[contains(@class, 'chip-late')]]")[0]
    )


def test_years_are_buddhist_also_in_date_cells_and_one_outside_the_plan_is_a_finding(drafting: Product, window) -> None:
    uid = add_content_object(drafting, Indicator(name="ป่า"))
    heads = ("ชื่อโครงการ", dt.datetime(2571, 1, 1), "ปี ๒๕๗๒", "พ.ศ. 2580")  # noqa: DTZ001  # as a cell holds it

    take(window.browser, upload(window.browser, workbook(heads, ("ฝาย", 100_000, 200_000, 300_000))).location)
    assert content_of(drafting).money("p") == {2028: 10_000_000, 2029: 20_000_000, 2037: 30_000_000}
    assert ["พ.ศ. 2580" in one for one in found(window, "year_outside")] == [True]
    for year, kept in (("2499", 1956), ("๒๖๐๐", 2057)):
        save_object_form(window.browser, uid, {"baseline": "1", "baseline_year": year})
        assert content_of(drafting).items[uid].body.baseline.year == kept
    Window(window.browser).save({"first_year": "2571", "last_year": "2590"})
    assert len(found(window, "year_outside")) == 2


def test_an_unknown_agency_or_place_is_kept_as_typed_until_it_is_matched(drafting: Product, window) -> None:
    window.save({"unit/0": "ชมรมชาวนา", "place/0": "บ้านลับแล"})

    assert [Window(window.browser).values[key] for key in ("unit/0", "place/0")] == ["ชมรมชาวนา", "บ้านลับแล"]
    assert [one.partition("“")[2] for one in found(window, "unmatched")] == ["ชมรมชาวนา”", "บ้านลับแล”"]
    for address in fetch_texts(window.browser, PAGE, f"{FINDINGS}[@data-finding='unmatched']//a/@href"):
        path, _sign, field = address.partition("#")
        assert len(fetch_texts(window.browser, path, f"//*[@id='{field}']")) == 1, address
    window.save({"unit/0": agency(drafting), "place/0": "อ.งาว"})
    assert found(window, "unmatched") == []


def test_coordinates_that_are_swapped_or_outside_are_shown_on_the_map_and_asked_about(window) -> None:
    window.save(
        {"place/0": "อ.เมืองลำปาง", "place/0/at": "99.49 18.29", "place/1": "อ.งาว", "place/1/at": "13.75, 100.5"}
    )

    page = window.browser.get(PAGE)
    swapped, outside = texts_at(page, "//*[@id='where']/p")
    assert ("สลับกัน" in swapped, "นอกพื้นที่" in outside, len(texts_at(page, "//*[@class='mark-doubt']"))) == (True, True, 2)


def test_a_stale_revision_shows_both_versions(drafting: Product) -> None:
    planner, uid = drafting.browser(PLANNER), add_content_object(drafting, Issue(name="น้ำ"))
    early = form_in(planner.get(f"{DESK}/{uid}"), uid)
    save_object_form(planner, uid, {"objectives": "ของคนแรก"})

    both = planner.post(f"{DESK}/{uid}", early | {"objectives": "ของคนที่สอง"})

    versions = [one.text_content() for one in html.fromstring(both.text).find_class("writing-version")]
    assert (both.status_code, versions) == (409, ["ของคนที่สอง", "ของคนแรก"])


def test_a_sealed_edition_says_that_the_next_is_open_with_what_was_typed(drafting: Product) -> None:
    planner, uid = drafting.browser(PLANNER), add_content_object(drafting, chapter("ฝุ่น", "เดิม"))
    before = planner.get(f"{DESK}/{uid}")
    send(planner)
    drafting.act(PLAN, "draft", {"edition": 1})

    after = planner.get(planner.post(f"{DESK}/{uid}", form_in(before, uid) | {"lines": "ใหม่"}).location)

    assert "data-next-edition" not in before.text
    assert "ฉบับถัดไปเปิดให้เขียนแล้ว สิ่งที่เขียนที่นี่จะอยู่ในฉบับที่ 2" in after.text
    assert (form_in(after, uid)["lines"], texts_of(drafting, uid)) == ("ใหม่", ["ใหม่"])


def test_a_file_that_is_none_is_locked_or_too_large_is_refused_with_its_reason(drafting: Product, monkeypatch) -> None:
    planner, locked = drafting.browser(PLANNER), OLE + "EncryptedPackage".encode("utf-16-le")
    files = (b"", b"%PDF-1.7", workbook(("ก",)), locked, delimited_text(["ก"] * (MAX_COLUMNS + 1)).encode())

    answers = [upload(planner, one) for one in files]

    reasons = [texts_at(one, "//*[@data-error-summary]")[0] for one in answers]
    assert ({one.status_code for one in answers}, len(set(reasons)), content_of(drafting).items) == ({422}, 5, {})
    assert ("รหัสผ่าน" in reasons[3], str(MAX_COLUMNS) in reasons[4]) == (True, True)
    good = workbook(("ชื่อโครงการ", "ปี 2571"), ("ฝาย", 5_000))
    monkeypatch.setattr("saanphaen.workflows.imports.readers.formats.format_detection.MAX_FILE_BYTES", len(good) - 1)
    assert "60 MB" in texts_at(upload(planner, good), "//*[@data-error-summary]")[0], "a byte too many"


def test_a_template_that_fails_names_its_line_and_the_last_good_one_stays(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)
    form = {"unit": "TH-52", "from_year": "2571", "digits": "arabic", "money": "baht", "font": "Sarabun", "note": "ใหม่"}
    form["layout"] = shipped_layout()
    assert admin.post("/forms", form | {"source": shipped_source()}).status_code == 303

    refused = admin.post("/forms", form | {"source": "ก\r\n#ผิด"})

    assert (refused.status_code, "แม่แบบบรรทัดที่ 2" in refused.text, "#ผิด" in refused.text) == (422, True, True)
    with drafting.engine.reading() as read:
        assert read.session.scalars(select(Template.source)).all() == [""]


@contextmanager
def altered(product: Product) -> Iterator[None]:
    """Let the sealed content say another amount, until a backup is restored."""
    change = text("UPDATE content_file SET body = replace(body, :old, :new)")
    with product.engine.unit_of_work() as uow:
        uow.session.execute(text("DROP TRIGGER IF EXISTS content_file_no_update"))
        uow.session.execute(change, {"old": ":250000000", "new": ":950000000"})
    yield
    with product.engine.unit_of_work() as uow:
        uow.session.execute(change, {"old": ":950000000", "new": ":250000000"})


def test_a_broken_seal_stops_every_consent_and_alarms_the_administrator(drafting: Product) -> None:
    admin, watch = drafting.holder("system_admin@TH").actor.id, SealWatch(drafting.engine)
    send(drafting.browser(PLANNER))
    write(drafting)
    to_signature(drafting)
    FormRenderer(drafting.engine, site="").print_due()
    watch(drafting.clock.now())
    with altered(drafting):
        watch(drafting.clock.now())
        assert alarmed(drafting) == []
        watch(drafting.clock.now() + dt.timedelta(days=1))
        assert (told := alarmed(drafting)).count(admin) == 1, "though nobody has opened it"
        assert "เนื้อหาแผนฉบับที่ 1 ไม่ตรงกับที่ส่งไว้" in words(drafting.browser(admin).get("/notifications").text)
        with pytest.raises(SealBroken):
            sign(drafting)
        governor, task = taken(drafting, PLAN, "sign_submission")
        assert (
            len(fetch_texts(governor, f"/tasks/{task}", "//*[@data-severity='blocking']/*[@data-seal-broken]")),
            alarmed(drafting),
        ) == (1, told)
    sign(drafting)

    screener, task = taken(drafting, CYCLE, "screen")
    with altered(drafting):
        (mark,) = fetch_texts(screener, f"/tasks/{task}", "//input[@name='shown']/@value")
        refused = screener.confirm(f"/tasks/{task}/complete", {"v:outcome": "approve", "shown": mark})
        assert (refused.status_code, "screen" in drafting.open(CYCLE)) == (422, True)
        drafting.act(CYCLE, "screen", {}, "approve")
        for _retry in range(5):  # past the page, the recording refuses
            drafting.clock.advance(hours=1)
            drafting.engine.run_due()
        (incident,) = drafting.engine.incidents()
        assert (incident.element_id, "restore the database" in incident.message) == ("record_screening", True)
    drafting.engine.retry_incident(incident.id)
    drafting.engine.run_due()
    assert drafting.engine.incidents() == []
    drafting.act(CYCLE, "close_intake", {"comment": "ปิดรับ"})
    meeting = {
        "meeting_no": "1/2569",
        "meeting_date": drafting.day(),
        "outcomes": [{"plan_key": PLAN, "decision": "approve"}],
    }
    for key, step, values in (
        *((CYCLE, one, meeting) for one in ("regional_review", "policy_resolution", "cabinet_resolution")),
        (PLAN, "announce", {"announced_on": drafting.day(), "url": "https://example.go.th"}),
    ):
        if step == "announce":
            drafting.act(CYCLE, "circulate", LETTER | {"document_date": drafting.day()})
        with altered(drafting), pytest.raises(SealBroken):
            drafting.act(key, step, values)
        drafting.act(key, step, values)


def test_an_edition_with_a_broken_seal_can_be_returned_and_its_page_alarms(drafting: Product) -> None:
    send(drafting.browser(PLANNER))
    write(drafting)
    to_signature(drafting)
    governor, task = taken(drafting, PLAN, "sign_submission")

    with altered(drafting):
        governor.get(f"/tasks/{task}")
        drafting.act(PLAN, "sign_submission", {"comment": "เนื้อหาเสียหาย"}, "return")

    assert drafting.holder("system_admin@TH").actor.id in alarmed(drafting)
