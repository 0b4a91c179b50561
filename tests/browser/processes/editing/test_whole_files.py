"""The editor saves a file with the same elements and meaning, or names what it cannot keep and does not save."""

from __future__ import annotations

from collections import Counter
from copy import deepcopy
from pathlib import Path
from pprint import pformat

import pytest
from lxml import etree
from playwright.sync_api import expect

from saanphaen.engine import SYSTEM, DiagramSteps
from saanphaen.engine.bpmn.differences import differences
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.migration.mapping import propose
from saanphaen.web.processes.drafts.uploads import diagrams_for_editor
from saanphaen.workflows.processes import definitions
from tests.support.engine.diagram_mutations import MODELS
from tests.support.pages.browser import assert_accessible, edit_new_draft, open_editor, sign_in
from tests.support.pages.diagram_editor import RENAME
from tests.support.processes.foreign_diagram import FOREIGN_DIAGRAM, FOREIGN_SOURCE
from tests.support.speedups.sampling import IN_FULL, sample_cases

pytestmark = pytest.mark.browser
SHIPPED = sorted(Path(definitions.__file__).parent.rglob("*.bpmn"))
SAVE_UNCHANGED = "() => window.saanphaenEditor.mend({ button: { act: 'mend', of: ['again'] } })"
DRAWN = "() => window.saanphaenEditor.modeler.get('elementRegistry').getAll().map(({ id }) => id)"


def stored(office, draft):
    with office.engine.reading() as reading:
        return reading.drafts.files(draft)["a.bpmn"]


def elements(diagram):
    """Count the elements by tag, ID and text. Empty ones hold nothing."""
    return Counter(
        (element.tag, element.get("id"), (element.text or "").strip())
        for element in etree.fromstring(diagram).iter("*")
        if element.attrib or len(element) or (element.text or "").strip()
    )


def processes(diagram):
    return read(diagram, "a.bpmn", Limits()).processes


def changes(before, after):
    pairs = zip(processes(before), processes(after), strict=True)
    return [change for old, new in pairs for change in differences(old, new)]


def test_every_diagram_is_saved_whole(desk, address, office):
    paths = [*sample_cases(SHIPPED, "through the editor", every=12), *(MODELS if IN_FULL else ())]
    diagrams = {"foreign": FOREIGN_DIAGRAM} | {path.name: path.read_bytes() for path in paths}
    sign_in(desk, address, "ผู้ดูแลระบบ")
    faults = {}
    for name, diagram in diagrams.items():
        before = diagrams_for_editor({"a.bpmn": diagram})["a.bpmn"]
        with office.engine.unit_of_work(SYSTEM) as uow:
            draft = uow.drafts.create({"a.bpmn": before}).id
        open_editor(desk, address, draft, "tools")
        named = " ".join(desk.locator("[data-finding=import]").all_text_contents())
        drawn = desk.evaluate(DRAWN)
        with desk.expect_response("**/save") as answer:
            desk.evaluate(SAVE_UNCHANGED)
        assert answer.value.ok, name

        after = stored(office, draft)
        unseen = [
            step.id
            for step in DiagramSteps(before, name).steps()
            if step.id not in drawn and (" ".join(step.name.split()) or step.id) not in named
        ]
        needless_finding = [named] if named and name not in {model.name for model in MODELS} else []
        if found := [*(elements(before) - elements(after)), *changes(before, after), *unseen, *needless_finding]:
            faults[name] = found
    assert not faults, pformat(faults)


def test_ids_that_bpmn_js_refuses_are_edited_and_still_pair_with_running_cases(desk, address, office):
    in_thai_code_page = FOREIGN_SOURCE.replace("UTF-8", "TIS-620").encode("tis-620")  # as a rollback's draft holds it
    draft = edit_new_draft(desk, address, office, {"a.bpmn": in_thai_code_page}, "diagram")

    desk.locator("[data-element-id='ตรวจสอบ']").click()
    desk.locator("[data-step-act=change]").click()
    dialog = desk.locator("dialog[open]")
    dialog.get_by_role("textbox").first.fill("ตรวจเอกสาร")
    with desk.expect_response("**/save"):
        dialog.locator(".btn-primary").click()

    (old,), (new,) = processes(in_thai_code_page), processes(stored(office, draft))
    assert (new.id, new.elements["ตรวจสอบ"].name) == ("ไปราชการ", "ตรวจเอกสาร")
    assert propose(old, new) == {step: step for step in old.elements}
    assert b'structureRef="xsd:string"' in stored(office, draft)


def test_a_file_that_is_not_read_whole_is_named_and_never_saved_over(desk, address, office):
    unknown = '<pause id="p" name="พักรอ"/><textAnnotation id="note"/><startEvent'
    diagram = FOREIGN_DIAGRAM.replace(b"<startEvent", unknown.encode()).replace(b"xsd:string", b"order")
    draft = edit_new_draft(desk, address, office, {"a.bpmn": diagram})

    expect(desk.locator("[data-finding=import]")).to_contain_text(["<pause> “พักรอ”", "note", "“cancelled” → order"])
    expect(desk.locator("[data-save-obstacle=incomplete]")).to_be_visible()
    desk.evaluate(RENAME, ["ตรวจสอบ", "ตรวจเอกสาร"])
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "failed")
    assert_accessible(desk, "editor-not-read-whole")
    with desk.expect_navigation():
        desk.get_by_role("button", name="แก้ไขต่อในสำเนา").click()

    assert stored(office, draft) == diagram
    copy = stored(office, draft + 1).decode()
    assert "ตรวจเอกสาร" in copy
    assert 'structureRef="order"' in copy
    assert "พักรอ" not in copy


def test_a_step_that_the_editor_does_not_draw_is_named_and_keeps_its_shape(desk, address, office):
    called = '<process id="called"><task id="inner" name="งานข้างใน"/></process><process '
    diagram = etree.fromstring(FOREIGN_DIAGRAM.replace(b"<process ", called.encode()))
    shape = deepcopy(diagram.find(".//{*}BPMNShape"))
    shape.attrib.update({"id": "inner_shape", "bpmnElement": "inner"})
    diagram.find(".//{*}BPMNPlane").append(shape)
    draft = edit_new_draft(desk, address, office, {"a.bpmn": etree.tostring(diagram)})

    with desk.expect_response("**/save"):
        desk.evaluate(RENAME, ["ตรวจสอบ", "ตรวจเอกสาร"])

    expect(desk.locator("[data-finding=import]")).to_contain_text("“งานข้างใน”")
    assert elements(stored(office, draft)) == elements(etree.tostring(diagram))


def test_the_viewer_shows_steps_whose_ids_bpmn_js_refuses(desk, address, office):
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create({"a.bpmn": FOREIGN_DIAGRAM}).id
    sign_in(desk, address, "ผู้ดูแลระบบ")
    desk.goto(f"{address}/processes/drafts/{draft}")
    desk.locator("[data-diagram]").first.scroll_into_view_if_needed()

    expect(desk.locator("[data-diagram] [data-element-id='ตรวจสอบ']").first).to_be_attached()
