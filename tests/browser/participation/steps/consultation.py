"""An invitee replies on a phone, and staff record arrivals."""

from __future__ import annotations

import segno
from playwright.sync_api import Page, expect

from tests.support.pages.browser import assert_accessible
from tests.support.participation.invitations import THAI_KEYS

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
    assert_accessible(phone, "invitation")


def add_late_invitee(page: Page, meeting: str) -> None:
    page.goto(meeting)
    page.locator("summary", has_text="เพิ่มผู้รับเชิญ").click()
    page.locator("#name").fill("สภาเด็กสมมติ")
    page.locator("#sector").select_option("civil")
    press(page, "เพิ่มผู้รับเชิญ")
    expect(page.locator("[data-address]")).to_contain_text("/p/i/")
    assert_accessible(page, "invitee")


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
    page.keyboard.type("สภาเด็กสมมติ\n")
    expect(page.locator("[data-result]:not([data-result=search])")).to_have_count(0)
    page.locator("[data-result=search] [value=attended]").click()
    expect(page.locator("[data-door] [data-count]")).to_contain_text(f"{len(links) + 1} จาก")
    page.locator("#name").fill("ชมรมจักรยานสมมติ")
    page.keyboard.press("Enter")
    expect(page.locator("[name=remove]")).to_have_count(1)


def scan_with_the_camera_and_undo(phone: Page, meeting: str, link: str) -> None:
    assert "camera=(self)" in phone.goto(f"{meeting}/door").headers["permissions-policy"]
    phone.evaluate(FAKE_CAMERA, segno.make(link, error="m").png_data_uri(scale=6))
    phone.locator("[data-camera]").click()
    expect(phone.locator("[data-result=arrived]")).to_be_visible()
    phone.locator("[data-camera]").click()
    assert_accessible(phone, "door")
    phone.locator("[data-result] [value=absent]").click()
    expect(phone.locator("[data-result=undone]")).to_be_visible()


def tick_the_list(page: Page, meeting: str, numbers: str) -> None:
    page.goto(f"{meeting}/list")
    page.locator("#numbers").fill(numbers)
    press(page, "บันทึกผู้มาประชุม")
    page.wait_for_url(meeting)
