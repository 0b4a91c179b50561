"""The table of who may act for whom: as shipped, and as administrators have changed it, each change from a day on."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.errors import DomainError
from workflows.organization.models import SubstituteRule
from workflows.organization.positions.role_names import SHIPPED, RoleNames, role_names
from workflows.organization.roles import IN_PROVINCES, UnitKind, role_of
from workflows.organization.safeguards.last_administrator import take_turns
from workflows.organization.safeguards.two_person_rule import guard


@dataclass(frozen=True, slots=True)
class Substitutes:
    """The roles that may act for one, by rank: beside those who hold it too, and where there is nobody of these."""

    office: tuple[str, ...] = ()
    above: tuple[str, ...] = ()


_OF_PROVINCE: Final = ("province_office_head", "province_strategy", "deputy_governor")
SUBSTITUTES: Final[Mapping[str, Substitutes]] = {
    "governor": Substitutes(("deputy_governor",), ("province_office_head",)),
    "deputy_governor": Substitutes((), ("governor", "province_office_head")),
    "province_office_head": Substitutes(("province_committee", "province_strategy"), ("deputy_governor",)),
    "province_committee": Substitutes(("province_office_head", "province_strategy"), ("deputy_governor",)),
    "province_strategy": Substitutes(("province_office_head", "province_committee"), ("deputy_governor",)),
    "agency": Substitutes((), _OF_PROVINCE),
    "district_office": Substitutes((), _OF_PROVINCE),
    "local_government": Substitutes((), _OF_PROVINCE),
    "cluster_head": Substitutes(("governor", "deputy_governor", "cluster_committee"), ("cluster_office",)),
    "cluster_committee": Substitutes(("cluster_office",), ("cluster_head",)),
    "cluster_office": Substitutes(("cluster_committee",), ("cluster_head",)),
    # The bodies of the nation are offices of their own, whatever they have in common.
    "regional_subcommittee": Substitutes((), ("policy_committee",)),
    "nesdc": Substitutes((), ("policy_committee",)),
    "central_team": Substitutes((), ("nesdc",)),
}
"""As shipped. What is missing here is done only by those who hold it."""

APART: Final = frozenset({"system_admin", "auditor", "civil_society", "business"})
"""Roles that act for nobody else, and for which nobody else acts, whatever anybody changes."""

_AROUND: Final[Mapping[UnitKind, frozenset[UnitKind]]] = {
    UnitKind.NATION: frozenset({UnitKind.NATION}),
    UnitKind.REGION: frozenset({UnitKind.NATION}),
    UnitKind.CLUSTER: frozenset({UnitKind.CLUSTER, UnitKind.PROVINCE}),
    UnitKind.PROVINCE: frozenset({UnitKind.PROVINCE}),
    **dict.fromkeys(IN_PROVINCES, frozenset({UnitKind.PROVINCE})),
}
"""At which levels somebody is who may act for a role of one."""


class SubstitutesChanged(DomainError):
    """Expected the rule that was looked at, but somebody has changed it meanwhile.

    Someone else changed the rule on substitutes after the page was opened.
    """

    code = "substitutes_changed"


class SubstitutesRefused(DomainError):
    """Expected roles of the same office or the one above it, each named once, but got others."""

    code = "substitutes_refused"


def able_roles(role: str, names: RoleNames = SHIPPED) -> tuple[str, ...]:
    """Return the roles that a rule can let act for one; none for those that stay apart."""
    if role in APART:
        return ()
    around = _AROUND[role_of(role).level]
    return tuple(code for code, each in names.roles.items() if each.level in around and code not in {role, *APART})


def substitutes_at(session: Session, roles: Collection[str], at: dt.datetime) -> dict[str, Substitutes]:
    """Return who may act for each of some roles at a moment."""
    latest = (SubstituteRule.valid_from.desc(), SubstituteRule.id.desc())
    place = func.row_number().over(partition_by=SubstituteRule.role, order_by=latest).label("place")
    begun = select(SubstituteRule.id, place).where(SubstituteRule.role.in_(roles), SubstituteRule.valid_from <= at)
    numbered = begun.subquery()
    counts = select(SubstituteRule).join(numbered, numbered.c.id == SubstituteRule.id).where(numbered.c.place == 1)
    changed = {rule.role: read_rule(rule) for rule in session.scalars(counts)}
    return {role: changed.get(role, SUBSTITUTES.get(role, Substitutes())) for role in roles}


def read_rule(row: SubstituteRule) -> Substitutes:
    """Return whom a saved rule names."""
    return Substitutes(tuple(row.office.split()), tuple(row.above.split()))


def rules_for(session: Session, role: str, *, limit: int) -> Sequence[SubstituteRule]:
    """Return the rules that were saved for a role, the newest first."""
    saved = select(SubstituteRule).where(SubstituteRule.role == role).order_by(SubstituteRule.id.desc())
    return session.scalars(saved.limit(limit)).all()


def changes_after(session: Session, roles: Collection[str], at: dt.datetime) -> Sequence[SubstituteRule]:
    """Return the rules for these roles that begin later than a moment, the earliest first."""
    later = select(SubstituteRule).where(SubstituteRule.role.in_(roles), SubstituteRule.valid_from > at)
    return session.scalars(later.order_by(SubstituteRule.valid_from, SubstituteRule.id)).all()


def change_rule(
    session: Session,
    role: str,
    able: Substitutes,
    *,
    start: dt.datetime,
    seen: int,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> SubstituteRule:
    """Say who may act for a role from a moment on; what was written by the rule of before stays valid.

    Args:
        session: Where.
        role: For whom.
        able: Who may.
        start: From when on.
        seen: The number of the newest rule for the role that the person has looked at; 0 where there was none.
        reason: Why.
        actor: Who says so.
        now: When.

    Raises:
        SubstitutesRefused: A role can not act for this one, or is named twice.
        SubstitutesChanged: Somebody has saved another rule for it meanwhile.
    """
    named, allowed = (*able.office, *able.above), able_roles(role, role_names(session))
    if not set(named) <= set(allowed) or len(set(named)) < len(named):
        raise SubstitutesRefused(f"Expected some of {allowed} for {role}, each once, but got {named}.", role=role)
    take_turns(session)
    guard(session, actor, "substitutes")
    newest = next((row.id for row in rules_for(session, role, limit=1)), 0)
    if newest != seen:
        raise SubstitutesChanged(f"Expected rule {seen} of {role} to be the newest, but {newest} is.", role=role)
    row = SubstituteRule(
        role=role, office=" ".join(able.office), above=" ".join(able.above), valid_from=start, saved_at=now,
        saved_by=actor.id, capacity=actor.capacity, reason=reason,
    )  # fmt: skip
    session.add(row)
    session.flush()
    return row
