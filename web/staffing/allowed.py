"""What the pages of this room ask the policy about the signed-in person."""

from __future__ import annotations

from typing import Final

from flask import abort
from flask_login import current_user

from web.core.composition import Reading
from workflows.organization.appointments import get_position
from workflows.organization.authority import Authority
from workflows.organization.capacities import Directory
from workflows.organization.errors import (
    UnknownRole,
)

POLICY: Final = Authority(Directory())


def staffs_province(read: Reading, province: str) -> bool:
    """Tell whether the signed-in person may say who works in the offices of a province."""
    return POLICY.heads(read.session, province, current_user.actor, read.now)


def may_staff(read: Reading, position: str, *, delegating: bool = False) -> bool:
    """Tell whether the signed-in person may appoint to a position, or let somebody act in it."""
    return POLICY.may_staff(read.session, position, current_user.actor, read.now, delegating=delegating)


def check_position(read: Reading, position: str, *, only_reads: bool = False) -> None:
    """Let only those in who may change something there, or read it; to the others every position is as good as none."""
    asking = read.session, current_user.actor, read.now
    if not (POLICY.reading(*asking) if only_reads else POLICY.staffing(*asking, delegating=True))(position):
        abort(403)
    try:
        get_position(read.session, position)
    except UnknownRole:
        abort(404)
