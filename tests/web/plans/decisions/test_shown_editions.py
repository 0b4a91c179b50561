"""A decision is rejected, with its input kept, if the edition has changed since the page was shown."""

from __future__ import annotations

import io
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition, seal_edition
from saanphaen.workflows.plans.states import EditionState
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.task_steps import GOVERNOR, PLANNER, mark_of, to_the_draft, upload
from tests.support.product import Product
from tests.support.web import Browser

LETTER = {"v:document_number": "ลพ 0017.2/ว 812", "v:outcome": "sign"}


@pytest.fixture
def product(database_url: str, tmp_path: Path) -> Iterator[Product]:
    product = Product(database_url, tmp_path / "files")
    yield product
    product.close()


@pytest.fixture
def signing(product: Product) -> tuple[Browser, str, str]:
    """The governor has the page of an invitation open, with which edition 1 goes to all who are invited."""
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": []}
    product.act(key, "plan_meeting", meeting)
    task = product.task(key, "sign_invitation").id
    governor = product.browser(product.holder(GOVERNOR).actor.id, GOVERNOR)
    governor.post(f"/tasks/{task}/claim")
    return governor, key, task


def test_another_edition_is_told_and_looked_at_before_it_is_signed(
    product: Product, signing: tuple[Browser, str, str]
) -> None:
    governor, key, task = signing
    seen = mark_of(governor.get(f"/tasks/{task}").text).replace(f"{key}:1:", f"{key}:2:")

    refused = governor.post(f"/tasks/{task}/complete", {**LETTER, "shown": seen})

    assert refused.status_code == 409
    assert "ฉบับที่ 1 แทนฉบับที่ 2" in refused.text
    assert 'value="ลพ 0017.2/ว 812"' in refused.text
    assert product.open(key) == ["sign_invitation"]
    again = {**LETTER, "shown": mark_of(refused.text)}
    assert governor.post(f"/tasks/{task}/complete", again).status_code == 303


def test_a_slip_in_the_form_lets_no_change_pass_as_seen(product: Product, signing: tuple[Browser, str, str]) -> None:
    governor, key, task = signing
    seen = mark_of(governor.get(f"/tasks/{task}").text)
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)
    sent = {"role": "minutes", "file": (io.BytesIO(A_PDF + b" "), "ผิด.pdf")}
    planner.post(f"/plans/{key}/files", sent, content_type="multipart/form-data")

    slipped = governor.post(f"/tasks/{task}/complete", {**LETTER, "v:outcome": "", "shown": seen})
    unread = governor.post(f"/tasks/{task}/complete", {**LETTER, "shown": seen})

    assert (slipped.status_code, unread.status_code) == (422, 409)
    assert "“ผิด.pdf” เพิ่มเข้ามา" in slipped.text, "it is told together with the slip"
    assert governor.post(f"/tasks/{task}/complete", {**LETTER, "shown": mark_of(slipped.text)}).status_code == 303


def test_a_page_that_does_not_say_what_it_showed_decides_nothing(
    product: Product, signing: tuple[Browser, str, str]
) -> None:
    governor, key, task = signing

    refused = governor.post(f"/tasks/{task}/complete", LETTER)

    assert refused.status_code == 409
    assert mark_of(refused.text).startswith(f"{key}:1:")
    assert product.open(key) == ["sign_invitation"]


def test_a_decision_that_is_sent_twice_is_answered_twice_and_taken_once(signing: tuple[Browser, str, str]) -> None:
    governor, _key, task = signing
    sent = {**LETTER, "shown": mark_of(governor.get(f"/tasks/{task}").text), "once": "twice"}

    answers = [governor.post(f"/tasks/{task}/complete", sent).status_code for _ in range(2)]

    assert answers == [303, 303]
    governor.get("/tasks")
    back = governor.post(f"/tasks/{task}/complete", sent, follow_redirects=True)
    assert "ผล “ลงนาม" in back.text  # as it was recorded the first time


@pytest.mark.parametrize(("slips", "chosen", "answers"), [(0, "1", [409, 303]), (1, "1", [409, 303]), (1, "2", [303])])
def test_a_draft_from_another_device_is_told_once_whatever_was_typed_and_can_be_chosen_after_a_slip(
    product: Product, slips: int, chosen: str, answers: list[int]
) -> None:
    key = to_the_draft(product)
    task = product.task(key, "draft").id
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)
    planner.post(f"/tasks/{task}/claim")
    page = planner.get(f"/tasks/{task}")
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        plan = get_document(uow.session, key)
        seal_edition(uow.session, get_edition(uow.session, plan, 1), EditionState.SUBMITTED, now=uow.now)
    upload(product, key, "จากโทรศัพท์.pdf")

    def send(edition: str):
        typed = {"v:edition": edition, "v:comment": "ส่งตามกำหนด", "shown": mark_of(page.text)}
        return planner.post(f"/tasks/{task}/complete", typed)

    for _slip in range(slips):
        page = send("")
        assert page.status_code == 422
    for status in answers:
        page = send(chosen)
        assert page.status_code == status
        assert status == 303 or ("ร่างฉบับที่ 2" in page.text and "ส่งตามกำหนด" in page.text)
