"""The diagram editor's tools, including image export and Thai keyboard shortcuts, and where its bundle loads."""

from __future__ import annotations

import struct

import pytest
from lxml import etree
from playwright.sync_api import Page, expect

from tests.support.pages.browser import click_to_sign_in, edit_new_draft, open_detail, select_element, wait_until
from tests.support.pages.diagram_editor import open_more
from tests.support.web import Office
from workflows.processes.definitions import bundle

pytestmark = pytest.mark.browser
UNCOVERED = """() => {
  const mark = document.querySelector(".bjs-powered-by");
  mark.scrollIntoView({ block: "center" });
  const { left, right, top, bottom, width } = mark.getBoundingClientRect();
  const corners = [[left + 1, top + 1], [right - 1, top + 1], [left + 1, bottom - 1], [right - 1, bottom - 1]];
  return width > 40 && corners.every(([x, y]) => mark.contains(document.elementFromPoint(x, y)));
}"""
NAMES = """() => window.saanphaenEditor.modeler.get("elementRegistry").filter(({ id }) => id === "survey").length"""
SELECT = """() => {
  const { modeler } = window.saanphaenEditor;
  modeler.get("selection").select(modeler.get("elementRegistry").get("survey"));
  modeler.get("canvas").focus();
}"""

MEET = """() => {
  const canvas = window.saanphaenEditor.modeler.get("canvas");
  const mark = document.querySelector(".bjs-powered-by").getBoundingClientRect();
  const pad = document.querySelector(".djs-context-pad.open").getBoundingClientRect();
  canvas.scroll({ dx: mark.left - pad.left, dy: mark.top - pad.top });
}"""
COVERING = """() => {
  const mark = document.querySelector(".bjs-powered-by").getBoundingClientRect();
  const points = [0.1, 0.3, 0.5, 0.7, 0.9].flatMap(x => [0.1, 0.5, 0.9].map(y => [mark.left + x * mark.width, mark.top + y * mark.height]));
  return points.filter(([x, y]) => document.elementsFromPoint(x, y).some(one => one.closest(".djs-context-pad"))).length;
}"""


def _taken(editor: Page, kind: str) -> bytes:
    open_more(editor)
    with editor.expect_download() as taken:
        editor.get_by_role("button", name=f"(.{kind})").click()
    return taken.value.path().read_bytes()


def _the_drawing_opens_beside_the_palette_and_is_taken_along_as_svg_and_png_and_printed_alone(editor: Page) -> None:
    palette = editor.locator(".djs-palette").bounding_box()
    start = editor.locator('.djs-shape[data-element-id="received"]').bounding_box()
    assert palette is not None
    assert start is not None
    assert start["x"] > palette["x"] + palette["width"]

    drawing = etree.fromstring(_taken(editor, "svg"))
    assert "ยกร่างแผน" in "".join(drawing.itertext())
    assert "font/woff2" in "".join(drawing.itertext())  # the letters come along

    picture = _taken(editor, "png")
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


def _a_selected_step_fills_the_panel_and_keys_work_on_a_thai_keyboard(editor: Page) -> None:
    panel = editor.locator(".editor-panel")

    editor.evaluate(SELECT)

    expect(panel.get_by_label("ชื่อ", exact=True)).to_have_value("สำรวจความคิดเห็นประชาชน")

    editor.evaluate(SELECT)
    editor.keyboard.press("Delete")
    expect(editor.locator("[data-step-result]")).to_be_visible()
    assert editor.evaluate(NAMES) == 0

    session = editor.context.new_cdp_session(editor)
    for code, typed, count in (("KeyZ", "ผ", 1), ("KeyY", "ั", 0), ("KeyZ", "ผ", 1)):
        key = {"key": typed, "code": code, "modifiers": 2, "windowsVirtualKeyCode": ord(code[-1])}
        session.send("Input.dispatchKeyEvent", {"type": "rawKeyDown", **key})
        session.send("Input.dispatchKeyEvent", {"type": "keyUp", **key})
        wait_until(editor, f"() => ({NAMES})() === {count}")


def _the_mark_of_bpmn_io_is_uncovered_and_the_drawing_has_its_room_in_every_width(editor: Page) -> None:
    for width in (1280, 1920, 992, 768, 480, 360):
        editor.set_viewport_size({"width": width, "height": 740})
        wait_until(editor, UNCOVERED)  # the canvas follows the window a little later
    canvas, side = (editor.locator(name).bounding_box() for name in (".editor-canvas", ".editor-findings"))
    assert canvas is not None
    assert side is not None
    assert canvas["height"] > 300
    assert side["y"] >= canvas["y"] + canvas["height"] - 1  # on a phone, what is said of it stands below


def _neither_many_findings_nor_the_tools_of_a_step_take_the_room_of_drawing_and_mark(editor: Page) -> None:
    editor.locator("[data-problems]").evaluate("list => list.open = true")
    editor.locator("[data-findings]").evaluate(
        "list => list.append(...Array.from({ length: 30 }, () => Object.assign(document.createElement('li'), { textContent: 'x' })))"
    )
    drawing = editor.locator("[data-canvas]").bounding_box()
    assert drawing is not None
    assert drawing["height"] > 560  # of a window of 800

    editor.evaluate(SELECT)
    editor.evaluate(MEET)
    expect(editor.locator(".djs-context-pad.open")).to_be_visible()
    assert editor.evaluate(COVERING) == 0


def test_the_tools_of_the_editor_at_the_plan_of_a_province(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, bundle("provincial-plan"))

    _the_drawing_opens_beside_the_palette_and_is_taken_along_as_svg_and_png_and_printed_alone(desk)
    _a_selected_step_fills_the_panel_and_keys_work_on_a_thai_keyboard(desk)
    select_element(desk, "")
    _the_mark_of_bpmn_io_is_uncovered_and_the_drawing_has_its_room_in_every_width(desk)
    desk.set_viewport_size({"width": 1280, "height": 800})
    _neither_many_findings_nor_the_tools_of_a_step_take_the_room_of_drawing_and_mark(desk)


def test_pages_of_ordinary_users_never_load_the_editor(desk: Page, address: str, office: Office) -> None:
    task = office.taken()
    loaded: list[str] = []
    desk.on("request", lambda request: loaded.append(request.url))
    click_to_sign_in(desk, address, "สมชาย ใจดี")
    for page in ("/plans", "/settings/notifications", f"/tasks/{task.id}"):
        desk.goto(f"{address}{page}")
    open_detail(desk, "diagram")
    expect(desk.locator(".token-badge")).to_have_text("1")  # the diagram is there, by the viewer alone
    expect(desk.locator(".bjs-powered-by")).to_be_visible()

    assert any("/viewer-" in url for url in loaded)
    assert [url for url in loaded if "modeler" in url or "/editor-" in url] == []
