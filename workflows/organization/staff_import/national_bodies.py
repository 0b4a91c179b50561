"""Recognises the national and regional bodies in a staff list, so that none is taken for an office of a province.

A body that is a row's office gives its role if the job title is a planning job. A body that only the job title names,
two different bodies, or a body together with a province make a question. The list of a province or cluster rejects the
rows of these bodies. It creates an office for a ministry or a department only if the user says so.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.places.geography import NATION, provinces, regions
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.roles import ROLES, UnitKind, group


def _pattern(names: str, *abbreviations: str) -> re.Pattern[str]:
    """Return a pattern for names, which may have spaces anywhere, and for abbreviations as whole words.

    An abbreviation that ends with a full stop needs no spaces around it.
    """
    spaced = re.sub(r"(?<=[ก-๙a-z])(?=[ก-๙a-z(])", r"\\s*", names)
    dotted = [r"(?:\.\s?)?".join(abbreviation) for abbreviation in abbreviations]
    words = [rf"{letters}\.|(?<![ก-๙]){letters}(?![ก-๙])" for letters in dotted]
    return re.compile("|".join([spaced, *words]), re.IGNORECASE)


# A body comes before the one that houses its secretariat.
_BODIES: Final = {
    "regional_subcommittee": _pattern("อนุกรรมการ.*(?:เชิงพื้นที่|บูรณาการ|ประจำภาค)|regionalsub-?committee", "อกนบ", "อกบภ"),
    "policy_committee": _pattern("คณะกรรมการนโยบายการบริหารงาน(?:เชิงพื้นที่|จังหวัดและกลุ่มจังหวัด)", "กนบ"),
    "central_team": _pattern("ทีมบูรณาการกลาง|centralintegrationteam"),
    "nesdc": _pattern("สภาพัฒน์|สภาพัฒนาการเศรษฐกิจ|พัฒนา(?:การ)?เศรษฐกิจและสังคมแห่งชาติ|nesdc", "สศช"),
    "cabinet": _pattern("เลขาธิการ(?:คณะรัฐมนตรี|ครม)|cabinet", "สลค"),
    "budget_bureau": _pattern("สำนัก(?:งาน)?งบ(?:ประมาณ|ฯ)|กองจัดทำงบประมาณ|budgetbureau|bureauofthebudget", "สงป"),
}
# Matches the start of a name without spaces and full stops, such as `กรมชลประทาน` (irrigation department),
# `กระทรวงมหาดไทย` (interior ministry) or `สำนักงานสถิติแห่งชาติ` (national statistical office),
# but not `กรมทหาร` (regiment).
_CENTRAL: Final = re.compile(
    "(?:สังกัด)?(?:กรม(?!ทหาร|รบ)|กระทรวง)"
    "|สำนัก(?:งานปลัด(?:กระทรวง|สำนัก)|นายก|เลขาธิการ|งานคณะกรรมการ|งานกพ|.*แห่งชาติ|.*การบริหารราชการจังหวัด)"
    "|สำนักงานพัฒนา(?:การ)?เศรษฐกิจและสังคมภาค|(?:คณะ)?อนุกรรมการ.*ภาค|.*ส่วนกลาง$"
)
_PROVINCE_CODES: Final = {canonical(province.name_th): province.code for province in provinces().values()}
_PROVINCE_NAMES: Final = "|".join(sorted(_PROVINCE_CODES, key=len, reverse=True))
_PROVINCE: Final = re.compile(rf"(?:{_PROVINCE_NAMES})(?![ก-๙])")
# The word จังหวัด alone is not enough, because national divisions have it in their names too.
_LOCAL_PLACE: Final = re.compile(
    rf"จังหวัด\s*(?:{_PROVINCE_NAMES})|ประจำจังหวัด|^สำนักงาน\S*จังหวัด(?:\s|$)|อำเภอ|เทศบาล|องค์การบริหารส่วน|อบจ|อบต"
)
_OTHER_OWNER: Final = _pattern("จังหวัด|รัฐสภา|กรุงเทพมหานคร|มหาวิทยาลัย", "กบจ", "กบก")
"""Places and institutions that have budget offices or sub-committees of their own."""


@dataclass(frozen=True, slots=True)
class NationalBody:
    """A national or regional body that has a role in the process."""

    position: str  # empty if the user must choose it


@lru_cache(maxsize=20_000)
def find_national_body(office: str, job_title: str) -> NationalBody | None:
    """Return the body at which a person works, or None if the line does not clearly belong to one.

    Only the office's name gives a position. It gives none if the job title names another body, or if a regional body
    has no region. The title of somebody at a local office is ignored, because they may well be NESDC's contact person.
    """
    name, title = canonical(office), canonical(job_title)
    if _has_other_owner(name or title) or (name and not may_be_national(office)):
        return None
    role, role_in_title = _role_in(name), _role_in(title)
    if not role or role_in_title not in {"", role}:
        return NationalBody("") if role_in_title else None
    unit = _region_in(_compact(f"{name} {title}")) if ROLES[role].level is UnitKind.REGION else NATION
    return NationalBody(group(role, unit) if unit else "")


def names_national_body(text: str) -> bool:
    """Return whether a text mentions one of the bodies."""
    return bool(_role_in(canonical(text)))


@lru_cache(maxsize=20_000)
def may_be_national(office: str) -> bool:
    """Return whether a name mentions one of the bodies, or is that of a ministry, a department or one of their parts.

    A name that has a province and only then a department, such as แขวงทางหลวงน่าน กรมทางหลวง, is provincial.
    """
    name = canonical(office)
    if _role_in(name):
        return True
    words = re.split(r"[\s(),/]+", name)
    starts = range(1 if _PROVINCE.search(name) else len(words))
    return not _LOCAL_PLACE.search(name) and any(_CENTRAL.match(_compact("".join(words[start:]))) for start in starts)


def province_in(office: str) -> str:
    """Return the code of the province whose name ends a word of an office's name, or an empty string."""
    match = _PROVINCE.search(canonical(office))
    return _PROVINCE_CODES[match[0]] if match else ""


def national_positions() -> list[str]:
    """Return the positions at national and regional bodies that a staff list can fill."""
    return [
        group(role.code, unit)
        for role in ROLES.values()
        if role.code in _BODIES
        for unit in (regions() if role.level is UnitKind.REGION else [NATION])
    ]


def _role_in(text: str) -> str:
    return next((role for role, pattern in _BODIES.items() if pattern.search(text)), "")


def _has_other_owner(text: str) -> bool:
    """Return whether a text places what looks like a national body in a province or another institution."""
    rest = _BODIES["policy_committee"].sub(" ", text)
    return any(pattern.search(rest) for pattern in (_LOCAL_PLACE, _PROVINCE, _OTHER_OWNER))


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
