"""The fields of a year's projects that offices copy into e-Budgeting and eMENSCR.

These are the national budgeting and monitoring systems, to which Saanphaen has no connection.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.spreadsheets import ExportSheet, as_workbook
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.documents.rendering.fields import PROJECT, FieldSubject
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.rendering.wording import ContentFormatter
from saanphaen.workflows.plans.documents.reports.layout import PROVISIONAL

Fields = dict[str, str | int | Decimal | None]
_NAME: Final = "ชื่อโครงการ"
# The Thai names of the fields that are copied from the project's brief, such as its objectives and outputs.
_BRIEF_FIELDS: Final = (
    "ยุทธศาสตร์",
    "แผนชาติ",
    "เป้าหมายภาค",
    "หลักการและเหตุผล",
    "วัตถุประสงค์",
    "ตัวชี้วัด",
    "ผลผลิต",
    "ผลลัพธ์",
    "กลุ่มเป้าหมาย",
    "พื้นที่",
    "ระยะเวลา",
)


@dataclass(frozen=True, slots=True)
class CopyEntry:
    """The values of a project and of its activities, by their Thai labels."""

    fields: Fields
    activities: list[Fields]


def build_copy_entries(session: Session, year: BudgetYear, projects: Sequence[YearProject]) -> list[CopyEntry]:
    """Return projects as they are now, after screening and changes. The caller checks the permission."""
    position = load_year_position(session, year.id)
    style = DocumentStyle(digits=Digits.ARABIC)
    entries = {}
    for project in projects:
        fields: Fields = {
            _NAME: project.name,
            "ปีงบประมาณ": year.fiscal_year,
            "ลำดับความสำคัญ": project.rank,
            "หน่วยงานรับผิดชอบ": project.owner_name,
            "ประเด็นการพัฒนา": project.issue_name,
            **dict.fromkeys(_BRIEF_FIELDS),
            **_amounts(position.projects.get(project.id)),
            "รหัสโครงการ": project.code,
            "รหัส e-Budgeting": project.codes.get("ebudgeting"),
            "รหัส eMENSCR": project.codes.get("emenscr"),
        }
        if content := load_project_brief(project):
            subject = FieldSubject(ContentFormatter(content, style, ""), item=content.every(Project)[0])
            fields |= {name: PROJECT[name](subject) for name in _BRIEF_FIELDS}
        fields["พื้นที่"] = fields["พื้นที่"] or thai_area_name(project.district)
        entries[project.id] = CopyEntry(fields, [])
    active = select(YearActivity).filter_by(year_id=year.id, state=ProjectState.ACTIVE).order_by(YearActivity.position)
    for activity in session.scalars(active.where(YearActivity.project_id.in_(entries))):
        entries[activity.project_id].activities.append(
            {"ชื่อกิจกรรม": activity.name, **_amounts(position.activities.get(activity.id))}
        )
    return list(entries.values())


def copy_workbook(entries: Sequence[CopyEntry]) -> bytes:
    """Return an Excel file with a row for each project, and a second worksheet with a row for each activity."""
    tables = {
        "โครงการ": [entry.fields for entry in entries],
        "กิจกรรม": [{_NAME: entry.fields[_NAME], **activity} for entry in entries for activity in entry.activities],
    }
    sheets = [
        ExportSheet(name, list(rows[0]) if rows else [_NAME], [list(row.values()) for row in rows])
        for name, rows in tables.items()
    ]
    return as_workbook([*sheets, ExportSheet("รูปแบบชั่วคราว", [PROVISIONAL], [])])


def _amounts(money: BudgetPosition | None) -> Fields:
    labels = {"requested": "วงเงินที่ขอ", "supported": "วงเงิน Y1", "standby": "วงเงิน Y2", "budget": "งบประมาณปัจจุบัน"}
    return {f"{label} (บาท)": to_fixed_baht(getattr(money, name)) if money else None for name, label in labels.items()}
