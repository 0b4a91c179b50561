"""Importing a plan's text from Word has a preview, can be repeated safely and never overwrites typed text."""

from __future__ import annotations

import io
import json
from pathlib import Path

import pytest
from lxml import html

from saanphaen.engine import TaskFilter
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.plans.projects.importing import word_import, word_preview
from saanphaen.workflows.plans.content.imports.paragraphs import text_of
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.documents import forms
from tests.support.command import Command
from tests.support.files.word_files import BOLD, PICTURE, document, p, r, table
from tests.support.files.word_text import TEXT, bold
from tests.support.imports.list_files import rewritten, workbook
from tests.support.imports.project_lists import HEADS
from tests.support.imports.project_lists import upload as upload_list
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.word_chapter import map_png, thai_chapter
from tests.support.plans.writing import DESK, add_content_object, chapter, content_of, form_in, save_object_form
from tests.support.plans.writing_pages import AGRI, assign_part
from tests.support.product import Product

FORM = f"{LAMPANG}/import/text"


def upload(browser, *body: str, file: bytes | None = None, **fields: str):
    data = fields | {"file": (io.BytesIO(document(*body) if file is None else file), "แผน.docx")}
    return browser.post(FORM, data, content_type="multipart/form-data")


def take(browser, address: str, shown=None, **ticks: str):
    action = address.partition("?")[0]
    seen = form_in(shown or browser.get(address), action)
    return browser.get(browser.post(action, seen | ticks).location)


def outline(product: Product) -> dict[str, str]:
    return {f"{number} {one.body.name}": one.uid for number, one in numbered_chapters(content_of(product))}


def texts_of(product: Product, uid: str) -> list[str]:
    return list(map(text_of, content_of(product).items[uid].body.blocks))


def plan_text(rain: str = "ฝนตก ๑,๖๓๑ มม.") -> list[str]:
    return [
        p("หน้าปก"),
        p("บทที่ ๑ ข้อมูลเพื่อการพัฒนา", style=1),
        p("๑.๑ ประวัติ", style=2),
        p("เมืองเก่า ", r("&lt;b>", BOLD)),
        p("๑.๒ สภาพทั่วไปของจังหวัดลำปาง", style=2),
        p("๑.๒.๑ ที่ตั้ง", style=3),
        p("ภาคเหนือ"),
        p("ตอนบน"),
        p(PICTURE),
        p(rain),
        table(("อำเภอ", "ปี"), ("งาว", "1")),
        p("ภาคผนวก", style=1),
        p("รายชื่อ"),
    ]


def test_a_document_is_previewed_taken_and_taken_anew_around_what_was_typed(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    planner.post(f"{DESK}/begin", {"from": "template"})
    began = outline(drafting)
    general = began["1.1 สภาพทั่วไปของจังหวัด"]
    assert f'"{FORM}"' in planner.get(DESK).text
    refused = upload(planner, file=b"%PDF-1.7")
    assert (refused.status_code, "PDF" in texts_at(refused, "//*[@data-error-summary]")[0]) == (422, True)

    address = upload(planner, *plan_text()).location
    shown = planner.get(address)
    assert [one.rpartition(": ")[2] for one in texts_at(shown, "//*[@data-chapter]/p[1]")] == [
        "1 ข้อมูลเพื่อการพัฒนา",
        "1.1 ประวัติ",
        "1.2 สภาพทั่วไปของจังหวัด",
        "3 ภาคผนวก",
    ]
    assert [("หน้าปก" in one, "รูปภาพ" in one) for one in texts_at(shown, "//*[@data-notices]//li")] == [(1, 0), (0, 1)]
    assert (outline(drafting), texts_at(shown, "//*[@data-added]//p")[0]) == (began, "เมืองเก่า <b>")

    save_object_form(planner, general, {"lines": "พิมพ์เอง"})
    stale = take(planner, address, shown, skip="11")
    assert "มีผู้แก้ไขแผน" in stale.text
    assert texts_at(stale, "//*[@checked]/../label/span") == [": ภาคผนวก"]
    take(planner, address, skip="11")
    lines = ["พิมพ์เอง", "๑.๒.๑ ที่ตั้ง", "ภาคเหนือ", "ตอนบน", "ฝนตก ๑,๖๓๑ มม.", "อำเภอ | ปี\nงาว | 1"]
    assert texts_of(drafting, general) == lines
    assert [name for name, uid in outline(drafting).items() if uid not in began.values()] == ["1.1 ประวัติ"]

    own = form_in(planner.get(f"{DESK}/{general}"), general)["lines"]
    save_object_form(planner, general, {"lines": own.replace("ตอนบน", "ตอนบนสุด")})
    address = upload(planner, *plan_text("ฝนน้อย")).location
    shown = planner.get(address)
    assert texts_at(shown, "//*[@data-replaced]/p") == ["ฝนตก ๑,๖๓๑ มม."]
    assert texts_at(shown, "//*[@data-spared]/p") == ["พิมพ์เอง", "ตอนบนสุด"]
    take(planner, address)
    assert texts_of(drafting, general) == [*lines[:3], "ตอนบนสุด", "ฝนน้อย", *lines[5:]]

    before, again = content_of(drafting).items, upload(planner, *plan_text("ฝนน้อย")).location
    assert texts_at(planner.get(again), "//*[@data-nothing]")
    take(planner, again)
    assert content_of(drafting).items == before
    taken = take(planner, upload(planner, *plan_text("ฝนน้อย")).location, override="5")
    assert texts_of(drafting, general) == [*lines[1:4], "ฝนน้อย", *lines[5:]]
    assert texts_at(taken, "//*[@data-replaced]/p") == ["พิมพ์เอง", "ตอนบนสุด"]

    titles = ("บทที่หนึ่ง ข้อมูลเพื่อการพัฒนา", "(๒) ข้อมูลเชิงเปรียบเทียบ", "ก. บทวิเคราะห์", "2) ประเด็นการพัฒนา")
    before = outline(drafting)
    take(planner, upload(planner, *(one for title in titles for one in (p(title, style=1), p("เติม")))).location)
    assert (outline(drafting), texts_of(drafting, began["2.1 บทวิเคราะห์"])) == (before, ["เติม"])

    take(planner, upload(planner, p("ข้อมูลเพื่อการพัฒนา", style=1), p("ประชากร", style=2), p("เจ็ดแสนคน")).location)
    assert "1.4 ประชากร" in outline(drafting), "behind what has text, before the two that are still empty"

    listed = upload_list(planner, workbook(HEADS, ("ฝาย", "", "", 5000))).location
    crossed = (listed.replace("/import/", "/import/text/"), again.replace("/text", ""))
    assert [planner.get(one).status_code for one in crossed] == [404, 404]
    assert texts_at(planner.get(f"{LAMPANG}/import"), "//*[@aria-labelledby='lists']//a") == ["บัญชี.xlsx"]


def test_an_office_brings_text_only_into_its_chapters(drafting: Product) -> None:
    other, own = add_content_object(drafting, chapter("ข้อมูล", "ลับ")), add_content_object(drafting, chapter("เกษตร"))
    planner, office = drafting.browser(PLANNER), drafting.browser(drafting.holder(AGRI).actor.id)
    body = (p("ข้อมูล", style=1), p("ก"), p("เกษตร", style=2), p("ข"), p("ข้าว", style=3), p("ค"), p("ใหม่", style=1))
    assert upload(office, *body).status_code == 403
    assign_part(planner, own)

    address = upload(office, *body).location
    assert "ลับ" not in texts_at(office.get(address), "//main")[0]
    assert len(texts_at(take(office, address), "//*[@data-chapter='left']")) == 2

    chapters = outline(drafting)
    assert list(chapters) == ["1 ข้อมูล", "2 เกษตร", "2.1 ข้าว"]
    assert [texts_of(drafting, uid) for uid in (other, own, chapters["2.1 ข้าว"])] == [["ลับ"], ["ข"], ["ค"]]
    assert office.get(upload(planner, *body).location).status_code == 404

    for stray in ((p("ท่องเที่ยว", style=1), p("ก")), (p("ก"),)):
        assert "ทั้งหมดเข้าบท" in texts_at(office.get(upload(office, *stray).location), "//*[@data-nothing]")[0]
    assert "“นำเข้าข้อความจาก Word”" in texts_at(upload_list(office, document(p("ก"))), "//main")[0]

    assert f'"{FORM}?into={own}"' in office.get(f"{DESK}/{own}").text
    body = (p("ไม่มีหัวข้อ"), p("เกษตร", style=1), p("ง"), p("ประมง", style=1), p("จ"))
    shown = office.get(upload(office, *body, into=other).location)
    assert [one.partition(" ")[2] for one in texts_at(shown, "//*[@id='into']/*")[1:]] == ["2 เกษตร", "2.1 ข้าว"]
    assert "ไม่มีหัวข้อ" in texts_at(shown, "//*[@data-notices]")[0]
    assert texts_at(take(office, upload(office, *body).location, into=own), "//*[@id='take']"), "it is shown first"
    take(office, upload(office, *body, into=own).location)
    assert [texts_of(drafting, uid) for uid in (own, outline(drafting)["2.2 ประมง"])] == [["ไม่มีหัวข้อ", "ง"], ["จ"]]

    with drafting.engine.reading() as read:
        (task,) = read.tasks.find(TaskFilter(process_id="plan-part"))
    assign_part(planner, add_content_object(drafting, chapter("ป่าไม้")))
    tab = form_in(office.get(f"{DESK}/{own}"), own) | {"lines": "สาย"}
    with drafting.engine.unit_of_work(drafting.holder(AGRI).actor) as uow:
        uow.tasks.complete(task.id, {})
    late = [office.post(f"{DESK}/{uid}", tab, headers={"Accept": "application/json"}) for uid in (own, other)]
    assert [(one.status_code, "ส่งส่วนนี้แล้ว" in str(one.json)) for one in late] == [(403, True), (403, False)]
    planner.post(f"{DESK}/present", {"uid": own})
    assert "แก้ย่อหน้า" not in texts_at(office.get(f"{DESK}/{own}"), "//*[@data-writers]")[0]


def test_the_command_takes_a_document_once(drafting: Product, tmp_path: Path) -> None:
    pasted, file = add_content_object(drafting, chapter("ก", "ข้อ ๑")), tmp_path / "plan"
    file.write_bytes(document(p("ก", style=1), p("ข้อ 1"), p("ข"), p("ก", style=1), p("ข"), p("ข")))
    run = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)

    def states(*more: str) -> list[str]:
        told = json.loads(run("content", "import", str(file), "--plan", PLAN, "--json", *more).stdout)
        return [one["state"] for one in told["chapters"]]

    assert [states("--dry-run"), states(), states()] == [["changed", "new"]] * 2 + [["unchanged"] * 2]
    assert texts_of(drafting, pasted) == ["ข้อ ๑", "ข"]
    assert "ก → 2 ก: as in the plan" in run("content", "import", str(file), "--plan", PLAN, "--language", "en").stdout


def test_the_book_comes_back_edited_after_the_plan_has_gone_on(
    drafting: Product, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    uid, file = (
        add_content_object(drafting, chapter("ข้อมูล", "ฝนดี", "ดินดี", "อำเภอ | ไร่", "งาว | 11")),
        tmp_path / "book.docx",
    )
    planner, run = (
        drafting.browser(PLANNER),
        Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path),
    )
    monkeypatch.setattr(forms, "as_pdf_book", lambda book, *_more: (b"", [1] * len(book.entries)))
    run("content", "export", PLAN, "--format", "book-docx", str(file))
    for soil in ("ดินร่วน", "ดินทราย"):
        save_object_form(planner, uid, {"lines": f"ฝนดี\n{soil}\nอำเภอ | ไร่\nงาว | 11"})
    edits = ((">ฝนดี<", ">ฝนแล้ง<"), (">๑๑<", ">๑๒<"), (" ข้อมูล<", " สภาพ<"))

    address = upload(planner, file=rewritten(file.read_bytes(), *((a.encode(), b.encode()) for a, b in edits))).location

    assert "“ข้อมูล”" in texts_at(take(planner, address), "//*[@data-chapter='changed']")[0]
    assert outline(drafting) == {"1 สภาพ": uid}
    assert texts_of(drafting, uid) == ["ฝนแล้ง", "ดินทราย", "อำเภอ | ไร่", "งาว | 12"]


def test_a_chapter_with_a_map_and_a_table_is_previewed_imported_once_and_undone(
    drafting: Product, tmp_path: Path
) -> None:
    uid, planner = add_content_object(drafting, chapter("การบริหารจัดการน้ำ", "พิมพ์เอง")), drafting.browser(PLANNER)
    run, file = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path), tmp_path / "a.docx"
    file.write_bytes(thai_chapter())

    address = upload(planner, file=thai_chapter()).location
    shown = planner.get(address)
    with planner.get(html.fromstring(shown.text).xpath("//*[@data-added]//img/@src")[0]) as image:
        assert image.data == map_png()
    assert texts_at(shown, "//*[@data-added]//td[@colspan=2]") == ["5,000,000"]
    take(planner, address)
    imported = content_of(drafting).items[uid].body
    assert {"image", "table", "section_break"} < {one.kind for one in imported.blocks}
    assert texts_at(planner.get(upload(planner, file=thai_chapter()).location), "//*[@data-nothing]")

    run("imports", "undo", address.rpartition("/")[2])
    assert texts_of(drafting, uid) == ["พิมพ์เอง"]
    run("content", "import", str(file), "--plan", PLAN)
    assert content_of(drafting).items[uid].body == imported


def test_a_full_image_quota_keeps_the_text(drafting: Product, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("saanphaen.workflows.plans.content.storage.images.MAX_UPLOADED_BYTES", 10)
    uid, planner = add_content_object(drafting, chapter("การบริหารจัดการน้ำ")), drafting.browser(PLANNER)

    address = upload(planner, file=thai_chapter()).location
    assert "แผนนี้อัปโหลดรูปภาพครบขีดจำกัดแล้ว" in planner.get(address).text
    take(planner, address)

    assert {one.kind for one in content_of(drafting).items[uid].body.blocks} & {"image", "table"} == {"table"}
    assert any("แผนที่ลุ่มน้ำของจังหวัด" in text for text in texts_of(drafting, uid))


def test_near_headings_go_into_standard_chapters_unless_the_user_chooses_others(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    planner.post(f"{DESK}/begin", {"from": "template"})
    comparison = outline(drafting)["1.2 ข้อมูลเชิงเปรียบเทียบ"]
    headings = ["ข้อมูลพื้นฐานด้านเกษตร", "ข้อมูลพื้นฐานของจังหวัด", "สรุปผลการดำเนินงานที่ผ่านมา", "การวิเคราะห์ SWOT"]
    address = upload(planner, *(part for text in headings for part in (p(text, style=1), p(f"เรื่อง{text}")))).location

    def numbers(page) -> list[str]:
        return [line.rpartition(": ")[2].split()[0] for line in texts_at(page, "//*[@data-chapter]/p[1]")]

    assert numbers(planner.get(address)) == ["3", "1.1", "1.4", "2.1"]
    targets = [f"1:{comparison}", f"5:{comparison}", "7:new", "x:y"]
    shown = take(planner, address, target=targets)
    assert (numbers(shown), texts_of(drafting, comparison)) == (["1.2", "1.1", "1.4", "3"], [])
    assert len(texts_at(shown, "//*[@id='refused-5']")) == 1
    take(planner, address, shown, target=targets, seen_target=targets)
    assert texts_of(drafting, comparison) == ["เรื่องข้อมูลพื้นฐานด้านเกษตร"]


def press(browser, page, choices=None):
    """Send the preview's form with the controls that stand outside it, and open the next page."""
    root = html.fromstring(page.text)
    form = root.get_element_by_id("take")
    form.extend(root.xpath("//*[@form='take']"))
    values = [(name, value) for name, value in form.form_values() if name != "csrf_token"]
    sent = {name: [value for other, value in values if other == name] for name, _value in values}
    for name, value in (choices or {}).items():
        sent[name] = [value] if name.startswith("level-") else [*sent.get(name, []), value]
    return browser.get(browser.post(form.action, sent).location.partition("#")[0])


@pytest.fixture
def long_preview(drafting: Product, monkeypatch: pytest.MonkeyPatch):
    """A planner, and the first of three pages that have one chapter each. The first chapter has typed text."""
    monkeypatch.setattr(word_preview, "_PAGE_SIZE", 1)
    add_content_object(drafting, chapter("น้ำ", "พิมพ์เอง"))
    add_content_object(drafting, chapter("ดิน"))
    planner = drafting.browser(PLANNER)
    body = (part for name in ("น้ำ", "ป่า", "ถนน") for part in (p(name, style=1), p(f"เรื่อง{name}")))
    return planner, planner.get(upload(planner, *body).location)


def test_a_long_preview_keeps_the_choices_of_its_other_pages(drafting: Product, long_preview) -> None:
    planner, first = long_preview
    water, soil = outline(drafting).values()

    second = press(planner, first, {"override": "1", "page": "2"})
    third = press(planner, second, {"target": f"3:{soil}", "page": "3"})
    third = press(planner, third, {"skip": "5", "act": "show"})
    assert [texts_at(page, "//*[@data-chapter]/h2") for page in (first, second, third)] == [["น้ำ"], ["ป่า"], ["ถนน"]]
    first = press(planner, third, {"page": "1"})
    assert html.fromstring(first.text).xpath("//*[@checked]/@id") == ["override-1"]
    result = press(planner, first)
    assert texts_at(first, "//*[@data-counts]") == texts_at(result, "//*[@data-counts]")

    assert [texts_of(drafting, uid) for uid in outline(drafting).values()] == [["เรื่องน้ำ"], ["เรื่องป่า"]]
    assert (list(outline(drafting).values()), len(texts_at(result, "//a[@rel='next']"))) == ([water, soil], 1)


def test_turning_a_page_of_the_outline_saves_its_levels_and_imports_nothing(drafting: Product, monkeypatch) -> None:
    monkeypatch.setattr(word_import, "_OUTLINE_PAGE_SIZE", 2)
    add_content_object(drafting, chapter("ดิน"))
    planner = drafting.browser(PLANNER)
    body = (part for name in ("น้ำ", "ป่า", "ถนน", "ไฟ") for part in (p(name, style=1), p(f"เรื่อง{name}")))
    first = planner.get(upload(planner, *body).location)
    levels = "//*[@data-outline]/ul//select/@name"

    second = press(planner, first, {"level-3": "2", "outline_page": "2"})
    second = press(planner, second, {"level-7": "2", "act": "show"})
    assert [html.fromstring(page.text).xpath(levels) for page in (first, second)] == [
        ["level-1", "level-3"],
        ["level-5", "level-7"],
    ]
    first = press(planner, second, {"outline_page": "1"})
    assert list(outline(drafting)) == ["1 ดิน"]
    press(planner, first)

    assert list(outline(drafting)) == ["1 ดิน", "2 น้ำ", "2.1 ป่า", "3 ถนน", "3.1 ไฟ"]


@pytest.mark.parametrize("button", [{"page": "3"}, {}])
def test_an_edit_to_a_chapter_on_an_earlier_page_outdates_the_preview(drafting: Product, long_preview, button) -> None:
    planner, first = long_preview
    water, _soil = outline(drafting).values()
    second = press(planner, first, {"override": "1", "page": "2"})
    save_object_form(planner, water, {"lines": "พิมพ์ใหม่"})

    again = press(planner, planner.get(second.request.full_path), {"skip": "3", **button})

    assert "มีผู้แก้ไขแผน" in again.text
    assert (texts_at(again, "//*[@data-spared]/p"), texts_at(again, "//*[@checked]")) == (["พิมพ์ใหม่"], [])
    press(planner, again)
    assert (texts_of(drafting, water), len(outline(drafting))) == (["พิมพ์ใหม่", "เรื่องน้ำ"], 3)


def test_a_corrected_outline_is_previewed_before_it_is_imported(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    address = upload(planner, p("น้ำ", style=1), p("ฝาย", style=1), p("คำเตือน", style=1), p("ป่า"), p("ไม้สัก")).location

    shown = take(planner, address, **{"level-2": "2", "level-3": "0", "level-4": "1", "level-99": "1"})

    assert html.fromstring(shown.text).xpath("//*[@data-outline]/ul/li/@data-level") == ["1", "2", "0", "1"]
    take(planner, address, **{"level-2": "2"})
    assert list(outline(drafting)) == ["1 น้ำ", "1.1 ฝาย", "2 ป่า"]
    assert texts_of(drafting, outline(drafting)["1.1 ฝาย"]) == ["คำเตือน"]


def test_an_outline_without_styles_is_confirmed_and_lookalikes_change_together(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    address = upload(planner, bold("1. น้ำ"), bold("ฝาย"), TEXT, bold("อ่าง"), TEXT, bold("บ่อ"), TEXT).location

    refused = take(planner, address)
    assert texts_at(refused, "//*[@data-outline-question='bold_line']//a") == ["ฝาย", "อ่าง", "บ่อ"]
    assert (outline(drafting), texts_at(refused, "//*[@id='take']//*[@data-busy]")) == ({}, [])

    offered = take(planner, address, act="show", **{"level-2": "1"})
    assert texts_at(offered, "//*[@data-lookalikes]//a") == ["อ่าง", "บ่อ"]
    changed = take(planner, address, like="2")
    assert html.fromstring(changed.text).xpath("//*[@data-outline]/ul/li/@data-level") == ["1"] * 4
    confirmed = take(planner, address, act="confirm")
    assert (outline(drafting), texts_at(confirmed, "//*[@data-lookalikes or @data-outline-question]")) == ({}, [])

    take(planner, address)
    assert list(outline(drafting)) == ["1 น้ำ", "2 ฝาย", "3 อ่าง", "4 บ่อ"]
