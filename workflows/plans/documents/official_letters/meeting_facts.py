"""Collects the facts for a consultation's invitation, agenda, minutes and answers to opinions.

The Thai keys are the field names that letter layouts use. `BLANK` is a dotted line to fill in by hand, and `STAFF`
masks personal data in text that staff read.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select

from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.form_values import blank_if_dash, day, number, rows, text, time_of_day
from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.plans.consultation import consultations
from saanphaen.workflows.plans.documents.form_versions import styles_for
from saanphaen.workflows.plans.documents.official_letters.context import (
    BLANK,
    OUTCOME_LABELS,
    FieldsAndRows,
    LetterContext,
    format_date_or_blank,
    format_meeting_time,
    format_time_or_blank,
)
from saanphaen.workflows.plans.documents.rendering.letter_kinds import FieldValues
from saanphaen.workflows.plans.editions.required_files import PLAN_MEETING_STEP
from saanphaen.workflows.plans.models import IS_ADMITTED, IS_COUNTED, Consultation, Opinion, OpinionGroup
from saanphaen.workflows.plans.queries.consultation_opinions import FROM_TASKS
from saanphaen.workflows.plans.queries.letters import read_invitation_details
from saanphaen.workflows.plans.states import Presence, Sector

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_SECTORS: Final = {str(code): name for code, name in consultations.SECTOR_NAMES.items()}
_ADDRESSEES: Final[Mapping[str, str]] = {
    Sector.CENTRAL: "หัวหน้าส่วนราชการส่วนกลางในพื้นที่",
    Sector.REGIONAL: "หัวหน้าส่วนราชการส่วนภูมิภาค",
    Sector.LOCAL: "ผู้บริหารองค์กรปกครองส่วนท้องถิ่น",
    Sector.STATE: "หัวหน้าหน่วยงานอื่นของรัฐ",
    Sector.CIVIL: "ผู้แทนภาคประชาสังคม",
    Sector.BUSINESS: "ผู้แทนภาคธุรกิจเอกชน",
    Sector.CITIZEN: "ผู้แทนประชาชน",
}
_CHANNELS: Final = {"online": "โดยประชุมผ่านสื่ออิเล็กทรอนิกส์", "hybrid": "และผ่านสื่ออิเล็กทรอนิกส์"}


def invitation_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the fields for a meeting's time and place, and a row for each invitee."""
    planned = context.form_values
    if context.task.element_id != PLAN_MEETING_STEP.element_id:
        planned = read_invitation_details(
            read, context.task.instance_id, until=context.task.id if context.task.completed_by else None
        ).meeting_answers
    invited: dict[str, str] = {}
    for row in rows(planned.get("invitations")):
        invited.setdefault(text(row, "name"), text(row, "sector"))
    meeting_date = day(planned, "meeting_date")
    meeting_time = time_of_day(planned, "meeting_time")
    is_remote = text(planned, "channel") in _CHANNELS
    addressees = [title for sector, title in _ADDRESSEES.items() if sector in invited.values()] or ["ผู้รับเชิญ"]
    if len(addressees) > 1:
        addressees[-1] = "และ" + addressees[-1]
    return {
        "วันประชุม": format_date_or_blank(meeting_date),
        "เวลาประชุม": format_time_or_blank(meeting_time),
        "วันและเวลา": format_meeting_time(meeting_date, meeting_time),
        "ผู้รับ": " ".join(addressees),
        "วิธีเข้าร่วม": (text(planned, "joining") or BLANK * 2) if is_remote else "",
        "สถานที่": text(planned, "place") or BLANK,
        "วิธีประชุม": _CHANNELS.get(text(planned, "channel"), ""),
        "ผู้ประสานงาน": text(planned, "contact"),
    }, [{"ชื่อ": name, "ภาคส่วน": _SECTORS.get(sector, "")} for name, sector in invited.items() if name]


def _load_consultation(read: UnitOfWork, context: LetterContext) -> tuple[Consultation, dict[str, str]]:
    """Return the task's consultation and the fields that describe its meeting."""
    query = select(Consultation).where(Consultation.process_instance_id == int(context.task.instance_id))
    consultation = read.session.scalars(query.order_by(Consultation.id.desc()).limit(1)).one()
    held_on = day(context.form_values, "held_on") or consultation.held_on
    # If the form asks for the start time and it was left empty, the planned time does not replace it.
    as_planned = held_on == consultation.meeting_date and "began_at" not in context.form_values
    planned_time = read_invitation_details(read, context.task.instance_id).time if as_planned else None
    return consultation, {
        "ครั้งที่": f"{consultation.round}/{to_buddhist_year(held_on.year)}" if held_on else BLANK,
        "วันประชุม": format_date_or_blank(held_on),
        "เวลาประชุม": format_time_or_blank(time_of_day(context.form_values, "began_at") or planned_time),
        "สถานที่": consultation.place or BLANK,
        "วิธีประชุม": _CHANNELS.get(consultation.channel, ""),
    }


def minutes_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the fields of the minutes: the attendance, the opinions and the resolution."""
    consultation, meeting_fields = _load_consultation(read, context)
    invited = {
        invitation.id: invitation.name for invitation in consultations.invitations_of(read.session, consultation)
    }
    attendance = [
        (_attendee(name, row), text(row, "status"))
        for row in rows(context.form_values.get("attendance"))
        if (name := invited.get(number(row, "id") or 0))
    ]
    written = (
        opinion
        for opinion in consultations.list_task_opinions(read.session, consultation)
        if opinion.channel == consultations.BEFORE
    )
    spoken = (
        (_speaker_name(text(row, "speaker"), text(row, "sector")), text(row, "on_what"), text(row, "text"))
        for row in rows(context.form_values.get("opinions"))
    )
    return {
        **meeting_fields,
        "ผู้มาประชุม": tuple(
            name for name, presence in attendance if presence in {Presence.ATTENDED, Presence.REPRESENTED}
        ),
        "ผู้ไม่มาประชุม": tuple(name for name, presence in attendance if presence == Presence.ABSENT),
        "ผู้เข้าร่วมประชุม": tuple(filter(None, (text(row, "name") for row in rows(context.form_values.get("uninvited"))))),
        "ความเห็นก่อนประชุม": (
            *(
                _format_opinion(_speaker_name(opinion.speaker, opinion.sector), opinion.on_what, opinion.text)
                for opinion in written
            ),
            *_summarise_other_opinions(read, context, consultation),
        ),
        "ความเห็นในที่ประชุม": tuple(
            _format_opinion(speaker, topic, comment) for speaker, topic, comment in spoken if comment
        ),
        "สรุปผล": STAFF.mask(text(context.form_values, "summary")) or BLANK * 3,
        "ประธาน": text(context.form_values, "chair") or BLANK * 3,
        "มติ": STAFF.mask(text(context.form_values, "resolution")) or BLANK * 3,
        "เวลาเลิกประชุม": format_time_or_blank(time_of_day(context.form_values, "ended_at")),
    }, ()


def _summarise_other_opinions(read: UnitOfWork, context: LetterContext, consultation: Consultation) -> Iterator[str]:
    """Yield a line with the number of opinions that arrived through other channels before the meeting.

    A generated file never quotes these opinions, because their senders may withdraw them.
    """
    count_query = select(func.count()).where(Opinion.consultation_id == consultation.id, IS_COUNTED, ~FROM_TASKS)
    if held_on := day(context.form_values, "held_on") or consultation.held_on or consultation.meeting_date:
        began_at = moment_of(held_on, time_of_day(context.form_values, "began_at") or dt.time.max)
        count_query = count_query.where(Opinion.given_at <= began_at)
    if count := read.session.scalar(count_query):
        style = styles_for(read.session, context.document)[0]
        yield style.number(f"ความเห็นทางเว็บไซต์และช่องทางอื่น {count:,} ข้อ รายละเอียดตามทะเบียนความเห็น")


def _attendee(name: str, row: Mapping[str, object]) -> str:
    if text(row, "status") != Presence.REPRESENTED:
        return name
    representative = STAFF.mask(text(row, "representative"))
    return f"{representative} แทน {name}" if representative else f"{name} (ผู้แทน)"


def _speaker_name(speaker: str, sector: str) -> str:
    """Return the speaker's name, or the name of the sector if no speaker is named."""
    return blank_if_dash(speaker) or _SECTORS.get(sector, "")


def _format_opinion(speaker: str, topic: str, opinion_text: str) -> str:
    attribution = " ".join(filter(None, (speaker, topic and f"({topic})")))
    return STAFF.mask(f"{attribution}: {opinion_text}" if attribution else opinion_text)


def opinion_answer_facts(read: UnitOfWork, context: LetterContext) -> FieldsAndRows:
    """Return the meeting's fields and a row for each opinion with its answer.

    Opinions that were not entered through a task are grouped by topic.
    """
    consultation, meeting_fields = _load_consultation(read, context)
    answers = {number(row, "id"): row for row in rows(context.form_values.get("answers"))}

    def opinion_row(opinion: Opinion) -> FieldValues:
        answer = answers.get(opinion.id) or {"disposition": opinion.disposition, "reason": opinion.reason}
        answer_fields = {"ผล": OUTCOME_LABELS.get(text(answer, "disposition"), ""), "คำชี้แจง": text(answer, "reason")}
        return {
            "ชื่อ": _speaker_name(opinion.speaker, opinion.sector),
            "ความเห็น": _format_opinion("", opinion.on_what, opinion.text),
            **answer_fields,
        }

    return meeting_fields, STAFF.mask_all(
        [
            *map(opinion_row, consultations.list_task_opinions(read.session, consultation)),
            *_other_opinions_by_topic(read, consultation),
        ]
    )


def _other_opinions_by_topic(read: UnitOfWork, consultation: Consultation) -> list[FieldValues]:
    group_columns = (OpinionGroup.topic, Opinion.disposition, Opinion.reason)
    query = select(*group_columns, func.count()).select_from(Opinion).outerjoin(OpinionGroup).group_by(*group_columns)
    query = query.where(Opinion.consultation_id == consultation.id, IS_ADMITTED, ~FROM_TASKS).order_by(
        func.min(Opinion.id)
    )
    return [
        {
            "ชื่อ": f"ช่องทางอื่น {count:,} ข้อ",
            "ความเห็น": topic or "",
            "ผล": OUTCOME_LABELS.get(disposition or "", ""),
            "คำชี้แจง": reason,
        }
        for topic, disposition, reason, count in read.session.execute(query)
    ]
