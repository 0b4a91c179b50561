"""Invented invitees and replies for a plan's open consultation."""

from __future__ import annotations

from itertools import cycle
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.participation.invitations.issuing import add_invitee
from saanphaen.workflows.participation.invitations.models import InvitationReply
from saanphaen.workflows.participation.invitations.queries import list_invitees
from saanphaen.workflows.participation.invitations.replies import record_reply
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.states import Sector

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_INVITEES: Final = {
    Sector.LOCAL: ("เทศบาลตำบลริมน้ำ", "องค์การบริหารส่วนตำบลดอยงาม", "องค์การบริหารส่วนตำบลทุ่งกว้าง"),
    Sector.CIVIL: ("เครือข่ายเยาวชนรักบ้านเกิด", "ชมรมผู้สูงอายุริมน้ำ", "กลุ่มสตรีทอผ้า"),
    Sector.BUSINESS: ("ชมรมผู้ประกอบการที่พัก",),
}
_REPLIES: Final = (
    InvitationReply.COMING,
    InvitationReply.REPRESENTED,
    None,
    InvitationReply.COMING,
    InvitationReply.DECLINED,
    None,
)


def add_replies(uow: UnitOfWork, plan_key: str) -> None:
    """Invite further organisations, and record replies from some of the invitees."""
    round_ = get_round(uow.session, plan_key)
    for sector, names in _INVITEES.items():
        for name in names:
            add_invitee(uow, round_, f"{name} (สมมติ)", sector)
    for invitee, answer in zip(list_invitees(uow.session, round_.id), cycle(_REPLIES)):
        if answer:
            record_reply(uow, round_, invitee.invitation.id, answer, "รองประธาน (สมมติ)")
