"""What the letters of a consultative meeting say: invitation, agenda, minutes, answers to opinions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select

from workflows.core.calendar import moment_of
from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.form_values import day, number, rows, text, time_of_day, unless_dash
from workflows.core.personal_data.masking import STAFF
from workflows.plans.consultation import consultations
from workflows.plans.documents.form_versions import styles_for
from workflows.plans.documents.official_letters.context import (
    BLANK,
    WORDS,
    Found,
    Occasion,
    day_words,
    time_words,
    when_words,
)
from workflows.plans.documents.rendering.letter_kinds import Said
from workflows.plans.editions.required_files import MEETING
from workflows.plans.models import IS_COUNTED, IS_IN, Consultation, Opinion, OpinionGroup
from workflows.plans.queries.consultation_opinions import FROM_TASKS
from workflows.plans.queries.letters import called_in
from workflows.plans.states import Presence, Sector

if TYPE_CHECKING:
    from engine import UnitOfWork

_SECTORS: Final = {str(code): name for code, name in consultations.SECTOR_NAMES.items()}
_ADDRESSED: Final[Mapping[str, str]] = {
    Sector.CENTRAL: "หัวหน้าส่วนราชการส่วนกลางในพื้นที่",
    Sector.REGIONAL: "หัวหน้าส่วนราชการส่วนภูมิภาค",
    Sector.LOCAL: "ผู้บริหารองค์กรปกครองส่วนท้องถิ่น",
    Sector.STATE: "หัวหน้าหน่วยงานอื่นของรัฐ",
    Sector.CIVIL: "ผู้แทนภาคประชาสังคม",
    Sector.BUSINESS: "ผู้แทนภาคธุรกิจเอกชน",
    Sector.CITIZEN: "ผู้แทนประชาชน",
}
_CHANNELS: Final = {"online": "โดยประชุมผ่านสื่ออิเล็กทรอนิกส์", "hybrid": "และผ่านสื่ออิเล็กทรอนิกส์"}


def of_invitation(read: UnitOfWork, it: Occasion) -> Found:
    """Return when and where a meeting is, and who is called."""
    planned = it.given
    if it.task.element_id != MEETING.element_id:
        planned = called_in(read, it.task.instance_id, until=it.task.id if it.task.completed_by else None).planned
    invited: dict[str, str] = {}
    for row in rows(planned.get("invitations")):
        invited.setdefault(text(row, "name"), text(row, "sector"))
    on, hour = day(planned, "meeting_date"), time_of_day(planned, "meeting_time")
    is_remote = text(planned, "channel") in _CHANNELS
    *first, last = [words for sector, words in _ADDRESSED.items() if sector in invited.values()] or ["ผู้รับเชิญ"]
    return {
        "วันประชุม": day_words(on),
        "เวลาประชุม": time_words(hour),
        "วันและเวลา": when_words(on, hour),
        "ผู้รับ": " ".join([*first, "และ" * bool(first) + last]),
        "วิธีเข้าร่วม": (text(planned, "joining") or BLANK * 2) if is_remote else "",
        "สถานที่": text(planned, "place") or BLANK,
        "วิธีประชุม": _CHANNELS.get(text(planned, "channel"), ""),
        "ผู้ประสานงาน": text(planned, "contact"),
    }, [{"ชื่อ": name, "ภาคส่วน": _SECTORS.get(sector, "")} for name, sector in invited.items() if name]


def _round(read: UnitOfWork, it: Occasion) -> tuple[Consultation, dict[str, str]]:
    of_run = select(Consultation).where(Consultation.process_instance_id == int(it.task.instance_id))
    held = read.session.scalars(of_run.order_by(Consultation.id.desc()).limit(1)).one()
    met = day(it.given, "held_on") or held.held_on
    as_planned = met == held.meeting_date and "began_at" not in it.given  # a start time left empty stays empty
    called = called_in(read, it.task.instance_id).time if as_planned else None
    return held, {
        "ครั้งที่": f"{held.round}/{to_buddhist_year(met.year)}" if met else BLANK,
        "วันประชุม": day_words(met),
        "เวลาประชุม": time_words(time_of_day(it.given, "began_at") or called),
        "สถานที่": held.place or BLANK,
        "วิธีประชุม": _CHANNELS.get(held.channel, ""),
    }


def of_minutes(read: UnitOfWork, it: Occasion) -> Found:
    """Return who came, and what was said and resolved."""
    held, said = _round(read, it)
    invited = {one.id: one.name for one in consultations.invitations_of(read.session, held)}
    came = [
        (_attendee(name, row), text(row, "status"))
        for row in rows(it.given.get("attendance"))
        if (name := invited.get(number(row, "id") or 0))
    ]
    written = (one for one in consultations.opinions_of(read.session, held) if one.channel == consultations.BEFORE)
    spoken = (
        (_who(text(row, "speaker"), text(row, "sector")), text(row, "on_what"), text(row, "text"))
        for row in rows(it.given.get("opinions"))
    )
    return {
        **said,
        "ผู้มาประชุม": tuple(name for name, how in came if how in {Presence.ATTENDED, Presence.REPRESENTED}),
        "ผู้ไม่มาประชุม": tuple(name for name, how in came if how == Presence.ABSENT),
        "ผู้เข้าร่วมประชุม": tuple(filter(None, (text(row, "name") for row in rows(it.given.get("uninvited"))))),
        "ความเห็นก่อนประชุม": (
            *(_opinion(_who(one.speaker, one.sector), one.on_what, one.text) for one in written),
            *_registered_before(read, it, held),
        ),
        "ความเห็นในที่ประชุม": tuple(_opinion(*one) for one in spoken if one[-1]),
        "สรุปผล": STAFF.mask(text(it.given, "summary")) or BLANK * 3,
        "ประธาน": text(it.given, "chair") or BLANK * 3,
        "มติ": STAFF.mask(text(it.given, "resolution")) or BLANK * 3,
        "เวลาเลิกประชุม": time_words(time_of_day(it.given, "ended_at")),
    }, ()


def _registered_before(read: UnitOfWork, occasion: Occasion, consultation: Consultation) -> Iterator[str]:
    """Count the other opinions that came before the meeting. A file never quotes them, as senders may withdraw them."""
    counted = select(func.count()).where(Opinion.consultation_id == consultation.id, IS_COUNTED, ~FROM_TASKS)
    if held_on := day(occasion.given, "held_on") or consultation.held_on or consultation.meeting_date:
        began_at = moment_of(held_on, time_of_day(occasion.given, "began_at") or dt.time.max)
        counted = counted.where(Opinion.given_at <= began_at)
    if count := read.session.scalar(counted):
        style = styles_for(read.session, occasion.document)[0]
        yield style.number(f"ความเห็นทางเว็บไซต์และช่องทางอื่น {count:,} ข้อ รายละเอียดตามทะเบียนความเห็น")


def _attendee(name: str, row: Mapping[str, object]) -> str:
    if text(row, "status") != Presence.REPRESENTED:
        return name
    representative = STAFF.mask(text(row, "representative"))
    return f"{representative} แทน {name}" if representative else f"{name} (ผู้แทน)"


def _who(speaker: str, sector: str) -> str:
    """Return who gave an opinion; without a name, the sector."""
    return unless_dash(speaker) or _SECTORS.get(sector, "")


def _opinion(speaker: str, on_what: str, said: str) -> str:
    who = " ".join(filter(None, (speaker, on_what and f"({on_what})")))
    return STAFF.mask(f"{who}: {said}" if who else said)


def of_opinions(read: UnitOfWork, it: Occasion) -> Found:
    """Return each opinion of a task with its answer, and the others by their topics."""
    held, said = _round(read, it)
    answers = {number(row, "id"): row for row in rows(it.given.get("answers"))}

    def row(one: Opinion) -> Said:
        answer = answers.get(one.id) or {"disposition": one.disposition, "reason": one.reason}
        told = {"ผล": WORDS.get(text(answer, "disposition"), ""), "คำชี้แจง": text(answer, "reason")}
        return {"ชื่อ": _who(one.speaker, one.sector), "ความเห็น": _opinion("", one.on_what, one.text), **told}

    return said, STAFF.mask_all([*map(row, consultations.opinions_of(read.session, held)), *_by_topic(read, held)])


def _by_topic(read: UnitOfWork, held: Consultation) -> list[Said]:
    said = (OpinionGroup.topic, Opinion.disposition, Opinion.reason)
    others = select(*said, func.count()).select_from(Opinion).outerjoin(OpinionGroup).group_by(*said)
    others = others.where(Opinion.consultation_id == held.id, IS_IN, ~FROM_TASKS).order_by(func.min(Opinion.id))
    return [
        {"ชื่อ": f"ช่องทางอื่น {count:,} ข้อ", "ความเห็น": topic or "", "ผล": WORDS.get(how or "", ""), "คำชี้แจง": why}
        for topic, how, why, count in read.session.execute(others)
    ]
