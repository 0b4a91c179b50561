"""The draft, editor and version pages show the same complete description of a decision table."""

from __future__ import annotations

from saanphaen.engine import SYSTEM, DecisionGrids, Grid, GridColumn, GridRule, new_decision
from tests.support.processes.statutory_step import statutory_process_files
from tests.support.web import Browser, Office


def test_the_draft_its_editor_and_the_version_say_the_same(office: Office, admin: Browser) -> None:
    grids = DecisionGrids(new_decision("term", "ระยะเวลา"))
    columns = (GridColumn(text="days", type="number"),), (GridColumn(text="term", type="number", otherwise="45"),)
    rules = GridRule(inputs=("> 10",), outputs=("1",)), GridRule(inputs=("> 30",), outputs=("2",))
    low = GridRule(inputs=("<= 5",), outputs=("3",))
    grids.write(Grid("term", "ระยะเวลา", "FIRST", "", *columns, (*rules, low)))
    files = {**statutory_process_files(), "term.dmn": grids.written()}
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = f"/processes/drafts/{uow.drafts.create(files).id}"
        version = f"/processes/{uow.deployments.deploy(files).definitions[0].id}/history"

    pages = [admin.get(address).text for address in (draft, version, f"{draft}/decision")]

    assert all("กฎข้อ 2 ไม่มีโอกาสได้ใช้" in page and "กฎข้อ 1 " not in page for page in pages)
    assert all("ไม่มีกฎรองรับกรณี “days” มากกว่า 5 และ ไม่เกิน 10" in page for page in pages)
    assert all("</strong> 45</p>" in page for page in pages[:2])
