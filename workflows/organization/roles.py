"""The table of roles, with the code, names, level and superior of each.

A candidate group, or position, is a role at a unit, such as `governor@TH-52`.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from workflows.core.errors import DomainError
from workflows.organization.errors import UnknownRole
from workflows.organization.geography import NATION, areas_of_code, cluster_of, province_of


class UnitKind(StrEnum):
    """The kind of a unit. Each role belongs to units of one kind."""

    NATION = "nation"
    REGION = "region"
    CLUSTER = "cluster"
    PROVINCE = "province"
    AGENCY = "agency"  # a state office in a province, under central or regional administration
    DISTRICT = "district"  # the office of a district
    LOCAL = "local"  # a local government
    CIVIL = "civil"  # an organisation of civil society
    BUSINESS = "business"  # an organisation of private business


IN_PROVINCES: Final = (UnitKind.AGENCY, UnitKind.DISTRICT, UnitKind.LOCAL, UnitKind.CIVIL, UnitKind.BUSINESS)
"""The kinds of offices and organisations that lie in a province, in the order in which they are listed."""


@dataclass(frozen=True, slots=True)
class Role:
    """A role of the process.

    `title_th` and `title_en` are its holder's title, with `{unit}` for the unit's name. `superior` is the role that is
    notified when this role's work is late. A `sole` role has only one holder at a time.
    """

    code: str
    level: UnitKind
    name_th: str
    name_en: str
    superior: str | None
    title_th: str = ""
    title_en: str = ""
    sole: bool = False


_TABLE: Final = (
    # the nation
    Role(
        "cabinet",
        UnitKind.NATION,
        "สำนักเลขาธิการคณะรัฐมนตรี",
        "Secretariat of the Cabinet",
        None,
    ),
    Role(
        "policy_committee",
        UnitKind.NATION,
        "ฝ่ายเลขานุการ ก.น.บ.",
        "Secretariat of the Policy Committee on Integrated Area-based Administration",
        None,
    ),
    Role(
        "nesdc",
        UnitKind.NATION,
        "สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ (สศช.)",
        "National Economic and Social Development Council (NESDC)",
        "policy_committee",
    ),
    Role("central_team", UnitKind.NATION, "ทีมบูรณาการกลาง", "Central Integration Team", "nesdc"),
    Role("system_admin", UnitKind.NATION, "ผู้ดูแลระบบ", "System administrator", None),
    Role("auditor", UnitKind.NATION, "ผู้ตรวจสอบ", "Auditor", None),
    # the region
    Role(
        "regional_subcommittee",
        UnitKind.REGION,
        "ฝ่ายเลขานุการ อ.ก.น.บ. ภาค",
        "Regional sub-committee",
        "policy_committee",
        "ฝ่ายเลขานุการ อ.ก.น.บ. {unit}",
        "Secretariat of the regional sub-committee, {unit}",
    ),
    # the cluster
    Role(
        "cluster_head",
        UnitKind.CLUSTER,
        "หัวหน้ากลุ่มจังหวัด",
        "Head of the cluster",
        "nesdc",
        "หัวหน้า{unit}",
        "Head of {unit}",
        sole=True,
    ),
    Role(
        "cluster_committee",
        UnitKind.CLUSTER,
        "เลขานุการ ก.บ.ก.",
        "Cluster committee",
        "cluster_head",
        "เลขานุการ ก.บ.ก. {unit}",
        "Secretary of the committee of {unit}",
    ),
    Role(
        "cluster_office",
        UnitKind.CLUSTER,
        "กลุ่มงานบริหารยุทธศาสตร์กลุ่มจังหวัด (OSM)",
        "Cluster strategy group (OSM)",
        "cluster_head",
        "กลุ่มงานบริหารยุทธศาสตร์{unit}",
        "Strategy group of {unit}",
    ),
    # the province
    Role(
        "governor",
        UnitKind.PROVINCE,
        "ผู้ว่าราชการจังหวัด",
        "Governor",
        "nesdc",
        "ผู้ว่าราชการ{unit}",
        "Governor of {unit}",
        sole=True,
    ),
    Role(
        "deputy_governor",
        UnitKind.PROVINCE,
        "รองผู้ว่าราชการจังหวัด",
        "Deputy governor",
        "governor",
        "รองผู้ว่าราชการ{unit}",
        "Deputy governor of {unit}",
    ),
    Role(
        "province_committee",
        UnitKind.PROVINCE,
        "เลขานุการ ก.บ.จ.",
        "Provincial committee",
        "governor",
        "เลขานุการ ก.บ.จ. {unit}",
        "Secretary of the committee of {unit}",
    ),
    Role(
        "province_office_head",
        UnitKind.PROVINCE,
        "หัวหน้าสำนักงานจังหวัด",
        "Head of the provincial office",
        "governor",
        "หัวหน้าสำนักงาน{unit}",
        "Head of the office of {unit}",
        sole=True,
    ),
    Role(
        "province_strategy",
        UnitKind.PROVINCE,
        "กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด",
        "Provincial strategy group",
        "province_office_head",
        "กลุ่มงานยุทธศาสตร์ฯ สำนักงาน{unit}",
        "Strategy group of {unit}",
    ),
    # in the province
    Role("agency", UnitKind.AGENCY, "หน่วยงานของรัฐในจังหวัด", "Agency in the province", "governor", "{unit}", "{unit}"),
    Role("district_office", UnitKind.DISTRICT, "ที่ว่าการอำเภอ", "District office", "governor", "{unit}", "{unit}"),
    Role("local_government", UnitKind.LOCAL, "องค์กรปกครองส่วนท้องถิ่น", "Local government", "governor", "{unit}", "{unit}"),
    # Invited organisations have no superior. If their opinion is late, they are only reminded.
    Role("civil_society", UnitKind.CIVIL, "ภาคประชาสังคม", "Civil society", None, "{unit}", "{unit}"),
    Role("business", UnitKind.BUSINESS, "ภาคธุรกิจเอกชน", "Private business", None, "{unit}", "{unit}"),
)
ROLES: Final[Mapping[str, Role]] = {role.code: role for role in _TABLE}
DECIDING: Final = frozenset(
    {"governor", "cluster_head", "province_committee", "cluster_committee"}
    | {"central_team", "regional_subcommittee", "policy_committee", "cabinet"}
)
"""The roles that sign or record a body's decisions. Their tasks pass to others only by an acting order."""
WITHOUT_TASKS: Final = frozenset({"auditor"})
"""The read-only roles, which get no steps or tasks."""
ADMINISTRATOR: Final = "system_admin"
ADMIN: Final = f"{ADMINISTRATOR}@{NATION}"
CYCLE_DESK: Final = f"nesdc@{NATION}"
ADDED_LEVELS: Final[Mapping[UnitKind, str]] = {
    UnitKind.PROVINCE: "province_office_head",
    UnitKind.CLUSTER: "cluster_head",
    UnitKind.REGION: "regional_subcommittee",
    UnitKind.NATION: "nesdc",
}
"""The levels at which administrators can add a role, each with the superior of such roles."""
ADDED_PREFIX: Final = "added_"
_ADDED: Final = re.compile(rf"{ADDED_PREFIX}({'|'.join(ADDED_LEVELS)})_[0-9a-f]{{8}}")


def is_added(code: str) -> bool:
    """Return whether a code has the form of a role that an administrator added."""
    return _ADDED.fullmatch(code) is not None


def find_role(code: str) -> Role | None:
    """Return the rules of a shipped or added role, or None if the code cannot be a role's.

    The code of an added role contains its level, so its rules need no database. Use `role_names` to learn whether it
    exists and what it is called.
    """
    if code in ROLES or not (added := _ADDED.fullmatch(code)):
        return ROLES.get(code)
    level = UnitKind(added[1])
    title = "" if level is UnitKind.NATION else f"{code} {{unit}}"
    return Role(code, level, code, code, ADDED_LEVELS[level], title, title)


def role_of(code: str) -> Role:
    """Return a role by its code.

    Raises:
        UnknownRole: There is no such role.
    """
    role = find_role(code)
    if role is None:
        raise UnknownRole(f"Expected a role of the table of roles, but got {code!r}.", role=code)
    return role


def group(role: str, unit: str) -> str:
    """Return the candidate group of a role at a unit, which is the code of the position too."""
    return f"{role}@{unit}"


def split_group(code: str) -> tuple[str, str]:
    """Return the role and the unit of a candidate group. The unit is empty if the code has none."""
    role, _, unit = code.partition("@")
    return role, unit


def superior_of(code: str) -> str | None:
    """Return a group's superior, at the same unit or at the province, cluster or nation that contains it.

    Raises:
        UnknownRole: The group's role does not exist.
        UnknownUnit: The group's unit is not in any known area.
    """
    role, unit = split_group(code)
    superior = role_of(role).superior
    return near(superior, unit) if superior is not None else None


def superiors_of(code: str) -> list[str]:
    """Return a group followed by its superiors, nearest first. An unknown group is returned alone."""
    chain = [code]
    try:
        while (above := superior_of(chain[-1])) is not None and above not in chain:
            chain.append(above)
    except DomainError:
        pass
    return chain


def running_office(position: str) -> str | None:
    """Return the position that manages the office of a position's province or cluster, or None for other units."""
    role, unit = split_group(position)
    manager_roles = {UnitKind.PROVINCE: "province_office_head", UnitKind.CLUSTER: "cluster_office"}
    definition = find_role(role)
    return (
        group(manager_roles[definition.level], unit)
        if definition is not None and definition.level in manager_roles
        else None
    )


def near(role: str, unit: str) -> str | None:
    """Return the group of a role at a unit, or at the province, cluster, region or nation that contains it.

    Return None if there is no such group. For example, no province contains a cluster.

    Raises:
        UnknownRole: The role does not exist.
        UnknownUnit: The unit is not in any known area.
    """
    level, role_unit = role_of(role).level, unit
    if level is UnitKind.NATION:
        role_unit = NATION
    elif level is UnitKind.REGION:
        role_unit = areas_of_code(unit)[1] if unit != NATION else ""
    elif level is UnitKind.CLUSTER:
        role_unit = cluster_of(unit) or ""
    elif level is UnitKind.PROVINCE:
        role_unit = province_of(unit) or ""
    return group(role, role_unit) if role_unit else None


def unit_of(groups: Sequence[str]) -> str:
    """Return the unit of the first candidate group, or the nation if there is none."""
    return (groups[0].rpartition("@")[2] if groups and "@" in groups[0] else "") or NATION
