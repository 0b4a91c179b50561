"""A refused form keeps its input, either on its own page or on a page that explains the refusal."""

from __future__ import annotations

import io
import re
from functools import wraps
from pathlib import Path
from typing import Any

import pytest
from flask import url_for
from lxml import html

from saanphaen import web
from saanphaen.web.core.http import request_limits
from saanphaen.web.core.http.submitted_forms import SentForm
from saanphaen.web.processes.editor.concurrent_edits import BASELINE_INPUT, baseline_for
from saanphaen.workflows.organization.errors import OfficeExists
from tests.support.core.task_forms import date_fields
from tests.support.plans.task_steps import PLANNER
from tests.support.product import Product
from tests.support.web import Office, token_of

POSTED = re.compile(r'<form [^\n]*?method="post".*?</form>', re.DOTALL)


def test_the_marks_that_an_editor_sends_along_are_no_text_to_copy() -> None:
    marks = [(BASELINE_INPUT, baseline_for({"name": ["ร่าง"], "due": ["P3D"]})), ("ways", "Flow_1, Flow_2")]

    assert SentForm([*marks, ("name", "ร่างแผน")], {}).texts == ["ร่างแผน"]


def test_numbers_and_single_words_can_be_copied_but_tokens_cannot() -> None:
    typed = {"v:amount": "250,000.50", "count": "7", "name": "OTOP", "email": "plan@example.org"}
    internal = {"revision": "3", "form_token": "abc", "v:proof:kept": "abc", "base": "0f" * 16}

    assert SentForm(list((internal | typed).items()), {}).texts == list(typed.values())


def test_the_value_of_a_button_is_no_text_to_copy() -> None:
    templates = (Path(web.__file__).parent / "templates").rglob("*.html")
    sources = "".join(path.read_text("utf-8") for path in templates)
    buttons = [(name, "approve") for name in re.findall(r'<button\b[^>]*?\bname="([\w:]+)"', sources)]
    also_typed = {"address", "answer", "comment", "key", "name", "value"}

    assert {name for name, value in buttons if SentForm([(name, value)], {}).texts} == also_typed


def test_a_refusal_stands_at_its_field_also_the_second_time(product: Product) -> None:
    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    with product.app.test_request_context():
        address = url_for("staffing.create_office", unit="TH-52")
    (form,) = html.fromstring(admin.get(address).text).xpath("//form[.//*[@name='v:name_th']]")
    typed = dict(form.form_values()) | {"v:kind": "agency", "v:name_th": "สำนักงานทดลอง"}
    assert admin.post(address, typed | {"form_token": "of an earlier page"}).status_code == 303

    for _time in range(2):
        answer = admin.post(address, typed)
        page = html.fromstring(answer.text)
        (field,) = page.xpath("//*[contains(@class, 'has-error')]")
        assert answer.status_code == 422
        assert "จังหวัดมีหน่วยงานชื่อนี้อยู่แล้ว" in field.text_content()
        assert field.xpath(".//input[@aria-invalid]/@value") == ["สำนักงานทดลอง"]
        assert page.xpath("//*[@data-error-summary]//a/@href") == [f"#{field.xpath('string(.//input/@id)')}"]
        typed = dict(next(field.iterancestors("form")).form_values())
        assert typed["v:kind"] == "agency"


def test_an_unhandled_refusal_shows_its_message_the_text_and_the_way_back(
    product: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuses(**_arguments: Any) -> None:
        raise OfficeExists(field="name_th")

    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    with product.app.test_request_context():
        address = url_for("staffing.create_office", unit="TH-52")
    views = product.app.view_functions
    monkeypatch.setitem(views, "staffing.create_office", wraps(views["staffing.create_office"])(refuses))
    (form,) = html.fromstring(admin.get(address).text).xpath("//form[.//*[@name='v:name_th']]")
    typed = dict(form.form_values()) | {"v:kind": "agency", "v:name_th": "สำนักงานคลัง"}

    answer = admin.post(address, typed | {"proof_from": f"{address}?tab=2"})

    page = html.fromstring(answer.text)
    assert answer.status_code == 422
    assert "จังหวัดมีหน่วยงานชื่อนี้อยู่แล้ว" in page.xpath("string(//*[@data-refused])")
    assert page.get_element_by_id("refused-typed").text == "สำนักงานคลัง"
    assert page.xpath("//*[@data-way-back]/@href") == [f"{address}?tab=2"]
    assert page.xpath("//nav[@class='rail']")
    assert not page.xpath("//*[@data-refused]//form")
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
    way_on = button.getparent()
    assert (answer.status_code, page.get_element_by_id("refused-typed").text) == (403, "สำนักงานคลัง")
    going = admin.post(way_on.get("action"), dict(way_on.form_values()) | {"capacity": button.get("value")})
    assert (going.location, admin.get(going.location).status_code) == (address, 200)


def test_a_form_with_a_stale_token_can_be_sent_again_only_if_it_came_from_this_site(office: Office) -> None:
    task, browser = office.taken(), office.browser("somchai")
    page, action = f"/tasks/{task.id}", f"/tasks/{task.id}/complete"
    stale = {"csrf_token": token_of(office.browser("somchai").client), "proof_from": page, "v:title": "พิมพ์ไว้"}
    ours = {"Referer": f"http://localhost{page}"}
    task_page = html.fromstring(browser.get(page).text)
    hidden_names = task_page.xpath("//form[@action=$action]//input[@type='hidden']/@name", action=action)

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
    (form,) = html.fromstring(answer.text).xpath("//*[@data-refused]//form")
    assert (answer.status_code, form.action, form.fields["v:title"]) == (400, action, "พิมพ์ไว้")
    assert "เข้าสู่ระบบใหม่ในอีกหน้าต่าง" in answer.text
    assert office.engine.task(task.id).ended_at is None

    opened = {"Accept": "text/html,*/*;q=0.8"}  # the address stays in the browser's bar, and is opened again
    for client in (browser.client, office.app.test_client()):
        again = client.get(action, headers=opened)
        assert (again.status_code, again.location) == (303, page)
        assert client.get(action).status_code == client.put(action, headers=opened).status_code == 405
    assert browser.get("/preferences/language", headers=opened).status_code == 405
    assert "ส่งอีกครั้ง" in form.text_content()
    assert browser.client.post(action, data=dict(form.form_values())).status_code == 303

    hidden = dict.fromkeys([*hidden_names, "back_q", "sure_before", "v:a:row", "base", "base:a:2028"], "ก 1")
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
    (kept,) = finished.xpath("//*[@data-refused]//form")
    assert {name for name, value in old.items() if kept.fields[name] != value} == {"csrf_token"}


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
        (refusal,) = html.fromstring(answer.text).xpath("//*[@data-refused][@data-unread]")
        assert (answer.status_code, refusal.xpath(".//a/@href")) == (413, [page])
        assert "ข้อความยาวเกิน" in refusal.text_content()
        assert "ร่างที่บันทึกไว้" in browser.get(page).text
        ended = office.app.test_client().post(action, data=much, headers=ours)
        assert (ended.status_code, "data-unread" in ended.text) == (401, True), "the session is the cause, not the size"
    for typed in ({"v:title": "ที่พิมพ์", "much": much["v:title"]}, {"much": much["v:title"], "v:title": "ที่พิมพ์"}):
        answer = browser.post(action, typed, headers=ours)
        (refusal,) = html.fromstring(answer.text).xpath("//*[@data-refused][*[@data-lacks-text]]")
        assert (answer.status_code, refusal.xpath(".//textarea/text()")) == (413, ["ที่พิมพ์"])
        assert not refusal.xpath(".//form"), "an incomplete form must not be saved"
    foreign = browser.post(action, much, headers={"Referer": "http://elsewhere.example/"})
    assert (foreign.status_code, action in foreign.text) == (413, False)


def test_a_form_with_too_large_a_file_can_be_sent_again_with_a_smaller_one(office, monkeypatch):
    task = office.taken()
    browser = office.browser("somchai")
    monkeypatch.setattr(request_limits, "MAX_TASK_FORM_BYTES", 2_000)
    monkeypatch.setitem(office.app.config, "MAX_CONTENT_LENGTH", 2_000)
    sent = {"v:title": "ที่พิมพ์", "file": (io.BytesIO(b"x" * 5_000), "แผน.pdf")}

    answer = browser.post(f"/tasks/{task.id}/complete", sent, headers={"Referer": "http://localhost/tasks"})

    (form,) = html.fromstring(answer.text).xpath("//*[@data-refused]//form")
    assert (answer.status_code, form.fields["v:title"], form.inputs["file"].type) == (413, "ที่พิมพ์", "file")
    assert "แผน.pdf" in form.text_content()
    assert browser.client.post(form.action, data=dict(form.form_values())).status_code == 303
