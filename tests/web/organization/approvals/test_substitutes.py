"""Two administrators change the substitute rules from a date, and later acting orders follow the new rules."""

from __future__ import annotations

import datetime as dt

from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import TODAY
from tests.support.organization.change_forms import differences
from tests.support.pages.edit_forms import OpenForm, send_edit_form
from tests.support.pages.page_text import words
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import FIRST, SECOND

AGENCY = "agency@TH-52-PCD"
NEXT_WEEK = TODAY + dt.timedelta(days=7)
COMMITTEE = "demo-th52-committee"


def change(browser: Browser, role: str, start: dt.date, **may: str) -> str:
    chosen = {f"v:{other}": how for other, how in may.items()}
    form = {**chosen, **date_fields("start", start), "v:reason": "ตามหนังสือเวียน"}
    return send_edit_form(browser, f"/substitutes/{role}", form).location


def delegate(two: Product, start: dt.date) -> int:
    """Let the planner act on behalf of the governor, as the governor writes it."""
    form = {"act": "order", "v:person": "demo-th52-planner", "v:kind": "on_behalf", "v:number": "ลป 0017/9"}
    form |= {**date_fields("dated", TODAY), **date_fields("start", start)}
    return two.browser("demo-th52-governor").post("/positions/governor@TH-52", form).status_code


def test_two_administrators_change_who_may_act_for_whom_from_a_day_on(two: Product) -> None:
    first, second = two.browser(FIRST), two.browser(SECOND)
    assert delegate(two, NEXT_WEEK) == 422

    asked = change(first, "governor", NEXT_WEEK, province_strategy="office")
    _item, before, after = differences(second.get(asked).text)[0]
    assert ("กลุ่มงานยุทธศาสตร์" in before, "กลุ่มงานยุทธศาสตร์" in after) == (False, True)
    assert "รองผู้ว่าราชการจังหวัด" in before
    assert delegate(two, NEXT_WEEK) == 422
    second.post(f"{asked}/approved")

    assert delegate(two, TODAY) == 422, "it begins next week"
    assert delegate(two, NEXT_WEEK) == 303
    page = words(two.browser("demo-th-auditor").get("/substitutes/governor").text)
    assert "ตามหนังสือเวียน" in page, "auditors read the rule with its reason"


def test_a_rule_that_was_changed_meanwhile_is_shown_and_what_was_chosen_stays(two: Product) -> None:
    first, second = two.browser(FIRST), two.browser(SECOND)
    asked, again = (change(first, "governor", start, province_strategy="above") for start in (TODAY, NEXT_WEEK))
    second.post(f"{asked}/approved")
    second.post(f"{again}/approved")

    assert "ใช้ไม่ได้แล้ว" in words(second.get(again).text), "it was asked for by the rule of before"


def test_an_older_page_does_not_replace_a_rule_that_begins_later(two: Product) -> None:
    first, second = two.browser(FIRST), two.browser(SECOND)
    older = OpenForm(first, "/substitutes/governor", "v:reason")
    second.post(f"{change(first, 'governor', NEXT_WEEK, province_strategy='office')}/approved")

    incomplete = older.send({"v:province_strategy": "above"})
    refused = OpenForm(first, incomplete, "v:reason").send({"v:reason": "ตามคำสั่ง"})

    assert (incomplete.status_code, refused.status_code) == (422, 409)
    again = OpenForm(first, refused, "v:reason")
    assert again["v:province_strategy"] == "above"
    second.post(f"{again.send().location}/approved")
    assert OpenForm(first, "/substitutes/governor", "v:reason")["v:province_strategy"] == "above"


def test_the_rights_of_an_auditor_pass_to_nobody_whoever_changes_the_table(two: Product) -> None:
    admin = two.browser(FIRST)

    assert "<select" not in admin.get("/substitutes/auditor").text
    assert 'name="v:auditor"' not in admin.get("/substitutes/governor").text
    assert admin.get("/substitutes/nobody").status_code == 404
