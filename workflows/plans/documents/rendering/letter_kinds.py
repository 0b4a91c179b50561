"""Defines the kinds of letters and minutes, each with its process steps, readers and fields."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum, StrEnum
from typing import Final

from workflows.plans.editions.required_files import COMMITTEE, INVITING, MEETING, MINUTES, SIGNING
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT

Said = Mapping[str, str | tuple[str, ...]]
"""The value of each field, which is a text or the items of a list."""

PROCESSES: Final = ("provincial-plan", "cluster-plan", "action-plan", MEETING.process_id)
REVIEWING: Final = "decide_review"


class LetterKind(StrEnum):
    """The kinds of letters, in the order in which a plan needs them."""

    DATA_REQUEST = "data-request"
    INVITATION = "invitation"
    INVITED = "invited"
    AGENDA = "agenda"
    MINUTES = "minutes"
    OPINIONS = "opinions"
    COMMITTEE_AGENDA = "committee-agenda"
    RESOLUTION = "resolution"
    SUBMISSION = "submission"
    UNCHANGED = "unchanged"
    ANSWERS = "answers"
    ANNOUNCEMENT = "announcement"
    COMMITTEE_NOTICE = "committee-notice"  # these two belong to a meeting, not to a plan
    COMMITTEE_CANCELLATION = "committee-cancellation"


ENCLOSURES: Final = (LetterKind.INVITED, LetterKind.AGENDA)
"""The documents that go with a signed invitation, and are not signed themselves."""


class Audience(Enum):
    """Who may read a completed task's letter, besides the plan's unit, auditors and administrators."""

    ALL = "all"  # Everyone who can see the plan.
    ABOVE = "above"  # Regional and national reviewers.
    WITH_THE_PLAN = "with_the_plan"  # Those reviewers, once the plan has been submitted after the letter.


@dataclass(frozen=True, slots=True)
class Sort:
    """The definition of one kind of letter. Its fields hold the values that a sample shows."""

    name: str  # The name of the letter's layout section and of its file.
    steps: tuple[str, ...]
    audience: Audience
    fields: Said
    columns: Said | None = None  # the fields of the rows of its table


ALWAYS: Final[Said] = {
    "เจ้าของแผน": "จังหวัดตัวอย่าง",
    "แผน": "แผนพัฒนาจังหวัดตัวอย่าง พ.ศ. 2571–2575",
    "ปีงบประมาณ": "2571",
    "คณะกรรมการ": "คณะกรรมการบริหารงานจังหวัดแบบบูรณาการ",
}
"""These fields always have a value, so they do not count when deciding whether a line is empty."""
EVERY: Final[Said] = {
    **ALWAYS,
    "เลขที่": "ตย 0017.2/123",
    "วันที่": "2 มีนาคม 2569",
    "ส่วนราชการ": "ศาลากลางจังหวัดตัวอย่าง\nถนนตัวอย่าง ตย ๑๐๐๐๐",
    "เจ้าของเรื่อง": "สำนักงานจังหวัด",
    "ติดต่อ": "โทร. ๐ ๐๐๐๐ ๐๐๐๐",
    "ผู้ลงนาม": "ชื่อผู้ลงนาม",
    "ตำแหน่ง": "ผู้ว่าราชการจังหวัดตัวอย่าง",
    "ผู้บันทึก": "ชื่อผู้บันทึก",
    "ตำแหน่งผู้บันทึก": "ตำแหน่งของผู้บันทึก",
    "หนังสือเวียน": "นร 1100/ว 1 ลงวันที่ 5 มกราคม 2569",
    "ผู้ออกหนังสือเวียน": "กระทรวงมหาดไทย",
    "ฉบับที่": "1",
    "รหัสตรวจสอบ": "0" * 20,
    "จำนวนโครงการ": "12",
    "งบรวม": "36,000,000 บาท",
    "ที่อยู่ระบบ": "https://example.go.th",
}
NUMBERED: Final = frozenset(
    {
        "เจ้าของแผน",
        "แผน",
        "ปีงบประมาณ",
        "เลขที่",
        "วันที่",
        "ตำแหน่ง",
        "ตำแหน่งผู้บันทึก",
        "หนังสือเวียน",
        "ฉบับที่",
        "จำนวนโครงการ",
        "งบรวม",
        "วันครบกำหนด",
        "วันประชุม",
        "เวลาประชุม",
        "ครั้งที่",
        "วันรับฟัง",
        "เรื่อง",
        "วันประกาศ",
        "ลำดับ",
        "วันและเวลา",
        "ส่วนราชการ",
        "เจ้าของเรื่อง",
        "เวลาเลิกประชุม",
        "สิ่งที่ส่งมาด้วย",
        "มติที่อ้างถึง",
        "กำหนดแก้ไข",
        "สังกัด",
        "ติดต่อ",
        "ผู้ลงนาม",
        "การประชุมครั้งก่อน",
        "การประชุมที่ส่งกลับ",
        "จำนวนข้อสังเกต",
        "วันประชุมเดิม",
    }
)
"""The fields that are converted to the template's digits, including those of the letterhead.

Codes and other typed texts are unchanged.
"""

_MET: Final[Said] = {"วันประชุม": "16 มีนาคม 2569", "เวลาประชุม": "09.30", "สถานที่": "ห้องประชุมศาลากลางจังหวัด"}
_HOW: Final[Said] = {"วิธีประชุม": "และผ่านสื่ออิเล็กทรอนิกส์"}
_WHEN: Final[Said] = {**_MET, "วันและเวลา": "วันจันทร์ที่ 16 มีนาคม 2569 เวลา 09.30 น."}
_CALLED: Final[Said] = {
    **_WHEN,
    "ผู้รับ": "หัวหน้าส่วนราชการส่วนภูมิภาค และผู้แทนภาคประชาสังคม",
    "วิธีเข้าร่วม": "https://example.go.th/meeting",
    **_HOW,
    "ผู้ประสานงาน": "ชื่อผู้ประสานงาน",
}
_DECIDED: Final[Said] = {"ครั้งที่": "2/2569", "วันประชุม": "20 เมษายน 2569", "มติ": "เห็นชอบ", "เหตุผล": "เหตุผลตัวอย่าง"}
_PUT: Final[Said] = {
    **_WHEN,
    **_DECIDED,
    "สังกัด": "จังหวัดตัวอย่าง",
    "กำหนดแก้ไข": "",
    "เรื่อง": "ร่างแผนพัฒนาจังหวัดตัวอย่าง ฉบับที่ 1",
    "วันรับฟัง": "16 มีนาคม 2569",
    "ข้อสังเกต": ("ข้อสังเกตตัวอย่าง",),
    "เหตุที่แก้ไข": "",
}
_PUT_AGAIN: Final[Said] = {
    **_PUT,
    **dict.fromkeys(("การประชุมครั้งก่อน", "การประชุมที่ส่งกลับ"), "ครั้งที่ 1/2569 เมื่อวันที่ 30 มีนาคม 2569"),
    "จำนวนข้อสังเกต": "3",
}
_MINUTED: Final[Said] = {
    **_MET,
    **_HOW,
    "ครั้งที่": "1/2569",
    **dict.fromkeys(("ผู้มาประชุม", "ผู้ไม่มาประชุม", "ผู้เข้าร่วมประชุม"), ("หน่วยงานตัวอย่าง",)),
    **dict.fromkeys(("ความเห็นก่อนประชุม", "ความเห็นในที่ประชุม"), ("หน่วยงานตัวอย่าง: ความเห็นตัวอย่าง",)),
    "สรุปผล": "สรุปผลตัวอย่าง",
    "ประธาน": "ชื่อและตำแหน่งของประธาน",
    "มติ": "มติตัวอย่าง",
    "เวลาเลิกประชุม": "12.00",
}
_ASKED: Final[Said] = {
    "วันครบกำหนด": "31 มีนาคม 2569",
    "ข้อมูลที่ขอ": ("ข้อมูลตัวอย่าง",),
    "หน่วยงานที่ขอข้อมูล": ("หน่วยงานตัวอย่าง",),
}
_NAMED: Final[Said] = {"ลำดับ": "1", "ชื่อ": "หน่วยงานตัวอย่าง"}
_ANSWERED: Final[Said] = {**_NAMED, "ความเห็น": "ข้อความตัวอย่าง", "ผล": "ผลตัวอย่าง", "คำชี้แจง": "คำชี้แจงตัวอย่าง"}
_NOTICE: Final[Said] = {**_WHEN, "ครั้งที่": "2/2569", "วันประชุมเดิม": "9 มีนาคม 2569", "เหตุผล": "เหตุผลตัวอย่าง"}
_INVITING: Final = (MEETING.element_id, INVITING)
_DECIDING: Final = (REVIEWING, COMMITTEE)

SORTS: Final[Mapping[LetterKind, Sort]] = {
    LetterKind.DATA_REQUEST: Sort("หนังสือขอข้อมูล", ("work_plan",), Audience.ALL, _ASKED),
    LetterKind.INVITATION: Sort("หนังสือเชิญประชุม", _INVITING, Audience.ALL, _CALLED),
    LetterKind.INVITED: Sort(
        "บัญชีรายชื่อผู้รับเชิญ", _INVITING, Audience.WITH_THE_PLAN, _CALLED, {**_NAMED, "ภาคส่วน": "ราชการส่วนภูมิภาค"}
    ),
    LetterKind.AGENDA: Sort("ระเบียบวาระการประชุมปรึกษาหารือ", _INVITING, Audience.ALL, _CALLED),
    LetterKind.MINUTES: Sort("รายงานการประชุม", (MINUTES[1],), Audience.WITH_THE_PLAN, _MINUTED),
    LetterKind.OPINIONS: Sort("คำตอบต่อความเห็น", ("answer",), Audience.WITH_THE_PLAN, _MET, _ANSWERED),
    LetterKind.COMMITTEE_AGENDA: Sort("ระเบียบวาระการประชุมคณะกรรมการ", _DECIDING, Audience.WITH_THE_PLAN, _PUT_AGAIN),
    LetterKind.RESOLUTION: Sort("ใบแจ้งมติ", _DECIDING, Audience.WITH_THE_PLAN, _PUT),
    LetterKind.SUBMISSION: Sort(
        "หนังสือนำส่งแผน",
        (SIGNING,),
        Audience.ABOVE,
        {**_DECIDED, "วันรับฟัง": "16 มีนาคม 2569", "สิ่งที่ส่งมาด้วย": ("1. เล่มแผน จำนวน 1 ชุด", "2. ใบแจ้งมติ จำนวน 1 ชุด")},
    ),
    LetterKind.UNCHANGED: Sort(
        "หนังสือแจ้งไม่ทบทวนแผน", ("sign_unchanged",), Audience.ABOVE, {**_DECIDED, "มติ": "ไม่ทบทวนแผน"}
    ),
    LetterKind.ANSWERS: Sort(
        "หนังสือชี้แจงข้อสังเกต",
        ("draft", "amend", "correct", ANSWERS_POSTPONEMENT),
        Audience.WITH_THE_PLAN,
        {"ผู้รับ": "เลขาธิการสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ", "เหตุผล": "", "มติที่อ้างถึง": ("มติตัวอย่าง",)},
        _ANSWERED,
    ),
    LetterKind.ANNOUNCEMENT: Sort(
        "ประกาศใช้แผน",
        ("announce",),
        Audience.ALL,
        {**_DECIDED, "วันประกาศ": "1 ตุลาคม พ.ศ. 2569", "ลิงก์": "https://example.go.th/plan"},
    ),
    LetterKind.COMMITTEE_NOTICE: Sort(
        "หนังสือนัดประชุมคณะกรรมการ", (), Audience.ABOVE, _NOTICE, {"ลำดับ": "1", "เรื่อง": "เรื่องตัวอย่าง"}
    ),
    LetterKind.COMMITTEE_CANCELLATION: Sort("หนังสือแจ้งยกเลิกการประชุมคณะกรรมการ", (), Audience.ABOVE, _NOTICE),
}
STEPS: Final = frozenset(step for definition in SORTS.values() for step in definition.steps)


def kinds_at(process_id: str, element_id: str) -> list[LetterKind]:
    """Return the kinds of letters that a step can produce, in any version of its diagram."""
    if (process_id, element_id) == ("action-plan", "correct"):  # its form has no answers to print
        return []
    return [kind for kind, definition in SORTS.items() if process_id in PROCESSES and element_id in definition.steps]
