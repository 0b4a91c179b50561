"""Demo data: the first edition of Lampang's plan, registered from an invented approval letter.

Registering enters a plan that was approved outside the application.
"""

from __future__ import annotations

import datetime as dt
from io import BytesIO
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.approvals.requests import confirm, submit
from saanphaen.workflows.plans.content.imports.lines import ListKind
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListFile, read_lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.simulation.replay.people import office_holder
from saanphaen.workflows.simulation.replay.player import sample_pdf

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_UNIT: Final = "TH-52"
_PERIOD: Final = FiscalYearRange(2566, 2570)
_PROJECTS: Final = """ชื่อโครงการ,พื้นที่ดำเนินการ,งบประมาณ 2566,งบประมาณ 2567
ปรับปรุงฝายเพื่อการเกษตร (สมมติ),อำเภอแจ้ห่ม,4500000,3000000
ยกระดับผลิตภัณฑ์เซรามิก (สมมติ),อำเภอเกาะคา,2400000,2400000
สร้างแนวกันไฟป่าชุมชน (สมมติ),อำเภอเถิน,1200000,1500000
"""


def register_plan(engine: ProcessEngine, store: FileStore, now: dt.datetime) -> None:
    """Register the plan as the planner, and confirm it as the head of the provincial office."""
    planner = office_holder(engine, f"province_strategy@{_UNIT}", now)
    head = office_holder(engine, f"province_office_head@{_UNIT}", now)
    with engine.unit_of_work(planner.actor) as uow:
        files = {ListKind.PROJECTS: ListFile("บัญชีโครงการ.csv", _PROJECTS.encode())}
        command = RegisterPlan(
            unit=_UNIT,
            period=_PERIOD,
            approved_on=dt.date(2022, 4, 5),
            letter="นร 1100/ว 2566",
            scan=Attachment("หนังสือแจ้งการอนุมัติ.pdf", store.put(BytesIO(sample_pdf("Approval letter")))),
            book=Attachment("เล่มแผน.pdf", store.put(BytesIO(sample_pdf("Plan 2566-2570")))),
            lists=read_lists(uow.session, _UNIT, _PERIOD, files),
        )
        request_id = submit(uow, command).id
    with engine.unit_of_work(head.actor) as uow:
        confirm(uow, request_id)
