"""Finds the role that a lane's name refers to, and renames lanes when their role is renamed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from saanphaen.engine import DeploymentRejected, DiagramSteps, fold
from saanphaen.workflows.organization.positions.role_names import RoleNames


def role_named(name: str, names: RoleNames) -> str:
    """Return the only role with this current, former or short name ("ก.บ.จ."), or an empty string."""
    present = _current_names(names)
    return (
        _only_matching_role(name, present, exact=True)
        or _only_matching_role(name, names.former, exact=True)
        or _role_by_short_name(name, names)
    )


def current_lane_name(lane: str, names: RoleNames) -> str:
    """Return a lane's name, replaced by the role's current name if the role was renamed."""
    role = role_named(lane, names) if names.former else ""
    if not role or _only_matching_role(lane, {role: _current_names(names)[role]}, exact=False):
        return lane
    return names.roles[role].name_en if lane.isascii() else names.roles[role].name_th


def with_current_lane_names(diagram: bytes, names: RoleNames) -> bytes:
    """Return a diagram in which the lanes of renamed roles have the roles' current names."""
    if not names.former:
        return diagram
    try:
        steps = DiagramSteps(diagram)
    except DeploymentRejected:
        return diagram
    outdated = {
        lane: current_name
        for lane, name in steps.lanes().items()
        if (current_name := current_lane_name(name, names)) != name
    }
    for lane, name in outdated.items():
        steps.rename(lane, name)
    return steps.written() if outdated else diagram


def _current_names(names: RoleNames) -> dict[str, tuple[str, ...]]:
    return {code: (role.name_th, role.name_en) for code, role in names.roles.items()}


def _role_by_short_name(name: str, names: RoleNames) -> str:
    all_names = {
        code: (*current_names, *names.former.get(code, ())) for code, current_names in _current_names(names).items()
    }
    return _only_matching_role(name, all_names, exact=False)


def _only_matching_role(name: str, names_by_role: Mapping[str, Iterable[str]], *, exact: bool) -> str:
    """Return the role with a name that equals `name` or, unless `exact`, contains it.

    Return an empty string if no role or several roles match.
    """
    # "ฯ" marks an abbreviated name in Thai.
    folded = fold(name.strip().removesuffix("ฯ"))
    matches = [
        role
        for role, names in names_by_role.items()
        if folded and any(folded == fold(role_name) if exact else folded in fold(role_name) for role_name in names)
    ]
    return matches[0] if len(matches) == 1 else ""
