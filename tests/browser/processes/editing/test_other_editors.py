"""A Camunda Modeler diagram is opened, changed, run and exported without loss."""

from __future__ import annotations

from pathlib import Path

import pytest
from lxml import etree
from playwright.sync_api import Page, expect

from saanphaen.engine import InstanceState, Rehearsal, validate
from saanphaen.workflows.install import rules
from tests.support.engine.camunda_modeler import DIAGRAM, FORM
from tests.support.pages.browser import sign_in
from tests.support.pages.diagram_editor import open_more
from tests.support.web import Office

pytestmark = pytest.mark.browser
RENAME = """() => {
  const { modeler } = window.saanphaenEditor;
  modeler.get("modeling").updateProperties(modeler.get("elementRegistry").get("Event_no"), { name: "ไม่ได้รับ" });
}"""


def _held(xml: str) -> str:
    """Return all that a diagram holds, whatever the order in which it declares its namespaces."""
    return etree.tostring(etree.fromstring(xml.encode()), method="c14n", exclusive=True).decode()


def test_what_the_camunda_modeler_wrote_is_opened_run_and_taken_along_whole(
    desk: Page, address: str, office: Office, tmp_path: Path
) -> None:
    diagram, form = tmp_path / "budget.bpmn", tmp_path / "check.form"
    diagram.write_text(DIAGRAM)
    form.write_text(FORM)
    sign_in(desk, address, "ผู้ดูแลระบบ")
    desk.goto(f"{address}/processes/drafts")
    desk.get_by_label("แผนภาพที่วาดจากโปรแกรมอื่น").set_input_files([diagram, form])
    desk.get_by_role("button", name="เปิดเป็นร่าง").click()
    desk.wait_for_selector("[data-editor][data-state=ready]")

    open_more(desk)
    with desk.expect_download() as taken:
        desk.get_by_role("button", name=".bpmn").click()
    assert _held(taken.value.path().read_text("utf-8")) == _held(DIAGRAM)
    desk.evaluate(RENAME)
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")

    with office.engine.reading() as read:
        (draft,) = read.drafts.find()
        files = read.drafts.files(draft.id)
    kept = files["budget.bpmn"].decode()
    without = etree.fromstring(kept.encode())
    (renamed,) = without.xpath("//*[@id='Event_no']")
    assert renamed.attrib.pop("name") == "ไม่ได้รับ"
    assert [found.message for found in validate(files, rules=rules()).problems] == []
    play = Rehearsal(files, answers={"Activity_check": lambda _variables: {"outcome": "approve"}})
    run = play.start({"amount": 500, "unit": "TH-52"})
    run.forward(days=2)
    assert run.state is InstanceState.COMPLETED
