"""Collects the facts for letters about a committee's resolution on a plan.

These are the agenda, the slip that reports the resolution, and the follow-up letters. The Thai keys are the field names
that letter layouts use, such as มติ (resolution), ครั้งที่ (meeting number), วันประชุม (meeting date), ข้อสังเกต
(remarks) and วันรับฟัง (consultation date). `BLANK` is a dotted line to fill in by hand.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.form_values import (
    day,
    number,
    rows,
    split_into_points,
    split_stored_points,
    text,
    time_of_day,
    without_marker,
)
from saanphaen.workflows.core.thai import MONTHS
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.documents.official_letters.context import (
    BLANK,
    BODY_NAMES,
    OUTCOME_LABELS,
    FieldsAndRows,
    LetterContext,
    committee_of,
    format_date_or_blank,
    format_meeting_time,
    format_time_or_blank,
    letter_edition_number,
)
from saanphaen.workflows.plans.documents.rendering.letter_kinds import REVIEWING, LetterKind
from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import find_edition
from saanphaen.workflows.plans.editions.printed_documents import find_substituted_roles, fulfilled_roles
from saanphaen.workflows.plans.editions.submission_package import build_submission_package, package_role_names
from saanphaen.workflows.plans.models import Consultation, Decision, Observation, Sending
from saanphaen.workflows.plans.models.decision import IS_CURRENT_DECISION
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DecisionSubject, FileRole, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_CABINET_OUTCOME_LABELS: Final = {
    **OUTCOME_LABELS,
    DecisionOutcome.APPROVE: "อนุมัติ",
    DecisionOutcome.APPROVE_WITH_OBSERVATIONS: "อนุมัติโดยมีข้อสังเกต",
}
# the head of the national planning agency
_NATIONAL_RECIPIENT: Final = "เลขาธิการสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ"


def resolution_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the fields that describe the item before a body, and the body's resolution."""
    decision = context.decision
    meeting_time = time_of_day(context.form_values, "meeting_time")
    meeting_date = decision.meeting_date if decision is not None else day(context.form_values, "meeting_date")
    fields: dict[str, str | tuple[str, ...]] = {
        "ครั้งที่": meeting_number(text(context.form_values, "meeting_no")) or BLANK,
        "วันประชุม": format_date_or_blank(meeting_date),
        "เวลาประชุม": format_time_or_blank(meeting_time),
        "วันและเวลา": format_meeting_time(meeting_date, meeting_time),
        "สถานที่": text(context.form_values, "place") or BLANK * 3,
        "สังกัด": "" if context.is_national else read.session.get_one(Unit, context.document.unit).name_th,
        "มติ": BLANK,
        "เหตุผล": text(context.form_values, "comment"),
        "ข้อสังเกต": tuple(split_into_points(context.form_values.get("observations"))),
    }
    if decision is not None:
        fields |= {
            **_decision_fields(decision),
            "ข้อสังเกต": tuple(split_stored_points(decision.remarks)),
            "เหตุที่แก้ไข": decision.correction,
        }
        fields |= {
            "คณะกรรมการ": BODY_NAMES[decision.body],
            "กำหนดแก้ไข": format_date_or_blank(decision.fix_by) if decision.fix_by else "",
        }
        if decision.body == DecisionBody.CENTRAL_TEAM:  # The central team screens plans without a meeting.
            fields |= {"ครั้งที่": "", "วันประชุม": ""}
    if context.task.element_id == REVIEWING:
        return {**fields, "เรื่อง": f"การพิจารณาทบทวน{context.document.title}"}, ()
    edition_label = letter_edition_number(read, context) or BLANK
    agenda_item = f"{'' if context.is_national else 'ร่าง'}{context.document.title} ฉบับที่ {edition_label}"
    return {
        **fields,
        "เรื่อง": agenda_item,
        "วันรับฟัง": _last_consultation_date(read, context),
        **_previous_meeting_fields(read, context),
    }, ()


def _previous_meeting_fields(read: UnitOfWork, context: LetterContext) -> dict[str, str]:
    """Return an agenda's fields about the committee's last meeting on the plan, and any return of the plan."""
    if context.kind is not LetterKind.COMMITTEE_AGENDA:
        return {}
    by_committee = (
        Decision.document_id == context.document.id,
        Decision.body == committee_of(context.document),
        IS_CURRENT_DECISION,
    )
    is_earlier = (
        Decision.subject == DecisionSubject.PLAN,
        Decision.task_id != context.task.id,
        Decision.at <= context.at,
    )
    query = select(Decision).where(*by_committee, *is_earlier, Decision.outcome.in_(OUTCOME_LABELS))
    if (last_decision := read.session.scalar(query.order_by(Decision.id.desc()).limit(1))) is None:
        return {}
    is_same_meeting = last_decision.meeting_no == (
        context.decision.meeting_no if context.decision else meeting_number(text(context.form_values, "meeting_no"))
    )
    fields = {"การประชุมครั้งก่อน": "" if is_same_meeting else _describe_meeting(last_decision)}
    if last_decision.outcome == DecisionOutcome.RETURN:
        fields |= {
            "การประชุมที่ส่งกลับ": _describe_meeting(last_decision),
            "จำนวนข้อสังเกต": str(len(split_stored_points(last_decision.remarks)) or ""),
        }
    return fields


def submission_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the fields of a submission letter: the committee's resolution and the list of enclosures."""
    session = read.session
    document = context.document
    fields, _rows = follow_up_facts(read, context)
    edition_number = letter_edition_number(read, context)
    edition = find_edition(session, document, edition_number) if edition_number else None
    files = (
        [file for file in build_submission_package(session, document, edition).files if file.uploaded_at <= context.at]
        if edition
        else []
    )
    present_roles = {FileRole.PLAN, *fulfilled_roles(files, find_substituted_roles(session, files))}
    if generated_minutes(session, document.id).are_final(document.id, edition_number):
        present_roles.add(FileRole.MINUTES)
    waived = _waived_file_roles(read, context)
    names = {
        role: name
        for role, name in package_role_names(document).items()
        if role in present_roles and role not in waived
    }
    names[FileRole.PLAN] += f" ฉบับที่ {edition_number or BLANK}"
    if FileRole.MINUTES in names and fields["วันรับฟัง"]:
        names[FileRole.MINUTES] = "รายงานการประชุมปรึกษาหารือ"
    enclosures = list(names.values())
    # If there is a resolution, its slip is enclosed too.
    if "มติ" in fields:
        committee = "ก.บ.ก." if document.level == PlanLevel.CLUSTER else "ก.บ.จ."
        enclosures.append(f"ใบแจ้งมติ {committee}")
    enclosure_lines = [f"{enclosure} จำนวน 1 ชุด" for enclosure in enclosures]
    if len(enclosure_lines) > 1:
        enclosure_lines = [f"{position}. {line}" for position, line in enumerate(enclosure_lines, 1)]
    return {**fields, "สิ่งที่ส่งมาด้วย": tuple(enclosure_lines)}, ()


def _waived_file_roles(read: UnitOfWork, context: LetterContext) -> list[str]:
    """Return the kinds of files that the signature has recorded as missing."""
    signed = (Sending.document_id == context.document.id, Sending.element_id == context.task.element_id)
    query = select(Sending.missing).where(*signed, Sending.at <= context.at).order_by(Sending.id.desc()).limit(1)
    return [] if context.is_draft else (read.session.scalar(query) or "").split(",")


def find_cited_decision(read: UnitOfWork, context: LetterContext) -> Decision | None:
    """Return the decision that a follow-up letter reports, or None if it is missing or was skipped."""
    body = DecisionBody.CABINET if context.kind is LetterKind.ANNOUNCEMENT else committee_of(context.document)
    subject = DecisionSubject.REVIEW if context.kind is LetterKind.UNCHANGED else DecisionSubject.PLAN
    conditions = (Decision.document_id == context.document.id, Decision.body == body, Decision.subject == subject)
    decision = read.session.scalar(
        select(Decision).where(*conditions, Decision.at <= context.at).order_by(Decision.id.desc()).limit(1)
    )
    return decision if decision is not None and decision.outcome in OUTCOME_LABELS else None


def follow_up_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the fields of a letter that reports a decision. A skipped decision contributes no fields."""
    decision = find_cited_decision(read, context)
    announced_on = day(context.form_values, "announced_on")
    return {
        **(_decision_fields(decision) if decision is not None else {}),
        "วันรับฟัง": _last_consultation_date(read, context),
        "วันประกาศ": f"{announced_on.day} {MONTHS[announced_on.month - 1]} พ.ศ. {to_buddhist_year(announced_on.year)}"
        if announced_on
        else BLANK,
        "ลิงก์": text(context.form_values, "url"),
    }, ()


def _decision_fields(decision: Decision) -> dict[str, str]:
    meeting_fields = {"ครั้งที่": decision.meeting_no or BLANK, "วันประชุม": format_date_or_blank(decision.meeting_date)}
    default_label = (_CABINET_OUTCOME_LABELS if decision.body == DecisionBody.CABINET else OUTCOME_LABELS).get(
        decision.outcome, BLANK
    )
    # `word` is the body's own wording of its outcome, if one was recorded.
    return {**meeting_fields, "มติ": decision.word or default_label, "เหตุผล": decision.comment}


def _describe_meeting(decision: Decision) -> str:
    number_prefix = f"ครั้งที่ {decision.meeting_no} " if decision.meeting_no else ""
    return f"{number_prefix}เมื่อวันที่ {format_date_or_blank(decision.meeting_date or day_of(decision.at))}"


def _cite_resolution(decision: Decision) -> str:
    return f"มติ{BODY_NAMES.get(decision.body, '')} {_describe_meeting(decision)}"


def _last_consultation_date(read: UnitOfWork, context: LetterContext) -> str:
    query = select(Consultation.held_on).where(
        Consultation.document_id == context.document.id,
        Consultation.held_on.is_not(None),
        Consultation.closed_at <= context.at,
    )
    held_on = read.session.scalar(query.order_by(Consultation.round.desc()).limit(1))
    return format_date_or_blank(held_on) if held_on else ""


def remark_answer_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the fields of a letter that answers remarks, and a row for each remark with its answer."""
    # In the task's form, `how` is the kind of answer and `proof` is its explanation.
    answers = {
        number(row, "id"): row
        for row in rows(context.form_values.get("remark_answers"))
        if context.is_draft or text(row, "how")
    }
    remark_query = select(Observation).where(Observation.id.in_(answers), Observation.unit == context.document.unit)
    remarks = read.session.scalars(remark_query.order_by(Observation.id)).all()
    is_postponed = context.task.element_id == ANSWER_POSTPONEMENT_STEP
    is_for_national_body = is_postponed or any(remark.body in NATIONAL_BODIES for remark in remarks)
    decision_query = (
        select(Decision).where(Decision.id.in_({remark.decision_id for remark in remarks})).order_by(Decision.id)
    )
    return {
        "มติที่อ้างถึง": tuple(dict.fromkeys(map(_cite_resolution, read.session.scalars(decision_query)))),
        "ผู้รับ": _NATIONAL_RECIPIENT if is_for_national_body else f"ประธาน{BODY_NAMES[committee_of(context.document)]}",
        "เหตุผล": text(context.form_values, "comment") if is_postponed else "",
    }, [
        {
            "ชื่อ": BODY_NAMES.get(remark.body, "การรับฟังความคิดเห็น"),
            "ความเห็น": without_marker(remark.text),
            "ผล": OUTCOME_LABELS.get(text(answers[remark.id], "how"), ""),
            "คำชี้แจง": text(answers[remark.id], "proof"),
        }
        for remark in remarks
    ]
