"""The cycle list and board: row visibility, lateness in working days, and URL filters."""

from __future__ import annotations

import gzip

import pytest
from lxml import html

from saanphaen.workflows import install
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle, create_cycle, issue, set_calendar
from saanphaen.workflows.plans.states import CycleKind
from tests.support.pages.crawl import Visitor, traced_statements
from tests.support.product import NESDC, Product
from tests.web.plans.cycles.board import CYCLE, cell, desk, rows


def test_the_list_of_plans_links_to_the_cycle_and_names_its_next_date(product: Product) -> None:
    product.clock.advance(days=11)  # the work plans were due on the seventh day

    page = desk(product).get("/plans").text

    assert "กำหนดถัดไป: หน่วยงานส่งข้อมูล" in page
    assert f'href="/cycles/{CYCLE}"' in page


def test_each_cell_says_the_state_and_the_working_days(product: Product) -> None:
    product.clock.advance(days=9)  # Wednesday; the Monday before was due
    product.act(f"{CYCLE}/TH-52", "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})

    page = desk(product).get(f"/cycles/{CYCLE}/steps").text

    assert cell(page, "TH-50", "work_plan") == "เกินกำหนด 2 วันทำการ"
    assert cell(page, "TH-52", "work_plan") == "เสร็จ เกินกำหนด 2 วันทำการ"
    assert cell(page, "TH-52", "data_returns").startswith("ตามกำหนด เหลือ")
    assert cell(page, "TH-52", "draft") == "16 เม.ย. 69"


@pytest.mark.parametrize(
    ("person", "seen"),
    [
        ("demo-th-nesdc", ["NU1", "TH-50", "TH-51", "TH-52"]),
        ("demo-th-cabinet", ["NU1", "TH-50", "TH-51", "TH-52"]),
        ("demo-north-regional-subcommittee", ["NU1", "TH-50", "TH-51", "TH-52"]),
        ("demo-nu1-office", ["NU1", "TH-50", "TH-51", "TH-52"]),
        ("demo-th52-planner", ["NU1", "TH-52"]),
        ("demo-th52-agency", ["TH-52"]),
        ("demo-th52-civil", ["TH-52"]),
    ],
)
def test_the_board_shows_what_the_capacity_may_see(product: Product, person: str, seen: list[str]) -> None:
    page = product.browser(person).get(f"/cycles/{CYCLE}").text

    assert rows(page) == seen
    hidden = {"TH-50", "TH-51", "TH-52"} - set(seen)
    assert not [unit for unit in hidden if f"/{unit}" in page]


def test_a_cycle_without_a_unit_of_ones_own_is_as_if_it_did_not_exist(product: Product) -> None:
    browser = product.browser("demo-th58-planner")  # Mae Hong Son is not in this cycle

    assert CYCLE not in browser.get("/plans").text
    for path in ("", "/steps", "/decisions", "/calendar"):
        assert browser.get(f"/cycles/{CYCLE}{path}").status_code == 404
        assert desk(product).get(f"/cycles/FY1-NEW{path}").status_code == 404


def test_the_address_filters_and_folds(product: Product) -> None:
    product.clock.advance(days=9)
    product.act(f"{CYCLE}/TH-52", "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    browser = desk(product)

    assert rows(browser.get(f"/cycles/{CYCLE}?state=late").text) == ["TH-50", "TH-51"]
    assert rows(browser.get(f"/cycles/{CYCLE}?cluster=NU1&state=on_time").text) == ["NU1", "TH-52"]
    assert rows(browser.get(f"/cycles/{CYCLE}?q=ลำพูน").text) == ["TH-51"]
    nothing = browser.get(f"/cycles/{CYCLE}?region=SOUTH").text
    assert "ไม่พบหน่วยงานตามเงื่อนไขที่เลือก" in nothing
    folded = browser.get(f"/cycles/{CYCLE}/steps?fold=NU1").text
    assert 'aria-expanded="false" data-fold="NU1"' in folded
    assert folded.count('<tr class="board-row" hidden>') == 4


@pytest.mark.parametrize("query", ["state=never", "region=%00", "fold=" + "x" * 500, "fold=a&" * 60, "cluster=<b>"])
def test_an_odd_address_is_met_calmly(product: Product, query: str) -> None:
    page = desk(product).get(f"/cycles/{CYCLE}?{query}")

    assert page.status_code == 200
    assert "<b>" not in page.text.split('class="toolbar"')[1].split('class="page-body"')[0]


def test_the_board_of_the_nation_fits_a_weak_line(product: Product) -> None:
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        codes = [*geography.clusters(), *geography.provinces()]
        units = install.units_for_cycle(uow.session, codes, uow.now)
        new = NewCycle(fiscal_year=2572, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=units)
        cycle = create_cycle(uow.session, new, actor=uow.actor, now=uow.now)
        set_calendar(uow.session, cycle, usual_calendar(product.day()))
        issue(uow.session, cycle, {"number": "ว 1", "date": product.day()})

    browser = desk(product)
    page = browser.get("/cycles/FY2572-REV")
    grid = browser.get("/cycles/FY2572-REV/steps")

    with traced_statements() as statements:
        assert Visitor(product.app, statements, "demo-th-nesdc").cost("/cycles/FY2572-REV").statements <= 40
    board = html.fromstring(page.text)
    assert len(board.find_class("stage-board-cluster")) == 18
    assert len(board.xpath("//td/span[@role='img']")) == 94
    assert len(board.xpath("//thead//th[@class='stage-board-stage']")) == 8
    assert grid.text.count('class="board-row"') == 94
    assert max(len(gzip.compress(response.data)) for response in (page, grid)) < 40_000


def test_a_unit_has_one_mark_in_its_stage_and_the_late_ones_are_named(product: Product) -> None:
    product.clock.advance(days=9)
    product.act(f"{CYCLE}/TH-52", "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})

    board = html.fromstring(desk(product).get(f"/cycles/{CYCLE}").text)

    def marks(unit):
        cells = board.xpath(f"//tr[th/a/@href='/plans/{CYCLE}/{unit}']/td")
        return [" ".join(cell.xpath(".//@aria-label") or cell.text_content().split()) for cell in cells]

    assert marks("TH-50") == ["เชียงใหม่: เกินกำหนด", *[""] * 7, "เกินกำหนด 2 วันทำการ"]
    assert marks("TH-52") == ["เสร็จ", "ลำปาง: ตามกำหนด", *[""] * 6, "ตามกำหนด"]
    assert marks("NU1")[:3] == ["", "แผนกลุ่มจังหวัด: ตามกำหนด", ""]


def test_before_the_circular_the_page_says_what_is_waited_for(product: Product) -> None:
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        new = NewCycle(fiscal_year=2573, kind=CycleKind.REVISION, plan_from=2571, plan_to=2575, units=units)
        code = commands.open_cycle(uow, new)

    page = product.browser("demo-th52-planner").get(f"/cycles/{code}").text

    assert "1 หน่วยงานจะจัดทำแผน โดยเริ่มเมื่อออกหนังสือเวียน" in page
    assert "รอ: ยกร่างหลักเกณฑ์และปฏิทิน" in page
    assert "สศช." in page
    assert "ยังไม่มีปฏิทิน" in product.browser("demo-th52-planner").get(f"/cycles/{code}/calendar").text
