"""The rules for who may substitute for each role: the shipped defaults, and administrators' dated changes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.errors import CHANGED_MEANWHILE, N_, DomainError
from saanphaen.workflows.organization.models import SubstituteRule
from saanphaen.workflows.organization.positions.role_names import SHIPPED_ROLE_NAMES, RoleNames, role_names
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind, role_of
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule


@dataclass(frozen=True, slots=True)
class Substitutes:
    """The roles that may substitute for a role, in two ranks.

    The `office` roles are eligible along with other holders of the role itself. The `above` roles are eligible only if
    none of those people is available.
    """

    office: tuple[str, ...] = ()
    above: tuple[str, ...] = ()


_PROVINCIAL_SUBSTITUTES: Final = ("province_office_head", "province_strategy", "deputy_governor")
DEFAULT_SUBSTITUTES: Final[Mapping[str, Substitutes]] = {
    "governor": Substitutes(("deputy_governor",), ("province_office_head",)),
    "deputy_governor": Substitutes((), ("governor", "province_office_head")),
    "province_office_head": Substitutes(("province_committee", "province_strategy"), ("deputy_governor",)),
    "province_committee": Substitutes(("province_office_head", "province_strategy"), ("deputy_governor",)),
    "province_strategy": Substitutes(("province_office_head", "province_committee"), ("deputy_governor",)),
    "agency": Substitutes((), _PROVINCIAL_SUBSTITUTES),
    "district_office": Substitutes((), _PROVINCIAL_SUBSTITUTES),
    "local_government": Substitutes((), _PROVINCIAL_SUBSTITUTES),
    "cluster_head": Substitutes(("governor", "deputy_governor", "cluster_committee"), ("cluster_office",)),
    "cluster_committee": Substitutes(("cluster_office",), ("cluster_head",)),
    "cluster_office": Substitutes(("cluster_committee",), ("cluster_head",)),
    # The national bodies count as separate offices, although they have the same unit.
    "regional_subcommittee": Substitutes((), ("policy_committee",)),
    "nesdc": Substitutes((), ("policy_committee",)),
    "central_team": Substitutes((), ("nesdc",)),
}
"""The shipped rules. A role that is not listed can be covered only by its own holders."""

ROLES_WITHOUT_SUBSTITUTION: Final = frozenset({"system_admin", "auditor", "budget_bureau", "civil_society", "business"})
"""Roles that never substitute for other roles or have them as substitutes. No rule can change this."""

_SUBSTITUTE_LEVELS: Final[Mapping[UnitKind, frozenset[UnitKind]]] = {
    UnitKind.NATION: frozenset({UnitKind.NATION}),
    UnitKind.REGION: frozenset({UnitKind.NATION}),
    UnitKind.CLUSTER: frozenset({UnitKind.CLUSTER, UnitKind.PROVINCE}),
    UnitKind.PROVINCE: frozenset({UnitKind.PROVINCE}),
    **dict.fromkeys(IN_PROVINCES, frozenset({UnitKind.PROVINCE})),
}
"""For each level of role, the levels from which its substitutes may come."""


class SubstitutesChanged(DomainError):
    """Expected the rule that the page showed, but somebody has changed it meanwhile.

    Someone else changed the rule on substitutes after the page was opened.
    """

    code = "substitutes_changed"
    user_message = CHANGED_MEANWHILE


class SubstitutesRefused(DomainError):
    """Expected roles of the same office or the one above it, each named once, but got others."""

    code = "substitutes_refused"
    user_message = N_(
        "Only roles of the same office or the one above it act for a role, each named once. Choose again."
    )


def possible_substitute_roles(role: str, names: RoleNames = SHIPPED_ROLE_NAMES) -> tuple[str, ...]:
    """Return the roles that a rule may name as substitutes for a role: none for `ROLES_WITHOUT_SUBSTITUTION`."""
    if role in ROLES_WITHOUT_SUBSTITUTION:
        return ()
    levels = _SUBSTITUTE_LEVELS[role_of(role).level]
    return tuple(
        code
        for code, candidate in names.roles.items()
        if candidate.level in levels and code not in {role, *ROLES_WITHOUT_SUBSTITUTION}
    )


def substitutes_at(session: Session, roles: Collection[str], at: dt.datetime) -> dict[str, Substitutes]:
    """Return the substitution rule that applies to each of these roles at a moment."""
    latest_first = (SubstituteRule.valid_from.desc(), SubstituteRule.id.desc())
    row_number = func.row_number().over(partition_by=SubstituteRule.role, order_by=latest_first).label("place")
    started_rules = select(SubstituteRule.id, row_number).where(
        SubstituteRule.role.in_(roles), SubstituteRule.valid_from <= at
    )
    numbered = started_rules.subquery()
    current_rules = (
        select(SubstituteRule).join(numbered, numbered.c.id == SubstituteRule.id).where(numbered.c.place == 1)
    )
    custom_rules = {rule.role: read_rule(rule) for rule in session.scalars(current_rules)}
    return {role: custom_rules.get(role, DEFAULT_SUBSTITUTES.get(role, Substitutes())) for role in roles}


def read_rule(row: SubstituteRule) -> Substitutes:
    """Return the substitute roles that a saved rule names."""
    return Substitutes(tuple(row.office.split()), tuple(row.above.split()))


def substitute_rule_history(session: Session, role: str, *, limit: int) -> Sequence[SubstituteRule]:
    """Return the rules that were saved for a role, the newest first."""
    saved = select(SubstituteRule).where(SubstituteRule.role == role).order_by(SubstituteRule.id.desc())
    return session.scalars(saved.limit(limit)).all()


def rules_starting_after(session: Session, roles: Collection[str], at: dt.datetime) -> Sequence[SubstituteRule]:
    """Return the rules for these roles that begin later than a moment, the earliest first."""
    later = select(SubstituteRule).where(SubstituteRule.role.in_(roles), SubstituteRule.valid_from > at)
    return session.scalars(later.order_by(SubstituteRule.valid_from, SubstituteRule.id)).all()


def change_substitute_rule(
    session: Session,
    role: str,
    substitutes: Substitutes,
    *,
    start: dt.datetime,
    seen: int,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> SubstituteRule:
    """Set who may substitute for a role from a moment on. Records made under the previous rule stay valid.

    Args:
        session: The database session.
        role: The role that needs substitutes.
        substitutes: The roles that may substitute.
        start: When the rule takes effect.
        seen: The id of the role's latest rule that the user saw, or 0 if there was none.
        reason: The reason for the change.
        actor: The person who changes the rule.
        now: The current time.

    Raises:
        SubstitutesRefused: A role cannot substitute for this one, or is named twice.
        SubstitutesChanged: Somebody has saved another rule for the role in the meantime.
    """
    named = (*substitutes.office, *substitutes.above)
    allowed = possible_substitute_roles(role, role_names(session))
    if not set(named) <= set(allowed) or len(set(named)) < len(named):
        raise SubstitutesRefused(f"Expected some of {allowed} for {role}, each once, but got {named}.", role=role)
    lock_administration(session)
    enforce_two_person_rule(session, actor, "substitutes")
    newest = next((row.id for row in substitute_rule_history(session, role, limit=1)), 0)
    if newest != seen:
        raise SubstitutesChanged(f"Expected rule {seen} of {role} to be the newest, but {newest} is.", role=role)
    row = SubstituteRule(
        role=role,
        office=" ".join(substitutes.office),
        above=" ".join(substitutes.above),
        valid_from=start,
        saved_at=now,
        saved_by=actor.id,
        capacity=actor.capacity,
        reason=reason,
    )
    session.add(row)
    session.flush()
    return row
