"""Repairs process instances through the administrator's pages."""

from __future__ import annotations

import re
from typing import Any

from tests.support.pages.edit_forms import send_edit_form
from tests.support.web import Browser, Office

WHY = "แนบไฟล์ผิดฉบับ"


def hidden_preview_fields(page: str) -> dict[str, str]:
    """Return the hidden `seen` and `revision` fields of a page."""
    return dict(re.findall(r'type="hidden" name="(seen|revision)" value="([^"]*)"', page))


def repair_form(office: Office, run: str, act: str, **more: str) -> dict[str, Any]:
    """Return the form values that apply an action to all tokens of an instance."""
    tokens = [token.id for token in office.engine.tokens(run)]
    return {"act": act, "token": tokens, **more}


def preview_and_repair(browser: Browser, office: Office, run: str, act: str, **more: str) -> Any:
    """Preview a repair, then submit it with a reason."""
    address = f"/processes/instances/{run}/repair"
    form = repair_form(office, run, act, **more)
    seen = browser.post(address, {**form, "do": "preview"})
    assert seen.status_code == 200, seen.text
    return browser.post(address, {**form, **hidden_preview_fields(seen.text), "reason": WHY, "do": "repair"})


def require_two_person_approval(browser: Browser, *acts: str) -> None:
    answer = send_edit_form(browser, "/processes/repairs", {"act": list(acts), "reason": "ระเบียบของสำนักงาน"})
    assert answer.status_code == 303


def open_steps(office: Office, run: str) -> list[str]:
    return [task.element_id for task in office.engine.tasks(instance_id=run)]
