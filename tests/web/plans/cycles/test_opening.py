"""The form that opens a cycle."""

from __future__ import annotations

import re
from html import unescape

import pytest
from sqlalchemy import select

from saanphaen.workflows import install
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from saanphaen.workflows.organization.units import units_below
from saanphaen.workflows.plans.commands import criteria_recorder_groups, was_opened_as_announced
from saanphaen.workflows.plans.errors import YearOutsidePeriod
from saanphaen.workflows.plans.process.cancellation import cancel_cycle
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle, create_cycle, get_cycle, why_not_open
from saanphaen.workflows.plans.states import CycleKind
from tests.support.deadlines.calendar_forms import new_cycle
from tests.support.product import NESDC, Product
from tests.web.plans.cycles.board import UNITS, desk


def test_the_form_begins_with_the_last_cycle(product: Product) -> None:
    browser = desk(product)

    page = browser.get("/cycles/new").text
    empty = browser.get("/cycles/new?from=nothing").text

    for name, value in (("fiscal_year", "2572"), ("plan_from", "2571"), ("plan_to", "2575")):
        assert f'name="v:{name}" value="{value}"' in page
    assert re.search(r'value="revision" checked', page)
    ticked = re.findall(r'name="unit" value="([^"]+)" checked', page)
    assert sorted(ticked) == sorted(UNITS)
    assert not re.findall(r'name="unit" value="[^"]+" checked', empty)


def test_after_the_last_year_of_a_plan_a_new_plan_is_proposed(product: Product) -> None:
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        new = NewCycle(fiscal_year=2575, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=units)
        create_cycle(uow.session, new, actor=uow.actor, now=uow.now)

    page = desk(product).get("/cycles/new").text

    assert re.search(r'value="new_plan" checked', page)
    assert 'name="v:plan_from" value="2576"' in page
    assert 'name="v:plan_to" value="2580"' in page


def test_a_whole_cluster_is_chosen_by_one_tick_without_script(product: Product) -> None:
    review = desk(product).post("/cycles/new", new_cycle(unit=[], area="NU1", act="check")).text

    assert re.findall(r'name="unit" value="([^"]+)"', review) == ["NU1", "TH-50", "TH-51", "TH-52", "TH-58"]
    assert "4 จังหวัด, 1 กลุ่มจังหวัด" in review


def test_the_whole_country_is_ninety_four_units(product: Product) -> None:
    review = desk(product).post("/cycles/new", new_cycle(unit=[], area="TH", act="check")).text

    assert "76 จังหวัด, 18 กลุ่มจังหวัด" in review


def test_a_cycle_is_opened_after_it_was_told_what_will_happen(product: Product) -> None:
    browser = desk(product)

    review = browser.post("/cycles/new", new_cycle(act="check")).text
    assert "FY2572-REV" in review
    assert "จะได้รับงานเมื่อออกหนังสือเวียนแล้ว" in review
    assert "FY2572-REV" not in browser.get("/plans").text
    back = browser.post("/cycles/new", new_cycle(act="edit")).text
    assert 'name="v:fiscal_year" value="2572"' in back
    opened = browser.post("/cycles/new", new_cycle(act="open"), follow_redirects=True).text

    assert "ขั้นต่อไป: ยกร่างหลักเกณฑ์และปฏิทิน" in opened
    assert product.open("FY2572-REV") == ["draft_criteria"]
    again = browser.post("/cycles/new", new_cycle(act="open"))
    assert again.status_code == 422
    assert "มีรอบประเภทนี้ของปีงบประมาณนี้แล้ว" in again.text
    with product.engine.reading() as read:
        assert was_opened_as_announced(read, get_cycle(read.session, "FY2572-REV")) is False


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"unit": []}, "โปรดเลือกจังหวัดหรือกลุ่มจังหวัดอย่างน้อยหนึ่งแห่ง"),
        ({"unit": ["TH-99", "x"]}, "โปรดเลือกจังหวัดหรือกลุ่มจังหวัดอย่างน้อยหนึ่งแห่ง"),
        ({"v:plan_to": "2570"}, "ปีสุดท้ายของแผนต้องไม่ก่อนปีแรก"),
        ({"v:fiscal_year": "2571", "v:kind": "new_plan"}, "มีรอบประเภทนี้ของปีงบประมาณนี้แล้ว"),
        ({"v:fiscal_year": "ปีหน้า"}, "โปรดกรอกปี เช่น 2571"),
        ({"v:kind": "party"}, "รอบนี้จัดทำ"),
    ],
)
def test_a_cycle_that_cannot_be_opened_is_told_why_and_keeps_what_was_typed(
    product: Product, changes: dict[str, str | list[str]], message: str
) -> None:
    answer = desk(product).post("/cycles/new", new_cycle(**changes) | {"v:notice_days": "17", "act": "open"})

    assert answer.status_code == 422
    assert message in unescape(answer.text.split('class="error-summary"')[1].split("</div>")[0])
    assert 'name="v:notice_days" value="17"' in answer.text
    if "unit" not in changes:
        assert 'value="TH-52" checked' in answer.text


def test_a_cycle_whose_criteria_are_announced_begins_its_plans_with_one_task(product: Product) -> None:
    browser = desk(product)
    wanted = new_cycle(**{"v:criteria": "announced"})

    review = browser.post("/cycles/new", {**wanted, "act": "check"}).text
    assert "แผนของทุกหน่วยงานจะเริ่มทันทีที่บันทึก" in review
    browser.post("/cycles/new", {**wanted, "act": "open"})
    assert product.open("FY2572-REV") == ["adopt_criteria"]
    letter = {"document_number": "นร 1100/ว 1", "document_date": "2026-02-27", "basis": "มติ ก.น.บ."}
    today = product.clock.now().date()
    product.act("FY2572-REV", "adopt_criteria", {**letter, "calendar": usual_calendar(today)})

    assert product.open("FY2572-REV/TH-52") == ["decide_review"]
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        cancel_cycle(uow, "FY2572-REV", "เปิดผิดปี")
    assert 'value="announced" checked' in browser.get("/cycles/new?from=FY2572-REV").text


def test_where_the_national_desk_is_empty_the_provinces_record_what_is_announced(product: Product) -> None:
    with product.engine.unit_of_work() as uow:
        units = install.units_for_cycle(uow.session, ["TH-52", "NU1"], uow.now)
        new = NewCycle(
            fiscal_year=2575, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=units, announced=True
        )
        assert criteria_recorder_groups(uow.session, new, uow.now) == ["nesdc@TH"]
        for holding in uow.session.scalars(
            select(PositionAppointment).where(PositionAppointment.position == "nesdc@TH")
        ):
            end_appointment(uow.session, holding.id, end=uow.now, reason="ทดสอบ", actor=uow.actor)

        assert criteria_recorder_groups(uow.session, new, uow.now) == [
            "nesdc@TH",
            "province_strategy@TH-52",
            "cluster_office@NU1",
        ]


def test_who_assigns_the_work_reads_whom_the_next_step_asks(product: Product) -> None:
    task = product.task("FY2571-NEW/TH-52", "work_plan")
    planner = product.browser(product.holder("province_strategy@TH-52").actor.id)

    asked = planner.get(f"/tasks/{task.id}").text
    with product.engine.unit_of_work() as uow:
        for unit in units_below(uow.session, ["TH-52"]):
            unit.owes_data = False
    nobody = planner.get(f"/tasks/{task.id}").text

    assert "สำนักงานเกษตรและสหกรณ์จังหวัดลำปาง" in asked
    assert "จะไม่มีหน่วยงานใดได้รับคำขอข้อมูล" not in asked
    assert "จะไม่มีหน่วยงานใดได้รับคำขอข้อมูล" in nobody
    assert nobody.index("จะไม่มีหน่วยงานใดได้รับคำขอข้อมูล") < nobody.index("/complete"), "above the form"


def test_the_desk_is_led_to_no_office_that_it_may_not_open(product: Product) -> None:
    browser = desk(product)

    page = browser.post("/cycles/new", new_cycle(unit=["TH-57"], act="review")).text

    assert "เชียงราย" in page
    offices = set(re.findall(r'href="(/offices/[^"]+)"', page))
    assert offices
    assert {browser.get(address).status_code for address in offices} == {200}


@pytest.mark.parametrize(("year", "is_refused"), [(2570, True), (2571, False), (2575, False), (2576, True)])
def test_a_revision_lies_within_the_period_of_its_plan(product: Product, year: int, is_refused: bool) -> None:
    revision = NewCycle(fiscal_year=year, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=())
    with product.engine.reading() as read:
        assert isinstance(why_not_open(read.session, revision), YearOutsidePeriod) == is_refused


def test_a_revision_outside_its_period_is_refused_at_its_year(product: Product) -> None:
    browser = desk(product)
    typed = new_cycle(act="open") | {"v:fiscal_year": "2572", "v:plan_to": "2571"}

    refused = browser.post("/cycles/new", typed)

    assert refused.status_code == 422
    assert "แผนที่จะทบทวนครอบคลุม พ.ศ. 2571–2571" in refused.text
    browser.post("/preferences/language", {"language": "en"})
    assert (
        "covers 2028–2029 (B.E. 2571–2572)."
        in browser.post("/cycles/new", typed | {"v:fiscal_year": "2577", "v:plan_to": "2572"}).text
    )
