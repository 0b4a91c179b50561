"""Derives a person's role from their job title and office name. A role that the text does not state is not guessed."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.places.geography import lead_province_of
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.values.position_levels import without_level
from saanphaen.workflows.organization.roles import ADMIN, ROLES, UnitKind, split_group
from saanphaen.workflows.organization.structure.office_names import (
    STRATEGY,
    ParsedOffice,
    office_name_key,
    read_office,
    tidy,
)

NON_IMPORTABLE_ROLES: Final = frozenset({split_group(ADMIN)[0], "auditor"})
"""Roles that an import never grants, because their holders may see or change everything."""

_STRATEGY_GROUP: Final = f"กลุ่มงาน{STRATEGY}"
# other offices also have strategy groups
_STRATEGY_IN_FULL: Final = f"{_STRATEGY_GROUP}และข้อมูลเพื่อการพัฒนาจังหวัด"
_PROVINCE_TITLES: Final = (
    ("governor", r"ผู้ว่าราชการ(?:จังหวัด)?|ผวจ\.?"),
    ("deputy_governor", r"รอง\s*(?:ผู้ว่าราชการ(?:จังหวัด)?|ผวจ\.?)(?:\s*(?:คนที่)?\s*\(?\d\)?)?"),
    ("province_office_head", r"(?:หัวหน้า|หน\.?)\s*สำนักงาน(?:จังหวัด)?"),
    ("province_committee", r".*เลขานุการ\s*(?:คณะกรรมการบริหารงานจังหวัด.*|ก\.?\s?บ\.?\s?จ\.?)"),
)
_CLUSTER_TITLES: Final = (
    ("cluster_head", r"หัวหน้ากลุ่มจังหวัด.*"),
    ("cluster_committee", r".*เลขานุการ\s*(?:คณะกรรมการบริหารงานกลุ่มจังหวัด.*|ก\.?\s?บ\.?\s?ก\.?.*)"),
)
_PATTERNS: Final = {
    kind: [(role, re.compile(pattern)) for role, pattern in table]
    for kind, table in ((UnitKind.PROVINCE, _PROVINCE_TITLES), (UnitKind.CLUSTER, _CLUSTER_TITLES))
}
_ACTING: Final = re.compile(r"(?:ผู้)?(?:รักษา(?:ราชการ|การ)|ปฏิบัติ(?:ราชการ|หน้าที่))\s*(?:ใน)?\s*(?:แทน|ตำแหน่ง)|รก\.|รรก\.")
_ROLE_BY_UNIT_KIND: Final[Mapping[UnitKind, str]] = {
    role.level: role.code
    for role in reversed([*ROLES.values()])
    if role.level in {UnitKind.AGENCY, UnitKind.DISTRICT, UnitKind.LOCAL, UnitKind.CIVIL, UnitKind.BUSINESS}
}
_PROVINCIAL_HEAD_TITLES: Final = (
    "เกษตรและสหกรณ์|เกษตร|ปศุสัตว์|ประมง|พาณิชย์|คลัง|ขนส่ง|แรงงาน|อุตสาหกรรม|พลังงาน|วัฒนธรรม|สหกรณ์|ท้องถิ่น|สถิติ|ประชาสัมพันธ์|จัดหางาน"
    "|โยธาธิการและผังเมือง|ศึกษาธิการ|ประกันสังคม|ท่องเที่ยวและกีฬา|ยุติธรรม|คุมประพฤติ|บังคับคดี|ปฏิรูปที่ดิน|อัยการ"
    "|สวัสดิการและคุ้มครองแรงงาน|พัฒนาสังคมและความมั่นคงของมนุษย์"
)
"""The fields after which the heads of state offices are named, such as `เกษตร` (agriculture) or `คลัง` (finance).

For example, เกษตรจังหวัด (provincial agriculture officer) heads สำนักงานเกษตรจังหวัด (provincial agriculture office).
"""
_OFFICE_PREFIXES: Final = (
    "สำนักงาน|โรงพยาบาล|ศูนย์|แขวง|เรือนจำ|โครงการ|ตำรวจ|สถานี|การ|ธนาคาร|ด่าน|กองอำนวยการ|มณฑลทหาร|มหาวิทยาลัย"
    "|วิทยาลัย|ศาล|กลุ่มงาน"
)
_PARTNERS: Final = "หอการค้า|สภา|สมาคม|ชมรม|มูลนิธิ|เครือข่าย|เหล่ากาชาด"
_LEADER_TITLES: Final = "ผู้อำนวยการ|หัวหน้า|ผู้จัดการ|ผู้บังคับการ|ผู้บัญชาการ|อธิการบดี|ผู้พิพากษาหัวหน้า"
_DEPARTMENT: Final = re.compile("กรม|กระทรวง|สำนักงานปลัด(?:กระทรวง|สำนัก)|สำนักนายก")
_PART_OF_OFFICE: Final = re.compile("(?:กลุ่ม|ฝ่าย|งาน)(?!.*(?:จังหวัด|สำนักงาน|อำเภอ|เทศบาล|องค์การ))")
# Each pattern matches the title of a head, and its template gives the name of that head's office.
_OFFICE_FROM_TITLE: Final = tuple(
    (re.compile(pattern), office)
    for pattern, office in (
        (r"นายอำเภอ\s*(.+)", r"อำเภอ\1"),
        (r"ปลัดจังหวัด(.*)", r"ที่ทำการปกครองจังหวัด\1"),
        (r"(?:รอง)?นายกเทศมนตรี\s*(ตำบล|เมือง|นคร)(.+)", r"เทศบาล\1\2"),
        (r"(?:(?:รอง)?นายก|ปลัด)\s*((?:องค์การบริหารส่วน|เทศบาล).+)", r"\1"),
        (r"นายแพทย์สาธารณสุขจังหวัด(.*)", r"สำนักงานสาธารณสุขจังหวัด\1"),
        (r"พัฒนาการจังหวัด(.*)", r"สำนักงานพัฒนาชุมชนจังหวัด\1"),
        (r"เจ้าพนักงานที่ดินจังหวัด(.*)", r"สำนักงานที่ดินจังหวัด\1"),
        (rf"((?:{_PROVINCIAL_HEAD_TITLES})จังหวัด.*)", r"สำนักงาน\1"),
        (rf"(?:ประธาน|นายก|เลขาธิการ|กรรมการ)\s*((?:{_PARTNERS}).+)", r"\1"),
        (r"ผู้อำนวยการการเลือกตั้งประจำจังหวัด(.*)", r"สำนักงานคณะกรรมการการเลือกตั้งประจำจังหวัด\1"),
        (r"((?:สรรพากร|สรรพสามิต|ธนารักษ์)พื้นที่.*)", r"สำนักงาน\1"),
        (rf"(?:รอง|ผู้ช่วย)?(?:{_LEADER_TITLES})\s*((?:{_OFFICE_PREFIXES}).+)", r"\1"),
    )
)


def office_in_job_title(position: str, province: str) -> str:
    """Return the name of the office that a job title implies, as นายอำเภอเวียงสา does, or an empty string."""
    text = full_title(position)
    if any(_role_from_title(kind, text, province) for kind in (UnitKind.PROVINCE, UnitKind.CLUSTER)):
        return "กลุ่มจังหวัด" if _role_from_title(UnitKind.CLUSTER, text, province) else "จังหวัด"
    return next(
        (match.expand(office) for pattern, office in _OFFICE_FROM_TITLE if (match := pattern.fullmatch(text))), ""
    )


def office_of(unit: str, position: str, province: str) -> str:
    """Return the name of the office that a line refers to.

    The office that the job title implies is used if the office cell is empty, names only the province or a department
    in Bangkok, or is not an office (such as ผู้บริหารจังหวัด above the governor). A job title in the office cell, such
    as หัวหน้าสำนักงานจังหวัด, means that person's office.
    """
    implied_office = office_in_job_title(position, province)
    if not full_title(unit).startswith(_STRATEGY_GROUP):  # This names a part of the office as well as a role.
        unit = office_in_job_title(unit, province) or unit
    if not unit or (implied_office and _DEPARTMENT.match(tidy(unit))):
        return implied_office
    office = read_office(unit, province)
    is_vague = office.kind is UnitKind.PROVINCE and role_for_job_title(office, position, province) is None
    is_vague = is_vague or (office.kind is None and "จังหวัด" in expand_abbreviations(tidy(position)))
    return implied_office if implied_office and is_vague and not office.other_province else unit


def role_of_kind(kind: UnitKind) -> str:
    """Return the planning role at an office, organisation or local government."""
    return _ROLE_BY_UNIT_KIND[kind]


def is_acting(position: str) -> bool:
    """Return whether a job title says that the person only acts in the position, which requires an acting order."""
    return _ACTING.search(expand_abbreviations(tidy(position))) is not None


def role_for_job_title(office: ParsedOffice, position: str, province: str) -> str | None:
    """Return the role for a job title at an office, or None if the text does not identify one."""
    if office.kind is None or office.kind not in _PATTERNS:
        return _ROLE_BY_UNIT_KIND.get(office.kind) if office.kind is not None else None
    if role := _role_from_title(office.kind, full_title(position), province):
        return role
    if office.kind is UnitKind.CLUSTER:
        return "cluster_office"
    names_strategy_group = full_title(position).startswith(_STRATEGY_GROUP) or _STRATEGY_IN_FULL in tidy(position)
    return "province_strategy" if names_strategy_group or STRATEGY in office.subdivision else None


def role_in_cluster(unit: str, position: str, cluster: str) -> str | None:
    """Return the role for a line of a cluster's own list, or None if the person works elsewhere.

    A line without an office, or with only a division, means the cluster's office. The governor of the lead province
    heads the cluster.
    """
    province = lead_province_of(cluster)
    title = full_title(position)
    named = [read_office(text, province) for text in (unit, title) if text]
    named_clusters = {office.key for office in named if office.kind is UnitKind.CLUSTER}
    if named_clusters - {cluster}:
        return None
    if role := _role_from_title(UnitKind.CLUSTER, title, province):
        return role
    if title.startswith("ผู้ว่าราชการ"):
        return None if any(office.other_province for office in named) else "cluster_head"
    office_name = office_of(unit, position, province)
    return "cluster_office" if named_clusters or not office_name or _PART_OF_OFFICE.match(office_name) else None


def roles_at(kind: UnitKind) -> list[str]:
    """Return the roles that the importer can choose at a kind of unit."""
    return [role.code for role in ROLES.values() if role.level is kind and role.code not in NON_IMPORTABLE_ROLES]


@lru_cache(maxsize=1024)
def full_title(position: str) -> str:
    """Return a job title with abbreviations expanded and without its level."""
    return expand_abbreviations(tidy(without_level(tidy(position))))


def _role_from_title(kind: UnitKind, text: str, province: str) -> str | None:
    """Return the role that a job title names, with or without the province's name."""
    variants = {text, canonical(office_name_key(text, province))} if kind is UnitKind.PROVINCE else {text}
    role_by_name = next((role for role in roles_at(kind) if full_title(ROLES[role].name_th) in variants), None)
    return next(
        (role for role, pattern in _PATTERNS[kind] if any(pattern.fullmatch(variant) for variant in variants)),
        role_by_name,
    )
