"""Words what a project change asks a committee to approve, in Thai."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from sqlalchemy.orm import Session

from workflows.budget.project_changes.models import ProjectChange
from workflows.budget.project_changes.queries import decisions_of
from workflows.budget.project_changes.values import Difference, Step
from workflows.core.money import format_thai_baht
from workflows.imports.readers.values.areas import full_name
from workflows.participation.partnerships.queries import day_text

_FIELDS: Final = {
    "name": "ชื่อโครงการ",
    "reason": "หลักการและเหตุผล",
    "objectives": "วัตถุประสงค์",
    "output": "ผลผลิต",
    "outcome": "ผลลัพธ์",
    "target_group": "กลุ่มเป้าหมาย",
    "place": "พื้นที่ดำเนินการ",
    "district": "อำเภอ",
    "owner_name": "หน่วยงานรับผิดชอบ",
}


def change_lines(session: Session, change: ProjectChange) -> Iterator[str]:
    """Yield a change's reason, its differences, its funding and the Budget Bureau's opinion."""
    proposal = change.proposal
    yield f"เหตุผล: {proposal.reason}"
    for project in proposal.projects:
        yield from _differences(project)
    if balance := proposal.amounts[None]:
        yield f"{'คืนเงินจากโครงการ' if balance > 0 else 'ใช้เงินที่คืนจากโครงการ'} {format_thai_baht(abs(balance))}"
    if proposal.leftover:
        yield f"ส่วนที่เป็นเงินเหลือจ่าย {format_thai_baht(proposal.leftover)}"
    if given := proposal.compensation:
        yield f"ชดเชยงบประมาณปี {given.fiscal_year} ที่พับไป: {given.name} {format_thai_baht(given.amount)}"
    if proposal.skipped:
        yield f"ข้ามโครงการ Y2 ลำดับที่ {', '.join(map(str, proposal.skipped))}: {proposal.skip_reason}"
    if opinion := decisions_of(session, change.id).get(Step.OPINION):
        letter = f"หนังสือ {opinion.reference} ลงวันที่ {day_text(opinion.dated)}"
        yield f"ความเห็นของสำนักงบประมาณ ({letter}) {opinion.comment}".strip()


def _differences(project: Difference) -> Iterator[str]:
    action = "เพิ่ม" if project.is_new else "แก้ไข" if project.after.active else "ยกเลิก"
    yield f"{action}โครงการ: {project.before.brief.name or project.after.brief.name}"
    for field, pair in project.texts.items():
        if field in _FIELDS:
            before, after = map(full_name, pair) if field == "district" else pair
            yield f"- {_FIELDS[field]}: " + (f"จาก “{before}” เป็น “{after or '-'}”" if before else after)
    for old, new in project.activities:
        if old.name not in {"", new.name}:
            yield f"- ชื่อกิจกรรม: จาก “{old.name}” เป็น “{new.name}”"
        if not old.name:
            yield f"- กิจกรรมใหม่ “{new.name}” {format_thai_baht(new.budget or 0)}"
        elif gain := (new.budget or 0) - (old.budget or 0):
            amounts = f"จาก {format_thai_baht(old.budget or 0)} เป็น {format_thai_baht(new.budget or 0)}"
            yield f"- กิจกรรม “{new.name}” {amounts} ({'เพิ่ม' if gain > 0 else 'ลด'} {format_thai_baht(abs(gain))})"
