"""Every form for offices, people and cycles fits on one screen."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.workflows import install
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.support.organization.staffed_installation import SITE
from tests.support.pages.browser import overflow, served, sign_in
from tests.support.product import NESDC, Product

pytestmark = pytest.mark.browser

ADMIN, GOVERNOR = "demo-th-system-admin", "demo-th52-governor"
WINDOW, PHONE = {"width": 1280, "height": 800}, {"width": 360, "height": 800}
OFFICE, PERSON, POSITION = "/offices/TH-52-AGRI", "/people/demo-th52-agency", "/positions/agency@TH-52-AGRI"
CALENDAR = "[data-list]"
STAFFING = (
    f"{OFFICE}/people/new",
    "/offices/TH-52/people/new",
    "/positions/governor@TH-52/successor",
    "/offices/TH-52/new",
    "/people/import/TH-52",
    "/away",
    f"{OFFICE} correct",
    f"{OFFICE} close",
    f"{PERSON} correct",
    f"{PERSON} move",
    f"{PERSON} leave",
    f"{POSITION} appoint",
    f"{POSITION} order",
    f"{POSITION} end",
)
"""Pages with one form, and forms in the folds of other pages, by what they do."""
MEASURE = """act => {
  const forms = [...document.querySelectorAll("main form[method=post]")];
  const form = forms.find(each => act ? each.querySelector(`[name=act][value=${act}]`) : each.querySelector("input:not([type=hidden])")?.checkVisibility());
  const fold = act && form.closest("details");
  if (fold) fold.open = true;
  const [first] = [...form.querySelectorAll("input:not([type=hidden]), select, textarea")].filter(each => each.checkVisibility());
  const last = [...form.querySelectorAll("button[type=submit]")].filter(each => each.checkVisibility()).at(-1);
  const top = fold ? fold.getBoundingClientRect().top - document.querySelector(".topbar").offsetHeight : -scrollY;
  return [first, last].map(each => Math.round(each.getBoundingClientRect().bottom - top));
}"""
"""Where the first field and the button end, from the top of the page, or of the fold when it is scrolled there."""


def heights(page: Page, act: str = "") -> tuple[int, int]:
    first, last = page.evaluate(MEASURE, act)
    return first, last


def test_every_form_is_one_screen(sqlite_url: str, tmp_path: Path, desk: Page) -> None:
    product, high, late, wide = Product(sqlite_url, tmp_path, site_url=SITE), {}, {}, {}
    issued = product.open_cycle(["TH-52"], fiscal_year=2572)
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        new = NewCycle(fiscal_year=2571, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
        cycle = commands.open_cycle(uow, new)
        register_person(uow.session, "นายใหม่ สมมติ", person_id="new")
        appoint(uow.session, "new", "agency@TH-52-AGRI", start=uow.now, actor=uow.actor, now=uow.now)

    def look(place: str) -> None:
        path, _, act = place.partition(" ")
        desk.set_viewport_size(WINDOW)
        if desk.url != f"{address}{path}":  # else it is another fold of the same page
            desk.goto(f"{address}{path}")
        high[place] = heights(desk, act)[1]
        desk.set_viewport_size(PHONE)
        late[place], wide[place] = heights(desk, act)[0], overflow(desk)

    with served(product.app) as address:
        sign_in(desk, address, person=GOVERNOR)
        for place in STAFFING:
            look(place)

        desk.set_viewport_size(WINDOW)
        desk.goto(f"{address}{STAFFING[0]}")
        present = desk.get_by_role("group", name="ตำแหน่งปัจจุบันของผู้นี้")
        expect(present).to_be_hidden()
        desk.get_by_role("combobox", name="บุคคล").fill("พิมพ์ใจ")
        desk.get_by_role("option", name="พิมพ์ใจ").click()
        expect(present).to_be_visible()
        high["somebody is chosen"] = heights(desk)[1]

        sign_in(desk, address, person=product.holder(NESDC).actor.id)
        look("/cycles/new?from=nothing")
        look("/cycles/new")
        look(f"/cycles/{issued}/calendar/reissue")
        desk.set_viewport_size(WINDOW)
        desk.goto(f"{address}/cycles/new")  # some units of a region are chosen as they were in the last one: it is open
        high["units"] = desk.locator(".units-panel").bounding_box()["height"] + 56
        desk.goto(f"{address}/tasks/{product.task(cycle, 'draft_criteria').id}")
        high["calendar"] = desk.locator(CALENDAR).bounding_box()["height"] + 56

        with product.engine.unit_of_work() as uow:
            uow.session.add(WorkerSign(name="worker", started_at=uow.now, seen_at=uow.now))
        sign_in(desk, address, person=ADMIN)
        look("/users/invite?area=TH-52")
    product.close()

    assert {place: pixels for place, pixels in high.items() if pixels > WINDOW["height"]} == {}
    assert {place: pixels for place, pixels in late.items() if pixels > PHONE["height"]} == {}
    assert {place: pixels for place, pixels in wide.items() if pixels > 0} == {}
