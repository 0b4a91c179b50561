"""Builds the readable pages of an exchange file from its package, so that they match the embedded data."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from workflows.core.calendar import day_of
from workflows.core.money import to_fixed_baht
from workflows.organization.geography import clusters, provinces
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rows import read_file
from workflows.plans.content.projects.budget_totals import project_budget
from workflows.plans.documents.form_pages import brief_of
from workflows.plans.documents.rendering.fields import Subject
from workflows.plans.documents.rendering.layout import layout_of
from workflows.plans.documents.rendering.style import Digits, MoneyUnit, Style
from workflows.plans.documents.rendering.wording import Wording
from workflows.plans.documents.reports.model import Block, Column, Grid, Heading, Report, Value
from workflows.plans.models import PackageKind
from workflows.plans.paper_records.exchange.package import AnswerOutcome, Official, Package
from workflows.plans.seals.statement import seal_note

_STYLE: Final = Style(digits=Digits.ARABIC, money=MoneyUnit.BAHT)
_TITLES: Final = {
    PackageKind.OFFERS: "ข้อเสนอโครงการต่อกลุ่มจังหวัด",
    PackageKind.ANSWERS: "ผลการพิจารณาข้อเสนอโครงการของจังหวัด",
    PackageKind.EDITION: "ใบนำส่งสำเนาแผน",
}
_OUTCOMES: Final = {
    AnswerOutcome.OPEN: "อยู่ระหว่างพิจารณา",
    AnswerOutcome.TAKEN: "รับเข้าแผนกลุ่มจังหวัด",
    AnswerOutcome.MERGED: "รวมกับโครงการของกลุ่มจังหวัด",
    AnswerOutcome.DECLINED: "ไม่รับ",
    AnswerOutcome.KEPT: "เก็บไว้พิจารณาในฉบับถัดไป",
    AnswerOutcome.GONE: "นำออกจากแผนกลุ่มจังหวัดแล้ว",
}
_HOW_TO_IMPORT: Final = (
    "ไฟล์นี้มีข้อมูลแนบสำหรับนำเข้าระบบ โดยตัดข้อมูลส่วนบุคคล บันทึกภายใน และตัวเลขที่ยังไม่เผยแพร่ออกแล้ว "
    "โปรดใช้ไฟล์ต้นฉบับ เพราะไฟล์ที่สแกนหรือบันทึกใหม่จะนำเข้าไม่ได้"
)
_DETAILS: Final = (Column("หัวข้อ", 28), Column("รายละเอียด", 72))
_NUMBER: Final = Column("ที่", 6)


def report_of(package: Package) -> Report:
    """Return the pages of offers or answers, or the covering page of an edition."""
    blocks: list[Block] = [Grid(_DETAILS, list(_facts(package))), f"{seal_note(is_sealed=True)} {_HOW_TO_IMPORT}"]
    if package.kind is PackageKind.OFFERS:
        blocks += _offers(package)
    elif package.kind is PackageKind.ANSWERS:
        blocks += _answers(package)
    return Report(
        title=_TITLES[package.kind],
        subtitle=package.title,
        day=day_of(package.issuer.time),
        blocks=blocks,
        numbered=package.edition is None,
    )


def _facts(package: Package) -> Iterator[list[Value]]:
    yield ["จาก", _unit_name(package.sender)]
    yield ["ถึง", _unit_name(package.recipient)]
    yield ["ส่งพร้อมหนังสือ", f"ที่ {package.letter_number} ลงวันที่ {_STYLE.day(package.letter_date)}"]
    if package.edition:
        signer = package.edition.signer
        yield ["แผน", f"ฉบับที่ {package.edition.number}"]
        yield ["ผู้ลงนามเสนอแผน", _official(signer) if signer else "ฉบับนี้ไม่มีการลงนามเสนอแผนในระบบ"]
    yield ["ผู้ออกไฟล์", _official(package.issuer)]


def _offers(package: Package) -> Iterator[Block]:
    yield Heading("บัญชีโครงการที่เสนอ")
    if not package.offers:
        yield "จังหวัดขอถอนข้อเสนอทั้งหมดที่กลุ่มจังหวัดยังไม่ได้พิจารณา"
        return
    layout = layout_of(_STYLE.layout)
    summary: list[list[Value]] = []
    briefs: list[Block] = []
    for number, offer in enumerate(package.offers, 1):
        content = read_file(offer.content.encode())
        (project,) = content.every(Project)
        served_provinces = " ".join(provinces()[code].name_th for code in offer.provinces)
        summary.append([number, project.body.name, served_provinces, to_fixed_baht(project_budget(content, offer.uid))])
        wording = Wording(content, _STYLE, _unit_name(package.sender))
        brief = brief_of(layout, Subject(wording, project.body.name, str(number), [project], project))
        rows = [[topic.text, detail.text] for topic, detail in brief.tables[0].rows]
        briefs.append(Heading(f"{number}. {project.body.name}"))
        briefs.append(Grid(_DETAILS, [["ประโยชน์ร่วมของจังหวัด", offer.note], *rows]))
    columns = [_NUMBER, Column("โครงการ", 48), Column("จังหวัดที่ได้รับประโยชน์", 24), Column("งบประมาณ (บาท)", 22)]
    yield Grid(columns, summary)
    yield from briefs


def _answers(package: Package) -> Iterator[Block]:
    rows: list[list[Value]] = [
        [number, answer.name, f"{_OUTCOMES[answer.outcome]}\n{answer.into_name}".strip(), answer.reason or None]
        for number, answer in enumerate(package.answers, 1)
    ]
    yield Heading("ผลการพิจารณา")
    yield Grid([_NUMBER, Column("โครงการ", 32), Column("ผลการพิจารณา", 32), Column("เหตุผล", 30)], rows)


def _official(official: Official) -> str:
    return f"{official.name}\n{official.capacity}\nเมื่อวันที่ {_STYLE.day(day_of(official.time))}"


def _unit_name(code: str) -> str:
    if code in provinces():
        return f"จังหวัด{provinces()[code].name_th}"
    if code in clusters():
        return f"กลุ่มจังหวัด{clusters()[code].name_th.removeprefix('กลุ่มจังหวัด')}"
    return "หน่วยงานส่วนกลางที่พิจารณาแผน"
