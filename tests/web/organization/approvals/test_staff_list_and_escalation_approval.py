"""A staff list import needs one approval for all its rows, and removing reminders needs two administrators."""

from __future__ import annotations

from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.organization.approvals.change_queries import find_changes
from tests.support.organization.change_forms import differences
from tests.support.organization.staff_list_pages import GOOD, fields, people, send, workbook
from tests.support.pages.edit_forms import send_edit_form
from tests.support.product import Product
from tests.support.web import Browser


def test_one_approval_covers_a_whole_list(two: Product, first: Browser, second: Browser) -> None:
    before = people(two)
    address = send(first, workbook(*GOOD)).location

    asked = first.post(address, {**fields(first.get(address).text), "act": "take"}).location
    assert people(two) == before
    assert second.post(f"{asked}/approved").status_code == 303

    assert people(two) == before + len(GOOD)


def test_a_list_of_a_head_waits_once_it_appoints_outside_the_own_unit(two: Product, second: Browser) -> None:
    head, before = two.browser("demo-th52-head"), people(two)
    agency = (1, "นายก้อง สมมติ", "นักวิชาการเกษตร", "สนง.เกษตร จ.ลำปาง")
    above = (3, "นายรอง สมมติ", "รองผู้ว่าราชการจังหวัด", "จังหวัดลำปาง")

    for rows in ([GOOD[1]], [agency, GOOD[1], above]):
        address = send(head, workbook(*rows), address="/people/import/TH-52").location
        assert head.post(address, {**fields(head.get(address).text), "act": "take"}).location.startswith(address)
        assert people(two) == before + 1
    second.post("/approvals/1/approved")

    assert people(two) == before + 2, "the deputy governor is not the head's to appoint, whoever approves"

    address = send(head, workbook((*agency, None, None, "30/9/2569")), address="/people/import/TH-52").location
    head.post(address, {**fields(head.get(address).text), "act": "take"})
    with two.engine.reading() as read:
        (asked,) = find_changes(read.session, waiting=True)
    ((item, was, will_be),) = differences(second.get(f"/approvals/{asked.id}").text)
    assert (asked.act, item) == ("dismiss", "นายก้อง สมมติ · สำนักงานเกษตรจังหวัดลำปาง")
    assert ("ไม่กำหนดวันสิ้นสุด" in was, "30 กันยายน 2569" in will_be) == (True, True)


def test_reminders_stay_until_the_second_administrator_lets_them_go(
    two: Product, first: Browser, second: Browser
) -> None:
    def escalation_levels() -> int:
        with two.engine.reading() as read:
            return len(read_escalation_policies(read.session).policies_by_name["default"].levels)

    before = escalation_levels()
    only = {"v:rungs:row": "n0", "v:rungs:n0:days": "0", "v:rungs:n0:tells": "role:governor"}

    asked = send_edit_form(
        first, "/escalation-policies/default", {**only, "v:title": "เกณฑ์ใหม่", "v:reason": "แจ้งบ่อยเกินไป"}
    ).location
    assert escalation_levels() == before > 1
    assert second.post(f"{asked}/approved").status_code == 303

    assert escalation_levels() == 1
