"""The editor tells a newcomer how to begin, opens the field of a finding, and shows tables in English."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.engine import SYSTEM, with_layout
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.engine.bpmn import process
from tests.support.pages.browser import open_editor, select_element, violations
from tests.support.pages.diagram_editor import new_draft_in_english
from tests.support.web import PLANNERS

pytestmark = pytest.mark.browser
FORM = {"note.form": b'{"id": "note", "type": "default", "components": []}'}


def test_an_empty_canvas_shows_a_hint_until_the_first_step_is_drawn(desk, address, office):
    open_editor(desk, address, new_draft_in_english(desk, address, office, new_diagram("ขอใช้รถ")), view="")

    expect(desk.locator("[data-first-step]")).to_contain_text("choose “Add a step”")
    expect(desk.locator(".finding, .finding-badge")).to_have_count(0)
    expect(desk.locator("[data-findings-count]")).to_be_hidden()
    assert violations(desk) == []

    dialog = desk.locator("#step-dialog")
    desk.locator(".window-bar").get_by_role("button", name="Add a step").click()
    expect(dialog).to_have_accessible_name("Add the first step")
    expect(dialog.locator("[name=kind]")).to_have_value("task")
    desk.get_by_role("button", name="Insert the step").click()
    expect(dialog.get_by_role("alert")).to_have_text(["Enter the name of the step.", "Choose a role from the list."])
    dialog.locator("[name=name]").fill("Ask for a car")
    dialog.get_by_label("Role", exact=True).select_option(index=2)
    desk.get_by_role("button", name="Insert the step").click()

    expect(desk.locator("[data-first-step]")).to_have_count(0)
    expect(desk.locator("[data-problems] > summary")).to_be_visible()
    expect(desk.locator("[data-problems]")).to_have_attribute("data-problems", "none")


def test_open_the_field_reaches_a_due_date_expression_from_another_task(desk, address, product):
    def diagram(result):
        drawn = process("minutes").start().script("sign", '="return"', result)
        drawn.user_task("call", groups=PLANNERS, form="note", due="working-days:3")
        drawn.user_task(
            "record", groups=PLANNERS, form="note", due='=if outcome = "return" then "working-days:5" else null'
        ).end()
        return {"minutes.bpmn": with_layout(drawn.xml()), **FORM}

    with product.engine.unit_of_work(SYSTEM) as uow:
        uow.deployments.deploy_approved(diagram("outcome"))
    open_editor(desk, address, new_draft_in_english(desk, address, product, diagram("other")))
    finding = desk.locator(".finding", has_text="“outcome”")
    field = desk.locator("[data-entry-id=due-expression] [role=textbox]")

    for is_folded in (False, True):
        select_element(desk, "call")
        expect(desk.locator("[data-entry-id=due-days]")).to_be_visible()
        if is_folded:
            desk.locator("[data-group-id=group-own-until-when] .bio-properties-panel-group-header").click()
        finding.get_by_role("button", name="Open the field").click()
        expect(field).to_be_focused()
        expect(field).to_be_in_viewport()

    expect(finding).to_contain_text("The expression in “due date” reads “outcome”")


def test_the_project_change_table_is_shown_in_english_and_names_a_typo(desk, address, office):
    draft = new_draft_in_english(desk, address, office, bundle("project-change"))
    desk.goto(f"{address}/processes/drafts/{draft}/decision")
    assert not has_thai(desk.locator("h1").inner_text() + desk.locator(".decision-grid").inner_text())

    desk.get_by_label("Rule 2: Highest deciding body").fill("regoinal")

    expect(desk.locator("#grid-state")).to_contain_text("In rule 2, the result “regoinal” is not an allowed value.")
    expect(desk.locator("#grid-state")).to_contain_text('"committee", "regional", "national"')
    desk.reload()
    assert violations(desk) == []
