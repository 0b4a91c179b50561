"""The users of the permission tests: local, distant, acting, expired, disabled and anonymous."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.organization.roles import ROLES, UnitKind, group

HOME: Final = {
    UnitKind.NATION: "TH",
    UnitKind.REGION: "NORTH",
    UnitKind.CLUSTER: "NU1",
    UnitKind.PROVINCE: "TH-52",
    UnitKind.AGENCY: "TH-52-AGRI",
    UnitKind.DISTRICT: "TH-52-5201",
    UnitKind.LOCAL: "TH-52-PAO",
    UnitKind.CIVIL: "TH-52-BASIN",
    UnitKind.BUSINESS: "TH-52-CHAMBER",
}
FAR: Final = {
    UnitKind.REGION: "SOUTH",
    UnitKind.CLUSTER: "SA",
    UnitKind.PROVINCE: "TH-81",
    UnitKind.AGENCY: "TH-81-AGRI",
    UnitKind.DISTRICT: "TH-81-8101",
    UnitKind.LOCAL: "TH-81-PAO",
    UnitKind.CIVIL: "TH-81-BASIN",
    UnitKind.BUSINESS: "TH-81-CHAMBER",
}
"""As far away as can be: another province, cluster and region."""

BY_ORDER: Final = ("governor", "province_strategy", "nesdc", "system_admin")
"""Roles in which somebody acts by order, and somebody else did until the order expired."""

ANONYMOUS = "anonymous"
NO_POSITION = "no_position"
ELSEWHERE = "elsewhere"


@dataclass(frozen=True, slots=True)
class Identity:
    """A test user. `standing` is the user's category in the access table."""

    name: str
    standing: str
    role: str
    far: bool = False


def identities() -> Iterator[Identity]:
    """Return everybody: each role at home and far away, by order and after it, without position, disabled, unknown."""
    yield Identity("anonymous", ANONYMOUS, "province_strategy")
    yield Identity("no-position", NO_POSITION, "province_strategy")
    for role in ("province_strategy", "system_admin"):
        yield Identity(f"disabled-{role}", ANONYMOUS, role)
    for role in ROLES:
        yield Identity(f"home-{role}", role, role)
        if ROLES[role].level in FAR:
            yield Identity(f"far-{role}", ELSEWHERE, role, far=True)
    for role in BY_ORDER:
        yield Identity(f"acting-{role}", role, role)
        yield Identity(f"expired-{role}", NO_POSITION, role)


def person_of(identity: Identity) -> str:
    """Return the id of the person behind an identity."""
    return f"wall-{identity.name}"


def office_of(identity: Identity) -> str:
    """Return the position that an identity is about."""
    level = ROLES[identity.role].level
    return group(identity.role, (FAR if identity.far else HOME)[level])
