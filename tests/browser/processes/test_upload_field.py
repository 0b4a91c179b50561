"""A file that is chosen in a task's form is saved at once, together with what was typed."""

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import flaws, sign_in
from tests.support.processes.trip_requests import QUOTATION, TripRequest
from tests.support.security.permissions import PDF

pytestmark = pytest.mark.browser
NAME = "ใบเสนอราคาโครงการปรับปรุงฝายน้ำล้นและระบบส่งน้ำเพื่อการเกษตรอำเภองาว.pdf"


def test_a_chosen_file_is_saved_with_the_draft_and_then_submitted(phone, address, office):
    trip = TripRequest(office, QUOTATION)
    request = f"{address}/tasks/{trip.task.id}"
    sign_in(phone, address, person="somchai")
    phone.goto(request)
    phone.fill("[name='v:comment']", "ตรวจฝาย")

    phone.set_input_files("[name='v:quotation:file']", {"name": NAME, "mimeType": "application/pdf", "buffer": PDF})

    expect(phone.get_by_label(NAME)).to_be_checked()
    expect(phone.locator("[name='v:comment']")).to_have_value("ตรวจฝาย")
    with phone.expect_response("**/draft"):
        phone.fill("[name='v:comment']", "ตรวจฝายแม่วัง")
    phone.reload()
    expect(phone.locator("[name='v:comment']")).to_have_value("ตรวจฝายแม่วัง")
    assert flaws(phone) == []
    with phone.expect_navigation():
        phone.locator(".outcome button").click()
    phone.goto(request)
    expect(phone.get_by_role("link", name=NAME)).to_be_visible()
    assert flaws(phone) == []
