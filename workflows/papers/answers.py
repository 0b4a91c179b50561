"""The one table of a round's answers: as its PDF, as a spreadsheet's rows, and as the annex of the plan book."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.opinions.changed_lines import Line
from workflows.opinions.effects import EffectKind
from workflows.opinions.public import skips_of
from workflows.opinions.report import Row, Standing, figures_of, rows_of
from workflows.opinions.rounds import Round
from workflows.papers.occasions import WORDS
from workflows.papers.sheets import NOTHING, SMALL, Cell, Sheet, Table
from workflows.plans.models import Consultation, Document, Edition

TITLE: Final = "สรุปความเห็นและผลการพิจารณา"
NO_TOPIC: Final = "ความเห็นต่อร่างแผน"
EFFECTS: Final[Mapping[str, str]] = {
    EffectKind.CHANGED: "แก้ในแผน",
    EffectKind.PROJECT: "มีโครงการในแผน",
    EffectKind.BOOK: "แก้ในเล่มแผน",
    EffectKind.OBSERVATION: "รับไว้ทำในแผนฉบับปีถัดไป",
}
STANDINGS: Final[Mapping[str, str]] = {
    Standing.STANDS: "แผนที่อนุมัติเป็นไปตามนี้",
    Standing.ALTERED: "ส่วนนี้มีการปรับอีกก่อนอนุมัติแผน",
    Standing.GONE: "ส่วนนี้ไม่อยู่ในแผนที่อนุมัติ",
    Standing.OTHER_BOOK: "มีการปรับแผนอีกก่อนอนุมัติ โปรดดูในเล่มแผนที่อนุมัติ",
    Standing.AWAITED: "ยังรอแผนฉบับปีถัดไป",
    Standing.ANSWERED: "ผู้จัดทำแผนชี้แจงไว้ในแผนฉบับต่อมาแล้ว",
}
_COLUMNS: Final = {
    "ที่": 5, "เรื่อง": 26, "จำนวนความเห็น": 10, "ผลการพิจารณา": 12, "เหตุผล": 38, "ผลต่อแผน": 42, "ในแผนที่อนุมัติ": 18,
}  # fmt: skip


def worded_for(row: Row, text: str) -> str:
    """Say "final plan" for "approved plan" in a label, where a review step was skipped."""
    if not row.has_skipped_review:
        return text
    return text.replace("แผนที่อนุมัติ", "แผนฉบับสุดท้าย").replace("ก่อนอนุมัติแผน", "ในภายหลัง").replace("ก่อนอนุมัติ", "ในภายหลัง")


def sheet_of(session: Session, round_: Round) -> Sheet:
    """Return the table; it has its last column once the plan is approved."""
    rows, held = rows_of(session, round_), round_.consultation
    has_last = any(standing for row in rows for _proof, standing in row.effects)
    columns = list(_COLUMNS)[: None if has_last else -1]
    cells = [_cells(place, row)[: len(columns)] for place, row in enumerate(rows, 1)]
    heads = [Cell(worded_for(rows[0], one) if rows else one) for one in columns]
    name = f"การรับฟังความคิดเห็นครั้งที่ {held.round}"
    return Sheet(
        form="" if held.published_at else "ร่าง ยังไม่เผยแพร่",
        name=name,
        title=[f"{TITLE} {name}", round_.document.title],
        lines=list(_lines(session, round_)),
        tables=[Table([_COLUMNS[one] for one in columns], [heads], cells, SMALL)],
        notes=[],
        wide=True,
    )


def annexed_to(session: Session, edition: Edition) -> Sequence[Round]:
    """Return the published rounds out of which this edition, or an earlier one, has come."""
    came = func.coalesce(Consultation.amended_number, Consultation.edition_number) <= edition.number
    wanted = (
        select(Consultation)
        .filter_by(document_id=edition.document_id)
        .where(came, Consultation.published_at.is_not(None))
    )
    return [
        Round(one, session.get_one(Document, one.document_id))
        for one in session.scalars(wanted.order_by(Consultation.round))
    ]


def _lines(session: Session, round_: Round) -> Iterator[tuple[str, str]]:
    found = figures_of(session, round_)
    each = (f"{WORDS[how] if how else 'ไม่มีคำตอบ'} {count:,}" for how, count in found.dispositions.items())
    yield "ความเห็นที่นำมาพิจารณา", f"{sum(found.ways.values()):,} ข้อ ({' · '.join(each)})"
    yield (
        "ความเห็นที่ไม่ได้นำมาพิจารณา",
        f"เจ้าหน้าที่ระงับไว้ {sum(found.withheld.values()):,} ข้อ · ผู้ส่งถอนเอง {found.withdrawn:,} ข้อ",
    )
    for one in skips_of(session, round_.document):
        if one.round == round_.consultation.round:
            yield "ขั้นตอนที่ข้ามเป็นกรณีพิเศษ", f"{one.name}: {one.reason} ({one.legal_basis})"


def _cells(place: int, row: Row) -> list[Cell]:
    reason = [row.reason, row.passed_to and f"ส่งต่อให้ {row.passed_to}", row.reply and f"หน่วยงานตอบว่า {row.reply}"]
    effects = [
        text for one, _is in row.effects for text in (f"{EFFECTS[one.kind]}: {one.name}", *map(_told, one.lines))
    ]
    standings = [worded_for(row, STANDINGS[one]) for _proof, one in row.effects if one]
    texts = ("\n".join(filter(None, lines)) or NOTHING for lines in (reason, effects, standings))
    return [
        _number(place),
        Cell(row.topic or NO_TOPIC),
        _number(row.count),
        Cell(WORDS[row.disposition]),
        *map(Cell, texts),
    ]


def _number(value: int) -> Cell:
    return Cell(f"{value:,}", Decimal(value), align="center")


def _told(line: Line) -> str:
    if line.was and line.now:
        return f"• {line.label}: เดิม “{line.was}” แก้เป็น “{line.now}”"
    return f"• {line.label}: {line.now or f'ตัด “{line.was}” ออก'}"
