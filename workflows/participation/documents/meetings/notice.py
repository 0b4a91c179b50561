"""Collects the data for printing a meeting's notice like the unit's other official letters.

The Thai keys are the placeholders of the letter template.
"""

from __future__ import annotations

from collections.abc import Iterator

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.organization.roles import chair_position, split_group
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.participation.committees.models import Meeting, MeetingStage
from saanphaen.workflows.participation.committees.permissions import secretary_position
from saanphaen.workflows.participation.documents.meetings.minutes import HEADINGS
from saanphaen.workflows.plans.documents.form_versions import style_in_force
from saanphaen.workflows.plans.documents.official_letters.context import (
    BODY_NAMES,
    format_date_or_blank,
    format_meeting_time,
    format_time_or_blank,
)
from saanphaen.workflows.plans.documents.official_letters.facts import format_letter_number, signatory
from saanphaen.workflows.plans.documents.official_letters.letterheads import unit_letterhead
from saanphaen.workflows.plans.documents.official_letters.printing import LetterOrder
from saanphaen.workflows.plans.documents.rendering.letter_kinds import FieldValues, LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import LetterFacts
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle


def build_meeting_notice(read: UnitOfWork, meeting: Meeting) -> LetterOrder:
    """Return a meeting's notice with its agenda, or the notice of its cancellation.

    The office's registry adds the letter's running number.
    """
    session = read.session
    unit = meeting.unit
    is_cancelled = meeting.stage == MeetingStage.CANCELLED
    ended_at = read.instances.get(meeting.instance_id).ended_at
    as_of = ended_at or read.now
    year = fiscal_year(meeting.day)
    dated = day_of(as_of) if is_cancelled else meeting.called_on
    letterhead = unit_letterhead(session, unit, as_of)
    signer, post = signatory(read, chair_position(unit), letterhead, as_of)
    placeholders: FieldValues = {
        "เจ้าของแผน": get_unit(session, unit).name_th,
        "ปีงบประมาณ": str(year),
        "คณะกรรมการ": BODY_NAMES[split_group(secretary_position(unit))[0]],
        "เลขที่": format_letter_number("", letterhead.prefix, is_circular=True),
        "วันที่": format_date_or_blank(dated),
        "ส่วนราชการ": letterhead.address,
        "เจ้าของเรื่อง": letterhead.owner,
        "ติดต่อ": letterhead.contact,
        "ผู้ลงนาม": signer,
        "ตำแหน่ง": post,
        "ครั้งที่": meeting.number,
        "วันประชุม": format_date_or_blank(meeting.day),
        "เวลาประชุม": format_time_or_blank(meeting.starts),
        "วันและเวลา": format_meeting_time(meeting.day, meeting.starts),
        "วันประชุมเดิม": format_date_or_blank(meeting.postponed_from) if meeting.postponed_from else "",
        "สถานที่": meeting.place,
        "เหตุผล": meeting.reason.removeprefix("เนื่องจาก").strip(),
    }
    facts = LetterFacts(
        kind=LetterKind.COMMITTEE_CANCELLATION if is_cancelled else LetterKind.COMMITTEE_NOTICE,
        said=placeholders,
        rows=[{"ลำดับ": number, "เรื่อง": title} for number, title in _agenda_rows(meeting)],
        day=dated or day_of(as_of),
        is_draft=meeting.stage == MeetingStage.DRAFT,
        emblem=letterhead.emblem,
    )
    return LetterOrder(facts, [style_in_force(session, unit, year), DocumentStyle()], letterhead.id)


def _agenda_rows(meeting: Meeting) -> Iterator[tuple[str, str]]:
    for section, heading in HEADINGS.items():
        yield str(section), heading
        yield from ((meeting.number_of(item), item.title) for item in meeting.items_in(section))
