"""Task forms keep text complete and formatted as typed, with any number of rows, even after the task has ended."""

from __future__ import annotations

import datetime as dt
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import func, select

from saanphaen.web.core.task_forms import field_tree, parsed_form
from saanphaen.web.core.text.typed_text import as_typed, clean_text
from saanphaen.web.processes.tasks.completion.error_display import attach_error_to_form
from saanphaen.workflows.plans.errors import CalendarRefused, InputTooLate, NoticeTooShort, ReasonRequired
from saanphaen.workflows.plans.models import Opinion
from tests.support.core.task_forms import TEXT, form, typed
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.participation.answers import single_form_consultation
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.plans.task_steps import to_the_draft
from tests.support.product import Product
from tests.support.web import Office

LIST = {"type": "dynamiclist", "path": "rows", "label": "Rows", "components": [TEXT]}
SAID = "ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน และใช้ข้อมูลฐานปีล่าสุด " * 2


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        (" ก\r\n\r\n- ข\x0b  ค ", "ก\n\n- ข\n  ค"),
        ("\r\n\tปี 69\r\nงบ\t5\r\n", "\tปี 69\nงบ\t5"),
        ("ก\u202eข", "ก\u202eข\u202c"),
        ("\u2067ก\u202eข\u2069\u2066", "\u2067ก\u202eข\u2069\u2066\u2069"),
        ("\u202eก\u202c", "\u202eก\u202c"),
    ],
)
def test_lines_and_cells_are_kept_and_marks_of_direction_end_with_their_text(text: str, kept: str) -> None:
    assert clean_text(text) == kept == clean_text(kept)


def test_a_pasted_table_is_shown_as_one_and_markup_stays_text() -> None:
    shown = html.fromstring(as_typed("<b>งบ</b>\n\tปี 69\nถนน\t<i>5\nจบ"))

    assert [[cell.text.strip() for cell in row] for row in shown.xpath("//*[@role='row']")] == [
        ["", "ปี 69"],
        ["ถนน", "<i>5"],
    ]
    assert (shown.text, shown[0].tail) == ("<b>งบ</b>\n", "จบ")


@pytest.mark.usefixtures("english")
def test_too_many_rows_are_called_that_and_shown_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(parsed_form, "MAX_ROWS", 2)
    monkeypatch.setattr("saanphaen.web.core.task_forms.messages.MAX_ROWS", 2)
    rows = {f"rows:n{number}:title": f"ข้อ {number}" for number in range(3)}

    bound = form(LIST).submit({}, typed(**{"rows:row": ["n0", "n1", "n2"]}, **rows))

    assert "has 3 rows, but the limit is 2" in bound.errors[0].message
    assert [row.children[0].value() for row in bound.controls[0].children] == [*rows.values()]
    assert field_tree.MAX_ROWS > 3_000


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize(
    ("refused", "at", "told"),
    [
        (NoticeTooShort(days=3, first=dt.date(2026, 11, 27)), "field-1-day", "meeting date is Friday 27 November"),
        (ReasonRequired(), "field-2", "requires a reason"),
        (CalendarRefused(), "field-3", "Every step needs its date"),
        (InputTooLate(), "field-5-1", "The cluster has signed"),
    ],
)
def test_a_refusal_of_the_domain_stands_at_its_field(refused: NoticeTooShort, at: str, told: str) -> None:
    outcome = {"type": "radio", "key": "outcome", "values": ["accept"]}
    fields = ({"type": "datetime", "key": "meeting_date"}, {**TEXT, "key": "comment"}, {**LIST, "path": "calendar"})
    bound = form(*fields, outcome).open({})

    assert attach_error_to_form(refused, bound) == []
    assert [(error.html_id, told in error.message) for error in bound.errors] == [(at, True)]


def test_three_thousand_opinions_of_an_agency_are_kept_and_answered(product: Product, tmp_path: Path) -> None:
    deploy_unchecked(product.engine, single_form_consultation())
    key, bodies, many = to_the_draft(product), ReviewStory(product, tmp_path / "files"), range(3_000)
    product.act(key, "draft", {"edition": 1})
    invited = product.engine.task(product.task(key, "plan_meeting").id).variables["suggested"]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    asked = product.task(key, "give_opinion")
    opinions = {f"v:opinions:n{row}:{name}": f"{SAID}{row}" for row in many for name in ("on_what", "text")}

    assert bodies.send(asked, opinions | {"v:opinions:row": [f"n{row}" for row in many]}).status_code == 303

    product.clock.advance(days=10)
    product.act(key, "hold_meeting", {"held_on": product.day(), "summary": "เห็นพ้อง", "attendance": [], "opinions": []})
    answering = product.task(key, "answer")
    bodies.post(answering, "/claim", {})
    answers = {f"v:answers:s{row}:disposition": "accepted" for row in many}
    assert bodies.post(answering, "/complete", answers).status_code == 303
    with product.engine.reading() as read:
        assert read.session.scalar(select(func.count()).where(Opinion.disposition == "accepted")) == len(many)


def kept_on(page: str) -> str:
    return " ".join(html.fromstring(page).xpath("//*[@data-kept]//dd//text()"))


def test_what_is_typed_into_a_task_that_was_finished_in_another_window_is_kept(office: Office) -> None:
    task, browser = office.taken(), office.browser("somchai")
    browser.post(f"/tasks/{task.id}/complete", {"v:title": "ส่งแล้ว"})

    overtaken = browser.post(f"/tasks/{task.id}/draft", {"v:title": "ส่งแล้ว "})
    assert (overtaken.text, kept_on(browser.get(f"/tasks/{task.id}").text)) == ("", "")
    told = browser.post(f"/tasks/{task.id}/draft", {"v:title": "พิมพ์ต่ออีกหน้าต่าง"})

    assert f'href="/tasks/{task.id}"' in told.text
    assert kept_on(browser.get(f"/tasks/{task.id}").text) == "พิมพ์ต่ออีกหน้าต่าง"
    assert kept_on(office.browser("pim").get(f"/tasks/{task.id}").text) == ""


def test_the_draft_of_a_task_that_was_called_off_is_offered(office: Office) -> None:
    task, browser = office.taken(), office.browser("somchai")
    browser.post(f"/tasks/{task.id}/draft", {"v:title": "ร่างที่ค้าง"})

    office.engine.cancel(task.instance_id, reason="ยกเลิก")

    assert kept_on(browser.get(f"/tasks/{task.id}").text) == "ร่างที่ค้าง"


def test_rows_that_the_process_gave_keep_what_came_too_late(product: Product, tmp_path: Path) -> None:
    bodies = ReviewStory(product, tmp_path / "files")
    bodies.open_cycle("TH-52")
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    task = bodies.task("regional_review")
    bodies.post(task, "/claim", {})
    other_window = fields_of(bodies.page(task)) | {"v:outcomes:s0:observations": "ข้อสังเกตที่มาช้า"}
    bodies.decide("regional_review", "agree")

    late = bodies.post(task, "/complete", other_window)

    assert late.status_code == 409
    assert "ข้อสังเกตที่มาช้า" in kept_on(late.text) == kept_on(bodies.page(task).text)
