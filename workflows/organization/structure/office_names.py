"""Parses a typed office name into its kind, its full name, and a key that is the same for every spelling."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from saanphaen.engine import fold
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_kinds import infer_office_kind

STRATEGY: Final = "ยุทธศาสตร์"
"""The word that identifies the group of a provincial office that writes the plan."""


@dataclass(frozen=True, slots=True)
class ParsedOffice:
    """The result of parsing an office name."""

    kind: UnitKind | None
    """The kind of office, or None if the name does not show it."""
    name: str
    """The full name, such as สำนักงานเกษตรจังหวัดลำปาง."""
    key: str
    """A key that is the same for every spelling, with or without the province. For a cluster, it is the code."""
    subdivision: str = ""
    """The group, division or section within the office, if the text names one."""
    other_province: str | None = None
    """The code of the province that the text names, if it is a different province."""
    district: str = ""
    """The district of a local government, if given. A province can have two with the same name."""


_PROVINCE_BY_NAME: Final = {province.name_th: province.code for province in provinces().values()}
_PROVINCE_NAMES: Final = "|".join(sorted(_PROVINCE_BY_NAME, key=len, reverse=True))
_CLUSTERS: Final = {fold(area.name_th).replace(" ", ""): code for code, area in clusters().items()}
_PROVINCE_MENTION: Final = re.compile(
    rf"(?<!กลุ่ม)จังหวัด\s*({_PROVINCE_NAMES})|(?:เทศบาล(?:เมือง|นคร)|อำเภอเมือง)({_PROVINCE_NAMES})(?=\s|$)"
)
_IN_PROVINCE: Final = re.compile(rf"(?<!กลุ่ม)\s*จังหวัด(?:\s*(?:{_PROVINCE_NAMES}))?")
_IN_DISTRICT: Final = re.compile(r"(?:\s*\(\s*(?:อำเภอ)?|\s+อำเภอ)\s*([ก-๙]+)\s*\)?(?:\s+จังหวัด.*)?$")
_DISTRICT_OFFICE_PREFIX: Final = re.compile(r"^(?:ที่ว่าการ|ที่ทำการปกครอง)\s*(?=อำเภอ)")
_PROVINCIAL_OFFICE_NAMES: Final = frozenset({"", "สำนักงาน", "ศาลากลาง", "สำนักงานผู้ว่าราชการ"})
"""The names that mean the province itself or its office, after the province's name is removed."""
# The words that begin the name of an office.
_OFFICES: Final = (
    "สำนักงาน(?!ปลัด)",
    "ที่ทำการ",
    "ที่ว่าการ",
    "องค์การบริหารส่วน",
    "เทศบาล",
    "โรงพยาบาล",
    "มหาวิทยาลัย",
    "แขวง",
    "ตำรวจภูธร",
    "สถานีตำรวจ",
    "อำเภอ",
    "หอการค้า",
    "สภาอุตสาหกรรม",
)
# The words that begin the name of a group, division or section within an office.
_PARTS: Final = (
    "กลุ่ม(?!จังหวัด|เกษตรกร|ออมทรัพย์|อาสา|รักษ์|แม่บ้าน|วิสาหกิจ)",
    "ฝ่าย",
    "กอง(?!อำนวยการรักษา|ทุน|บิน|พัน|ทัพ)",
    "งาน",
    "ส่วน(?!ราชการ|แยก)",
    "สำนักปลัด",
    "สำนักงานปลัด",
    "หน่วยตรวจสอบ",
    "ศูนย์ดำรงธรรม",
)
_PART: Final = re.compile("|".join(_PARTS))
_PART_FIRST: Final = re.compile(
    rf"((?:{_PART.pattern}).*?)\s+(?=(?:{'|'.join(_OFFICES)}))|((?:{_PART.pattern}).*?)(?=สำนักงานจังหวัด)"
)
_PART_LAST: Final = re.compile(rf"\s+(?=(?:{_PART.pattern}))")
_OWN_GROUP: Final = re.compile(
    "กลุ่ม(?:งาน)?(?:ยุทธศาสตร์(?:$|ฯ|และข้อมูล|การพัฒนา)|อำนวยการ|บริหารทรัพยากรบุคคล|ข้อมูลสารสนเทศ|ศูนย์ดำรงธรรม)"
    "|ศูนย์ดำรงธรรม|หน่วยตรวจสอบภายใน"
)
"""The groups of a provincial office, such as `กลุ่มงานอำนวยการ` (administration). Lists often name them without it."""


@lru_cache(maxsize=20_000)
def read_office(typed_name: str, province: str) -> ParsedOffice:
    """Parse an office name as it is typed in a province's list."""
    text = expand_abbreviations(tidy(typed_name))
    if cluster := _cluster(text, province):
        return ParsedOffice(UnitKind.CLUSTER, clusters()[cluster].name_th, cluster, subdivision=text)
    office, part = _split_office_and_part(text)
    other_province = _other_province_in(office or text, province)
    if not office or _without_province(office, province) in _PROVINCIAL_OFFICE_NAMES:
        named_province = provinces()[other_province or province]
        return ParsedOffice(
            kind=UnitKind.PROVINCE,
            name=f"จังหวัด{named_province.name_th}",
            key="",
            subdivision=part,
            other_province=other_province,
        )
    kind = infer_office_kind(office)
    name = _full_name(office, kind, province, typed=typed_name)
    district = _IN_DISTRICT.search(office) if kind is UnitKind.LOCAL else None
    return ParsedOffice(
        kind=kind,
        name=name,
        key=office_name_key(name, province),
        subdivision=part,
        other_province=other_province,
        district=district[1] if district else "",
    )


@lru_cache(maxsize=20_000)
def office_name_key(name: str, province: str) -> str:
    """Return the key under which different spellings of an office's name in a province are equal."""
    text = expand_abbreviations(tidy(name))
    other_province = _other_province_in(text, province)
    bare = _without_province(
        _IN_DISTRICT.sub("", text) if infer_office_kind(text) is UnitKind.LOCAL else text, province
    )
    bare = _DISTRICT_OFFICE_PREFIX.sub("", bare)
    return fold(f"{bare}@{other_province}" if other_province else bare).replace(" ", "")


def unique_office_key(name: str, *, province: str) -> str:
    """Return a key that is equal for all spellings of an office's name, and unique within the province.

    Args:
        name: The office's name as typed. The province's name may be omitted after a final จังหวัด.
        province: The Thai name of the province, such as ลำปาง.
    """
    province_code = _PROVINCE_BY_NAME[province]
    return f"{office_name_key(name, province_code)}/{read_office(name, province_code).district}"


def tidy(text: str) -> str:
    """Return a text in canonical form, without surrounding spaces and punctuation."""
    return canonical(text).strip(" .,;:-")


def _split_office_and_part(text: str) -> tuple[str, str]:
    """Split a text into an office and a group in it. The office is empty for a provincial office's group alone."""
    if match := _PART_FIRST.match(text):
        return text[match.end() :], (match[1] or match[2]).strip()
    if _OWN_GROUP.match(text):
        return "", text
    if not _PART.match(text) and (split := _PART_LAST.search(text)):
        return text[: split.start()], text[split.end() :]
    return text, ""


def _cluster(text: str, province: str) -> str | None:
    """Return the cluster that a text refers to, by default the province's own, or None if it refers to none."""
    folded = fold(text).replace(" ", "")
    # OSM is the usual abbreviation for a cluster's strategy office.
    if "กลุ่มจังหวัด" not in folded and "osm" not in folded:
        return None
    return cluster_named(text) or provinces()[province].cluster


def cluster_named(text: str) -> str | None:
    """Return the cluster whose full name a text contains, or None."""
    folded = fold(text).replace(" ", "")
    named = [name for name in _CLUSTERS if name in folded]
    return _CLUSTERS[max(named, key=len)] if named else None


def _other_province_in(text: str, province: str) -> str | None:
    named = {_PROVINCE_BY_NAME[match[1] or match[2]] for match in _PROVINCE_MENTION.finditer(text)}
    return min(named) if named and province not in named else None


def _without_province(office: str, province: str) -> str:
    """Return an office's name without its province."""
    province_name = provinces()[province].name_th
    bare = _IN_PROVINCE.sub("", office).strip()
    return bare.removesuffix(province_name).strip()


def _full_name(office: str, kind: UnitKind | None, province: str, *, typed: str) -> str:
    """Return an office's full name, including the province's name where that is part of it."""
    if kind in {None, UnitKind.CIVIL, UnitKind.BUSINESS}:
        return " ".join(typed.split())
    if kind is not UnitKind.AGENCY:
        office = re.sub(rf"\s+จังหวัด\s*(?:{_PROVINCE_NAMES})?$", "", office)
    office = re.sub(r"\s+(?=จังหวัด)", "", office)
    if kind is UnitKind.DISTRICT:
        office = f"ที่ว่าการ{_DISTRICT_OFFICE_PREFIX.sub('', office)}"
    needs_province = office.endswith(("จังหวัด", "ที่ว่าการอำเภอเมือง"))
    return f"{office}{provinces()[province].name_th}" if needs_province else office


def province_named(texts: Iterable[str]) -> str | None:
    """Return the province that most of the office names with a province mention, or None without a majority."""
    mentions = [
        {
            _PROVINCE_BY_NAME[match[1] or match[2]]
            for match in _PROVINCE_MENTION.finditer(expand_abbreviations(tidy(text)))
        }
        for text in texts
    ]
    counted = Counter(province for codes in mentions if len(codes) == 1 for province in codes)
    province, count = next(iter(counted.most_common(1)), ("", 0))
    return province if 2 * count > counted.total() else None
