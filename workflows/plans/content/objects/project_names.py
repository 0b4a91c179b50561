"""Reads from a project's name what kind of request it is."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.rule_facts import Works

_ADMINISTRATION: Final = re.compile("ค่าใช้จ่ายในการบริหารงาน(?:กลุ่ม)?จังหวัด|งบบริหารจัดการ$")
_STRUCTURE: Final = "ถนน|ทางหลวง|ผิว(?:ทาง|จราจร)|สะพาน|อาคาร|ฝาย|เขื่อน|อ่างเก็บ|คลอง|ท่อ(?!ง)|ภูมิทัศน์|ไหล่ทาง|ช่องจราจร"
# The first words of a name, such as `ก่อสร้าง` (build), `จัดซื้อครุภัณฑ์` (buy equipment) or `ฝึกอบรม` (train).
_OPENINGS: Final = {
    Works.CONSTRUCTION: re.compile(
        "(?:งาน)?(?:ก่อสร้าง|ขุดลอก|ขุดสระ|ขุดเจาะ|ลาดยาง|เสริมผิว|ซ่อมสร้าง"
        f"|(?:สร้าง|ปรับปรุง|ซ่อมแซม|ซ่อม|บูรณะ|ขยาย|ยกระดับ|มาตรฐาน|เพิ่มประสิทธิภาพ|และ)+(?:{_STRUCTURE}))"
    ),
    Works.EQUIPMENT: re.compile("(?:จัดซื้อ|จัดหา)(?:ครุภัณฑ์|เครื่องจักร|เครื่องมือ|รถ)"),
    Works.TRAINING: re.compile("(?:จัด|การ|ฝึก)*(?:อบรม|สัมมนา)"),
    Works.STUDY: re.compile("วิจัย|ศึกษา(?:วิจัย|ความเหมาะสม|ความเป็นไปได้)"),
}


def infer_kind_of_work(name: str) -> Works | None:
    """Return the kind of work with which a name begins, or None if its opening words leave that open."""
    key = matching_key(name)
    return next((works for works, opening in _OPENINGS.items() if opening.match(key)), None)


def administration_name(level: str) -> str:
    """Return the usual name of the administration budget of a province or cluster."""
    return f"ค่าใช้จ่ายในการบริหารงาน{'กลุ่ม' if level == 'cluster' else ''}จังหวัดแบบบูรณาการ"


def is_administration_name(name: str) -> bool:
    """Return whether a name is a usual one for the administration budget."""
    return _ADMINISTRATION.match(matching_key(name)) is not None
