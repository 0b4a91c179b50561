"""Changes to rules or permissions are requested by one administrator and approved by another."""

from __future__ import annotations

import html
import re

from sqlalchemy import select

from saanphaen.engine import Actor
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.organization.approvals.change_queries import find_changes
from saanphaen.workflows.organization.approvals.changes import submit
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.people_search import Among, Others, find_selectable_person
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.plans.editions.required_files import SendingStep, file_rules_for_step
from saanphaen.workflows.plans.states import FileRole
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import AGENCY, TODAY, held
from tests.support.organization.approvals import ALONE, ask_for, day_off, days_off, send_text, waiting
from tests.support.organization.change_forms import differences
from tests.support.organization.demo_people import PLANNER
from tests.support.organization.staff_list_pages import names
from tests.support.pages.page_text import words
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import FIRST, SECOND

WAITS = "ยังไม่มีการเปลี่ยนแปลง"


def text_of(product: Product) -> str:
    with product.engine.reading() as read:
        found = read.session.connection().exec_driver_sql("SELECT body FROM note_wording").scalars().all()
    return "|".join(found)


def test_a_text_is_another_one_when_the_second_administrator_has_approved_it(
    two: Product, first: Browser, second: Browser
) -> None:
    asked = send_text(first, "เรียน {{person}}")

    assert re.fullmatch(r"/approvals/\d+", asked)
    assert text_of(two) == ""
    assert first.post(f"{asked}/approved").status_code == 403, "nobody approves their own"
    assert asked in second.get("/tasks").text, "it stands on top of the other one's work"
    page = words(second.get(asked).text)
    assert "เรียน {{person}}" in page
    assert "ตามหนังสือเวียน" in page
    assert second.post(f"{asked}/approved").location == asked
    assert text_of(two) == "เรียน {{person}}"
    assert "ดำเนินการแล้ว" in words(first.get(asked).text)
    assert second.post(f"{asked}/approved").status_code == 303
    assert text_of(two) == "เรียน {{person}}", "it is done once"


def test_which_files_a_step_asks_for_is_changed_by_two_and_not_over_the_change_of_another(
    two: Product, first: Browser, second: Browser
) -> None:
    def plan_book() -> str:
        with two.engine.reading() as read:
            return file_rules_for_step(read.session, SendingStep("provincial-plan", "draft"))[FileRole.PLAN].demand

    assert ask_for(first, "free") == 303
    assert plan_book() == "required"
    with two.engine.reading() as read:
        (asked,) = find_changes(read.session, waiting=True)
    assert [row[1] for row in differences(second.get(f"/approvals/{asked.id}").text)] == ["ต้องมี"]
    ask_for(first, "reason")
    second.post(f"/approvals/{asked.id}/approved")
    assert plan_book() == "free"

    assert ask_for(first, "reason") == 409, "by now it is refused at once"
    with two.engine.reading() as read:
        (asked,) = find_changes(read.session, waiting=True)
    second.post(f"/approvals/{asked.id}/approved")
    assert plan_book() == "free", "whoever asked saw another rule"
    assert "จึงอนุมัติไม่ได้ มีผู้" in words(first.get(f"/approvals/{asked.id}").text)
    assert "ใช้ไม่ได้แล้ว" in words(second.get(f"/approvals/{asked.id}").text)


def test_approvals_are_found_by_words_and_names_a_page_at_a_time(two: Product, first: Browser) -> None:
    with two.engine.unit_of_work(Actor(FIRST, "system_admin@TH")) as uow:
        for number in range(60):
            says = f"ข้อความที่ {number:02} {'งานด่วน' if number % 2 else 'งานปกติ'}"
            submit(uow, ChangeMessageText("message", "th", "x", says, 0, "x"), summarize=lambda _rows, says=says: says)

    def listed(page: str) -> list[str]:
        return re.findall(r"ข้อความที่ (\d\d)", page)

    page = first.get("/approvals?all=1").text
    seen = listed(page)
    while further := re.search(r'rel="next" href="([^"]+)"', page):
        page = first.get(html.unescape(further[1])).text
        seen += listed(page)
    assert seen == [f"{number:02}" for number in reversed(range(60))]
    with two.engine.reading() as read:
        name = find_selectable_person(read.session, FIRST, Among(others=Others.EVERYBODY), read.now).name.split()[-1]
    page = first.post("/approvals", {"all": "1", "text": f"งานด่วน {name}"}).text
    before = re.search(r'name="before" value="(\d+)"', page)
    assert before
    rest = first.post("/approvals", {"all": "1", "text": f"งานด่วน {name}", "before": before[1]}).text
    assert [*listed(page), *listed(rest)] == [f"{number:02}" for number in reversed(range(60)) if number % 2]
    assert not listed(first.post("/approvals", {"all": "1", "text": "100%"}).text)


def test_a_day_off_of_one_province_takes_one_and_that_of_the_country_two(
    two: Product, first: Browser, second: Browser
) -> None:
    assert day_off(first, "TH-52").startswith("/holidays/changes/")
    asked = day_off(first, "TH")

    assert days_off(two) == {"TH-52"}
    second.post(f"{asked}/approved")
    assert days_off(two) == {"TH-52", "TH"}


def test_what_has_changed_since_is_not_done_and_whoever_asked_hears_of_it(
    two: Product, first: Browser, second: Browser
) -> None:
    asked = day_off(first, "TH")
    first.post(f"{day_off(second, 'TH')}/approved")

    second.post(f"{asked}/approved")

    assert days_off(two) == {"TH"}
    assert "ใช้ไม่ได้แล้ว" in words(second.get(asked).text)
    assert "ยังไม่ได้ดำเนินการ" in words(first.get("/notifications").text)


def appoint(browser: Browser, person: str, position: str) -> str:
    form = {"act": "appoint", "v:person": person, **date_fields("start", TODAY)}
    return browser.post(f"/positions/{position}", form).location


def test_an_administrator_is_appointed_by_two_and_nobody_approves_their_own(
    two: Product, first: Browser, second: Browser
) -> None:
    asked = appoint(first, "demo-th52-planner", "system_admin@TH")

    def admins() -> set[str]:
        with two.engine.reading() as read:
            return {one.person for one in holders_of(read.session, "system_admin@TH", read.now)}

    assert admins() == {FIRST, SECOND}
    assert first.post(f"{asked}/approved").status_code == 403
    assert second.post(f"{asked}/refused", {"note": ""}).status_code == 422
    second.post(f"{asked}/approved")
    assert admins() == {FIRST, SECOND, "demo-th52-planner"}
    again = appoint(first, "demo-th51-planner", "system_admin@TH")
    second.post(f"{again}/refused", {"note": "ไม่จำเป็น"})
    assert admins() == {FIRST, SECOND, "demo-th52-planner"}
    assert "ไม่จำเป็น" in words(first.get(again).text)


def test_a_head_appoints_alone_in_the_own_unit_and_with_an_administrator_outside(two: Product, second: Browser) -> None:
    governor, page = two.browser("demo-th52-governor"), f"/positions/{AGENCY}"

    assert appoint(governor, PLANNER, "province_committee@TH-52") == "/positions/province_committee@TH-52"
    assert "province_committee@TH-52" in held(two, PLANNER)
    assert appoint(governor, PLANNER, AGENCY) == page

    shown = governor.get(page).text
    assert (WAITS in shown, ALONE in shown, AGENCY in held(two, PLANNER)) == (True, False, False)
    (number,) = waiting(two)
    second.post(f"/approvals/{number}/approved")
    with two.engine.reading() as read:
        asker, approver = (read.session.get_one(Person, one).name for one in ("demo-th52-governor", SECOND))
    assert re.search(f"{re.escape(asker)}.{{1,60}}{re.escape(approver)}", words(governor.get(page).text))
    governor.post(page, {"act": "end", "which": f"holding:{held(two, PLANNER)[AGENCY]}", "v:reason": "ย้าย"})
    assert AGENCY in held(two, PLANNER), "an end there waits, too"
    second.post(f"/approvals/{waiting(two)[0]}/approved")
    assert AGENCY not in held(two, PLANNER)


def test_every_form_of_a_head_that_appoints_outside_waits_and_does_no_more_than_the_head_may(
    two: Product, second: Browser
) -> None:
    head, page, before = two.browser("demo-th52-head"), f"/positions/{AGENCY}", names(two, AGENCY)
    with two.engine.reading() as read:
        (leaving,) = (one.person for one in holders_of(read.session, AGENCY, read.now))
    stranger, start = "demo-th51-planner", {**date_fields("start", TODAY), "v:reason": "ย้าย"}
    follows = re.search(
        r'name="after" value="(\d+)"', head.get(f"{page}/successor?after={held(two, leaving)[AGENCY]}").text
    )
    assert follows
    moves = {"act": "move", "v:holding": str(held(two, PLANNER)["province_strategy@TH-52"]), "v:position": AGENCY}
    ways = [
        ("/offices/TH-52-AGRI/people/new", {"v:person": stranger, "v:present": "leaves"}, "/offices/TH-52-AGRI"),
        (f"{page}/successor", {"v:name": "นายใหม่ สมมติ", "after": follows[1]}, page),
        (f"/people/{PLANNER}", moves, f"/people/{PLANNER}"),
    ]

    for address, form, lands in ways:
        assert head.post(address, form | start).location == lands
        assert WAITS in head.get(lands).text

    assert (names(two, AGENCY), len(waiting(two))) == (before, len(ways))
    for number in waiting(two):
        second.post(f"/approvals/{number}/approved")
    assert "นายใหม่ สมมติ" in names(two, AGENCY)
    assert (set(held(two, leaving)), set(held(two, PLANNER))) == (set(), {AGENCY})
    assert set(held(two, stranger)) == {AGENCY, "province_strategy@TH-51"}, "that one is not the head's to end"


def test_whoever_holds_a_position_hears_of_every_order_that_lets_another_act_in_it(
    two: Product, first: Browser, second: Browser
) -> None:
    form = {"act": "order", "v:person": "demo-th52-planner", "v:kind": "on_behalf", "v:number": "ลป 0017/9"}
    form |= {**date_fields("dated", TODAY), **date_fields("start", TODAY)}
    asked = first.post("/positions/province_office_head@TH-52", form).location
    second.post(f"{asked}/approved")

    with two.engine.reading() as read:
        told = [one for one in list_notifications(read.session, "demo-th52-head") if one.kind is MessageKind.ACTED_FOR]
    assert [one.facts["name"] for one in told] == ["ลป 0017/9"]


def test_until_there_is_a_second_one_the_only_administrator_suffices_and_that_is_kept(
    two: Product, first: Browser
) -> None:
    with two.engine.unit_of_work() as uow:
        for holding in uow.session.scalars(select(PositionAppointment).where(PositionAppointment.person_id == SECOND)):
            holding.valid_to = uow.now

    assert appoint(first, "demo-th52-planner", "province_committee@TH-52") == "/positions/province_committee@TH-52"
    kept = words(first.get("/approvals?all=1").text)
    assert "พิมพ์ใจ" in kept
    governor = two.browser("demo-th52-governor")
    outside = [f"/positions/{AGENCY}", f"/positions/{AGENCY}/successor", "/offices/TH-52-AGRI/people/new"]
    inside = ["/positions/province_committee@TH-52", "/offices/TH-52/people/new"]
    assert [page for page in outside + inside if ALONE in governor.get(page).text] == outside
    appoint(governor, PLANNER, AGENCY)
    assert AGENCY in held(two, PLANNER)
    with two.engine.reading() as read:
        newest = find_changes(read.session, waiting=False)[0]
    assert (newest.asked_by, newest.was_alone) == ("demo-th52-governor", True)
