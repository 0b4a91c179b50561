"""Expands the abbreviations of offices. For example, สสจ.น่าน is สำนักงานสาธารณสุขจังหวัดน่าน."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.core.places.geography import provinces

_PROVINCIAL: Final[Mapping[str, str]] = {
    "พช": "พัฒนาชุมชน",
    "พมจ": "พัฒนาสังคมและความมั่นคงของมนุษย์",
    "พศจ": "พระพุทธศาสนา",
    "ปภ": "ป้องกันและบรรเทาสาธารณภัย",
    "ปภจ": "ป้องกันและบรรเทาสาธารณภัย",
    "ปศจ": "ปศุสัตว์",
    "ยผจ": "โยธาธิการและผังเมือง",
    "ศธจ": "ศึกษาธิการ",
    "สกจ": "สหกรณ์",
    "สถจ": "ส่งเสริมการปกครองท้องถิ่น",
    "สนจ": "",
    "สพจ": "พัฒนาชุมชน",
    "สวจ": "วัฒนธรรม",
    "สสจ": "สาธารณสุข",
    "สอจ": "อุตสาหกรรม",
    "ทกจ": "การท่องเที่ยวและกีฬา",
    "ทสจ": "ทรัพยากรธรรมชาติและสิ่งแวดล้อม",
}
"""Abbreviations of state offices in a province. Each expands to สำนักงาน…จังหวัด around the given text."""

_OTHERS: Final[Mapping[str, str]] = {
    "กอ.รมน": "กองอำนวยการรักษาความมั่นคงภายใน",
    "ทต": "เทศบาลตำบล",
    "ทม": "เทศบาลเมือง",
    "ทน": "เทศบาลนคร",
    "นพ.สสจ": "นายแพทย์สาธารณสุขจังหวัด",
    "ปค": "ที่ทำการปกครอง",
    "ผวจ": "ผู้ว่าราชการจังหวัด",
    "ผอ": "ผู้อำนวยการ ",
    "ภ.จว": "ตำรวจภูธรจังหวัด",
    "มรภ": "มหาวิทยาลัยราชภัฏ",
    "รพ.สต": "โรงพยาบาลส่งเสริมสุขภาพตำบล",
    "รพ": "โรงพยาบาล",
    "รพร": "โรงพยาบาลสมเด็จพระยุพราช",
    "สภ": "สถานีตำรวจภูธร",
    "กฟภ": "การไฟฟ้าส่วนภูมิภาค",
    "กปภ": "การประปาส่วนภูมิภาค",
    "สพป": "สำนักงานเขตพื้นที่การศึกษาประถมศึกษา",
    "สพม": "สำนักงานเขตพื้นที่การศึกษามัธยมศึกษา",
    "สสอ": "สำนักงานสาธารณสุขอำเภอ",
    "สศช": "สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ",
    "สตง": "สำนักงานการตรวจเงินแผ่นดิน",
    "อบจ": "องค์การบริหารส่วนจังหวัด",
    "อบต": "องค์การบริหารส่วนตำบล",
}
_PROVINCE_NAMES: Final = "|".join(
    sorted((province.name_th for province in provinces().values()), key=len, reverse=True)
)
_EXPANSIONS: Final = {
    **{short: f"สำนักงาน{field}จังหวัด" for short, field in _PROVINCIAL.items()},
    **_OTHERS,
}


def _dotted(short: str) -> str:
    """Return the pattern of an abbreviation with or without its full stops: สสจ, สสจ., ส.ส.จ."""
    return r"\.?\s?".join(re.escape(letter) for letter in short.replace(".", "").replace(" ", ""))


_WORD_START: Final = r"(?:(?<=^)|(?<=[\s(/.]))"
_FORMS: Final = "|".join(_dotted(short) for short in sorted(_EXPANSIONS, key=len, reverse=True))
# An abbreviation must not be the start of a longer word: "ทน" does not match "ทนาย".
_ABBREVIATION: Final = re.compile(rf"{_WORD_START}(?:สำนักงาน\s*)?({_FORMS})(?:\.\s*|(?=\s|$|\)|จังหวัด|จ\.))\s*")
_EXPANSIONS_WITHOUT_DOTS: Final = {short.replace(".", ""): full for short, full in _EXPANSIONS.items()}
_OFFICE: Final = re.compile(r"สนง\.?\s*")
_PROVINCE: Final = re.compile(rf"(?<!กลุ่ม)(?:จังหวัด|จ\.)\s*(?=จ\.|จังหวัด|{_PROVINCE_NAMES})")
_DISTRICT: Final = re.compile(rf"{_WORD_START}(?:ที่ว่าการ\s*)?อ\.\s*")
_REPEATED_AREA_WORD: Final = re.compile(r"(จังหวัด|อำเภอ)\s*(?:\1\s*)+")
_IN_BRACKETS: Final = re.compile(rf"\s*\((?:{_FORMS})\.?\s*\)")


def expand_abbreviations(text: str) -> str:
    """Return an office's name without abbreviations: `สนง.เกษตร จ.น่าน` → `สำนักงานเกษตร จังหวัดน่าน`."""
    text = _OFFICE.sub("สำนักงาน", _IN_BRACKETS.sub("", text))
    text = _ABBREVIATION.sub(lambda match: _EXPANSIONS_WITHOUT_DOTS[re.sub(r"[.\s]", "", match[1])], text)
    text = _DISTRICT.sub("อำเภอ", _PROVINCE.sub("จังหวัด", text))
    return _REPEATED_AREA_WORD.sub(r"\1", text).strip()
