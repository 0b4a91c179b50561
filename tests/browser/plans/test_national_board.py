"""The national board opens at the current step and does not break official terms across lines."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.web.plans.cycles import stage_board
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from tests.support.pages.browser import assert_accessible, flaws, sign_in
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product

pytestmark = pytest.mark.browser

BROKEN = """([selector, term]) => {
  const place = [...document.querySelectorAll(selector)].findLast((line) => line.textContent.includes(term));
  const widths = [];
  for (let width = 110; width < 330; width += 5) {
    place.style.width = `${width}px`;
    getSelection().collapse(place, 0);
    if (!window.find(term)) return "not found";
    const tops = [...getSelection().getRangeAt(0).getClientRects()].map((box) => Math.round(box.top));
    if (new Set(tops).size > 1) widths.push(width);
  }
  getSelection().selectAllChildren(place);
  return [widths, getSelection().toString()];
}"""

GAPS_BETWEEN_HEADINGS = """() => {
  const texts = [...document.querySelectorAll(".stage-board thead th")].map((heading) => {
    const range = document.createRange();
    range.selectNodeContents(heading);
    return range.getBoundingClientRect();
  });
  return texts.slice(1).map((text, index) => text.left - texts[index].right);
}"""


def test_the_headings_stay_apart_with_all_units_and_their_amounts(product, address, desk, monkeypatch):
    units = [*geography.clusters(), *geography.provinces()]
    money = Counter(dict.fromkeys(Funder, 1234 * MILLION_BAHT))
    monkeypatch.setattr(stage_board, "money_by_unit", lambda *_: dict.fromkeys(units, money))
    cycle = product.open_cycle(units)
    product.clock.advance(days=9)
    sign_in(desk, address, person="demo-th-nesdc")

    for language, switch in (("th", "English"), ("en", "ไทย")):
        desk.goto(f"{address}/cycles/{cycle}?open=NU1")
        for width in (1120, 1280):
            desk.set_viewport_size({"width": width, "height": 800})
            assert min(desk.evaluate(GAPS_BETWEEN_HEADINGS)) >= 12
            assert desk.locator(".stage-board").evaluate("table => table.offsetWidth <= table.parentNode.clientWidth")
        assert_accessible(desk, f"national-board-{language}")
        with desk.expect_navigation():
            desk.get_by_role("button", name=switch).click()


def test_the_board_opens_at_the_present_step_and_terms_stay_whole(
    product: Product, address: str, desk: Page, tmp_path: Path
) -> None:
    bodies = ReviewStory(product, tmp_path / "files")
    cycle = bodies.open_cycle("TH-52")
    bodies.to_review("TH-52")
    screening = bodies.task("screen")
    sign_in(desk, address, person=bodies.actor(screening).id)

    desk.goto(f"{address}/cycles/{cycle}/steps")
    expect(desk.locator("[data-now]").last).to_be_in_viewport(ratio=0.95)
    expect(desk.locator("[data-board-before]")).to_be_visible()
    expect(desk.locator(".board-cluster .chip")).to_be_in_viewport(ratio=0.95)
    assert_accessible(desk, "board-at-screening")

    desk.set_viewport_size({"width": 360, "height": 740})
    desk.goto(f"{address}/tasks/{screening.id}")
    assert flaws(desk) == []
    desk.goto(f"{address}/tasks/{screening.id}?detail=all")
    assert flaws(desk) == []
    widths, copied = desk.evaluate(BROKEN, [".timeline li div", "บูรณาการกลาง"])
    assert (widths, copied.strip().split(" · ")[-1]) == ([], "ทีมบูรณาการกลาง")
