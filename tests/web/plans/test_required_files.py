"""Administrators set a step's required files, and the task page lists missing ones before submission."""

from __future__ import annotations

import html

from tests.support.plans.plan_pages import DRAFT_FORMS
from tests.support.plans.task_steps import PLANNER, mark_of, to_the_draft
from tests.support.product import Product

MISSING = "<div data-missing>ยังขาด: แบบ"


def test_what_an_administrator_asks_for_is_listed_before_the_button_and_keeps_the_draft_back(product: Product) -> None:
    key = to_the_draft(product)
    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)
    task = product.task(key, "draft").id
    planner.post(f"/tasks/{task}/claim")
    assert MISSING not in planner.get(f"/tasks/{task}").text

    admin.post("/enclosures", {DRAFT_FORMS: "reason", f"was:{DRAFT_FORMS}": "free"})
    # Another window that was open before changes nothing back.
    admin.post("/enclosures", {DRAFT_FORMS: "free", f"was:{DRAFT_FORMS}": "free"})
    assert "แก้ไขเมื่อ" in admin.get("/enclosures").text

    page = planner.get(f"/tasks/{task}").text
    assert page.index(MISSING) < page.index("ส่งร่าง</button>")
    assert MISSING in planner.get(f"/tasks/{task}/enclosures?v:edition=1").text
    refused = planner.post(f"/tasks/{task}/complete", {"v:edition": "1", "shown": mark_of(page)})
    assert refused.status_code == 422
    assert "ใน “บันทึกถึงผู้พิจารณา”" in html.unescape(refused.text)
    given = {"v:edition": "1", "v:comment": "จ.1 อยู่ระหว่างรวบรวม", "shown": mark_of(page)}
    assert planner.post(f"/tasks/{task}/complete", given).status_code == 303
    history = planner.get(f"/plans/{key}?tab=history").text
    assert "ส่งโดยไม่มี: แบบ" in history
    assert "จ.1 อยู่ระหว่างรวบรวม" in history
