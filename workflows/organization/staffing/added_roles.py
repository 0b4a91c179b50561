"""Adds a role, such as a legal officer. Its first row in `org_role_name` records who added it."""

from __future__ import annotations

import datetime as dt
import hashlib
from itertools import count
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Position, RoleName
from saanphaen.workflows.organization.positions.role_names import require_unused_role_name, role_names
from saanphaen.workflows.organization.roles import ADDED_LEVELS, ADDED_PREFIX, UnitKind, group
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.units import invalidate_name_caches, units_of_kind

MAX_ROLE_NAME: Final = 120


class RoleInvalid(DomainError):
    """Expected a name and a level for the new role, but the value named by `field` is not valid."""

    code = "role_invalid"
    user_message = N_("Enter a role name of at most 120 characters without braces, and choose where the role exists.")


def add_role(session: Session, name_th: str, name_en: str = "", *, level: str, actor: Actor, now: dt.datetime) -> str:
    """Add a role with a vacant position at every unit of its level, and return its code.

    The code derives from the level and the Thai name. A diagram therefore works in every installation that has added
    the same role.

    Raises:
        NotAuthorized: The actor is not an administrator.
        RoleInvalid: A name is empty, too long or not printable, or roles cannot be added at this level.
        RoleNameTaken: Another role has this name.
    """
    if not administers(actor.groups):
        raise NotAuthorized(f"Expected an administrator to add a role, but {actor.id!r} is not one.")
    thai, english = (" ".join(name.replace("\u200b", "").split()) for name in (name_th, name_en))
    names = {"name_th": thai, "name_en": english or thai}
    for field, name in names.items():
        if not 0 < len(name) <= MAX_ROLE_NAME or not name.isprintable() or "{" in name:
            raise RoleInvalid(f"Expected a name of 1 to {MAX_ROLE_NAME} characters without braces.", field=field)
    if level not in ADDED_LEVELS:
        raise RoleInvalid(f"Expected one of the levels {', '.join(ADDED_LEVELS)}, but got {level!r}.", field="level")
    lock_administration(session)
    invalidate_name_caches(session)
    require_unused_role_name(session, names)
    existing_roles = role_names(session).roles
    codes = (
        f"{ADDED_PREFIX}{level}_{hashlib.sha256(f'{thai}{attempt}'.encode()).hexdigest()[:8]}" for attempt in count()
    )
    code = next(candidate for candidate in codes if candidate not in existing_roles)
    session.add(
        RoleName(
            role=code,
            **names,
            title_th="",
            title_en="",
            saved_at=now,
            saved_by=actor.id,
            capacity=actor.capacity,
            reason="",
        )
    )
    units = units_of_kind(session, UnitKind(level))
    session.add_all(Position(code=group(code, unit.code), role=code, unit=unit.code) for unit in units)
    session.flush()
    return code
