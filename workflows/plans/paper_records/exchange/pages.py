"""Builds the readable pages of an exchange file from its package, so that they match the embedded data.

An exchange file is a PDF for another installation. It carries the projects that a province offers for its cluster's
plan, the cluster's answers, or an edition (version) of a plan.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Requested
from saanphaen.workflows.plans.content.offers.statements import NO_YEAR
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.documents.form_pages import build_brief_sheet
from saanphaen.workflows.plans.documents.print_orders import CODE_LENGTH
from saanphaen.workflows.plans.documents.rendering.fields import FieldSubject
from saanphaen.workflows.plans.documents.rendering.layout import parse_layout
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, MoneyUnit
from saanphaen.workflows.plans.documents.rendering.wording import ContentFormatter
from saanphaen.workflows.plans.documents.reports.model import (
    Block,
    Heading,
    PrintableReport,
    ReportColumn,
    ReportTable,
    Value,
)
from saanphaen.workflows.plans.models import PackageKind
from saanphaen.workflows.plans.paper_records.exchange.package import (
    AnswerEntry,
    AnswerOutcome,
    CallEntry,
    ExchangePackage,
    Official,
    ReceiptEntry,
)
from saanphaen.workflows.plans.seals.statement import seal_note
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

_STYLE: Final = DocumentStyle(digits=Digits.ARABIC, money=MoneyUnit.BAHT)
_TITLES: Final = {
    PackageKind.OFFERS: "ข้อเสนอโครงการต่อกลุ่มจังหวัด",
    PackageKind.ANSWERS: "ผลการพิจารณาข้อเสนอโครงการของจังหวัด",
    PackageKind.EDITION: "ใบนำส่งสำเนาแผน",
    PackageKind.CALL: "หนังสือเชิญเสนอโครงการต่อกลุ่มจังหวัด",
}
_OUTCOMES: Final = {
    AnswerOutcome.OPEN: "อยู่ระหว่างพิจารณา",
    AnswerOutcome.TAKEN: "รับเข้าแผนกลุ่มจังหวัด",
    AnswerOutcome.MERGED: "รวมกับโครงการของกลุ่มจังหวัด",
    AnswerOutcome.DECLINED: "ไม่รับ",
    AnswerOutcome.KEPT: "เก็บไว้พิจารณาในฉบับถัดไป",
    AnswerOutcome.GONE: "นำออกจากแผนกลุ่มจังหวัดแล้ว",
    AnswerOutcome.RETURNED: "ส่งกลับให้แก้ไข",
    AnswerOutcome.REFERRED: "ให้ขอรับงบประมาณจากแหล่งอื่น",
    AnswerOutcome.WITHDRAWN: "จังหวัดถอนข้อเสนอแล้ว",
}
_NO_REQUEST: Final = {
    Requested.OTHER: "ใช้งบประมาณจากแหล่งอื่น",
    Requested.ABSENT: "ไม่อยู่ในแผน",
}
_REMARKS: Final = {
    ProposalAction.WITHDRAW: "ถอนข้อเสนอ",
    ProposalAction.KEEP: "ยืนยันข้อเสนอเดิม",
    ProposalAction.ACKNOWLEDGE: "คงไว้ตามเดิม แม้สองฝ่ายยังไม่ตรงกัน",
}
_RESTORE_NOTE: Final = "ระบบของผู้ส่งกู้คืนจากข้อมูลสำรอง รายการที่เคยแจ้งไว้จึงอาจไม่ครบ โปรดนำเข้าไฟล์นี้ แล้วส่งไฟล์ใหม่กลับมายังผู้ส่ง"
_HOW_TO_IMPORT: Final = (
    "ไฟล์นี้มีข้อมูลแนบสำหรับนำเข้าระบบ โดยตัดข้อมูลส่วนบุคคล บันทึกภายใน และตัวเลขที่ยังไม่เผยแพร่ออกแล้ว "
    "โปรดใช้ไฟล์ต้นฉบับ เพราะไฟล์ที่สแกนหรือบันทึกใหม่จะนำเข้าไม่ได้"
)
_DETAIL_COLUMNS: Final = (ReportColumn("หัวข้อ", 28), ReportColumn("รายละเอียด", 72))
_NUMBER_COLUMN: Final = ReportColumn("ที่", 6)


def build_package_report(package: ExchangePackage, *, code: str) -> PrintableReport:
    """Return the pages, or an edition's covering page. `code` is that of the embedded data."""
    blocks: list[Block] = [
        ReportTable(_DETAIL_COLUMNS, list(_cover_rows(package, code))),
        f"{seal_note(is_sealed=True)} {_HOW_TO_IMPORT}",
    ]
    if package.is_restored:
        blocks.append(_RESTORE_NOTE)
    if package.kind is PackageKind.OFFERS:
        blocks += _offer_blocks(package)
    elif package.kind is PackageKind.ANSWERS:
        blocks += [*_answer_blocks(package), *_statement_blocks(package), *_remark_blocks(package)]
    elif package.call:
        blocks += _call_blocks(package.call)
    else:
        blocks += _statement_blocks(package)
    return PrintableReport(
        title=_TITLES[package.kind],
        subtitle=package.title,
        day=day_of(package.issuer.time),
        blocks=blocks,
        numbered=package.edition is None,
    )


def _cover_rows(package: ExchangePackage, code: str) -> Iterator[list[Value]]:
    yield ["จาก", _unit_name(package.sender)]
    yield ["ถึง", "ทุกจังหวัดในกลุ่มจังหวัด" if package.call else _unit_name(package.recipient)]
    yield [
        "ส่งพร้อมหนังสือ",
        f"{_letter(package.letter_number)} ลงวันที่ {_STYLE.day(package.letter_date)}",
    ]
    if package.edition:
        signer = package.edition.signer
        yield ["แผน", f"ฉบับที่ {package.edition.number}"]
        yield ["ผู้ลงนามเสนอแผน", _describe_official(signer) if signer else "ฉบับนี้ไม่มีการลงนามเสนอแผนในระบบ"]
        yield ["รหัสตรวจสอบเอกสาร", package.edition.source_sha256[:CODE_LENGTH]]
    else:
        yield ["รหัสไฟล์", code]
    if package.states_amounts and not package.call and package.recipient != NATION:
        yield ["ไฟล์ล่าสุดที่ได้รับจากผู้รับ", "\n".join(map(_describe_receipt, package.received)) or "ยังไม่ได้รับ"]
    yield ["ผู้ออกไฟล์", _describe_official(package.issuer)]


def _offer_blocks(package: ExchangePackage) -> Iterator[Block]:
    """Yield a summary table, the withdrawals, and a brief for each current offer."""
    yield Heading("บัญชีโครงการที่เสนอ")
    layout = parse_layout(_STYLE.layout)
    summary: list[list[Value]] = []
    briefs: list[Block] = []
    for number, offer in enumerate(package.current_offers, 1):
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
        ReportColumn("วงเงินที่เสนอ (บาท)", 22),
    ]
    yield ReportTable(columns, summary) if summary else "จังหวัดไม่มีโครงการที่เสนออยู่ในขณะนี้"
    yield from _statement_blocks(package)
    yield from _remark_blocks(package)
    yield from briefs


def _describe_outcome(answer: AnswerEntry) -> str:
    """Return an outcome in Thai, with its project, funder or due date."""
    detail = f"ภายในวันที่ {_STYLE.day(answer.due)}" if answer.due else answer.into_name
    return f"{_OUTCOMES[answer.outcome]}\n{detail}".strip()


def _answer_blocks(package: ExchangePackage) -> Iterator[Block]:
    accepted_uids = {answer.uid for answer in package.answers if answer.into_uid}
    rows: list[list[Value]] = []
    for number, answer in enumerate(package.current_answers, 1):
        lines = [_describe_outcome(answer)]
        if answer.answered_on:
            lines.append(f"พิจารณาเมื่อ {_STYLE.day(answer.answered_on)}")
        if answer.uid in accepted_uids and not answer.into_uid:
            lines.append("(ข้อเสนอครั้งก่อนยังอยู่ในแผนกลุ่มจังหวัด)")
        baht = None if answer.satang is None else to_fixed_baht(answer.satang)
        rows.append([number, answer.name, baht, "\n".join(lines), answer.reason or None])
    columns = [
        _NUMBER_COLUMN,
        ReportColumn("โครงการ", 26),
        ReportColumn("วงเงินที่เสนอ (บาท)", 19),
        ReportColumn("ผลการพิจารณา", 29),
        ReportColumn("เหตุผล", 20),
    ]
    yield Heading("ผลการพิจารณา")
    yield ReportTable(columns, rows)


def _statement_blocks(package: ExchangePackage) -> Iterator[Block]:
    """Yield what the sender requests for each shared project in each year, and whether a submitted edition does."""
    if not package.statement:
        return
    is_province = package.sender in provinces()
    rows: list[list[Value]] = []
    for number, entry in enumerate(package.statement, 1):
        statement = entry.statement
        columns = [statement.own or {}, statement.listed] if is_province else [statement.own or {}]
        source = f"แผนฉบับที่ {entry.edition} ที่ส่งพิจารณาแล้ว" if entry.edition else "ร่างแผน ยังไม่ส่งพิจารณา"
        project: list[Value] = [number, entry.name, f"{source}\n{_NO_REQUEST.get(entry.requested, '')}".strip()]
        for year in sorted({year for amounts in columns for year in amounts}) or [NO_YEAR]:
            label = "ไม่แยกปี" if year == NO_YEAR else str(to_buddhist_year(year))
            bahts = (to_fixed_baht(amounts.get(year, 0)) for amounts in columns)
            rows.append([*project, label if any(columns) else "ทุกปี", *bahts])
            project = ["", "", ""]
    money_columns = ["ขอจากงบจังหวัด (บาท)", "ระบุเป็นงบกลุ่มจังหวัด (บาท)"] if is_province else ["กลุ่มจังหวัดขอ (บาท)"]
    headings = [
        _NUMBER_COLUMN,
        ReportColumn("โครงการ", 26 if is_province else 38),
        ReportColumn("ตามแผน", 20 if is_province else 27),
        ReportColumn("ปี พ.ศ.", 10),
        *(ReportColumn(heading, 19) for heading in money_columns),
    ]
    yield Heading("งบประมาณที่แผนของผู้ส่งขอในปัจจุบัน")
    yield ReportTable(headings, rows)


def _remark_blocks(package: ExchangePackage) -> Iterator[Block]:
    """Yield the withdrawals, and the reasons for leaving a proposal unchanged that no later act has outdated."""
    latest = {
        event.uid: event for event in package.events if event.act is not ProposalAction.REPORT
    } | package.withdrawals
    names = {answer.uid: answer.name for answer in package.answers}
    names |= {offer.uid: read_file(offer.content.encode()).items[offer.uid].body.name for offer in package.offers}
    rows: list[list[Value]] = [
        [names.get(uid), f"{_REMARKS[event.act]}\nเมื่อวันที่ {_STYLE.day(day_of(event.time))}", event.reason or None]
        for uid, event in latest.items()
        if event.act in _REMARKS
    ]
    if rows:
        yield Heading("เรื่องที่แจ้งเพิ่มเติม")
        yield ReportTable([ReportColumn("โครงการ", 38), ReportColumn("เรื่อง", 32), ReportColumn("เหตุผล", 30)], rows)


def _call_blocks(call: CallEntry) -> Iterator[Block]:
    yield Heading("กำหนดการ")
    yield f"โปรดเสนอโครงการภายในวันที่ {_STYLE.day(call.cut_off)}"
    dates: list[list[Value]] = [[CALENDAR_NAMES[entry.step], _STYLE.day(entry.due)] for entry in call.dates]
    yield ReportTable([ReportColumn("ขั้นตอน", 65), ReportColumn("กำหนดแล้วเสร็จ", 35)], dates)
    issues: list[list[Value]] = [[issue.name, "\n".join(issue.guidelines) or None] for issue in call.issues]
    if issues:
        yield Heading("ประเด็นการพัฒนาของกลุ่มจังหวัด")
        yield ReportTable([ReportColumn("ประเด็นการพัฒนา", 45), ReportColumn("แนวทางการพัฒนา", 55)], issues)


def _letter(number: str) -> str:
    return f"ที่ {number.removeprefix('ที่').strip()}"


def _describe_receipt(receipt: ReceiptEntry) -> str:
    return f"{_TITLES[receipt.kind]} {_letter(receipt.letter_number)} ออกไฟล์เมื่อ {_STYLE.day(day_of(receipt.time))}"


def _describe_official(official: Official) -> str:
    return f"{official.name}\n{official.capacity}\nเมื่อวันที่ {_STYLE.day(day_of(official.time))}"


def _unit_name(code: str) -> str:
    if code in provinces():
        return f"จังหวัด{provinces()[code].name_th}"
    if code in clusters():
        return f"กลุ่มจังหวัด{clusters()[code].name_th.removeprefix('กลุ่มจังหวัด')}"
    return "หน่วยงานส่วนกลางที่พิจารณาแผน"
