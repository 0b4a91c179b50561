"""The editor draws English labels and saves the Thai names."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.engine import DiagramSteps, with_layout
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.pages.browser import violations
from tests.support.pages.diagram_editor import new_draft_in_english
from tests.support.processes.dialog_drafts import FILE, TRIP

pytestmark = pytest.mark.browser
# How much wider each label is drawn than the place that its file stores.
LABEL_EXCESS = """() => {
  const shapes = window.saanphaenEditor.modeler.get("elementRegistry");
  return shapes.filter((shape) => shape.labelTarget && shape.di.label?.bounds).map((label) => {
    const text = shapes.getGraphics(label).querySelector("text");
    return [text.textContent, text.getBBox().width - label.di.label.bounds.width];
  });
}"""


def names(files):
    diagram = DiagramSteps(files["provincial-plan.bpmn"])
    return {one.id: one.name for step in diagram.steps() for one in (step, *step.ways)} | diagram.lanes()


def test_saving_in_english_changes_only_the_edited_name(desk, address, office):
    files = bundle("provincial-plan")
    draft = new_draft_in_english(desk, address, office, files)
    desk.goto(f"{address}/processes/drafts/{draft}/edit?step=survey")
    desk.wait_for_selector("[data-editor][data-state=ready]")
    assert not has_thai(desk.locator("[data-canvas]").text_content())

    expect(desk.locator('[data-entry-id="name"]')).to_contain_text("Survey public opinion")
    with desk.expect_response("**/save"):
        desk.locator("#bio-properties-panel-name").fill("Ask the public")

    with office.engine.reading() as read:
        assert names(read.drafts.files(draft)) == names(files) | {"survey": "Ask the public"}
    desk.goto(f"{address}/processes/translations?draft={draft}&all=1")
    assert violations(desk) == []

    asked = []
    desk.on("dialog", lambda dialog: (asked.append(dialog.type), dialog.dismiss()))
    field = desk.locator(".translations textarea").first
    field.fill("Not saved yet")
    with desk.expect_event("dialog"):
        desk.get_by_role("link", name="Untranslated").click(no_wait_after=True)
    expect(field).to_have_value("Not saved yet")
    desk.get_by_role("button", name="Save translations").click()
    expect(desk.get_by_role("region", name="Changes")).to_contain_text("Not saved yet")
    assert asked == ["beforeunload"]


def test_english_labels_stay_within_the_places_that_an_edit_gave_them(desk, address, office):
    files = {**TRIP, FILE: with_layout(TRIP[FILE])}
    files = insert_step(files, FILE, NewStep("Review", "governor", approval=True, return_to="ask"), after="ask").files
    draft = new_draft_in_english(desk, address, office, files)
    desk.goto(f"{address}/processes/drafts/{draft}/edit?view=diagram")
    desk.wait_for_selector("[data-editor][data-state=ready]")

    excess_by_label = dict(desk.evaluate(LABEL_EXCESS))

    assert excess_by_label
    assert max(excess_by_label.values()) <= 0, excess_by_label
