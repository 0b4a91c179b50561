"""Lanes and roles: the role that the name of a lane means, and lanes that follow when their role is renamed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from engine import DeploymentRejected, DiagramSteps, fold
from workflows.organization.positions.role_names import RoleNames


def role_named(name: str, names: RoleNames) -> str:
    """Return the one role that is or was called so, in full or in short ("ก.บ.จ."); empty where there is none."""
    present = _present(names)
    return _meant(name, present, whole=True) or _meant(name, names.former, whole=True) or _in_short(name, names)


def present_name(lane: str, names: RoleNames) -> str:
    """Return the name of a lane; that of a renamed role as the role is called now."""
    role = role_named(lane, names) if names.former else ""
    if not role or _meant(lane, {role: _present(names)[role]}, whole=False):
        return lane
    return names.roles[role].name_en if lane.isascii() else names.roles[role].name_th


def with_present_names(diagram: bytes, names: RoleNames) -> bytes:
    """Return a diagram in which the lanes of renamed roles are called as those are now."""
    if not names.former:
        return diagram
    try:
        steps = DiagramSteps(diagram)
    except DeploymentRejected:
        return diagram
    outdated = {lane: now for lane, name in steps.lanes().items() if (now := present_name(name, names)) != name}
    for lane, name in outdated.items():
        steps.rename(lane, name)
    return steps.written() if outdated else diagram


def _present(names: RoleNames) -> dict[str, tuple[str, ...]]:
    return {code: (role.name_th, role.name_en) for code, role in names.roles.items()}


def _in_short(name: str, names: RoleNames) -> str:
    ever = {code: (*now, *names.former.get(code, ())) for code, now in _present(names).items()}
    return _meant(name, ever, whole=False)


def _meant(name: str, called: Mapping[str, Iterable[str]], *, whole: bool) -> str:
    said = fold(name.strip().removesuffix("ฯ"))
    found = [
        role
        for role, names in called.items()
        if said and any(said == fold(one) if whole else said in fold(one) for one in names)
    ]
    return found[0] if len(found) == 1 else ""
