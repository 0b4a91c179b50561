"""The names of roles, as shipped or as an administrator has renamed them.

Role codes never change, so renaming affects nothing else.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, fold
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.errors import UnknownRole
from saanphaen.workflows.organization.models import RoleName
from saanphaen.workflows.organization.roles import ROLES, Role, find_role
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.units import invalidate_name_caches, shared_unit_name_cache

UNIT_PLACEHOLDER: Final = "{unit}"


class RoleNameTaken(DomainError):
    """Expected a name that no other role has, but one has it."""

    code = "role_name_taken"
    user_message = N_("Another role has this name. Give another one.")


@dataclass(frozen=True, slots=True)
class RoleNames:
    """All roles with their current names, and the former names of each role, latest first."""

    roles: Mapping[str, Role]
    former: Mapping[str, Sequence[str]] = field(default_factory=dict)


SHIPPED_ROLE_NAMES: Final = RoleNames(ROLES)
_cache: Final[WeakKeyDictionary[Engine, tuple[object, RoleNames]]] = WeakKeyDictionary()


def role_names(session: Session) -> RoleNames:
    """Return the names of the roles. The cache is reloaded whenever the cache of unit names is."""
    engine = session.connection().engine
    unit_name_cache = shared_unit_name_cache(session)
    cached = _cache.get(engine)
    if cached is not None and cached[0] is unit_name_cache:
        return cached[1]
    roles = dict(ROLES)
    former = dict[str, list[str]]()
    for row in session.scalars(select(RoleName).order_by(RoleName.id)):
        if row.role in roles:
            former[row.role] = [roles[row.role].name_th, roles[row.role].name_en, *former.get(row.role, ())]
        if (role := find_role(row.role)) is not None:
            roles[row.role] = _renamed(role, row)
    names = RoleNames(roles, former)
    # A session that must not share what it reads gets a new cache from every call.
    if unit_name_cache is shared_unit_name_cache(session):
        _cache[engine] = (unit_name_cache, names)
    return names


def cached_role_names(engine: Engine) -> RoleNames:
    """Return the role names that this process last loaded. Every request refreshes them."""
    return _cache.get(engine, (None, SHIPPED_ROLE_NAMES))[1]


def renamings_of(session: Session, role: str, *, limit: int) -> Sequence[RoleName]:
    """Return the renamings of a role, newest first."""
    return session.scalars(select(RoleName).filter_by(role=role).order_by(RoleName.id.desc()).limit(limit)).all()


def has_unit_in_title(role: Role) -> bool:
    """Return whether a role's title combines some text with the name of the unit."""
    return role.title_th not in ("", UNIT_PLACEHOLDER)


def rename_role(
    session: Session,
    role: str,
    names: Mapping[str, str],
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Give a role another name.

    Args:
        session: The database session.
        role: The code of the role.
        names: `name_th` and `name_en`. `title_th` and `title_en` are the text before a unit's name, if that differs
            from the role's name.
        reason: The reason for the renaming.
        actor: The person who renames the role.
        now: The current time.

    Raises:
        UnknownRole: There is no such role.
        RoleNameTaken: Another role has this name.
    """
    lock_administration(session)
    invalidate_name_caches(session)
    if role not in role_names(session).roles:
        raise UnknownRole(f"Expected a role of the table of roles, but got {role!r}.", role=role)
    require_unused_role_name(session, names, role)
    session.add(RoleName(role=role, **names, saved_at=now, saved_by=actor.id, capacity=actor.capacity, reason=reason))
    session.flush()


def require_unused_role_name(session: Session, names: Mapping[str, str], role: str = "") -> None:
    """Raise `RoleNameTaken` if a role other than `role` has this `name_th` or `name_en`."""
    for key in ("name_th", "name_en"):
        for other in role_names(session).roles.values():
            if other.code != role and fold(getattr(other, key)) == fold(names[key]):
                raise RoleNameTaken(f"Expected a unique name, but {other.code} already has it.", field=key)


def _renamed(shipped: Role, row: RoleName) -> Role:
    """Return a shipped role with the names and titles of a renaming."""
    role = replace(shipped, name_th=row.name_th, name_en=row.name_en)
    if not has_unit_in_title(shipped):
        return role
    title_th = shipped.title_th
    if row.title_th:
        separator = " " if row.title_th.endswith((".", "ฯ", ")")) else ""
        title_th = row.title_th + separator + UNIT_PLACEHOLDER
    elif row.name_th != shipped.name_th:
        title_th = f"{row.name_th} {UNIT_PLACEHOLDER}"
    title_en = shipped.title_en
    if row.title_en:
        title_en = f"{row.title_en} {UNIT_PLACEHOLDER}"
    elif row.name_en != shipped.name_en:
        title_en = f"{row.name_en}, {UNIT_PLACEHOLDER}"
    return replace(role, title_th=title_th, title_en=title_en)
