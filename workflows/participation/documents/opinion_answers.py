"""Builds the table of answers to the opinions of a consultation round.

The PDF, the spreadsheet and the plan book's annex share it. An effect is a change to the plan that an answer promised,
and its proof shows the changed lines. An effect is lost if a later edition no longer contains it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.opinions.answers.changed_lines import ChangedLine
from saanphaen.workflows.participation.opinions.answers.earlier_answers import list_corrections, report_before
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectState, EffectStatus
from saanphaen.workflows.participation.opinions.answers.report import AnswerRow, answer_rows
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.opinions.public_queries import early_closings, skipped_consultation_steps
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.documents.official_letters.context import OUTCOME_LABELS, format_date_or_blank
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, SMALL_TEXT_SCALE, Cell, Sheet, Table
from saanphaen.workflows.plans.models import Consultation, Document, Edition
from saanphaen.workflows.plans.states import EffectKind, PlanLevel

TITLE: Final = "สรุปความเห็นและผลการพิจารณา"
CLOSED_EARLY: Final = "ปิดรับความเห็นก่อนกำหนด"
NO_TOPIC: Final = "ความเห็นต่อร่างแผน"
EFFECT_KIND_LABELS: Final[Mapping[str, str]] = {
    EffectKind.CHANGED: "แก้ในแผน",
    EffectKind.PROJECT: "มีโครงการในแผน",
    EffectKind.BOOK: "แก้ในเล่มแผน",
    EffectKind.OBSERVATION: "รับไว้ทำในแผนฉบับปีถัดไป",
}
EFFECT_STATUS_LABELS: Final[Mapping[str, str]] = {
    EffectState.STANDS: "แผนที่อนุมัติมีการแก้ไขนี้",
    EffectState.REVERTED: "แผนที่อนุมัติไม่มีการแก้ไขนี้แล้ว โดยกลับไปใช้ตามร่างเดิม",
    EffectState.ALTERED: "แผนที่อนุมัติปรับส่วนนี้อีก จึงต่างจากที่ตอบไว้",
    EffectState.GONE: "ส่วนนี้ไม่อยู่ในแผนที่อนุมัติ",
    EffectState.REINSTATED: "ส่วนที่ตอบว่าตัดออกกลับมาอยู่ในแผนที่อนุมัติ",
    EffectState.UNCHANGED: "โครงการนี้มีงบประมาณเท่านี้อยู่ก่อนการรับฟังแล้ว จึงไม่ใช่การแก้ไขตามความเห็น",
    EffectState.PRESENT: "แผนที่อนุมัติมีรายการนี้ แต่ระบบตรวจไม่ได้ว่าต่างจากเล่มที่ใช้รับฟังความคิดเห็นหรือไม่",
    EffectState.SAME_BOOK: "แผนที่อนุมัติใช้เล่มที่เจ้าหน้าที่อ้างถึง ระบบไม่ได้ตรวจข้อความในเล่ม",
    EffectState.OTHER_BOOK: "ระบบตรวจไม่ได้ว่าแผนที่อนุมัติยังมีการแก้ไขนี้หรือไม่",
    EffectState.AWAITED: "ยังรอแผนฉบับปีถัดไป",
    EffectState.ANSWERED: "เจ้าหน้าที่แผนชี้แจงไว้ในแผนฉบับต่อมาแล้ว",
}
_COLUMN_WIDTHS: Final = {
    "ที่": 5,
    "เรื่อง": 26,
    "จำนวนความเห็น": 10,
    "ผลการพิจารณา": 12,
    "เหตุผล": 38,
    "ผลต่อแผน": 42,
    "ในแผนที่อนุมัติ": 30,
}


def adapt_edition_label(row: AnswerRow, text: str, status: EffectStatus | None = None) -> str:
    """Replace "approved plan" in a label where the edition is still a draft, or a review step was skipped."""
    if status and not status.is_approved:
        return text.replace("แผนที่อนุมัติ", f"ร่างแผนฉบับที่ {status.edition} ").strip()
    return text.replace("แผนที่อนุมัติ", "แผนฉบับสุดท้าย") if row.has_skipped_review else text


def status_lines(row: AnswerRow, status: EffectStatus) -> list[str]:
    """Describe the status of an effect. A lost effect also gets the reason, and what the edition says instead."""
    lines = [adapt_edition_label(row, EFFECT_STATUS_LABELS[status.state], status)]
    if status.loss_hash:
        lines.append(f"เหตุผล: {status.reason}" if status.reason else "เจ้าหน้าที่แผนยังไม่ได้ชี้แจงเหตุผล")
    for change in status.lines:
        promised, current = (f"“{text}”" if text else "ไม่มีรายการนี้" for text in (change.was, change.now))
        lines.append(f"{change.label}: ตอบไว้ว่า {promised} ขณะนี้ {current}")
    return lines


def build_answers_sheet(
    session: Session, round_: Round, edition: int | None = None, sealed_at: dt.datetime | None = None
) -> Sheet:
    """Return the table. Its last column gives the status of the effects in `edition`, by default the current one."""
    rows = answer_rows(session, round_, edition=edition, sealed_at=sealed_at)
    consultation = round_.consultation
    status = next((effect_status for row in rows for _proof, effect_status in row.effects if effect_status), None)
    columns = list(_COLUMN_WIDTHS)
    if not status:
        columns.pop()
    cells = [_answer_cells(number, row)[: len(columns)] for number, row in enumerate(rows, 1)]
    headings = [Cell(adapt_edition_label(rows[0], column, status) if rows else column) for column in columns]
    name = f"การรับฟังความคิดเห็นครั้งที่ {consultation.round}"
    return Sheet(
        form="" if consultation.published_at else "ร่าง ยังไม่เผยแพร่",
        name=name,
        title=[f"{TITLE} {name}", round_.document.title],
        lines=list(_summary_lines(session, round_, sealed_at)),
        tables=[Table([_COLUMN_WIDTHS[column] for column in columns], [headings], cells, SMALL_TEXT_SCALE)],
        notes=[],
        wide=True,
    )


def build_answers_annex(session: Session, consultation: Consultation, edition: Edition) -> Sheet:
    """Return the table as an annex of an edition's plan book, without the corrections since it was frozen."""
    document = session.get_one(Document, consultation.document_id)
    return build_answers_sheet(session, Round(consultation, document), edition.number, edition.sealed_at)


def _summary_lines(session: Session, round_: Round, sealed_at: dt.datetime | None) -> Iterator[tuple[str, str]]:
    totals = tally_opinions(session, round_)
    extra = report_before(list_corrections(session, round_) if sealed_at else (), sealed_at).extra_dispositions(session)
    counts = (
        f"{OUTCOME_LABELS[disposition] if disposition else 'ไม่มีคำตอบ'} {count + extra[disposition]:,}"
        for disposition, count in totals.dispositions.items()
    )
    yield "ความเห็นที่นำมาพิจารณา", f"{sum(totals.ways.values()):,} ข้อ ({' · '.join(counts)})"
    yield (
        "ความเห็นที่ไม่ได้นำมาพิจารณา",
        f"เจ้าหน้าที่ระงับไว้ {totals.withheld:,} ข้อ · ผู้ส่งถอนเอง {totals.withdrawn:,} ข้อ",
    )
    signer = "ผู้ว่าราชการจังหวัด" if round_.document.level == PlanLevel.PROVINCE else "หัวหน้ากลุ่มจังหวัด"
    for closing in early_closings(session, round_):
        days = (
            f"ประกาศไว้ถึงวันที่ {format_date_or_blank(closing.advertised_day)}"
            f" ปิดรับวันที่ {format_date_or_blank(closing.last_day)}"
        )
        order = (
            f"ตามคำสั่ง{signer} ที่ {closing.order_number}"
            f" ลงวันที่ {format_date_or_blank(closing.order_date)} เหตุผล: {closing.reason}"
        )
        yield CLOSED_EARLY, f"{days} {order if closing.order_number else 'โดยไม่มีคำสั่งบันทึกไว้ในระบบ'}"
    for skip in skipped_consultation_steps(session, round_.document):
        if skip.round == round_.consultation.round:
            yield "ขั้นตอนที่ข้ามเป็นกรณีพิเศษ", f"{skip.name}: {skip.reason} ({skip.legal_basis})"


def _answer_cells(number: int, row: AnswerRow) -> list[Cell]:
    reason = [row.reason, row.passed_to and f"ส่งต่อให้ {row.passed_to}", row.reply and f"หน่วยงานตอบว่า {row.reply}"]
    if row.earlier_answers:
        reason.append(f"แก้ไขคำตอบเมื่อวันที่ {format_date_or_blank(day_of(row.earlier_answers[0].corrected_at))}")
    if row.regrouped_at:
        reason.append(f"แก้ไขการจัดความเห็นเข้าเรื่องเมื่อวันที่ {format_date_or_blank(day_of(row.regrouped_at))}")
    effects = [
        text
        for proof, _status in row.effects
        for text in (f"{EFFECT_KIND_LABELS[proof.kind]}: {proof.name}", *map(_describe_change, proof.lines))
    ]
    retained_effects = [(proof, status) for proof, status in row.effects if status and not status.loss_hash]
    has_several = len({proof.name for proof, _status in row.effects}) > 1
    statuses = [
        text
        for proof, status in (*row.losses, *retained_effects)
        for text in (f"{proof.name}:" if has_several else "", *status_lines(row, status))
    ]
    texts = ("\n".join(filter(None, lines)) or EMPTY_DASH for lines in (reason, effects, statuses))
    return [
        _number_cell(number),
        Cell(row.topic or NO_TOPIC),
        _number_cell(row.count),
        Cell(OUTCOME_LABELS[row.disposition]),
        *map(Cell, texts),
    ]


def _number_cell(value: int) -> Cell:
    return Cell(f"{value:,}", Decimal(value), align="center")


def _describe_change(line: ChangedLine) -> str:
    if line.was and line.now:
        return f"• {line.label}: เดิม “{line.was}” แก้เป็น “{line.now}”"
    return f"• {line.label}: {line.now or f'ตัด “{line.was}” ออก'}"
