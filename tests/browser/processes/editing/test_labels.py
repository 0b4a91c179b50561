"""200 labels of real processes in real Chromium: broken between words only, and inside their shapes."""

from __future__ import annotations

import re
from typing import Any

import pytest
from playwright.sync_api import Page

from saanphaen.web.processes.editor.building_blocks import READY_BLOCKS
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.organization.roles import ROLES
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.calendar_steps import CALENDAR
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.pages.browser import edit_new_draft
from tests.support.web import Office

pytestmark = pytest.mark.browser
DRAWN = """(labels) => {
  const { modeler } = window.saanphaenEditor;
  const [canvas, factory, shapes] = ["canvas", "elementFactory", "elementRegistry"].map((name) => modeler.get(name));
  const words = new Intl.Segmenter("th", { granularity: "word" });
  const told = [];
  for (const name of labels) {
    const boundaries = new Set([...words.segment(name)].map(({ index }) => index));
    const task = factory.createShape({ type: "bpmn:UserTask", x: 600, y: 100 });
    task.businessObject.name = name;
    canvas.addShape(task);
    const drawing = shapes.getGraphics(task).querySelector(".djs-visual");
    const [shape, text] = [drawing.querySelector("rect").getBBox(), drawing.querySelector("text").getBBox()];
    const lines = [...drawing.querySelectorAll("tspan")].map((line) => line.textContent);
    let place = 0;
    const isWhole = lines.every((line) => {
      place = name.indexOf(line, place) + line.length;
      return place === name.length || boundaries.has(place);
    });
    const isInside = text.x >= shape.x && text.y >= shape.y
      && text.x + text.width <= shape.x + shape.width && text.y + text.height <= shape.y + shape.height;
    told.push({ name, lines, isWhole, isInside });
    canvas.removeShape(task);
  }
  return told;
}"""


def _labels() -> list[str]:
    """Return what the shipped processes call their steps, with the roles and the dates of the calendar."""
    found = {role.name_th for role in ROLES.values()} | {str(step.name) for step in CALENDAR}
    files = [*map(definitions.bundle, PLANNING_CYCLE_PROCESSES), *map(definitions.building_block_files, READY_BLOCKS)]
    for content in (content for bundle in files for name, content in bundle.items() if name.endswith(".bpmn")):
        found |= set(re.findall(r' name="([^"]*[\u0e00-\u0e7f][^"]*)"', content.decode()))
    return sorted(found)


def test_thai_labels_fit_their_shapes_and_are_broken_between_words(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, new_diagram("ป้าย"))
    labels = _labels()

    told: list[dict[str, Any]] = desk.evaluate(DRAWN, labels)

    assert len(labels) >= 200
    assert ["".join(one["lines"]).replace(" ", "") for one in told] == [label.replace(" ", "") for label in labels]
    assert [one for one in told if not one["isWhole"] or not one["isInside"]] == []
