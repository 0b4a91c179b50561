"""For every element type, the editor's text is in Thai and its menus offer only what the engine supports."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page

from saanphaen.engine import with_layout
from saanphaen.engine.validation import validate
from tests.support.engine.every_shape import every_shape
from tests.support.pages.browser import ConsoleErrors, edit_new_draft
from tests.support.pages.diagram_editor import LATIN, NOT_OURS
from tests.support.speedups.sampling import IN_FULL, rounds
from tests.support.web import Office

pytestmark = [pytest.mark.browser, pytest.mark.slow]
NOT_RUN = {
    "not_executed",
    "event_position",
    "multiple_event",
    "sub_process_start",
    "event_sub_process_start",
    "error_non_interrupting",
    "cancel_outside",
    "instantiate",
    "parallel_event_gateway",
    "data_association",
}
# Only scripts read and change these; they stay in the page, and the browser need not style ten thousand elements.
UNDRAWN = """() => {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(".editor-findings, .djs-container > svg, .djs-overlay-container { display: none !important; }");
  document.adoptedStyleSheets.push(sheet);
}"""
HARVEST = (
    f"const latin = {LATIN};"
    """
(async () => {
  const { modeler, untranslated } = window.saanphaenEditor;
  const get = (name) => modeler.get(name);
  const place = document.querySelector("[data-editor]");
  const found = new Set(untranslated);
  const drawn = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  const look = () => latin(place).forEach((text) => found.add(text));
  for (const shape of get("elementRegistry").filter(({ labelTarget }) => !labelTarget)) {
    get("selection").select(shape);
    await drawn();
    look();
    if (!shape.parent) continue;
    get("popupMenu").open(shape, "bpmn-replace", { x: 10, y: 10 }, { title: get("translate")("Change element"), search: true });
    await drawn();
    look();
    get("popupMenu").close();
  }
  return [...found];
})()"""
)
# In short, an entry is tried once for each family of steps that offers it; switches in the head at every kind of event.
EVERY_CHANGE = """async (inFull) => {
  const { modeler } = window.saanphaenEditor;
  const get = (name) => modeler.get(name);
  const [menu, stack, shapes] = [get("popupMenu"), get("commandStack"), get("elementRegistry")];
  const told = new Map();
  for (const { id } of shapes.filter(({ labelTarget, parent }) => parent && !labelTarget)) {
    menu.open(shapes.get(id), "bpmn-replace", { x: 10, y: 10 }, { title: "" });
    const { entries, headerEntries } = menu._current;
    menu.close();
    for (const [name, entry] of Object.entries({ ...entries, ...headerEntries })) {
      const { type, businessObject, attachers } = shapes.get(id);
      const family = `${type.replace(/\\w*(Task|Gateway|SubProcess)$/, "$1").replace("CallActivity", "Task")}${attachers?.length ? " with events" : ""}`;
      const kind = `${type} ${businessObject.eventDefinitions?.[0]?.$type ?? ""}`;
      const change = `${inFull || (!(name in entries) && type.endsWith("Event")) ? kind : family} ${name}`;
      if (told.has(change)) continue;
      const before = stack._stackIdx;
      (entry.action.click ?? entry.action)(new MouseEvent("click"), entry);
      told.set(change, (await modeler.saveXML()).xml);
      while (stack._stackIdx > before) stack.undo();
    }
  }
  return [...told];
}"""


def test_every_word_is_thai_and_menus_offer_only_what_the_engine_runs(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, {"every.bpmn": with_layout(every_shape().encode())})
    desk.evaluate(UNDRAWN)
    complaints = ConsoleErrors(desk)

    assert set(desk.evaluate(HARVEST)) - NOT_OURS == set()
    assert complaints.serious() == []  # what is shown for each kind keeps to the content policy

    changes = desk.evaluate(EVERY_CHANGE, IN_FULL)

    refused = [
        (change, found.rule)
        for change, xml in changes
        for found in validate({"every.bpmn": xml.encode()}).problems
        if found.rule in NOT_RUN
    ]
    assert len(changes) > rounds(100, 300)
    assert refused == []
