"""Scripts that operate and measure the diagram editor in a browser."""

from __future__ import annotations

import itertools

from playwright.sync_api import Page

from saanphaen.engine import SYSTEM
from tests.support.pages.browser import sign_in

RENAME = """([id, name]) => {
  const { modeler } = window.saanphaenEditor;
  modeler.get("modeling").updateProperties(modeler.get("elementRegistry").get(id), { name });
}"""
NOT_OURS = {"Powered by bpmn.io", "Ctrl+Z", "Ctrl+Y", "Ctrl+F"}  # the mark has to stay as it is
LATIN = """(place) => {
  const walker = document.createTreeWalker(place, NodeFilter.SHOW_TEXT | NodeFilter.SHOW_ELEMENT);
  const found = [];
  for (let node = walker.currentNode; node; node = walker.nextNode()) {
    if (node.parentElement?.closest("script, style, .cm-editor")) continue;
    const named = ["title", "aria-label", "placeholder", "alt"].map((name) => node.getAttribute?.(name) ?? "");
    const said = node.nodeType === Node.TEXT_NODE ? [node.data] : named;
    found.push(...said.filter((text) => /[A-Za-z]{2}/.test(text) && !/[\u0e00-\u0e7f]/.test(text)));
  }
  return found.map((text) => text.trim());
}"""
MIDDLE = """(id) => {
  const canvas = window.saanphaenEditor.modeler.get("canvas");
  const { x, y, width, height, waypoints } = window.saanphaenEditor.modeler.get("elementRegistry").get(id);
  const [from, to] = waypoints ?? [{ x, y }, { x: x + width, y: y + height }];
  const { x: left, y: top, scale } = canvas.viewbox();
  const box = canvas.getContainer().getBoundingClientRect();
  return [box.x + ((from.x + to.x) / 2 - left) * scale, box.y + ((from.y + to.y) / 2 - top) * scale];
}"""
ROW = """() => window.saanphaenEditor.modeler.get("elementRegistry")
  .filter((shape) => /Task$|Event$/.test(shape.type) && !shape.labelTarget)
  .sort((one, other) => one.x - other.x)
  .map(({ x, width }) => [x, x + width])"""


def new_draft_in_english(page, address, office, files):
    """Create a draft, sign in as an administrator and choose English. Return the draft's number."""
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(files).id
    sign_in(page, address, "ผู้ดูแลระบบ")
    page.goto(f"{address}/processes/drafts")
    with page.expect_navigation():
        page.get_by_role("button", name="English").first.click()
    return draft


def open_more(page: Page) -> None:
    """Open the editor's More menu."""
    page.locator("[data-more-actions] > summary").click()


def choose_stage(page: Page, name: str) -> None:
    """Choose a stage, or the whole diagram, from the menu beside the editor's views."""
    page.locator(".editor-stages > summary").click()
    page.locator(".editor-stages").get_by_role("button", name=name).click()


def has_room(page: Page) -> bool:
    """Say whether each step of the row ends before the next begins."""
    return all(end < begin for (_, end), (begin, _) in itertools.pairwise(page.evaluate(ROW)))
