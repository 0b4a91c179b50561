"""What letters say of resolutions: agenda, slip, and the letters that follow from one."""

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


def of_resolution(read: UnitOfWork, it: Occasion) -> Found:
    """Return what lies before a body, and what it has resolved."""
    one, hour = it.decision, time_of_day(it.given, "meeting_time")
    on = one.meeting_date if one is not None else day(it.given, "meeting_date")
    said: dict[str, str | tuple[str, ...]] = {
        "ครั้งที่": meeting_number(text(it.given, "meeting_no")) or BLANK,
        "วันประชุม": day_words(on),
        "เวลาประชุม": time_words(hour),
        "วันและเวลา": when_words(on, hour),
        "สถานที่": text(it.given, "place") or BLANK * 3,
        "สังกัด": "" if it.is_national else read.session.get_one(Unit, it.document.unit).name_th,
        "มติ": BLANK,
        "เหตุผล": text(it.given, "comment"),
        "ข้อสังเกต": tuple(lines(it.given.get("observations"))),
    }
    if one is not None:
        said |= {**_decided(one), "ข้อสังเกต": tuple(points_of(one.remarks)), "เหตุที่แก้ไข": one.correction}
        said |= {"คณะกรรมการ": BODIES[one.body], "กำหนดแก้ไข": day_words(one.fix_by) if one.fix_by else ""}
        if one.body == Body.CENTRAL_TEAM:  # it screens without a meeting
            said |= {"ครั้งที่": "", "วันประชุม": ""}
    if it.task.element_id == REVIEWING:
        return {**said, "เรื่อง": f"การพิจารณาทบทวน{it.document.title}"}, ()
    put = f"{'' if it.is_national else 'ร่าง'}{it.document.title} ฉบับที่ {edition_of(read, it) or BLANK}"
    return {**said, "เรื่อง": put, "วันรับฟัง": _heard(read, it), **_met_before(read, it)}, ()


def _met_before(read: UnitOfWork, it: Occasion) -> dict[str, str]:
    """Return for an agenda the last meeting in which the committee had the plan, and whether that returned it."""
    if it.kind is not LetterKind.COMMITTEE_AGENDA:
        return {}
    its = (Decision.document_id == it.document.id, Decision.body == committee_of(it.document), STANDS)
    before = (Decision.subject == Subject.PLAN, Decision.task_id != it.task.id, Decision.at <= it.at)
    wanted = select(Decision).where(*its, *before, Decision.outcome.in_(WORDS))
    if (last := read.session.scalar(wanted.order_by(Decision.id.desc()).limit(1))) is None:
        return {}
    is_same = last.meeting_no == (
        it.decision.meeting_no if it.decision else meeting_number(text(it.given, "meeting_no"))
    )
    said = {"การประชุมครั้งก่อน": "" if is_same else _meeting(last)}
    if last.outcome == Outcome.RETURN:
        said |= {"การประชุมที่ส่งกลับ": _meeting(last), "จำนวนข้อสังเกต": str(len(points_of(last.remarks)) or "")}
    return said


def of_submission(read: UnitOfWork, it: Occasion) -> Found:
    """Return the committee's resolution, and what went with the plan: its files, and what is printed for it."""
    session, document, (said, _rows) = read.session, it.document, after_decision(read, it)
    wanted = edition_of(read, it)
    edition = find_edition(session, document, wanted) if wanted else None
    files = [one for one in package_of(session, document, edition).files if one.uploaded_at <= it.at] if edition else []
    there = {FileRole.PLAN, *roles_among(files, stand_ins(session, files))}
    if generated_minutes(session, document.id).are_final(document.id, wanted):
        there.add(FileRole.MINUTES)
    waived = _went_without(read, it)
    names = {role: name for role, name in names_in(document).items() if role in there and role not in waived}
    names[FileRole.PLAN] += f" ฉบับที่ {wanted or BLANK}"
    if FileRole.MINUTES in names and said["วันรับฟัง"]:
        names[FileRole.MINUTES] = "รายงานการประชุมปรึกษาหารือ"
    enclosed = list(names.values())
    enclosed += [f"ใบแจ้งมติ {'ก.บ.ก.' if document.level == Level.CLUSTER else 'ก.บ.จ.'}"] * ("มติ" in said)
    listed = (f"{f'{at}. ' * (len(enclosed) > 1)}{one} จำนวน 1 ชุด" for at, one in enumerate(enclosed, 1))
    return {**said, "สิ่งที่ส่งมาด้วย": tuple(listed)}, ()


def _went_without(read: UnitOfWork, it: Occasion) -> list[str]:
    """Return the kinds of files that the signature has recorded as missing."""
    signed = (Sending.document_id == it.document.id, Sending.element_id == it.task.element_id)
    last = select(Sending.missing).where(*signed, Sending.at <= it.at).order_by(Sending.id.desc()).limit(1)
    return [] if it.is_draft else (read.session.scalar(last) or "").split(",")


def after_decision(read: UnitOfWork, it: Occasion) -> Found:
    """Return what the body has decided that a letter tells of; nothing where that was skipped."""
    body = Body.CABINET if it.kind is LetterKind.ANNOUNCEMENT else committee_of(it.document)
    subject = Subject.REVIEW if it.kind is LetterKind.UNCHANGED else Subject.PLAN
    its = (Decision.document_id == it.document.id, Decision.body == body, Decision.subject == subject)
    last = read.session.scalar(select(Decision).where(*its, Decision.at <= it.at).order_by(Decision.id.desc()).limit(1))
    on = day(it.given, "announced_on")
    return {
        **(_decided(last) if last is not None and last.outcome in WORDS else {}),
        "วันรับฟัง": _heard(read, it),
        "วันประกาศ": f"{on.day} {MONTHS[on.month - 1]} พ.ศ. {to_buddhist_year(on.year)}" if on else BLANK,
        "ลิงก์": text(it.given, "url"),
    }, ()


def _decided(one: Decision) -> dict[str, str]:
    met = {"ครั้งที่": one.meeting_no or BLANK, "วันประชุม": day_words(one.meeting_date)}
    usual = (_OF_CABINET if one.body == Body.CABINET else WORDS).get(one.outcome, BLANK)
    return {**met, "มติ": one.word or usual, "เหตุผล": one.comment}


def _meeting(one: Decision) -> str:
    number_ = f"ครั้งที่ {one.meeting_no} " if one.meeting_no else ""
    return f"{number_}เมื่อวันที่ {day_words(one.meeting_date or day_of(one.at))}"


def _cited(one: Decision) -> str:
    return f"มติ{BODIES.get(one.body, '')} {_meeting(one)}"


def _heard(read: UnitOfWork, it: Occasion) -> str:
    held = select(Consultation.held_on).where(
        Consultation.document_id == it.document.id, Consultation.held_on.is_not(None), Consultation.closed_at <= it.at
    )
    last = read.session.scalar(held.order_by(Consultation.round.desc()).limit(1))
    return day_words(last) if last else ""


def of_answers(read: UnitOfWork, it: Occasion) -> Found:
    """Return each observation with its answer."""
    given = {number(row, "id"): row for row in rows(it.given.get("remark_answers")) if it.is_draft or text(row, "how")}
    wanted = select(Observation).where(Observation.id.in_(given), Observation.unit == it.document.unit)
    remarks = read.session.scalars(wanted.order_by(Observation.id)).all()
    is_postponed = it.task.element_id == ANSWERS_POSTPONEMENT
    goes_up = is_postponed or any(one.body in NATIONAL for one in remarks)
    raised = select(Decision).where(Decision.id.in_({one.decision_id for one in remarks})).order_by(Decision.id)
    return {
        "มติที่อ้างถึง": tuple(dict.fromkeys(map(_cited, read.session.scalars(raised)))),
        "ผู้รับ": _CENTRE if goes_up else f"ประธาน{BODIES[committee_of(it.document)]}",
        "เหตุผล": text(it.given, "comment") if is_postponed else "",
    }, [
        {
            "ชื่อ": BODIES.get(one.body, "การรับฟังความคิดเห็น"),
            "ความเห็น": without_marker(one.text),
            "ผล": WORDS.get(text(given[one.id], "how"), ""),
            "คำชี้แจง": text(given[one.id], "proof"),
        }
        for one in remarks
    ]
