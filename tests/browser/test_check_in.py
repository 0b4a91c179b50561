"""A consultation of 200 invitees, from a reply on a phone through the door to the minutes."""

from __future__ import annotations

import pytest
import segno
from playwright.sync_api import Page, expect

from tests.browser.test_a_plan_by_hand import write_date
from tests.support.browser import look, served, sign_in, submit_task
from tests.support.drafting import LAMPANG
from tests.support.invitations import THAI_KEYS, links_of, to_the_invitations
from tests.support.product import Product
from tests.support.writing import WRITERS

pytestmark = pytest.mark.browser
FAKE_CAMERA = """async source => {
  const image = Object.assign(new Image(), {src: source});
  await image.decode();
  const canvas = Object.assign(document.createElement("canvas"), {width: 640, height: 480});
  const context = canvas.getContext("2d");
  context.fillStyle = "#bbb";
  context.fillRect(0, 0, 640, 480);
  context.rotate(0.2);
  setInterval(() => context.drawImage(image, 220, 40), 100);
  navigator.mediaDevices.getUserMedia = async () => canvas.captureStream();
}"""


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).first.click()


def reply_and_comment(phone: Page, link: str) -> None:
    phone.goto(link)
    phone.get_by_label("จะส่งผู้แทน").check()
    phone.locator("#representative").fill("นางสมมติ รองนายก")
    press(phone, "ส่งแบบตอบรับ")
    expect(phone.get_by_role("status")).to_be_visible()
    phone.locator("#text").fill("ขอให้เพิ่มฝายชะลอน้ำ")
    phone.locator("[name=comment]").click()
    expect(phone.locator("blockquote")).to_have_text("ขอให้เพิ่มฝายชะลอน้ำ")
    look(phone, "invitation")


def add_late_invitee(page: Page, meeting: str) -> None:
    page.goto(meeting)
    page.locator("summary", has_text="เพิ่มผู้รับเชิญ").click()
    page.locator("#name").fill("สภาเด็กสมมติ")
    page.locator("#sector").select_option("civil")
    press(page, "เพิ่มผู้รับเชิญ")
    expect(page.locator("[data-address]")).to_contain_text("/p/i/")
    look(page, "invitee")


def check_in_at_the_desk(page: Page, meeting: str, links: list[str]) -> None:
    """Check in the holders of the links, the late invitee by name, and a walk-in."""
    page.goto(f"{meeting}/door")
    page.locator("h1").click()
    page.route("**/door", lambda route: route.abort(), times=1)  # the hall's network drops one request
    page.keyboard.type(f"{links[0]}\n")
    for link in (*links[1:], links[0]):
        page.keyboard.insert_text(link.translate(THAI_KEYS))
        page.keyboard.press("Enter")
    expect(page.locator("[data-result=repeated]")).to_contain_text("นางสมมติ", timeout=30_000)
    page.keyboard.type("สภาเด็ก\n")
    page.locator("[data-result=search] [value=attended]").click()
    expect(page.locator("[data-door] [data-count]")).to_contain_text(f"{len(links) + 1} จาก")
    look(page, "door")
    page.locator("#name").fill("ชมรมจักรยานสมมติ")
    page.keyboard.press("Enter")
    expect(page.locator("[name=remove]")).to_have_count(1)


def scan_with_the_camera_and_undo(phone: Page, meeting: str, link: str) -> None:
    assert "camera=(self)" in phone.goto(f"{meeting}/door").headers["permissions-policy"]
    phone.evaluate(FAKE_CAMERA, segno.make(link, error="m").png_data_uri(scale=6))
    phone.locator("[data-camera]").click()
    expect(phone.locator("[data-result=arrived]")).to_be_visible()
    phone.locator("[data-camera]").click()
    look(phone, "door")
    phone.locator("[data-result] [value=absent]").click()
    expect(phone.locator("[data-result=undone]")).to_be_visible()


def tick_the_list(page: Page, meeting: str, numbers: str) -> None:
    page.goto(f"{meeting}/list")
    page.locator("#numbers").fill(numbers)
    press(page, "บันทึกผู้มาประชุม")
    page.wait_for_url(meeting)


def record_the_minutes(product: Product, page: Page, address: str, key: str) -> None:
    page.goto(f"{address}/tasks/{product.task(key, 'hold_meeting').id}")
    write_date(page.locator("form[data-draft]"), "วันที่ประชุม", product.day())
    page.locator("[name='v:summary']").fill("ที่ประชุมเห็นพ้องกับร่างแผน")
    submit_task(page, page.locator("button", has_text="บันทึกรายงานการประชุม").first)


def consult_200_invitees(product: Product, desk: Page, phone: Page, address: str, key: str = LAMPANG) -> None:
    """Run a signed consultation whose meeting is ten days away."""
    links = [address + link for link in links_of(product, key)]
    reply_and_comment(phone, links[0])
    product.clock.advance(days=10)
    for page in (desk, phone):
        sign_in(page, address, person=product.holder(WRITERS).actor.id)
    desk.goto(f"{address}/participation/TH-52/invitations")
    meeting = address + desk.locator("[data-row-link]").first.get_attribute("href")
    add_late_invitee(desk, meeting)
    check_in_at_the_desk(desk, meeting, links[:20])
    scan_with_the_camera_and_undo(phone, meeting, links[-1])
    tick_the_list(desk, meeting, "15-170")
    record_the_minutes(product, desk, address, key)
    assert "hold_meeting" not in product.open(key)
    for page in (desk, phone):
        page.goto(f"{meeting}?q=00")
        expect(page.locator("[data-sectors] tfoot td")).to_have_text(["201", "1", "171", "1", "1", "–"])
        look(page, "meeting")


def test_200_invitees_reach_the_minutes_without_being_typed_again(product: Product, desk: Page, phone: Page) -> None:
    to_the_invitations(product, 200)
    with served(product.app) as address:
        consult_200_invitees(product, desk, phone, address)
