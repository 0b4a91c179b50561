"""Collects the facts for letters about resolutions: the agenda, the slip and the follow-up letters."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from workflows.core.calendar import day_of
from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.form_values import day, lines, number, points_of, rows, text, time_of_day, without_marker
from workflows.core.thai import MONTHS
from workflows.organization.bodies import Body, Outcome
from workflows.organization.models import Unit
from workflows.plans.documents.official_letters.context import (
    BLANK,
    BODIES,
    WORDS,
    Found,
    Occasion,
    committee_of,
    day_words,
    edition_of,
    time_words,
    when_words,
)
from workflows.plans.documents.rendering.letter_kinds import REVIEWING, LetterKind
from workflows.plans.editions.generated_minutes import generated_minutes
from workflows.plans.editions.lifecycle import find_edition
from workflows.plans.editions.printed_documents import roles_among, stand_ins
from workflows.plans.editions.submission_package import names_in, package_of
from workflows.plans.models import Consultation, Decision, Observation, Sending
from workflows.plans.models.decision import STANDS
from workflows.plans.rules.meeting_numbers import meeting_number
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT
from workflows.plans.states import NATIONAL, FileRole, Level, Subject

if TYPE_CHECKING:
    from engine import UnitOfWork

_OF_CABINET: Final = {**WORDS, Outcome.APPROVE: "อนุมัติ", Outcome.APPROVE_WITH_OBSERVATIONS: "อนุมัติโดยมีข้อสังเกต"}
_CENTRE: Final = "เลขาธิการสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ"


def of_resolution(read: UnitOfWork, context: Occasion) -> Found:
    """Return the fields that describe the item before a body, and the body's resolution."""
    decision = context.decision
    meeting_time = time_of_day(context.given, "meeting_time")
    meeting_date = decision.meeting_date if decision is not None else day(context.given, "meeting_date")
    fields: dict[str, str | tuple[str, ...]] = {
        "ครั้งที่": meeting_number(text(context.given, "meeting_no")) or BLANK,
        "วันประชุม": day_words(meeting_date),
        "เวลาประชุม": time_words(meeting_time),
        "วันและเวลา": when_words(meeting_date, meeting_time),
        "สถานที่": text(context.given, "place") or BLANK * 3,
        "สังกัด": "" if context.is_national else read.session.get_one(Unit, context.document.unit).name_th,
        "มติ": BLANK,
        "เหตุผล": text(context.given, "comment"),
        "ข้อสังเกต": tuple(lines(context.given.get("observations"))),
    }
    if decision is not None:
        fields |= {**_decided(decision), "ข้อสังเกต": tuple(points_of(decision.remarks)), "เหตุที่แก้ไข": decision.correction}
        fields |= {
            "คณะกรรมการ": BODIES[decision.body],
            "กำหนดแก้ไข": day_words(decision.fix_by) if decision.fix_by else "",
        }
        if decision.body == Body.CENTRAL_TEAM:  # The central team screens plans without a meeting.
            fields |= {"ครั้งที่": "", "วันประชุม": ""}
    if context.task.element_id == REVIEWING:
        return {**fields, "เรื่อง": f"การพิจารณาทบทวน{context.document.title}"}, ()
    agenda_item = (
        f"{'' if context.is_national else 'ร่าง'}{context.document.title} ฉบับที่ {edition_of(read, context) or BLANK}"
    )
    return {**fields, "เรื่อง": agenda_item, "วันรับฟัง": _heard(read, context), **_met_before(read, context)}, ()


def _met_before(read: UnitOfWork, context: Occasion) -> dict[str, str]:
    """Return an agenda's fields about the committee's last meeting on the plan, and any return of the plan."""
    if context.kind is not LetterKind.COMMITTEE_AGENDA:
        return {}
    by_committee = (
        Decision.document_id == context.document.id,
        Decision.body == committee_of(context.document),
        STANDS,
    )
    is_earlier = (Decision.subject == Subject.PLAN, Decision.task_id != context.task.id, Decision.at <= context.at)
    query = select(Decision).where(*by_committee, *is_earlier, Decision.outcome.in_(WORDS))
    if (last_decision := read.session.scalar(query.order_by(Decision.id.desc()).limit(1))) is None:
        return {}
    is_same_meeting = last_decision.meeting_no == (
        context.decision.meeting_no if context.decision else meeting_number(text(context.given, "meeting_no"))
    )
    fields = {"การประชุมครั้งก่อน": "" if is_same_meeting else _meeting(last_decision)}
    if last_decision.outcome == Outcome.RETURN:
        fields |= {
            "การประชุมที่ส่งกลับ": _meeting(last_decision),
            "จำนวนข้อสังเกต": str(len(points_of(last_decision.remarks)) or ""),
        }
    return fields


def of_submission(read: UnitOfWork, context: Occasion) -> Found:
    """Return the fields of a submission letter: the committee's resolution and the list of enclosures."""
    session = read.session
    document = context.document
    fields, _rows = after_decision(read, context)
    edition_number = edition_of(read, context)
    edition = find_edition(session, document, edition_number) if edition_number else None
    files = (
        [file for file in package_of(session, document, edition).files if file.uploaded_at <= context.at]
        if edition
        else []
    )
    present_roles = {FileRole.PLAN, *roles_among(files, stand_ins(session, files))}
    if generated_minutes(session, document.id).are_final(document.id, edition_number):
        present_roles.add(FileRole.MINUTES)
    waived = _went_without(read, context)
    names = {role: name for role, name in names_in(document).items() if role in present_roles and role not in waived}
    names[FileRole.PLAN] += f" ฉบับที่ {edition_number or BLANK}"
    if FileRole.MINUTES in names and fields["วันรับฟัง"]:
        names[FileRole.MINUTES] = "รายงานการประชุมปรึกษาหารือ"
    enclosures = list(names.values())
    if "มติ" in fields:
        committee = "ก.บ.ก." if document.level == Level.CLUSTER else "ก.บ.จ."
        enclosures.append(f"ใบแจ้งมติ {committee}")
    enclosure_lines = [f"{enclosure} จำนวน 1 ชุด" for enclosure in enclosures]
    if len(enclosure_lines) > 1:
        enclosure_lines = [f"{position}. {line}" for position, line in enumerate(enclosure_lines, 1)]
    return {**fields, "สิ่งที่ส่งมาด้วย": tuple(enclosure_lines)}, ()


def _went_without(read: UnitOfWork, context: Occasion) -> list[str]:
    """Return the kinds of files that the signature has recorded as missing."""
    signed = (Sending.document_id == context.document.id, Sending.element_id == context.task.element_id)
    query = select(Sending.missing).where(*signed, Sending.at <= context.at).order_by(Sending.id.desc()).limit(1)
    return [] if context.is_draft else (read.session.scalar(query) or "").split(",")


def after_decision(read: UnitOfWork, context: Occasion) -> Found:
    """Return the fields of a letter that reports a decision. A skipped decision contributes no fields."""
    body = Body.CABINET if context.kind is LetterKind.ANNOUNCEMENT else committee_of(context.document)
    subject = Subject.REVIEW if context.kind is LetterKind.UNCHANGED else Subject.PLAN
    conditions = (Decision.document_id == context.document.id, Decision.body == body, Decision.subject == subject)
    decision = read.session.scalar(
        select(Decision).where(*conditions, Decision.at <= context.at).order_by(Decision.id.desc()).limit(1)
    )
    announced_on = day(context.given, "announced_on")
    return {
        **(_decided(decision) if decision is not None and decision.outcome in WORDS else {}),
        "วันรับฟัง": _heard(read, context),
        "วันประกาศ": f"{announced_on.day} {MONTHS[announced_on.month - 1]} พ.ศ. {to_buddhist_year(announced_on.year)}"
        if announced_on
        else BLANK,
        "ลิงก์": text(context.given, "url"),
    }, ()


def _decided(decision: Decision) -> dict[str, str]:
    meeting_fields = {"ครั้งที่": decision.meeting_no or BLANK, "วันประชุม": day_words(decision.meeting_date)}
    default_label = (_OF_CABINET if decision.body == Body.CABINET else WORDS).get(decision.outcome, BLANK)
    return {**meeting_fields, "มติ": decision.word or default_label, "เหตุผล": decision.comment}


def _meeting(decision: Decision) -> str:
    number_prefix = f"ครั้งที่ {decision.meeting_no} " if decision.meeting_no else ""
    return f"{number_prefix}เมื่อวันที่ {day_words(decision.meeting_date or day_of(decision.at))}"


def _cited(decision: Decision) -> str:
    return f"มติ{BODIES.get(decision.body, '')} {_meeting(decision)}"


def _heard(read: UnitOfWork, context: Occasion) -> str:
    query = select(Consultation.held_on).where(
        Consultation.document_id == context.document.id,
        Consultation.held_on.is_not(None),
        Consultation.closed_at <= context.at,
    )
    held_on = read.session.scalar(query.order_by(Consultation.round.desc()).limit(1))
    return day_words(held_on) if held_on else ""


def of_answers(read: UnitOfWork, context: Occasion) -> Found:
    """Return the fields of a letter that answers remarks, and a row for each remark with its answer."""
    answers = {
        number(row, "id"): row
        for row in rows(context.given.get("remark_answers"))
        if context.is_draft or text(row, "how")
    }
    remark_query = select(Observation).where(Observation.id.in_(answers), Observation.unit == context.document.unit)
    remarks = read.session.scalars(remark_query.order_by(Observation.id)).all()
    is_postponed = context.task.element_id == ANSWERS_POSTPONEMENT
    is_for_national_body = is_postponed or any(remark.body in NATIONAL for remark in remarks)
    decision_query = (
        select(Decision).where(Decision.id.in_({remark.decision_id for remark in remarks})).order_by(Decision.id)
    )
    return {
        "มติที่อ้างถึง": tuple(dict.fromkeys(map(_cited, read.session.scalars(decision_query)))),
        "ผู้รับ": _CENTRE if is_for_national_body else f"ประธาน{BODIES[committee_of(context.document)]}",
        "เหตุผล": text(context.given, "comment") if is_postponed else "",
    }, [
        {
            "ชื่อ": BODIES.get(remark.body, "การรับฟังความคิดเห็น"),
            "ความเห็น": without_marker(remark.text),
            "ผล": WORDS.get(text(answers[remark.id], "how"), ""),
            "คำชี้แจง": text(answers[remark.id], "proof"),
        }
        for remark in remarks
    ]
