"""Two-person approval cannot be bypassed through another route or a series of smaller changes."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.core.calendar.queries import working_hours_in_force
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationLevel
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import (
    assign_escalation_policy,
    save_escalation_policy,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import PolicyTarget, read_escalation_policies
from saanphaen.workflows.organization.approvals.change_queries import find_changes
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import appoint
from tests.support.core.task_forms import date_fields
from tests.support.deadlines.calendar_forms import hours, seen
from tests.support.organization.appointments import AGENCY, DAY, FIRST_DAY, LAST_DAY, TODAY, held, placed, term
from tests.support.organization.approvals import ALONE, approve, asked_as, day_off, days_off, waiting
from tests.support.organization.change_forms import differences
from tests.support.organization.demo_people import HEAD, PLANNER
from tests.support.organization.staffing_forms import send_staffing_form, undoing
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.page_text import words
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import SECOND

GOVERNOR = "demo-th52-governor"
INSIDE = "province_committee@TH-52"


def days(product: Product, holding: int) -> tuple[dt.date, dt.date]:
    with product.engine.reading() as read:
        row = read.session.get_one(PositionAppointment, holding)
        return day_of(row.valid_from), day_of(row.valid_to - dt.timedelta(seconds=1))


def test_a_head_shortens_and_lengthens_a_term_outside_with_an_administrator(two: Product, second: Browser) -> None:
    governor, (page, holding), (own_page, own) = two.browser(GOVERNOR), placed(two), placed(two, INSIDE)

    send_staffing_form(governor, own_page, term(own, FIRST_DAY - DAY, LAST_DAY + DAY))
    send_staffing_form(governor, own_page, term(own, FIRST_DAY - DAY, LAST_DAY - DAY))
    assert (days(two, own), waiting(two)) == ((FIRST_DAY - DAY, LAST_DAY - DAY), [])
    send_staffing_form(governor, page, term(holding, FIRST_DAY + DAY, LAST_DAY - DAY))
    assert days(two, holding) == (FIRST_DAY, LAST_DAY)
    approve(two, second, "dismiss")
    before = FIRST_DAY + DAY, LAST_DAY - DAY
    for longer in ((FIRST_DAY, LAST_DAY - DAY), (FIRST_DAY, LAST_DAY)):
        send_staffing_form(governor, page, term(holding, *longer))
        assert days(two, holding) == before
        approve(two, second)
        assert days(two, holding) == (before := longer)

    with two.engine.unit_of_work() as uow:
        start = moment_of(LAST_DAY + DAY, dt.time())
        next_one = appoint(uow.session, PLANNER, AGENCY, start=start, replaces=holding, actor=SYSTEM, now=uow.now).id
    send_staffing_form(
        governor,
        f"/people/{PLANNER}",
        {"act": "term", "which": str(next_one), **date_fields("start", LAST_DAY + 9 * DAY)},
    )
    assert days(two, holding) == before, "a successor who comes later would keep the other one there"
    approve(two, second)
    assert days(two, holding) == (FIRST_DAY, LAST_DAY + 8 * DAY)


def test_an_end_a_leaving_and_a_move_are_made_and_taken_back_outside_by_two(two: Product, second: Browser) -> None:
    governor, (page, holding) = two.browser(GOVERNOR), placed(two)
    why = {"v:reason": "ย้าย"}
    agency = words(two.browser(GOVERNOR).get(f"/positions/{AGENCY}").text.split("<h1")[1].partition(">")[2])
    ways = [
        (f"/positions/{AGENCY}", {"act": "end", "which": f"holding:{holding}"}, "go_on"),
        (page, {"act": "leave", **date_fields("end", TODAY + DAY)}, "return"),
        (
            page,
            {"act": "move", "v:holding": str(holding), "v:position": INSIDE, **date_fields("start", TODAY)},
            "call_off",
        ),
    ]
    for address, ends, back in ways:
        assert send_staffing_form(governor, address, ends | why).status_code == 303
        assert days(two, holding) == (FIRST_DAY, LAST_DAY), back
        approve(two, second, "dismiss")
        two.clock.advance(seconds=1)
        which = held(two, page.split("/")[-1]).get(INSIDE, holding)
        governor.post(*(undoing(which) if back == "call_off" else (page, {"act": back, "which": str(which)})))

        assert days(two, holding)[1] <= TODAY + DAY, back
        assert agency.split()[0] in approve(two, second), "whoever approves reads which position goes on"
        assert days(two, holding) == (FIRST_DAY, LAST_DAY)

    comes = {"v:person": page.split("/")[-1], "v:present": "leaves", **date_fields("start", TODAY + DAY), **why}
    governor.post("/offices/TH-52/people/new", comes | {"v:position": INSIDE})
    governor.post(f"/positions/{INSIDE}/successor", comes)
    send_staffing_form(governor, f"/offices/{AGENCY.partition('@')[2]}", {"act": "close", **why})
    assert (asked_as(two), days(two, holding)) == (["dismiss"] * 3, (FIRST_DAY, LAST_DAY))


def test_the_place_of_a_holder_outside_is_not_given_away_by_another_address(two: Product, second: Browser) -> None:
    head, pages = two.browser(HEAD), [placed(two, position)[0] for position in (AGENCY, "province_strategy@TH-52")]

    def addresses() -> list[str | None]:
        with two.engine.reading() as read:
            return [read.session.get_one(Person, page.split("/")[-1]).email for page in pages]

    for number, page in enumerate(pages):
        send_staffing_form(
            head, page, {"act": "correct", "v:name": "นางอื่น สมมติ", "v:email": f"other{number}@example.go.th"}
        )

    assert addresses() == [None, "other1@example.go.th"]
    assert "นายวาระ สมมติ (สำนักงาน" in approve(two, second)
    assert addresses() == ["other0@example.go.th", "other1@example.go.th"]


def test_a_head_renames_alone_only_those_below_in_the_own_office(two: Product, second: Browser) -> None:
    head, renaming = two.browser(HEAD), {"act": "correct", "v:name": "นางอื่น สมมติ"}
    below = send_staffing_form(head, placed(two, "province_strategy@TH-52")[0], renaming)
    assert "แก้ไขชื่อแล้ว" in head.get(below.location).text
    assert asked_as(two) == []

    for position in (AGENCY, "deputy_governor@TH-52"):
        page = placed(two, position)[0]
        send_staffing_form(head, page, renaming)
        assert ">นายวาระ สมมติ</h1>" in head.get(page).text
        assert ") → นางอื่น สมมติ" in approve(two, second)
        assert ">นางอื่น สมมติ</h1>" in head.get(page).text


def test_an_order_in_another_office_is_written_alone_only_by_its_superior(two: Product, second: Browser) -> None:
    person = placed(two, "province_strategy@TH-52")[0].split("/")[-1]
    form = {
        "act": "order",
        "v:kind": "on_behalf",
        "v:number": "ลป 1/9",
        **date_fields("dated", TODAY),
        **date_fields("start", TODAY),
    }
    form |= date_fields("end", TODAY.replace(day=20))

    def acting() -> set[str]:
        with two.engine.reading() as read:
            return set(read.session.scalars(select(ActingOrder.person_id).where(ActingOrder.position == AGENCY)))

    two.browser(HEAD).post(f"/positions/{AGENCY}", {**form, "v:person": person})
    two.browser(GOVERNOR).post(f"/positions/{AGENCY}", {**form, "v:person": PLANNER})

    assert (acting(), asked_as(two)) == ({PLANNER}, ["acting_order"])
    second.post(f"/approvals/{waiting(two)[0]}/approved")
    assert acting() == {PLANNER, person}


def test_the_forms_of_a_head_say_alone_only_where_a_second_person_is_missing(two: Product, second: Browser) -> None:
    governor, head, terms = two.browser(GOVERNOR), two.browser(HEAD), [placed(two), placed(two, INSIDE)]
    for position, (_page, holding) in zip((AGENCY, INSIDE), terms, strict=True):
        governor.post(f"/positions/{position}", {"act": "end", "which": f"holding:{holding}", "v:reason": "ย้าย"})
    approve(two, second, "dismiss")

    def hints() -> list[int]:
        pages = [governor.get(f"{page}?term={holding}") for page, holding in terms]
        for kind in ("term_end", "appointment"):
            pages += [governor.get(f"/withdraw/{kind}/{holding}") for _page, holding in terms]
        assert {page.status_code for page in pages} == {200}
        return [
            one.text.count(ALONE) for one in (*pages, *(who.get(f"/positions/{AGENCY}") for who in (governor, head)))
        ]

    assert hints() == [0, 0, 0, 0, 0, 0, 0, 0]
    with two.engine.unit_of_work() as uow:
        for holding in uow.session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == SECOND)):
            holding.valid_to = uow.now
    assert hints() == [1, 0, 1, 0, 1, 0, 2, 3], (
        "dates, undoing the end and the appointment: each only outside; appointing, ending; the head's order"
    )
    governor.post(terms[0][0], {"act": "go_on", "which": str(terms[0][1])})
    assert days(two, terms[0][1]) == (FIRST_DAY, LAST_DAY)
    with two.engine.reading() as read:
        newest = find_changes(read.session, waiting=False)[0]
    assert (newest.act, newest.asked_by, newest.was_alone) == ("appoint", GOVERNOR, True)


def test_withdrawing_the_end_of_a_term_waits_for_a_second_person(two: Product, second: Browser) -> None:
    governor = two.browser(GOVERNOR)
    _page, holding = placed(two)
    governor.post(f"/positions/{AGENCY}", {"act": "end", "which": f"holding:{holding}", "v:reason": "ย้าย"})
    approve(two, second, "dismiss")
    ended = days(two, holding)
    assert ended != (FIRST_DAY, LAST_DAY)

    assert governor.post(f"/withdraw/term_end/{holding}", {"reason": "บันทึกผิดคน"}).status_code == 303

    assert days(two, holding) == ended
    approve(two, second, "appoint")
    assert days(two, holding) == (FIRST_DAY, LAST_DAY)


def test_a_day_off_is_not_given_to_one_province_after_the_other(two: Product, first: Browser, second: Browser) -> None:
    day_off(first, "TH-52")
    asked = day_off(first, "TH-51")

    assert days_off(two) == {"TH-52"}
    second.post(f"{asked}/approved")
    assert days_off(two) == {"TH-51", "TH-52"}

    for area in ("TH-52", "TH-52", "TH-51"):
        typed = hours(two, area)
        first.post(
            "/holidays/hours", typed | {"act": "confirm", "seen": seen(first.post("/holidays/hours", typed).text)}
        )
    with two.engine.reading() as read:
        assert {one.area for one in working_hours_in_force(read.session)} - {"TH"} == {"TH-52"}, "nor are working hours"
    assert "08:00–15:30" in approve(two, second, "days_off")


def test_reminders_do_not_go_by_fewer_repetitions_nor_behind_another_policy(two: Product, first: Browser) -> None:
    with two.engine.unit_of_work() as uow:
        said = {"actor": SYSTEM, "reason": "เร่งรัด", "now": uow.now}
        save_escalation_policy(
            uow.session, "often", "ถี่", [EscalationLevel(days=1, tells=("owner",), every=1, times=3)], **said
        )
        assign_escalation_policy(uow.session, PolicyTarget(role="agency"), "often", **said)
    once = {"v:rungs:row": "n0", "v:rungs:n0:days": "1", "v:rungs:n0:tells": "owner", "v:title": "ถี่"}

    send_edit_form(first, "/escalation-policies/often", {**once, "v:reason": "พอแล้ว"})
    send_edit_form(
        first, "/escalation-policies", {"v:step": "provincial-plan", "v:ladder": "default", "v:reason": "พอแล้ว"}
    )

    with two.engine.reading() as read:
        escalation_policy = read_escalation_policies(read.session).policy_for(
            "provincial-plan", "return_data", "agency"
        )
    assert [step.days for step in escalation_policy.steps] == [1, 2, 3]
    hidden, fewer = (differences(first.get(f"/approvals/{number}").text) for number in waiting(two))
    ((_day, repeated, single),) = fewer
    assert ("3 ครั้ง" in repeated, "ครั้ง" in single) == (True, False)
    assert repeated in [before for _item, before, _after in hidden]
