"""A task that signs or decides on a document shows its first page, and asks for the reason of a return."""

from __future__ import annotations

import io
import threading
from types import SimpleNamespace

import pytest
from lxml import html
from PIL import Image

from saanphaen.engine import Cache
from saanphaen.workflows.plans.documents.rendering import first_page
from saanphaen.workflows.plans.documents.rendering.pdf import render_builtin_template
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from tests.support.organization.demo_people import browser_in_position
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import FormUsers
from tests.support.pages.page_text import texts_in
from tests.support.plans import task_steps
from tests.support.plans.task_steps import GOVERNOR, plan_meeting, product, to_the_draft, upload

__all__ = ["product"]


@pytest.fixture(autouse=True)
def drawn(monkeypatch):
    """The PDFs that were drawn, starting with an empty cache."""
    pdfs = []
    draw = first_page._draw
    monkeypatch.setattr(first_page, "_pictures", Cache(10))
    monkeypatch.setattr(first_page, "_draw", lambda pdf: pdfs.append(pdf) or draw(pdf))
    return pdfs


def to_the_invitation(product, *, with_file=True):
    key = to_the_draft(product, with_file=with_file)
    product.act(key, "draft", {"edition": 1})
    plan_meeting(product, key, 10)
    return key


def picture_url(browser, task):
    (url,) = html.fromstring(browser.get(f"/tasks/{task.id}").text).xpath("//*[@data-first-page]/img/@src")
    return url


def test_the_letters_picture_is_drawn_once_for_those_who_may_read_the_letter(product, drawn):
    key = to_the_invitation(product)
    governor = browser_in_position(product, GOVERNOR)
    url = picture_url(governor, product.task(key, "sign_invitation"))
    assert drawn == []

    with first_page._drawing, first_page._drawing:
        assert governor.get(url).status_code == 204, "a busy server lets no request wait"
    answers = []
    with printing_turn():
        request = threading.Thread(target=lambda: answers.append(governor.get(url)))
        request.start()
        request.join(60)
        (picture,) = answers
    assert Image.open(io.BytesIO(picture.data)).format == "PNG"
    assert picture.headers["Cache-Control"] == "private, no-cache"
    known = {"If-None-Match": picture.headers["ETag"]}
    assert governor.client.get(url, headers=known).status_code == 304
    assert browser_in_position(product, "governor@TH-52").client.get(url, headers=known).status_code == 404
    assert len(drawn) == 1

    product.act(key, "sign_invitation", {"comment": "เปลี่ยนสถานที่"}, "return")
    plan_meeting(product, key, 10, "ศาลากลาง")
    url = picture_url(governor, product.task(key, "sign_invitation"))
    assert governor.get(url).data != picture.data
    product.act(key, "sign_invitation", {}, "sign")
    assert (governor.get(url).status_code, len(drawn)) == (204, 2)


@pytest.mark.parametrize("is_readable", [True, False])
def test_a_committee_sees_the_book_of_its_edition_and_not_a_newer_one(product, monkeypatch, is_readable):
    def upload_page(colour):
        pdf = render_builtin_template(f"#set page(fill: {colour})\nx", {}, "pdf", product.day())
        monkeypatch.setattr(task_steps, "A_PDF", pdf if is_readable else task_steps.A_PDF + b" ")
        upload(product, key, f"{colour}.pdf")

    key = to_the_draft(product, with_file=False)
    upload_page("black")
    product.act(key, "draft", {"edition": 1})
    plan_meeting(product, key, 10)
    product.act(key, "sign_invitation", {}, "sign")
    product.act(key, "hold_meeting", {"held_on": product.day(10), "attendance": [], "opinions": [], "summary": "สรุป"})
    upload_page("white")
    secretary = browser_in_position(product, "province_committee@TH-51")

    picture = secretary.get(picture_url(secretary, product.task(key, "committee_resolution")))

    if is_readable:
        assert Image.open(io.BytesIO(picture.data)).convert("L").getpixel((700, 700)) < 20
    else:
        assert picture.status_code == 204


def test_a_return_asks_for_its_reason_instead_of_a_confirmation(product):
    key = to_the_invitation(product)
    users = FormUsers(product, with_details=False)
    office, page = users.take(key, "sign_invitation")
    assert page.xpath("//details[@data-remarks][not(@open)]//textarea/@name") == ["v:comment"]
    assert page.xpath("//*[@class='fact-label']/text()")[:2] == ["การประชุม", "ผู้รับเชิญ"]

    asked = users.send(office, page, "/complete", outcome="return")
    assert asked.xpath("//form[@data-reason]//textarea")
    assert not asked.xpath("//*[@data-error-summary]")
    left = OpenForm(browser_in_position(product, office), SimpleNamespace(text=html.tostring(asked)), "reason_asked")
    assert left.send({"effects_leave": "1"}).status_code == 303, "Cancel returns to the task without an error"
    page = users.take(key, "sign_invitation")[1]
    assert page.xpath("//*[@class='outcome-choices']/*[contains(@class, 'btn-primary')]/@value") == ["sign"]
    asked = users.send(office, page, "/complete", outcome="return")
    asked = users.send(office, asked, "/complete", {"comment": " "}, "return")
    assert asked.xpath("//*[@data-error-summary]")
    done = users.send(office, asked, "/complete", {"comment": "ระบุเวลาประชุม"}, "return")

    assert done.xpath("//*[@id='messages']//*[contains(@class, 'notice-done')]")
    _office, returned = users.take(key, "plan_meeting")
    assert "ระบุเวลาประชุม" in texts_in(html.tostring(returned, encoding="unicode"), "//*[@data-returned]")[0]
