"""Thai vowel and tone marks are not clipped in any kind of element, at 100% and 125% zoom."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from saanphaen.engine import SYSTEM
from saanphaen.workflows.processes.definitions import bundle
from tests.support.pages.browser import ARGUMENTS, open_editor, served, sign_in
from tests.support.pages.thai_marks import clipped_pixel_rows
from tests.support.participation.opinion_pages import DESK
from tests.support.participation.opinions import enter_opinions, open_hearing
from tests.support.plans.drafting import CYCLE, LAMPANG, open_drafting
from tests.support.plans.writing import WRITERS
from tests.support.product import Product
from tests.support.system_packages import find_chromium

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
HAIRLINE = """() => {
  document.body.style.border = "1px solid";
  return getComputedStyle(document.body).borderTopWidth;
}"""
KINDS = (
    "input.form-control",
    "select.form-select",
    "textarea.form-control",
    "> h1",
    "> h2",
    "span.chip",
    "> th",
    "td",
    "button.btn",
    "div.capacity > strong",
    "small.month-off",
    "text.djs-label > tspan",
    "tspan beside a shape",
    "select.bio-properties-panel-input",
    "textarea.bio-properties-panel-input",
    "div.djs-popup-search > input",
    "input.form-control::placeholder",
    "textarea.form-control::placeholder",
    "search > input::placeholder",
)


@pytest.fixture
def product(prepared: Path, tmp_path: Path) -> Iterator[Product]:
    product = open_drafting(prepared, tmp_path)
    yield product
    product.close()


@pytest.fixture
def scaled_desk(chromium: Browser) -> Iterator[Page]:
    """A page on a screen of 125 %, as Windows has it: laid out in the screen's pixels, not enlarged afterwards."""
    # The window is tall because a field that is half scrolled out of the editor's panel would count as cut off.
    arguments = [*ARGUMENTS, "--force-device-scale-factor=1.25", "--window-size=1280,2000"]
    with closing(chromium.browser_type.launch(executable_path=find_chromium(), args=arguments)) as browser:
        yield browser.new_page(no_viewport=True, locale="th-TH", reduced_motion="reduce")


def measure(desk: Page, site: str, task: str, draft: int) -> list[dict[str, int]]:
    """Return the lost rows of a form, the board, the calendar and the editor."""
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/tasks/{task}")
    expect(desk.locator("textarea.form-control").first).to_be_editable()
    measured = [clipped_pixel_rows(desk)]
    for path in (f"/cycles/{CYCLE}", "/deadlines/calendar"):
        desk.goto(f"{site}{path}")
        measured.append(clipped_pixel_rows(desk, "main"))

    desk.context.clear_cookies()
    sign_in(desk, site, "ผู้ดูแลระบบ")
    open_editor(desk, site, draft)
    desk.evaluate(SELECT, arg=False)  # with a step chosen, the drawing moves to keep it in view
    measured.append(clipped_pixel_rows(desk, "[data-canvas]"))
    desk.evaluate(SELECT, arg=True)
    expect(desk.get_by_label("ชื่อ", exact=True)).to_be_visible()
    measured.append(clipped_pixel_rows(desk, "[data-editor]"))
    desk.evaluate(MENU)
    expect(desk.locator(".djs-popup-search input")).to_be_visible()
    measured.append(clipped_pixel_rows(desk, ".djs-popup"))
    return measured


def test_no_kind_of_element_cuts_marks_off(product: Product, desk: Page, scaled_desk: Page) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(bundle("provincial-plan")).id
    task = product.task(LAMPANG, "draft")
    product.engine.claim(task.id, product.holder(task.candidate_groups[0]).actor)
    desk.set_viewport_size({"width": 1280, "height": 1200})

    with served(product.app) as site:
        for page, hairline in ((desk, "1px"), (scaled_desk, "0.8px")):
            measured = measure(page, site, task.id, draft)

            assert page.evaluate(HAIRLINE) == hairline, "a line is one pixel of the screen"
            assert [(kind, rows) for lost in measured for kind, rows in lost.items() if rows] == [], hairline
            seen = [kind for lost in measured for kind in lost]
            assert [kind for kind in KINDS if not any(kind in one for one in seen)] == [], hairline


def test_placeholders_keep_their_marks_when_sorting_and_on_the_public_site(sqlite_url, tmp_path, desk):
    with closing(open_hearing(sqlite_url, tmp_path)) as hearing, served(hearing.app) as site:
        enter_opinions(hearing, "ขอฝาย")
        sign_in(desk, site, person=hearing.holder(WRITERS).actor.id)
        for path in (f"{DESK}/sort", hearing.app.url_map.bind("").build("public.find_receipt")):
            desk.goto(site + path)

            lost = clipped_pixel_rows(desk, "main form")

            assert any(kind.endswith("::placeholder") for kind in lost), path
            assert {kind: rows for kind, rows in lost.items() if rows} == {}, path
