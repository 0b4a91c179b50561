"""Recognises the national and regional bodies in a staff list, so that none is taken for an office of a province."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from workflows.core.thai import canonical
from workflows.organization.geography import NATION, regions
from workflows.organization.roles import ROLES, UnitKind, group

# The patterns apply to text without spaces and full stops. A body comes before the one that houses its secretariat.
_BODIES: Final = {
    role: re.compile(pattern, re.IGNORECASE)
    for role, pattern in {
        "regional_subcommittee": "อกนบ|อกบภ|อนุกรรมการ.*(?:เชิงพื้นที่|บูรณาการ|ประจำภาค)|regionalsub-?committee",
        "policy_committee": "กนบ|คณะกรรมการนโยบายการบริหารงานเชิงพื้นที่",
        "central_team": "ทีมบูรณาการกลาง|centralintegrationteam",
        "nesdc": "สศช|สภาพัฒน์|พัฒนา(?:การ)?เศรษฐกิจและสังคมแห่งชาติ|nesdc",
        "cabinet": "เลขาธิการ(?:คณะรัฐมนตรี|ครม)|สลค|cabinet",
        "budget_bureau": "สำนัก(?:งาน)?งบประมาณ|กองจัดทำงบประมาณ|สงป|budgetbureau|bureauofthebudget",
    }.items()
}
_CENTRAL: Final = re.compile(
    "กรม(?!ทหาร|รบ)|กระทรวง|สำนัก(?:งานปลัด(?:กระทรวง|สำนัก)|นายก|เลขาธิการ|งานคณะกรรมการ|งานกพ|.*แห่งชาติ)"
    "|สำนักงานพัฒนา(?:การ)?เศรษฐกิจและสังคมภาค|(?:คณะ)?อนุกรรมการ.*ภาค|.*ส่วนกลาง$"
)
_LOCAL_PLACE: Final = re.compile("จังหวัด|อำเภอ|เทศบาล|องค์การบริหารส่วน|อบจ|อบต")
_OTHER_OWNER: Final = re.compile("รัฐสภา|กรุงเทพมหานคร")  # They have budget offices of their own.


@dataclass(frozen=True, slots=True)
class NationalBody:
    """A national or regional body that has a role in the process."""

    position: str  # empty for a regional body whose region is not stated
    is_in_title: bool  # whether the job title names the body, and so shows that the person does its work


@lru_cache(maxsize=20_000)
def find_national_body(office: str, job_title: str) -> NationalBody | None:
    """Return the body at which a person works, or None if the office's name does not clearly identify one.

    The job title counts only if the office is national too, or is not given. A provincial officer may well be NESDC's
    contact person.
    """
    name = _compact(office)
    if _LOCAL_PLACE.search(name) or _OTHER_OWNER.search(name) or (name and not may_be_national(office)):
        return None
    title = "" if not name and _LOCAL_PLACE.search(job_title) else _compact(job_title)
    for role, pattern in _BODIES.items():
        if pattern.search(title) or pattern.search(name):
            unit = _region_in(f"{name} {title}") if ROLES[role].level is UnitKind.REGION else NATION
            return NationalBody(group(role, unit) if unit else "", is_in_title=bool(pattern.search(title)))
    return None


def may_be_national(office: str) -> bool:
    """Return whether a name mentions one of the bodies, or is that of a ministry or a department in Bangkok."""
    name = _compact(office)
    is_central = _CENTRAL.match(name) is not None and not _LOCAL_PLACE.search(name)
    return is_central or any(pattern.search(name) for pattern in _BODIES.values())


def national_positions() -> list[str]:
    """Return the positions at national and regional bodies that a staff list can fill."""
    return [
        group(role.code, unit)
        for role in ROLES.values()
        if role.code in _BODIES
        for unit in (regions() if role.level is UnitKind.REGION else [NATION])
    ]


def _compact(text: str) -> str:
    return re.sub(r"[\s.]", "", canonical(text))


def _region_in(text: str) -> str:
    """Return the only region that a text names. The South's name is a part of the southern border's."""
    found = set()
    for region in sorted(regions().values(), key=lambda region: len(region.name_th), reverse=True):
        if (name := _compact(region.name_th)) in text:
            found.add(region.code)
            text = text.replace(name, " ")
    return found.pop() if len(found) == 1 and "ชายแดน" not in text and "เฉียง" not in text else ""
