"""Sends each configuration form that needs approval."""

import re

from lxml import html

from tests.support.pages.edit_forms import send_edit_form

REASON = "ตามหนังสือเวียน"


def differences(page):
    """Return the rows of the approver's table."""
    rows = html.fromstring(page).xpath("//table[@data-differences]/tbody/tr")
    return [tuple(" ".join(cell.text_content().split()) for cell in row) for row in rows]


def _day(name, year=2569):
    return {f"v:{name}:day": "30", f"v:{name}:month": "12", f"v:{name}:year": str(year)}


def _fields(page, action):
    (form,) = html.fromstring(page).xpath(f"//form[@method='post'][starts-with(concat(@action, '#'), '{action}#')]")
    return {name: value for name, value in form.form_values() if name != "csrf_token"}


def send_all(browser):
    """Send the forms as an administrator, and return the number of each request by name."""

    def changed(url, fields):
        with browser.post(url, _fields(browser.get(url).text, url) | fields) as answer:
            return answer

    def confirmed(url, fields):
        seen = re.search(r'name="seen" value="(\d+)"', browser.post(url, fields).text)[1]
        return browser.post(url, fields | {"act": "confirm", "seen": seen})

    book = "ask:provincial-plan/draft:plan"
    why = {"reason": REASON}
    note = {"v:note": REASON}
    holiday = {"v:name": "วันหยุดพิเศษ", "v:kind": "special", "v:area": "TH", **_day("date"), **note}
    hours = {"v:area": "TH", "v:opens:time": "08:00", "v:closes:time": "15:30", "v:due_at": "business"}
    level = {"v:rungs:row": "n0", "v:rungs:n0:days": "9", "v:rungs:n0:tells": "second_superior"}
    text = {"subject": "Your work", "body": "Dear {{person}}", "act": "save"}
    answers = {
        "enclosures": browser.post("/required-files", {book: "free", f"was:{book}": "required", **why}),
        "findings": changed("/finding-rules", {"ask:open_comment": "free", "everywhere": "1", **why}),
        "assignment": send_edit_form(
            browser, "/escalation-policies", {"v:step": "provincial-plan", "v:ladder": "invited", "v:reason": REASON}
        ),
        "policy": send_edit_form(
            browser, "/escalation-policies/default", {**level, "v:title": "Late", "v:reason": REASON}
        ),
        "holiday": confirmed("/holidays/new", holiday),
        "correction": confirmed("/holidays/1", holiday | _day("date", 2570)),
        "withdrawal": confirmed("/holidays/2/withdraw", note),
        "hours": confirmed("/holidays/hours", hours | _day("valid_from") | note),
        "import": confirmed(
            "/holidays/import", {"text": "2026-12-29,วันหยุดเพิ่ม", "take": "2026-12-29|TH|วันหยุดเพิ่ม", "note": REASON}
        ),
        "announced": send_edit_form(browser, "/holidays/announced", _day("until", 2571) | note),
        "text": send_edit_form(browser, "/message-texts/edit?name=overdue&language=en", text | why),
        "forms": changed("/forms", {"digits": "arabic", "note": REASON}),
        "substitutes": changed("/substitutes/governor", {"v:province_strategy": "office", "v:reason": REASON}),
        "rule": send_edit_form(browser, "/processes/repairs", {"act": ["repair", "retry_incident"], **why}),
    }
    matches = {name: re.fullmatch(r"/approvals/(\d+)", answer.location or "") for name, answer in answers.items()}
    assert all(matches.values()), {name: answers[name].status_code for name in matches if not matches[name]}
    return {name: int(match[1]) for name, match in matches.items()}
