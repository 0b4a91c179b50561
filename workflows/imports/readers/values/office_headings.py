"""Recognises office names in the titles, sheet names and group headings of a staff list."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.imports.readers.values.areas import is_province
from saanphaen.workflows.imports.readers.values.as_of import AS_OF

# Matches the first word of an office's name, such as `สำนัก` (office), `เทศบาล` (municipality) or `โรงเรียน` (school).
_OFFICE: Final = re.compile(
    r"(?:สำนัก|สนง|ที่ทำการ|ที่ว่าการ|กลุ่ม|ฝ่าย|กอง|ศูนย์|อำเภอ|อ\.|จังหวัด|เทศบาล|องค์การ|องค์กร|อบจ|อบต|โรงพยาบาล|รพ|วิทยาลัย"
    r"|มหาวิทยาลัย|โรงเรียน|กรม|กระทรวง|หน่วย|ส่วน|แขวง|เรือนจำ|ตำรวจ|สถานี|ด่าน|ศาล|ธนาคาร|การไฟฟ้า|การประปา|งาน|คณะ|สภา|มูลนิธิ|สมาคม|หอการค้า)"
)
_NUMBERED: Final = re.compile(r"^\(?[\d๐-๙]+(?:\.[\d๐-๙]+)*[.)]?\s+|^\(?[\d๐-๙]+(?:\.[\d๐-๙]+)*[.)]\s*")
_OFFICE_LABEL: Final = re.compile(
    r"^(?:หน่วยงาน|ส่วนราชการ|สังกัด|ชื่อหน่วยงาน)\s*[:：]?\s+|^(?:หน่วยงาน|ส่วนราชการ|สังกัด)\s*[:：]\s*"
)
_HEADCOUNT: Final = re.compile(r"\s*(?:\(\s*)?(?:จำนวน|รวม)?\s*[\d๐-๙]+\s*(?:คน|ราย|อัตรา)\s*\)?$")
_AFTER_OFFICE: Final = re.compile(rf"\s*\(?(?:ประจำปี|ประจำเดือน|ปีงบ|ปี (?=พ\.|\d)|พ\.ศ\.|{AS_OF}).*")
_WITHIN_TITLE: Final = re.compile(
    r"(?:สำนักงาน|สนง\.|ที่ทำการ|ที่ว่าการ|เทศบาล|องค์การบริหาร|อบ[จต]\.|โรงพยาบาล|โรงเรียน|(?:มหา)?วิทยาลัย|แขวงทางหลวง)\S.*"
)
_OTHER_ROLE: Final = re.compile("โดย|ณ |ที่มา|คำสั่ง|หนังสือ|ประชุม|อบรม|ส่ง|เรียน|หัวหน้า")  # the author, venue or addressee
_NON_OFFICE_HEADING: Final = re.compile(r"(?:ราย|บัญชี|ทำเนียบ|ข้าราชการ|พนักงาน|ลูกจ้าง|ประเภท|ผู้บริหาร|ตำแหน่ง|ชุดที่|แผ่นที่|หน้า)")
_GENERIC_SHEET_NAME: Final = re.compile(
    r"แผ่น|ชี[ตท]|ตาราง|ข้อมูล|บุคลากร|เจ้าหน้าที่|ผู้|หัวหน้า|รวม|ทั้งหมด|สรุป|สำเนา|แบบ|การตอบ|จังหวัด|[^ก-๙]*$|.*\d\d"
)


def is_office(text: str) -> bool:
    """Return whether a text begins like the name of an office."""
    return _OFFICE.match(canonical(text)) is not None


def office_in_title(title: str) -> str | None:
    """Return the office that a title or a sheet name states: `บัญชีรายชื่อข้าราชการ สำนักงานจังหวัดน่าน ปี 2570`."""
    text = _HEADCOUNT.sub("", _AFTER_OFFICE.sub("", _NUMBERED.sub("", tidy(title))))
    name = _OFFICE_LABEL.sub("", text)
    if name != text or is_office(name):
        return None if name.startswith("จังหวัด") else name.strip(" .:…") or None
    match = _WITHIN_TITLE.search(text)
    return match[0] if match and not _OTHER_ROLE.search(text, 0, match.start()) else None


def office_in_sheet_name(name: str) -> str | None:
    """Return a sheet name that may be the short name of an office, such as `ประมง` (fisheries)."""
    office = office_in_heading(name)
    return None if not office or is_province(office) or _GENERIC_SHEET_NAME.match(office) else office


def split_office(text: str) -> tuple[str, str]:
    """Split a cell into a job title and the office that follows it. The office may be empty."""
    first, _, rest = text.strip().partition("\n")
    if rest:
        return tidy(first), tidy(rest)
    words = tidy(text).split(" ")
    office_start = next((index for index, word in enumerate(words) if index and is_office(word)), len(words))
    return " ".join(words[:office_start]), " ".join(words[office_start:])


def office_in_heading(text: str) -> str | None:
    """Return the office in a group heading, without numbering or headcount, or None for other headings."""
    name = _HEADCOUNT.sub("", _OFFICE_LABEL.sub("", _NUMBERED.sub("", tidy(text)))).rstrip(" :")
    return None if not name or _NON_OFFICE_HEADING.match(name) else name
