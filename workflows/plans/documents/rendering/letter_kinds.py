"""Defines the kinds of letters and minutes, each with its process steps, readers and fields.

The Thai keys are the field names that a letter's layout may use in braces. The values are the examples that a sample
letter shows.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum, StrEnum
from typing import Final

from saanphaen.workflows.plans.editions.required_files import (
    COMMITTEE_STEP,
    HOLD_MEETING_STEP,
    PLAN_MEETING_STEP,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
)
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP

FieldValues = Mapping[str, str | tuple[str, ...]]
"""The value of each field, which is a text or the items of a list."""

PROCESSES: Final = ("provincial-plan", "cluster-plan", "action-plan", PLAN_MEETING_STEP.process_id)
# the step in which a committee decides whether to revise its plan
REVIEWING: Final = "decide_review"


class LetterKind(StrEnum):
    """The kinds of letters, in the order in which a plan needs them."""

    DATA_REQUEST = "data-request"
    INVITATION = "invitation"
    # the list of invitees
    INVITED = "invited"
    AGENDA = "agenda"
    MINUTES = "minutes"
    # the answers to a consultation's opinions
    OPINIONS = "opinions"
    COMMITTEE_AGENDA = "committee-agenda"
    RESOLUTION = "resolution"
    SUBMISSION = "submission"
    # the notice that a plan will not be revised
    UNCHANGED = "unchanged"
    # the answers to a committee's remarks
    ANSWERS = "answers"
    ANNOUNCEMENT = "announcement"
    COMMITTEE_NOTICE = "committee-notice"  # these two belong to a meeting, not to a plan
    COMMITTEE_CANCELLATION = "committee-cancellation"


INVITATION_ATTACHMENTS: Final = (LetterKind.INVITED, LetterKind.AGENDA)
"""The documents that go with a signed invitation, and are not signed themselves."""


class Audience(Enum):
    """Who may read a completed task's letter, besides the plan's unit, auditors and administrators."""

    ALL = "all"  # Everyone who can see the plan.
    ABOVE = "above"  # Regional and national reviewers.
    WITH_THE_PLAN = "with_the_plan"  # Those reviewers, once the plan has been submitted after the letter.


@dataclass(frozen=True, slots=True)
class LetterDefinition:
    """The definition of one kind of letter. Its fields hold the values that a sample shows."""

    name: str  # The name of the letter's layout section and of its file.
    steps: tuple[str, ...]
    audience: Audience
    fields: FieldValues
    columns: FieldValues | None = None  # the fields of the rows of its table


# The plan's province or cluster, title, fiscal year and committee.
PLAN_FIELDS: Final[FieldValues] = {
    "เจ้าของแผน": "จังหวัดตัวอย่าง",
    "แผน": "แผนพัฒนาจังหวัดตัวอย่าง พ.ศ. 2571–2575",
    "ปีงบประมาณ": "2571",
    "คณะกรรมการ": "คณะกรรมการบริหารงานจังหวัดแบบบูรณาการ",
}
"""These fields always have a value, so they do not count when deciding whether a line is empty."""
# The letter's number, date, letterhead and signers, the cycle's circular, and the edition with its totals.
COMMON_FIELDS: Final[FieldValues] = {
    **PLAN_FIELDS,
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
DIGIT_CONVERTED_FIELDS: Final = frozenset(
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

_MEETING_FIELDS: Final[FieldValues] = {
    "วันประชุม": "16 มีนาคม 2569",
    "เวลาประชุม": "09.30",
    "สถานที่": "ห้องประชุมศาลากลางจังหวัด",
}
_CHANNEL_FIELDS: Final[FieldValues] = {"วิธีประชุม": "และผ่านสื่ออิเล็กทรอนิกส์"}
_SCHEDULE_FIELDS: Final[FieldValues] = {**_MEETING_FIELDS, "วันและเวลา": "วันจันทร์ที่ 16 มีนาคม 2569 เวลา 09.30 น."}
_INVITATION_FIELDS: Final[FieldValues] = {
    **_SCHEDULE_FIELDS,
    "ผู้รับ": "หัวหน้าส่วนราชการส่วนภูมิภาค และผู้แทนภาคประชาสังคม",
    "วิธีเข้าร่วม": "https://example.go.th/meeting",
    **_CHANNEL_FIELDS,
    "ผู้ประสานงาน": "ชื่อผู้ประสานงาน",
}
# The meeting's number and date, the resolution and its reason.
_DECISION_FIELDS: Final[FieldValues] = {
    "ครั้งที่": "2/2569",
    "วันประชุม": "20 เมษายน 2569",
    "มติ": "เห็นชอบ",
    "เหตุผล": "เหตุผลตัวอย่าง",
}
_RESOLUTION_FIELDS: Final[FieldValues] = {
    **_SCHEDULE_FIELDS,
    **_DECISION_FIELDS,
    "สังกัด": "จังหวัดตัวอย่าง",
    "กำหนดแก้ไข": "",
    "เรื่อง": "ร่างแผนพัฒนาจังหวัดตัวอย่าง ฉบับที่ 1",
    "วันรับฟัง": "16 มีนาคม 2569",
    "ข้อสังเกต": ("ข้อสังเกตตัวอย่าง",),
    "เหตุที่แก้ไข": "",
}
_COMMITTEE_AGENDA_FIELDS: Final[FieldValues] = {
    **_RESOLUTION_FIELDS,
    **dict.fromkeys(("การประชุมครั้งก่อน", "การประชุมที่ส่งกลับ"), "ครั้งที่ 1/2569 เมื่อวันที่ 30 มีนาคม 2569"),
    "จำนวนข้อสังเกต": "3",
}
_MINUTES_FIELDS: Final[FieldValues] = {
    **_MEETING_FIELDS,
    **_CHANNEL_FIELDS,
    "ครั้งที่": "1/2569",
    **dict.fromkeys(("ผู้มาประชุม", "ผู้ไม่มาประชุม", "ผู้เข้าร่วมประชุม"), ("หน่วยงานตัวอย่าง",)),
    **dict.fromkeys(("ความเห็นก่อนประชุม", "ความเห็นในที่ประชุม"), ("หน่วยงานตัวอย่าง: ความเห็นตัวอย่าง",)),
    "สรุปผล": "สรุปผลตัวอย่าง",
    "ประธาน": "ชื่อและตำแหน่งของประธาน",
    "มติ": "มติตัวอย่าง",
    "เวลาเลิกประชุม": "12.00",
}
_DATA_REQUEST_FIELDS: Final[FieldValues] = {
    "วันครบกำหนด": "31 มีนาคม 2569",
    "ข้อมูลที่ขอ": ("ข้อมูลตัวอย่าง",),
    "หน่วยงานที่ขอข้อมูล": ("หน่วยงานตัวอย่าง",),
}
_NAME_COLUMNS: Final[FieldValues] = {"ลำดับ": "1", "ชื่อ": "หน่วยงานตัวอย่าง"}
# An opinion or remark, with its outcome and the explanation.
_ANSWER_COLUMNS: Final[FieldValues] = {
    **_NAME_COLUMNS,
    "ความเห็น": "ข้อความตัวอย่าง",
    "ผล": "ผลตัวอย่าง",
    "คำชี้แจง": "คำชี้แจงตัวอย่าง",
}
_NOTICE_FIELDS: Final[FieldValues] = {
    **_SCHEDULE_FIELDS,
    "ครั้งที่": "2/2569",
    "วันประชุมเดิม": "9 มีนาคม 2569",
    "เหตุผล": "เหตุผลตัวอย่าง",
}
_INVITATION_STEPS: Final = (PLAN_MEETING_STEP.element_id, SIGN_INVITATION_STEP)
_DECISION_STEPS: Final = (REVIEWING, COMMITTEE_STEP)

LETTER_DEFINITIONS: Final[Mapping[LetterKind, LetterDefinition]] = {
    LetterKind.DATA_REQUEST: LetterDefinition("หนังสือขอข้อมูล", ("work_plan",), Audience.ALL, _DATA_REQUEST_FIELDS),
    LetterKind.INVITATION: LetterDefinition("หนังสือเชิญประชุม", _INVITATION_STEPS, Audience.ALL, _INVITATION_FIELDS),
    LetterKind.INVITED: LetterDefinition(
        "บัญชีรายชื่อผู้รับเชิญ",
        _INVITATION_STEPS,
        Audience.WITH_THE_PLAN,
        _INVITATION_FIELDS,
        {**_NAME_COLUMNS, "ภาคส่วน": "ราชการส่วนภูมิภาค"},
    ),
    LetterKind.AGENDA: LetterDefinition(
        "ระเบียบวาระการประชุมปรึกษาหารือ", _INVITATION_STEPS, Audience.ALL, _INVITATION_FIELDS
    ),
    LetterKind.MINUTES: LetterDefinition(
        "รายงานการประชุม", (HOLD_MEETING_STEP[1],), Audience.WITH_THE_PLAN, _MINUTES_FIELDS
    ),
    LetterKind.OPINIONS: LetterDefinition(
        "คำตอบต่อความเห็น", ("answer",), Audience.WITH_THE_PLAN, _MEETING_FIELDS, _ANSWER_COLUMNS
    ),
    LetterKind.COMMITTEE_AGENDA: LetterDefinition(
        "ระเบียบวาระการประชุมคณะกรรมการ", _DECISION_STEPS, Audience.WITH_THE_PLAN, _COMMITTEE_AGENDA_FIELDS
    ),
    LetterKind.RESOLUTION: LetterDefinition("ใบแจ้งมติ", _DECISION_STEPS, Audience.WITH_THE_PLAN, _RESOLUTION_FIELDS),
    LetterKind.SUBMISSION: LetterDefinition(
        "หนังสือนำส่งแผน",
        (SIGN_SUBMISSION_STEP,),
        Audience.ABOVE,
        {
            **_DECISION_FIELDS,
            "วันรับฟัง": "16 มีนาคม 2569",
            "สิ่งที่ส่งมาด้วย": ("1. เล่มแผน จำนวน 1 ชุด", "2. ใบแจ้งมติ จำนวน 1 ชุด"),
        },
    ),
    LetterKind.UNCHANGED: LetterDefinition(
        "หนังสือแจ้งไม่ทบทวนแผน", ("sign_unchanged",), Audience.ABOVE, {**_DECISION_FIELDS, "มติ": "ไม่ทบทวนแผน"}
    ),
    LetterKind.ANSWERS: LetterDefinition(
        "หนังสือชี้แจงข้อสังเกต",
        ("draft", "amend", "correct", ANSWER_POSTPONEMENT_STEP),
        Audience.WITH_THE_PLAN,
        {"ผู้รับ": "เลขาธิการสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ", "เหตุผล": "", "มติที่อ้างถึง": ("มติตัวอย่าง",)},
        _ANSWER_COLUMNS,
    ),
    LetterKind.ANNOUNCEMENT: LetterDefinition(
        "ประกาศใช้แผน",
        ("announce",),
        Audience.ALL,
        {**_DECISION_FIELDS, "วันประกาศ": "1 ตุลาคม พ.ศ. 2569", "ลิงก์": "https://example.go.th/plan"},
    ),
    LetterKind.COMMITTEE_NOTICE: LetterDefinition(
        "หนังสือนัดประชุมคณะกรรมการ", (), Audience.ABOVE, _NOTICE_FIELDS, {"ลำดับ": "1", "เรื่อง": "เรื่องตัวอย่าง"}
    ),
    LetterKind.COMMITTEE_CANCELLATION: LetterDefinition(
        "หนังสือแจ้งยกเลิกการประชุมคณะกรรมการ", (), Audience.ABOVE, _NOTICE_FIELDS
    ),
}
STEPS: Final = frozenset(step for definition in LETTER_DEFINITIONS.values() for step in definition.steps)


def letter_kinds_at_step(process_id: str, element_id: str) -> list[LetterKind]:
    """Return the kinds of letters that a step can produce, in any version of its diagram."""
    if (process_id, element_id) == ("action-plan", "correct"):  # its form has no answers to print
        return []
    return [
        kind
        for kind, definition in LETTER_DEFINITIONS.items()
        if process_id in PROCESSES and element_id in definition.steps
    ]
