"""The permission checks of the staffing pages for the signed-in user."""

from __future__ import annotations

from collections.abc import Collection

from flask import abort
from flask_login import current_user

from saanphaen.web.core.composition import Reading, directory
from saanphaen.workflows.organization.authority import appointing_positions
from saanphaen.workflows.organization.errors import (
    UnknownRole,
)
from saanphaen.workflows.organization.positions.appointments import get_position
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.staffing.rules import POLICY, StaffingRules


def rules_for_current_user(read: Reading) -> StaffingRules:
    """Return the staffing rules for the signed-in person."""
    return StaffingRules(read, current_user.actor)


def staffs_province(read: Reading, province: str) -> bool:
    """Return whether the signed-in user may appoint staff to the offices of a province."""
    return POLICY.heads_unit(read.session, province, current_user.actor, read.now)


def may_staff(read: Reading, position: str, *, delegating: bool = False) -> bool:
    """Return whether the signed-in user may appoint to a position or, with `delegating`, name a substitute."""
    return POLICY.may_staff(read.session, position, current_user.actor, read.now, delegating=delegating)


def describe_appointers(read: Reading, positions: Collection[str]) -> dict[str, str]:
    """Return, for each position, the titles of the positions that may appoint its holder."""
    appointers = {position: [*appointing_positions(position), ADMIN] for position in positions}
    titles = directory().group_titles(read.session, {group for groups in appointers.values() for group in groups})
    return {
        position: ", ".join(dict.fromkeys(titles[group] for group in groups)) for position, groups in appointers.items()
    }


def check_position(read: Reading, position: str, *, only_reads: bool = False) -> None:
    """Require permission to change or read a position. Others get 403 whether or not the position exists."""
    if only_reads:
        is_allowed = POLICY.reading(read.session, current_user.actor, read.now)
    else:
        is_allowed = POLICY.staffing_predicate(read.session, current_user.actor, read.now, delegating=True)
    if not is_allowed(position):
        abort(403)
    try:
        get_position(read.session, position)
    except UnknownRole:
        abort(404)
