"""Marks above and below Thai letters are whole in real Chromium, in every kind of element, at 100 and 125 %."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from engine import SYSTEM
from tests.support.browser import open_editor, served, sign_in
from tests.support.drafting import CYCLE, open_drafting, prepare_drafting
from tests.support.product import Product
from tests.support.thai_marks import ZOOMS, lost_rows
from workflows.definitions import bundle

pytestmark = pytest.mark.browser

PLANNER = "กลุ่มงานยุทธศาสตร์ฯ สำนักงานจังหวัดลำปาง"
SELECT = """chosen => {
  const { modeler } = window.saanphaenEditor;
  const step = modeler.get("elementRegistry").get("survey");
  modeler.get("canvas").zoom(1);
  modeler.get("canvas").viewbox({ ...modeler.get("canvas").viewbox(), x: step.x - 450, y: step.y - 200 });
  modeler.get("selection").select(chosen ? step : null);
}"""
MENU = """() => {
  const { modeler } = window.saanphaenEditor;
  modeler.get("popupMenu").open(modeler.get("selection").get()[0], "bpmn-replace", { x: 400, y: 300 }, { search: true });
}"""
KINDS = (
    "input.form-control", "select.form-select", "textarea.form-control", "> h1", "> h2", "span.chip", "> th", "td",
    "button.btn", "div.capacity > strong", "small.month-off", "text.djs-label > tspan", "tspan beside a shape",
    "select.bio-properties-panel-input", "textarea.bio-properties-panel-input", "div.djs-popup-search > input",
)  # fmt: skip


@pytest.fixture
def product(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Product]:
    product = open_drafting(prepare_drafting(sqlite_template, tmp_path_factory.mktemp("drafting")), tmp_path)
    yield product
    product.close()


def test_no_kind_of_element_cuts_marks_off(product: Product, desk: Page) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(bundle("provincial-plan")).id
    desk.set_viewport_size({"width": 1280, "height": 1200})

    with served(product.app) as site:
        sign_in(desk, site, PLANNER)
        desk.goto(f"{site}/tasks")
        desk.get_by_role("link", name="ยกร่างแผน").first.click()
        desk.get_by_role("button", name="รับงานนี้").click()
        expect(desk.locator("textarea.form-control").first).to_be_editable()
        measured = [lost_rows(desk)]
        for path in (f"/cycles/{CYCLE}", "/deadlines/calendar"):
            desk.goto(f"{site}{path}")
            measured.append(lost_rows(desk, "main"))

        desk.context.clear_cookies()
        sign_in(desk, site, "ผู้ดูแลระบบ")
        open_editor(desk, site, draft)
        desk.evaluate(SELECT, arg=False)  # with a step chosen, the drawing moves to keep it in view
        measured.append(lost_rows(desk, "[data-canvas]"))
        desk.evaluate(SELECT, arg=True)
        expect(desk.get_by_label("ชื่อ", exact=True)).to_be_visible()
        measured.append(lost_rows(desk, "[data-editor]"))
        desk.evaluate(MENU)
        expect(desk.locator(".djs-popup-search input")).to_be_visible()
        measured.append(lost_rows(desk, ".djs-popup"))

    assert [(kind, rows) for lost in measured for kind, rows in lost.items() if rows] == []
    for zoom in ZOOMS:
        seen = [kind for lost in measured for kind, at in lost if at == zoom]
        assert [kind for kind in KINDS if not any(kind in one for one in seen)] == [], f"not measured at {zoom}"
