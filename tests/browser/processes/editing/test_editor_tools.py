"""The diagram editor's tools, including image export and Thai keyboard shortcuts, and where its bundle loads."""

from __future__ import annotations

import struct

import pytest
from lxml import etree
from playwright.sync_api import Page, expect

from saanphaen.workflows.processes.definitions import bundle
from tests.support.pages.browser import click_to_sign_in, edit_new_draft, open_detail, select_element, wait_until
from tests.support.pages.diagram_editor import open_more
from tests.support.web import Office

pytestmark = pytest.mark.browser
IS_LOGO_UNCOVERED = """() => {
  const logo = document.querySelector(".bjs-powered-by");
  logo.scrollIntoView({ block: "center" });
  const { left, right, top, bottom, width } = logo.getBoundingClientRect();
  const corners = [[left + 1, top + 1], [right - 1, top + 1], [left + 1, bottom - 1], [right - 1, bottom - 1]];
  return width > 40 && corners.every(([x, y]) => logo.contains(document.elementFromPoint(x, y)));
}"""
COUNT_SURVEY_STEPS = (
    """() => window.saanphaenEditor.modeler.get("elementRegistry").filter(({ id }) => id === "survey").length"""
)
SELECT_SURVEY_STEP = """() => {
  const { modeler } = window.saanphaenEditor;
  modeler.get("selection").select(modeler.get("elementRegistry").get("survey"));
  modeler.get("canvas").focus();
}"""

SCROLL_CONTEXT_PAD_TO_LOGO = """() => {
  const canvas = window.saanphaenEditor.modeler.get("canvas");
  const logo = document.querySelector(".bjs-powered-by").getBoundingClientRect();
  const pad = document.querySelector(".djs-context-pad.open").getBoundingClientRect();
  canvas.scroll({ dx: logo.left - pad.left, dy: logo.top - pad.top });
}"""
COUNT_COVERED_LOGO_POINTS = """() => {
  const logo = document.querySelector(".bjs-powered-by").getBoundingClientRect();
  const points = [0.1, 0.3, 0.5, 0.7, 0.9].flatMap(x => [0.1, 0.5, 0.9].map(y => [logo.left + x * logo.width, logo.top + y * logo.height]));
  return points.filter(([x, y]) => document.elementsFromPoint(x, y).some(element => element.closest(".djs-context-pad"))).length;
}"""


def _export(editor: Page, extension: str) -> bytes:
    open_more(editor)
    with editor.expect_download() as download:
        editor.get_by_role("button", name=f"(.{extension})").click()
    return download.value.path().read_bytes()


def _check_layout_export_and_print(editor: Page) -> None:
    palette = editor.locator(".djs-palette").bounding_box()
    start = editor.locator('.djs-shape[data-element-id="received"]').bounding_box()
    assert palette is not None
    assert start is not None
    assert start["x"] > palette["x"] + palette["width"]

    drawing = etree.fromstring(_export(editor, "svg"))
    assert "ยกร่างแผน" in "".join(drawing.itertext())
    assert "font/woff2" in "".join(drawing.itertext())  # The font is embedded.

    picture = _export(editor, "png")
    assert picture.startswith(b"\x89PNG")
    assert min(struct.unpack(">II", picture[16:24])) > 500

    editor.evaluate("() => { window.print = () => { document.documentElement.dataset.printing = ''; }; }")
    open_more(editor)
    editor.get_by_role("button", name="พิมพ์", exact=True).click()
    expect(editor.locator("html[data-printing]")).to_have_count(1)
    editor.emulate_media(media="print")
    expect(editor.locator(".printed-drawing")).to_be_visible()
    expect(editor.locator(".frame")).to_be_hidden()
    editor.emulate_media(media="screen")


def _check_properties_panel_and_thai_shortcuts(editor: Page) -> None:
    panel = editor.locator(".editor-panel")

    editor.evaluate(SELECT_SURVEY_STEP)

    expect(panel.get_by_label("ชื่อ", exact=True)).to_have_value("สำรวจความคิดเห็นประชาชน")

    editor.evaluate(SELECT_SURVEY_STEP)
    editor.keyboard.press("Delete")
    expect(editor.locator("[data-step-result]")).to_be_visible()
    assert editor.evaluate(COUNT_SURVEY_STEPS) == 0

    # Undo, redo and undo with Ctrl+Z and Ctrl+Y, as a Thai keyboard sends them.
    session = editor.context.new_cdp_session(editor)
    for code, thai_key, count in (("KeyZ", "ผ", 1), ("KeyY", "ั", 0), ("KeyZ", "ผ", 1)):
        key = {"key": thai_key, "code": code, "modifiers": 2, "windowsVirtualKeyCode": ord(code[-1])}
        session.send("Input.dispatchKeyEvent", {"type": "rawKeyDown", **key})
        session.send("Input.dispatchKeyEvent", {"type": "keyUp", **key})
        wait_until(editor, f"() => ({COUNT_SURVEY_STEPS})() === {count}")


def _check_logo_and_canvas_at_every_width(editor: Page) -> None:
    for width in (1280, 1920, 992, 768, 480, 360):
        editor.set_viewport_size({"width": width, "height": 740})
        wait_until(editor, IS_LOGO_UNCOVERED)  # The canvas resizes shortly after the window.
    canvas = editor.locator(".editor-canvas").bounding_box()
    findings = editor.locator(".editor-findings").bounding_box()
    assert canvas is not None
    assert findings is not None
    assert canvas["height"] > 300
    assert findings["y"] >= canvas["y"] + canvas["height"] - 1  # On a phone, the findings are below the canvas.


def _check_findings_and_context_pad_cover_nothing(editor: Page) -> None:
    editor.locator("[data-problems]").evaluate("list => list.open = true")
    editor.locator("[data-findings]").evaluate(
        "list => list.append(...Array.from({ length: 30 }, () => Object.assign(document.createElement('li'), { textContent: 'x' })))"
    )
    drawing = editor.locator("[data-canvas]").bounding_box()
    assert drawing is not None
    assert drawing["height"] > 560  # The window is 800 pixels high.

    editor.evaluate(SELECT_SURVEY_STEP)
    editor.evaluate(SCROLL_CONTEXT_PAD_TO_LOGO)
    expect(editor.locator(".djs-context-pad.open")).to_be_visible()
    assert editor.evaluate(COUNT_COVERED_LOGO_POINTS) == 0


def test_editor_tools_work_on_the_provincial_plan(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, bundle("provincial-plan"))

    _check_layout_export_and_print(desk)
    _check_properties_panel_and_thai_shortcuts(desk)
    select_element(desk, "")
    _check_logo_and_canvas_at_every_width(desk)
    desk.set_viewport_size({"width": 1280, "height": 800})
    _check_findings_and_context_pad_cover_nothing(desk)


def test_pages_of_ordinary_users_never_load_the_editor(desk: Page, address: str, office: Office) -> None:
    task = office.taken()
    loaded_urls: list[str] = []
    desk.on("request", lambda request: loaded_urls.append(request.url))
    click_to_sign_in(desk, address, "สมชาย ใจดี")
    for page in ("/plans", "/settings/notifications", f"/tasks/{task.id}"):
        desk.goto(f"{address}{page}")
    open_detail(desk, "diagram")
    expect(desk.locator(".token-badge")).to_have_text("1")  # The viewer has drawn the diagram.
    expect(desk.locator(".bjs-powered-by")).to_be_visible()

    assert any("/viewer-" in url for url in loaded_urls)
    assert [url for url in loaded_urls if "modeler" in url or "/editor-" in url] == []
