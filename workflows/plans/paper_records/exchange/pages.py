"""Builds the readable pages of an exchange file from its package, so that they match the embedded data.

An exchange file is a PDF for another installation. It carries the projects that a province offers for its cluster's
plan, the cluster's answers, or an edition (version) of a plan.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from workflows.core.calendar import day_of
from workflows.core.money import to_fixed_baht
from workflows.organization.geography import clusters, provinces
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rows import read_file
from workflows.plans.content.projects.budget_totals import project_budget
from workflows.plans.documents.form_pages import build_brief_sheet
from workflows.plans.documents.rendering.fields import FieldSubject
from workflows.plans.documents.rendering.layout import parse_layout
from workflows.plans.documents.rendering.style import Digits, DocumentStyle, MoneyUnit
from workflows.plans.documents.rendering.wording import ContentFormatter
from workflows.plans.documents.reports.model import Block, Heading, PrintableReport, ReportColumn, ReportTable, Value
from workflows.plans.models import PackageKind
from workflows.plans.paper_records.exchange.package import AnswerOutcome, ExchangePackage, Official
from workflows.plans.seals.statement import seal_note

_STYLE: Final = DocumentStyle(digits=Digits.ARABIC, money=MoneyUnit.BAHT)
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
_DETAIL_COLUMNS: Final = (ReportColumn("หัวข้อ", 28), ReportColumn("รายละเอียด", 72))
_NUMBER_COLUMN: Final = ReportColumn("ที่", 6)


def build_package_report(package: ExchangePackage) -> PrintableReport:
    """Return the pages of offers or answers, or the covering page of an edition."""
    blocks: list[Block] = [
        ReportTable(_DETAIL_COLUMNS, list(_cover_rows(package))),
        f"{seal_note(is_sealed=True)} {_HOW_TO_IMPORT}",
    ]
    if package.kind is PackageKind.OFFERS:
        blocks += _offer_blocks(package)
    elif package.kind is PackageKind.ANSWERS:
        blocks += _answer_blocks(package)
    return PrintableReport(
        title=_TITLES[package.kind],
        subtitle=package.title,
        day=day_of(package.issuer.time),
        blocks=blocks,
        numbered=package.edition is None,
    )


def _cover_rows(package: ExchangePackage) -> Iterator[list[Value]]:
    yield ["จาก", _unit_name(package.sender)]
    yield ["ถึง", _unit_name(package.recipient)]
    yield ["ส่งพร้อมหนังสือ", f"ที่ {package.letter_number} ลงวันที่ {_STYLE.day(package.letter_date)}"]
    if package.edition:
        signer = package.edition.signer
        yield ["แผน", f"ฉบับที่ {package.edition.number}"]
        yield ["ผู้ลงนามเสนอแผน", _describe_official(signer) if signer else "ฉบับนี้ไม่มีการลงนามเสนอแผนในระบบ"]
    yield ["ผู้ออกไฟล์", _describe_official(package.issuer)]


def _offer_blocks(package: ExchangePackage) -> Iterator[Block]:
    """Yield a summary table and a brief for each offer. An empty list withdraws all unanswered offers."""
    yield Heading("บัญชีโครงการที่เสนอ")
    if not package.offers:
        yield "จังหวัดขอถอนข้อเสนอทั้งหมดที่กลุ่มจังหวัดยังไม่ได้พิจารณา"
        return
    layout = parse_layout(_STYLE.layout)
    summary: list[list[Value]] = []
    briefs: list[Block] = []
    for number, offer in enumerate(package.offers, 1):
        content = read_file(offer.content.encode())
        (project,) = content.every(Project)
        served_provinces = " ".join(provinces()[code].name_th for code in offer.provinces)
        summary.append([number, project.body.name, served_provinces, to_fixed_baht(project_budget(content, offer.uid))])
        wording = ContentFormatter(content, _STYLE, _unit_name(package.sender))
        brief = build_brief_sheet(layout, FieldSubject(wording, project.body.name, str(number), [project], project))
        rows = [[topic.text, detail.text] for topic, detail in brief.tables[0].rows]
        briefs.append(Heading(f"{number}. {project.body.name}"))
        briefs.append(ReportTable(_DETAIL_COLUMNS, [["ประโยชน์ร่วมของจังหวัด", offer.note], *rows]))
    columns = [
        _NUMBER_COLUMN,
        ReportColumn("โครงการ", 48),
        ReportColumn("จังหวัดที่ได้รับประโยชน์", 24),
        ReportColumn("งบประมาณ (บาท)", 22),
    ]
    yield ReportTable(columns, summary)
    yield from briefs


def _answer_blocks(package: ExchangePackage) -> Iterator[Block]:
    rows: list[list[Value]] = [
        [number, answer.name, f"{_OUTCOMES[answer.outcome]}\n{answer.into_name}".strip(), answer.reason or None]
        for number, answer in enumerate(package.answers, 1)
    ]
    yield Heading("ผลการพิจารณา")
    yield ReportTable(
        [_NUMBER_COLUMN, ReportColumn("โครงการ", 32), ReportColumn("ผลการพิจารณา", 32), ReportColumn("เหตุผล", 30)], rows
    )


def _describe_official(official: Official) -> str:
    return f"{official.name}\n{official.capacity}\nเมื่อวันที่ {_STYLE.day(day_of(official.time))}"


def _unit_name(code: str) -> str:
    if code in provinces():
        return f"จังหวัด{provinces()[code].name_th}"
    if code in clusters():
        return f"กลุ่มจังหวัด{clusters()[code].name_th.removeprefix('กลุ่มจังหวัด')}"
    return "หน่วยงานส่วนกลางที่พิจารณาแผน"
