"""Users link their LINE account and get a reply there, tested against a local mock of LINE."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import re
from pathlib import Path

from tests.support.organization.staffed_installation import StaffedInstallation
from tests.support.servers.http_receiver_process import receiver

SECRET = "of the channel"


def test_people_find_the_account_and_are_answered_in_line(sqlite_url: str, tmp_path: Path) -> None:
    (tmp_path / "requests").mkdir()
    with receiver(tmp_path / "requests") as line:
        staffed = StaffedInstallation(
            sqlite_url, tmp_path, line_token="t0ken", line_secret=SECRET, line_api=line.url, line_account="@123abcde"
        )
        browser = staffed.admin()

        def send(text: str) -> None:
            message = {"type": "message", "replyToken": "r1", "source": {"userId": "U1"}, "message": {"text": text}}
            body = json.dumps({"events": [message]}).encode()
            signature = base64.b64encode(hmac.new(SECRET.encode(), body, hashlib.sha256).digest()).decode()
            answer = staffed.visitor().client.post("/line/events", data=body, headers={"X-Line-Signature": signature})
            assert answer.status_code == 200

        page = browser.post("/notifications/settings/line").text
        (code,) = re.findall(r">(\d{8})<", page)
        for text in ("สวัสดี", "00000000" if code != "00000000" else "1" * 8, code):
            send(text)
        wrong, connected = line.requests()  # nobody is answered who only greets

        assert "https://line.me/R/ti/p/%40123abcde" in page
        assert f"https://line.me/R/oaMessage/%40123abcde/?{code}" in page
        assert (connected.path, connected.json["replyToken"]) == ("/v2/bot/message/reply", "r1")
        assert {name.lower(): value for name, value in connected.headers.items()}["authorization"] == "Bearer t0ken"
        assert "ตั้งค่าการแจ้งเตือน" in wrong.json["messages"][0]["text"]
        assert "เชื่อมต่อ LINE ของท่านแล้ว" in connected.json["messages"][0]["text"]
        staffed.engine.close()
