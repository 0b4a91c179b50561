"""Changes to a signer's name or the two-person approval rule are visible, and rejections state their cause."""

from __future__ import annotations

import datetime as dt
import re

from sqlalchemy import select

from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.plans.plan_page.page import ALL_PARTS_TAB
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX
from saanphaen.workflows.organization.positions.dates import start_of_day
from saanphaen.workflows.organization.safeguards.two_person_rule import actions_needing_approval
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import POSITION, TODAY, account, kept, name, order
from tests.support.organization.approvals import ALONE
from tests.support.organization.demo_people import GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.processes.repairs import WHY, hidden_preview_fields
from tests.support.product import Product
from tests.web.organization.approvals.conftest import FIRST, SECOND

OFFICE, PLANNER = "/positions/province_office_head@TH-52", "demo-th52-planner"


def to_be_signed(product: Product):
    upload(product.browser(PLANNER))
    product.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": product.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    product.act(LAMPANG, "plan_meeting", meeting)
    return next(one for one in product.engine.tasks() if one.element_id == "sign_invitation")


def test_a_signature_keeps_the_name_of_its_time_and_who_is_renamed_is_told(two) -> None:
    task = to_be_signed(two)
    two.act(LAMPANG, "sign_invitation", {}, "sign")
    account(two, GOVERNOR)
    signer, (address,) = name(two, GOVERNOR), kept(two, select(Person.email).where(Person.id == GOVERNOR))
    two.clock.advance(minutes=1)

    for other in ("นายคนกลาง ระหว่างทาง", "นายคนอื่น ไม่ได้ลงนาม"):
        form = {"act": "correct", "v:name": other, "v:email": address or ""}
        two.browser(SECOND).post(
            send_staffing_form(two.browser(FIRST), f"/people/{GOVERNOR}", form).location + "/approved"
        )

    governor, history = two.browser(GOVERNOR), f"/plans/{LAMPANG}?tab=history"
    both = f"{signer} (ปัจจุบันชื่อ นายคนอื่น ไม่ได้ลงนาม)"
    for page in (history, f"/plans/{LAMPANG}?tab={ALL_PARTS_TAB}", f"/tasks/{task.id}"):
        assert both in words(governor.get(page).text), page
    assert f"{name(two, FIRST)} เปลี่ยนชื่อของท่าน" in words(governor.get("/notifications").text)
    with two.engine.unit_of_work() as uow:
        uow.session.get_one(Person, GOVERNOR).name = f"{ANONYMISED_NAME_PREFIX}0A0B0C0D]"
    read = words(two.browser(HEAD).get(history).text)
    assert f"{ANONYMISED_NAME_PREFIX}0A0B0C0D]" in read
    assert signer not in read


def test_the_rule_is_lowered_for_nobody_until_the_second_agrees_and_then_forms_say_so(two) -> None:
    first, second = two.browser(FIRST), two.browser(SECOND)

    asked = send_edit_form(first, "/processes/repairs", {"act": None, "reason": "คนไม่พอ"}).location

    assert "ลดเรื่องที่ต้องมีผู้อนุมัติคนที่สอง" in words(second.get("/notifications").text)
    assert ALONE not in second.get(POSITION).text
    assert second.post(OFFICE, order(PLANNER)).location.startswith("/approvals/")
    assert first.post(f"{asked}/approved").status_code == 403
    second.post(f"{asked}/approved")
    with two.engine.reading() as read:
        assert actions_needing_approval(read.session) == frozenset()
    assert ALONE in first.get(POSITION).text
    assert ALONE in second.get(POSITION).text
    raised = send_edit_form(first, "/processes/repairs", {"act": "acting_order", "reason": "มีคนพอแล้ว"})
    assert raised.location.endswith("/repairs")
    assert second.post(OFFICE, order(PLANNER)).location.startswith("/approvals/"), "more holds at once"


def test_an_order_that_begins_too_early_is_refused_with_the_first_day(two) -> None:
    with two.engine.unit_of_work() as uow:
        assert bangkok_date(uow.now) == TODAY
        for held in uow.session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == PLANNER)):
            held.valid_from = start_of_day(TODAY - dt.timedelta(days=2))

    refused = two.browser(FIRST).post(OFFICE, order(PLANNER) | date_fields("start", TODAY.replace(day=8)))

    assert refused.status_code == 422
    assert re.search(r'href="#field-\d+-order-day">[^<]*ตั้งแต่วันที่ 9 มีนาคม 2569', refused.text)
    assert (
        two.browser(HEAD).post(OFFICE, order(PLANNER) | date_fields("start", TODAY.replace(day=9))).status_code == 303
    )
    assert kept(two, select(ActingOrder.person_id).where(ActingOrder.number == "77/2569")) == [PLANNER]


def test_a_request_whose_step_is_over_says_so_and_waits_no_longer(two) -> None:
    run, first, second = to_be_signed(two).instance_id, two.browser(FIRST), two.browser(SECOND)
    address, form = f"/processes/instances/{run}/repair", {"act": "skip", "token": two.engine.tokens(run)[0].id}
    seen = hidden_preview_fields(first.post(address, {**form, "basis": "ข้อ 1", "do": "preview"}).text)
    asked = first.post(address, {**form, **seen, "basis": "ข้อ 1", "reason": WHY, "do": "repair"}).location
    lists = ("/processes/repairs", "/tasks")
    assert all(f'href="{asked}"' in second.get(page, follow_redirects=True).text for page in lists)

    two.act(LAMPANG, "sign_invitation", {}, "sign")

    page = second.get(asked).text
    assert "“”" not in page
    assert "ใช้ไม่ได้แล้ว" in page
    assert not any(f'href="{asked}"' in second.get(page, follow_redirects=True).text for page in lists)
    assert "ใช้ไม่ได้แล้ว" in second.get("/processes/repairs?all=1").text
