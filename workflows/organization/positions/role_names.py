"""What roles are called: as shipped, or as an administrator has renamed them. Codes never change, so all else stays."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, select
from sqlalchemy.orm import Session

from engine import Actor, fold
from workflows.core.errors import DomainError
from workflows.organization.errors import UnknownRole
from workflows.organization.models import RoleName
from workflows.organization.roles import ROLES, Role, find_role
from workflows.organization.safeguards.last_administrator import take_turns
from workflows.organization.units import renew_names, shared_names

UNIT: Final = "{unit}"


class RoleRenamed(DomainError):
    """Expected the name that was looked at, but somebody has renamed the role meanwhile.

    Someone else renamed the role after the page was opened.
    """

    code = "role_renamed"


class RoleNameTaken(DomainError):
    """Expected a name that no other role has, but one has it."""

    code = "role_name_taken"


@dataclass(frozen=True, slots=True)
class RoleNames:
    """All roles as they are called now, and by role the names that it had before, the latest first."""

    roles: Mapping[str, Role]
    former: Mapping[str, Sequence[str]] = field(default_factory=dict)


SHIPPED: Final = RoleNames(ROLES)
_known: Final[WeakKeyDictionary[Engine, tuple[object, RoleNames]]] = WeakKeyDictionary()


def role_names(session: Session) -> RoleNames:
    """Return what the roles are called; a process reads them anew whenever it reads the names of units anew."""
    engine, since = session.connection().engine, shared_names(session)
    known = _known.get(engine)
    if known is not None and known[0] is since:
        return known[1]
    roles, former = dict(ROLES), dict[str, list[str]]()
    for row in session.scalars(select(RoleName).order_by(RoleName.id)):
        if row.role in roles:
            former[row.role] = [roles[row.role].name_th, roles[row.role].name_en, *former.get(row.role, ())]
        if (role := find_role(row.role)) is not None:
            roles[row.role] = _renamed(role, row)
    names = RoleNames(roles, former)
    if since is shared_names(session):  # else this session keeps to itself what it reads
        _known[engine] = (since, names)
    return names


def names_at_hand(engine: Engine) -> RoleNames:
    """Return what the roles were called when this process asked last, which it does with every request."""
    return _known.get(engine, (None, SHIPPED))[1]


def renamings_of(session: Session, role: str, *, limit: int) -> Sequence[RoleName]:
    """Return how a role was renamed, the newest first."""
    return session.scalars(select(RoleName).filter_by(role=role).order_by(RoleName.id.desc()).limit(limit)).all()


def names_its_unit(role: Role) -> bool:
    """Tell whether the holder of a role is called by some words and the name of the unit."""
    return role.title_th not in ("", UNIT)


def rename_role(
    session: Session,
    role: str,
    names: Mapping[str, str],
    *,
    seen: int | None,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Give a role another name.

    Args:
        session: Where.
        role: Which.
        names: `name_th` and `name_en`; `title_th` and `title_en` are what stands before a unit, where not the name.
        seen: The number of the newest renaming of it that the person has looked at; 0 where there was none.
            None if the caller has compared the names.
        reason: Why.
        actor: Who.
        now: When.

    Raises:
        UnknownRole: There is none.
        RoleRenamed: Somebody has renamed it meanwhile.
        RoleNameTaken: Another role is called so.
    """
    take_turns(session)
    renew_names(session)
    if role not in role_names(session).roles:
        raise UnknownRole(f"Expected a role of the table of roles, but got {role!r}.", role=role)
    newest = next((row.id for row in renamings_of(session, role, limit=1)), 0)
    if seen is not None and newest != seen:
        raise RoleRenamed(f"Expected renaming {seen} of {role} to be the newest, but {newest} is.", role=role)
    check_unused(session, names, role)
    session.add(RoleName(role=role, **names, saved_at=now, saved_by=actor.id, capacity=actor.capacity, reason=reason))
    session.flush()


def check_unused(session: Session, names: Mapping[str, str], role: str = "") -> None:
    """Raise `RoleNameTaken` if a role other than `role` has this `name_th` or `name_en`."""
    for key in ("name_th", "name_en"):
        for other in role_names(session).roles.values():
            if other.code != role and fold(getattr(other, key)) == fold(names[key]):
                raise RoleNameTaken(f"Expected a name of its own, but {other.code} has it.", field=key)


def _renamed(shipped: Role, row: RoleName) -> Role:
    role = replace(shipped, name_th=row.name_th, name_en=row.name_en)
    if not names_its_unit(shipped):
        return role
    thai = row.title_th + (" " if row.title_th.endswith((".", "ฯ", ")")) else "") if row.title_th else f"{row.name_th} "
    return replace(
        role,
        title_th=thai + UNIT if row.title_th or row.name_th != shipped.name_th else shipped.title_th,
        title_en=f"{row.title_en or f'{row.name_en},'} {UNIT}"
        if row.title_en or row.name_en != shipped.name_en
        else shipped.title_en,
    )
