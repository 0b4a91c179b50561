"""Infers the kind of an office from the start of its name. If that fails, the user is asked."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.organization.roles import UnitKind

_BEGINNINGS: Final[Mapping[UnitKind, tuple[str, ...]]] = {
    UnitKind.LOCAL: ("องค์การบริหารส่วน", "เทศบาล", "เมืองพัทยา"),
    UnitKind.DISTRICT: ("อำเภอ", "ที่ว่าการอำเภอ", "ที่ทำการปกครองอำเภอ"),
    UnitKind.AGENCY: (
        # State offices
        "สำนัก",
        "ที่ทำการ",
        "กรม",
        "กอง(?!ทุน)",
        "ศูนย์",
        "โครงการ",
        "แขวง",
        "โรงพยาบาล",
        "เรือนจำ",
        "ทัณฑสถาน",
        "มหาวิทยาลัย",
        "วิทยาลัย",
        "โรงเรียน",
        "สถานี",
        "สถาบัน",
        "ด่าน",
        "ตำรวจ",
        "มณฑลทหาร",
        "ศาล",
        "อัยการ",
        "ท่าอากาศยาน",
        "อุทยาน",
        "พิพิธภัณฑ์",
        # State enterprises
        "การไฟฟ้า",
        "การประปา",
        "การยาง",
        "การเคหะ",
        "การรถไฟ",
        "การท่องเที่ยวแห่ง",
        "ธนาคารออมสิน",
        "ธนาคารเพื่อการเกษตร",
        r"บริษัท\s*(?:ไปรษณีย์ไทย|โทรคมนาคมแห่งชาติ|ขนส่ง\s*จำกัด)",
    ),
    UnitKind.BUSINESS: (
        "หอการค้า",
        "สภาอุตสาหกรรม",
        "ชมรมธนาคาร",
        "สมาคมธนาคาร",
        "สมาคมธุรกิจ",
        "บริษัท",
        "ห้างหุ้นส่วน",
        "คณะกรรมการร่วมภาคเอกชน",
    ),
    UnitKind.CIVIL: (
        "สมาคม",
        "มูลนิธิ",
        "เครือข่าย",
        "ชมรม",
        "สภาองค์กรชุมชน",
        "สภาเด็ก",
        "สภาวัฒนธรรม",
        "สภาเกษตรกร",
        "เหล่ากาชาด",
        "ประชาคม",
        "ภาคประชาสังคม",
        "กลุ่มออมทรัพย์",
        "กลุ่มอาสา",
        "กลุ่มรักษ์",
    ),
}
_PATTERNS: Final = {kind: re.compile("|".join(prefixes)) for kind, prefixes in _BEGINNINGS.items()}


def infer_office_kind(office: str) -> UnitKind | None:
    """Return the kind of an office from its unabbreviated name, or None if the name does not show it."""
    return next((kind for kind, pattern in _PATTERNS.items() if pattern.match(office)), None)
