"""The forms with which staff record an invitee's reply and email address."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from engine import UnitOfWork
from web.core.record_forms import Choice, EditForm, Text
from web.participation.invitations.labels import REPLIES
from workflows.participation.invitations.queries import InviteeRecords, get_invitee
from workflows.participation.invitations.rules import MAX_NAME_LENGTH, lock_meeting_for_staff
from workflows.participation.opinions.rounds import round_of


class InviteeForm(EditForm[InviteeRecords]):
    """A form about one invitee, who may reply by their link at any time."""

    merges = False

    @override
    def lock(self, uow: UnitOfWork) -> InviteeRecords:
        invitation = self.record.invitation
        lock_meeting_for_staff(uow, round_of(uow.session, invitation.consultation_id))
        return get_invitee(uow.session, invitation.consultation_id, invitation.id)


class ReplyForm(InviteeForm):
    """A reply that came by telephone or on paper."""

    reply = Choice(_l("Reply to the invitation"), REPLIES)
    representative = Text(_l("Representative's name and position"), limit=MAX_NAME_LENGTH, required=False)

    @override
    def values_of(self, invitee: InviteeRecords, /) -> Mapping[str, object]:
        return {"reply": invitee.participation.reply}


class EmailForm(InviteeForm):
    """The addresses to which the personal link is sent."""

    email = Text(_l("Email"), limit=MAX_NAME_LENGTH, attributes={"inputmode": "email"})

    @override
    def values_of(self, invitee: InviteeRecords, /) -> Mapping[str, object]:
        return {"email": invitee.contact.email if invitee.contact else ""}
