"""Opinions are sorted and answered by keyboard, at a desk and on a phone."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.promises import BEFORE, WHY, promise, resolve, set_budget, submit
from tests.support.pages.browser import assert_accessible, flaws, overflow, sign_in, violations, write_date
from tests.support.pages.unsaved_warning import warns_on_reload
from tests.support.participation.answers import REPORT, to_amending, write_chapter
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import CHAPTER, WEIR, enter_opinions, group_opinions, open_hearing, uid_of
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS

pytestmark = [pytest.mark.browser, pytest.mark.slow]

CONTRAST = "async () => (await axe.run('.disposition', { runOnly: ['color-contrast'] })).passes[0].nodes.length"


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def test_a_topic_is_filled_and_answered_by_keys(product, address, desk, phone):
    (alone, _other) = enter_opinions(product, "หน้าแล้งน้ำประปาไม่ไหล ขอถังเก็บน้ำที่หมู่ 6", "<b>" + "w" * 90, on_what=WEIR)
    dust = group_opinions(
        product, "ห้องปลอดฝุ่นในศูนย์เด็กเล็ก", enter_opinions(product, *["ขอห้องปลอดฝุ่น"] * 3, "ลูกไอทั้งเดือน"), "partly"
    )
    road = group_opinions(product, "ไฟถนนดับ", enter_opinions(product, *(f"ไฟถนนดับที่หมู่ {n}" for n in range(21))))
    for page in (phone, desk):
        sign_in(page, address, person=product.holder(WRITERS).actor.id)
    paths = ("", f"/topics/{dust}", "/register?group=-", f"/register/{alone}", "/reasons")
    for path in ("/opinions", *(DESK + path for path in paths)):
        phone.goto(address + path)
        assert flaws(phone) == [], path

    desk.goto(f"{address}{DESK}/register?group=-")
    for key in ("j", "Space", "j", "Space"):
        desk.keyboard.press(key)
    desk.fill("#topic-named", "น้ำ")
    desk.keyboard.press("Enter")
    expect(desk.locator("#messages")).to_contain_text("จัด 2 ความเห็นเข้าเรื่อง “น้ำ”")
    desk.goto(f"{address}{DESK}/topics/{road}")
    desk.keyboard.press("3")
    desk.press("#answer summary", "Enter")
    desk.press("[data-template=passed_on]", "Enter")
    desk.keyboard.insert_text("ซ่อมโดยเร็ว")
    desk.press("[rel=next]", "Enter")
    expect(desk.locator("#wordings li")).to_have_count(1)
    expect(desk.locator("#reason")).to_have_value("เรื่องนี้มีหน่วยงานดูแลโดยตรง จึงส่งเรื่องไปเพื่อให้ ซ่อมโดยเร็ว")
    desk.fill("#passed_to", "แขวงทางหลวง")
    desk.keyboard.press("Enter")
    expect(desk.locator("#topic-title")).to_have_text("น้ำ")
    expect(desk.locator("[data-done]")).to_have_text("ตอบแล้ว 25 จาก 27 ความเห็น")


def test_an_effect_is_chosen_and_the_public_reads_the_changed_line(product, address, desk, phone):
    weir = group_opinions(product, "ฝาย", enter_opinions(product, "ขอฝาย"), "accepted")
    group_opinions(product, "ไฟถนน", enter_opinions(product, "ไฟดับ"), "passed_on")
    to_amending(product)
    write_chapter(product, 15)
    sign_in(desk, address, person=product.holder(WRITERS).actor.id)
    desk.goto(f"{address}{DESK}/topics/{weir}/effects")
    assert_accessible(desk, "opinions-effect")
    desk.click("[name=changed]")
    desk.wait_for_url("**/release")
    desk.goto(f"{address}{DESK}/effects")
    expect(desk.locator("h1")).to_have_text("ทุกเรื่องที่รับมีผลต่อแผนแล้ว")
    assert_accessible(desk, "opinions-effects")
    desk.goto(f"{address}{DESK}/report")
    assert_accessible(desk, "opinions-report")
    product.act(LAMPANG, "amend_draft", {"edition": 2})
    product.act(LAMPANG, "publish_answers", {}, "publish")

    phone.goto(address + REPORT)
    assert_accessible(phone, "public-report")
    phone.get_by_role("link", name="ดูข้อความที่แก้").click()
    expect(phone.locator("ins")).to_have_text("15")
    assert_accessible(phone, "public-answer")


def test_a_planner_explains_a_lost_effect_and_the_public_reads_the_reason(product, address, desk, phone):
    group = promise(product)
    resolve(product, "return")
    set_budget(product, BEFORE)
    sign_in(desk, address, person=product.holder(WRITERS).actor.id)
    desk.goto(f"{address}/tasks/{product.task(LAMPANG, 'amend').id}")
    assert_accessible(desk, "lost-effect-task")
    desk.click("[data-lost-effects] a")
    assert_accessible(desk, "lost-effect-reason")
    desk.fill("#reason", WHY)
    desk.get_by_role("button", name="บันทึกเหตุผล").click()
    expect(desk.locator("[data-standing=reverted]")).to_contain_text(WHY)
    submit(product, 3)

    phone.goto(f"{address}{REPORT}/{group}")
    expect(phone.locator("[data-standing=reverted]")).to_contain_text(WHY)
    assert_accessible(phone, "lost-effect-public")


def test_outcomes_differ_in_colour_icon_and_words_in_both_themes(product, address, desk):
    def differ(selector, read):
        found = [desk.locator(selector.format(f"[data-disposition={code}]")).first.evaluate(read) for code in codes]
        return len(set(found)) == len(codes)

    codes, me = ("accepted", "partly", "declined", "noted"), OpinionRegisterClient(product)
    topics = [
        group_opinions(product, f"เรื่องที่ {n}", enter_opinions(product, f"ขอฝาย {n}"), code)
        for n, code in enumerate(codes)
    ]
    to_amending(product)
    write_chapter(product, 15)
    for topic in topics[:2]:
        me.send(me.open(f"/topics/{topic}/effects"), "/effects", changed=uid_of(product, CHAPTER))
    product.act(LAMPANG, "amend_draft", {"edition": 2})
    product.act(LAMPANG, "publish_answers", {}, "publish")
    sign_in(desk, address, person=product.holder(WRITERS).actor.id)

    for theme in ("dark", "light"):
        desk.emulate_media(color_scheme=theme)
        for path in (DESK, REPORT):
            desk.goto(address + path)
            for read in ("getComputedStyle(one).color", "one.querySelector('svg').innerHTML", "one.textContent"):
                assert differ(".disposition{}", f"one => {read}"), (theme, path, read)
            assert violations(desk) == []
            assert desk.evaluate(CONTRAST) == desk.locator(".disposition").count()
        assert differ("{} .chart-bar", "one => getComputedStyle(one).fill")
    assert overflow(desk) <= 0


def test_unsaved_input_warns_before_leaving_but_not_on_saving(product, address, desk):
    enter_opinions(product, "ขอฝาย")
    topic = group_opinions(product, "ถนน", enter_opinions(product, "ขอถนน"))
    sign_in(desk, address, person=product.holder(WRITERS).actor.id)
    desk.goto(f"{address}{DESK}/register")
    desk.fill("main [name=q]", "ฝาย")
    assert not warns_on_reload(desk)
    for path, edit in (
        ("/sort", lambda: desk.fill("[name^=topic-]", "น้ำ")),
        ("/key", lambda: desk.select_option("#sector", index=1)),
        (f"/topics/{topic}", lambda: desk.fill("#reason", "รับทราบ")),
        ("/release", lambda: desk.check("[value=hide]")),
    ):
        desk.goto(address + DESK + path)
        assert not warns_on_reload(desk), path
        edit()
        assert warns_on_reload(desk), path

    desk.on("dialog", lambda dialog: dialog.dismiss())
    desk.click("main .btn-primary")
    desk.wait_for_url("**/sort")
    desk.goto(f"{address}{DESK}/release?view=hidden")
    expect(desk.locator("[data-opinion]")).to_contain_text("ขอฝาย")


def test_the_governor_shortens_the_period_and_the_public_reads_the_order(product, address, phone):
    sign_in(phone, address, person=product.holder("governor@TH-52").actor.id)
    phone.goto(f"{address}{DESK}/announce")
    phone.get_by_role("link", name="ย่นระยะเวลารับความเห็น").click()
    expect(phone.locator("#command-form")).to_be_visible()
    assert flaws(phone) == []
    form = phone.locator("#command-form")
    write_date(form, "วันสุดท้ายที่รับความเห็นตามคำสั่ง", product.day(2))
    form.get_by_label("เหตุผล").fill("ก.น.บ. เลื่อนกำหนดส่งแผนให้เร็วขึ้น")
    form.get_by_label("เลขที่คำสั่ง").fill("2145/2569")
    form.get_by_role("button", name="ตรวจทานคำสั่ง").click()
    expect(phone.locator("[data-confirmation]")).to_contain_text("2145/2569")
    assert flaws(phone) == []
    phone.get_by_role("button", name="ออกคำสั่งและเผยแพร่").click()
    expect(phone.locator("[data-early-closing]")).to_be_visible()
    phone.goto(f"{address}/p/TH-52")
    expect(phone.locator("[data-early-closing]")).to_contain_text("2145/2569")
    assert flaws(phone) == []
