"""Lanes and roles: the role that the name of a lane means, and lanes that follow when their role is renamed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from engine import DeploymentRejected, DiagramSteps, fold
from workflows.organization.role_names import RoleNames


def role_named(name: str, names: RoleNames) -> str:
    """Return the one role that is or was called so, in full or in short ("ก.บ.จ."); empty where there is none."""
    present = _present(names)
    return _meant(name, present, whole=True) or _meant(name, names.former, whole=True) or _in_short(name, names)


def with_present_names(diagram: bytes, names: RoleNames) -> bytes:
    """Return a diagram in which the lanes of renamed roles are called as those are now."""
    if not names.former:
        return diagram
    try:
        steps = DiagramSteps(diagram)
    except DeploymentRejected:
        return diagram
    outdated = {
        lane: names.roles[role].name_en if name.isascii() else names.roles[role].name_th
        for lane, name in steps.lanes().items()
        if (role := role_named(name, names)) and not _meant(name, {role: _present(names)[role]}, whole=False)
    }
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
