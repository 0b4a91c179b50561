"""Which role somebody has by the words of position and office; what is not said is not guessed."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.values.position_levels import without_level
from workflows.organization.roles import ADMIN, ROLES, UnitKind, split_group
from workflows.organization.structure.abbreviations import in_full
from workflows.organization.structure.office_names import STRATEGY, OfficeWords, key_of, read_office, tidy

NOT_BY_LIST: Final = frozenset({split_group(ADMIN)[0], "auditor"})
"""Roles that no list gives: who has them may see or change everything."""

_STRATEGY_GROUP: Final = f"กลุ่มงาน{STRATEGY}"
_STRATEGY_IN_FULL: Final = f"{_STRATEGY_GROUP}และข้อมูลเพื่อการพัฒนาจังหวัด"  # other offices have groups for strategy too
_PROVINCIAL: Final = (
    ("governor", r"ผู้ว่าราชการ(?:จังหวัด)?|ผวจ\.?"),
    ("deputy_governor", r"รอง\s*(?:ผู้ว่าราชการ(?:จังหวัด)?|ผวจ\.?)(?:\s*(?:คนที่)?\s*\(?\d\)?)?"),
    ("province_office_head", r"(?:หัวหน้า|หน\.?)\s*สำนักงาน(?:จังหวัด)?"),
    ("province_committee", r".*เลขานุการ\s*(?:คณะกรรมการบริหารงานจังหวัด.*|ก\.?\s?บ\.?\s?จ\.?)"),
)
_CLUSTERED: Final = (
    ("cluster_head", r"หัวหน้ากลุ่มจังหวัด.*"),
    ("cluster_committee", r".*เลขานุการ\s*(?:คณะกรรมการบริหารงานกลุ่มจังหวัด.*|ก\.?\s?บ\.?\s?ก\.?.*)"),
)
_PATTERNS: Final = {
    kind: [(role, re.compile(words)) for role, words in table]
    for kind, table in ((UnitKind.PROVINCE, _PROVINCIAL), (UnitKind.CLUSTER, _CLUSTERED))
}
_ACTING: Final = re.compile(r"(?:ผู้)?(?:รักษา(?:ราชการ|การ)|ปฏิบัติ(?:ราชการ|หน้าที่))\s*(?:ใน)?\s*(?:แทน|ตำแหน่ง)|รก\.|รรก\.")
_OF_KIND: Final[Mapping[UnitKind, str]] = {
    role.level: role.code
    for role in reversed([*ROLES.values()])
    if role.level in {UnitKind.AGENCY, UnitKind.DISTRICT, UnitKind.LOCAL, UnitKind.CIVIL, UnitKind.BUSINESS}
}
_HEADED: Final = (
    "เกษตรและสหกรณ์|เกษตร|ปศุสัตว์|ประมง|พาณิชย์|คลัง|ขนส่ง|แรงงาน|อุตสาหกรรม|พลังงาน|วัฒนธรรม|สหกรณ์|ท้องถิ่น|สถิติ|ประชาสัมพันธ์|จัดหางาน"
    "|โยธาธิการและผังเมือง|ศึกษาธิการ|ประกันสังคม|ท่องเที่ยวและกีฬา|ยุติธรรม|คุมประพฤติ|บังคับคดี|ปฏิรูปที่ดิน|อัยการ"
    "|สวัสดิการและคุ้มครองแรงงาน|พัฒนาสังคมและความมั่นคงของมนุษย์"
)
"""What heads of offices of the state are called by: เกษตรจังหวัด is the head of สำนักงานเกษตรจังหวัด."""
_LED: Final = (
    "สำนักงาน|โรงพยาบาล|ศูนย์|แขวง|เรือนจำ|โครงการ|ตำรวจ|สถานี|การ|ธนาคาร|ด่าน|กองอำนวยการ|มณฑลทหาร|มหาวิทยาลัย"
    "|วิทยาลัย|ศาล|กลุ่มงาน"
)
_PARTNERS: Final = "หอการค้า|สภา|สมาคม|ชมรม|มูลนิธิ|เครือข่าย|เหล่ากาชาด"
_LEADS: Final = "ผู้อำนวยการ|หัวหน้า|ผู้จัดการ|ผู้บังคับการ|ผู้บัญชาการ|อธิการบดี|ผู้พิพากษาหัวหน้า"
_DEPARTMENT: Final = re.compile("กรม|กระทรวง|สำนักงานปลัด(?:กระทรวง|สำนัก)|สำนักนายก")
_OFFICES: Final = tuple(
    (re.compile(words), office)
    for words, office in (
        (r"นายอำเภอ\s*(.+)", r"อำเภอ\1"),
        (r"ปลัดจังหวัด(.*)", r"ที่ทำการปกครองจังหวัด\1"),
        (r"(?:รอง)?นายกเทศมนตรี\s*(ตำบล|เมือง|นคร)(.+)", r"เทศบาล\1\2"),
        (r"(?:(?:รอง)?นายก|ปลัด)\s*((?:องค์การบริหารส่วน|เทศบาล).+)", r"\1"),
        (r"นายแพทย์สาธารณสุขจังหวัด(.*)", r"สำนักงานสาธารณสุขจังหวัด\1"),
        (r"พัฒนาการจังหวัด(.*)", r"สำนักงานพัฒนาชุมชนจังหวัด\1"),
        (r"เจ้าพนักงานที่ดินจังหวัด(.*)", r"สำนักงานที่ดินจังหวัด\1"),
        (rf"((?:{_HEADED})จังหวัด.*)", r"สำนักงาน\1"),
        (rf"(?:ประธาน|นายก|เลขาธิการ|กรรมการ)\s*((?:{_PARTNERS}).+)", r"\1"),
        (r"ผู้อำนวยการการเลือกตั้งประจำจังหวัด(.*)", r"สำนักงานคณะกรรมการการเลือกตั้งประจำจังหวัด\1"),
        (r"((?:สรรพากร|สรรพสามิต|ธนารักษ์)พื้นที่.*)", r"สำนักงาน\1"),
        (rf"(?:รอง|ผู้ช่วย)?(?:{_LEADS})\s*((?:{_LED}).+)", r"\1"),
    )
)  # fmt: skip


def office_in(position: str, province: str) -> str:
    """Return the words of the office that a position names by itself, as นายอำเภอเวียงสา does; else nothing."""
    text = full_title(position)
    if any(_matches(kind, text, province) for kind in (UnitKind.PROVINCE, UnitKind.CLUSTER)):
        return "กลุ่มจังหวัด" if _matches(UnitKind.CLUSTER, text, province) else "จังหวัด"
    return next((found.expand(office) for words, office in _OFFICES if (found := words.fullmatch(text))), "")


def office_of(unit: str, position: str, province: str) -> str:
    """Return the words of the office that a line means.

    It is the one that the position names where the list says none, only the province, the department in Bangkok, or
    what is no office, as ผู้บริหารจังหวัด above the governor. The title of a post is none either: หัวหน้าสำนักงานจังหวัด
    means that office.
    """
    named = office_in(position, province)
    if not full_title(unit).startswith(_STRATEGY_GROUP):  # the name of a role, but of a part of the office too
        unit = office_in(unit, province) or unit
    if not unit or (named and _DEPARTMENT.match(tidy(unit))):
        return named
    office = read_office(unit, province)
    is_open = office.kind is UnitKind.PROVINCE and role_in(office, position, province) is None
    is_open = is_open or (office.kind is None and "จังหวัด" in in_full(tidy(position)))
    return named if named and is_open and not office.elsewhere else unit


def role_of_kind(kind: UnitKind) -> str:
    """Return the planning role at an office, organisation or local government."""
    return _OF_KIND[kind]


def is_acting(position: str) -> bool:
    """Tell whether somebody only acts in a position: that takes an order with number and date."""
    return _ACTING.search(in_full(tidy(position))) is not None


def role_in(office: OfficeWords, position: str, province: str) -> str | None:
    """Return the role of a position at an office; None where the words do not tell it."""
    if office.kind is None or office.kind not in _PATTERNS:
        return _OF_KIND.get(office.kind) if office.kind is not None else None
    if found := _matches(office.kind, full_title(position), province):
        return found
    if office.kind is UnitKind.CLUSTER:
        return "cluster_office"
    is_its_name = full_title(position).startswith(_STRATEGY_GROUP) or _STRATEGY_IN_FULL in tidy(position)
    return "province_strategy" if is_its_name or STRATEGY in office.part else None


def roles_at(kind: UnitKind) -> list[str]:
    """Return the roles that a list may give at a kind of office, for choosing."""
    return [role.code for role in ROLES.values() if role.level is kind and role.code not in NOT_BY_LIST]


@lru_cache(maxsize=1024)
def full_title(position: str) -> str:
    """Return a position in full, without its level."""
    return in_full(tidy(without_level(tidy(position))))


def _matches(kind: UnitKind, text: str, province: str) -> str | None:
    """Return the role that a position says by itself, with or without the province."""
    bare = {text, canonical(key_of(text, province))} if kind is UnitKind.PROVINCE else {text}
    called = next((role for role in roles_at(kind) if full_title(ROLES[role].name_th) in bare), None)
    return next((role for role, words in _PATTERNS[kind] if any(words.fullmatch(one) for one in bare)), called)
