"""What a job title says about planning duties. A title that no pattern matches gives none."""

from __future__ import annotations

import re
from enum import Enum, auto
from functools import lru_cache
from typing import Final

from workflows.organization.roles import ROLES
from workflows.organization.staff_lists.duties import full_title, office_in


class Job(Enum):
    """The kinds of job that the import distinguishes."""

    PLANNER = auto()  # plans, or leads or represents the office
    OFFICER = auto()  # runs the office's programmes
    CLERK = auto()
    UNSTATED = auto()
    OTHER = auto()


_DESK: Final = "รอง|หัวหน้า|ผู้|นัก|เจ้าหน้าที่|เจ้าพนักงาน|พนักงานวิเคราะห์|กลุ่มงาน"
# แผน alone also begins แผนก (section), แผนที่ (map) and แผนไทย (traditional medicine).
_PLANNING: Final = r"นโยบาย|ยุทธศาสตร์|งบประมาณ|แผน(?:งาน|พัฒนา|และ|ฯ|\s|$)"
_HEAD: Final = (
    r"(?:รอง|ผู้ช่วย)?(?:ปลัด|นายอำเภอ|นายก|ประธาน|เลขาธิการ|กรรมการ|อธิการบดี|ผู้แทน|ผู้ประสานงาน"
    r"|(?:ผู้อำนวยการ|หัวหน้า|ผู้จัดการ)(?:สำนักงาน|สำนักปลัด|ส่วนราชการ|หน่วย|หน่วยงาน)?$)"
)
_PATTERNS: Final = (
    (Job.PLANNER, re.compile(rf"(?:{_DESK}).*(?:{_PLANNING})|นักวิเคราะห์ฯ?$|{_HEAD}")),
    (Job.OFFICER, re.compile("นัก(?:วิชาการ|วิเคราะห์|ส่งเสริม|พัฒนา|บริหาร|ผังเมือง)|(?:หัวหน้า|ผู้อำนวยการ)(?:กลุ่ม|ฝ่าย|กอง|ส่วน)")),
    (Job.CLERK, re.compile("นักจัดการ|.*(?:ธุรการ|ข้อมูล|สถิติ|คอมพิวเตอร์|โครงการ)|เจ้าหน้าที่$")),
)  # fmt: skip
_SECTIONS: Final = ("กลุ่มงาน", "การเงิน", "การพยาบาล")
"""Parts of an office whose names begin like the name of an office."""


@lru_cache(maxsize=5_000)
def job_of(title: str, province: str) -> Job:
    """Return the kind of job that a title names; the name of a role counts as a planning job."""
    text = full_title(title).lstrip("-–•*= ")  # bullets, and the dash that fills an empty cell
    if not text:
        return Job.UNSTATED
    led = office_in(title, province)
    if (led and not led.startswith(_SECTIONS)) or any(title == role.name_th for role in ROLES.values()):
        return Job.PLANNER
    return next((job for job, pattern in _PATTERNS if pattern.match(text)), Job.OTHER)
