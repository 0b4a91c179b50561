"""An unexpected rejection redisplays the form with its input and the error at the field."""

from __future__ import annotations

import re
from functools import wraps
from pathlib import Path
from typing import Any

import pytest
from flask import url_for
from lxml import html
from lxml.html import HtmlElement

import web
from tests.support.core.task_forms import date_fields
from tests.support.plans.task_steps import PLANNER
from tests.support.product import Product
from tests.support.web import Office, token_of
from web.core.error_pages.field_errors import Refusal
from web.core.form_redisplay.refill import refill_page
from web.core.http import request_limits
from web.core.http.submitted_forms import SentForm
from web.processes.editor.concurrent_edits import BASELINE_INPUT, baseline_for
from workflows.organization.errors import OfficeExists

PAGE = """<main><div id="messages"></div><a href="?tab=2">2</a>
<form method="post" action="/a"><input type="hidden" name="row" value="1"><textarea name="why"></textarea></form>
<details><form method="post" action="/a"><input type="hidden" name="row" value="2">
  <input type="hidden" name="seen" value="new"><textarea name="why"></textarea>
  <label for="t">ชื่อ</label><input id="t" name="title" value="ของเพื่อน"><input type="checkbox" name="on" checked>
  <select name="kind"><option value="a" selected>ก</option><option value="b">ข</option></select>
</form></details></main>"""
SENT = [("row", "2"), ("seen", "old"), ("why", "\r\nหนึ่ง\x0bสอง\x01 </textarea>"), ("title", "mine"), ("kind", "b")]
WHY = "\n\nหนึ่ง\nสอง </textarea>"  # browsers drop the first line end
POSTED = re.compile(r'<form [^\n]*?method="post".*?</form>', re.DOTALL)


def back(product: Product, refusal: Refusal, action: str = "/a") -> HtmlElement:
    with product.app.test_request_context():
        return html.fromstring(refill_page(PAGE, "/page?tab=1", action, SentForm(SENT, {"f": ["แผน.pdf"]}), refusal))


def test_a_form_is_put_back_as_it_was_sent_but_hides_nothing_that_a_colleague_has_saved(product: Product) -> None:
    page = back(product, Refusal("ไม่ได้"))
    neighbour, form = page.forms
    sent = {"row": "2", "seen": "old", "why": WHY, "title": "mine", "kind": "b"}
    assert (dict(form.form_values()), neighbour.fields["why"]) == (sent, "")
    assert "แผน.pdf" in page.xpath("string(//details[@open]//*[@data-refused])")
    assert page.xpath("//a/@href | //*[@id='refused-typed']") == ["/page?tab=2"]

    page = back(product, Refusal("มีผู้แก้ไขก่อน", is_outdated=True))
    assert dict(page.forms[1].form_values()) == sent | {"seen": "new", "title": "ของเพื่อน", "kind": "a", "on": "on"}
    assert page.get_element_by_id("refused-typed").text == "ชื่อ: mine\n\nข"

    page = back(product, Refusal("ไม่ได้"), "/gone")
    assert page.xpath("string(//*[@id='messages']//textarea)") == WHY[1:]


def test_the_marks_that_an_editor_sends_along_are_no_text_to_copy() -> None:
    marks = [(BASELINE_INPUT, baseline_for({"name": ["ร่าง"], "due": ["P3D"]})), ("ways", "Flow_1, Flow_2")]

    assert SentForm([*marks, ("name", "ร่างแผน")], {}).texts == ["ร่างแผน"]


def test_a_refusal_stands_at_its_field_also_the_second_time(product: Product, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuses(**_arguments: Any) -> None:
        raise OfficeExists(field="name_th")

    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    with product.app.test_request_context():
        address = url_for("staffing.create_office", unit="TH-52")
    views = product.app.view_functions
    monkeypatch.setitem(views, "staffing.create_office", wraps(views["staffing.create_office"])(refuses))
    (form,) = html.fromstring(admin.get(address).text).xpath("//form[.//*[@name='v:name_th']]")
    typed = dict(form.form_values()) | {"v:kind": "agency", "v:name_th": "สำนักงานคลัง"}

    for _time in range(2):
        answer = admin.post(address, typed)
        page = html.fromstring(answer.text)
        (field,) = page.xpath("//*[contains(@class, 'has-error')]")
        assert answer.status_code == 422
        assert "จังหวัดมีหน่วยงานชื่อนี้อยู่แล้ว" in field.text_content()
        assert field.xpath(".//input[@aria-invalid]/@value") == ["สำนักงานคลัง"]
        assert page.xpath("//*[@data-refused]//a/@href") == [f"#{field.xpath('string(.//input/@id)')}"]
        typed = dict(next(field.iterancestors("form")).form_values())
        assert typed["v:kind"] == "agency"

    foreign = admin.post(address, typed | {"proof_from": ""}, headers={"Referer": "http://elsewhere.example/"})
    assert "data-refused" not in foreign.text
    for elsewhere in ("//elsewhere.example/", "http://elsewhere.example/", "/\\elsewhere.example"):
        foreign = admin.post(address, typed | {"proof_from": elsewhere})
        assert (foreign.status_code, "elsewhere.example" in foreign.text) == (422, False)
    before_an_upgrade = admin.post(
        address, typed | {"proof_from": ""}, headers={"Referer": f"http://localhost{address}"}
    )
    assert "data-refused" in before_an_upgrade.text


def test_every_form_that_is_posted_says_where_it_stands() -> None:
    templates = {path: path.read_text() for path in (Path(web.__file__).parent / "templates").rglob("*.html")}
    with_session = {path: text for path, text in templates.items() if "/templates/public/" not in str(path)}
    posted = [(path.name, form) for path, text in with_session.items() for form in POSTED.findall(text)]

    assert len(posted) > 150
    # `hidden` and `import_fields` hold `csrf`; a form's `preview` has no button, and only a script sends it.
    token = re.compile(r"{{ (csrf|(fields\.)?hidden|import_fields|preview)\(")
    assert [name for name, form in posted if not token.search(form)] == []
    assert [path.name for path, text in templates.items() if 'name="csrf_token"' in text] == ["ui.html"]


def test_a_form_of_the_position_before_comes_back_with_its_text_and_the_way_on(product: Product) -> None:
    person = product.holder("system_admin@TH").actor.id
    admin, today = product.browser(person, "system_admin@TH"), product.day(0)
    appointed = {"act": "appoint", "v:person": person} | date_fields("start", today)
    assert admin.post(f"/positions/{PLANNER}", appointed).status_code == 303
    with product.app.test_request_context():
        address = url_for("staffing.create_office", unit="TH-52")
    (form,) = html.fromstring(admin.get(address).text).xpath("//form[.//*[@name='v:name_th']]")
    admin.post("/capacity", {"capacity": PLANNER})  # in another tab

    answer = admin.post(address, dict(form.form_values()) | {"v:name_th": "สำนักงานคลัง"})

    page = html.fromstring(answer.text)
    (button,) = page.xpath("//*[@data-refused]//button")
    way_on = page.get_element_by_id(button.get("form"))
    assert (answer.status_code, page.get_element_by_id("refused-typed").text) == (403, "สำนักงานคลัง")
    going = admin.post(way_on.get("action"), dict(way_on.form_values()) | {"capacity": button.get("value")})
    assert (going.location, admin.get(going.location).status_code) == (address, 200)


def test_a_stale_token_brings_the_form_back_only_where_a_page_of_ours_has_sent_it(office: Office) -> None:
    task, browser = office.taken(), office.browser("somchai")
    page, action = f"/tasks/{task.id}", f"/tasks/{task.id}/complete"
    stale = {"csrf_token": token_of(office.browser("somchai").client), "proof_from": page, "v:title": "พิมพ์ไว้"}
    ours = {"Referer": f"http://localhost{page}"}

    for foreign in (
        {},
        {"Referer": "http://elsewhere.example/"},
        {"Referer": "http://localhost.elsewhere.example/"},
        {"Origin": "http://localhost:8080"},
        {"Origin": "null", "Sec-Fetch-Site": "same-site"},
    ):
        for client in (browser.client, office.app.test_client()):
            answer = client.post(action, data=stale, headers=foreign)
            assert (answer.status_code, "พิมพ์ไว้" in answer.text, action in answer.text) == (400, False, False)
    signed_out = office.app.test_client().post(action, data=stale, headers=ours)
    assert signed_out.status_code == 401
    assert html.fromstring(signed_out.text).xpath("//*[@data-session-ended]//*[@name='v:title']/@value") == ["พิมพ์ไว้"]
    signing_in = {"login": "somchai", "password": "ความลับ"}
    answer = office.app.test_client().post("/sign-in", data=signing_in, headers={"Referer": "http://localhost/sign-in"})
    assert (answer.status_code, "data-refused" in answer.text, "ความลับ" in answer.text) == (400, True, False)

    answer = browser.client.post(action, data=stale, headers=ours)
    (form,) = html.fromstring(answer.text).xpath("//form[*[@data-refused]]")
    assert (answer.status_code, form.action, form.fields["v:title"]) == (400, action, "พิมพ์ไว้")
    assert "เข้าสู่ระบบใหม่ในอีกหน้าต่าง" in form.text_content()
    assert office.engine.task(task.id).ended_at is None

    opened = {"Accept": "text/html,*/*;q=0.8"}  # the address stays in the browser's bar, and is opened again
    for client in (browser.client, office.app.test_client()):
        again = client.get(action, headers=opened)
        assert (again.status_code, again.location) == (303, page)
        assert client.get(action).status_code == client.put(action, headers=opened).status_code == 405
    assert browser.get("/tasks/999999/complete", headers=opened).location == "/tasks"
    assert "แล้วส่งอีกครั้ง" in form.text_content()
    assert browser.client.post(action, data=dict(form.form_values())).status_code == 303

    hidden = dict.fromkeys([*form.xpath(".//input[@type='hidden']/@name"), "back_q", "sure_before", "v:a:row"], "ก 1")
    date = {"v:on:day": "๒๖", "v:on:month": "12", "v:on:year": "69", "v:on:time": "9:30"}
    fixed = {"v:fixed:day": "๑", "v:fixed:year": "๒๕๖๙"}
    old = hidden | date | fixed | stale | {"v:year": "ปีหน้า"}
    signed_out, finished = (
        html.fromstring(client.post(action, data=old, headers=ours).text)
        for client in (office.app.test_client(), browser.client)
    )
    shown = ["๒๖ ธันวาคม 69 9:30\n\nพิมพ์ไว้\n\nปีหน้า"]
    assert signed_out.xpath("//textarea/text()") == finished.xpath("//*[@id='refused-typed']/text()") == shown
    (kept,) = signed_out.xpath("//form[@data-session-ended]")
    assert "draft_base" in hidden
    assert {name for name, value in old.items() if kept.fields[name] != value} == {"csrf_token"}
    (told,) = finished.xpath("//*[@data-refused]//li/text()")
    assert ("ไม่มีแบบฟอร์มนั้นแล้ว" in told, "ส่งอีกครั้ง" in told) == (True, False)


def test_a_form_that_is_too_large_to_be_read_comes_back_with_what_fits(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    task, browser = office.taken(), office.browser("somchai")
    page, action, much = f"/tasks/{task.id}", f"/tasks/{task.id}/complete", {"v:title": "x" * 3_000_000}
    browser.post(f"{page}/draft", {"v:title": "ร่างที่บันทึกไว้"})
    for limit in ("MAX_TASK_FORM_BYTES", "MAX_ORDINARY_BYTES"):
        monkeypatch.setattr(request_limits, limit, 2_000)

    for ours in ({"Referer": f"http://localhost{page}"}, {"Origin": "null", "Sec-Fetch-Site": "same-origin"}):
        answer = browser.post(action, much, headers=ours)
        (form,) = html.fromstring(answer.text).xpath("//form[*[@data-refused][@data-unread]]")
        assert (answer.status_code, form.action, form.fields["v:title"]) == (413, action, "ร่างที่บันทึกไว้")
        assert "ข้อความยาวเกิน" in form.text_content()
        ended = office.app.test_client().post(action, data=much, headers=ours)
        assert (ended.status_code, "data-unread" in ended.text) == (401, True), "the session is the cause, not the size"
    for typed in ({"v:title": "ที่พิมพ์", "much": much["v:title"]}, {"much": much["v:title"], "v:title": "ที่พิมพ์"}):
        answer = browser.post(action, typed, headers=ours)
        (form,) = html.fromstring(answer.text).xpath("//form[.//*[@data-lacks-text]]")
        assert (answer.status_code, form.fields["v:title"]) == (413, "ที่พิมพ์")
    foreign = browser.post(action, much, headers={"Referer": "http://elsewhere.example/"})
    assert (foreign.status_code, action in foreign.text) == (413, False)
