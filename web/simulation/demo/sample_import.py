"""An uploaded list of projects whose preview asks a question, because the file does not state its unit of money."""

from __future__ import annotations

from typing import Final

from saanphaen.engine import ProcessEngine
from saanphaen.web.plans.projects.importing.store import ListReader
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.sheets import CellRange, OpenedFile, Sheet, SheetRow, Value
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.plans.content.imports.lines import ListKind
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.simulation.demo.build import CYCLE
from saanphaen.workflows.simulation.replay.people import office_holder

_PROVINCE: Final = "TH-58"
_ROWS: Final[list[list[Value]]] = [
    ["บัญชีโครงการเพิ่มเติม จังหวัดแม่ฮ่องสอน จำนวน 3 โครงการ"],
    ["ที่", "ชื่อโครงการ", "พื้นที่", "ปี 2571", "ปี 2572", "รวม"],
    [1, "ปรับปรุงระบบประปาภูเขา", "อำเภอปาย", 2.5, 1.5, 4],
    [2, "ส่งเสริมการแปรรูปกระเทียม", "อำเภอขุนยวม", 1.2, 0.8, 2],
    [3, "จัดทำแนวกันไฟป่าชุมชน", "อำเภอแม่สะเรียง", 3, 3.5, 6.5],
    [None, "รวมทั้งสิ้น", None, 6.7, 5.8, 12.5],
]


def add_sample_import(engine: ProcessEngine) -> None:
    """Upload the list as the planner of the province that is still writing its plan."""
    rows = [SheetRow(number, values) for number, values in enumerate(_ROWS, 1)]
    opened = OpenedFile([Sheet(name="โครงการ", rows=rows, merged=[CellRange(1, 0, 1, 5)])])
    planner = office_holder(engine, f"province_strategy@{_PROVINCE}", engine.clock.now())
    with engine.unit_of_work(planner.actor) as uow:
        plan = find_document(uow.session, f"{CYCLE}/{_PROVINCE}")
        assert plan is not None
        parsed = read_table(uow.session, ListReader(load_plan_frame(uow.session, plan), ListKind.PROJECTS), opened, {})
        add_import(uow, ImportKind.CONTENT, str(plan.id), "โครงการเพิ่มเติม.xlsx", parsed)
