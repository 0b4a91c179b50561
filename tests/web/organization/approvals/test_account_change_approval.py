"""No administrator can take over an account or position, or become the only administrator, alone and unnoticed."""

from __future__ import annotations

import html
import re

import pytest
from sqlalchemy import select

from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus, find_link
from saanphaen.web.organization.accounts.models import Account, OneTimeLink, SecondFactor
from saanphaen.web.organization.accounts.service import any_account, disable_account
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.safeguards.last_administrator import is_only_administrator
from saanphaen.workflows.organization.safeguards.two_person_rule import save_rule
from saanphaen.workflows.plans.models import PlanStep
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import POSITION, SLIP, TODAY, account, holding, kept, name, order
from tests.support.organization.approvals import ALONE, WAS_ALONE
from tests.support.organization.change_forms import differences
from tests.support.organization.demo_people import AUDITOR, DEPUTY, GOVERNOR, HEAD
from tests.support.organization.staff_list_pages import fields, send, workbook
from tests.support.organization.staffing_forms import send_staffing_form, undoing
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.product import Product
from tests.support.web import PASSWORD, Office
from tests.web.organization.approvals.conftest import FIRST, SECOND


def is_alone(product: Product) -> bool:
    with product.engine.reading() as read:
        return is_only_administrator(read.session, FIRST, read.now)


def test_a_slip_into_an_account_in_use_takes_two_and_its_owner_hears_who(two, first, second) -> None:
    number = account(two, GOVERNOR)

    asked = first.post(f"/users/{number}/link", SLIP).location

    assert kept(two, select(OneTimeLink.id)) == []
    assert first.post(f"{asked}/approved").status_code == 403
    code = re.search(r"\b\w{4}(-\w{4}){3,}\b", words(second.post(f"{asked}/approved").text))
    assert code
    with two.engine.reading() as read:
        link, standing = find_link(read.session, code[0], now=read.now)
        assert (link.account_id, standing) == (number, LinkStatus.OPEN)
    told = words(two.browser(GOVERNOR).get("/notifications").text)
    assert f"{name(two, FIRST)} พิมพ์ใบที่มีลิงก์เข้าบัญชีของท่าน โดย {name(two, SECOND)} เป็นผู้อนุมัติ" in told
    record = words(two.browser(AUDITOR).get("/approvals?all=1").text)
    assert f"พิมพ์ใบที่มีลิงก์เข้าบัญชีของ {name(two, GOVERNOR)}" in record
    assert f"โดย {name(two, SECOND)}" in record


def test_a_first_invitation_takes_one(two, first) -> None:
    number = account(two, GOVERNOR, used=False)

    assert first.post(f"/users/{number}/link", SLIP).status_code == 200
    assert kept(two, select(OneTimeLink.account_id)) == [number]


def test_a_second_step_is_reset_by_two_who_both_have_proved_who_they_are(office: Office, admin) -> None:
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    other = office.browser("wanida")
    with office.engine.unit_of_work() as uow:
        save_rule(uow.session, ["account_access"], reason="x", actor=uow.actor, now=uow.now)
        number = any_account(uow.session, person_id="somchai").id
        uow.session.add(SecondFactor(account_id=number, sealed="x", last_step=0, enabled_at=uow.now))
    office.clock.advance(minutes=11)

    asked = admin.post(f"/users/{number}/second-factor/reset", {"proof": PASSWORD}).location

    assert PASSWORD not in kept(office, select(ChangeRequest.payload))[0]
    proving = other.post(f"{asked}/approved").location
    assert kept(office, select(SecondFactor.account_id)) == [number]
    other.post(proving, {"password": PASSWORD})
    other.post(f"{asked}/approved")
    assert kept(office, select(SecondFactor.account_id)) == []


@pytest.mark.parametrize("who", [FIRST, HEAD])
def test_the_address_of_an_account_in_use_is_changed_by_two_also_while_it_is_closed(two, second, who) -> None:
    number = account(two, GOVERNOR)
    with two.engine.unit_of_work() as uow:
        uow.session.get_one(Account, number).disabled_at = uow.now
    address = select(Person.email).where(Person.id == GOVERNOR)
    before, asker = kept(two, address), two.browser(who)
    form = {"act": "correct", "v:name": name(two, GOVERNOR), "v:email": "mine@example.go.th"}

    assert asker.get(send_staffing_form(asker, f"/people/{GOVERNOR}", form).location).status_code == 200
    assert kept(two, address) == before
    assert "mine@example.go.th" in second.get("/approvals/1").text
    second.post("/approvals/1/approved")
    assert kept(two, address) == ["mine@example.go.th"]
    two.browser(FIRST).post(second.post(f"/users/{number}/closed", {"reason": "กลับมาแล้ว"}).location + "/approved")
    assert f"{name(two, who)} เปลี่ยนอีเมล" in words(two.browser(GOVERNOR).get("/notifications").text)


def test_a_list_of_a_head_that_changes_such_an_address_waits_for_an_administrator(two, second) -> None:
    planner, head = "demo-th52-planner", two.browser(HEAD)
    account(two, planner)
    row = (1, name(two, planner), "นักวิเคราะห์นโยบายและแผน", "กลุ่มงานยุทธศาสตร์ สำนักงานจังหวัดลำปาง", "mine@example.go.th")
    listed = send(head, workbook(row), address="/people/import/TH-52").location
    address = select(Person.email).where(Person.id == planner)

    assert head.post(listed, {**fields(head.get(listed).text), "act": "take"}).location == listed

    assert kept(two, address) != ["mine@example.go.th"]
    assert "mine@example.go.th" in second.get("/approvals/1").text
    second.post("/approvals/1/approved")
    assert kept(two, address) == ["mine@example.go.th"]

    officer = two.holder("agency@TH-52-AGRI").actor.id
    with two.engine.unit_of_work() as uow:
        person, office = uow.session.get_one(Person, officer), uow.session.get_one(Unit, "TH-52-AGRI").name_th
        person.name, person.email = "นางสาวรอง หนึ่งดี", "officer@example.go.th"
    row = (1, "นางรอง หนึ่งดี", "นักวิชาการเกษตร", office, "officer@example.go.th")
    listed = send(head, workbook(row), address="/people/import/TH-52").location
    ((asked, answer),) = re.findall(
        r'name="([^"]+)" value="([^"]+)"(?:(?!<input).)*\(ตามรายชื่อ', head.get(listed).text, re.DOTALL
    )
    for _time in ("answers", "takes"):
        head.post(listed, {**fields(head.get(listed).text), asked: html.unescape(answer), "act": "take"})
    assert name(two, officer) == "นางสาวรอง หนึ่งดี"
    assert ("นางสาวรอง หนึ่งดี", "นางรอง หนึ่งดี") in [row[1:] for row in differences(second.get("/approvals/2").text)]


def test_no_page_makes_an_administrator_the_only_one_without_the_other(two, first, second) -> None:
    held, why = str(holding(two, SECOND, "system_admin@TH")), {"v:reason": "ย้าย"}
    person = f"/people/{SECOND}"
    ways = [
        (f"/users/{account(two, SECOND)}/closed", {"closed": "1", "reason": "ลาศึกษาต่อ"}),
        ("/positions/system_admin@TH", {"act": "end", "which": f"holding:{held}", **why}),
        (person, {"act": "leave", **date_fields("end", TODAY.replace(day=13)), **why}),
        undoing(held),
        (person, {"act": "term", "which": held, **date_fields("start", TODAY.replace(month=12))}),
    ]

    asked = [send_staffing_form(first, address, form).location for address, form in ways]

    assert asked == [f"/approvals/{number}" for number in range(1, len(ways) + 1)]
    assert not is_alone(two)
    assert "ปิดบัญชีของ" in words(second.get("/notifications").text)
    second.post(f"{asked[0]}/approved")
    assert is_alone(two)


def test_whoever_is_alone_is_told_so_before_and_the_lists_say_so_afterwards(two, first) -> None:
    number = account(two, GOVERNOR)
    pages = [f"/users/{number}", POSITION, f"/people/{GOVERNOR}", "/required-files", "/substitutes/governor"]
    assert [page for page in pages if ALONE in first.get(page).text] == []
    other = account(two, SECOND)
    with two.engine.unit_of_work() as uow:  # as the operator does
        disable_account(uow.session, uow.session.get_one(Account, other), now=uow.now)

    assert [page for page in pages if ALONE not in first.get(page).text] == []
    assert first.post(f"/users/{number}/link", SLIP).status_code == 200
    assert WAS_ALONE in first.get("/approvals?all=1").text

    (task,) = (one for one in two.engine.tasks() if one.element_id == "draft")
    run = f"/processes/instances/{task.instance_id}"
    token = next(one.id for one in two.engine.tokens(task.instance_id) if one.task == task.id)
    form = {"act": "skip", "token": token}
    shown = first.post(f"{run}/repair", {**form, "do": "preview"}).text
    assert ALONE in shown
    assert "ส่งขออนุมัติ" not in shown
    seen = dict(re.findall(r'name="(seen|revision)" value="([^"]*)"', shown))
    first.post(f"{run}/repair", {**form, **seen, "do": "repair", "reason": "ทำนอกระบบแล้ว"})
    assert WAS_ALONE in first.get("/processes/repairs?all=1").text
    read = two.browser(AUDITOR).get(run).text
    assert f"{task.name} ข้าม" in words(read), "the list of the diagram does not call it done"
    assert f"{run}/" not in read, "an auditor is offered nothing to do"


def test_whoever_only_acts_in_a_position_does_not_pass_it_on(two) -> None:
    (number,) = kept(two, select(ActingOrder.id).where(ActingOrder.person_id == DEPUTY))
    acting = two.browser(DEPUTY, f"governor@TH-52#{number}")

    assert 'value="order"' not in acting.get(POSITION).text
    assert acting.post(POSITION, order(HEAD)).status_code == 403
    assert acting.post(POSITION, {"act": "end", "which": f"order:{number}", "v:reason": "x"}).status_code == 403
    below = "/positions/province_office_head@TH-52"
    assert acting.post(below, order("demo-th52-planner")).location == below, "those below are still theirs to staff"


def test_an_order_is_told_with_all_its_facts_to_approver_holder_and_auditor(two, first, second) -> None:
    position, planner = "/positions/province_office_head@TH-52", "demo-th52-planner"
    asked = first.post(position, order(planner)).location

    shown = words(second.get(asked).text)
    for fact in ("ปฏิบัติราชการแทนหัวหน้า", "77/2569 ลงวันที่ 11 มีนาคม", "วันเริ่มต้น: 11 มีนาคม 2569", "ไม่กำหนดวันสิ้นสุด"):
        assert fact in shown
    second.post(f"{asked}/approved")
    (number,) = kept(two, select(ActingOrder.id).where(ActingOrder.number == "77/2569"))
    with two.engine.unit_of_work() as uow:
        step = uow.session.scalars(select(PlanStep).where(PlanStep.state == "done").order_by(PlanStep.id)).first()
        step.actor, step.capacity, done = planner, f"province_office_head@TH-52#{number}", step.name

    head = two.browser(HEAD)
    told = head.get("/notifications").text
    assert re.search(f"{re.escape(name(two, planner))} ปฏิบัติราชการแทนหัวหน้า.* ระหว่าง 11 มี.ค. 69", words(told))
    message = re.search(r'href="(/notifications/\d+)"', told)[1]
    assert html.unescape(head.get(message).location) == position
    assert done in words(head.get(position).text)
    assert done not in words(first.get(POSITION).text)
    head.post(position, {"act": "end", "which": f"order:{number}", "v:reason": "กลับมาแล้ว"})
    auditor = two.browser(AUDITOR)
    for page in (position, f"/people/{planner}"):
        read = auditor.get(page).text
        assert f"บันทึกคำสั่งโดย {name(two, FIRST)} · ผู้อนุมัติ: {name(two, SECOND)}" in words(read)
        assert f"ให้สิ้นสุดโดย {name(two, HEAD)}" in words(read)
        assert f'action="{page}"' not in read
        assert auditor.post(page, {"act": "correct"}).status_code == 403


def test_the_history_says_once_that_something_was_signed(two) -> None:
    upload(two.browser("demo-th52-planner"))
    two.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": two.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    two.act(LAMPANG, "plan_meeting", meeting)
    two.act(LAMPANG, "sign_invitation", {}, "sign")

    history = words(two.browser(HEAD).get(f"/plans/{LAMPANG}?tab=history").text)

    assert re.search(r"ลงนาม\S*เชิญ", history)
    assert "ลงนามแล้ว" not in history


def test_a_governor_is_taken_out_of_office_by_two(two, first, second) -> None:
    def governors() -> set[str]:
        with two.engine.reading() as read:
            return {one.person for one in holders_of(read.session, "governor@TH-52", read.now) if one.order is None}

    form = {"act": "end", "which": f"holding:{holding(two, GOVERNOR, 'governor@TH-52')}", "v:reason": "ย้าย"}
    asked = first.post(POSITION, form).location

    assert governors() == {GOVERNOR}
    assert f"ให้สิ้นสุดทันที: {name(two, GOVERNOR)}" in words(second.get(asked).text)
    second.post(f"{asked}/approved")
    assert governors() == set()


def test_an_office_with_people_in_it_is_closed_by_two(two, first, second) -> None:
    held = select(PositionAppointment.position).where(
        PositionAppointment.position.startswith("agency@TH-52"), PositionAppointment.valid_to.is_(None)
    )
    position = kept(two, held)[0]

    asked = send_staffing_form(
        first, f"/offices/{position.partition('@')[2]}", {"act": "close", "v:reason": "ยุบ"}
    ).location

    assert position in kept(two, held)
    second.post(f"{asked}/approved")
    assert position not in kept(two, held)


def test_a_file_is_no_longer_asked_for_only_with_a_reason(two, first) -> None:
    asks = "ask:provincial-plan/draft:plan"

    refused = first.post("/required-files", {asks: "free", f"was:{asks}": "required"})

    assert refused.status_code == 422
    assert re.search(f'name="{asks}".*?<option value="free" selected', refused.text), "what was chosen stays"
    asked = first.post("/required-files", {asks: "free", f"was:{asks}": "required", "reason": "ตามมติ"}).location
    assert "เหตุผล: ตามมติ" in words(first.get(asked).text)
