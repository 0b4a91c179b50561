"""The editor draws English labels and saves the Thai names."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.engine import DiagramSteps
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.processes.definitions import bundle
from tests.support.pages.browser import violations
from tests.support.pages.diagram_editor import new_draft_in_english

pytestmark = pytest.mark.browser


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
