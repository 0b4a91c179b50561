"""One setting decides whose IP addresses are logged, and the public privacy notice says so."""

from __future__ import annotations

import datetime as dt
import json
import stat
from contextlib import closing

import pytest

from saanphaen.engine import SystemClock
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.files.store import DirectoryStore
from tests.support.product import NESDC, Product

CITIZEN = {"X-Forwarded-For": "203.0.113.7", "Referer": "https://example.org/SECRET"}
NOT_KEPT = "เราไม่บันทึกหมายเลข IP ของท่าน"


def logged_text(data_dir):
    return "".join(path.read_text() for path in data_dir.glob("address-log/*"))


@pytest.mark.parametrize(
    ("setting", "routes", "notice"),
    [
        ("nobody", [], NOT_KEPT),
        ("staff", ["/tasks"], "หมายเลข IP ของเจ้าหน้าที่ที่เข้าสู่ระบบ เก็บไว้ 90 วัน"),
        (
            "everybody",
            ["/tasks", "/p/privacy", "/p/receipt/<code>", None, "/p/privacy"],
            "แบบฟอร์มที่ท่านส่ง เก็บไว้ 90 วัน",
        ),
    ],
)
def test_the_log_and_the_notice_follow_the_setting(sqlite_url, tmp_path, setting, routes, notice):
    with closing(Product(sqlite_url, tmp_path, address_log=setting, trusted_proxies=1)) as product:
        staff = product.browser(product.holder(NESDC).actor.id)
        before = len(logged_text(tmp_path))
        staff.get("/tasks?q=SECRET", headers={"X-Forwarded-For": "::1%SECRET"})
        staff.get("/p/privacy", headers=CITIZEN)
        citizen = product.app.test_client()
        for path in ("/p/receipt/SECRET?code=SECRET", "/SECRET", "/healthz"):
            citizen.get(path, headers=CITIZEN)
        page = citizen.get("/p/privacy", headers=CITIZEN).text

    text = logged_text(tmp_path)[before:]
    lines = [json.loads(line) for line in text.splitlines()]
    assert [line["route"] for line in lines] == routes
    assert "SECRET" not in text
    for line in lines:
        is_staff = line["route"] == "/tasks"
        assert (line["address"], line["account"] is not None) == ("::1" if is_staff else "203.0.113.7", is_staff)
    assert {stat.S_IMODE(path.stat().st_mode) for path in tmp_path.glob("address-log/*")} <= {0o600}
    assert notice in page
    assert (NOT_KEPT in page) == (setting != "everybody")


@pytest.mark.parametrize("earlier", ["everybody", "staff"])
@pytest.mark.parametrize("later", ["staff", "nobody"])
def test_the_notice_mentions_the_files_of_an_earlier_setting_until_they_are_deleted(
    sqlite_url, tmp_path, earlier, later
):
    of_visitors, of_staff = "ระบบเคยบันทึกหมายเลข IP ของผู้เข้าชม", "หมายเลข IP ของเจ้าหน้าที่ที่เข้าสู่ระบบ"
    with closing(Product(sqlite_url, tmp_path, address_log=earlier)) as product:
        product.browser(product.holder(NESDC).actor.id).get("/tasks")
        product.app.test_client().get("/p/privacy")

    with closing(Product(sqlite_url, tmp_path, prepared=True, address_log=later)) as product:
        while_kept = product.app.test_client().get("/p/privacy").text
        for path in tmp_path.glob("address-log/*"):
            path.unlink()
        afterwards = product.app.test_client().get("/p/privacy").text

    assert (of_visitors in while_kept, of_staff in while_kept) == (earlier == "everybody", earlier == "staff")
    assert (of_visitors in afterwards, of_staff in afterwards) == (False, later == "staff")


def test_the_api_is_logged_and_a_log_that_cannot_be_written_stops_no_page(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path, address_log="everybody", api=True)) as product:
        (tmp_path / "address-log").touch()
        assert product.app.test_client().get("/p/privacy").status_code == 200
        (tmp_path / "address-log").unlink()
        product.app.test_client().get("/v2/topology")

    assert json.loads(logged_text(tmp_path))["status"] == 401


def test_files_are_deleted_after_90_days_even_if_the_log_is_off(product, tmp_path):
    folder = tmp_path / "address-log"
    folder.mkdir()
    today = SystemClock().now().astimezone(dt.UTC).date()
    kept, expired = (folder / f"{today - dt.timedelta(days=days)}-web.log" for days in (90, 91))
    for path in (kept, expired, folder / "1-notes.txt"):
        path.touch()

    purge_expired(product.engine, Settings(data_dir=tmp_path), DirectoryStore(tmp_path / "files"))

    assert set(folder.iterdir()) == {kept, folder / "1-notes.txt"}
