"""An acting order cannot outlast the substitute's own position, and everyone involved sees its terms."""

from __future__ import annotations

import datetime as dt

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM
from saanphaen.workflows.notifications.models import Delivery, Notification
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.delegation.absences import substitutes_of_absent
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.positions.dates import end_of_day
from saanphaen.workflows.organization.positions.reversals import correct_appointment
from saanphaen.workflows.organization.positions.successions import appoint_successor
from tests.support.administration.audit import search
from tests.support.core.conversions import run_conversion
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import (
    DAY,
    DEPUTIES,
    PLANNERS,
    POSITION,
    TODAY,
    UNCOVERED,
    absence,
    acts_for_governor,
    holding,
    kept,
    name,
    order,
    without_orders,
)
from tests.support.organization.demo_people import AUDITOR, DEPUTY, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form, staffing_inputs
from tests.support.pages.page_text import words
from tests.support.product import Product


def an_officer(product: Product) -> PositionAppointment:
    held = select(PositionAppointment).where(
        PositionAppointment.position.startswith("agency@TH-52"), PositionAppointment.valid_to.is_(None)
    )
    return kept(product, held.order_by(PositionAppointment.id))[0]


def test_who_is_deputy_no_longer_stands_in_no_longer_whatever_else_she_is(two, first, second) -> None:
    without_orders(two)
    assert two.browser(GOVERNOR).post("/away", absence(9)).status_code == 303
    with two.engine.unit_of_work() as uow:
        appoint(uow.session, DEPUTY, PLANNERS, start=uow.now, actor=SYSTEM, now=uow.now)
    two.clock.advance(minutes=1)
    form = {"act": "end", "which": f"holding:{holding(two, DEPUTY, DEPUTIES)}", "v:reason": "ย้าย"}

    asked = first.post(f"/positions/{DEPUTIES}", form).location
    shown = words(second.get(asked).text)
    second.post(f"{asked}/approved")  # and no worker runs

    assert f"คำสั่งที่สิ้นสุดตามไปด้วย: {name(two, DEPUTY)} · รักษาราชการแทนผู้ว่าราชการจังหวัดลำปาง · 9/2569" in shown
    with two.engine.reading() as read:
        assert [one.position for one in capacities_of(read.session, DEPUTY, read.now)] == [PLANNERS]
        assert substitutes_of_absent(read.session, [GOVERNOR], read.now) == {}
    assert f"{UNCOVERED} 11 มีนาคม 2569" in words(two.browser(GOVERNOR).get("/notifications").text)
    written = kept(two, select(RegisterCorrection.id))
    two.engine.run_due()
    assert kept(two, select(RegisterCorrection.id)) == written, "the worker finds it done"


def shorten(product: Product, person: str, position: str, days: int | None) -> None:
    """Let the governor give a term a last day, or none."""
    product.clock.advance(minutes=1)
    number, governor = holding(product, person, position), product.browser(GOVERNOR)
    (form,) = html.fromstring(governor.get(f"/people/{person}?term={number}").text).xpath(
        '//form[input[@value="term"]]'
    )
    last = date_fields("end", TODAY + (days or 0) * DAY)
    sent = dict(form.form_values()) | (dict.fromkeys(last, "") if days is None else last)
    assert send_staffing_form(governor, f"/people/{person}", sent).status_code == 303


def test_an_order_ends_with_a_shortened_term_without_any_worker_and_comes_back_with_it(two) -> None:
    def acts(days: int) -> tuple[list[str], list[str]]:
        end = end_of_day(TODAY + days * DAY)
        return acts_for_governor(two, end - dt.timedelta.resolution), acts_for_governor(two, end)

    order_end = select(ActingOrder.valid_to, ActingOrder.ended_by).where(ActingOrder.person_id == DEPUTY)
    with two.engine.reading() as read:
        entered = read.session.execute(order_end).all()
    for days in (5, 3, 8):
        shorten(two, DEPUTY, DEPUTIES, days)
        assert acts(days) == ([DEPUTY], [])
    shorten(two, DEPUTY, DEPUTIES, None)

    with two.engine.reading() as read:
        assert read.session.execute(order_end).all() == entered
    told = kept(two, select(Notification.person_id).where(Notification.key.startswith("other-end")))
    assert sorted(told) == [DEPUTY] * 4 + [GOVERNOR] * 4
    assert "วันสิ้นสุดของคำสั่งเปลี่ยนไป" in words(two.browser(GOVERNOR).get("/notifications").text)
    *_entries, term, cut = search(two.browser(AUDITOR), "/authority", person=DEPUTY, act="change")[::-1]
    assert "ดำเนินการหรือขอในฐานะ: ผู้ว่าราชการจังหวัดลำปาง" in term
    assert f"สาเหตุ: เป็นไปตามวาระของ {name(two, DEPUTY)} ในตำแหน่งรองผู้ว่าราชการจังหวัดลำปาง" in cut
    shorten(two, DEPUTY, DEPUTIES, 1)
    two.clock.set(end_of_day(TODAY + DAY))
    with two.engine.unit_of_work() as uow:
        take = {"title": "", "reason": "", "actor": SYSTEM, "now": uow.now}
        held = uow.session.scalars(select(PositionAppointment).filter_by(person_id=DEPUTY, position=DEPUTIES)).one()
        assert capacities_of(uow.session, DEPUTY, uow.now) == []
        correct_appointment(uow.session, held.id, start=held.valid_from, end=None, **take)
    assert acts_for_governor(two, two.clock.now()) == [], "an end that has come is for good"


@pytest.mark.parametrize("days", [3, -2])
def test_an_order_that_an_earlier_release_left_longer_than_its_term_is_cut_at_the_start(two, days) -> None:
    end, now = end_of_day(TODAY + days * DAY), two.clock.now()
    with two.engine.unit_of_work() as uow:  # past what follows terms; its worker has settled the one that is over
        term = update(PositionAppointment).where(
            PositionAppointment.person_id == DEPUTY, PositionAppointment.position == DEPUTIES
        )
        uow.session.execute(term.values(valid_to=end, settled_at=end if end < now else None))
    assert acts_for_governor(two, max(end, now)) == [DEPUTY]

    for _upgrade in range(2):
        run_conversion(two.engine, "overlong_terms")

    assert (acts_for_governor(two, end - DAY), acts_for_governor(two, end)) == ([DEPUTY], [])
    assert kept(two, select(ActingOrder.acted_until).filter_by(person_id=DEPUTY)) == [now if end < now else None]
    told = kept(two, select(Notification.person_id).where(Notification.key.startswith("other-end")))
    assert sorted(told) == [DEPUTY, GOVERNOR]


def test_until_the_worker_lets_a_successor_stand_in_nobody_does_and_she_only_in_her_term(two) -> None:
    without_orders(two)
    assert two.browser(GOVERNOR).post("/away", absence(9)).status_code == 303
    change, last, held = end_of_day(TODAY + 2 * DAY), end_of_day(TODAY + 5 * DAY), holding(two, DEPUTY, DEPUTIES)
    heir = an_officer(two).person_id
    with two.engine.unit_of_work() as uow:
        said = {"reason": "ย้าย", "actor": SYSTEM, "now": uow.now}
        comes = appoint_successor(uow.session, DEPUTIES, heir, start=change, after=held, **said)
        end_appointment(uow.session, comes.id, end=last, **said)
    two.clock.set(change)

    assert (acts_for_governor(two, change - DAY), acts_for_governor(two, change)) == ([DEPUTY], [])
    two.engine.run_due()
    assert (acts_for_governor(two, change), acts_for_governor(two, last)) == ([heir], [])


def test_a_planned_absence_shows_from_when_nobody_covers_it(two) -> None:
    without_orders(two)
    governor, planned = two.browser(GOVERNOR), absence(29) | date_fields("start", TODAY + 20 * DAY)
    assert governor.post("/away", planned).status_code == 303

    def gaps() -> list[str]:
        rows = html.fromstring(governor.get("/away").text).xpath("//tr[@data-uncovered]/td[1]")
        return [words(row.text_content()).strip() for row in rows]

    shorten(two, DEPUTY, DEPUTIES, 9)
    assert (gaps(), acts_for_governor(two, end_of_day(TODAY + 20 * DAY))) == (["31 มี.ค. 69 – 9 เม.ย. 69"], [])
    assert "ดำรงตำแหน่งถึงวันที่ 20 มีนาคม 2569" in governor.post("/away", {"v:substitute:find": "1"}).text
    assert "สิ้นสุดวันที่ 20 มีนาคม 2569" in governor.post("/away", planned).text, "she is gone before it begins"
    shorten(two, DEPUTY, DEPUTIES, 24)
    for page in ("/notifications", "/offices/TH-52"):
        gap = f"ไม่มีผู้ปฏิบัติหน้าที่แทน {name(two, GOVERNOR)} ตั้งแต่วันที่ 5 เมษายน 2569"
        assert gap in words(two.browser(HEAD).get(page).text), page
    assert gaps() == ["5 เม.ย. 69 – 9 เม.ย. 69"]
    assert f"{UNCOVERED} 5 เมษายน 2569" in words(governor.get("/notifications").text)
    shorten(two, DEPUTY, DEPUTIES, None)
    assert (gaps(), acts_for_governor(two, end_of_day(TODAY + 28 * DAY))) == ([], [DEPUTY])
    assert "ปฏิบัติหน้าที่แทนท่านได้ตามเดิม: 31 มี.ค. 69 – 9 เม.ย. 69" in words(governor.get("/notifications").text)

    shorten(two, DEPUTY, DEPUTIES, 24)
    rest = planned | date_fields("start", TODAY + 25 * DAY) | {"v:substitute": HEAD}
    assert governor.post("/away", rest).status_code == 303
    shorten(two, DEPUTY, DEPUTIES, None)
    assert (gaps(), acts_for_governor(two, end_of_day(TODAY + 26 * DAY))) == ([], [HEAD]), "who was named since stays"


def test_nobody_is_named_beyond_the_end_of_their_position_nor_against_the_rule(two, first) -> None:
    without_orders(two)
    held, governor = holding(two, DEPUTY, DEPUTIES), two.browser(GOVERNOR)
    with two.engine.unit_of_work() as uow:
        end_appointment(uow.session, held, end=end_of_day(TODAY + 3 * DAY), reason="ย้าย", actor=SYSTEM, now=uow.now)

    for refused in (governor.post("/away", absence(4)), first.post(POSITION, order(DEPUTY))):
        assert (refused.status_code, "สิ้นสุดวันที่ 14 มีนาคม 2569" in refused.text) == (422, True)
    assert governor.post("/away", absence(3)).status_code == 303
    sought = order("") | {"v:person:text": name(two, "demo-th52-planner"), "v:person:find": "1"}
    assert "แสดงเฉพาะผู้ที่ทำหน้าที่แทนได้ตามเกณฑ์" in first.post(POSITION, sought).text


def test_a_head_sees_what_she_waits_for_and_takes_it_back(two, second) -> None:
    officer, head, planner = an_officer(two), two.browser(HEAD), "demo-th52-planner"
    move = {"act": "move", "v:holding": str(holding(two, planner, PLANNERS)), "v:position": officer.position}
    head.post(f"/people/{planner}", move | date_fields("start", TODAY + DAY) | {"v:reason": "ย้าย"})
    withdraw = "/offices/requests/1/withdrawn"

    assert "พ้นจากตำแหน่งเดิม: กลุ่มงานยุทธศาสตร์" in words(second.get("/approvals/1").text)
    for address in ("/offices/TH-52", f"/people/{planner}", f"/positions/{officer.position}"):
        assert withdraw in head.get(address).text, address
    for address in (f"/people/{officer.person_id}", "/positions/province_committee@TH-52"):
        assert "/withdrawn" not in (page := head.get(address)).text, "it is not about them"
        assert page.status_code == 200
    governor = two.browser(GOVERNOR)
    assert withdraw not in governor.get("/offices/TH-52").text
    assert governor.post(withdraw).status_code == 404
    assert head.post(withdraw).status_code == 303
    assert kept(two, select(ChangeRequest.state)) == ["withdrawn"]
    assert withdraw not in head.get("/offices/TH-52").text


def test_who_is_said_to_have_left_hears_of_it_and_of_its_undoing(two, second) -> None:
    person, head = an_officer(two).person_id, two.browser(HEAD)
    with two.engine.unit_of_work() as uow:
        uow.session.get_one(Person, person).email = "officer@example.go.th"
    assert "มีผลเมื่อผู้ดูแลระบบอนุมัติแล้ว" in head.get(f"/people/{person}").text
    form = {"act": "leave", "v:reason": "ลาออก", **date_fields("end", TODAY - DAY)}
    form = staffing_inputs(head, f"/people/{person}", form)
    (sure,) = html.fromstring(head.post(f"/people/{person}", form).text).xpath('//input[@name="sure"]')
    mails = select(Delivery.id).where(Delivery.person_id == person)
    assert head.post(f"/people/{person}", form | {sure.name: sure.get("value")}).status_code == 303
    assert kept(two, mails) == []

    second.post("/approvals/1/approved")

    assert len(kept(two, mails)) == 1, "he cannot sign in, so a mail goes out"
    head.post(f"/people/{person}", {"act": "return"})
    second.post("/approvals/2/approved")
    told = words(two.browser(person).get("/notifications").text)
    assert f"{name(two, HEAD)} บันทึกว่าท่านพ้นจากราชการ" in told
    assert f"{name(two, HEAD)} ยกเลิกการบันทึกว่าท่านพ้นจากราชการ" in told


def test_an_extension_is_called_one_and_when_overtaken_speaks_of_no_form(two, second) -> None:
    officer, head = an_officer(two), two.browser(HEAD)

    def last_day(days: int) -> None:
        with two.engine.unit_of_work() as uow:
            end_appointment(
                uow.session, officer.id, end=end_of_day(TODAY + days * DAY), reason="ย้าย", actor=SYSTEM, now=uow.now
            )

    last_day(5)
    address = f"/people/{officer.person_id}"
    (form,) = html.fromstring(head.get(f"{address}?term={officer.id}").text).xpath('//form[input[@value="term"]]')
    head.post(address, dict(form.form_values()) | date_fields("end", TODAY + 30 * DAY))
    assert "/approvals/1/approved" in second.get("/approvals/1").text
    assert kept(two, select(PositionAppointment.valid_to).filter_by(id=officer.id)) == [end_of_day(TODAY + 5 * DAY)], (
        "it was only tried"
    )
    last_day(2)
    before = html.fromstring(second.get("/approvals/1").text)
    assert before.xpath('//main//form/@action[starts-with(., "/approvals")]') == ["/approvals/1/refused"]
    assert "13 มีนาคม 2569" in before.xpath("string(//*[@data-outdated])")
    second.post("/approvals/1/approved")

    shown = words(second.get("/approvals/1").text)
    assert "แต่งตั้งหรือขยายเวลาดำรงตำแหน่ง" in shown
    assert "แก้ไขข้อมูลเดียวกันนี้เป็น “13 มีนาคม 2569”" in shown
    assert "แบบฟอร์ม" not in html.fromstring(second.get("/approvals/1").text).xpath("string(//main)")


def test_who_only_acts_as_head_gives_herself_no_time_and_no_position_alone(two, second) -> None:
    held, address, committee = holding(two, DEPUTY, DEPUTIES), f"/people/{DEPUTY}", "province_committee@TH-52"
    last, until = (
        end_of_day(TODAY + 3 * DAY),
        select(PositionAppointment.valid_to).where(PositionAppointment.id == held),
    )
    with two.engine.unit_of_work() as uow:
        end_appointment(uow.session, held, end=last, reason="ย้าย", actor=SYSTEM, now=uow.now)
        (acting,) = (one for one in capacities_of(uow.session, DEPUTY, uow.now) if one.order)
    deputy = two.browser(DEPUTY, acting.capacity)
    comes = {"v:person": DEPUTY, "v:reason": "ย้าย", **date_fields("start", TODAY + DAY)}
    (form,) = html.fromstring(deputy.get(f"{address}?term={held}").text).xpath('//form[input[@value="term"]]')

    deputy.post(address, dict(form.form_values()) | date_fields("end", TODAY + 30 * DAY))
    deputy.post(address, {"act": "go_on", "which": str(held)})
    deputy.post(address, comes | {"act": "move", "v:holding": str(held), "v:position": committee})
    deputy.post(f"/positions/{committee}", comes | {"act": "appoint"})
    deputy.post(f"/positions/{committee}/successor", comes | {"v:present": "keeps"})
    deputy.post("/offices/TH-52/people/new", comes | {"v:position": committee, "v:present": "keeps"})

    assert (kept(two, select(ChangeRequest.state)), kept(two, until)) == (["waiting"] * 6, [last])
    second.post("/approvals/1/approved")
    assert kept(two, until) == [end_of_day(TODAY + 30 * DAY)]
