"""Another official can sign when the governor is away and the only deputy wrote the plan or has left."""

from __future__ import annotations

from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web.cli.doctor.database import _check_stuck_work
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.positions.dates import end_of_day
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
from tests.support.organization.demo_people import DEPUTY, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form, undoing
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.product import Product
from tests.web.organization.approvals.conftest import FIRST, SECOND

BARRED, NOBODY_SIGNS = "จึงลงนามแทนในแผนนี้ไม่ได้", "แต่ไม่มีผู้ลงนามได้"
IN_PLACE = order(HEAD) | {"v:kind": "in_place"} | date_fields("end", TODAY + 40 * DAY)


def to_the_invitation(product: Product, *, by_deputy: bool) -> str:
    """Return the task of signing the invitation; nobody acts for the governor."""
    without_orders(product)
    if by_deputy:
        with product.engine.unit_of_work() as uow:
            appoint(uow.session, DEPUTY, PLANNERS, start=uow.now, end=end_of_day(TODAY), actor=SYSTEM, now=uow.now)
    upload(product.browser(DEPUTY if by_deputy else "demo-th52-planner", PLANNERS))
    product.act(LAMPANG, "draft", {"edition": 1, "substance_changed": True})
    meeting = {"place": "หอประชุม", "channel": "onsite", "invitations": [{"sector": "civil", "name": "เครือข่าย"}]}
    product.act(LAMPANG, "plan_meeting", {**meeting, "meeting_date": product.day(30)})
    return product.task(LAMPANG, "sign_invitation").id


def acting(product: Product, person: str) -> str:
    with product.engine.reading() as read:
        return next(one.capacity for one in capacities_of(read.session, person, read.now) if one.order)


def told(product: Product, person: str) -> str:
    return words(product.browser(person).get("/notifications").text)


def stuck(product: Product) -> object:
    with product.engine.reading() as read:
        return _check_stuck_work(read, product.app.extensions["saanphaen"].settings).facts["plans"]


def test_where_the_only_deputy_has_written_the_plan_all_are_told_and_the_next_rank_signs(two, first, second) -> None:
    governor, next_rank = two.browser(GOVERNOR), absence(9) | {"v:substitute": HEAD}
    assert governor.post("/away", next_rank).status_code == 422, "there is a deputy"
    task, before = to_the_invitation(two, by_deputy=True), stuck(two)
    for page in (governor.get("/away"), first.get(POSITION)):
        warning = words(html.fromstring(page.text).xpath("string(//*[@data-barred])")).strip()
        assert (warning.startswith(name(two, DEPUTY)), warning.count(BARRED)) == (True, 1)

    governor.post("/away", absence(9))
    two.engine.run_due()

    assert governor.get("/away").text.count(BARRED) == 2, "once more as the answer to naming her"
    assert DEPUTY not in kept(two, select(Notification.person_id).where(Notification.task_id == int(task)))
    heard = kept(two, select(Notification.person_id).where(Notification.key.startswith("unsignable:")))
    assert sorted(heard) == sorted([GOVERNOR, HEAD, FIRST, SECOND])
    assert f"“{two.engine.task(task).name}” รอผู้ว่าราชการจังหวัดลำปาง" in told(two, HEAD)
    assert (NOBODY_SIGNS in first.get("/operations").text, stuck(two)) == (True, before + 1)
    refused = first.post(POSITION, IN_PLACE)
    assert (refused.status_code, f"({name(two, DEPUTY)} รักษาราชการแทน" in words(refused.text)) == (422, True)

    hers = acting(two, DEPUTY).partition("#")[2]
    for act in ({"act": "end", "which": f"order:{hers}", "v:reason": "เป็นผู้จัดทำ"}, IN_PLACE):  # the administrators' way
        two.clock.advance(minutes=1)
        second.post(f"{first.post(POSITION, act).location}/approved")
    assert (acts_for_governor(two, two.clock.now()), stuck(two)) == ([HEAD], before)
    two.clock.advance(minutes=1)
    governor.post(POSITION, {"act": "end", "which": f"order:{acting(two, HEAD).partition('#')[2]}", "v:reason": "ผิด"})

    two.clock.advance(minutes=1)  # and the governor's
    (form,) = html.fromstring(governor.get("/away?instead=1").text).xpath('//form[@id="go"]')
    sent = dict(form.form_values()) | {"v:substitute": HEAD, "v:number": "10/2569"}
    assert governor.post("/away", sent).status_code == 303
    two.engine.run_due()

    assert (acts_for_governor(two, end_of_day(TODAY + 8 * DAY)), stuck(two)) == ([HEAD], before)
    assert two.engine.claim(task, HEAD).assignee == HEAD


def test_the_governor_sees_who_acts_by_an_order_after_his_deputy_has_gone_and_ends_it(two, first, second) -> None:
    task, governor = to_the_invitation(two, by_deputy=False), two.browser(GOVERNOR)

    def back_on() -> list[list[str]]:
        rows = html.fromstring(governor.get("/away").text).xpath("//tr[.//button[.='กลับมาแล้ว']]")
        return [list(row.attrib) for row in rows]

    governor.post("/away", absence(9))
    assert "จะโอนตั้งแต่บัดนี้" in governor.get("/away").text
    assert back_on() == [["class"]]
    two.engine.run_due()
    two.engine.claim(task, DEPUTY)
    held = holding(two, DEPUTY, DEPUTIES)
    with two.engine.unit_of_work() as uow:
        end_appointment(uow.session, held, end=uow.now + DAY / 100, reason="ย้าย", actor=SYSTEM, now=uow.now)
    two.clock.advance(minutes=15)
    two.engine.run_due()

    assert two.engine.task(task).assignee is None, "it is not given to who is away"
    assert "วันสิ้นสุดของคำสั่งเปลี่ยนไป" in told(two, DEPUTY)
    assert "ไปราชการ" not in told(two, DEPUTY)
    assert "data-no-position" in two.browser(DEPUTY).get("/tasks").text
    assert UNCOVERED in governor.get("/away").text
    assert back_on() == [["data-uncovered"]]
    (link,) = html.fromstring(governor.get("/away").text).xpath("//tr[@data-uncovered]//a/@href")
    (form,) = html.fromstring(governor.get(link).text).xpath('//form[@id="go"]')
    assert (date_fields("start", TODAY) | date_fields("end", TODAY + 9 * DAY)).items() <= dict(
        form.form_values()
    ).items()

    asked = first.post(POSITION, IN_PLACE).location
    heading = html.fromstring(second.get(asked).text).xpath("string(//h1)")
    second.post(f"{asked}/approved")
    done = two.engine.complete(task, {"outcome": "sign"}, Actor(HEAD, acting(two, HEAD)), outcome="sign")
    assert words(heading) == f"บันทึกคำสั่งให้ {name(two, HEAD)}: รักษาราชการแทนผู้ว่าราชการจังหวัดลำปาง"
    office = html.fromstring(two.browser(HEAD).get("/offices/TH-52").text)
    assert "77/2569" in office.xpath("string(//*[@data-stand-ins])")
    assert "/positions?unit=TH-52" in office.xpath("//a/@href")
    assert back_on() == [["data-covered"]]
    again = governor.post("/away", absence(3) | {"v:substitute": HEAD})
    assert again.status_code == 303, "she is in his place already"
    assert back_on() == [["class"]]

    two.clock.advance(minutes=1)
    governor.post("/away/2/end")
    page = html.fromstring(governor.get("/away").text)
    assert "ยังมีคำสั่งให้ผู้อื่นทำหน้าที่แทนท่าน" in page.text_content()
    assert done.name in page.xpath("string(//*[@data-meanwhile])")
    (form,) = page.xpath("//*[@data-orders]//form")
    assert governor.post(form.action, dict(form.form_values())).location == "/away"
    assert acts_for_governor(two, two.clock.now()) == []
    assert f"คำสั่งให้ {name(two, HEAD)} ทำหน้าที่แทนสิ้นสุดแล้ว" in words(governor.get("/away").text)
    assert (UNCOVERED in governor.get("/away").text, back_on()) == (False, [])
    two.clock.advance(minutes=1)
    second_tab = dict(form.form_values()) | {"form_token": "of a second tab"}
    assert "รายการนี้สิ้นสุดไปแล้ว" in governor.post(form.action, second_tab).text


def test_who_only_acts_as_governor_removes_and_appoints_nobody_of_her_rank_or_above_alone(two, second) -> None:
    with two.engine.unit_of_work() as uow:
        uow.session.scalars(select(ActingOrder).filter_by(person_id=DEPUTY)).one().person_id = HEAD
    head, held = two.browser(HEAD, acting(two, HEAD)), holding(two, DEPUTY, DEPUTIES)
    planner = holding(two, "demo-th52-planner", PLANNERS)
    page = html.fromstring(head.get(f"/people/{DEPUTY}?term={held}").text)
    (link,) = page.xpath('//a[contains(@href, "/withdraw/")]/@href')
    assert (head.get(link).status_code, head.post(link, {"reason": ""}).status_code) == (200, 422)

    too_long = head.post(*undoing(held, "ก" * 5_001))
    assert (too_long.status_code, "ก" * 5_001 in too_long.text) == (422, True)
    head.post(*undoing(held))
    head.post(f"/positions/{DEPUTIES}", {"act": "end", "which": f"holding:{held}", "v:reason": "ย้าย"})
    send_staffing_form(
        head, f"/people/{DEPUTY}", {"act": "leave", "v:reason": "ลาออก", **date_fields("end", TODAY + DAY)}
    )
    head.post(f"/positions/{PLANNERS}", {"act": "end", "which": f"holding:{planner}", "v:reason": "ย้าย"})

    ended = select(PositionAppointment.id).where(
        PositionAppointment.id.in_([held, planner]), PositionAppointment.ended_by.is_not(None)
    )
    assert (kept(two, select(ChangeRequest.act)), kept(two, ended)) == (["dismiss"] * 3, [planner])
    new = {"v:name": "นายสมมติ มาใหม่", **date_fields("start", TODAY)}
    head.post("/offices/TH-52/people/new", new | {"v:position": DEPUTIES})
    head.post(
        f"/positions/{DEPUTIES}", {"act": "appoint", "v:person": "demo-th52-planner", **date_fields("start", TODAY)}
    )
    head.post("/offices/TH-52/people/new", new | {"v:position": PLANNERS})
    assert kept(two, select(ChangeRequest.act).order_by(ChangeRequest.id))[3:] == ["appoint"] * 2
    assert kept(two, select(PositionAppointment.position).filter_by(recorded_by=HEAD)) == [PLANNERS]
    second.post("/approvals/1/approved")
    assert f"{name(two, HEAD)} บันทึกให้ท่านพ้นจากตำแหน่งรองผู้ว่าราชการจังหวัดลำปาง" in told(two, DEPUTY)
    assert "บันทึกผิดคน" in told(two, DEPUTY)
    others = html.fromstring(two.browser(HEAD).get(f"/people/{GOVERNOR}").text).xpath("string(//*[@data-staffers])")
    assert words(others).endswith("ผู้ที่แก้ไขได้: ผู้ดูแลระบบ")
