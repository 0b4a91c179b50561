"""Which office the words of a list mean: its kind, its name in full, and a key that is the same however it is typed."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from engine import fold
from workflows.core.thai import canonical
from workflows.organization.geography import clusters, provinces
from workflows.organization.roles import UnitKind
from workflows.organization.structure.abbreviations import in_full
from workflows.organization.structure.office_kinds import kind_of

STRATEGY: Final = "ยุทธศาสตร์"
"""What marks the group of a provincial office that makes the plan."""


@dataclass(frozen=True, slots=True)
class OfficeWords:
    """What the words of an office say."""

    kind: UnitKind | None
    """None: the words do not tell what kind of office it is."""
    name: str
    """As it is written alone: สำนักงานเกษตรจังหวัดลำปาง."""
    key: str
    """The same for every way to write it, with and without the province; of a cluster its code."""
    part: str = ""
    """The group, division or section in it that is named too."""
    elsewhere: str | None = None
    """The other province that is named."""
    district: str = ""
    """Of a local government, where the words say it: there may be two of one name in a province."""


_BY_NAME: Final = {province.name_th: province.code for province in provinces().values()}
_NAMES: Final = "|".join(sorted(_BY_NAME, key=len, reverse=True))
_CLUSTERS: Final = {fold(area.name_th).replace(" ", ""): code for code, area in clusters().items()}
_PLACED: Final = re.compile(rf"(?<!กลุ่ม)จังหวัด\s*({_NAMES})|(?:เทศบาล(?:เมือง|นคร)|อำเภอเมือง)({_NAMES})(?=\s|$)")
_IN_PROVINCE: Final = re.compile(rf"(?<!กลุ่ม)\s*จังหวัด(?:\s*(?:{_NAMES}))?")
_IN_DISTRICT: Final = re.compile(r"(?:\s*\(\s*(?:อำเภอ)?|\s+อำเภอ)\s*([ก-๙]+)\s*\)?(?:\s+จังหวัด.*)?$")
_OF_DISTRICT: Final = re.compile(r"^(?:ที่ว่าการ|ที่ทำการปกครอง)\s*(?=อำเภอ)")
_OF_PROVINCE: Final = frozenset({"", "สำนักงาน", "ศาลากลาง", "สำนักงานผู้ว่าราชการ"})
"""What is left of the words that mean the province itself or its office, without the province."""
_OFFICES: Final = (
    "สำนักงาน(?!ปลัด)", "ที่ทำการ", "ที่ว่าการ", "องค์การบริหารส่วน", "เทศบาล", "โรงพยาบาล", "มหาวิทยาลัย", "แขวง", "ตำรวจภูธร",
    "สถานีตำรวจ", "อำเภอ", "หอการค้า", "สภาอุตสาหกรรม",
)  # fmt: skip
_PARTS: Final = (
    "กลุ่ม(?!จังหวัด|เกษตรกร|ออมทรัพย์|อาสา|รักษ์|แม่บ้าน|วิสาหกิจ)", "ฝ่าย", "กอง(?!อำนวยการรักษา|ทุน|บิน|พัน|ทัพ)", "งาน",
    "ส่วน(?!ราชการ|แยก)", "สำนักปลัด", "สำนักงานปลัด", "หน่วยตรวจสอบ", "ศูนย์ดำรงธรรม",
)  # fmt: skip
_PART: Final = re.compile("|".join(_PARTS))
_PART_FIRST: Final = re.compile(
    rf"((?:{_PART.pattern}).*?)\s+(?=(?:{'|'.join(_OFFICES)}))|((?:{_PART.pattern}).*?)(?=สำนักงานจังหวัด)"
)
_PART_LAST: Final = re.compile(rf"\s+(?=(?:{_PART.pattern}))")
_OWN_GROUP: Final = re.compile(
    "กลุ่ม(?:งาน)?(?:ยุทธศาสตร์(?:$|ฯ|และข้อมูล|การพัฒนา)|อำนวยการ|บริหารทรัพยากรบุคคล|ข้อมูลสารสนเทศ|ศูนย์ดำรงธรรม)"
    "|ศูนย์ดำรงธรรม|หน่วยตรวจสอบภายใน"
)
"""The groups of a provincial office, which lists name alone."""


@lru_cache(maxsize=20_000)
def read_office(words: str, province: str) -> OfficeWords:
    """Return what the words of an office mean in the list of a province."""
    text = in_full(tidy(words))
    if cluster := _cluster(text, province):
        return OfficeWords(UnitKind.CLUSTER, clusters()[cluster].name_th, cluster, part=text)
    office, part = _without_part(text)
    elsewhere = _elsewhere(office or text, province)
    if not office or _bare(office, province) in _OF_PROVINCE:
        home = provinces()[elsewhere or province]
        return OfficeWords(UnitKind.PROVINCE, f"จังหวัด{home.name_th}", "", part, elsewhere)
    kind = kind_of(office)
    name = _named(office, kind, province, typed=words)
    district = _IN_DISTRICT.search(office) if kind is UnitKind.LOCAL else None
    return OfficeWords(kind, name, key_of(name, province), part, elsewhere, district[1] if district else "")


@lru_cache(maxsize=20_000)
def key_of(name: str, province: str) -> str:
    """Return what two ways to write the name of an office in a province have in common."""
    text = in_full(tidy(name))
    elsewhere = _elsewhere(text, province)
    bare = _bare(_IN_DISTRICT.sub("", text) if kind_of(text) is UnitKind.LOCAL else text, province)
    bare = _OF_DISTRICT.sub("", bare)
    return fold(f"{bare}@{elsewhere}" if elsewhere else bare).replace(" ", "")


def same_name(name: str, *, province: str) -> str:
    """Return what all ways to write the name of an office in a province have in common, and no other office there has.

    Args:
        name: As typed.
        province: The name of the province, ลำปาง; it may be left out where จังหวัด stands at the end.
    """
    home = _BY_NAME[province]
    return f"{key_of(name, home)}/{read_office(name, home).district}"


def tidy(text: str) -> str:
    """Return words in one way to write them, without what lists put around them."""
    return canonical(text).strip(" .,;:-")


def _without_part(text: str) -> tuple[str, str]:
    """Return an office and the group in it that is named too; of a group of the provincial office only the group."""
    if found := _PART_FIRST.match(text):
        return text[found.end() :], (found[1] or found[2]).strip()
    if _OWN_GROUP.match(text):
        return "", text
    if not _PART.match(text) and (split := _PART_LAST.search(text)):
        return text[: split.start()], text[split.end() :]
    return text, ""


def _cluster(text: str, province: str) -> str | None:
    """Return the cluster that the words are about: the one that is named, else that of the province."""
    plain = fold(text).replace(" ", "")
    if "กลุ่มจังหวัด" not in plain and "osm" not in plain:
        return None
    named = [name for name in _CLUSTERS if name in plain]
    return _CLUSTERS[max(named, key=len)] if named else provinces()[province].cluster


def _elsewhere(text: str, province: str) -> str | None:
    named = {_BY_NAME[found[1] or found[2]] for found in _PLACED.finditer(text)}
    return min(named) if named and province not in named else None


def _bare(office: str, province: str) -> str:
    """Return an office without the province in which it lies."""
    own = provinces()[province].name_th
    bare = _IN_PROVINCE.sub("", office).strip()
    return bare.removesuffix(own).strip()


def _named(office: str, kind: UnitKind | None, province: str, *, typed: str) -> str:
    """Return the name in full, with the province where it belongs to it."""
    if kind in {None, UnitKind.CIVIL, UnitKind.BUSINESS}:
        return " ".join(typed.split())
    if kind is not UnitKind.AGENCY:
        office = re.sub(rf"\s+จังหวัด\s*(?:{_NAMES})?$", "", office)
    office = re.sub(r"\s+(?=จังหวัด)", "", office)
    if kind is UnitKind.DISTRICT:
        office = f"ที่ว่าการ{_OF_DISTRICT.sub('', office)}"
    ends_open = office.endswith(("จังหวัด", "ที่ว่าการอำเภอเมือง"))
    return f"{office}{provinces()[province].name_th}" if ends_open else office


def province_named(texts: Iterable[str]) -> str | None:
    """Return the province that most offices of a list name, None where hardly any names one."""
    named = [{_BY_NAME[found[1] or found[2]] for found in _PLACED.finditer(in_full(tidy(text)))} for text in texts]
    counted = Counter(province for found in named if len(found) == 1 for province in found)
    province, count = next(iter(counted.most_common(1)), ("", 0))
    return province if 2 * count > counted.total() else None
