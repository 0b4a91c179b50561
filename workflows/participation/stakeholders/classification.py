"""Derives an organisation's sector, kind and district from Thai text."""

from __future__ import annotations

import re
from functools import cache
from typing import Final

from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import SECTORS as SECTOR_WORDS
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_names import read_office
from saanphaen.workflows.organization.structure.offices import SECTORS

KINDS: Final = {
    "women": "สตรี|แม่บ้าน|ผู้หญิง|women",
    "youth": "เยาวชน|สภาเด็ก|youth",
    "older": "ผู้สูงอายุ|ผู้สูงวัย|older people",
    "disabled": "พิการ|คนตาบอด|คนหูหนวก|disabilit",
    "farmers": "เกษตร|ชาวนา|ชาวสวน|ชาวไร่|ประมง|ผู้เลี้ยง|ผู้ปลูก|farmers",
    "workers": "แรงงาน|ลูกจ้าง|workers",
    "ethnic": "ชาติพันธุ์|ชนเผ่า|ethnic",
    "environment": "สิ่งแวดล้อม|ลุ่มน้ำ|ป่าชุมชน|environment",
    "culture": "ศาสนา|วัฒนธรรม|คณะสงฆ์|อิสลาม|culture",
    "education": "การศึกษา|วิทยาลัย|วิชาการ|education",
    "media": "สื่อมวลชน|นักข่าว|ผู้สื่อข่าว|media",
    "tourism": "ท่องเที่ยว|โรงแรม|tourism",
    "trade": "การค้า|อุตสาหกรรม|ธนาคาร|trade",
    "community": "ชุมชน|communit",
    "other": "^อื่น ?ๆ$|^other$",
}
"""The groups that an organisation can represent, each with its keywords. A kind never describes a person."""
PUBLIC_SECTORS: Final = ("central", "regional", "local", "state")
# The length of a subdistrict's area code.
_TAMBON_DIGITS: Final = 6


def kind_in(text: str) -> str:
    """Return the kind that a text indicates, or an empty string."""
    return next((kind for kind, pattern in KINDS.items() if re.search(pattern, text, re.IGNORECASE)), "")


def sector_of(name: str, province: str) -> str:
    """Return the sector that a name indicates, or an empty string."""
    office_name = read_office(name, province)
    if office_name.kind is UnitKind.AGENCY and SECTOR_WORDS.best_match(office_name.name) == "state":
        return "state"
    if office_name.kind and office_name.kind in SECTORS:
        return SECTORS[office_name.kind]
    return "civil" if name.startswith(("กลุ่ม", "สภา", "สหกรณ์")) and kind_in(name) else ""


def unit_kind(name: str, sector: str, province: str) -> UnitKind:
    """Return the kind of office that a new organisation becomes."""
    if read_office(name, province).kind is UnitKind.DISTRICT:
        return UnitKind.DISTRICT
    if sector in {"local", "business"}:
        return UnitKind(sector)
    return UnitKind.AGENCY if sector in PUBLIC_SECTORS else UnitKind.CIVIL


def is_name_unique_in_province(name: str, province: str) -> bool:
    """Return whether a name includes its own place, so that no other district can have a namesake."""
    name = expand_abbreviations(name)
    if local := re.match("องค์การบริหารส่วน(ตำบล.+)", name):
        return len(_areas(province).in_text(local[1]).area or "") == _TAMBON_DIGITS
    if re.search("ตำบล|อำเภอ|สาขา|(?:โรงเรียน|กลุ่ม|ชุมชน).*บ้าน", name):
        return False
    return (
        "จังหวัด" in name or provinces()[province].name_th in name or name.endswith((*district_names(province).values(),))
    )


@cache
def _areas(province: str) -> AreaLookup:
    return AreaLookup("", (province,))


@cache
def district_names(province: str) -> dict[str, str]:
    """Return the Thai names of a province's districts by code, without the word for district."""
    return {district.code: district.name_th.removeprefix("ที่ว่าการอำเภอ") for district in districts_of(province)}


def district_named(text: str, province: str) -> str:
    """Return the code of a district if the whole text is its name, or else an empty string."""
    name = re.sub(r"^(?:อำเภอ|อ\.)|\s", "", tidy(text))
    if name in {"เมือง", "เมืองฯ"}:
        name = f"เมือง{provinces()[province].name_th}"
    return next((code for code, district_name in district_names(province).items() if district_name == name), "")


def district_in(text: str, province: str) -> str:
    """Return the code of the district that a name or address mentions, or an empty string."""
    mentions = re.findall(r"(?:อำเภอ|อ\.)\s*([ก-๙]+)", text)
    return next(filter(None, (district_named(name, province) for name in mentions)), "")
