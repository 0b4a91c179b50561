"""What the approval pages, the inbox and the staff import show to the requester and the approver."""

from unittest.mock import Mock

from lxml import html

from saanphaen.web.administration.operations import approvals
from saanphaen.web.core.forms.change_commands import ACTION_LABELS
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.change_queries import get_change
from tests.support.organization.approvals import LEVEL
from tests.support.organization.change_forms import differences, send_all
from tests.support.organization.staff_list_pages import (
    GOOD,
    HEAD,
    SECRETARY,
    fields,
    officers,
    request_import,
    send,
    workbook,
)
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.flashed import open_form
from tests.support.pages.page_text import words


def texts(response, path):
    return [" ".join(one.text_content().split()) for one in html.fromstring(response.text).xpath(path)]


def stored(product, address):
    with product.engine.reading() as read:
        return get_change(read.session, int(address.rpartition("/")[2]))


def test_the_reason_of_an_import_survives_another_preview(first):
    address, reason = send(first, workbook(*GOOD)).location, 'คำสั่ง "12/2569" <b>'

    first.post(address, {**fields(first.get(address).text), "act": "look", "reason": reason})
    asked = first.post(address, {**fields(first.get(address).text), "act": "take"}).location

    assert f"เหตุผล: {reason}" in texts(first.get(asked), "//main//p")


def test_an_import_that_only_ends_service_is_a_dismissal_and_mentions_the_account(two, first, second):
    second.post(request_import(first, GOOD[0], *officers(5)) + "/approved")
    address = send(first, workbook(*officers(5))).location
    form = fields(first.get(address).text)

    asked = first.post(address, {**form, "end": form["there"], "act": "take"}).location

    assert stored(two, asked).act == "dismiss"
    assert "บัญชีและลิงก์เชิญจะใช้ไม่ได้อีก" in differences(second.get(asked).text)[0][2]


def test_an_import_gives_totals_and_lists_endings_and_senior_positions_first(first, second):
    second.post(request_import(first, GOOD[0]) + "/approved")

    page = second.get(request_import(first, *officers(12), HEAD, SECRETARY, (*GOOD[0][:6], "30/9/2569")))

    totals = [line.partition(": ")[2] for line in texts(page, "//*[@data-totals]/li")]
    assert totals == ["บุคลากร.xlsx", "14 คน", "1", "2", "12"]
    visible = [item.partition(" · ")[0] for item in texts(page, "//details[@open]//tbody//th")]
    assert visible == [GOOD[0][1], SECRETARY[1], HEAD[1]]
    others = {(item.split(" · ")[0], after.split(" · ")[-1]) for item, _before, after in differences(page.text)[3:]}
    assert others == {(row[1], row[4]) for row in officers(12)}


def test_a_large_request_is_checked_on_approval_but_not_on_a_page_view(two, first, second, monkeypatch):
    asked = request_import(first, *GOOD)
    rows = differences(second.get(asked).text)
    second.post(request_import(first, GOOD[0]) + "/approved")
    monkeypatch.setattr(approvals, "MAX_RECHECKED_ROWS", 2)
    monkeypatch.setattr(changes, "review", Mock(wraps=changes.review))

    assert differences(second.get(asked).text) == rows
    changes.review.assert_not_called()
    second.post(f"{asked}/approved")
    assert stored(two, asked).state == "outdated"


def test_a_level_names_its_stop_condition_and_only_the_difference_is_highlighted(first, second):
    form = {**LEVEL, "v:title": "<b>เกณฑ์"}
    second.post(send_edit_form(first, "/escalation-policies/default", form).location + "/approved")

    more = {"v:rungs:n0:until": "taken", "v:rungs:n0:channels": "line"}
    page = second.get(send_edit_form(first, "/escalation-policies/default", form | more).location)

    assert texts(page, "//ins | //del") == ["; หยุดแจ้งเมื่อมีผู้รับงานแล้ว; ช่องทาง: LINE"]
    assert differences(second.get("/approvals/1").text)[0][2] == "<b>เกณฑ์"


def test_the_inbox_counts_requests_and_their_titles_name_the_action(two, first, second):
    numbers = send_all(first).values()

    inbox, notifications = second.get("/tasks", follow_redirects=True), words(second.get("/notifications").text)

    for number in numbers:
        (title,) = texts(inbox, f"//a[@href='/approvals/{number}']")
        action = stored(two, f"/approvals/{number}").act
        with two.app.test_request_context():
            assert title.startswith(str(ACTION_LABELS[action]))
    assert "แก้ไขข้อความที่ระบบส่ง: งานเกินกำหนด" in notifications
    for page in (inbox, second.get("/tasks?tab=waiting", follow_redirects=True)):
        assert texts(page, "//nav[@id='page-tabs']/a")[0] == f"ต้องทำ {len(numbers)}"


def test_an_outdated_request_says_so_first_and_closing_it_notifies_the_requester(two, first, second):
    asked, other = (
        send_edit_form(first, "/escalation-policies/default", {**LEVEL, "v:title": title}).location for title in "กข"
    )
    assert second.post(f"{asked}/refused", {"outdated": "1"}).status_code == 422
    second.post(f"{other}/approved")

    page = second.get(asked)
    assert texts(page, "//header//*[@data-state]") == ["ใช้ไม่ได้แล้ว"]
    assert "ต้องส่งคำขอใหม่" in texts(page, "//*[@data-outdated][following::table]")[0]
    (form,) = html.fromstring(page.text).xpath("//*[@data-outdated]//form")
    second.post(form.action, dict(form.form_values()))

    assert stored(two, asked).state == "outdated"
    assert "คำขอของท่านใช้ไม่ได้แล้ว" in first.get("/notifications").text
    assert texts(first.get(asked), "//nav[@class='crumbs']") == ["คำขอระหว่างผู้ดูแลระบบ"]


def test_the_pages_of_an_office_list_each_imported_person_once(first, second):
    second.post(request_import(first, *officers(111)) + "/approved")

    for get_page in (
        lambda number: first.get(f"/offices/TH-55/people?page={number}"),
        lambda number: first.post("/offices/TH-55/people", {"text": "ทดลอง", "page": number}),
        lambda number: first.post("/offices/TH/people", {"text": "nan.example", "page": number}),
    ):
        pages = [get_page(number) for number in (1, 2, 99)]
        names = [name for page in pages for name in texts(page, "//tbody//th")]
        assert sorted(names) == sorted(row[1] for row in officers(111))
        assert [len(texts(page, "//nav[@class='pager']/*")) for page in pages] == [1, 2, 1]


def test_a_reason_for_rejecting_a_request_that_was_just_withdrawn_stays_on_the_page(first, second):
    asked = send_edit_form(first, "/escalation-policies/default", {**LEVEL, "v:title": "ก"}).location
    rejection = open_form(second, asked, "/refused")
    open_form(first, asked, "/withdrawn").send()

    refused = rejection.send({name: "ยังไม่ได้หารือ" for name in rejection.values if name.endswith("note")})

    assert (refused.status_code, "ยังไม่ได้หารือ" in refused.text) == (409, True)
