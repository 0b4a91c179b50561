"""What the pages of this room ask the policy about the signed-in person."""

from __future__ import annotations

from collections.abc import Collection

from flask import abort
from flask_login import current_user

from web.core.composition import Reading, directory
from workflows.organization.authority import appointing
from workflows.organization.errors import (
    UnknownRole,
)
from workflows.organization.positions.appointments import get_position
from workflows.organization.roles import ADMIN
from workflows.organization.staffing.rules import POLICY, StaffingRules


def own_rules(read: Reading) -> StaffingRules:
    """Return the staffing rules for the signed-in person."""
    return StaffingRules(read, current_user.actor)


def staffs_province(read: Reading, province: str) -> bool:
    """Tell whether the signed-in person may say who works in the offices of a province."""
    return POLICY.heads(read.session, province, current_user.actor, read.now)


def may_staff(read: Reading, position: str, *, delegating: bool = False) -> bool:
    """Tell whether the signed-in person may appoint to a position, or let somebody act in it."""
    return POLICY.may_staff(read.session, position, current_user.actor, read.now, delegating=delegating)


def who_staffs(read: Reading, positions: Collection[str]) -> dict[str, str]:
    """Return of each of some positions in words who says who holds it."""
    heads = {position: [*appointing(position), ADMIN] for position in positions}
    titles = directory().group_titles(read.session, {one for some in heads.values() for one in some})
    return {position: ", ".join(dict.fromkeys(titles[one] for one in some)) for position, some in heads.items()}


def check_position(read: Reading, position: str, *, only_reads: bool = False) -> None:
    """Let only those in who may change something there, or read it; to the others every position is as good as none."""
    asking = read.session, current_user.actor, read.now
    if not (POLICY.reading(*asking) if only_reads else POLICY.staffing(*asking, delegating=True))(position):
        abort(403)
    try:
        get_position(read.session, position)
    except UnknownRole:
        abort(404)
