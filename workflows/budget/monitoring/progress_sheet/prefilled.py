"""The sheet that an office fills in, with the year's projects and their latest figures."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTargets
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.spreadsheets import ExportSheet

# Code, project, activity, office, budget, committed, paid, per cent done, expected end, obstacles and matching key.
PREFILLED_HEADINGS: Final = (
    "รหัสโครงการ",
    "โครงการ",
    "กิจกรรม",
    "หน่วยงาน",
    "งบประมาณ (บาท)",
    "ก่อหนี้ที่ยังไม่เบิกจ่าย (บาท)",
    "เบิกจ่ายสะสม (บาท)",
    "ความก้าวหน้า (ร้อยละ)",
    "คาดว่าแล้วเสร็จ",
    "ปัญหา/อุปสรรค",
    "รหัสอ้างอิง",
)


def prefilled_sheet(session: Session, year: BudgetYear, today: dt.date) -> ExportSheet:
    """Return a row for each activity that may have money, and for spending that is not assigned yet.

    A project whose own row still counts gets one row, because its activities' figures are incomplete.
    """
    targets = RowTargets(session, year.id)
    statuses = reported_statuses(session, [year.id], today)
    rows = []
    for target in targets.by_key.values():
        project = target.project
        whole = targets.balances.whole_project(project.id)
        if whole and not whole.has_ended and len(target.activities) > 1:
            name, money = project.name, targets.balances.projects[project.id]
        elif (whole is None or whole.has_ended) and len(target.activities) == 1:
            name, money = target.activities[0].name, targets.balances.activities[target.activities[0].id]
        else:
            continue
        status = statuses.get(project.id)
        if project.state == ProjectState.ACTIVE and (money.budget != 0 or money.paid):
            names = project.code, project.name, "" if name == project.name else name
            baht = [to_baht(satang) for satang in (money.budget, money.committed, money.paid)]
            progress = (status.percent, status.expected_end, status.obstacles) if status else (None, None, None)
            rows.append((*names, project.owner_name, *baht, *progress, target.key))
    for remainder in targets.balances.unattributed:
        if not remainder.line.portions:
            line = remainder.line.line
            baht = [to_baht(satang) for satang in (line.amount, remainder.committed, remainder.paid)]
            rows.append((line.code, line.text, None, None, *baht))
    padded = [(*row, *[None] * (len(PREFILLED_HEADINGS) - len(row))) for row in rows]
    return ExportSheet(f"ผลการดำเนินงาน ปี {year.fiscal_year}", PREFILLED_HEADINGS, padded)
