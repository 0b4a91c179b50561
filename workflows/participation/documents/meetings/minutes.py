"""Builds the minutes of a committee meeting in Thai.

They list the attendance and then each agenda item with its quorum, voters, discussion and resolution. A meeting has a
`sha256` only once its minutes are final.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.positions.capacities import names_of_people
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.participation.committees.attendance import Stay, present_at, present_now, stays, voters_on
from saanphaen.workflows.participation.committees.minutes_format import MinutesFormat
from saanphaen.workflows.participation.committees.models import AgendaItem, AgendaSection, Attendee, Meeting
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence, Quorum, Votes
from saanphaen.workflows.participation.committees.seats import committee_name
from saanphaen.workflows.plans.documents.print_orders import CODE_LENGTH
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.reports.model import Block, Heading, PrintableReport, ReportColumn, ReportTable
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions

HEADINGS: Final = {
    AgendaSection.ANNOUNCEMENTS: "เรื่องที่ประธานแจ้งให้ที่ประชุมทราบ",
    AgendaSection.LAST_MINUTES: "เรื่องรับรองรายงานการประชุม",
    AgendaSection.INFORMATION: "เรื่องเพื่อทราบ",
    AgendaSection.DECISION: "เรื่องเพื่อพิจารณา",
    AgendaSection.OTHER: "เรื่องอื่น ๆ",
}
_BLANK: Final = "." * 50


def build_minutes(session: Session, meeting: Meeting, today: dt.date, minutes_format: MinutesFormat) -> PrintableReport:
    """Return the minutes, which are marked as a draft until they are signed."""
    arrivals = stays(meeting) if minutes_format.names_voters else _seats_at_the_end(meeting)
    blocks = [*_attendance_blocks(meeting, arrivals), Heading(f"เริ่มประชุมเวลา {meeting.starts:%H.%M} น.")]
    blocks += _agenda_blocks(meeting, minutes_format, [stay.attendee for stay in arrivals])
    ends = f"{meeting.ends:%H.%M}" if meeting.ends else "." * 15
    names = names_of_people(session, [meeting.recorded_by, meeting.signed_by])
    blocks += [Heading(f"เลิกประชุมเวลา {ends} น."), f"ผู้จดรายงานการประชุม: {names.get(meeting.recorded_by, _BLANK)}"]
    blocks.append(f"ผู้ตรวจรายงานการประชุม: {names.get(meeting.signed_by, _BLANK)}")
    if meeting.signed_at:
        blocks.append(f"ลงนามในระบบเมื่อวันที่ {_format_day(day_of(meeting.signed_at))} รหัส {meeting.sha256[:CODE_LENGTH]}")
    title = f"รายงานการประชุม {committee_name(meeting.unit)} ครั้งที่ {meeting.number}"
    when = f"วันที่ {_format_day(meeting.day)} เวลา {meeting.starts:%H.%M} น."
    subtitle = f"{get_unit(session, meeting.unit).name_th}\n{when}\nณ {meeting.place}"
    return PrintableReport(
        title=title, subtitle=subtitle, day=today, blocks=blocks, draft=not meeting.sha256, provisional=True
    )


def introduce_item(item: AgendaItem, minutes_format: MinutesFormat) -> Iterator[str]:
    """Yield an item's summary and the edition that was presented to the committee."""
    yield from filter(None, item.summary.splitlines())
    for shown in parse_shown_editions(item.shown):
        yield f"เอกสารที่เสนอ: ฉบับที่ {shown.edition} รหัส {minutes_format.codes.get(shown.hash, shown.hash[:CODE_LENGTH])}"
    if item.revised:
        yield "เอกสารของวาระนี้ปรับปรุงหลังออกหนังสือนัดประชุม"


def _agenda_blocks(meeting: Meeting, minutes_format: MinutesFormat, everybody: Sequence[Attendee]) -> Iterator[Block]:
    for section, heading in HEADINGS.items():
        yield Heading(f"ระเบียบวาระที่ {section} {heading}")
        if not (items := meeting.items_in(section)):
            yield "ไม่มี"
        for item in items:
            yield Heading(f"{meeting.number_of(item)} {item.title}")
            yield from introduce_item(item, minutes_format)
            yield from _describe_participants(meeting, item, minutes_format, everybody)
            yield from _describe_proceedings(item)


def _seats_at_the_end(meeting: Meeting) -> list[Stay]:
    """Return each seat as it was filled at the end, for the final minutes of earlier releases."""
    return [
        Stay(
            Attendee(member.seat, member.representative),
            came_late=False,
            left_early=member.presence == Presence.LEFT,
            stepped_out=False,
        )
        for member in meeting.members
        if member.presence != Presence.ABSENT
    ]


def _attendance_blocks(meeting: Meeting, arrivals: Sequence[Stay]) -> Iterator[Block]:
    columns = [ReportColumn("ที่", 6), ReportColumn("ตำแหน่ง", 40), ReportColumn("ชื่อ", 30), ReportColumn("หมายเหตุ", 24)]
    last_in_seat = {stay.attendee.seat: stay.attendee for stay in arrivals}
    last_in_seat |= {attendee.seat: attendee for attendee in present_now(meeting)}
    came = [_attendee_cells(meeting, stay, last_in_seat.get(meeting.chair)) for stay in arrivals]
    absent = [[member.title, member.holder, ""] for member in meeting.members if member.seat not in last_in_seat]
    for heading, rows in (("ผู้มาประชุม", came), ("ผู้ไม่มาประชุม", absent)):
        if rows:
            yield Heading(heading)
            yield ReportTable(columns, [[number, *cells] for number, cells in enumerate(rows, 1)])
    if meeting.guests:
        yield Heading("ผู้เข้าร่วมประชุม")
        yield from filter(None, meeting.guests.splitlines())


def _attendee_cells(meeting: Meeting, stay: Stay, chair: Attendee | None) -> list[str]:
    """Return an attendee's position, name and remarks: chair, representative, came late, stepped out, left early."""
    attendee = stay.attendee
    member = meeting.members[attendee.seat - 1]
    remarks = {
        "ประธานในที่ประชุม": attendee == chair,
        "ผู้แทน": bool(attendee.representative),
        "มาหลังเริ่มประชุม": stay.came_late,
        "ไม่อยู่ในที่ประชุมบางวาระ": stay.stepped_out,
        "ออกก่อนเลิกประชุม": stay.left_early,
    }
    return [member.title, attendee.representative or member.holder, " ".join(filter(remarks.get, remarks))]


def _describe_participants(
    meeting: Meeting, item: AgendaItem, minutes_format: MinutesFormat, everybody: Sequence[Attendee]
) -> Iterator[str]:
    """Yield who was recused from an item and who chaired it, its quorum, and who voted."""
    labels = {member.seat: member.label for member in meeting.members}
    is_other_chair = item.chair not in {0, meeting.chair}
    if minutes_format.names_voters:
        present = present_at(meeting, item.resolution) if item.resolution else present_now(meeting)
        labels |= {attendee.seat: meeting.label_of(attendee) for attendee in present}
        has_chair_changed = sum(attendee.seat == item.chair for attendee in everybody) > 1
        is_other_chair |= has_chair_changed
    if item.recused:
        yield f"กรรมการที่มีส่วนได้เสียและไม่ร่วมพิจารณา: {', '.join(labels[seat] for seat in item.recused)}"
    if is_other_chair:
        yield f"ประธานในวาระนี้: {labels[item.chair]}"
    yield _describe_quorum(meeting.quorum(item))
    if minutes_format.names_voters and (voters := voters_on(meeting, item)):
        names = "ผู้มาประชุมทุกคน" if voters == everybody else ", ".join(map(meeting.label_of, voters))
        yield f"ผู้ร่วมลงมติ: {names}"


def _describe_proceedings(item: AgendaItem) -> Iterator[str]:
    if item.discussion:
        yield from filter(None, f"สรุปการอภิปราย: {item.discussion}".splitlines())
    if resolution := item.resolution:
        label, *remarks = resolution.wording.splitlines()
        yield from (f"มติที่ประชุม: {label} {_describe_votes(resolution.votes)}", *filter(None, remarks))
    else:
        yield "ที่ประชุมไม่ได้ลงมติในวาระนี้"
    if item.dissent:
        yield from filter(None, f"ความเห็นแย้ง: {item.dissent}".splitlines())


def _describe_quorum(quorum: Quorum) -> str:
    counted = f"กรรมการร่วมพิจารณา {len(quorum.voters)} คน จาก {quorum.members} คน (ต้องมีอย่างน้อย {quorum.needed} คน)"
    return f"{counted} {'ครบองค์ประชุม' if quorum.is_met else 'ไม่ครบองค์ประชุม'}"


def _describe_votes(votes: Votes | None) -> str:
    if votes is None:
        return "โดยไม่มีผู้คัดค้าน"
    totals = f"ด้วยคะแนน {votes.in_favour} ต่อ {votes.against} เสียง งดออกเสียง {votes.abstained} เสียง"
    if votes.casting:
        totals += " โดยประธานออกเสียงชี้ขาด"
    return totals


def _format_day(day: dt.date) -> str:
    return DocumentStyle(digits=Digits.ARABIC).day(day)
