"""The editor fills the window, zooms to a search hit, reads durations and reports a deleted flow once."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.processes.definitions import bundle
from tests.support.pages.browser import assert_accessible, edit_new_draft
from tests.support.pages.diagram_editor import choose_stage
from tests.support.web import Office

pytestmark = pytest.mark.browser
ZOOM = "() => window.saanphaenEditor.modeler.get('canvas').zoom()"
DELETE = """(id) => {
  const { modeler } = window.saanphaenEditor;
  modeler.get("modeling").removeElements([modeler.get("elementRegistry").get(id)]);
  modeler.get("selection").select([]);
}"""


def test_an_administrator_edits_the_plan_without_scrolling_the_page(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, bundle("provincial-plan"))
    canvas, findings = desk.locator("[data-canvas]").bounding_box(), desk.locator("[data-findings] > .finding")
    before = findings.count()
    assert canvas["width"] * canvas["height"] > 1280 * 800 * 0.6
    assert desk.evaluate(ZOOM) >= 0.8
    assert desk.evaluate("() => document.documentElement.scrollHeight") == 800
    expect(desk.locator("#findings-title")).to_be_in_viewport(ratio=1)

    choose_stage(desk, "ทั้งแผนภาพ")
    desk.keyboard.press("Control+f")
    desk.keyboard.insert_text("ยกร่างแผน")
    desk.keyboard.press("Enter")
    for visible in ('.selected[data-element-id="draft"]', "#findings-title", "[data-finish]"):
        expect(desk.locator(visible)).to_be_in_viewport(ratio=0.99)
    assert desk.evaluate(ZOOM) == 1

    days = desk.locator("[data-entry-id=due-days] input")
    for kind, typed, shown in (
        ("working-days", "8 working days", "8"),
        ("working-days", "2 weeks", "2 weeks"),
        ("calendar-days", "๓ สัปดาห์", "21"),
    ):
        desk.locator("[data-entry-id=due-kind] select").select_option(kind)
        days.fill(typed)
        days.blur()
        expect(days).to_have_value(shown)
        expect(days).to_have_attribute("aria-invalid", str(shown == typed).lower())

    # Undo discards an invalid number and keeps the edit before it.
    days.fill("many")
    days.blur()
    expect(days).to_have_attribute("aria-invalid", "true")
    desk.evaluate("() => new Promise((done) => requestAnimationFrame(() => setTimeout(done)))")  # the field's effects
    desk.locator("[data-editor-act=undo]").click()
    expect(days).to_have_value("21")

    choose_stage(desk, "ลงนามส่งแผน")
    desk.locator("[data-canvas] .bjs-container [data-element-id=sign_submission]").click()
    desk.locator("[data-entry-id=due-kind] select").select_option("working-days")
    expect(days).to_be_in_viewport(ratio=1)
    assert desk.locator(".bio-properties-panel-scroll-container").evaluate("panel => panel.scrollTop") == 0
    box = desk.locator(".djs-context-pad.open").bounding_box()
    assert box["y"] + box["height"] <= desk.locator(".bjs-container").bounding_box()["y"]

    desk.evaluate(DELETE, "draft_to_must_consult")
    expect(findings.locator("summary")).to_contain_text("ผลอื่นจากสาเหตุเดียวกัน")
    expect(findings).to_have_count(before + 1)
    assert_accessible(desk, "editor-one-finding")
