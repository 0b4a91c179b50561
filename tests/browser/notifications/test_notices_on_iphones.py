"""Push notifications on iPhones, which need a web app manifest and installation on the home screen."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec
from playwright.sync_api import Browser, expect

from tests.support.pages.browser import SIZES, ConsoleErrors, overflow, sign_in, violations
from tests.support.web import Office

pytestmark = pytest.mark.browser
IPHONE = (
    "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5"
    " Mobile/15E148 Safari/604.1"
)


@pytest.fixture
def office(sqlite_url: str, tmp_path: Path) -> Iterator[Office]:
    """An office that offers notices of the browser."""
    key = tmp_path / "push.pem"
    key.write_bytes(
        ec.generate_private_key(ec.SECP256R1()).private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
        )
    )
    office = Office(sqlite_url, demo=True, push_key=key, mail_from="plans@lampang.go.th")
    yield office
    office.close()


def test_an_iphone_is_told_how_notices_come_and_can_do_it(office: Office, address: str, chromium: Browser) -> None:
    width, height = SIZES["phone"]
    context = chromium.new_context(viewport={"width": width, "height": height}, locale="th-TH", user_agent=IPHONE)
    context.add_init_script("delete window.PushManager")  # as in Safari, until it stands on the home screen
    page = context.new_page()
    complaints = ConsoleErrors(page)
    sign_in(page, address, "สมชาย ใจดี")
    page.goto(f"{address}/notifications/settings")

    expect(page.get_by_text("เพิ่มไปยังหน้าจอโฮม")).to_be_visible()
    expect(page.get_by_text("เบราว์เซอร์นี้แสดงการแจ้งเตือนไม่ได้")).to_be_hidden()
    expect(page.get_by_role("button", name="แจ้งเตือนในเบราว์เซอร์นี้")).to_be_hidden()
    page.locator("#push").scroll_into_view_if_needed()
    found, wider = violations(page), overflow(page)
    devtools = context.new_cdp_session(page)
    manifest = devtools.send("Page.getAppManifest")
    hindrances = devtools.send("Page.getInstallabilityErrors")["installabilityErrors"]
    context.close()

    assert (found, wider, complaints.serious()) == ([], 0, [])
    assert manifest["url"].endswith("/static/app.json")
    assert (manifest["errors"], hindrances) == ([], [])
    assert manifest["manifest"]["startUrl"] == f"{address}/tasks"
