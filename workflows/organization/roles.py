"""The table of roles, with the code, names, level and superior of each.

A candidate group, or position, is a role at a unit, such as `governor@TH-52`.

`ROLES` lists only the shipped roles, so use `find_role` and `role_names` to include those that administrators add.
After you add one here, `saanphaen db upgrade` creates its vacant positions. Also give it a demo user in
`simulation/replay/people.py` and a page in the user guide. If it does more than its own tasks, grant that in
`authority`, and update the role sets in `web/core/permissions/access_terms.py`.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.geography import NATION, areas_of_code, cluster_of, clusters, province_of
from saanphaen.workflows.organization.errors import UnknownRole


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
    notified when this role's work is late.
    """

    code: str
    level: UnitKind
    name_th: str
    name_en: str
    superior: str | None
    title_th: str = ""
    title_en: str = ""
    has_single_holder: bool = False


_TABLE: Final = (
    # the nation
    Role(
        code="cabinet",
        level=UnitKind.NATION,
        name_th="สำนักเลขาธิการคณะรัฐมนตรี",
        name_en="Secretariat of the Cabinet",
        superior=None,
    ),
    Role(
        code="policy_committee",
        level=UnitKind.NATION,
        name_th="ฝ่ายเลขานุการ ก.น.บ.",
        name_en="Secretariat of the Policy Committee on Integrated Area-based Administration",
        superior=None,
    ),
    Role(
        code="nesdc",
        level=UnitKind.NATION,
        name_th="สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ (สศช.)",
        name_en="National Economic and Social Development Council (NESDC)",
        superior="policy_committee",
    ),
    Role(
        code="central_team",
        level=UnitKind.NATION,
        name_th="ทีมบูรณาการกลาง",
        name_en="Central Integration Team",
        superior="nesdc",
    ),
    Role(code="budget_bureau", level=UnitKind.NATION, name_th="สำนักงบประมาณ", name_en="Budget Bureau", superior=None),
    Role(code="system_admin", level=UnitKind.NATION, name_th="ผู้ดูแลระบบ", name_en="System administrator", superior=None),
    Role(code="auditor", level=UnitKind.NATION, name_th="ผู้ตรวจสอบ", name_en="Auditor", superior=None),
    # the region
    Role(
        code="regional_subcommittee",
        level=UnitKind.REGION,
        name_th="ฝ่ายเลขานุการ อ.ก.น.บ. ภาค",
        name_en="Regional sub-committee",
        superior="policy_committee",
        title_th="ฝ่ายเลขานุการ อ.ก.น.บ. {unit}",
        title_en="Secretariat of the regional sub-committee, {unit}",
    ),
    # the cluster
    Role(
        code="cluster_head",
        level=UnitKind.CLUSTER,
        name_th="หัวหน้ากลุ่มจังหวัด",
        name_en="Head of the cluster",
        superior="nesdc",
        title_th="หัวหน้า{unit}",
        title_en="Head of {unit}",
        has_single_holder=True,
    ),
    Role(
        code="cluster_committee",
        level=UnitKind.CLUSTER,
        name_th="เลขานุการ ก.บ.ก.",
        name_en="Cluster committee",
        superior="cluster_head",
        title_th="เลขานุการ ก.บ.ก. {unit}",
        title_en="Secretary of the committee of {unit}",
    ),
    Role(
        code="cluster_office",
        level=UnitKind.CLUSTER,
        name_th="กลุ่มงานบริหารยุทธศาสตร์กลุ่มจังหวัด (OSM)",
        name_en="Cluster strategy group (OSM)",
        superior="cluster_head",
        title_th="กลุ่มงานบริหารยุทธศาสตร์{unit}",
        title_en="Strategy group of {unit}",
    ),
    # the province
    Role(
        code="governor",
        level=UnitKind.PROVINCE,
        name_th="ผู้ว่าราชการจังหวัด",
        name_en="Governor",
        superior="nesdc",
        title_th="ผู้ว่าราชการ{unit}",
        title_en="Governor of {unit}",
        has_single_holder=True,
    ),
    Role(
        code="deputy_governor",
        level=UnitKind.PROVINCE,
        name_th="รองผู้ว่าราชการจังหวัด",
        name_en="Deputy governor",
        superior="governor",
        title_th="รองผู้ว่าราชการ{unit}",
        title_en="Deputy governor of {unit}",
    ),
    Role(
        code="province_committee",
        level=UnitKind.PROVINCE,
        name_th="เลขานุการ ก.บ.จ.",
        name_en="Provincial committee",
        superior="governor",
        title_th="เลขานุการ ก.บ.จ. {unit}",
        title_en="Secretary of the committee of {unit}",
    ),
    Role(
        code="province_office_head",
        level=UnitKind.PROVINCE,
        name_th="หัวหน้าสำนักงานจังหวัด",
        name_en="Head of the provincial office",
        superior="governor",
        title_th="หัวหน้าสำนักงาน{unit}",
        title_en="Head of the office of {unit}",
        has_single_holder=True,
    ),
    Role(
        code="province_strategy",
        level=UnitKind.PROVINCE,
        name_th="กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด",
        name_en="Provincial strategy group",
        superior="province_office_head",
        title_th="กลุ่มงานยุทธศาสตร์ฯ สำนักงาน{unit}",
        title_en="Strategy group of {unit}",
    ),
    # in the province
    Role(
        code="agency",
        level=UnitKind.AGENCY,
        name_th="หน่วยงานของรัฐในจังหวัด",
        name_en="Agency in the province",
        superior="governor",
        title_th="{unit}",
        title_en="{unit}",
    ),
    Role(
        code="district_office",
        level=UnitKind.DISTRICT,
        name_th="ที่ว่าการอำเภอ",
        name_en="District office",
        superior="governor",
        title_th="{unit}",
        title_en="{unit}",
    ),
    Role(
        code="local_government",
        level=UnitKind.LOCAL,
        name_th="องค์กรปกครองส่วนท้องถิ่น",
        name_en="Local government",
        superior="governor",
        title_th="{unit}",
        title_en="{unit}",
    ),
    # Invited organisations have no superior. If their opinion is late, they are only reminded.
    Role(
        code="civil_society",
        level=UnitKind.CIVIL,
        name_th="ภาคประชาสังคม",
        name_en="Civil society",
        superior=None,
        title_th="{unit}",
        title_en="{unit}",
    ),
    Role(
        code="business",
        level=UnitKind.BUSINESS,
        name_th="ภาคธุรกิจเอกชน",
        name_en="Private business",
        superior=None,
        title_th="{unit}",
        title_en="{unit}",
    ),
)
ROLES: Final[Mapping[str, Role]] = {role.code: role for role in _TABLE}
DECIDING_ROLES: Final = frozenset(
    {"governor", "cluster_head", "province_committee", "cluster_committee"}
    | {"central_team", "regional_subcommittee", "policy_committee", "cabinet"}
)
"""The roles that sign or record a body's decisions. Their tasks pass to others only by an acting order."""
PROTECTED_ROLES: Final = DECIDING_ROLES | {"deputy_governor", "province_office_head"}
"""The heads, the signers and their deputies. Only administrators give access to their accounts."""
READ_ONLY_ROLES: Final = frozenset({"auditor", "budget_bureau"})
"""The read-only roles, which get no steps or tasks."""
ADMINISTRATOR: Final = "system_admin"
ADMIN: Final = f"{ADMINISTRATOR}@{NATION}"
# The position at the national planning agency that opens and reschedules planning cycles.
CYCLE_MANAGER: Final = f"nesdc@{NATION}"
ADDED_LEVELS: Final[Mapping[UnitKind, str]] = {
    UnitKind.PROVINCE: "province_office_head",
    UnitKind.CLUSTER: "cluster_head",
    UnitKind.REGION: "regional_subcommittee",
    UnitKind.NATION: "nesdc",
}
"""The levels at which administrators can add a role, each with the superior of such roles."""
ADDED_PREFIX: Final = "added_"
_ADDED: Final = re.compile(rf"{ADDED_PREFIX}({'|'.join(ADDED_LEVELS)})_[0-9a-f]{{8}}")


def is_custom_role(code: str) -> bool:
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
    return Role(
        code=code, level=level, name_th=code, name_en=code, superior=ADDED_LEVELS[level], title_th=title, title_en=title
    )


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
    return position_for_unit(superior, unit) if superior is not None else None


def superiors_of(code: str) -> list[str]:
    """Return a group followed by its superiors, nearest first. An unknown group is returned alone."""
    chain = [code]
    try:
        while (above := superior_of(chain[-1])) is not None and above not in chain:
            chain.append(above)
    except DomainError:
        pass
    return chain


def office_manager_of(position: str) -> str | None:
    """Return the position that manages the office of a position's province or cluster, or None for other units."""
    role, unit = split_group(position)
    manager_roles = {UnitKind.PROVINCE: "province_office_head", UnitKind.CLUSTER: "cluster_office"}
    definition = find_role(role)
    return (
        group(manager_roles[definition.level], unit)
        if definition is not None and definition.level in manager_roles
        else None
    )


def position_for_unit(role: str, unit: str) -> str | None:
    """Return the group of a role at a unit, or at the province, cluster, region or nation that contains it.

    Return None if there is no such group. For example, no province contains a cluster.

    Raises:
        UnknownRole: The role does not exist.
        UnknownUnit: The unit is not in any known area.
    """
    level = role_of(role).level
    role_unit = unit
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


def needs_known_identity(position: str) -> bool:
    """Return whether a position is protected, regional or national, so that its account must be the right person's."""
    code = split_group(position)[0]
    return code in PROTECTED_ROLES or (code in ROLES and ROLES[code].level in {UnitKind.REGION, UnitKind.NATION})


def chair_position(unit: str) -> str:
    """Return the position that chairs a committee."""
    return group("cluster_head" if unit in clusters() else "governor", unit)
