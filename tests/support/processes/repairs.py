"""Puts runs right as an administrator does on the page: looks first, gives a reason, or asks a second one."""

from __future__ import annotations

import re
from typing import Any

from tests.support.web import Browser, Office

WHY = "แนบไฟล์ผิดฉบับ"


def hidden(page: str) -> dict[str, str]:
    """Return what a page has seen, as its form sends it."""
    return dict(re.findall(r'type="hidden" name="(seen|revision)" value="([^"]*)"', page))


def chosen(office: Office, run: str, act: str, **more: str) -> dict[str, Any]:
    """Choose what is to be done with all that is open."""
    tokens = [token.id for token in office.engine.tokens(run)]
    return {"act": act, "token": tokens, **more}


def put_right(browser: Browser, office: Office, run: str, act: str, **more: str) -> Any:
    """Look at what would happen, then do it, as somebody does on the page."""
    address, form = f"/processes/runs/{run}/repair", chosen(office, run, act, **more)
    seen = browser.post(address, {**form, "do": "preview"})
    assert seen.status_code == 200, seen.text
    return browser.post(address, {**form, **hidden(seen.text), "reason": WHY, "do": "repair"})


def ask_for_two(browser: Browser, *acts: str) -> None:
    answer = browser.post("/processes/repairs/rule", {"act": list(acts), "reason": "ระเบียบของสำนักงาน"})
    assert answer.status_code == 303


def open_steps(office: Office, run: str) -> list[str]:
    return [task.element_id for task in office.engine.tasks(instance_id=run)]
