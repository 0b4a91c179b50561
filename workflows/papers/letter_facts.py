"""The facts of a letter: from what its task was finished with, and from the records as they stood then."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from engine import Actor, Task
from workflows.calendar import day_of
from workflows.content.sealing import file_of
from workflows.content.sums import totals_of
from workflows.organization.capacities import holders_of
from workflows.organization.corrections import called
from workflows.organization.models import Unit
from workflows.organization.name_order import name_order
from workflows.organization.signatures import posts_of
from workflows.organization.titles import position_title, position_titles
from workflows.papers.letter_kinds import REVIEWING, LetterKind, Said
from workflows.papers.letter_layout import Facts
from workflows.papers.models import Letterhead
from workflows.papers.orders import CODE
from workflows.papers.style import Digits, Style
from workflows.plans import consultations
from workflows.plans.concerning import editions_before, sent_until
from workflows.plans.cycles import due_row
from workflows.plans.documents import find_edition
from workflows.plans.enclosures import INVITING, MEETING, SIGNINGS
from workflows.plans.known_parties import KnownParties
from workflows.plans.meeting_numbers import meeting_number
from workflows.plans.models import Consultation, Cycle, Decision, Document, Observation, Opinion, Step
from workflows.plans.queries.letters import called_in
from workflows.plans.states import NATIONAL, Body, EditionState, Level, Outcome, Presence, Subject
from workflows.plans.steps import ANSWERS_POSTPONEMENT
from workflows.plans.values import day, lines, mapping, number, points_of, rows, text, time_of_day, unless_dash
from workflows.thai import BUDDHIST_ERA, MONTHS, canonical

if TYPE_CHECKING:
    from engine import UnitOfWork

BLANK: Final = "." * 20
"""Stands for what is not known yet, or is written in by hand."""
_SECTORS: Final = {str(code): name for code, name in consultations.SECTOR_NAMES.items()}
_PLAIN: Final = Style(digits=Digits.ARABIC)
_MOST: Final = 5_000
_CIRCULARS: Final = frozenset({LetterKind.DATA_REQUEST, LetterKind.INVITATION, LetterKind.INVITED})
_BODIES: Final[Mapping[str, str]] = {
    Body.PROVINCE_COMMITTEE: "คณะกรรมการบริหารงานจังหวัดแบบบูรณาการ",
    Body.CLUSTER_COMMITTEE: "คณะกรรมการบริหารงานกลุ่มจังหวัดแบบบูรณาการ",
    Body.CENTRAL_TEAM: "ทีมบูรณาการกลาง",
    Body.REGIONAL_SUBCOMMITTEE: "อ.ก.น.บ. ภาค",
    Body.POLICY_COMMITTEE: "ก.น.บ.",
    Body.CABINET: "คณะรัฐมนตรี",
}
_WORDS: Final[Mapping[str, str]] = {
    Outcome.APPROVE: "เห็นชอบ", Outcome.APPROVE_WITH_OBSERVATIONS: "เห็นชอบโดยมีข้อสังเกต", Outcome.AGREE: "เห็นชอบ",
    Outcome.AGREE_IN_PRINCIPLE: "เห็นชอบในหลักการ", Outcome.NOTE: "รับทราบ", Outcome.RETURN: "ส่งกลับแก้ไข",
    Outcome.DEFER: "เลื่อนการพิจารณา", Outcome.REVISE: "ทบทวนแผน", Outcome.NO_CHANGE: "ไม่ทบทวนแผน",
    "accepted": "รับ", "partly": "รับบางส่วน", "declined": "ไม่รับ", "answered": "ชี้แจงแล้ว", "carried": "ยกไปฉบับถัดไป",
}  # fmt: skip
_OF_CABINET: Final = {**_WORDS, Outcome.APPROVE: "อนุมัติ", Outcome.APPROVE_WITH_OBSERVATIONS: "อนุมัติโดยมีข้อสังเกต"}
_CHANNELS: Final = {"online": "โดยประชุมผ่านสื่ออิเล็กทรอนิกส์", "hybrid": "และผ่านสื่ออิเล็กทรอนิกส์"}
_WEEKDAYS: Final = ("จันทร์", "อังคาร", "พุธ", "พฤหัสบดี", "ศุกร์", "เสาร์", "อาทิตย์")
_CENTRE: Final = "เลขาธิการสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ"


@dataclass(frozen=True, slots=True, kw_only=True)
class Occasion:
    """A task with one of its letters; of an open task that is a draft, from what is typed so far."""

    kind: LetterKind
    document: Document
    task: Task
    given: Mapping[str, object]
    by: Actor | None  # who has finished it, or would
    at: dt.datetime
    mark: str = ""  # which completion, and which correction of its decision; a draft has none
    decision: Decision | None = None

    @property
    def is_draft(self) -> bool:
        """Whether its task is still open."""
        return not self.mark


Found = tuple[Said, Sequence[Said]]


def facts_of(read: UnitOfWork, it: Occasion, head: Letterhead) -> Facts:
    """Return all that a letter may name."""
    session, document = read.session, it.document
    cycle, dated = session.get_one(Cycle, document.cycle_id), day(it.given, "document_date") or day_of(it.at)
    writer = _signature(read, it.by, it.at) if it.by is not None else (BLANK, "")
    signs_here = it.by is not None and it.task.element_id in {INVITING, *SIGNINGS}
    signer = writer if signs_here else _signatory(read, it, head)
    circular_date = f" ลงวันที่ {_day(cycle.circular_date)}" if cycle.circular_date else ""
    said = {
        "เจ้าของแผน": session.get_one(Unit, document.unit).name_th,
        "แผน": document.title,
        "ปีงบประมาณ": str(cycle.fiscal_year),
        "คณะกรรมการ": _BODIES[_committee(document)],
        "เลขที่": _numbered(text(it.given, "document_number"), head.prefix, is_circular=it.kind in _CIRCULARS),
        "วันที่": _day(dated),
        "ส่วนราชการ": head.address,
        "เจ้าของเรื่อง": head.owner,
        "ติดต่อ": head.contact,
        **dict(zip(("ผู้ลงนาม", "ตำแหน่ง", "ผู้บันทึก", "ตำแหน่งผู้บันทึก"), (*signer, *writer), strict=True)),
        "หนังสือเวียน": f"{canonical(cycle.circular_number)}{circular_date}" if cycle.circular_number else "",
        **_of_edition(read, it),
    }
    own, listed = _FINDERS[it.kind](read, it)
    counted = [{"ลำดับ": str(place), **row} for place, row in enumerate(listed, 1)]
    return Facts(kind=it.kind, said={**said, **own}, rows=counted, day=dated, is_draft=it.is_draft, emblem=head.emblem)


def _numbered(typed: str, prefix: str, *, is_circular: bool) -> str:
    """Return the number of a letter; a running number alone gets the start that its office has."""
    typed = canonical(typed)
    if typed and not typed.removeprefix("ว").strip().isdecimal():
        return typed
    return f"{canonical(prefix)}{typed or ('ว ' * (is_circular and bool(prefix)) + BLANK)}"


def _signature(read: UnitOfWork, by: Actor, at: dt.datetime) -> tuple[str, str]:
    person = called(read.session, [by.id]).get(by.id)
    return person.at(at) if person else BLANK, "\n".join(posts_of(read.session, by.capacity, at))


def _signatory(read: UnitOfWork, it: Occasion, head: Letterhead) -> tuple[str, str]:
    """Return who signs on paper: whom the letterhead names, else who heads the unit."""
    position = f"{Body.GOVERNOR if it.document.level == Level.PROVINCE else Body.CLUSTER_HEAD}@{it.document.unit}"
    holder = next((one for one in holders_of(read.session, position, it.at) if one.order is None), None)
    name = head.signer or (_signature(read, holder.actor, it.at)[0] if holder else BLANK)
    return name, head.post or position_title(read.session, position)


def _committee(document: Document) -> Body:
    return Body.PROVINCE_COMMITTEE if document.level == Level.PROVINCE else Body.CLUSTER_COMMITTEE


def _edition_number(read: UnitOfWork, it: Occasion) -> int | None:
    if it.kind in {LetterKind.MINUTES, LetterKind.OPINIONS}:
        return consultations.consulted_in(read.session, it.task.instance_id)
    chosen = number(it.given, "edition")
    if chosen or (it.kind is LetterKind.ANSWERS and it.task.element_id != ANSWERS_POSTPONEMENT):
        return chosen
    before = editions_before(read.session, it.task).get(it.document.plan_key)
    return before or sent_until(read.session, it.document, it.at)


def _of_edition(read: UnitOfWork, it: Occasion) -> Said:
    wanted = _edition_number(read, it)
    edition = find_edition(read.session, it.document, wanted) if wanted else None
    if edition is None or edition.state == EditionState.DRAFT:
        return {"ฉบับที่": str(wanted or BLANK)}
    said = {"ฉบับที่": str(wanted), "รหัสตรวจสอบ": edition.hash[:CODE]}
    file = file_of(read.session, edition)
    if file is None or (totals := totals_of(read.session, file.id, file.sha256)) is None or not totals.projects:
        return said
    unread = f" (ไม่รวมจำนวนเงินที่อ่านเป็นตัวเลขไม่ได้ {totals.unread} รายการ)" if totals.unread else ""
    money = f"{_PLAIN.number(_PLAIN.amount(totals.satang))} บาท{unread}"
    return {**said, "รหัสตรวจสอบ": file.sha256[:CODE], "จำนวนโครงการ": f"{totals.projects:,}", "งบรวม": money}


def _data_request(read: UnitOfWork, it: Occasion) -> Found:
    session, unit = read.session, it.document.unit
    asks = (Step.document_id == it.document.id, Step.element_id == "return_data", Step.opened_at >= it.at)
    asked = {} if it.is_draft else {one.task_id: one for one in session.scalars(select(Step).where(*asks).limit(_MOST))}
    if asked:
        names = {*position_titles(session, {one.groups for one in asked.values()}).values()}
        opened = read.history.latest(it.task.instance_id, limit=_MOST, kinds=("task_created",))
        dues = [one.details.get("due_at") for one in opened if one.details.get("task") in asked]
        due = day({"due": _moment(dues[-1])}, "due") if dues else None
    else:
        names = {party.name for party in KnownParties().owing_data(session, unit, it.at)} if it.is_draft else set()
        row = due_row(session, session.get_one(Cycle, it.document.cycle_id), "data_returns", unit)
        due = day_of(row.due) if row is not None else None
    return {
        "วันครบกำหนด": _day(due),
        "ข้อมูลที่ขอ": tuple(lines(it.given.get("questions"))),
        "หน่วยงานที่ขอข้อมูล": tuple(sorted(names, key=name_order)),
    }, ()


def _moment(kept: object) -> object:
    return dt.datetime.fromisoformat(kept) if isinstance(kept, str) else kept


def _invitation(read: UnitOfWork, it: Occasion) -> Found:
    planned = it.given
    if it.task.element_id != MEETING.element_id:
        planned = called_in(read, it.task.instance_id, until=it.task.id if it.task.completed_by else None).planned
    invited: dict[str, str] = {}
    for row in rows(planned.get("invitations")):
        invited.setdefault(text(row, "name"), text(row, "sector"))
    on, hour = day(planned, "meeting_date"), time_of_day(planned, "meeting_time")
    when = f"วัน{_WEEKDAYS[on.weekday()] if on else ''}ที่ {_day(on)}"
    return {
        "วันประชุม": _day(on),
        "เวลาประชุม": _time(hour),
        "วันและเวลา": when if hour is None else f"{when} เวลา {_time(hour)} น.",
        "สถานที่": text(planned, "place") or BLANK,
        "วิธีประชุม": _CHANNELS.get(text(planned, "channel"), ""),
        "ผู้ประสานงาน": text(planned, "contact"),
    }, [{"ชื่อ": name, "ภาคส่วน": _SECTORS.get(sector, "")} for name, sector in invited.items() if name]


def _round(read: UnitOfWork, it: Occasion) -> tuple[Consultation, dict[str, str]]:
    of_run = select(Consultation).where(Consultation.process_instance_id == int(it.task.instance_id))
    held = read.session.scalars(of_run.order_by(Consultation.id.desc()).limit(1)).one()
    met = day(it.given, "held_on") or held.held_on or held.meeting_date
    return held, {
        "ครั้งที่": f"{held.round}/{met.year + BUDDHIST_ERA}" if met else BLANK,
        "วันประชุม": _day(met),
        "เวลาประชุม": _time(called_in(read, it.task.instance_id).time if met == held.meeting_date else None),
        "สถานที่": held.place or BLANK,
    }


def _minutes(read: UnitOfWork, it: Occasion) -> Found:
    held, said = _round(read, it)
    invited = {one.id: one.name for one in consultations.invitations_of(read.session, held)}
    came = [(invited.get(number(row, "id") or 0), text(row, "status")) for row in rows(it.given.get("attendance"))]
    there: Mapping[str, str] = {Presence.ATTENDED: "", Presence.REPRESENTED: " (ผู้แทน)"}
    written = (one for one in consultations.opinions_of(read.session, held) if one.channel != consultations.MEETING)
    spoken = (
        (_who(text(row, "speaker"), text(row, "sector")), text(row, "on_what"), text(row, "text"))
        for row in rows(it.given.get("opinions"))
    )
    return {
        **said,
        "ผู้มาประชุม": tuple(name + there[how] for name, how in came if name and how in there),
        "ผู้ไม่มาประชุม": tuple(name for name, how in came if name and how == Presence.ABSENT),
        "ผู้เข้าร่วมประชุม": tuple(filter(None, (text(row, "name") for row in rows(it.given.get("uninvited"))))),
        "ความเห็นก่อนประชุม": tuple(_opinion(_who(one.speaker, one.sector), one.on_what, one.text) for one in written),
        "ความเห็นในที่ประชุม": tuple(_opinion(*one) for one in spoken if one[-1]),
        "สรุปผล": text(it.given, "summary") or BLANK,
    }, ()


def _who(speaker: str, sector: str) -> str:
    """Return who gave an opinion; without a name, the sector."""
    return unless_dash(speaker) or _SECTORS.get(sector, "")


def _opinion(speaker: str, on_what: str, said: str) -> str:
    who = " ".join(filter(None, (speaker, on_what and f"({on_what})")))
    return f"{who}: {said}" if who else said


def _opinions(read: UnitOfWork, it: Occasion) -> Found:
    held, said = _round(read, it)
    answers = {number(row, "id"): row for row in rows(it.given.get("answers"))}

    def row(one: Opinion) -> Said:
        answer = mapping(answers.get(one.id))
        told = {"ผล": _WORDS.get(text(answer, "disposition"), ""), "คำชี้แจง": text(answer, "reason")}
        return {"ชื่อ": _who(one.speaker, one.sector), "ความเห็น": _opinion("", one.on_what, one.text), **told}

    return said, [*map(row, consultations.opinions_of(read.session, held))]


def _resolution(read: UnitOfWork, it: Occasion) -> Found:
    said: dict[str, str | tuple[str, ...]] = {
        "ครั้งที่": meeting_number(text(it.given, "meeting_no")) or BLANK,
        "วันประชุม": _day(day(it.given, "meeting_date")),
        "มติ": BLANK,
        "เหตุผล": text(it.given, "comment"),
        "ข้อสังเกต": tuple(lines(it.given.get("observations"))),
    }
    if (one := it.decision) is not None:
        said |= {**_decided(one), "ข้อสังเกต": tuple(points_of(one.remarks)), "เหตุที่แก้ไข": one.correction}
    if it.task.element_id == REVIEWING:
        return {**said, "เรื่อง": f"การพิจารณาทบทวน{it.document.title}"}, ()
    put = f"ร่าง{it.document.title} ฉบับที่ {_edition_number(read, it) or BLANK}"
    return {**said, "เรื่อง": put, "วันรับฟัง": _heard(read, it)}, ()


def _after_decision(read: UnitOfWork, it: Occasion) -> Found:
    """Return what the body has decided that a letter tells of; nothing where that was skipped."""
    body = Body.CABINET if it.kind is LetterKind.ANNOUNCEMENT else _committee(it.document)
    subject = Subject.REVIEW if it.kind is LetterKind.UNCHANGED else Subject.PLAN
    its = (Decision.document_id == it.document.id, Decision.body == body, Decision.subject == subject)
    last = read.session.scalar(select(Decision).where(*its, Decision.at <= it.at).order_by(Decision.id.desc()).limit(1))
    on = day(it.given, "announced_on")
    return {
        **(_decided(last) if last is not None and last.outcome in _WORDS else {}),
        "วันรับฟัง": _heard(read, it),
        "วันประกาศ": f"{on.day} {MONTHS[on.month - 1]} พ.ศ. {on.year + BUDDHIST_ERA}" if on else BLANK,
        "ลิงก์": text(it.given, "url"),
    }, ()


def _decided(one: Decision) -> dict[str, str]:
    met = {"ครั้งที่": one.meeting_no or BLANK, "วันประชุม": _day(one.meeting_date)}
    usual = (_OF_CABINET if one.body == Body.CABINET else _WORDS).get(one.outcome, BLANK)
    return {**met, "มติ": one.word or usual, "เหตุผล": one.comment}


def _heard(read: UnitOfWork, it: Occasion) -> str:
    held = select(Consultation.held_on).where(
        Consultation.document_id == it.document.id, Consultation.held_on.is_not(None), Consultation.closed_at <= it.at
    )
    last = read.session.scalar(held.order_by(Consultation.round.desc()).limit(1))
    return _day(last) if last else ""


def _answers(read: UnitOfWork, it: Occasion) -> Found:
    given = {number(row, "id"): row for row in rows(it.given.get("remark_answers")) if it.is_draft or text(row, "how")}
    wanted = select(Observation).where(Observation.id.in_(given), Observation.unit == it.document.unit)
    remarks = read.session.scalars(wanted.order_by(Observation.id)).all()
    is_postponed = it.task.element_id == ANSWERS_POSTPONEMENT
    goes_up = is_postponed or any(one.body in NATIONAL for one in remarks)
    return {
        "ผู้รับ": _CENTRE if goes_up else f"ประธาน{_BODIES[_committee(it.document)]}",
        "เหตุผล": text(it.given, "comment") if is_postponed else "",
    }, [
        {
            "ชื่อ": _BODIES.get(one.body, ""),
            "ความเห็น": one.text,
            "ผล": _WORDS.get(text(given[one.id], "how"), ""),
            "คำชี้แจง": text(given[one.id], "proof"),
        }
        for one in remarks
    ]


def _day(one: dt.date | None) -> str:
    return _PLAIN.day(one) if one else BLANK


def _time(one: dt.time | None) -> str:
    return BLANK if one is None else f"{one:%H.%M}"


_FINDERS: Final[Mapping[LetterKind, Callable[[UnitOfWork, Occasion], Found]]] = {
    LetterKind.DATA_REQUEST: _data_request,
    **dict.fromkeys((LetterKind.INVITATION, LetterKind.INVITED, LetterKind.AGENDA), _invitation),
    LetterKind.MINUTES: _minutes,
    LetterKind.OPINIONS: _opinions,
    **dict.fromkeys((LetterKind.COMMITTEE_AGENDA, LetterKind.RESOLUTION), _resolution),
    **dict.fromkeys((LetterKind.SUBMISSION, LetterKind.UNCHANGED, LetterKind.ANNOUNCEMENT), _after_decision),
    LetterKind.ANSWERS: _answers,
}
